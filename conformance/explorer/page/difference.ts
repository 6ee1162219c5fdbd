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
export function textOf(value: Value): string {
  switch (value.kind) {
    case 'atom':
      return value.text;
    case 'set':
      return `{${value.items.map(textOf).join(', ')}}`;
    case 'sequence':
      return `<<${value.items.map(textOf).join(', ')}>>`;
    case 'record':
      return `[${value.fields.map(([name, field]) => `${name} |-> ${textOf(field)}`).join(', ')}]`;
    case 'function':
      return value.entries.length === 0
        ? '<<>>'
        : `(${value.entries.map(([key, entry]) => `${textOf(key)} :> ${textOf(entry)}`).join(' @@ ')})`;
  }
}

type Parts = readonly (readonly [label: string, value: Value])[];

/** The parts of a container by name; a sequence counts from 1, as TLA+ does. */
function partsOf(value: Value): Parts | undefined {
  switch (value.kind) {
    case 'atom':
    case 'set':
      return undefined;
    case 'sequence':
      return value.items.map((item, n) => [String(n + 1), item]);
    case 'record':
      return value.fields;
    case 'function':
      return value.entries.map(([key, entry]) => [textOf(key), entry]);
  }
}

export function difference(before: Value | undefined, after: Value): Changed {
  if (before === undefined || textOf(before) === textOf(after)) return { kind: 'same', value: after };
  if (before.kind === 'set' && after.kind === 'set') return betweenSets(before.items, after.items);
  const [old, now] = [partsOf(before), partsOf(after)];
  if (before.kind !== after.kind || old === undefined || now === undefined) return { kind: 'replaced', before, after };
  // Records of other fields are other things, such as two messages.
  if (after.kind === 'record' && old.map(([name]) => name).join() !== now.map(([name]) => name).join())
    return { kind: 'replaced', before, after };
  const was = new Map(old);
  const is = new Set(now.map(([label]) => label));
  const parts = now.map(([label, value]): ChangedPart => {
    const past = was.get(label);
    return { label, change: past === undefined ? { kind: 'added', value } : difference(past, value) };
  });
  const gone = old
    .filter(([label]) => !is.has(label))
    .map(([label, value]): ChangedPart => ({ label, change: { kind: 'removed', value } }));
  return { kind: 'within', of: after.kind, parts: [...parts, ...gone] };
}

function betweenSets(before: readonly Value[], after: readonly Value[]): Changed {
  const was = new Set(before.map(textOf));
  const is = new Set(after.map(textOf));
  const parts = after.map(
    (value): ChangedPart => ({ label: undefined, change: { kind: was.has(textOf(value)) ? 'same' : 'added', value } }),
  );
  const gone = before
    .filter((value) => !is.has(textOf(value)))
    .map((value): ChangedPart => ({ label: undefined, change: { kind: 'removed', value } }));
  return { kind: 'within', of: 'set', parts: [...parts, ...gone] };
}
