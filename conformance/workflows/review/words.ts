/**
 * Reduces code to the tokens that affect its behaviour. A review of Lockstep's own protocols skips
 * code whose tokens are the same, so a token is dropped only by its role, never by its spelling.
 */
import type { Node } from 'typescript';
import type { Compiler } from '../../mutation/index-node.ts';

/** @param substitute may return another node to read in place of a node, or undefined for none */
export function wordsOf(
  ts: Compiler,
  node: Node,
  substitute: (node: Node) => Node | undefined = (same) => same,
): string {
  const file = node.getSourceFile();
  const words: string[] = [];

  // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: one case for each kind of node
  const visit = (at: Node): void => {
    const other = substitute(at);
    if (other !== at) return other && visit(other);
    if (isType(ts, at) || ts.isJSDoc(at)) return;
    if (ts.isAsExpression(at) || ts.isSatisfiesExpression(at)) return visit(at.expression);
    if (ts.isStringLiteral(at)) return void words.push(JSON.stringify(at.text));
    // A modifier turns a constructor's parameter into a field.
    if (ts.isModifier(at) && ts.isParameter(at.parent)) return void words.push('field');
    // The hole in `[a, , ]` counts, although its comma is a trailing one.
    if (ts.isOmittedExpression(at)) return void words.push(',');
    if (ts.isToken(at)) return void (hasEffect(ts, at) && words.push(at.getText(file)));

    const children = at.getChildren(file);
    const [first] = children;
    if (at.kind === ts.SyntaxKind.SyntaxList && first !== undefined && isType(ts, first)) return;

    // Only a trailing comma means nothing: `f(a, -b)` differs from `f(a - b)`.
    const hasTrailingComma = children.at(-1)?.kind === ts.SyntaxKind.CommaToken;
    (hasTrailingComma ? children.slice(0, -1) : children).forEach(visit);
    // A line break can end a statement too, as it does after `return`.
    if (ts.isStatement(at) || ts.isPropertyDeclaration(at)) words.push(';');
  };

  visit(node);
  return words.join(' ');
}

/** `isTypeNode` also accepts the values `null` and `void x`, and a base class. */
function isType(ts: Compiler, node: Node): boolean {
  if (!ts.isTypeNode(node)) return ts.isTypeParameterDeclaration(node);
  return !(
    node.kind === ts.SyntaxKind.NullKeyword ||
    ts.isVoidExpression(node.parent) ||
    ts.isExpressionWithTypeArguments(node)
  );
}

/** False for a token that matters only to readers, the type checker or the formatter. */
function hasEffect(ts: Compiler, { kind, parent }: Node): boolean {
  const { SyntaxKind } = ts;
  switch (kind) {
    case SyntaxKind.ExportKeyword:
    case SyntaxKind.ReadonlyKeyword:
    case SyntaxKind.PublicKeyword:
    case SyntaxKind.PrivateKeyword:
    case SyntaxKind.ProtectedKeyword:
      return false;
    case SyntaxKind.LessThanToken:
    case SyntaxKind.GreaterThanToken:
      return ts.isBinaryExpression(parent);
    case SyntaxKind.QuestionToken:
      return ts.isConditionalExpression(parent);
    case SyntaxKind.ColonToken:
      return !('type' in parent && parent.type !== undefined);
    case SyntaxKind.SemicolonToken:
      return ts.isForStatement(parent);
    default:
      return true;
  }
}
