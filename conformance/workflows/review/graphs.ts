/**
 * Explores the graphs of two versions in one model, and compares them.
 *
 * The old graph is explored first, because its size bounds the new one, which may be infinite.
 *
 * Tests: test/conformance/workflows/review, and test/conformance/cli/review*.test.ts.
 */

import type { StateLink, StepDifference } from '../../explorer/index.ts';
import { hasLimit } from '../../runner/index.ts';
import { isChild, isStateful } from '../../runner/index-node.ts';
import { type Bound, blameOldVersion, identityIn, modelIn, withCode } from './bounds.ts';
import { search } from './check.ts';
import { type Comparing, comparing, endIn, shownChanges } from './examples.ts';
import { type ExploreOptions, explore, type Graph, orderMatters, type Way } from './graph.ts';
import { hashOf } from './graph-hash.ts';
import {
  because,
  type ModelChange,
  type ModelJob,
  type ModelReview,
  ONLY_NEW,
  type OnProgress,
} from './job.ts';
import { Labels } from './labels.ts';
import { reviewLink, type Target } from './links.ts';
import { compareResults, type ResultChanges } from './results.ts';
import { compareGraphs } from './searched.ts';
import { SpecSide } from './sides.ts';

const MIN_STATE_LIMIT = 10_000;
const MAX_GROWTH = 5;

/** The limit for a search that should find about this many states, but may be infinite. */
export function stateLimit(expected: number): number {
  return Math.max(MIN_STATE_LIMIT, MAX_GROWTH * expected);
}

const ORDER_MATTERS =
  "the code's steps depend on the order of sets, maps or object keys, and the versions were compared along only some paths";

type GraphPair = readonly [side: ModelChange['side'], before: Graph, after: Graph];

export class GraphComparison {
  private readonly job: ModelJob;
  private readonly versions: Comparing;
  private readonly onProgress: OnProgress;
  /**
   * The limit on states. It shrinks once the old version is explored, because the new version may
   * have infinitely many states.
   */
  private limit: number;
  /** The reason why the comparison of paths may have missed a change. */
  private doubt: string | undefined;
  /** Whether the time limit has ended that comparison. */
  private isTimeUp = false;

  constructor(job: ModelJob, before: Bound, after: Bound, onProgress: OnProgress) {
    this.limit = job.maxStates;
    this.job = job;
    this.versions = comparing(before, after, new Labels());
    this.onProgress = onProgress;
  }

  /** @param checked the check of the new version within the same bounds */
  async compare(
    checked: ModelReview,
  ): Promise<Partial<ModelReview> & Pick<ModelReview, 'states' | 'changes' | 'complete'>> {
    const { job } = this;
    const { old, now } = this.versions;
    const { own, pairs } = await this.explored(checked);
    const inSteps = pairs.flatMap((pair) => this.changesIn(pair));
    const { changes: inResults, partlyCompared } = await this.results(pairs);
    const graphs = [...(own === undefined ? [] : [own]), ...pairs.flatMap(([, ...both]) => both)];
    const isChildChanged = job.compares.code && [old, now].some(({ binding }) => isChild(binding));
    // A graph also counts the states just beyond the constraints, so the check's size comes first.
    const { states, transitions, depth, taken, hasPassed } = checked;
    const isSized = own === undefined || (hasPassed && !isStateful(now.binding));
    return {
      ...(isSized ? { states, transitions, depth, taken } : this.sizeOf(own)),
      ...(checked.unread !== undefined && { states: pairs[0]?.[2].count ?? 0 }),
      complete:
        hasPassed && !isChildChanged && !this.isTimeUp && graphs.every((graph) => graph.complete),
      changes: [...inSteps, ...inResults],
      partlyCompared,
      hashes: {
        before: this.hash(pairs.find(([side]) => side !== 'specification')?.[1]),
        after: this.hash(own),
      },
      refuted: own?.refuted.size ?? 0,
      leftOut:
        checked.leftOut ??
        because(graphs.find((graph) => graph.stopped !== undefined)?.stopped) ??
        (isChildChanged ? ONLY_NEW : because(await this.outgrownKey(checked))),
      unproved: checked.unproved ?? (orderMatters(...graphs) ? ORDER_MATTERS : this.doubt),
      hasAllOrders:
        checked.hasAllOrders !== false && graphs.every(({ sameness }) => sameness.hasAllForms),
    };
  }

  private hash(graph: Graph | undefined): string | undefined {
    if (graph?.complete !== true || !this.job.mayShareState) return undefined;
    const { labels, now } = this.versions;
    return hashOf(graph, labels, (variables) => now.model.heap.hashOfA(variables));
  }

  /** The graphs cannot show a change that depends on new state outside the key. */
  private async outgrownKey({ caveats = [] }: ModelReview): Promise<string | undefined> {
    const { job, limit, onProgress: goOn } = this;
    const { old: before } = this.versions;
    const hasOldModel = job.compares.code && modelIn([before.binding], job) !== undefined;
    if (!hasLimit(caveats, 'wrongKey') || !hasOldModel) return undefined;
    // A message with a random id also fails the test of the key, and may be harmless.
    if (isStateful(before.binding) && before.binding.live.network !== undefined) return undefined;

    const old = await search(job, before, 2 * limit, { goOn }).catch(blameOldVersion);
    return hasLimit(old.caveats, 'wrongKey')
      ? undefined
      : 'the code now depends on state that the key leaves out, so add that state to the key';
  }

