/** Other runtimes are imitated by changing what async hooks report. */
import hooks, { type HookCallbacks } from 'node:async_hooks';
import { syncBuiltinESMExports } from 'node:module';
import { afterEach, expect, test, vi } from 'vitest';

type Change = (callbacks: HookCallbacks) => HookCallbacks;

const { createHook } = hooks;
const source = new URL(
  '../../../../conformance/runner/stateful/pending-work/self-test.ts',
  import.meta.url,
);
let copies = 0;
let isOver = false;

/** Loads a new copy of the module, because it keeps its result. */
async function selfTest(change: Change): Promise<() => void> {
  const { requireTracking } = await import(`${source}?copy=${copies++}`);
  isOver = false;
  vi.spyOn(hooks, 'createHook').mockImplementation((callbacks) => {
    const hook = createHook(change(callbacks));
    const disable = hook.disable.bind(hook);
    hook.disable = () => {
      isOver = true;
      return disable();
    };
    return hook;
  });
  syncBuiltinESMExports();
  return requireTracking;
}

const probesEnded = () => expect.poll(() => isOver).toBe(true);

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

const withoutType =
  (hidden: RegExp): Change =>
  (callbacks) => ({
    ...callbacks,
    init: (id, type, ...rest) => hidden.test(type) || callbacks.init?.(id, type, ...rest),
  });

const withoutMember =
  (owner: RegExp, member: string): Change =>
  (callbacks) => ({
    ...callbacks,
    init(id, type, trigger, object) {
      const get = (_: object, name: string) =>
        name === member ? undefined : Reflect.get(object, name);
      callbacks.init?.(id, type, trigger, owner.test(type) ? new Proxy(object, { get }) : object);
    },
  });

test('this version of Node passes, and the hook is removed afterwards', async () => {
  const requireTracking = await selfTest((callbacks) => callbacks);
  expect(requireTracking).not.toThrow();
  await probesEnded();
  expect(requireTracking).not.toThrow();
});

test('fake timers that were installed before Lockstep loaded cause no refusal', async () => {
  vi.useFakeTimers();
  try {
    syncBuiltinESMExports();
    const requireTracking = await selfTest((callbacks) => callbacks);
    expect(requireTracking).not.toThrow();
  } finally {
    vi.useRealTimers();
    syncBuiltinESMExports();
  }
  await probesEnded();
});

test.each<[string, Change, string]>([
  ['settled promises', (callbacks) => ({ ...callbacks, promiseResolve() {} }), 'promises'],
  ['new promises', withoutType(/PROMISE$/), 'promises, files'],
  ['ticks', withoutType(/TickObject/), 'nextTick'],
  ['microtasks', withoutType(/Microtask/), 'queueMicrotask'],
  ['immediates', withoutType(/Immediate/), 'setImmediate'],
  ['timers', withoutType(/Timeout/), 'timers'],
  ['file callbacks', withoutType(/FSREQCALLBACK/), 'files'],
  ['cryptographic jobs', withoutType(/REQUEST/), 'node:crypto, WebCrypto'],
  ['compression', withoutType(/ZLIB/), 'node:zlib'],
  ['_destroyed', withoutMember(/Timeout|Immediate/, '_destroyed'), 'setImmediate, timers'],
  ['_idleTimeout', withoutMember(/Timeout/, '_idleTimeout'), 'timers'],
  ['_repeat', withoutMember(/Timeout/, '_repeat'), 'timers'],
  ['run', withoutMember(/REQUEST/, 'run'), 'node:crypto'],
  ['write', withoutMember(/ZLIB/, 'write'), 'node:zlib'],
])('a runtime that hides %s is refused at once', async (_, change, kinds) => {
  expect(await selfTest(change)).toThrow(
    `cannot track pending work on Node ${process.versions.node} (${kinds})`,
  );
  await probesEnded();
});

test('a runtime that does not report callbacks is refused when the probes have ended', async () => {
  const requireTracking = await selfTest((callbacks) => ({ ...callbacks, before() {} }));
  requireTracking();
  await probesEnded();
  expect(requireTracking).toThrow('WebCrypto');
});
