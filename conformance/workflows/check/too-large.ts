/** The messages of a model that the run's limit of time or memory has stopped. */
import { grouped } from '../../support/index.ts';
import type { Row } from './folder-job.ts';

export const NO_MEMORY = 'stopped because the memory ran out';
const NO_TIME = 'stopped at the time limit';

export function noTimeText(seconds: number): string {
  const advice =
    'To pass after a part of the search, add states N to the expect comment, as in \\* expect: holds (states 1000000)';
  return `${NO_TIME} of ${grouped(seconds)} s (--time-limit). ${advice}`;
}

export function wasTooLarge({ problem }: Row): boolean {
  return (
    problem !== undefined && (problem.message === NO_MEMORY || problem.message.startsWith(NO_TIME))
  );
}
