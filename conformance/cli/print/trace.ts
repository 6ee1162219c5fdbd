/**
 * Prints a trace for a terminal, with the action of each step and its changes. Long values are
 * broken across lines.
 */

import {
  elementsOf,
  type Heap,
  K_FN,
  K_REC,
  K_SEQ,
  K_SET,
  MAX_SHOWN,
  shortValue,
  type Trace,
} from '../../checker/index.ts';
import { actionText, type Difference, differences, messageText } from '../../runner/index.ts';
import type { Colors } from '../../runner/index-node.ts';
import { filled, oneLine } from '../../support/index.ts';

interface TraceStyle {
  readonly colors: Colors;
  readonly columns: number;
  /** Print every variable, and not only the changed ones. */
  readonly whole?: boolean | undefined;
}

/** Prints the first state in full, and the changes for the other states. */
export function traceText(heap: Heap, trace: Trace, style: TraceStyle): string {
  const { colors } = style;
  const blocks = trace.states.map((state, i) => {
    const heading = `${colors.bold(`State ${i + 1}`)}  ${colors.cyan(actionText(heap, state.action))}`;
    return [heading, ...variableLines(heap, trace, i, style)].join('\n');
  });
  return `${[...blocks, ...endText(heap, trace, colors)].join('\n\n')}\n`;
}

/** The last line of an infinite behaviour, which names its loop. */
function endText(heap: Heap, { loop, back, states }: Trace, colors: Colors): readonly string[] {
  if (loop === undefined) return [];
  if (back === undefined)
    return [colors.bold(`State ${states.length} repeats for ever (stuttering)`)];
  return [`${colors.bold(`Back to state ${loop + 1}`)}  ${colors.cyan(actionText(heap, back))}`];
}

/** The lines of the state at an index. In the first state, nothing is marked as changed. */
function variableLines(heap: Heap, trace: Trace, index: number, style: TraceStyle): string[] {
  const { values = [] } = trace.states[index] ?? {};
  const before = trace.states[index - 1]?.values;
  const { colors, whole = false } = style;
  // An ALIAS may give a variable any name.
  const variables = trace.variables.map(oneLine);
  const longest = Math.max(...variables.map((v) => v.length));
  const lines: string[] = [];
  variables.forEach((variable, i) => {
    const value = values[i];
    if (value === undefined) return;
    const old = before?.[i];
    const changed = old !== undefined && old !== value;
    if (before !== undefined && !changed && !whole) return;
    const name = `${changed ? '*' : ' '} ${variable.padEnd(longest)} = `;
    // Leave room for a separator or a bracket after the last value of a line.
    const width = Math.max(style.columns - 3, name.length + 20);
    const parts =
      changed && !whole ? changedParts(heap, variable, old, value, { width }) : undefined;
    if (parts !== undefined)
      return void lines.push(...parts.map((part) => colors.yellow(`* ${part}`)));
    const text = valueLines(heap, value, changed ? old : undefined, name.length, {
      width,
      mark: (t) => colors.bold(colors.yellow(t)),
    });
    if (changed) lines.push(`${colors.yellow(name)}${text}`);
    else lines.push(before === undefined ? `${name}${text}` : colors.dim(`${name}${text}`));
  });
  if (lines.length === 0) lines.push('  (no variable changed)');
  else if (whole && before !== undefined && values.every((v, i) => v === before[i]))
    lines.unshift('  (no variable changed)');
  return lines;
}

interface PartStyle {
  readonly width: number;
}

/**
 * Lists the changed parts of a value that is long or contains messages. Undefined if the whole
 * value is at least as clear.
 */
function changedParts(
  heap: Heap,
  variable: string,
  old: number,
  value: number,
  style: PartStyle,
): readonly string[] | undefined {
  const whole = heap.toText(value).length;
  const found = differences(heap, variable, old, value);
  const isSent = ({ left, right, element }: Difference): boolean =>
    element && messageText(heap, right ?? left ?? 0) !== undefined;
  if (found.some(isSent)) return found.map((difference) => partText(heap, difference, style));
  if (variable.length + whole + 5 <= style.width) return undefined;
  const parts = found.map((difference) => partText(heap, difference, style));
  return parts.reduce((sum, part) => sum + part.length, 0) < Math.min(whole, MAX_SHOWN)
    ? parts
    : undefined;
}

/** For example, `votes[p1] = 2`. For a set, it prints the element that was added or removed. */
function partText(
  heap: Heap,
  { path, right, left, element }: Difference,
  { width }: PartStyle,
): string {
  const value = right ?? left;
  const head = element
    ? `${path} ${right === undefined ? '-' : '+'} `
    : `${path} ${right === undefined ? 'is gone: ' : '= '}`;
  const message = element && value !== undefined ? messageText(heap, value) : undefined;
  if (message !== undefined) return broken(`${head}${message}`, head.length + 2, width - 2);
  return value === undefined
    ? path
    : `${head}${valueLines(heap, value, undefined, head.length + 2, { width, mark: (text) => text })}`;
}

