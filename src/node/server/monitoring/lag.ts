/** Measures how far the members of a group are behind. */

/** A member's distance from the highest commit index that this server has heard of. */
export interface Lag {
  readonly server: string;
  readonly applied: number;
  readonly entries: number;
  /**
   * How long ago this server learned of the oldest committed entry that the member has not applied.
   */
  readonly seconds: number;
}

/**
 * A longer record is thinned out, so the lag of a server that has been down for long is
 * approximate.
 */
const MAX_SAMPLES = 256;

export class LagMeter {
  /** When the commit index was first seen at each value, in ascending order. */
  private samples: { readonly commit: number; readonly at: number }[] = [];

  /** @param applied each member's applied index, as far as it is known */
  measure(commit: number, applied: ReadonlyMap<string, number>, now: number): readonly Lag[] {
    const least = Math.min(...applied.values());
    if (commit > (this.samples.at(-1)?.commit ?? 0)) this.samples.push({ commit, at: now });
    this.samples = this.samples.filter((sample) => sample.commit > least);
    if (this.samples.length > MAX_SAMPLES)
      this.samples = this.samples.filter((_, n) => n % 2 === 0 || n > MAX_SAMPLES / 2);
    return [...applied].map(([server, index]) => {
      const since = this.samples.find((sample) => sample.commit > index)?.at ?? now;
      return {
        server,
        applied: index,
        entries: Math.max(0, commit - index),
        seconds: Math.round(now - since) / 1000,
      };
    });
  }
}
