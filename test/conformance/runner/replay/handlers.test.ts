/**
 * The same handlers serve `conform` and replay, with or without a specification, for every tool.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import {
  liveBinding,
  traceBinding,
  type World,
} from '../../../../conformance/runner/stateful/index.ts';
import {
  expectLockstep,
  expectReplay,
  replayTests,
} from '../../../../conformance/workflows/vitest/index.ts';
import { module, project } from '../stateful/support.ts';
import { quintTrace } from './itf.ts';

const folder = project();
const options = { root: folder.path };
const here = (path: string): string => readFileSync(join(import.meta.dirname, path), 'utf8');
const at = (name: string): string => join(folder.path, name);

describe('one binding of a lift', () => {
  const lift = (forgets?: number) => ({
    create: () => ({ floor: 0, seen: new Set([0]) }),
    handlers: {
      Up(s: { floor: number; seen: Set<number> }) {
        if (s.floor < 3 && ++s.floor !== forgets) s.seen.add(s.floor);
      },
      Down(s: { floor: number }) {
        if (s.floor > 0) s.floor -= 1;
      },
    },
    actions: () => [{ type: 'Up' }, { type: 'Down' }],
    read: (s: object) => s,
    omit: [],
  });
  /** Apalache does not name its steps. */
  const accept = { unmatched: ['Up', 'Down'] };

  beforeAll(async () => {
    folder.write({
      'Lift.tla': here('../../../fixtures/apalache/Lift.tla'),
      'Lift.cfg': 'CONSTANT Top = 3 INIT Init NEXT Next',
      'Low.cfg': 'CONSTANT Top = 3 INIT Init NEXT Next INVARIANT StaysLow',
      TLC: here('itf/lift.out'),
      Quint: here('itf/lift.itf.json'),
      Apalache: here('itf/lift-apalache.itf.json'),
      lasso: here('itf/lift-apalache-lasso.itf.json'),
    });
    const check = ['check', 'Lift.tla', '--config', 'Low.cfg', '--trace-out', 'Lockstep.itf.json'];
    expect((await folder.run(check)).code).toBe(12);
    folder.write({ Lockstep: folder.read('Lockstep.itf.json') });
  });

  test('serves conform', async () => {
    const binding = liveBinding({ spec: 'Lift.tla', ...lift() });
    expect((await expectLockstep(binding, options)).states).toBe(10);
  });

  describe.each([
    ['with', (code: ReturnType<typeof lift>) => liveBinding({ spec: 'Lift.tla', ...code })],
    ['without', (code: ReturnType<typeof lift>) => traceBinding({ ...code, accept })],
  ])('%s the specification', (_, bind) => {
    test.each(['Lockstep', 'TLC', 'Apalache', 'Quint'])(
      'replays a trace of %s, and catches a planted bug',
      async (tool) => {
        const { traces } = await expectReplay(bind(lift()), at(tool), {
          ...options,
          // Some traces are counterexamples, which serve only as examples here.
          accept: { unchecked: ['StaysLow'] },
        });
        expect(traces[0]?.steps).toBeGreaterThan(1);
        await expect(expectReplay(bind(lift(2)), at(tool), options)).rejects.toThrow(
          /\bUp\b.*seen.*DIVERGENT/s,
        );
      },
    );
  });

  test("need not list Apalache's own variables in omit", async () => {
    expect(
      (await expectReplay(traceBinding({ ...lift(), accept }), at('lasso'))).traces,
    ).toHaveLength(1);
  });
});

const adder = (by = 1) => ({
  create: () => ({ x: 0 }),
  handlers: {
    Add(s: { x: number }, { k }: { k: number }) {
      s.x += by * k;
    },
  },
  read: (s: object) => s,
});