  private async results(pairs: readonly GraphPair[]): Promise<ResultChanges> {
    const [, before, after] = pairs.find(([side]) => side === 'code') ?? [];
    const goOn = (): boolean => {
      this.isTimeUp ||= !this.onProgress(after?.count ?? 0);
      return !this.isTimeUp;
    };
    const found = await compareResults(this.job, this.versions, [before?.live, after?.live], goOn);
    this.doubt ??= found.doubt;
    return found;
  }

  private changesIn([side, before, after]: GraphPair): readonly ModelChange[] {
    const { job, versions } = this;
    const goOn = (): boolean => {
      this.isTimeUp = !this.onProgress(after.count);
      return !this.isTimeUp;
    };
    const { hidden, doubt, ...found } = compareGraphs(before, after, {
      labels: versions.labels,
      goOn,
    });
    if (!this.isTimeUp) this.doubt ??= doubt;

    // The explorer cannot take hidden steps, so a link uses the first path to the same variables.
    const target = (version: Bound, graph: Graph, { states }: Way): Target => {
      const way = graph.wayTo(graph.states.indexOf(states.at(-1) ?? -1));
      const identity = identityIn(version, versions.variables);
      return { ...version, find: (machine) => endIn(machine, way, identity) };
    };
    const linkTo = (way: Way, step: StepDifference): StateLink | undefined =>
      reviewLink(job, target(versions.now, after, way), target(versions.old, before, way), step);
    return [
      ...shownChanges(versions, side, found, linkTo),
      ...shownChanges(versions, 'code', { initial: undefined, steps: hidden }, linkTo),
    ];
  }

  /** Explores the graphs, and pairs them for comparison. `own` is the graph of the new code. */
  private async explored(
    checked: ModelReview,
  ): Promise<{ readonly own: Graph | undefined; readonly pairs: readonly GraphPair[] }> {
    const { job } = this;
    const { old: before, now: after } = this.versions;
    const { spec } = job.compares;
    const bindings = [before.binding, after.binding];
    const code = job.compares.code && !bindings.some(isChild);
    // A stateful system may leave out choices of its specification, so it does not show all changes
    // of the specification.
    const isSame = bindings.every(
      (binding) => binding.relation !== 'refines' && !isStateful(binding),
    );
    const old = code ? await this.code(before, spec && isSame).catch(blameOldVersion) : undefined;
    const oldSpec = (): Promise<Graph> => this.specification(before).catch(blameOldVersion);
    const said = spec && (!isSame || old?.refuted.size !== 0) ? await oldSpec() : undefined;
    if (!job.isNew) this.limitBy(checked, old, said);

    const own = checked.unread === undefined ? await this.newCode(checked, old) : undefined;
    const pairs: GraphPair[] = [];
    if (old !== undefined && own !== undefined) {
      // If code and specification agree in both versions, one comparison covers both sides.
      if (spec && isSame && old.refuted.size === 0 && own.refuted.size === 0)
        return { own, pairs: [['both', old, own]] };
      pairs.push(['code', old, own]);
    }
    if (spec)
      pairs.push(['specification', said ?? (await oldSpec()), await this.specification(after)]);
    return { own, pairs };
  }

  /** @returns undefined if the graph would show no more than the check has */
  private async newCode(checked: ModelReview, old: Graph | undefined): Promise<Graph | undefined> {
    const { mayShareState, compares } = this.job;
    const { now } = this.versions;
    // Code that has passed alone may still fail beside the old version, through global state.
    if (isStateful(now.binding) || !checked.hasPassed || (mayShareState && compares.code))
      return this.code(now, true);
    if (old === undefined && !mayShareState) return undefined;

    // A graph may contain orders of a set that the check has not tried.
    const graph = await this.code(now, false);
    return orderMatters(old, graph) ? this.code(now, true) : graph;
  }

  /** A new version that has passed its check is finite, however much it has grown. */
  private limitBy(
    { hasPassed, states }: ModelReview,
    ...old: readonly (Graph | undefined)[]
  ): void {
    const largest = Math.max(hasPassed ? states : 0, ...old.map((graph) => graph?.count ?? 0));
    this.limit = Math.min(this.limit, stateLimit(largest));
  }

  private sizeOf({
    count,
    transitions,
    depth,
    edges,
  }: Graph): Pick<ModelReview, 'states' | 'transitions' | 'depth' | 'taken'> {
    const actions = [...edges.labels].map((label) => this.versions.labels.callOf(label).action);
    return { states: count, transitions, depth, taken: [...new Set(actions)] };
  }

  /** @param isHeld whether each step of pure code is also compared with the specification */
  private code(version: Bound, isHeld: boolean): Promise<Graph> {
    const { labels } = this.versions;
    return withCode(this.job, version, { labels, isHeld }, (side) =>
      explore(side, this.options(version)),
    );
  }

  private specification(version: Bound): Promise<Graph> {
    return version.program.run((program) =>
      explore(new SpecSide(program, this.versions.labels), this.options(version)),
    );
  }

  private options(version: Bound): ExploreOptions {
    const identity = identityIn(version, this.versions.variables);
    return { identity, maxStates: this.limit, onProgress: this.onProgress };
  }
}
