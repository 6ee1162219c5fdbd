/**
 * Finds the declarations of one version and their dependencies, so that a change can be traced to
 * the bindings that it affects.
 */
import { posix } from 'node:path';
import type {
  BindingName,
  ExportDeclaration,
  ExportSpecifier,
  ImportDeclaration,
  ImportSpecifier,
  Node,
  SourceFile,
  Statement,
  VariableStatement,
} from 'typescript';
import { armOf, type Compiler, memberName } from '../../mutation/index-node.ts';
import { definitionsIn } from '../../runner/index.ts';
import { getOrCompute, groupBy, once } from '../../support/index.ts';
import { excerptOf, indentOf } from './excerpts.ts';
import type { Version } from './versions.ts';
import { wordsOf } from './words.ts';

/** A top-level function, class or variable. */
export interface Declaration {
  readonly file: string;
  readonly name: string;
  /** The first and last line, counted from 1. The comment above is not included. */
  readonly line: number;
  readonly endLine: number;
  /**
   * The code without comments, types and whitespace. Only a change to this can change behaviour.
   */
  readonly meaning: string;
  /** The lines to show. */
  readonly text: readonly string[];
  /**
   * The meaning of the `match` arms, by the `type` that they match. The key `''` has the rest of
   * the declaration.
   */
  readonly arms: ReadonlyMap<string, string>;
  /** The comment above the declaration. */
  readonly comment: string;
  /**
   * For a class, its methods and fields, named as in `Lock.acquire`. The first entry is the class
   * without its members.
   */
  readonly members?: readonly Declaration[];
}

/** An imported or re-exported name. Its declaration is the statement that introduces it. */
export interface Alias extends Declaration {
  readonly target: Name;
}

export interface Module {
  readonly aliases: readonly Alias[];
  readonly declarations: ReadonlyMap<string, Declaration>;
  /**
   * The names that each declaration uses, from any module. The key `''` is for the statements that
   * run at load time.
   */
  readonly needs: ReadonlyMap<string, readonly Name[]>;
  /** The re-exports, by exported name. `whole` lists the modules of `export *`. */
  readonly reexports: ReadonlyMap<string, Name>;
  readonly whole: readonly string[];
}

/** A name in a module. The name `*` means all exports. */
export interface Name {
  readonly file: string;
  readonly name: string;
}

const ALL = '*';
/**
 * Means the exports of a module that are accessed as a property anywhere. It is used when a whole
 * module is a default argument.
 */
const ACCESSED = '*.';

export class Declarations {
  /** A module is parsed when it is first needed. */
  private readonly modules: Map<string, () => Module> = new Map();
  /** Every name that follows a dot in any module, or a quote, because a string can be a key. */
  private readonly accessed: Set<string> = new Set();

