/** Adds settings to a configuration, and keeps the rest of the file as it was saved. */
import { readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { orUndefined, type Source } from '../../checker/index.ts';
import { commentsOf } from '../../runner/index.ts';
import { readTextFile, reason } from '../../support/index-node.ts';

/**
 * Appends a line. A new `expect` comment replaces the old one, because the two would contradict
 * each other.
 */
export function withLine(config: Source, line: string): Source {
  const { text } = config;
  const comment = /^\\\* (expect:.*)/.exec(line)?.[1];
  const old = orUndefined(() => commentsOf(config))?.expect?.loc;
  if (comment !== undefined && old !== undefined) {
    const replace = (whole: string, index: number): string =>
      index + 1 === old.line
        ? whole.slice(0, old.col - 1) + comment + whole.slice(old.endCol - 1)
        : whole;
    return { ...config, text: text.split('\n').map(replace).join('\n') };
  }
  const newline = text.includes('\r\n') ? '\r\n' : '\n';
  return {
    ...config,
    text: `${text}${text === '' || text.endsWith('\n') ? '' : newline}${line}${newline}`,
  };
}

const ENCODERS: readonly ((text: string) => Buffer)[] = [
  (text) => Buffer.from(text),
  (text) => Buffer.from(`\ufeff${text}`),
  (text) => Buffer.from(`\ufeff${text}`, 'utf16le'),
];

/**
 * Writes in place, so that links and permissions stay.
 * @returns the reason if the file was not written
 */
export function saveConfig(root: string, before: Source, after: string): string | undefined {
  const path = resolve(root, before.path);
  try {
    if (readTextFile(path) !== before.text) return 'it changed during the trials';
    const bytes = readFileSync(path);
    const encode = ENCODERS.find((encoder) => encoder(before.text).equals(bytes));
    // In an encoding such as Latin-1, lines can still be appended.
    const canAppend = after.startsWith(before.text) && !bytes.includes(0);
    if (encode === undefined && !canAppend) return 'it is not in UTF-8';
    writeFileSync(
      path,
      encode?.(after) ?? Buffer.concat([bytes, Buffer.from(after.slice(before.text.length))]),
    );
    return undefined;
  } catch (error) {
    return reason(error);
  }
}
