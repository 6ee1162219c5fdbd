/** What clients ask for: on a few keys, so that they are in one another's way, with values that are written once, so that it is known where they are from. */
import type { KeyOp, KeyResponse } from '../../src/node/store/kv/operations.ts';
import type { Random } from '../../src/replica/random.ts';

/** So many keys are used at the same time by all clients, beside those of their own. */
const SHARED = 6;

export class Work {
  /** The value of each key that was read last. */
  private readonly seen: Map<string, string | null> = new Map();
  private page = 0;
  private count = 0;

  /** From now on all clients use other keys: what is judged together stays small. */
  turnPage(): void {
    this.page += 1;
    this.seen.clear();
  }

  /** A client was told something. */
  told({ key }: KeyOp, response: KeyResponse): void {
    if (response.type === 'value') this.seen.set(key, response.value);
  }

  /** A read of what others write. */
  read(random: Random): KeyOp {
    return { type: 'get', key: this.shared(random) };
  }

  private shared(random: Random): string {
    return `${this.page}.${random.below(SHARED)}`;
  }

  /** The next operation of a client. */
  next(random: Random, client: number): KeyOp {
    this.count += 1;
    const key = this.shared(random);
    const value = `${client + 1}:${this.count}`;
    const seen = this.seen.get(key) ?? null;
    switch (random.below(10)) {
      case 0:
      case 1:
      case 2:
        return { type: 'get', key };
      case 3:
        return { type: 'exists', key };
      case 4:
        return { type: 'set', key, value };
      case 5:
        return seen === null ? { type: 'set', key, value, when: 'absent' } : { type: 'compareAndSet', key, expected: seen, value };
      case 6:
        return { type: 'delete', key, old: true };
      case 7:
      case 8:
        return { type: 'increment', key: `${this.page}.count`, by: 1 };
      default:
        // A key of its own: if this write is lost, nothing hides that.
        return { type: 'set', key: `${this.page}.${value}`, value, when: 'absent' };
    }
  }
}