/** Wraps a string at spaces, and indents the following lines. */
function broken(text: string, indent: number, width: number): string {
  const lines: string[] = [];
  let rest = text;
  while (rest.length > width) {
    const at = rest.lastIndexOf(' ', width);
    if (at <= indent) break;
    lines.push(rest.slice(0, at));
    rest = `${' '.repeat(indent)}${rest.slice(at + 1)}`;
  }
  return [...lines, rest].join('\n');
}

/** A value as a tree for layout. */
interface Doc {
  /** The value on one line. */
  readonly text: string;
  /** Whether it differs from the previous state as a whole. */
  readonly changed: boolean;
  readonly group?: {
    readonly open: string;
    readonly close: string;
    readonly separator: string;
    readonly items: readonly Item[];
  };
}

interface Item extends Doc {
  readonly key: string;
}

interface ValueStyle {
  /** The maximum length of a line. */
  readonly width: number;
  /** Highlights a changed part. */
  readonly mark: (text: string) => string;
}

/** Renders a value that begins at `column`, and marks its differences from `before`. */
function valueLines(
  heap: Heap,
  id: number,
  before: number | undefined,
  column: number,
  style: ValueStyle,
): string {
  const text = heap.toText(id);
  if (text.length > MAX_SHOWN) return shortValue(text);
  return render(docOf(heap, id, before ?? id), column, style, false);
}

/**
 * Marks the new and the changed elements, or the whole value if the previous one has another kind
 * or domain.
 */
function docOf(heap: Heap, id: number, before: number): Doc {
  const kind = heap.kind(id);
  const isFunction = kind === K_FN || kind === K_REC;
  if (!isFunction && kind !== K_SET && kind !== K_SEQ)
    return { text: heap.toText(id), changed: id !== before };
  const changed =
    heap.kind(before) !== kind || (isFunction && heap.domain(before) !== heap.domain(id));
  const old = changed ? id : before;
  const item = (key: string, x: number, was: number | undefined): Item =>
    was === undefined
      ? { key, text: heap.toText(x), changed: true }
      : { key, ...docOf(heap, x, was) };
  const group = (open: string, close: string, separator: string, items: readonly Item[]): Doc => {
    const inner = items.map(({ key, text }) => key + text).join(`${separator} `);
    return { text: `${open}${inner}${close}`, changed, group: { open, close, separator, items } };
  };
  if (kind === K_SET) {
    const elements = elementsOf(heap, id).map((x) =>
      item('', x, changed || heap.has(old, x) ? x : undefined),
    );
    return group('{', '}', ',', elements);
  }
  if (kind === K_SEQ) {
    const element = (_: unknown, i: number): Item =>
      item('', heap.fnValue(id, i), i < heap.len(old) ? heap.fnValue(old, i) : undefined);
    return group('<<', '>>', ',', Array.from({ length: heap.len(id) }, element));
  }
  const isRecord = heap.toText(id).startsWith('[');
  const label = (key: number): string =>
    isRecord ? `${heap.strVal(key)} |-> ` : `${heap.toText(key)} :> `;
  const items = heap
    .shapeFields(heap.domain(id))
    .map((key, i) => item(label(key), heap.fnValue(id, i), heap.fnValue(old, i)));
  return isRecord ? group('[', ']', ',', items) : group('(', ')', ' @@', items);
}

/** @param whole whether an enclosing group is marked, which marks every leaf in it */
function render(doc: Doc, column: number, style: ValueStyle, whole: boolean): string {
  const marked = whole || doc.changed;
  if (doc.group === undefined) return marked ? style.mark(doc.text) : doc.text;
  const { open, close, separator, items } = doc.group;
  const fits = column + doc.text.length <= style.width || items.length === 0;
  if (fits && marked) return style.mark(doc.text);
  const start = column + open.length;
  if (fits)
    return `${open}${items.map((item) => item.key + render(item, 0, style, false)).join(`${separator} `)}${close}`;
  // Broken lists get a space after the bracket, so that the elements line up.
  const part = (item: Item): string =>
    item.key + render(item, start + 1 + item.key.length, style, marked);
  const widthOf = ({ key, text }: Item): number => key.length + text.length + separator.length + 1;
  const room = style.width - start - 2;
  // Large elements get a line each, which makes them easy to compare. Record fields and short
  // elements fill the lines instead.
  const rows = filled(
    items,
    widthOf,
    open === '[' || items.every((item) => widthOf(item) * 3 <= room) ? room : 0,
  );
  const lines = rows.map((row) => row.map(part).join(`${separator} `));
  return `${open} ${lines.join(`${separator}\n${' '.repeat(start + 1)}`)} ${close}`;
}
