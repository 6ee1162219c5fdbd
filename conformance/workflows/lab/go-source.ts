/**
 * Reads and edits Go source with patterns. No edit moves a line, so messages about the copy also
 * fit the original.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { isRegularFile, readTextFile } from '../../support/index-node.ts';

const COMMENTS_AND_LITERALS =
  /\/\/.*|\/\*[\s\S]*?\*\/|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|`[^`]*`/g;
const IMPORTS = /\bimport\s*(?:\([^)]*\)|[\w.]*\s*"[^"]*")/g;

/** The source with spaces in place of its comments, and of the text between its quotes. */
export function codeOf(source: string): string {
  const blank = (text: string): string => text.replace(/[^\n]/g, ' ');
  return source.replace(COMMENTS_AND_LITERALS, (text) =>
    text.startsWith('/') ? blank(text) : `"${blank(text.slice(1, -1))}"`,
  );
}

/**
 * Replaces the matches that are outside comments and literals.
 * @param edit gets the original text of a match
 */
export function replaceCode(
  source: string,
  pattern: RegExp,
  edit: (text: string) => string,
): string {
  return [...codeOf(source).matchAll(pattern)].reduceRight((text, { index, 0: match }) => {
    const end = index + match.length;
    return text.slice(0, index) + edit(text.slice(index, end)) + text.slice(end);
  }, source);
}

export function replaceImports(source: string, edit: (path: string) => string): string {
  return replaceCode(source, IMPORTS, (block) =>
    replaceCode(block, /"[^"]*"/g, (quoted) => `"${edit(quoted.slice(1, -1))}"`),
  );
}

export function importsOf(source: string): readonly string[] {
  const paths: string[] = [];
  replaceImports(source, (path) => {
    paths.push(path);
    return path;
  });
  return paths;
}

/** Whether `go build` reads a file of this name. */
export function isSource(name: string): boolean {
  return /^[^._].*\.go$/.test(name) && !name.endsWith('_test.go');
}

/** The text of each file of a package, by its name. */
export function sourcesIn(folder: string): ReadonlyMap<string, string> {
  const names = readdirSync(folder).filter(
    (name) => isSource(name) && isRegularFile(join(folder, name)),
  );
  return new Map(names.map((name) => [name, readTextFile(join(folder, name))]));
}

export interface Method {
  readonly parameters: readonly string[];
  readonly body: string;
}

/**
 * The declarations of a method of `Raft`. There may be several, in files with build constraints.
 * @param code as `codeOf` returns it
 */
export function raftMethods(code: string, name: string): readonly Method[] {
  const head = new RegExp(
    `\\bfunc\\s*\\([^)]*\\bRaft\\s*\\)\\s*${name}\\s*\\(([^()]*)\\)[^{]*\\{`,
    'g',
  );
  return [...code.matchAll(head)].map(({ index, 0: text, 1: list = '' }) => ({
    parameters: list.split(',').flatMap((parameter) => parameter.trim().match(/^\S+/) ?? []),
    body: blockAt(code, index + text.length),
  }));
}

/** The text from just after an opening brace to the brace that closes it. */
function blockAt(code: string, start: number): string {
  let depth = 1;
  for (let at = start; at < code.length; at++) {
    if (code[at] === '{') depth += 1;
    else if (code[at] === '}' && --depth === 0) return code.slice(start, at);
  }
  return code.slice(start);
}
