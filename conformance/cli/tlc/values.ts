/**
 * Values as TLC has them, with what it says where one of them cannot do what is asked. TLC keeps sets such as `0..2` and `SUBSET S` as they are written, and its
 * words depend on that. A search needs none of this: it is there for what is said of an error, and of a state.
 */
import type { Loc, Model } from '../../checker/index.ts';
import { codeOf, layout } from './wording.ts';

type Heap = Model['heap'];

/** What TLC throws. */
export class Thrown extends Error {
  /** The expressions that made the values in which it was thrown, from the outermost on. */
  readonly through: Loc[] = [];

  /** Operators of modules have numbers for what they throw. */
  get code(): number {
    return codeOf(this.message);
  }
}

/** @throws Thrown */
export function fail(message: string): never {
  throw new Thrown(message);
}

export function thrownBy(body: () => unknown): Thrown | undefined {
  try {
    body();
    return undefined;
  } catch (error) {
    if (error instanceof Thrown) return error;
    throw error;
  }
}

/** More elements of a set are not looked at. */
const MANY = 100_000;
/** Sets with fewer elements are written element by element. */
const LISTED = 2000;
const LISTED_SUBSETS = 128;
const LARGEST = 2 ** 31 - 1;

/** What a value is as a sequence, as a record, and as a function: see functions.ts. */
export interface Items extends Value {
  readonly items: readonly Value[];
}
export interface Fielded extends Value {
  readonly fields: ReadonlyMap<string, Value>;
  /** In the order of the names. */
  ordered(): readonly (readonly [string, Value])[];
  domain(): Listed;
}
export interface Mapped extends Value {
  readonly over: Interval | Listed;
  readonly arguments: readonly Value[];
  readonly values: readonly Value[];
  inOrder(): Mapped;
  domain(): Value;
  apply(argument: Value): Value;
}

export abstract class Value {
  /** The expression that made it, where TLC knows that: it names it if the value fails. */
  source: Loc | undefined;
  /** What TLC calls this kind of value. */
  abstract readonly kind: string;

  abstract toString(): string;
  protected abstract same(other: Value): boolean;
  protected abstract order(other: Value): number;
  protected abstract holds(element: Value): boolean;

  /** As TLC writes it in a message. */
  get shown(): string {
    return layout(String(this));
  }

  equals(other: Value): boolean {
    return this.own(() => this.same(other));
  }

  compare(other: Value): number {
    return this.own(() => this.order(other));
  }

  has(element: Value): boolean {
    return this.own(() => this.holds(element));
  }

  normal(): this {
    return this;
  }

  listed(): Listed | undefined {
    return undefined;
  }

  sequence(): Items | undefined {
    return undefined;
  }

  record(): Fielded | undefined {
    return undefined;
  }

  mapping(): Mapped | undefined {
    return undefined;
  }

  /** Runs what belongs to this value: an error that leaves it names where it was made. */
  own<T>(body: () => T): T {
    try {
      return body();
    } catch (error) {
      if (error instanceof Thrown && this.source !== undefined) error.through.unshift(this.source);
      throw error;
    }
  }
}

const KINDS = { integer: 'an integer', string: 'a string', boolean: 'a Boolean value', 'model value': 'a model value' } as const;

/** Integers, strings, booleans and model values. */
export class Atom extends Value {
  readonly noun: keyof typeof KINDS;
  readonly id: number;
  private readonly heap: Heap;

  constructor(heap: Heap, noun: Atom['noun'], id: number) {
    super();
    [this.heap, this.noun, this.id] = [heap, noun, id];
  }

  get kind(): string {
    return KINDS[this.noun];
  }

  toString(): string {
    return this.heap.toText(this.id);
  }

  /** A model value without a type can be compared with everything. */
  get isTyped(): boolean {
    return this.noun === 'model value' && !this.heap.isUntypedModel(this.id);
  }

  protected same(other: Value): boolean {
    if (this.noun === 'model value') return this.sameModel(other);
    if (other instanceof Atom && other.noun === this.noun) return this.id === other.id;
    if (isModel(other)) return other.apart(this);
    const asked = this.noun === 'boolean' ? 'compare equality' : 'check equality';
    return fail(`Attempted to ${asked} of ${this.noun} ${this.shown} with non-${this.noun}:\n${other.shown}`);
  }

  protected order(other: Value): number {
    if (other instanceof Atom && other.noun === this.noun && !this.isOfOtherType(other)) return this.heap.cmp(this.id, other.id);
    if (this.noun === 'model value') {
      if (!this.isTyped) return -1;
      const what = isModel(other) ? 'differently-typed model values' : 'typed model value';
      const and = isModel(other) ? ` and ${other.shown}` : ` and non-model value\n${other.shown}`;
      return fail(`Attempted to compare the ${what} ${this.shown}${and}`);
    }
    if (isModel(other)) return other.after(this);
    return fail(`Attempted to compare ${this.noun} ${this.shown} with non-${this.noun}:\n${other.shown}`);
  }

