import { read } from '../../../core/index.ts';
import { oneOf, withFields } from '../world/fields.ts';

/** The history of a data directory, and how another server tells that a part of it is missing. */

/** A history keeps this many runs. */
export const MAX_RUNS = 16;

const OUTCOMES = ['committed', 'alone', 'recovered'] as const;

/** The time from one start of a server to its next start. */
export interface Run {
  /** A random number. */
  readonly id: number;
  /** The number of writes that the data directory contained at the start. */
  readonly from: number;
  /** The wall-clock time of the start. It never decides whether a data directory is old. */
  readonly time: number;
  /**
   * `committed`: the server committed new entries without knowing of a rollback. `alone`: it did
   * that as the only voter. `recovered`: it completed its recovery from a rollback.
   */
  readonly outcome?: (typeof OUTCOMES)[number];
  /**
   * In a run that has `recovered`: the ids of the runs that the other servers remembered, and that
   * this history lacks. They started earlier, whatever the clock said.
   */
  readonly lost?: readonly number[];
}

/**
 * What a server remembers of another server's data directory: the ids of its runs, and the highest
 * number of writes that the last of them confirmed.
 */
export interface Memory {
  readonly runs: readonly number[];
  readonly writes: number;
  /** When the last run started, by its own server's clock. */
  readonly time: number;
}

/**
 * `old`: the data directory lacks confirmed writes. After that, its server has either `recovered`,
 * or has `diverged` by committing without them, possibly `alone`.
 */
export type Finding = 'intact' | 'old' | 'recovered' | 'diverged' | 'alone';

/** Validates untrusted data as a history. */
export const readRuns: read.Reader<readonly Run[]> = read.list(
  withFields(
    { id: read.index, from: read.index, time: read.index },
    { outcome: oneOf(OUTCOMES), lost: read.list(read.index) },
  ),
);

/** Compares a data directory's history with what is remembered of it. */
export function examine(runs: readonly Run[], memory: Memory | undefined): Finding {
  if (memory === undefined || includes(runs, memory)) return 'intact';
  const common = runs.findLastIndex(({ id }) => memory.runs.includes(id));
  // The copy itself may contain runs that this server has missed or forgotten. They started before
  // the remembered run. If the copy contains that run, no clock is needed to tell what came later.
  const remembered = memory.runs.at(-1);
  const isLater = (run: Run): boolean =>
    runs[common]?.id === remembered ||
    run === runs.at(-1) ||
    run.lost?.some((id) => id === remembered) === true ||
    run.time >= memory.time;
  const since = runs.slice(common + 1).filter(isLater);
  const outcome = since.find((run) => run.outcome !== undefined)?.outcome;
  return outcome === 'committed' ? 'diverged' : (outcome ?? 'old');
}

/** The ids of the remembered runs that a history lacks. */
export function lostRuns(runs: readonly Run[], memory: Memory | undefined): readonly number[] {
  const ids = runs.map(({ id }) => id);
  return (memory?.runs ?? []).filter((id) => !ids.includes(id));
}

/**
 * Whether a history includes the remembered writes. A history that no longer reaches back to them
 * is trusted.
 */
function includes(runs: readonly Run[], { runs: known, writes }: Memory): boolean {
  const place = runs.findIndex(({ id }) => id === known.at(-1));
  const next = runs[place + 1];
  return (place >= 0 || runs.length >= MAX_RUNS) && (next === undefined || next.from >= writes);
}
