/**
 * Tells a late message from one of a server that is really behind. A learner of MultiPaxos runs for
 * election when it gets a request of an earlier ballot, because nobody else may know its own
 * ballot. But a former leader's last requests may just have been delayed. A server that is really
 * behind goes on sending, so the learner drops such requests for one election timeout.
 */
export class LateMessages {
  private readonly election: number;
  /** When the first outdated request arrived, if no leader was heard since. */
  private firstAt: number | undefined;

  /** @param election the election timeout, in milliseconds */
  constructor(election: number) {
    this.election = election;
  }

  /** Records an outdated request, and returns whether it may just be late. */
  mayBeLate(hasLeader: boolean, now: number): boolean {
    if (hasLeader) return true;
    this.firstAt ??= now;
    return now - this.firstAt < this.election;
  }

  heardLeader(): void {
    this.firstAt = undefined;
  }
}
