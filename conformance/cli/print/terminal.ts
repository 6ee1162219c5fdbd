/**
 * Escapes everything that a command prints, so that no printer has to remember to escape a user's
 * text.
 */

import { terminalText } from '../../support/index.ts';
import { withPlainCommands } from '../../support/index-node.ts';
import type { Io, OutputOnAbort } from '../shared/host.ts';

const ESCAPE = '\u001b';
/**
 * The allowed escape sequences: bold, dim and text colours. None of them hides or moves anything.
 */
const STYLE = new RegExp(`(${ESCAPE}\\[(?:[12]|22|3[1-69])m)`);
/**
 * The escape sequences with which a progress line or a cluster's table overwrites its predecessor.
 */
const REDRAW = new RegExp(`^(?:\\r${ESCAPE}\\[2K|${ESCAPE}\\[\\d+A\\r${ESCAPE}\\[J)`);

/** @param isJson whether stdout gets a JSON document */
export function escaping(
  io: Io,
  isJson = false,
): Pick<Io, 'out' | 'err'> & { words(words: OutputOnAbort): OutputOnAbort } {
  const safe = (text: string): string => terminalText(text, io.colors ? STYLE : undefined);
  const safeOut = (text: string): string => safe(isJson ? withPlainCommands(text) : text);
  return {
    out: (text) => io.out(safeOut(text)),
    err(text) {
      const redraw = (io.live ? REDRAW.exec(text)?.[0] : undefined) ?? '';
      io.err(redraw + safe(text.slice(redraw.length)));
    },
    words: (words) => ({ ...words, stdout: safeOut(words.stdout), stderr: safe(words.stderr) }),
  };
}
