/** The program of a pool's threads and processes. It runs one job after another. */
import { parentPort, workerData } from 'node:worker_threads';
import { packError } from '../threads.ts';
import type { JobContext, Order, Reply } from './messages.ts';

const PROGRESS_MS = 200;

const stop: Int32Array = workerData ?? new Int32Array(1);

function reply(message: Reply<unknown, unknown>): void {
  if (parentPort === null) process.send?.(message);
  else parentPort.postMessage(message);
}

async function run({ module, job }: Order): Promise<void> {
  let reported = Number.NEGATIVE_INFINITY;
  const context: JobContext<unknown> = {
    isStopped: () => Atomics.load(stop, 0) !== 0,
    send: (message) => reply({ k: 'message', message }),
    progress(message) {
      if (performance.now() - reported < PROGRESS_MS) return;
      reported = performance.now();
      context.send(message());
    },
  };
  try {
    const { work }: { work(job: unknown, context: JobContext<unknown>): unknown } = await import(
      module
    );
    reply({ k: 'done', answer: await work(job, context) });
  } catch (error) {
    reply({ k: 'threw', error: packError(error) });
  }
}

if (parentPort === null) process.on('message', run).on('disconnect', () => process.exit());
else parentPort.on('message', run);
