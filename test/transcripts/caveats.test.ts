/** Passes that state a further bound or assumption. */
import { LOCK_FILES } from '../conformance/cli/lock-example.ts';
import { CONFORM, GENERATE, REPLAY } from './commands.ts';
import { ASYNC, option, REDUCER, STATEFUL } from './projects.ts';
import { type Edit, transcripts } from './transcript.ts';

const HISTORY: readonly Edit[] = [
  ['Till.tla', 'VARIABLE balance', 'VARIABLES balance, used'],
  ['Till.tla', 'balance = 0', 'balance = 0 /\\ used = FALSE'],
  ['Till.tla', 'balance + 1', "balance + 1 /\\ used' = TRUE"],
  ['Till.tla', 'balance - 1', 'balance - 1 /\\ UNCHANGED used'],
  option("omit: ['used']"),
];

const WITHDRAWS_ANY: Edit = [
  'Till.tla',
  "balance > 0 /\\ balance' = balance - 1",
  "balance > 0 /\\ balance' \\in 0 .. balance - 1",
];

const UNBOUNDED: readonly Edit[] = [
  ['Till.tla', 'balance < Limit /\\ ', ''],
  ['Till.tla', 'Covered ==', 'Small == balance <= Limit\nCovered =='],
  ['Till.cfg', 'INVARIANT', 'CONSTRAINT Small\nINVARIANT'],
  ['till.mjs', 'balance < limit ?', 'true ?'],
];

const WIDE: Edit = [
  'binding.mjs',
  '  code: (constant)',
  `  wide: {
    models: [{
      name: 'five', config: 'Lock.cfg', constants: ['Client = {a, b, c, d, e}'],
      far: { count: 2, depth: 20 }, generated: 20,
    }],
    states: ({ drawn }) =>
      drawn((draw) => ({ holder: draw.pick(['a', undefined]), waiting: draw.pick([[], ['b', 'c']]) })),
  },
  code: (constant)`,
];

transcripts('caveats', {
  'omitted-in-a-reducer': { files: REDUCER, steps: [...HISTORY, CONFORM] },
  'omitted-in-a-system': { files: STATEFUL, steps: [...HISTORY, CONFORM, GENERATE] },
  'untaken-choice': { files: STATEFUL, steps: [WITHDRAWS_ANY, CONFORM, `${CONFORM} --json`] },
  'joined-steps': {
    files: REDUCER,
    steps: [
      ['till.mjs', 'balance > 0 ? balance - 1 : balance', '0'],
      option("steps: { Withdraw: (_, balance) => Array(balance).fill({ type: 'Withdraw' }) }"),
      `${CONFORM} --verbose`,
    ],
  },
  'required-steps': {
    files: STATEFUL,
    steps: [
      [
        'binding.mjs',
        'Withdraw: (till) => till.withdraw()',
        `Withdraw(till, _, world) {
    while (till.balance > 0) world.took({ type: 'Withdraw' }), till.withdraw();
    world.owes({ type: 'Withdraw' });
  }`,
      ],
      option("relation: 'refines', deviations: ['Withdraw']"),
      `${CONFORM} --verbose`,
      `${CONFORM} --json`,
    ],
  },
  'beyond-a-constraint': { files: REDUCER, steps: [...UNBOUNDED, CONFORM, `${CONFORM} --json`] },
  'property-based-tests': {
    files: LOCK_FILES,
    steps: [WIDE, CONFORM, `${CONFORM} --mode wide --json`],
  },
  'temporal-property': {
    files: REDUCER,
    steps: [
      [
        'Till.tla',
        'Covered ==',
        'Spec == Init /\\ [][Next]_balance /\\ WF_balance(Next)\nCovered ==',
      ],
      ['Till.tla', 'Covered ==', 'Used == []<>(balance > 0)\nCovered =='],
      ['Till.cfg', 'INIT Init\nNEXT Next', 'SPECIFICATION Spec\nPROPERTY Used'],
      CONFORM,
    ],
  },
  'vacuous-invariant': {
    files: REDUCER,
    steps: [['Till.tla', 'balance >= 0', 'balance > 9 => balance < 0'], CONFORM],
  },
  variants: {
    files: STATEFUL,
    steps: [
      ['till.mjs', 'deposit() {', 'calls = 0;\n  deposit() {\n    this.calls += 1;'],
      option('variants: 2'),
      CONFORM,
    ],
  },
  closure: {
    files: STATEFUL,
    steps: [['till.mjs', 'balance = 0;', 'balance = 0;\n  done = Promise.resolve();'], CONFORM],
  },
  'held-back-calls': {
    files: ASYNC,
    steps: [
      [
        'binding.mjs',
        '({ till }) => till.add(-1)',
        '({ till, row }, _, world) => (row.balance === 0 ? world.skip() : till.add(-1))',
      ],
      option('concurrency: 1'),
      CONFORM,
    ],
  },
  'frozen-time': {
    files: STATEFUL,
    steps: [
      ['till.mjs', 'deposit() {', 'deposit() {\n    setTimeout(() => {}, 500);'],
      option("clock: 'virtual', concurrency: 1"),
      CONFORM,
    ],
  },
  'moved-time': {
    files: STATEFUL,
    steps: [
      ['till.mjs', 'deposit() {', 'deposit() {\n    setTimeout(() => {}, 500);'],
      [
        'binding.mjs',
        '(till) => till.withdraw()',
        '(till, _, world) => (till.withdraw(), world.advance(500))',
      ],
      option('concurrency: 1'),
      CONFORM,
    ],
  },
  'recorded-replay': {
    files: STATEFUL,
    steps: [option("replay: 'recorded'"), `${REPLAY} traces`],
  },
  'accepted-gap': {
    files: STATEFUL,
    steps: [
      ['Till.tla', 'balance > 0', 'balance > 99'],
      ['till.mjs', 'balance > 0', 'balance > 99'],
      option("accept: { untaken: ['Withdraw'] }"),
      CONFORM,
      `${CONFORM} --json`,
    ],
  },
});
