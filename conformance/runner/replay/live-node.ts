/**
 * Replays traces on a live system. Each trace first runs on a system of its own, so the result does
 * not depend on the binding's key. Steps that change no variable, such as the completion of an
 * await, are added only if the code cannot follow the trace without them.
 */

import { uniqueBy } from '../../support/index.ts';
import { type LiveBinding, startedBinding } from '../adapters/binding/binding.ts';
import { uncalledActions } from '../adapters/check/uncalled.ts';
import { confirm, unconfirmed } from '../adapters/confirm/confirm.ts';
import {
  type Action,
  type Driver,
  isFailure,
  type Reply,
  type Request,
} from '../adapters/contract/contract.ts';
import { digest } from '../adapters/keys/key.ts';
import { type Edge, edgesFrom, routeTo, Unfinished } from '../adapters/model/graph.ts';
import { type Description, LiveModel } from '../adapters/model/model.ts';
import { IN_A_RACE } from '../adapters/model/race-report.ts';
import { isAboutAllPaths } from '../adapters/model/stuck.ts';
import { IDLE_TIMER } from '../adapters/scheduler/seen.ts';
import { type Coroutine, finished } from '../compare/coroutine.ts';
import { NO_STEP } from '../compare/result.ts';
import type { Unchecked } from '../notes/notes.ts';
import {
  DEFAULT_OPTIONS,
  type NamedTrace,
  Replayer,
  type ReplayOptions,
  type ReplayResult,
  summary,
  withoutSkippable,
} from './index.ts';
import { type LiveSetting, replayRace, resultFor, toured } from './tours-node.ts';
import { endlessWait, endWait, fireTimers, type Wait } from './unfinished-work.ts';

/**
 * A trace does not name its hidden steps, so each one multiplies the paths to run. Races have many
 * hidden steps, and their paths are slow.
 */
const MAX_PATHS = 2_000;
const MAX_RACING_PATHS = 100;

export class LiveReplayer {
  private readonly setting: LiveSetting;
  private readonly binding: LiveBinding;
  /** The types of the calls that have waited for a later call, and have then returned. */
  private readonly mayWait: Set<string> = new Set();
  /** All traces share one driver, and so one child process. */
  private driver: Driver | undefined;
  /** The states that traces have reached so far, merged by their keys. */
  private merged: Started | undefined;
  /** Replay the same system with races, and with the names of a helper's callers. */
  private readonly others: Partial<Record<'races' | 'callers', LiveReplayer>> = {};

  constructor(setting: LiveSetting, binding: LiveBinding) {
    this.setting = setting;
    this.binding = binding;
  }

