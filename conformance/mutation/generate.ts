/** Mutants that nobody has thought of: every small change that can be made to the code of a protocol, from its syntax trees. */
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

/** A mutant with what it was made from. */
export interface GeneratedMutant extends Bug, TextEdit {
  /** The outermost declaration that it is in. */
  readonly within: string;
  readonly line: number;
  readonly lastLine: number;
  readonly before: string;
  readonly after: string;
  /** Why it survives, if that is known: see `MutantReport`. */
  readonly reason?: string;
  /** Where the expression stands that is evaluated whenever the change can matter. */
  readonly site: Span;
}

/** History variables are the specification's: properties speak of them, and no server has them. */
const HISTORY = 'history.ts';

/** The mutants of all files of the protocol, in the order of the code. */
export function generate(ts: Compiler, sources: Sources, catalogue: Catalogue): readonly GeneratedMutant[] {
  const folder = catalogue.entry.slice(0, catalogue.entry.lastIndexOf('/') + 1);
  const files = [...sources.texts].filter(([path]) => path.startsWith(folder) && path !== `${folder}${HISTORY}`);
  return files.flatMap(([path, text]) => mutantsOf(ts, path, text));
}

/** The mutants of one file. */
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

/** `seen`: how often the same change was made in the same function before. */
function mutantOf(file: SourceFile, within: string, change: Change, seen: Map<string, number>): GeneratedMutant {
  const { kind, start, end, replace, site } = change;
  const path = file.fileName;
  const find = file.text.slice(start, end);
  const [from, to] = [Math.min(start, site.getStart(file)), Math.max(end, site.end)];
  // What changes is shown with what it stands in, unless that is long: a comparison says nothing without its sides.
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
    why: 'A small slip.',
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

/** Five letters or digits that say which text it is (FNV-1a). */
export function fingerprint(text: string): string {
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i += 1) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return (hash >>> 0).toString(36).padStart(7, '0').slice(-5);
}

// The small changes that can be made at one node of a syntax tree.

/** One way to get a piece of code wrong. */
interface Change {
  /** The kind of change, in a word that can be a part of a name. */
  readonly kind: string;
  readonly start: number;
  readonly end: number;
  readonly replace: string;
  /** The expression that is evaluated whenever the change can matter. */
  readonly site: Expression;
}

/** Makes the changes of a node, which are none for most. */
type Operator = (node: Node) => readonly Change[];

/** The comparison that differs where both sides are equal, or everywhere. */
const NEIGHBOURS: Readonly<Record<string, string>> = { '<': '<=', '<=': '<', '>': '>=', '>=': '>', '===': '!==', '!==': '===' };
/** Names that terms, ballots, indexes and the like have in the code of protocols. */
const NUMBERS = /(term|bal|ballot|index|slot|commit|round|position|length)$/i;
const QUANTIFIERS: Readonly<Record<string, string>> = { some: 'every', every: 'some' };

/** All changes that can be made at a node of the file. */
function operatorsOf(ts: Compiler, file: SourceFile): Operator {
  const textOf = (node: Node): string => node.getText(file);
  const startOf = (node: Node): number => node.getStart(file);
  /** `before`, with another text in its place. */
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
      // The first operand of a longer chain is dropped at the innermost node, with the second one beside it.
      const isLonger = ts.isBinaryExpression(left) && textOf(left.operatorToken) === operator;
      return isLonger ? [withoutRight] : [replaced('no-operand', node, `(${textOf(right)})`, node), withoutRight];
    }
    if (!['+', '-'].includes(operator) || !ts.isNumericLiteral(right) || right.text !== '1') return [];
    return [replaced('without-one', node, `(${textOf(left)})`, node), replaced('one-more', right, '2', node)];
  };

  /** A value that seems to be a number, by its name. */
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
    const compound = patterns.filter(ts.isObjectLiteralExpression).filter(({ properties }) => properties.length > 1);
    return [...disabled, ...compound.flatMap((pattern) => pattern.properties.map((_, i) => withoutField('no-operand', pattern, i)))];
  };

  /** The fields that a next state has in the place of the old ones. */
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

/** `if (...) return undefined;`, without it and the other way around. */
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
  // The neighbour of an equality is its negation.
  const isEquality = ts.isBinaryExpression(condition) && ['===', '!=='].includes(textOf(condition.operatorToken));
  return isEquality ? [deleted] : [deleted, replaced('negated', condition, `!(${textOf(condition)})`, condition)];
}

// Mutant schemata: one copy of a protocol that can be each of its mutants, by a switch. It notes where it comes, so that a mutant is
// tried only where it can matter.

/** The name of the global variable with the switch, which is there before the copy is loaded. */
export const SWITCH = 'lockstepMutants';

/** The copy, and for each mutant the number of its site: several may be made at one. */
interface Schemata {
  readonly copy: TextEdit & { readonly also: readonly TextEdit[] };
  readonly sites: readonly number[];
  /** Mutants of what is done with a memory, which the copy does not have. */
  readonly ofMemory: readonly number[];
}

