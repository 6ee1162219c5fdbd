import { asGiven } from '../../../core/assert.ts';
import { isImmutableValue, withKnownValues } from '../known-values.ts';
import type { Codec } from '../machine.ts';
import { partnersOf } from '../pairing.ts';
import { formOf, isObject } from '../parts.ts';
import {
  CONTENTS,
  type Fix,
  labelOf,
  type PrototypeName,
  type Round,
  stepTo,
  viewOf,
} from './format.ts';

/** Compares the layouts of a state and of a copy that has all of its values. */

type Key = string | symbol;

export interface Rules {
  /** The codec's own function. */
  readonly contents: Codec<unknown>['contents'];
  /** See `partnersOf`. */
  readonly pairsByPosition: boolean;
  readonly keepsDefaults: boolean;
}

function prototypeOf(x: object): PrototypeName {
  if (ArrayBuffer.isView(x)) return Buffer.isBuffer(x) ? 'Buffer' : 'Uint8Array';
  return Object.getPrototypeOf(x) === null ? 'none' : 'Object';
}

function areSame(a: readonly Key[], b: readonly Key[]): boolean {
  return a.length === b.length && a.every((key, n) => key === b[n]);
}

const isName = (key: Key): key is string => typeof key === 'string';

/** Returns the changes that give `theirs` the properties of `ours`. */
function fixOfKeys(ours: object, theirs: object, keepsDefaults: boolean): Fix | undefined {
  const { keys } = formOf(ours);
  const wanted = keys(ours).filter(isName);
  const present = keys(theirs).filter(isName);
  const unset = wanted.filter(
    (key) =>
      Reflect.get(ours, key) === undefined &&
      (!Object.hasOwn(theirs, key) || (!keepsDefaults && Reflect.get(theirs, key) !== undefined)),
  );
  const absent = keepsDefaults ? [] : present.filter((key) => !Object.hasOwn(ours, key));
  const ordered = wanted.filter(
    (key) => Object.hasOwn(theirs, key) || Reflect.get(ours, key) === undefined,
  );
  const isInOrder = areSame(
    ordered,
    present.filter((key) => Object.hasOwn(ours, key)),
  );
  if (absent.length + unset.length === 0 && isInOrder) return undefined;
  return {
    ...(absent.length > 0 && { absent }),
    ...(unset.length > 0 && { unset }),
    ...(!isInOrder && { keys: ordered }),
  };
}

/** A step, whose text is made only if it is stored: a property, or an index in a list. */
type Link = Key | number | { readonly step: string };

const TO_CONTENTS: Link = { step: CONTENTS };

function stepOf(link: Link): string {
  if (typeof link === 'object') return link.step;
  return typeof link === 'number' ? stepTo.value(link) : stepTo.property(link);
}

/** Visits each reference to an object, in both states at once. Visits are known by their numbers. */
export class LayoutComparison {
  private readonly rules: Rules;
  private readonly ours: object[] = [];
  private readonly theirs: object[] = [];
  private readonly parents: number[] = [];
  private readonly links: Link[] = [];
  private readonly fixes: Map<number, Fix> = new Map();
  /** For each object of the state, the visit whose object of the copy stays. */
  private readonly kept: Map<object, number> = new Map();
  /** For each object of the copy, the object of the state that it stands for. */
  private readonly owners: Map<object, object> = new Map();

  constructor(state: unknown, copy: unknown, rules: Rules) {
    this.rules = rules;
    this.add(state, copy, -1, { step: '' });
    let hasSharing = false;
    for (let n = 0; n < this.ours.length; n++) hasSharing = !this.visit(n) || hasSharing;
    if (hasSharing) this.compareSharing();
  }

  isInCopy(x: object): boolean {
    return this.owners.has(x);
  }

  /** Returns `undefined` if the layouts are equal. */
  round(): Round | undefined {
    if (this.fixes.size === 0) return undefined;
    const isNeeded = new Uint8Array(this.ours.length);
    const mark = (visit: number): void => {
      for (let n = visit; n >= 0 && isNeeded[n] === 0; n = this.parents[n] ?? -1) isNeeded[n] = 1;
    };
    for (const [n, { sameAs = 0 }] of this.fixes) {
      mark(n);
      mark(sameAs);
    }
    const visits = [...isNeeded.keys()].filter((n) => isNeeded[n] === 1);
    const places = new Int32Array(isNeeded.length);
    for (const [place, n] of visits.entries()) places[n] = place;
    const fixes: Fix[] = [];
    const numbers = new Map<string, number>();
    const numberOf = (found: Fix | undefined): number => {
      if (found === undefined) return -1;
      const fix = found.sameAs === undefined ? found : { sameAs: places[found.sameAs] ?? 0 };
      const text = JSON.stringify(fix);
      if (!numbers.has(text)) numbers.set(text, fixes.push(fix) - 1);
      return numbers.get(text) ?? -1;
    };
    return {
      parents: visits.map((n) => places[this.parents[n] ?? -1] ?? -1),
      steps: visits.map((n) => stepOf(asGiven(this.links[n]))),
      fixAt: visits.map((n) => numberOf(this.fixes.get(n))),
      fixes,
    };
  }

