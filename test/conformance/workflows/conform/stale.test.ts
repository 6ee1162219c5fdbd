/** An acceptance must name something, and a complete run must need it. */
import { afterAll, describe, expect, test } from 'vitest';
import { anyBinding, pureBinding } from '../../../../conformance/index.ts';
import type { Accepted } from '../../../../conformance/runner/index.ts';
import { expectLockstep } from '../../../../conformance/workflows/vitest/index.ts';
import { Folder, spec } from '../../cli/support.ts';

const folder = new Folder();
afterAll(() => folder.remove());
const root = folder.path;
const config = (max: number, more = '') =>
  `CONSTANT Max = ${max}\nINIT Init\nNEXT Next\nINVARIANT Small\n${more}`;
const ROOM = String.raw`CONSTANT Max
Init == x = 0
Enter == x < Max /\ x' = x + 1
Leave == x > 0 /\ x' = x - 1
Clear == x = 3 /\ x' = 0
Small == x <= Max
Next == Enter \/ Leave \/ Clear`;
folder.write({ ...spec('Room', ROOM, config(3)), 'Two.cfg': config(2) });

const MODELS = [
  { name: 'three', config: 'Room.cfg' },
  { name: 'two', config: 'Two.cfg' },
];

/** @param isSticky whether nobody leaves a room of three, which only one model reaches */
function room(accept: Accepted, isSticky = false, models: readonly object[] = MODELS) {
  const options = {
    spec: 'Room.tla',
    models,
    init: () => ({ x: 0 }),
    handlers: {
      Enter: ({ x }: { x: number }, _: unknown, { Max }: { Max: number }) =>
        x < Max ? { x: x + 1 } : undefined,
      Leave: ({ x }: { x: number }) =>
        x === 0 || (isSticky && x === 3) ? undefined : { x: x - 1 },
      Clear: ({ x }: { x: number }) => (x === 3 ? { x: 0 } : undefined),
    },
    accept,
  };
  return Reflect.apply(pureBinding, undefined, [options]);
}

describe('an acceptance in a binding', () => {
  const LEAVE = { declined: ['Leave'] };

  test('fails with its line if no model needs it', async () => {
    await expect(expectLockstep(room({ ...LEAVE, untaken: ['Clear'] }), { root })).rejects.toThrow(
      /Delete Leave from `declined`.*stale\.test\.ts:\d+.*Delete Clear from `untaken`/s,
    );
  });

  test('passes if only one model needs it', async () => {
    expect((await expectLockstep(room(LEAVE, true), { root })).outcome).toBe('exhaustive');
  });

  test.each([{ model: 'two' }, { walks: 5, seed: 1 }, { maxStates: 100 }])(
    'is not judged with %j',
    async (options) => {
      await expect(expectLockstep(room(LEAVE), { root, ...options })).resolves.toBeDefined();
    },
  );

  test('is not judged if a default model has only random walks', async () => {
    const walks = { ...MODELS[0], size: 'walks', walks: { count: 5, depth: 20 } };
    const { outcome } = await expectLockstep(room(LEAVE, false, [walks, ...MODELS.slice(1)]), {
      root,
    });
    expect(outcome).toBe('tested');
  });

  test.each([
    [{ declined: ['Leeve'] }, { model: 'two' }],
    [{ untaken: ['Leeve'] }, { walks: 50, seed: 1 }],
  ])('%j names nothing, even with %j', async (accept, options) => {
    await expect(expectLockstep(room(accept), { root, ...options })).rejects.toThrow(
      /Replace Leeve in `\w+`, because there is no such name. The nearest is Leave/,
    );
  });
});

test('an acceptance of `unmatched` does not keep itself needed', async () => {
  const body = String.raw`Init == x = 0
Pick == \E n \in 1..2 : x = 0 /\ x' = n
Next == Pick`;
  folder.write(spec('Pick', body, 'INIT Init NEXT Next'));
  const picking = (field: string) =>
    anyBinding<number, { type: 'Pick' } & Record<string, unknown>>({
      protocol: 'pick',
      spec: 'Pick.tla',
      models: [{ name: 'default', config: 'Pick.cfg', size: 'default' }],
      source: () => ({ file: '', name: '' }),
      code: () => ({
        init: () => [0],
        actions: () => [1, 2].map((n) => ({ type: 'Pick', [field]: n })),
        next: (x, action) => (x === 0 ? Number(action[field]) : undefined),
      }),
      refinement: (t) => ({
        variables: { x: (x) => t.int(x) },
        actions: { Pick: () => [{ name: 'Pick', parameters: [] }] },
      }),
      accept: { unmatched: ['Pick'] },
    });
  expect((await expectLockstep(picking('other'), { root })).outcome).toBe('exhaustive');
  await expect(expectLockstep(picking('n'), { root })).rejects.toThrow(/Delete Pick from/);
});

describe('an acceptance in a configuration', () => {
  const check = async (max: number, comment: string, ...args: readonly string[]) => {
    const own = new Folder();
    own.write({
      ...spec('Room', ROOM, config(max, `\\* module: Room\n\\* ${comment}\n`)),
      'Other.tla': '---- MODULE Other ----\nEXTENDS Room\n====\n',
    });
    const { code, out, err } = await own.run(['check', ...args]).finally(() => own.remove());
    return { code, text: (out + err).replace(/\s+/g, ' ') };
  };

  test.each([
    ['accept untaken: Clear', 'Room.tla', 'Clear from `untaken`'],
    ['accept untaken: Clear', '.', 'Clear from `untaken`'],
    ['expect vacuous: Small', 'Room.tla', 'Small from `vacuous`'],
    ['accept unchecked: properties', 'Room.tla', 'properties from `unchecked`'],
  ])('%s fails in a check of %s', async (comment, target, remedy) => {
    const { code, text } = await check(3, comment, target);
    expect(code).toBe(151);
    expect(text).toContain(`Delete ${remedy}, because the model has no such gap (Room.cfg:6)`);
  });

  test.each([
    [2, 0, 'Room.tla'],
    [2, 0, 'Room.tla', '--constant', 'Max=3'],
    [3, 0, 'Room.tla', '--runs', '20'],
    [3, 0, 'Other.tla', '--config', 'Room.cfg'],
    [3, 21, 'Room.tla', '--max-states', '2'],
  ])('with Max = %i, exits with %i in a check of %s %s', async (max, code, ...args) => {
    expect((await check(max, 'accept untaken: Clear', ...args.map(String))).code).toBe(code);
  });

  test('stays for the sample that a check of the folder takes', async () => {
    const comments = 'accept untaken: Clear\n\\* expect: holds (simulate 1, depth 2)';
    expect((await check(3, comments, 'Room.tla')).code).toBe(0);
  });

  test('is an error before the search if it names nothing', async () => {
    const { code, text } = await check(2, 'accept untaken: Cleer', 'Room.tla', '--runs', '1');
    expect([code, text]).toEqual([151, expect.stringContaining('did you mean Clear?')]);
  });
});
