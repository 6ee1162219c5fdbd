/** All that a command prints passes through here, so that no printer has to remember to escape users' text. */
import { terminalText } from '../../text/escape.ts';
import type { Io, LastWords } from '../shared/host.ts';

const ESCAPE = '\u001b';
/** Bold, dim and the colours of text. None of them hides or moves anything. */
const STYLE = new RegExp(`(${ESCAPE}\\[(?:[12]|22|3[1-69])m)`);
/** How a line of progress, or the table of a cluster, replaces the one before it. */
const REDRAW = new RegExp(`^(?:\\r${ESCAPE}\\[2K|${ESCAPE}\\[\\d+A\\r${ESCAPE}\\[J)`);

export function escaping(io: Io): Pick<Io, 'out' | 'err'> & { words(words: LastWords): LastWords } {
  const safe = (text: string): string => terminalText(text, io.colors ? STYLE : undefined);
  return {
    out: (text) => io.out(safe(text)),
    err(text) {
      const redraw = (io.live ? REDRAW.exec(text)?.[0] : undefined) ?? '';
      io.err(redraw + safe(text.slice(redraw.length)));
    },
    words: (words) => ({ ...words, stdout: safe(words.stdout), stderr: safe(words.stderr) }),
  };
}
