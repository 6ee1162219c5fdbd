/**
 * A search ends at its first deadlock. If that deadlock is expected, a second search checks the
 * states that the first did not reach.
 *
 * A deadlock often violates a liveness property, which is then expected too. But a counterexample
 * that ends in a deadlock may hide others. So after a liveness violation, a third search looks only
 * for the violations that no deadlock causes.
 */

import { ANY_PROPERTY } from '../../runner/index.ts';
import type { Problem } from '../../runner/index-node.ts';
import { counted } from '../../support/index.ts';
import type { FolderJob, Row } from './folder-job.ts';

/**
 * The default limit of the second search. A model that only has to show a deadlock may well be
 * infinite.
 */
const MAX_STATES = 1_000_000;

/** @param first the row of the search that found the expected deadlock */
export async function checkPastDeadlock(
  job: FolderJob,
  first: Row,
  search: (job: FolderJob) => Promise<Row>,
): Promise<Row> {
  const past = pastDeadlockJob(job);
  const second = await search(past);
  if (second.liveness === undefined) return withPastDeadlock(first, second);

  const third = await search({ ...past, excusesDeadlocks: true });
  const seconds = second.seconds + third.seconds;
  if (third.status === 'incomplete' && !hasGoneFurther(third, second))
    return { ...third, expected: 'deadlock', seconds: first.seconds + seconds };
  const { cached: _, ...row } = withPastDeadlock(first, { ...third, seconds });
  if (row.status !== 'passed') return row;

  const { violated, all } = second.liveness;
  const warning: Problem = {
    rule: 'config',
    message: `an expected deadlock violates ${violated}, so liveness was checked only in behaviours without a deadlock`,
    places: [{ file: row.config, line: job.model.loc?.line ?? 1 }],
    trace: [],
    details: '',
  };
  return { ...row, unchecked: row.unchecked ?? all, warnings: [...row.warnings, warning] };
}

/**
 * Both searches look for cycles after the same numbers of states. So an incomplete third search
 * shows that a deadlock caused the violation only if it got beyond the second. A search that was
 * stopped from outside has no document, and no exact count.
 */
function hasGoneFurther(third: Row, second: Row): boolean {
  return (
    third.document !== undefined && (third.counts.distinct ?? 0) > (second.counts.distinct ?? 0)
  );
}

/**
 * The same model without the check for deadlocks. A manifest's counts describe only the first
 * search.
 */
function pastDeadlockJob(job: FolderJob): FolderJob {
  return {
    ...job,
    model: {
      ...job.model,
      expectation: { verdict: 'holds' },
      prediction: undefined,
      limits: {},
      counts: {},
    },
    flags: {
      ...job.flags,
      deadlock: false,
      workers: 1,
      maxStates: job.flags.maxStates ?? job.model.limits.states ?? MAX_STATES,
    },
    argv: [...job.argv, '--no-deadlock'],
  };
}

/** Combines the row of an expected deadlock with the row of the second search. */
function withPastDeadlock(first: Row, second: Row): Row {
  const { cached, ...fresh } = first;
  const row: Row = {
    ...fresh,
    ...(cached && second.cached && { cached }),
    seconds: first.seconds + second.seconds,
    // The first search has checked for deadlocks, so the model does check something.
    gaps: second.gaps?.filter(({ of, name }) => of !== 'unchecked' || name !== ANY_PROPERTY),
    evidence: second.evidence ?? first.evidence,
  };
  const { problem, unproved } = second;
  if (problem === undefined)
    return {
      ...row,
      unchecked: undefined,
      unproved,
      warnings: [...row.warnings, ...reasonsOfGaps(second)],
    };
  if (isAtLimit(second)) {
    const states = counted(second.counts.distinct ?? 0, 'state');
    const message =
      `the search past the expected deadlock is incomplete, with no violation in ${states}: ${problem.message}. ` +
      `To search without limits: ${second.command}`;
    return {
      ...row,
      isCutShort: true,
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

/** The warnings that say why a property was never tested. */
function reasonsOfGaps({ gaps = [], warnings }: Row): Row['warnings'] {
  const open = gaps.filter(({ isAccepted }) => !isAccepted);
  return warnings.filter(({ gap }) => open.some(({ name }) => name === gap));
}

/**
 * An infinite model ends at a limit of the search, or at the largest integer. Both are the same on
 * every machine, unlike the limits of time and memory.
 */
function isAtLimit({ problem, hasOverflowed, stoppedBy }: Row): boolean {
  return stoppedBy === undefined && (problem?.rule === 'incomplete' || hasOverflowed === true);
}
