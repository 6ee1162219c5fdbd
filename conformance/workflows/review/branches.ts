/**
 * Divides a module into branches: the parts that a run may execute or leave out. It finds the
 * branches that an edit has changed, and adds a probe to each, so that a run records them.
 *
 * Tests: test/conformance/workflows/review/branches.test.ts.
 */
import { diffArrays } from 'diff';
import type { Node, SourceFile } from 'typescript';
import type { Compiler } from '../../mutation/index-node.ts';
import type { Read } from './constants.ts';
import { wordsOf } from './words.ts';

/**
 * The kind decides how a probe is added. `loaded` is a statement at the top level, and `body` is
 * the body of an `if` or a loop without braces.
 */
type Kind = 'loaded' | 'function' | 'statement' | 'body' | 'expression' | 'condition';

export interface Branch {
  readonly kind: Kind;
  readonly node: Node;
  readonly line: number;
  /**
   * Its depth, its tokens and the values of its constants, without comments, types and the branches
   * inside it.
   */
  readonly meaning: string;
  /** The constants that it reads. At the top level there are none, as it only passes them on. */
  readonly reads: readonly Read[];
  /** The meaning of the outermost function or field around it, which shows if that has moved. */
  readonly within: string | undefined;
}

/** @param allReads where the module reads constants */
export function branchesIn(
  ts: Compiler,
  path: string,
  text: string,
  allReads: readonly Read[] = [],
): readonly Branch[] {
  const file = ts.createSourceFile(path, text, ts.ScriptTarget.Latest, true);
  const found: Branch[] = [];
  const readsIn = (node: Node): readonly Read[] =>
    allReads.filter(({ position }) => node.pos <= position && position < node.end);
  const withValues = (words: string, reads: readonly Read[]): string =>
    [words, ...reads.map(({ value }) => value)].join(' ');
  const wholeMeaning = (node: Node): string => withValues(wordsOf(ts, node), readsIn(node));

  const visit = (node: Node, depth: number, outer: string | undefined): void => {
    if (isErased(ts, node)) return;
    const kind = kindOf(ts, node);
    const runsLater = kind === 'function' || isFieldValue(ts, node);
    const within = outer ?? (runsLater ? wholeMeaning(declarationOf(ts, node)) : undefined);
    if (kind !== undefined) {
      const reads = within === undefined ? [] : ownReads(ts, node, readsIn(node));
      const meaning = withValues(`${depth} ${ownWords(ts, node)}`, reads);
      found.push({ kind, node, line: lineOf(file, node), meaning, reads, within });
    }
    // A probe would keep the compiler from computing the members of an enum.
    if (!ts.isEnumDeclaration(node))
      node.forEachChild((child) => visit(child, depth + Number(kind !== undefined), within));
  };

  for (const statement of file.statements) visit(statement, 0, undefined);
  return found;
}

function lineOf(file: SourceFile, node: Node): number {
  return file.getLineAndCharacterOfPosition(node.getStart(file)).line + 1;
}

/**
 * The source of a branch whose line may run without it, such as `?? 0`. Undefined if the branch
 * is the whole line.
 */
export function partOfLine(ts: Compiler, { kind, node }: Branch): string | undefined {
  const { parent } = node;
  if (ts.isBinaryExpression(parent) && parent.right === node && isShortCircuit(ts, parent))
    return `${parent.operatorToken.getText()} ${node.getText()}`;

  const { text } = node.getSourceFile();
  const start = node.getStart();
  const beginsLine = text.slice(text.lastIndexOf('\n', start) + 1, start).trim() === '';
  return beginsLine && kind !== 'expression' && kind !== 'condition' ? undefined : node.getText();
}

/** An arrow function has its name in the declaration around it. */
function declarationOf(ts: Compiler, node: Node): Node {
  const { parent } = node;
  return 'initializer' in parent && !ts.isParameter(parent) ? parent : node;
}

