/**
 * Finds where the code of one version reads a constant, and what defines the value that it reads. A
 * constant is a variable at the top level, an enum, a field's initial value or a JSON file.
 *
 * Tests: test/conformance/workflows/review/constants.test.ts.
 */
import type {
  ClassLikeDeclaration,
  Declaration,
  EnumDeclaration,
  Node,
  ObjectLiteralExpression,
  Program,
  SourceFile,
  TypeChecker,
  Symbol as TypeScriptSymbol,
  VariableDeclaration,
} from 'typescript';
import type { Compiler } from '../../mutation/index-node.ts';
import { getOrCompute } from '../../support/index.ts';
import { sha256 } from '../../support/index-node.ts';
import { type Modules, programOf } from './program.ts';
import { wordsOf } from './words.ts';

export interface Read {
  /** Where the name starts in its module. */
  readonly position: number;
  /** For example `limits.size`. */
  readonly name: string;
  /** A hash of the code that defines the value, which is the same wherever that code stands. */
  readonly value: string;
}

/** The properties that lead to a part of a value. */
type Path = readonly string[];

/** Code that defines a value, of which only the part at the path is read. */
interface Source {
  readonly node: Node;
  readonly path: Path;
}

/** A shorter path only reads more. The limit ends a cycle such as `var a = a.b`. */
const MAX_PATH = 8;

const COMMON_JS_EXPORT = /^(?:module\.)?exports(?:\.([\w$]+))?\s*=/;

export class Constants {
  private readonly ts: Compiler;
  private readonly imports: Modules['imports'];
  private readonly program: Program;
  private readonly checker: TypeChecker;
  private readonly words: Map<Node, string> = new Map();

  constructor(ts: Compiler, modules: Modules) {
    this.ts = ts;
    this.imports = modules.imports;
    this.program = programOf(ts, modules);
    this.checker = this.program.getTypeChecker();
  }

  readsIn(module: string): readonly Read[] {
    const file = this.program.getSourceFile(module);
    return (file === undefined ? [] : this.namesIn(file, () => true)).flatMap((node) => {
      const path = this.pathFrom(node);
      const words = this.definitionOf({ node, path });
      if (words.length === 0) return [];
      const name = [node.getText(), ...path].join('.');
      return { position: node.getStart(), name, value: sha256(JSON.stringify(words)) };
    });
  }

  /** The words of all code that a value is made from. There are none for a function. */
  private definitionOf(start: Source): readonly string[] {
    const words: string[] = [];
    const seen = new Map<Node, Set<string>>();
    const add = ({ node, path: wholePath }: Source): void => {
      const path = wholePath.slice(0, MAX_PATH);
      const paths = getOrCompute(seen, node, () => new Set<string>());
      if (paths.has(JSON.stringify(path))) return;
      paths.add(JSON.stringify(path));

      const { length } = words;
      const sources = this.sourcesOf(node, path);
      if (sources === undefined) words.push(this.wordsOutsideFunctions(node), ...path);
      for (const source of sources ?? this.sourcesIn(node)) add(source);
      // A function, a global or an export of a package is known only by its name.
      if (words.length === length && node !== start.node && this.ts.isIdentifier(node))
        words.push(node.text, ...path);
    };
    add(start);
    return words;
  }

  /** @returns undefined if the node itself is the value, as a whole */
  private sourcesOf(node: Node, path: Path): readonly Source[] | undefined {
    const { ts } = this;
    // A function has probes of its own.
    if (ts.isFunctionLike(node)) return [];
    if (ts.isIdentifier(node)) return this.declarationsOf(node, path);
    if (node.kind === ts.SyntaxKind.ThisKeyword) return this.fieldOfThis(node, path);
    if (ts.isSourceFile(node)) return this.exportOf(node, path);
    if (ts.isClassLike(node)) return this.fieldOf(node, path, true);
    if (ts.isObjectLiteralExpression(node)) return this.propertyOf(node, path);
    if (ts.isEnumDeclaration(node)) return this.memberOf(node, path);
    const inner = this.moduleOf(node) ?? this.contentOf(node);
    if (inner !== undefined) return [{ node: inner, path }];
    return this.selectionOf(node, path);
  }

  private sourcesIn(node: Node): readonly Source[] {
    return this.namesAtLoadIn(node).map((name) => ({ node: name, path: this.pathFrom(name) }));
  }

  /** The value of a declaration, or of an expression that only passes it on. */
  private contentOf(node: Node): Node | undefined {
    const { ts } = this;
    if (ts.isVariableDeclaration(node) || ts.isPropertyAssignment(node)) return node.initializer;
    if (ts.isShorthandPropertyAssignment(node)) return node.name;
    if (ts.isCallExpression(node))
      return node.expression.getText() === 'Object.freeze' ? node.arguments[0] : undefined;
    const isWrapper =
      ts.isParenthesizedExpression(node) ||
      ts.isAsExpression(node) ||
      ts.isSatisfiesExpression(node) ||
      ts.isNonNullExpression(node) ||
      ts.isAwaitExpression(node) ||
      ts.isExportAssignment(node);
    return isWrapper ? node.expression : undefined;
  }

