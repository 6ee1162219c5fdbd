import type { World } from '../world/world.ts';
import type { Dates } from './dates.ts';

/**
 * The date of a group, as one server sees it (docs/design/server.md). It is the
 * server's own date as long as a majority of the voters agrees with that. Otherwise it is the
 * latest date that a majority's clocks have reached, or the monotonic clock continues the last
 * agreed date. There is no date until the clocks have agreed once.
 */

/** Dates that differ by at most this many milliseconds agree. */
export const TOLERANCE = 1000;
/** How long the monotonic clock overrules the dates, in milliseconds. */
export const PATIENCE = 600_000;
/** A difference is reported only after this time, because late messages cause short ones. */
const LASTING = 2000;

interface GroupClockParts {
  readonly self: string;
  readonly world: Pick<World, 'now' | 'time'>;
  readonly dates: Dates;
  readonly voters: () => readonly string[];
  /** The latest time in the log. */
  readonly logTime: () => number;
}

interface Clock {
  readonly name: string;
  /** See `Dates`. */
  readonly offset: number;
}

export class GroupClock {
  private readonly p: GroupClockParts;
  /** The offset of the last date that was agreed. See `Dates`. */
  private agreed: number | undefined;
  private overruledSince: number | undefined;
  /** The clocks that disagree, while there is no earlier date to decide between them. */
  private dispute: { readonly clocks: readonly Clock[]; readonly since: number } | undefined;
  private off: { readonly by: number; readonly since: number } | undefined;

  constructor(p: GroupClockParts) {
    this.p = p;
  }

  /** In milliseconds since 1970. It is `undefined` until the voters' clocks have settled a date. */
  date(): number | undefined {
    const now = this.p.world.now();
    const own = this.p.world.time() - now;
    const offset = this.offset(own, now);
    if (offset === undefined) return undefined;
    // A log that is far ahead of all clocks is as wrong as a clock, and needs the same alarm.
    const logged = this.p.logTime() - now;
    const by = own - (logged - offset > 2 * TOLERANCE ? logged : offset);
    this.off = Math.abs(by) > TOLERANCE ? { by, since: this.off?.since ?? now } : undefined;
    return Math.round(now + offset);
  }

  /** How many milliseconds this server's clock is ahead of the group's time, or 0 if they agree. */
  get ahead(): number {
    const { off } = this;
    return off !== undefined && this.p.world.now() - off.since >= LASTING ? Math.round(off.by) : 0;
  }

  /** Explains why the clocks give no date, once they have disagreed for some time. */
  get whyDisputed(): string | undefined {
    const { dispute } = this;
    if (dispute === undefined || this.p.world.now() - dispute.since < LASTING) return undefined;
    const slowest = dispute.clocks[0];
    const fastest = dispute.clocks.at(-1);
    if (slowest === undefined || fastest === undefined) return undefined;
    const seconds = Math.round((fastest.offset - slowest.offset) / 100) / 10;
    return `the cluster's time is unknown, because the clock of ${slowest.name} is ${seconds} s behind that of ${fastest.name}: correct the wrong clock, or start the missing voters`;
  }

  /** The known clocks of the voters, from the slowest to the fastest. */
  private clocksOf(voters: readonly string[], own: number, now: number): readonly Clock[] {
    const { self, dates } = this.p;
    const clocks: Clock[] = [];
    for (const name of voters) {
      const offset = name === self ? own : dates.offsetOf(name, now);
      if (offset !== undefined) clocks.push({ name, offset });
    }
    return clocks.sort((a, b) => a.offset - b.offset);
  }

  private offset(own: number, now: number): number | undefined {
    const voters = this.p.voters();
    const majority = Math.floor(voters.length / 2) + 1;
    const clocks = this.clocksOf(voters, own, now);
    // A majority's clocks are at or after `earliest`, and at or before `latest`. Both are the
    // median if an odd number of voters are all known.
    const earliest = clocks[clocks.length - majority]?.offset;
    const latest = clocks[majority - 1]?.offset;
    const since = this.dispute?.since ?? now;
    this.dispute = undefined;
    // A joining server may know only the initial members, whose clocks may be a minority by now.
    if (!voters.includes(this.p.self)) this.agreed = undefined;
    if (earliest === undefined || latest === undefined) return this.agreed;

    // While a missing clock could decide either way, `earliest` may be just a wrong clock. If none
    // is missing, waiting would not help.
    const isSettled = latest - earliest <= TOLERANCE || clocks.length === voters.length;
    if (!isSettled && this.agreed === undefined) {
      this.dispute = { clocks, since };
      return undefined;
    }

    const said = own - earliest <= TOLERANCE && latest - own <= TOLERANCE ? own : earliest;
    const { agreed = said } = this;
    // Several clocks that jump ahead show a real gap, as after a suspension of all machines. One
    // clock alone shows nothing, and neither does a jump back, which late messages also cause.
    const isConfirmed = said > agreed && voters.length > 1;
    if (isConfirmed || (isSettled && Math.abs(said - agreed) <= TOLERANCE)) return this.agree(said);

    this.overruledSince ??= now;
    if (now - this.overruledSince >= PATIENCE)
      return this.agree(Math.max(said, Math.min(agreed, latest)));
    // An earlier date does no harm to the log, whose time never goes back.
    return Math.min(agreed, Math.max(own, latest));
  }

  private agree(offset: number): number {
    this.agreed = offset;
    this.overruledSince = undefined;
    return offset;
  }
}
