/** Numbers and strings: from their text to their value. */
import type { AstExpr } from '../../../../../conformance/checker/syntax/ast.ts';
import { valueOfNumber } from '../../../../../conformance/checker/syntax/expressions.ts';
import type { Context, Cst } from './tree.ts';
import { locOf, textOf } from './tree.ts';

export function buildNumber(cx: Context, node: Cst): AstExpr {
  return { k: 'num', value: valueOfNumber(textOf(cx, node)), loc: locOf(cx, node) };
}

/** The escapes of TLA+ are some of those that JSON has. */
export function buildString(cx: Context, node: Cst): AstExpr {
  return {
    k: 'str',
    value: String(JSON.parse(textOf(cx, node).replaceAll('\t', '\\t'))),
    loc: locOf(cx, node),
  };
}
