/** Generates mutants by making every possible small change to the syntax trees of a protocol. */
import type { Bug, Catalogue } from './catalogue.ts';
import type { Span, TextEdit } from './edit.ts';
import { memberName } from './forms.ts';
import type { Change, Context, Operator } from './operator.ts';
import { inPlaceOperator } from './operator-in-place.ts';
import { indexOperator } from './operator-indexes.ts';
import { oldValueOperator } from './operator-old-values.ts';
import { orderOperator } from './operator-order.ts';
import { quorumOperator } from './operator-quorums.ts';
import { syntaxOperator } from './operator-syntax.ts';
import { type Compiler, type Node, type SourceFile, type Sources, typedProgram } from './sources-node.ts';

/** A generated mutant and its place in the source. */
export interface GeneratedMutant extends Bug, TextEdit {
  /** The name of the top-level declaration that contains the change, or of the member of a class, as in `Lock.acquire`. */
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

/** This file is not mutated, because only properties use history variables and no server has them. */
const HISTORY = 'history.ts';

type Operators = readonly ((context: Context) => Operator)[];

/** The operators for pure functions. */
const OPERATORS: Operators = [syntaxOperator, orderOperator, indexOperator, oldValueOperator, quorumOperator];

/** Generates the mutants of all files of a protocol, in source order. */
export function generate(ts: Compiler, sources: Sources, catalogue: Catalogue): readonly GeneratedMutant[] {
  const folder = catalogue.entry.slice(0, catalogue.entry.lastIndexOf('/') + 1);
  const paths = [...sources.texts.keys()].filter((path) => path.startsWith(folder) && path !== `${folder}${HISTORY}`);
  return mutantsOfFiles(ts, sources, paths, OPERATORS);
}

/** Generates the mutants of a file that imports nothing. @param isPure false adds the mutants for code that changes objects in place */
export function mutantsOf(ts: Compiler, path: string, text: string, isPure: boolean = true): readonly GeneratedMutant[] {
  const operators = isPure ? OPERATORS : [...OPERATORS, inPlaceOperator];
  return mutantsOfFiles(ts, { root: '/', texts: new Map([[path, text]]) }, [path], operators);
}

function mutantsOfFiles(
  ts: Compiler,
  sources: Pick<Sources, 'root' | 'texts'>,
  paths: readonly string[],
  operators: Operators,
): readonly GeneratedMutant[] {
  const { checker, fileAt } = typedProgram(ts, sources);
  return paths.flatMap((path) => mutantsOfFile({ ts, checker }, path, fileAt(path), operators));
}

function mutantsOfFile(context: Context, path: string, file: SourceFile, creators: Operators): readonly GeneratedMutant[] {
  const { ts } = context;
  const operators = creators.map((create) => create(context));
  const mutants: GeneratedMutant[] = [];
  const seen = new Map<string, number>();
  const visit = (node: Node, within: string): void => {
    for (const change of operators.flatMap((operator) => operator(node))) mutants.push(mutantOf(path, file, within, change, seen));
    ts.forEachChild(node, (child) => visit(child, ts.isClassElement(child) ? `${within}.${memberName(child)}` : within));
  };
  for (const statement of file.statements) {
    if (ts.isFunctionDeclaration(statement) || ts.isClassDeclaration(statement)) visit(statement, statement.name?.text ?? 'default');
    if (ts.isExportAssignment(statement)) visit(statement, 'default');
    if (ts.isVariableStatement(statement))
      for (const declared of statement.declarationList.declarations) visit(declared, declared.name.getText(file));
  }
  return mutants;
}

/** `seen` counts identical changes in one function, so that each gets its own id. */
function mutantOf(path: string, file: SourceFile, within: string, change: Change, seen: Map<string, number>): GeneratedMutant {
  const { kind, start, end, replace, site } = change;
  const find = file.text.slice(start, end);
  const [from, to] = [Math.min(start, site.getStart(file)), Math.max(end, site.end)];
  // The title shows the whole site, because an operator means nothing without its operands. A field or a statement is shown alone.
  const isField = kind === 'keep-field' || kind === 'same-field';
  const around = isField || kind === 'swap-writes' ? { start, end } : { start: from, end: to };
  const before = oneLine(file.text.slice(around.start, around.end));
  const after = oneLine(`${file.text.slice(around.start, start)}${replace}${file.text.slice(end, around.end)}`);
  const what = [path, within, kind, before, after].join('\n');
  const nth = seen.get(what) ?? 0;
  seen.set(what, nth + 1);
  const shown = isField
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
    site: { start: site.getStart(file), end: site.end, isBlock: kind === 'swap-writes' },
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
