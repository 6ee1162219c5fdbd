/**
 * Explores the graphs of two versions in one model, and compares them.
 *
 * - The old graph is explored first, because its size bounds the new one, which may be infinite.
 * - The graph of new pure code is recorded during its check. It is explored apart only if the check
 *   fails, or if the order of sets matters. A live system is always explored apart, because its
 *   check may search several times.
 *
 * Tests: test/conformance/workflows/review, and test/conformance/cli/review*.test.ts.
 */

import type { Tagged } from '../../../src/core/index.ts';
import type { Model } from '../../checker/index.ts';
import type { StateLink } from '../../explorer/index.ts';
import {
  BindingError,
  callText,
  type Divergence,
  finished,
  initialPairs,
  LiveModel,
  type LockstepResult,
  type Sides,
  sidesOf,
} from '../../runner/index.ts';
import {
  isChild,
  isLive,
  KEY_IS_WRONG,
  type Observers,
  startedBinding,
} from '../../runner/index-node.ts';
import { type Bound, blameOldVersion, modelIn, namesOf } from './bounds-node.ts';
import { type Change, compareGraphs } from './changes.ts';
import {
  differenceIn,
  faultOf,
  notesOf,
  type SearchOptions,
  search,
  summaryOf,
  violatedBy,
} from './check-node.ts';
import { digestOf } from './digest.ts';
import {
  differenceOf,
  type ShownExample,
  shownExample,
  shownInitial,
  wayTo,
} from './examples-node.ts';
import { type ExploreOptions, explore, type Graph, identityOf } from './graph.ts';
import {
  type ModelChange,
  type ModelJob,
  type ModelReview,
  NOT_CHECKED_OUT,
  ONLY_NEW,
  type OnProgress,
  rootOf,
} from './job.ts';
import { Labels } from './labels.ts';
import { reviewLink, type Target } from './links-node.ts';
import { GraphRecorder } from './recorded-graph.ts';
import { comparePaths } from './same-paths.ts';
import { CodeSide, SpecSide } from './sides.ts';

const MIN_STATE_LIMIT = 10_000;
const MAX_GROWTH = 5;

/** The limit for a search that should find about this many states, but may be infinite. */
export function stateLimit(expected: number): number {
  return Math.max(MIN_STATE_LIMIT, MAX_GROWTH * expected);
}

const ORDER_MATTERS =
  "the code's steps depend on the order of sets, maps or object keys, and the versions were compared along only some paths";

type GraphPair = readonly [side: ModelChange['side'], before: Graph, after: Graph];

/** The versions share a heap, so that equal values have the same id. */
export class GraphComparison {
  private readonly labels: Labels = new Labels();
  private readonly job: ModelJob;
  private readonly before: Bound;
  private readonly after: Bound;
  private readonly onProgress: OnProgress;
  /**
   * The limit on states. It shrinks once the old version is explored, because the new version may
   * have infinitely many states.
   */
  private limit: number;
  /** The variables that both versions have. */
  private readonly variables: readonly string[];
  /** The check of the new version, once it has run. */
  private checked: LockstepResult | undefined;
  /** The reason why the comparison of paths may have missed a change. */
  private doubt: string | undefined;
  /** Whether the time limit has ended that comparison. */
  private isTimeUp = false;

  constructor(job: ModelJob, before: Bound, after: Bound, onProgress: OnProgress) {
    this.limit = job.maxStates;
    this.job = job;
    this.before = before;
    this.after = after;
    this.onProgress = onProgress;
    this.variables = namesOf(after.model).filter((name) => namesOf(before.model).includes(name));
  }

  // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: the steps of the comparison, in their order
  async compare(): Promise<Partial<ModelReview> & Pick<ModelReview, 'states' | 'changes'>> {
    const { job, after } = this;
    if (isChild(after.binding) && job.checkedOut === undefined) return this.withoutCode();
    const wrongStart = await this.withSides(after, async (sides) => {
      const initial = initialPairs(sides);
      return 'divergence' in initial ? initial.divergence : undefined;
    });
    const startsApart = wrongStart !== undefined;
    const { own, pairs } = await this.explored(wrongStart);
    const changes = pairs.flatMap((pair) => this.changesIn(pair, startsApart));
    const found = (own?.refuted.size ?? 0) + Number(startsApart);
    const isExplained = changes.some((change) => change.refuted > 0);
    // The check of a live system also tests its key, and notices mistakes in its binding.
    const isNeeded = isLive(after.binding) || (found > 0 && !isExplained);
    const checked = isNeeded && !this.checked?.divergence ? await this.checkAgain() : this.checked;
    // In a graph, an exception looks like a refusal, so the check explains it better.
    const hasThrown = checked?.divergence?.kind === 'code-failed';
    const divergence = isExplained && !hasThrown ? undefined : checked?.divergence;
    const difference = divergence && differenceIn(job, divergence, after, this.before);
    const isCut = checked?.verdict === 'incomplete' && checked.violation === undefined;
    const passed = checked?.verdict === 'divergent' ? undefined : checked && summaryOf(checked);
    const graphs = [...(own === undefined ? [] : [own]), ...pairs.flatMap(([, ...both]) => both)];
    const isChildChanged =
      job.compares.code && [this.before, after].some(({ binding }) => isChild(binding));
    return {
      ...(own && { transitions: own.transitions, depth: own.depth, taken: this.taken(own) }),
      states: own?.count ?? 0,
      complete:
        own !== undefined &&
        !isChildChanged &&
        !isCut &&
        !this.isTimeUp &&
        graphs.every((graph) => graph.complete),
      changes: changes.filter(({ action }) => !hasThrown || action !== difference?.disputedAction),
      digests: {
        before: this.digest(pairs.find(([side]) => side !== 'specification')?.[1]),
        after: this.digest(own),
      },
      ...difference,
      refuted: Math.max(found, Number(divergence !== undefined)),
      leftOut:
        (isCut ? faultOf(checked, this.limit) : undefined) ??
        graphs.find((graph) => graph.stopped !== undefined)?.stopped ??
        (isChildChanged ? ONLY_NEW : await this.outgrownKey(checked)),
      unproved:
        checked?.live?.unproved ??
        (graphs.some(({ sameness }) => sameness.formMatters) ? ORDER_MATTERS : this.doubt),
      violated: checked?.violation && violatedBy(checked.violation),
      notChecked: job.isShipped ? undefined : checked?.properties?.notChecked,
      warnings: checked?.divergence && notesOf(checked),
      hasPassed: passed?.hasPassed === true,
      counts: passed?.counts,
      limits: passed?.limits,
      hasAllOrders: graphs.every(({ sameness }) => sameness.hasAllForms),
    };
  }

  private digest(graph: Graph | undefined): string | undefined {
    if (graph?.complete !== true || !this.job.mayShareState) return undefined;
    const { heap } = this.after.model;
    return digestOf(graph, this.labels, (variables) => heap.hashOfA(variables));
  }

  /** The graphs cannot show a change that depends on new state outside the key. */
  private async outgrownKey(checked: LockstepResult | undefined): Promise<string | undefined> {
    const { job, before, limit, onProgress: goOn } = this;
    const hasWrongKey = (result: LockstepResult | undefined): boolean =>
      result?.live?.unproved?.includes(KEY_IS_WRONG) === true;
    if (!hasWrongKey(checked) || !job.compares.code || modelIn([before.binding], job) === undefined)
      return undefined;
    // A message with a random id also fails the test of the key, and may be harmless.
    if (isLive(before.binding) && before.binding.live.network !== undefined) return undefined;

    const old = await search(job, before, 2 * limit, { goOn }).catch(blameOldVersion);
    return hasWrongKey(old)
      ? undefined
      : 'the code now depends on state that the key leaves out, so add that state to the key';
  }

  /** Compares only the specifications. */
  private async withoutCode(): Promise<Pick<ModelReview, 'states' | 'changes' | 'unread'>> {
    const unread = NOT_CHECKED_OUT;
    if (!this.job.compares.spec) return { states: 0, changes: [], unread };
    const old = await this.specification(this.before).catch(blameOldVersion);
    this.limitBy(old);
    const now = await this.specification(this.after);
    return {
      states: now.count,
      changes: this.changesIn(['specification', old, now], false),
      unread,
    };
  }

