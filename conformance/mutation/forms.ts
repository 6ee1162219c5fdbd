/** Recognizes the forms of ts-pattern, immer and classes in a syntax tree. */
import type { ClassElement, Compiler, Expression, Node } from './sources-node.ts';

/** One `.with(PATTERN, ..., HANDLER)` of a `match`. */
export interface Arm {
  /** Includes the guard function, if the arm has one. */
  readonly patterns: readonly Expression[];
  readonly handler: Expression;
}

/** Returns the arm that a call adds to a `match`, or `undefined` for any other node. */
export function armOf(ts: Compiler, node: Node): Arm | undefined {
  if (!ts.isCallExpression(node) || !ts.isPropertyAccessExpression(node.expression)) return undefined;
  const handler = node.arguments.at(-1);
  // Arrays have a method `with` too.
  const isArm = node.expression.name.text === 'with' && /^match[(<]/.test(node.getText());
  return isArm && handler !== undefined ? { patterns: node.arguments.slice(0, -1), handler } : undefined;
}

/** Returns whether a node is inside the recipe of a `produce`, or inside a function that takes a `Draft`. */
export function isInRecipe(ts: Compiler, node: Node): boolean {
  const isRecipe = (above: Node): boolean =>
    ts.isFunctionLike(above) &&
    ((ts.isCallExpression(above.parent) && above.parent.expression.getText() === 'produce') ||
      above.parameters.some(({ type }) => type?.getText().startsWith('Draft<')));
  return ts.findAncestor(node, isRecipe) !== undefined;
}

/** Returns the name of a member of a class. A static block is called `static`. */
export function memberName(member: ClassElement): string {
  return member.name?.getText() ?? (/^static\s*\{/.test(member.getText()) ? 'static' : 'constructor');
}
