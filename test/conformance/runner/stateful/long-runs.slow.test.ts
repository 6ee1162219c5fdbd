/** The long runs that follow a search, and the search of code whose states do not end. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { moduleAddress } from '../../../../conformance/support/threads.ts';
import { realToolchain } from '../../engines/real.ts';
import { both, Counter, check, counter, module, project, step } from './support.ts';

const LIVE = JSON.stringify(
  moduleAddress(new URL('../../../../conformance/runner/stateful/index.ts', import.meta.url)),
);

const folder = project();
const SEATS = `CONSTANT Guest
VARIABLES seated, isOpen
Init == seated = {} /\\ isOpen = TRUE
Book(g) == isOpen /\\ g \\notin seated /\\ seated' = seated \\cup {g} /\\ UNCHANGED isOpen
Cancel(g) == isOpen /\\ g \\in seated /\\ seated' = seated \\ {g} /\\ UNCHANGED isOpen
Close == isOpen /\\ isOpen' = FALSE /\\ UNCHANGED seated
Next == Close \\/ \\E g \\in Guest : Book(g) \\/ Cancel(g)
Small == Cardinality(seated) < 3`;
const PICK = `VARIABLE x
Init == x = 0
Pick == x = 0 /\\ x' \\in {1, 2}
Drop == x # 0 /\\ x' = 0
Next == Pick \\/ Drop
NeverTwo == x # 2`;
folder.write({
  ...module('Seats', SEATS, 'Guest = {a, b, c}', 'CONSTRAINT Small'),
  ...module(
    'Slow',
    `${SEATS}\nFew == Cardinality(seated') < 3`,
    'Guest = {a, b, c}',
    'ACTION_CONSTRAINT Few',
  ),
  ...module('Free', PICK),
  ...module('Strict', PICK, '', 'INVARIANT NeverTwo'),
});

interface Seats {
  readonly seated: Set<string>;
  isOpen: boolean;
}

/** A number that the key of a system cannot see. */
interface Store {
  get(): number;
  set(value: number): void;
}

/** The cancellation with the number `lost` does nothing. */
function seats(store: Store, lost: number) {
  return {
    spec: 'Seats.tla',
    create(): Seats {
      store.set(0);
      return { seated: new Set(), isOpen: true };
    },
    handlers: {
      Book: (s: Seats, { g = '' }: Record<string, string>) => void (s.isOpen && s.seated.add(g)),
      Cancel(s: Seats, { g = '' }: Record<string, string>) {
        if (!s.isOpen || !s.seated.has(g)) return;
        store.set(store.get() + 1);
        if (store.get() !== lost) s.seated.delete(g);
      },
      Close: (s: Seats) => void Object.assign(s, { isOpen: false }),
    },
    read: (s: Seats) => s,
  };
}

const alias: object = globalThis;
const file = join(folder.path, 'count');
const STORES = {
  'an alias of globalThis': {
    get: () => Reflect.get(alias, 'cancels'),
    set: (value) => void Reflect.set(alias, 'cancels', value),
  },
  'the environment': {
    get: () => Number(process.env.CANCELS),
    set: (value) => void Object.assign(process.env, { CANCELS: value }),
  },
  'a file': {
    get: () => Number(readFileSync(file, 'utf8')),
    set: (value) => writeFileSync(file, String(value)),
  },
} satisfies Record<string, Store>;
const inGlobal = STORES['an alias of globalThis'];

