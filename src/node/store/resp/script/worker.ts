import { parentPort, receiveMessageOnPort, workerData } from 'node:worker_threads';
import { messageOf } from '../../../server/world/errors.ts';
import type { Version } from '../replies.ts';
import { Interpreter } from './interpreter.ts';
import type { Call, ThreadData, WorkerMessage } from './script-thread.ts';

/**
 * The worker thread that runs slow scripts, one at a time. It blocks while the server executes a
 * script's command.
 */

const { port, signal }: ThreadData = workerData;

/**
 * Sends a command to the server, and waits for its reply.
 * @throws Error if the server ends the script
 */
function call(words: readonly string[], version: Version): string {
  const before = Atomics.load(signal, 0);
  port.postMessage({ words, version } satisfies Call);
  let answer: { readonly message: unknown } | undefined;
  // The wait is repeated because a profiler can wake the thread early.
  while (answer === undefined) {
    Atomics.wait(signal, 0, before);
    answer = receiveMessageOnPort(port);
  }
  if (typeof answer.message !== 'string') throw new Error('the script was ended');
  return answer.message;
}

const interpreter = new Interpreter(call, false);
const say = (said: WorkerMessage): void => parentPort?.postMessage(said);

parentPort?.on('message', (words: readonly string[]) => {
  try {
    say({ said: interpreter.run(words) });
  } catch (error) {
    say({ why: messageOf(error) });
  }
});
say('ready');
