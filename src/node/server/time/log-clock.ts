/**
 * The clock whose time a leader writes into entries. Log time never goes back. If it is ahead of
 * the group's date, it advances at half speed until that date catches up, so that data still
 * expires.
 */
export class LogClock {
  private readonly now: () => number;
  private readonly date: () => number | undefined;
  private shown = 0;
  private shownAt: number;

  /**
   * @param now a monotonic clock
   * @param date see `GroupClock.date`
   */
  constructor(now: () => number, date: () => number | undefined) {
    this.now = now;
    this.date = date;
    this.shownAt = now();
  }

  /**
   * Returns `undefined` while the date is unknown.
   * @param known the latest time in the log
   */
  time(known: number): number | undefined {
    const date = this.date();
    if (date === undefined) return undefined;
    const now = this.now();
    this.shown = Math.max(date, known, this.shown + (now - this.shownAt) / 2);
    this.shownAt = now;
    return Math.floor(this.shown);
  }
}
