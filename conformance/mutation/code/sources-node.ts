/** Reads the sources of a project, and writes a mutated copy of them as JavaScript. */

import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join, posix, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { TsConfigJson } from 'get-tsconfig';
import type { CompilerOptions, Node, SourceFile, TypeChecker } from 'typescript';
import {
  definesClassFields,
  type Resolve,
  readTsconfig,
  resolverFor,
} from '../../runner/index-node.ts';
import { decodeText, getOrCompute } from '../../support/index.ts';
import { type Edits, filesOf, mutate, StaleMutant } from '../edit.ts';
import { MutationSetupError } from '../verdict.ts';

export type Compiler = typeof import('typescript');

/** The entry module and everything that it imports, by path from the root of the project. */
export interface Sources {
  readonly root: string;
  readonly entry: string;
  readonly texts: ReadonlyMap<string, string>;
  /** The modules compiled to JavaScript. */
  readonly compiled: ReadonlyMap<string, string>;
  compile(path: string, text: string): string;
}

/**
 * Loads the TypeScript 6 that the build copies to `dist/typescript/`. A project may have no
 * compiler, or version 7, which lacks this API.
 */
export function loadCompiler(): Compiler {
  // `require` is faster than `import` here, because `import` makes Node.js scan the nine megabytes
  // twice more.
  return createRequire(import.meta.url)(
    import.meta.url.endsWith('.ts') ? 'typescript' : '../../../typescript/typescript.cjs',
  );
}

/**
 * Reads and compiles everything that an entry module imports at run time, except packages.
 * @throws MutationSetupError
 */
export async function readSources(
  folder: string,
  { entry }: { readonly entry: string },
): Promise<Sources> {
  const root = realpathSync(folder);
  const ts = loadCompiler();
  const tsconfig = readTsconfig(root);
  const options = classOptions(tsconfig?.config.compilerOptions ?? {});
  const locate = await resolverFor(root, tsconfig?.path);
  const texts = new Map<string, string>();
  const compiled = new Map<string, string>();
  const visit = (path: string): string => {
    if (!texts.has(path)) {
      const text = readSource(root, path);
      texts.set(path, text);
      compiled.set(path, translate(path, text));
    }
    return copyName(path, texts);
  };
  const translate = (path: string, text: string): string => {
    const javascript = /ts$/.test(path) ? transpile(ts, path, text, options) : text;
    return relocated(ts, join(root, path), javascript, locate, (file) => {
      const name = visit(relative(root, file).replaceAll('\\', '/'));
      return `./${posix.relative(posix.dirname(copyName(path, texts)), name)}`;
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
  return { root, entry, texts, compiled, compile };
}

/**
 * The options of a tsconfig.json that change what a class does. Imports of types are dropped even
 * if they are not marked.
 */
function classOptions(options: TsConfigJson.CompilerOptions): CompilerOptions {
  return {
    useDefineForClassFields: definesClassFields(options),
    experimentalDecorators: options.experimentalDecorators === true,
    verbatimModuleSyntax: false,
    rewriteRelativeImportExtensions: false,
  };
}

/** The path of a module in the copy. Its suffix tells Node whether it is CommonJS. */
function copyName(path: string, texts: Sources['texts']): string {
  const text = texts.get(path) ?? '';
  const isCommonJs =
    /\.c[jt]s$/.test(path) ||
    (path.endsWith('.js') && !/^\s*(import|export)\b(?!\s*\()/m.test(text));
  const moduleSuffix = /\.m[jt]s$/.test(path) ? '.mjs' : '.js';
  return path
    .replaceAll('../', '_parent/')
    .replace(/\.[cm]?[jt]s$/, isCommonJs ? '.cjs' : moduleSuffix);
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

/** Parses the sources, and creates a type checker for them. */
export function typedProgram(
  ts: Compiler,
  { root, texts }: Pick<Sources, 'root' | 'texts'>,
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
      ts.createSourceFile(nameOf(path), text, ES2023, true),
    ]),
  );
  const host = ts.createCompilerHost(options, true);
  const read = host.getSourceFile;
  host.jsDocParsingMode = ts.JSDocParsingMode.ParseNone;
  host.getSourceFile = (name, version) => {
    if (!/\.d\.[cm]?ts$/.test(name)) return files.get(name) ?? read(name, version);
    return getOrCompute(declarations, name, () => read(name, version));
  };
  return {
    checker: ts.createProgram([...files.keys()], options, host).getTypeChecker(),
    fileAt: (path) => files.get(nameOf(path)) ?? ts.createSourceFile(path, '', ES2023),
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

/** Strips the types from one module. A mutant does not have to pass the type checker. */
export function transpile(
  ts: Compiler,
  path: string,
  text: string,
  options: CompilerOptions = {},
): string {
  const { outputText, diagnostics } = ts.transpileModule(text, {
    fileName: path,
    reportDiagnostics: true,
    compilerOptions: {
      target: ts.ScriptTarget.ES2023,
      module: path.endsWith('.cts') ? ts.ModuleKind.CommonJS : ts.ModuleKind.ESNext,
      verbatimModuleSyntax: true,
      rewriteRelativeImportExtensions: true,
      ...options,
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
      const target = join(folder, copyName(path, sources.texts));
      mkdirSync(dirname(target), { recursive: true });
      writeFileSync(target, mutated.get(path) ?? text);
    }
  } catch (error) {
    remove();
    throw error;
  }
  return {
    folder,
    url: pathToFileURL(join(folder, copyName(sources.entry, sources.texts))).href,
    remove,
  };
}
