/**
 * Decodes text files however they were saved: with a byte order mark, in UTF-16 (as Windows
 * PowerShell redirects output), or with any line endings. All of the user's files are read through
 * `Decoder`, in Node and in the browser.
 *
 * Invalid bytes become lone surrogates, which valid text never contains. So they may appear in
 * comments, and a parser can still reject them elsewhere.
 */

const BOM = '\ufeff';
const INVALID = '\udc80';

/** The start of a gzip file (the bytes 1F 8B) after decoding. */
export const GZIP: string = `\u001f${INVALID}`;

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
  return withoutBom(new Decoder(bytes).decode(bytes, false)).replace(/\r(?!\n)/g, '\n');
}

/** Splits a file into lines while it is read in pieces. */
export class LineDecoder {
  private decoder: Decoder | undefined;
  /** The first byte, while the encoding is unknown because the second has not arrived. */
  private start: Uint8Array = new Uint8Array();
  private rest = '';
  private endedWithReturn = false;

  /** The length of the unfinished last line. */
  get pending(): number {
    return this.rest.length;
  }

  /** Returns the lines that this piece completes, without their line endings. */
  push(bytes: Uint8Array): readonly string[] {
    if (this.decoder !== undefined) return this.split(this.decoder.decode(bytes, true));
    const start = Uint8Array.of(...this.start, ...bytes.subarray(0, 2));
    if (start.length < 2) {
      this.start = start;
      return [];
    }
    this.decoder = new Decoder(start);
    return [...this.push(this.start), ...this.push(bytes)];
  }

  /**
   * Returns the remaining lines. The last one is the text after the final line ending, so it is
   * usually empty.
   */
  end(): readonly string[] {
    const text = this.decoder?.decode(new Uint8Array(), false) ?? decodeText(this.start);
    return [...this.split(text), withoutBom(this.rest)];
  }

  private split(piece: string): readonly string[] {
    if (piece === '') return [];
    const text = this.endedWithReturn && piece.startsWith('\n') ? piece.slice(1) : piece;
    this.endedWithReturn = text.endsWith('\r');
    const lines = text.split(text.includes('\r') ? /\r\n?|\n/ : '\n');
    lines[0] = this.rest + lines[0];
    this.rest = lines.pop() ?? '';
    // Files that were joined with `cat` have byte order marks in the middle.
    return lines.map(withoutBom);
  }
}

function withoutBom(text: string): string {
  return text.startsWith(BOM) ? text.slice(1) : text;
}

/**
 * `TextDecoder` turns invalid bytes into U+FFFD, but valid logs and backups may contain that
 * character too. To tell the two apart, a second decoder reads a copy in which each real U+FFFD has
 * become U+FFFC.
 */
class Decoder {
  private readonly original: InstanceType<typeof TextDecoder>;
  private readonly copy: InstanceType<typeof TextDecoder>;
  /** The lowest byte of U+FFFD. Subtracting 1 from it anywhere does not change what is valid. */
  private readonly lowByte: number;

  /** @param start at least the first two bytes, if the file has that many */
  constructor(start: Uint8Array) {
    const encoding = encodingOf(start);
    this.original = new TextDecoder(encoding, { ignoreBOM: true });
    this.copy = new TextDecoder(encoding, { ignoreBOM: true });
    this.lowByte = encoding === 'utf-8' ? 0xbd : 0xfd;
  }

  /** @param stream whether more pieces follow */
  decode(piece: Uint8Array, stream: boolean): string {
    const text = this.original.decode(piece, { stream });
    if (!stream && !text.includes('\ufffd')) return text;
    const { lowByte } = this;
    const bytes = new Uint8Array(piece);
    for (let at = bytes.indexOf(lowByte); at >= 0; at = bytes.indexOf(lowByte, at))
      bytes[at] = lowByte - 1;
    const copy = this.copy.decode(bytes, { stream });
    return text.replaceAll('\ufffd', (real, at: number) => (copy[at] === real ? INVALID : real));
  }
}

/**
 * Without a byte order mark, UTF-16 is recognized by a zero byte, because all our formats start
 * with an ASCII character.
 */
function encodingOf([first, second]: Uint8Array): string {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf-16le';
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0 && second !== undefined))
    return 'utf-16be';
  return 'utf-8';
}
