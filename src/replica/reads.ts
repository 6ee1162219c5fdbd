/** Reads of one round; they can be answered once this index is applied. */
interface Readable<T> {
  readonly index: number;
  readonly readers: readonly T[];
}

/**
 * A read is answered from the leader's own state. Before that the leader makes sure, in a round, that it still leads, and applies all that was committed
 * when the round began.
 */
export class Reads<T> {
  /** The reads that the next round will confirm. */
  private waiting: T[] = [];
  private round: { readonly name: string; readonly readers: readonly T[] } | undefined;
  private readable: Readable<T>[] = [];

  get isEmpty(): boolean {
    return this.waiting.length === 0;
  }

  /** Does a round go on? */
  get isAsking(): boolean {
    return this.round !== undefined;
  }

  add(reader: T): void {
    this.waiting.push(reader);
  }

  /** A round of this name begins, for all that wait. */
  begin(name: string): void {
    this.round = { name, readers: this.waiting };
    this.waiting = [];
  }

  /** The round was refused: those that it was for go on waiting. */
  refused(): void {
    this.waiting = [...(this.round?.readers ?? []), ...this.waiting];
    this.round = undefined;
  }

  /** The leader leads, and this index was committed when the round began. An answer to another round says nothing. */
  confirmed(name: string, index: number): void {
    if (this.round?.name !== name) return;
    this.answerAt(index, this.round.readers);
    this.round = undefined;
  }

  /** Those that no round is for can be answered once this index is applied. */
  answerWaiting(index: number): void {
    this.answerAt(index, this.waiting);
    this.waiting = [];
  }

  /** These can be answered once this index is applied. */
  answerAt(index: number, readers: readonly T[]): void {
    this.readable.push({ index, readers });
  }

  /** Takes those that can be answered now. */
  due(applied: number): readonly T[] {
    if (!this.readable.some(({ index }) => index <= applied)) return [];
    const due = this.readable.filter(({ index }) => index <= applied);
    this.readable = this.readable.filter(({ index }) => index > applied);
    return due.flatMap(({ readers }) => readers);
  }

  /** Forgets everything. @returns what was not answered */
  clear(): readonly T[] {
    const all = [...this.waiting, ...(this.round?.readers ?? []), ...this.readable.flatMap(({ readers }) => readers)];
    [this.waiting, this.round, this.readable] = [[], undefined, []];
    return all;
  }
}
