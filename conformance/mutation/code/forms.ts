/** Recognizes the forms of ts-pattern, immer, classes and assignments in a syntax tree. */

import type { BinaryExpression, ClassElement, Expression, Node } from 'typescript';
import type { Compiler } from './sources.ts';

/** One `.with(PATTERN, ..., HANDLER)` or `.when(GUARD, HANDLER)` of a `match`. */
export interface Arm {
  /** Includes the guard function, if the arm has one. */
  readonly patterns: readonly Expression[];
  readonly handler: Expression;
}

/** Returns the arm that a call adds to a `match`, or `undefined` for any other node. */
export function armOf(ts: Compiler, node: Node): Arm | undefined {
  if (!ts.isCallExpression(node) || !ts.isPropertyAccessExpression(node.expression))
    return undefined;
  const handler = node.arguments.at(-1);
  // Arrays have a method `with` too.
  const isArm =
    ['with', 'when'].includes(node.expression.name.text) && /^match[(<]/.test(node.getText());
  return isArm && handler !== undefined
    ? { patterns: node.arguments.slice(0, -1), handler }
    : undefined;
}

/**
 * Returns whether a node is inside the recipe of a `produce`, or inside a function that takes a
 * `Draft`.
 */
export function isInRecipe(ts: Compiler, node: Node): boolean {
  const isRecipe = (above: Node): boolean =>
    ts.isFunctionLike(above) &&
    ((ts.isCallExpression(above.parent) && above.parent.expression.getText() === 'produce') ||
      above.parameters.some(({ type }) => type?.getText().startsWith('Draft<')));
  return ts.findAncestor(node, isRecipe) !== undefined;
}

/** Returns the name of a member of a class. A static block is called `static`. */
export function memberName(member: ClassElement): string {
  return (
    member.name?.getText() ?? (/^static\s*\{/.test(member.getText()) ? 'static' : 'constructor')
  );
}

export function isAssignment(ts: Compiler, { operatorToken: { kind } }: BinaryExpression): boolean {
  return ts.SyntaxKind.FirstAssignment <= kind && kind <= ts.SyntaxKind.LastAssignment;
}

/** Returns the operand of `++` or `--`. */
export function counterOf(ts: Compiler, node: Node): Expression | undefined {
  if (!ts.isPrefixUnaryExpression(node) && !ts.isPostfixUnaryExpression(node)) return undefined;
  return [ts.SyntaxKind.PlusPlusToken, ts.SyntaxKind.MinusMinusToken].includes(node.operator)
    ? node.operand
    : undefined;
}

/**
 * Returns whether a node is the target of an assignment, or part of a pattern that is. No other
 * expression can take its place.
 */
export function isAssigned(ts: Compiler, node: Node): boolean {
  const { parent } = node;
  if (ts.isBinaryExpression(parent)) return parent.left === node && isAssignment(ts, parent);
  if (counterOf(ts, parent) !== undefined) return true;
  if (ts.isForOfStatement(parent) || ts.isForInStatement(parent))
    return parent.initializer === node;
  const wrappers = [ts.isParenthesizedExpression, ts.isNonNullExpression, ts.isAssertionExpression];
  const patterns = [
    ts.isArrayLiteralExpression,
    ts.isObjectLiteralExpression,
    ts.isPropertyAssignment,
    ts.isSpreadElement,
    ts.isSpreadAssignment,
  ];
  return [...wrappers, ...patterns].some((is) => is(parent)) && isAssigned(ts, parent);
}

/**
 * Extends `a?.b()` to `a?.b().c`, because parentheses around a part would end the short circuit.
 */
export function wholeChain(ts: Compiler, node: Node): Node {
  const { parent } = node;
  return ts.isOptionalChain(node) && ts.isOptionalChain(parent) && parent.expression === node
    ? wholeChain(ts, parent)
    : node;
}
