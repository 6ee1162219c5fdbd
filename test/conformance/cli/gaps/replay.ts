import { type GapExample, HERE } from './example.ts';

const BANK = `---- MODULE Bank ----
EXTENDS Integers
CONSTANT Limit
VARIABLE balance
Init == balance = 0
Deposit == balance < Limit /\\ balance' = balance + 1
Withdraw == balance > 0 /\\ balance' = balance - 1
Next == Deposit \\/ Withdraw
Overdraw == balance' = balance - 1
====
`;

const config = (constants: string): string => `CONSTANTS ${constants}\nINIT Init\nNEXT Next\n`;

const DEPOSIT = '(s) => void (s.balance < s.Limit && s.balance++)';
const WITHDRAW = '(s) => void (s.balance > 0 && s.balance--)';

interface Changes {
  readonly maker?: 'liveBinding' | 'traceBinding';
  readonly deposit?: string;
  readonly withdraw?: string;
  readonly options?: string;
  readonly names?: readonly string[];
}

function bank(changes: Changes = {}): Record<string, string> {
  const { maker = 'liveBinding', deposit = DEPOSIT, withdraw = WITHDRAW, options = '' } = changes;
  const { names = ['init', 'Deposit', 'Deposit'] } = changes;
  const states = names.map((name, balance) => ({ balance, 'mbt::actionTaken': name }));
  return {
    'Bank.tla': BANK,
    'Bank.cfg': config('Limit = 2'),
    'traces/full.itf.json': JSON.stringify({ vars: ['balance', 'mbt::actionTaken'], states }),
    'binding.mjs': `import { ${maker} } from 'lockstep-consensus/live';

export const bank = ${maker}({
  ${maker === 'liveBinding' ? "spec: 'Bank.tla'," : ''}
  create: ({ Limit = 2 }) => ({ balance: 0, Limit }),
  handlers: { Deposit: ${deposit}, Withdraw: ${withdraw} },
  read: ({ balance }) => ({ balance }),
  ${options}
  ${HERE}
});
`,
  };
}

function assertion(options = ''): string {
  return `import { expectReplay, replayTests } from 'lockstep-consensus/vitest';
import { bank } from './binding.mjs';

const options = { ${options} ${HERE} };
await expectReplay(bank, 'traces', options);

const tests = [];
replayTests((_, { skip }, body) => skip || tests.push(body), bank, 'traces', options);
for (const body of tests) await body();
`;
}

const SAVED = { command: ['replay', 'traces'], assertion: assertion() };

export const OF_REPLAY: readonly GapExample[] = [
  {
    kind: 'unused',
    title: 'a file that is not a trace',
    files: { ...bank(), 'traces/old/damaged.out': 'Error: the disk is full\n' },
    ...SAVED,
  },
  {
    kind: 'unused',
    title: 'a named model that no trace fits',
    files: {
      ...bank({
        options:
          "models: [{ name: 'one', config: 'One.cfg' }, { name: 'two', config: 'Bank.cfg' }],",
      }),
      'One.cfg': config('Limit = 1'),
    },
    command: ['replay', 'traces', '--model', 'one,two'],
    assertion: assertion("model: 'one,two',"),
  },
  {
    kind: 'unused',
    title: 'an override of --config that a replay does not apply',
    files: { ...bank(), 'Loose.cfg': config('Limit = 2 Withdraw <- Overdraw') },
    command: ['conform', '--mode', 'replay', '--traces', 'traces', '--config', 'Loose.cfg'],
    assertion: assertion("config: 'Loose.cfg',"),
  },
  {
    kind: 'untaken',
    title: 'an action that no generated trace takes',
    files: { ...bank({ withdraw: '() => {}' }), 'Bank.tla': BANK.replace('> 0', '> 5') },
    command: ['replay'],
  },
  {
    kind: 'waiting',
    title: 'a call in a replay that never returns',
    files: bank({
      withdraw: 'async (s) => (s.balance > 0 ? void s.balance-- : new Promise(() => {}))',
    }),
    ...SAVED,
  },
  {
    kind: 'unawaited',
    title: 'a timer that changes the state of a trace binding',
    files: bank({
      maker: 'traceBinding',
      deposit: '(s) => void setTimeout(() => (s.balance = 0), 1000 * ++s.balance)',
    }),
    ...SAVED,
  },
  {
    kind: 'unawaited',
    title: 'a real timer in a replay',
    files: bank({
      deposit: `((later) => (s) => {
    later(() => {}, 60_000).unref();
    if (s.balance < s.Limit) s.balance++;
  })(setTimeout)`,
    }),
    ...SAVED,
  },
  {
    kind: 'unmatched',
    title: 'a step that the trace does not name',
    files: bank({
      maker: 'traceBinding',
      names: ['', '', ''],
      options: "actions: () => [{ type: 'Deposit' }, { type: 'Withdraw' }],",
    }),
    ...SAVED,
  },
];
