/**
 * Compares what a line shows of a variable with a state. That is the whole variable, a part that
 * the line names, or its server's part.
 */
import { type Heap, orUndefined } from '../../checker/index.ts';
import { functionEntries, scalarOf } from '../../traces/index.ts';
import type { Json } from '../stateful/contract/contract.ts';
import { equals, fromJson } from './json.ts';
import type { State } from './specification.ts';

export interface Shown {
  /** As in the log, such as `nextIndex[i][j]`. */
  readonly name: string;
  readonly variable: number;
  /** The keys that lead to the named part. */
  readonly keys: readonly Json[];
  readonly value: Json;
}

/** A variable or parameter whose logged value differs from its value in a step. */
export interface Mismatch {
  readonly name: string;
  readonly log: Json;
  /** Undefined if the variable has no such part. */
  readonly value: number | undefined;
}

/** Applies a function to a logged key. Undefined if it is no function or lacks the key. */
export function partAt(heap: Heap, f: number | undefined, key: Json): number | undefined {
  if (f === undefined || !heap.isFn(f)) return undefined;
  if (heap.isSeq(f))
    return typeof key === 'number' && Number.isInteger(key) && key > 0 && key <= heap.len(f)
      ? heap.at(f, key)
      : undefined;
  const likely = fromJson(heap, key);
  if (equals(heap, key, likely) && orUndefined(() => heap.has(heap.domain(f), likely)))
    return heap.apply(f, likely);
  return functionEntries(heap, f).find(([own]) => equals(heap, key, own))?.[1];
}

export class ShownValues {
  /** The variables that some line has shown whole, and in part. */
  readonly whole: Set<number> = new Set();
  readonly partial: Set<number> = new Set();

  /**
   * @param owners the arguments that may name the line's server
   * @param initial any initial state
   */
  mismatch(
    heap: Heap,
    shown: Shown,
    owners: readonly Json[],
    state: State,
    initial: State,
  ): Mismatch | undefined {
    const { name, variable, keys, value: log } = shown;
    const value = keys.reduce<number | undefined>(
      (f, key) => partAt(heap, f, key),
      state[variable],
    );
    if (value !== undefined && equals(heap, log, value)) {
      (keys.length === 0 ? this.whole : this.partial).add(variable);
      return undefined;
    }
    const asNamed = { name, log, value };
    if (value === undefined || keys.length > 0) return asNamed;
    // A sequence that changes its length is no function of servers, although an argument may happen
    // to be an index.
    if (heap.isSeq(value) && lengthOf(heap, initial[variable]) !== heap.len(value)) return asNamed;
    // Only null or an empty collection can be both a wrong function and a right part of it.
    if (
      this.whole.has(variable) &&
      !this.partial.has(variable) &&
      typeof log === 'object' &&
      Object.keys(log ?? {}).length === 0
    )
      return asNamed;
    for (const owner of owners) {
      const part = partAt(heap, value, owner);
      if (part === undefined) continue;
      if (!equals(heap, log, part))
        return looksWhole(heap, log, value, part)
          ? asNamed
          : { name: `${name}[${JSON.stringify(owner)}]`, log, value: part };
      this.partial.add(variable);
      return undefined;
    }
    return asNamed;
  }
}

function lengthOf(heap: Heap, value: number | undefined): number | undefined {
  return value !== undefined && heap.isSeq(value) ? heap.len(value) : undefined;
}

/** Chooses the value to put beside wrong JSON in a report. */
function looksWhole(heap: Heap, log: Json, whole: number, part: number): boolean {
  if (scalarOf(heap, part) !== undefined) return isCollection(log);
  return (
    isCollection(log) &&
    Object.keys(log).length === heap.fnSize(whole) &&
    Object.values(log).every(isCollection)
  );
}

export function isCollection(x: Json | undefined): x is Extract<Json, object> {
  return typeof x === 'object' && x !== null;
}
