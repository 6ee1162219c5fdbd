/**
 * Parses TLA+ values as TLC prints them: integers, strings, booleans, model values, sets,
 * intervals, tuples, records and functions. The module parser is not used, because traces contain
 * many values and it would nest the `@@` of a large function thousands deep.
 */

import {
  functionOf,
  type Heap,
  type Id,
  type Source,
  sequenceOf,
  setOf,
  TlaError,
} from '../checker/index.ts';
import { hasInvalidBytes, NOT_UTF8 } from '../support/index.ts';
import { refuse, Scanner } from './itf/scanner.ts';
import { decodeName, int32Of, recordOf } from './itf/values.ts';

/** A parsed value. `at` is the offset of its first character in the text. */
export type TlaNode = { readonly at: number } & (
  | { readonly k: 'int'; readonly text: string }
  | { readonly k: 'bool'; readonly value: boolean }
  | { readonly k: 'str'; readonly value: string }
  /** A model value. */
  | { readonly k: 'name'; readonly name: string }
  | { readonly k: 'set'; readonly items: readonly TlaNode[] }
  | { readonly k: 'tuple'; readonly items: readonly TlaNode[] }
  | { readonly k: 'record'; readonly fields: ReadonlyMap<string, TlaNode> }
  | { readonly k: 'function'; readonly pairs: readonly (readonly [TlaNode, TlaNode])[] }
  | { readonly k: 'interval'; readonly from: TlaNode; readonly to: TlaNode }
);

/** Formats a node without its position, so that equally written values give equal strings. */
export function textOfNode(node: TlaNode): string {
  switch (node.k) {
    case 'int':
      return node.text;
    case 'bool':
      return node.value ? 'TRUE' : 'FALSE';
    case 'str':
      return JSON.stringify(node.value);
    case 'name':
      return node.name;
    case 'set':
      return `{${node.items.map(textOfNode)}}`;
    case 'tuple':
      return `<<${node.items.map(textOfNode)}>>`;
    case 'record':
      return `[${[...node.fields].map(([name, value]) => `${name}|->${textOfNode(value)}`)}]`;
    case 'function':
      return `(${node.pairs.map((pair) => pair.map(textOfNode).join(':>'))})`;
    case 'interval':
      return `${textOfNode(node.from)}..${textOfNode(node.to)}`;
  }
}

/**
 * Converts Apalache's `SetAsFun({<<key, value>>})` to a function and `Variant("Tag", value)` to a
 * record. Returns undefined for other calls.
 */
export function apalacheCall(
  at: number,
  name: string,
  [first, second]: readonly TlaNode[],
): TlaNode | undefined {
  if (name === 'Variant' && first?.k === 'str' && second !== undefined)
    return { k: 'record', at, fields: new Map([[first.value, second]]) };
  if (name !== 'SetAsFun' || first?.k !== 'set') return undefined;
  const pairs = first.items.flatMap((pair) => {
    const [key, value] = pair.k === 'tuple' ? pair.items : [];
    return key === undefined || value === undefined ? [] : [[key, value] as const];
  });
  return pairs.length === first.items.length ? { k: 'function', at, pairs } : undefined;
}

/** A TLA+ identifier. It may begin with a digit. */
export const NAME: RegExp = /[\p{L}\p{Nd}_]*\p{L}[\p{L}\p{Nd}_]*/uy;
const INTEGER = /-?\d+(?![\p{L}\p{Nd}_])/uy;
const ESCAPES: Readonly<Record<string, string>> = {
  '"': '"',
  '\\': '\\',
  t: '\t',
  n: '\n',
  f: '\f',
  r: '\r',
};

/**
 * Reads values from a text, one after another. Every error is a TlaError of class 'usage' with
 * path, line and column.
 */
export class ValueReader extends Scanner {
  value(): TlaNode {
    return this.nested(() => {
      const from = this.single();
      return from.k === 'int' && this.take('..')
        ? { k: 'interval', at: from.at, from, to: this.single() }
        : from;
    });
  }

  /** Parses comma-separated values up to a closing bracket. */
  list(close: string): readonly TlaNode[] {
    return this.items(close, () => this.value());
  }

  private single(): TlaNode {
    this.space();
    const { at } = this;
    if (this.take('"')) return { k: 'str', at, value: this.string(at) };
    if (this.take('{')) return { k: 'set', at, items: this.list('}') };
    if (this.take('<<')) return { k: 'tuple', at, items: this.list('>>') };
    if (this.take('[')) return { k: 'record', at, fields: this.fields() };
    if (this.take('(')) return this.function(at);
    const text = this.match(INTEGER);
    if (text !== undefined) return { k: 'int', at, text };
    const word = this.match(NAME) ?? this.expected('a value');
    if (word === 'TRUE' || word === 'FALSE') return { k: 'bool', at, value: word === 'TRUE' };
    if (word === 'SUBSET' || word === 'UNION')
      this.fail(
        'this large set is printed as a formula; use -dumpTrace json, which lists its elements',
        at,
      );
    if (this.text[this.at] !== '(') return { k: 'name', at, name: word };
    this.at++;
    return (
      apalacheCall(at, word, this.list(')')) ??
      this.fail(`${word}(...) does not give a value that can be read`, at)
    );
  }

