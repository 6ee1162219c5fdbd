/** A long trace on a real SQLite file, through the Python adapter. */
import { beforeAll, expect, test } from 'vitest';
import { Random } from '../../../../conformance/checker/index.ts';
import { SEED } from '../../../seed.ts';
import { realToolchain } from '../../engines/real.ts';
import { project } from '../stateful/support.ts';
import { quintTrace, type State } from './itf.ts';

const STEPS = 10_000;
const folder = project();

/**
 * The bug needs a long history: once the ledger has `sys.argv[1]` rows, a transfer takes the money
 * but does not deliver it.
 */
const ADAPTER = `import pathlib, sqlite3, sys
from lockstep import Adapter

calls = open("calls", "w", buffering=1)

def create(start, world):
    print("create", file=calls)
    pathlib.Path("bank.db").unlink(missing_ok=True)
    db = sqlite3.connect("bank.db")
    db.executescript("""
        PRAGMA synchronous = OFF;
        PRAGMA journal_mode = MEMORY;
        CREATE TABLE account (name TEXT PRIMARY KEY, balance INTEGER CHECK (balance >= 0));
        CREATE TABLE ledger (id INTEGER PRIMARY KEY, amount INTEGER);
    """)
    with db:
        db.executemany("INSERT INTO account VALUES (?, ?)", [(name, a["balance"]) for name, a in start["accounts"].items()])
    return db

def act(db, action, world):
    print("act", file=calls)
    with db:
        row = db.execute("INSERT INTO ledger (amount) VALUES (:amount)", action).lastrowid
        db.execute("UPDATE account SET balance = balance - :amount WHERE name = :payer", action)
        if row < int(sys.argv[1]):
            db.execute("UPDATE account SET balance = balance + :amount WHERE name = :payee", action)

def read(db):
    return {"accounts": {name: {"balance": n} for name, n in db.execute("SELECT name, balance FROM account")}}

Adapter(create=create, act=act, read=read).serve()
`;

beforeAll(async () => {
  const random = new Random(SEED);
  const names = ['ann', 'bob', 'eve'];
  const balances = new Map(names.map((name) => [name, 100_000]));
  const accounts = (): object => ({
    accounts: { '#map': [...balances].map(([name, balance]) => [name, { balance, kind: 'giro' }]) },
  });
  const states: State[] = [['init', accounts()]];
  while (states.length <= STEPS) {
    const payer = random.pick(names) ?? '';
    const payee = random.pick(names) ?? '';
    const amount = 1 + random.below(9);
    balances
      .set(payer, (balances.get(payer) ?? 0) - amount)
      .set(payee, (balances.get(payee) ?? 0) + amount);
    states.push(['transfer', accounts(), { payer, payee, amount }]);
  }
  quintTrace(folder, states);
  await folder.run(['init', '--language', 'python']);
  folder.write({ 'adapter.py': ADAPTER });
});

async function replay(bugAt: number) {
  folder.write({
    'binding.json': JSON.stringify({
      omit: ['accounts[*].kind'],
      spec: null,
      command: ['python3', '-B', 'adapter.py', String(bugAt)],
    }),
  });
  const { code, out } = await folder.run(['replay', 'quint.itf.json', '--json', '--workers', '1']);
  const count = (name: string): number => folder.read('calls').split(name).length - 1;
  return { code, model: JSON.parse(out).models[0], creates: count('create'), acts: count('act') };
}

test('a trace of 10,000 steps replays against SQLite in three passes', async (ctx) => {
  realToolchain(ctx, 'python');
  const model = { transitions: STEPS, live: { notCompared: ['accounts[*].kind'] } };
  expect(await replay(STEPS + 1)).toMatchObject({ code: 0, model, creates: 3, acts: 3 * STEPS });
});

test('a bug in step 9,990 is found in the first pass', async (ctx) => {
  realToolchain(ctx, 'python');
  const failure = { differences: [{ path: expect.stringMatching(/^accounts\.\w+\.balance$/) }] };
  expect(await replay(9990)).toMatchObject({
    code: 20,
    model: { traces: [{ stateNumber: 9991, failure }] },
    creates: 1,
    acts: 9990,
  });
});
