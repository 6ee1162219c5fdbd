/**
 * Replays traces on a stateful system. Each trace first runs on a system of its own, so the result
 * does not depend on the binding's key. Steps that change no variable, such as the completion of an
 * await, are added only if the code cannot follow the trace without them.
 */

import { uniqueBy } from '../../support/index.ts';
import { type Coroutine, finished } from '../compare/coroutine.ts';
import { withCaveats } from '../compare/result.ts';
import { type Caveat, isLimit, limits, united, withoutLimit } from '../notes/caveats.ts';
import type { LiveBinding } from '../stateful/binding/binding.ts';
import { uncalledActions } from '../stateful/check/uncalled.ts';
import { confirm, unconfirmed } from '../stateful/confirm/confirm.ts';
import type { Driver } from '../stateful/contract/contract.ts';
import { type Edge, edgesFrom, routeTo, Unfinished } from '../stateful/model/graph.ts';
import {
  type Description,
  type ModelOptions,
  StatefulModel,
  type TriedOnNode,
} from '../stateful/model/model.ts';
import { StatefulSides } from '../stateful/model/sides.ts';
import { IdleCalls } from './idle-calls.ts';
import {
  DEFAULT_OPTIONS,
  type Following,
  type NamedTrace,
  Replayer,
  type ReplayOptions,
  type ReplayResult,
  summary,
  withoutSkippable,
} from './index.ts';
import { needsOf } from './needs.ts';
import { type Earlier, Probes } from './probes.ts';
import { replayRace, resultFor, runSequences, type StatefulSetting } from './sequences.ts';
import { endlessWait, endWait, fireTimers, type Wait } from './unfinished-work.ts';

/**
 * A trace does not name its hidden steps, so each one multiplies the paths to run. Races have many
 * hidden steps, and their paths are slow.
 */
const EXACTLY: ReplayOptions = { isExact: true, limit: 2_000 };
const MAX_RACING_PATHS = 100;

export class StatefulReplayer {
  private readonly setting: StatefulSetting;
  private readonly binding: LiveBinding;
  /** The types of the calls that have waited for a later call, and have then returned. */
  private readonly mayWait: Set<string> = new Set();
  private readonly earlier: Earlier = { probed: new Set(), experience: new Map() };
  /** All traces share one driver, and so one child process. */
  private driver: Driver | undefined;
  /** The states that traces have reached so far, merged by their keys. */
  private merged: Started | undefined;
  /** Replay the same system with races, and with the names of a helper's callers. */
  private readonly others: Partial<Record<'races' | 'callers', StatefulReplayer>> = {};

  constructor(setting: StatefulSetting, binding: LiveBinding) {
    this.setting = setting;
    this.binding = binding;
  }

  /** @throws TlaError */
  async run(trace: NamedTrace): Promise<ReplayResult> {
    const { setting, binding } = this;
    const { withoutCopy, races = withoutCopy?.races, concurrency } = binding.live;
    const needs = needsOf(trace.trace);
    if (needs === 'search')
      return incomplete(
        trace,
        'only a search can show that a call never returns, so run `conform` without a trace',
      );
    const isRace = needs === 'races';
    if (races !== undefined && isRace) return this.other('races', races).run(trace);
    if (isRace && concurrency === undefined)
      return incomplete(
        trace,
        'the trace is of a race, but the calls of this binding never overlap',
      );
    try {
      return await finished(
        trace.trace.moves === undefined
          ? this.attempts(trace)
          : replayRace(setting, binding, trace),
      );
    } catch (error) {
      this.merged = undefined;
      if (!(error instanceof Unfinished)) throw error;
      return incomplete(trace, `${error.message}. ${error.advice}`);
    }
  }

  /** Ends the child process. A later trace starts a new one. */
  close(): void {
    this.driver?.close();
    for (const other of Object.values(this.others)) other.close();
  }

  private other(kind: 'races' | 'callers', live: Description): StatefulReplayer {
    this.others[kind] ??= new StatefulReplayer(this.setting, { ...this.binding, live });
    return this.others[kind];
  }

