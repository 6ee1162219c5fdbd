/** Races, results, waiting calls and time in stateful bindings. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { limitTexts } from '../../../../conformance/runner/index.ts';
import type { World } from '../../../../conformance/runner/stateful/index.ts';
import { check, module, project } from './support.ts';

const folder = project();
folder.write({
  ...module(
    'Sum',
    "VARIABLE x\nInit == x = 0\nOne == x' = (x + 1) % 4\nTwo == x' = (x + 2) % 4\nNext == One \\/ Two",
  ),
  ...module('Flip', "VARIABLE x\nInit == x = 0\nFlip == x' = 1 - x\nNext == Flip"),
  ...module(
    'Lease',
    "VARIABLE x\nInit == x = 0\nGrant == x = 0 /\\ x' = 1\nTick == x' = 0\nNext == Grant \\/ Tick",
  ),
  ...module('Fill', "VARIABLE x\nInit == x = 0\nFill == x = 0 /\\ x' = 1\nNext == Fill"),
  ...module(
    'Many',
    "VARIABLE x\nInit == x = 0\nSet(n) == x' = n\nNext == \\E n \\in 0..24 : Set(n)",
  ),
  ...module(
    'Ticket',
    `VARIABLES sold, last
Init == sold = FALSE /\\ last = [reply |-> "none"]
Buy == sold' = TRUE /\\ last' = [reply |-> IF sold THEN "no" ELSE "yes"]
Next == Buy`,
  ),
  ...module(
    'Mutex',
    `CONSTANT Client
VARIABLES pc, line
Init == pc = [c \\in Client |-> "idle"] /\\ line = <<>>
Become(l) == line' = l /\\ pc' = [c \\in Client |-> IF \\A i \\in DOMAIN l : l[i] # c THEN "idle" ELSE IF l[1] = c THEN "resolved" ELSE "pending"]
Acquire(c) == pc[c] = "idle" /\\ Become(Append(line, c))
Release(c) == pc[c] = "resolved" /\\ Become(Tail(line))
Next == \\E c \\in Client : Acquire(c) \\/ Release(c)`,
    'Client = {a, b, c}',
  ),
});

type Cell = { x: number };
const cell = { create: (): Cell => ({ x: 0 }), read: ({ x }: Cell) => ({ x }) };
const sleep = (milliseconds: number) => new Promise((resolve) => setTimeout(resolve, milliseconds));
const PAUSES = {
  promise: () => undefined,
  nextTick: () => new Promise(process.nextTick),
  immediate: () => new Promise(setImmediate),
};

test('generated code fails exactly if Promise.all of two different calls loses an update', async () => {
  const pauses = fc.array(fc.constantFrom('promise', 'promise', 'immediate'), { maxLength: 2 });
  const program = fc.record({ before: pauses, between: pauses });
  const verdicts = new Set<string>();
  const property = fc.asyncProperty(program, program, async (first, second) => {
    const adding =
      (n: number, { before, between }: typeof first) =>
      async (s: Cell) => {
        for (const pause of before) await PAUSES[pause]();
        const { x } = s;
        for (const pause of between) await PAUSES[pause]();
        s.x = (x + n) % 4;
      };
    const One = adding(1, first);
    const Two = adding(2, second);
    const a = cell.create();
    const b = cell.create();
    await Promise.all([One(a), Two(a)]);
    await Promise.all([Two(b), One(b)]);
    const neverOverlap = [['One', 'One'] as const, ['Two', 'Two'] as const];
    const { verdict } = await check(folder, {
      ...cell,
      spec: 'Sum.tla',
      neverOverlap,
      handlers: { One, Two },
    });
    verdicts.add(verdict);
    expect(verdict).toBe(a.x === 3 && b.x === 3 ? 'identical' : 'divergent');
  });
  await fc.assert(property, { numRuns: 20, seed: 1 });
  expect(verdicts.size).toBe(2);
});

/** Checks a function that should flip a bit. */
function flipping(make: (s: Cell, world: World) => () => unknown, more: object = {}) {
  function create(_: unknown, world: World) {
    const s = cell.create();
    return Object.assign(s, { flip: make(s, world) });
  }
  return check(folder, {
    spec: 'Flip.tla',
    create,
    handlers: { Flip: (s) => s.flip() },
    read: (s) => cell.read(s),
    ...more,
  });
}

