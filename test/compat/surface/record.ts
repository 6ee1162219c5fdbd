/**
 * Records what a release exports: its declarations, as far as they can be reached from
 * package.json's exports, without comments. One placeholder stands for the private members of a
 * class, because they decide whether a program can implement the class. Run it on a built clone of
 * that release:
 *
 *     node --import tsx test/compat/surface/record.ts CLONE | gzip -9n > test/compat/surface/VERSION.gz
 */
import { join, relative, resolve } from 'node:path';
import ts from 'typescript';
import { HEADING, moduleAt, partsOf, programOf } from './program.ts';

/** The engine's internal types, which are opaque to programs. */
const INSIDE: readonly RegExp[] = [
  /(tla-to-ts|checker)\/syntax\/(?!grammar)/,
  /(tla-to-ts|checker)\/semantics\/(?!model\.|modules\.)/,
  /(tla-to-ts|checker)\/compile\/(?!guards\.)/,
  /(tla-to-ts|checker)\/explore\/(visited|walker|expand|search|bfs|liveness|graph|frontier)/,
];

const root = resolve(process.argv[2] ?? '.');
const dist = join(root, 'dist/');
const files = [...partsOf(root).values()].map((file) => join(root, file));
const program = programOf(files);
const checker = program.getTypeChecker();
const kept = new Set<ts.Statement>();

const isInside = (file: string): boolean => INSIDE.some((pattern) => pattern.test(file));
const resolved = (symbol: ts.Symbol): ts.Symbol =>
  symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;

function statementOf(node: ts.Node): ts.Statement | undefined {
  for (let at = node; at.parent !== undefined; at = at.parent)
    if (ts.isSourceFile(at.parent) && ts.isStatement(at)) return at;
  return undefined;
}

const isPrivate = (node: ts.Node): boolean =>
  ts.isClassElement(node) &&
  (ts.getCombinedModifierFlags(node) & (ts.ModifierFlags.Private | ts.ModifierFlags.Protected)) !==
    0;

const isPrivateInInstances = (member: ts.ClassElement): boolean =>
  isPrivate(member) &&
  !ts.isConstructorDeclaration(member) &&
  (ts.getCombinedModifierFlags(member) & ts.ModifierFlags.Static) === 0;

/**
 * The placeholder for the first private member of a class, and nothing for the others. Its name is
 * unique, because a subclass cannot repeat it.
 */
function placeholderFor(node: ts.Node): ts.Node | undefined {
  const { parent } = node;
  if (!ts.isClassDeclaration(parent) || parent.members.find(isPrivateInInstances) !== node)
    return undefined;
  const modifiers = [ts.factory.createModifier(ts.SyntaxKind.PrivateKeyword)];
  return ts.factory.createPropertyDeclaration(
    modifiers,
    `privateIn${parent.name?.text}`,
    undefined,
    undefined,
    undefined,
  );
}

/** Keeps a symbol's declarations and everything that they reference. */
function keep(symbol: ts.Symbol): void {
  for (const declaration of symbol.declarations ?? []) {
    const file = declaration.getSourceFile();
    if (!file.fileName.startsWith(dist)) continue;
    if (ts.isSourceFile(declaration)) {
      for (const exported of checker.getExportsOfModule(symbol)) keep(resolved(exported));
      continue;
    }
    const statement = statementOf(declaration);
    if (statement === undefined || kept.has(statement) || isInside(file.fileName)) continue;
    kept.add(statement);
    const visit = (node: ts.Node): void => {
      if (isPrivate(node)) return;
      const named = ts.isIdentifier(node) ? checker.getSymbolAtLocation(node) : undefined;
      if (named !== undefined) keep(resolved(named));
      ts.forEachChild(node, visit);
    };
    visit(statement);
  }
}

for (const file of files)
  for (const exported of checker.getExportsOfModule(moduleAt(program, file)))
    keep(resolved(exported));

/** Prints the kept declarations of a file, without the imports and re-exports of dropped names. */
function textOf(file: ts.SourceFile): string {
  const isKept = (element: ts.ImportSpecifier | ts.ExportSpecifier): boolean => {
    const symbol = checker.getSymbolAtLocation(element.name);
    const found = symbol && resolved(symbol).declarations?.map((d) => statementOf(d));
    return (
      found?.some(
        (statement) =>
          statement === undefined ||
          kept.has(statement) ||
          !statement.getSourceFile().fileName.startsWith(dist),
      ) ?? false
    );
  };
  const short: ts.TransformerFactory<ts.SourceFile> = (context) => (source) => {
    const visit = (node: ts.Node): ts.Node | undefined => {
      if (ts.isStatement(node) && ts.isSourceFile(node.parent)) {
        const passes = ts.isImportDeclaration(node) || ts.isExportDeclaration(node);
        if (!passes && !kept.has(node)) return undefined;
      }
      if (isPrivate(node)) return placeholderFor(node);
      if ((ts.isImportSpecifier(node) || ts.isExportSpecifier(node)) && !isKept(node))
        return undefined;
      return ts.visitEachChild(node, visit, context);
    };
    return ts.visitEachChild(source, visit, context);
  };
  const [changed] = ts.transform(file, [short]).transformed;
  const text = ts.createPrinter({ removeComments: true }).printFile(changed ?? file);
  return text
    .split('\n')
    .filter((line) => !/^(import|export) (type )?\{ ?\} from .*;$/.test(line) && line !== '')
    .map((line) => line.replace(/^( {4})+/, (indent) => ' '.repeat(indent.length / 4)))
    .join('\n');
}

for (const file of program.getSourceFiles()) {
  if (!file.fileName.startsWith(dist)) continue;
  const text = textOf(file);
  if (text !== '') console.log(`${HEADING}${relative(dist, file.fileName)}\n${text}`);
}
