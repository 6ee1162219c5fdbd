/**
 * Runs a property-based test. Each action is a function of a state, so the sides can be compared in
 * any state, and not only in those that a search reaches. Long random walks come first, because
 * their differences come with a run. The comparison is the same as in a search, but it mostly
 * covers only a part of a state's steps.
 *
 * 1. A long random walk takes many steps of the code alone, which is cheap. Its most unusual steps
 *    are then compared, and so is its last state, because a fault may be why the run has ended.
 * 2. Generated states reach what no run would. Nothing shows that they are reachable, so a
 *    difference there is reported as one that may be unreachable.
 *
 * A difference is shrunk before it is reported. The specification may be undefined in a state. In a
 * run, an earlier wrong step is the likely cause, so the whole run is compared.
 *
 * Invariant: a pass means that every compared step agrees, and that every chosen state could be
 * compared. It is never exhaustive.
 */
import type { Tagged } from '../../../src/core/index.ts';
import { formatLoc, type Program, Random, usageError } from '../../checker/index.ts';
import { counted } from '../../support/index.ts';
import type { OpenBinding } from '../compare/binding.ts';
import type { LockstepOptions, OnPair } from '../compare/exhaustive.ts';
import type { Divergence } from '../compare/findings.ts';
import { initialPairs } from '../compare/initial.ts';
import type { Focus } from '../compare/pair.ts';
import type { Pair } from '../compare/paired-states.ts';
import type { LockstepResult } from '../compare/result.ts';
import { constantReader } from '../compare/tla.ts';
import { generatedCount, LONG_WALKS, type WideModel } from '../compare/wide.ts';
import { Comparer, type Outcome } from './comparer.ts';
import { type FollowUp, FollowUps } from './follow-up.ts';
import { LongWalk, type Run } from './long-walk.ts';
import { Sizes } from './reach.ts';
import { RunShrinker } from './shrink-run.ts';
import { Unusual } from './unusual.ts';

/**
 * One in this many steps of a long random walk is compared. Running and comparing then take similar
 * time.
 */
const STEPS_PER_COMPARISON = 4;
/**
 * One in this many of those comparisons covers the other steps from the state too, because the code
 * may have refused one wrongly.
 */
const WHOLE_STATE_ONE_IN = 8;

/** It counts steps and sizes, so that the runs are the same on every machine. */
interface WalkBudget {
  /** The compared steps of all runs. */
  readonly transitions: number;
  /** A run ends once a collection, or a number, has grown by this much. */
  readonly elements: number;
  readonly number: number;
}

export interface WideOptions<S, A>
  extends Pick<LockstepOptions, 'onProgress' | 'onWarning' | 'rigour'>,
    Pick<WideModel, 'far' | 'generated' | 'steps'> {
  /** The same seed gives the same states. */
  readonly seed: number;
  /**
   * Makes the test safe for a binding that has not asked for it, whose states may grow without
   * limit. Every state is then compared at once, and a run also ends at a constraint of the model.
   */
  readonly budget?: WalkBudget | undefined;
  /**
   * Compares only the specification's actions with these names, except at the end of a long random
   * walk. It needs the relation `identical`.
   */
  readonly only?: readonly string[] | undefined;
  /** In generated states, compares all steps of these actions, and not only a sample. */
  readonly inFull?: readonly string[] | undefined;
  /** Called as soon as a difference is found. Shrinking it may take seconds. */
  readonly onDifference?: ((action: string | undefined) => void) | undefined;
  /**
   * Receives each long random walk in which the sides agree, after `onPair` has received its
   * compared states.
   */
  readonly onRun?: ((run: Run<S, A>) => void) | undefined;
}

/** The result is never complete. The program must have the plain layout. @throws TlaError */
export function testWide<S, A extends Tagged>(
  program: Program,
  binding: OpenBinding<S, A>,
  options: WideOptions<S, A>,
  onPair?: OnPair<S, A>,
): Promise<LockstepResult> {
  return new WideTest(
    binding,
    options,
    new Comparer(program, binding, options.onProgress, onPair),
  ).run();
}

