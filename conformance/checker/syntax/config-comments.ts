/** Reads the comments of a configuration. TLC ignores them, so they can hold our settings. */
import type { Loc, Source } from '../common/errors.ts';

export const ACCEPT_COMMENT: RegExp = /^accept\s+([a-z]+)\s*:\s*(.*?)[.,]?$/;

/** The names in the comments such as `\* accept untaken: Crash, Restart`, each with its kind. */
export function acceptedNames(
  source: Source,
): readonly { readonly of: string; readonly name: string; readonly loc: Loc }[] {
  return commentLines(source).flatMap(({ text, loc }) => {
    const [, of = '', names = ''] = ACCEPT_COMMENT.exec(text) ?? [];
    return (names.match(/[^\s,]+/g) ?? []).map((name) => ({ of, name, loc }));
  });
}

/** For each kind, the names that the comments accept. */
export function acceptComments(source: Source): Readonly<Record<string, readonly string[]>> {
  const accepted = new Map<string, readonly string[]>();
  for (const { of, name } of acceptedNames(source))
    accepted.set(of, [...(accepted.get(of) ?? []), name]);
  return Object.fromEntries(accepted);
}

interface CommentLine {
  readonly text: string;
  readonly loc: Loc;
}

/** The text of each line of each comment, without the stars and spaces around it. */
export function commentLines(source: Source): readonly CommentLine[] {
  const found: CommentLine[] = [];
  let depth = 0;
  // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: one loop over the characters, with shared state
  source.text.split('\n').forEach((whole, index) => {
    const add = (from: number, to: number): void => {
      const part = whole.slice(from, to);
      const start = part.search(/[^\s*]|$/);
      const text = part.slice(start).replace(/(?<![\s*])[\s*]+$/, '');
      const line = index + 1;
      const col = from + start + 1;
      if (text !== '')
        found.push({ text, loc: { source, line, col, endLine: line, endCol: col + text.length } });
    };
    let from = 0;
    for (let at = 0; at < whole.length; at++) {
      const pair = whole.slice(at, at + 2);
      if (depth === 0 && pair === '\\*') return add(at + 2, whole.length);
      if (depth === 0 && whole[at] === '"')
        at += (/^"(?:[^"\\]|\\.)*"/.exec(whole.slice(at))?.[0].length ?? 1) - 1;
      else if (pair === '(*') {
        if (depth++ === 0) from = at + 2;
        at++;
      } else if (pair === '*)' && depth > 0) {
        if (--depth === 0) add(from, at);
        at++;
      }
    }
    if (depth > 0) add(from, whole.length);
  });
  return found;
}
