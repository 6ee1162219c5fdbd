/** A write counts as stalled after this many election timeouts. The other servers have given up on this one by then. */
const PATIENCE = 2;

/** Notices a write that does not end. It adds up the periods of ticks, so a pause of the process is not blamed on the disk. */
export class DiskWatch {
  private readonly self: string;
  private readonly limit: number;
  private waited = 0;

  constructor(self: string, election: number) {
    [this.self, this.limit] = [self, PATIENCE * election];
  }

  get isStalled(): boolean {
    return this.waited >= this.limit;
  }

  /** Describes the stall, or is `undefined` if the disk works. */
  get stall(): string | undefined {
    if (!this.isStalled) return undefined;
    return `the disk of ${this.self} has not finished a write for ${Math.round(this.waited)} ms; check that disk, or use another server`;
  }

  /** Adds the stall to a message, if there is one. */
  explain(message: string): string {
    return this.isStalled ? `${message}: ${this.stall}` : message;
  }

  /** Call it with each tick during a write. */
  waiting(period: number): void {
    this.waited += period;
  }

  written(): void {
    this.waited = 0;
  }
}
