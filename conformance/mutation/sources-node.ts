/** The source of a protocol as JavaScript in a folder of its own, with one change in it. */

import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join, posix } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Catalogue } from './catalogue.ts';
import { type Edits, filesOf, mutate, StaleMutant } from './edit.ts';

/** What syntax trees consist of. */
export type {
  BinaryExpression,
  BindingName,
  CallExpression,
  ExportDeclaration,
  Expression,
  ImportDeclaration,
  Node,
  ObjectLiteralExpression,
  SourceFile,
} from 'typescript';

/** The part of the TypeScript compiler that is needed; it is a tool of this package's developers and may not be installed. */
export type Compiler = typeof import('typescript');

/** The modules that the entry reaches, by path from the root of the package. */
export interface Sources {
  readonly root: string;
  readonly entry: string;
  readonly texts: ReadonlyMap<string, string>;
  /** The same as JavaScript. */
  readonly compiled: ReadonlyMap<string, string>;
  /** Packages that they import. */
  readonly packages: readonly string[];
  compile(path: string, text: string): string;
}

/** Why the run cannot even start. */
export class MutationSetupError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'MutationSetupError';
  }
}

/** @throws MutationSetupError where it is not installed */
export async function loadCompiler(): Promise<Compiler> {
  try {
    // Node.js reads the nine megabytes of it twice more where they are imported.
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
  const compile = (path: string, text: string): string => transpile(ts, path, text);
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

/** What a module imports, or exports of others. */
export function importsOf(ts: Compiler, text: string): readonly string[] {
  // The compiler's list has no `export * as name`.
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

/** `@scope/name/part` is of the package `@scope/name`. */
export function packageName(specifier: string): string {
  return specifier.split('/', specifier.startsWith('@') ? 2 : 1).join('/');
}

/** The types are only taken away, module by module: that a mutant makes sense to the compiler is not asked here. */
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

/** The mutated files, compiled, by path. @throws StaleMutant, MutationSetupError */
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
  /** The address of the entry module. */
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

/** The copy stands outside of the package, where Node would not find what the package depends on. */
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

// Which lines have changed since a revision, as git knows it.

/** Whether any of the lines from `first` to `last` of a file has changed. */
export type Changed = (file: string, first: number, last: number) => boolean;

/**
 * All that differs from the revision, committed or not; a file that git does not know yet has changed as a whole.
 * @param until another revision, in the place of the files as they are @throws MutationSetupError
 */
export function changedLines(root: string, revision: string, until?: string): Changed {
  const git = (...args: readonly string[]): string => {
    try {
      return execFileSync('git', args, { cwd: root, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'], maxBuffer: 2 ** 28 });
    } catch (error) {
      const said = error instanceof Error && 'stderr' in error ? String(error.stderr).trim() : '';
      throw new MutationSetupError(`git cannot list the changes since ${revision}: ${said || String(error)}`);
    }
  };
  // A name that begins with a dash is no option.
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

/** The lines that are new, by file; where lines are only gone, the two beside them count. */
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
