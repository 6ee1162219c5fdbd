/**
 * A binding connects code to a specification. It consists of an abstraction function, which
 * computes the specification's variables from a state of the code, and a table that maps the code's
 * actions to the specification's steps. The rest of the runner is generic.
 */

import type { Model as CodeModel, Tagged } from '../../../src/core/index.ts';
import type { ActionLabel, Program } from '../../checker/index.ts';
import { type Accepted, checkedAcceptances } from '../notes/gaps.ts';
import type { ActionOf } from './cast.ts';
import type { Coroutine } from './coroutine.ts';
import { noteMade } from './made-bindings.ts';
import type { Plain, Tla, TlaValue } from './tla.ts';
import type { Wide } from './wide.ts';

export type { Plain } from './tla.ts';

/** One step of the specification: an action's name with the values of its parameters. */
export interface SpecStep {
  readonly name: string;
  readonly parameters: readonly TlaValue[];
}

/**
 * A step of the specification that the code must not skip. After the code's action, this step must
 * be disabled in the specification or leave the state unchanged.
 */
export interface RequiredStep<S> extends SpecStep {
  /** The requirement is waived if the code's action took one of these steps. */
  readonly unless?: readonly SpecStep[];
  /**
   * The state in which to test the step, if not the state that the code reached. For example, a
   * binding can remove all messages except the one that was received.
   */
  readonly in?: S;
  /**
   * Fields that replace those of that state. Unlike `in`, this lets many states share one list of
   * steps.
   */
  readonly replacing?: Partial<S>;
}

/**
 * An input from outside the model, such as a message from an unknown server, which the code must
 * ignore.
 */
export interface InvalidInput<S, A> {
  /** A state that contains the input, for example with the unknown server's message in flight. */
  readonly in: S;
  /** The action to try in that state. The code must refuse it or leave the state unchanged. */
  readonly action: A;
}

/**
 * One call of a helper that exists both as a definition in the specification and as a function in
 * the code.
 */
export interface HelperCall {
  /** The arguments. */
  readonly of: readonly TlaValue[];
  /** The code's result. */
  readonly is: TlaValue;
}

/** A variable that depends on only one part of the state. See `ofPart`. */
export interface OfPart<S> {
  readonly part: (s: S) => object;
  readonly read: (s: S) => TlaValue;
}

/** Computes one variable of the specification from a state of the code. */
export type Abstraction<S> = ((s: S) => TlaValue) | OfPart<S>;

/**
 * Declares that a variable depends on only one part of the state. Variables with the same `part`
 * function are computed together and cached by the part's identity, so a step recomputes only the
 * parts that it changes. Parts must be immutable.
 */
export function ofPart<S, P extends object>(
  part: (s: S) => P,
  read: (part: P) => TlaValue,
): OfPart<S> {
  return { part, read: (s) => read(part(s)) };
}

/** Maps the code's states `S` and actions `A` to the specification's variables `V` and steps. */
export interface Refinement<S, A extends Tagged, V extends string> {
  /** For each variable, a function that computes it from a state of the code. */
  readonly variables: { readonly [K in V]: Abstraction<S> };
  /**
   * Maps each action of the code, taken in the state `from`, to steps of the specification. An
   * empty list means that the variables must not change. More than one step is allowed only with
   * the relation `refines`.
   *
   * If a function cannot receive `from`, as in `(a) => ...`, its result is cached per action
   * object. `(...args) => ...` is not cached.
   */
  readonly actions: {
    readonly [K in A['type']]: (a: ActionOf<A, K>, from: S) => readonly SpecStep[];
  };
  /**
   * Returns the steps that the code must not skip when it handles an action. If the code refuses
   * the action, `to` equals `from`. This applies only to the relation `refines`, which otherwise
   * allows the code to skip any step. A frozen list is read only once.
   */
  readonly owed?: ((a: A, to: S, from: S) => readonly RequiredStep<S>[]) | undefined;
  /**
   * Named properties of state that exists only in the code. They are checked after every action,
   * including refused ones.
   */
  readonly properties?: { readonly [name: string]: (a: A, to: S, from: S) => boolean } | undefined;
  /** Returns inputs from outside the model, which the code must ignore in this state. */
  readonly strangers?: ((s: S) => readonly InvalidInput<S, A>[]) | undefined;
  /**
   * For each definition of the specification that the code also implements, returns the calls that
   * an action makes in a state. They are evaluated only after a divergence, so that the report can
   * name the innermost helper whose results differ.
   */
  readonly helpers?: { readonly [name: string]: (s: S, a: A) => readonly HelperCall[] } | undefined;
}

