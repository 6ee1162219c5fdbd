/** Finds the first place where a long logged value differs from the specification's. */
import { elementsOf, type Heap, K_REC, K_SET } from '../../checker/index.ts';
import { functionEntries } from '../../traces/index.ts';
import { keyName, partOf } from '../compare/matcher.ts';
import { isFields, isList, type Json } from '../stateful/contract/contract.ts';
import type { Difference } from './result.ts';

/** Reports cut longer values off. */
export const WIDEST_VALUE = 300;

type Fits = (heap: Heap, x: Json, value: number) => boolean;
type Place = NonNullable<Difference['first']>;

/** @param value undefined if the specification has no such variable */
export function differenceOf(
  heap: Heap,
  variable: string,
  log: Json,
  value: number | undefined,
  fits: Fits,
): Difference {
  if (value === undefined) return { variable, log, spec: undefined };
  const spec = heap.toText(value);
  const isLong = Math.max(spec.length, JSON.stringify(log).length) > WIDEST_VALUE;
  const first = isLong ? inside(heap, variable, log, value, fits) : undefined;
  return { variable, log, spec, ...(first && { first }) };
}

/** Undefined if the values have no parts to compare. */
function inside(heap: Heap, path: string, x: Json, value: number, fits: Fits): Place | undefined {
  if (heap.kind(value) === K_SET) return isList(x) ? inSet(heap, path, x, value, fits) : undefined;
  if (typeof x === 'string' && heap.toText(value).startsWith('"'))
    return inText(path, JSON.stringify(x), heap.toText(value));
  if (!heap.isFn(value) || (!isList(x) && !isFields(x))) return undefined;

  const entries = functionEntries(heap, value);
  const pathTo = (name: string): string =>
    heap.kind(value) === K_REC && /^[a-z_]\w*$/i.test(name)
      ? `${path}.${name}`
      : `${path}[${name}]`;
  let missing: Place | undefined;
  for (const [key, part] of entries) {
    const logged = partOf(heap, x, value, key);
    if (logged !== undefined && fits(heap, logged, part)) continue;
    const here = { path: pathTo(keyName(heap, key)), log: logged, spec: heap.toText(part) };
    if (logged !== undefined) return inside(heap, here.path, logged, part, fits) ?? here;
    // A trace log may omit fields, so a wrong one says more.
    missing ??= here;
  }
  if (isList(x) && heap.isSeq(value) && x.length > entries.length)
    return { path: pathTo(String(entries.length + 1)), log: x[entries.length], spec: undefined };
  const known = new Set(entries.map(([key]) => keyName(heap, key)));
  const extra = isFields(x) ? Object.entries(x).find(([name]) => !known.has(name)) : undefined;
  return extra === undefined ? missing : { path: pathTo(extra[0]), log: extra[1], spec: undefined };
}

function inSet(
  heap: Heap,
  path: string,
  items: readonly Json[],
  set: number,
  fits: Fits,
): Place | undefined {
  const elements = elementsOf(heap, set);
  const log = items.find((item) => !elements.some((element) => fits(heap, item, element)));
  const own = elements.find((element) => !items.some((item) => fits(heap, item, element)));
  if (log === undefined && own === undefined) return undefined;
  const spec = own === undefined ? undefined : heap.toText(own);
  return { path: `an element of ${path}`, log, spec };
}

/** The characters that are shown before the first difference of two strings. */
const CONTEXT = 20;

function inText(path: string, log: string, spec: string): Place | undefined {
  let same = 0;
  while (same < log.length && log[same] === spec[same]) same += 1;
  if (same <= CONTEXT) return undefined;
  const rest = (text: string): string => `...${text.slice(same - CONTEXT, -1)}`;
  return { path: `${path}, near character ${same}`, log: rest(log), spec: `"${rest(spec)}"` };
}
