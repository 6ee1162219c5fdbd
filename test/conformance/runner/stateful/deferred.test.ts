import { AsyncLocalStorage } from 'node:async_hooks';
import { pbkdf2, randomBytes } from 'node:crypto';
import { readFile, readFileSync } from 'node:fs';
import { readFile as read } from 'node:fs/promises';
import { setImmediate, setTimeout } from 'node:timers/promises';
import { promisify } from 'node:util';
import { gzip, gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { check, module, project } from './support.ts';

const folder = project();
folder.write(module('Once', "VARIABLE x\nInit == x = 0\nSet == x = 0 /\\ x' = 1\nNext == Set"));
const file = `${folder.path}/Once.tla`;
const NOTHING_LEFT = /^TESTED (?!.*the code leaves)/;

/**
 * `prepare` runs for each system, and its result is the action. The action must get `add` called
 * exactly once. The binding has `copy`, so its timers are real.
 */
function checked(prepare: (add: () => void) => () => unknown) {
  const systemWith = (s: { x: number; isSet: boolean }) => ({ s, set: prepare(() => void s.x++) });
  const start = ({ s, set }: ReturnType<typeof systemWith>) =>
    !s.isSet && Object.assign(s, { isSet: true }) && set();
  return check(folder, {
    spec: 'Once.tla',
    timeout: 1e5,
    create: () => systemWith({ x: 0, isSet: false }),
    copy: ({ s }) => systemWith({ ...s }),
    concurrency: 1,
    handlers: { Set: start },
    read: ({ s }) => ({ x: s.x }),
    key: ({ s }) => s,
  });
}

const waiter = (add: () => void, outcome: 0 | 1) => {
  let wake = () => {};
  new Promise<void>((...settle) => {
    wake = settle[outcome];
  }).then(add, add);
  return wake;
};

test.each<[string, Parameters<typeof checked>[0], RegExp]>([
  ['a new promise', (add) => () => Promise.resolve().then(add), NOTHING_LEFT],
  ['an earlier promise that resolves', (add) => waiter(add, 0), NOTHING_LEFT],
  ['an earlier promise that rejects', (add) => waiter(add, 1), NOTHING_LEFT],
  ['nextTick', (add) => () => process.nextTick(() => queueMicrotask(add)), NOTHING_LEFT],
  [
    'a chain of immediates',
    (add) => () => setImmediate().then(setImmediate).then(setImmediate).then(add),
    NOTHING_LEFT,
  ],
  ['a timer without delay', (add) => () => setTimeout(0).then(add), /^INCOMPLETE .* a real timer/],
  ['a file read', (add) => () => read(file).then(add), /^INCOMPLETE .* a file operation/],
  [
    'a file read with a callback',
    (add) => () => readFile(file, add),
    /^INCOMPLETE .* a file operation/,
  ],
  ['cryptography', (add) => () => pbkdf2('a', 'b', 1000, 8, 'sha1', add), /^INCOMPLETE .*PBKDF2/],
  [
    'WebCrypto',
    (add) => () => crypto.subtle.digest('SHA-256', new Uint8Array(1)).then(add),
    /^INCOMPLETE .*HASH/,
  ],
  ['compression', (add) => () => gzip('a', add), /^INCOMPLETE .*ZLIB/],
])(
  "async work that an action does not await finishes before the code's state is read (work: %s)",
  async (_, prepare, claim) => {
    const unawaited = (isWrong: boolean) =>
      checked((add) => {
        const start = prepare(add);
        return () => void [start(), isWrong && add()];
      });
    expect((await unawaited(false)).claim).toMatch(claim);
    expect((await unawaited(true)).divergence?.differences).toMatchObject([
      { path: 'x', spec: '1', code: '2' },
    ]);
  },
);

test.each<[string, () => unknown]>([
  ['a cleared timer', () => clearTimeout(globalThis.setTimeout(() => {}, 1e6))],
  ['synchronous work', () => [readFileSync(file), randomBytes(4), gzipSync('a')]],
  ['awaited work', () => Promise.all([read(file), setTimeout(2), promisify(gzip)('a')])],
])('an action that uses %s leaves no background work', async (_, work) => {
  expect((await checked((add) => () => [add(), work()][1])).claim).toMatch(NOTHING_LEFT);
});

test.each<[string, () => unknown]>([
  ['a real timer', () => setTimeout(1e6)],
  ['MESSAGEPORT', () => new MessageChannel().port1.unref()],
])('the check is incomplete if an action leaves a resource open (%s)', async (name, work) => {
  expect((await checked((add) => () => void [add(), work()])).claim).toMatch(
    new RegExp(`^INCOMPLETE .*${name}`),
  );
});

test('the check is incomplete if an action returns while a file read that it queued in the background is still pending', async () => {
  let submit = (_: () => void) => {};
  void (async () => {
    for (;;) {
      const job = await new Promise<() => void>((resolve) => {
        submit = resolve;
      });
      readFile(file, job);
    }
  })();
  expect((await checked((add) => () => submit(add))).claim).toMatch(
    /^INCOMPLETE .* a file operation/,
  );
});

test('a real timer that the binding accepts never fires, so that its delay cannot decide the result', async () => {
  const later = globalThis.setTimeout;
  const fired: object[] = [];
  const { claim, gaps } = await check(folder, {
    spec: 'Once.tla',
    timeout: 1e5,
    accept: { unawaited: ['Set'] },
    create: () => ({ x: 0 }),
    handlers: {
      async Set(s) {
        s.x = 1;
        later(() => fired.push(s), 200);
      },
    },
    read: (s) => s,
  });
  expect([claim.split(' ')[0], gaps]).toEqual(['TESTED', ['unawaited Set']]);
  await setTimeout(250);
  expect(fired).toEqual([]);
});

test('an unhandled promise rejection is reported as a divergence', async () => {
  const { divergence } = await checked(() => () => void Promise.reject(new Error('disk full')));
  expect(divergence?.message).toBe('the code raised an error in Set: disk full');
});

test('the check is incomplete if a timer changes its state 50 ms after an action has returned', async () => {
  const { claim } = await checked((add) => () => void setTimeout(50).then(add));
  expect(claim).toMatch(/^INCOMPLETE /);
});

test('the check is incomplete if the child process under test reports that a background task is still running', async () => {
  const script = `require('readline').createInterface(process.stdin).on('line', (line) => {
    const { path = [], next = [] } = JSON.parse(line), seen = (x) => ({ variables: { x }, key: '' });
    console.log(JSON.stringify({ lockstep: 1, state: seen(Math.min(path.length, 1)), next: next.map(() => seen(1)), pending: 'a fiber' }));
  })`;
  const { claim } = await check(folder, {
    spec: 'Once.tla',
    timeout: 1e5,
    command: [process.execPath, '-e', script],
  });
  expect(claim).toMatch(/^INCOMPLETE .* a fiber, which the code leaves running/);
});

test('an exception in a nextTick callback is reported as a divergence', async () => {
  const fail = () => {
    throw new Error('no listener');
  };
  const { divergence } = await checked(() => () => process.nextTick(fail));
  expect(divergence?.message).toBe('the code raised an error in Set: no listener');
});

test.each<[string, object]>([
  ['no options', {}],
  ['copy', { copy: (s: object) => ({ ...s }) }],
  ['clock', { clock: 'virtual' }],
])(
  'an error of an earlier system is reported with its line and with advice (the binding has %s)',
  async (_, options) => {
    // Each system throws in the context of the first one, as a timer of that system would.
    let inFirst: ReturnType<typeof AsyncLocalStorage.snapshot> | undefined;
    const create = () => {
      inFirst?.(() => process.nextTick(fail));
      inFirst ??= AsyncLocalStorage.snapshot();
      return { x: 0 };
    };
    const fail = () => {
      throw new Error('too late');
    };
    const result = check(folder, {
      spec: 'Once.tla',
      timeout: 1e5,
      create,
      handlers: { Set: (s) => void Object.assign(s, { x: 1 }) },
      read: ({ x }) => ({ x }),
      ...options,
    });
    await expect(result).rejects.toThrow(
      /The code threw an error after its action had ended: too late \(at .*deferred.test.ts:\d+\)/,
    );
    await expect(result).rejects.toThrow('). Stop its work in `teardown`');
  },
);
