import type { Settings } from '../contract/server.ts';
import type { Clock } from '../world/waiting.ts';
import { Histogram } from './histogram.ts';

/**
 * A write counts as stalled after this many election timeouts. The other servers have given up on
 * this one by then.
 */
const PATIENCE = 2;

/**
 * Times the log's writes, and notices a write that does not end. It adds up the periods of ticks,
 * so a pause of the process is not blamed on the disk.
 */
export class DiskWatch {
  readonly writeTimes: Histogram = new Histogram();
  private readonly settings: Settings;
  private readonly clock: Clock;
  private waited = 0;
  private writeBegan: number | undefined;
  private longestWrite = 0;

  constructor(settings: Settings, clock: Clock) {
    this.settings = settings;
    this.clock = clock;
  }

  get isStalled(): boolean {
    return this.waited >= PATIENCE * this.settings.election;
  }

  /** Describes the stall, or is `undefined` if the disk works. */
  get stall(): string | undefined {
    if (!this.isStalled) return undefined;
    return `the disk of ${this.settings.self} has not finished a write for ${Math.round(this.waited)} ms; check that disk, or use another server`;
  }

  /** Adds the stall to a message, if there is one. */
  explain(message: string): string {
    return this.isStalled ? `${message}: ${this.stall}` : message;
  }

  /**
   * Returns the milliseconds of the longest write since the last call, including a write that has
   * not ended.
   */
  takeLongestWrite(): number {
    const longest = Math.max(
      this.longestWrite,
      this.writeBegan === undefined ? 0 : this.clock.now() - this.writeBegan,
    );
    this.longestWrite = 0;
    return longest;
  }

  writing(): void {
    this.writeBegan = this.clock.now();
  }

  /** Call it with each tick during a write. */
  waiting(period: number): void {
    this.waited += period;
  }

  written(): void {
    const took = this.clock.now() - (this.writeBegan ?? 0);
    this.longestWrite = Math.max(this.longestWrite, took);
    this.writeTimes.add(took / 1000);
    this.writeBegan = undefined;
    this.responded();
  }

  /** Ends a stall, which the trace log can cause too. */
  responded(): void {
    this.waited = 0;
  }
}
