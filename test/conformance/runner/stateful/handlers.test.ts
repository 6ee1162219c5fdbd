/** The names under which code gets its actions. */
import { expect, test } from 'vitest';
import { both, Counter, check, counter, module, project, step } from './support.ts';

const folder = project();
folder.write({
  ...module(
    'Player',
    `VARIABLES paused, volume
Init == paused = FALSE /\\ volume = 1
Settle(p, v) == paused' = p /\\ volume' = v
Pause == Settle(TRUE, volume)
Resume == Settle(FALSE, volume)
SetVolume(n) == Settle(paused, n)
Admin == Pause \\/ Resume
Next == Admin \\/ \\E n \\in 1..2 : SetVolume(n)`,
  ),
  ...module(
    'Turn',
    "VARIABLE x\nInit == x = 0\nSet(v) == x' = v\nTurn == Set(1 - x)\nNext == Turn",
  ),
  ...module(
    'Alias',
    "VARIABLE x\nInit == x = 0\nSet(v) == x # v /\\ x' = v\nOn == Set(1)\nOff == Set(0)\nNext == On \\/ Off",
  ),
  ...module(
    'Seat',
    "VARIABLE x\nInit == x = 0\nBuy == x = 0 /\\ x' = 1\nFree == x = 1 /\\ x' = 0\nNext == Buy \\/ Free",
  ),
  ...module('Guarded', "VARIABLE x\nInit == x = 0\nAdd == x' = x + 1\nNext == x < 3 /\\ Add"),
});

type Player = { paused: boolean; volume: unknown };
const player = {
  spec: 'Player.tla',
  create: (): Player => ({ paused: false, volume: 1 }),
  read: (s: Player) => s,
};
const handlers: Record<string, (s: Player, parameters: Record<string, string>) => void> = {
  Pause: (s) => void Object.assign(s, { paused: true }),
  Resume: (s) => void Object.assign(s, { paused: false }),
  SetVolume: (s, { n }) => void Object.assign(s, { volume: n }),
};
const number = { create: () => ({ x: 0 }), read: (s: { x: number }) => s };
const set = (s: { x: number }, x: unknown) => void Object.assign(s, { x });

test('actions that only call a helper keep their names, and each is checked', async () => {
  const { claim, result } = await check(folder, { ...player, handlers });
  expect(claim).toMatch(/^IDENTICAL Checked every/);
  expect(Object.fromEntries(result.actions)).toEqual({ Pause: 4, Resume: 4, SetVolume: 8 });
  for (const name of Object.keys(handlers))
    expect(
      (await check(folder, { ...player, handlers: { ...handlers, [name]: () => {} } })).divergence
        ?.step,
    ).toContain(name);
});

test('handlers may name the callers or a helper with constant arguments, and the report finds the false guard for both', async () => {
  const alias = { ...number, spec: 'Alias.tla' };
  expect(
    (await check(folder, { ...alias, handlers: { On: (s) => set(s, 1), Off: (s) => set(s, 0) } }))
      .verdict,
  ).toBe('identical');
  expect(
    (await check(folder, { ...alias, handlers: { Set: (s, { v }) => set(s, v) } })).verdict,
  ).toBe('identical');
  const { divergence } = await check(folder, {
    ...alias,
    handlers: { On: (s) => set(s, 1), Off: (s) => set(s, s.x - 1) },
  });
  expect(divergence).toMatchObject({ step: 'Off', guards: [expect.stringContaining('x # v')] });
});

const { Resume, ...withoutResume } = handlers;

test.each<[string, object, RegExp]>([
  ['a handler is missing', { handlers: withoutResume }, /handlers.Resume is missing/],
  [
    'a name is misspelled',
    { handlers: { ...withoutResume, Resum: Resume } },
    /Resum would never be called.*Resume/,
  ],
  [
    'a handler is left over',
    { handlers: { ...handlers, Eject() {} } },
    /Eject would never be called/,
  ],
  [
    'a shared helper has the handler',
    { handlers: { Settle() {} } },
    /Settle would never be called, because it is a part of/,
  ],
  [
    'a group hides its members',
    { handlers: { ...handlers, Admin() {} } },
    /Pause would never be called.* the action Admin/,
  ],
  [
    'an action is under a condition',
    { spec: 'Guarded.tla', handlers: { Add() {} } },
    /Next calls it under a condition/,
  ],
  ['it also has act', { act() {} }, /act is not a field of this binding/],
  [
    'it has act in place of handlers',
    { handlers: undefined, act() {} },
    /act is not a field of this binding.*handlers is missing/s,
  ],
  [
    'a handler is no function',
    { handlers: { ...handlers, Pause: 1 } },
    /handlers must be an object with a function/,
  ],
  [
    'a pair has an unknown name',
    { handlers, neverOverlap: [['Pause', 'Play']] },
    /neverOverlap names Play/,
  ],
])('a binding is rejected before any code runs if %s', async (_, more, message) => {
  let created = 0;
  const create = () => ({ paused: false, volume: ++created });
  await expect(check(folder, { ...player, create, handlers, ...more })).rejects.toThrow(message);
  expect(created).toBe(0);
});

