/** The entry point of a thread in the pool. It receives one job after another, and sends back progress and outcomes. */
import { parentPort, workerData } from 'node:worker_threads';
import { Interrupted, type PoolStart, packError } from '../../support/threads.ts';
import { type Job, perform } from './job.ts';
import type { ThreadMessage } from './pool.ts';

/** Milliseconds between two reports of progress. */
const PROGRESS_MS = 200;

const send = (message: ThreadMessage): void => parentPort?.postMessage(message);

const { stop }: PoolStart = workerData;

async function work(job: Job): Promise<ThreadMessage> {
  let spoken = Number.NEGATIVE_INFINITY;
  const outcome = await perform(job, {
    warn: (text) => send({ k: 'warning', text }),
    progress(p, soFar) {
      if (Atomics.load(stop, 0) !== 0 && p !== undefined) throw new Interrupted();
      const now = performance.now();
      if (now - spoken < PROGRESS_MS) return;
      spoken = now;
      send({ k: 'progress', progress: p, soFar: soFar() });
    },
  });
  return { k: 'done', outcome };
}

parentPort?.on('message', (job: Job) => {
  void work(job)
    .catch((error: unknown): ThreadMessage => ({ k: 'failed', error: packError(error) }))
    .then(send);
});
