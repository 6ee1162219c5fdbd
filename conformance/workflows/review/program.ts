/** Gives the modules of a version to the compiler, which then knows what each name refers to. */
import { posix } from 'node:path';
import type { CompilerHost, Program } from 'typescript';
import type { Compiler } from '../../mutation/index-node.ts';
import type { Version } from './versions.ts';

export type Modules = Pick<Version, 'texts' | 'imports'>;

/** The program reads no files, and has neither packages nor the standard library. */
export function programOf(ts: Compiler, { texts, imports }: Modules): Program {
  const host: CompilerHost = {
    getSourceFile: (path) => {
      const text = texts.get(path);
      return text === undefined
        ? undefined
        : ts.createSourceFile(path, text, ts.ScriptTarget.Latest, true);
    },
    resolveModuleNameLiterals: (specifiers, from) =>
      specifiers.map(({ text }) => {
        const path = imports.get(from)?.get(text);
        if (path === undefined) return { resolvedModule: undefined };
        return { resolvedModule: { resolvedFileName: path, extension: posix.extname(path) } };
      }),
    fileExists: (path) => texts.has(path),
    readFile: (path) => texts.get(path),
    writeFile: () => undefined,
    getDefaultLibFileName: () => '',
    getCurrentDirectory: () => '',
    getCanonicalFileName: (path) => path,
    useCaseSensitiveFileNames: () => true,
    getNewLine: () => '\n',
  };
  const options = {
    allowJs: true,
    resolveJsonModule: true,
    noLib: true,
    types: [],
    jsx: ts.JsxEmit.Preserve,
    module: ts.ModuleKind.Preserve,
    target: ts.ScriptTarget.Latest,
  };
  const paths = [...texts.keys()].filter((path) => /\.([cm]?[jt]sx?|json)$/.test(path));
  return ts.createProgram(paths, options, host);
}
