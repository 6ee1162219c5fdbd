import { describe, expect, test } from 'vitest';
import { liveBinding } from '../../../../conformance/runner/stateful/index.ts';
import { expectLockstep } from '../../../../conformance/workflows/vitest/index.ts';
import { both, Counter, check, counter, project, step } from './support.ts';

const folder = project();

describe('a class with state', () => {
  test('a class that matches its specification is reported as exhaustively checked, with the list of compared variables', async () => {
    const { claim, result } = await check(folder, counter);
    expect(claim).toContain(
      'IDENTICAL Checked every state within these bounds: specification and code take the same steps. Model: Counter/default.',
    );
    expect(claim).toContain('Variables: x.');
    expect(result).toMatchObject({ complete: true, states: 4, transitions: 4 });
  });

  test('a missing guard is reported with its text and the source lines of specification and code', async () => {
    folder.write({ 'counter.ts': 'class Counter {\n  add() {}\n  async reset() {\n  }\n}' });
    const handlers = { ...counter.handlers, Reset: (c: Counter) => Object.assign(c, { x: 0 }) };
    const { details } = await check(folder, { ...counter, handlers, source: 'counter.ts' });
    expect(details).toContain('The code takes Reset here, the specification does not.');
    expect(details).toContain('A shortest path there, 1 step');
    expect(details).toMatch(
      /guard is false:\n {2}Counter.tla:6: x = 3\n {4}with x = 1\n\nspec: Counter.tla:6:1\ncode: counter.ts:3\n/,
    );
  });

  test('the conformance check reports code that refuses a step that the specification allows', async () => {
    const { divergence } = await check(folder, {
      ...counter,
      handlers: both((c, a) => c.x < 2 && step(c, a)),
    });
    expect(divergence).toMatchObject({
      message: 'the specification takes Add here, the code does not',
      path: ['Add', 'Add'],
    });
  });

  test("the conformance check fails if the code's list of available actions omits one that the specification enables", async () => {
    const { divergence } = await check(folder, { ...counter, actions: () => [{ type: 'Add' }] });
    expect(divergence?.message).toBe('the specification takes Reset here, the code does not');
  });

  test('an exception in an action is reported as a divergence', async () => {
    const Add = (c: Counter) => {
      if (c.x === 1) throw new Error('full');
      c.add();
    };
    const { divergence } = await check(folder, {
      ...counter,
      handlers: { ...counter.handlers, Add },
    });
    expect(divergence).toMatchObject({
      message: 'the code raised an error in Add: full',
      path: ['Add'],
    });
  });

  test.each([
    [1.5, '1.5'],
    [undefined, 'null'],
    ['0', '"0"'],
    [2 ** 40, '1099511627776'],
  ])(
    'a divergence is reported if the code starts with the value %s where the specification starts with 0',
    async (x, shown) => {
      const { details } = await check(folder, { ...counter, read: () => ({ x }) });
      expect(details).toContain('The code has an initial state that the specification lacks');
      expect(details).toContain(shown);
    },
  );

  test("expectLockstep awaits a binding's async functions", async () => {
    const binding = liveBinding({
      spec: 'Counter.tla',
      create: async () => new Counter(),
      handlers: { Add: async (c) => c.add(), Reset: async (c) => c.reset() },
      read: async ({ x }) => ({ x }),
    });
    await expect(
      expectLockstep(binding, { root: folder.path, coverage: 'guards' }),
    ).resolves.toMatchObject({ states: 4 });
    await expect(
      expectLockstep(binding, { root: folder.path, walks: 2, depth: 9 }),
    ).resolves.toMatchObject({ states: 4 });
  });

  test('an action that exceeds the timeout is reported as a divergence', async () => {
    const { divergence } = await check(folder, {
      ...counter,
      timeout: 0.02,
      copy: (c) => Object.assign(new Counter(), c),
      handlers: both(() => new Promise(() => {})),
    });
    expect(divergence?.message).toContain(
      "the handler did not return within the binding's `timeout` of 0.02 s",
    );
  });

  test('a CONSTRAINT limits the states in which an object is compared with its specification', async () => {
    const { result } = await check(folder, {
      ...counter,
      spec: 'Bounded.tla',
      handlers: { Add: (c) => c.x++ },
    });
    expect(result).toMatchObject({ complete: true, states: 5 });
  });
});

