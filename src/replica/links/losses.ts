/**
 * Decides whether a link is losing messages, and how soon it asks for an overdue receipt.
 *
 * Senders repeat a lost message after a heartbeat or a second, which can be hundreds of round
 * trips. A link can do that sooner, but only if it numbers small messages too, and probes often.
 * That would be wasted on a transport that loses nothing. So a link has three states:
 *
 * - Normally, small messages travel without a number.
 * - The link is *suspect* for a few frames if a sender has repeated a small payload, if another
 *   link has found a loss or a repeat, or if the peer has warned it.
 * - The link is *lossy* for some time after it has lost a packet.
 *
 * On a suspect or lossy link, all messages travel as packets, and an overdue receipt causes an
 * urgent probe. The peer answers that at once, which measures the round trip. A probe also warns
 * the peer, unless the only reason is the peer's own warning, which would then never end.
 */
import { TICKS } from './signals.ts';

/** A suspect link numbers this many frames. So a false alarm costs little. */
const TRIAL_FRAMES = 32;
/** A link stays lossy for this many election timeouts after a loss. */
const LOSSY_TIMEOUTS = 10;
/** The number of small payloads among which a repeat is noticed. It exceeds a leader's window. */
const MAX_NAMES = 256;
/** The weight of a longer round trip in the estimate. A shorter one replaces the estimate. */
const WEIGHT = 1 / 8;
/** A receipt is overdue after this many round trips, because it waits for the peer's reply. */
const OVERDUE = 1.25;
/** Outside the normal state, the `tolerance` is this share of a round trip. */
const REORDERING = 1 / 4;

export class Losses {
  /** Set until the peer has been sent an urgent probe that warns of a repeat or a first loss. */
  hasNews = false;
  private readonly election: number;
  private readonly names: Set<string> = new Set();
  private trialFrames = 0;
  private lossyUntil = 0;
  private roundTrip: number = Number.POSITIVE_INFINITY;
  private probedAt = 0;

  /** @param election the election timeout, in milliseconds */
  constructor(election: number) {
    this.election = election;
  }

  isNormal(now: number): boolean {
    return this.trialFrames === 0 && !this.isLossy(now);
  }

  isLossy(now: number): boolean {
    return now < this.lossyUntil;
  }

  /**
   * Records a frame of small messages, and returns whether they may travel without a number.
   * @param name the name of its first payload
   */
  letsBypass(name: string | undefined, now: number): boolean {
    if (name !== undefined && this.isNormal(now)) this.checkForRepeat(name);
    return this.isNormal(now);
  }

  /** Records a frame whose messages travel as packets. */
  numbered(): void {
    this.trialFrames = Math.max(0, this.trialFrames - 1);
  }

  suspect(): void {
    this.trialFrames = TRIAL_FRAMES;
  }

  /** Like `suspect`, and the peer is warned. */
  alarm(): void {
    this.suspect();
    this.hasNews = true;
  }

  lostPacket(now: number): void {
    this.hasNews ||= !this.isLossy(now);
    this.lossyUntil = now + LOSSY_TIMEOUTS * this.election;
  }

  /** Records an urgent probe. */
  probed(now: number): void {
    this.hasNews = false;
    this.probedAt = now;
  }

  /** Records how long the answer to a probe took. */
  measured(milliseconds: number): void {
    const { roundTrip } = this;
    this.roundTrip =
      milliseconds < roundTrip ? milliseconds : roundTrip + WEIGHT * (milliseconds - roundTrip);
  }

  /** A probe may overtake the packets of this many milliseconds, and they do not count as lost. */
  tolerance(now: number): number {
    return this.bounded(this.isNormal(now) ? this.election : REORDERING * this.roundTrip);
  }

  /**
   * When the next urgent probe is due. The pauses double while the peer is silent.
   * @param sentAt when the oldest unconfirmed packet was sent
   */
  probeAt(sentAt: number): number {
    return Math.max(
      sentAt + this.bounded(OVERDUE * this.roundTrip),
      this.probedAt + this.bounded(this.probedAt - sentAt),
    );
  }

  private checkForRepeat(name: string): void {
    if (this.names.has(name)) this.alarm();
    if (this.names.size >= MAX_NAMES) this.names.clear();
    this.names.add(name);
  }

  /** The clock counts whole milliseconds, and no wait is longer than a tick. */
  private bounded(milliseconds: number): number {
    return Math.min(Math.max(1, Math.ceil(milliseconds)), this.election / TICKS);
  }
}