  protected holds(element: Value): boolean {
    return fail(`Attempted to check if the value:\n${element.shown}\nis an element of the ${this.noun} ${this.shown}`);
  }

  /** Is another value this model value? */
  apart(other: Value, asked = 'check equality of'): boolean {
    if (this.isTyped) fail(`Attempted to ${asked} the typed model value ${this.shown} and the non-model value\n${other.shown}`);
    return false;
  }

  /** Is it an element of a set that has no model values? */
  outside(set: Value): boolean {
    if (this.isTyped) fail(`Attempted to check if the typed model value ${this.shown} is an element of\n${set.shown}`);
    return false;
  }

  after(other: Value): number {
    this.apart(other, 'compare');
    return 1;
  }

  private sameModel(other: Value): boolean {
    if (!this.isTyped) return other instanceof Atom && other.id === this.id;
    if (!isModel(other)) return fail(`Attempted to check equality of typed model value ${this.shown} and non-model value\n${other.shown}`);
    if (this.isOfOtherType(other))
      fail(`Attempted to check equality of the differently-typed model values ${this.shown} and ${other.shown}`);
    return other.id === this.id;
  }

  private isOfOtherType(other: Atom): boolean {
    return this.isTyped && other.isTyped && this.heap.modelType(this.id) !== this.heap.modelType(other.id);
  }
}

export function isModel(value: Value): value is Atom {
  return value instanceof Atom && value.noun === 'model value';
}

/** Sorts as TLC does, which decides what it compares first. */
function sorted(elements: readonly Value[], isSame: (at: number) => void = () => {}): readonly Value[] {
  const found: Value[] = [];
  elements.forEach((element, n) => {
    let [low, high, at, order] = [0, found.length, 0, 1];
    while (low < high) {
      at = (low + high) >> 1;
      const other = found[at];
      order = other === undefined ? 1 : element.compare(other);
      if (order === 0) break;
      if (order < 0) high = at;
      else low = at + 1;
    }
    if (order === 0) isSame(n);
    else found.splice(order < 0 ? at : found.length === 0 ? 0 : at + 1, 0, element);
  });
  return found;
}

// ---- Sets. ----

/** A set that TLC can go through. */
export abstract class Elements extends Value {
  abstract elements(): Iterable<Value>;
  private all: Listed | undefined;

  override listed(): Listed {
    this.all ??= new Listed(limited(this.elements()), false);
    return this.all;
  }

  protected same(other: Value): boolean {
    return this.listed().equals(other);
  }

  protected order(other: Value): number {
    return this.listed().compare(other);
  }

  protected holds(element: Value): boolean {
    return this.listed().has(element);
  }

  get size(): number {
    return this.listed().size;
  }

  isWithin(other: Value): boolean {
    return this.own(() => {
      for (const element of this.elements()) if (!other.has(element)) return false;
      return true;
    });
  }
}

function limited(elements: Iterable<Value>): readonly Value[] {
  const found: Value[] = [];
  for (const element of elements) if (found.push(element) > MANY) throw new RangeError('too many elements');
  return found;
}

export class Listed extends Elements {
  readonly kind = 'a set of the form {e1, ... ,eN}';
  members: readonly Value[];
  isNormal: boolean;

  constructor(members: readonly Value[], isNormal: boolean) {
    super();
    [this.members, this.isNormal] = [members, isNormal];
  }

  override normal(): this {
    return this.own(() => {
      if (!this.isNormal) this.members = sorted(this.members);
      this.isNormal = true;
      return this;
    });
  }

  override listed(): Listed {
    return this;
  }

  elements(): Iterable<Value> {
    return this.normal().members;
  }

  override get size(): number {
    return this.normal().members.length;
  }

  toString(): string {
    return `{${this.normal().members.join(', ')}}`;
  }

  protected override same(other: Value): boolean {
    const set = other.listed();
    if (set === undefined) {
      if (isModel(other)) return other.apart(this);
      return fail(`Attempted to check equality of the set ${this.shown} with the value:\n${other.shown}`);
    }
    const [mine, others] = [this.normal().members, set.normal().members];
    return mine.length === others.length && mine.every((one, i) => others[i] !== undefined && one.equals(others[i]));
  }

  protected override order(other: Value): number {
    const set = other.listed();
    if (set === undefined) {
      if (isModel(other)) return other.after(this);
      return fail(`Attempted to compare the set ${this.shown} with the value:\n${other.shown}`);
    }
    const [mine, others] = [this.normal().members, set.normal().members];
    return mine.length - others.length || firstOrder(mine, others);
  }

  protected override holds(element: Value): boolean {
    if (!this.isNormal) return this.members.some((one) => one.equals(element));
    return placeIn(this.members, (other) => element.compare(other)) >= 0;
  }
}

/** Where a sorted list has what is looked for, by how that compares with an element; -1: nowhere. @param early of two in the middle the first is asked */
export function placeIn(members: readonly Value[], compare: (other: Value) => number, early = false): number {
  let [low, high] = [0, members.length];
  while (low < high) {
    const at = (low + high - (early ? 1 : 0)) >> 1;
    const other = members[at];
    const order = other === undefined ? 0 : compare(other);
    if (order === 0) return at;
    if (order < 0) high = at;
    else low = at + 1;
  }
  return -1;
}