  private string(start: number): string {
    const { text } = this;
    let value = '';
    for (;;) {
      const c = text[this.at++];
      if (c === '"')
        return hasInvalidBytes(value) ? this.fail(`this string ${NOT_UTF8}`, start) : value;
      if (c === undefined || c === '\n')
        this.fail('this string is not closed; the file may be truncated', start);
      value += c === '\\' ? this.escaped() : c;
    }
  }

  /** Parses an escape sequence. `lockstep tlc` prints control characters as `\uXXXX`. */
  private escaped(): string {
    const { text } = this;
    const digits = /^u([0-9a-f]{4})/.exec(text.slice(this.at, this.at + 5))?.[1];
    if (digits === undefined)
      return ESCAPES[text[this.at++] ?? ''] ?? this.fail('invalid escape in a string', this.at - 2);
    this.at += 5;
    return String.fromCharCode(Number.parseInt(digits, 16));
  }

  private fields(): ReadonlyMap<string, TlaNode> {
    const fields = new Map<string, TlaNode>();
    do {
      const name = this.match(NAME) ?? this.expected('the name of a field');
      if (fields.has(name))
        this.fail(`the field ${name} occurs twice in this record`, this.at - name.length);
      this.need('|->');
      fields.set(name, this.value());
    } while (this.take(','));
    this.need(']');
    return fields;
  }

  /** Parses `(k1 :> v1 @@ k2 :> v2)`, or a value in parentheses. */
  private function(at: number): TlaNode {
    const first = this.value();
    if (this.take(')')) return first;
    const pairs: [TlaNode, TlaNode][] = [];
    let key = first;
    for (;;) {
      this.need(':>');
      pairs.push([key, this.value()]);
      if (this.take(')')) return { k: 'function', at, pairs };
      if (!this.take('@@')) this.expected('"@@" or ")"');
      key = this.value();
    }
  }
}

/** The context for decoding a value. The model decides which names are model values. */
export interface ValueContext {
  readonly heap: Heap;
  /** The names that are model values. If undefined, every name is accepted. */
  readonly modelValues: ReadonlySet<string> | undefined;
  readonly source: Source;
  /** Apalache writes model values as strings. */
  readonly quotesModelValues?: boolean;
}

/**
 * Converts a parsed value to a heap value.
 * @throws TlaError `usage` for an unknown model value or a set of incomparable elements
 */
export function decodeTla(context: ValueContext, node: TlaNode): Id {
  const mark = context.heap.begin();
  try {
    return decode(context, node);
  } catch (error) {
    context.heap.sp = mark;
    if (!(error instanceof TlaError) || error.errorClass === 'usage') throw error;
    return refuse(context.source, node, error.message);
  }
}

function decode(context: ValueContext, node: TlaNode): Id {
  const { heap } = context;
  const items = (nodes: readonly TlaNode[]): readonly Id[] =>
    nodes.map((item) => decode(context, item));
  switch (node.k) {
    case 'int':
      return heap.int(int32Of(context.source, node, node.text));
    case 'bool':
      return node.value ? 2 : 0;
    case 'str':
      return context.quotesModelValues === true
        ? decodeName(heap, context.modelValues, node.value)
        : heap.str(node.value);
    case 'name':
      if (context.modelValues?.has(node.name) === false)
        return refuse(context.source, node, `${node.name} is not a model value of this model`);
      return heap.model(node.name);
    case 'set':
      return setOf(heap, items(node.items));
    case 'tuple':
      return sequenceOf(heap, items(node.items));
    case 'record':
      return recordOf(
        heap,
        new Map([...node.fields].map(([name, value]) => [name, decode(context, value)])),
      );
    case 'function':
      return decodeFunction(context, node.pairs);
    case 'interval':
      return decodeInterval(context, node.from, node.to);
  }
}

function decodeFunction(
  context: ValueContext,
  pairs: readonly (readonly [TlaNode, TlaNode])[],
): Id {
  const values = new Map<Id, Id>();
  for (const [key, value] of pairs) {
    const x = decode(context, key);
    // `f @@ g` would keep the left value, but TLC never repeats a key, so a repeated key means that
    // the trace is damaged.
    if (values.has(x))
      return refuse(
        context.source,
        key,
        `the key ${context.heap.toText(x)} occurs twice in this function`,
      );
    values.set(x, decode(context, value));
  }
  return functionOf(context.heap, values);
}

function decodeInterval(context: ValueContext, from: TlaNode, to: TlaNode): Id {
  if (from.k !== 'int' || to.k !== 'int')
    return refuse(context.source, to, 'an interval has two integers');
  const a = int32Of(context.source, from, from.text);
  const b = int32Of(context.source, to, to.text);
  const set = context.heap.interval(a, b);
  // As in the engine's own states, an interval is expanded unless it is too large to enumerate.
  return context.heap.isEnumerable(set) ? context.heap.norm(set) : set;
}