  /** Follows `a.b` and `const { b } = a` to `a`. */
  private selectionOf(node: Node, path: Path): readonly Source[] | undefined {
    const { ts } = this;
    if (ts.isPropertyAccessExpression(node))
      return [{ node: node.expression, path: [node.name.text, ...path] }];
    if (!ts.isBindingElement(node)) return undefined;

    const { parent: pattern, initializer, dotDotDotToken, propertyName, name } = node;
    const key = this.keyOf(propertyName ?? name);
    const isPlain = ts.isObjectBindingPattern(pattern) && !initializer && !dotDotDotToken;
    if (isPlain && key !== undefined) return [{ node: pattern.parent, path: [key, ...path] }];
    return [pattern, pattern.parent].map((whole) => ({ node: whole, path: [] }));
  }

  private declarationsOf(name: Node, path: Path): readonly Source[] {
    const { ts, checker } = this;
    const symbol = ts.isShorthandPropertyAssignment(name.parent)
      ? checker.getShorthandAssignmentValueSymbol(name.parent)
      : checker.getSymbolAtLocation(name);
    return symbol === undefined ? [] : this.sourcesOfSymbol(symbol, path);
  }

  private sourcesOfSymbol(symbol: TypeScriptSymbol, path: Path): readonly Source[] {
    const { ts, checker } = this;
    const isAlias = (symbol.flags & ts.SymbolFlags.Alias) !== 0;
    const { declarations = [] } = isAlias ? checker.getAliasedSymbol(symbol) : symbol;
    return declarations.flatMap((node): readonly Source[] => {
      const isType = ts.isInterfaceDeclaration(node) || ts.isTypeAliasDeclaration(node);
      if (isType || ts.findAncestor(node, ts.isFunctionLike)) return [];
      if (ts.isSourceFile(node)) return [{ node, path }];
      if (ts.isVariableDeclaration(node)) return [{ node, path }, ...this.updatesOf(node)];
      // CommonJS declares an export with an assignment.
      return [{ node: [node, node.parent].find(ts.isBinaryExpression)?.right ?? node, path }];
    });
  }

  /** The statements at the top level that may fill or replace the value of a variable. */
  private updatesOf(variable: VariableDeclaration): readonly Source[] {
    const { ts } = this;
    const { name, initializer, parent } = variable;
    const isConst = (parent.flags & ts.NodeFlags.Const) !== 0;
    if (isConst && initializer !== undefined && ts.isLiteralExpression(initializer)) return [];
    return variable
      .getSourceFile()
      .statements.filter((one) => !this.isDeclaration(one))
      .filter((one) => this.namesAtLoadIn(one).some((read) => read.getText() === name.getText()))
      .map((node) => ({ node, path: [] }));
  }

  private isDeclaration(node: Node): boolean {
    const { ts } = this;
    return (
      ts.isVariableStatement(node) ||
      ts.isFunctionDeclaration(node) ||
      ts.isClassDeclaration(node) ||
      ts.isEnumDeclaration(node) ||
      ts.isExportDeclaration(node) ||
      ts.isExportAssignment(node) ||
      COMMON_JS_EXPORT.test(node.getText())
    );
  }

  private exportOf(file: SourceFile, path: Path): readonly Source[] | undefined {
    const { ts, checker } = this;
    const [key, ...rest] = path;
    if (file.fileName.endsWith('.json'))
      // `default` may mean the whole file.
      return file.statements
        .filter(ts.isExpressionStatement)
        .map(({ expression }) => ({ node: expression, path: key === 'default' ? [] : path }));

    const module = checker.getSymbolAtLocation(file);
    const symbol = module && checker.getExportsOfModule(module).find(({ name }) => name === key);
    return symbol === undefined
      ? this.commonJsExportOf(file, path)
      : this.sourcesOfSymbol(symbol, rest);
  }

  private commonJsExportOf(file: SourceFile, path: Path): readonly Source[] | undefined {
    const { ts } = this;
    const assigned = file.statements.filter(ts.isExpressionStatement).flatMap(({ expression }) => {
      const match = COMMON_JS_EXPORT.exec(expression.getText());
      if (match === null || !ts.isBinaryExpression(expression)) return [];
      const [, key] = match;
      if (key === undefined) return { node: expression.right, path };
      return key === path[0] ? { node: expression.right, path: path.slice(1) } : [];
    });
    return path.length > 0 && assigned.length > 0 ? assigned : undefined;
  }

