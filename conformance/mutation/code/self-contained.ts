/**
 * Decides whether the imports of a user's code show everything that it depends on. `review` and
 * `--cache` skip work only if they do.
 */
import { existsSync, lstatSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import type { Node } from 'typescript';
import { declaredFormat, Emitter, isTypeScript, Resolver } from '../../runner/index-node.ts';
import { decodeText, messageOf } from '../../support/index.ts';
import { BUILT, type Inputs, inputsOf, loadedHash, pathIn } from '../../support/index-node.ts';
import { type Compiler, loadCompiler } from './sources.ts';

/**
 * The globals through which a module can reach files, the environment, the clock, or state that
 * other modules share.
 */
const GLOBALS: ReadonlySet<string> = new Set(
  [
    'module',
    'process',
    'global',
    'globalThis',
    'eval',
    'Function',
    '__dirname',
    '__filename',
    'navigator',
    'localStorage',
  ]
    .concat('fetch', 'WebSocket', 'EventSource', 'BroadcastChannel')
    .concat(
      'Date',
      'Temporal',
      'Intl',
      'performance',
      'crypto',
      'setTimeout',
      'setInterval',
      'WeakRef',
      'FinalizationRegistry',
    ),
);
/** These names count as properties too, as in `Math.random`. */
const PROPERTIES: ReadonlySet<string> = new Set([
  'require',
  'prototype',
  '__proto__',
  'constructor',
  'random',
]);

/**
 * Finds the first place where a module may use something that its imports do not show, as in
 * `line 3 uses process`.
 * @param isKnown whether the caller accounts for an imported module
 */
export function escapeIn(
  ts: Compiler,
  path: string,
  text: string,
  isKnown: (specifier: string) => boolean,
): string | undefined {
  const source = ts.createSourceFile(path, text, ts.ScriptTarget.ES2023, true);
  const isUnknown = (name: Node): boolean => !ts.isStringLiteral(name) || !isKnown(name.text);
  const isProperty = (node: Node, parent: Node): boolean =>
    (ts.isPropertyAccessExpression(parent) ||
      ts.isPropertyAssignment(parent) ||
      ts.isClassElement(parent)) &&
    parent.name === node;
  // An assignment such as `Math.max = ...` affects other modules.
  const isOfGlobal = (node: Node): boolean =>
    ts.isPropertyAccessExpression(node) &&
    ts.isIdentifier(node.expression) &&
    node.expression.text in globalThis;
  // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: one case for each kind of node
  const find = (node: Node): Node | undefined => {
    if (
      ts.isInterfaceDeclaration(node) ||
      (ts.isTypeNode(node) && !ts.isExpressionWithTypeArguments(node))
    )
      return undefined;
    if (ts.isImportDeclaration(node) || ts.isExportDeclaration(node)) {
      const isType = ts.isImportDeclaration(node) ? node.importClause?.isTypeOnly : node.isTypeOnly;
      return isType !== true &&
        node.moduleSpecifier !== undefined &&
        isUnknown(node.moduleSpecifier)
        ? node.moduleSpecifier
        : undefined;
    }
    if (ts.isIdentifier(node))
      return PROPERTIES.has(node.text) || (GLOBALS.has(node.text) && !isProperty(node, node.parent))
        ? node
        : undefined;
    if (ts.isStringLiteralLike(node))
      return ts.isElementAccessExpression(node.parent) && PROPERTIES.has(node.text)
        ? node
        : undefined;
    if (
      ts.isBinaryExpression(node) &&
      /(?<![=!<>])=$/.test(ts.tokenToString(node.operatorToken.kind) ?? '') &&
      isOfGlobal(node.left)
    )
      return node.left;
    const isDynamic =
      node.kind === ts.SyntaxKind.ImportKeyword ||
      ts.isMetaProperty(node) ||
      ts.isExternalModuleReference(node);
    return isDynamic ? node : node.forEachChild(find);
  };
  const found = find(source);
  return (
    found &&
    `line ${source.getLineAndCharacterOfPosition(found.getStart()).line + 1} uses ${found.getText()}`
  );
}

/** Packages and entry points that do no I/O, although they use some of the names above. */
const PURE =
  /^(immer|immutable|ts-pattern)$|^(lockstep-consensus)\/(live|conformance|tla|itf|core|system|replica|client|storage|(multi-)?paxos|(basic-)?(pull-)?raft)$/;

/** The hash of a pure package, or undefined if the specifier or its file belongs to none. */
function pureHash(specifier: string, file: string): string | undefined {
  const [, other, own] = PURE.exec(specifier) ?? [];
  let root = dirname(file);
  while (!existsSync(join(root, 'package.json')) && root !== dirname(root)) root = dirname(root);
  if ((other ?? own) === undefined || pathIn(join(root, 'dist'), file) === undefined)
    return undefined;
  const { name } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  return name === (other ?? own)
    ? loadedHash(root, own === undefined ? undefined : BUILT)
    : undefined;
}

/**
 * The modules that a file of bindings imports, packages included. Call this before loading them, so
 * that an edit in between is noticed.
 */
export async function codeInputs(cwd: string, path: string): Promise<Inputs> {
  if (path.endsWith('.json')) return `${path} runs another program`;
  if (/--(import|require|[\w-]*loader)\b|(^|\s)-r\b/.test(process.env.NODE_OPTIONS ?? ''))
    return 'NODE_OPTIONS loads other code';
  try {
    // `conform` would read the tsconfig.json beside the link, and `mutate` the one beside its
    // target.
    if (lstatSync(resolve(cwd, path)).isSymbolicLink()) return `${path} is a symbolic link`;
    const entry = realpathSync(resolve(cwd, path));
    const ts = loadCompiler();
    const resolver = new Resolver(dirname(entry));
    const emitter = new Emitter(resolver);
    const files = new Set([entry]);
    const modules: unknown[] = [];
    for (const file of files) {
      const text = decodeText(readFileSync(file));
      // The JavaScript reflects the module's tsconfig.json, and the declarations that it inlines.
      const emitted = isTypeScript(file) ? emitter.emit(file, text) : undefined;
      const isRequired = emitted?.format === 'commonjs';
      const imported = new Map<string, string>();
      const follow = (specifier: string): boolean => {
        if (specifier.split('/')[0] === 'lockstep-consensus' && !PURE.test(specifier)) return false;
        const found = resolver.locate(specifier, file, isRequired)?.file;
        if (found === undefined) return false;
        const hash = pureHash(specifier, found);
        if (hash === undefined) files.add(found);
        imported.set(specifier, hash ?? relative(cwd, found));
        return true;
      };
      if (!/\.([cm]?[jt]s|json)$/.test(file)) return `the code imports ${relative(cwd, file)}`;
      const way = file.endsWith('.json') ? undefined : escapeIn(ts, file, text, follow);
      if (way !== undefined)
        return `the code may depend on more than its imports: ${relative(cwd, file)}, ${way}`;
      modules.push([relative(cwd, file), text, emitted?.code, declaredFormat(file), imported]);
    }
    // The locale decides the order of `localeCompare`.
    return inputsOf(
      cwd,
      [modules, ts.version, new Intl.Collator().resolvedOptions().locale],
      [...files],
    );
  } catch (error) {
    return messageOf(error);
  }
}