function tlcTrace(...steps: readonly (readonly [action: string, x: string | number])[]): string {
  const states = steps.map(
    ([action, x], n) =>
      `State ${n + 2}: <${action} line 1, col 1 to line 1, col 2 of module M>\nx = ${x}\n\n`,
  );
  folder.write({ 'tlc.out': `State 1: <Initial predicate>\nx = 0\n\n${states.join('')}` });
  return at('tlc.out');
}

describe("the arguments in TLC's trace", () => {
  const parameters = { Add: ['k'] };

  test('get their names from parameters', async () => {
    const trace = tlcTrace(['Add(2)', 2], ['Add(5)', 7]);
    await expectReplay(traceBinding({ ...adder(), parameters }), trace);
    await expect(expectReplay(traceBinding({ ...adder(2), parameters }), trace)).rejects.toThrow(
      'Add(k: 2) does not lead to state 2',
    );
  });

  test('also fill an action that actionOf only names', async () => {
    const binding = traceBinding({ ...adder(), parameters, actionOf: () => ({ type: 'Add' }) });
    await expectReplay(binding, tlcTrace(['Add(2)', 2]));
  });

  test('are no reason to blame the code if they have no names', async () => {
    await expect(expectReplay(traceBinding(adder()), tlcTrace(['Add(2)', 2]))).rejects.toThrow(
      "the binding's `parameters` has no names for it",
    );
  });

  test('come from actions if the trace lacks them', async () => {
    const trace = tlcTrace(['Add', 2], ['Add', 3]);
    await expect(expectReplay(traceBinding({ ...adder(), parameters }), trace)).rejects.toThrow(
      'does not record the arguments of Add',
    );
    const actions = () => [1, 2].map((k) => ({ type: 'Add', k }));
    const code = { ...adder(), parameters, actions };
    await expect(expectReplay(traceBinding(code), trace)).rejects.toThrow(
      "accept: { unmatched: ['Add'] },",
    );
    await expectReplay(traceBinding({ ...code, accept: { unmatched: ['Add'] } }), trace);
  });

  test('are named in a note if a handler reads one that it did not get', async () => {
    await expect(expectReplay(traceBinding(adder()), tlcTrace(['Add', 2]))).rejects.toThrow(
      'the handler of Add reads `k`',
    );
  });
});

test.each<[string, unknown, unknown]>([
  ['{1, 2}', [2, 1], [1]],
  ['1..3', new Set([1, 2, 3]), [1, 3]],
  ['<<5, 6>>', new Map([1, 2].map((n) => [n, n + 4])), [6, 5]],
  ['(a :> Nil @@ b :> 1)', { a: null, b: 1 }, { a: null }],
  ['[a |-> "x"]', [['a', 'x']], [['b', 'x']]],
])("TLC's value %s is compared without a specification", async (text, right, wrong) => {
  const replay = (x: unknown) =>
    expectReplay(
      traceBinding({
        create: () => ({ x: 0 as unknown }),
        handlers: { Set: (s) => Object.assign(s, { x }) },
        read: (s) => s,
        omit: [],
      }),
      tlcTrace(['Set', text]),
    );
  await replay(right);
  await expect(replay(wrong)).rejects.toThrow('DIVERGENT');
});

describe('a step that Quint calls step', () => {
  const trace = () =>
    quintTrace(folder, [
      ['init', { x: 0 }],
      ['step', { x: 2 }],
      ['Add', { x: 3 }, { k: 1 }],
    ]);

  test("is named by actionOf, and the trace's name applies where that returns nothing", async () => {
    const actionOf = (_: object, __: object, ___: object, name?: string) =>
      name === 'step' ? { type: 'Add', k: 2 } : undefined;
    await expectReplay(traceBinding({ ...adder(), actionOf }), trace());
  });

  test('is inferred by a specification', async () => {
    folder.write(
      module(
        'Sum',
        "VARIABLE x\nInit == x = 0\nAdd(k) == x' = x + k\nNext == \\E k \\in 1..2 : Add(k)",
      ),
    );
    await expectReplay(liveBinding({ spec: 'Sum.tla', ...adder() }), trace(), options);
  });

  test('does not hide an exception in actionOf', async () => {
    const binding = traceBinding({
      create: () => ({ x: 0 }),
      handlers: { step: (s) => Object.assign(s, { x: 2 }), Add: (s) => Object.assign(s, { x: 3 }) },
      actionOf: () => expect.unreachable(),
      read: (s) => s,
    });
    await expect(expectReplay(binding, trace())).rejects.toThrow('`actionOf` fails for state 2');
  });
});

