/** The library detects writes to the frozen state, which JavaScript ignores outside strict mode. */

import { expect, it, vi } from 'vitest';
import { produce } from '../../../../src/core/immer.ts';
import { createTestCluster } from '../../../../src/node/library/index.ts';
import type { Machine } from '../../../../src/node/library/machine.ts';
import { prepare } from '../../../../src/node/library/prepare.ts';
import { restart } from './changes.ts';

interface Users {
  readonly count: number;
  readonly users: Record<string, unknown>;
  readonly list: readonly { readonly n: number }[];
}
type Apply = Machine<Users, number>['apply'];

const initial: Users = { count: 0, users: { bob: true }, list: [{ n: 1 }] };
const NOTICED = 'apply changes its argument';

/** Evaluates an expression outside strict mode. */
const sloppy = <T = Apply>(source: string): T => new Function(`return ${source}`)();
const counting = (body: string): string =>
  `(s, n) => { const next = { ...s, count: s.count + 1 }; ${body}; return { state: next } }`;

/** Applies the commands 1 to `count`. */
function run(apply: Apply, count: number): Users {
  const { app, withInitial } = prepare<Users, number>({ initial, apply });
  let box = app.machine.init;
  for (let n = 1; n <= count; n++) box = app.machine.execute(box, withInitial([null, n])).value;
  return box.state;
}

it.each([
  ['a new property', 'next.users.ann = true'],
  ['a changed property', 'next.users.bob = false'],
  ['a deletion', 'delete next.users.bob'],
  ['a change in a copied list', 'next.list = s.list.map((item) => (item.n++, item))'],
  ['a change after structuredClone', 'structuredClone({ list: s.list }); next.users.ann = true'],
])('a command is not acknowledged if %s loses its write outside strict mode', async (_, body) => {
  const cluster = createTestCluster({ initial, apply: sloppy(counting(body)) });
  await expect(cluster.member('a').submit(1)).rejects.toThrow(NOTICED);
});

const setAnn = sloppy<(users: object, n: number) => void>(
  '(users, n) => { if (!users.ann && n === 250) users.ann = true }',
);

it.each<[string, Apply]>([
  ['an arrow function', sloppy(counting('if (n === 250) next.users.ann = true'))],
  [
    'a function that has not read the state before',
    sloppy('function (s, n) { if (n === 250) s.count = 1; return { state: s } }'),
  ],
  ['a helper of strict code', (s, n) => ({ state: s, result: setAnn(s.users, n) })],
])('a write in a rare branch of %s is noticed after many commands', (_, apply) => {
  expect(run(apply, 249).users).toEqual({ bob: true });
  expect(() => run(apply, 250)).toThrow(NOTICED);
});

const mark = sloppy<(users: object) => void>('(users) => { users.ann = true }');

it('a first call of such a helper is noticed after many commands, if the same state is returned', () => {
  const apply: Apply = (s, n) =>
    n === 250 ? { state: s, result: mark(s.users) } : { state: { ...s, count: n } };
  expect(run(apply, 249).count).toBe(249);
  expect(() => run(apply, 250)).toThrow(NOTICED);
});

it('a first call of such a helper is noticed after many commands, in a new kind of command', () => {
  const { app, withInitial } = prepare<Users, { type: string }>({
    initial,
    apply(s, { type }) {
      if (type === 'mark') mark(s.users);
      return { state: { ...s, count: s.count + 1 } };
    },
  });
  let box = app.machine.init;
  const submit = (type: string): void => {
    box = app.machine.execute(box, withInitial([null, { type }])).value;
  };
  for (let n = 0; n < 250; n++) submit('count');
  expect(() => submit('mark')).toThrow(NOTICED);
});

it('a first call of such a helper is noticed after many commands, if its branch replaces other properties', () => {
  const apply: Apply = (s, n) => {
    if (n !== 250) return { state: { ...s, count: n } };
    mark(s.users);
    return { state: { ...s, count: n, list: [] } };
  };
  expect(run(apply, 249).count).toBe(249);
  expect(() => run(apply, 250)).toThrow(NOTICED);
});

it('a test cluster notices a first call of such a helper in any command', async () => {
  const apply: Apply = (s, n) => {
    if (n === 150) mark(s.users);
    return { state: { ...s, count: n } };
  };
  const a = createTestCluster({ initial, apply, members: ['a'] }).member('a');
  for (let n = 1; n < 150; n++) await a.submit(n);
  await expect(a.submit(150)).rejects.toThrow(NOTICED);
});

it.each([
  'next.users = { ...s.users, [n]: s.list }',
  'next.users = structuredClone(s.users); next.users[n] = true',
  'next.users = JSON.parse(JSON.stringify(s.users)); delete next.users.bob',
  'next.list = s.list.concat(s.list[0]).sort((a, b) => a.n - b.n).filter((x) => s.list.includes(x))',
  'if (Object.isFrozen(s.users)) next.users = { ...s.users }; next.users[n] = true',
  'next.users.bob = true; delete next.users.nobody',
])('correct code outside strict mode is accepted: %s', (body) => {
  const { structuredClone } = globalThis;
  expect(run(sloppy(counting(body)), 5).count).toBe(5);
  expect(globalThis.structuredClone).toBe(structuredClone);
});

it('strict code is called twice only for the first 100 commands and every 1,000th', () => {
  const apply = vi.fn<Apply>((s, n) => ({
    state: produce(s, (draft) => {
      draft.users[n % 7] = s.list.map((item) => item.n);
    }),
  }));
  run(apply, 2000);
  expect(apply).toHaveBeenCalledTimes(2000 + 100 + 2);
});

it('a migration stops if it loses a write outside strict mode', async () => {
  const previous = { initial, apply: (state: Users, _: number) => ({ state }) };
  const cluster = createTestCluster({ ...previous, members: ['a'] });
  await cluster.member('a').submit(1);
  const migrate = sloppy<(s: Users) => Users>('(s) => { s.users.admin = true; return s }');
  restart(cluster.deploy({ ...previous, version: 2, previous, migrate }), 'a');
  await expect(cluster.settle()).rejects.toThrow('migrate changes its argument');
});
