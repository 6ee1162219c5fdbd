/**
 * The mutations that need no types: guards, comparisons, operands, writes, fields of an update, and
 * arms of a `match`.
 */

import type {
  BinaryExpression,
  CallExpression,
  Expression,
  Node,
  ObjectLiteralExpression,
} from 'typescript';
import { type Arm, armOf, isInRecipe } from './forms.ts';
import { type Change, type Context, type Operator, replaced, withoutField } from './operator.ts';
import type { Compiler } from './sources.ts';

/** Maps an ordering to the one that differs for equal operands, and an equality to its negation. */
const NEIGHBOURS: Readonly<Record<string, string>> = {
  '<': '<=',
  '<=': '<',
  '>': '>=',
  '>=': '>',
  '===': '!==',
  '!==': '===',
};
/** Matches the usual names of terms, ballots, indexes and similar numbers. */
const NUMBERS = /(term|bal|ballot|index|slot|commit|round|position|length)$/i;
const QUANTIFIERS: ReadonlyMap<string, string> = new Map(
  Object.entries({ some: 'every', every: 'some' }),
);

/** Returns whether a value is a variable or a field whose name suggests a number. */
export function isNamedNumber(ts: Compiler, value: Node): boolean {
  return (
    (ts.isIdentifier(value) || ts.isPropertyAccessExpression(value)) &&
    NUMBERS.test(value.getText())
  );
}

export function syntaxOperator({ ts }: Context): Operator {
  const binary = (node: BinaryExpression): readonly Change[] => {
    const { left, right, operatorToken } = node;
    const operator = operatorToken.getText();
    const neighbour = NEIGHBOURS[operator];
    if (neighbour !== undefined) return [replaced('compare', operatorToken, neighbour, node)];
    if (operator === '&&' || operator === '||') {
      const withoutRight = replaced('no-operand', node, `(${left.getText()})`, node);
      // In a longer chain, the innermost node drops the first operand, so the outer nodes only drop
      // their right operand.
      const isLonger = ts.isBinaryExpression(left) && left.operatorToken.getText() === operator;
      return isLonger
        ? [withoutRight]
        : [replaced('no-operand', node, `(${right.getText()})`, node), withoutRight];
    }
    if (!['+', '-'].includes(operator) || !ts.isNumericLiteral(right) || right.text !== '1')
      return [];
    return [
      replaced('without-one', node, `(${left.getText()})`, node),
      replaced('one-more', right, '2', node),
    ];
  };

  /** Adds one to a value whose name suggests a number. */
  const plusOne = (value: Expression, site: Expression): readonly Change[] =>
    isNamedNumber(ts, value) ? [replaced('one-added', value, `${value.getText()} + 1`, site)] : [];

  /** Drops a statement that writes to a draft, or makes its value or key too large by one. */
  const write = (node: Expression): readonly Change[] => {
    const dropped = replaced('no-write', node, 'undefined', node);
    if (!ts.isBinaryExpression(node)) return [dropped];
    const { left, right, operatorToken } = node;
    const isCounter = ['+=', '-='].includes(operatorToken.getText()) && right.getText() === '1';
    const keys = ts.isElementAccessExpression(left) ? plusOne(left.argumentExpression, node) : [];
    return [
      dropped,
      ...(isCounter ? [replaced('one-more', right, '2', node)] : plusOne(right, node)),
      ...keys,
    ];
  };

  /**
   * Disables an arm that dispatches to a function, or drops one condition of a pattern that has
   * several.
   */
  const arm = ({ patterns, handler }: Arm): readonly Change[] => {
    const body = ts.isArrowFunction(handler) ? handler.body : undefined;
    const disabled =
      body !== undefined && ts.isCallExpression(body)
        ? [replaced('no-arm', body, 'undefined', body)]
        : [];
    const conditions = patterns.filter(ts.isObjectLiteralExpression).flatMap((pattern) =>
      // The `type` only selects the arm, like the label of a `case`.
      pattern.properties.flatMap(({ name }, i, all) =>
        all.length > 1 && name?.getText() !== 'type'
          ? [withoutField('no-operand', pattern, i)]
          : [],
      ),
    );
    return [...disabled, ...conditions];
  };

  /** Drops each field that a spread or an `update` overrides, or adds one to its value. */
  const fields = (node: ObjectLiteralExpression): readonly Change[] => {
    const { parent } = node;
    const isUpdate =
      ts.isCallExpression(parent) &&
      parent.expression.getText() === 'update' &&
      parent.arguments[1] === node;
    const spread = isUpdate ? -1 : node.properties.findIndex(ts.isSpreadAssignment);
    if (spread < 0 && !isUpdate) return [];
    return node.properties.flatMap((field, i) => {
      if (i <= spread) return [];
      const kept = withoutField('keep-field', node, i);
      return ts.isPropertyAssignment(field)
        ? [kept, ...plusOne(field.initializer, field.initializer)]
        : [kept];
    });
  };

  const call = (node: CallExpression): readonly Change[] => {
    const called = node.expression;
    const numbers = node.arguments.flatMap((argument) => plusOne(argument, node));
    if (!ts.isPropertyAccessExpression(called)) return numbers;
    const other = QUANTIFIERS.get(called.name.text);
    return other === undefined
      ? numbers
      : [replaced('quantifier', called.name, other, node), ...numbers];
  };

  return (node) => {
    if (ts.isBinaryExpression(node)) return binary(node);
    if (ts.isObjectLiteralExpression(node)) return fields(node);
    if (ts.isExpressionStatement(node)) return isInRecipe(ts, node) ? write(node.expression) : [];
    const matched = armOf(ts, node);
    if (matched !== undefined) return arm(matched);
    if (ts.isCallExpression(node)) return call(node);
    return guardChanges(ts, node);
  };
}

/**
 * Deletes a guard, which is an early return or a returned `CONDITION ? undefined : ...`. A guard
 * that returns nothing is also negated.
 */
function guardChanges(ts: Compiler, node: Node): readonly Change[] {
  // A capital letter marks a definition of the specification. In other functions, most early
  // returns only save time.
  const isSpecified = (): boolean =>
    /^[A-Z]/.test(ts.findAncestor(node, ts.isFunctionDeclaration)?.name?.text ?? '');
  if (ts.isConditionalExpression(node) && ts.isReturnStatement(node.parent) && isSpecified()) {
    const rest = [node.whenTrue, node.whenFalse].filter(
      (branch) => branch.getText() !== 'undefined',
    );
    return rest.length === 1
      ? rest.map((branch) => replaced('no-guard', node, `(${branch.getText()})`, node))
      : [];
  }
  if (
    !ts.isIfStatement(node) ||
    node.elseStatement !== undefined ||
    !ts.isReturnStatement(node.thenStatement)
  )
    return [];
  const result = node.thenStatement.expression?.getText() ?? 'undefined';
  const condition = node.expression;
  const deleted = replaced('no-guard', node, ';', condition);
  if (result !== 'undefined') return result === 'false' || isSpecified() ? [deleted] : [];
  // The `compare` mutation already negates an equality.
  const isEquality =
    ts.isBinaryExpression(condition) && ['===', '!=='].includes(condition.operatorToken.getText());
  return isEquality
    ? [deleted]
    : [deleted, replaced('negated', condition, `!(${condition.getText()})`, condition)];
}
