/** Questions about the syntax tree of a module. */
import type { Node } from 'typescript';
import type { Compiler } from './compiler.ts';

export function someNode(node: Node, test: (node: Node) => boolean): boolean {
  return test(node) || node.forEachChild((child) => someNode(child, test)) === true;
}

export function isImportMeta(ts: Compiler, node: Node): boolean {
  return ts.isMetaProperty(node) && node.keywordToken === ts.SyntaxKind.ImportKeyword;
}

export function hasTopLevelAwait(ts: Compiler, node: Node): boolean {
  if (ts.isFunctionLike(node)) return node.name !== undefined && hasTopLevelAwait(ts, node.name);
  const { AwaitUsing } = ts.NodeFlags;
  return (
    ts.isAwaitExpression(node) ||
    (ts.isForOfStatement(node) && node.awaitModifier !== undefined) ||
    (ts.isVariableDeclarationList(node) && (node.flags & AwaitUsing) === AwaitUsing) ||
    node.forEachChild((child) => hasTopLevelAwait(ts, child)) === true
  );
}
