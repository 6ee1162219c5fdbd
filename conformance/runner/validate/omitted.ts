/**
 * Finds the changes that a line leaves out. A line may omit a variable or a nested field only if it
 * is unchanged, or if the log never shows it.
 */
import { elementsOf, type Heap, K_REC, K_SET } from '../../checker/index.ts';
import { getOrCompute } from '../../support/index.ts';
import { functionEntries, recordEntries } from '../../traces/index.ts';
import { finiteElements, keyName, partOf } from '../compare/matcher.ts';
import { type Fields, isFields, isList, type Json } from '../stateful/contract/contract.ts';
import { fieldOf, matches } from './json.ts';

/**
 * The fields that a log has shown since its process started, at any depth. All elements of an array
 * share one entry.
 */
export type ShownFields = Map<string | typeof ELEMENT, ShownFields>;

const ELEMENT = 0;

export function addFields(shown: ShownFields, x: Json): ShownFields {
  const below = (key: string | typeof ELEMENT): ShownFields =>
    getOrCompute(shown, key, () => new Map());
  if (isFields(x)) for (const [name, y] of Object.entries(x)) addFields(below(name), y);
  else if (isList(x)) for (const y of x) addFields(below(ELEMENT), y);
  return shown;
}

/** A changed part of a value, and its path, such as `.till.sales`. */
type Omitted = readonly [path: string, value: number];

/** @param x JSON that matches `value` @param old the value before the step, if there was one */
export function omittedChanges(
  heap: Heap,
  x: Json,
  value: number,
  old: number | undefined,
  shown?: ShownFields,
): readonly Omitted[] {
  if (value === old) return [];
  const kind = heap.kind(value);
  if (kind === K_REC && isFields(x)) return inRecord(heap, x, value, old, shown);
  if (x === null || typeof x !== 'object' || Object.values(x).every((y) => typeof y !== 'object'))
    return [];
  if (!isList(x) || !(heap.isSet(value) || heap.isSeq(value)))
    return inFunction(heap, x, value, old, shown);
  const inElement = (y: Json, element: number, before?: number): readonly Omitted[] =>
    omittedChanges(heap, y, element, before, shown?.get(ELEMENT));
  if (heap.isSet(value)) {
    const known = new Set(
      old !== undefined && heap.kind(old) === K_SET ? elementsOf(heap, old) : [],
    );
    const isShown = (e: number): boolean =>
      known.has(e) || x.some((y) => matches(heap, y, e) && inElement(y, e).length === 0);
    return finiteElements(heap, value).every(isShown) ? [] : [['', value]];
  }
  const length = old !== undefined && heap.isSeq(old) ? heap.len(old) : 0;
  return x.flatMap((y, i) =>
    below(
      `[${i + 1}]`,
      inElement(
        y,
        heap.at(value, i + 1),
        old !== undefined && i < length ? heap.at(old, i + 1) : undefined,
      ),
    ),
  );
}

function inFunction(
  heap: Heap,
  x: Json,
  f: number,
  old: number | undefined,
  shown: ShownFields | undefined,
): readonly Omitted[] {
  const before = new Map(old !== undefined && heap.isFn(old) ? functionEntries(heap, old) : []);
  return functionEntries(heap, f).flatMap(([key, value]) => {
    const name = keyName(heap, key);
    const part = partOf(heap, x, f, key) ?? null;
    const inItem = shown?.get(isList(x) ? ELEMENT : name);
    const isInPair = isList(x) && x[Number(name)] !== part;
    return below(
      `[${name}]`,
      omittedChanges(heap, part, value, before.get(key), isInPair ? inItem?.get(ELEMENT) : inItem),
    );
  });
}

function inRecord(
  heap: Heap,
  x: Fields,
  record: number,
  old: number | undefined,
  shown: ShownFields | undefined,
): readonly Omitted[] {
  // The empty function is a sequence.
  const hadFields = old !== undefined && (heap.kind(old) === K_REC || old === heap.emptySeq);
  return recordEntries(heap, record).flatMap(([name, value]) => {
    const before = fieldOf(heap, old, name);
    if (value === before) return [];
    if (Object.hasOwn(x, name))
      return below(
        `.${name}`,
        omittedChanges(heap, x[name] ?? null, value, before, shown?.get(name)),
      );
    // A log cannot have hidden a field that did not exist. So it must show a new key, and something
    // of a new record.
    const isNew = hadFields ? before === undefined : Object.keys(x).length === 0;
    return isNew || shown?.has(name) === true ? [[`.${name}`, value]] : [];
  });
}

function below(step: string, found: readonly Omitted[]): readonly Omitted[] {
  return found.map(([path, value]) => [step + path, value]);
}
