/** Prints a trace for a terminal, with the action of each step and its changes. Long values are broken across lines. */

import { type Heap, K_FN, K_REC, K_SEQ, K_SET, type Trace } from '../../checker/index.ts';
import { actionText, type Difference, differences, elementsOf, messageText } from '../../runner/index.ts';
import type { Colors } from '../../runner/index-node.ts';
import { oneLine, sumOf } from '../../support/index.ts';

interface TraceStyle {
  readonly colors: Colors;
  readonly columns: number;
  /** Print every variable, and not only the changed ones. */
  readonly whole?: boolean | undefined;
}

interface StepStyle extends TraceStyle {
  /** The process that took the step, which is the action's first parameter. */
  readonly actor: number | undefined;
}

/** Prints the first state in full, and the changes for the other states. */
export function traceText(heap: Heap, trace: Trace, style: TraceStyle): string {
  const { colors } = style;
  const blocks = trace.states.map((state, i) => {
    const before = trace.states[i - 1];
    const heading = `${colors.bold(`State ${i + 1}`)}  ${colors.cyan(actionText(heap, state.action))}`;
    const actor = state.action?.parameters[0]?.value;
    const lines = variableLines(heap, trace, state.values, before?.values, { ...style, actor });
    return [heading, ...lines].join('\n');
  });
  return `${[...blocks, ...endText(heap, trace, colors)].join('\n\n')}\n`;
}

/** The last line of an infinite behaviour, which names its loop. */
function endText(heap: Heap, { loop, back, states }: Trace, colors: Colors): readonly string[] {
  if (loop === undefined) return [];
  if (back === undefined) return [colors.bold(`State ${states.length} repeats for ever (stuttering)`)];
  return [`${colors.bold(`Back to state ${loop + 1}`)}  ${colors.cyan(actionText(heap, back))}`];
}

/** The lines of one state. Without `before`, nothing is marked as changed. */
function variableLines(
  heap: Heap,
  trace: Trace,
  values: readonly number[],
  before: readonly number[] | undefined,
  style: StepStyle,
): string[] {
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
    const parts = changed && !whole ? changedParts(heap, variable, old, value, { width, actor: style.actor }) : undefined;
    if (parts !== undefined) return void lines.push(...parts.map((part) => colors.yellow(`* ${part}`)));
    const text = valueLines(heap, value, changed ? old : undefined, name.length, { width, mark: (t) => colors.bold(colors.yellow(t)) });
    if (changed) lines.push(`${colors.yellow(name)}${text}`);
    else lines.push(before === undefined ? `${name}${text}` : colors.dim(`${name}${text}`));
  });
  if (lines.length === 0) lines.push('  (no variable changed)');
  else if (whole && before !== undefined && values.every((v, i) => v === before[i])) lines.unshift('  (no variable changed)');
  return lines;
}

interface PartStyle {
  readonly width: number;
  readonly actor: number | undefined;
}

/** Lists the changed parts of a value that is long or contains messages. Undefined if the whole value is at least as clear. */
function changedParts(heap: Heap, variable: string, old: number, value: number, style: PartStyle): readonly string[] | undefined {
  const whole = heap.toText(value).length;
  const found = differences(heap, variable, old, value);
  const isSent = ({ left, right, element }: Difference): boolean =>
    element && messageText(heap, right ?? left ?? 0, style.actor) !== undefined;
  if (found.some(isSent)) return found.map((difference) => partText(heap, difference, style));
  if (variable.length + whole + 5 <= style.width) return undefined;
  const parts = found.map((difference) => partText(heap, difference, style));
  return parts.reduce((sum, part) => sum + part.length, 0) < whole ? parts : undefined;
}