class WideTest<S, A extends Tagged> {
  private readonly binding: OpenBinding<S, A>;
  private readonly options: WideOptions<S, A>;
  private readonly comparer: Comparer<S, A>;
  private readonly unusual: Unusual;
  private runs = 0;
  private steps = 0;
  /** The number of states in the longest run. */
  private depth = 1;
  /** How `isPossible` has judged the states after generated ones. */
  private readonly followUpStates = { possible: 0, impossible: 0 };

  constructor(binding: OpenBinding<S, A>, options: WideOptions<S, A>, comparer: Comparer<S, A>) {
    this.binding = binding;
    this.options = options;
    this.comparer = comparer;
    this.unusual = new Unusual(comparer.infos);
    if (options.rigour !== 'light') return;
    // Hashing a large state again after a step is costly.
    comparer.sides.purity.trust();
    comparer.sides.told?.sample();
  }

  async run(): Promise<LockstepResult> {
    const { comparer } = this;
    const initial = initialPairs(comparer.sides);
    const inRun = 'divergence' in initial ? initial.divergence : this.takeLongWalks(initial.pairs);
    const farStates = comparer.states;
    const divergence = inRun ?? (await this.generatedStates());
    const { states, tally, sizes } = comparer;
    const message = divergence === undefined ? (this.errorText() ?? this.refusalText()) : undefined;
    const shortfall = (divergence ?? message) === undefined ? tally.shortfall() : undefined;
    const verdict = (message ?? shortfall) === undefined ? 'identical' : 'incomplete';
    const { runs, steps, depth } = this;
    const wide = {
      seed: this.options.seed,
      runs,
      steps,
      farStates,
      generatedStates: states - farStates,
      reach: sizes.reach,
    };
    return tally.result({
      verdict: divergence ? 'divergent' : verdict,
      complete: false,
      states,
      depth,
      divergence,
      message,
      ...shortfall,
      wide,
    });
  }

  /** The test goes on after such an error, because a difference says more. */
  private errorText(): string | undefined {
    const { errors } = this.comparer;
    const [first] = errors;
    if (first === undefined) return undefined;
    const place = first.loc === undefined ? '' : ` (${formatLoc(first.loc)})`;
    return `${counted(errors.length, 'state')} could not be compared: ${first.message}${place}`;
  }

  /** A wrong `isPossible` would otherwise turn `steps` off in silence. */
  private refusalText(): string | undefined {
    const { possible, impossible } = this.followUpStates;
    return possible === 0 && impossible > 0
      ? 'wide.isPossible refused every step from the generated states'
      : undefined;
  }

  private takeLongWalks(initial: readonly Pair<S>[]): Divergence | undefined {
    const { far = LONG_WALKS, seed, budget, onRun, onWarning } = this.options;
    const { comparer } = this;
    const { infos } = comparer;
    const lose = this.binding.wide?.lose;
    while (this.runs < far.count) {
      const random = Random.forRun(seed, this.runs++);
      const start = random.pick(initial);
      if (start === undefined) return undefined;
      const steps = new LongWalk(comparer.freshCode(), infos, random, { ...far, lose }).from(
        start.state,
      );
      const run: GrowingRun<S, A> = { states: [start.state], actions: [] };
      const divergence =
        budget === undefined
          ? this.atUnusualSteps(run, steps, random)
          : this.atEveryStep(start.state, run, steps, budget);
      this.steps += run.actions.length;
      this.depth = Math.max(this.depth, run.states.length);
      if (divergence !== undefined) return divergence;
      onRun?.(run);
    }
    const unknown = far.rare?.find(
      (type) => !comparer.sides.actionTypes.includes(type) && !infos.types.has(type),
    );
    if (unknown !== undefined && far.count > 0)
      onWarning?.(`far.rare names ${unknown}, which is not an action of this model`);
    return undefined;
  }

