import { asGiven } from '../../../core/assert.ts';
import type { Done } from '../world/world.ts';

/**
 * Background work on files, written as generators. Read `yield*` as `await`. An async function
 * would continue only when the stack is empty, whereas a task continues inside the callback of its
 * file call. So a simulation can run tasks in its own loop of events.
 */

export type Callback<T = void> = (error?: Error | null, result?: T) => void;

export type Task<T = void> = Generator<(done: Callback<unknown>) => void, T, unknown>;

/** Waits for a call that takes a callback, and returns its result or throws its error. */
export function* call<T = void>(start: (done: Callback<T>) => void): Task<T> {
  return asGiven(yield start);
}

export function asError(thrown: unknown): Error {
  return thrown instanceof Error ? thrown : new Error(String(thrown));
}

export function run<T>(task: Task<T>, done: Done<T>): void {
  const resume: Callback<unknown> = (error, result) => {
    let step: ReturnType<Task<T>['next']>;
    try {
      step = error ? task.throw(error) : task.next(result);
    } catch (thrown) {
      return done(asError(thrown));
    }
    if (step.done === true) return done(step.value);
    try {
      step.value(resume);
    } catch (thrown) {
      resume(asError(thrown));
    }
  };
  resume();
}

export function promised<T>(task: Task<T>): Promise<T> {
  return new Promise((resolve, reject) =>
    run(task, (result) => (result instanceof Error ? reject(result) : resolve(result))),
  );
}

/** Runs tasks one after another. */
export class Queue {
  /** The first job is running. */
  private readonly jobs: (() => void)[] = [];

  get isIdle(): boolean {
    return this.jobs.length === 0;
  }

  add<T>(task: Task<T>, done: Done<T>): void {
    const job = (): void =>
      run(task, (result) => {
        done(result);
        this.jobs.shift();
        this.jobs[0]?.();
      });
    if (this.jobs.push(job) === 1) job();
  }

  /** Drops the tasks that have not begun. */
  clear(): void {
    this.jobs.splice(1);
  }

  /** Waits for the tasks that were added so far. */
  *finish(): Task {
    if (!this.isIdle) yield* call((done) => this.add(nothing(), () => done()));
  }
}

function* nothing(): Task {}
