import { createHash } from 'node:crypto';
import { endOfComment, nextModule, tokensOf } from '../../conformance/checker/syntax/tokens.ts';

/**
 * A digest of a module without its comments and empty lines. It includes each token's column,
 * because alignment decides which list a conjunct or disjunct belongs to.
 */
export function digestOf(name: string, text: string): string {
  const hash = createHash('sha256');
  let at = nextModule(text, 0) ?? 0;
  for (const { start, length, column } of tokensOf({ path: `${name}.tla`, text }, at)) {
    hash.update(
      JSON.stringify([pragmasIn(text.slice(at, start)), column, text.slice(start, start + length)]),
    );
    at = start + length;
  }
  return hash.digest('hex');
}

/**
 * The pragmas in the text between two tokens. A pragma, `(*{ ... }*)`, is a comment in TLA+, but
 * tlapm reads it to choose a prover.
 */
function pragmasIn(gap: string): readonly string[] {
  const pragmas: string[] = [];
  const comment = /\\\*.*|\(\*\{?/g;
  for (let found = comment.exec(gap); found !== null; found = comment.exec(gap)) {
    if (found[0].startsWith('(*')) comment.lastIndex = endOfComment(gap, found.index) ?? gap.length;
    if (found[0] === '(*{') pragmas.push(gap.slice(found.index, comment.lastIndex));
  }
  return pragmas;
}
