/** The rarer ways in which a check ends without a pass, and the formats of the reporters. */
import { LOCK_FILES } from '../conformance/cli/lock-example.ts';
import { CONFORM, REPLAY, WALKS } from './commands.ts';
import { CHILD, REDUCER, STATEFUL, TRACES_ONLY, tillTrace } from './projects.ts';
import { type Edit, transcripts } from './transcript.ts';

const NO_STEP: Edit = ['Till.cfg', 'Limit = 3', 'Limit = 0'];
const BELOW_TWO: Edit = ['Till.tla', 'balance >= 0', 'balance < 2'];
const WRONG_AMOUNT: Edit = ['till.mjs', 'this.balance -= 1', 'this.balance = 0'];

transcripts('endings', {
  'no-step-of-a-reducer': { files: REDUCER, steps: [NO_STEP, CONFORM, WALKS] },
  'no-step-of-any-binding': {
    files: LOCK_FILES,
    steps: [['Lock.cfg', '{alice, bob}', '{}'], `${CONFORM} --json`],
  },
  'no-step-of-a-system': { files: STATEFUL, steps: [NO_STEP, CONFORM, `${CONFORM} --json`] },
  'initial-state': {
    files: STATEFUL,
    steps: [['till.mjs', 'balance = 0', 'balance = 1'], CONFORM, `${REPLAY} traces`],
  },
  'violated-invariant': { files: STATEFUL, steps: [BELOW_TWO, CONFORM, WALKS, `${REPLAY} traces`] },
  'violated-temporal-property': {
    files: REDUCER,
    steps: [
      [
        'Till.tla',
        'Covered ==',
        'Spec == Init /\\ [][Next]_balance /\\ WF_balance(Next)\nCovered ==',
      ],
      ['Till.tla', 'Covered ==', 'Emptied == []<>(balance = 0)\nCovered =='],
      ['Till.cfg', 'INIT Init\nNEXT Next', 'SPECIFICATION Spec\nPROPERTY Emptied'],
      CONFORM,
    ],
  },
  'trace-that-both-reject': {
    files: { ...STATEFUL, 'jump.itf.json': tillTrace(0, 1, 3) },
    steps: [`${REPLAY} traces jump.itf.json`, `${REPLAY} jump.itf.json --json`],
  },
  'trace-without-a-step': {
    files: { ...STATEFUL, 'still.itf.json': tillTrace(0) },
    steps: [`${REPLAY} still.itf.json`, `${REPLAY} still.itf.json traces`],
  },
  'unknown-variable': {
    files: REDUCER,
    steps: [['binding.mjs', '({ balance })', '({ balanse: balance })'], CONFORM],
  },
  'unknown-action': {
    files: LOCK_FILES,
    steps: [['binding.mjs', "name: 'Take'", "name: 'Tak'"], CONFORM, `${CONFORM} --json`],
  },
  'missing-handler': {
    files: TRACES_ONLY,
    steps: [['binding.mjs', ', Withdraw: (till) => till.withdraw()', ''], `${REPLAY} traces`],
  },
  'adapter-exits': {
    files: CHILD,
    steps: [['till.mjs', 'this.balance -= 1', 'process.exit(3)'], CONFORM],
  },
  reporters: {
    files: STATEFUL,
    steps: [WRONG_AMOUNT, `${CONFORM} --quiet --reporter github`],
  },
});
