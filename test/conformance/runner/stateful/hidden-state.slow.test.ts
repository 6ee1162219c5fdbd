import assert from 'node:assert';
import { expect, test } from 'vitest';
import type { World } from '../../../../conformance/runner/stateful/index.ts';
import { both, Counter, check, counter, module, project, step } from './support.ts';

const folder = project();
folder.write(
  module(
    'Quota',
    "VARIABLES used, full\nInit == used = 0 /\\ full = FALSE\nUse == ~full /\\ used' = used + 1 /\\ full' = (used' = 30)\nNext == Use",
  ),
);

test('a closure that counts to 30 passes, and one that counts to 31 fails, although `read` leaves out the count', async () => {
  const quota = (limit: number) => {
    const create = () => {
      let used = 0;
      return { use: () => used < limit && used++, isFull: () => used === limit };
    };
    return check(folder, {
      spec: 'Quota.tla',
      create,
      handlers: { Use: (q) => q.use() },
      read: (q) => ({ full: q.isFull() }),
      omit: ['used'],
    });
  };
  expect((await quota(30)).claim).toMatch(/^TESTED/);
  expect((await quota(31)).divergence?.path).toHaveLength(29);
});

let ids = 0;

test.each<[string, () => object, number?]>([
  ['a function', () => ({ log() {} })],
  ['a function and a new id', () => ({ log() {}, id: ids++ })],
  ['a new id, with `variants`', () => ({ id: ids++ }), 2],
])(
  'an object with a growing counter is tested, and a bug after 20 calls is found (it also has %s)',
  async (_, more, variants) => {
    const wornAfter = (limit: number) =>
      check<Counter & { calls: number }>(folder, {
        ...counter,
        variants,
        create: () => Object.assign(new Counter(), { calls: 0 }, more()),
        handlers: both<Counter & { calls: number }>((c, a) => c.calls++ < limit && step(c, a)),
      });
    expect((await wornAfter(Infinity)).claim).toMatch(
      /^TESTED .* for each state of the specification/,
    );
    expect((await wornAfter(20)).divergence?.path).toHaveLength(20);
  },
);

declare global {
  var hits: number | undefined;
}

let total = 0;
const count = () => total++;
const countGlobally = () => {
  globalThis.hits = (globalThis.hits ?? 0) + 1;
};
const uses = new WeakMap<object, number>();
const touch = (x: object) => uses.set(x, (uses.get(x) ?? 0) + 1);

class WithStatic extends Counter {
  static resets = 0;

  override reset() {
    WithStatic.resets += 1;
    super.reset();
  }
}

function calling(hook: (c: Counter) => unknown): Counter {
  return new (class extends Counter {
    override add() {
      if (this.x === 2) hook(this);
      super.add();
    }
  })();
}

function withClosure(): Counter {
  let calls = 0;
  return Object.assign(
    calling((c) => Reflect.get(c, 'count')()),
    { count: () => calls++ },
  );
}

function* numbers() {
  for (let n = 0; ; n++) yield n;
}

function bump(this: { n: number }) {
  this.n += 1;
}

function holding<T>(field: string, part: T, use: (part: T) => unknown): Counter {
  return Object.assign(
    calling((c) => use(Reflect.get(c, field))),
    { [field]: part },
  );
}

class WithWeakMap extends Counter {
  readonly visits = new WeakMap<object, number>();

  override reset() {
    this.visits.set(this, (this.visits.get(this) ?? 0) + 1);
    super.reset();
  }
}

test.each<[string, () => Counter]>([
  ['total', () => calling(count)],
  ['uses', () => calling(touch)],
  ['resets', () => new WithStatic()],
  ['calls', withClosure],
  ['visits', () => new WithWeakMap()],
  ['ids', () => holding('ids', numbers(), (own) => own.next())],
  ['stats', () => holding('stats', new Proxy({ n: 0 }, {}), (stats) => stats.n++)],
  ['n', () => holding('bump', bump.bind({ n: 0 }), (own) => own())],
  ['hits', () => calling(countGlobally)],
])('the variable %s, which changes unseen, is a gap until it is accepted', async (name, create) => {
  expect((await check(folder, { ...counter, create })).gaps).toEqual([`hidden ${name}`]);
  const accepted = await check(folder, { ...counter, create, accept: { hidden: [name] } });
  expect(accepted.claim).toMatch(/^TESTED/);
});

test('an accepted variable does not hide another one, and neither does `variants`', async () => {
  const create = () => calling((c) => [count(), touch(c)]);
  const options = { ...counter, create, variants: 2, accept: { hidden: ['total'] } };
  expect((await check(folder, options)).claim).toMatch(
    /^INCOMPLETE Not checked: the states that differ only in the variable uses,/,
  );
});

test('a key that covers the variable closes the gap, and finds the bug behind it', async () => {
  let resets = 0;
  const worn = {
    ...counter,
    create: () => {
      resets = 0;
      return new Counter();
    },
    handlers: {
      ...counter.handlers,
      Reset: (c: Counter) => c.x === 3 && ++resets < 20 && c.reset(),
    },
  };
  expect((await check(folder, worn)).gaps).toEqual(['hidden resets']);
  expect((await check(folder, { ...worn, key: () => [resets] })).verdict).toBe('divergent');
});

const cache = new Map<number, number>();

test.each<[string, (world: World) => Counter]>([
  ['a function without state', () => Object.assign(new Counter(), { log() {} })],
  [
    'a closure over what `read` returns',
    () => {
      let x = 0;
      return {
        get x() {
          return x;
        },
        add: () => x < 3 && x++,
        reset() {
          if (x === 3) x = 0;
        },
      };
    },
  ],
  [
    'a closure over what only `create` changes',
    () => {
      const id = ids++;
      return Object.assign(new Counter(), { id: () => id });
    },
  ],
  [
    'a cache that is full',
    () =>
      Object.assign(
        calling((c) => cache.set(c.x, c.x)),
        { log() {} },
      ),
  ],
  [
    'functions of the world and the clock',
    ({ choose, send, now }) =>
      Object.assign(
        calling(() => choose([1, 2])),
        { choose, send, now, later: setTimeout, time: Date.now, random: Math.random },
      ),
  ],
])('%s is no gap', async (_, make) => {
  const { claim } = await check<Counter>(folder, { ...counter, create: (_, world) => make(world) });
  expect(claim).toMatch(/^TESTED/);
});

test("code that only reads outer variables and calls Node's assert is checked exhaustively", async () => {
  const { claim } = await check(folder, {
    ...counter,
    create: () => calling(() => assert(total >= 0)),
  });
  expect(claim).toMatch(/^IDENTICAL Checked every/);
});
