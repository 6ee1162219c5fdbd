import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import { MessageChannel, type MessagePort, Worker } from 'node:worker_threads';
import { messageOf } from '../../../server/world/errors.ts';
import type { Version } from '../replies.ts';

/** Runs slow scripts in a worker thread. */

/** The thread's port for commands, and the word on which it waits for their replies. */
export interface ThreadData {
  readonly port: MessagePort;
  readonly signal: Int32Array;
}

/** A command of a script. */
export interface Call {
  readonly words: readonly string[];
  /** The protocol version in which the script wants the reply. */
  readonly version: Version;
}

/** A script's reply, or the reason why it was stopped. */
export type Ran = { readonly said: string } | { readonly why: string };

/** A message from the thread. */
export type WorkerMessage = 'ready' | Ran;

interface Waiting {
  readonly words: readonly string[];
  /** Executes a script's command. Returning `undefined` ends the script. */
  readonly answer: (call: Call) => string | undefined;
  done(ran: Ran): void;
}

/** Returns the URL of the thread's module, which needs a loader when it is run from the sources. */
function program(): URL {
  const source = new URL('./worker.ts', import.meta.url);
  if (!import.meta.url.endsWith('.ts')) return new URL(source.href.replace(/\.ts$/, '.js'));
  const loader = new URL(
    './esm/api/index.mjs',
    pathToFileURL(createRequire(import.meta.url).resolve('tsx')),
  );
  const text = `import { register } from '${loader}'; register(); await import('${source}');`;
  return new URL(`data:text/javascript,${encodeURIComponent(text)}`);
}

/**
 * Runs scripts in a thread that starts on first use. They cannot block the server, and can be
 * killed.
 */
export class ScriptThread {
  /** The time limit of a script, in milliseconds. */
  private readonly limit: number;
  private worker: Worker | undefined;
  private isReady = false;
  private readonly waiting: Waiting[] = [];
  private running: Waiting | undefined;
  private timer: NodeJS.Timeout | undefined;

  constructor(limit: number) {
    this.limit = limit;
  }

  /** Queues a script. @param words the arguments of `redis.lua` */
  run(words: readonly string[], answer: Waiting['answer']): Promise<Ran> {
    return new Promise((done) => {
      this.waiting.push({ words, answer, done });
      this.advance();
    });
  }

  /** Kills the running script. Returns false if there is none. */
  kill(why: string): boolean {
    if (this.running === undefined) return false;
    this.end(why);
    this.advance();
    return true;
  }

  async close(): Promise<void> {
    const { worker } = this;
    for (const { done } of this.waiting.splice(0)) done({ why: 'the server ends' });
    this.end('the server ends');
    await worker?.terminate();
  }

  private advance(): void {
    if (this.waiting.length === 0 || this.running !== undefined) return;
    this.worker ??= this.start();
    if (!this.isReady) return;
    this.running = this.waiting.shift();
    this.worker.postMessage(this.running?.words);
    clearTimeout(this.timer);
    this.timer = setTimeout(
      () => this.kill(`a script may run for ${this.limit / 1000} seconds; this one was stopped`),
      this.limit,
    );
  }

  private start(): Worker {
    const { port1: own, port2: port } = new MessageChannel();
    const signal = new Int32Array(new SharedArrayBuffer(4));
    const worker = new Worker(program(), {
      workerData: { port, signal } satisfies ThreadData,
      transferList: [port],
    });
    own.on('message', (call: Call) => {
      if (worker !== this.worker) return;
      own.postMessage(this.running?.answer(call) ?? null);
      Atomics.add(signal, 0, 1);
      Atomics.notify(signal, 0);
    });
    worker.on('message', (said: WorkerMessage) => {
      if (worker !== this.worker) return;
      if (said === 'ready') this.isReady = true;
      else this.settle(said);
      this.advance();
    });
    const lost = (why: string): void => {
      own.close();
      if (worker !== this.worker) return;
      // If the thread fails to start, the next script fails too, because it would otherwise wait
      // for ever.
      if (!this.isReady) this.running = this.waiting.shift();
      this.end(why);
      this.advance();
    };
    worker.on('error', (error) => lost(`the script was ended: ${messageOf(error)}`));
    worker.on('exit', () => lost('the script was ended'));
    worker.unref();
    own.unref();
    return worker;
  }

  private settle(ran: Ran): void {
    clearTimeout(this.timer);
    const { running } = this;
    this.running = undefined;
    running?.done(ran);
  }

  private end(why: string): void {
    const { worker } = this;
    [this.worker, this.isReady] = [undefined, false];
    this.settle({ why });
    void worker?.terminate();
  }
}
