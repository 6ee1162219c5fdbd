/**
 * Notices that sockets are in use. A query on a pooled connection creates no async resource, so the
 * code would otherwise seem idle while it waits for the reply.
 */
import { socketActivity } from './resources.ts';

export class Traffic {
  private last = '';
  private changedAt = 0;
  private wasUsed = false;

  /** Forgets the traffic so far. */
  reset(): void {
    this.last = socketActivity();
    this.wasUsed = false;
  }

  /** Begins a wait. */
  listen(): void {
    this.changedAt = performance.now();
  }

  /** Whether a socket was used since `reset`, and the milliseconds of this wait without traffic. */
  look(): { readonly isUsed: boolean; readonly silence: number } {
    const activity = socketActivity();
    const now = performance.now();
    if (activity !== this.last) {
      this.last = activity;
      this.changedAt = now;
      this.wasUsed = true;
    }
    return { isUsed: this.wasUsed, silence: now - this.changedAt };
  }
}