  private *attempts(trace: NamedTrace): Coroutine<ReplayResult> {
    const hasRaces = this.binding.live.concurrency !== undefined;
    let alone = this.start({ keepsAllKeys: true });
    // A call that awaits is judged only after its hidden steps, which need every scheduler step.
    let result = hasRaces
      ? yield* replayed(alone, trace, { isExact: true, limit: MAX_RACING_PATHS })
      : yield* this.withShortcuts(alone, trace);
    if (result.verdict === 'incomplete' && alone.probes.hasChosen) {
      alone = this.start({ keepsAllKeys: true });
      result = yield* replayed(alone, trace, EXACTLY);
    }
    const { program } = this.setting;
    if (result.verdict !== 'identical' && uncalledActions(program, alone.model).length > 0) {
      const renamed = yield* this.other('callers', {
        ...this.binding.live,
        namesCallers: true,
      }).attempts(trace);
      if (renamed.transitions > result.transitions) return renamed;
    }
    // A call that awaits is judged only after its hidden steps. Without a key, there are no hidden
    // states to search.
    const isOpen = hasRaces ? result.divergence === undefined : result.verdict === 'incomplete';
    if (!isOpen || !alone.probes.paths.hasKey)
      return yield* this.withWorkFinished(trace, alone, result);
    this.merged ??= this.start({ detectsGrowth: true });
    const { merged } = this;
    // The trace of a race lists every step. Following it exactly finds the same divergence, and not
    // another one nearby.
    const exact = yield* replayed(merged, trace, { ...DEFAULT_OPTIONS, isExact: true });
    const last =
      exact.divergence === undefined ? yield* replayed(merged, trace, DEFAULT_OPTIONS) : exact;
    if (last.divergence === undefined) return yield* this.withWorkFinished(trace, merged, last);
    // A model tests required steps only once, so the next trace would miss this divergence.
    this.merged = undefined;
    if ((yield* confirm(merged.model, last.divergence)) !== undefined)
      throw unconfirmed(last.divergence);
    return last;
  }

  /** Follows a trace in linear time; see probes.ts. */
  private *withShortcuts(alone: Started, trace: NamedTrace): Coroutine<ReplayResult> {
    const { model, replayer, probes } = alone;
    let isPass = false;
    try {
      const result = yield* replayed(alone, trace, { ...EXACTLY, shortcuts: probes.along(trace) });
      if (result.verdict !== 'identical') return result;
      const wrong = yield* new IdleCalls(probes, replayer.lastSteps).run({
        again: () => this.divergenceIn(alone, trace),
        along: (tried) => this.divergenceAlong(model, trace, tried),
      });
      isPass = wrong === undefined;
      if (isPass) for (const identity of probes.probed) this.earlier.probed.add(identity);
      return wrong ?? result;
    } finally {
      yield* probes.follower.release(!isPass);
    }
  }

  /** Compares what a model has recorded along a trace, and returns the result if it is wrong. */
  private *divergenceIn(alone: Started, trace: NamedTrace): Coroutine<ReplayResult | undefined> {
    const { model } = alone;
    // This program does not count the coverage of guards a second time.
    const replayer = new Replayer(
      new StatefulSides(model.steps.program, this.binding.protocol, model),
    );
    const result = yield* replayed({ ...alone, replayer }, trace, {
      ...EXACTLY,
      shortcuts: { select: (all) => all.filter((s) => model.isVisited(s)) },
    });
    return result.divergence && result;
  }

  /** Compares steps that have already run, and returns the result if they are wrong. */
  private *divergenceAlong(
    { graph }: StatefulModel,
    trace: NamedTrace,
    tried: readonly TriedOnNode[],
  ): Coroutine<ReplayResult | undefined> {
    const recorded = this.start({ isRecorded: true });
    for (const { seen } of graph.roots) recorded.model.graph.startWith(seen);
    recorded.model.recordPath(tried);
    const result = yield* replayed(recorded, trace, DEFAULT_OPTIONS);
    return result.divergence && result;
  }

