import type { Verdict } from '../../server/readiness.ts';
import type { Health } from './health.ts';
import type { Answer } from './requests.ts';

/** Answers `/ready`: may the next server be restarted? */
export class Readiness {
  private readonly health: Health;
  private readonly checkVoters: () => Promise<Verdict>;
  private running: Promise<unknown> = Promise.resolve();
  /** Requests share a check, because `/ready` needs no authentication. They share only one that has not begun, so its answer is never stale. */
  private next: Promise<Answer> | undefined;

  constructor(health: Health, checkVoters: () => Promise<Verdict>) {
    [this.health, this.checkVoters] = [health, checkVoters];
  }

  check(): Promise<Answer> {
    if (this.next !== undefined) return this.next;
    const next = this.running.then(() => {
      this.next = undefined;
      return this.decide();
    });
    this.next = next;
    this.running = next.catch(() => {});
    return next;
  }

  private async decide(): Promise<Answer> {
    // The reads come first, because a new leader's commit index is current only after it has answered one.
    const failed = await this.health.failedGroups();
    const voters = await this.checkVoters();
    const reasons = [...(failed.length === 0 ? [] : [`no leader with a quorum answers for group ${failed.join(', ')}`]), ...voters.reasons];
    if (reasons.length > 0) return { status: 503, body: { ready: false, reasons } };
    return { status: 200, body: { ready: true, ...(voters.lagUnknown.length > 0 && { lagUnknown: voters.lagUnknown }) } };
  }
}
