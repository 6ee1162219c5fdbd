/** Bindings of pure code: `anyBinding`, and `pureBinding` with one reducer and with a network. */
import { LOCK_FILES } from '../conformance/cli/lock-example.ts';
import { CONFORM, GENERATE, REPLAY, REVIEW, WALKS } from './commands.ts';
import { NETWORK, REDUCER } from './projects.ts';
import { type Edit, transcripts } from './transcript.ts';

const TAKES_HELD: Edit = ['lock.mjs', '  if (s.holder !== undefined) return undefined;\n', ''];
const RENAMED: Edit = ['lock.mjs', '(w) => w !== c', '(other) => other !== c'];
const NO_RELEASE: Edit = ['Lock.tla', '/\\ holder = c\n', '/\\ holder = c /\\ waiting = {}\n'];

transcripts('any-binding', {
  'conform-pass': { files: LOCK_FILES, steps: [CONFORM, `${CONFORM} --json`] },
  'conform-verbose': {
    files: LOCK_FILES,
    steps: [
      `${CONFORM} --verbose --coverage`,
      `${CONFORM} --quiet`,
      `${CONFORM} --require-decisive`,
    ],
  },
  'conform-divergence': { files: LOCK_FILES, steps: [TAKES_HELD, CONFORM, `${CONFORM} --json`] },
  'conform-throws': {
    files: LOCK_FILES,
    steps: [
      ['lock.mjs', 'return { ...s, holder: undefined };', "throw new Error('stuck');"],
      CONFORM,
    ],
  },
  'conform-violation': {
    files: LOCK_FILES,
    steps: [['Lock.tla', 'holder \\notin waiting', 'holder = None'], CONFORM, `${CONFORM} --json`],
  },
  'conform-limit': {
    files: LOCK_FILES,
    steps: [`${CONFORM} --max-states 3`, `${CONFORM} --max-states 3 --json`],
  },
  'conform-gap': {
    files: LOCK_FILES,
    steps: [
      ['Lock.tla', '/\\ holder = c\n', '/\\ holder = c /\\ c \\in waiting\n'],
      ['lock.mjs', 's.holder !== c)', 's.holder !== c || !s.waiting.includes(c))'],
      CONFORM,
    ],
  },
  'review-limit': { files: LOCK_FILES, steps: [RENAMED, `${REVIEW} --max-states 4 --exit-code`] },
  'walks-pass': { files: LOCK_FILES, steps: [WALKS, `${WALKS} --json`] },
  'walks-divergence': { files: LOCK_FILES, steps: [TAKES_HELD, WALKS] },
  'replay-pass': { files: LOCK_FILES, steps: [GENERATE, `${GENERATE} --json`] },
  'replay-divergence': { files: LOCK_FILES, steps: [TAKES_HELD, GENERATE] },
  'replay-saved-divergence': {
    files: LOCK_FILES,
    steps: [TAKES_HELD, `${CONFORM} --quiet --trace-out bug.itf.json`, `${REPLAY} bug.itf.json`],
  },
  'review-pass': { files: LOCK_FILES, steps: [RENAMED, REVIEW] },
  'review-divergence': { files: LOCK_FILES, steps: [TAKES_HELD, REVIEW] },
  'review-changed-steps': {
    files: LOCK_FILES,
    steps: [
      NO_RELEASE,
      ['lock.mjs', 's.holder !== c)', 's.holder !== c || s.waiting.length > 0)'],
      REVIEW,
      `${REVIEW} --exit-code --json`,
    ],
  },
});

const OVERDRAWS: Edit = ['till.mjs', 'balance > 0 ? balance - 1 : balance', 'balance - 1'];
const STOPS_EARLY: Edit = ['till.mjs', 'balance < limit', 'balance < limit - 1'];
const WRONG_AMOUNT: Edit = ['till.mjs', 'balance - 1', '0'];

transcripts('reducer', {
  'conform-pass': { files: REDUCER, steps: [CONFORM, `${CONFORM} --json`] },
  'conform-divergence': { files: REDUCER, steps: [OVERDRAWS, CONFORM, `${CONFORM} --json`] },
  'conform-accepted': {
    files: REDUCER,
    steps: [
      STOPS_EARLY,
      ['binding.mjs', '  init:', "  accept: { declined: ['Deposit'] },\n  init:"],
      CONFORM,
      `${CONFORM} --json`,
    ],
  },
  'walks-pass': { files: REDUCER, steps: [WALKS] },
  'walks-divergence': { files: REDUCER, steps: [WRONG_AMOUNT, WALKS] },
  'replay-pass': { files: REDUCER, steps: [`${REPLAY} traces`, `${REPLAY} traces --json`] },
  'replay-divergence': { files: REDUCER, steps: [WRONG_AMOUNT, `${REPLAY} traces`] },
  'replay-gap': {
    files: REDUCER,
    steps: [['binding.mjs', "['Deposit', 'Withdraw']", "['Deposit', 'take']"], `${REPLAY} traces`],
  },
  'review-pass': {
    files: REDUCER,
    steps: [['till.mjs', 'balance > 0', 'balance >= 1'], REVIEW],
  },
  'review-divergence': {
    files: REDUCER,
    steps: [WRONG_AMOUNT, REVIEW, 'review HEAD --workers 1 --time-limit 600 --quick'],
  },
});

const VOTES_TWICE: Edit = [
  'election.mjs',
  's.votedFor !== null',
  "s.votedFor !== null && event.type !== 'ask'",
];

transcripts('network', {
  'conform-pass': { files: NETWORK, steps: [`${CONFORM} --verbose`, `${CONFORM} --json`] },
  'conform-divergence': { files: NETWORK, steps: [VOTES_TWICE, CONFORM] },
  'conform-gap': {
    files: NETWORK,
    steps: [
      ['binding.mjs', "steps: { timeout: (_, n) => [{ type: 'Campaign', n }] },", ''],
      CONFORM,
      `${CONFORM} --json`,
    ],
  },
  'walks-pass': { files: NETWORK, steps: [WALKS] },
  'replay-pass': { files: NETWORK, steps: [GENERATE] },
  'replay-divergence': { files: NETWORK, steps: [VOTES_TWICE, GENERATE] },
  'review-divergence': { files: NETWORK, steps: [VOTES_TWICE, REVIEW] },
});
