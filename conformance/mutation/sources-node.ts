/** Reads the sources of a protocol, and writes a mutated copy of them as JavaScript. */

import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join, posix } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { SourceFile, TypeChecker } from 'typescript';
import type { Catalogue } from './catalogue.ts';
import { type Edits, filesOf, mutate, StaleMutant } from './edit.ts';

/** The types of syntax nodes. */
export type {
  BinaryExpression,
  BindingName,
  Block,
  CallExpression,
  ClassElement,
  ExportDeclaration,
  Expression,
  Identifier,
  ImportDeclaration,
  Node,
  ObjectLiteralExpression,
  ParameterDeclaration,
  PropertyAccessExpression,
  SourceFile,
  Type,
  TypeChecker,
} from 'typescript';

/** The TypeScript compiler. It is a development dependency, so it may not be installed. */
export type Compiler = typeof import('typescript');

/** The entry module and everything that it imports, by path from the root of the package. */
export interface Sources {
  readonly root: string;
  readonly entry: string;
  readonly texts: ReadonlyMap<string, string>;
  /** The modules compiled to JavaScript. */
  readonly compiled: ReadonlyMap<string, string>;
  /** The packages that the modules import. */
  readonly packages: readonly string[];
  compile(path: string, text: string): string;
}

/** An error that prevents the run from starting. */
export class MutationSetupError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'MutationSetupError';
  }
}

/** @throws MutationSetupError if the compiler is not installed */
export async function loadCompiler(): Promise<Compiler> {
  try {
    // `require` is faster than `import` here, because `import` makes Node.js scan the nine megabytes twice more.
    return createRequire(import.meta.url)('typescript');
  } catch {
    throw new MutationSetupError(
      'To make mutants from the TypeScript sources, install the package typescript: npm install --save-dev typescript',
    );
  }
}

/** Reads and compiles everything that the catalogue's entry module imports. @throws MutationSetupError */
export async function readSources(root: string, catalogue: Pick<Catalogue, 'entry'>): Promise<Sources> {
  const ts = await loadCompiler();
  const texts = new Map<string, string>();
  const compiled = new Map<string, string>();
  const packages = new Set<string>();
  // The schemata are compiled for every model, so the latest result for each file is kept.
  const latest = new Map<string, { readonly text: string; readonly output: string }>();
  const compile = (path: string, text: string): string => {
    const known = latest.get(path);
    const output = known?.text === text ? known.output : transpile(ts, path, text);
    latest.set(path, { text, output });
    return output;
  };
  const visit = (path: string): void => {
    if (texts.has(path)) return;
    const text = readSource(root, path);
    texts.set(path, text);
    compiled.set(path, compile(path, text));
    for (const name of importsOf(ts, text)) {
      if (name.startsWith('.')) visit(posix.join(posix.dirname(path), name));
      else if (!name.startsWith('node:')) packages.add(packageName(name));
    }
  };
  visit(catalogue.entry);
  return { root, entry: catalogue.entry, texts, compiled, packages: [...packages], compile };
}

/** The declarations of the standard library and of packages, by path. All protocols share them, and parsing them is slow. */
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
  const files = new Map([...texts].map(([path, text]) => [nameOf(path), ts.createSourceFile(nameOf(path), text, ES2023, true)]));
  const host = ts.createCompilerHost(options, true);
  const read = host.getSourceFile;
  host.jsDocParsingMode = ts.JSDocParsingMode.ParseNone;
  host.getSourceFile = (name, version) => {
    if (!files.has(name) && !declarations.has(name)) declarations.set(name, read(name, version));
    return files.get(name) ?? declarations.get(name);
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
    return readFileSync(join(root, path), 'utf8');
  } catch {
    throw new MutationSetupError(`Cannot read the source ${path} in ${root} to make mutants from it`);
  }
}

/** Returns the package of a specifier, such as `@scope/name` for `@scope/name/part`. */
export function packageName(specifier: string): string {
  return specifier.split('/', specifier.startsWith('@') ? 2 : 1).join('/');
}

/** Strips the types from one module. A mutant does not have to pass the type checker. */
export function transpile(ts: Compiler, path: string, text: string): string {
  const { outputText, diagnostics } = ts.transpileModule(text, {
    fileName: path,
    reportDiagnostics: true,
    compilerOptions: {
      target: ts.ScriptTarget.ES2023,
      module: ts.ModuleKind.ESNext,
      verbatimModuleSyntax: true,
      rewriteRelativeImportExtensions: true,
    },
  });
  const [first] = diagnostics ?? [];
  if (first !== undefined)
    throw new MutationSetupError(`${path} cannot be compiled: ${ts.flattenDiagnosticMessageText(first.messageText, ' ')}`);
  return outputText;
}

