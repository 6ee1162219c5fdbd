/** Builds the tables that map the code's actions to the steps of a specification. */
import { asGiven } from '../../../src/core/assert.ts';
import { at, kept, type Model, mapOf, mapValues, type Tagged } from '../../../src/core/index.ts';
import type { Accepted, SpecStep, Tla, TlaValue } from '../../index.ts';
import type { ActionPattern, Run } from './deep.ts';

/** Maps an action of the code to one step of a specification. */
export type StepOf<A> = (action: A) => SpecStep;

/** A number, a model value, or a set of them. */
type Parameter = number | string | readonly Parameter[];

function parameterValue(t: Tla, x: Parameter): TlaValue {
  if (typeof x === 'object') return t.set(x.map((item) => parameterValue(t, item)));
  return typeof x === 'number' ? t.int(x) : t.model(x);
}

export function specStepWith(t: Tla, name: string, ...parameters: readonly Parameter[]): SpecStep {
  return { name, parameters: parameters.map((x) => parameterValue(t, x)) };
}

/** A table with the same entry for each of these actions. */
export function actionTable<K extends string, F>(
  names: readonly K[],
  entry: F,
): Readonly<Record<K, F>> {
  return mapOf(names, () => entry);
}

/**
 * The table for code whose actions have the specification's names, and a field for each parameter.
 * The binding does not compile if the code has another action, or lacks such a field.
 * @param actions the names of each action's parameters, in order
 */
export function sameActions<const T extends Readonly<Record<string, readonly string[]>>>(
  t: Tla,
  actions: T,
): {
  readonly [K in keyof T]: (a: Readonly<Record<T[K][number], Parameter>>) => readonly SpecStep[];
} {
  const entry = (name: string) => (a: Readonly<Record<string, Parameter>>) => [
    specStepWith(t, name, ...at(actions, name).map((field) => at(a, field))),
  ];
  return asGiven(mapOf(Object.keys(actions), entry));
}

/**
 * An action of server `i`. It has at most one more parameter, which is a server, a term, a value, a
 * read or a set of servers.
 */
export interface ServerAction {
  readonly type: string;
  readonly i: string;
  readonly j?: string;
  readonly t?: number;
  readonly v?: string;
  readonly r?: string;
  readonly voters?: readonly string[];
  readonly heard?: readonly string[];
}

/**
 * Maps an action to the specification's step with the same name and parameters, such as
 * `UpdateTerm(s1, 2)`.
 */
export function specStepOf(t: Tla): StepOf<ServerAction> {
  return (a) => {
    const second = a.heard ?? a.voters ?? a.t ?? a.j ?? a.v ?? a.r;
    return second === undefined
      ? specStepWith(t, a.type, a.i)
      : specStepWith(t, a.type, a.i, second);
  };
}

/** An action of the code, under its name in the specification. */
export interface Named<A, N extends string = string> {
  readonly type: N;
  readonly action: A;
}

/** The names of the code's actions in a module. Under these names, they have the type `B`. */
export interface Naming<B extends Tagged> {
  model<S>(code: Model<S, Tagged>): Model<S, B>;
  stepOf<A extends Tagged>(original: StepOf<A>): StepOf<A>;
  /** The binding's table of actions. @param specStep a result of `stepOf` */
  table<A>(specStep: StepOf<A>): Readonly<Record<string, (a: never) => readonly SpecStep[]>>;
  /** The code's name for an action of the module, or undefined if it stands for several. */
  inCode(name: string): string | undefined;
}

/** For a module that has the code's names. It does not compile if the code has another action. */
export function sameNames<A extends Tagged>(
  actions: Readonly<Record<A['type'], unknown>>,
): Naming<A> {
  return {
    model: (code) => asGiven(code),
    stepOf: (original) => original,
    table: <B>(specStep: StepOf<B>) => actionTable(Object.keys(actions), (a: B) => [specStep(a)]),
    inCode: (name) => name,
  };
}

/**
 * Gives the code's actions their names `N` in the specification of a feature, which wraps the
 * actions of the module that it extends.
 */
export interface Renaming<N extends string> extends Naming<Named<Tagged, N>> {
  /** A renamed action wraps its fields, so they cannot be matched with choices. */
  readonly accept: Accepted;
  model<S, A extends Tagged>(code: Model<S, A>): Model<S, Named<A, N>>;
  table<A>(specStep: StepOf<A>): Readonly<Record<N, (a: Named<A>) => readonly SpecStep[]>>;
  /** @param unwrapped an action that the binding adds after the renaming */
  runs(runs: Readonly<Record<string, Run>>, unwrapped?: string): Readonly<Record<string, Run>>;
}

function renaming<N extends string>(
  types: readonly string[],
  nameOf: (type: string) => N,
  group?: N,
): Renaming<N> {
  const names = [...types.map(nameOf), ...(group === undefined ? [] : [group])];
  const named = <A extends Tagged>(action: A) => ({ type: nameOf(action.type), action });
  return {
    accept: { unmatched: names },
    model: <S, A extends Tagged>(code: Model<S, A>): Model<S, Named<A, N>> => {
      const name = kept(named<A>);
      return {
        init: () => code.init(),
        actions: (s) => [...code.actions(s)].map(name),
        next: (s, { action }) => code.next(s, action),
      };
    },
    stepOf: (original) => (action) => {
      const name = nameOf(action.type);
      return { name, parameters: name === group ? [] : original(action).parameters };
    },
    table: <A>(specStep: StepOf<A>) =>
      actionTable(names, ({ action }: Named<A>) => [specStep(action)]),
    inCode: (name) =>
      name === group ? undefined : (types.find((type) => nameOf(type) === name) ?? name),
    runs: (runs, unwrapped) => {
      const pattern = (action: ActionPattern): ActionPattern =>
        action.type === unwrapped ? action : named(action);
      return mapValues(runs, (run) =>
        run.map((step) => ('type' in step ? pattern(step) : step.map(pattern))),
      );
    },
  };
}

/**
 * For a specification that has its own names for some actions, and joins all others in the action
 * `group`, which has no parameters.
 */
export function grouped<N extends string>(
  names: Readonly<Record<string, N>>,
  group: N,
): Renaming<N> {
  return renaming(Object.keys(names), (type) => names[type] ?? group, group);
}

/**
 * For a specification that puts a prefix before the name of each action, except for the actions
 * that it adds.
 */
export function prefixed<P extends string, K extends string, Added extends string>(
  prefix: P,
  all: readonly K[],
  added: readonly Added[],
): Renaming<Added | `${P}${Exclude<K, Added>}`> {
  const nameOf = (type: string) =>
    added.find((name) => name === type) ?? asGiven<`${P}${Exclude<K, Added>}`>(prefix + type);
  return renaming(all, nameOf);
}
