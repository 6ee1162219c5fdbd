import { dirname, resolve } from 'node:path';

/**
 * Limits the file calls in folders of backups, which may be slow network shares. Each pending call occupies one of Node's four threads for files, and
 * the logs of all members in this process need those threads too.
 */

/** One slow folder leaves a thread for the other folders, and all of them leave one for the logs. */
const MAX_JOBS = { folder: 2, process: 3 } as const;

interface Job {
  readonly folder: string;
  readonly start: (job: Job) => void;
}

const waiting: Set<Job> = new Set();
const running: Set<Job> = new Set();

function startJobs(): void {
  for (const job of waiting) {
    if (running.size >= MAX_JOBS.process) return;
    if ([...running].filter(({ folder }) => folder === job.folder).length >= MAX_JOBS.folder) continue;
    waiting.delete(job);
    running.add(job);
    job.start(job);
  }
}

/** Runs `work` once the folder of this file may use another thread. `work` must make one file call at a time, and wait for no other job. */
export async function inBackupFolder<T>(file: string, work: () => Promise<T>): Promise<T> {
  const job = await new Promise<Job>((start) => {
    waiting.add({ folder: dirname(resolve(file)), start });
    startJobs();
  });
  try {
    return await work();
  } finally {
    running.delete(job);
    startJobs();
  }
}
