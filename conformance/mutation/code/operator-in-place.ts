/**
 * Mutations for code of any style: a dropped assignment or call, a branch that is always or never
 * taken, and a wrong sign.
 */

import type { Expression, Node } from 'typescript';
import { counterOf, isAssignment, isInRecipe } from './forms.ts';
import { type Change, type Context, type Operator, replaced } from './operator.ts';
import { syntaxOperator } from './operator-syntax.ts';

/** Matches calls that only log or assert. No model could notice that they are missing. */
const LOGGING = /^(await )?(this\.)?[#_]?(console|logger|debug|assert)\b/;
const SIGNS: Readonly<Record<string, string>> = { '+': '-', '-': '+' };
const LOOSE: Readonly<Record<string, string>> = { '==': '!=', '!=': '==' };

export function inPlaceOperator(context: Context): Operator {
  const { ts, checker } = context;
  const syntax = syntaxOperator(context);

  const isString = (node: Node): boolean =>
    (checker.getTypeAtLocation(node).flags & ts.TypeFlags.StringLike) !== 0;

  const statement = (node: Expression): readonly Change[] => {
    // A directive does nothing, and a constructor cannot omit `super`.
    if (ts.isStringLiteral(node) || /^super\(/.test(node.getText()) || LOGGING.test(node.getText()))
      return [];
    return [replaced('no-write', node, 'undefined', node)];
  };

  /** Removes the effect from an expression whose value is used, as in `return this.next++`. */
  const effect = (node: Expression): readonly Change[] => {
    if (ts.isExpressionStatement(node.parent) || ts.isForStatement(node.parent)) return [];
    const value =
      ts.isBinaryExpression(node) && isAssignment(ts, node) ? node.right : counterOf(ts, node);
    return value === undefined ? [] : [replaced('no-effect', node, `(${value.getText()})`, node)];
  };

  return (node) => {
    if (ts.isExpressionStatement(node))
      return isInRecipe(ts, node) ? [] : statement(node.expression);
    if (ts.isIfStatement(node) || ts.isConditionalExpression(node)) {
      const expression = ts.isIfStatement(node) ? node.expression : node.condition;
      // The guards that `syntaxOperator` knows already have their mutants.
      return syntax(node).length > 0
        ? []
        : ['false', 'true'].map((value) => replaced('branch', expression, value, expression));
    }
    if (ts.isBinaryExpression(node)) {
      const opposite = LOOSE[node.operatorToken.getText()];
      if (opposite !== undefined) return [replaced('compare', node.operatorToken, opposite, node)];
      const sign = SIGNS[node.operatorToken.getText()];
      // `syntaxOperator` already changes `+ 1` and `- 1`, and `a+-b` must not become `a--b`.
      if (sign !== undefined && !/^(1$|[+-])/.test(node.right.getText()) && !isString(node))
        return [replaced('sign', node.operatorToken, sign, node)];
    }
    return ts.isExpression(node) ? effect(node) : [];
  };
}