const WAITS: Record<string, (world: World) => () => unknown> = {
  ...Object.fromEntries(Object.entries(PAUSES).map(([name, pause]) => [name, () => pause])),
  'a timer': () => () => sleep(50),
  'a wrapped call': ({ wrap }) => wrap('io', () => {}),
  'a wrapped call with a timer inside': ({ wrap }) => wrap('io', () => sleep(5)),
};

test.each(Object.entries(WAITS))(
  'an update across %s is lost, unless a lock protects it',
  async (_, waitIn) => {
    const update = (isLocked: boolean, more?: object) =>
      flipping((s, world) => {
        const wait = waitIn(world);
        let isTaken = false;
        return async () => {
          for (let delay = 1; isLocked && isTaken; delay *= 2) await sleep(delay);
          isTaken = true;
          const { x } = s;
          await wait();
          s.x = 1 - x;
          isTaken = false;
        };
      }, more);
    expect((await update(false)).divergence?.message).toBe(
      'in a race, Flip and Flip leave a state that no serial order gives',
    );
    expect((await update(true)).claim).toMatch(
      /^TESTED .* races in 2 states, with 2 of 2 conflicting pairs/,
    );
    expect((await update(false, { concurrency: 1 })).claim).toMatch(
      /^TESTED .* Not tried: overlapping calls/,
    );
    expect((await update(false, { neverOverlap: [['Flip', 'Flip']] })).claim).toMatch(
      /^TESTED .* Not tried: Flip overlapping Flip/,
    );
  },
);

function guarded(s: Cell, whenBusy: () => unknown) {
  let isBusy = false;
  return async () => {
    if (isBusy) return whenBusy();
    isBusy = true;
    s.x = 1 - (await s.x);
    isBusy = false;
    return undefined;
  };
}

test('a call that is dropped in a race fails, unless the handler skips it', async () => {
  expect((await flipping((s) => guarded(s, () => {}))).details).toContain(
    'the state is as if Flip was lost',
  );
  expect((await flipping((s, world) => guarded(s, world.skip))).verdict).toBe('identical');
  expect((await flipping((_, world) => world.skip)).verdict).toBe('divergent');
});

test('a call that hangs fails, although the state is right', async () => {
  const hang = (s: Cell) => () =>
    new Promise(() => queueMicrotask(() => Object.assign(s, { x: 1 - s.x })));
  expect((await flipping(hang)).divergence?.message).toContain(
    'Flip does not return, and no later action ends its wait',
  );
  expect((await flipping((s) => guarded(s, hang(s)))).divergence?.message).toContain(
    'although it always does without a race',
  );
});

test('a timer that is left behind may not change the variables', async () => {
  const leaving = (effect: (s: Cell) => unknown) =>
    flipping((s) => () => {
      s.x = 1 - s.x;
      setTimeout(effect, 100, s);
    });
  expect((await leaving(() => {})).verdict).toBe('identical');
  expect((await leaving((s) => Object.assign(s, { x: 0 }))).details).toMatch(
    /change in the background.*Lockstep fired the timers/s,
  );
});

