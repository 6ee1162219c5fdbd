/** Generates mutants by making every possible small change to the syntax trees of a project. */

import type { Node, SourceFile } from 'typescript';
import type { Span, TextEdit } from '../edit.ts';
import type { Bug } from '../fault-list.ts';
import { changeHash } from '../verdict.ts';
import { isAssigned, memberName, wholeChain } from './forms.ts';
import { mappingsIn } from './mapping.ts';
import type { Change, Context } from './operator.ts';
import { inPlaceOperator } from './operator-in-place.ts';
import { indexOperator } from './operator-indexes.ts';
import { oldValueOperator } from './operator-old-values.ts';
import { orderOperator } from './operator-order.ts';
import { quorumOperator } from './operator-quorums.ts';
import { syntaxOperator } from './operator-syntax.ts';
import { type Compiler, type Sources, typedProgram } from './sources.ts';

/** A generated mutant and its place in the source. */
export interface GeneratedMutant extends Bug, TextEdit {
  /**
   * The name of the top-level declaration that contains the change, or of the member of a class, as
   * in `Lock.acquire`.
   */
  readonly within: string;
  readonly line: number;
  readonly lastLine: number;
  readonly before: string;
  readonly after: string;
  /** Explains a known survivor, as in `MutantReport`. */
  readonly reason?: string;
  /** The expression or block that is evaluated whenever the change can have an effect. */
  readonly site: Span & { readonly isBlock: boolean };
}

/** The name under which a user excludes the function of a mutant. */
export function functionOf({ file, within }: GeneratedMutant): string {
  return `${file}:${within}`;
}

/** The operators for pure functions. */
const OPERATORS = [syntaxOperator, orderOperator, indexOperator, oldValueOperator, quorumOperator];

/** The code to mutate. */
export interface Scope {
  isMutated(file: string): boolean;
  /**
   * Whether the code is known to be pure functions of immutable data. All other code gets further
   * mutants, such as dropped calls, and may contain a binding.
   */
  readonly isPure: boolean;
}

/** Generates the mutants of all files in scope, in source order. */
export function generate(
  ts: Compiler,
  sources: Pick<Sources, 'root' | 'texts'>,
  { isMutated, isPure }: Scope,
): readonly GeneratedMutant[] {
  const all = [...sources.texts.keys()];
  const mutated = all.filter(isMutated);
  // In other code, any file may declare global types.
  const { checker, fileAt } = typedProgram(ts, sources, isPure ? mutated : all);
  return mutated.flatMap((path) => mutantsOfFile({ ts, checker }, path, fileAt(path), isPure));
}

function mutantsOfFile(
  context: Context,
  path: string,
  file: SourceFile,
  isPure: boolean,
): readonly GeneratedMutant[] {
  const { ts } = context;
  const operators = (isPure ? OPERATORS : [...OPERATORS, inPlaceOperator]).map((create) =>
    create(context),
  );
  const mappings = isPure ? new Set<Node>() : mappingsIn(ts, file);
  const mutants: GeneratedMutant[] = [];
  const seen = new Map<string, number>();
  const memberOf = (node: Node): string | undefined => {
    if (ts.isClassElement(node)) return memberName(node);
    // The ids of the listed mutants of pure code do not name the fields of objects.
    return !isPure && ts.isPropertyAssignment(node) && ts.isFunctionLike(node.initializer)
      ? node.name.getText()
      : undefined;
  };
  const visit = (node: Node, above: string): void => {
    if (mappings.has(node) || (ts.isTypeNode(node) && !ts.isExpression(node))) return;
    const member = memberOf(node);
    const within = member === undefined ? above : `${above}.${member}`;
    const changes = operators
      .flatMap((operator) => operator(node))
      .filter(({ site }) => !isAssigned(ts, site));
    for (const change of changes) mutants.push(mutantOf(ts, path, within, change, seen));
    ts.forEachChild(node, (child) => visit(child, within));
  };
  /**
   * Visits the declarations, and the functions in other statements, such as
   * `exports.add = function () {}`.
   */
  const visitTop = (node: Node, name: string): void => {
    if (mappings.has(node)) return;
    if (ts.isFunctionLike(node) || ts.isClassLike(node)) visit(node, node.name?.getText() ?? name);
    else if (ts.isExportAssignment(node)) visit(node, 'default');
    else if (ts.isVariableDeclaration(node)) visit(node, node.name.getText());
    else if (ts.isBinaryExpression(node) && ts.isPropertyAccessExpression(node.left))
      visitTop(node.right, node.left.name.text);
    else
      ts.forEachChild(node, (child) =>
        visitTop(child, ts.isPropertyAssignment(node) ? node.name.getText() : name),
      );
  };
  visitTop(file, 'default');
  return mutants;
}

/** Describes a change. `seen` is the file's record for `changeHash`. */
function mutantOf(
  ts: Compiler,
  path: string,
  within: string,
  change: Change,
  seen: Map<string, number>,
): GeneratedMutant {
  const { kind, start, end, replace, site } = change;
  const file = site.getSourceFile();
  const find = file.text.slice(start, end);
  // The title shows the whole site, because an operator means nothing without its operands. A field
  // or a statement is shown alone.
  const isField = kind === 'keep-field' || kind === 'same-field';
  const whole = { start: Math.min(start, site.getStart(file)), end: Math.max(end, site.end) };
  const around = isField || kind === 'swap-writes' ? { start, end } : whole;
  const before = oneLine(file.text.slice(around.start, around.end));
  const after = oneLine(
    `${file.text.slice(around.start, start)}${replace}${file.text.slice(end, around.end)}`,
  );
  const shown = isField
    ? `${before.replace(/,$/, '')} stays unchanged`
    : `${before} becomes ${after === ';' || kind === 'no-write' ? 'nothing' : after}`;
  const lineAt = (place: number): number => file.getLineAndCharacterOfPosition(place).line + 1;
  const startsStatement = ts.findAncestor(site, ts.isExpressionStatement)?.getStart() === start;
  return {
    id: `${within.replace(/[\s,]/g, '')}-${kind}-${changeHash(seen, [path, within, kind, before, after])}`,
    title: `${within}: ${shown}`,
    why: 'A generated mutant.',
    breaks: '',
    file: path,
    find,
    // Without semicolons, a statement that starts with a bracket would continue the previous line.
    replace: /^[([]/.test(replace) && startsStatement ? `0, ${replace}` : replace,
    at: start,
    within,
    line: lineAt(start),
    lastLine: lineAt(end),
    before,
    after,
    site: {
      start: site.getStart(file),
      end: wholeChain(ts, site).end,
      isBlock: kind === 'swap-writes',
    },
  };
}

function oneLine(text: string): string {
  return text.replace(/\s+/g, ' ').trim();
}
