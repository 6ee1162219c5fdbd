import { asGiven } from '../../core/assert.ts';
import { cloneJson, type Fault, step } from '../server/values/json.ts';
import { InvalidValueError } from './errors.ts';
import { withKnownValues } from './known-values.ts';
import type { Codec } from './machine.ts';
import { partnersOf } from './pairing.ts';
import { type Form, formOf, isObject, isSameClass } from './parts.ts';

/**
 * Defines "the same state" for snapshots, checksums, the test cluster and the simulator. A copy
 * restores a state if it has all parts of that state. It may have more properties, which are the
 * defaults of `decode`. Two states are the same if they are equal, or become equal once both have
 * those defaults.
 */

type Contents = Codec<unknown>['contents'];
type Key = string | number | symbol;

/** The first part of a state that a copy lacks, or that cannot be compared. */
interface Loss {
  readonly keys: readonly Key[];
  readonly hidden?: string;
}

/** A pair of objects below `MAX_LEVEL`, and the way to it. */
interface Postponed {
  readonly ours: object;
  readonly theirs: object;
  readonly keys: readonly Key[];
}

/** Deeper objects are compared later, so that a long linked list does not overflow the stack. */
const MAX_LEVEL = 100;
/** A part with this many values is remembered, because the state may refer to it many times. */
const LARGE = 128;

const DIFFERENT = 'is different after encode and decode';
const ADVICE = 'Use ordinary properties and methods, or give the codec a function `contents`';

function areSameNames(ours: readonly unknown[], theirs: readonly unknown[]): boolean {
  return (
    ours.length === theirs.length &&
    ours.every(
      (key, n) => key === theirs[n] && (typeof key === 'string' || typeof key === 'number'),
    )
  );
}

class Comparison {
  /** Whether the copy has further properties, or lists a map or a set in another order. */
  isChanged = false;
  /** Whether objects in sets, or objects that are keys of maps, were paired. */
  hasPaired = false;
  private readonly contents: Contents;
  private readonly pairsByPosition: boolean;
  /** The objects of the copy that each object is known or assumed to equal. */
  private readonly seen: Map<object, object | Set<object>> = new Map();
  private readonly postponed: Postponed[] = [];
  /** The keys from the root to the current part. */
  private readonly keys: Key[] = [];
  /** Set once the state is deep, which it is if it has a cycle. */
  private remembersAll = false;
  private count = 0;

  constructor(contents: Contents, pairsByPosition: boolean) {
    [this.contents, this.pairsByPosition] = [contents, pairsByPosition];
  }

  run(state: unknown, copy: unknown): Loss | undefined {
    let loss = this.values(state, copy);
    // The path of a deep loss ends at the first postponed object.
    while (loss === undefined && this.postponed.length > 0) {
      const { ours, theirs, keys } = asGiven<Postponed>(this.postponed.pop());
      const before = this.postponed.length;
      const inner = this.objects(ours, theirs);
      if (inner !== undefined) loss = { ...inner, keys };
      for (let n = before; n < this.postponed.length; n++)
        this.postponed[n] = { ...asGiven<Postponed>(this.postponed[n]), keys };
    }
    return loss;
  }

  private lost(hidden?: string): Loss {
    return { keys: [...this.keys], ...(hidden && { hidden }) };
  }

  private at(key: Key, ours: unknown, theirs: unknown): Loss | undefined {
    this.count += 1;
    if (ours === theirs && !isObject(ours)) return undefined;
    this.keys.push(key);
    const loss = this.values(ours, theirs);
    this.keys.pop();
    return loss;
  }

