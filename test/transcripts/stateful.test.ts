/** Bindings of code with state: in this process, in a child process, and for traces only. */
import { CONFORM, GENERATE, REPLAY, REVIEW, WALKS } from './commands.ts';
import { ASYNC, CHILD, option, STATEFUL, TRACES_ONLY } from './projects.ts';
import { type Edit, transcripts } from './transcript.ts';

const OVERDRAWS: Edit = ['till.mjs', 'if (this.balance > 0) ', ''];
const WRONG_AMOUNT: Edit = ['till.mjs', 'this.balance -= 1', 'this.balance = 0'];
const HARMLESS: Edit = ['till.mjs', 'this.balance > 0', 'this.balance >= 1'];
const SETS_TIMER: Edit = [
  'till.mjs',
  'this.balance += 1;',
  'this.balance += 1;\n    if (this.balance === 3) setTimeout(() => {}, 500);',
];

const SHORT = 'traces/short.itf.json';
const LONG = 'traces/long.itf.json';

transcripts('stateful', {
  'conform-pass': { files: STATEFUL, steps: [`${CONFORM} --verbose`, `${CONFORM} --json`] },
  'conform-divergence': { files: STATEFUL, steps: [OVERDRAWS, CONFORM, `${CONFORM} --json`] },
  'conform-throws': {
    files: STATEFUL,
    steps: [['till.mjs', 'this.balance -= 1', "throw new Error('stuck')"], CONFORM],
  },
  'conform-limit': { files: STATEFUL, steps: [`${CONFORM} --max-states 2`] },
  'conform-listed-actions': {
    files: STATEFUL,
    steps: [option("actions: () => [{ type: 'Deposit' }, { type: 'Withdraw' }]"), CONFORM],
  },
  'conform-endless-states': {
    files: STATEFUL,
    steps: [
      ['till.mjs', 'deposit() {', 'calls = 0;\n  deposit() {\n    this.calls += 1;'],
      CONFORM,
    ],
  },
  'conform-timer': { files: STATEFUL, steps: [SETS_TIMER, CONFORM] },
  'walks-pass': { files: STATEFUL, steps: [WALKS, `${WALKS} --json`] },
  'walks-divergence': { files: STATEFUL, steps: [WRONG_AMOUNT, WALKS] },
  'replay-pass': {
    files: STATEFUL,
    steps: [`${REPLAY} traces`, `${REPLAY} traces --json`, GENERATE],
  },
  'replay-divergence': { files: STATEFUL, steps: [WRONG_AMOUNT, `${REPLAY} traces`] },
  'replay-timer-in-one-trace': {
    files: STATEFUL,
    steps: [SETS_TIMER, `${REPLAY} ${SHORT} ${LONG}`, `${REPLAY} ${LONG} ${SHORT}`],
  },
  'review-pass': { files: STATEFUL, steps: [HARMLESS, REVIEW, `${REVIEW} --json`] },
  'review-divergence': { files: STATEFUL, steps: [WRONG_AMOUNT, REVIEW] },
});

const NO_QUEUE: Edit = [
  'till.mjs',
  '(this.queue = this.queue.then(() => this.update(amount)))',
  'this.update(amount)',
];

transcripts('async', {
  'conform-pass': { files: ASYNC, steps: [CONFORM, `${CONFORM} --json`] },
  'conform-race': {
    files: ASYNC,
    steps: [NO_QUEUE, `${CONFORM} --trace-out race.itf.json`, `${REPLAY} race.itf.json`],
  },
  'conform-no-overlap': { files: ASYNC, steps: [option('concurrency: 1'), CONFORM] },
  'conform-never-overlap': {
    files: ASYNC,
    steps: [option("neverOverlap: [['Deposit', 'Withdraw']]"), CONFORM],
  },
  'replay-pass': { files: ASYNC, steps: [`${REPLAY} traces`] },
  'review-race': { files: ASYNC, steps: [NO_QUEUE, REVIEW] },
});

transcripts('child-process', {
  'conform-pass': { files: CHILD, steps: [CONFORM, `${CONFORM} --json`] },
  'conform-divergence': { files: CHILD, steps: [OVERDRAWS, CONFORM] },
  'walks-pass': { files: CHILD, steps: [WALKS] },
  'replay-pass': { files: CHILD, steps: [`${REPLAY} traces`] },
  'replay-divergence': { files: CHILD, steps: [WRONG_AMOUNT, `${REPLAY} traces`] },
  'review-divergence': { files: CHILD, steps: [WRONG_AMOUNT, REVIEW] },
});

transcripts('trace-binding', {
  'conform-refused': { files: TRACES_ONLY, steps: [CONFORM] },
  'replay-pass': { files: TRACES_ONLY, steps: [`${REPLAY} traces`, `${REPLAY} traces --json`] },
  'replay-divergence': {
    files: TRACES_ONLY,
    steps: [WRONG_AMOUNT, `${REPLAY} traces`, `${REPLAY} traces --json`],
  },
  'replay-timer-in-one-trace': {
    files: TRACES_ONLY,
    steps: [SETS_TIMER, `${REPLAY} ${SHORT} ${LONG}`, `${REPLAY} ${LONG} ${SHORT}`],
  },
});
