/** Compares values part by part, and writes them briefly. */
import { nth } from '../common/cast.ts';
import { isSequence, kindOf, type Table, type Universe, type Value } from '../reference/values.ts';

/**
 * The name of a variable, then the keys that select a part of it. An element of a set is its own
 * key.
 */
export type Part = readonly string[];

export function overlap(a: Part, b: Part): boolean {
  return a.every((key, i) => i >= b.length || key === b[i]);
}

/** A part in which two values differ. A value that lacks the part has no text. */
export interface Change {
  readonly part: Part;
  /** Such as `log[s1][2].term`. For an element, it names the set. */
  readonly name: string;
  readonly left: string | undefined;
  readonly right: string | undefined;
  readonly isElement: boolean;
}

const isRecord = (value: Value | undefined): value is Table =>
  typeof value === 'object' && value.k === 'table' && typeof value.keys[0] === 'string';

/** The position of the field that says what kind of message a record is, or -1. */
const tagOf = ({ keys, values }: Table): number =>
  keys.findIndex((key, i) => /^(m?type|kind)$/.test(String(key)) && typeof values[i] === 'string');

/** Like TLA+, but a record is `[term: 1]`, or `Vote[term: 1]` if it has a type. */
export function brief(u: Universe, value: Value): string {
  if (kindOf(value) === 'set')
    return `{${u
      .list(value)
      .map((item) => brief(u, item))
      .join(', ')}}`;
  if (kindOf(value) !== 'function') return u.show(value);
  const table = u.table(value);
  const texts = table.values.map((item) => brief(u, item));
  if (isSequence(table)) return `<<${texts.join(', ')}>>`;
  const tag = tagOf(table);
  const fields = table.keys.map(
    (key, i) => `${typeof key === 'string' ? key : brief(u, key)}: ${texts[i]}`,
  );
  return `${table.values[tag] ?? ''}[${fields.filter((_, i) => i !== tag).join(', ')}]`;
}

/**
 * @param pairs whether two sets that differ in a few records of one kind are compared by the fields
 *   of those records
 */
export function changesOf(
  u: Universe,
  variable: string,
  first: Value,
  second: Value,
  pairs: boolean,
): readonly Change[] {
  const text = (value: Value | undefined): string | undefined =>
    value === undefined ? undefined : brief(u, value);
  const byKey = (
    keys: readonly Value[],
    values: readonly Value[] = keys,
  ): ReadonlyMap<string, Value> => new Map(keys.map((key, i) => [u.show(key), nth(values, i)]));

  const inSets = (part: Part, name: string, a: Value, b: Value): readonly Change[] => {
    const left = byKey(u.list(a));
    const right = byKey(u.list(b));
    const gone = [...left].filter(([key]) => !right.has(key));
    const added = [...right].filter(([key]) => !left.has(key));
    const [, x] = gone[0] ?? [];
    const [key = '', y] = added[0] ?? [];
    if (
      pairs &&
      gone.length === added.length &&
      isRecord(x) &&
      isRecord(y) &&
      x.keys.join() === y.keys.join()
    )
      return within([...part, key], String(y.values[tagOf(y)] ?? `(element of ${name})`), x, y);
    const common = { name, left: undefined, right: undefined, isElement: true };
    return [
      ...gone.map(([id, item]) => ({ ...common, part: [...part, id], left: text(item) })),
      ...added.map(([id, item]) => ({ ...common, part: [...part, id], right: text(item) })),
    ];
  };

  const inTables = (part: Part, name: string, f: Table, g: Table): readonly Change[] => {
    const left = byKey(f.keys, f.values);
    const right = byKey(g.keys, g.values);
    return [...byKey([...f.keys, ...g.keys])].flatMap(([id, key]) =>
      within(
        [...part, id],
        typeof key === 'string' ? `${name}.${key}` : `${name}[${text(key)}]`,
        left.get(id),
        right.get(id),
      ),
    );
  };

  const within = (
    part: Part,
    name: string,
    a: Value | undefined,
    b: Value | undefined,
  ): readonly Change[] => {
    if (a === b) return [];
    if (a !== undefined && b !== undefined && kindOf(a) === kindOf(b)) {
      if (kindOf(a) === 'set') return inSets(part, name, a, b);
      if (kindOf(a) === 'function') return inTables(part, name, u.table(a), u.table(b));
    }
    return text(a) === text(b)
      ? []
      : [{ part, name, left: text(a), right: text(b), isElement: false }];
  };

  return within([variable], variable, first, second);
}
