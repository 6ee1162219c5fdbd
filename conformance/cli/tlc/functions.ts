/** Functions, sequences and records as TLC has them, the sets of them, and what the engine's values are in TLC. */
import type { Model } from '../../checker/index.ts';
import { Atom, Elements, fail, firstOrder, Interval, isModel, Kept, Listed, placeIn, sizeOf, Value } from './values.ts';

type Heap = Model['heap'];

/** What can be applied to arguments. */
export abstract class Applicable extends Value {
  /** Its value there; undefined outside of its domain. @throws Thrown where the argument is of another kind */
  abstract select(argument: Value): Value | undefined;
  abstract domain(): Value;
  /** What TLC says of an argument outside of its domain. */
  protected abstract missing(argument: Value): string;

  apply(argument: Value): Value {
    return this.own(() => this.select(argument) ?? fail(this.missing(argument)));
  }

  /** With another value for an argument of its domain. */
  abstract with(argument: Value, value: Value): Value;

  protected same(other: Value): boolean {
    return this.mapping()?.equals(other) ?? false;
  }

  protected order(other: Value): number {
    return this.mapping()?.compare(other) ?? 0;
  }

  protected holds(element: Value): boolean {
    return fail(`Attempted to check if the value:\n${element.shown}\nis an element of the function ${this.shown}`);
  }
}

export class Sequence extends Applicable {
  readonly kind = 'a tuple';
  readonly items: readonly Value[];
  private readonly heap: Heap;

  constructor(heap: Heap, items: readonly Value[]) {
    super();
    [this.heap, this.items] = [heap, items];
  }

  toString(): string {
    return `<<${this.items.join(', ')}>>`;
  }

  override sequence(): Sequence {
    return this;
  }

  override record(): Fields | undefined {
    return this.items.length === 0 ? new Fields(this.heap, new Map()) : undefined;
  }

  override mapping(): Mapping {
    return new Mapping(this.heap, this.domain(), this.items);
  }

  domain(): Interval {
    return new Interval(this.heap, 1, this.items.length);
  }

  select(argument: Value): Value | undefined {
    if (!(argument instanceof Atom) || argument.noun !== 'integer')
      return fail(`Attempted to access tuple at a non integral index: ${argument.shown}`);
    return this.items[this.heap.intVal(argument.id) - 1];
  }

  with(argument: Value, value: Value): Value {
    const at = argument instanceof Atom ? this.heap.intVal(argument.id) - 1 : -1;
    return new Sequence(
      this.heap,
      this.items.map((old, i) => (i === at ? value : old)),
    );
  }

  protected override same(other: Value): boolean {
    const others = other.sequence()?.items;
    if (others === undefined) return super.same(other);
    return others.length === this.items.length && this.items.every((one, i) => others[i] !== undefined && one.equals(others[i]));
  }

  protected override order(other: Value): number {
    const others = other.sequence()?.items;
    if (others === undefined) return super.order(other);
    return this.items.length - others.length || firstOrder(this.items, others);
  }

  protected override holds(): boolean {
    return fail('Attempted to check set membership in a tuple value.');
  }

  protected missing(argument: Value): string {
    return `Attempted to access index ${argument} of tuple\n${this.shown}\nwhich is out of bounds.`;
  }
}

export class Fields extends Applicable {
  readonly kind = 'a record';
  readonly fields: ReadonlyMap<string, Value>;
  private readonly heap: Heap;

  constructor(heap: Heap, fields: ReadonlyMap<string, Value>) {
    super();
    [this.heap, this.fields] = [heap, fields];
  }

  toString(): string {
    return `[${[...this.fields].map(([name, value]) => `${name} |-> ${value}`).join(', ')}]`;
  }

  override record(): Fields {
    return this;
  }

  override sequence(): Sequence | undefined {
    return this.fields.size === 0 ? new Sequence(this.heap, []) : undefined;
  }

  override mapping(): Mapping {
    const fields = this.ordered();
    return new Mapping(
      this.heap,
      this.domain(),
      fields.map(([, value]) => value),
    );
  }

  domain(): Listed {
    return new Listed(
      this.ordered().map(([name]) => new Atom(this.heap, 'string', this.heap.str(name))),
      true,
    );
  }

  select(argument: Value): Value | undefined {
    if (!(argument instanceof Atom) || argument.noun !== 'string')
      return fail(`Attempted to access record by a non-string argument: ${argument.shown}`);
    return this.fields.get(this.heap.strVal(argument.id));
  }

  with(argument: Value, value: Value): Value {
    const name = argument instanceof Atom ? this.heap.strVal(argument.id) : '';
    return new Fields(this.heap, new Map([...this.fields, [name, value]]));
  }