  private values(ours: unknown, theirs: unknown): Loss | undefined {
    if (!isObject(ours) || !isObject(theirs)) return this.scalars(ours, theirs);
    const known = this.seen.size === 0 ? undefined : this.seen.get(ours);
    if (known === theirs || (known instanceof Partners && known.has(theirs))) return undefined;
    if (this.keys.length >= MAX_LEVEL) {
      this.remembersAll = true;
      this.remember(ours, theirs);
      this.postponed.push({ ours, theirs, keys: [...this.keys] });
      return undefined;
    }
    const { count, remembersAll } = this;
    if (remembersAll) this.remember(ours, theirs);
    const loss = this.objects(ours, theirs);
    if (!remembersAll && this.count - count >= LARGE) this.remember(ours, theirs);
    return loss;
  }

  private scalars(ours: unknown, theirs: unknown): Loss | undefined {
    if (ours === theirs || Object.is(ours, theirs)) return undefined;
    // The constructor of a decimal number holds its precision, which `contents` must not hide.
    const areClosures =
      typeof ours === 'function' &&
      typeof theirs === 'function' &&
      this.keys.at(-1) !== 'constructor';
    return this.lost(areClosures ? 'is a closure, whose variables are hidden' : undefined);
  }

  private remember(ours: object, theirs: object): void {
    const known = this.seen.get(ours);
    if (known instanceof Partners) known.add(theirs);
    else this.seen.set(ours, known === undefined ? theirs : new Partners([known, theirs]));
  }

  private objects(a: object, b: object): Loss | undefined {
    if (!isSameClass(a, b)) return this.lost();
    const ours = this.contents?.(a) ?? a;
    const theirs = this.contents?.(b) ?? b;
    if (!isObject(ours) || !isObject(theirs)) return this.scalars(ours, theirs);
    if (ours !== a && !isSameClass(ours, theirs)) return this.lost();
    const form = formOf(ours);
    if (form.hidden !== undefined) return this.lost(form.hidden);
    return this.items(form, ours, theirs) ?? this.properties(form, ours, theirs);
  }

  private properties(form: Form, ours: object, theirs: object): Loss | undefined {
    let defined = 0;
    for (const key of form.keys(ours)) {
      const { get, value } = Object.getOwnPropertyDescriptor(ours, key) ?? {};
      if (get !== undefined)
        return { keys: [...this.keys, key], hidden: 'is an accessor, whose variables are hidden' };
      // As in JSON, a property that is `undefined` counts as missing.
      if (value === undefined) continue;
      defined += 1;
      const loss = this.at(key, value, Reflect.get(theirs, key));
      if (loss !== undefined) return loss;
    }
    // Listing keys is slow, and the defaults of `decode` are not properties of lists.
    if (this.isChanged || form.kind === 'list') return undefined;
    const keys = form.keys(theirs);
    this.isChanged =
      keys.length > defined &&
      keys.filter((key) => Reflect.get(theirs, key) !== undefined).length > defined;
    return undefined;
  }

  private items({ kind, items }: Form, a: object, b: object): Loss | undefined {
    if (kind === 'object') return undefined;
    if (a instanceof Map && b instanceof Map) {
      // This common case needs no pairs, which would keep the garbage collector busy.
      const keys = [...a.keys()];
      if (areSameNames(keys, [...b.keys()]))
        return this.named(keys, [...a.values()], [...b.values()]);
    }
    const ours = items(a);
    const listed = items(b);
    if (ours.length !== listed.length) return this.lost();
    const theirs = kind === 'list' ? listed : this.paired(ours, listed, kind === 'map');
    for (let n = 0; n < ours.length; n++) {
      const loss =
        kind === 'map'
          ? this.entries(n, asGiven(ours[n]), asGiven(theirs[n]))
          : this.at(n, ours[n], theirs[n]);
      if (loss !== undefined) return loss;
    }
    return undefined;
  }

  private named(keys: readonly Key[], ours: unknown[], theirs: unknown[]): Loss | undefined {
    for (let n = 0; n < keys.length; n++) {
      const loss = this.at(keys[n] ?? n, ours[n], theirs[n]);
      if (loss !== undefined) return loss;
    }
    return undefined;
  }

