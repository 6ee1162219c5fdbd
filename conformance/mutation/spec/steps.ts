/**
 * Collects the steps that some action instances take from one state, so that a mutant's steps can
 * be compared with the original's.
 */
import {
  Expander,
  evaluationError,
  type Known,
  type Permutation,
  type Program,
  type Sink,
  type Visited,
} from '../../checker/index.ts';

/** A state of the original, as the expander takes it. */
export type StoredState = Readonly<Parameters<Expander['expand']>>;

export interface Targets {
  readonly found: ReadonlySet<number>;
  /**
   * Collects the successors of a state, or without one the initial states.
   * @returns false if the evaluation fails
   */
  collect(state: StoredState | undefined): boolean;
}

/** The number of a state that the original lacks. */
export const NEW = -1;
/** What `Fingerprints` finds for a step that changes nothing. */
export const UNCHANGED = 0;

/**
 * Identifies targets by what their step adds to the fingerprint. That needs no constraint, symmetry
 * or view, so no target is built.
 */
export class Fingerprints implements Targets, Sink {
  readonly found: Set<number> = new Set();
  action = -1;
  readonly steps = false;
  private readonly program: Program;
  private readonly instances: readonly number[];

  constructor(program: Program, instances: readonly number[]) {
    this.program = program;
    this.instances = instances;
  }

  collect(state: StoredState | undefined): boolean {
    const { program } = this;
    this.found.clear();
    program.setSink(this);
    try {
      if (state === undefined) program.init();
      else {
        program.load(state[0], state[1], 0, 0);
        for (const i of this.instances) program.step(i);
      }
      return true;
    } catch (error) {
      if (evaluationError(error) === undefined) throw error;
      return false;
    }
  }

  /**
   * A number holds 53 of the 64 bits, which is plenty to tell the successors of one state apart.
   */
  offer(a: number, b: number): boolean {
    this.found.add(a * 2 ** 21 + (b >>> 11));
    return false;
  }

  take(): void {}
}

/**
 * Identifies targets by their numbers in the original's graph, as its search does. Targets outside
 * the constraints are left out.
 */
export class StateNumbers implements Targets, Known {
  readonly found: Set<number> = new Set();
  private readonly expander: Expander;
  private readonly program: Program;
  private readonly states: Visited;

  constructor(
    program: Program,
    instances: readonly number[],
    states: Visited,
    permutations: readonly Permutation[],
  ) {
    this.program = program;
    this.states = states;
    const next = (): void => {
      for (const i of instances) program.step(i);
    };
    // With a witness, the expander does not skip steps to states that it has seen recently.
    const witness =
      permutations.length > 0 || program.view !== undefined ? { step: (): void => {} } : undefined;
    this.expander = new Expander(
      { ...program, next },
      { checkDeadlock: false, permutations, witness },
      this,
      { push: () => {} },
    );
  }

  collect(state: StoredState | undefined): boolean {
    this.found.clear();
    this.program.setSink(this.expander);
    return (
      (state === undefined ? this.expander.init() : this.expander.expand(...state)) === undefined
    );
  }

  /** No state is stored, so the expander offers every step. */
  add(a: number, b: number): number {
    this.found.add(this.states.find(a, b));
    return -1;
  }

  find(): number {
    return -1;
  }
}
