/** The worker pool. */
import { expect, it } from 'vitest';
import { inThreads, type Pool } from '../../../conformance/support/threads.ts';

/** A worker that announces each job. The job's name selects whether it answers, waits for the stop flag, hangs or dies. */
const program = new URL(
  `data:text/javascript,${encodeURIComponent(`
    import { parentPort, threadId, workerData } from "node:worker_threads";
    parentPort.on("message", (job) => {
      parentPort.postMessage({ k: "begun" });
      if (job === "exit") process.exit(0);
      if (job === "throw") throw new Error("broken");
      if (job === "for ever") for (;;);
      if (job === "until stopped") {
        while (Atomics.load(workerData.stop, 0) === 0);
        job = "stopped";
      }
      parentPort.postMessage({ k: "done", job, thread: threadId });
      if (job === "answer and exit") process.exit(3);
    });`)}`,
);

type Message = { readonly k: 'begun' } | Done;
interface Done {
  readonly k: 'done';
  readonly job: string;
  readonly thread: number;
}

const pool = (more: Partial<Pool<Message, Done>> = {}): Pool<Message, Done> => ({
  program,
  size: 2,
  take: (message) => (message.k === 'done' ? message : undefined),
  interrupted: () => false,
  ...more,
});

it('returns results in job order, using at most `size` threads', async () => {
  const answers = await inThreads(['a', 'b', 'c', 'd', 'e'], pool());
  expect(answers.map((answer) => answer?.job)).toEqual(['a', 'b', 'c', 'd', 'e']);
  expect(new Set(answers.map((answer) => answer?.thread)).size).toBeLessThanOrEqual(2);
  expect(await inThreads([], pool())).toEqual([]);
});

it('fails as soon as one job fails, without waiting for the others', async () => {
  const take = (message: Message, job: number): undefined => {
    if (message.k === 'done' && job === 1) throw new Error('the second one');
  };
  await expect(inThreads(['for ever', 'b'], pool({ take }))).rejects.toThrow('the second one');
});

it.each([
  { job: 'until stopped', endsAtOnce: false, answer: 'stopped' },
  { job: 'for ever', endsAtOnce: true, answer: undefined },
])('an interrupted job that runs $job has the result $answer', async ({ job, endsAtOnce, answer }) => {
  let hasBegun = false;
  const take = (message: Message): Done | undefined => {
    hasBegun = true;
    return message.k === 'done' ? message : undefined;
  };
  const answers = await inThreads([job], pool({ take, endsAtOnce, interrupted: () => hasBegun }));
  expect(answers.map((found) => found?.job)).toEqual([answer]);
});

it.each([
  { jobs: ['a', 'exit'], message: 'the thread exited with code 0 before it finished' },
  { jobs: ['a', 'exit', 'b'], message: 'the thread exited with code 0 before it finished' },
  { jobs: ['answer and exit', 'b'], message: 'the thread exited with code 3 before it finished' },
  { jobs: ['a', 'throw', 'b'], message: 'the thread crashed: Error: broken' },
])('fails if a thread dies: $jobs', async ({ jobs, message }) => {
  for (const endsAtOnce of [false, true])
    await expect(inThreads(jobs, pool({ size: 1, endsAtOnce }))).rejects.toMatchObject({ job: 1, message });
});

it('ends a thread that is stuck', async () => {
  await expect(inThreads(['for ever'], pool({ isStuck: () => true }))).rejects.toThrow('the thread stopped responding');
});
