/**
 * The actions of the specification that a binding may name. A step has the name of its label, and
 * the names of the definitions that Next has entered on its way there. An action below
 * `\E o \in orders` has no label of its own, so only evaluating it tells which steps it takes.
 */
import {
  type ActionInstance,
  type ActionLabel,
  Analysis,
  type Expr,
  forEachChild,
  labelsOfInstance,
  type OpSym,
} from '../../checker/index.ts';
import { getOrCompute, groupBy, once, uniqueBy } from '../../support/index.ts';
import { calledDefinitions, subactionsOf } from './called.ts';
import type { SpecState } from './collector.ts';
import type { Labels } from './labels.ts';
import { fieldName, type Witnesses } from './witnesses.ts';

/** A label whose steps an action may take. */
export interface Place extends ActionLabel {
  readonly label: number;
  /**
   * - `own`: the label has the action's name.
   * - `outer`: all steps of the label belong to the action.
   * - `inner`: some of them may.
   */
  readonly kind: 'own' | 'outer' | 'inner';
  /** The fields for the action's parameters. An inner place knows none of their values. */
  readonly fields: readonly string[];
  readonly assigns: boolean;
}

export interface Action {
  readonly name: string;
  readonly places: readonly Place[];
  readonly parameters: readonly string[];
  readonly isLabel: boolean;
  readonly isInner: boolean;
  /** False if it says only UNCHANGED about every variable, as a read does. */
  readonly assigns: boolean;
}

/** The value of each parameter and choice in one step. */
export type Arguments = ReadonlyMap<string, number | undefined>;

/** A step of the specification, without the fingerprints that a search needs. */
export interface Step {
  readonly from: Pick<SpecState, 'values'>;
  readonly label: number;
  readonly to: Pick<SpecState, 'values'>;
}

export class Actions {
  private readonly labels: Labels;
  private readonly witnesses: () => Witnesses;
  private readonly byName: ReadonlyMap<string, Action>;
  private readonly primes: WeakMap<Expr, boolean> = new WeakMap();
  private readonly choices: Map<string, readonly string[]> = new Map();

  constructor(labels: Labels, witnesses: () => Witnesses) {
    this.labels = labels;
    this.witnesses = witnesses;
    const analysis = new Analysis(labels.program.model);
    const places = labels.program.instances.flatMap((one, i) => this.placesOf(one, i, analysis));
    this.byName = new Map(
      Array.from(
        groupBy(places, ({ name }) => name),
        ([name, own]) => [name, actionOf(name, own)],
      ),
    );
  }

  private placesOf(instance: ActionInstance, i: number, analysis: Analysis): readonly Place[] {
    const label = this.labels.labelOfInstance[i] ?? -1;
    const own = this.labels.action(label) ?? instance;
    const named = uniqueBy([own, ...labelsOfInstance(instance)], ({ name }) => name);
    const inner = disjunctsOf(instance.x, analysis, this.isUnnamed(label)).filter((op) =>
      named.every(({ name }) => name !== op.name),
    );
    const assigns = analysis.deep(instance.x, this.primes, (x) => x.k === 'prim' && x.op === "'");
    return [
      ...named.map(
        ({ name, parameters }): Place => ({
          name,
          parameters,
          label,
          assigns,
          kind: name === own.name ? 'own' : 'outer',
          fields: parameters.map((one) => fieldName(one.name)),
        }),
      ),
      ...inner.map(
        ({ name, params }): Place => ({
          name,
          parameters: [],
          label,
          assigns,
          kind: 'inner',
          fields: params.map((one) => fieldName(one.name)),
        }),
      ),
    ];
  }

  private isUnnamed(label: number): boolean {
    return this.labels.nameOf(label) === this.labels.program.model.next?.name;
  }

  get names(): readonly string[] {
    return [...this.byName.keys()];
  }

  get(name: string): Action | undefined {
    return this.byName.get(name);
  }

  /** True if an \E in the action, or a parameter without a constant value, has this name. */
  hasChoice({ name, parameters, isInner }: Action, field: string): boolean {
    if (parameters.includes(field)) return isInner;
    return this.boundNames().has(field) && this.witnesses().binds(name, field);
  }

  choicesOf(action: Action): readonly string[] {
    return getOrCompute(this.choices, action.name, () =>
      [...this.boundNames()].filter((field) => this.hasChoice(action, field)),
    );
  }

  /** The names of all parameters and bound variables below Next. */
  private readonly boundNames: () => ReadonlySet<string> = once(() => {
    const { next } = this.labels.program.model;
    const roots = next === undefined ? [] : [next.x];
    const definitions = [...calledDefinitions(roots)];
    const symbols = definitions.flatMap(({ params }) => params);
    const visit = (x: Expr): void => {
      if (x.k === 'quant' && x.q === 'E') symbols.push(...x.bounds.flatMap(({ syms }) => syms));
      forEachChild(x, visit);
    };
    for (const x of [...roots, ...definitions.flatMap(({ body }) => body ?? [])]) visit(x);
    return new Set(symbols.map(({ name }) => fieldName(name)));
  });

  /**
   * The values of these choices for which the action takes a step. The list is empty if the step
   * is none of the action's.
   * @throws TlaError
   */
  argumentsIn(
    action: Action,
    choices: readonly string[],
    from: Step['from'],
    { label, to }: Omit<Step, 'from'>,
  ): readonly Arguments[] {
    const place = action.places.find((one) => one.label === label);
    if (place === undefined) return [];
    const known = place.parameters.map(({ name, value }) => [fieldName(name), value] as const);
    if (choices.length === 0 && !action.isInner) return [new Map(known)];

    const names = [...choices, ...known.map(([name]) => name)];
    const results = this.witnesses().of(from.values, action.name, names) ?? [];
    return results
      .filter(({ state }) => state.every((value, v) => value === to.values[v]))
      .map(({ values }) => new Map(names.map((name, i) => [name, values[i]])))
      .filter((found) => known.every(([name, value]) => (found.get(name) ?? value) === value));
  }

  /** The names by which a reader would call a step. */
  namesOf(from: Step['from'], step: Omit<Step, 'from'>): readonly string[] {
    const inner = [...(this.isUnnamed(step.label) ? this.byName.values() : [])].filter(
      (action) => action.isInner && this.argumentsIn(action, [], from, step).length > 0,
    );
    return inner.length > 0 ? inner.map(({ name }) => name) : [this.labels.nameOf(step.label)];
  }
}

function actionOf(name: string, places: readonly Place[]): Action {
  return {
    name,
    places: uniqueBy(places, ({ label }) => label),
    parameters: [...new Set(places.flatMap(({ fields }) => fields))],
    isLabel: places.every(({ kind }) => kind === 'own'),
    assigns: places.some(({ assigns }) => assigns),
    isInner: places.some(({ kind }) => kind === 'inner'),
  };
}

/**
 * The actions among which a formula chooses, innermost first.
 * @param isNext whether to look into conjunctions, as in `(A \/ B) /\ history' = ...`. In an
 *   action, a conjunct such as `Send(m)` is only a helper.
 */
function disjunctsOf(x: Expr, analysis: Analysis, isNext: boolean): readonly OpSym[] {
  if (!analysis.hasPrime(x)) return [];
  if (x.k === 'call' && x.op.k === 'op' && x.op.body !== undefined && !x.op.recursive)
    return [...disjunctsOf(x.op.body, analysis, false), x.op];
  if (x.k === 'prim' && x.op === '/\\' && x.args.length > 1 && !isNext) return [];
  return subactionsOf(x).parts.flatMap((part) => disjunctsOf(part, analysis, isNext));
}
