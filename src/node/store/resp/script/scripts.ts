import { setImmediate } from 'node:timers/promises';
import type { Result as Submitted } from '../../../server/contract/server.ts';
import { messageOf } from '../../../server/world/errors.ts';
import { Store } from '../../kv/data/store.ts';
import { submit } from '../../kv/key-store.ts';
import { type KeyResponse, lengthOf, type StoreKeyOp } from '../../kv/operations.ts';
import * as reply from '../replies.ts';
import {
  type Result,
  ScriptCache,
  type ScriptStep,
  type Scripts,
  type ScriptTransaction,
} from '../script-transaction.ts';
import type { Serving } from '../waits.ts';
import { boundsOf, DryRun, Elsewhere } from './dry-run.ts';
import { Interpreter, TooSlow } from './interpreter.ts';
import { ScriptThread } from './script-thread.ts';

/** A server's script runner. */

/** The maximum number of attempts when other clients keep changing a transaction's keys. */
const MAX_RUNS = 1000;
/** The limits of one batch, in transactions and in bytes. A single transaction may exceed them. */
const MAX_BATCH = 100;
const MAX_SIZE = 1_048_576;
/** The maximum size of the keys and values in one write, in bytes. */
const MAX_WRITTEN = 8_388_608;

/**
 * After running scripts for this many milliseconds, the server does other work before the next one.
 */
const MAX_STILL = 5;
/** The maximum number of scripts that are remembered as slow. */
const MAX_SLOW = 1000;

/**
 * Runs scripts on the server's own thread, because most finish faster than a message to another
 * thread. A script that exceeds its budget is stopped, and runs in the worker thread from then on.
 */
class QuickScripts {
  private interpreter: Interpreter | undefined;
  private answer: (words: readonly string[], version: reply.Version) => string = () => '';
  private readonly slow: Set<string> = new Set();
  private stillSince = 0;

  /** Returns `undefined` if the script is too slow. @throws the error from `answer` */
  async run(
    words: readonly string[],
    answer: (words: readonly string[], version: reply.Version) => string,
  ): Promise<string | undefined> {
    const [, hash = ''] = words;
    if (this.slow.has(hash)) return undefined;
    if (performance.now() - this.stillSince > MAX_STILL) {
      await setImmediate();
      this.stillSince = performance.now();
    }
    this.interpreter ??= new Interpreter((said, version) => this.answer(said, version), true);
    this.answer = answer;
    try {
      return this.interpreter.run(words);
    } catch (error) {
      if (!(error instanceof TooSlow)) throw error;
      if (this.slow.size === MAX_SLOW) this.slow.clear();
      this.slow.add(hash);
      return undefined;
    }
  }
}

type Noticing = ReturnType<Store['noticing']>;
type Failed = Exclude<Submitted<never>, { readonly type: 'done' }>;

/** A queued transaction. */
interface Waiting {
  readonly transaction: ScriptTransaction;
  readonly size: number;
  /** The keys that it declares. */
  readonly keys: readonly string[];
  runs: number;
  done(result: Result): void;
}

const failed = (message: string): Result => ({ failure: reply.error('ERR', message) });
const ACROSS: Result = { failure: reply.error('CROSSSLOT', 'the keys are not all in one group') };

function sizeOf(transaction: ScriptTransaction): number {
  const lengths = transaction.steps.flatMap((step) =>
    'words' in step ? step.words.map((word) => word.length) : step.map(lengthOf),
  );
  return lengths.reduce((sum, length) => sum + length, 0);
}

/**
 * Runs scripts optimistically. A script runs on this server's copy of its group's state. Its
 * changes are written only if all the keys that it used are unchanged, and otherwise it runs again.
 * So other servers see only its effects.
 *
 * Queued scripts run as one batch, with one read and one write, so the clients of one server do not
 * conflict with each other.
 */
export class ServerScripts implements Scripts {
  readonly cache: ScriptCache = new ScriptCache();
  private readonly server: Serving;
  private readonly quick: QuickScripts = new QuickScripts();
  private readonly thread: ScriptThread;
  /** By group. */
  private readonly waiting: Map<number, Waiting[]> = new Map();
  private readonly busy: Set<number> = new Set();

  /** @param limit milliseconds that a script may run */
  constructor(server: Serving, limit: number) {
    this.server = server;
    this.thread = new ScriptThread(limit);
  }

  run(transaction: ScriptTransaction, keys: readonly string[]): Promise<Result> {
    return new Promise((done) =>
      this.add({ transaction, size: sizeOf(transaction), keys, runs: 0, done }),
    );
  }

  kill(why = 'Script killed by user with SCRIPT KILL...'): boolean {
    return this.thread.kill(why);
  }

  close(): Promise<void> {
    return this.thread.close();
  }

  private add(one: Waiting): void {
    const [group = 0, ...others] = new Set(one.keys.map((key) => this.server.groupOf(key)));
    if (others.length > 0) return one.done(ACROSS);
    const waiting = this.waiting.get(group) ?? [];
    this.waiting.set(group, waiting);
    waiting.push(one);
    if (!this.busy.has(group)) void this.serve(group, waiting);
  }

  private async serve(group: number, waiting: Waiting[]): Promise<void> {
    this.busy.add(group);
    while (waiting.length > 0) {
      let n = 0;
      let size = 0;
      for (const one of waiting) {
        size += one.size;
        if (n === MAX_BATCH || (n > 0 && size > MAX_SIZE)) break;
        n += 1;
      }
      await this.attempt(group, waiting.splice(0, n));
    }
    this.busy.delete(group);
  }

