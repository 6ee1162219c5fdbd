/** A replay fires the timers that calls leave behind, and looks for the end of each wait. */
import { describe, expect, test } from 'vitest';
import { liveBinding, traceBinding } from '../../../../conformance/runner/stateful/index.ts';
import { expectReplay } from '../../../../conformance/workflows/vitest/index.ts';
import { Counter, counter, module, project } from '../stateful/support.ts';
import { quintTrace } from './itf.ts';

const folder = project();
const options = { root: folder.path };

const upTo = (last: number): string =>
  quintTrace(
    folder,
    Array.from({ length: last + 1 }, (_, x) => ['Add', { x }]),
  );

/** The counter's code, where the first call of Add starts a timer. */
function withTimer(callback: (c: Counter) => void) {
  const Add = (c: Counter): void => {
    if (c.x === 0) setTimeout(() => callback(c), 5000);
    c.add();
  };
  const { create, read } = counter;
  return { create, read, handlers: { ...counter.handlers, Add } };
}

const wipe = (c: Counter): void => void Object.assign(c, { x: 0 });
const wipeLate = (c: Counter): void => void (c.x === 2 && wipe(c));

describe('with a specification', () => {
  const replay = (code: ReturnType<typeof withTimer>) =>
    expectReplay(liveBinding({ spec: 'Counter.tla', ...code }), upTo(3), options);

  test.each([
    ['at once', wipe],
    ['only after a later call', wipeLate],
  ])('a timer that does damage %s is a difference', async (_, callback) => {
    await expect(replay(withTimer(callback))).rejects.toThrow(/timer of 5000 ms.*DIVERGENT/s);
  });

  test('a timer that throws is a difference', async () => {
    await expect(replay(withTimer(() => expect.unreachable('late')))).rejects.toThrow('DIVERGENT');
  });

  test('a harmless timer is fired, and passes', async () => {
    let fired = 0;
    await replay(withTimer(() => fired++));
    expect(fired).toBeGreaterThan(0);
  });

  test('a call that hangs is a gap, even if the trace does not make it', async () => {
    const Reset = async (c: Counter) => (c.x === 1 ? new Promise(() => {}) : c.reset());
    const hanging = { ...counter, handlers: { ...counter.handlers, Reset } };
    await expect(expectReplay(liveBinding(hanging), upTo(2), options)).rejects.toThrow(
      "accept: { waiting: ['Reset'] },",
    );
  });

  test('a call passes if only several calls after the trace end its wait', async () => {
    const gate = `VARIABLES x, waiters
Init == x = 0 /\\ waiters = 0
Wait == x < 3 /\\ waiters = 0 /\\ waiters' = 1 /\\ UNCHANGED x
Add == x < 3 /\\ x' = x + 1 /\\ waiters' = IF x = 2 THEN 0 ELSE waiters
Next == Wait \\/ Add`;
    folder.write(module('Gate', gate));
    const binding = liveBinding({
      spec: 'Gate.tla',
      create: (): { x: number; waiters: (() => void)[] } => ({ x: 0, waiters: [] }),
      handlers: {
        async Wait({ x, waiters }) {
          if (x < 3 && waiters.length === 0) await new Promise<void>((end) => waiters.push(end));
        },
        Add(s) {
          if (s.x < 3 && ++s.x === 3) s.waiters.pop()?.();
        },
      },
      read: ({ x, waiters }) => ({ x, waiters: waiters.length }),
    });
    const trace = quintTrace(folder, [
      ['init', { x: 0, waiters: 0 }],
      ['Wait', { x: 0, waiters: 1 }],
    ]);
    expect((await expectReplay(binding, trace, options)).traces).toMatchObject([{ steps: 1 }]);
  });
});

describe.each([
  ['a trace binding', (code: ReturnType<typeof withTimer>) => traceBinding(code)],
  [
    "`replay: 'recorded'`",
    (code: ReturnType<typeof withTimer>) =>
      liveBinding({ spec: 'Counter.tla', replay: 'recorded', ...code }),
  ],
])('with %s', (_, bind) => {
  test.each([
    ['at once', wipe],
    ['only at the end', wipeLate],
  ])('a timer that changes the state %s is a gap', async (_, callback) => {
    await expect(expectReplay(bind(withTimer(callback)), upTo(2), options)).rejects.toThrow(
      "accept: { unawaited: ['Add'] },",
    );
  });

  test('a timer that `create` starts is fired too', async () => {
    const create = (): Counter => {
      const c = new Counter();
      setInterval(() => wipe(c), 1000);
      return c;
    };
    const code = { ...withTimer(() => {}), create };
    await expect(expectReplay(bind(code), upTo(2), options)).rejects.toThrow("['create'");
  });

  test('a harmless timer is fired, and passes', async () => {
    let fired = 0;
    await expectReplay(bind(withTimer(() => fired++)), upTo(2), options);
    expect(fired).toBeGreaterThan(0);
  });

  test('a call that still waits at the end is a gap', async () => {
    const code = withTimer(() => {});
    const Add = (c: Counter) => new Promise(() => c.add());
    await expect(
      expectReplay(bind({ ...code, handlers: { ...code.handlers, Add } }), upTo(2), options),
    ).rejects.toThrow("accept: { waiting: ['Add'] },");
  });
});
