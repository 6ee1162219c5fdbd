import { asGiven, asRecord } from '../../core/assert.ts';
import { keysOf, Mark } from '../server/values/json.ts';
import { isSortedMap } from '../server/values/sorted-map.ts';
import { isObject } from './parts.ts';

/**
 * A state without a codec may refer to one object from several places, and `apply` may compare
 * them with `===`. The pieces of a snapshot repeat such an object in full, so the snapshot also
 * lists the repeats, and loading makes them one object again.
 */

/**
 * Two numbers for each repeat, in the order of the pieces: how many distinct objects begin before
 * it, and which of them it repeats. Snapshots store this format, so it must not change.
 */
export type Repeats = readonly number[];

/** A step of the search looks at this many values, which take about as long as one piece. */
const STEP = 2 ** 14;

function* valuesOfWide(x: object, keys: readonly string[]): Generator<unknown> {
  for (const key of keys) yield asRecord(x)[key];
}

function valuesOf(x: object): Iterator<unknown> {
  if (Array.isArray(x) || isSortedMap(x)) return x.values();
  return Mark.depthOf(x) === undefined ? valuesOfWide(x, keysOf(x)) : Object.values(x).values();
}

/**
 * Numbers the objects of a frozen state. Each number is kept in its object's `Mark`, because a
 * `Map` with millions of keys stalls the process whenever it grows.
 */
class Search {
  readonly repeats: number[] = [];
  private readonly objects: object[] = [];
  private readonly unmarked: Map<object, number> = new Map();
  private readonly open: Iterator<unknown>[];

  constructor(state: unknown) {
    this.open = [[state].values()];
  }

  /** Returns whether work remains. */
  step(): boolean {
    const { open } = this;
    for (let n = 0; n < STEP; n++) {
      const next = open.at(-1)?.next();
      if (next === undefined) return false;
      if (next.done === true) open.pop();
      else if (isObject(next.value)) this.visit(next.value);
    }
    return true;
  }

  private visit(x: object): void {
    const { objects } = this;
    // The number in a mark may be left from another search.
    const number = Mark.numberOf(x) ?? this.unmarked.get(x);
    if (number !== undefined && objects[number] === x) {
      this.repeats.push(objects.length, number);
      return;
    }
    if (!Mark.setNumber(x, objects.length)) this.unmarked.set(x, objects.length);
    objects.push(x);
    this.open.push(valuesOf(x));
  }
}

/** Two searches would overwrite each other's numbers, so only one may be unfinished. */
let unfinished: Search | undefined;

/** Finds the repeats in a frozen state. It yields whenever the process should have a turn. */
export function* repeatsIn(state: unknown): Generator<undefined, Repeats> {
  // The owner of the other search may have been cancelled, so waiting for it is no option.
  while (unfinished?.step() === true) yield;
  const search = new Search(state);
  unfinished = search;
  while (search.step()) yield;
  if (unfinished === search) unfinished = undefined;
  return search.repeats;
}

/** Replaces the repeats while the pieces are joined. The repeats are untrusted data. */
export class RepeatMerger {
  private readonly repeats: Repeats;
  /** The distinct objects by their numbers. One that has not ended is `undefined`. */
  private readonly objects: (object | undefined)[] = [];
  /** The numbers of the distinct objects that have not ended. */
  private readonly open: number[] = [];
  /** The position of the current or next repeat in `repeats`. */
  private next = 0;
  /** How many objects of the current repeat have not ended. */
  private openInRepeat = 0;

  constructor(repeats: Repeats) {
    this.repeats = repeats;
  }

  /** A list, an object or a map begins. */
  begin(): void {
    const { objects } = this;
    if (this.openInRepeat > 0 || this.repeats[this.next] === objects.length) this.openInRepeat += 1;
    else this.open.push(objects.push(undefined) - 1);
  }

  /** Returns the object to use for the one that has ended. */
  end(x: object): object {
    if (this.openInRepeat === 0) {
      this.objects[asGiven<number>(this.open.pop())] = x;
      return x;
    }
    this.openInRepeat -= 1;
    if (this.openInRepeat > 0) return x;
    this.next += 2;
    return this.objects[this.repeats[this.next - 1] ?? -1] ?? x;
  }
}
