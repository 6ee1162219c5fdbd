/**
 * Decodes text files however they were saved: with a byte order mark, in UTF-16 (as Windows
 * PowerShell redirects output), or with any line endings. All of the user's files are read through
 * `Decoder`, in Node and in the browser.
 *
 * An invalid UTF-8 byte becomes a lone surrogate, with a different one for each byte value. Such
 * bytes therefore stay distinct and may appear in comments, and a parser can still reject them
 * elsewhere.
 */
import { isAnyError } from '../realm/built-ins.ts';

type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be';

const BOM = '\ufeff';

/** The start of a gzip file (the bytes 1F 8B) after decoding. */
export const GZIP = '\u001f\udc8b';

/** The error message for text in which `hasInvalidBytes` finds something. */
export const NOT_UTF8 = 'contains bytes that are not UTF-8; save the file as UTF-8';

export function hasInvalidBytes(text: string): boolean {
  return /\p{Surrogate}/u.test(text);
}

/**
 * Decodes a whole file. A lone CR becomes LF. CRLF is kept, so that text added to the file can use
 * the same line endings.
 */
export function decodeText(bytes: Uint8Array): string {
  return new Decoder().decode(bytes, true).replace(/\r(?!\n)/g, '\n');
}

/** Splits a file into lines while it is read in pieces. */
export class LineDecoder {
  private readonly decoder: Decoder = new Decoder();
  private rest = '';
  private endedWithReturn = false;

  /** The length of the unfinished last line. */
  get pending(): number {
    return this.rest.length;
  }

  /** Returns the lines that this piece completes, without their line endings. */
  push(bytes: Uint8Array): readonly string[] {
    return this.split(this.decoder.decode(bytes, false));
  }

  /**
   * Returns the remaining lines. The last one is the text after the final line ending, so it is
   * usually empty.
   */
  end(): readonly string[] {
    return [...this.split(this.decoder.decode(new Uint8Array(), true)), this.rest];
  }

  private split(piece: string): readonly string[] {
    if (piece === '') return [];
    const text = this.endedWithReturn && piece.startsWith('\n') ? piece.slice(1) : piece;
    this.endedWithReturn = text.endsWith('\r');
    const lines = text.split(text.includes('\r') ? /\r\n?|\n/ : '\n');
    lines[0] = this.rest + lines[0];
    this.rest = lines.pop() ?? '';
    // Files that were joined with `cat` have byte order marks in the middle.
    return lines.map((line) => (line.startsWith(BOM) ? line.slice(1) : line));
  }
}

class Decoder {
  private encoding: Encoding | undefined;
  private held: Uint8Array = new Uint8Array();
  private isAtStart = true;

  decode(piece: Uint8Array, isLast: boolean): string {
    const bytes = this.held.length === 0 ? piece : joined(this.held, piece);
    if (bytes.length >= 2 || isLast) this.encoding ??= encodingOf(bytes);
    const { encoding } = this;
    const whole = encoding === undefined ? 0 : endOfWholeCharacters(bytes, encoding);
    const end = isLast ? bytes.length : whole;
    this.held = Uint8Array.from(bytes.subarray(end));
    if (encoding === undefined || end === 0) return '';
    const text = decoded(bytes.subarray(0, end), encoding);
    const hasBom = this.isAtStart && text.startsWith(BOM);
    this.isAtStart = false;
    return hasBom ? text.slice(1) : text;
  }
}

function joined(first: Uint8Array, second: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(first.length + second.length);
  bytes.set(first);
  bytes.set(second, first.length);
  return bytes;
}

/**
 * Without a byte order mark, UTF-16 is recognized by a zero byte, because all our formats start
 * with an ASCII character.
 */
function encodingOf([first, second]: Uint8Array): Encoding {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf-16le';
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0 && second !== undefined))
    return 'utf-16be';
  return 'utf-8';
}

/** Returns the number of bytes up to the end of the last complete character. */
function endOfWholeCharacters(bytes: Uint8Array, encoding: Encoding): number {
  if (encoding !== 'utf-8') {
    const end = bytes.length - (bytes.length % 2);
    const high = bytes[encoding === 'utf-16le' ? end - 1 : end - 2] ?? 0;
    return (high & 0xfc) === 0xd8 ? end - 2 : end;
  }
  for (let at = Math.max(0, bytes.length - 3); at < bytes.length; at++)
    if (at + sequenceLength(bytes[at] ?? 0) > bytes.length) return at;
  return bytes.length;
}

/** Returns the length of the UTF-8 sequence that starts with this byte. */
function sequenceLength(byte: number): number {
  return byte >= 0xf0 ? 4 : byte >= 0xe0 ? 3 : byte >= 0xc0 ? 2 : 1;
}

function decoded(bytes: Uint8Array, encoding: Encoding): string {
  try {
    return new TextDecoder(encoding, { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch (error) {
    if (!isAnyError(error, TypeError)) throw error;
    return encoding === 'utf-8' ? damagedUtf8(bytes) : damagedUtf16(bytes, encoding === 'utf-16le');
  }
}

function markerOf(byte: number): string {
  return String.fromCharCode(0xdc00 + byte);
}

function damagedUtf8(bytes: Uint8Array): string {
  const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
  const parts: string[] = [];
  let from = 0;
  for (let at = 0; at < bytes.length; ) {
    const length = validLength(bytes, at);
    if (length === 0) {
      parts.push(decoder.decode(bytes.subarray(from, at)), markerOf(bytes[at] ?? 0));
      from = at + 1;
    }
    at += Math.max(length, 1);
  }
  return parts.join('') + decoder.decode(bytes.subarray(from));
}

/** The length of the well-formed sequence at an offset (RFC 3629, section 4), or 0. */
function validLength(bytes: Uint8Array, at: number): number {
  const first = bytes[at] ?? 0;
  if (first < 0x80) return 1;
  if (first < 0xc2 || first > 0xf4) return 0;
  const second = bytes[at + 1] ?? 0;
  if (second < (first === 0xe0 ? 0xa0 : first === 0xf0 ? 0x90 : 0x80)) return 0;
  if (second > (first === 0xed ? 0x9f : first === 0xf4 ? 0x8f : 0xbf)) return 0;
  const length = sequenceLength(first);
  for (let n = 2; n < length; n++) if (((bytes[at + n] ?? 0) & 0xc0) !== 0x80) return 0;
  return length;
}

function damagedUtf16(bytes: Uint8Array, isLittleEndian: boolean): string {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  let text = '';
  for (let at = 0; at + 1 < bytes.length; at += 2)
    text += String.fromCharCode(view.getUint16(at, isLittleEndian));
  return bytes.length % 2 === 0 ? text : `${text}\ud800`;
}
