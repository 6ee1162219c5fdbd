/**
 * Reviews a model that a search can cover.
 *
 * The new version takes the check that `conform` gives it, which yields its limits and its first
 * difference from the specification. Then the graphs of the two versions are compared:
 *
 * - The old graph is explored first, because its size bounds the new one, which may be infinite.
 * - The graph of new pure code is recorded during its check. It is explored apart only if the check
 *   ends at a difference, or if the order of sets matters. A live system is always explored apart,
 *   because its check may search several times.
 * - No graph is needed as long as the changed functions return what they did before (calls.ts).
 *
 * Tests: test/conformance/workflows/review, and test/conformance/cli/review*.test.ts.
 */

import type { Tagged } from '../../../src/core/index.ts';
import {
  checkModel,
  KeptProgram,
  type Model,
  usesChanceOrClock,
  withoutProperties,
} from '../../checker/index.ts';
import { endOf, type StateLink } from '../../explorer/index.ts';
import {
  type AnyBinding,
  actionText,
  BindingError,
  CHANCE_OR_CLOCK,
  type Divergence,
  finished,
  initialPairs,
  LiveModel,
  type LockstepResult,
  Sides,
  uncheckedProperties,
} from '../../runner/index.ts';
import { isChild, isLive, type Observers, startedBinding } from '../../runner/index-node.ts';
import { oneLine } from '../../support/index.ts';
import {
  type Bindings,
  type Bound,
  blameOldVersion,
  boundAlike,
  namesOf,
  newModel,
  OldVersionError,
} from './bounds-node.ts';
import { callsAgree } from './calls.ts';
import {
  checkCodeProperties,
  differenceIn,
  faultOf,
  type PropertyCheck,
  search,
  searchNewVersion,
  summaryOf,
} from './check-node.ts';
import {
  differenceOf,
  type ShownExample,
  shownExample,
  shownInitial,
  wayTo,
} from './examples-node.ts';
import {
  actionOf,
  type Change,
  CodeSide,
  compareGraphs,
  type ExploreOptions,
  explore,
  type Graph,
  identityOf,
  Labels,
  partsOfStep,
  SpecSide,
} from './graph.ts';
import {
  type ModelChange,
  type ModelJob,
  type ModelReview,
  NOT_CHECKED_OUT,
  ONLY_NEW,
  type OnProgress,
  rootOf,
} from './job.ts';
import { reviewLink, type Target } from './links-node.ts';
import { GraphRecorder } from './recorded-graph.ts';

/**
 * Compares two versions in one model by a search.
 * @throws TlaError if the new version cannot be loaded
 * @throws OldVersionError
 */
export async function searchModel(
  job: ModelJob,
  { before, after }: Bindings,
  onProgress: OnProgress,
): Promise<Partial<ModelReview>> {
  if (job.look !== undefined) return searchNewVersion(job, after, onProgress);
  if (callsAgree(job.calls)) {
    const goOn: OnProgress = (states) => onProgress(states) && callsAgree(job.calls);
    const alone = await searchNewVersion(job, after, goOn);
    if (alone.refuted === 0 && callsAgree(job.calls)) return alone;
  }

  try {
    return await searchBothVersions(job, await before(), after, onProgress);
  } catch (error) {
    if (!(error instanceof OldVersionError)) throw error;
    // The new version may be wrong by itself.
    const alone = await searchNewVersion(job, after, onProgress);
    if (alone.refuted === 1) return alone;
    throw error;
  }
}

async function searchBothVersions(
  job: ModelJob,
  before: AnyBinding,
  after: AnyBinding,
  onProgress: OnProgress,
): Promise<Partial<ModelReview>> {
  const both = await boundAlike(job, before, after);
  const found = await new Versions(job, ...both, onProgress).compare();
  const isChecked = job.compares.checks || found.changes.some(({ side }) => side !== 'code');
  const maxStates = Math.max(MIN_STATE_LIMIT, MAX_GROWTH * found.states);
  // Code that has a choice may now reach states that break a property of the same specification.
  const isCodeChecked = !job.isShipped && found.changes.length > 0 && found.refuted === 0;
  const ofCode = async (): Promise<PropertyCheck> =>
    isCodeChecked ? checkCodeProperties(job, after, maxStates, onProgress) : {};
  const { unchecked, ...checked } = await (isChecked
    ? checkProperties(job, after, maxStates, onProgress)
    : ofCode());
  const isRandom = both.some(({ model }) => usesChanceOrClock(model));
  return {
    ...found,
    ...checked,
    leftOut: found.leftOut ?? unchecked,
    ...(isRandom && { unproved: CHANCE_OR_CLOCK }),
  };
}