/** For example, `votes[p1] = 2`. For a set, it prints the element that was added or removed. */
function partText(heap: Heap, { path, right, left, element }: Difference, { width, actor }: PartStyle): string {
  const value = right ?? left;
  const head = element ? `${path} ${right === undefined ? '-' : '+'} ` : `${path} ${right === undefined ? 'is gone: ' : '= '}`;
  const message = element && value !== undefined ? messageText(heap, value, actor) : undefined;
  if (message !== undefined) return broken(`${head}${message}`, head.length + 2, width - 2);
  return value === undefined ? path : `${head}${valueLines(heap, value, undefined, head.length + 2, { width, mark: (text) => text })}`;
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

/** A value as a tree for layout. `changed` marks the parts that differ from the previous state. */
type Doc =
  | { readonly k: 'leaf'; readonly text: string; readonly changed: boolean }
  | {
      readonly k: 'group';
      readonly open: string;
      readonly close: string;
      readonly separator: string;
      readonly items: readonly { readonly key: string; readonly doc: Doc }[];
      readonly changed: boolean;
      /** The length if printed on one line. */
      readonly width: number;
    };

interface ValueStyle {
  /** The maximum length of a line. */
  readonly width: number;
  /** Highlights a changed part. */
  readonly mark: (text: string) => string;
}

/** Renders a value that begins at `column`, and marks its differences from `before`. */
function valueLines(heap: Heap, id: number, before: number | undefined, column: number, style: ValueStyle): string {
  return render(docOf(heap, id, before ?? id), column, style, false);
}

function docOf(heap: Heap, id: number, before: number): Doc {
  switch (heap.kind(id)) {
    case K_SET:
      return setDoc(heap, id, before);
    case K_SEQ:
      return sequenceDoc(heap, id, before);
    case K_FN:
    case K_REC:
      return functionDoc(heap, id, before);
    default:
      return { k: 'leaf', text: heap.toText(id), changed: id !== before };
  }
}

type Item = Extract<Doc, { k: 'group' }>['items'][number];

function group(open: string, close: string, separator: string, items: readonly Item[], changed: boolean): Doc {
  const inner = sumOf(items, (item) => item.key.length + widthOf(item.doc));
  const between = Math.max(0, items.length - 1) * (separator.length + 1);
  return { k: 'group', open, close, separator, items, changed, width: open.length + inner + between + close.length };
}

function widthOf(doc: Doc): number {
  return doc.k === 'leaf' ? doc.text.length : doc.width;
}

/** Marks the new elements, or the whole set if the previous value was not a set. */
function setDoc(heap: Heap, id: number, before: number): Doc {
  const comparable = heap.kind(before) === K_SET;
  const items = elementsOf(heap, id).map((x): Item => {
    const fresh = comparable && !heap.has(before, x);
    return { key: '', doc: fresh ? { k: 'leaf', text: heap.toText(x), changed: true } : docOf(heap, x, x) };
  });
  return group('{', '}', ',', items, !comparable);
}

function sequenceDoc(heap: Heap, id: number, before: number): Doc {
  const comparable = heap.kind(before) === K_SEQ;
  const known = comparable ? heap.len(before) : 0;
  const items = Array.from({ length: heap.len(id) }, (_, i): Item => {
    const x = heap.fnValue(id, i);
    if (comparable && i >= known) return { key: '', doc: { k: 'leaf', text: heap.toText(x), changed: true } };
    return { key: '', doc: docOf(heap, x, comparable ? heap.fnValue(before, i) : x) };
  });
  return group('<<', '>>', ',', items, !comparable);
}

/** A function or record. It is compared key by key if the previous value has the same domain. */
function functionDoc(heap: Heap, id: number, before: number): Doc {
  const comparable = heap.kind(before) === heap.kind(id) && heap.domain(before) === heap.domain(id);
  const flat = heap.toText(id);
  const record = flat.startsWith('[');
  const keys = heap.shapeFields(heap.domain(id));
  const items = keys.map((key, i): Item => {
    const value = heap.fnValue(id, i);
    const label = record ? `${heap.strVal(key)} |-> ` : `${heap.toText(key)} :> `;
    return { key: label, doc: docOf(heap, value, comparable ? heap.fnValue(before, i) : value) };
  });
  return record ? group('[', ']', ',', items, !comparable) : group('(', ')', ' @@', items, !comparable);
}

function flatText(doc: Doc): string {
  if (doc.k === 'leaf') return doc.text;
  return `${doc.open}${doc.items.map((item) => item.key + flatText(item.doc)).join(`${doc.separator} `)}${doc.close}`;
}

/** @param whole whether an enclosing group is marked, which marks every leaf in it */
function render(doc: Doc, column: number, style: ValueStyle, whole: boolean): string {
  const marked = whole || doc.changed;
  if (doc.k === 'leaf') return marked ? style.mark(doc.text) : doc.text;
  const { open, close, separator, items } = doc;
  const fits = column + doc.width <= style.width || items.length === 0;
  if (fits && marked) return style.mark(flatText(doc));
  const start = column + open.length;
  if (fits) return `${open}${items.map((item) => item.key + render(item.doc, 0, style, false)).join(`${separator} `)}${close}`;
  // Broken lists get a space after the bracket, so that the elements line up.
  const parts = items.map((item) => item.key + render(item.doc, start + 1 + item.key.length, style, marked));
  const widths = items.map((item) => item.key.length + widthOf(item.doc) + separator.length + 1);
  const room = style.width - start - 2;
  // Large elements get a line each, which makes them easy to compare. Record fields and short elements fill the lines instead.
  const breaks = breaksOf(widths, open === '[' || Math.max(...widths) * 3 <= room ? room : 0);
  const text = parts.map((part, i) => (i === 0 ? part : `${separator}${breaks.has(i) ? `\n${' '.repeat(start + 1)}` : ' '}${part}`));
  return `${open} ${text.join('')} ${close}`;
}

/** The indexes of the items that begin a new line, if each line takes as many items as fit. */
function breaksOf(widths: readonly number[], room: number): ReadonlySet<number> {
  const breaks = new Set<number>();
  let used = 0;
  widths.forEach((width, i) => {
    if (i > 0 && used + width > room) {
      breaks.add(i);
      used = 0;
    }
    used += width;
  });
  return breaks;
}