  private changesIn(pair: GraphPair, startsApart: boolean): readonly ModelChange[] {
    const [side, before, after] = pair;
    const { changes: found, initial } = compareGraphs(before, after, this.labels);
    const { model } = this.after;
    const shown = { model, heap: model.heap, variables: this.variables };
    const steps = this.withPaths(pair, found).map((one): ModelChange => {
      const { nearest, ...change } = one;
      const way = nearest.way?.() ?? after.wayTo(nearest.from);
      const example = shownExample(shown, this.labels, way, nearest);
      return {
        side: found.some(({ action }) => action === one.action) ? side : 'code',
        ...change,
        example,
        link: this.changeLink(pair, one, example),
      };
    });
    if (initial === undefined) return steps;
    const example = shownInitial(shown, initial);
    const refuted = Number(startsApart && side === 'code');
    return [
      {
        side,
        action: example.step,
        kind: 'elsewhere',
        steps: 1,
        refuted,
        example,
        link: undefined,
      },
      ...steps,
    ];
  }

  /** Adds the actions whose change shows only after certain steps, or for a certain call. */
  private withPaths([side, before, after]: GraphPair, known: readonly Change[]): readonly Change[] {
    // A graph leads every order of a set to the same state, and `compareGraphs` deals with that.
    const hasForms = before.sameness.formMatters || after.sameness.formMatters;
    if (side === 'specification' || hasForms || after.refuted.size > 0) return known;

    const { changes, doubt } = comparePaths(before, after, {
      labels: this.labels,
      goOn: () => {
        this.isTimeUp = !this.onProgress(after.count);
        return !this.isTimeUp;
      },
    });
    this.doubt = this.isTimeUp ? undefined : doubt;

    // Several results may come from several hidden states, of which a path reaches only one.
    const withExample = (one: Change): Change => {
      const isPooled = one.nearest.before.length > 1 || one.nearest.after.length > 1;
      const { nearest } = changes.find(({ action }) => action === one.action) ?? one;
      return isPooled ? { ...one, nearest } : one;
    };
    const further = changes.filter(({ action }) => known.every((one) => one.action !== action));
    return [...known.map(withExample), ...further];
  }

  /**
   * Explores the graphs, and pairs them for comparison. The old version comes first, because its
   * size limits the new one. `own` is undefined if the code fails to start, or if a live system
   * starts in a wrong state.
   */
  private async explored(
    wrongStart: Divergence | undefined,
  ): Promise<{ readonly own: Graph | undefined; readonly pairs: readonly GraphPair[] }> {
    const { before, after } = this;
    const { spec } = this.job.compares;
    const bindings = [before.binding, after.binding];
    const startsApart = wrongStart !== undefined;
    const isStuck = startsApart && (isLive(after.binding) || 'error' in wrongStart);
    const code = this.job.compares.code && !isStuck && !bindings.some(isChild);
    // A live system may leave out choices of its specification, so it does not show all changes of
    // the specification.
    const isSame = bindings.every((binding) => binding.relation !== 'refines' && !isLive(binding));
    const old = code ? await this.code(before, spec && isSame).catch(blameOldVersion) : undefined;
    const oldSpec = (): Promise<Graph> => this.specification(before).catch(blameOldVersion);
    const said = spec && (!isSame || old?.refuted.size !== 0) ? await oldSpec() : undefined;
    if (!this.job.isNew) this.limitBy(old, said);
    const own = isStuck ? undefined : await this.newCode(old);
    const pairs: GraphPair[] = [];
    if (old !== undefined && own !== undefined) {
      // If code and specification agree in both versions, one comparison covers both sides.
      if (spec && isSame && old.refuted.size === 0 && own.refuted.size === 0 && !startsApart)
        return { own, pairs: [['both', old, own]] };
      pairs.push(['code', old, own]);
    }
    if (spec)
      pairs.push(['specification', said ?? (await oldSpec()), await this.specification(after)]);
    return { own, pairs };
  }

  private limitBy(...old: readonly (Graph | undefined)[]): void {
    const largest = Math.max(...old.map((graph) => graph?.count ?? 0));
    this.limit = Math.min(this.limit, stateLimit(largest));
  }

  /** A check that has ended at a difference has not seen all of these actions. */
  private taken({ edges }: Graph): readonly string[] {
    return [...new Set([...edges.labels].map((label) => this.labels.callOf(label).action))];
  }

