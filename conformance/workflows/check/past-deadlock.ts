/**
 * A search ends at its first deadlock. If that deadlock is expected, a second search checks the
 * states that the first did not reach.
 */

import type { Problem } from '../../runner/index-node.ts';
import { counted, INTERRUPTED } from '../../support/index.ts';
import type { FolderJob, Row } from './folder-job.ts';

/**
 * The default limits of the second search. A model that only has to show a deadlock may well be
 * infinite.
 */
export const PAST_DEADLOCK = { states: 1_000_000, seconds: 60 } as const;

/**
 * The same model without the check for deadlocks. A manifest's counts describe only the first
 * search.
 */
export function pastDeadlockJob(job: FolderJob): FolderJob {
  return {
    ...job,
    model: { ...job.model, expectation: { verdict: 'holds' }, counts: {} },
    flags: {
      ...job.flags,
      deadlock: false,
      maxStates: job.flags.maxStates ?? PAST_DEADLOCK.states,
    },
    argv: [...job.argv, '--no-deadlock'],
  };
}

/** Combines the row of an expected deadlock with the row of the second search. */
export function withPastDeadlock(first: Row, second: Row): Row {
  const { cached, ...fresh } = first;
  const row: Row = {
    ...fresh,
    ...(cached && second.cached && { cached }),
    seconds: first.seconds + second.seconds,
  };
  const { problem, unproved } = second;
  if (problem === undefined) return { ...row, unchecked: undefined, unproved };
  if (isLimit(problem)) {
    const states = counted(second.counts.distinct ?? 0, 'state');
    const message =
      `the search past the expected deadlock is incomplete, with no violation in ${states}: ${problem.message}. ` +
      `To search without limits: ${second.command}`;
    return {
      ...row,
      warnings: [
        ...row.warnings,
        { ...problem, rule: 'incomplete', message, trace: [], details: '' },
      ],
    };
  }
  const message =
    second.status === 'unexpected'
      ? `the deadlock is expected, but the model also ${second.found}`
      : problem.message;
  return {
    ...second,
    expected: 'deadlock',
    seconds: row.seconds,
    warnings: row.warnings,
    problem: { ...problem, message },
  };
}

/** An infinite model ends at a limit of the search, or at the largest integer. */
function isLimit({ rule, message }: Problem): boolean {
  return rule === 'incomplete' ? message !== INTERRUPTED : /\bOverflow: /.test(message);
}
