/**
 * Rewrites a JavaScript module as the body of a function, so that the loader supplies its imports.
 *
 *     import { n } from './a.js';           const n = __lockstep.cell(0);
 *     export const next = () => n + 1;      __lockstep.export('next', () => next);
 *                                           yield;
 *                                           const next = () => n[''] + 1;
 *
 * The part before `yield` links the module, and the rest runs after its imports. An export is a
 * closure over the variable itself. So bindings are live, functions are hoisted within a cycle, and
 * reading a `const` too early throws, all as in Node. Each import has a cell of its own, because
 * the search for state outside a system follows only the names that a function mentions. The
 * cell's key is empty, so that the paths which that search reports contain only the user's names.
 *
 * In CommonJS, only `import()` is rewritten. No edit moves code to another line.
 */
import type {
  ExportDeclaration,
  Identifier,
  ImportDeclaration,
  Node,
  Program,
  SourceFile,
  Statement,
} from 'typescript';
import { type Compiler, loadCompiler, rejectSyntaxErrors } from './compiler.ts';
import { COMPILED_COMMONJS, type Format } from './file-kinds.ts';
import { hasTopLevelAwait, isImportMeta } from './syntax.ts';

/** The variable through which the code reaches the loader. */
export const LOADER = '__lockstep';
const DEFAULT = '__lockstepDefault';

/** An export of another module, or its namespace if there is no name. */
export interface Reference {
  readonly specifier: string;
  readonly name?: string;
}

/** The code from this position of the original text on has moved to the right. Counts from 0. */
export type Shift = readonly [line: number, column: number, distance: number];

export interface FunctionBody {
  readonly format: Format;
  /** The first line links the module, and the module's own lines follow. */
  readonly code: string;
  readonly isAsync: boolean;
  /** The specifiers of the static imports, in order. */
  readonly requests: readonly string[];
  /** The imports that the code uses, by the number of their cell. */
  readonly cells: readonly Reference[];
  readonly reexports: readonly (readonly [name: string, target: Reference])[];
  /** The specifiers of `export *`. */
  readonly stars: readonly string[];
  readonly shifts: readonly Shift[];
}

/**
 * @param format the format, unless the text has the syntax of an ES module
 * @throws SyntaxError
 */
