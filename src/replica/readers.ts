/**
 * Each read costs the protocol time in proportion to its queue, so further readers wait and then
 * share one read.
 */
const MAX_OPEN = 4;

/**
 * Remembers who waits for each read of the protocol. The protocol's own queue decides which round
 * confirms a read, and at which index. Readers may share a read that begins after they have
 * arrived, because its answer is recent enough for all of them (spec/client/SharedReads.tla).
 */
export class Readers<T> {
  private arrived: T[] = [];
  private readonly open: Map<string, readonly T[]> = new Map();
  private answered: { readonly index: number; readonly readers: readonly T[] }[] = [];

  get needsRead(): boolean {
    return this.arrived.length > 0 && this.open.size < MAX_OPEN;
  }

  get hasOpenRead(): boolean {
    return this.open.size > 0;
  }

  add(reader: T): void {
    this.arrived.push(reader);
  }

  /** The protocol has accepted a new read, which serves all readers that have none. */
  accepted(read: string): void {
    this.open.set(read, this.arrived.splice(0));
  }

  /** The protocol has answered a read. */
  answer(read: string, index: number): void {
    this.answerAt(index, this.open.get(read) ?? []);
    this.open.delete(read);
  }

  answerAt(index: number, readers: readonly T[]): void {
    this.answered.push({ index, readers });
  }

  /** Removes and returns the readers whose index the caller's state machine has reached. */
  due(applied: number): readonly T[] {
    const due = this.answered.filter(({ index }) => index <= applied);
    if (due.length > 0) this.answered = this.answered.filter(({ index }) => index > applied);
    return due.flatMap(({ readers }) => readers);
  }

  /** Lets all readers wait for a new read, because the protocol may have dropped theirs. */
  startOver(): void {
    this.arrived = [this.due(Number.POSITIVE_INFINITY), ...this.open.values(), this.arrived].flat();
    this.open.clear();
  }

  /** Removes and returns the matching readers that have no read. */
  remove(matches: (reader: T) => boolean): readonly T[] {
    const removed = this.arrived.filter(matches);
    this.arrived = this.arrived.filter((reader) => !matches(reader));
    return removed;
  }
}
