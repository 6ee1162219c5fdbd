import { dirname, resolve } from 'node:path';

/**
 * Limits the file calls in folders of backups, which may be slow network shares. Each pending call
 * occupies one of Node's four threads for files, and the logs of all members in this process need
 * those threads too.
 */

/**
 * One slow folder leaves a thread for the other folders, and all of them leave one for the logs.
 */
const MAX_JOBS = { folder: 2, process: 3 } as const;

interface Job {
  readonly folder: string;
  readonly start: (job: Job) => void;
}

export class BackupJobs {
  private readonly waiting: Set<Job> = new Set();
  private readonly running: Set<Job> = new Set();

  async run<T>(folder: string, work: () => Promise<T>): Promise<T> {
    const job = await new Promise<Job>((start) => {
      this.waiting.add({ folder, start });
      this.startJobs();
    });
    try {
      return await work();
    } finally {
      this.running.delete(job);
      this.startJobs();
    }
  }

  private startJobs(): void {
    const { waiting, running } = this;
    for (const job of waiting) {
      if (running.size >= MAX_JOBS.process) return;
      if ([...running].filter(({ folder }) => folder === job.folder).length >= MAX_JOBS.folder)
        continue;
      waiting.delete(job);
      running.add(job);
      job.start(job);
    }
  }
}

const jobs = new BackupJobs();

/**
 * Runs `work` once the folder of this file may use another thread. `work` must make one file call
 * at a time, and wait for no other job.
 */
export function inBackupFolder<T>(file: string, work: () => Promise<T>): Promise<T> {
  return jobs.run(dirname(resolve(file)), work);
}
