import { expect, test } from 'vitest';
import type { World } from '../../../../conformance/runner/stateful/index.ts';
import { both, check, project } from './support.ts';

const folder = project();

interface Db {
  get(): Promise<number>;
  set(value: number): Promise<void>;
  swap(from: number, to: number): Promise<boolean>;
}

folder.write({ 'One.cfg': 'CONSTANT Client = {a} INIT Init NEXT Next' });

/** Two calls of one client overlap too, and need a quarter of the states. */
function bank(
  make: (db: Db, world: World) => () => Promise<unknown>,
  concurrency = 2,
  config = 'One.cfg',
) {
  return check(folder, {
    spec: 'Bank.tla',
    models: [{ name: 'default', config }],
    concurrency,
    create(_, world) {
      const row = { balance: 0 };
      const db = world.wrap('db', {
        get: () => row.balance,
        set: (value: number) => void Object.assign(row, { balance: value }),
        swap: (from: number, to: number) =>
          row.balance === from && Boolean(Object.assign(row, { balance: to })),
      });
      return { row, deposit: make(db, world) };
    },
    handlers: { Deposit: (s) => s.deposit() },
    read: (s) => s.row,
  });
}

async function deposit(db: Db) {
  const balance = await db.get();
  if (balance < 2) await db.set(balance + 1);
}

test('the conformance check reports a lost update with the interleaving of its awaits', async () => {
  const { divergence } = await bank((db) => () => deposit(db), 2, 'Bank.cfg');
  expect(divergence).toMatchObject({
    path: [
      'Deposit(a) and Deposit(b) in one tick',
      'Deposit(a): db.get() runs and returns 0',
      'Deposit(b): db.get() runs and returns 0',
      'Deposit(a): db.set(1) runs and returns',
    ],
    step: 'Deposit(b): db.set(1) runs and returns',
    differences: [{ path: 'balance', spec: '2', code: '1' }],
  });
});

test('code with a lost-update race passes if the binding allows only one call at a time', async () => {
  expect((await bank((db) => () => deposit(db), 1)).verdict).toBe('identical');
});

const CORRECT: Record<string, Parameters<typeof bank>[0]> = {
  'a queue of promises'(db) {
    let tail = Promise.resolve();
    return () => {
      tail = tail.then(() => deposit(db));
      return tail;
    };
  },
  'compare and swap': (db) => async () => {
    for (let balance = await db.get(); balance < 2 && !(await db.swap(balance, balance + 1)); )
      balance = await db.get();
  },
  'a lock that polls, and a value that is wrong in between'(db, { sleep }) {
    let isLocked = false;
    return async () => {
      while (isLocked) await sleep(10);
      isLocked = true;
      const balance = await db.get();
      await db.set(-1);
      await db.set(Math.min(2, balance + 1));
      isLocked = false;
    };
  },
};

test.each(Object.entries(CORRECT))(
  'race-free async code passes with a note that at most two overlapping calls were tried (code: %s)',
  async (_, make) => {
    const { claim, result } = await bank(make);
    expect(claim).toMatch(/^TESTED .* only groups of up to 2 overlapping calls were tried/);
    expect(result.live?.races?.runs).toBeGreaterThan(0);
  },
);

test("a race among three overlapping calls is found only if the binding's concurrency is 3", async () => {
  const crowded = (db: Db) => {
    let waiting = 0;
    let tail = Promise.resolve();
    return async () => {
      waiting += 1;
      tail = tail.then(() => (waiting > 2 ? db.set(0) : deposit(db)));
      await tail;
      await db.get();
      waiting -= 1;
    };
  };
  expect([(await bank(crowded)).verdict, (await bank(crowded, 3)).verdict]).toEqual([
    'identical',
    'divergent',
  ]);
});

test('the conformance check finds a race where a late reply fills a cache with a stale value', async () => {
  const { divergence } = await check(folder, {
    spec: 'Cache.tla',
    create(_, world) {
      const row = { stored: 0, cached: -1 };
      const mark = () => row.stored === 0 && Object.assign(row, { stored: 1 }) && true;
      return { row, db: world.wrap('db', { get: () => row.stored, mark }) };
    },
    handlers: {
      async Read({ row, db }) {
        row.cached = await db.get();
      },
      async Write({ row, db }) {
        if (await db.mark()) row.cached = -1;
      },
    },
    read: ({ row }) => row,
  });
  expect(divergence).toMatchObject({ step: 'Read: db.get() returns 0' });
  expect(divergence?.path).toContain('Read: db.get() runs');
});

test('a deadlocked call and a rejected promise are reported as divergences', async () => {
  const deadlocked = await bank((db) => () => deposit(db).then(() => new Promise(() => {})));
  expect(deadlocked.divergence?.message).toContain('Deposit(a) does not return');
  const failing = await bank((db) => async () => {
    await db.get();
    throw new Error('no connection');
  });
  expect(failing.divergence).toMatchObject({
    path: [],
    step: 'Deposit(a)',
    message: expect.stringContaining('no connection'),
  });
});

