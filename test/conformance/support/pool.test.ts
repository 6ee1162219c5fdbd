import { describe, expect, it } from 'vitest';
import {
  answerOf,
  Pool,
  type PoolOptions,
  type PoolWorker,
  runInPool,
} from '../../../conformance/support/pool/pool.ts';

type Worker = PoolWorker<string, string, { job: string; worker: string }>;

const module = new URL(
  `data:text/javascript,${encodeURIComponent(`
    import { threadId } from "node:worker_threads";
    export async function work(job, { send, isStopped }) {
      send("begun");
      if (job === "exit") process.exit(0);
      if (job === "throw") throw new Error("broken");
      if (job === "uncaught") await new Promise(() => setTimeout(() => { throw new Error("stray"); }));
      if (job === "endless") for (;;);
      if (job === "fill memory") for (const kept = []; ; ) kept.push(new Array(10000).fill(1));
      if (job === "until stopped") while (!isStopped());
      if (job === "killed") process.kill(process.pid, "SIGKILL");
      if (job === "answer and exit") setImmediate(() => process.exit(3));
      return { job, worker: process.pid + "/" + threadId };
    }`)}`,
);

/** Stops the endless job as soon as it has begun. */
function endingsOf(jobs: readonly string[], options: Partial<PoolOptions>) {
  return runInPool(
    jobs,
    { module, size: 1, interrupted: () => false, ...options },
    (worker: Worker, job) => {
      const messages: string[] = [];
      return worker.run(job, {
        onMessage: (message) => messages.push(message),
        limit: () => (job === 'endless' && messages.length > 0 ? 'too slow' : undefined),
      });
    },
  );
}

it('a pool keeps its worker for the next list of tasks, until it is closed', async () => {
  const pool = new Pool<string, string, { job: string; worker: string }>({
    module,
    size: 1,
    interrupted: () => false,
  });
  const workerOf = (keeps: boolean) =>
    pool.run(['job'], async (worker, job) => answerOf(await worker.run(job)).worker, keeps);

  const first = await workerOf(true);
  expect(await workerOf(true)).toEqual(first);
  await pool.close();
  expect(await workerOf(false)).not.toEqual(first);
});

describe.each([
  ['threads', { threadLimits: { maxOldGenerationSizeMb: 32 } }],
  ['processes', { processMegabytes: 32 }],
])('a pool of %s', (_, kind) => {
  it('the worker pool returns results in the order of the jobs, and reuses its workers', async () => {
    const answers = (await endingsOf([...'abcde'], { ...kind, size: 2 })).map(answerOf);
    expect(answers.map(({ job }) => job)).toEqual([...'abcde']);
    expect(new Set(answers.map(({ worker }) => worker)).size).toBe(2);
    expect(await endingsOf([], kind)).toEqual([]);
  });

  it('the worker pool says whether a job crashed, threw, timed out or ran out of memory, and still runs the next job', async () => {
    expect(
      await endingsOf(['exit', 'throw', 'uncaught', 'endless', 'fill memory', 'a'], kind),
    ).toMatchObject([
      { k: 'crash', message: expect.stringContaining('with code 0') },
      { k: 'threw', message: 'broken' },
      { k: 'crash', message: expect.stringContaining('Error: stray') },
      { k: 'limit', message: 'too slow' },
      { k: 'memory' },
      { k: 'done' },
    ]);
  });

  it('the worker pool kills the other workers and starts no more jobs when the caller throws', async () => {
    const started: string[] = [];
    const run = runInPool(
      ['endless', 'throw', 'a'],
      { module, size: 2, interrupted: () => false, ...kind },
      async (worker: Worker, job) => {
        started.push(job);
        const ending = await worker.run(job);
        if (job === 'throw') answerOf(ending);
      },
    );
    await expect(run).rejects.toThrow('broken');
    expect(started).toEqual(['endless', 'throw']);
  });
});

it('if a worker thread dies between jobs, the pool reports a crash for the next job instead of hanging', async () => {
  const [ending] = await runInPool(
    ['answer and exit'],
    { module, size: 1, interrupted: () => false },
    async (worker: Worker, job) => {
      let last = await worker.run(job);
      while (last.k === 'done') last = await worker.run('a');
      return last;
    },
  );
  expect(ending).toEqual({
    k: 'crash',
    message: 'the thread exited with code 3 before it finished',
  });
});

it('the worker pool reports a process ended by SIGKILL as killed from outside, not as a crash of its job', async () => {
  expect(await endingsOf(['killed'], { processMegabytes: 32 })).toMatchObject([{ k: 'outside' }]);
});

it('after an interrupt, the worker pool still returns the results of jobs that notice the interrupt and finish early', async () => {
  const endings = await endingsOf(['until stopped', 'until stopped'], {
    interrupted: () => true,
    stopsItself: true,
  });
  expect(endings.map(({ k }) => k)).toEqual(['done', 'done']);
});

it('the worker pool cancels running and waiting jobs after an interruption', async () => {
  const endings = await endingsOf(['until stopped', 'a'], { interrupted: () => true });
  expect(endings.map(({ k }) => k)).toEqual(['interrupted', 'interrupted']);
});
