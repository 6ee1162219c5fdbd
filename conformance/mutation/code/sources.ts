/** Reads the sources of a project, and writes a mutated copy of them as JavaScript. */

import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, posix, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Node, SourceFile, TypeChecker } from 'typescript';
import {
  COMPILED_COMMONJS,
  type Compiler,
  Emitter,
  isTypeScript,
  loadCompiler,
  type Resolve,
  Resolver,
} from '../../runner/index-node.ts';
import { decodeText, getOrCompute, messageOf, once } from '../../support/index.ts';
import { type Edits, filesOf, mutate, StaleMutant } from '../edit.ts';
import { MutationSetupError } from '../verdict.ts';
import { withLoopLimits } from './loop-limits.ts';

export { type Compiler, loadCompiler };

/** The entry module and everything that it imports, by path from the root of the project. */
export interface Sources {
  readonly root: string;
  readonly entry: string;
  readonly texts: ReadonlyMap<string, string>;
  /** The modules compiled to JavaScript. */
  readonly compiled: ReadonlyMap<string, string>;
  compile(path: string, text: string): string;
  /** The path of a module in the copy. */
  nameInCopy(path: string): string;
}

export interface Entry {
  readonly entry: string;
  /** Compiles a TypeScript file to an ES module, if the caller has a faster way than the loader. */
  readonly stripTypes?: ((path: string, text: string) => string) | undefined;
  /** Whether an endless loop throws. */
  readonly limitsLoops?: boolean;
}

/**
 * Reads and compiles everything that an entry module imports at run time, except packages.
 * @throws MutationSetupError
 */
export async function readSources(
  folder: string,
  { entry, stripTypes, limitsLoops }: Entry,
): Promise<Sources> {
  const root = realpathSync(folder);
  const ts = loadCompiler();
  const resolver = new Resolver(root);
  const emitter = new Emitter(resolver);
  const texts = new Map<string, string>();
  const compiled = new Map<string, string>();
  const names = new Map<string, string>();
  const nameInCopy = (path: string): string => names.get(path) ?? path;
  const visit = (path: string): string => {
    if (!texts.has(path)) {
      const text = readSource(root, path);
      texts.set(path, text);
      compiled.set(path, translate(path, text));
    }
    return nameInCopy(path);
  };
  const translate = (path: string, text: string): string => {
    const { code, suffix } =
      stripTypes !== undefined && path.endsWith('.ts')
        ? { code: stripTypes(path, text), suffix: '.js' }
        : javaScriptOf(emitter, root, path, text);
    const own = getOrCompute(names, path, () =>
      path.replaceAll('../', '_parent/').replace(/\.\w+$/, suffix),
    );
    const limited = limitsLoops ? withLoopLimits(ts, code) : code;
    return relocated(ts, join(root, path), limited, resolver.locate, (file) => {
      const name = visit(relative(root, file).replaceAll('\\', '/'));
      return `./${posix.relative(posix.dirname(own), name)}`;
    });
  };
  // The schemata are compiled for every model, so the latest result for each file is kept.
  const latest = new Map<string, { readonly text: string; readonly output: string }>();
  const compile = (path: string, text: string): string => {
    const known = latest.get(path);
    const output = known?.text === text ? known.output : translate(path, text);
    latest.set(path, { text, output });
    return output;
  };
  visit(entry);
  return { root, entry, texts, compiled, compile, nameInCopy };
}

/**
 * Compiles a module as the loader does. The suffix of its copy tells Node whether it is CommonJS.
 * @throws MutationSetupError
 */
