/**
 * Refuses a runtime on which pending work cannot be tracked, because correct code would fail there
 * and wrong code could pass. Bun and Deno report too little to async hooks, and any release of Node
 * may change the private members that `resources.ts` uses.
 *
 * Each probe starts one kind of work, and is judged before the event loop turns. No work can have
 * called back by then, so the host's speed does not matter, and a synchronous check need not wait.
 * When the work ends, the probe also confirms that it no longer counts as pending. Nothing waits
 * for that second result: the tracker asks again in each turn, so it stops waiting for work whose
 * end it cannot see.
 */
import { AsyncLocalStorage, createHook } from 'node:async_hooks';
import { randomBytes, webcrypto } from 'node:crypto';
import { access, promises as files } from 'node:fs';
import * as timers from 'node:timers';
import { deflateRaw, deflateRawSync } from 'node:zlib';
import { usageError } from '../../../checker/index.ts';
import { nodeGlobal } from '../../../support/index-node.ts';
import {
  endsSoon,
  endsWithCallback,
  isOpen,
  needsWatching,
  type Resource,
  watch,
} from './resources.ts';

/** How the tracker regards some work. It is `noticed` if a hook was called but nothing is open. */
type Status = 'unseen' | 'noticed' | 'ends soon' | 'stays open';

interface Probe {
  readonly name: string;
  readonly expected: readonly Status[];
  /** The function that starts the work, if a test's fake timers may have replaced it. */
  readonly uses?: object;
  /** Starts the work, and calls `done` when it has ended. */
  start(done: () => void): unknown;
}

/** What the hooks have reported about one probe. */
interface Observed {
  isNoticed: boolean;
  readonly open: Map<number, Resource>;
}

// These are kept now, because a test may mock them before its first check.
const { setImmediate, clearImmediate, setTimeout, clearTimeout, setInterval } = timers;
const { queueMicrotask } = nodeGlobal();
const { nextTick } = nodeGlobal().process;

function probes(): readonly Probe[] {
  const settled = Promise.resolve();
  const finished = (name: string, work: () => unknown): Probe => ({
    name,
    expected: ['unseen', 'noticed'],
    start(done) {
      work();
      done();
    },
  });
  const lasting = (name: string, set: () => NodeJS.Timeout): Probe => ({
    name,
    expected: ['stays open'],
    uses: setTimeout,
    start: (done) => Promise.resolve(set()).then(clearTimeout).then(done),
  });
  const brief = (name: string, start: Probe['start']): Probe => ({
    name,
    expected: ['ends soon'],
    start,
  });
  return [
    { name: 'promises', expected: ['noticed'], start: (done) => settled.then(done) },
    // `done` settles a promise that was created earlier.
    { name: 'promises', expected: ['noticed'], start: (done) => done() },
    { name: 'nextTick', expected: ['noticed'], uses: nextTick, start: (done) => nextTick(done) },
    {
      name: 'queueMicrotask',
      expected: ['noticed'],
      uses: queueMicrotask,
      start: (done) => queueMicrotask(done),
    },
    { ...brief('setImmediate', (done) => setImmediate(done)), uses: setImmediate },
    finished('setImmediate', () => clearImmediate(setImmediate(() => {}))),
    { ...brief('timers', (done) => setTimeout(done, 0)), uses: setTimeout },
    finished('timers', () => clearTimeout(setTimeout(() => {}, 0))),
    lasting('timers', () => setTimeout(() => {}, 2)),
    lasting('timers', () => setInterval(() => {}, 1)),
    brief('files', (done) => access('.', done)),
    brief('files', (done) => files.access('.').then(done, done)),
    brief('node:crypto', (done) => randomBytes(1, done)),
    finished('node:crypto', () => randomBytes(1)),
    // Not a key, because Node 20 aborts if a thread is terminated while it creates one.
    brief('WebCrypto', (done) =>
      webcrypto.subtle.digest('SHA-256', new Uint8Array(1)).then(done, done),
    ),
    brief('node:zlib', (done) => deflateRaw('a', done)),
    finished('node:zlib', () => deflateRawSync('a')),
  ];
}

/** The names of the probes that have failed in this thread so far. */
let failures: ReadonlySet<string> | undefined;

/** The first call runs the probes. @throws TlaError `usage` */
export function requireTracking(): void {
  failures ??= runProbes();
  if (failures.size === 0) return;
  const { bun, deno, node } = process.versions;
  const other = (bun && `Bun ${bun}`) ?? (deno && `Deno ${deno}`);
  const remedy =
    other === undefined
      ? 'Remove any mocks of these functions, or use another version of Node and report this as a bug of Lockstep'
      : 'Run this check with Node';
  throw usageError(
    `Lockstep cannot track pending work on ${other ?? `Node ${node}`} (${[...failures].join(', ')}), so its verdict could be wrong. ${remedy}`,
  );
}

function runProbes(): ReadonlySet<string> {
  const failed = new Set<string>();
  const current = new AsyncLocalStorage<Observed>();
  const owners = new Map<number, Observed>();
  const notice = (): Observed | undefined => {
    const observed = current.getStore();
    if (observed !== undefined) observed.isNoticed = true;
    return observed;
  };
  const hook = createHook({
    init(id, type, trigger, object) {
      const observed = notice();
      if (observed === undefined || !needsWatching(id, type, trigger, object)) return;
      owners.set(id, observed);
      watch({ type, object }, () => observed.open.set(id, { type, object }));
    },
    promiseResolve: notice,
    before(id) {
      const open = owners.get(id)?.open;
      const resource = open?.get(id);
      if (resource !== undefined && endsWithCallback(resource)) open?.delete(id);
    },
  }).enable();
  const run = async ({ name, expected, start }: Probe): Promise<void> => {
    const observed: Observed = { isNoticed: false, open: new Map() };
    const context = await new Promise((resolve) => {
      current.run(observed, start, () => resolve(current.getStore()));
      if (!expected.includes(statusOf(observed))) failed.add(name);
    });
    if (context !== observed || [...observed.open.values()].some(isOpen)) failed.add(name);
  };
  const runs = probes()
    .filter(({ uses }) => !isFakeTimer(uses))
    .map((probe) => run(probe).catch(() => failed.add(probe.name)));
  void Promise.all(runs).then(() => {
    hook.disable();
    current.disable();
  });
  return failed;
}

function statusOf({ isNoticed, open }: Observed): Status {
  const pending = [...open.values()].filter(isOpen);
  if (pending.length === 0) return isNoticed ? 'noticed' : 'unseen';
  return pending.every(endsSoon) ? 'ends soon' : 'stays open';
}

/**
 * The fake timers of vitest, Jest and Sinon carry their clock. A setup file may install them before
 * Lockstep loads, and they say nothing about the runtime.
 */
function isFakeTimer(start: object | undefined): boolean {
  return start !== undefined && 'clock' in start;
}
