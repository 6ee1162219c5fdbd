import { dirname, resolve } from 'node:path';

/**
 * Limits the file calls in directories of backups, which may be slow network shares. Each pending
 * call occupies one of Node's four threads for files, and the logs of all members in this process
 * need those threads too.
 */

/**
 * One slow directory leaves a thread for the other directories, and all of them leave one for the
 * logs.
 */
const MAX_JOBS = { directory: 2, process: 3 } as const;

interface Job {
  readonly directory: string;
  readonly start: (job: Job) => void;
}

export class BackupJobs {
  private readonly waiting: Set<Job> = new Set();
  private readonly running: Set<Job> = new Set();

  async run<T>(directory: string, work: () => Promise<T>): Promise<T> {
    const job = await new Promise<Job>((start) => {
      this.waiting.add({ directory, start });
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
      if (
        [...running].filter(({ directory }) => directory === job.directory).length >=
        MAX_JOBS.directory
      )
        continue;
      waiting.delete(job);
      running.add(job);
      job.start(job);
    }
  }
}

const jobs = new BackupJobs();

/**
 * Runs `work` once the directory of this file may use another thread. `work` must make one file
 * call at a time, and wait for no other job.
 */
export function inBackupDirectory<T>(file: string, work: () => Promise<T>): Promise<T> {
  return jobs.run(dirname(resolve(file)), work);
}
