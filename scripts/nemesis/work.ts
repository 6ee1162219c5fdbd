/**
 * The clients' workload. It uses few keys, so that operations conflict, and unique values, so that
 * each read identifies its write.
 */
import type { KeyOp, KeyResponse } from '../../src/node/store/kv/operations.ts';
import type { Random } from '../../src/replica/random.ts';

/** The number of keys that all clients share at a time. */
const SHARED = 6;

export class Work {
  /** The value of each key that was read last. */
  private readonly seen: Map<string, string | null> = new Map();
  private page = 0;
  private count = 0;

  /** Switches all clients to fresh keys, which keeps each linearizability check small. */
  turnPage(): void {
    this.page += 1;
    this.seen.clear();
  }

  /** Records a response. */
  told({ key }: KeyOp, response: KeyResponse): void {
    if (response.type === 'value') this.seen.set(key, response.value);
  }

  /** A read of a shared key. */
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
        return seen === null
          ? { type: 'set', key, value, when: 'absent' }
          : { type: 'compareAndSet', key, expected: seen, value };
      case 6:
        return { type: 'delete', key, old: true };
      case 7:
      case 8:
        return { type: 'increment', key: `${this.page}.count`, by: 1 };
      default:
        // A unique key, so that no later write can hide the loss of this one.
        return { type: 'set', key: `${this.page}.${value}`, value, when: 'absent' };
    }
  }
}