  /** In the order of the names. */
  ordered(): readonly (readonly [string, Value])[] {
    return [...this.fields].sort(([a], [b]) => this.heap.cmp(this.heap.str(a), this.heap.str(b)));
  }

  protected override same(other: Value): boolean {
    const record = other.record();
    if (record === undefined) {
      if (isModel(other)) return other.apart(this);
      return fail(`Attempted to check equality of record:\n${this.shown}\nwith non-record\n${other.shown}`);
    }
    if (record.fields.size !== this.fields.size || [...this.fields.keys()].some((name) => !record.fields.has(name))) return false;
    return this.ordered().every(([name, value]) => {
      const theirs = record.fields.get(name);
      return theirs !== undefined && value.equals(theirs);
    });
  }

  protected override order(other: Value): number {
    const record = other.record();
    if (record === undefined) {
      if (isModel(other)) return other.after(this);
      return fail(`Attempted to compare record:\n${this.shown}\nwith non-record\n${other.shown}`);
    }
    const [mine, others] = [this.ordered(), record.ordered()];
    const names = mine.length - others.length || firstOrder(this.domain().members, record.domain().members);
    const values = (of: typeof mine): readonly Value[] => of.map(([, value]) => value);
    return names || firstOrder(values(mine), values(others));
  }

  protected override holds(element: Value): boolean {
    return fail(`Attempted to check if element:\n${element.shown}\nis in the record:\n${this.shown}`);
  }

  protected missing(argument: Value): string {
    const name = argument instanceof Atom ? this.heap.strVal(argument.id) : '';
    return `Attempted to access nonexistent field '${name}' of record\n${this.shown}`;
  }
}

/** In functions with at least so many arguments TLC does not look through all. */
const MANY = 32;

/** Any other function, argument by argument. */
export class Mapping extends Applicable {
  readonly kind = 'a function  of the form (d1 :> e1 @@ ... @@ dN :> eN)';
  over: Interval | Listed;
  values: readonly Value[];
  private readonly heap: Heap;

  constructor(heap: Heap, over: Interval | Listed, values: readonly Value[]) {
    super();
    [this.heap, this.over, this.values] = [heap, over, values];
  }

  get arguments(): readonly Value[] {
    return this.over instanceof Listed ? this.over.members : [...this.over.elements()];
  }

  toString(): string {
    const { values } = this;
    if (values.length === 0) return '<<>>';
    const form = this.record() ?? this.sequence();
    return form === undefined ? `(${this.arguments.map((one, i) => `${one} :> ${values[i]}`).join(' @@ ')})` : String(form);
  }

  override sequence(): Sequence | undefined {
    const all = this.arguments;
    const places = all.map((one) => (one instanceof Atom && one.noun === 'integer' ? this.heap.intVal(one.id) - 1 : -1));
    const items = all.flatMap((_, n) => this.values[places.indexOf(n)] ?? []);
    return items.length === all.length ? new Sequence(this.heap, items) : undefined;
  }

  override record(): Fields | undefined {
    const names = this.arguments.flatMap((one) => (one instanceof Atom && one.noun === 'string' ? [this.heap.strVal(one.id)] : []));
    if (this.over instanceof Interval || names.length !== this.values.length) return undefined;
    return new Fields(this.heap, new Map(names.flatMap((name, i) => (this.values[i] === undefined ? [] : [[name, this.values[i]]]))));
  }

  override mapping(): Mapping {
    return this;
  }

  domain(): Value {
    return this.over;
  }

  select(argument: Value): Value | undefined {
    if (this.over instanceof Listed) {
      const { members, isNormal } = this.over;
      const isSearched = isNormal && members.length >= MANY;
      return this.values[
        isSearched ? placeIn(members, (one) => -one.compare(argument), true) : members.findIndex((one) => one.equals(argument))
      ];
    }
    if (!(argument instanceof Atom) || argument.noun !== 'integer')
      return fail(`Attempted to apply function with integer domain to the non-integer argument ${argument.shown}`);
    return this.values[this.heap.intVal(argument.id) - this.over.low];
  }

  with(argument: Value, value: Value): Value {
    const at = this.arguments.findIndex((one) => one.equals(argument));
    return new Mapping(
      this.heap,
      this.over,
      this.values.map((old, i) => (i === at ? value : old)),
    );
  }

  protected override same(other: Value): boolean {
    const others = other.mapping();
    if (others === undefined) {
      if (isModel(other)) return other.apart(this);
      return fail(`Attempted to check equality of the function ${this.shown} with the value:\n${other.shown}`);
    }
    const [mine, theirs] = [this.inOrder(), others.inOrder()];
    if (mine.values.length !== theirs.values.length) return false;
    if (!mine.arguments.every((one, i) => theirs.arguments[i] !== undefined && one.equals(theirs.arguments[i]))) return false;
    return mine.values.every((one, i) => theirs.values[i] !== undefined && one.equals(theirs.values[i]));
  }