  private fieldOfThis(node: Node, path: Path): readonly Source[] {
    const { ts } = this;
    const member = ts.findAncestor(node, (one) => !!one.parent && ts.isClassLike(one.parent));
    return member && ts.isClassElement(member) && ts.isClassLike(member.parent)
      ? this.fieldOf(member.parent, path, this.isStatic(member))
      : [];
  }

  private isStatic(member: Declaration): boolean {
    return (this.ts.getCombinedModifierFlags(member) & this.ts.ModifierFlags.Static) !== 0;
  }

  private fieldOf(
    { members }: ClassLikeDeclaration,
    [key, ...rest]: Path,
    isStatic: boolean,
  ): Source[] {
    return members
      .filter(this.ts.isPropertyDeclaration)
      .filter((field) => this.isStatic(field) === isStatic)
      .flatMap(({ name, initializer }) =>
        initializer && this.keyOf(name) === key ? { node: initializer, path: rest } : [],
      );
  }

  private propertyOf(
    { properties }: ObjectLiteralExpression,
    [key, ...rest]: Path,
  ): readonly Source[] | undefined {
    const { ts } = this;
    const keys = properties.map(({ name }) => name && this.keyOf(name));
    const property = properties[keys.lastIndexOf(key)];
    // A spread or a computed key may replace any property.
    if (property === undefined || keys.includes(undefined)) return undefined;
    // A method may read the other properties.
    const value = this.contentOf(property) ?? property;
    if (ts.isFunctionLike(value) && /\bthis\b/.test(value.getText())) return undefined;
    return [{ node: property, path: rest }];
  }

  /** A member without a value counts on from the members before it. */
  private memberOf({ members }: EnumDeclaration, [key]: Path): readonly Source[] | undefined {
    const index = members.findIndex(({ name }) => this.keyOf(name) === key);
    if (index < 0) return undefined;
    const upTo = members.slice(0, index + 1);
    const first = upTo.findLastIndex(({ initializer }) => initializer !== undefined);
    return upTo.slice(Math.max(first, 0)).map((node) => ({ node, path: [] }));
  }

  /** The module that `import()`, `require()` or `export *` names. */
  private moduleOf(node: Node): SourceFile | undefined {
    const { ts } = this;
    const isLoad =
      ts.isCallExpression(node) && /^(import|require)$/.test(node.expression.getText());
    const isStar = ts.isExportDeclaration(node) && !node.exportClause?.getText().startsWith('{');
    const specifier = (isLoad && node.arguments[0]) || (isStar && node.moduleSpecifier);
    if (!specifier || !ts.isStringLiteral(specifier)) return undefined;
    const path = this.imports.get(node.getSourceFile().fileName)?.get(specifier.text);
    return path === undefined ? undefined : this.program.getSourceFile(path);
  }

  /** The names and the modules that a node reads. */
  private namesIn(root: Node, isEntered: (node: Node) => boolean): readonly Node[] {
    const { ts } = this;
    const found: Node[] = [];
    const visit = (node: Node): void => {
      const isType = ts.isTypeNode(node) && !ts.isExpressionWithTypeArguments(node);
      if (isType || ts.isImportDeclaration(node) || !isEntered(node)) return;
      if (this.isRead(node) || this.moduleOf(node) !== undefined) found.push(node);
      else node.forEachChild(visit);
    };
    visit(root);
    return found;
  }

  private namesAtLoadIn(node: Node): readonly Node[] {
    return this.namesIn(node, (inner) => !this.ts.isFunctionLike(inner));
  }

  /** False for the name of a property or a declaration. */
  private isRead(node: Node): boolean {
    const { ts } = this;
    const { parent } = node;
    if (!ts.isIdentifier(node)) return node.kind === ts.SyntaxKind.ThisKeyword;
    if (ts.isShorthandPropertyAssignment(parent) || ts.isExportSpecifier(parent)) return true;
    if (ts.isBindingElement(parent)) return parent.initializer === node;
    return !('name' in parent && parent.name === node);
  }

  /** The properties that the code selects from a name, as in `limits.size`. */
  private pathFrom(node: Node): Path {
    const { ts } = this;
    const { parent } = node;
    const isIndexed = ts.isElementAccessExpression(parent) && parent.expression === node;
    const index = isIndexed && ts.isStringLiteral(parent.argumentExpression);
    const key = ts.isPropertyAccessExpression(parent)
      ? parent.name.text
      : index && this.keyOf(parent.argumentExpression);
    return key ? [key, ...this.pathFrom(parent)] : [];
  }

  private keyOf(name: Node): string | undefined {
    const { ts } = this;
    return ts.isMemberName(name) || ts.isLiteralExpression(name) ? name.text : undefined;
  }

  private wordsOutsideFunctions(node: Node): string {
    const { ts } = this;
    return getOrCompute(this.words, node, () =>
      wordsOf(ts, node, (inner) => (ts.isFunctionLike(inner) ? undefined : inner)),
    );
  }
}
