/** Lends each worker at most one connection. */
export class Pool {
  readonly borrowers: Set<string> = new Set();
  free: number;

  constructor(size: number) {
    this.free = size;
  }

  borrow(worker: string): void {
    if (this.free === 0 || this.borrowers.has(worker)) throw new RangeError('no connection');
    this.borrowers.add(worker);
    this.free -= 1;
  }

  giveBack(worker: string): void {
    if (this.borrowers.delete(worker)) this.free += 1;
  }
}
