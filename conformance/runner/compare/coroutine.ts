/**
 * A search is a generator that yields whenever it must wait for the code, so the same search serves
 * synchronous and async code.
 */
import { usageError } from '../../checker/index.ts';

/** A computation that may have to wait. The promises that it yields never reject. */
export type Coroutine<T> = Generator<Promise<void>, T, void>;

/** A computation with nothing to do. */
export function* done(): Coroutine<void> {}

/** Like `await`, inside a coroutine. */
export function* awaited<T>(promise: PromiseLike<T>): Coroutine<T> {
  let outcome = (): T => {
    throw new Error('internal: a computation was resumed too early');
  };
  yield Promise.resolve(promise).then(
    (value) => {
      outcome = () => value;
    },
    (error: unknown) => {
      outcome = () => {
        throw error;
      };
    },
  );
  return outcome();
}

/** Runs a computation until it first waits, and returns the rest of it. */
export function begun<T>(work: Coroutine<T>): Coroutine<T> {
  const step = work.next();
  return (function* rest(): Coroutine<T> {
    if (step.done === true) return step.value;
    yield step.value;
    return yield* work;
  })();
}

/** Runs a computation to its end. */
export async function finished<T>(work: Coroutine<T>): Promise<T> {
  for (;;) {
    const step = work.next();
    if (step.done === true) return step.value;
    await step.value;
  }
}

/** Runs a computation that must not wait. @throws TlaError `usage` if it does */
export function atOnce<T>(work: Coroutine<T>): T {
  const step = work.next();
  if (step.done === true) return step.value;
  throw usageError(
    'This check cannot wait for async code or a child process. Use `lockstep conform` or `expectLockstep`',
  );
}
