/** A binding connects code to a specification, and lists the models in which to compare them. */

import type { Model as CodeModel, Tagged } from '../../../src/core/index.ts';
import type { Program } from '../../checker/index.ts';
import { type Accepted, checkedAcceptances } from '../notes/gaps.ts';
import { noteMade } from './made-bindings.ts';
import type { Refinement } from './refinement.ts';
import type { Relation, Sides } from './sides.ts';
import type { Plain, Tla } from './tla.ts';
import type { Wide } from './wide.ts';

export type { Plain } from './tla.ts';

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

/** What every kind of binding has. */
interface Common<S, A extends Tagged> {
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
  /** Returns the file and function that implement an action, for reports. */
  source(action: A['type']): { readonly file: string; readonly name: string };
}

/** A protocol's specification, its code, and the mapping between them. */
export interface Binding<S, A extends Tagged, V extends string = string> extends Common<S, A> {
  /**
   * Builds the system from the code. `constant` reads the model's constants, so that bounds are
   * written only in the configuration.
   */
  code(constant: (name: string) => Plain): CodeModel<S, A>;
  refinement(tla: Tla, constant: (name: string) => Plain): Refinement<S, A, V>;
}

/** A binding that declares no mapping, and so makes its own sides. */
export interface DerivedBinding<S, A extends Tagged> extends Common<S, A> {
  /** Builds the code, if it is pure. A copy of the binding may wrap this function. */
  code?(constant: (name: string) => Plain, program: Program): CodeModel<S, A>;
  /** @param code the result of `code`, or a replacement for it */
  sides(program: Program, code: CodeModel<S, A> | undefined): Sides<S, A>;
}

/** A binding of any kind, with its types. */
export type OpenBinding<S, A extends Tagged, V extends string = string> =
  | Binding<S, A, V>
  | DerivedBinding<S, A>;

export function isDeclared<S, A extends Tagged, V extends string>(
  binding: OpenBinding<S, A, V>,
): binding is Binding<S, A, V> {
  return !('sides' in binding);
}

/** False for code that keeps its own state, and so cannot be stepped from any state. */
export function isPure<S, A extends Tagged>(binding: OpenBinding<S, A>): boolean {
  return binding.code !== undefined;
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
  open<T>(use: <S, A extends Tagged, V extends string>(binding: OpenBinding<S, A, V>) => T): T;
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
  return erased(binding);
}

/** Hides the type parameters of a binding of any kind. */
export function erased<S, A extends Tagged, V extends string>(
  binding: OpenBinding<S, A, V>,
): AnyBinding {
  const { protocol, part, relation, spec, models, wide, accept } = binding;
  checkedAcceptances(accept, 'binding', `\`accept\` of the binding ${titleOf(binding)}`);
  // A binding in JavaScript may leave out its source.
  const complete =
    binding.source === undefined
      ? { ...binding, source: (name: string) => ({ file: '', name }) }
      : binding;
  const result: AnyBinding = {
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
  const made = { binding: result, isOpened: false };
  noteMade(made);
  return result;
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