interface Site extends Span {
  readonly number: number;
  /** The mutants that are made here, with what stands there in their place. */
  readonly variants: { readonly mutant: number; readonly text: string }[];
}

/** All mutants, which are known by their numbers in the list. */
export function schemataOf(ts: Compiler, sources: Pick<Sources, 'texts'>, mutants: readonly GeneratedMutant[]): Schemata {
  const found = new Map<string, { readonly file: string; readonly site: Site }>();
  const sites = mutants.map((mutant, n) => {
    const { start, end } = mutant.site;
    const key = `${mutant.file} ${start} ${end}`;
    const known = found.get(key) ?? { file: mutant.file, site: { start, end, number: found.size, variants: [] } };
    found.set(key, known);
    known.site.variants.push({ mutant: n, text: variantOf(sources.texts.get(mutant.file) ?? '', mutant) });
    return known.site.number;
  });
  // What others remember for the protocol is as old as what it remembers itself.
  const remembering = [...sources.texts].filter(([, text]) => text.includes('new WeakMap')).map(([file]) => file);
  const files = [...new Set([...mutants.map((m) => m.file), ...remembering])];
  const [first, ...also] = files.map((file): TextEdit => {
    const find = sources.texts.get(file) ?? '';
    const here = [...found.values()].filter((s) => s.file === file).map((s) => s.site);
    return { file, find, at: 0, replace: `const ${SWITCH} = globalThis.${SWITCH};\n${NO_MEMORY}\n${written(ts, file, find, here)}` };
  });
  if (mutants.length === 0 || first === undefined) throw new Error('without mutants there are no schemata');
  const ofMemory = mutants.flatMap((mutant, n) => (asksMemory(sources.texts.get(mutant.file) ?? '', mutant.site) ? [n] : []));
  return { copy: { ...first, also }, sites, ofMemory };
}

/** What a module remembers of the original would be taken for what a mutant does. */
const NO_MEMORY = 'const WeakMap = class { has() { return false; } get() { return undefined; } set() { return this; } };';

/** Does the code at a site read or write one of the memories of its module? */
function asksMemory(text: string, { start, end }: Span): boolean {
  const here = text.slice(start, end);
  return [...text.matchAll(/(\w+) = new WeakMap/g)].some(([, name]) => new RegExp(`\\b${name}\\.`).test(here));
}

/** What stands at the site of a mutant. */
function variantOf(text: string, { at, find, replace, site }: GeneratedMutant): string {
  // A guard that is deleted is one whose condition never holds.
  if (at < site.start || at + find.length > site.end) return 'false';
  return `${text.slice(site.start, at)}${replace}${text.slice(at + find.length, site.end)}`;
}

/** The text of a file with a choice at each site. Sites stand in each other, or apart. */
function written(ts: Compiler, file: string, text: string, unsorted: readonly Site[]): string {
  const sites = [...unsorted].sort((a, b) => a.start - b.start || b.end - a.end);
  const turns = turnsOf(ts, file, text);
  let next = 0;
  let turn = 0;
  const plain = (from: number, to: number): string => {
    let [out, at] = ['', from];
    for (let place = turns[turn]; place !== undefined && place.at <= to; place = turns[turn]) {
      out += `${text.slice(at, place.at)}${SWITCH}.turn()${place.then} `;
      at = place.at;
      turn += 1;
    }
    return `${out}${text.slice(at, to)}`;
  };
  const write = (from: number, to: number): string => {
    let [out, at] = ['', from];
    for (let site = sites[next]; site !== undefined && site.start < to; site = sites[next]) {
      next += 1;
      out += plain(at, site.start);
      const choices = site.variants.map((v) => `${SWITCH}.on === ${v.mutant} ? (${v.text}) : `).join('');
      out += `(${SWITCH}.reached[${site.number}] = ${SWITCH}.call, ${choices}(${write(site.start, site.end)}))`;
      at = site.end;
    }
    return `${out}${plain(at, to)}`;
  };
  return write(0, text.length);
}

interface Turn {
  readonly at: number;
  /** What separates it from what stands there. */
  readonly then: ',' | ';';
}

/** Where the conditions of loops begin, and the bodies of functions that call themselves: a mutant may never come to the end of one. */
function turnsOf(ts: Compiler, file: string, text: string): readonly Turn[] {
  const source = ts.createSourceFile(file, text, ts.ScriptTarget.ES2023, true);
  const found: Turn[] = [];
  const visit = (node: Node): void => {
    const condition = ts.isForStatement(node)
      ? node.condition
      : ts.isWhileStatement(node) || ts.isDoStatement(node)
        ? node.expression
        : undefined;
    if (condition !== undefined) found.push({ at: condition.getStart(source), then: ',' });
    if (ts.isFunctionDeclaration(node) && node.body !== undefined && node.name !== undefined) {
      const callsItself = new RegExp(`\\b${node.name.text}\\(`).test(node.body.getText(source));
      if (callsItself) found.push({ at: node.body.getStart(source) + 1, then: ';' });
    }
    ts.forEachChild(node, visit);
  };
  visit(source);
  return found.sort((a, b) => a.at - b.at);
}