  protected override order(other: Value): number {
    const others = other.mapping();
    if (others === undefined) {
      if (isModel(other)) return other.after(this);
      return fail(`Attempted to compare the function ${this.shown} with the value:\n${other.shown}`);
    }
    const [mine, theirs] = [this.inOrder(), others.inOrder()];
    const size = mine.values.length - theirs.values.length;
    return size || firstOrder(mine.arguments, theirs.arguments) || firstOrder(mine.values, theirs.values);
  }

  protected missing(argument: Value): string {
    return `Attempted to apply function:\n${this.shown}\nto argument ${argument.shown}, which is not in the domain of the function.`;
  }

  inOrder(): this {
    if (this.over instanceof Interval || this.over.isNormal) return this;
    const values = new Map(this.over.members.map((one, i) => [one, this.values[i]]));
    this.over = new Listed(this.over.members, false).normal();
    this.values = this.over.members.flatMap((one) => values.get(one) ?? []);
    return this;
  }
}

/** What TLC has of a function that is written as `[x \in S |-> e]` until it needs all of its values. */
export class Written extends Applicable {
  readonly kind = 'a function of the form  [x \\in S |-> expr]';
  readonly sets: readonly Value[];
  private readonly body: (argument: Value) => Value;
  private readonly text: () => string;
  private readonly heap: Heap;
  private all: Mapping | undefined;

  /** @param sets of the arguments, each once for each name */
  constructor(heap: Heap, sets: readonly Value[], body: Written['body'], text: Written['text']) {
    super();
    [this.heap, this.sets, this.body, this.text] = [heap, sets, body, text];
  }

  toString(): string {
    try {
      return String(this.mapping());
    } catch {
      return this.text();
    }
  }

  domain(): Value {
    const [only] = this.sets;
    return this.sets.length === 1 && only !== undefined ? only : products(this.heap, this.sets);
  }

  select(argument: Value): Value | undefined {
    if (this.all !== undefined) return this.all.select(argument);
    return this.domain().has(argument) ? this.body(argument) : undefined;
  }

  with(argument: Value, value: Value): Value {
    return this.mapping().with(argument, value);
  }

  override mapping(): Mapping {
    return this.own(() => {
      this.all ??= this.made();
      return this.all;
    });
  }

  override sequence(): Sequence | undefined {
    return this.mapping().sequence();
  }

  override record(): Fields | undefined {
    return this.mapping().record();
  }

  private made(): Mapping {
    for (const set of this.sets) sizeOf(set);
    const domain = this.domain();
    const over = domain instanceof Interval ? domain : new Listed(this.sets.length === 1 ? membersOf(domain) : this.tuples(), false);
    const all = over instanceof Listed ? over.members : [...over.elements()];
    return new Mapping(
      this.heap,
      over,
      all.map((one) => this.body(one)),
    );
  }

  /** The first argument changes fastest. */
  private tuples(): readonly Value[] {
    let all: readonly (readonly Value[])[] = [[]];
    for (const set of [...this.sets].reverse()) all = all.flatMap((rest) => membersOf(set).map((one) => [one, ...rest]));
    return all.map((items) => new Sequence(this.heap, items));
  }

  protected missing(argument: Value): string {
    const head = `In applying the function\n${this.shown},\n`;
    const [set] = this.sets;
    if (this.sets.length === 1 && set !== undefined)
      return `${head}the first argument is:\n${argument.shown}\nwhich is not in its domain.\n`;
    const items = argument.sequence()?.items ?? [];
    const at = items.findIndex((one, i) => this.sets[i]?.has(one) === false);
    const domain = `the function's domain ${this.domain()}`;
    return `${head}the argument number ${at + 1} is:\n${items[at]?.shown}\nwhich is not in ${domain}.\n`;
  }
}

/** `r.a`, which stands at a place. */
export function selected(from: Value, field: Atom, place: string): Value {
  if (from instanceof Fields)
    return from.select(field) ?? fail(`Attempted to select nonexistent field ${field} from the record\n${from.shown}\n${place}`);
  return from.mapping()?.apply(field) ?? fail(`Attempted to select field ${field} from a non-record value ${from.shown}\n${place}`);
}

/** What EXCEPT finds at a place; undefined where there is nothing to be replaced. */
export function selectedIn(from: Value, place: Value): Value | undefined {
  return from instanceof Applicable ? from.select(place) : fail(`Attempted to apply EXCEPT construct to the value ${from.shown}.`);
}

