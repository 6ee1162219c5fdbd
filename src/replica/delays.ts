import type { Delay } from './links/signals.ts';

/**
 * Decides whether a busy link excuses a peer's silence. It does only while the link carries data
 * that was queued before the silence began, or soon after. A link keeps its order, so once much
 * newer data arrives, a heartbeat would have arrived before it. Without this limit, endless traffic
 * of another group or of clients could keep a former leader in office.
 */
export class Delays {
  /**
   * For each silent peer, when the wait for each direction began, by the clock of that direction's
   * sender.
   */
  private readonly starts: Map<string, Partial<Record<Delay['direction'], number>>> = new Map();
  private readonly span: number;

  /** @param span the milliseconds within which a working peer queues a heartbeat or a reply */
  constructor(span: number) {
    this.span = span;
  }

  excuses(peer: string, { direction, queuedAt }: Delay, now: number): boolean {
    const starts = this.starts.get(peer) ?? {};
    this.starts.set(peer, starts);
    if (direction === 'in') {
      starts.in ??= queuedAt;
      // The peer's clock starts again when it restarts.
      return Math.abs(queuedAt - starts.in) <= this.span;
    }
    starts.out ??= now;
    if (queuedAt - starts.out > this.span) return false;
    // The peer can answer only after this data has arrived. For example, a large promise is
    // followed by a proposal that is just as large.
    delete starts.in;
    return true;
  }

  heard(peer: string): void {
    this.starts.delete(peer);
  }
}