  private async attempt(group: number, batch: readonly Waiting[]): Promise<void> {
    // A leader's local state is probably current. If it is not, the conditional write fails and the
    // batch runs again.
    const status = this.server.status().groups[group];
    const isSure = status?.role !== 'leader' || batch.some(({ runs }) => runs > 0);
    const state = isSure ? await this.latest(group) : this.own(group, status.time);
    if ('message' in state)
      return this.goOn(batch, () => ({ failure: reply.error('CLUSTERDOWN', state.message) }));
    const { store, isEarly } = state;
    const dryRun = new DryRun(store, (key) => this.server.groupOf(key) === group);
    const results: (Result | Elsewhere)[] = [];
    for (const { transaction } of batch) results.push(await this.perform(dryRun, transaction));
    const changes = dryRun.changes();
    const expected = dryRun.expected();
    // Even a read-only batch needs a write if it saw a key expire before the log did, or if it ran
    // on a state that may be stale.
    if (changes.length > 0 || (expected.length > 0 && (isEarly() || !isSure))) {
      const written = changes.reduce((sum, op) => sum + lengthOf(op), 0);
      if (written > MAX_WRITTEN)
        return this.apart(group, batch, `a script writes at most ${MAX_WRITTEN} bytes`);
      const ops: readonly StoreKeyOp[] =
        changes.length > 0 ? changes : [{ type: 'time', key: this.keyIn(group) }];
      const write = await submit(this.server, { type: 'conditional', expected, ops });
      if (write.type !== 'done')
        return this.goOn(batch, () => ({ failure: reply.failureOf(write) }));
      if (write.response.type === 'done') return this.goOn(batch, () => undefined);
      if (write.response.type === 'error') return this.apart(group, batch, write.response.message);
    }
    this.goOn(batch, (_, n) => results[n]);
  }

  /** Returns this server's local state of a group, at this time. */
  private own(group: number, time: number): Noticing {
    let store = Store.EMPTY;
    this.server.watch(group, (latest) => {
      store = latest;
    })();
    return store.noticing(Math.max(store.now, time));
  }

  /** Returns a group's state with all acknowledged writes, at the leader's time. */
  private async latest(group: number): Promise<Noticing | Failed> {
    const [state, time] = await Promise.all([
      new Promise<Submitted<Store>>((done) => this.server.look(group, done)),
      submit(this.server, { type: 'time', key: this.keyIn(group) }),
    ]);
    if (state.type !== 'done') return state;
    if (time.type !== 'done') return time;
    return state.response.noticing(
      Math.max(state.response.now, time.response.type === 'integer' ? time.response.value : 0),
    );
  }

  /** Runs a transaction, and undoes it if it fails. */
  private async perform(
    dryRun: DryRun,
    transaction: ScriptTransaction,
  ): Promise<Result | Elsewhere> {
    const undo = dryRun.begin();
    try {
      if (!dryRun.holds(transaction.expected)) return { lapsed: true };
      const said: (string | readonly KeyResponse[])[] = [];
      for (const step of transaction.steps)
        said.push(
          'words' in step ? await this.interpret(dryRun, transaction, step) : dryRun.execute(step),
        );
      return { said };
    } catch (error) {
      undo();
      return error instanceof Elsewhere ? error : failed(messageOf(error));
    }
  }

  /** Runs a script. @throws the error that ended it */
  private async interpret(
    dryRun: DryRun,
    transaction: ScriptTransaction,
    { words, isReadOnly }: ScriptStep,
  ): Promise<string> {
    const bounds = boundsOf(transaction, isReadOnly);
    const undo = dryRun.begin();
    const said = await this.quick.run(words, (command, version) =>
      dryRun.call(command, version, bounds),
    );
    if (said !== undefined) return said;
    undo();
    let reason: unknown;
    const ran = await this.thread.run(words, (call) => {
      try {
        return dryRun.call(call.words, call.version, bounds);
      } catch (error) {
        reason = error;
        return undefined;
      }
    });
    if (reason !== undefined) throw reason;
    if ('why' in ran) throw new Error(ran.why);
    return ran.said;
  }

  /** Completes the transactions that have a result, and retries the others. */
  private goOn(
    batch: readonly Waiting[],
    resultOf: (one: Waiting, n: number) => Result | Elsewhere | undefined,
  ): void {
    for (const [n, one] of batch.entries()) {
      const result = resultOf(one, n);
      const runs = one.runs + 1;
      // A script that declared no keys is retried in the group of the first key that it used.
      if (result instanceof Elsewhere) {
        if (one.keys.length > 0) one.done(ACROSS);
        else this.add({ ...one, keys: [result.key], runs });
      } else if (result !== undefined) one.done(result);
      else if (runs < MAX_RUNS) this.add({ ...one, runs });
      else
        one.done(failed(`the script ran ${MAX_RUNS} times, but others changed its keys each time`));
    }
  }

  /**
   * Retries a failed batch one transaction at a time, because only their total may have exceeded a
   * limit.
   */
  private async apart(group: number, batch: readonly Waiting[], message: string): Promise<void> {
    if (batch.length === 1) return this.goOn(batch, () => failed(message));
    for (const one of batch) await this.attempt(group, [one]);
  }

  /** A key of a group. */
  private keyIn(group: number): string {
    return this.server.status().groups[group]?.from ?? '';
  }
}