export function replaced(from: Value, [place, ...others]: readonly Value[], value: Value): Value {
  if (place === undefined || !(from instanceof Applicable)) return value;
  const old = from.select(place);
  return old === undefined ? from : from.with(place, replaced(old, others, value));
}

export function membersOf(set: Value): readonly Value[] {
  return set instanceof Elements ? [...set.elements()] : fail('The domains of formal parameters must be enumerable.');
}

// ---- Sets of functions, records and tuples. ----

/** All ways to take one element of each set; the last one changes fastest. */
function* combined(sets: readonly Elements[]): Iterable<readonly Value[]> {
  const [first, ...others] = sets;
  if (first === undefined) return yield [];
  for (const one of first.elements()) for (const rest of combined(others)) yield [one, ...rest];
}

const product = (sizes: readonly number[]): number => sizes.reduce((all, size) => all * size, 1);

export function functionsOf(heap: Heap, from: Value, to: Value): Kept {
  const unable = (what: string, set: Value): never =>
    fail(`Attempted to enumerate a set of the form [D -> R],but the ${what}:\n${set.shown}\ncannot be enumerated.`);
  return new Kept({
    kind: 'a set of the form [S -> T]',
    parts: [from, to],
    text: () => `[${from} -> ${to}]`,
    count: () => sizeOf(to) ** sizeOf(from),
    *elements() {
      const over = from instanceof Interval ? from : from.listed()?.normal();
      if (over === undefined) return unable('domain D', from);
      if (!(to instanceof Elements)) return unable('range R', to);
      for (const values of combined(Array.from({ length: over.size }, () => to))) yield new Mapping(heap, over, values);
    },
    has(element) {
      const fn = element.mapping();
      if (fn === undefined) {
        if (isModel(element)) return element.outside(new Kept(this));
        return fail(
          `Attempted to check if \n${element}\nwhich is not a TLC function value, is in the set of functions:\n${new Kept(this).shown}`,
        );
      }
      const { over, values } = fn.inOrder();
      return (over instanceof Interval ? over.equals(from) : from.equals(over)) && values.every((value) => to.has(value));
    },
  });
}

export function recordsOf(heap: Heap, sets: readonly (readonly [string, Value])[]): Kept {
  const fields = [...sets].sort(([a], [b]) => heap.cmp(heap.str(a), heap.str(b)));
  return new Kept({
    kind: 'a set of the form [d1 : S1, ... , dN : SN]',
    parts: fields.map(([, set]) => set),
    text: () => `[${fields.map(([name, set]) => `${name}: ${set}`).join(', ')}]`,
    count: () => product(fields.map(([, set]) => sizeOf(set))),
    *elements() {
      const all = fields.map(([name, set]) => {
        if (set instanceof Elements) return set;
        const what = `can't enumerate the value of the \`${name}' field:\n${set.shown}`;
        return fail(`Attempted to enumerate a set of the form [l1 : v1, ..., ln : vn],\nbut ${what}`);
      });
      for (const values of combined(all))
        yield new Fields(heap, new Map(fields.flatMap(([name], i) => (values[i] === undefined ? [] : [[name, values[i]]]))));
    },
    has(element) {
      const record = element.record();
      if (record === undefined) {
        if (isModel(element)) return element.outside(new Kept(this));
        return fail(`Attempted to check if non-record\n${element}\nis in the set of records:\n${new Kept(this).shown}`);
      }
      const mine = record.ordered();
      return mine.length === fields.length && mine.every(([name, value], i) => fields[i]?.[0] === name && fields[i][1].has(value));
    },
  });
}

export function products(heap: Heap, sets: readonly Value[]): Kept {
  return new Kept({
    kind: 'a cartesian product',
    parts: sets,
    text: () => `(${sets.join(' \\X ')})`,
    count: () => product(sets.map(sizeOf)),
    *elements() {
      const all = sets.map((set, i) => {
        if (set instanceof Elements) return set;
        return fail(`Attempted to enumerate a set of the form s1 \\X s2 ... \\X sn,\nbut can't enumerate s${i}:\n${set.shown}`);
      });
      for (const items of combined(all)) yield new Sequence(heap, items);
    },
    has(element) {
      const items = element.sequence()?.items;
      if (items === undefined) {
        if (isModel(element)) return element.outside(new Kept(this));
        if (element.mapping()?.over instanceof Interval) return false;
        return fail(`Attempted to check if non-tuple\n${element.shown}\nis in the set of tuples:\n${new Kept(this).shown}`);
      }
      return items.length === sets.length && items.every((item, i) => sets[i]?.has(item) === true);
    },
  });
}
