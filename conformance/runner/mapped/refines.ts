import { none, type Tagged } from '../../../src/core/index.ts';
import { usageError } from '../../checker/index.ts';
import { uniqueBy } from '../../support/index.ts';
import {
  evaluate,
  isSameState,
  type SpecState,
  StateCollector,
  stateKey,
} from '../compare/collector.ts';
import { STUTTER } from '../compare/labels.ts';
import type { Mismatch } from '../compare/mismatch.ts';
import { Omissions } from '../compare/omissions.ts';
import { type Focus, PairCheck } from '../compare/pair.ts';
import type { CodeSuccessor, Pair } from '../compare/paired-states.ts';
import type { Skippable } from '../compare/skippable.ts';
import { brokenRules, type FitsArguments, type Mapped, wrongArguments } from './check.ts';
import { RequiredSteps } from './required-steps.ts';

interface RefinementOptions<S, A> {
  /** Learns which actions take steps, and which require any. */
  readonly skippable?: Skippable | undefined;
  readonly fitsArguments?: FitsArguments<S, A>;
}

/** The check fails with an error if one step of a sequence leads to more states than this. */
const MAX_REACHED = 10_000;

/**
 * Checks the relation `refines`. For each step of the code, the specification must be able to take
 * the steps that the binding names, in order, and reach the same state. Steps that only the
 * specification takes are judged by the binding's `owed`, or else as omissions.
 */
export class RefinementCheck<S, A extends Tagged> extends PairCheck<S, A> {
  declare protected readonly sides: Mapped<S, A>;
  private readonly options: RefinementOptions<S, A>;
  private readonly collector: StateCollector;
  /**
   * The states that the collector has received. The array is allocated lazily, because most steps
   * are disabled.
   */
  private found: SpecState[] | undefined;
  private readonly requiredSteps: RequiredSteps<S, A>;
  private readonly omissions: Omissions<S, A> | undefined;
  /** The program's current state, tracked to avoid loading it again. */
  private loaded: SpecState | undefined;

  constructor(sides: Mapped<S, A>, options: RefinementOptions<S, A>) {
    super(sides);
    this.options = options;
    this.collector = new StateCollector(sides.program, (state) => {
      this.found ??= [];
      this.found.push(state);
    });
    this.requiredSteps = new RequiredSteps(
      sides,
      (from, label) => this.after(from, label, from),
      options.skippable,
    );
    const covers = (from: Pair<S>, to: CodeSuccessor<S, A>): readonly number[] => {
      const labels = to.claim.steps.map(({ label }) => label);
      return sides.graph.positionsOf(from, labels, labels.length === 1 ? to : undefined);
    };
    this.omissions = sides.refinement.owed === undefined ? new Omissions(sides, covers) : undefined;
  }

  protected match(pair: Pair<S>, refused: readonly A[], focus: Focus<A> | undefined): void {
    const { sides, successors } = this;
    const { fitsArguments } = this.options;
    // Other code may have used the program since the last call.
    this.loaded = undefined;
    sides.program.setSink(this.collector);

    for (const c of this.successors) this.checkClaim(pair, c);
    if (fitsArguments !== undefined)
      this.mismatches.push(...wrongArguments(pair, successors, fitsArguments));
    if (sides.refinement.owed !== undefined) this.checkRequired(pair, refused);
    for (const c of this.successors)
      if (c.matched && c.label !== STUTTER && this.satisfiesConstraints(pair, c))
        this.within.push(c);
    this.omissions?.addTo(this, pair, focus);
    this.mismatches.push(...brokenRules(sides, pair, successors, refused, focus === undefined));
  }

  /**
   * Looks for required steps that the code skipped, in the actions that it took and the actions
   * that it refused.
   */
  private checkRequired(pair: Pair<S>, refused: readonly A[]): void {
    for (const c of this.successors)
      if (c.matched) this.report(this.requiredSteps.leftOut(c.action, pair, c, c.claim.steps));
    for (const action of refused)
      this.report(this.requiredSteps.leftOut(action, pair, pair, none()));
  }

  private report(mismatch: Mismatch<S, A> | undefined): void {
    if (mismatch !== undefined) this.mismatches.push(mismatch);
  }

  private checkClaim(pair: Pair<S>, c: CodeSuccessor<S, A>): void {
    let reached: readonly SpecState[] = [pair];
    let at = 0;
    for (const { label, text } of c.claim.steps) {
      const next = this.afterAny(reached, label, c);
      if (next.length === 0)
        return void this.mismatches.push({ kind: 'no-sequence', successor: c, at, reached });
      if (next.length > MAX_REACHED)
        throw usageError(
          `${text} leads to more than ${MAX_REACHED} states in one step of the code`,
        );
      reached = next;
      at += 1;
    }

    if (reached.some((s) => isSameState(s, c))) {
      c.matched = true;
      this.transitions += 1;
      if (c.label !== STUTTER) this.options.skippable?.stepping.add(c.action.type);
    } else if (c.label === STUTTER) {
      this.mismatches.push({ kind: 'not-a-stutter', successor: c });
    } else {
      this.mismatches.push({ kind: 'no-sequence', successor: c, at, reached });
    }
  }

  private afterAny(
    states: readonly SpecState[],
    label: number,
    expected: SpecState,
  ): readonly SpecState[] {
    const only = states.length === 1 ? states[0] : undefined;
    const all =
      only === undefined
        ? states.flatMap((from) => this.after(from, label, expected))
        : this.after(only, label, expected);
    return uniqueBy(all, stateKey);
  }

  /**
   * Returns the states that the specification reaches by the steps with this label. Results are
   * cached.
   */
  private after(from: SpecState, label: number, expected: SpecState): readonly SpecState[] {
    const node = this.sides.graph.nodeOf(from);
    node.after ??= new Map();
    let found = node.after.get(label);
    if (found === undefined) {
      this.collector.expected = expected;
      found = this.generated(from, label);
      node.after.set(label, found);
    }
    return found;
  }

  private generated(from: SpecState, label: number): readonly SpecState[] {
    const { sides } = this;
    const { program } = sides;
    this.found = undefined;
    evaluate(program, () => {
      this.load(from);
      for (const instance of sides.instancesOf(label)) program.step(instance);
    });
    return this.found ?? none();
  }

  private load(state: SpecState): void {
    if (this.loaded === undefined || !isSameState(this.loaded, state)) this.sides.load(state);
    this.loaded = state;
  }

  /**
   * Evaluates the constraints on the code's whole step. The specification's intermediate states do
   * not count.
   */
  private satisfiesConstraints(pair: Pair<S>, c: CodeSuccessor<S, A>): boolean {
    const { sides } = this;
    const { constraints, actionConstraints } = sides.program;
    if (sides.constraints.length === 0) return true;

    const node = sides.graph.nodeOf(c);
    if (node.isWithin === false) return false;
    if (node.isWithin === true && actionConstraints.length === 0) return true;

    this.load(pair);
    sides.project(c);
    node.isWithin ??= constraints.every((p) => p.holds());
    return node.isWithin && actionConstraints.every((p) => p.holds());
  }
}