/**
 * The relation that the check must establish.
 *
 * - `identical`: in every state, the code and the specification take exactly the same steps.
 * - `refines`: the specification can match each step of the code with the steps that the binding
 *   names. It may also take steps that the code does not, except for the steps listed in `owed`.
 */
export type Relation = 'identical' | 'refines';

/** The random walks of a default model. */
export interface DefaultWalks {
  readonly count: number;
  /** The maximum number of steps in one walk. */
  readonly depth: number;
  /**
   * The actions that undo progress, such as crashes and timeouts. Walks take them seldom, or they
   * would never get deep.
   */
  readonly rare?: readonly string[] | undefined;
}

/** One bounded model of a protocol. */
export interface BoundModel {
  readonly name: string;
  /** The configuration file, in the same folder as the specification. */
  readonly config: string;
  /**
   * `small` and `default` models are checked unless others are selected, and a quick test takes the
   * small ones first. `large` and `walks` run only on request.
   */
  readonly size: 'small' | 'default' | 'large' | 'walks';
  /** Makes a model of size `walks` a default. Every run takes the same random walks. */
  readonly walks?: DefaultWalks | undefined;
  /**
   * A module that extends the binding's specification, if the configuration needs one. It must be
   * in the same folder.
   */
  readonly spec?: string | undefined;
}

/** True if `conform` checks this model when none is named. */
export function isDefault({ size, walks }: BoundModel): boolean {
  return size === 'small' || size === 'default' || walks !== undefined;
}

/** A stateful system that has been started for one model. */
export interface Running<S, A extends Tagged> {
  /**
   * Its functions answer from what `prepare` has recorded. They run synchronous code on demand, and
   * throw if they would have to wait.
   */
  readonly code: CodeModel<S, A>;
  readonly refinement: Refinement<S, A, string>;
  /** The name and parameters under which the code gets each action instance. */
  readonly labels?: readonly ActionLabel[];
  /**
   * Creates the system, and runs every action in each of these states. It may stop early, but never
   * before the first state is done.
   */
  prepare(states: readonly S[]): Coroutine<void>;
  isPrepared(state: S): boolean;
  /**
   * True while a call of the code has not returned. The specification's variables stay as they were
   * before it.
   */
  isBusy(state: S): boolean;
  /**
   * If the specification does not allow an action's result, returns the results that it allows for
   * the action's arguments.
   */
  allowed?(state: S, action: A): readonly (readonly number[])[] | undefined;
  /**
   * False if test sequences or a replay have left out the call for this action instance, so that
   * the missing step is no difference.
   */
  hasTried?(state: S, instance: number): boolean;
  /** Formats an action for reports. */
  text(action: A): string;
  /**
   * Formats an action about which the label of its step does not say enough, such as a tick with a
   * late timer.
   */
  detailedText?(action: A): string | undefined;
  /** Rewords the message for a wrong action, where the system knows more than the runner. */
  reworded?(message: string, state: S, action: A): string;
  /** Ends the child process, if there is one. */
  close(): void;
}

/** A protocol's specification, its code, and the mapping between them. */
export interface Binding<S, A extends Tagged, V extends string = string> {
  readonly protocol: string;
  /** Names the part of the code that this binding covers, if the protocol has several bindings. */
  readonly part?: string | undefined;
  /** Defaults to `identical`. */
  readonly relation?: Relation | undefined;
  /** The path of the specification, relative to the root of the package. */
  readonly spec: string;
  readonly models: readonly BoundModel[];
  /** Tests beyond those models, with long random walks and generated states. */
  readonly wide?: Wide<S, A> | undefined;
  /** The gaps that do not make a check incomplete. A check prints the names to list. */
  readonly accept?: Accepted | undefined;
  /**
   * Builds the system from the code. `constant` reads the model's constants, so that bounds are
   * written only in the configuration.
   * @param program for `pureBinding`, which takes its calls from the specification
   */
  code(constant: (name: string) => Plain, program?: Program): CodeModel<S, A>;
  refinement(tla: Tla, constant: (name: string) => Plain): Refinement<S, A, V>;
  /**
   * Set by `liveBinding`. The runner then uses the result instead of `code` and `refinement`.
   * @param root the binding's folder
   */
  start?(program: Program, root?: string): Running<S, A>;
  /** Set by `pureBinding`. It returns the `Sides` that replace `refinement`. */
  sides?(program: Program, binding: Binding<S, A>, code?: CodeModel<S, A>): object;
  /** Returns the file and function that implement an action, for reports. */
  source(action: A['type']): { readonly file: string; readonly name: string };
}

