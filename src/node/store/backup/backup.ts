import { isUtf8 } from 'node:buffer';
import { createHash, type Hash } from 'node:crypto';
import { read } from '../../../core/index.ts';
import { parsed } from '../../../core/json.ts';
import { withFields } from '../../server/world/fields.ts';
import { decodePart, type Part } from '../kv/commands/serialize.ts';

/**
 * The backup format (docs/operating.md): JSON lines, with a header first and the key count and a
 * checksum last. Every later version must be able to read it. Raise the version when you add a
 * significant field or change a field's meaning.
 */

const FORMAT = 'lockstep-backup';
/** Version 1 supports only strings, and is still written if there are no structures. */
const VERSION = { texts: 1, structures: 2 } as const;

/** The header's fields other than the format and its version. */
export interface Head {
  /** The number of keys in the backup. */
  readonly keys: number;
  readonly protocol: string;
  readonly groups: number;
  /** When the backup was made. */
  readonly time: string;
  /** Whether any value is a structure rather than a string. */
  readonly hasStructures?: boolean;
}

/**
 * A key with its string value (as latin1 bytes), or with one part of its structure. The parts of a
 * structure are in consecutive rows.
 */
export type Row = {
  readonly key: string;
  /** The expiry time in milliseconds since 1970, if the key expires. */
  readonly expires?: number;
} & ({ readonly value: string } | { readonly part: Part });

/** Whether this is the first row of its key. */
export const isFirst = (row: Row): boolean => !('part' in row) || row.part.from === 0;

/** A key for a message: quoted, and cut if it is long. */
export function keyText(key: string): string {
  return `${JSON.stringify(Buffer.from(key.slice(0, 100), 'latin1').toString())}${key.length > 100 ? '...' : ''}`;
}

/** The last line. */
interface End {
  readonly keys: number;
  readonly sha256: string;
}

/** A backup is invalid, truncated or modified. */
export class BackupError extends Error {
  override name = 'BackupError';
}

/** Tests for ASCII, ten times as fast as a regular expression would. */
function isAscii(bytes: string): boolean {
  return Buffer.byteLength(bytes) === bytes.length;
}

/**
 * Encodes bytes as a JSON field: as a string if they are valid UTF-8, and otherwise as base64 under
 * another name.
 */
function fieldOf(name: string, bytes: string): string {
  if (isAscii(bytes)) return `"${name}":${JSON.stringify(bytes)}`;
  const buffer = Buffer.from(bytes, 'latin1');
  return isUtf8(buffer)
    ? `"${name}":${JSON.stringify(buffer.toString())}`
    : `"${name}Base64":"${buffer.toString('base64')}"`;
}

export function headLine({ hasStructures = false, ...head }: Head): string {
  return `${JSON.stringify({ format: FORMAT, version: hasStructures ? VERSION.structures : VERSION.texts, ...head })}\n`;
}

/**
 * Encodes the strings in an item of a structure as text or base64. The items of consumer groups are
 * objects, which are written as they are: their names have one character per byte.
 */
function shown(x: unknown): unknown {
  if (Array.isArray(x)) return x.map(shown);
  if (typeof x !== 'string' || isAscii(x)) return x;
  const buffer = Buffer.from(x, 'latin1');
  return isUtf8(buffer) ? buffer.toString() : { base64: buffer.toString('base64') };
}

/** The inverse of `shown`. It checks nothing, because the store refuses invalid items. */
function unshown(x: unknown): unknown {
  if (Array.isArray(x)) return x.map(unshown);
  if (typeof x === 'string') return bytesIn(x, undefined);
  const base64 = read.peek(x, 'base64');
  return base64 === undefined ? x : bytesIn(undefined, base64);
}

export function rowText(row: Row): string {
  const { key, expires } = row;
  const content =
    'part' in row
      ? JSON.stringify({ ...row.part, items: shown(row.part.items) }).slice(1, -1)
      : fieldOf('value', row.value);
  return `{${fieldOf('key', key)},${content}${expires === undefined ? '' : `,"expires":${expires}`}}`;
}

function endLine({ keys, sha256 }: End): string {
  return `${JSON.stringify({ end: true, keys, sha256 })}\n`;
}

/** Parses the header. @throws BackupError if it is invalid or from a later version */
function headIn(line: unknown): Head {
  const { peek, index, text } = read;
  const version = index(peek(line, 'version'));
  if (peek(line, 'format') !== FORMAT || version === undefined)
    throw new BackupError('it is not a lockstep backup');
  if (version > VERSION.structures)
    throw new BackupError(
      `it was written by a newer version of lockstep (it has format ${version}, but this version reads up to ${VERSION.structures})`,
    );
  const head = withFields({ keys: index, protocol: text, groups: index, time: text })(line);
  if (head === undefined) throw new BackupError('its first line is damaged');
  return head;
}

/** Decodes a value that is given either as a string or as base64 to latin1 bytes. */
export function bytesIn(text: unknown, base64: unknown): string | undefined {
  if (typeof text === 'string' && base64 === undefined)
    return isAscii(text) ? text : Buffer.from(text).toString('latin1');
  if (
    text !== undefined ||
    typeof base64 !== 'string' ||
    !/^[A-Za-z0-9+/]*={0,2}$/.test(base64) ||
    base64.length % 4 > 0
  )
    return undefined;
  return Buffer.from(base64, 'base64').toString('latin1');
}

const FIELDS: ReadonlySet<string> = new Set([
  'key',
  'keyBase64',
  'value',
  'valueBase64',
  'expires',
  'type',
  'from',
  'items',
  'head',
]);

