/** Values as JSON. */
import { TlaError } from '../../common/errors.ts';
import type { Expr, ExprOf } from '../../semantics/ir.ts';
import { type Heap, K_FN, K_LONG, K_MODEL, K_REC, K_SEQ, K_SET, K_STR } from '../../values/heap.ts';
import { type Ctx, id } from '../generator/code.ts';
import type { Gen } from '../generator/gen.ts';
import { unfold } from '../generator/names.ts';
import { callNative, entries, items, type Native, type NativeTable, value } from './support.ts';

/**
 * The syntactic form of a value, which affects TLC's JSON. A record literal keeps its field order,
 * and `ToJsonObject` prints a function on 1..n differently from a sequence.
 */
interface Written {
  readonly isFunction: boolean;
  /** The fields that come first. */
  readonly fields: readonly string[];
  /** The forms of the parts, by field or index. `*` matches all. */
  readonly parts: ReadonlyMap<string, Written>;
}

const PLAIN: Written = { isFunction: false, fields: [], parts: new Map() };

/** Converts a value to JSON. */
export function json(heap: Heap, v: number, written: Written = PLAIN): string {
  switch (heap.kind(v)) {
    case K_SEQ:
    case K_LONG:
    case K_SET:
      return jsonArray(heap, v, written);
    case K_REC:
    case K_FN:
      return jsonObject(heap, v, written);
    case K_STR:
      return jsonString(heap.strVal(v));
    case K_MODEL:
      return jsonString(heap.modelName(v));
    default:
      if (heap.isInt(v)) return String(heap.intVal(v));
      if (heap.isBool(v)) return String(heap.boolVal(v));
      return refuse(heap, v);
  }
}

function refuse(heap: Heap, v: number): never {
  throw new TlaError('evaluation', `${heap.toText(v)} cannot be written as JSON here`);
}

/** A JSON string with U+2028 and U+2029 escaped, as in gson. */
function jsonString(text: string): string {
  return JSON.stringify(text).replace(
    /[\u2028\u2029]/g,
    (c) => `\\u${c.charCodeAt(0).toString(16)}`,
  );
}

function part({ parts }: Written, name: string): Written | undefined {
  return parts.get(name) ?? parts.get('*');
}

function jsonArray(heap: Heap, v: number, written: Written): string {
  const kind = heap.kind(v);
  if (kind === K_FN) return jsonObject(heap, v, written);
  if (!heap.isSeq(v) && kind !== K_SET) return refuse(heap, v);
  return `[${items(heap, v)
    .map((e, i) => json(heap, e, part(written, String(i))))
    .join(',')}]`;
}

function jsonObject(heap: Heap, v: number, written: Written): string {
  const kind = heap.kind(v);
  if (heap.isSeq(v) && written.isFunction) return jsonArray(heap, v, written);
  if (kind !== K_REC && kind !== K_FN && !heap.isSeq(v)) return refuse(heap, v);
  // A tuple as an object is numbered from 0.
  const name = (key: number, i: number): string =>
    heap.isSeq(v) ? String(i) : heap.kind(key) === K_STR ? heap.strVal(key) : heap.toText(key);
  const members = new Map(entries(heap, v).map(([key, e], i) => [name(key, i), e] as const));
  const order = new Set([
    ...written.fields.filter((field) => members.has(field)),
    ...members.keys(),
  ]);
  return `{${[...order].map((field) => `${jsonString(field)}:${json(heap, members.get(field) ?? 0, part(written, field))}`).join(',')}}`;
}

/** Infers the form at compile time. If the expression is a name, only `isFunction` is kept. */
function writtenAs(g: Gen, given: Expr, ctx: Ctx): Written {
  const { x, ctx: at } = unfold(g, given, ctx, true);
  const found = formOf(g, x, at);
  return x === given ? found : { ...PLAIN, isFunction: found.isFunction };
}

function formOf(g: Gen, x: Expr, ctx: Ctx): Written {
  const parts = (of: readonly (readonly [string, Expr])[]): Written['parts'] =>
    new Map(of.map(([name, e]) => [name, writtenAs(g, e, ctx)]));
  switch (x.k) {
    case 'record':
      return {
        isFunction: false,
        fields: x.fields.map((f) => f.name),
        parts: parts(x.fields.map((f) => [f.name, f.value])),
      };
    case 'tuple':
      return { ...PLAIN, parts: parts(x.items.map((item, i) => [String(i), item])) };
    case 'fcn':
      return { ...PLAIN, isFunction: true, parts: parts([['*', x.body]]) };
    case 'except':
      return { ...writtenAs(g, x.fn, ctx), parts: PLAIN.parts };
    case 'if':
      return {
        ...PLAIN,
        isFunction: writtenAs(g, x.then, ctx).isFunction && writtenAs(g, x.else, ctx).isFunction,
      };
    case 'let':
      return writtenAs(g, x.body, ctx);
    case 'call':
      return formOfCall(g, x, ctx);
    default:
      return PLAIN;
  }
}

function formOfCall(g: Gen, x: ExprOf<'call'>, ctx: Ctx): Written {
  const { op } = x;
  if (op.k !== 'op') return PLAIN;
  const argument = (i: number): Written => writtenAs(g, value(x.args, i), ctx);
  switch (op.native) {
    case 'TLC!TLCEval':
      return { ...PLAIN, isFunction: argument(0).isFunction };
    case 'TLC!:>': {
      const key = value(x.args, 0);
      return key.k === 'str'
        ? { isFunction: true, fields: [key.value], parts: new Map([[key.value, argument(1)]]) }
        : { ...PLAIN, isFunction: true };
    }
    case 'TLC!@@': {
      const left = argument(0);
      const right = argument(1);
      // Merged records sort their fields by name. Otherwise the left operand's fields come first.
      if (!left.isFunction) return { ...PLAIN, isFunction: true };
      const fields = [...left.fields, ...(right.isFunction ? right.fields : [])];
      return { isFunction: true, fields, parts: new Map([...right.parts, ...left.parts]) };
    }
    default:
      // A definition without parameters, which may be that of a LET.
      if (op.native !== undefined || op.params.length > 0 || op.body === undefined || op.recursive)
        return PLAIN;
      return { ...PLAIN, isFunction: writtenAs(g, op.body, ctx).isFunction };
  }
}

function converting(convert: (heap: Heap, v: number, written: Written) => string): Native {
  const toText = (heap: Heap, v: number, written: Written): number =>
    heap.str(convert(heap, v, written));
  return (g, args, ctx, loc) => {
    const v = g.computed(value(args, 0), ctx);
    const written = writtenAs(g, value(args, 0), ctx);
    return id(callNative(g, loc, toText, [v, g.shared(written)]));
  };
}

export const JSON_MODULE: NativeTable = {
  ToJson: converting(json),
  ToJsonArray: converting(jsonArray),
  ToJsonObject: converting(jsonObject),
};
