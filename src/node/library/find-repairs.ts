import { types } from 'node:util';
import { asGiven } from '../../core/assert.ts';
import { isImmutableValue, withKnownValues } from './known-values.ts';
import type { Codec } from './machine.ts';
import {
  areSame,
  fixOfClass,
  fixOfHoles,
  fixOfKeys,
  isRecordOrList,
  type Key,
} from './object-fixes.ts';
import { partnersOf } from './pairing.ts';
import { formOf, hasBytes, isObject } from './parts.ts';
import { CONTENTS, type Fix, keysIn, labelOf, type Round, stepTo, viewOf } from './repairs.ts';
import { Views } from './views.ts';

/** Compares the layouts of a state and of a copy that has all of its values. */

export interface Rules {
  /** The codec's own function. */
  readonly contents: Codec<unknown>['contents'];
  /** See `partnersOf`. */
  readonly pairsByPosition: boolean;
  readonly keepsDefaults: boolean;
  /** The objects of another copy. Those that are in this one too are constants of the program. */
  readonly foreign?: ReadonlyMap<object, unknown>;
  /**
   * Whether private data may differ as the values of JSON do: in the identity of frozen objects,
   * and in properties that are `undefined`. Neither can lose a write. The sign of a zero and the
   * order of an unordered collection of Immutable.js may then differ too, because their owners may
   * refuse the repair.
   */
  readonly isLenient?: boolean;
}

/** A step, whose text is made only if it is stored: a property, or an index in a list. */
type Link = Key | number | { readonly step: string };

const TO_CONTENTS: Link = { step: CONTENTS };

function stepOf(link: Link): string {
  if (typeof link === 'object') return link.step;
  return typeof link === 'number' ? stepTo.value(link) : stepTo.property(link);
}

const valueIn = (entry: unknown): unknown => asGiven<unknown[] | undefined>(entry)?.[1];

/** Visits each reference to an object, in both states at once. The visits are numbered. */
export class LayoutComparison {
  private readonly rules: Rules;
  private readonly ours: object[] = [];
  private readonly theirs: object[] = [];
  private readonly parents: number[] = [];
  private readonly links: Link[] = [];
  /** The visits of objects with private fields, and those below them. */
  private readonly inPrivate: Set<number> = new Set();
  /** For each visit, the steps to its zeros with the wrong sign. */
  private readonly negated: Map<number, string[]> = new Map();
  private readonly views: Views = new Views();
  private readonly fixes: Map<number, Fix> = new Map();
  /** For each object of the state, the visit whose object of the copy stays. */
  private readonly kept: Map<object, number> = new Map();
  /** For each object of the copy, the first object of the state that it stands for. */
  private readonly owners: Map<object, object> = new Map();

  constructor(state: unknown, copy: unknown, rules: Rules) {
    this.rules = rules;
    this.add(state, copy, -1, { step: '' });
    let hasSharing = false;
    for (let n = 0; n < this.ours.length; n++) hasSharing = !this.visit(n) || hasSharing;
    if (hasSharing) this.compareSharing();
    for (const [n, overlap] of this.views.lostOverlaps()) this.fix(n, { overlap });
    for (const [n, negated] of this.negated) this.fix(n, { negated });
  }

  get isEqual(): boolean {
    return this.fixes.size === 0;
  }

  /** The objects of the copy are its keys. */
  get objects(): ReadonlyMap<object, unknown> {
    return this.owners;
  }

  /** Returns `undefined` if the layouts are equal. */
  round(): Round | undefined {
    if (this.isEqual) return undefined;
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
    if (ours === 0 && !Object.is(ours, theirs)) this.negate(parent, link);
    if (!isObject(ours) || !isObject(theirs)) return;
    if (this.inPrivate.has(parent)) this.inPrivate.add(this.ours.length);
    this.ours.push(ours);
    this.theirs.push(theirs);
    this.parents.push(parent);
    this.links.push(link);
  }

  private negate(n: number, link: Link): void {
    if (n < 0 || this.rules.isLenient === true) return;
    const steps = this.negated.get(n) ?? [];
    if (steps.push(stepOf(link)) === 1) this.negated.set(n, steps);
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
    if (this.isConstantOfCopy(ours, theirs)) this.fix(n, { isSplit: true });
    // Copies of a value are not merged, but the objects in them are.
    else if (isNew || ((first === undefined || !isTaken) && this.isValue(n)))
      this.compare(n, ours, theirs);
    return isNew;
  }

  /** Neither a repair nor a later command may change such an object. */
  private isConstantOfCopy(ours: object, theirs: object): boolean {
    if (ours === theirs || this.rules.foreign?.has(theirs) !== true) return false;
    return !isImmutableValue(theirs) && !(Object.isFrozen(theirs) && isRecordOrList(theirs));
  }

