/** The timers of `node:timers/promises`, on a virtual clock. */
import type { TimerOptions } from 'node:timers';
import type { Clock } from './clock.ts';

/** Stands for `setTimeout`. */
export function sleep(
  clock: Clock,
  milliseconds: number,
  value: unknown,
  { signal }: TimerOptions = {},
): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const timer = clock.set(() => {
      signal?.removeEventListener('abort', abort);
      resolve(value);
    }, milliseconds);
    const abort = (): void => {
      timer.close();
      reject(abortError(signal));
    };
    if (signal?.aborted === true) abort();
    else signal?.addEventListener('abort', abort, { once: true });
  });
}

/**
 * Stands for `setInterval`. As in Node, the timer starts with the first `next`, and a slow consumer
 * still gets every round that it has missed, even after an abort.
 */
export async function* rounds(
  clock: Clock,
  milliseconds: number,
  value: unknown,
  { signal }: TimerOptions = {},
): AsyncGenerator<unknown> {
  let missed = 0;
  let wake = (): void => {};
  const ring = (): void => {
    missed += 1;
    wake();
  };
  const timer = clock.set(ring, milliseconds, true);
  const stop = (): void => {
    signal?.removeEventListener('abort', stop);
    timer.close();
    wake();
  };
  signal?.addEventListener('abort', stop);
  try {
    for (;;) {
      if (missed > 0) {
        missed -= 1;
        yield value;
      } else if (signal?.aborted === true) throw abortError(signal);
      else
        await new Promise<void>((resolve) => {
          wake = resolve;
        });
    }
  } finally {
    stop();
  }
}

function abortError(signal: AbortSignal | undefined): Error {
  return Object.assign(new Error('The operation was aborted', { cause: signal?.reason }), {
    name: 'AbortError',
    code: 'ABORT_ERR',
  });
}