describe('hidden state', () => {
  class Backup {
    data = new Set<string>();
    copy = new Set<string>();
  }
  const backup = (save: (data: Set<string>) => Set<string>) => ({
    spec: 'Backup.tla',
    create: () => new Backup(),
    handlers: {
      Save: (b: Backup) => Object.assign(b, { copy: save(b.data) }),
      Add: (b: Backup, { x = '' }: Record<string, string>) => b.data.add(x),
    },
    read: ({ data, copy }: Backup) => ({ data, copy }),
  });

  test('the conformance check finds an aliasing bug where two fields share a set, and passes once the set is copied', async () => {
    const shared = await check(
      folder,
      backup((data) => data),
    );
    expect(shared.divergence).toMatchObject({
      path: ['Save'],
      step: 'Add(a)',
      message: 'Add(a) leads to different states',
    });
    const copied = await check(
      folder,
      backup((data) => new Set(data)),
    );
    expect(copied.claim).toContain('Checked every');
  });

  /** Fails after two refused resets. */
  function forgetful() {
    let refused = 0;
    const c = new Counter();
    return {
      c,
      take(type: string) {
        if (type === 'Reset' && c.x < 3) refused += 1;
        else if (refused < 2) step(c, { type });
      },
    };
  }
  const closure = {
    spec: 'Counter.tla',
    create: forgetful,
    handlers: both((s: ReturnType<typeof forgetful>, { type }) => s.take(type)),
    read: (s: ReturnType<typeof forgetful>) => ({ x: s.c.x }),
  };

  test.each([
    ['the default key', {}],
    ['a key that omits that state', { key: () => 'same' }],
  ])(
    "the conformance check finds a bug that depends on a closure variable, which the state's fingerprint does not cover (using %s)",
    async (_, more) => {
      const { divergence, details } = await check(folder, { ...closure, ...more });
      expect(divergence).toMatchObject({
        path: ['Reset', 'Reset'],
        message: 'the specification takes Add here, the code does not',
      });
      expect(details).toContain('The path there');
    },
  );

  test('an object that stores a function in a field is "tested", not "exhaustive", unless the user fingerprints its state', async () => {
    const create = () => Object.assign(new Counter(), { log: () => {} });
    const { claim, result } = await check(folder, { ...counter, create });
    expect(claim).toMatch(/^TESTED .* the field log is a function/);
    expect(claim).not.toContain('Checked every');
    expect(result.complete).toBe(false);
    expect((await check(folder, { ...counter, create, key: (c) => c.x })).claim).toContain(
      'Checked every',
    );
  });

  test("it is a gap if the user's key is equal for two states that behave differently", async () => {
    const picker = () => ({ x: 0, next: 1 });
    folder.write({
      'Free.tla':
        "---- MODULE Free ----\nVARIABLE x\nInit == x = 0\nPick == x = 0 /\\ x' \\in {1, 2}\nDrop == x' = 0\nNext == Pick \\/ Drop\n====",
      'Free.cfg': 'INIT Init NEXT Next',
    });
    const options: Parameters<typeof check<ReturnType<typeof picker>>>[1] = {
      spec: 'Free.tla',
      create: picker,
      handlers: {
        Pick: (s) => Object.assign(s, s.x === 0 ? { x: s.next } : { next: 2 }),
        Drop: (s) => Object.assign(s, { x: 0 }),
      },
      read: ({ x }) => ({ x }),
      key: () => '',
    };
    expect((await check(folder, options)).gaps).toEqual(['hidden key']);
    const { claim } = await check(folder, { ...options, accept: { hidden: ['key'] } });
    expect(claim).toMatch(/^TESTED .* the key does not identify the whole state/);
  });

  test('if the specification counts up for ever, the check stops as inconclusive and suggests a CONSTRAINT', async () => {
    const { claim } = await check(folder, {
      ...counter,
      spec: 'Endless.tla',
      handlers: { Add: (c) => c.x++ },
    });
    expect(claim).toMatch(/^INCOMPLETE .* more than 1000 steps. Bound the model with a CONSTRAINT/);
  });

  test('if each new instance of the class under test gets a different id, it is only tested, and the verdict names the field id', async () => {
    let made = 0;
    const { claim } = await check(folder, {
      ...counter,
      create: () => Object.assign(new Counter(), { id: made++ }),
    });
    expect(claim).toMatch(/^TESTED .* states do not end \(they differ in the field id\)/);
  });

  test("the check throws if the user's function for cloning the object under test makes a shallow copy, or one that differs from the original", async () => {
    const created = async (more: object) => {
      let count = 0;
      const create = () => {
        count += 1;
        return new Counter();
      };
      const { result } = await check(folder, { ...counter, create, ...more });
      expect(result).toMatchObject({ complete: true, states: 4 });
      return count;
    };
    expect(await created({ copy: (c: Counter) => Object.assign(new Counter(), c) })).toBeLessThan(
      await created({}),
    );
    const aliasing = backup((data) => data);
    const rebuilt = (b: Backup) =>
      Object.assign(new Backup(), { data: new Set(b.data), copy: new Set(b.copy) });
    await expect(check(folder, { ...aliasing, copy: rebuilt })).rejects.toThrow(
      '`copy` is not faithful: the copy differs in the field copy',
    );
    await expect(
      check(folder, { ...aliasing, copy: (b) => Object.assign(new Backup(), b) }),
    ).rejects.toThrow('`copy` is too shallow');
  });
});