test('timers fire in the order of their times, and a cleared timer does not', async () => {
  const timed = (delay: number) =>
    check(folder, {
      spec: 'Counter.tla',
      concurrency: 1,
      create: () => ({ x: 0 }),
      handlers: both(async (s: { x: number }, { type }, { setTimeout, clearTimeout, sleep }) => {
        const timer = setTimeout(() => Object.assign(s, { x: -1 }), 100);
        await sleep(delay);
        clearTimeout(timer);
        if (s.x === 3 ? type === 'Reset' : type === 'Add') s.x = (s.x + 1) % 4;
      }),
      read: (s) => s,
    });
  expect(await timed(99)).toMatchObject({ verdict: 'identical', gaps: [] });
  expect((await timed(101)).divergence).toMatchObject({ path: [], next: { code: { x: '-1' } } });
});

test('the check fails if a timer callback resets a counter to 1 where the specification resets it to 0', async () => {
  const resetting = (to: number) =>
    check(folder, {
      spec: 'Counter.tla',
      concurrency: 1,
      create: () => ({ x: 0 }),
      relation: 'refines',
      actions: () => [{ type: 'Add' }],
      handlers: {
        Add: (s, _, world) =>
          s.x < 3 && ++s.x === 3 && world.setTimeout(() => Object.assign(s, { x: to }), 5),
      },
      read: (s) => s,
    });
  expect((await resetting(0)).gaps).toEqual([]);
  expect((await resetting(1)).divergence).toMatchObject({ step: 'a timer of 5 ms fires' });
});

test('the conformance check reports endless polling for a lock that is never released, even with backoff', async () => {
  const { divergence } = await bank((db, { sleep }) => {
    let isLocked = false;
    return async () => {
      for (let delay = 1; isLocked; delay *= 2) await sleep(delay);
      isLocked = true;
      await deposit(db);
    };
  }, 1);
  expect(divergence).toMatchObject({
    step: 'Deposit(a)',
    message: expect.stringContaining('has not returned after 500 timers'),
  });
});

test('a call that polls for ever only after a race is reported', async () => {
  const { divergence } = await bank((db) => {
    let calls = 0;
    return async () => {
      calls += 1;
      while (calls > 1) await db.get();
      await deposit(db);
      while (calls > 1) await db.get();
      calls -= 1;
    };
  });
  expect(divergence?.message).toContain('a call never returns');
});

test('unawaited background work is a divergence if it changes the state, but not if it only reads', async () => {
  const background = (work: (db: Db) => unknown) =>
    bank(
      (db) => async () => {
        await deposit(db);
        void work(db);
      },
      1,
    );
  expect((await background((db) => db.swap(1, 2))).verdict).toBe('divergent');
  expect((await background((db) => db.get())).claim).toMatch(/^TESTED/);
});

test('a lost-update race is found when the database calls are nested methods, such as db.account.set()', async () => {
  const nested = (isWrapped: boolean) =>
    check(folder, {
      spec: 'Bank.tla',
      create(_, world) {
        const row = { balance: 0 };
        const set = async (balance: number) => void Object.assign(row, { balance });
        const db = Object.freeze({
          account: { get: async () => row.balance, set, swap: async () => false },
        });
        return { row, db: isWrapped ? world.wrap('db', db) : db };
      },
      handlers: { Deposit: ({ db }) => deposit(db.account) },
      read: ({ row }) => row,
    });
  expect((await nested(true)).divergence?.step).toBe(
    'Deposit(b): db.account.set(1) runs and returns',
  );
  expect((await nested(false)).divergence?.step).toBe('Deposit(a) and Deposit(b) in one tick');
});

test("a binding's `read` function that never returns is reported as an error in the binding", async () => {
  const read = () => new Promise<object>(() => {});
  await expect(
    check(folder, {
      spec: 'Bank.tla',
      timeout: 0.02,
      create: () => ({}),
      handlers: { Deposit() {} },
      read,
    }),
  ).rejects.toThrow('It must not wait for a lock or another call');
});

test('a wrapped call may have a new argument on each system, such as a temporary path', async () => {
  let folders = 0;
  const { verdict } = await check(folder, {
    spec: 'Bank.tla',
    key: () => '',
    create(_, { wrap }) {
      const row = { balance: 0 };
      const save = wrap('save', (_path: string) =>
        Object.assign(row, { balance: Math.min(2, row.balance + 1) }),
      );
      return { row, save, path: `folder ${folders++}` };
    },
    handlers: { Deposit: ({ save, path }) => save(path) },
    read: ({ row }) => row,
  });
  expect(verdict).toBe('identical');
});