function javaScriptOf(
  emitter: Emitter,
  root: string,
  path: string,
  text: string,
): { readonly code: string; readonly suffix: string } {
  const moduleSuffix = /\.m[jt]s$/.test(path) ? '.mjs' : '.js';
  if (!isTypeScript(path)) {
    const isCommonJs =
      path.endsWith('.cjs') ||
      (path.endsWith('.js') && !/^\s*(import|export)\b(?!\s*\()/m.test(text));
    return { code: text, suffix: isCommonJs ? '.cjs' : moduleSuffix };
  }
  try {
    const { code, format } = emitter.emit(join(root, path), text);
    return { code, suffix: format === 'commonjs' ? COMPILED_COMMONJS : moduleSuffix };
  } catch (error) {
    throw new MutationSetupError(`${path} cannot be compiled: ${messageOf(error)}`);
  }
}

/**
 * Rewrites a module so that it runs in the copy. It imports the copies of other sources, but finds
 * packages and data files where the original does.
 * @param inCopy returns the specifier of a file's copy
 */
function relocated(
  ts: Compiler,
  file: string,
  text: string,
  locate: Resolve,
  inCopy: (file: string) => string,
): string {
  const source = ts.createSourceFile('module.js', text, ts.ScriptTarget.ES2023);
  const meta = new Map(
    Object.entries({ url: pathToFileURL(file).href, filename: file, dirname: dirname(file) }),
  );
  const globals = new Map(
    /\b__(dir|file)name\s*=/.test(text)
      ? []
      : Object.entries({ __filename: file, __dirname: dirname(file) }),
  );
  const specifierFor = (specifier: string, parent: Node): string | undefined => {
    const called = ts.isCallExpression(parent) ? parent.expression.getText(source) : '';
    const isRequired = called === 'require' && !ts.isExternalModule(source);
    if (
      !(
        isRequired ||
        called === 'import' ||
        ts.isImportDeclaration(parent) ||
        ts.isExportDeclaration(parent)
      )
    )
      return undefined;
    const found = locate(specifier, file, isRequired);
    if (found === undefined) return undefined;
    if (found.isCopied) return inCopy(found.file);
    return isRequired ? found.file : pathToFileURL(found.file).href;
  };
  const valueFor = (node: Node, parent: Node): string | undefined => {
    if (ts.isStringLiteralLike(node)) return specifierFor(node.text, parent);
    if (ts.isIdentifier(node))
      return 'name' in parent && parent.name === node ? undefined : globals.get(node.text);
    return ts.isPropertyAccessExpression(node) && ts.isMetaProperty(node.expression)
      ? meta.get(node.name.text)
      : undefined;
  };
  let out = '';
  let at = 0;
  const visit = (parent: Node): void =>
    parent.forEachChild((node) => {
      const value = valueFor(node, parent);
      if (value === undefined) return visit(node);
      out += `${text.slice(at, node.getStart(source))}${JSON.stringify(value)}`;
      at = node.end;
    });
  visit(source);
  return `${out}${text.slice(at)}`;
}

/**
 * The declarations of the standard library and of packages, by path. All protocols share them, and
 * parsing them is slow.
 */
const declarations = new Map<string, SourceFile | undefined>();

/**
 * Creates a type checker for the sources.
 * @param roots the files to parse, with all that they import
 */
export function typedProgram(
  ts: Compiler,
  { root, texts }: Pick<Sources, 'root' | 'texts'>,
  roots: readonly string[],
): { readonly checker: TypeChecker; readonly fileAt: (path: string) => SourceFile } {
  const { ES2023 } = ts.ScriptTarget;
  const options = {
    target: ES2023,
    lib: ['lib.es2023.d.ts'],
    types: [],
    strict: true,
    allowJs: true,
    moduleResolution: ts.ModuleResolutionKind.Bundler,
  };
  const nameOf = (path: string): string => join(root, path).replaceAll('\\', '/');
  const files = new Map(
    [...texts].map(([path, text]) => [
      nameOf(path),
      once(() => ts.createSourceFile(nameOf(path), text, ES2023, true)),
    ]),
  );
  const host = ts.createCompilerHost(options, true);
  const read = host.getSourceFile;
  host.jsDocParsingMode = ts.JSDocParsingMode.ParseNone;
  host.getSourceFile = (name, version) => {
    if (!/\.d\.[cm]?ts$/.test(name)) return files.get(name)?.() ?? read(name, version);
    return getOrCompute(declarations, name, () => read(name, version));
  };
  return {
    checker: ts.createProgram(roots.map(nameOf), options, host).getTypeChecker(),
    fileAt: (path) => files.get(nameOf(path))?.() ?? ts.createSourceFile(path, '', ES2023),
  };
}

/** Returns the specifiers of the modules that a module imports or re-exports. */
export function importsOf(ts: Compiler, text: string): readonly string[] {
  // `preProcessFile` misses `export * as name`.
  const listed = text.replaceAll(/^export \* as \w+ from/gm, 'export * from');
  return ts.preProcessFile(listed, true, false).importedFiles.map(({ fileName }) => fileName);
}

function readSource(root: string, path: string): string {
  try {
    return decodeText(readFileSync(join(root, path)));
  } catch {
    throw new MutationSetupError(
      `Cannot read the source ${path} in ${root} to make mutants from it`,
    );
  }
}

/** Strips the types from one of Lockstep's own modules. */
export function transpile(ts: Compiler, path: string, text: string): string {
  const { outputText, diagnostics } = ts.transpileModule(text, {
    fileName: path,
    reportDiagnostics: true,
    compilerOptions: {
      target: ts.ScriptTarget.ES2023,
      module: path.endsWith('.cts') ? ts.ModuleKind.CommonJS : ts.ModuleKind.ESNext,
      verbatimModuleSyntax: true,
      rewriteRelativeImportExtensions: true,
    },
  });
  const [first] = diagnostics ?? [];
  if (first !== undefined)
    throw new MutationSetupError(
      `${path} cannot be compiled: ${ts.flattenDiagnosticMessageText(first.messageText, ' ')}`,
    );
  return outputText;
}

/** Compiles the files that a mutant changes, by path. @throws StaleMutant, MutationSetupError */
export function compileMutant(sources: Sources, mutant: Edits): ReadonlyMap<string, string> {
  return new Map(
    filesOf(mutant).map((file) => {
      const text = sources.texts.get(file);
      if (text === undefined)
        throw new StaleMutant(mutant, file, `${sources.entry} does not import it`);
      return [file, sources.compile(file, mutate(mutant, file, text))];
    }),
  );
}

/** A mutated copy of the sources, on disk. */
export interface Copy {
  readonly folder: string;
  /** The URL of the entry module. */
  readonly url: string;
  remove(): void;
}

/**
 * Writes the copy to a temporary folder, where Node can load it.
 * @throws StaleMutant, MutationSetupError
 */
export function writeCopy(sources: Sources, mutant: Edits): Copy {
  const mutated = compileMutant(sources, mutant);
  const folder = mkdtempSync(join(tmpdir(), 'lockstep-mutant-'));
  const remove = (): void => rmSync(folder, { recursive: true, force: true });
  try {
    writeFileSync(join(folder, 'package.json'), '{ "type": "module" }\n');
    for (const [path, text] of sources.compiled) {
      const target = join(folder, sources.nameInCopy(path));
      mkdirSync(dirname(target), { recursive: true });
      writeFileSync(target, mutated.get(path) ?? text);
    }
  } catch (error) {
    remove();
    throw error;
  }
  return {
    folder,
    url: pathToFileURL(join(folder, sources.nameInCopy(sources.entry))).href,
    remove,
  };
}