test('with listed actions, a missing handler is an error, and an unused one gives no pass', async () => {
  const listed = { ...number, spec: 'Guarded.tla', actions: () => [{ type: 'Add' }] };
  const Add = (s: { x: number }) => set(s, Math.min(3, s.x + 1));
  expect((await check(folder, { ...listed, handlers: { Add } })).verdict).toBe('identical');
  await expect(check(folder, { ...listed, handlers: { Ad: Add } })).rejects.toThrow(
    'The action Add has no handler',
  );
  expect((await check(folder, { ...listed, handlers: { Add, Drop() {} } })).claim).toMatch(
    /^INCOMPLETE .* never called: Drop/,
  );
});

let outside = 0;

test.each<[string, object, () => unknown]>([
  ['reads the time', {}, () => Date.now()],
  ['reads a random number', {}, () => Math.random()],
  ['changes a variable of its module', {}, () => outside++],
  ['has a view of a larger buffer', { view: new Uint8Array(4).subarray(0, 1) }, () => {}],
  ['extends WeakMap', { map: new (class extends WeakMap {})() }, () => {}],
  [
    'extends DataView',
    { view: new (class extends DataView<ArrayBuffer> {})(new ArrayBuffer(1)) },
    () => {},
  ],
])('code that %s is only tested', async (_, fields, effect) => {
  const { claim } = await check<Counter>(folder, {
    spec: counter.spec,
    create: () => Object.assign(new Counter(), fields),
    handlers: { Add: (c) => void [effect(), c.add()], Reset: (c) => c.reset() },
    read: counter.read,
    accept: { hidden: ['outside'] },
  });
  expect(claim).toMatch(/^TESTED/);
});

test('a pass with one call at a time says that async calls did not overlap', async () => {
  const handlers = both(async (c, action) => step(c, action));
  expect((await check(folder, { ...counter, handlers, concurrency: 1 })).claim).toContain(
    'Not tried: overlapping calls',
  );
  expect((await check(folder, counter)).claim).not.toContain('Not tried');
});

test('a shop that checks, awaits and then writes sells its last seat twice', async () => {
  const shop = (Buy: (s: { x: number }) => Promise<void>) =>
    check(folder, { ...number, spec: 'Seat.tla', handlers: { Buy, Free: async (s) => set(s, 0) } });
  const racy = await shop(async (s) => {
    if (s.x >= 1) return;
    await null;
    s.x += 1;
  });
  expect(racy.divergence?.step).toBe('Buy and Buy #2 in one tick');
  const safe = await shop(async (s) => {
    if (s.x < 1) s.x += 1;
  });
  expect(safe.claim).toMatch(/^TESTED/);
});

test.each<[object, string]>([
  [{ key: ({ x }: Counter) => x }, 'test sequences ignore `key`, which'],
  [
    { key: ({ x }: Counter) => x, variants: 2 },
    'test sequences ignore `key` and `variants`, which',
  ],
])('the verdict names the options that async code does not use (case %#)', async (more, text) => {
  const handlers = both(async (c, action) => step(c, action));
  expect((await check(folder, { ...counter, handlers, ...more })).claim).toContain(text);
  expect((await check(folder, { ...counter, handlers })).claim).not.toContain(
    'test sequences ignore',
  );
  expect((await check(folder, { ...counter, ...more })).claim).not.toContain(
    'test sequences ignore',
  );
});

test('async handlers are checked for races by default', async () => {
  async function Add(s: { x: number }) {
    if (await (s.x < 3)) s.x += 1;
  }
  const { divergence } = await check(folder, {
    ...number,
    spec: counter.spec,
    handlers: { Add, Reset: (s) => set(s, s.x % 3) },
  });
  expect(divergence).toMatchObject({
    step: 'Add and Add #2 in one tick',
    differences: [{ spec: '3', code: '4' }],
  });
});

test('`copy` keeps async handlers from racing only with `concurrency: 1`', async () => {
  const lossy = {
    ...number,
    spec: 'Turn.tla',
    copy: (s: { x: number }) => ({ ...s }),
    handlers: { Turn: async (s: { x: number }) => set(s, await (1 - s.x)) },
  };
  expect((await check(folder, lossy)).divergence?.step).toBe('Turn and Turn #2 in one tick');
  const { claim } = await check(folder, { ...lossy, concurrency: 1 });
  expect(claim).toMatch(/^TESTED .* never overlapped/);
});

test('the callbacks of a promise that is resolved with another promise run before `read`', async () => {
  function create() {
    const s = { x: 0, done: Promise.resolve(), wake: (_: unknown) => {} };
    const wait = (): unknown =>
      new Promise((wake) => Object.assign(s, { wake })).then(() => void [set(s, 1 - s.x), wait()]);
    wait();
    return s;
  }
  const Turn = (s: ReturnType<typeof create>) => s.wake(s.done);
  const own = { handlers: { Turn }, concurrency: 1 };
  expect(
    (await check(folder, { spec: 'Turn.tla', create, read: ({ x }) => ({ x }), ...own })).claim,
  ).toMatch(/^TESTED .* overlapping calls/);
});