  /** @throws TlaError */
  async run(trace: NamedTrace): Promise<ReplayResult> {
    const { setting, binding } = this;
    const { races, concurrency } = binding.live;
    const description = trace.trace.description ?? '';
    if (isAboutAllPaths(description))
      return incomplete(
        trace,
        'only a search can show that a call never returns, so run `conform` without a trace',
      );
    const isRace = trace.trace.moves !== undefined || description.startsWith(IN_A_RACE);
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

  private other(kind: 'races' | 'callers', live: Description): LiveReplayer {
    this.others[kind] ??= new LiveReplayer(this.setting, { ...this.binding, live });
    return this.others[kind];
  }

  private *attempts(trace: NamedTrace): Coroutine<ReplayResult> {
    const hasRaces = this.binding.live.concurrency !== undefined;
    const alone = this.start(false);
    const result = yield* replayed(alone, trace, {
      isExact: true,
      limit: hasRaces ? MAX_RACING_PATHS : MAX_PATHS,
    });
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
    if (!isOpen || !alone.hasKey()) return yield* this.withWorkFinished(trace, alone, result);
    this.merged ??= this.start(true);
    const { merged } = this;
    // The trace of a race lists every step. Following it exactly finds the same divergence, and not
    // another one nearby.
    const exact = yield* replayed(merged, trace, { ...DEFAULT_OPTIONS, isExact: true });
    const last =
      exact.divergence === undefined ? yield* replayed(merged, trace, DEFAULT_OPTIONS) : exact;
    if (last.divergence === undefined) return yield* this.withWorkFinished(trace, merged, last);
    // A model tests owed steps only once, so the next trace would miss this divergence.
    this.merged = undefined;
    if ((yield* confirm(merged.model, last.divergence)) !== undefined)
      throw unconfirmed(last.divergence);
    return last;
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
    const waits = this.waitsIn(model);
    const uncheckedWith = (more: readonly Unchecked[]): readonly Unchecked[] => [
      ...(passed.unchecked ?? []),
      ...more,
      ...waits.flatMap(({ type }) => (mayWait.has(type) ? [] : endlessWait(type))),
    ];
    if (races === undefined || this.driver?.isAsync !== true)
      return { ...passed, unchecked: uncheckedWith([]) };

    const calls = replayer.lastActions.map(({ action }) => action);
    const { result, resumed } = yield* toured(
      setting,
      { ...binding, live: races },
      function* (traveller) {
        yield* fireTimers(traveller, calls);
        for (const wait of waits) yield* endWait(traveller, wait);
      },
    );
    // The tours take no step if the trace starts outside the model's constraints.
    if (result.verdict !== 'identical' && result.message !== NO_STEP)
      return resultFor(trace, result);

    for (const type of resumed) mayWait.add(type);
    const notTried = [
      ...(passed.live.notTried ?? []).filter((text) => !text.endsWith(IDLE_TIMER)),
      ...(result.live?.notTried ?? []),
    ];
    const unchecked = uncheckedWith(result.unchecked ?? []);
    return { ...passed, unchecked, live: { ...passed.live, notTried: [...new Set(notTried)] } };
  }

  /** The first wait of each type of call that has not been seen to return after one. */
  private waitsIn({ graph }: LiveModel): readonly Wait[] {
    const edges = graph.expanded.flatMap(edgesFrom);
    for (const { type } of edges.flatMap(({ resumes = [] }) => resumes)) this.mayWait.add(type);
    const waits = edges.flatMap((edge) => (edge.waits ?? []).map(({ type }) => ({ type, edge })));
    return uniqueBy(waits, ({ type }) => type)
      .filter(({ type }) => !this.mayWait.has(type))
      .map(({ type, edge }) => ({ type, calls: [...routeTo(edge.from).path, edge.action] }));
  }

  private start(isMerged: boolean): Started {
    const { binding } = this;
    const { program, root } = this.setting;
    let hasKey = false;
    const driver: LiveBinding['live']['driver'] = (setting) => {
      this.driver ??= binding.live.driver(setting);
      const shared = this.driver;
      return {
        *run(requests) {
          const replies = yield* shared.run(requests);
          hasKey ||= replies.some(({ state }) => !isFailure(state) && state.key !== undefined);
          return isMerged
            ? replies
            : requests.flatMap((request, i) =>
                keyedByPath(request, replies[i], binding.live.network !== undefined),
              );
        },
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
    const model = new LiveModel(
      program,
      { ...binding.live, driver },
      { root, detectsGrowth: isMerged, keepsAllKeys: !isMerged },
    );
    return {
      model,
      replayer: new Replayer(program, startedBinding(binding, model)),
      hasKey: () => hasKey,
    };
  }
}

function incomplete({ name }: NamedTrace, message: string): ReplayResult {
  const outcome = { steps: 0, message, failure: undefined, divergence: undefined };
  return {
    ...summary([{ name, verdict: 'incomplete', ...outcome }]),
    actions: new Map(),
    seconds: 0,
  };
}

interface Started {
  readonly model: LiveModel;
  readonly replayer: Replayer<number, Edge>;
  hasKey(): boolean;
}

function* replayed(
  { model, replayer }: Started,
  trace: NamedTrace,
  following: ReplayOptions,
): Coroutine<ReplayResult> {
  const result = yield* replayer.run([trace], following);
  const notTried =
    model.graph.options.driver.notTried?.(model.description.concurrency !== undefined) ?? [];
  const live = {
    ...model.variables.summary(),
    notTried,
    limits: model.limits(),
    neverTaken: [],
    deviations: {},
  };
  return {
    ...result,
    live,
    unchecked: withoutSkippable(model.unchecked()),
    ...(model.isOneWay ? { oneWay: true } : {}),
  };
}

/**
 * Adds the path to each key, so that no two states are merged.
 * @param hasNetwork if true, an action that leaves the key and the variables unchanged keeps its
 *   state, because its claimed steps are not meant to be checked
 */
function keyedByPath(
  { path }: Request,
  reply: Reply | undefined,
  hasNetwork: boolean,
): readonly Reply[] {
  if (reply === undefined) return [];
  const { state, next } = reply;
  const keyed = (seen: Reply['state'], actions: readonly Action[]): Reply['state'] =>
    isFailure(seen) || (hasNetwork && seen.key === undefined)
      ? seen
      : { ...seen, key: `${seen.key ?? ''} ${digest(JSON.stringify(actions))}` };
  const identity = (seen: Reply['state']): string =>
    JSON.stringify(isFailure(seen) ? null : [seen.key, seen.variables]);
  const pathTo = ({ action, seen }: Reply['next'][number]): readonly Action[] =>
    hasNetwork && identity(seen) === identity(state) ? path : [...path, action];
  return [
    {
      state: keyed(state, path),
      next: next.map((tried) => ({ ...tried, seen: keyed(tried.seen, pathTo(tried)) })),
    },
  ];
}
