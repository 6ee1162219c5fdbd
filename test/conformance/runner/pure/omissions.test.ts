/** Pure code must be able to take each step that the specification enables. */
import { describe, expect, test } from 'vitest';
import { anyBinding } from '../../../../conformance/index.ts';
import { conform, module, project } from '../stateful/support.ts';
import { acquire, check, LOCK, type Lock, lock, SHIP, ship } from './support.ts';

const folder = project();
folder.write({
  ...LOCK,
  ...SHIP,
  ...module(
    'Door',
    "VARIABLE open\nInit == open = FALSE\nOpen == ~open /\\ open' = TRUE\nRest == open /\\ UNCHANGED open\nNext == Open \\/ Rest",
  ),
  ...module('Dice', "VARIABLE x\nInit == x = 0\nRoll == x = 0 /\\ x' \\in 1..3\nNext == Roll"),
});

describe('a lock whose queue is too short', () => {
  const short = lock({ Acquire: (s: Lock, c) => (s.waiting.length > 0 ? s : acquire(s, c)) });

  test('fails with an example, and with the line that accepts it', async () => {
    const { claim, details } = await check(folder, short);
    expect(claim).toMatch(
      /^DIVERGENT The specification takes Acquire\(c3\), but the code does not/,
    );
    expect(details).toContain("accept: { declined: { Acquire: 'TRUE' } },");
  });

  test('passes with that line, but not with one for another action', async () => {
    const accepting = (name: string) => check(folder, { ...short, accept: { declined: [name] } });
    expect((await accepting('Acquire')).claim).toMatch(
      /^REFINES.*Accepted: that the code can take/,
    );
    expect((await accepting('Release')).verdict).toBe('divergent');
  });

  test('fails in random walks too', async () => {
    const { verdict } = await check(folder, short, {
      mode: 'simulate',
      walks: 5,
      depth: 20,
      seed: 1,
    });
    expect(verdict).toBe('divergent');
  });
});

test('an action that never happens is no pass, even if the code may decline it', async () => {
  const stale = ship((_, before) => Object.values(before).every((one) => one === 'yes'));
  expect((await check(folder, stale)).claim).toMatch(/^DIVERGENT The specification takes ShipIt/);

  const { verdict, gaps } = await check(folder, { ...stale, accept: { declined: ['ShipIt'] } });
  expect([verdict, gaps]).toEqual(['incomplete', expect.arrayContaining(['untaken ShipIt'])]);
});

describe('silent steps', () => {
  const door = (needed: number, most: number) => ({
    spec: 'Door.tla',
    init: () => 0,
    events: ['knock'],
    steps: { knock: [{ type: 'Open' }] },
    step: (knocks: number) => Math.min(most, knocks + 1),
    read: (knocks: number) => ({ open: knocks >= needed }),
  });

  test('may come first, and an action that changes nothing needs no event', async () => {
    expect((await check(folder, door(4, 4))).claim).toMatch(/^REFINES Checked every/);
  });

  test('do not excuse a step that never follows', async () => {
    const { details } = await check(folder, door(4, 3));
    expect(details).toMatch(/takes Open here, .* even after silent steps/);
    expect(details).toContain('the likeliest event for this step is silent: knock');
  });

  test('leave a gap if there are too many to try', async () => {
    const walks = { mode: 'simulate', walks: 1, depth: 6000, seed: 1 } as const;
    const { verdict, gaps } = await check(folder, door(5500, 5500), walks);
    expect([verdict, gaps]).toEqual(['incomplete', ['declined Open']]);
  });
});

describe('code that gives only some results of a step', () => {
  const dice = (accept: object, Roll = (s: { x: number }) => ({ x: s.x || 2 })) =>
    check(folder, { spec: 'Dice.tla', init: () => ({ x: 0 }), handlers: { Roll }, accept });

  test('fails until that is accepted', async () => {
    expect((await dice({})).details).toContain("accept: { narrowed: { Roll: 'TRUE' } },");
    expect((await dice({ narrowed: ['Roll'] })).claim).toMatch(/^REFINES Checked every/);
  });

  test('must then still take the step', async () => {
    const { details } = await dice({ narrowed: ['Roll'] }, (s) => s);
    expect(details).toContain("declined: { Roll: 'TRUE' }");
  });
});

describe('anyBinding with the relation refines', () => {
  const counter = (top: number, more: object = {}, owed?: () => never[]) =>
    conform(folder, () =>
      anyBinding<number, { type: 'Up' }>({
        protocol: 'counter',
        spec: 'Counter.tla',
        relation: 'refines',
        models: [{ name: 'default', config: 'Counter.cfg', size: 'default' }],
        code: () => ({
          init: () => [0],
          actions: () => [{ type: 'Up' }],
          next: (x) => (x < top ? (x + 1) % 3 : undefined),
        }),
        refinement: (t) => ({
          variables: { x: t.int },
          actions: {
            Up: (_, x) =>
              ['Add', 'Reset'].slice(0, x < 2 ? 1 : 2).map((name) => ({ name, parameters: [] })),
          },
          owed,
        }),
        source: (name) => ({ file: '', name }),
        ...more,
      }),
    );

  test('has the same rule, unless it lists its required steps', async () => {
    expect((await counter(3)).claim).toMatch(/^REFINES Checked every/);
    expect((await counter(2)).details).toContain("accept: { declined: { Add: 'TRUE' } },");
  });

  test('must take every action of the specification, whatever steps it requires', async () => {
    const { verdict, gaps } = await counter(2, { accept: { skippable: ['Up'] } }, () => []);
    expect([verdict, gaps]).toEqual(['incomplete', expect.arrayContaining(['untaken Reset'])]);
  });
});