/** The branches that only the old version has, and those that only the new one has. */
export function changedBranches(
  before: readonly Branch[],
  after: readonly Branch[],
): { readonly removed: readonly Branch[]; readonly added: readonly Branch[] } {
  const parts = diffArrays([...before], [...after], {
    comparator: (a, b) => a.meaning === b.meaning,
  });
  return {
    removed: parts.flatMap(({ removed, value }) => (removed ? value : [])),
    added: parts.flatMap(({ added, value }) => (added ? value : [])),
  };
}

function kindOf(ts: Compiler, node: Node): Kind | undefined {
  const { parent } = node;
  if (bodyOf(ts, node) !== undefined) return 'function';
  if (ts.isSourceFile(parent)) return 'loaded';
  if (ts.isBlock(node) || ts.isEmptyStatement(node)) return undefined;
  if (ts.isStatement(node)) return statementKind(ts, node);
  if (isTested(ts, node)) return operandsOf(ts, node).length === 0 ? 'condition' : undefined;
  // A comparison at the top level is evaluated only once.
  if (isComparison(ts, node) && ts.findAncestor(node, ts.isFunctionLike)) return 'condition';

  const isOptional =
    (ts.isConditionalExpression(parent) && [parent.whenTrue, parent.whenFalse].some(is(node))) ||
    (ts.isBinaryExpression(parent) && parent.right === node && isShortCircuit(ts, parent)) ||
    (ts.isParameter(parent) && parent.initializer === node);
  return isOptional || isFieldValue(ts, node) ? 'expression' : undefined;
}

/** The initial value of a field is computed only when an object is created. */
function isFieldValue(ts: Compiler, node: Node): boolean {
  const { parent } = node;
  if (!ts.isPropertyDeclaration(parent) || parent.initializer !== node) return false;
  return (ts.getCombinedModifierFlags(parent) & ts.ModifierFlags.Static) === 0;
}

function is(node: Node): (other: Node) => boolean {
  return (other) => other === node;
}

function statementKind(ts: Compiler, node: Node): Kind | undefined {
  const { parent } = node;
  if (ts.isIfStatement(parent) || ts.isIterationStatement(parent, false)) return 'body';
  const isListed = ts.isBlock(parent) || ts.isCaseOrDefaultClause(parent);
  return isListed && !isDirective(ts, node) ? 'statement' : undefined;
}

function isDirective(ts: Compiler, node: Node): boolean {
  return ts.isExpressionStatement(node) && ts.isStringLiteral(node.expression);
}

function bodyOf(ts: Compiler, node: Node): Node | undefined {
  return ts.isFunctionLike(node) && 'body' in node ? node.body : undefined;
}

function isShortCircuit(ts: Compiler, node: Node): boolean {
  return ts.isBinaryExpression(node) && /^(&&|\|\||\?\?)=?$/.test(node.operatorToken.getText());
}

function isComparison(ts: Compiler, node: Node): boolean {
  return ts.isBinaryExpression(node) && /^([<>]=?|[=!]==?)$/.test(node.operatorToken.getText());
}

/** Whether a node is the condition of an `if` or a `?`, or an operand of one. */
function isTested(ts: Compiler, node: Node): boolean {
  const { parent } = node;
  if (ts.isIfStatement(parent)) return parent.expression === node;
  if (ts.isConditionalExpression(parent)) return parent.condition === node;
  return operandsOf(ts, parent).some(is(node)) && isTested(ts, parent);
}

/** The operands of `&&`, `||` or `!`, or the content of parentheses. */
function operandsOf(ts: Compiler, node: Node): readonly Node[] {
  if (ts.isParenthesizedExpression(node)) return [node.expression];
  if (ts.isPrefixUnaryExpression(node) && node.operator === ts.SyntaxKind.ExclamationToken)
    return [node.operand];
  return ts.isBinaryExpression(node) && /^(&&|\|\|)$/.test(node.operatorToken.getText())
    ? [node.left, node.right]
    : [];
}

function ownWords(ts: Compiler, branch: Node): string {
  return wordsOf(ts, branch, (node) => {
    // The commas of an import change when a type is added to it.
    const isComma = node.kind === ts.SyntaxKind.CommaToken && isOfNames(ts, node.parent);
    if (isComma || isErased(ts, node)) return undefined;
    const isSyntax = node.kind === ts.SyntaxKind.SyntaxList;
    if (node !== branch && !isSyntax && kindOf(ts, node) !== undefined) return undefined;
    return node.kind === ts.SyntaxKind.ExclamationToken && ts.isNonNullExpression(node.parent)
      ? undefined
      : node;
  });
}

