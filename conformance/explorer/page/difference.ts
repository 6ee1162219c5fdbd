/** What a step changed within a value. */
import type { Value } from '../api/types.ts';

/** A value, compared with its value in the previous state. */
export type Changed =
  | { readonly kind: 'same'; readonly value: Value }
  | { readonly kind: 'added'; readonly value: Value }
  | { readonly kind: 'removed'; readonly value: Value }
  | { readonly kind: 'replaced'; readonly before: Value; readonly after: Value }
  /** Members of the same container; `label` is a field, a key or nothing. */
  | { readonly kind: 'within'; readonly of: Value['kind']; readonly parts: readonly ChangedPart[] };

export interface ChangedPart {
  readonly label: string | undefined;
  readonly change: Changed;
}

/** A value on one line, as TLA+ writes it. */
export function tlaText(value: Value): string {
  switch (value.kind) {
    case 'atom':
      return value.text;
    case 'set':
      return `{${value.items.map(tlaText).join(', ')}}`;
    case 'sequence':
      return `<<${value.items.map(tlaText).join(', ')}>>`;
    case 'record':
      return `[${value.fields.map(([name, field]) => `${name} |-> ${tlaText(field)}`).join(', ')}]`;
    case 'function':
      return value.entries.length === 0
        ? '<<>>'
        : `(${value.entries.map(([key, entry]) => `${tlaText(key)} :> ${tlaText(entry)}`).join(' @@ ')})`;
  }
}

/**
 * The parts of a container. A sequence counts from 1, as in TLA+, and the members of a set have no
 * label.
 */
export function labelledChildren(
  value: Exclude<Value, { readonly kind: 'atom' }>,
): readonly Part[] {
  if (value.kind === 'record') return value.fields;
  if (value.kind === 'function') return value.entries.map(([key, entry]) => [tlaText(key), entry]);
  return value.items.map((item, n) => [
    value.kind === 'sequence' ? String(n + 1) : undefined,
    item,
  ]);
}

type Part = readonly [label: string | undefined, value: Value];

const idOf = ([label, value]: Part): string => label ?? tlaText(value);

export function difference(before: Value | undefined, after: Value): Changed {
  if (before === undefined || tlaText(before) === tlaText(after))
    return { kind: 'same', value: after };
  if (before.kind === 'atom' || after.kind === 'atom' || before.kind !== after.kind)
    return { kind: 'replaced', before, after };
  const old = labelledChildren(before);
  const now = labelledChildren(after);
  // Records with different fields are unrelated, such as two kinds of message.
  if (after.kind === 'record' && old.map(idOf).join() !== now.map(idOf).join())
    return { kind: 'replaced', before, after };
  const was = new Map(old.map((part) => [idOf(part), part[1]]));
  const is = new Set(now.map(idOf));
  const parts = now.map(([label, value]): ChangedPart => {
    const past = was.get(idOf([label, value]));
    return {
      label,
      change: past === undefined ? { kind: 'added', value } : difference(past, value),
    };
  });
  const gone = old
    .filter((part) => !is.has(idOf(part)))
    .map(([label, value]): ChangedPart => ({ label, change: { kind: 'removed', value } }));
  return { kind: 'within', of: after.kind, parts: [...parts, ...gone] };
}