  private add(ours: unknown, theirs: unknown, parent: number, link: Link): void {
    if (!isObject(ours) || !isObject(theirs)) return;
    this.ours.push(ours);
    this.theirs.push(theirs);
    this.parents.push(parent);
    this.links.push(link);
  }

  private pairAt(n: number): readonly [ours: object, theirs: object] {
    return [asGiven(this.ours[n]), asGiven(this.theirs[n])];
  }

  private fix(n: number, fix: Fix | undefined): void {
    if (fix !== undefined) this.fixes.set(n, { ...this.fixes.get(n), ...fix });
  }

  /** Returns whether both objects are new. */
  private visit(n: number): boolean {
    const ours = asGiven<object>(this.ours[n]);
    const theirs = asGiven<object>(this.theirs[n]);
    const first = this.kept.get(ours);
    const isTaken = this.owners.has(theirs);
    if (first === undefined) this.kept.set(ours, n);
    if (!isTaken) this.owners.set(theirs, ours);
    const isNew = first === undefined && !isTaken;
    // Copies of an immutable collection are not merged, but the objects in them are.
    if (isNew || (isImmutableValue(ours) && this.theirs[first ?? -1] !== theirs))
      this.compare(n, ours, theirs);
    return isNew;
  }

  private compare(n: number, a: object, b: object): void {
    const contents = this.links[n] === TO_CONTENTS ? undefined : this.rules.contents;
    const standIn = contents?.(a) ?? a;
    if (standIn !== a) return this.add(standIn, contents?.(b), n, TO_CONTENTS);
    const prototype = prototypeOf(a);
    if (prototype !== prototypeOf(b)) this.fix(n, { prototype });
    if (ArrayBuffer.isView(a)) return;
    const ours = viewOf(a);
    const theirs = viewOf(b);
    const { kind, items, keys } = formOf(ours);
    if (kind === 'list') {
      const list = items(ours);
      const listed = items(theirs);
      for (let index = 0; index < list.length; index++)
        this.add(list[index], listed[index], n, index);
    } else if (kind !== 'object') this.compareItems(n, ours, theirs);
    const names = keys(ours);
    let hasUndefined = false;
    for (const key of names) {
      const value: unknown = Reflect.get(ours, key);
      hasUndefined ||= value === undefined;
      if (isObject(value)) this.add(value, Reflect.get(theirs, key), n, key);
    }
    if (kind !== 'list' && (hasUndefined || !areSame(names, keys(theirs))))
      this.fix(n, fixOfKeys(ours, theirs, this.rules.keepsDefaults));
  }

  private compareItems(n: number, a: object, b: object): void {
    const { kind, items, isPersistent } = formOf(a);
    const [ours, theirs] = [items(a), items(b)];
    const partOf = (item: unknown, part: 0 | 1): unknown =>
      kind === 'map' ? asGiven<unknown[]>(item)[part] : item;
    const keys = theirs.map((item) => partOf(item, 0));
    const ourKeys = ours.map((item) => partOf(item, 0));
    const { contents, pairsByPosition } = this.rules;
    const partners = partnersOf(ourKeys, keys, withKnownValues(contents), pairsByPosition);
    for (const [index, key] of ourKeys.entries()) {
      const at = partners?.[index] ?? index;
      if (isObject(key)) this.add(key, keys[at], n, { step: stepTo.key(at) });
      const value = kind === 'map' ? partOf(ours[index], 1) : undefined;
      if (isObject(value))
        this.add(value, partOf(theirs[at], 1), n, { step: stepTo.value(labelOf(keys[at], at)) });
    }
    // Immutable.js leaves the order of its maps and sets undefined.
    if (isPersistent !== true && partners?.some((at, index) => at !== index))
      this.fix(n, { items: partners.map((at = 0) => labelOf(keys[at], at)) });
  }

  /**
   * Of several objects of the copy for one of the state, the one with the highest rank stays. A
   * constant of the program must stay, and an object in a private field cannot be replaced.
   */
  private ranks(): Uint8Array {
    const ranks = new Uint8Array(this.ours.length);
    for (const [n, parent] of this.parents.entries()) {
      const holder = this.theirs[parent];
      if (this.ours[n] === this.theirs[n]) ranks[n] = 2;
      else if (ranks[parent] === 1 || (holder && formOf(holder).hidden !== undefined)) ranks[n] = 1;
    }
    return ranks;
  }

  private compareSharing(): void {
    const ranks = this.ranks();
    for (const [n, rank] of ranks.entries()) {
      const [ours, theirs] = this.pairAt(n);
      if (rank > (ranks[this.kept.get(ours) ?? n] ?? 0)) this.kept.set(ours, n);
      if (ours === theirs) this.owners.set(theirs, ours);
    }
    for (const n of ranks.keys()) {
      const [ours, theirs] = this.pairAt(n);
      const kept = this.kept.get(ours) ?? n;
      if (isImmutableValue(ours)) continue;
      if (this.owners.get(theirs) !== ours) this.fix(n, { isSplit: true });
      else if (this.theirs[kept] !== theirs) this.fix(n, { sameAs: kept });
    }
  }
}