test('a bug behind a private field is found, although the key of async code leaves that field out', async () => {
  class Worn {
    x = 0;
    #uses = 0;

    async flip() {
      if (++this.#uses < 7) this.x = 1 - this.x;
    }
  }
  const { divergence } = await check(folder, {
    spec: 'Flip.tla',
    create: () => new Worn(),
    handlers: { Flip: (s) => s.flip() },
    read: (s) => cell.read(s),
  });
  expect(divergence?.path).toHaveLength(6);
});

test('the calls of a dropped system end, and so release a lock of their module', async () => {
  let tail: Promise<unknown> = Promise.resolve();
  const { verdict } = await flipping((s, { wrap }) => {
    const flip = wrap('flip', () => void Object.assign(s, { x: 1 - s.x }));
    return () => {
      tail = tail.then(() => flip());
      return tail;
    };
  });
  expect(verdict).toBe('identical');
});

test.each([undefined, 'virtual' as const])(
  "each overlapping call's own result must fit a serial order (clock: %s)",
  async (clock) => {
    const ticket = (isAtomic: boolean) => {
      function create(_: unknown, { wrap }: World) {
        const row = { sold: false };
        return {
          row,
          db: wrap('db', {
            get: () => row.sold,
            swap: () => [row.sold, Object.assign(row, { sold: true })][0],
          }),
        };
      }
      async function Buy({ db }: ReturnType<typeof create>) {
        const early = await db.get();
        const late = await db.swap();
        return (isAtomic ? late : early) ? 'no' : 'yes';
      }
      return check(folder, {
        spec: 'Ticket.tla',
        returns: { variable: 'last.reply', initial: 'none' },
        create,
        read: ({ row }) => row,
        handlers: { Buy },
        clock,
      });
    };
    expect((await ticket(true)).verdict).toBe('identical');
    expect((await ticket(false)).divergence?.message).toContain(
      'Buy returns "yes" and Buy returns "yes", which no serial order gives',
    );
  },
);

/** A mutex whose callers of one tick join the line together, in the order that `arrange` gives. */
function mutex(arrange: (batch: (() => void)[]) => (() => void)[]) {
  return check(folder, {
    spec: 'Mutex.tla',
    omit: ['line'],
    create: ({ Client = [] }, world) => ({
      calls: world.calls(Client),
      line: [] as (() => void)[],
      batch: [] as (() => void)[],
    }),
    handlers: {
      Acquire: ({ calls, line, batch }, { c = '' }) =>
        calls.start(c, () => {
          queueMicrotask(() => {
            line.push(...(line.length === 0 ? batch.splice(0) : arrange(batch.splice(0))));
            line[0]?.();
          });
          return new Promise((resolve) => batch.push(() => resolve(true)));
        }),
      Release: ({ calls, line }, { c = '' }) => void (calls.take(c) && line.shift() && line[0]?.()),
    },
    read: ({ calls }) => ({ pc: calls.status }),
  });
}

test('if `read` hides the order of a race, either order passes, and a caller that was dropped is still found', async () => {
  expect((await mutex((batch) => batch)).verdict).toBe('identical');
  expect((await mutex((batch) => batch.reverse())).verdict).toBe('identical');
  expect((await mutex((batch) => batch.slice(0, 1))).divergence?.message).toMatch(/^in a race/);
});

test('a tracked call may reject only if that status has a name', async () => {
  const rejecting = (names: object) =>
    flipping((s, world) => {
      const calls = world.calls(['a'], names);
      return () =>
        calls.start('a', () =>
          Promise.reject(new Error(`refused ${Object.assign(s, { x: 1 - s.x }).x}`)),
        );
    });
  expect((await rejecting({})).divergence?.message).toContain('refused 1');
  expect((await rejecting({ rejected: 'failed' })).verdict).toBe('identical');
  await expect(rejecting({ reject: 'failed' })).rejects.toThrow('world.calls has no status reject');
});

test('a lease that needs a punctual timer fails with lateTimers or a stall, and otherwise the pass names the gap', async () => {
  const lease = (tolerance: number, move: 'advance' | 'stall', lateTimers?: number) =>
    check(folder, {
      ...cell,
      spec: 'Lease.tla',
      lateTimers,
      handlers: {
        Grant(s) {
          const end = Date.now() + 100;
          if (s.x === 0)
            setTimeout(() => Date.now() - end <= tolerance && Object.assign(s, { x: 0 }), 100);
          s.x = 1;
        },
        Tick: (_s, _, world) => world[move](1000),
      },
    });
  expect((await lease(0, 'advance')).claim).toMatch(
    /^TESTED .* Not tried: other calls while the time moves in Tick; late timers/,
  );
  expect((await lease(49, 'advance', 50)).divergence?.step).toBe('Tick, with a timer 50 ms late');
  expect((await lease(50, 'advance', 50)).verdict).toBe('identical');
  expect([(await lease(899, 'stall')).verdict, (await lease(900, 'stall')).verdict]).toEqual([
    'divergent',
    'identical',
  ]);
});

test('the verdict says if the budget has left out races, and a limit on states replaces the budget', async () => {
  async function set(s: Cell, { n }: Record<string, string>) {
    s.x = Number(n);
  }
  const many = { ...cell, spec: 'Many.tla', handlers: { Set: set } };
  expect((await check(folder, many)).claim).toMatch(
    /with [\d,]+ of 15,600 conflicting pairs.*Not tried: some races, because/,
  );
  const { result } = await check(folder, many, { mode: 'exhaustive', maxStates: 1000 });
  // Two calls that both set the current value do not conflict.
  const pairs = 25 * (25 * 25 - 1);
  expect(result.live?.races).toMatchObject({ states: 25, conflicts: { tried: pairs, all: pairs } });
  expect(limitTexts(result.caveats, 'untried')).toEqual([]);
});

test('a callback of a wrapped function is not atomic, and a lock that polls with setImmediate protects it', async () => {
  const inCallback = (isLocked: boolean) =>
    flipping((s, { wrap }) => {
      const db = wrap('db', { connect: (work: () => unknown) => work(), get: () => s.x });
      let isTaken = false;
      return async () => {
        while (isLocked && isTaken) await PAUSES.immediate();
        isTaken = true;
        await db.connect(async () => void Object.assign(s, { x: 1 - (await db.get()) }));
        isTaken = false;
      };
    });
  expect([(await inCallback(false)).verdict, (await inCallback(true)).verdict]).toEqual([
    'divergent',
    'identical',
  ]);
});

test('a step that both calls of a race require must not be left enabled', async () => {
  const { divergence } = await check(folder, {
    spec: 'Fill.tla',
    relation: 'refines',
    create: () => ({ x: 0, callers: 0 }),
    handlers: {
      async Fill(s, _, world) {
        world.owes({ type: 'Fill' });
        world.took();
        s.callers += 1;
        await sleep(0);
        if (s.callers > 1) return;
        world.took({ type: 'Fill' });
        s.x = 1;
      },
    },
    read: ({ x }) => ({ x }),
  });
  expect(divergence?.message).toContain('in a race, the code must take Fill');
});

test('`create` and `teardown` may await timers', async () => {
  let open = 0;
  const { verdict } = await check<Cell>(folder, {
    spec: 'Flip.tla',
    create: () => sleep(5).then(() => ({ x: open++ })),
    handlers: { Flip: (s) => void Object.assign(s, { x: 1 - s.x }) },
    read: cell.read,
    teardown: () => sleep(5).then(() => open--),
  });
  expect([verdict, open]).toEqual(['identical', 0]);
});

test('a pass names a timer that never fired, and a tracked call that was left waiting', async () => {
  const withTimers = await flipping((s) => {
    setInterval(() => {}, 1000);
    setTimeout(() => {}, 60_000);
    return () => void Object.assign(s, { x: 1 - s.x });
  });
  expect(withTimers.claim).toContain('a timer of 60000 ms');
  const waiting = await flipping(
    (s, world) => () =>
      world.calls(['a']).start('a', () => new Promise(() => Object.assign(s, { x: 1 - s.x }))),
  );
  expect(waiting.claim).toContain('when the waiting calls of Flip return');
});

test('a race that only damages a variable of a closure is found through a later call', async () => {
  const { divergence } = await flipping((s) => {
    let active = 0;
    let isDamaged = false;
    return async () => {
      if (!isDamaged) s.x = 1 - s.x;
      isDamaged ||= ++active > 1;
      await sleep(0);
      active -= 1;
    };
  });
  expect(divergence).toMatchObject({
    path: [expect.stringContaining('in one tick')],
    step: 'Flip',
  });
});

test('a call that polls a wrapped function for ever fails, and does not hang the check', async () => {
  const { divergence } = await flipping((_, { wrap }) => async () => {
    for (const tryLock = wrap('tryLock', () => false); !(await tryLock()); );
  });
  expect(divergence?.message).toContain('it still calls tryLock() after 10,000 wrapped calls');
});
