/** Replays that take each step of a trace a constant number of times. */
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { Audit } from '../../../../conformance/checker/audit/audit.ts';
import { Random } from '../../../../conformance/checker/index.ts';
import {
  type Action,
  liveBinding,
  traceBinding,
  UNCHANGED,
  type World,
} from '../../../../conformance/runner/stateful/index.ts';
import { expectRefusal, expectReplay } from '../../../../conformance/workflows/vitest/index.ts';
import { SEED } from '../../../seed.ts';
import { counter, module, project } from '../stateful/support.ts';
import { quintTrace, type State } from './itf.ts';

const folder = project();
const root = folder.path;

const upTo = (steps: number): readonly State[] =>
  Array.from({ length: steps + 1 }, (_, x) => ['Add', { x }]);

type Counter = { x: number; readonly number: number };

/**
 * A counter that counts the runner's calls, and fails if two systems exist at once. With `clock`,
 * no random calls come before the trace.
 */
function counted(step: (c: Counter, action: Action, world: World) => unknown = (c) => c.x++) {
  const calls = { create: 0, handler: 0, read: 0, teardown: 0 };
  const Add = (c: Counter, action: Action, world: World): unknown => {
    calls.handler++;
    return step(c, action, world);
  };
  const code = {
    clock: 'virtual' as const,
    create(): Counter {
      if (calls.create > calls.teardown) throw new Error('the file is in use');
      return { x: 0, number: ++calls.create };
    },
    handlers: { Add },
    read({ x }: Counter): object {
      calls.read++;
      return { x };
    },
    teardown: () => calls.teardown++,
  };
  return { calls, code };
}

