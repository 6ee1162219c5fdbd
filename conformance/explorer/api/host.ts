/** The explorer's access to files. A browser fetches them, and a test reads them from the disk. */
import type { Loc, ModuleReader, Source } from '../../checker/index.ts';
import type { Place } from './types.ts';

/** File contents, keyed by their path from the package root. */
export type Texts = ReadonlyMap<string, string>;

export interface Host {
  /** All modules, configurations and manifests under spec/. */
  specifications(): Promise<Texts>;
  /**
   * The code of the protocols and their mutants, as `codeTexts` generates it when the page is
   * built.
   */
  code(): Promise<Texts>;
}

/** The folder of a path, without the slash. */
export function folderOf(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf('/')));
}

/** Joins a path to a folder and resolves `..`. */
export function joined(folder: string, path: string): string {
  const out: string[] = [];
  for (const part of `${folder}/${path}`.split('/')) {
    if (part === '..') out.pop();
    else if (part !== '' && part !== '.') out.push(part);
  }
  return out.join('/');
}

/** A file as a source for the engine. @throws Error if the file is missing */
export function sourceOf(texts: Texts, path: string): Source {
  const text = texts.get(path);
  if (text === undefined) throw new Error(`There is no file ${path}`);
  return { path, text };
}

/** Looks for a module beside the module that refers to it, and then in `folders`. */
export function readerOf(texts: Texts, folders: readonly string[]): ModuleReader {
  // A module outside the project, such as a shipped one, has an absolute path.
  const sources = new Map([...texts].map(([path, text]) => [joined('', path), { path, text }]));
  return (name, from) => {
    for (const folder of [folderOf(from.path), ...folders]) {
      const source = sources.get(joined(folder, `${name}.tla`));
      if (source !== undefined) return source;
    }
    return undefined;
  };
}

/** The locations of a definition. */
interface Definition {
  readonly loc: Loc;
  readonly body: { readonly loc: Loc } | undefined;
}

export function placeOf({ source, line, endLine }: Loc): Place {
  return { path: source.path, line, endLine };
}

/** A definition of a specification, from the comment above it to the end of its body. */
export function definitionPlace({ loc, body }: Definition): Place {
  const lines = loc.source.text.split('\n');
  let { line } = loc;
  while (/^\s*\\\*/.test(lines[line - 2] ?? '')) line -= 1;
  return { path: loc.source.path, line, endLine: Math.max(loc.endLine, body?.loc.endLine ?? 0) };
}

/**
 * The location of a top-level function, including its comment. The text must be formatted as the
 * formatter writes it.
 */
export function functionPlace(path: string, text: string, name: string): Place | undefined {
  const lines = text.split('\n');
  const head = lines.findIndex(
    (line) => /^(?:export )?function ([\w$]+)[(<]/.exec(line)?.[1] === name,
  );
  if (head < 0) return undefined;
  // A wrapped signature can also have a line that starts with a brace.
  const end = lines.findIndex((line, i) => i >= head && /^\};?\s*($|\/)/.test(line));
  let start = head;
  while (start > 0 && /^(\/\*\*| \*)/.test(lines[start - 1] ?? '')) start -= 1;
  return { path, line: start + 1, endLine: end + 1 };
}
