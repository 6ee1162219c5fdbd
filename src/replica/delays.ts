import type { Delay } from './links/signals.ts';

/**
 * Decides whether a busy link excuses a peer's silence. It does only while the link carries data that was queued at about the time when the
 * silence began. A link keeps its order, so once much newer data arrives, a heartbeat would have arrived before it. Without this limit,
 * endless traffic of another group or of clients could keep a former leader in office.
 */
export class Delays {
  /** For each silent peer, when the first data that moved in each direction was queued. */
  private readonly firsts: Map<string, Partial<Record<Delay['direction'], number>>> = new Map();
  private readonly span: number;

  /** @param span the milliseconds within which a working peer queues a heartbeat or a reply */
  constructor(span: number) {
    this.span = span;
  }

  excuses(peer: string, { direction, queuedAt }: Delay): boolean {
    const firsts = this.firsts.get(peer) ?? {};
    firsts[direction] ??= queuedAt;
    this.firsts.set(peer, firsts);
    // The peer's clock starts again when it restarts.
    return Math.abs(queuedAt - firsts[direction]) <= this.span;
  }

  heard(peer: string): void {
    this.firsts.delete(peer);
  }
}