  /**
   * @param texts the source of each module, by path
   * @param read a cache of parsed modules, which is shared between versions because most modules
   *   are the same
   * @param imports the resolved specifiers; any other specifier is taken as a relative path
   */
  constructor(
    ts: Compiler,
    texts: Version['texts'],
    read: Map<string, Module>,
    imports: Version['imports'] = new Map(),
  ) {
    for (const [path, text] of texts) {
      const files = imports.get(path) ?? new Map<string, string>();
      const parse = (): Module =>
        path.endsWith('.json') ? whole(path, text) : new Reader(ts, path, text, files).read();
      this.modules.set(
        path,
        once(() => getOrCompute(read, `${path}\n${[...files]}\n${text}`, parse)),
      );
      for (const [, name = ''] of text.matchAll(/[.'"`]([A-Za-z_$][\w$]*)/g))
        this.accessed.add(name);
    }
  }

  at({ file, name }: Name): Declaration | undefined {
    return this.modules.get(file)?.().declarations.get(name);
  }

  aliasesIn(file: string): readonly Alias[] {
    return this.modules.get(file)?.().aliases ?? [];
  }

  /** Returns all declarations that the roots depend on, with `file name` as the key. */
  neededBy(roots: readonly Name[]): ReadonlyMap<string, Declaration> {
    const found = new Map<string, Declaration>();
    for (const [key, name] of this.reachedFrom(roots)) {
      const declaration = this.at(name);
      if (declaration !== undefined) found.set(key, declaration);
    }
    return found;
  }

  /**
   * Describes the code that the roots depend on. Two versions of that code behave alike if their
   * texts are equal, and if the names in `ends` do.
   * @param isEnd selects the names whose code is left out
   */
  outlineOf(
    roots: readonly Name[],
    isEnd: (name: Name) => boolean = () => false,
  ): { readonly text: string; readonly ends: readonly Name[] } {
    const reached = [...this.reachedFrom(roots, isEnd).values()];
    const parts = reached.map((name) =>
      isEnd(name) ? [name.file, name.name] : [this.at(name)?.meaning, this.usedBy(name)],
    );
    return { text: JSON.stringify(parts), ends: reached.filter(isEnd) };
  }

  private reachedFrom(
    roots: readonly Name[],
    isEnd?: (name: Name) => boolean,
  ): ReadonlyMap<string, Name> {
    const reached = new Map<string, Name>();
    const waiting = [...roots];
    for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
      const key = `${next.file} ${next.name}`;
      if (reached.has(key)) continue;
      reached.set(key, next);
      // Every name depends on the statements that its module runs at load time.
      waiting.push({ file: next.file, name: '' }, ...(isEnd?.(next) ? [] : this.usedBy(next)));
    }
    return reached;
  }

  /** The names that a declaration uses, or that a re-export stands for. */
  private usedBy({ file, name }: Name): readonly Name[] {
    const module = this.modules.get(file)?.();
    if (module === undefined) return [];
    const needs = module.needs.get(name) ?? [];
    const inWholeModules = module.whole.map((other) => ({ file: other, name }));

    if (name === ALL || name === ACCESSED) {
      const own = [...module.declarations.keys()].map((one) => [one, { file, name: one }] as const);
      const meant = [...own, ...module.reexports].flatMap(([one, what]) =>
        name === ALL || this.accessed.has(one) ? [what] : [],
      );
      return [...needs, ...meant, ...inWholeModules];
    }
    if (module.declarations.has(name) || name === '') return needs;
    const reexport = module.reexports.get(name);
    return [...needs, ...(reexport === undefined ? inWholeModules : [reexport])];
  }

  /**
   * Returns the roots for an export of a module. If the export is an array, `element` selects one
   * element.
   */
  rootsOf(file: string, name: string, element: number | undefined): readonly Name[] {
    const numbered =
      element === undefined
        ? undefined
        : this.modules.get(file)?.().needs.get(`${name}[${element}]`);
    return numbered ?? [{ file, name }];
  }
}

/**
 * Returns the types of the `match` arms that differ between two versions, or no types if code
 * outside the arms differs too.
 */
export function changedArms(before: Declaration, after: Declaration): readonly string[] {
  const types = [...new Set([...before.arms.keys(), ...after.arms.keys()])];
  const changed = types.filter((type) => before.arms.get(type) !== after.arms.get(type));
  return changed.includes('') ? [] : changed;
}

/** Joins declarations into one, which has the name and the place of the first. */
function merged(parts: readonly Declaration[]): Declaration {
  const [first] = parts;
  if (first === undefined) throw new Error('internal: there is no declaration to merge');
  return {
    ...first,
    meaning: parts.map(({ meaning }) => meaning).join('\n'),
    text: parts.flatMap(({ text }) => text),
  };
}

const UNPARSED: Pick<Declaration, 'arms' | 'comment'> = { arms: new Map(), comment: '' };

/** Treats a whole module as one declaration. */
function whole(file: string, text: string): Module {
  const lines = text.split('\n');
  const declaration = {
    ...UNPARSED,
    file,
    name: file,
    line: 1,
    endLine: lines.length,
    meaning: text,
    text: excerptOf(lines),
  };
  return {
    aliases: [],
    declarations: new Map([[file, declaration]]),
    needs: new Map([['', [{ file, name: file }]]]),
    reexports: new Map(),
    whole: [],
  };
}

/**
 * The functions of a file that the compiler does not read, such as a Go file. A function ends where
 * its indentation does.
 */
export function functionsIn(file: string, source: string): readonly Declaration[] {
  const lines = source.split('\n');
  const functions = definitionsIn(source, file).filter(({ isFunction }) => isFunction);
  return functions.map(({ name, owner, start }) => {
    const line = source.slice(0, start).split('\n').length;
    const depth = indentOf(lines[line - 1] ?? '');
    const isInside = (one: string): boolean =>
      one.trim() === '' ||
      indentOf(one) > depth ||
      (indentOf(one) === depth && /^\s*([{})\]]|where\b)/.test(one));
    const next = lines.findIndex((one, i) => i >= line && !isInside(one));
    const endLine = next < 0 ? lines.length : next;
    const text = excerptOf(lines.slice(line - 1, endLine));
    const meaning = text.filter((one) => !/^\s*(\/\/|# )/.test(one)).join('\n');
    return {
      ...UNPARSED,
      file,
      name: owner === undefined ? name : `${owner}.${name}`,
      line,
      endLine,
      meaning,
      text,
    };
  });
}

/** Collects the declarations, imports and exports of one module. */
class Reader {
  private readonly ts: Compiler;
  private readonly path: string;
  private readonly file: SourceFile;
  private readonly files: ReadonlyMap<string, string>;
  private readonly imported: Map<string, Name> = new Map();
  private readonly reexports: Map<string, Name> = new Map();
  private readonly whole: string[] = [];
  private readonly aliases: Alias[] = [];
  private readonly declarations: Map<string, Declaration> = new Map();
  private readonly nodes: Map<string, Node[]> = new Map();

  constructor(ts: Compiler, path: string, text: string, files: ReadonlyMap<string, string>) {
    this.files = files;
    this.ts = ts;
    this.path = path;
    this.file = ts.createSourceFile(path, text, ts.ScriptTarget.ES2023, true);
  }

  read(): Module {
    for (const statement of this.file.statements) this.addStatement(statement);

    const loading = (this.nodes.get('') ?? []).map((statement) =>
      this.described(this.path, statement, statement),
    );
    if (loading.length > 0) this.declarations.set('', merged(loading));
    // `export { name }` may export an import.
    for (const [name, own] of this.reexports)
      if (own.file === this.path) this.reexports.set(name, this.imported.get(own.name) ?? own);
    const needs = new Map(
      [...this.nodes].map(([name, nodes]) => [
        name,
        nodes.flatMap((node) => this.referencesIn(node)),
      ]),
    );
    const { aliases, declarations, reexports, whole } = this;
    return { aliases, declarations, needs, reexports, whole };
  }

  private declare(name: string, node: Node, statement: Node): void {
    const { ts } = this;
    const declaration = this.described(name, node, statement);
    const value = (ts.isVariableDeclaration(node) ? node.initializer : undefined) ?? node;
    this.nodes.set(name, [node]);
    if (!ts.isClassLike(value)) return void this.declarations.set(name, declaration);
    const meaning = (value.heritageClauses ?? []).map((clause) => wordsOf(ts, clause)).join(' ');
    const head = { ...declaration, meaning, text: declaration.text.slice(0, 1) };
    // A getter and its setter share a name, and so do the overloads of a method.
    const parts = value.members.filter((member) => !ts.isSemicolonClassElement(member));
    const all = parts.map((member) =>
      this.described(`${name}.${memberName(member)}`, member, member),
    );
    const members = [...groupBy(all, (one) => one.name).values()].map(merged);
    this.declarations.set(name, { ...declaration, members: [head, ...members] });
  }

  private described(name: string, node: Node, statement: Node): Declaration {
    const { file } = this;
    const lineOf = (position: number): number =>
      file.getLineAndCharacterOfPosition(position).line + 1;
    const line = lineOf(statement.getStart(file));
    const endLine = lineOf(statement.end);
    const comment = file.text.slice(statement.pos, statement.getStart(file)).trim();
    const indent =
      /^[ \t]*/.exec(file.text.slice(file.getPositionOfLineAndCharacter(line - 1, 0)))?.[0] ?? '';
    const text = excerptOf(`${indent}${statement.getText(file)}`.split('\n'));
    return { file: this.path, name, line, endLine, ...this.meaningOf(node), text, comment };
  }

  /** Returns the names that a variable or a destructuring pattern binds. */
  private namesIn(name: BindingName): readonly string[] {
    if (this.ts.isIdentifier(name)) return [name.text];
    return name.elements.flatMap((element) =>
      this.ts.isOmittedExpression(element) ? [] : this.namesIn(element.name),
    );
  }

  private addStatement(statement: Statement): void {
    const { ts } = this;
    if (ts.isInterfaceDeclaration(statement) || ts.isTypeAliasDeclaration(statement)) return;
    if (ts.isImportDeclaration(statement)) this.addImport(statement);
    else if (ts.isExportDeclaration(statement)) this.addExport(statement);
    else if (ts.isExportAssignment(statement)) this.declare('default', statement, statement);
    else if (ts.isVariableStatement(statement)) this.addVariables(statement);
    else if (
      ts.isFunctionDeclaration(statement) ||
      ts.isClassDeclaration(statement) ||
      ts.isEnumDeclaration(statement)
    ) {
      const name = statement.name?.text ?? 'default';
      this.declare(name, statement, statement);
      if (ts.getCombinedModifierFlags(statement) & ts.ModifierFlags.Default)
        this.reexports.set('default', { file: this.path, name });
    } else this.nodes.set('', [...(this.nodes.get('') ?? []), statement]);
  }

  private addVariables(statement: VariableStatement): void {
    for (const declared of statement.declarationList.declarations) {
      for (const name of this.namesIn(declared.name)) this.declare(name, declared, statement);
      const { initializer } = declared;
      if (initializer === undefined || !this.ts.isArrayLiteralExpression(initializer)) continue;
      for (const [i, element] of initializer.elements.entries()) {
        // A spread can have any length, so the indexes from there on are unknown.
        if (this.ts.isSpreadElement(element)) break;
        this.nodes.set(`${declared.name.getText(this.file)}[${i}]`, [element]);
      }
    }
  }

  /** The file that a statement names, or this file if it names none. */
  private sourceOf({ moduleSpecifier: module }: ImportDeclaration | ExportDeclaration): string {
    if (module === undefined || !this.ts.isStringLiteral(module)) return this.path;
    return this.files.get(module.text) ?? posix.join(posix.dirname(this.path), module.text);
  }

  private addExport(statement: ExportDeclaration): void {
    const { exportClause: clause, isTypeOnly } = statement;
    if (isTypeOnly) return;
    const file = this.sourceOf(statement);
    if (clause === undefined) this.whole.push(file);
    else if (this.ts.isNamespaceExport(clause))
      this.reexports.set(clause.name.text, { file, name: ALL });
    else
      for (const one of clause.elements)
        if (!one.isTypeOnly) this.reexports.set(one.name.text, this.addAlias(one, file, statement));
  }

  /** @returns the name that the alias stands for */
  private addAlias(one: ImportSpecifier | ExportSpecifier, file: string, statement: Node): Name {
    const target = { file, name: (one.propertyName ?? one.name).text };
    const meaning = `${file} ${target.name}`;
    this.aliases.push({ ...this.described(one.name.text, one, statement), meaning, target });
    return target;
  }

  private addImport(statement: ImportDeclaration): void {
    const { ts } = this;
    const file = this.sourceOf(statement);
    const clause = statement.importClause;
    if (clause?.name !== undefined) this.imported.set(clause.name.text, { file, name: 'default' });
    const named = clause?.namedBindings;
    if (named === undefined) return;
    if (ts.isNamespaceImport(named)) this.imported.set(named.name.text, { file, name: ALL });
    else
      for (const one of named.elements)
        if (!one.isTypeOnly) this.imported.set(one.name.text, this.addAlias(one, file, statement));
  }

  /**
   * Returns the declarations and imports that a node refers to. A local variable with the same name
   * only adds a needless dependency.
   */
  private referencesIn(node: Node): readonly Name[] {
    const { ts } = this;
    const found: Name[] = [];
    const visit = (at: Node): void => {
      if (ts.isTypeNode(at) && !ts.isExpressionWithTypeArguments(at)) return;
      if (ts.isPropertyAccessExpression(at) && ts.isIdentifier(at.expression)) {
        const whole = this.imported.get(at.expression.text);
        if (whole?.name === ALL) return void found.push({ file: whole.file, name: at.name.text });
        return visit(at.expression);
      }
      // If a parameter defaults to a whole module, the function uses that module's exports as
      // properties.
      if (ts.isParameter(at) && at.initializer !== undefined && ts.isIdentifier(at.initializer)) {
        const whole = this.imported.get(at.initializer.text);
        if (whole?.name === ALL) return void found.push({ file: whole.file, name: ACCESSED });
      }
      if (ts.isIdentifier(at) && !this.isLocal(at)) {
        const name =
          this.imported.get(at.text) ??
          (this.declarations.has(at.text) ? { file: this.path, name: at.text } : undefined);
        if (name !== undefined) found.push(name);
      }
      ts.forEachChild(at, visit);
    };
    visit(node);
    return found;
  }

  /**
   * Returns whether an identifier is the key of a field or a parameter, such as the draft of a
   * recipe, and so names no declaration.
   */
  private isLocal(identifier: Node): boolean {
    const { ts } = this;
    const { parent } = identifier;
    if (
      (ts.isPropertyAssignment(parent) || ts.isPropertyAccessExpression(parent)) &&
      parent.name === identifier
    )
      return true;
    const binds = (above: Node): boolean =>
      ts.isFunctionLike(above) &&
      above.parameters.some(({ name }) => this.namesIn(name).includes(identifier.getText()));
    return ts.findAncestor(identifier, binds) !== undefined;
  }

  private meaningOf(node: Node): Pick<Declaration, 'meaning' | 'arms'> {
    const { ts } = this;
    const arms = new Map<string, string>();
    const rest = wordsOf(ts, node, (at) => {
      const arm = armOf(ts, at);
      if (
        arm === undefined ||
        !ts.isCallExpression(at) ||
        !ts.isPropertyAccessExpression(at.expression)
      )
        return at;
      const types = arm.patterns.flatMap((pattern) => this.typesIn(pattern));
      const words = at.arguments.map((argument) => wordsOf(ts, argument)).join(' ');
      for (const type of types) arms.set(type, `${arms.get(type) ?? ''}${words}\n`);
      // The chain of calls continues with the previous arm.
      return types.length === 0 ? at : at.expression.expression;
    });
    return { meaning: arms.size === 0 ? rest : wordsOf(ts, node), arms: arms.set('', rest) };
  }

  /**
   * Returns the strings in the `type` field of a pattern, or in a guard such as `is('Timeout')`.
   * `P.union` can have several.
   */
  private typesIn(pattern: Node): readonly string[] {
    const [, guarded] = /^is\(['"](\w+)['"]\)$/.exec(pattern.getText()) ?? [];
    if (guarded !== undefined) return [guarded];
    const fields = this.ts.isObjectLiteralExpression(pattern) ? pattern.properties : [];
    const text = fields.find(({ name }) => name?.getText() === 'type')?.getText() ?? '';
    return text.includes('P.not')
      ? []
      : [...text.matchAll(/['"](\w+)['"]/g)].map(([, type = '']) => type);
  }
}