function contentIn(x: object): { readonly value: string } | { readonly part: Part } | undefined {
  const { peek } = read;
  const value = bytesIn(peek(x, 'value'), peek(x, 'valueBase64'));
  if (peek(x, 'type') === undefined) return value === undefined ? undefined : { value };
  const part = decodePart({ ...x, items: unshown(peek(x, 'items')) });
  return part === undefined || value !== undefined ? undefined : { part };
}

/** Validates a row. Returns `undefined` if it is invalid. */
export function rowIn(x: unknown): Row | undefined {
  const { peek } = read;
  if (typeof x !== 'object' || x === null || !Object.keys(x).every((name) => FIELDS.has(name)))
    return undefined;
  const key = bytesIn(peek(x, 'key'), peek(x, 'keyBase64'));
  const expires = peek(x, 'expires');
  const content = contentIn(x);
  if (key === undefined || content === undefined) return undefined;
  if (expires === undefined) return { key, ...content };
  return typeof expires === 'number' && Number.isSafeInteger(expires)
    ? { key, ...content, expires }
    : undefined;
}

/** Parses the last line. Returns `undefined` for any other line. */
const endIn: read.Reader<End> = read.object({
  end: read.is(true),
  keys: read.index,
  sha256: read.text,
});

/** The target length of a piece, in characters. The server does other work between two pieces. */
const PIECE = 65_536;

/**
 * Serializes a backup lazily, so that only one piece is in memory at a time. `undefined` among the
 * rows ends a piece, which may then be empty.
 */
export function* backupOf(head: Head, rows: Iterable<Row | undefined>): Generator<Buffer> {
  const hash = createHash('sha256');
  let text = headLine(head);
  let keys = 0;
  const piece = (): Buffer => {
    const bytes = Buffer.from(text);
    hash.update(bytes);
    text = '';
    return bytes;
  };
  // The header is its own piece, because some clients read nothing else.
  yield piece();
  for (const row of rows) {
    if (row !== undefined) {
      text += `${rowText(row)}\n`;
      if (isFirst(row)) keys += 1;
    }
    if (row === undefined || text.length >= PIECE) yield piece();
  }
  if (text !== '') yield piece();
  yield Buffer.from(endLine({ keys, sha256: hash.digest('hex') }));
}

/**
 * The longest row is a stream entry that fills a request of 8 MiB, and JSON takes up to 6
 * characters for a byte.
 */
export const LONGEST_LINE = 67_108_864;
const NEWLINE = 10;

/** The state of a backup that is being read. */
interface Progress {
  readonly hash: Hash;
  head: Head | undefined;
  keys: number;
  end: End | undefined;
}

/** Parses complete lines, and returns their rows. */
function readLines(bytes: Buffer, at: Progress): readonly Row[] {
  const lines = bytes.toString().split('\n').slice(0, -1);
  const rows: Row[] = [];
  let hashed = bytes;
  for (const [n, line] of lines.entries()) {
    const x = parsed(line);
    if (at.end !== undefined) throw new BackupError('there is data after its end');
    if (at.head === undefined) {
      at.head = headIn(x);
      continue;
    }
    const row = rowIn(x);
    if (row === undefined) {
      at.end = endIn(x);
      if (at.end === undefined) throw new BackupError(`it is damaged after ${at.keys} keys`);
      hashed = bytes.subarray(
        0,
        bytes.length - lines.slice(n).reduce((sum, l) => sum + Buffer.byteLength(l) + 1, 0),
      );
    } else {
      rows.push(row);
      if (isFirst(row)) at.keys += 1;
    }
  }
  if (hashed.length > 0) at.hash.update(hashed);
  return rows;
}

/**
 * Reads a backup, and passes its rows to `take` as they arrive.
 * @throws BackupError if it is invalid, truncated or modified. That may show only at the end, so
 *   read it once before using its rows.
 */
export async function readBackup(
  source: AsyncIterable<Buffer>,
  take: (rows: readonly Row[], head: Head) => void | Promise<void>,
): Promise<Head> {
  const at: Progress = { hash: createHash('sha256'), head: undefined, keys: 0, end: undefined };
  let begun: Buffer[] = [];
  let length: number = 0;
  for await (const chunk of source) {
    const next = chunk.lastIndexOf(NEWLINE) + 1;
    if (next > 0) {
      const rows = readLines(Buffer.concat([...begun, chunk.subarray(0, next)]), at);
      [begun, length] = [[], 0];
      if (at.head !== undefined) await take(rows, at.head);
    }
    begun.push(chunk.subarray(next));
    length += chunk.length - next;
    if (length > LONGEST_LINE)
      throw new BackupError(
        at.head === undefined ? 'it is not a lockstep backup' : 'one of its lines is too long',
      );
  }
  const { head, end, keys, hash } = at;
  if (head === undefined) throw new BackupError('it is not a lockstep backup');
  if (end === undefined || length > 0)
    throw new BackupError(`it is truncated after ${keys} of ${head.keys} keys`);
  if (end.keys !== keys || end.sha256 !== hash.digest('hex'))
    throw new BackupError('it was changed: its checksum does not match');
  return head;
}

/** Reads only the header, and abandons the source. @throws BackupError */
export async function readHead(source: AsyncIterable<Buffer>): Promise<Head> {
  let text = '';
  for await (const chunk of source) {
    text += chunk.toString('latin1');
    if (text.includes('\n') || text.length > LONGEST_LINE) break;
  }
  return headIn(parsed(text.split('\n', 1)[0] ?? ''));
}
