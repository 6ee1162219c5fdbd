/** Tells steps with the same label apart by their next states. */
import { truncate } from '../../support/index.ts';
import type { Value } from '../api/types.ts';
import { at, itemsOf, keysOf, plainText } from '../scenes/table.ts';

/** The values of the variables, by name. */
export type Valuation = ReadonlyMap<string, Value>;

const MAX_PARTS = 3;
const MAX_TEXT = 40;

type Part = readonly [name: string, text: string];

/** The smallest parts of a value that a step changes, with their new values. */
function changedParts(name: string, before: Value | undefined, after: Value): readonly Part[] {
  if (before !== undefined && plainText(before) === plainText(after)) return [];
  if (after.kind === 'set' && before?.kind === 'set') return changedMembers(name, before, after);
  const hasSameKeys = before !== undefined && keysOf(before).join() === keysOf(after).join();
  if (!hasSameKeys || keysOf(after).length === 0) return [[name, plainText(after)]];
  return keysOf(after).flatMap((key) => {
    const part = at(after, key);
    const inner = after.kind === 'record' ? `${name}.${key}` : `${name}[${key}]`;
    return part === undefined ? [] : changedParts(inner, at(before, key), part);
  });
}

/** The innermost fields of a value. */
function fieldsOf(name: string, value: Value): readonly Part[] {
  // Lists that begin alike would look the same once they are cut.
  if (itemsOf(value).length > 1 && `${name} ${plainText(value)}`.length > MAX_TEXT)
    return [[name, `(${itemsOf(value).length} items)`]];
  return value.kind === 'record'
    ? value.fields.flatMap(([field, inner]) => fieldsOf(field, inner))
    : [[name, plainText(value)]];
}

/** One new record is usually a message, which its fields describe best. */
function changedMembers(name: string, before: Value, after: Value): readonly Part[] {
  const onlyIn = (set: Value, other: Value): readonly Value[] => {
    const known = new Set(itemsOf(other).map(plainText));
    return itemsOf(set).filter((item) => !known.has(plainText(item)));
  };
  const listed = (verb: string, items: readonly Value[]): readonly Part[] =>
    items.length === 0 ? [] : [[`${name} ${verb}`, items.map(plainText).join('; ')]];
  const added = onlyIn(after, before);
  const [only] = added.length === 1 ? added : [];
  return [
    ...(only?.kind === 'record' ? fieldsOf(name, only) : listed('gains', added)),
    ...listed('loses', onlyIn(before, after)),
  ];
}

/** For each next state, a few of the changes that not all of the others make. */
export function effectsOf(before: Valuation, nexts: readonly Valuation[]): readonly string[] {
  const changes = nexts.map((next) =>
    [...next]
      .flatMap(([name, value]) => changedParts(name, before.get(name), value))
      .map(([name, text]) => `${name} ${text}`),
  );
  const changing = changes.filter((own) => own.length > 0);
  return changes.map((own) => {
    if (own.length === 0) return 'changes nothing';
    return own
      .filter((change) => changing.some((other) => !other.includes(change)))
      .slice(0, MAX_PARTS)
      .map((change) => truncate(change, MAX_TEXT))
      .join(', ');
  });
}
