import { createHash } from 'node:crypto';
import { setImmediate } from 'node:timers/promises';
import type { Result as Submitted } from '../../../server/server.ts';
import { messageOf } from '../../../server/world/errors.ts';
import { Store } from '../../kv/data/store.ts';
import { type KeyResponse, type KvResponse, lengthOf, type StoreKeyOp, type StoreOp } from '../../kv/operations.ts';
import * as reply from '../replies.ts';
import type { Result, ScriptStep, Scripts, Whole } from '../script-transaction.ts';
import type { Serving } from '../waits.ts';
import { boundsOf, Elsewhere, Trial } from './dry-run.ts';
import { Interpreter, TooSlow } from './interpreter.ts';
import { ScriptThread } from './script-thread.ts';

/** Scripts on the server's side: those that are kept for its clients, and those that run. */

/** So often a whole is done, until nobody else has changed its keys meanwhile. */
const MAX_RUNS = 1000;
/** So many wholes are done at once, and so many bytes of them, unless there is only one. */
const MAX_BATCH = 100;
const MAX_SIZE = 1_048_576;
/** The keys and values that are written at once have so many bytes. */
const MAX_WRITTEN = 8_388_608;

/** Milliseconds after which the server does what else it has to do, before the next script. */
const MAX_STILL = 5;
/** Of so many scripts it is known that they are not for the server's own thread. */
const MAX_SLOW = 1000;

/**
 * Runs scripts in the server's own thread, where most are done before another thread would have heard of them. Those that would take longer end there, and
 * have a thread for themselves from then on.
 */
class QuickScripts {
  private interpreter: Interpreter | undefined;
  private answer: (words: readonly string[], version: reply.Version) => string = () => '';
  private readonly slow: Set<string> = new Set();
  private stillSince = 0;

