/** A command uses one worker, so that it runs in this process, and alike on every host. */
export const CONFORM = 'conform --workers 1';
export const REPLAY = 'replay --workers 1';
export const WALKS = `${CONFORM} --runs 5 --depth 8 --seed 7`;
export const GENERATE = `${REPLAY} --runs 3 --depth 6 --seed 7`;

/** The time limit is far away, so that a slow host skips nothing. */
export const REVIEW = 'review HEAD --workers 1 --time-limit 600 --mutant-seconds 0';
