/** Test sequences, which replace the search for code that is async or uses the clock. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { World } from '../../../../conformance/runner/stateful/index.ts';
import { check, module, project } from './support.ts';

const folder = project();
folder.write({
  ...module(
    'Orders',
    `CONSTANT Order
VARIABLES stage, refunds
Init == stage = [o \\in Order |-> 0] /\\ refunds = [o \\in Order |-> 0]
Proceed(o) == stage[o] < 4 /\\ stage' = [stage EXCEPT ![o] = @ + 1] /\\ UNCHANGED refunds
Refund(o) == stage[o] = 4 /\\ stage' = [stage EXCEPT ![o] = 5] /\\ refunds' = [refunds EXCEPT ![o] = @ + 1]
Next == \\E o \\in Order : Proceed(o) \\/ Refund(o)`,
    'Order = {a, b, c}',
  ),
  ...module(
    'Seat',
    "VARIABLE x\nInit == x = 0\nBook == x = 0 /\\ x' = 1\nTick == UNCHANGED x\nNext == Book \\/ Tick",
  ),
  ...module('Stock', "VARIABLE x\nInit == x = 2\nSell == x > 0 /\\ x' = x - 1\nNext == Sell"),
  ...module('Long', "VARIABLE x\nInit == x = 0\nAdd == x < 250 /\\ x' = x + 1\nNext == Add"),
  ...module('Ring', "VARIABLE x\nInit == x = 0\nAdd == x' = (x + 1) % 5\nNext == Add"),
  ...module(
    'Register',
    "VARIABLES x, last\nInit == x = 0 /\\ last = 0\nGet == last' = x /\\ UNCHANGED x\nPut(v) == x' = v /\\ last' = -1\nNext == Get \\/ \\E v \\in 0..2 : Put(v)",
  ),
  ...module(
    'Lease',
    `CONSTANT Client
VARIABLES owner, left, last
Init == owner = "none" /\\ left = 0 /\\ last = FALSE
Grant(c, may) == last' = may /\\ IF may THEN owner' = c /\\ left' = 2 ELSE UNCHANGED <<owner, left>>
Acquire(c) == Grant(c, owner = "none")
Renew(c) == Grant(c, owner = c)
Tick == left > 0 /\\ left' = left - 1 /\\ owner' = (IF left = 1 THEN "none" ELSE owner) /\\ UNCHANGED last
Next == Tick \\/ \\E c \\in Client : Acquire(c) \\/ Renew(c)`,
    'Client = {a, b}',
  ),
  'Low.cfg': 'INIT Init NEXT Next INVARIANT Low',
  'Low.tla': '---- MODULE Low ----\nEXTENDS Ring\nLow == x < 3\n====',
});

const SEEDS = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10];
const withSeed = (seed: number) => ({ mode: 'exhaustive', maxStates: undefined, seed }) as const;
type Cell = { x: number };
const cell = { create: (): Cell => ({ x: 0 }), read: ({ x }: Cell) => ({ x }) };
const set = (s: Cell, x: number) => void Object.assign(s, { x });

function orders(isAtomic: boolean, seed: number) {
  function create({ Order = [] }: Record<string, string[]>, { wrap }: World) {
    const zeros = () => Object.fromEntries(Order.map((order) => [order, 0]));
    const rows = { stage: zeros(), refunds: zeros() };
    const db = wrap('db', {
      authorize() {},
      stage: (o: string) => rows.stage[o],
      proceed: (o: string, last: number) =>
        Number(rows.stage[o]) <= last &&
        Boolean(Object.assign(rows.stage, { [o]: Number(rows.stage[o]) + 1 })),
      payBack: (o: string) =>
        void Object.assign(rows.refunds, { [o]: Number(rows.refunds[o]) + 1 }),
    });
    return { rows, db };
  }
  return check<ReturnType<typeof create>>(
    folder,
    {
      spec: 'Orders.tla',
      create,
      handlers: {
        async Proceed({ db }, { o = '' }) {
          await db.authorize();
          await db.proceed(o, 3);
        },
        async Refund({ db }, { o = '' }) {
          await db.authorize();
          if ((await db.stage(o)) !== 4) return;
          if ((await db.proceed(o, 4)) || !isAtomic) await db.payBack(o);
        },
      },
      read: ({ rows }) => rows,
    },
    withSeed(seed),
  );
}

test.each(SEEDS)(
  'a double refund far from the start is found and shrunk (seed %i)',
  async (seed) => {
    const { divergence } = await orders(false, seed);
    expect(divergence?.message).toMatch(/Refund\((.)\) and Refund\(\1\) leave a state/);
    expect(divergence?.path.filter((step) => step?.includes('starts'))).toHaveLength(4);
  },
);

test('the same seed gives the same test sequences, and the verdict counts the conflicts', async () => {
  const first = await orders(true, 1);
  const again = await orders(true, 1);
  const other = await orders(true, 2);
  expect(first.claim).toMatch(/^TESTED No difference in 216 states.* of [\d,]+ conflicting pairs/);
  expect(again.result.live).toEqual(first.result.live);
  expect(other.result.live?.races).not.toEqual(first.result.live?.races);
});

test.each(SEEDS)('a lock may expire between two calls (seed %i)', async (seed) => {
  const seat = (isAtomic: boolean, concurrency?: number) => {
    function create(_: unknown, { wrap }: World) {
      const row = { x: 0, until: 0 };
      const db = wrap('db', {
        lock: () =>
          Date.now() >= row.until && Boolean(Object.assign(row, { until: Date.now() + 2000 })),
        get: () => row.x,
        add: () => set(row, isAtomic ? 1 : row.x + 1),
      });
      return { row, db };
    }
    return check<ReturnType<typeof create>>(
      folder,
      {
        spec: 'Seat.tla',
        concurrency,
        create,
        handlers: {
          Book: async ({ db }) =>
            void ((await db.lock()) && (await db.get()) === 0 && (await db.add())),
          Tick: (_s, _, world) => world.advance(1000),
        },
        read: ({ row }) => cell.read(row),
      },
      withSeed(seed),
    );
  };
  expect(
    (await seat(false)).divergence?.path.filter((step) => step?.startsWith('Tick')),
  ).toHaveLength(2);
  expect([(await seat(true)).verdict, (await seat(false, 1)).verdict]).toEqual([
    'identical',
    'identical',
  ]);
});

test.each(SEEDS)('a cache that a race leaves stale is found (seed %i)', async (seed) => {
  function create(_: unknown, { wrap }: World) {
    const row: { x: number; cached?: number | undefined } = { x: 0 };
    const db = wrap('db', { get: () => row.x, set: (x: number) => set(row, x) });
    const cache = wrap('cache', {
      get: () => row.cached,
      set: (cached?: number) => void Object.assign(row, { cached }),
    });
    return { row, db, cache };
  }
  const { divergence } = await check<ReturnType<typeof create>>(
    folder,
    {
      spec: 'Register.tla',
      returns: { variable: 'last', initial: 0 },
      create,
      handlers: {
        async Get({ db, cache }) {
          const cached = await cache.get();
          if (cached !== undefined) return cached;
          const x = await db.get();
          await cache.set(x);
          return x;
        },
        async Put({ db, cache }, { v }) {
          await db.set(Number(v));
          await cache.set(undefined);
          return -1;
        },
      },
      read: ({ row }) => cell.read(row),
    },
    withSeed(seed),
  );
  expect(divergence?.message).toMatch(/Get returns \d, which no serial order gives/);
});

test('a pool that earlier systems have drained does not blame the first call', async () => {
  let connections = 8;
  const { claim } = await check(folder, {
    ...cell,
    spec: 'Ring.tla',
    handlers: {
      async Add(s) {
        if (connections === 0) throw new Error('no connection');
        if (s.x === 3) connections -= 1;
        set(s, (s.x + 1) % 5);
      },
    },
  });
  expect(claim).toMatch(/^INCOMPLETE .* Add returned on the first system/);
});

test('generated code fails exactly if another call can run between its read and its write', async () => {
  const pauses = fc.nat(3);
  const program = fc.record({
    before: pauses,
    between: pauses,
    after: pauses,
    isLocked: fc.boolean(),
  });
  const property = fc.asyncProperty(program, fc.nat(), async (shape, seed) => {
    function create(_: unknown, { wrap }: World) {
      const s = cell.create();
      const io = wrap('io', () => {});
      const pause = async (count: number) => {
        for (let i = 0; i < count; i++) await io();
      };
      async function add() {
        await pause(shape.before);
        const { x } = s;
        if (shape.between > 0) await pause(shape.between);
        set(s, (x + 1) % 5);
        await pause(shape.after);
      }
      let last = Promise.resolve();
      const addInTurn = () => {
        last = last.then(add);
        return last;
      };
      return Object.assign(s, { add: shape.isLocked ? addInTurn : add });
    }
    const { verdict } = await check<ReturnType<typeof create>>(
      folder,
      { spec: 'Ring.tla', create, handlers: { Add: (s) => s.add() }, read: cell.read },
      withSeed(seed),
    );
    expect(verdict).toBe(shape.between > 0 && !shape.isLocked ? 'divergent' : 'identical');
  });
  await fc.assert(property, { numRuns: 20, seed: 1 });
});

test('a small specification needs few systems, and no key', async () => {
  let systems = 0;
  const { verdict } = await check(folder, {
    spec: 'Stock.tla',
    create(_, { wrap }) {
      systems += 1;
      const s = { x: 2 };
      return { s, sell: wrap('sell', () => set(s, Math.max(0, s.x - 1))) };
    },
    key: () => JSON.parse('a key is never needed'),
    handlers: { Sell: ({ sell }) => sell() },
    read: ({ s }) => s,
  });
  expect(verdict).toBe('identical');
  expect(systems).toBeLessThanOrEqual(300);
});

test('the search gives way to test sequences if the code is async only in a far state', async () => {
  const { divergence } = await check(folder, {
    ...cell,
    spec: 'Long.tla',
    handlers: {
      Add(s) {
        const { x } = s;
        if (x !== 240) return set(s, Math.min(250, x + 1));
        return Promise.resolve().then(() => set(s, x + 1));
      },
    },
  });
  expect(divergence?.step).toBe('Add and Add #2 in one tick');
  expect(divergence?.path).toHaveLength(240);
});

test('an endless model ends as incomplete, with or without a limit on states', async () => {
  const endless = {
    ...cell,
    spec: 'Endless.tla',
    handlers: { Add: async (s: Cell) => set(s, s.x + 1) },
  };
  expect((await check(folder, endless)).claim).toMatch(/^INCOMPLETE .* more than 1000 steps/);
  expect((await check(folder, endless, { mode: 'exhaustive', maxStates: 50 })).claim).toMatch(
    /^INCOMPLETE .* limit of 50 states/,
  );
  const walks = { mode: 'simulate', walks: 3, depth: 20, seed: 1 } as const;
  expect((await check(folder, endless, walks)).claim).toMatch(/^TESTED/);
  expect((await check(folder, { ...endless, spec: 'Bounded.tla' })).claim).toMatch(
    /^TESTED .* 5 states/,
  );
});

test('an invariant is checked in the states of the test sequences, with a shortest path', async () => {
  const { result } = await check(folder, {
    ...cell,
    spec: 'Low.tla',
    handlers: { Add: async (s) => set(s, (s.x + 1) % 5) },
  });
  expect(result.violation?.name).toBe('Low');
  expect(result.violation?.path).toHaveLength(4);
});

test('a step that `actions` does not list is a difference, and an action without a step is none', async () => {
  const listing = (last: number) =>
    check(folder, {
      ...cell,
      spec: 'Ring.tla',
      actions: ({ x }) => [{ type: 'Flush' }, ...(x <= last ? [{ type: 'Add' }] : [])],
      handlers: { Add: async (s) => set(s, (s.x + 1) % 5), Flush: async () => {} },
      concurrency: 1,
    });
  expect((await listing(2)).divergence?.message).toContain('the specification takes Add here');
  expect((await listing(4)).claim).toMatch(/^TESTED/);
});

test("a renewal that extends the next holder's lease is found with every seed", async () => {
  function create(_: unknown, { wrap }: World) {
    let row = { owner: 'none', until: 0 };
    const lease = () => (row.until > Date.now() ? row : { owner: 'none', until: Date.now() });
    const grant = (owner: string, may: boolean) => {
      if (may) row = { owner, until: Date.now() + 2000 };
      return may;
    };
    const db = wrap('db', {
      owner: () => lease().owner,
      takeFrom: (old: string, c: string) => grant(c, lease().owner === old),
      extend: () => grant(lease().owner, lease().owner !== 'none'),
    });
    return { lease, db };
  }
  const leasing = (isAtomic: boolean, seed: number) =>
    check<ReturnType<typeof create>>(
      folder,
      {
        spec: 'Lease.tla',
        returns: { variable: 'last', initial: false },
        create,
        handlers: {
          Acquire: ({ db }, { c = '' }) => db.takeFrom('none', c),
          Renew: async ({ db }, { c = '' }) =>
            isAtomic ? db.takeFrom(c, c) : (await db.owner()) === c && db.extend(),
          Tick: (_, __, world) => world.advance(1000),
        },
        read: ({ lease }) => ({ owner: lease().owner, left: (lease().until - Date.now()) / 1000 }),
      },
      withSeed(seed),
    );
  for (const seed of SEEDS) expect((await leasing(false, seed)).verdict).toBe('divergent');
  expect((await leasing(true, 1)).claim).toMatch(/^TESTED/);
});

test('a failure that no other system repeats is no finding, and no pass', async () => {
  let calls = 0;
  const { claim } = await check(folder, {
    ...cell,
    spec: 'Ring.tla',
    handlers: { Add: async (s) => set(s, ++calls === 500 ? -1 : (s.x + 1) % 5) },
  });
  expect(claim).toMatch(/^INCOMPLETE .* did not recur on a new system/);
});

test('a system that keeps the state of the last one gets no verdict', async () => {
  const shared = cell.create();
  const { claim } = await check(folder, {
    ...cell,
    spec: 'Long.tla',
    create: () => shared,
    handlers: { Add: async (s) => set(s, Math.min(250, s.x + 1)) },
  });
  expect(claim).toMatch(/^(INCOMPLETE .* not deterministic|DIVERGENT .* initial state)/);
});

test('a system with a large memory is not blamed for the work on its key', async () => {
  const pages = new Uint8Array(2 ** 25);
  const { claim } = await check(folder, {
    spec: 'Stock.tla',
    create: () => ({ pages: pages.fill(2, 0, 1) }),
    key: ({ pages }) => ({ pages }),
    handlers: { Sell: ({ pages }) => void pages.fill(Math.max(0, Number(pages[0]) - 1), 0, 1) },
    read: ({ pages }) => ({ x: pages[0] }),
  });
  expect(claim).toMatch(/^TESTED .* a large typed array/);
});

test.each([1, 2, 3])(
  'finds a late result that frees a permit twice, with seed %i',
  async (seed) => {
    folder.write(
      module(
        'Permits',
        `CONSTANT Call
VARIABLES left, starts
Init == left = [c \\in Call |-> 0] /\\ starts = 0
Start(c) == /\\ left[c] = 0 /\\ starts' = starts + 1
            /\\ left' = IF Cardinality({d \\in Call : left[d] > 0}) < 3 THEN [left EXCEPT ![c] = 3] ELSE left
Finish(c) == left[c] > 0 /\\ left' = [left EXCEPT ![c] = 0] /\\ UNCHANGED starts
Tick == left' = [c \\in Call |-> IF left[c] > 0 THEN left[c] - 1 ELSE 0] /\\ UNCHANGED starts
Next == Tick \\/ \\E c \\in Call : Start(c) \\/ Finish(c)
Few == starts < 5`,
        'Call = {a, b, c, d}',
        'CONSTRAINT Few',
      ),
    );
    const permits = (freesTwice: boolean) => ({
      spec: 'Permits.tla',
      concurrency: 1,
      create: () => ({
        free: 3,
        starts: 0,
        left: { a: 0, b: 0, c: 0, d: 0 } as Record<string, number>,
        expired: new Set<string>(),
      }),
      handlers: {
        async Start(s: Permits, { c = '' }: Record<string, string>) {
          if (s.left[c] !== 0) return;
          s.starts++;
          if (s.free > 0) [s.free, s.left[c]] = [s.free - 1, 3];
        },
        Finish(s: Permits, { c = '' }: Record<string, string>) {
          if (s.left[c] !== 0 || (s.expired.delete(c) && freesTwice)) s.free++;
          s.left[c] = 0;
        },
        Tick(s: Permits) {
          for (const [c, left] of Object.entries(s.left)) {
            if (left > 0) s.left[c] = left - 1;
            if (left === 1 && s.expired.add(c)) s.free++;
          }
        },
      },
      read: ({ left, starts }: Permits) => ({ left, starts }),
    });
    type Permits = {
      free: number;
      starts: number;
      left: Record<string, number>;
      expired: Set<string>;
    };
    const search = { mode: 'exhaustive', maxStates: undefined, seed } as const;
    expect((await check(folder, permits(true), search)).verdict).toBe('divergent');
    expect((await check(folder, permits(false), search)).verdict).toBe('identical');
  },
);

test('a fault after 300 single calls is found without races', async () => {
  const { divergence } = await check<Cell & { calls: number }>(folder, {
    spec: 'Ring.tla',
    ...cell,
    create: () => ({ x: 0, calls: 0 }),
    concurrency: 1,
    handlers: {
      async Add(s) {
        await Promise.resolve();
        s.calls += 1;
        if (s.calls < 300) set(s, (s.x + 1) % 5);
      },
    },
  });
  expect(divergence?.message).toMatch(/^the specification takes Add/);
});