  /** @returns undefined where it has not come to its end @throws what `answer` has thrown */
  async run(words: readonly string[], answer: (words: readonly string[], version: reply.Version) => string): Promise<string | undefined> {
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

/** A whole that nobody has an answer to. */
interface Waiting {
  readonly whole: Whole;
  readonly size: number;
  /** Those that it says it needs. */
  readonly keys: readonly string[];
  runs: number;
  done(result: Result): void;
}

const failed = (message: string): Result => ({ failure: reply.error('ERR', message) });
const ACROSS: Result = { failure: reply.error('CROSSSLOT', 'the keys are not all in one group') };

function sizeOf(whole: Whole): number {
  const lengths = whole.steps.flatMap((step) => ('words' in step ? step.words.map((word) => word.length) : step.map(lengthOf)));
  return lengths.reduce((sum, length) => sum + length, 0);
}

/**
 * Scripts, and transactions with them. They are done where they were asked for, on the state that this server has of their group, and what they change is
 * written if all keys that they have named are still as they were. Otherwise they are done again. So the other servers see what a script has done, and not how.
 *
 * What waits while others are on their way is done with one look, and one write, one after another: clients of one server do not get in each other's way.
 */
class Wholes {
  private readonly server: Serving;
  private readonly quick: QuickScripts = new QuickScripts();
  private readonly thread: ScriptThread;
  /** By group. */
  private readonly waiting: Map<number, Waiting[]> = new Map();
  private readonly busy: Set<number> = new Set();

  constructor(server: Serving, thread: ScriptThread) {
    [this.server, this.thread] = [server, thread];
  }

  /** @param keys that it says it needs */
  run(whole: Whole, keys: readonly string[]): Promise<Result> {
    return new Promise((done) => this.add({ whole, size: sizeOf(whole), keys, runs: 0, done }));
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
      let [n, size] = [0, 0];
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
    // A leader most likely has the latest state. Where it has not, or leads no more, what it has done is not written, and done again.
    const isSure = this.server.status().groups[group]?.role !== 'leader' || batch.some(({ runs }) => runs > 0);
    const state = isSure ? await this.latest(group) : this.own(group);
    if ('message' in state) return this.goOn(batch, () => ({ failure: reply.error('CLUSTERDOWN', state.message) }));
    const { store, isEarly } = state;
    const trial = new Trial(store, (key) => this.server.groupOf(key) === group);
    const results: (Result | Elsewhere)[] = [];
    for (const { whole } of batch) results.push(await this.perform(trial, whole));
    const changes = trial.changes();
    const expected = trial.expected();
    // Also where nothing is written: if a key was found gone only because of the time, the log has to know that time.
    if (changes.length > 0 || isEarly() || (!isSure && expected.length > 0)) {
      const written = changes.reduce((sum, op) => sum + lengthOf(op), 0);
      if (written > MAX_WRITTEN) return this.apart(group, batch, `a script writes at most ${MAX_WRITTEN} bytes`);
      const ops: readonly StoreKeyOp[] = changes.length > 0 ? changes : [{ type: 'time', key: this.keyIn(group) }];
      const write = await this.ask({ type: 'conditional', expected, ops });
      if (write.type !== 'done') return this.goOn(batch, () => ({ failure: reply.failureOf(write) }));
      if (write.response.type === 'done') return this.goOn(batch, () => undefined);
      if (write.response.type === 'error') return this.apart(group, batch, write.response.message);
    }
    this.goOn(batch, (_, n) => results[n]);
  }

  /** The state that this server has of a group, at the time of its clock. */
  private own(group: number): Noticing {
    let store = Store.EMPTY;
    this.server.watch(group, (latest) => {
      store = latest;
    })();
    return store.noticing(Math.max(store.now, Date.now()));
  }

  /** The state of a group with all that was acknowledged by now, at the time of its leader. */
  private async latest(group: number): Promise<Noticing | Failed> {
    const [state, time] = await Promise.all([
      new Promise<Submitted<Store>>((done) => this.server.look(group, done)),
      this.ask({ type: 'time', key: this.keyIn(group) }),
    ]);
    if (state.type !== 'done') return state;
    if (time.type !== 'done') return time;
    return state.response.noticing(Math.max(state.response.now, time.response.type === 'integer' ? time.response.value : 0));
  }

  /** Does a whole, or nothing of it. */
  private async perform(trial: Trial, whole: Whole): Promise<Result | Elsewhere> {
    const undo = trial.begin();
    try {
      if (!trial.holds(whole.expected)) return { lapsed: true };
      const said: (string | readonly KeyResponse[])[] = [];
      for (const step of whole.steps) said.push('words' in step ? await this.interpret(trial, whole, step) : trial.execute(step));
      return { said };
    } catch (error) {
      undo();
      return error instanceof Elsewhere ? error : failed(messageOf(error));
    }
  }

  /** Runs a script. @throws what has ended it */
  private async interpret(trial: Trial, whole: Whole, { words, isReadOnly }: ScriptStep): Promise<string> {
    const bounds = boundsOf(whole, isReadOnly);
    const undo = trial.begin();
    const said = await this.quick.run(words, (command, version) => trial.call(command, version, bounds));
    if (said !== undefined) return said;
    undo();
    let reason: unknown;
    const ran = await this.thread.run(words, (call) => {
      try {
        return trial.call(call.words, call.version, bounds);
      } catch (error) {
        reason = error;
        return undefined;
      }
    });
    if (reason !== undefined) throw reason;
    if ('why' in ran) throw new Error(ran.why);
    return ran.said;
  }

  /** Ends those that have a result, and does the others again. */
  private goOn(batch: readonly Waiting[], resultOf: (one: Waiting, n: number) => Result | Elsewhere | undefined): void {
    for (const [n, one] of batch.entries()) {
      const result = resultOf(one, n);
      const runs = one.runs + 1;
      // Who has named no key before is sent to the group of the first.
      if (result instanceof Elsewhere) {
        if (one.keys.length > 0) one.done(ACROSS);
        else this.add({ ...one, keys: [result.key], runs });
      } else if (result !== undefined) one.done(result);
      else if (runs < MAX_RUNS) this.add({ ...one, runs });
      else one.done(failed(`the script ran ${MAX_RUNS} times, but others changed its keys each time`));
    }
  }

  /** What is too much for all of them may not be for each. */
  private async apart(group: number, batch: readonly Waiting[], message: string): Promise<void> {
    if (batch.length === 1) return this.goOn(batch, () => failed(message));
    for (const one of batch) await this.attempt(group, [one]);
  }

  /** A key of a group. */
  private keyIn(group: number): string {
    return this.server.status().groups[group]?.from ?? '';
  }

  private ask(op: StoreOp): Promise<Submitted<KvResponse>> {
    return new Promise((done) => this.server.submit(op, done));
  }
}

/** So many bytes of scripts are kept. */
const MAX_KEPT = 16_777_216;

export class ServerScripts implements Scripts {
  private readonly wholes: Wholes;
  private readonly thread: ScriptThread;
  /** By hash, those first that were not used for the longest time. */
  private readonly kept: Map<string, string> = new Map();
  private size = 0;

  /** @param limit milliseconds that a script may run */
  constructor(server: Serving, limit: number) {
    this.thread = new ScriptThread(limit);
    this.wholes = new Wholes(server, this.thread);
  }

  keep(script: string): string {
    const hash = createHash('sha1').update(script, 'latin1').digest('hex');
    this.forget(hash);
    this.kept.set(hash, script);
    this.size += script.length;
    for (const old of this.kept.keys()) {
      if (this.size <= MAX_KEPT) break;
      this.forget(old);
    }
    return hash;
  }

  find(hash: string): string | undefined {
    const script = this.kept.get(hash);
    if (script === undefined) return undefined;
    this.kept.delete(hash);
    this.kept.set(hash, script);
    return script;
  }

  forget(hash: string): void {
    this.size -= this.kept.get(hash)?.length ?? 0;
    this.kept.delete(hash);
  }

  forgetAll(): void {
    this.kept.clear();
    this.size = 0;
  }

  run(whole: Whole, keys: readonly string[]): Promise<Result> {
    return this.wholes.run(whole, keys);
  }

  kill(): boolean {
    return this.thread.kill('Script killed by user with SCRIPT KILL...');
  }

  close(): Promise<void> {
    return this.thread.close();
  }
}
