/**
 * Writes the durable state as a driver does. A driver keeps the last result of `durable`, calls the
 * function again after a step or a batch of steps, and writes the difference. So a cache between
 * two calls must never make a result stale, nor change an earlier one.
 */
import { asRecord } from '../../../../src/core/assert.ts';
import { changedPlaces, items, type List, same } from '../../../../src/core/index.ts';
import type { Run } from './disk.ts';
import { isList, lengthened, PREFIXES } from './long-logs.ts';
import { firstDifference } from './same-data.ts';

/** Enough to remove an entry, to append another in its place, and to take a snapshot. */
const MAX_WRITES = 3;

/** Writes each run, and throws unless the disk then has the durable variables of `state`. */
interface Storage<S> {
  checkWritten(state: S, runs: readonly Run<S>[]): void;
}

export class Writes<S extends object, D extends object> {
  private readonly durable: (state: S) => D;
  /** The states before the last writes on the way to a state. */
  private readonly earlier: WeakMap<S, readonly S[]> = new WeakMap();
  /**
   * The errors so far, by the states of their steps. A cache's fault depends on earlier calls, and
   * the runner reports a difference only if it occurs again when the step is repeated.
   */
  private readonly failures: Map<string, unknown> = new Map();

  constructor({ durable }: { durable(state: S): D }) {
    this.durable = durable;
  }

  /** @throws unless the storage has the durable variables of `after` once the step is written */
  check(before: S, after: S, storage: Storage<S>): void {
    const key = (): string => JSON.stringify([before, after]);
    if (this.failures.size > 0 && this.failures.has(key())) throw this.failures.get(key());
    try {
      this.write(before, after, storage);
    } catch (error) {
      this.failures.set(key(), error);
      throw error;
    }
  }

  private write(before: S, after: S, storage: Storage<S>): void {
    if (after === before) return;
    const old = this.durable(before);
    const durable = this.durable(after);
    requireCurrent(durable, after, 'after the step');
    const earlier = this.earlier.get(before);
    if (same(old, durable) === old) {
      requireCurrent(old, before, 'after the step');
      if (earlier !== undefined) this.earlier.set(after, earlier);
      return;
    }
    // A state that is durable as a whole has no cache, so its past does not matter.
    if (Object.is(durable, after)) return storage.checkWritten(after, [[before, after]]);

    const past = [...(earlier ?? []), before].slice(-MAX_WRITES);
    this.earlier.set(after, past);
    const [first = before, ...between] = past;
    const run: Run<S> = [first, ...between, after];
    for (const states of schedules(run)) this.callInTurn(states, 'after the step');
    storage.checkWritten(after, schedules(run));
    for (const [name, value] of Object.entries(durable))
      if (isList(value)) for (const prefix of PREFIXES) this.checkLong(run, name, prefix);
  }

  private checkLong(run: Run<S>, name: string, prefix: number): void {
    const [first, ...later] = lengthened(run, name, prefix);
    if (first === undefined) return;
    const when = `with ${prefix} more items at the start of ${name}`;
    for (const states of schedules([first, ...later])) {
      this.callInTurn(states, when);
      requireChangesFound(states.map((state) => asRecord(state)[name]).filter(isList), when);
    }
  }

  /** The results are compared only at the end, because a call may change an earlier result. */
  private callInTurn(run: readonly S[], when: string): void {
    const results = run.map((state) => [this.durable(state), state] as const);
    for (const [durable, state] of results) requireCurrent(durable, state, when);
  }
}

/** The states that a driver writes: each of them, or only the first and the last if it is busy. */
function schedules<S>(run: Run<S>): readonly Run<S>[] {
  const [first, ...later] = run;
  return later.length > 1 ? [run, [first, ...later.slice(-1)]] : [run];
}

/**
 * Each durable variable is a field of the state. A second call of `durable` would be no reference,
 * because the same cache would answer it.
 */
function requireCurrent(durable: object, state: object, when: string): void {
  for (const name in durable) {
    const path = firstDifference(asRecord(state)[name], asRecord(durable)[name]);
    if (path !== undefined)
      throw new Error(`${when}, a result of durable differs from its state in ${name}${path}`);
  }
}

/** A driver that uses `sharedDurable` writes only the places that `changedPlaces` returns. */
function requireChangesFound(logs: readonly List<unknown>[], when: string): void {
  for (const [k, after] of logs.entries()) {
    const before = logs[k - 1] ?? after;
    if (before === after) continue;
    const old = items(before);
    const places = changedPlaces(before, after);
    const missed = items(after).findIndex((x, n) => x !== old[n] && !places.includes(n));
    if (missed >= 0) throw new Error(`${when}, changedPlaces misses the index ${missed}`);
  }
}