/** The order of two lists of one length: that of the first pair that differs. */
export function firstOrder(mine: readonly Value[], others: readonly Value[]): number {
  for (const [i, one] of mine.entries()) {
    const other = others[i];
    const order = other === undefined ? 1 : one.compare(other);
    if (order !== 0) return order;
  }
  return 0;
}

/** `a..b`. */
export class Interval extends Elements {
  readonly kind = 'a set of the form i..j';
  readonly low: number;
  readonly high: number;
  private readonly heap: Heap;

  constructor(heap: Heap, low: number, high: number) {
    super();
    [this.heap, this.low, this.high] = [heap, low, high];
  }

  *elements(): Iterable<Value> {
    for (let n = this.low; n <= this.high; n++) yield new Atom(this.heap, 'integer', this.heap.int(n));
  }

  override listed(): Listed {
    return new Listed(limited(this.elements()), true);
  }

  override get size(): number {
    return Math.max(0, this.high - this.low + 1);
  }

  toString(): string {
    return this.size === 0 ? '{}' : `${this.low}..${this.high}`;
  }

  protected override same(other: Value): boolean {
    if (other instanceof Interval) return this.size === other.size && (this.size === 0 || this.low === other.low);
    return this.listed().equals(other);
  }

  protected override holds(element: Value): boolean {
    if (element instanceof Atom && element.noun === 'integer') {
      const n = this.heap.intVal(element.id);
      return n >= this.low && n <= this.high;
    }
    if (this.size === 0 || (isModel(element) && !element.isTyped)) return false;
    return fail(`Attempted to check if the value:\n${element.shown}\nis in the integer interval ${this.shown}`);
  }
}

/** How a set is written and asked that TLC keeps in the form in which a specification has it. */
export interface Form {
  readonly kind: string;
  /** Its parts; two sets of one form are equal if these are. */
  readonly parts: readonly Value[];
  readonly text: () => string;
  readonly elements: () => Iterable<Value>;
  readonly has: (element: Value) => boolean;
  /** How many elements it has, where TLC does not go through them for that. */
  readonly count?: () => number;
  readonly limit?: number;
}

export class Kept extends Elements {
  readonly form: Form;

  constructor(form: Form) {
    super();
    this.form = form;
  }

  get kind(): string {
    return this.form.kind;
  }

  elements(): Iterable<Value> {
    return this.form.elements();
  }

  override get size(): number {
    const size = this.form.count?.() ?? super.size;
    return size > LARGEST ? fail(`Overflow when computing the number of elements in:\n${this.shown}`) : size;
  }

  toString(): string {
    try {
      const { count, limit = LISTED } = this.form;
      if (count === undefined || count() < limit) return String(this.listed());
    } catch (error) {
      if (!(error instanceof Thrown) && !(error instanceof RangeError)) throw error;
    }
    return this.form.text();
  }

  protected override same(other: Value): boolean {
    const { kind, parts } = this.form;
    if (parts.length === 0 || !(other instanceof Kept) || other.form.kind !== kind) return super.same(other);
    return parts.length === other.form.parts.length && parts.every((one, i) => other.form.parts[i]?.equals(one));
  }

  protected override holds(element: Value): boolean {
    return this.form.has(element);
  }
}

export function subsets(set: Value): Kept {
  const inner = set instanceof Interval ? `(${set})` : set;
  return new Kept({
    kind: 'a set of the form SUBSET S',
    parts: [set],
    text: () => `SUBSET ${inner}`,
    count: () => 2 ** sizeOf(set),
    limit: LISTED_SUBSETS,
    *elements() {
      sizeOf(set);
      const all = set.listed()?.normal().members;
      if (all === undefined)
        return fail(`Attempted to compute the value of an expression of form\nSUBSET S, but S is a non-enumerable value:\n${set.shown}`);
      for (let size = 0; size <= all.length; size++) for (const some of chosen(all, size)) yield new Listed(some, true);
    },
    has(element) {
      if (!(element instanceof Elements))
        return fail(`Attempted to check if the non-enumerable value\n${element.shown}\nis element of\n${layout(this.text())}`);
      for (const one of element.elements()) if (!set.has(one)) return false;
      return true;
    },
  });
}

function* chosen(all: readonly Value[], size: number): Iterable<readonly Value[]> {
  if (size === 0) return yield [];
  for (const [i, first] of all.entries()) for (const rest of chosen(all.slice(i + 1), size - 1)) yield [first, ...rest];
}

/** @throws Thrown where a value has no number of elements */
export function sizeOf(value: Value): number {
  return value.own(() => {
    if (value instanceof Elements) return value.size;
    const what = value instanceof Atom ? `the ${value.noun} ${value.shown}` : `the overridden value ${value.shown}`;
    return fail(`Attempted to compute the number of elements in ${what}.`);
  });
}
