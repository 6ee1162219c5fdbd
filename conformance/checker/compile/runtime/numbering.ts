import { withRoom } from '../../values/storage.ts';

/**
 * Numbers values in the order of their first use, starting from 1, which keeps tables by value
 * small. A small integer gets 0.
 */
export class DenseIds {
  private numbers: Int32Array = new Int32Array(0);
  private count = 0;

  /** @returns 0 for a value without a number */
  find(id: number): number {
    return (id & 1) === 0 && id >> 1 < this.numbers.length ? (this.numbers[id >> 1] as number) : 0;
  }

  of(id: number): number {
    if ((id & 1) !== 0) return 0;
    this.numbers = withRoom(this.numbers, id >> 1);
    if (this.numbers[id >> 1] === 0) this.numbers[id >> 1] = ++this.count;
    return this.numbers[id >> 1] as number;
  }
}

/**
 * Numbers pairs of integers, starting from 1. A list is numbered by pairing the number of its
 * prefix with its last item.
 */
export class Numbering {
  count = 0;
  private readonly most: number;
  /** Three words for each entry: the pair, and its number or 0. */
  private table: Int32Array = new Int32Array(3);
  private mask = 0;

  constructor(most: number) {
    this.most = most;
  }

  get isFull(): boolean {
    return this.count >= this.most;
  }

  /** @returns -1 for a new pair if there is no room, and for every pair that starts with -1 */
  of(a: number, b: number): number {
    const at = this.place(a, b);
    const known = this.table[at + 2] as number;
    if (known !== 0) return known;
    if (a < 0 || this.isFull) return -1;
    if (2 * ++this.count > this.mask) this.grow();
    this.write(a, b, this.count);
    return this.count;
  }

  clear(): void {
    this.table.fill(0);
    this.count = 0;
  }

  private place(a: number, b: number): number {
    const { table, mask } = this;
    let i = (Math.imul(Math.imul(a, 0x2c1b3c6d) + b, 0x9e3779b1) >>> 8) & mask;
    while (table[3 * i + 2] !== 0 && (table[3 * i] !== a || table[3 * i + 1] !== b))
      i = (i + 1) & mask;
    return 3 * i;
  }

  private write(a: number, b: number, number: number): void {
    const at = this.place(a, b);
    this.table[at] = a;
    this.table[at + 1] = b;
    this.table[at + 2] = number;
  }

  private grow(): void {
    const old = this.table;
    this.mask = 4 * this.mask + 3;
    this.table = new Int32Array(3 * (this.mask + 1));
    for (let at = 0; at < old.length; at += 3)
      if (old[at + 2] !== 0)
        this.write(old[at] as number, old[at + 1] as number, old[at + 2] as number);
  }
}
