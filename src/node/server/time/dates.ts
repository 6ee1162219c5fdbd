import type { PeerMessage } from '../world/messages.ts';
import type { World } from '../world/world.ts';

/**
 * What the clocks of all servers say. A clock is kept as its offset: its date minus this server's
 * monotonic time. An offset stays the same while nobody sets that clock.
 */

interface Reading {
  readonly offset: number;
  /** When the message arrived, by `World.now`. */
  readonly at: number;
}

/** A silent server's clock is forgotten after this many milliseconds, because clocks drift. */
const KEPT = 600_000;

/**
 * Whether a message carries its sender's date. Votes do, so a new leader already knows the clocks
 * of those who elected it. Reports keep the dates fresh.
 */
export function isDated({ kind }: PeerMessage): boolean {
  return kind === 'protocol' || kind === 'report';
}

export class Dates {
  private readonly world: Pick<World, 'now'>;
  private readonly readings: Map<string, Reading> = new Map();

  constructor(world: Pick<World, 'now'>) {
    this.world = world;
  }

  /** A message's delay makes its sender's clock seem behind, but never ahead. */
  heard(from: string, date: number): void {
    const at = this.world.now();
    this.readings.set(from, { offset: date - at, at });
  }

  /** The offset of another server's clock, or `undefined` if it is unknown. */
  offsetOf(server: string, now: number): number | undefined {
    const reading = this.readings.get(server);
    return reading === undefined || now - reading.at > KEPT ? undefined : reading.offset;
  }
}
