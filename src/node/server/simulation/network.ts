/** The simulated network: delays, loss, partitions and bandwidth. */
import type { Random } from '../../../replica/random.ts';

/** The network conditions between two machines. Times are in milliseconds. */
export interface Conditions {
  /** The minimum delay of a message. Most delays are closer to it than to `most`. */
  readonly least: number;
  readonly most: number;
  readonly loss: number;
  readonly duplication: number;
  /**
   * The probability that a message is delayed by up to `late`, so that later messages overtake it.
   */
  readonly lateness: number;
  readonly late: number;
}

/** A fast local network without faults. */
export const CALM: Conditions = {
  least: 0.1,
  most: 1,
  loss: 0,
  duplication: 0,
  lateness: 0,
  late: 0,
};

/** The limits of a link, in characters. */
export interface Capacity {
  /** Per millisecond. */
  readonly rate: number;
  /** A message is lost if this much is waiting before it. */
  readonly queue: number;
}

/** Decides which messages arrive, and when. */
export class Network {
  conditions: Conditions = CALM;
  /** Without it, a link carries any amount at once, and keeps no order. */
  capacity: Capacity | undefined;
  /** The rate of one direction of a link, as a multiple of the capacity's rate. */
  speed: (from: string, to: string) => number = () => 1;
  /** With a capacity, the time by which all messages that were sent have arrived. */
  busyUntil = 0;
  /** For each link, when its last message has been sent, and when it arrives. */
  private readonly queues: Map<string, { readonly sent: number; readonly arrives: number }> =
    new Map();
  /** For each blocked link, written `from>to`, the number of partitions that block it. */
  private readonly cuts: Map<string, number> = new Map();
  private readonly random: Random;

  constructor(random: Random) {
    this.random = random;
  }

  /** Blocks these links. Returns a function that restores them, and is safe to call twice. */
  cut(ways: readonly (readonly [from: string, to: string])[]): () => void {
    for (const [from, to] of ways) this.count(from, to, 1);
    let isCut = true;
    return () => {
      if (isCut) for (const [from, to] of ways) this.count(from, to, -1);
      isCut = false;
    };
  }

  /** Blocks all links between two sides, in both directions. */
  separate(side: readonly string[], rest: readonly string[]): () => void {
    return this.cut(side.flatMap((a) => rest.flatMap((b) => [[a, b] as const, [b, a] as const])));
  }

  isCut(from: string, to: string): boolean {
    return this.cuts.size > 0 && this.cuts.has(`${from}>${to}`);
  }

  /**
   * Returns the delay of each copy of a message, in milliseconds. An empty list means that the
   * message is lost.
   */
  delays(from: string, to: string, length: number, now: number): readonly number[] {
    const { loss, duplication } = this.conditions;
    if (this.isCut(from, to)) return [];
    if (this.random.chance(loss)) return [];
    const delays = this.random.chance(duplication) ? [this.delay(), this.delay()] : [this.delay()];
    const { capacity } = this;
    if (capacity === undefined) return delays;
    const rate = capacity.rate * this.speed(from, to);
    return this.queued(`${from}>${to}`, { ...capacity, rate }, length, now, delays);
  }

  /** A message waits for those before it, and only a late one is overtaken. */
  private queued(
    way: string,
    { rate, queue }: Capacity,
    length: number,
    now: number,
    delays: readonly number[],
  ): readonly number[] {
    const before = this.queues.get(way) ?? { sent: now, arrives: now };
    if ((before.sent - now) * rate > queue) return [];
    const sent = Math.max(before.sent, now) + length / rate;
    const arrives = Math.max(
      before.arrives + length / rate,
      sent + Math.min(this.conditions.most, ...delays),
    );
    this.queues.set(way, { sent, arrives });
    const arrivals = delays.map((delay) => Math.max(arrives, sent + delay));
    this.busyUntil = Math.max(this.busyUntil, ...arrivals);
    return arrivals.map((at) => at - now);
  }

  private count(from: string, to: string, by: number): void {
    const way = `${from}>${to}`;
    const count = (this.cuts.get(way) ?? 0) + by;
    if (count === 0) this.cuts.delete(way);
    else this.cuts.set(way, count);
  }

  private delay(): number {
    const { least, most, lateness, late } = this.conditions;
    if (this.random.chance(lateness)) return this.random.between(most, late);
    return least + (most - least) * this.random.next() ** 3;
  }
}
