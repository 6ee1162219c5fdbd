/** Generates mutants by making every possible small change to the syntax trees of a protocol. */
import type { Bug, Catalogue } from './catalogue.ts';
import type { Span, TextEdit } from './edit.ts';
import { type Arm, armOf, isInRecipe } from './forms.ts';
import type {
  BinaryExpression,
  CallExpression,
  Compiler,
  Expression,
  Node,
  ObjectLiteralExpression,
  SourceFile,
  Sources,
} from './sources-node.ts';

/** A generated mutant and its place in the source. */
export interface GeneratedMutant extends Bug, TextEdit {
  /** The name of the top-level declaration that contains the change. */
  readonly within: string;
  readonly line: number;
  readonly lastLine: number;
  readonly before: string;
  readonly after: string;
  /** Explains a known survivor, as in `MutantReport`. */
  readonly reason?: string;
  /** The expression that is evaluated whenever the change can have an effect. */
  readonly site: Span;
}

/** This file is not mutated, because only properties use history variables and no server has them. */
const HISTORY = 'history.ts';

/** Generates the mutants of all files of a protocol, in source order. */
export function generate(ts: Compiler, sources: Sources, catalogue: Catalogue): readonly GeneratedMutant[] {
  const folder = catalogue.entry.slice(0, catalogue.entry.lastIndexOf('/') + 1);
  const files = [...sources.texts].filter(([path]) => path.startsWith(folder) && path !== `${folder}${HISTORY}`);
  return files.flatMap(([path, text]) => mutantsOf(ts, path, text));
}

/** Generates the mutants of one file. */
export function mutantsOf(ts: Compiler, path: string, text: string): readonly GeneratedMutant[] {
  const file = ts.createSourceFile(path, text, ts.ScriptTarget.ES2023, true);
  const operators = operatorsOf(ts, file);
  const mutants: GeneratedMutant[] = [];
  const seen = new Map<string, number>();
  const visit = (node: Node, within: string): void => {
    for (const change of operators(node)) mutants.push(mutantOf(file, within, change, seen));
    ts.forEachChild(node, (child) => visit(child, within));
  };
  for (const statement of file.statements) {
    if (ts.isFunctionDeclaration(statement)) visit(statement, statement.name?.text ?? 'default');
    if (ts.isVariableStatement(statement))
      for (const declared of statement.declarationList.declarations) visit(declared, declared.name.getText(file));
  }
  return mutants;
}

/** `seen` counts identical changes in one function, so that each gets its own id. */
function mutantOf(file: SourceFile, within: string, change: Change, seen: Map<string, number>): GeneratedMutant {
  const { kind, start, end, replace, site } = change;
  const path = file.fileName;
  const find = file.text.slice(start, end);
  const [from, to] = [Math.min(start, site.getStart(file)), Math.max(end, site.end)];
  // The title shows the whole site, because an operator means nothing without its operands. A dropped field is shown alone.
  const around = kind === 'keep-field' ? { start, end } : { start: from, end: to };
  const before = oneLine(file.text.slice(around.start, around.end));
  const after = oneLine(`${file.text.slice(around.start, start)}${replace}${file.text.slice(end, around.end)}`);
  const what = [path, within, kind, before, after].join('\n');
  const nth = seen.get(what) ?? 0;
  seen.set(what, nth + 1);
  const shown =
    kind === 'keep-field'
      ? `${before.replace(/,$/, '')} stays unchanged`
      : `${before} becomes ${after === ';' || kind === 'no-write' ? 'nothing' : after}`;
  const lineAt = (place: number): number => file.getLineAndCharacterOfPosition(place).line + 1;
  return {
    id: `${within}-${kind}-${fingerprint(`${what}\n${nth}`)}`,
    title: `${within}: ${shown}`,
    why: 'A generated mutant.',
    breaks: '',
    file: path,
    find,
    replace,
    at: start,
    within,
    line: lineAt(start),
    lastLine: lineAt(end),
    before,
    after,
    site: { start: site.getStart(file), end: site.end },
  };
}

function oneLine(text: string): string {
  return text.replace(/\s+/g, ' ').trim();
}

/** Hashes a string to five letters or digits with FNV-1a. */
export function fingerprint(text: string): string {
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i += 1) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return (hash >>> 0).toString(36).padStart(7, '0').slice(-5);
}

/** One mutation of a piece of code. */
interface Change {
  /** The kind of change. It becomes part of the mutant's id. */
  readonly kind: string;
  readonly start: number;
  readonly end: number;
  readonly replace: string;
  /** The expression that is evaluated whenever the change can have an effect. */
  readonly site: Expression;
}

/** Returns the mutations of a node. Most nodes have none. */
type Operator = (node: Node) => readonly Change[];

/** Maps an ordering to the one that differs for equal operands, and an equality to its negation. */
const NEIGHBOURS: Readonly<Record<string, string>> = { '<': '<=', '<=': '<', '>': '>=', '>=': '>', '===': '!==', '!==': '===' };
/** Matches the usual names of terms, ballots, indexes and similar numbers. */
const NUMBERS = /(term|bal|ballot|index|slot|commit|round|position|length)$/i;
const QUANTIFIERS: Readonly<Record<string, string>> = { some: 'every', every: 'some' };