describe('a trace binding', () => {
  test.each([10, 2000])(
    'takes %i named steps three times, on one system at a time',
    async (steps) => {
      const { calls, code } = counted();
      expect(
        (await expectReplay(traceBinding(code), quintTrace(folder, upTo(steps)))).traces,
      ).toMatchObject([{ steps }]);
      expect(calls).toEqual({ create: 3, handler: 3 * steps, read: 2 * steps + 3, teardown: 3 });
    },
  );

  test('without `clock`, makes 192 random calls on 8 systems first', async () => {
    const { calls, code } = counted();
    await expectReplay(traceBinding({ ...code, clock: undefined }), quintTrace(folder, upTo(10)));
    expect(calls).toMatchObject({ create: 8 + 3, handler: 192 + 30, teardown: 8 + 3 });
  });

  test.each<[string, (c: Counter) => unknown, string]>([
    ['a wrong value', (c) => (c.x += c.x === 40 ? 2 : 1), 'Add does not lead to state 42'],
    [
      'an exception',
      async (c) => c.x++ === 40 && Promise.reject(new Error('full')),
      'Add fails (full) on the way to state 42',
    ],
  ])('stops at %s, and tears the system down', async (_, step, message) => {
    const { calls, code } = counted(step);
    await expect(expectReplay(traceBinding(code), quintTrace(folder, upTo(50)))).rejects.toThrow(
      message,
    );
    // The second system looks for a parameter that the handler reads under a wrong name.
    expect(calls).toMatchObject({ create: 2, handler: 2 * 41, teardown: 2 });
  });

  test('with `copy`, stops at an action that never returns, and tears the system down', async () => {
    const { calls, code } = counted((c) => c.x++ === 40 && new Promise(() => {}));
    const binding = traceBinding({
      ...code,
      clock: undefined,
      copy: (c) => ({ ...c }),
      timeout: 0.05,
    });
    await expect(expectReplay(binding, quintTrace(folder, upTo(50)))).rejects.toThrow(
      'did not return',
    );
    expect(calls).toMatchObject({ create: 1, handler: 41, teardown: 1 });
  });

  test('tears the system down after a mistake in the binding', async () => {
    const { calls, code } = counted();
    const read = ({ x }: Counter): object => (x < 5 ? { x } : {});
    await expect(
      expectReplay(traceBinding({ ...code, read }), quintTrace(folder, upTo(9))),
    ).rejects.toThrow('returns no variable');
    expect(calls.teardown).toBe(1);
  });

  test('reports a teardown that fails', async () => {
    const binding = traceBinding({
      ...counted().code,
      teardown: () => Promise.reject(new Error('busy')),
    });
    await expect(expectReplay(binding, quintTrace(folder, upTo(2)))).rejects.toThrow(
      '`teardown` must work in every state',
    );
  });

  test('notices code that differs on the second system, even if the last state is right', async () => {
    const { code } = counted((c) => (c.x += c.number === 2 ? ([2, 0][c.x / 2] ?? 1) : 1));
    await expect(expectReplay(traceBinding(code), quintTrace(folder, upTo(2)))).rejects.toThrow(
      /state 2 .* on a second system/,
    );
  });

  test('notices a create that keeps the state of an earlier system', async () => {
    const shared = { x: 0 };
    const binding = traceBinding({
      clock: 'virtual',
      create: () => shared,
      handlers: { Add: (c) => c.x++ },
      read: (c) => c,
    });
    await expect(expectReplay(binding, quintTrace(folder, upTo(3)))).rejects.toThrow(
      /create does not lead.*make all state anew/,
    );
  });

  test('notices a lost write that reading after every step would hide', async () => {
    const binding = traceBinding({
      create: () => ({ x: 0, buffer: 0 }),
      handlers: { Add: (c) => Object.assign(c, { buffer: 1 }) },
      read: (c) => ({ x: Object.assign(c, { x: c.x + c.buffer, buffer: 0 }).x }),
    });
    await expect(expectReplay(binding, quintTrace(folder, upTo(3)))).rejects.toThrow(
      'read only at the end',
    );
  });

  test('notices a missing result, even if the trace repeats the previous one', async () => {
    const { code } = counted((c) => (c.x++ === 0 ? 'ok' : undefined));
    const trace = quintTrace(
      folder,
      ['none', 'ok', 'ok'].map((reply, x) => ['Add', { x, reply }]),
    );
    const binding = traceBinding({ ...code, returns: { variable: 'reply', initial: 'none' } });
    await expect(expectReplay(binding, trace)).rejects.toThrow(
      'reply: the trace has "ok", the code has null',
    );
  });

  test('returns to one system after an unnamed step, and warns about the search', async () => {
    const { calls, code } = counted((c, { type }) => (c.x += type === 'Add' ? 1 : 5));
    const binding = traceBinding({
      ...code,
      handlers: { ...code.handlers, Jump: code.handlers.Add },
      actions: () => [{ type: 'Jump' }, { type: 'Add' }],
      accept: { unmatched: ['Add'] },
    });
    const warning = new Promise((resolve) => process.once('warning', resolve));
    await expectReplay(binding, quintTrace(folder, upTo(1000).with(300, ['', { x: 300 }])));
    expect(calls.handler).toBeLessThan(4500);
    expect(String(await warning)).toContain('the step to state 301 needs a search');
  });

  test('follows a choice whose effect shows only in a later step', async () => {
    const binding = traceBinding({
      create: () => ({ x: 0, next: 1 }),
      handlers: {
        Add: (c, _, { choose }) =>
          Object.assign(c, { x: c.x + c.next, next: c.x === 0 ? choose([1, 7]) : 1 }),
      },
      read: ({ x }) => ({ x }),
    });
    const trace = (x: number): string =>
      quintTrace(folder, [...upTo(1), ['Add', { x }], ['Add', { x: x + 1 }]]);
    await expectReplay(binding, trace(8));
    await expect(expectReplay(binding, trace(9))).rejects.toThrow(
      'no action of the code leads to state 3',
    );
  });

  test.each(Array.from({ length: 40 }, (_, i) => SEED + i))(
    'finds exactly the planted bug in the combination of seed %i',
    async (seed) => {
      const random = new Random(seed);
      const flip = (): boolean => random.below(2) === 0;
      const isAsync = flip();
      const hasActionOf = flip();
      const hasChoices = flip();
      const hasUnnamed = flip();
      const hasCopy = flip();
      const hasKey = flip();
      const states: State[] = [
        ['init', { s: { sum: 0, steps: 0, note: 'new', reply: 'no reply' } }],
      ];
      const totals = { sum: 0, steps: 0, reply: 'no reply' };
      while (totals.steps < 25) {
        const type = flip() ? 'Add' : 'Get';
        const n = 1 + random.below(3);
        Object.assign(
          totals,
          { steps: totals.steps + 1 },
          type === 'Add' ? { sum: totals.sum + n } : { reply: `sum ${totals.sum}` },
        );
        states.push([
          hasUnnamed && flip() ? '' : type,
          { s: { ...totals, note: type } },
          type === 'Add' ? { n } : {},
        ]);
      }
      const bugAt = 1 + random.below(25);
      const isInReply = flip();
      type Totals = { sum: number; steps: number };
      const stepWith =
        (wrong: number) =>
        (s: Totals, { type, n = 0 }: Partial<Action>, { choose }: World): unknown => {
          s.steps += hasChoices && s.steps % 5 === 0 ? choose([9, 1]) : 1;
          s.sum += Number(n) + (s.steps === wrong && !isInReply ? 100 : 0);
          const reply =
            s.steps === wrong && isInReply
              ? undefined
              : type === 'Get'
                ? `sum ${s.sum}`
                : UNCHANGED;
          return isAsync ? Promise.resolve(reply) : reply;
        };
      const bindingWith = (wrong: number) =>
        traceBinding<Totals>({
          create: () => ({ sum: 0, steps: 0 }),
          handlers: { Add: stepWith(wrong), Get: stepWith(wrong) },
          read: (s) => ({ s }),
          omit: ['s.note'],
          ...(!hasActionOf && { accept: { unmatched: ['Add', 'Get'] } }),
          returns: { variable: 's.reply', initial: 'no reply' },
          ...(hasActionOf
            ? { actionOf: (_state, _previous, picks) => ({ type: 'n' in picks ? 'Add' : 'Get' }) }
            : { actions: () => [{ type: 'Add' }, { type: 'Get' }] }),
          ...(hasCopy && { copy: (s) => ({ ...s }) }),
          ...(hasKey && { key: () => '' }),
        });
      const trace = quintTrace(folder, states);
      expect((await expectReplay(bindingWith(-1), trace)).claim).toMatch(
        /25 steps.*Not compared: s\.note,/,
      );
      await expect(expectReplay(bindingWith(bugAt), trace)).rejects.toThrow(
        `to state ${bugAt + 1} of the trace`,
      );
    },
  );
});