describe("the specification's choices", () => {
  const picker = (
    pick: (options: number[], choose: (options: number[]) => number) => number,
    limit = 2,
  ) =>
    check(folder, {
      spec: 'Pick.tla',
      omit: ['picks'],
      create: () => ({ x: 0, n: 0 }),
      handlers: {
        Pick(s, _, world) {
          if (s.n < limit && s.x === 0)
            Object.assign(s, { x: pick([1, 2, 3], world.choose), n: s.n + 1 });
        },
        Drop(s) {
          if (s.n < limit) s.x = 0;
        },
      },
      read: ({ x }) => ({ x }),
    });

  test('if the specification may pick x = 2 but the code always picks 1, the check passes and lists x = 2 as never chosen', async () => {
    const { claim } = await picker(() => 1);
    expect(claim).toMatch(/^REFINES Checked every .* the code takes exactly the enabled actions/);
    expect(claim).toContain('Not compared: picks, which `read` leaves out.');
    expect(claim).toContain(
      'Never taken: 1 result of Init, such as Init with x = 9; 4 results of Pick, such as Pick with x = 2.',
    );
  });

  test('if the code asks the checker to choose among several values, a bug that only one choice triggers is found', async () => {
    expect(
      (await picker((options, choose) => choose(options))).result.choices?.map(
        ({ action }) => action,
      ),
    ).toEqual(['Init']);
    const { divergence } = await picker((options, choose) => choose(options) + choose([0, 1]));
    expect(divergence?.differences).toMatchObject([{ path: 'x', code: '4' }]);
  });

  test("code that ignores a guard fails the check even if the guard's variable exists only in the specification", async () => {
    const { divergence } = await picker(() => 1, 3);
    expect(divergence).toMatchObject({
      path: ['Pick', 'Drop', 'Pick'],
      guards: ['Pick.tla:6: picks < 2'],
    });
  });

  test('the check throws if Init allows several values of x and the binding does not read x from the code', async () => {
    await expect(
      check(folder, {
        ...counter,
        spec: 'Pick.tla',
        handlers: { Pick() {}, Drop() {} },
        read: () => ({ picks: 0 }),
        omit: ['x'],
      }),
    ).rejects.toThrow('After Init, the specification allows several values of x');
  });
});

test.each<[object, string]>([
  [
    { spec: 'Pick.tla', handlers: { Pick() {}, Drop() {} } },
    "`read` leaves out picks, which `omit` does not list. If that is intended, add this to the binding:\n  omit: ['picks'],",
  ],
  [{ omit: ['y'] }, '`omit` lists y, which is not a variable of the specification'],
  [
    { read: () => ({ y: 0 }) },
    '`read` returns y, which is not a variable of the specification; there is x',
  ],
  [{ read: () => ({}) }, '`read` must return at least one of the variables x'],
  [{ read: () => 0 }, 'The result of `read` must be an object'],
  [
    { read: (c: Counter) => (c.x === 0 ? { x: 0 } : {}) },
    '`read` must always return the same variables',
  ],
  [
    { reed: () => ({}), read: undefined },
    'reed is not a field of this binding; did you mean read?',
  ],
  [{ actions: () => ['Add'] }, 'The result of `actions` must be a list of objects with a type'],
  [{ deviations: ['Ad'] }, 'The deviation Ad is not an action of Next; did you mean Add?'],
  [{ lateTimers: 2, copy: () => 0 }, 'copy cannot be combined with lateTimers'],
  [
    {
      copy: (c: Counter) => Object.assign(new Counter(), c),
      handlers: both((_, __, world) => world.sleep(1)),
    },
    'world.sleep cannot be combined with `copy`',
  ],
])(
  'a mistake in a liveBinding() definition throws an error instead of reporting a divergence (case %#)',
  async (more, message) => {
    await expect(check(folder, { ...counter, ...more })).rejects.toThrow(message);
  },
);

test('steps that are reported without `refines` give an error that names only that cause', async () => {
  const handlers = both((_, __, world) => world.took());
  await expect(check(folder, { ...counter, handlers })).rejects.toThrow(
    /needs relation: 'refines' in the binding$/,
  );
});

test('conformance counts as tested, not exhaustive, if reading the variables of the object under test modifies that object', async () => {
  const { claim } = await check(folder, {
    ...counter,
    read: (c) => ({ x: Object.assign(c, { cached: c.x }).cached }),
  });
  expect(claim).toMatch(/^TESTED .* `read` changes the system/);
});

test('the conformance check fails if the code sometimes ignores an action that the specification enables', async () => {
  const { divergence } = await check(folder, {
    ...counter,
    handlers: both((c, a, world) => world.choose([true, false]) && step(c, a)),
  });
  expect(divergence).toMatchObject({
    path: [],
    step: 'Add',
    differences: [{ path: 'x', spec: '1', code: '0' }],
  });
});
