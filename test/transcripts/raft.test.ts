/** The Raft kit, and Lockstep's own protocols. */
import { CONFORM, GENERATE, REVIEW, WALKS } from './commands.ts';
import { KIT } from './projects.ts';
import { type Edit, transcripts } from './transcript.ts';

const FORGETS_DISK: Edit = ['binding.mjs', ', old.disk)', ')'];

transcripts('raft-kit', {
  'conform-pass': { files: KIT, steps: [CONFORM, `${CONFORM} --json`] },
  'conform-violation': {
    files: KIT,
    steps: [FORGETS_DISK, CONFORM, `${CONFORM} --json`],
  },
  review: { files: KIT, steps: [FORGETS_DISK, REVIEW] },
});

const BASIC = 'basic-raft --model two-terms';
const LOG = 'storage --model storage/log-file/small';
const BUG = 'storage --model storage/log-file-acked-survives-crash-bug';
const PAIR = 'raft --model pair';

transcripts('built-in', {
  'conform-pass': { files: {}, steps: [`${CONFORM} ${PAIR}`] },
  'conform-storage': { files: {}, steps: [`${CONFORM} ${LOG}`, `${CONFORM} ${LOG} --json`] },
  'conform-divergence': { files: {}, steps: [`${CONFORM} ${BUG}`] },
  'conform-gap': { files: {}, steps: [`${CONFORM} ${LOG} --require-coverage --quiet`] },
  'conform-wide': { files: {}, steps: [`${CONFORM} storage --model storage/records/wide`] },
  'conform-limit': { files: {}, steps: [`${CONFORM} ${BASIC} --max-states 50`] },
  'walks-pass': { files: {}, steps: [`${WALKS} ${BASIC}`, `${WALKS} ${PAIR}`] },
  'replay-pass': { files: {}, steps: [`${GENERATE} ${BASIC}`, `${GENERATE} ${PAIR}`] },
});
