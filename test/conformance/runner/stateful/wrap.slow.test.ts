/** What `world.wrap` holds: the target's methods, and whatever they hand to the code. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { describe, expect, expectTypeOf, test } from 'vitest';
import type { World } from '../../../../conformance/runner/stateful/index.ts';
import { check, module, project } from './support.ts';

const folder = project();
folder.write({
  ...module('Stock', "VARIABLE x\nInit == x = 2\nSell == x > 0 /\\ x' = x - 1\nNext == Sell"),
  ...module(
    'Transfer',
    "VARIABLES a, b\nInit == a = 1 /\\ b = 0\nSend == a = 1 /\\ \\E n \\in 0..1 : a' = 1 - n /\\ b' = n\nNext == Send",
  ),
});

class Client {
  readonly #row: { x: number };

  constructor(row: { x: number }) {
    this.#row = row;
  }

  get(): Promise<number> {
    return Promise.resolve(this.#row.x);
  }

  async set(x: number): Promise<void> {
    this.#row.x = x;
  }

  async decrement(): Promise<void> {
    this.#row.x = Math.max(0, this.#row.x - 1);
  }

  isOpen(): boolean {
    return true;
  }
}

type Use = (client: Pick<Client, 'get' | 'set' | 'decrement'>) => Promise<void>;
const atomic: Use = (client) => client.decrement();
const racy: Use = async (client) => client.set(Math.max(0, (await client.get()) - 1));

/** `make` returns the function that sells. */
function selling(make: (client: Client, world: World) => (() => unknown) | Promise<() => unknown>) {
  async function create(_: unknown, world: World) {
    const row = { x: 2 };
    return { row, sell: await make(new Client(row), world) };
  }
  return check(folder, {
    spec: 'Stock.tla',
    create,
    handlers: { Sell: ({ sell }) => sell() },
    read: ({ row }) => row,
  });
}

/** Each way begins with a held call, so that two calls in one tick do not show the race. */
const WAYS: Record<string, (client: Client, world: World, use: Use) => () => unknown> = {
  'the result of a call'(client, { wrap }, use) {
    const pool = wrap('pool', { connect: async () => client });
    return async () => use(await pool.connect());
  },
  'a field of a result'(client, { wrap }, use) {
    const pool = wrap('pool', { connect: async () => [{ client }] as const });
    return async () => use((await pool.connect())[0].client);
  },
  'a frozen result'(client, { wrap }, use) {
    const frozen = Object.freeze({
      get: () => client.get(),
      set: (x: number) => client.set(x),
      decrement: () => client.decrement(),
    });
    const pool = wrap('pool', { connect: async () => frozen });
    return async () => use(await pool.connect());
  },
  'the argument of a callback'(client, { wrap }, use) {
    const db = wrap('db', { session: (work: Use) => work(client) });
    return () => db.session(use);
  },
  'a synchronous method of a result'(client, { wrap }, use) {
    const pool = wrap('pool', { connect: async () => ({ table: () => client }) });
    return async () => use((await pool.connect()).table());
  },
  'a result that is not awaited'(client, { wrap }, use) {
    const real = { ping() {}, table: () => client };
    const db: typeof real = wrap('db', real);
    return async () => {
      await db.ping();
      await use(db.table());
    };
  },
  'an item of a map in the target'(client, { wrap }, use) {
    const db = wrap('db', { ping() {}, shards: new Map([['a', client]]) });
    return async () => {
      await db.ping();
      for (const shard of db.shards.values()) await use(shard);
    };
  },
  'an item of a generator'(client, { wrap }, use) {
    const real = {
      ping() {},
      async *scan() {
        yield client;
      },
    };
    const db: typeof real = wrap('db', real);
    return async () => {
      await db.ping();
      for await (const one of db.scan()) await use(one);
    };
  },
  'a proxy'(client, { wrap }, use) {
    const proxy = new Proxy(
      {},
      { get: (_, name) => Reflect.get(client, name)?.bind(client) },
    ) as Client;
    const pool = wrap('pool', { connect: async () => proxy });
    return async () => use(await pool.connect());
  },
  'a function that returns lazy promises'(client, { wrap }, use) {
    class Lazy<T> extends Promise<T> {
      run = (): Promise<T> => Promise.reject(new Error('not set'));
      override then<A, B>(...ends: Parameters<Promise<T>['then']>): Promise<A | B> {
        return this.run().then(...ends) as Promise<A | B>;
      }
    }
    const sql = <T>(run: () => Promise<T>): Promise<T> =>
      Object.assign(new Lazy<T>(() => {}), { run });
    const db = wrap('db', { begin: (work: (given: typeof sql) => Promise<void>) => work(sql) });
    return () =>
      db.begin((given) =>
        use({
          get: () => given(() => client.get()),
          set: (x) => given(() => client.set(x)),
          decrement: () => given(() => client.decrement()),
        }),
      );
  },
  'a query builder'(client, { wrap }, use) {
    const query = <T>(run: () => Promise<T>) => {
      const builder = { where: () => builder, then: (end: (x: T) => void) => void run().then(end) };
      return builder;
    };
    const real = { ping() {}, query };
    const db: typeof real = wrap('db', real);
    const built: Parameters<Use>[0] = {
      get: async () => await db.query(() => client.get()).where(),
      set: async (x) => await db.query(() => client.set(x)).where(),
      decrement: async () => await db.query(() => client.decrement()).where(),
    };
    return async () => {
      await db.ping();
      await use(built);
    };
  },
};