describe("Quint's picks", () => {
  const trace = (): string =>
    quintTrace(folder, [...upTo(0), ['', { x: 4 }, { n: 4, type: 'coin' }]]);
  const { code } = counted((c, { n, type_ }) => (c.x += type_ === 'coin' ? Number(n) : 0));

  test('reach actionOf, and become fields of its action unless it has its own', async () => {
    await expectReplay(
      traceBinding({
        ...code,
        actionOf: (_, __, { type }) => (type === 'coin' ? { type: 'Add' } : undefined),
      }),
      trace(),
    );
    await expect(
      expectReplay(traceBinding({ ...code, actionOf: () => ({ type: 'Add', n: 3 }) }), trace()),
    ).rejects.toThrow('code has 3');
  });

  test('become fields of a listed action', async () => {
    const listing = { actions: () => [{ type: 'Add' }], accept: { unmatched: ['Add'] } };
    await expectReplay(traceBinding({ ...code, ...listing }), trace());
  });

  test('are not advised for a trace without them, which may come from quint test', async () => {
    await expect(expectReplay(traceBinding(code), trace())).rejects.toThrow(
      "each branch of Quint's step",
    );
    folder.write({
      'test.itf.json': JSON.stringify({ vars: ['x'], states: [{ x: 0 }, { x: 1 }] }),
    });
    await expect(expectReplay(traceBinding(code), join(root, 'test.itf.json'))).rejects.toThrow(
      /`actions` to the binding$/,
    );
  });
});

