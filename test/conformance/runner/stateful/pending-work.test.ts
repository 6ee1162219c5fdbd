/**
 * Every kind of pending work, in every kind of binding, with right and wrong code. The expected
 * verdicts do not depend on the version of Node.
 */
import nodeCrypto from 'node:crypto';
import { once } from 'node:events';
import fs from 'node:fs';
import { PassThrough, Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import timers from 'node:timers/promises';
import { promisify } from 'node:util';
import zlib from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { check, module, project } from './support.ts';

const folder = project();
folder.write({
  ...module('Once', "VARIABLE x\nInit == x = 0\nSet == x = 0 /\\ x' = 1\nNext == Set"),
  // Node reads this file in several chunks.
  data: 'a'.repeat(150_000),
});
const file = `${folder.path}/data`;
const fileBlob = await fs.openAsBlob(file);

const { subtle } = crypto;
const bytes = new Uint8Array(16);
const aes = { name: 'AES-GCM', length: 128, iv: bytes };
const pbkdf2 = { name: 'PBKDF2', hash: 'SHA-256', salt: bytes, iterations: 200 };
const ecdsa = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const secret = await subtle.generateKey(aes, true, ['encrypt', 'decrypt']);
const password = await subtle.importKey('raw', bytes, 'PBKDF2', false, ['deriveBits', 'deriveKey']);
const pair = await subtle.generateKey(ecdsa, true, ['sign', 'verify']);
const keptDigest = subtle.digest.bind(subtle);
const keptGzip = promisify(zlib.gzip);
const webAssembly = Reflect.get(globalThis, 'WebAssembly');
const emptyModule = Buffer.from('\0asm\x01\0\0\0');
const ignore = () => {};

type Kinds = Record<string, () => Promise<unknown>>;

/** The next action cannot start before this work has ended, so it is never left pending. */
const PROMPT: Kinds = {
  'a promise': () => Promise.resolve(),
  nextTick: () => new Promise((done) => process.nextTick(done)),
  queueMicrotask: () => new Promise<void>((done) => queueMicrotask(done)),
  setImmediate: () => new Promise((done) => setImmediate(done)),
  'a chain of immediates': () =>
    timers.setImmediate().then(timers.setImmediate).then(timers.setImmediate),
  'scheduler.yield': () => timers.scheduler.yield(),
  'a cleared immediate': async () => clearImmediate(setImmediate(ignore)),
  'a cleared timer': async () => clearTimeout(setTimeout(ignore, 1e6)),
  'a stream in memory': () => Readable.from(['a', 'b']).pipe(new PassThrough()).toArray(),
  'a web stream': () => buffer(Readable.toWeb(Readable.from([bytes]))),
  'a Blob': () => new Blob(['a', bytes]).text(),
  "a Blob's stream": () => buffer(new Blob(['a', bytes]).stream()),
  'a synchronous file read': async () => fs.readFileSync(file),
  'synchronous cryptography': async () => [
    nodeCrypto.pbkdf2Sync('a', 'b', 1, 8, 'sha1'),
    nodeCrypto.sign(null, bytes, nodeCrypto.generateKeyPairSync('ed25519').privateKey),
    crypto.getRandomValues(new Uint8Array(1)),
  ],
  'synchronous compression': async () => zlib.gunzipSync(zlib.gzipSync('a')),
};

/** The runner waits for this work, but reports it as pending unless the code awaits it too. */
const BACKGROUND: Kinds = {
  'a timer without delay': () => new Promise((done) => setTimeout(done)),
  'a promised timer': () => timers.setTimeout(0),
  'scheduler.wait': () => timers.scheduler.wait(0),
  'subtle.digest': () => subtle.digest('SHA-256', bytes),
  'subtle.digest, kept at import': () => keptDigest('SHA-256', bytes),
  'subtle.deriveBits': () => subtle.deriveBits(pbkdf2, password, 128),
  'subtle.deriveKey': () => subtle.deriveKey(pbkdf2, password, aes, false, ['encrypt']),
  'subtle.generateKey': () => subtle.generateKey(ecdsa, false, ['sign']),
  'subtle.encrypt': () => subtle.encrypt(aes, secret, bytes),
  'a subtle.decrypt that fails': () => subtle.decrypt(aes, secret, bytes).catch(ignore),
  'subtle.sign and verify': async () =>
    subtle.verify(ecdsa, pair.publicKey, await subtle.sign(ecdsa, pair.privateKey, bytes), bytes),
  pbkdf2: () => promisify(nodeCrypto.pbkdf2)('a', 'b', 200, 8, 'sha1'),
  scrypt: () => new Promise((done) => nodeCrypto.scrypt('a', 'b', 8, { N: 16 }, done)),
  hkdf: () => promisify(nodeCrypto.hkdf)('sha256', 'a', 'b', 'c', 8),
  randomBytes: () => promisify(nodeCrypto.randomBytes)(8),
  checkPrime: () => new Promise((done) => nodeCrypto.checkPrime(7n, done)),
  'gzip, kept at import': () => keptGzip('a'),
  brotli: () => promisify(zlib.brotliCompress)('a'),
  'a gunzip that fails': () => promisify(zlib.gunzip)('not gzip').catch(ignore),
  CompressionStream: () =>
    buffer(new Blob(['a']).stream().pipeThrough(new CompressionStream('gzip'))),
  'fs.readFile': () => promisify(fs.readFile)(file),
  'fs.promises.readFile': () => fs.promises.readFile(file),
  'a file read that fails': () => fs.promises.readFile(`${file}.missing`).catch(ignore),
  'a file handle': async () => (await fs.promises.open(file)).close(),
  'a directory': async () => (await fs.promises.opendir(folder.path)).close(),
  "a file's stream": () => once(fs.createReadStream(file).resume(), 'close'),
  "a file's Blob": () => fileBlob.text(),
  "the stream of a file's Blob": () => buffer(fileBlob.stream()),
  'a Blob of two files': () => new Blob([fileBlob, 'a', fileBlob]).text(),
  'WebAssembly.compile': () => webAssembly.compile(emptyModule),
  'WebAssembly.instantiate': () => webAssembly.instantiate(emptyModule),
};

interface System {
  x: number;
  isSet: boolean;
}

const base = {
  spec: 'Once.tla',
  timeout: 1e5,
  create: (): System => ({ x: 0, isSet: false }),
  // Without a refused action, the runner has no second path to try, and needs few replays.
  actions: ({ isSet }: System) => (isSet ? [] : [{ type: 'Set' }]),
  read: ({ x }: System) => ({ x }),
};

/**
 * Right code reaches the specification's state only when the work ends. Wrong code is in that state
 * until then. So a runner that reads too early gets both verdicts wrong.
 */
function action(work: () => Promise<unknown>, isAwaited: boolean, isWrong: boolean) {
  return (s: System) => {
    if (s.isSet) return undefined;
    s.isSet = true;
    if (isWrong) s.x = 1;
    const done = work().then(() => void s.x++);
    return isAwaited ? done : undefined;
  };
}

/** With `copy`, the clock is real, and a search replaces the test sequences. */
const real = { ...base, copy: (s: System): System => ({ ...s }), concurrency: 1 };
const NOTHING_LEFT = /^TESTED (?!.*the code leaves )/;
const WRONG = [{ path: 'x', spec: '1', code: '2' }];

describe.each(Object.entries({ ...PROMPT, ...BACKGROUND }))('%s', (name, work) => {
  test.each([true, false])(
    'the verdicts with a real clock are right (awaited: %s)',
    async (isAwaited) => {
      const checked = (isWrong: boolean) =>
        check(folder, { ...real, handlers: { Set: action(work, isAwaited, isWrong) } });
      expect((await checked(false)).claim).toMatch(
        isAwaited || name in PROMPT ? NOTHING_LEFT : /^INCOMPLETE .* the code leaves /,
      );
      expect((await checked(true)).divergence?.differences).toMatchObject(WRONG);
    },
  );

  test.each([true, false])(
    'the verdicts with a virtual clock are right (awaited: %s)',
    async (isAwaited) => {
      const checked = (isWrong: boolean) =>
        check(folder, {
          ...base,
          concurrency: 1,
          handlers: { Set: action(work, isAwaited, isWrong) },
        });
      expect((await checked(false)).claim).toMatch(/^TESTED/);
      expect((await checked(true)).divergence?.differences).toMatchObject(WRONG);
    },
  );
});

test('a write to a zlib stream that `create` has opened is pending work', async () => {
  const checked = (isWrong: boolean) =>
    check<System & { stream: zlib.Gzip }>(folder, {
      ...base,
      create: () => ({ ...base.create(), stream: zlib.createGzip() }),
      key: ({ x, isSet }) => ({ x, isSet }),
      copy: (s) => ({ ...s }),
      concurrency: 1,
      handlers: {
        Set: (s) =>
          action(() => new Promise((done) => s.stream.write('a', done)), false, isWrong)(s),
      },
    });
  expect((await checked(false)).claim).toMatch(/^INCOMPLETE .*ZLIB/);
  expect((await checked(true)).divergence?.differences).toMatchObject(WRONG);
});

test.each<[string, () => unknown, RegExp]>([
  ['an interval', () => setInterval(ignore, 1e6), /^INCOMPLETE .* a real timer/],
  [
    'a wait for shared memory',
    () => Reflect.get(Atomics, 'waitAsync')(new Int32Array(new SharedArrayBuffer(4)), 0, 0),
    /^INCOMPLETE .*Atomics.waitAsync/,
  ],
  ['an open port', () => new MessageChannel(), /^INCOMPLETE .*MESSAGEPORT/],
  ['an open watcher', () => fs.watch(file), /^INCOMPLETE .*FSEVENTWRAP/],
  ['a closed watcher', () => fs.watch(file).close(), NOTHING_LEFT],
])('only a resource that stays open is reported as pending (%s)', async (_, open, claim) => {
  const handlers = { Set: action(async () => open(), false, false) };
  expect((await check(folder, { ...real, handlers })).claim).toMatch(claim);
});

test("a user's variable is still found behind a function of Node, and beside the names of Node's helpers", async () => {
  const ArrayPrototypePush = Function.prototype.call.bind(Array.prototype.push);
  const calls: number[] = [];
  const count = promisify((done: (error: null) => void) => {
    ArrayPrototypePush(calls, 1);
    done(null);
  });
  const { claim } = await check(folder, { ...real, handlers: { Set: action(count, true, false) } });
  expect(claim).toMatch(/^TESTED .* the actions change calls, which is outside/);
});
