/**
 * Searches all states of a stateful system.
 *
 * The search cannot look inside the system. It takes two states for one if their keys are equal,
 * and joins a path from steps that ran on different systems. A key that misses some state could
 * therefore hide a bug, or blame correct code. So each attempt has these stages:
 *
 * 1. Search.
 * 2. After a difference, confirm it: one new system must take the whole path.
 * 3. After a pass, test the key: other paths to the same states must behave as recorded.
 * 4. If either stage has found a path whose states were merged wrongly, try again, and keep the
 *    states of that path apart from all others. The result is then not exhaustive.
 *
 * The search is given up for test sequences as soon as the code turns out to be async, or to use
 * the clock.
 *
 * Tests: test/conformance/runner/stateful/objects.test.ts and hidden-state.slow.test.ts.
 */
import { type Program, Random } from '../../../checker/index.ts';
import type { BoundModel } from '../../compare/binding.ts';
import type { Coroutine } from '../../compare/coroutine.ts';
import type { Divergence } from '../../compare/findings.ts';
import type { LockstepResult } from '../../compare/result.ts';
import type { LiveBinding } from '../binding/binding.ts';
import { audit, auditLongRuns } from '../confirm/audit.ts';
import { confirm, unconfirmed } from '../confirm/confirm.ts';
import { sampleRoutes } from '../keys/outside.ts';
import type { Route } from '../model/graph.ts';
import { type ModelOptions, NeedsSequences, StatefulModel } from '../model/model.ts';
import { endlessWaitOf, firstWaiting } from '../model/stuck.ts';

export interface ExhaustiveOptions extends Pick<ModelOptions, 'root' | 'detectsGrowth'> {
  /** Set for random walks, which see only a part of the graph. */
  readonly walks: BoundModel['walks'];
  readonly seed: number;
  search(started: StatefulModel): Coroutine<LockstepResult>;
  /** Called between parts of the work that follows the search. It may throw to interrupt it. */
  onProgress(): void;
}

/** The check ends as incomplete if its differences are still false after this many searches. */
const MAX_SEARCHES = 8;
/**
 * An audit ends at its first surprise, which may be harmless. If the key is known to miss state, it
 * runs up to this often.
 */
const MAX_AUDITS = 3;

export class ExhaustiveSearch {
  private readonly program: Program;
  private readonly options: ExhaustiveOptions;
  private readonly binding: LiveBinding;
  /** The paths on which earlier attempts had merged states that differ. */
  private apart: readonly Route[] = [];
  private audits = 0;
  private isSplit = false;

  constructor(program: Program, binding: LiveBinding, options: ExhaustiveOptions) {
    this.program = program;
    this.binding = binding;
    this.options = options;
  }

  /** The model for the next attempt. */
  newModel(): StatefulModel {
    const { program, binding, apart, isSplit } = this;
    const { root, detectsGrowth = false, walks } = this.options;
    const options = { root, detectsGrowth, apart, isSplit, keepsAllKeys: walks !== undefined };
    return new StatefulModel(program, binding.live, { ...options, yieldsToSequences: true });
  }

  /**
   * @returns undefined if another attempt is needed
   * @throws Unfinished, NeedsSequences
   */
  *attempt(live: StatefulModel): Coroutine<LockstepResult | undefined> {
    const result = yield* this.search(live);
    const surprise = yield* this.surpriseIn(live, result);
    if (surprise === undefined) return result;
    this.apart = [...this.apart, surprise];
    return undefined;
  }

  /** Networks rely on the key alone. */
  private get hasNetwork(): boolean {
    return this.binding.live.network !== undefined;
  }

  private *search(live: StatefulModel): Coroutine<LockstepResult> {
    const search = (): Coroutine<LockstepResult> => this.options.search(live);
    const result = yield* search();
    if (result.verdict !== 'identical') return result;
    if (live.needsSequences) throw new NeedsSequences();
    // The search reports a failure with its path. Running it again is cheap, because every step is
    // recorded.
    return this.failWaitingCall(live) ? yield* search() : result;
  }

  /**
   * Marks the first action as failed whose call waits for ever.
   * @returns false if there is none
   */
  private failWaitingCall({ graph, actionText }: StatefulModel): boolean {
    // Walks may have missed the action that ends a wait.
    const waiting = this.options.walks === undefined ? firstWaiting(graph) : undefined;
    if (waiting === undefined) return false;
    waiting.edge.failure = endlessWaitOf(
      actionText(waiting.call),
      'and no later action ends its wait',
    );
    return true;
  }

  private *surpriseIn(live: StatefulModel, result: LockstepResult): Coroutine<Route | undefined> {
    if (result.divergence !== undefined) return yield* this.confirm(live, result.divergence);
    return result.verdict === 'identical' ? yield* this.testKey(live) : undefined;
  }

  private *confirm(live: StatefulModel, divergence: Divergence): Coroutine<Route | undefined> {
    const surprise = yield* confirm(live, divergence);
    if (surprise !== undefined && this.apart.length + 1 >= MAX_SEARCHES)
      throw unconfirmed(divergence);
    this.isSplit = !this.hasNetwork;
    return surprise;
  }

  private *testKey(live: StatefulModel): Coroutine<Route | undefined> {
    const { graph } = live;
    const { driver } = graph.options;
    const { walks, seed, onProgress } = this.options;
    const isSampled = live.variants !== undefined;
    const earlier = this.audits++;
    if (driver.watchOutside !== undefined) yield* driver.watchOutside(sampleRoutes(graph));

    const withKeys = !isSampled && earlier === 0;
    const withoutKeys =
      !this.hasNetwork && (isSampled || driver.isKeyPartial) && earlier < MAX_AUDITS;
    const surprise =
      (withKeys ? yield* audit(graph, false, onProgress) : undefined) ??
      (withoutKeys ? yield* audit(graph, true, onProgress) : undefined) ??
      (withKeys && this.hasNetwork
        ? yield* auditLongRuns(graph, walks, { random: Random.forRun(seed, 0), onProgress })
        : undefined);
    // Only a longer history may have shown that the code is async.
    if (live.needsSequences) throw new NeedsSequences();
    return surprise;
  }
}
