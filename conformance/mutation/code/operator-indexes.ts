/**
 * Mutations of indexes and bounds: an index that is off by one, a minimum for a maximum, and a
 * bound that is left out.
 */

import type { BinaryExpression, CallExpression, Expression, Node } from 'typescript';
import { type Change, type Context, type Operator, replaced, replacedValue } from './operator.ts';
import { isNamedNumber } from './operator-syntax.ts';
import { alternativesTo, calledName, calleeOf } from './typed-nodes.ts';

/** Matches the usual names of the type of a position in a log. */
const INDEX_TYPE = /^\w*(Index|Slot)$/;
/** The methods of an array whose arguments are indexes, and the methods that return an index. */
const TAKES_INDEXES = ['at', 'slice', 'subarray'];
const RETURNS_INDEX = ['indexOf', 'lastIndexOf', 'findIndex', 'findLastIndex'];
const OPPOSITES: Readonly<Record<string, string>> = {
  min: 'max',
  max: 'min',
  Min: 'Max',
  Max: 'Min',
};

export function indexOperator(context: Context): Operator {
  const { ts, checker } = context;

  const isSum = (node: Node): boolean =>
    ts.isBinaryExpression(node) && ['+', '-'].includes(node.operatorToken.getText());
  const termsOf = (node: Node): readonly Node[] =>
    ts.isBinaryExpression(node) && isSum(node)
      ? [...termsOf(node.left), ...termsOf(node.right)]
      : [node];

  const returnsIndex = (node: Node): boolean =>
    ts.isCallExpression(node) &&
    (RETURNS_INDEX.includes(calledName(context, node)) ||
      INDEX_TYPE.test(calleeOf(context, node)?.returns ?? ''));
  const hasIndex = (node: Node): boolean => termsOf(node).some(returnsIndex);

  const offsetsOfOperand = (node: Expression, parent: BinaryExpression): readonly number[] => {
    // A comparison needs only one such mutant. It moves the boundary in the direction that `<` for
    // `<=` does not.
    const operator = parent.operatorToken.getText();
    if (!['<', '<=', '>', '>=', '===', '!=='].includes(operator)) return [1];
    if (node === parent.left && hasIndex(parent.right)) return [];
    return ['<', '>='].includes(operator) === (node === parent.right) ? [-1] : [1];
  };

  /**
   * Returns the numbers to add to an expression. It leaves out the results that the operators of
   * operator-syntax.ts produce.
   */
  // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: one case for each kind of parent node
  const offsetsOf = (node: Expression): readonly number[] => {
    const { parent } = node;
    const [, ...added] = termsOf(node);
    if (isSum(parent) || added.some((term) => term.getText() === '1')) return [];
    if (ts.isElementAccessExpression(parent) && parent.argumentExpression === node) {
      const isWritten =
        ts.isBinaryExpression(parent.parent) &&
        parent.parent.operatorToken.getText() === '=' &&
        parent.parent.left === parent;
      const isNumber = (checker.getTypeAtLocation(node).flags & ts.TypeFlags.NumberLike) !== 0;
      return isNumber && !(isWritten && isNamedNumber(ts, node)) ? [1] : [];
    }
    if (
      ts.isCallExpression(parent) &&
      parent.expression !== node &&
      ts.isPropertyAccessExpression(parent.expression)
    ) {
      if (TAKES_INDEXES.includes(calledName(context, parent))) {
        if (node.getText() === '0') return [1];
        return node.getText() === '-1' || isNamedNumber(ts, node) ? [-1] : [1, -1];
      }
    }
    if (!hasIndex(node)) return [];
    if (!ts.isBinaryExpression(parent)) return [1];
    return offsetsOfOperand(node, parent);
  };

  const offByOne = (node: Expression): readonly Change[] =>
    offsetsOf(node).map((offset) => {
      const isTight =
        isSum(node) || !(ts.isBinaryExpression(node) || ts.isConditionalExpression(node));
      const sum = `${isTight ? node.getText() : `(${node.getText()})`} ${offset > 0 ? '+' : '-'} 1`;
      const { parent } = node;
      const bindsTighter = ts.isBinaryExpression(parent)
        ? /^[*/%]/.test(parent.operatorToken.getText())
        : ts.isPrefixUnaryExpression(parent);
      return replacedValue(ts, 'off-by-one', node, bindsTighter ? `(${sum})` : sum);
    });

  /** Exchanges a minimum and a maximum, or takes one of the two arguments instead. */
  const extremes = (call: CallExpression): readonly Change[] => {
    const name = calledName(context, call);
    const opposite = name.replace(/^[mM](in|ax)(?![a-z])/, (word) => OPPOSITES[word] ?? word);
    if (opposite === name) return [];
    const isMath = call.expression.getText() === `Math.${name}`;
    const others = isMath
      ? [`Math.${opposite}`]
      : alternativesTo(context, call, (other) => other === opposite);
    const isPair = call.arguments.length === 2 && !call.arguments.some(ts.isSpreadElement);
    const alone = isPair ? call.arguments.filter((argument) => !ts.isNumericLiteral(argument)) : [];
    return [
      ...others.map((other) => replaced('min-max', call.expression, other, call)),
      ...alone.map((argument) => replaced('no-bound', call, `(${argument.getText()})`, call)),
    ];
  };

  return (node) =>
    ts.isExpression(node)
      ? [...offByOne(node), ...(ts.isCallExpression(node) ? extremes(node) : [])]
      : [];
}