  private atUnusualSteps(
    run: GrowingRun<S, A>,
    steps: Steps<S, A>,
    random: Random,
  ): Divergence | undefined {
    for (const { action, state } of steps) {
      run.states.push(state);
      run.actions.push(action);
    }
    const { comparer } = this;
    const { depth } = this.options.far ?? LONG_WALKS;
    const chosen = this.unusual.choose(run, Math.ceil(depth / STEPS_PER_COMPARISON), random);
    for (const [at, state] of run.states.entries()) {
      const action = run.actions[at];
      if (action !== undefined && !chosen.has(at)) continue;
      // The last state is compared in full, because the run may have ended at a fault.
      const focus = action && this.wantedIn(state, this.focusAt(state, action, random));
      if (action !== undefined && focus === undefined) continue;
      const outcome = comparer.test(state, focus);
      if (outcome === 'same') continue;
      const upToHere = { states: run.states.slice(0, at + 1), actions: run.actions.slice(0, at) };
      // The specification may be undefined here because of an earlier wrong step, which was not
      // compared.
      return outcome === 'different'
        ? this.shrunk(upToHere, state)
        : comparer.firstDifference(upToHere);
    }
    return undefined;
  }

  /** Narrows a focus to the actions in `only`. Returns undefined if it has none of them. */
  private wantedIn(state: S, focus: Focus<A>): Focus<A> | undefined {
    const { only } = this.options;
    if (only === undefined) return focus;
    const wanted = this.comparer.focuses.onNames(state, only, focus);
    return wanted.actions.length === 0 ? undefined : wanted;
  }

  private focusAt(state: S, action: A, random: Random): Focus<A> {
    const { focuses, infos } = this.comparer;
    if (random.below(WHOLE_STATE_ONE_IN) === 0) return focuses.sample(state, random);
    const info = infos.of(action);
    return focuses.on(state, (other) => other.type === action.type && infos.of(other) === info);
  }

  private atEveryStep(
    start: S,
    run: GrowingRun<S, A>,
    steps: Steps<S, A>,
    budget: WalkBudget,
  ): Divergence | undefined {
    const { comparer } = this;
    const { sides, tally } = comparer;
    const sizes = new Sizes(sides.program.model);
    const sizesIn = (state: S): readonly [elements: number, number: number] => {
      sizes.add(sides.abstract(state));
      const { set, sequence, number } = sizes.reach;
      return [Math.max(set?.size ?? 0, sequence?.size ?? 0), number?.size ?? 0];
    };
    const [firstElements, firstNumber] = sizesIn(start);
    const end = tally.transitions + budget.transitions / (this.options.far ?? LONG_WALKS).count;

    let outcome = comparer.test(start);
    for (const { action, state } of steps) {
      if (outcome !== 'same' || tally.transitions > end || !comparer.mayReach(state)) break;
      const [elements, number] = sizesIn(state);
      if (elements > firstElements + budget.elements || number > firstNumber + budget.number) break;
      run.states.push(state);
      run.actions.push(action);
      outcome = comparer.test(state);
      if (outcome === 'different') return this.shrunk(run, state);
    }
    return undefined;
  }

  /**
   * Reports the difference at the end of a run. It has no path if it occurs only after the loss of
   * a message.
   */
  private shrunk(run: Run<S, A>, last: S): Divergence {
    const { comparer } = this;
    this.options.onDifference?.(comparer.differingAction());
    const shrunk = new RunShrinker(
      comparer.freshCode(),
      comparer.infos,
      (state: S) => comparer.isWithin(state) && comparer.differsIn(state),
    ).shrunk(run);
    return (shrunk && comparer.firstDifference(shrunk)) ?? comparer.differenceIn(last);
  }

