/** A pool thread that runs jobs in sequence. Each job names a module, whose function `work` is called. */
import { parentPort, workerData } from 'node:worker_threads';
import { type PoolStart, packError, type Said, type Workplace } from '../threads.ts';

/** The minimum milliseconds between two `mention` messages. */
const EVERY = 200;

interface Order {
  readonly module: string;
  readonly job: unknown;
}

const { stop }: PoolStart = workerData;
const say = (message: Said<unknown, unknown>): void => parentPort?.postMessage(message);

async function done({ module, job }: Order): Promise<Said<unknown, unknown>> {
  let mentioned = Number.NEGATIVE_INFINITY;
  const workplace: Workplace<unknown> = {
    isStopped: () => Atomics.load(stop, 0) !== 0,
    say: (word) => say({ k: 'word', word }),
    mention(word) {
      const now = performance.now();
      if (now - mentioned < EVERY) return;
      mentioned = now;
      say({ k: 'word', word });
    },
  };
  try {
    const { work }: { work(job: unknown, workplace: Workplace<unknown>): unknown } = await import(module);
    return { k: 'done', answer: await work(job, workplace) };
  } catch (error) {
    return { k: 'failed', error: packError(error) };
  }
}

parentPort?.on('message', (order: Order) => void done(order).then(say));