/** Compiles the files that a mutant changes, by path. @throws StaleMutant, MutationSetupError */
export function compileMutant(sources: Sources, mutant: Edits): ReadonlyMap<string, string> {
  return new Map(
    filesOf(mutant).map((file) => {
      const text = sources.texts.get(file);
      if (text === undefined) throw new StaleMutant(mutant, file, `${sources.entry} does not import it`);
      return [file, sources.compile(file, mutate(mutant, file, text))];
    }),
  );
}

/** A mutated copy of the sources, on disk. */
interface Copy {
  readonly folder: string;
  /** The URL of the entry module. */
  readonly url: string;
  remove(): void;
}

/** Writes the copy to a temporary folder, where Node can load it. @throws StaleMutant, MutationSetupError */
export function writeCopy(sources: Sources, mutant: Edits): Copy {
  const mutated = compileMutant(sources, mutant);
  const folder = mkdtempSync(join(tmpdir(), `lockstep-mutant-${mutant.id}-`));
  const remove = (): void => rmSync(folder, { recursive: true, force: true });
  try {
    writeFileSync(join(folder, 'package.json'), '{ "type": "module" }\n');
    for (const [path, text] of sources.compiled) {
      const target = join(folder, javascriptName(path));
      mkdirSync(dirname(target), { recursive: true });
      writeFileSync(target, mutated.get(path) ?? text);
    }
    for (const name of sources.packages) linkPackage(sources.root, folder, name);
  } catch (error) {
    remove();
    throw error;
  }
  return { folder, url: pathToFileURL(join(folder, javascriptName(sources.entry))).href, remove };
}

function javascriptName(path: string): string {
  return path.replace(/\.ts$/, '.js');
}

/** Links a dependency into a copy. The copy is outside the package, so Node would not find the dependency otherwise. */
export function linkPackage(root: string, folder: string, name: string): void {
  for (let above = root; ; above = dirname(above)) {
    const target = join(above, 'node_modules', name);
    if (existsSync(target)) {
      const link = join(folder, 'node_modules', name);
      mkdirSync(dirname(link), { recursive: true });
      symlinkSync(target, link, 'junction');
      return;
    }
    if (above === dirname(above)) throw new MutationSetupError(`The package ${name}, which the sources import, is not installed`);
  }
}

/** Returns whether any line from `first` to `last` of a file has changed. */
export type Changed = (file: string, first: number, last: number) => boolean;

/**
 * Finds the lines that differ from a revision, committed or not. All lines of an untracked file count as changed.
 * @param until a second revision to compare with instead of the working tree @throws MutationSetupError
 */
export function changedLines(root: string, revision: string, until?: string): Changed {
  const git = (...args: readonly string[]): string => {
    try {
      return execFileSync('git', args, { cwd: root, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'], maxBuffer: 2 ** 28 });
    } catch (error) {
      const stderr = error instanceof Error && 'stderr' in error ? String(error.stderr).trim() : '';
      throw new MutationSetupError(`git cannot list the changes since ${revision}: ${stderr || String(error)}`);
    }
  };
  // `--end-of-options` keeps a name that starts with a dash from being read as an option.
  const commit = git('rev-parse', '--verify', '--end-of-options', `${revision}^{commit}`).trim();
  const diff = git(
    'diff',
    '--no-color',
    '--no-ext-diff',
    '--no-renames',
    '--relative',
    '--unified=0',
    '--src-prefix=a/',
    '--dst-prefix=b/',
    commit,
    ...(until === undefined ? [] : [until]),
  );
  const fresh = new Set(until === undefined ? git('ls-files', '--others', '--exclude-standard', '-z').split('\0') : []);
  const changes = hunksOf(diff);
  return (file, first, last) => fresh.has(file) || (changes.get(file) ?? []).some((hunk) => hunk.first <= last && first <= hunk.last);
}

interface Hunk {
  readonly first: number;
  readonly last: number;
}

/** Returns the new lines of each file. For a pure deletion, it returns the two neighbouring lines. */
function hunksOf(diff: string): ReadonlyMap<string, readonly Hunk[]> {
  const hunks = new Map<string, Hunk[]>();
  let file: Hunk[] = [];
  for (const line of diff.split('\n')) {
    const name = /^\+\+\+ b\/(.*?)\t?$/.exec(line)?.[1];
    if (name !== undefined) {
      file = [];
      hunks.set(name, file);
    }
    const [, start, count = '1'] = /^@@ -\S+ \+(\d+)(?:,(\d+))? @@/.exec(line) ?? [];
    if (start === undefined) continue;
    const first = Number(start);
    file.push(count === '0' ? { first, last: first + 1 } : { first, last: first + Number(count) - 1 });
  }
  return hunks;
}