describe("a stateful binding with replay: 'recorded'", () => {
  const spec = `CONSTANTS Client, Nil
VARIABLES holder, past
Init == holder = Nil /\\ past = [count |-> 0, who |-> {}]
Take(c) == holder = Nil /\\ holder' = c /\\ past' = [count |-> past.count + 1, who |-> past.who \\cup {c}]
Drop == holder # Nil /\\ holder' = Nil /\\ UNCHANGED past
Next == Drop \\/ \\E c \\in Client : Take(c)`;
  folder.write(module('Lock', spec, 'Client = {a, b} Nil = Nil'));

  /**
   * A trace without names, whose sets look like sequences. It repeats each state in which the lock
   * is free.
   */
  function turns(count: number, last = 'b'): string {
    const states = [{ holder: 'Nil', past: { count: 0, who: [] as string[] } }];
    for (let i = 1; i <= count; i++) {
      const past = { count: i, who: i < count ? ['a'] : ['a', 'b'] };
      states.push(
        { holder: i < count ? 'a' : last, past },
        { holder: 'Nil', past },
        { holder: 'Nil', past },
      );
    }
    folder.write({ 'turns.ndjson': states.map((state) => JSON.stringify(state)).join('\n') });
    return join(root, 'turns.ndjson');
  }

  /** The code lacks the guard of Take. */
  function lock(more: object = {}, lostAt = -1) {
    const calls = { handler: 0 };
    const binding = liveBinding({
      spec: 'Lock.tla',
      clock: 'virtual',
      replay: 'recorded',
      create: (): { holder: unknown; past: { count: number; who: Set<unknown> } } => ({
        holder: null,
        past: { count: 0, who: new Set() },
      }),
      handlers: {
        Take(s, { c }) {
          calls.handler++;
          s.holder = c;
          if (s.past.count !== lostAt) s.past = { count: s.past.count + 1, who: s.past.who.add(c) };
        },
        Drop(s) {
          calls.handler++;
          s.holder = null;
        },
      },
      read: (s) => s,
      ...more,
    });
    return { calls, binding };
  }

  test('takes each step three times, and says that it has not checked the guards', async () => {
    const { calls, binding } = lock();
    const { claim } = await expectReplay(binding, turns(300), { root });
    expect(claim).toMatch(
      /^TESTED .*1 trace, 600 steps.*Only the recorded steps were run.*Not checked:.*whether the code refuses/,
    );
    expect(calls.handler).toBe(1800);
  });

  test('finds a wrong effect', async () => {
    await expect(expectReplay(lock({}, 8).binding, turns(9), { root })).rejects.toThrow(
      'Take(c: "b") does not lead to state 26',
    );
  });

  test('passes records and sets as arguments, and searches for an argument that depends on the state', async () => {
    const inbox = `VARIABLES msgs, sum
Init == msgs = {} /\\ sum = 0
Send(m) == msgs' = msgs \\cup {m} /\\ UNCHANGED sum
Handle(m) == msgs' = msgs \\ {m} /\\ sum' = sum + m.n
Next == (\\E m \\in [to : {{"b", "a"}}, n : 1 .. 2] : Send(m)) \\/ \\E m \\in msgs : Handle(m)`;
    type Message = { readonly n: number; readonly to: readonly string[] };
    const all = [1, 2].map((n): Message => ({ to: ['b', 'a'], n }));
    const states = [[], all.slice(0, 1), all, all.slice(0, 1)].map((msgs, i) =>
      JSON.stringify({ msgs, sum: i < 3 ? 0 : 2 }),
    );
    folder.write({ ...module('Inbox', inbox), 'inbox.ndjson': states.join('\n') });
    const binding = liveBinding<{ msgs: Message[]; sum: number }, { type: string; m: Message }>({
      spec: 'Inbox.tla',
      replay: 'recorded',
      create: () => ({ msgs: [], sum: 0 }),
      handlers: {
        Send: (s, { m }) => s.msgs.push(m),
        Handle: (s, { m }) =>
          Object.assign(s, { msgs: s.msgs.filter(({ n }) => n !== m.n), sum: m.n }),
      },
      actions: ({ msgs }) => [
        ...all.map((m) => ({ type: 'Send', m })),
        ...msgs.map((m) => ({ type: 'Handle', m })),
      ],
      accept: { unmatched: ['Handle'] },
      read: (s) => s,
    });
    expect((await expectReplay(binding, join(root, 'inbox.ndjson'), { root })).claim).toMatch(
      /3 steps.*Accepted: that each call of Handle/,
    );
  });

  test("passes the arguments that TLC's JSON names", async () => {
    const start = [1, { holder: 'Nil', past: { count: 0, who: [] } }];
    const held = [2, { holder: 'b', past: { count: 1, who: ['b'] } }];
    const take = { name: 'Take', context: { c: 'b' }, parameters: ['c'] };
    folder.write({
      'dump.json': JSON.stringify({
        counterexample: { state: [start, held], action: [[start, take, held]] },
      }),
    });
    expect(
      (await expectReplay(lock().binding, join(root, 'dump.json'), { root })).traces,
    ).toMatchObject([{ steps: 1 }]);
  });

  test('finds the missing guard without the option', async () => {
    await expect(
      expectReplay(lock({ replay: undefined }).binding, turns(2), { root }),
    ).rejects.toThrow('the specification does not');
  });

  test('rejects a trace that the specification does not allow', async () => {
    await expect(expectReplay(lock().binding, turns(2, 'a'), { root })).rejects.toThrow(
      'does not fit the specification at state 5',
    );
  });

  test('compares every nested field, as conform does', async () => {
    const read = ({ past }: { past: { count: number } }): object => ({
      past: { count: past.count },
    });
    await expect(
      expectReplay(lock({ read, omit: ['holder'] }).binding, turns(2), { root }),
    ).rejects.toThrow('past.who: the trace has [], the code has nothing');
  });

  test('cannot serve expectRefusal, or code that reports its steps', async () => {
    await expect(expectRefusal(lock({}, 0).binding, turns(2), { root })).rejects.toThrow(
      'expectRefusal needs',
    );
    expect(() => lock({ relation: 'refines' })).toThrow('replay cannot be combined');
    expect(() => lock({ concurrency: 2 })).toThrow('replay cannot be combined');
  });
});