  /** Fires the timers that the calls of a passed trace have left, and tries to end their waits. */
  private *withWorkFinished(
    trace: NamedTrace,
    { model, replayer }: Started,
    passed: ReplayResult,
  ): Coroutine<ReplayResult> {
    if (passed.verdict !== 'identical' || passed.live === undefined) return passed;
    const { setting, binding, mayWait } = this;
    const { races } = binding.live;
    const taken = replayer.lastSteps.map(({ action }) => action);
    const waits = this.waitsIn([...model.graph.expanded.flatMap(edgesFrom), ...taken]);
    const endlessWaits = (): readonly Caveat[] =>
      waits.flatMap(({ type }) => (mayWait.has(type) ? [] : endlessWait(type)));
    if (races === undefined || this.driver?.isAsync !== true)
      return withCaveats(passed, endlessWaits());

    const calls = taken.map(({ action }) => action);
    const { result, resumed } = yield* runSequences(
      setting,
      { ...binding, live: races },
      function* (traveller) {
        yield* fireTimers(traveller, calls);
        for (const wait of waits) yield* endWait(traveller, wait);
      },
    );
    // The test sequences take no step if the trace starts outside the model's constraints.
    if (result.verdict !== 'identical' && result.cause !== 'noStep')
      return resultFor(trace, result);

    for (const type of resumed) mayWait.add(type);
    // The trace has passed without the test sequences, so their other limits do not weaken it.
    const more = result.caveats.filter((caveat) => !isLimit(caveat) || caveat.kind === 'untried');
    const earlier = withoutLimit(passed.caveats, 'idleTimer');
    return { ...passed, caveats: united([earlier, more, endlessWaits()]) };
  }

  /** The first wait of each type of call that has not been seen to return after one. */
  private waitsIn(edges: readonly Edge[]): readonly Wait[] {
    for (const { type } of edges.flatMap(({ resumes = [] }) => resumes)) this.mayWait.add(type);
    const waits = edges.flatMap((edge) => (edge.waits ?? []).map(({ type }) => ({ type, edge })));
    return uniqueBy(waits, ({ type }) => type)
      .filter(({ type }) => !this.mayWait.has(type))
      .map(({ type, edge }) => ({ type, calls: [...routeTo(edge.from).path, edge.action] }));
  }

  /** With `keepsAllKeys`, each path has a state of its own. */
  private start(options: Omit<ModelOptions, 'root'>): Started {
    const { binding } = this;
    const { program, root } = this.setting;
    const driver: LiveBinding['live']['driver'] = (setting) => {
      this.driver ??= binding.live.driver(setting);
      const shared = this.driver;
      return {
        run: (requests) => (options.keepsAllKeys ? probes : shared).run(requests),
        get pending() {
          return shared.pending;
        },
        get unawaited() {
          return shared.unawaited ?? [];
        },
        get isUnprovable() {
          return shared.isUnprovable === true;
        },
        notTried: (hasRaces) => shared.notTried?.(hasRaces) ?? [],
        close: () => shared.close(),
      };
    };
    const model = new StatefulModel(program, { ...binding.live, driver }, { root, ...options });
    if (this.driver === undefined) throw new Error('internal: the model has made no driver');
    const probes: Probes = new Probes(this.driver, model, this.earlier);
    return {
      model,
      replayer: new Replayer(new StatefulSides(program, binding.protocol, model)),
      probes,
    };
  }
}

function incomplete({ name }: NamedTrace, message: string): ReplayResult {
  const outcome = { steps: 0, message, failure: undefined, divergence: undefined };
  return {
    ...summary([{ name, verdict: 'incomplete', ...outcome }]),
    actions: new Map(),
    caveats: [],
    seconds: 0,
  };
}

interface Started {
  readonly model: StatefulModel;
  readonly replayer: Replayer<number, Edge>;
  readonly probes: Probes;
}

function* replayed(
  { model, replayer, probes }: Started,
  trace: NamedTrace,
  following: Following<number>,
): Coroutine<ReplayResult> {
  const result = yield* replayer.run([trace], following);
  const notTried =
    model.graph.options.driver.notTried?.(model.description.concurrency !== undefined) ?? [];
  const live = { compared: model.variables.summary().compared, deviations: {} };
  return withCaveats({ ...result, live, untakenSteps: [] }, [
    ...withoutSkippable(model.caveats()),
    ...limits('weakness', ...probes.limits),
    ...notTried,
  ]);
}