  private async generatedStates(): Promise<Divergence | undefined> {
    const { comparer } = this;
    const { wide } = this.binding;
    const { seed, only, steps = 0 } = this.options;
    const count = generatedCount(this.binding, this.options);
    if (wide?.states === undefined && (count > 0 || steps > 0))
      throw usageError(
        `A property-based test asks for ${count > 0 ? '' : 'steps from '}generated states, but the binding has no wide.states`,
      );
    if (wide?.states === undefined || count === 0) return undefined;
    const { drawn, failingState } = await import('./generated.ts');
    const arbitrary = wide.states({
      constant: constantReader(comparer.sides.program.model),
      code: comparer.freshCode(),
      drawn,
    });
    if (typeof arbitrary?.generate !== 'function')
      throw usageError('wide.states must return a fast-check arbitrary, or the result of drawn');
    const random = new Random(seed);
    const starts: S[] = [];
    const passes = (state: S): boolean => {
      const outcome = this.testSample(state, random, only && comparer.focuses.onNames(state, only));
      if (outcome === 'same' && steps > 0) starts.push(state);
      return outcome !== 'different';
    };
    const stillFails = (state: S): boolean => comparer.differsIn(state);
    const failing = failingState(arbitrary, { count, seed }, { passes, stillFails });
    if (failing !== undefined) return comparer.differenceIn(this.withFewMessages(failing.state));
    const later = this.failingFollowUp(starts, steps, random);
    return (
      later && {
        ...comparer.differenceIn(this.withFewMessages(later.state)),
        earlierSteps: later.actions.map((action) => comparer.sides.actionText(action)),
      }
    );
  }

  /** These come last, because a generated state can be shrunk, and a later one cannot. */
  private failingFollowUp(
    starts: readonly S[],
    steps: number,
    random: Random,
  ): FollowUp<S, A> | undefined {
    const { sides, infos, focuses } = this.comparer;
    const constant = constantReader(sides.program.model);
    const isPossible = (state: S): boolean => {
      const { wide } = this.binding;
      const answer: unknown = wide?.isPossible === undefined || wide.isPossible(state, constant);
      if (typeof answer !== 'boolean')
        throw usageError(`wide.isPossible must return true or false, not ${String(answer)}`);
      this.followUpStates[answer ? 'possible' : 'impossible'] += 1;
      return answer;
    };
    const followUps = new FollowUps(sides.code, infos, isPossible);
    for (const [n, start] of starts.entries()) {
      // The steps have a generator of their own, so that they do not depend on what is compared.
      const choices = Random.forRun(this.options.seed, n);
      for (const followUp of followUps.from(start, steps, choices)) {
        const { state, isAffected } = followUp;
        const part = this.wantedIn(state, focuses.on(state, isAffected));
        if (part === undefined) continue;
        const outcome = this.testSample(state, random, part);
        if (outcome === 'different') return followUp;
        if (outcome === 'undefined') break;
      }
    }
    return undefined;
  }

  /** Compares a sample of the steps from a state that was generated, or reached from one. */
  private testSample(state: S, random: Random, within: Focus<A> | undefined): Outcome {
    const { comparer } = this;
    const { inFull, onDifference } = this.options;
    const outcome = comparer.test(state, comparer.focuses.sample(state, random, within, inFull));
    if (outcome === 'different') onDifference?.(comparer.differingAction());
    return outcome;
  }

  /** Removes every message that the difference does not need. */
  private withFewMessages(given: S): S {
    const { wide } = this.binding;
    const messages: object[] = [];
    wide?.lose?.(given, (message) => {
      messages.push(message);
      return false;
    });
    let state = given;
    for (const message of messages) {
      const smaller = wide?.lose?.(state, (other) => other === message);
      if (smaller !== undefined && this.comparer.differsIn(smaller)) state = smaller;
    }
    return state;
  }
}

interface GrowingRun<S, A> extends Run<S, A> {
  readonly states: S[];
  readonly actions: A[];
}

type Steps<S, A extends Tagged> = ReturnType<LongWalk<S, A>['from']>;