test.each(Object.entries(WAYS))('a client is wrapped if it comes as %s', async (_, way) => {
  const sell = (use: Use) => selling((client, world) => way(client, world, use));
  expect((await sell(racy)).divergence?.message).toContain('no serial order gives');
  expect((await sell(atomic)).claim).toMatch(/^TESTED/);
});

test('a handed object keeps its identity and its synchronous methods, and is restored', async () => {
  const clients: Client[] = [];
  const { claim } = await selling((client, { wrap }) => {
    const pool = wrap('pool', { connect: async () => client });
    clients.push(client);
    return async () => {
      const given = await pool.connect();
      if (given === client && given.isOpen() === true) await given.decrement();
    };
  });
  expect(claim).toMatch(/^TESTED .* other calls right before pool.connect\(\).isOpen/);
  expect(clients.flatMap((client) => Object.getOwnPropertyNames(client))).toEqual([]);
});

test('a report points to the option for a synchronous method whose result is only tested', async () => {
  const guarded = (sync: string[]) =>
    selling((client, { wrap }) => {
      const real = { isClosed: () => false, decrement: () => client.decrement() };
      const db: typeof real = wrap('db', real, { sync });
      return () => db.isClosed() || db.decrement();
    });
  const direct = await selling((client, { wrap }) => {
    const db = wrap('db', { isClosed: () => false, decrement: () => client.decrement() });
    return async () => void (db.isClosed() || (await db.decrement()));
  });
  expect(direct.details).toMatch(/never awaits db.isClosed.*option `sync`/s);
  expect((await guarded(['isClosed'])).claim).toMatch(/^TESTED/);
});

test('the calls of an ordered target keep their order, and still race', async () => {
  const pipelined = (ordered: boolean) =>
    selling((client, { wrap }) => {
      const db = wrap('db', { set: (x: number) => client.set(x) }, { ordered });
      let left = 2;
      return () => Promise.all([db.set(9), db.set(Math.max(0, --left))]);
    });
  expect([(await pipelined(true)).verdict, (await pipelined(false)).verdict]).toEqual([
    'identical',
    'divergent',
  ]);
  const lost = await selling((client, { wrap }) => {
    const db = wrap('db', client, { ordered: true });
    return () => racy(db);
  });
  expect(lost.verdict).toBe('divergent');
});

test('a handle of an ordered target does not overtake its earlier calls', async () => {
  const { claim } = await selling((client, { wrap }) => {
    const real = {
      set: (x: number) => client.set(x),
      batch: () => ({ exec: () => client.decrement() }),
    };
    const db: typeof real = wrap('db', real, { ordered: true });
    let left = 2;
    return () => Promise.all([db.set(Math.max(0, left--)), db.batch().exec()]);
  });
  expect(claim).toMatch(/^TESTED/);
});

