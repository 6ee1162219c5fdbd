import { FAULT_KINDS, isFault } from '../../../src/node/server/simulation/faults.ts';
import type { ProtocolName } from '../../../src/replica/protocols/index.ts';
import { type Found, SITUATIONS } from './checks/findings.ts';
import { requiredPairs } from './pairs.ts';
import { type Counts, type RunReport, totalCounts, totalsByKey } from './run.ts';

/** The totals of many runs of one protocol, as plain data. */
export interface Tally extends Counts {
  readonly protocol: ProtocolName;
  readonly seeds: number;
  /** How often each kind of fault happened. */
  readonly faults: Readonly<Record<string, number>>;
  /** How often each of the `SITUATIONS` occurred, even if it never did. */
  readonly situations: Readonly<Record<string, number>>;
  /**
   * For each pair of features, operations and faults, the number of seeds in which it overlapped.
   */
  readonly pairs: Readonly<Record<string, number>>;
  /** The number of seeds in which an old data directory came back. */
  readonly rolledBack: number;
  /**
   * The number of seeds whose logs were validated against the specification. `explained` counts the
   * actions in those logs.
   */
  readonly validated: number;
  readonly explained: number;
  /** The seeds whose linearizability check reached its limit. */
  readonly unjudged: readonly number[];
  /**
   * The seeds that tested nothing, because they had no election, no answered operation, or no
   * fault.
   */
  readonly idle: readonly number[];
  readonly failures: readonly Failure[];
}

/** A run that violated a property. */
export interface Failure extends Found {
  readonly seed: number;
  /** The number of steps until the violation was detected. */
  readonly steps: number;
}

/** Returns a tally of zero runs. */
export function emptyTally(protocol: ProtocolName): Tally {
  const none = { seeds: 0, ...totalCounts(), validated: 0, explained: 0 };
  const situations = Object.fromEntries(SITUATIONS.map((name) => [name, 0]));
  return {
    protocol,
    ...none,
    faults: {},
    situations,
    pairs: {},
    rolledBack: 0,
    unjudged: [],
    idle: [],
    failures: [],
  };
}

/**
 * Returns the tally of one run.
 * @param explained the number of validated actions, or undefined if the logs were not validated
 */
export function tallyOf(protocol: ProtocolName, report: RunReport, explained?: number): Tally {
  const { seed, steps, elections, answered, violation } = report;
  const isIdle =
    violation === undefined &&
    (elections === 0 || answered === 0 || ![...report.faults.keys()].some(isFault));
  return {
    protocol,
    seeds: 1,
    ...totalCounts(report),
    validated: explained === undefined ? 0 : 1,
    explained: explained ?? 0,
    faults: Object.fromEntries(FAULT_KINDS.map((kind) => [kind, report.faults.get(kind) ?? 0])),
    situations: Object.fromEntries(
      SITUATIONS.map((name) => [name, report.situations.get(name) ?? 0]),
    ),
    pairs: Object.fromEntries(
      requiredPairs().map((pair) => [pair, Number(report.pairs.has(pair))]),
    ),
    rolledBack: report.faults.has('old-folder') ? 1 : 0,
    unjudged: report.isUnjudged ? [seed] : [],
    idle: isIdle ? [seed] : [],
    failures: violation === undefined ? [] : [{ seed, steps, ...violation }],
  };
}

function sorted(a: readonly number[], b: readonly number[]): readonly number[] {
  return [...a, ...b].sort((x, y) => x - y);
}

function summed(a: Tally['faults'], b: Tally['faults']): Tally['faults'] {
  return Object.fromEntries(totalsByKey([...Object.entries(a), ...Object.entries(b)]));
}

/** The situations that never occurred. */
export function unreached({ protocol, situations }: Tally): readonly string[] {
  return SITUATIONS.filter(
    (name) =>
      situations[name] === 0 && (name !== 'entries-from-follower' || protocol === 'pull-raft'),
  );
}

/** The pairs that overlapped with no protocol. */
export function missingPairs(tallies: readonly Tally[]): readonly string[] {
  return requiredPairs().filter((pair) => !tallies.some(({ pairs }) => (pairs[pair] ?? 0) > 0));
}

/** Adds two tallies. The lists of seeds stay sorted. */
export function added(a: Tally, b: Tally): Tally {
  return {
    protocol: a.protocol,
    seeds: a.seeds + b.seeds,
    ...totalCounts(a, b),
    validated: a.validated + b.validated,
    explained: a.explained + b.explained,
    faults: summed(a.faults, b.faults),
    situations: summed(a.situations, b.situations),
    pairs: summed(a.pairs, b.pairs),
    rolledBack: a.rolledBack + b.rolledBack,
    unjudged: sorted(a.unjudged, b.unjudged),
    idle: sorted(a.idle, b.idle),
    failures: [...a.failures, ...b.failures].sort((x, y) => x.seed - y.seed),
  };
}
