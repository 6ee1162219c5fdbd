/**
 * Runs TLC's server and one local worker process. Each has its own guard, so neither outlives this
 * process.
 */

import { copyFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { EngineFailure, type Question, type ServerAddress } from '../engine.ts';
import { type Scratch, withScratch } from '../process/guarded.ts';
import type { Run } from './answer.ts';
import { type Installed, javaOptions, librariesOf, Tail } from './run.ts';
import { CODE, type Message, MessageReader, Transcript } from './transcript.ts';

const SERVER = 'tlc2.tool.distributed.TLCServer';
const WORKER = 'tlc2.tool.distributed.TLCWorker';
/**
 * The name of the configuration's copy. Workers ask for files without a folder, so the original
 * name could select another file.
 */
const CONFIG = 'LockstepDistributed';
/** How long the server's last messages may arrive after the worker has exited. */
const GRACE_MS = 1000;
/** A worker makes this remote call once for each block of states. */
const BLOCK_CALL = 'FPSetRMI.containsBlock(';
/** Matches the lines of Java's log of remote calls. */
const CALL_LOG = /sun\.rmi\.|RMI TCP Connection/;
/** Matches a worker's own output. Its other lines come from the specification. */
const WORKER_ROUTINE =
  /^(TLC [Ww]orker |Parsing file |Semantic processing |Starting\.\.\. |Error: VM does not allow |Worker will be identified )|, work completed at: /;

export interface ServerRun extends Run {
  /** Whether a worker found a violation or an evaluation error. The server does not say which. */
  readonly violated: boolean;
  /** The numbers of worker threads that joined, and that were lost. */
  readonly joined: number;
  readonly lost: number;
  /**
   * The numbers of blocks of states that the workers expanded, and that went back to the queue
   * after a failure.
   */
  readonly blocks: number;
  readonly repeated: number;
}

/**
 * The shell command for a worker on another machine. The server connects back to the worker, so the
 * worker must name its own address.
 */
export function workerCommand({ host, port }: ServerAddress): string {
  return `java -XX:+UseParallelGC -cp tla2tools.jar -Djava.rmi.server.hostname="$(hostname)" -D${SERVER}.port=${port} ${WORKER} ${host}`;
}

/**
 * @param onReady called once workers can join
 * @throws EngineFailure if the server or the local worker fails
 */
export function runServer(
  tlc: Installed,
  question: Question,
  address: ServerAddress,
  onReady: () => void,
): Promise<ServerRun> {
  return withScratch((server) =>
    withScratch(async (worker) => {
      const output = new ServerOutput(question);
      let workerFailure: Promise<unknown> | undefined;
      const onLine = (line: string, stream: 'stdout' | 'stderr'): void => {
        output.read(line, stream);
        if (output.isOver()) server.stop();
        // An earlier worker could join another server that holds the port.
        else if (workerFailure === undefined && output.count(CODE.serverReady) > 0) {
          onReady();
          workerFailure = runWorker(tlc, worker, question, address, output).catch(
            (error: unknown) => {
              server.stop();
              return error;
            },
          );
        }
      };
      copyFileSync(question.config, join(server.folder, `${CONFIG}.cfg`));
      const ended = await server.run(
        { program: tlc.java, args: serverArguments(tlc, question, address, server.folder) },
        {
          onLine,
          limits: { outputBytes: Number.POSITIVE_INFINITY },
          interrupted: () => question.interrupted?.() === true,
        },
      );
      worker.stop();
      const failure = await workerFailure;
      if (failure !== undefined && !output.transcript.finished) throw failure;
      return output.result(ended);
    }),
  );
}

function serverArguments(
  tlc: Installed,
  question: Question,
  { host, port }: ServerAddress,
  scratch: string,
): readonly string[] {
  const { spec, checkDeadlock } = question;
  return [
    // The server looks for the workers' modules only in its own folder and in the libraries.
    ...javaOptions(tlc, scratch, [dirname(spec), ...librariesOf(question)]),
    `-Djava.rmi.server.hostname=${host}`,
    // The number of blocks, which is needed to count generated states, appears only in this log.
    '-Djava.rmi.server.logCalls=true',
    `-D${SERVER}.port=${port}`,
    `-D${SERVER}.report=1000`,
    SERVER,
    '-tool',
    ...['-metadir', join(scratch, 'meta'), '-checkpoint', '0', '-fp', '0'],
    ...(checkDeadlock === false ? ['-deadlock'] : []),
    ...['-config', CONFIG, basename(spec)],
  ];
}

/** @throws EngineFailure if the worker exits early, because the server would then wait for ever */
async function runWorker(
  tlc: Installed,
  scratch: Scratch,
  question: Question,
  address: ServerAddress,
  server: ServerOutput,
): Promise<void> {
  const { workers = 1, onPrint } = question;
  const tail = new Tail();
  const args = [
    ...javaOptions(tlc, scratch.folder, []),
    '-Djava.rmi.server.hostname=127.0.0.1',
    `-D${SERVER}.port=${address.port}`,
    `-D${WORKER}.threadCount=${workers}`,
    WORKER,
    address.host,
  ];
  const onLine = (line: string, stream: 'stdout' | 'stderr'): void => {
    tail.add(line);
    if (stream === 'stdout' && !WORKER_ROUTINE.test(line)) onPrint?.(line);
  };
  const { cut } = await scratch.run({ program: tlc.java, args }, { onLine });
  const dismissed = (): boolean => server.count(CODE.workerDismissed) > 0;
  if (cut === 'stopped' || dismissed()) return;
  await sleep(GRACE_MS);
  if (!dismissed())
    throw new EngineFailure('tlc', "TLC's local worker ended before the search did", tail.text());
}

/** The server's output so far. */
class ServerOutput {
  readonly transcript: Transcript;
  private readonly reader: MessageReader;
  private readonly tail: Tail = new Tail();
  private readonly counts: Map<number, number> = new Map();
  private blocks = 0;

  constructor({ onProgress, onNotice }: Question) {
    this.transcript = new Transcript({ onProgress });
    const message = (message: Message): void => {
      const { code, text } = message;
      this.counts.set(code, this.count(code) + 1);
      if (code === CODE.workerLost) onNotice?.(text.trim());
      // The server words the number of initial states differently, and says goodbye after its last
      // message.
      if (code !== CODE.initial && !this.transcript.finished) this.transcript.message(message);
    };
    this.reader = new MessageReader({ message, line: (text) => this.transcript.line(text) });
  }

  read(line: string, stream: 'stdout' | 'stderr'): void {
    if (stream === 'stdout') this.reader.read(line);
    else if (line.includes(BLOCK_CALL)) this.blocks++;
    if (stream === 'stdout' || !CALL_LOG.test(line)) this.tail.add(line);
  }

  /** How many messages had this code. */
  count(code: number): number {
    return this.counts.get(code) ?? 0;
  }

  /** Whether the server has finished or failed. It does not always exit then. */
  isOver(): boolean {
    const { finished, wrong, problems } = this.transcript;
    return (
      finished || wrong !== undefined || problems.length > 0 || this.reader.failure !== undefined
    );
  }

  /** @throws EngineFailure if the server reported an error of its own */
  result(ended: Run['ended']): ServerRun {
    const { transcript, blocks } = this;
    const tail = this.tail.text();
    const violated = this.count(CODE.behaviour) > 0;
    const [problem] = transcript.problems;
    if (problem !== undefined && !violated) {
      const why =
        /Port already in use: \d+/.exec(problem.text)?.[0].concat('; choose another with --port') ??
        problem.text.trim();
      throw new EngineFailure('tlc', `TLC's server failed: ${why}`, tail);
    }
    const joined = this.count(CODE.workerJoined);
    const lost = this.count(CODE.workerLost);
    const repeated = this.count(CODE.blockRepeated);
    // The server is killed after its last message, possibly in the middle of its goodbye.
    const garbled =
      transcript.finished || ended.cut !== undefined ? this.reader.failure : this.reader.close();
    return { transcript, garbled, ended, tail, violated, joined, lost, blocks, repeated };
  }
}
