/** Loads the recorded and the current declarations into the TypeScript compiler. */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import ts from 'typescript';

/** Begins a file in a record, before its path. */
export const HEADING = '//// ';

const COMPILER_OPTIONS: ts.CompilerOptions = {
  strict: true,
  exactOptionalPropertyTypes: true,
  module: ts.ModuleKind.NodeNext,
  moduleResolution: ts.ModuleResolutionKind.NodeNext,
  target: ts.ScriptTarget.ES2023,
  lib: ['lib.es2023.d.ts'],
  types: ['node'],
  allowImportingTsExtensions: true,
  resolveJsonModule: true,
  noEmit: true,
  skipLibCheck: true,
};

/** The declarations of each part of a package, by the part's path. */
export function partsOf(root: string): ReadonlyMap<string, string> {
  const {
    exports,
  }: { readonly exports: Readonly<Record<string, string | { readonly types: string }>> } =
    JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  return new Map(
    Object.entries(exports).flatMap(([path, target]) =>
      typeof target === 'string' ? [] : [[path, target.types] as const],
    ),
  );
}

/** The files of a record, by their paths. */
export function filesOf(record: string): ReadonlyMap<string, string> {
  return new Map(
    record
      .split(`\n${HEADING}`)
      .map((text) => text.replace(HEADING, ''))
      .map(
        (text) => [text.slice(0, text.indexOf('\n')), text.slice(text.indexOf('\n') + 1)] as const,
      ),
  );
}

/** The files on disk, which all programs share. */
const parsed = new Map<string, ts.SourceFile | undefined>();

/** Creates a TypeScript program. `unwritten` contains in-memory files by path. */
export function programOf(
  files: readonly string[],
  unwritten: ReadonlyMap<string, string> = new Map(),
): ts.Program {
  const host = ts.createCompilerHost(COMPILER_OPTIONS);
  const { fileExists, readFile, getSourceFile, directoryExists } = host;
  const folders = new Set<string>();
  for (const path of unwritten.keys())
    for (let at = dirname(path); !folders.has(at); at = dirname(at)) folders.add(at);
  host.fileExists = (path) => unwritten.has(path) || fileExists(path);
  host.directoryExists = (path) => folders.has(path) || directoryExists?.(path) !== false;
  host.readFile = (path) => unwritten.get(path) ?? readFile(path);
  host.getSourceFile = (path, version, ...rest) => {
    const text = unwritten.get(path);
    if (text !== undefined) return ts.createSourceFile(path, text, version);
    if (!parsed.has(path)) parsed.set(path, getSourceFile(path, version, ...rest));
    return parsed.get(path);
  };
  return ts.createProgram(files, COMPILER_OPTIONS, host);
}

/** What a module exports. @throws Error where the file is no module */
export function moduleAt(program: ts.Program, path: string): ts.Symbol {
  const file = program.getSourceFile(path);
  const symbol = file && program.getTypeChecker().getSymbolAtLocation(file);
  if (symbol === undefined) throw new Error(`${path} exports nothing`);
  return symbol;
}
