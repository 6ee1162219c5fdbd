/** Confirmed reads, which can be answered once `index` is applied. */
interface Readable<T> {
  readonly index: number;
  readonly readers: readonly T[];
}

/**
 * Queues linearizable reads. Before a leader answers a read, it confirms its leadership in a round of messages, and applies all entries that were
 * committed when the round began.
 */
export class Reads<T> {
  /** The reads that the next round will confirm. */
  private waiting: T[] = [];
  private round: { readonly name: string; readonly readers: readonly T[] } | undefined;
  private readable: Readable<T>[] = [];

  get isEmpty(): boolean {
    return this.waiting.length === 0;
  }

  /** Whether a round is in progress. */
  get isAsking(): boolean {
    return this.round !== undefined;
  }

  add(reader: T): void {
    this.waiting.push(reader);
  }

  /** Starts a round for all waiting reads. */
  begin(name: string): void {
    this.round = { name, readers: this.waiting };
    this.waiting = [];
  }

  /** Cancels the round, and returns its reads to the queue. */
  refused(): void {
    this.waiting = [...(this.round?.readers ?? []), ...this.waiting];
    this.round = undefined;
  }

  /** Completes the named round. `index` is the commit index at its start. Confirmations of other rounds are ignored. */
  confirmed(name: string, index: number): void {
    if (this.round?.name !== name) return;
    this.answerAt(index, this.round.readers);
    this.round = undefined;
  }

  /** Confirms the waiting reads without a round. They can be answered once `index` is applied. */
  answerWaiting(index: number): void {
    this.answerAt(index, this.waiting);
    this.waiting = [];
  }

  /** Schedules reads to be answered once `index` is applied. */
  answerAt(index: number, readers: readonly T[]): void {
    this.readable.push({ index, readers });
  }

  /** Removes and returns the reads that can be answered now. */
  due(applied: number): readonly T[] {
    if (!this.readable.some(({ index }) => index <= applied)) return [];
    const due = this.readable.filter(({ index }) => index <= applied);
    this.readable = this.readable.filter(({ index }) => index > applied);
    return due.flatMap(({ readers }) => readers);
  }

  /** Removes and returns all unanswered reads. */
  clear(): readonly T[] {
    const all = [...this.waiting, ...(this.round?.readers ?? []), ...this.readable.flatMap(({ readers }) => readers)];
    [this.waiting, this.round, this.readable] = [[], undefined, []];
    return all;
  }
}
