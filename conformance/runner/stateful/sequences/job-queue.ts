/** Keeps the jobs that are left in one round of test sequences. */

import type { Job } from './jobs.ts';
import type { Offer, Vertex } from './state-graph.ts';

/** Some jobs at every vertex, and what may be spent on them. */
export interface Round<J extends Job> {
  /** All jobs of a vertex that the round may want, in the order in which to try them. */
  jobsAt(vertex: Vertex): readonly J[];
  /** Once this is false for a job, it must stay false. */
  wants(job: J): boolean;
  /** Called before each attempt. */
  onAttempt?(job: J): void;
  /** The totals at which the round ends. */
  readonly until: Spent;
}

export interface Spent {
  readonly steps: number;
  readonly systems: number;
}

export class JobQueue<J extends Job> {
  readonly round: Round<J>;
  attempts = 0;
  /** For each vertex, its jobs with the next one last, and the number of offers that they cover. */
  private readonly lists: Map<Vertex, { readonly jobs: J[]; readonly offers: number }> = new Map();

  constructor(round: Round<J>) {
    this.round = round;
  }

  anyJob(vertices: Iterable<Vertex>): J | undefined {
    for (const vertex of vertices) {
      const job = this.jobAt(vertex);
      if (job !== undefined) return job;
    }
    return undefined;
  }

  /** @param possible if given, the job must need only these offers */
  jobAt(vertex: Vertex, possible?: readonly Offer[]): J | undefined {
    const { round, lists } = this;
    const offers = vertex.offers.size;
    if (lists.get(vertex)?.offers !== offers)
      lists.set(vertex, { jobs: round.jobsAt(vertex).toReversed(), offers });
    const jobs = lists.get(vertex)?.jobs ?? [];
    const isWanted = (job: J | undefined): boolean =>
      job !== undefined && job.isMissed !== true && round.wants(job);
    while (jobs.length > 0 && !isWanted(jobs.at(-1))) jobs.pop();

    if (possible === undefined || possible.length === offers) return jobs.at(-1);
    const isPossible = (offer: Offer | undefined): boolean => !offer || possible.includes(offer);
    return jobs.findLast((job) => isWanted(job) && job.offers.every(isPossible));
  }
}