/** Creates the mutation operator for the nodes of a file. */
function operatorsOf(ts: Compiler, file: SourceFile): Operator {
  const textOf = (node: Node): string => node.getText(file);
  const startOf = (node: Node): number => node.getStart(file);
  const replaced = (kind: string, before: Node, replace: string, site: Expression): Change => {
    return { kind, start: startOf(before), end: before.end, replace, site };
  };

  const binary = (node: BinaryExpression): readonly Change[] => {
    const { left, right, operatorToken } = node;
    const operator = textOf(operatorToken);
    const neighbour = NEIGHBOURS[operator];
    if (neighbour !== undefined) return [replaced('compare', operatorToken, neighbour, node)];
    if (operator === '&&' || operator === '||') {
      const withoutRight = replaced('no-operand', node, `(${textOf(left)})`, node);
      // In a longer chain, the innermost node drops the first operand, so the outer nodes only drop their right operand.
      const isLonger = ts.isBinaryExpression(left) && textOf(left.operatorToken) === operator;
      return isLonger ? [withoutRight] : [replaced('no-operand', node, `(${textOf(right)})`, node), withoutRight];
    }
    if (!['+', '-'].includes(operator) || !ts.isNumericLiteral(right) || right.text !== '1') return [];
    return [replaced('without-one', node, `(${textOf(left)})`, node), replaced('one-more', right, '2', node)];
  };

  /** Adds one to a value whose name suggests a number. */
  const plusOne = (value: Expression, site: Expression): readonly Change[] => {
    const isNamed = ts.isIdentifier(value) || ts.isPropertyAccessExpression(value);
    return isNamed && NUMBERS.test(textOf(value)) ? [replaced('one-added', value, `${textOf(value)} + 1`, site)] : [];
  };

  /** Deletes a field of an object literal, and the comma after it. */
  const withoutField = (kind: string, node: ObjectLiteralExpression, index: number): Change => {
    const [field = node, next] = node.properties.slice(index);
    return { kind, start: startOf(field), end: next === undefined ? node.properties.end : startOf(next), replace: '', site: node };
  };

  /** Drops a statement that writes to a draft, or makes its value or key too large by one. */
  const write = (node: Expression): readonly Change[] => {
    const dropped = replaced('no-write', node, 'undefined', node);
    if (!ts.isBinaryExpression(node)) return [dropped];
    const { left, right, operatorToken } = node;
    const isCounter = ['+=', '-='].includes(textOf(operatorToken)) && textOf(right) === '1';
    const keys = ts.isElementAccessExpression(left) ? plusOne(left.argumentExpression, node) : [];
    return [dropped, ...(isCounter ? [replaced('one-more', right, '2', node)] : plusOne(right, node)), ...keys];
  };

  /** Disables an arm that dispatches to a function, or drops one condition of a pattern that has several. */
  const arm = ({ patterns, handler }: Arm): readonly Change[] => {
    const body = ts.isArrowFunction(handler) ? handler.body : undefined;
    const disabled = body !== undefined && ts.isCallExpression(body) ? [replaced('no-arm', body, 'undefined', body)] : [];
    const conditions = patterns.filter(ts.isObjectLiteralExpression).flatMap((pattern) =>
      // The `type` only selects the arm, like the label of a `case`.
      pattern.properties.flatMap(({ name }, i, all) =>
        all.length > 1 && name?.getText() !== 'type' ? [withoutField('no-operand', pattern, i)] : [],
      ),
    );
    return [...disabled, ...conditions];
  };

  /** Drops each field that a spread or an `update` overrides, or adds one to its value. */
  const fields = (node: ObjectLiteralExpression): readonly Change[] => {
    const { parent } = node;
    const isUpdate = ts.isCallExpression(parent) && textOf(parent.expression) === 'update' && parent.arguments[1] === node;
    const spread = isUpdate ? -1 : node.properties.findIndex(ts.isSpreadAssignment);
    if (spread < 0 && !isUpdate) return [];
    return node.properties.flatMap((field, i) => {
      if (i <= spread) return [];
      const kept = withoutField('keep-field', node, i);
      return ts.isPropertyAssignment(field) ? [kept, ...plusOne(field.initializer, field.initializer)] : [kept];
    });
  };

  const call = (node: CallExpression): readonly Change[] => {
    const called = node.expression;
    const numbers = node.arguments.flatMap((argument) => plusOne(argument, node));
    const other = ts.isPropertyAccessExpression(called) ? QUANTIFIERS[called.name.text] : undefined;
    return other === undefined || !ts.isPropertyAccessExpression(called)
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
    return guardChanges(ts, node, textOf, replaced);
  };
}

/** Deletes or negates a guard of the form `if (...) return undefined;`. */
function guardChanges(
  ts: Compiler,
  node: Node,
  textOf: (node: Node) => string,
  replaced: (kind: string, before: Node, replace: string, site: Expression) => Change,
): readonly Change[] {
  if (!ts.isIfStatement(node) || node.elseStatement !== undefined || !ts.isReturnStatement(node.thenStatement)) return [];
  const { expression } = node.thenStatement;
  if (expression !== undefined && textOf(expression) !== 'undefined') return [];
  const condition = node.expression;
  const deleted = replaced('no-guard', node, ';', condition);
  // The `compare` mutation already negates an equality.
  const isEquality = ts.isBinaryExpression(condition) && ['===', '!=='].includes(textOf(condition.operatorToken));
  return isEquality ? [deleted] : [deleted, replaced('negated', condition, `!(${textOf(condition)})`, condition)];
}