export function functionBodyOf(file: string, text: string, format: Format): FunctionBody {
  const script = text.replace(/^#!/, '//');
  // Each mutant runs in a new process, which should not load the compiler for nothing.
  if (file.endsWith(COMPILED_COMMONJS) && !/\bimport\b/.test(script)) {
    const nothing = { requests: [], cells: [], reexports: [], stars: [], shifts: [] };
    return { ...nothing, format, code: `\n${script}`, isAsync: false };
  }

  const ts = loadCompiler();
  // The added export makes the parser accept `await` everywhere that an ES module does.
  const marked = format === 'module' ? `${script}\nexport {};` : script;
  const source = ts.createSourceFile('/module.js', marked, ts.ScriptTarget.Latest, true);
  const options = { allowJs: true, noLib: true, noResolve: true, types: [] };
  const program = ts.createProgram([source.fileName], options, {
    ...ts.createCompilerHost(options),
    getSourceFile: () => source,
    fileExists: () => false,
    directoryExists: () => false,
  });
  rejectSyntaxErrors(file, program.getSyntacticDiagnostics(source));
  return new Rewriter(ts, program, source).rewrite();
}

type Edit = readonly [start: number, end: number, text: string];

class Rewriter {
  private readonly ts: Compiler;
  private readonly program: Program;
  private readonly source: SourceFile;
  private readonly edits: Edit[] = [];
  private readonly linking: string[] = [];
  private readonly imports: Map<string, readonly [declaration: Node, Reference]> = new Map();
  private readonly cells: Map<string, Reference> = new Map();
  private readonly reexports: Map<string, Reference> = new Map();
  private readonly stars: string[] = [];

  constructor(ts: Compiler, program: Program, source: SourceFile) {
    this.ts = ts;
    this.program = program;
    this.source = source;
  }

  rewrite(): FunctionBody {
    const { ts, source } = this;
    for (const node of source.statements.filter(ts.isImportDeclaration)) this.readImport(node);
    for (const node of source.statements) this.rewriteStatement(node);

    const isAsync = hasTopLevelAwait(ts, source);
    const isModule = isAsync || ts.isExternalModule(source);
    const cells = [...this.cells.keys()].map((name, i) => `const ${name} = ${LOADER}.cell(${i});`);
    const head = isModule ? ["'use strict';", ...cells, ...this.linking, 'yield;'] : [];
    const { text, shifts } = applyEdits(source, this.edits);
    return {
      format: isModule ? 'module' : 'commonjs',
      code: `${head.join(' ')}\n${text}`,
      isAsync,
      requests: [...new Set(source.statements.flatMap((node) => this.specifierOf(node) ?? []))],
      cells: [...this.cells.values()],
      reexports: [...this.reexports],
      stars: this.stars,
      shifts,
    };
  }

  private specifierOf(node: Statement): string | undefined {
    const { ts } = this;
    if (!ts.isImportDeclaration(node) && !ts.isExportDeclaration(node)) return undefined;
    const literal = node.moduleSpecifier;
    return literal !== undefined && ts.isStringLiteral(literal) ? literal.text : undefined;
  }

  private readImport(node: ImportDeclaration): void {
    const specifier = this.specifierOf(node) ?? '';
    const add = ({ text, parent }: Identifier, name?: string): void => {
      this.imports.set(text, [parent, name === undefined ? { specifier } : { specifier, name }]);
    };
    const { name, namedBindings } = node.importClause ?? {};
    if (name !== undefined) add(name, 'default');
    if (namedBindings === undefined) return;
    if (this.ts.isNamespaceImport(namedBindings)) add(namedBindings.name);
    else
      for (const one of namedBindings.elements) add(one.name, (one.propertyName ?? one.name).text);
  }

  private readExport(node: ExportDeclaration): void {
    const specifier = this.specifierOf(node);
    const clause = node.exportClause;
    if (clause === undefined) this.stars.push(specifier ?? '');
    else if (this.ts.isNamespaceExport(clause))
      this.reexports.set(clause.name.text, { specifier: specifier ?? '' });
    else
      for (const one of clause.elements) {
        const name = (one.propertyName ?? one.name).text;
        const target = specifier === undefined ? this.imports.get(name)?.[1] : { specifier, name };
        if (target === undefined) this.exportVariable(one.name.text, name);
        else this.reexports.set(one.name.text, target);
      }
  }

  private exportVariable(name: string, variable: string): void {
    this.linking.push(`${LOADER}.export(${JSON.stringify(name)}, () => ${variable});`);
  }

  private rewriteStatement(node: Statement): void {
    const { ts } = this;
    if (ts.isExportDeclaration(node)) this.readExport(node);
    if (ts.isImportDeclaration(node) || ts.isExportDeclaration(node)) {
      this.replace(node, ';');
      return;
    }

    this.rewriteUses(node);
    const [first, second] = ts.canHaveModifiers(node) ? (ts.getModifiers(node) ?? []) : [];
    if (ts.isExportAssignment(node))
      this.exportValue(node, node.expression.pos, node.expression.end);
    else if (second?.kind === ts.SyntaxKind.DefaultKeyword) this.exportDefault(node, second.end);
    else if (first?.kind === ts.SyntaxKind.ExportKeyword) {
      this.replace(first, ';');
      for (const name of this.namesDeclaredBy(node)) this.exportVariable(name, name);
    }
  }

  /** The object literal gives an anonymous function or class the name `default`. */
  private exportValue(statement: Node, start: number, end: number): void {
    this.edits.push([statement.getStart(), start, `const ${DEFAULT} = { default:`]);
    this.edits.push([end, end, ' }.default;']);
    this.exportVariable('default', DEFAULT);
  }

  /** @param start the position after `export default` */
  private exportDefault(node: Statement, start: number): void {
    const [name] = this.namesDeclaredBy(node);
    if (name === undefined) {
      if (!this.ts.isFunctionDeclaration(node)) {
        this.exportValue(node, start, node.end);
        return;
      }
      // The function remains a declaration, so that it is hoisted.
      const parenthesis = node.parameters.pos - 1;
      this.edits.push([parenthesis, parenthesis, ` ${DEFAULT}`]);
      this.linking.push(
        `({}).constructor.defineProperty(${DEFAULT}, 'name', { value: 'default' });`,
      );
    }
    this.edits.push([node.getStart(), start, ';']);
    this.exportVariable('default', name ?? DEFAULT);
  }

  private namesDeclaredBy(node: Node): readonly string[] {
    const { ts } = this;
    const inAll = (nodes: readonly Node[]): readonly string[] =>
      nodes.flatMap((one) => this.namesDeclaredBy(one));
    if (ts.isIdentifier(node)) return [node.text];
    if (ts.isVariableStatement(node)) return inAll(node.declarationList.declarations);
    if (ts.isObjectBindingPattern(node) || ts.isArrayBindingPattern(node))
      return inAll(node.elements);
    if (ts.isVariableDeclaration(node) || ts.isBindingElement(node)) return inAll([node.name]);
    const isNamed = ts.isFunctionDeclaration(node) || ts.isClassDeclaration(node);
    return isNamed && node.name !== undefined ? [node.name.text] : [];
  }

  private rewriteUses(node: Node): void {
    const { ts } = this;
    if (isImportMeta(ts, node)) this.replace(node, `${LOADER}.meta`);
    else if (node.kind === ts.SyntaxKind.ImportKeyword) this.replace(node, `${LOADER}.import`);
    else if (ts.isIdentifier(node)) this.rewriteName(node);
    else node.forEachChild((child) => this.rewriteUses(child));
  }

  private rewriteName(node: Identifier): void {
    const { ts } = this;
    const { text, parent } = node;
    const imported = this.imports.get(text);
    if (imported === undefined) return;
    const isShorthand = ts.isShorthandPropertyAssignment(parent) && parent.name === node;
    const isLabel = ['name', 'propertyName', 'label'].some(
      (key) => Reflect.get(parent, key) === node,
    );
    if (isLabel && !isShorthand) return;
    const [declaration, reference] = imported;
    const meaning = ts.SymbolFlags.Value | ts.SymbolFlags.Alias;
    const symbol = this.program.getTypeChecker().resolveName(text, node, meaning, true);
    if (symbol?.declarations?.some((one) => one === declaration) !== true) return;

    this.cells.set(text, reference);
    if (isShorthand) this.replace(node, `${text}: ${text}['']`);
    else if (!this.isCalled(node)) this.replace(node, `${text}['']`);
    // The comma keeps the cell from becoming `this`. A statement must not start with a parenthesis,
    // because the line before it may lack a semicolon.
    else this.replace(node, `${this.startsStatement(node) ? '0, ' : ''}(0, ${text}[''])`);
  }

  private isCalled(node: Node): boolean {
    const { ts } = this;
    const { parent } = node;
    if (ts.isParenthesizedExpression(parent)) return this.isCalled(parent);
    return ts.isCallExpression(parent)
      ? parent.expression === node
      : ts.isTaggedTemplateExpression(parent);
  }

  private startsStatement(node: Node): boolean {
    return this.ts.findAncestor(node, this.ts.isExpressionStatement)?.pos === node.pos;
  }

  private replace(node: Node, text: string): void {
    this.edits.push([node.getStart(), node.end, text]);
  }
}

function applyEdits(
  source: SourceFile,
  edits: readonly Edit[],
): { readonly text: string; readonly shifts: readonly Shift[] } {
  const shifts: Shift[] = [];
  let text = '';
  let at = 0;
  for (const [start, end, replacement] of edits.toSorted(([a], [b]) => a - b)) {
    const lineBreaks = source.text.slice(start, end).replace(/[^\n]/g, '');
    text += source.text.slice(at, start) + replacement + lineBreaks;
    at = end;
    const { line, character } = source.getLineAndCharacterOfPosition(end);
    const distance = lineBreaks === '' ? replacement.length - (end - start) : -character;
    shifts.push([line, character, distance]);
  }
  return { text: text + source.text.slice(at), shifts };
}
