/**
 * A fault list contains bugs that real systems had, each as a small edit to a protocol's source.
 * The source has no hooks for them.
 */
import { mapValues, type Tagged } from '../../src/core/index.ts';
import type { Binding, BoundModel, Plain } from '../runner/index.ts';
import type { Edit } from './edit.ts';

/** The specification and configuration of a bounded model, relative to the root of the package. */
export interface BugScenario {
  readonly spec: string;
  readonly config: string;
}

/** A bug, and the edit that puts it into the source. */
export type Mutant = Bug & Edit;

/** A public report of a bug in a real system. */
export interface BugReport {
  /** Part of the URL of the explorer's page for this report, so it must not change. */
  readonly id: string;
  /** The text of a link to the report. */
  readonly label: string;
  readonly url: string;
  /** Names the system and its mistake. */
  readonly title: string;
  /** Explains what the system did. */
  readonly summary: string;
  /**
   * Set if the mutant is only a bug of the same kind. Explains how it differs from the reported
   * bug.
   */
  readonly difference?: string;
}

/** The description of a mutant. */
export interface Bug {
  readonly id: string;
  /** The bug in a few words, as `lockstep mutate` lists it. */
  readonly title: string;
  /** Explains how the edit causes that bug. */
  readonly why: string;
  /** Reports of real systems that made this mistake. */
  readonly reports?: readonly BugReport[];
  /**
   * The property that the bug violates. If the code has a property of this name, the run searches
   * for a violation. An empty string turns the search off.
   */
  readonly breaks: string;
  /** Further edits, for a bug that affects several places. */
  readonly also?: readonly Edit[];
  /**
   * The model that exposes the bug soonest. It is checked first, and a control is checked only on
   * this model.
   */
  readonly model?: string;
  /**
   * A model in which the bug violates the property after few steps. The default is the model that
   * caught the mutant.
   */
  readonly story?: BugScenario;
  /**
   * Marks a harmless edit. The check must find it identical, which shows that the check raises no
   * false alarms.
   */
  readonly control?: true;
}

/** The properties that the code implements, by name. */
export interface Properties<S, A> {
  /** Invariants, which hold in every state. */
  readonly states: Readonly<Record<string, (s: S) => boolean>>;
  /** Properties of every step from `s` to `t`. */
  readonly steps: Readonly<Record<string, (s: S, t: S) => boolean>>;
  /** Properties of a state together with the actions that are enabled in it. */
  readonly enabled?: Readonly<Record<string, (s: S, enabled: readonly A[]) => boolean>>;
  /** Goals that at least one reachable state must satisfy. */
  readonly reachable?: Readonly<Record<string, (s: S) => boolean>>;
}

/**
 * The invariants and step properties that a protocol exports. Each takes the configuration as its
 * first argument.
 */
interface ProtocolProperties<C, S> {
  readonly invariants: Readonly<Record<string, (c: C, s: S) => boolean>>;
  readonly stepProperties: Readonly<Record<string, (c: C, s: S, t: S) => boolean>>;
}

/** Applies a protocol's properties to the configuration of a model. */
export function propertiesOf<C, S, A>(
  c: C,
  { invariants, stepProperties }: ProtocolProperties<C, S>,
): Properties<S, A> {
  return {
    states: mapValues(invariants, (holds) => (s) => holds(c, s)),
    steps: mapValues(stepProperties, (holds) => (s, t) => holds(c, s, t)),
  };
}

/** Limits the search for a property that a mutant violates. */
export interface ConsequenceLimits {
  /** The maximum number of states in the breadth-first search. */
  readonly states: number;
  readonly walks: number;
  /** The length of each random walk. */
  readonly steps: number;
}

/**
 * The bindings of a mutant and of the original. The properties come from the original, so that a
 * mutant cannot weaken them.
 */
export interface Subject<S, A extends Tagged> {
  readonly mutant: Binding<S, A>;
  readonly original: Binding<S, A>;
  /** Overrides the default limits of the search for a violated property. */
  readonly limits?: ConsequenceLimits;
  properties(constant: (name: string) => Plain): Properties<S, A>;
}

/** A subject with its type parameters hidden. */
export interface AnySubject {
  /** Calls `use` with the typed subject. */
  open<T>(use: <S, A extends Tagged>(subject: Subject<S, A>) => T): T;
}

/** Hides the type parameters of a subject. */
export function anySubject<S, A extends Tagged>(subject: Subject<S, A>): AnySubject {
  return { open: (use) => use(subject) };
}

/** One binding of a protocol's code to its specification. */
export interface Bound {
  /** For example `raft`, or `raft/step` for another binding of the same code. */
  readonly protocol: string;
  /** The path of the specification, relative to the root of the package. */
  readonly spec: string;
  readonly models: readonly BoundModel[];
  /** Loads a mutated copy of the entry module and binds its code. */
  subject(load: LoadModule): Promise<AnySubject>;
}

/**
 * Describes a binding for the mutation runner.
 * @param bind binds a mutated entry module, or the original if there is no argument
 * @param checks the properties in which to look for the consequence of a bug
 */
export function boundByModels<M, S, A extends Tagged>(
  protocol: string,
  bind: (variant?: M) => Binding<S, A>,
  checks: Pick<Subject<S, A>, 'properties' | 'limits'> = {
    properties: () => ({ states: {}, steps: {} }),
  },
): Bound {
  const original = bind();
  return {
    protocol,
    spec: original.spec,
    models: original.models,
    subject: async (load) => anySubject({ mutant: bind(await load<M>()), original, ...checks }),
  };
}

/** The mutants of one protocol, or of one part of it. */
export interface FaultList extends Bound {
  /**
   * For example `raft`, or `storage/log-file` if each part of the protocol has its own fault list.
   */
  readonly protocol: string;
  /** The module that exports the protocol's code, relative to the root of the package. */
  readonly entry: string;
  readonly mutants: readonly Mutant[];
  /** Other bindings of the same code. Generated mutants are also checked on their models. */
  readonly others?: readonly Bound[];
  /**
   * The name of another fault list with the same code. Mutants are generated only for that
   * fault list.
   */
  readonly beside?: string;
}

/** Loads a mutated module. The caller assumes that it has the types of the original. */
export type LoadModule = <M>() => Promise<M>;

/**
 * Returns the models to check a mutant on, in order. The mutant's own model, if it has one, comes
 * before the usual `models`.
 */
export function modelsFor(mutant: Mutant, models: readonly string[]): readonly string[] {
  const { model } = mutant;
  if (model === undefined) return models;
  return mutant.control === true ? [model] : [model, ...models.filter((name) => name !== model)];
}

/**
 * A mutant that no model catches. The id is a hash of the code, so the entry becomes stale when
 * that code changes.
 */
export interface Equivalent {
  readonly id: string;
  /** Why no model catches the mutant. */
  readonly reason: string;
}

/**
 * The mutants of one fault list that no model catches. The reasons are model-labelled: a language
 * model wrote them, and they are not proofs.
 */
export interface KnownMutants {
  /**
   * Generated mutants that behave like the original in every state. A run must find each of them
   * identical.
   */
  readonly equivalent?: readonly Equivalent[];
  /** Generated mutants that are bugs, but that the models of `conform` do not expose. */
  readonly surviving?: readonly Equivalent[];
  /** The functions that no model runs, as `--accept untried=` names them. */
  readonly untried?: readonly string[];
}
