/** A mutation operator returns the changes that it can make to one node of a syntax tree. */

import type { Block, Expression, Node, ObjectLiteralExpression, TypeChecker } from 'typescript';
import { counterOf } from './forms.ts';
import type { Compiler } from './sources.ts';

export interface Context {
  readonly ts: Compiler;
  readonly checker: TypeChecker;
}

/** One mutation of a piece of code. */
export interface Change {
  /** The kind of change. It becomes part of the mutant's id. */
  readonly kind: string;
  readonly start: number;
  readonly end: number;
  readonly replace: string;
  /** The code that is evaluated whenever the change can have an effect. */
  readonly site: Expression | Block;
}

/** Returns the mutations of a node. Most nodes have none. */
export type Operator = (node: Node) => readonly Change[];

export function replaced(kind: string, before: Node, replace: string, site: Expression): Change {
  return { kind, start: before.getStart(), end: before.end, replace, site };
}

/**
 * Replaces an expression. The site includes the call or operator that uses the value, so that the
 * mutant's title can be understood.
 */
export function replacedValue(
  ts: Compiler,
  kind: string,
  before: Expression,
  replace: string,
): Change {
  let site = before;
  while (ts.isPropertyAccessExpression(site.parent) || ts.isElementAccessExpression(site.parent))
    site = site.parent;
  // A site cannot be the target of an assignment, so it includes the whole of `a[i]++` and
  // `[a[i], b] = ...`.
  const isPattern = (node: Node): boolean =>
    ts.isArrayLiteralExpression(node) &&
    ts.isBinaryExpression(node.parent) &&
    node.parent.left === node;
  if (isPattern(site.parent) && ts.isExpression(site.parent)) site = site.parent;
  const { parent } = site;
  const isCounter = ts.isExpression(parent) && counterOf(ts, parent) !== undefined;
  const isUser =
    ts.isCallExpression(parent) ||
    ts.isBinaryExpression(parent) ||
    ts.isDeleteExpression(parent) ||
    isCounter;
  return replaced(kind, before, replace, isUser ? parent : site);
}

/** Exchanges two nodes. `first` must come before `second`. */
export function swapped(kind: string, first: Node, second: Node, site: Change['site']): Change {
  const between = first.getSourceFile().text.slice(first.end, second.getStart());
  return {
    kind,
    start: first.getStart(),
    end: second.end,
    replace: `${second.getText()}${between}${first.getText()}`,
    site,
  };
}

/** Deletes a field of an object literal, and the comma after it. */
export function withoutField(kind: string, node: ObjectLiteralExpression, index: number): Change {
  const [field = node, next] = node.properties.slice(index);
  return {
    kind,
    start: field.getStart(),
    end: next === undefined ? node.properties.end : next.getStart(),
    replace: '',
    site: node,
  };
}

/** Returns a node and all nodes below it. */
export function descendants(node: Node): readonly Node[] {
  const found = [node];
  for (const above of found) above.forEachChild((child) => void found.push(child));
  return found;
}
