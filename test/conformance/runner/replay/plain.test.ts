/** Replay of ITF traces without a specification. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { toJson } from '../../../../conformance/runner/compare/to-json.ts';
import { differences } from '../../../../conformance/runner/replay/plain-values.ts';
import { liveBinding, traceBinding } from '../../../../conformance/runner/stateful/index.ts';
import type { ItfValue } from '../../../../conformance/traces/index.ts';
import {
  expectLockstep,
  expectRefusal,
  expectReplay,
  readTraces,
} from '../../../../conformance/workflows/vitest/index.ts';
import { module, project } from '../stateful/support.ts';

const folder = project();
const recorded = (name: string): string => join(import.meta.dirname, 'itf', `${name}.itf.json`);
const LARGE = 10n ** 20n + 1n;

type Integer = number | bigint;
type BankAction = { type: 'reset' } | { type: 'deposit'; who: string; amount: Integer };
type Bank = { balances: Map<string, bigint>; seen: [string, Integer][] };

const noMoney = (): Bank['balances'] => new Map(['ann', 'bob'].map((who) => [who, 0n]));
const bank = (convert: (amount: Integer) => bigint = BigInt) => ({
  create: (): Bank => ({ balances: noMoney(), seen: [] }),
  handlers: {
    reset(system: Bank): void {
      system.balances = noMoney();
    },
    deposit(system: Bank, a: Extract<BankAction, { type: 'deposit' }>): void {
      system.balances.set(a.who, (system.balances.get(a.who) ?? 0n) + convert(a.amount));
      if (!system.seen.some(([who, amount]) => who === a.who && amount === a.amount))
        system.seen.push([a.who, a.amount]);
    },
  },
  read: (system: Bank) => system,
  omit: ['last', 'log'],
  accept: { unmatched: ['deposit', 'reset'] },
});
const rounding = bank((amount) => BigInt(Number(amount)));

type Counter = { x: number };
const counter = (by = 1) => ({
  create: (): Counter => ({ x: 0 }),
  handlers: {
    Add(c: Counter): void {
      c.x += by;
    },
  },
  read: (c: Counter): object => c,
  actions: () => [{ type: 'Add' }],
  accept: { unmatched: ['Add'] },
});

function counts(values: readonly unknown[], more: object = {}): string {
  folder.write({
    't.itf.json': JSON.stringify({ vars: ['x'], states: values.map((x) => ({ x })), ...more }),
  });
  return join(folder.path, 't.itf.json');
}

test("correct code passes Quint's --mbt trace, and the claim names the variables that were left out", async () => {
  const { claim } = await expectReplay(
    traceBinding<Bank, BankAction>(bank()),
    recorded('bank-mbt'),
  );
  expect(claim).toMatch(
    /^TESTED .*1 trace, 4 steps.*Variables: balances, seen\..*No specification was.*Not compared: last, log,/,
  );
});

test('code that rounds a large integer fails with the step and both values', async () => {
  await expect(
    expectReplay(traceBinding<Bank, BankAction>(rounding), recorded('bank-mbt')),
  ).rejects.toThrow(
    `after deposit(amount: ${LARGE}, who: "bob"):\n  balances.bob: the trace has ${LARGE}, the code has ${LARGE - 1n}`,
  );
});

test('a trace without action names is replayed only if the binding lists actions', async () => {
  const actions = (): BankAction[] => [
    { type: 'reset' },
    ...[1, LARGE].map((amount) => ({ type: 'deposit', who: 'ann', amount }) as const),
  ];
  await expect(
    expectReplay(traceBinding<Bank, BankAction>(bank()), recorded('bank')),
  ).rejects.toThrow('Add `actionOf` or `actions`');
  expect(
    (await expectReplay(traceBinding({ ...bank(), actions }), recorded('bank'))).claim,
  ).toMatch(/3 steps.*Accepted: that each call of/);
  await expect(
    expectReplay(traceBinding({ ...rounding, actions }), recorded('bank')),
  ).rejects.toThrow('no action of the code leads');
});

test("a Quint instance replays with short variable names, init's pick and an anonymous action", async () => {
  const binding = traceBinding({
    create: ({ v }) => ({ x: Number(v) }),
    handlers: {
      inc: (c, a) => Object.assign(c, { x: c.x + Number(a.type_) }),
      negate: (c) => Object.assign(c, { x: -c.x }),
    },
    read: (c) => c,
    actions: (): { type: string; type_?: number }[] => [{ type: 'negate' }],
    accept: { unmatched: ['negate'] },
  });
  expect((await expectReplay(binding, recorded('inst'))).traces).toMatchObject([{ steps: 4 }]);
});

test("Apalache's trace replays with its constants, its initial state and actions from a variable", async () => {
  type Put = { who: string; n: number };
  type Vault = { Unit: bigint; held: Record<string, Integer>; last: { tag: string; value: Put } };
  const binding = traceBinding<Vault, Put & { type: string }, Vault>({
    create: (start) => start,
    actionOf: ({ last }) => ({ type: last.tag, ...last.value }),
    handlers: {
      Put: async ({ held, Unit }, { who, n }) =>
        Object.assign(held, { [who]: BigInt(held[who] ?? 0) + BigInt(n) * Unit }),
    },
    read: ({ held }) => ({ held }),
    omit: ['last'],
  });
  expect((await expectReplay(binding, recorded('vault'))).traces).toMatchObject([{ steps: 4 }]);
});

test('readTraces gives the states of an ITF trace as sets, maps and bigints', () => {
  expect(readTraces(recorded('bank-mbt')).traces[0]?.trace.plain?.().states[1]).toMatchObject({
    action: 'deposit',
    picks: { who: 'bob', amount: LARGE },
    variables: {
      balances: new Map(Object.entries({ ann: 0, bob: LARGE })),
      seen: new Set([['bob', LARGE]]),
    },
  });
});

test.each<[string, unknown[], object, object, string]>([
  ['the first state differs', [1, 2], {}, {}, 'create does not lead to state 1'],
  ['the last state differs', [0, 1, 3], {}, {}, 'Add does not lead to state 3'],
  ['the code cannot close the loop', [0, 1], { loop: 0 }, {}, 'Add does not lead to state 3'],
  ['nothing changes', [0, 0], {}, {}, 'nothing was compared'],
  [
    'a state is missing',
    [],
    { states: [{ x: 0 }, { '#meta': { index: 2 }, x: 1 }] },
    {},
    'states are missing',
  ],
  ['a value was not serialized', [0, { '#unserializable': 'Int' }], {}, {}, 'could not serialize'],
  ['read returns nothing', [0, 1], {}, { read: () => ({}) }, 'returns no variable'],
  ['read misspells a variable', [0, 1], {}, { read: () => ({ y: 0 }) }, "the trace's variables: x"],
  [
    'the code throws',
    [0, 1],
    {},
    { handlers: { Add: () => Promise.reject(new Error('full')) } },
    'Add fails (full)',
  ],
  ['no action is listed', [0, 1], {}, { actions: () => [] }, 'lists no action'],
])('a replay without a specification fails if %s', async (_, values, more, fields, message) => {
  await expect(
    expectReplay(traceBinding({ ...counter(), ...fields }), counts(values, more)),
  ).rejects.toThrow(message);
});

test.each<[string, ItfValue, unknown, unknown]>([
  ['a bigint from a number that may be rounded', 2n ** 60n, 2n ** 60n, 2 ** 60],
  ['an integer from a string', 1, 1n, '1'],
  ['a set from a larger set', new Set([1, 2]), [2, 1], [1, 2, 3]],
  ['a set from a repeated element', new Set([1, 2]), new Set([2, 1]), [1, 1]],
  ['two sets of sets', new Set([new Set([1, 2])]), [[2, 1]], [[2]]],
  ['two orders of a list', [1, 2], [1, 2], [2, 1]],
  ['a record from a larger record', { a: 1 }, { a: 1 }, { a: 1, b: 1 }],
  ['two maps with integer keys', new Map([[1, 'a']]), ['a'], new Map([[0, 'a']])],
  ['two maps with tuple keys', new Map([[[1, 2], 'a']]), new Map([[[1, 2], 'a']]), { '1,2': 'a' }],
  ['an empty set from zero', new Set(), [], 0],
])('the comparison tells apart %s', (_, expected, right, wrong) => {
  expect(differences(expected, toJson(right, ''), 'x')).toEqual([]);
  expect(differences(expected, toJson(wrong, ''), 'x')).not.toEqual([]);
});

test('expectLockstep and expectRefusal reject a trace binding', async () => {
  await expect(expectLockstep(traceBinding(counter()))).rejects.toThrow(
    'can only replay ITF files',
  );
  await expect(expectRefusal(traceBinding(counter()), counts([0, 2]))).rejects.toThrow(
    'without a specification',
  );
});

test('a binding with a specification rejects an integer beyond 32 bits', async () => {
  folder.write(
    module('Wallet', "VARIABLE x\nInit == x = 0\nAdd == x' = x + 2000000000\nNext == Add"),
  );
  const { actions: _, ...code } = counter(2e9);
  const binding = liveBinding({ spec: 'Wallet.tla', ...code });
  await expect(expectReplay(binding, counts([0, 2e9, 4e9]), { root: folder.path })).rejects.toThrow(
    /does not fit into 32 bits.*use traceBinding/,
  );
});

test('the command replays a child process whose binding.json has no specification', async () => {
  folder.write({
    'binding.json': JSON.stringify({
      spec: null,
      command: [process.execPath, 'adapter.cjs'],
      accept: { unmatched: ['Add'] },
    }),
    'adapter.cjs': `const at = (n) => ({ variables: { x: { '#bigint': String(BigInt(n) * ${LARGE}n) } }, actions: [{ type: 'Add' }] });
require('readline').createInterface({ input: process.stdin }).on('line', (line) => {
  const { path = [], next = [] } = JSON.parse(line);
  console.log(JSON.stringify({ lockstep: 1, state: at(path.length), next: next.map(() => at(path.length + 1)) }));
});`,
  });
  const run = (x: bigint, ...more: string[]) =>
    folder.run([
      'replay',
      counts([0, { '#bigint': String(x) }]),
      '--json',
      '--workers',
      '1',
      ...more,
    ]);
  const { code, out } = await run(LARGE);
  expect([code, JSON.parse(out).models]).toMatchObject([0, [{ tracesOnly: true, transitions: 1 }]]);
  expect((await run(LARGE + 1n, '--report', 'page')).code).toBe(20);
  expect((await run(LARGE, '--coverage')).code).toBe(1);
});

test('a replay without a specification names the line of an exception', async () => {
  const binding = traceBinding({
    ...counter(),
    handlers: { Add: () => Promise.reject(new Error('full')) },
  });
  await expect(expectReplay(binding, counts([0, 1]))).rejects.toThrow(
    /\n {2}at .*plain\.test\.ts:\d+/,
  );
});
