import assert from 'node:assert';
import { expect, test } from 'vitest';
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
    expect((await wornAfter(Infinity)).claim).toMatch(/^TESTED .* `variants`/);
    expect((await wornAfter(20)).divergence?.path).toHaveLength(20);
  },
);

let total = 0;
const count = () => total++;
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

test.each<[string, () => Counter]>([
  ['hook.total', () => calling(count)],
  ['hook.uses', () => calling(touch)],
  ['resets', () => new WithStatic()],
])(
  'code that changes state outside the system is tested and not proved (the state is %s)',
  async (name, create) => {
    const { claim } = await check(folder, { ...counter, create });
    expect(claim).toMatch(
      new RegExp(`^TESTED .* the actions change ${name}, which is outside the system`),
    );
  },
);

test("code that only reads outer variables and calls Node's assert is proved", async () => {
  const { claim } = await check(folder, {
    ...counter,
    create: () => calling(() => assert(total >= 0)),
  });
  expect(claim).toMatch(/^IDENTICAL Proved/);
});
