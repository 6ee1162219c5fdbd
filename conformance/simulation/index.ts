import type { ProtocolName } from '../../src/replica/protocols/index.ts';
import type { RunReport } from './run.ts';
import type { Found } from './watch.ts';

/** Runs the servers of src/node in a world that a program has, and holds them to what their specifications promise. */
export { minimized, type RunOptions, type RunReport, simulate } from './run.ts';
export type { Found } from './watch.ts';

/** What many runs of one protocol come to, as plain data. */
export interface Tally {
  readonly protocol: ProtocolName;
  readonly seeds: number;
  readonly steps: number;
  /** Simulated milliseconds. */
  readonly time: number;
  readonly elections: number;
  readonly committed: number;
  readonly answered: number;
  readonly unanswered: number;
  /** How often each kind of fault happened. */
  readonly faults: Readonly<Record<string, number>>;
  /** Seeds whose logs were held against the specification, and the actions in them that it explains. */
  readonly validated: number;
  readonly explained: number;
  /** Seeds with answers that it was too much work to judge. */
  readonly unjudged: readonly number[];
  /** Seeds that show nothing: nobody was elected, no client was answered, or nothing went wrong. */
  readonly idle: readonly number[];
  readonly failures: readonly Failure[];
}

/** A run that did not end well. */
export interface Failure extends Found {
  readonly seed: number;
  /** Steps until it was noticed. */
  readonly steps: number;
}

/** The tally of no run. */
export function emptyTally(protocol: ProtocolName): Tally {
  const none = { seeds: 0, steps: 0, time: 0, elections: 0, committed: 0, answered: 0, unanswered: 0, validated: 0, explained: 0 };
  return { protocol, ...none, faults: {}, unjudged: [], idle: [], failures: [] };
}

/**
 * The tally of one run.
 * @param explained actions in its logs that the specification explains; `undefined`: it was not asked
 */
export function tallyOf(protocol: ProtocolName, report: RunReport, explained?: number): Tally {
  const { seed, steps, time, elections, committed, answered, unanswered, violation } = report;
  const isIdle = violation === undefined && (elections === 0 || answered === 0 || report.faults.size === 0);
  return {
    protocol,
    ...{ seeds: 1, steps, time, elections, committed, answered, unanswered },
    validated: explained === undefined ? 0 : 1,
    explained: explained ?? 0,
    faults: Object.fromEntries(report.faults),
    unjudged: report.isUnjudged ? [seed] : [],
    idle: isIdle ? [seed] : [],
    failures: violation === undefined ? [] : [{ seed, steps, ...violation }],
  };
}

function sorted(a: readonly number[], b: readonly number[]): readonly number[] {
  return [...a, ...b].sort((x, y) => x - y);
}

/** Two tallies as one; seeds stay in order. */
export function added(a: Tally, b: Tally): Tally {
  const faults: Record<string, number> = { ...a.faults };
  for (const [kind, n] of Object.entries(b.faults)) faults[kind] = (faults[kind] ?? 0) + n;
  return {
    protocol: a.protocol,
    seeds: a.seeds + b.seeds,
    steps: a.steps + b.steps,
    time: a.time + b.time,
    elections: a.elections + b.elections,
    committed: a.committed + b.committed,
    answered: a.answered + b.answered,
    unanswered: a.unanswered + b.unanswered,
    validated: a.validated + b.validated,
    explained: a.explained + b.explained,
    faults,
    unjudged: sorted(a.unjudged, b.unjudged),
    idle: sorted(a.idle, b.idle),
    failures: [...a.failures, ...b.failures].sort((x, y) => x.seed - y.seed),
  };
}