  private isLenientAt(n: number): boolean {
    return this.rules.isLenient === true && this.inPrivate.has(this.parents[n] ?? -1);
  }

  /** Whether the identity of the visited object does not count. */
  private isValue(n: number): boolean {
    const ours = asGiven<object>(this.ours[n]);
    if (isImmutableValue(ours)) return true;
    return this.isLenientAt(n) && Object.isFrozen(ours) && isRecordOrList(ours);
  }

  private compare(n: number, a: object, b: object): void {
    if (formOf(a).hidden !== undefined) this.inPrivate.add(n);
    const contents = this.links[n] === TO_CONTENTS ? undefined : this.rules.contents;
    const standIn = contents?.(a) ?? a;
    if (standIn !== a) return this.add(standIn, contents?.(b), n, TO_CONTENTS);
    if (!isImmutableValue(a)) this.fix(n, fixOfClass(a, b));
    const ours = viewOf(a);
    const theirs = viewOf(b);
    const { kind } = formOf(ours);
    if (kind === 'list' && !Array.isArray(a) && hasBytes(a))
      return this.views.add(n, a, asGiven(b));
    if (kind === 'list') this.compareLists(n, ours, theirs);
    else if (kind !== 'object') this.compareItems(n, ours, theirs);
    const mayDiffer = this.compareProperties(n, ours, theirs);
    // The view of an error has a name even if the error only inherits it.
    if (ours !== a && types.isNativeError(a)) this.compareKeys(n, a, b);
    else if (mayDiffer) this.compareKeys(n, ours, theirs);
  }

  /** Returns whether the keys need a closer look. */
  private compareProperties(n: number, ours: object, theirs: object): boolean {
    const { kind, keys } = formOf(ours);
    const names = keys(ours);
    let hasUndefined = false;
    for (const key of names) {
      const value: unknown = Reflect.get(ours, key);
      hasUndefined ||= value === undefined;
      if (isObject(value) || value === 0) this.add(value, Reflect.get(theirs, key), n, key);
    }
    return kind !== 'list' && (hasUndefined || !areSame(names, keys(theirs)));
  }

  private compareKeys(n: number, ours: object, theirs: object): void {
    this.fix(n, fixOfKeys(ours, theirs, this.rules.keepsDefaults, this.isLenientAt(n)));
  }

  private compareLists(n: number, a: object, b: object): void {
    const { items } = formOf(a);
    const ours = items(a);
    const theirs = items(b);
    for (let index = 0; index < ours.length; index++)
      this.add(ours[index], theirs[index], n, index);
    if (ours.includes(undefined)) this.fix(n, fixOfHoles(ours, theirs));
  }

  private compareItems(n: number, a: object, b: object): void {
    const { kind, items, isPersistent } = formOf(a);
    const ours = items(a);
    const theirs = items(b);
    const ourKeys = keysIn(a, ours);
    const keys = keysIn(b, theirs);
    const { contents, pairsByPosition } = this.rules;
    const partners = partnersOf(ourKeys, keys, withKnownValues(contents), pairsByPosition);
    for (const [index, key] of ourKeys.entries()) {
      const at = partners?.[index] ?? index;
      if (isObject(key)) this.add(key, keys[at], n, { step: stepTo.key(at) });
      const value = kind === 'map' ? valueIn(ours[index]) : undefined;
      if (isObject(value) || value === 0)
        this.add(value, valueIn(theirs[at]), n, { step: stepTo.value(labelOf(keys[at], at)) });
    }
    const mayDiffer = isPersistent === true && this.rules.isLenient === true;
    if (!mayDiffer && partners?.some((at, index) => at !== index))
      this.fix(n, { items: partners.map((at = 0) => labelOf(keys[at], at)) });
  }

  /**
   * Of several objects of the copy for one of the state, the one with the highest rank stays. A
   * constant of the program must stay, and an object in a private field cannot be replaced.
   */
  private rankOf(n: number): number {
    if (this.ours[n] === this.theirs[n]) return 2;
    return Number(this.inPrivate.has(this.parents[n] ?? -1));
  }

  private compareSharing(): void {
    // An object that stands for several may be a constant, so none of them keeps it.
    const overused = new Set<object>();
    for (const n of this.ours.keys()) {
      const [ours, theirs] = this.pairAt(n);
      if (this.rankOf(n) > this.rankOf(this.kept.get(ours) ?? n)) this.kept.set(ours, n);
      if (this.owners.get(theirs) !== ours) overused.add(theirs);
    }
    for (const n of this.ours.keys()) {
      const [ours, theirs] = this.pairAt(n);
      const kept = this.kept.get(ours) ?? n;
      if (ours === theirs || this.isValue(n)) continue;
      if (overused.has(theirs)) this.fix(n, { isSplit: true });
      else if (this.theirs[kept] !== theirs) this.fix(n, { sameAs: kept });
    }
  }
}