/** A binding with its type parameters erased, so that different bindings fit in one list. */
export interface AnyBinding
  extends Pick<
    Binding<unknown, Tagged>,
    'protocol' | 'part' | 'relation' | 'spec' | 'models' | 'accept'
  > {
  readonly wide?: Pick<Wide<unknown, Tagged>, 'models'> | undefined;
  /** The stack trace from the binding's creation, which lets error messages point to its source. */
  readonly madeAt?: string | undefined;
  /** The absolute path of the binding, if it is written in JSON. */
  readonly jsonFile?: string | undefined;
  /** Calls `use` with the fully typed binding. */
  open<T>(use: <S, A extends Tagged, V extends string>(binding: Binding<S, A, V>) => T): T;
}

/**
 * Binds pure functions with states `S` and actions `A` to a specification with the variables `V`.
 * The result has no type parameters, so different bindings fit in one list.
 * @example
 * import { expectLockstep } from 'lockstep-consensus/vitest';
 * import { Add, type Counter, empty, Remove } from './src/counter.ts';
 *
 * const binding = anyBinding<Counter, { type: 'Add'; k: number } | { type: 'Remove' }>({
 *   protocol: 'counter',
 *   spec: 'spec/Counter.tla',
 *   models: [{ name: 'default', config: 'Counter.cfg', size: 'default' }],
 *   code: (constant) => ({
 *     init: () => [empty],
 *     actions: () => [{ type: 'Add', k: 1 }, { type: 'Add', k: 3 }, { type: 'Remove' }],
 *     next: (s, a) => (a.type === 'Add' ? Add(asNumber(constant('Limit')), s, a.k) : Remove(s)),
 *   }),
 *   refinement: (t) => ({
 *     variables: { count: (s) => t.int(s.count) },
 *     actions: {
 *       Add: (a) => [{ name: 'Add', parameters: [t.int(a.k)] }],
 *       Remove: () => [{ name: 'Remove', parameters: [] }],
 *     },
 *   }),
 *   source: (name) => ({ file: 'src/counter.ts', name }),
 * });
 * console.log((await expectLockstep(binding)).outcome); // => exhaustive
 */
export function anyBinding<S, A extends Tagged, V extends string = string>(
  binding: Binding<S, A, V>,
): AnyBinding {
  const { protocol, part, relation, spec, models, wide, accept } = binding;
  checkedAcceptances(accept, 'binding', `\`accept\` of the binding ${titleOf(binding)}`);
  // A binding in JavaScript may leave out its source.
  const complete =
    binding.source === undefined
      ? { ...binding, source: (name: string) => ({ file: '', name }) }
      : binding;
  const erased: AnyBinding = {
    protocol,
    part,
    relation,
    spec,
    models,
    ...(wide && { wide }),
    ...(accept && { accept }),
    madeAt: new Error('here').stack,
    open(use) {
      made.isOpened = true;
      return use(complete);
    },
  };
  const made = { binding: erased, isOpened: false };
  noteMade(made);
  return erased;
}

/** Returns the protocol's name, followed by the part if there is one: `raft`, `raft/step`. */
export function titleOf(binding: {
  readonly protocol: string;
  readonly part?: string | undefined;
}): string {
  return binding.part === undefined ? binding.protocol : `${binding.protocol}/${binding.part}`;
}

/** The name of the error that `notWritten` throws. */
const NOT_WRITTEN = 'NotWritten';

/**
 * A placeholder for a function body, as generated by `lockstep init --from`. The check treats the
 * action as disabled, and reports it as not written once the specification takes it.
 * @param _given the function's parameters, passed so that the compiler does not report them as
 *   unused
 */
export function notWritten(what: string, ..._given: readonly unknown[]): never {
  const error = new Error(`${what} is not written yet`);
  error.name = NOT_WRITTEN;
  throw error;
}

/**
 * Recognizes the error by its name, because the runner and the user's code may have loaded separate
 * copies of this module.
 */
export function isNotWritten(error: unknown): boolean {
  return error instanceof Error && error.name === NOT_WRITTEN;
}