/** Leaves out the reads of the branches inside a branch. */
function ownReads(ts: Compiler, branch: Node, reads: readonly Read[]): readonly Read[] {
  const isInInner = (node: Node, position: number): boolean =>
    node.forEachChild(
      (child) =>
        child.pos <= position &&
        position < child.end &&
        (kindOf(ts, child) !== undefined || isInInner(child, position)),
    ) === true;
  return reads.filter(({ position }) => !isInInner(branch, position));
}

function isOfNames(ts: Compiler, node: Node): boolean {
  return ts.isNamedImports(node) || ts.isNamedExports(node);
}

/** Whether the compiler emits nothing for a declaration. */
function isErased(ts: Compiler, node: Node): boolean {
  if (ts.isInterfaceDeclaration(node) || ts.isTypeAliasDeclaration(node)) return true;
  if (ts.isHeritageClause(node)) return node.token === ts.SyntaxKind.ImplementsKeyword;
  if (ts.isImportSpecifier(node) || ts.isExportSpecifier(node)) return node.isTypeOnly;
  if (ts.isImportDeclaration(node)) return node.importClause?.isTypeOnly === true;
  if (ts.isExportDeclaration(node)) return node.isTypeOnly;
  if (ts.isFunctionLike(node)) return bodyOf(ts, node) === undefined;
  const modifiers = (ts.canHaveModifiers(node) && ts.getModifiers(node)) || [];
  return modifiers.some(({ kind }) => kind === ts.SyntaxKind.DeclareKeyword);
}

/** A branch, and the expressions that record it. Only a condition uses `ifFalse`. */
interface Probed {
  readonly branch: Branch;
  readonly probe: string;
  readonly ifFalse: string;
}

type Insertion = readonly [position: number, text: string];

/**
 * Adds the probes to a module. Every line keeps its number.
 * @param probed in the order of `branchesIn`
 */
export function withProbes(ts: Compiler, text: string, probed: readonly Probed[]): string {
  const pairs = probed.map((one) => insertionsFor(ts, one, text.length));
  // At one position, the inner branches end first, and then the outer ones begin first.
  const insertions = [...pairs.map(([, end]) => end).reverse(), ...pairs.map(([start]) => start)];
  const sorted = insertions.toSorted(([a], [b]) => a - b);
  const pieces = sorted.map(([at, added], i) => text.slice(sorted[i - 1]?.[0] ?? 0, at) + added);
  return pieces.join('') + text.slice(sorted.at(-1)?.[0] ?? 0);
}

function insertionsFor(
  ts: Compiler,
  { branch: { kind, node }, probe, ifFalse }: Probed,
  length: number,
): readonly [start: Insertion, end: Insertion] {
  const around = (inner: Node, start: string, end: string): readonly [Insertion, Insertion] => [
    [inner.getStart(), start],
    [inner.end, end],
  ];
  const at = (position: number, text: string): readonly [Insertion, Insertion] => [
    [position, text],
    [position, ''],
  ];

  switch (kind) {
    case 'loaded':
      return at(length, `\n;${probe};`);
    case 'statement':
      return at(node.getStart(), `;${probe};`);
    case 'body':
      return around(node, `{ ${probe}; `, ' }');
    case 'expression':
      return around(node, `(${probe}, `, ')');
    case 'condition':
      // A parenthesis at the start of a line could continue the previous statement.
      return around(node, 'globalThis.Boolean((', `) ? (${probe}, true) : (${ifFalse}, false))`);
    case 'function': {
      const body = bodyOf(ts, node) ?? node;
      if (!ts.isBlock(body)) return around(body, `(${probe}, `, ')');
      const directive = body.statements.findLast((one) => isDirective(ts, one));
      return at(directive?.end ?? body.getStart() + 1, `;${probe};`);
    }
  }
}