/** The shortest path to a lost cancellation has a booking before each cancellation. */
function expectShortest(path: readonly (string | null)[] | undefined, lost: number): void {
  expect(path?.map((text) => text?.replace(/\(.*/, '')).toSorted()).toEqual([
    ...Array(lost).fill('Book'),
    ...Array(lost - 1).fill('Cancel'),
  ]);
}

describe('long runs', () => {
  test.each(Object.entries(STORES))(
    'a bug at the 30th cancellation is found and shrunk if its counter is in %s',
    async (_, store) => {
      const { divergence } = await check(folder, seats(store, 30));
      expect(divergence?.message).toMatch(/^the specification takes Cancel\(.\) here/);
      expectShortest(divergence?.path, 30);
    },
  );

  test.each([
    ['a key', { key: ({ seated, isOpen }: Seats) => [[...seated].sort(), isOpen] }],
    ['copy', { copy: (s: Seats) => structuredClone(s) }],
  ])('a binding with %s gets them too', async (_, more) => {
    const counts = new WeakMap<object, number>();
    const options = seats({ get: () => 0, set() {} }, -1);
    const Cancel = (s: Seats, action: Record<string, string>) => {
      counts.set(s, (counts.get(s) ?? 0) + 1);
      if (counts.get(s) !== 100) options.handlers.Cancel(s, action);
    };
    const handlers = { ...options.handlers, Cancel };
    expect((await check(folder, { ...options, ...more, handlers })).verdict).toBe('divergent');
  });

  test.each(['Seats.tla', 'Slow.tla'])(
    'correct code stays exhaustive, and no constraint or final state of %s ends a run early',
    async (spec) => {
      const counts = new Set<number>();
      const set = (value: number) => {
        inGlobal.set(value);
        counts.add(value);
      };
      const key = ({ seated, isOpen }: Seats) => [[...seated].sort(), isOpen];
      const { claim, result } = await check(folder, {
        ...seats({ ...inGlobal, set }, -1),
        spec,
        key,
      });
      expect(claim).toMatch(/^IDENTICAL .* 6 long runs, each on one system/);
      expect(result.live?.longRuns?.calls).toBeGreaterThanOrEqual(2000 - 6 * 4);
      expect(counts).toContain(200);
    },
  );

  test('each walk of 200 steps makes 200 calls on one system, although the key merges its states', async () => {
    const systems: { calls: number }[] = [];
    const create = () => {
      const system = Object.assign(new Counter(), { calls: 0 });
      systems.push(system);
      return system;
    };
    const handlers = both<ReturnType<typeof create>>((c, a) => [c.calls++, step(c, a)]);
    const options = { ...counter, create, handlers, key: ({ x }: Counter) => x };
    await check(folder, options, { mode: 'simulate', walks: 3, depth: 200, seed: 1 });
    expect(systems.filter(({ calls }) => calls === 200)).toHaveLength(3);
  });

  /** Picks 2 only after 40 earlier picks, which its key leaves out. */
  const latePicker = (spec: string) =>
    check(folder, {
      spec,
      create: () => ({ x: 0, picks: 0 }),
      handlers: {
        Pick: (s) => void (s.x === 0 && Object.assign(s, { x: s.picks++ < 40 ? 1 : 2 })),
        Drop: (s) => void Object.assign(s, { x: 0 }),
      },
      read: ({ x }) => ({ x }),
      key: ({ x }) => x,
    });

  test('an allowed step that only a long run takes shows that the key misses state', async () => {
    expect((await latePicker('Free.tla')).gaps).toEqual(['hidden key']);
  });

  test('an invariant is checked in a state that only a long run reaches', async () => {
    expect((await latePicker('Strict.tla')).result.violation?.name).toBe('NeverTwo');
  });

  test('the trace of a failure fails again in a replay', async () => {
    folder.write({
      'worn.mjs': `import { liveBinding } from ${LIVE};
export default liveBinding({
  spec: 'Counter.tla',
  create: () => ({ x: 0, refused: 0 }),
  handlers: {
    Add(s) { if (s.x < 3 && s.refused < 40) s.x += 1; },
    Reset(s) { if (s.x === 3) s.x = 0; else s.refused += 1; },
  },
  read: ({ x }) => ({ x }),
  key: ({ x }) => x,
});`,
    });
    const found = await folder.run(['conform', './worn.mjs', '--trace-out', 'worn.itf.json']);
    expect(found).toMatchObject({ code: 20 });
    const again = await folder.run(['replay', './worn.mjs', 'worn.itf.json']);
    expect(again).toMatchObject({ code: 20 });
  });

  test('a Python adapter fails at the 30th reset, which a global of its module counts', async (ctx) => {
    realToolchain(ctx, 'python');
    await folder.run(['init', '--language', 'python']);
    folder.write({
      'worn.py': `import sys
from lockstep import Adapter, deep_key

def create(constants, world):
    global resets
    resets = 0
    return {"x": 0}

def act(system, action, world):
    global resets
    if action["type"] == "Add":
        system["x"] = min(3, system["x"] + 1)
    elif system["x"] == 3:
        resets += 1
        system["x"] = int(resets == int(sys.argv[1]))

Adapter(create=create, act=act, read=lambda system: system, key=deep_key()).serve()
`,
    });
    const run = (limit: string) =>
      check(folder, { spec: 'Counter.tla', command: ['python3', '-B', 'worn.py', limit] });
    expect((await run('0')).claim).toMatch(/^IDENTICAL .* with 2,000 calls in all/);
    const { divergence, paths } = await run('30');
    expect(divergence?.path).toHaveLength(119);
    expect(paths?.[0].steps).toHaveLength(120);
  });

  test('an adapter that keeps no system gets one run, and may have a counter in its key', async () => {
    folder.write({
      'plain.cjs': `const [, , limit, counts] = process.argv;
const act = ({ x, calls }, { type }) =>
  ({ x: calls === Number(limit) ? 9 : type === 'Add' ? Math.min(3, x + 1) : x % 3, calls: calls + 1 });
const see = (path) => {
  const { x, calls } = path.reduce(act, { x: 0, calls: 0 });
  return { variables: { x }, key: counts ? String(calls) : '' };
};
require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
  const { constants, path, next } = JSON.parse(line);
  const reply = constants ? {} : { state: see(path), next: next.map((a) => see([...path, a])) };
  console.log(JSON.stringify({ lockstep: 1, ...reply }));
});`,
    });
    const run = (...words: string[]) =>
      check(folder, { spec: 'Counter.tla', command: [process.execPath, 'plain.cjs', ...words] });
    expect((await run('-1')).claim).toMatch(/^IDENTICAL .* 1 long run, .* 200 calls/);
    expect((await run('-1', 'counts')).claim).toMatch(/^TESTED .* states do not end/);
    expect((await run('60')).divergence?.path).toHaveLength(60);
  });
});

describe('states that do not end', () => {
  type Counting = Counter & { adds: number; resets: number };
  const counting = (next: (count: number) => number, lost = Infinity) => ({
    ...counter,
    create: (): Counting => Object.assign(new Counter(), { adds: 0, resets: 0 }),
    handlers: {
      Add(c: Counting) {
        c.adds = next(c.adds);
        c.add();
      },
      Reset(c: Counting) {
        c.resets = next(c.resets);
        if (c.resets < lost) c.reset();
      },
    },
  });

  test('code with two counters is tested after a few states, and the verdict names a counter', async () => {
    const { claim, result } = await check(
      folder,
      counting((n) => n + 1),
    );
    expect(claim).toMatch(/^TESTED .* do not end \(they differ in the field (adds|resets)\)/);
    expect(result.states).toBeLessThan(100);
  });

  test('a bug at the 100th count is found without a key', async () => {
    const { divergence } = await check(
      folder,
      counting((n) => n + 1, 100),
    );
    expect(divergence?.path.filter((text) => text === 'Reset')).toHaveLength(99);
  });

  test('counters that wrap around are checked exhaustively', async () => {
    const { result } = await check(
      folder,
      counting((n) => (n + 1) % 7),
    );
    expect(result).toMatchObject({ complete: true, states: 4 * 7 * 7 });
  });

  test('a counter that `actions` bounds is checked exhaustively', async () => {
    const actions = ({ x, adds }: Counting) => [
      ...(x < 3 || adds % 20 > 0 ? [{ type: 'Add' }] : []),
      ...(x === 3 ? [{ type: 'Reset' }] : []),
    ];
    const { handlers, ...options } = counting((n) => n + 1);
    const Add = (c: Counting) => (c.x < 3 ? c.add() : handlers.Add(c));
    const Reset = (c: Counting) => void Object.assign(c, { x: 0, adds: 1 });
    const { result } = await check(folder, { ...options, handlers: { Add, Reset }, actions });
    expect(result.complete).toBe(true);
  });
});