test('the audit of a JSON trace gets the same states as the audit of an ITF trace', async () => {
  const state = vi.spyOn(Audit.prototype, 'state');
  onTestFinished(() => state.mockRestore());
  const states = [0, 1, 2, 3].map((x) => ({ x }));
  folder.write({
    'count.json': JSON.stringify(states),
    'count.itf.json': JSON.stringify({ vars: ['x'], states }),
  });
  const audited = async (file: string): Promise<readonly unknown[]> => {
    state.mockClear();
    await expectReplay(liveBinding(counter), join(root, file), { root });
    return [...state.mock.calls];
  };
  const expected = await audited('count.itf.json');
  expect(expected).not.toEqual([]);
  expect(await audited('count.json')).toEqual(expected);
});

describe('a stateful binding', () => {
  folder.write(
    module(
      'Meter',
      `VARIABLES x, isOn
Init == x = 0 /\\ isOn = TRUE
Add == isOn /\\ x' = x + 1 /\\ UNCHANGED isOn
Off == isOn /\\ isOn' = FALSE /\\ UNCHANGED x
On == ~isOn /\\ isOn' = TRUE /\\ x' = 0
Next == Add \\/ Off \\/ On`,
    ),
  );
  type Meter = { x: number; isOn: boolean; refused: number };

  function meter(faults: Partial<Record<'Add' | 'Off' | 'On', (m: Meter) => unknown>> = {}) {
    const calls = { count: 0 };
    const handler = (type: keyof typeof faults, right: (m: Meter) => unknown) => (m: Meter) => {
      calls.count++;
      right(m);
      faults[type]?.(m);
    };
    const binding = liveBinding({
      spec: 'Meter.tla',
      create: (): Meter => ({ x: 0, isOn: true, refused: 0 }),
      handlers: {
        Add: handler('Add', (m) => m.isOn && m.x++),
        Off: handler('Off', (m) => Object.assign(m, { isOn: false })),
        On: handler('On', (m) => m.isOn || Object.assign(m, { x: 0, isOn: true })),
      },
      read: ({ x, isOn }) => ({ x, isOn }),
    });
    return { calls, binding };
  }
  const adding = (steps: number): readonly State[] =>
    upTo(steps).map(([action, variables]) => [action, { ...variables, isOn: true }]);
  const replayed = ({ binding }: ReturnType<typeof meter>, states: readonly State[]) =>
    expectReplay(binding, quintTrace(folder, states), { root });

  test('makes at most 15 times the calls for ten times the steps', async () => {
    const short = meter();
    const long = meter();
    await replayed(short, adding(200));
    await replayed(long, adding(2000));
    expect(long.calls.count).toBeLessThan(15 * short.calls.count);
  });

  test('tries the other actions only once in a state that the trace repeats', async () => {
    const lap: readonly State[] = [
      ...adding(3).slice(1),
      ['Off', { x: 3, isOn: false }],
      ['On', { x: 0, isOn: true }],
    ];
    const one = meter();
    await replayed(one, [...adding(0), ...Array.from({ length: 20 }, () => lap).flat()]);
    expect(one.calls.count).toBeLessThan(1000);
  });

  test.each([3, 150, 777, 1000])('finds a guard that is missing only in state %i', async (at) => {
    const faulty = meter({ On: (m) => m.x === at && Object.assign(m, { x: 0 }) });
    await expect(replayed(faulty, adding(1000))).rejects.toThrow(
      new RegExp(`On.*state ${at + 1} of the trace.*DIVERGENT`, 's'),
    );
  });

  test.each([3, 777])('finds a wrong step of the trace in state %i', async (at) => {
    const faulty = meter({ Add: (m) => m.x === at && m.x++ });
    await expect(replayed(faulty, adding(1000))).rejects.toThrow(/Add.*DIVERGENT/s);
  });

  test('tries every action in the first 100 states, and in the last one', async () => {
    for (const at of [99, 300]) {
      const faulty = meter({ Off: (m) => m.x === at && m.x++ });
      await expect(replayed(faulty, adding(300))).rejects.toThrow(/Off.*DIVERGENT/s);
    }
  });

  test('reports a bug that only the disabled actions together have caused', async () => {
    const faulty = meter({ On: (m) => ++m.refused === 40 && m.x++ });
    await expect(replayed(faulty, adding(400))).rejects.toThrow(/On.*DIVERGENT/s);
  });

  describe('whose actions the specification does not define', () => {
    /** Turns the meter off and on again after every third Add. */
    const laps = (count: number): readonly State[] => [
      ...adding(0),
      ...Array.from({ length: count }, (): readonly State[] => [
        ...adding(3).slice(1),
        ['Off', { x: 3, isOn: false }],
        ['On', { x: 0, isOn: true }],
      ]).flat(),
    ];

    type Counting = { x: number; isOn: boolean; steps: number };

    /** It counts the steps, so no key repeats. Bump and Again both take Add. */
    function renamed(lacksGuard: (steps: number) => boolean = () => false) {
      const calls = { count: 0 };
      const handler =
        (isEnabled: (m: Counting) => boolean, change: (m: Counting) => Partial<Counting>) =>
        (m: Counting) => {
          calls.count++;
          if (isEnabled(m)) Object.assign(m, change(m), { steps: m.steps + 1 });
        };
      const add = ({ x }: Counting) => ({ x: x + 1 });
      const binding = liveBinding({
        spec: 'Meter.tla',
        relation: 'refines',
        create: (): Counting => ({ x: 0, isOn: true, steps: 0 }),
        actions: () => [{ type: 'Bump' }, { type: 'Again' }, { type: 'Toggle' }],
        handlers: {
          Bump: handler((m) => m.isOn || lacksGuard(m.steps), add),
          Again: handler((m) => m.isOn, add),
          Toggle: handler(
            () => true,
            (m) => ({ isOn: !m.isOn, x: m.isOn ? m.x : 0 }),
          ),
        },
        read: ({ x, isOn }) => ({ x, isOn }),
      });
      return { calls, binding };
    }

    test('makes at most 15 times the calls for ten times the steps', async () => {
      const short = renamed();
      const long = renamed();
      await replayed(short, laps(30));
      await replayed(long, laps(300));
      expect(long.calls.count).toBeLessThan(15 * short.calls.count);
    });

    test.each([4, 204, 494])('finds a guard that is missing only after %i steps', async (at) => {
      await expect(
        replayed(
          renamed((steps) => steps === at),
          laps(100),
        ),
      ).rejects.toThrow(new RegExp(`Bump.*state ${at + 1} of the trace.*DIVERGENT`, 's'));
    });
  });
});