  private entries(n: number, ours: unknown[], theirs: unknown[] | undefined): Loss | undefined {
    const key = ours[0];
    const name = typeof key === 'string' || typeof key === 'number' ? key : n;
    if (theirs === undefined) return { keys: [...this.keys, name] };
    return this.at(name, key, theirs[0]) ?? this.at(name, ours[1], theirs[1]);
  }

  /** Returns the items of the copy's map or set in the order of the state's. */
  private paired(
    ours: readonly unknown[],
    theirs: readonly unknown[],
    isMap: boolean,
  ): readonly unknown[] {
    const keyOf = (item: unknown): unknown => (isMap ? asGiven<unknown[]>(item)[0] : item);
    const keys = ours.map(keyOf);
    this.hasPaired ||= keys.some(isObject);
    const partners = partnersOf(keys, theirs.map(keyOf), this.contents, this.pairsByPosition);
    if (partners === undefined) return theirs;
    this.isChanged = true;
    return partners.map((n) => (n === undefined ? undefined : theirs[n]));
  }
}

/** Several objects of a copy. It is a class, because an object of the copy may be a `Set`. */
class Partners extends Set<object> {}

/** The result of comparing a state with a copy. */
interface Compared {
  /** The first part of the state that the copy lacks, or that cannot be compared. */
  readonly fault: (Fault & { readonly isHidden: boolean }) | undefined;
  /** See `Comparison.isChanged`. */
  readonly isChanged: boolean;
  /** The rule of `partnersOf` that has found the copy's parts. */
  readonly pairsByPosition: boolean;
}

/** @param root the first part of a fault's path */
export function compared(state: unknown, copy: unknown, ofCodec: Contents, root: string): Compared {
  const contents = withKnownValues(ofCodec);
  const comparison = new Comparison(contents, true);
  const loss = comparison.run(state, copy);
  if (loss === undefined)
    return { fault: undefined, isChanged: comparison.isChanged, pairsByPosition: true };
  // Most codecs keep the order of a set, so the slow search for partners comes second.
  if (comparison.hasPaired && new Comparison(contents, false).run(state, copy) === undefined)
    return { fault: undefined, isChanged: true, pairsByPosition: false };
  const { keys, hidden } = loss;
  const path = keys.reduce<string>(
    (outer, key) => (typeof key === 'symbol' ? `${outer}[${String(key)}]` : step(outer, key)),
    root,
  );
  const problem = hidden === undefined ? DIFFERENT : `cannot be compared: it ${hidden}. ${ADVICE}`;
  const fault = { path, message: `${path} ${problem}`, isHidden: hidden !== undefined };
  return { fault, isChanged: true, pairsByPosition: true };
}

/**
 * Passes a state through its codec, without repairs.
 * @throws InvalidValueError if the copy lacks a part of the state, or cannot be compared with it
 */
export function restored<S>(state: S, codec: Codec<S>, root: string): S {
  const copy = codec.decode(cloneJson(codec.encode(state)));
  const { fault } = compared(state, copy, codec.contents, root);
  if (fault !== undefined) throw new InvalidValueError(fault);
  return copy;
}

/** A state, and the codec of the server that has it. */
interface Held<S> {
  readonly state: S;
  readonly codec: Codec<S> | undefined;
}

/** A copy may stand in for a state only if it has lost nothing, because it would hide the loss. */
function withDefaults<S>({ state, codec }: Held<S>): S {
  try {
    return codec === undefined ? state : restored(state, codec, 'state');
  } catch {
    return state;
  }
}

/**
 * Returns a difference or a part that cannot be compared, unless the states are the same.
 * @param root the first part of its path
 */
export function stateDifference<S>(a: Held<S>, b: Held<S>, root: string): Compared['fault'] {
  const contents = a.codec?.contents;
  const between = (x: S, y: S): Compared['fault'] =>
    compared(x, y, contents, root).fault ?? compared(y, x, contents, root).fault;
  return between(a.state, b.state) && between(withDefaults(a), withDefaults(b));
}
