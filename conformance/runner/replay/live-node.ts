/**
 * Replays traces on a live system. Each trace first runs on a system of its own, so the result does
 * not depend on the binding's key. Steps that change no variable, such as the completion of an
 * await, are added only if the code cannot follow the trace without them.
 */

import type { Program } from '../../checker/index.ts';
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
import { type Edge, Unfinished } from '../adapters/model/graph.ts';
import { type Description, LiveModel } from '../adapters/model/model.ts';
import { IN_A_RACE } from '../adapters/model/race-report.ts';
import { isAboutAllPaths } from '../adapters/model/stuck.ts';
import { type Coroutine, finished } from '../compare/coroutine.ts';
import {
  DEFAULT_OPTIONS,
  type NamedTrace,
  Replayer,
  type ReplayOptions,
  type ReplayResult,
  summary,
} from './index.ts';
import { replayRace } from './race-node.ts';

/**
 * A trace does not name its hidden steps, so each one multiplies the paths to run. Races have many
 * hidden steps, and their paths are slow.
 */
const MAX_PATHS = 2_000;
const MAX_RACING_PATHS = 100;

export class LiveReplayer {
  private readonly program: Program;
  private readonly binding: LiveBinding;
  private readonly root: string;
  /** All traces share one driver, and so one child process. */
  private driver: Driver | undefined;
  /** The states that traces have reached so far, merged by their keys. */
  private merged: Started | undefined;
  /** Replay the same system with races, and with the names of a helper's callers. */
  private readonly others: Partial<Record<'races' | 'callers', LiveReplayer>> = {};

  constructor(program: Program, binding: LiveBinding, root: string) {
    this.program = program;
    this.binding = binding;
    this.root = root;
  }

  /** @throws TlaError */
  async run(trace: NamedTrace): Promise<ReplayResult> {
    const { races } = this.binding.live;
    const description = trace.trace.description ?? '';
    if (isAboutAllPaths(description))
      return incomplete(
        trace,
        'only a search can show that a call never returns, so run `conform` without a trace',
      );
    const isRace = trace.trace.moves !== undefined || description.startsWith(IN_A_RACE);
    if (races !== undefined && isRace) return this.other('races', races).run(trace);
    try {
      const { program, binding, root } = this;
      const hasMoves = trace.trace.moves !== undefined && binding.live.concurrency !== undefined;
      return await finished(
        hasMoves ? replayRace(program, binding, root, trace) : this.attempts(trace),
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
    this.others[kind] ??= new LiveReplayer(this.program, { ...this.binding, live }, this.root);
    return this.others[kind];
  }

  private *attempts(trace: NamedTrace): Coroutine<ReplayResult> {
    const hasRaces = this.binding.live.concurrency !== undefined;
    const alone = this.start(false);
    const result = yield* replayed(alone, trace, {
      isExact: true,
      limit: hasRaces ? MAX_RACING_PATHS : MAX_PATHS,
    });
    if (result.verdict !== 'identical' && uncalledActions(this.program, alone.model).length > 0) {
      const renamed = yield* this.other('callers', {
        ...this.binding.live,
        namesCallers: true,
      }).attempts(trace);
      if (renamed.transitions > result.transitions) return renamed;
    }
    // A call that awaits is judged only after its hidden steps. Without a key, there are no hidden
    // states to search.
    const isOpen = hasRaces ? result.divergence === undefined : result.verdict === 'incomplete';
    if (!isOpen || !alone.hasKey()) return result;
    this.merged ??= this.start(true);
    const { merged } = this;
    // The trace of a race lists every step. Following it exactly finds the same divergence, and not
    // another one nearby.
    const exact = yield* replayed(merged, trace, { ...DEFAULT_OPTIONS, isExact: true });
    const last =
      exact.divergence === undefined ? yield* replayed(merged, trace, DEFAULT_OPTIONS) : exact;
    if (last.divergence === undefined) return last;
    // A model tests owed steps only once, so the next trace would miss this divergence.
    this.merged = undefined;
    if ((yield* confirm(merged.model, last.divergence)) !== undefined)
      throw unconfirmed(last.divergence);
    return last;
  }

  private start(isMerged: boolean): Started {
    const { program, binding, root } = this;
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
  const doubts = [
    model.graph.options.driver.pending,
    ...[...model.uncompared].map((name) => `the field ${name} was not compared`),
  ].filter((doubt) => doubt !== undefined);
  const notTried =
    model.graph.options.driver.notTried?.(model.description.concurrency !== undefined) ?? [];
  const live = {
    ...model.variables.summary(),
    notTried,
    limits: [...doubts, ...model.limits()],
    neverTaken: [],
    deviations: {},
  };
  return { ...result, live, ...(model.isOneWay ? { oneWay: true } : {}) };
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
