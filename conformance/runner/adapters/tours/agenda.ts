/** Keeps the jobs that are left in one round of tours. */
import type { Offer, Place } from './atlas.ts';
import type { Job } from './jobs.ts';

/** Some jobs in every place, and what may be spent on them. */
export interface Round<J extends Job> {
  /** All jobs of a place that the round may want, in the order in which to try them. */
  jobsAt(place: Place): readonly J[];
  /** Once this is false for a job, it must stay false. */
  wants(job: J): boolean;
  /** Called before each attempt. */
  onAttempt?(job: J): void;
  /** The totals at which the round ends. */
  readonly until: Spent;
}

export interface Spent {
  readonly moves: number;
  readonly systems: number;
}

export class Agenda<J extends Job> {
  readonly round: Round<J>;
  attempts = 0;
  /** For each place, its jobs with the next one last, and the number of offers that they cover. */
  private readonly lists: Map<Place, { readonly jobs: J[]; readonly offers: number }> = new Map();

  constructor(round: Round<J>) {
    this.round = round;
  }

  anyJob(places: Iterable<Place>): J | undefined {
    for (const place of places) {
      const job = this.jobAt(place);
      if (job !== undefined) return job;
    }
    return undefined;
  }

  /** @param possible if given, the job must need only these offers */
  jobAt(place: Place, possible?: readonly Offer[]): J | undefined {
    const { round, lists } = this;
    const offers = place.offers.size;
    if (lists.get(place)?.offers !== offers)
      lists.set(place, { jobs: round.jobsAt(place).toReversed(), offers });
    const jobs = lists.get(place)?.jobs ?? [];
    const isWanted = (job: J | undefined): boolean =>
      job !== undefined && job.isMissed !== true && round.wants(job);
    while (jobs.length > 0 && !isWanted(jobs.at(-1))) jobs.pop();

    if (possible === undefined || possible.length === offers) return jobs.at(-1);
    const isPossible = (offer: Offer | undefined): boolean => !offer || possible.includes(offer);
    return jobs.findLast((job) => isWanted(job) && job.offers.every(isPossible));
  }
}
