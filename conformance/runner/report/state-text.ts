/** Formats a state for the report of a divergence, whole or as one process sees it. */
import {
  type ActionLabel,
  elementsOf,
  type Heap,
  K_FN,
  K_REC,
  K_SET,
  MAX_SHOWN,
  selectorText,
  shortValue,
} from '../../checker/index.ts';
import { functionEntries } from '../../traces/index.ts';

/** A set or a function that would extend past this column gets a line for each element. */
export const WIDTH = 100;

interface Variables {
  readonly heap: Heap;
  readonly variables: readonly string[];
}

type Row = readonly [name: string, value: number];

/** One line for each variable, or several if its value is long. */
export function stateLines(model: Variables, values: readonly number[]): readonly string[] {
  return linesOf(model.heap, rowsOf(model, values));
}

/**
 * The state without the entries of other processes. The actor is the step's first parameter that is
 * an index of some variable. Returns undefined if there is no actor, or if the state is short.
 */
export function actorsPart(
  model: Variables,
  values: readonly number[] | undefined,
  step: ActionLabel | undefined,
): { readonly actor: string; readonly lines: readonly string[] } | undefined {
  const { heap } = model;
  const rows = rowsOf(model, values ?? []);
  const functions = rows.map(([, value]) => value).filter((value) => isKeyedByProcess(heap, value));
  const actor = step?.parameters.find(({ value }) =>
    functions.some((f) => entryOf(heap, f, value) !== undefined),
  )?.value;
  if (actor === undefined) return undefined;

  const isIndexed = (value: number): boolean =>
    functions.includes(value) && entryOf(heap, value, actor) !== undefined;
  const column = columnOf(rows);
  if (!rows.some(([, value]) => isIndexed(value) && isLong(heap, value, column))) return undefined;

  const own = rows.map(([name, value]): Row => {
    const entry = isIndexed(value) ? entryOf(heap, value, actor) : undefined;
    return entry === undefined ? [name, value] : [name + selectorText(heap, actor, false), entry];
  });
  return { actor: heap.toText(actor), lines: linesOf(heap, own) };
}

function rowsOf({ variables }: Variables, values: readonly number[]): readonly Row[] {
  return values.map((value, i) => [variables[i] ?? '', value]);
}

/** A sequence does not count, because its indexes are seldom processes. */
export function isKeyedByProcess(heap: Heap, value: number): boolean {
  return heap.kind(value) === K_FN || heap.kind(value) === K_REC;
}

/** Compares ids, because TLA+ cannot compare a key with a value of another type. */
function entryOf(heap: Heap, f: number, key: number): number | undefined {
  return functionEntries(heap, f).find(([own]) => own === key)?.[1];
}

/** The column at which the values begin. */
function columnOf(rows: readonly Row[]): number {
  return Math.max(...rows.map(([name]) => name.length)) + '   = '.length;
}

function isLong(heap: Heap, value: number, column: number): boolean {
  return column + heap.toText(value).length > WIDTH;
}

function linesOf(heap: Heap, rows: readonly Row[]): readonly string[] {
  const column = columnOf(rows);
  return rows.map(
    ([name, value]) => `${`  ${name}`.padEnd(column - 3)} = ${wrappedText(heap, value, column)}`,
  );
}

function wrappedText(heap: Heap, value: number, column: number): string {
  const text = heap.toText(value);
  if (!isLong(heap, value, column) || text.length > MAX_SHOWN) return shortValue(text);

  const newLine = `\n${' '.repeat(column + 2)}`;
  if (heap.kind(value) === K_SET && heap.size(value) > 1) {
    const elements = elementsOf(heap, value).map((x) => heap.toText(x));
    return `{ ${elements.join(`,${newLine}`)} }`;
  }
  if (heap.kind(value) === K_FN) {
    const entries = functionEntries(heap, value).map(
      ([key, entry]) => `${heap.toText(key)} :> ${heap.toText(entry)}`,
    );
    return `( ${entries.join(` @@${newLine}`)} )`;
  }
  return text;
}