/**
 * Finds the first invariant or action property that the specification violates. Liveness is left to
 * `lockstep check`.
 */
async function checkProperties(
  job: ModelJob,
  binding: AnyBinding,
  maxStates: number,
  onProgress: OnProgress,
): Promise<PropertyCheck> {
  const model = await newModel(job, binding);
  const { heap } = model;
  const { verdict, property, trace, complete, message } = checkModel(
    { ...model, liveness: [], postconditions: [] },
    { checkDeadlock: false, maxStates, onProgress: ({ distinct }) => void onProgress(distinct) },
  );
  if (verdict === 'ok')
    return {
      warnings: model.warnings,
      ...(!complete && { unproved: message }),
      notChecked: uncheckedProperties({
        ...withoutProperties(model),
        assumes: [],
        liveness: model.liveness,
      }).notChecked,
    };
  if (verdict !== 'safety')
    return {
      unchecked: `the check of the properties ended with the verdict "${verdict}"; run lockstep check`,
    };
  const path = (trace?.states ?? []).flatMap(({ action }) =>
    action === undefined ? [] : oneLine(actionText(heap, action)),
  );
  const way = (trace?.states ?? []).map(({ values }) => values);
  const program = KeptProgram.ofValues(withoutProperties(model));
  return {
    violated: {
      property: property ?? '',
      path,
      link: reviewLink(job, { binding, program, find: (machine) => endOf(machine, way) }),
    },
  };
}

/**
 * The new version is explored up to `MAX_GROWTH` the states of the old one, but at least up to
 * `MIN_STATE_LIMIT` states.
 */
const MIN_STATE_LIMIT = 10_000;
const MAX_GROWTH = 5;

const ORDER_MATTERS =
  "the code's steps depend on the order of sets, maps or object keys, and the versions were compared along only some paths";

type GraphPair = readonly [side: ModelChange['side'], before: Graph, after: Graph];

/** Explores two versions of one model. They share a heap, so that equal values have the same id. */
class Versions {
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

