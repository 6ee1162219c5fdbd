/**
 * A catalogue of mutants: bugs that real systems had, each as a small change to the source of a protocol. The changes are kept
 * here, apart from the code, which has no hooks for them.
 */
import type { Tagged } from '../../src/core/index.ts';
import type { Binding, BoundModel, Plain } from '../lockstep/binding.ts';
import type { Edit } from './edit.ts';

/** A bounded model, by its specification and its configuration, from the root of the package. */
export interface Story {
  readonly spec: string;
  readonly config: string;
}

/** A bug, and the edit that puts it into the source. */
export type Mutant = Bug & Edit;

/** The description of a mutant. */
export interface Bug {
  readonly id: string;
  /** The bug in a few words, as the catalogue of `lockstep mutate` lists it. */
  readonly title: string;
  /** How the change to the source is that bug. */
  readonly why: string;
  /**
   * What goes wrong in the end; where it is the name of a property of the code, the run looks for a state that violates it. Empty where nobody
   * has thought of it: then the run does not look.
   */
  readonly breaks: string;
  /** Further changes, where the code says in more than one place what the bug gets wrong. */
  readonly also?: readonly Edit[];
  /** The model that shows the bug soonest, which is checked first. A control is checked on this one alone. */
  readonly model?: string;
  /** The bounds within which the bug breaks the property after few steps; without a story, those of the model that caught it. */
  readonly story?: Story;
  /** A change that is no bug: the check must find it identical, or it reports differences that are none. */
  readonly control?: true;
}

/** What the code can say of itself, by name. */
export interface Properties<S, A> {
  /** Of a state. */
  readonly states: Readonly<Record<string, (s: S) => boolean>>;
  /** Of a step from one state to another. */
  readonly steps: Readonly<Record<string, (s: S, t: S) => boolean>>;
  /** Of a state and all the actions that can be taken in it. */
  readonly enabled?: Readonly<Record<string, (s: S, enabled: readonly A[]) => boolean>>;
  /** Of some state at least, among all that can be reached within the bounds. */
  readonly reachable?: Readonly<Record<string, (s: S) => boolean>>;
}

/** How long to search for what a bug leads to. */
export interface ConsequenceLimits {
  /** States of the search breadth-first. */
  readonly states: number;
  readonly walks: number;
  /** Steps of each walk. */
  readonly steps: number;
}

/** A mutant and the original, bound to the specification; the properties are the original's, so that no mutant judges itself. */
export interface Subject<S, A extends Tagged> {
  readonly mutant: Binding<S, A>;
  readonly original: Binding<S, A>;
  /** Of the search for what the bug leads to, where the usual ones do not suit. */
  readonly limits?: ConsequenceLimits;
  properties(constant: (name: string) => Plain): Properties<S, A>;
}

/** A subject whose types have been forgotten. */
export interface AnySubject {
  /** Calls `use` with the subject at its own types. */
  open<T>(use: <S, A extends Tagged>(subject: Subject<S, A>) => T): T;
}

/** Forgets the types of a subject. */
export function anySubject<S, A extends Tagged>(subject: Subject<S, A>): AnySubject {
  return { open: (use) => use(subject) };
}

/** One way in which the code of a protocol is bound to its specification. */
export interface Bound {
  /** `raft`; `raft/step` for another binding of the same code. */
  readonly protocol: string;
  /** The specification, from the root of the package, and its bounded models. */
  readonly spec: string;
  readonly models: readonly BoundModel[];
  /** Loads a variant of the entry module, and binds its code. */
  subject(load: LoadModule): Promise<AnySubject>;
}

/**
 * Code of which no property says what goes wrong: its models do.
 * @param bind binds the code of a variant of the entry module, or the original
 */
export function boundByModels<M, S, A extends Tagged>(protocol: string, bind: (variant?: M) => Binding<S, A>): Bound {
  const original = bind();
  const properties = (): Properties<S, A> => ({ states: {}, steps: {} });
  return {
    protocol,
    spec: original.spec,
    models: original.models,
    subject: async (load) => anySubject({ mutant: bind(await load<M>()), original, properties }),
  };
}

/** The mutants of one protocol, or of one part of it. */
export interface Catalogue extends Bound {
  /** `raft`; `storage/log-file` where the parts of a protocol have catalogues of their own. */
  readonly protocol: string;
  /** The module through which the protocol's code is loaded, from the root of the package. */
  readonly entry: string;
  readonly mutants: readonly Mutant[];
  /** Other bindings of the same code: their models judge the mutants that are made from it, too. */
  readonly others?: readonly Bound[];
  /** The catalogue that has the same code. What is made from it is made for that one. */
  readonly beside?: string;
}

/** Gives a variant of a module; it has the original's types, as far as anybody can say. */
export type LoadModule = <M>() => Promise<M>;

/**
 * The models that a mutant is checked on, in their order: `models` says which, the cheapest first, where the mutant has none of
 * its own.
 */
export function modelsFor(mutant: Mutant, models: readonly string[]): readonly string[] {
  const { model } = mutant;
  if (model === undefined) return models;
  return mutant.control === true ? [model] : [model, ...models.filter((name) => name !== model)];
}