test('a held call keeps the async context of its caller', async () => {
  const current = new AsyncLocalStorage<Client>();
  const { claim } = await selling((client, { wrap }) => {
    const db = wrap('db', { decrement: () => current.getStore()?.decrement() });
    return () => current.run(client, () => db.decrement());
  });
  expect(claim).toMatch(/^TESTED/);
});

test('a missing await for a handed object is found, or named if its method is not declared async', async () => {
  const saving = (isDeclared: boolean) =>
    selling((client, { wrap }) => {
      let left = 2;
      const entity = (x: number) => ({
        save: isDeclared ? async () => client.set(x) : () => client.set(x),
      });
      const db = wrap('db', { load: async () => entity(Math.max(0, --left)) });
      let last = Promise.resolve();
      return () => {
        last = last.then(async () => void (await db.load()).save());
        return last;
      };
    });
  expect((await saving(true)).verdict).toBe('divergent');
  expect((await saving(false)).claim).toContain(
    'a delay of db.load().save, which the code does not await',
  );
});

test('a missing await that only the order of one object makes harmless is named', async () => {
  const { claim } = await selling((client, { wrap }) => {
    const shard = { decrement: async () => client.decrement() };
    const db = wrap('db', { connect: async () => shard });
    return async () => void (await db.connect()).decrement();
  });
  expect(claim).toContain('later calls of the same object overtaking db.connect().decrement');
});

test('a synchronous fake does not hide a missing await', async () => {
  const { verdict } = await selling((client, { wrap }) => {
    const real = { row: () => ({ isListed: true }), decrement: () => client.decrement() };
    const db: typeof real = wrap('db', real);
    return async () => void (db.row().isListed && (await db.decrement()));
  });
  expect(verdict).toBe('divergent');
});

test('a wrapped client keeps its class, its overloads and its type parameters', () => {
  interface Db {
    query<Row>(text: string): Promise<Row[]>;
    count(): number;
  }
  const types = ({ wrap }: World, db: Db, client: Client) => {
    expectTypeOf(wrap('client', client)).toExtend<Client>();
    expectTypeOf(wrap('db', db).query<string>('')).toEqualTypeOf<Promise<string[]>>();
    expectTypeOf(wrap('db', db).count()).toEqualTypeOf<Promise<number>>();
  };
  expect(types).toBeTypeOf('function');
});

describe('failures of wrapped calls', () => {
  const transfer = (mayFail: boolean, rollsBack: boolean) =>
    check(folder, {
      spec: 'Transfer.tla',
      create(_, { wrap, choose }) {
        const row = { a: 1, b: 0 };
        const db = wrap('db', {
          debit: () => row.a > 0 && row.a-- > 0,
          undo: () => void row.a++,
          credit() {
            if (mayFail && choose([false, true])) throw new Error('down');
            row.b += 1;
          },
        });
        return { row, db };
      },
      neverOverlap: [['Send', 'Send']],
      handlers: {
        Send: async ({ db }) =>
          void ((await db.debit()) && (await db.credit().catch(() => rollsBack && db.undo()))),
      },
      read: ({ row }) => row,
    });

  test('are named as not tried, unless one has failed', async () => {
    expect((await transfer(false, false)).claim).toMatch(/Not tried: .*failures of wrapped calls/);
    expect((await transfer(true, true)).claim).toMatch(/^TESTED (?!.*failures of wrapped calls)/);
  });

  test('show a missing rollback', async () => {
    expect((await transfer(true, false)).verdict).toBe('divergent');
  });
});

test('a server may wait for a wrapped call while its client waits for the socket', async () => {
  const served = (use: Use) =>
    check(folder, {
      spec: 'Stock.tla',
      async create(_, { wrap }) {
        const row = { x: 2 };
        const store = wrap('store', new Client(row));
        const server = createServer((socket) => use(store).then(() => socket.end()));
        await once(server.listen(0, '127.0.0.1'), 'listening');
        return { row, server, port: (server.address() as AddressInfo).port };
      },
      accept: { unawaited: ['sockets'] },
      handlers: { Sell: ({ port }) => once(connect(port, '127.0.0.1').resume(), 'close') },
      read: ({ row }) => row,
      teardown: ({ server }) => void server.close(),
    });
  expect((await served(racy)).divergence?.message).toContain('no serial order gives');
  expect((await served(atomic)).claim).toMatch(/^TESTED/);
});