  /**
   * Changed properties are left out, because the whole specification is checked for them. So are
   * those of Lockstep's own specifications, which CI has checked unless a step has changed.
   */
  private check(limit: number, options: SearchOptions): Promise<LockstepResult> {
    const { job, after } = this;
    const isCheckedApart = job.compares.checks || (job.after.isOwn && job.compares.spec);
    return search(job, after, limit, { ...options, skips: isCheckedApart ? ['properties'] : [] });
  }

  /** The graph of the new code. Pure code takes its check on the way. */
  private async newCode(old: Graph | undefined): Promise<Graph> {
    const { after, labels } = this;
    if (isLive(after.binding)) return this.code(after, true);

    let graphOf: (result: LockstepResult) => Graph | undefined = () => undefined;
    const record: Observers['record'] = <S, A extends Tagged>() => {
      const identity = identityOf(after.model.heap, this.options(after.model).variables);
      const recorder = new GraphRecorder<S, A>(labels, identity);
      graphOf = (result) => recorder.graph(result);
      return recorder;
    };
    try {
      this.checked = await this.check(this.limit, { goOn: this.onProgress, record });
    } catch (error) {
      // The comparison of the versions may tell better which edit has broken the binding.
      if (error instanceof BindingError) return this.code(after, true);
      throw error;
    }

    const { checked } = this;
    const hasForms = [old, checked].some((one) => one?.sameness?.formMatters);
    const hasFailed = (checked.divergence ?? checked.violation) !== undefined;
    const recorded = hasFailed || hasForms ? undefined : graphOf(checked);
    return recorded ?? this.code(after, true);
  }

  private code(version: Bound, isHeld: boolean): Promise<Graph> {
    const { binding, model } = version;
    const isCompared = isHeld || isLive(binding);
    return this.withSides(version, (sides) =>
      explore(model.heap, new CodeSide(sides, this.labels, isCompared), this.options(model)),
    );
  }

  /** Sets up both sides of a version. A live system is started, and closed afterwards. */
  private withSides<T>(
    version: Bound,
    use: <S, A extends Tagged>(sides: Sides<S, A>) => Promise<T>,
  ): Promise<T> {
    const { binding } = version;
    return version.program.run(async (program) => {
      if (!isLive(binding)) return binding.open((typed) => use(sidesOf(program, typed)));
      const live = new LiveModel(program, binding.live, {
        root: rootOf(this.job),
        detectsGrowth: true,
      });
      try {
        await finished(live.prepare([]));
        return await use(sidesOf(program, startedBinding(binding, live)));
      } finally {
        live.close();
      }
    });
  }

  private specification({ model, program: kept }: Bound): Promise<Graph> {
    return kept.run((program) =>
      explore(model.heap, new SpecSide(program, this.labels), this.options(model)),
    );
  }

  /** A link to the state before a changed step. */
  private changeLink(
    [side, before, after]: GraphPair,
    { kind, nearest }: Change,
    example: ShownExample,
  ): StateLink | undefined {
    const target = (version: Bound, graph: Graph, to: number): Target => {
      const identity = identityOf(version.model.heap, this.options(version.model).variables);
      return { ...version, find: (machine) => wayTo(machine, graph, to, identity) };
    };
    const { from, label } = nearest;
    const old = target(this.before, before, before.states.indexOf(after.states[from] ?? -1));
    // The explorer knows the specification's steps, but not the code's own actions.
    const { action, parameters } = this.labels.callOf(label);
    const step = nearest.way === undefined ? example.step : callText(action, parameters);
    const difference = differenceOf(side, kind, after.refuted.get(from)?.has(label) === true, {
      ...example,
      step,
    });
    return reviewLink(this.job, target(this.after, after, from), old, difference);
  }

  private options(model: Model): ExploreOptions {
    const names = namesOf(model);
    return {
      variables: this.variables.map((name) => names.indexOf(name)),
      maxStates: this.limit,
      onProgress: this.onProgress,
    };
  }

  /** Checks the new version after its graph has been explored. */
  private checkAgain(): Promise<LockstepResult> {
    const { after } = this;
    // A difference in pure code is known by now, and the time limit must not lose its path.
    const goOn: OnProgress = (states) => this.onProgress(states) || !isLive(after.binding);
    return this.check(2 * this.limit, { goOn });
  }
}