test.each([new Error('ENOENT'), new WeakMap(), /a/, new DOMException('no')])(
  '%s does not pass for an empty collection',
  async (wrong) => {
    const trace = quintTrace(folder, [
      ['init', { x: [1] }],
      ['Clear', { x: [] }],
    ]);
    const clearing = (value: unknown) =>
      traceBinding({
        create: (): { x: unknown } => ({ x: [1] }),
        handlers: { Clear: (s) => void Object.assign(s, { x: value }) },
        read: (s) => s,
      });
    await expectReplay(clearing({}), trace);
    await expect(expectReplay(clearing(wrong), trace)).rejects.toThrow('DIVERGENT');
  },
);

test('a handler moves the time', async () => {
  const binding = traceBinding({
    create: () => ({ x: 0 }),
    handlers: {
      Start: (s) => void setTimeout(() => s.x++, 1000),
      Tick: (_s, _, world: World) => world.advance(1000),
    },
    read: (s) => s,
  });
  await expectReplay(binding, tlcTrace(['Start', 0], ['Tick', 1]));
});

test('each failing test gives the steps before the difference, and a bug has one report', async () => {
  const names = ['a', 'b'].map((name, n) => {
    tlcTrace(['Add(0)', 0], ['Add(0)', 0], [`Add(${n + 1})`, n + 1]);
    folder.write({ [`twice/${name}.out`]: folder.read('tlc.out') });
    return at(`twice/${name}.out`);
  });
  const tests: (() => Promise<void>)[] = [];
  const binding = traceBinding({ ...adder(2), parameters: { Add: ['k'] } });
  replayTests((_name, _options, body) => tests.push(body), binding, names);

  await expect(tests[0]?.()).rejects.toThrow(
    'The steps before:\n  to state 2  Add(k: 0)\n  to state 3  Add(k: 0)\nDifferences after Add(k: 1)',
  );
  await expect(tests[1]?.()).rejects.toThrow(
    /^[^\n]*Add\(k: 2\).*The full report of .*a\.out is about a similar failure\.$/,
  );
  const all = await expectReplay(binding, names).catch(String);
  expect(String(all).match(/Differences after/g)).toHaveLength(1);
});

test.each([
  ['divergence', 2, '', 'DIVERGENT'],
  ['violation', 1, 'INVARIANT Low', 'VIOLATED'],
])('a %s in a long replay shows only the last steps', async (name, last, invariant, label) => {
  const rules = "VARIABLE x\nInit == x = 0\nUp == x' = x + 1\nNext == Up\nLow == x <= 150";
  const states = Array.from({ length: 200 }, (_, x) => ({ x }));
  folder.write({
    ...module(`Long_${name}`, rules, '', invariant),
    'long.itf.json': JSON.stringify({ vars: ['x'], states }),
  });
  const binding = liveBinding({
    spec: `Long_${name}.tla`,
    create: () => ({ x: 0 }),
    handlers: { Up: (s) => void Object.assign(s, { x: s.x + (s.x === 150 ? last : 1) }) },
    read: (s) => s,
  });
  const message = await expectReplay(binding, at('long.itf.json'), options).catch(String);
  expect(message).toMatch(new RegExp(`the last 40.* 150 {2}Up.*replay --verbose.*${label}`, 's'));
  expect(message).not.toMatch(/ 100 {2}Up/);
});
