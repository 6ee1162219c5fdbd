/** Common encodings and line endings of a text file. */
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');
const windows = (text: string): string => text.replaceAll('\n', '\r\n');

export const SAVED: readonly (readonly [string, (text: string) => Buffer])[] = [
  ['UTF-8', (text) => Buffer.from(text)],
  ['UTF-8 with a byte order mark', (text) => Buffer.from(`\ufeff${text}`)],
  ['CRLF', (text) => Buffer.from(windows(text))],
  ['CR', (text) => Buffer.from(text.replaceAll('\n', '\r'))],
  ['CRLF with an empty last line', (text) => Buffer.from(windows(`${text}\n`))],
  ['UTF-16, as PowerShell writes it', (text) => utf16(`\ufeff${windows(text)}`)],
  ['UTF-16 without a mark', utf16],
  ['big-endian UTF-16', (text) => utf16(`\ufeff${text}`).swap16()],
  ['big-endian UTF-16 without a mark', (text) => utf16(text).swap16()],
];