  constructor(job: ModelJob, before: Bound, after: Bound, onProgress: OnProgress) {
    this.limit = job.maxStates;
    this.job = job;
    this.before = before;
    this.after = after;
    this.onProgress = onProgress;
    this.variables = namesOf(after.model).filter((name) => namesOf(before.model).includes(name));
  }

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
    // The test of a live system's key may find a difference that the search has missed.
    const isNeeded = (found > 0 || isLive(after.binding)) && !isExplained;
    const checked = isNeeded && !this.checked?.divergence ? await this.checkAgain() : this.checked;
    const divergence = isExplained ? undefined : checked?.divergence;
    const isCut = checked?.verdict === 'incomplete';
    const passed = checked?.verdict === 'divergent' ? undefined : checked && summaryOf(checked);
    const graphs = [...(own === undefined ? [] : [own]), ...pairs.flatMap(([, ...both]) => both)];
    const isChildChanged =
      job.compares.code && [this.before, after].some(({ binding }) => isChild(binding));
    return {
      ...(own && { transitions: own.transitions, depth: own.depth, taken: this.taken(own) }),
      states: own?.count ?? 0,
      complete:
        own !== undefined && !isChildChanged && !isCut && graphs.every((graph) => graph.complete),
      changes,
      digests: {
        before: pairs.find(([side]) => side !== 'specification')?.[1].digest,
        after: own?.digest,
      },
      ...(divergence && differenceIn(job, divergence, after, this.before)),
      refuted: Math.max(found, Number(divergence !== undefined)),
      leftOut:
        (isCut ? faultOf(checked, this.limit) : checked?.live?.pending) ??
        graphs.find((graph) => graph.stopped !== undefined)?.stopped ??
        (isChildChanged ? ONLY_NEW : this.unreported()),
      unproved:
        checked?.live?.unproved ??
        (graphs.some(({ sameness }) => sameness.formMatters) ? ORDER_MATTERS : undefined),
      counts: passed?.counts,
      limits: passed?.limits,
      hasAllOrders: graphs.every(({ sameness }) => sameness.hasAllForms),
    };
  }

  /**
   * The specification supplies any variable that `read` leaves out, so the steps stay the same when
   * the binding drops a variable.
   */
  private unreported(): string | undefined {
    const old = this.before.reported;
    const now = this.after.reported;
    const dropped = this.variables.filter(
      (name) => old?.has(name) !== false && now?.has(name) === false,
    );
    const isKnown = old !== undefined || !isLive(this.before.binding);
    return isKnown && dropped.length > 0
      ? `the binding no longer reads ${dropped.join(', ')} from the code`
      : undefined;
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
    const steps = found.map((one): ModelChange => {
      const { nearest, ...change } = one;
      const example = shownExample(shown, this.labels, after.wayTo(nearest.from), nearest);
      return { side, ...change, example, link: this.changeLink(pair, one, example) };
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
    this.limit = Math.min(
      this.limit,
      Math.max(MIN_STATE_LIMIT, ...old.map((graph) => MAX_GROWTH * (graph?.count ?? 0))),
    );
  }

  private taken({ steps }: Graph): readonly string[] {
    const labels = new Set(
      steps.flatMap((some) => some?.map((step) => partsOfStep(step).label) ?? []),
    );
    return [...new Set([...labels].map((label) => actionOf(this.labels.texts[label] ?? '')))];
  }

  /** The graph of the new code. Pure code takes its check on the way. */
  private async newCode(old: Graph | undefined): Promise<Graph> {
    const { job, after, labels } = this;
    if (isLive(after.binding)) return this.code(after, true);

    let graphOf: (result: LockstepResult) => Graph | undefined = () => undefined;
    const record: Observers['record'] = <S, A extends Tagged>() => {
      const identity = identityOf(after.model.heap, this.options(after.model).variables);
      const recorder = new GraphRecorder<S, A>(labels, identity);
      graphOf = (result) => recorder.graph(result);
      return recorder;
    };
    try {
      this.checked = await search(job, after, this.limit, { goOn: this.onProgress, record });
    } catch (error) {
      // The comparison of the versions may tell better which edit has broken the binding.
      if (error instanceof BindingError) return this.code(after, true);
      throw error;
    }

    const { checked } = this;
    const hasForms = [old, checked].some((one) => one?.sameness?.formMatters);
    const recorded = checked.divergence !== undefined || hasForms ? undefined : graphOf(checked);
    return recorded ?? this.code(after, true);
  }

  private code(version: Bound, isHeld: boolean): Promise<Graph> {
    const { binding, model } = version;
    const isCompared = isHeld || isLive(binding);
    const hasRaces = isLive(binding) && binding.live.hasRaces;
    return this.withSides(version, (sides) =>
      explore(
        model.heap,
        new CodeSide(sides, this.labels, isCompared, hasRaces),
        this.options(model),
      ),
    );
  }

  /** Sets up both sides of a version. A live system is started, and closed afterwards. */
  private withSides<T>(
    version: Bound,
    use: <S, A extends Tagged>(sides: Sides<S, A>) => Promise<T>,
  ): Promise<T> {
    const { binding } = version;
    return version.program.run(async (program) => {
      if (!isLive(binding)) return binding.open((typed) => use(new Sides(program, typed)));
      const live = new LiveModel(program, binding.live, {
        root: rootOf(this.job),
        detectsGrowth: true,
      });
      try {
        await finished(live.prepare([]));
        const result = await use(new Sides(program, startedBinding(binding, live)));
        version.reported = new Set(
          live.globals.flatMap(({ locals }) =>
            locals.flatMap(({ seen }) => Object.keys(seen.variables)),
          ),
        );
        return result;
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
    const difference = differenceOf(
      side,
      kind,
      after.refuted.get(from)?.has(label) === true,
      example,
    );
    return reviewLink(this.job, target(this.after, after, from), old, difference);
  }

  private options(model: Model): ExploreOptions {
    const names = namesOf(model);
    return {
      variables: this.variables.map((name) => names.indexOf(name)),
      maxStates: this.limit,
      labels: this.labels,
      onProgress: this.onProgress,
    };
  }

  /** Checks the new version after its graph has been explored. */
  private checkAgain(): Promise<LockstepResult> {
    const { job, after } = this;
    // A difference in pure code is known by now, and the time limit must not lose its path.
    const goOn: OnProgress = (states) => this.onProgress(states) || !isLive(after.binding);
    return search(job, after, 2 * this.limit, { goOn });
  }
}
