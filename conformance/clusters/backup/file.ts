/**
 * Reads and writes backup files, compressed or not. Reading also accepts a file that was saved
 * again with another encoding or other line ends.
 */

import { once } from 'node:events';
import { createWriteStream, statSync } from 'node:fs';
import { PassThrough, pipeline, Readable } from 'node:stream';
import { promisify } from 'node:util';
import { createGunzip, createGzip } from 'node:zlib';
import { BackupError } from '../../../src/node/store/backup/backup.ts';
import { errorCode, hasInvalidBytes, LineDecoder, NOT_UTF8 } from '../../support/index.ts';
import { isPipe, readPieces } from '../../support/index-node.ts';

/**
 * The longest line, in characters. This only bounds the memory, and `readBackup` enforces the limit
 * of the format.
 */
const LONGEST_LINE = 2 ** 27;

/**
 * Yields the bytes as `lockstep backup` wrote them (UTF-8, with LF after each line), so that the
 * checksum matches.
 * @param passed receives the fraction of the file that has been read. It is not called for a pipe.
 */
export async function* contents(
  path: string,
  passed: (part: number) => void,
): AsyncGenerator<Buffer> {
  const decoder = new LineDecoder();
  let count = 0;
  const encoded = (lines: readonly string[]): Buffer => {
    const invalid = lines.findIndex(hasInvalidBytes);
    if (invalid >= 0)
      throw new BackupError(
        count + invalid === 0
          ? 'it is not a lockstep backup'
          : `line ${count + invalid + 1} ${NOT_UTF8}`,
      );
    count += lines.length;
    return Buffer.from(lines.map((line) => (line.trim() === '' ? '' : `${line}\n`)).join(''));
  };
  for await (const piece of unzipped(path, passed)) {
    yield encoded(decoder.push(piece));
    if (decoder.pending > LONGEST_LINE) throw new BackupError('one of its lines is too long');
  }
  const lines = decoder.end();
  const last = lines.at(-1) ?? '';
  // The closing line may have lost its newline. Any other line without a newline is truncated, and
  // `readBackup` reports that.
  if (last.includes('"sha256"') && last.trimEnd().endsWith('}')) yield encoded(lines);
  else yield Buffer.concat([encoded(lines.slice(0, -1)), Buffer.from(last.trim())]);
}

async function* unzipped(path: string, passed: (part: number) => void): AsyncGenerator<Uint8Array> {
  const size = isPipe(path) ? undefined : statSync(path).size;
  function* pieces(): Generator<Uint8Array> {
    let done = 0;
    for (const piece of readPieces(path)) {
      done += piece.length;
      if (size !== undefined) passed(done / size);
      yield piece;
    }
  }
  const file = Readable.from(pieces(), { objectMode: false });
  const source = isZipped(path) ? file.pipe(createGunzip({ chunkSize: 2 ** 18 })) : file;
  file.on('error', (error) => source.destroy(error));
  try {
    yield* source;
  } catch (error) {
    // The messages of zlib would not help the user.
    if (errorCode(error)?.startsWith('Z_')) throw new BackupError('it is damaged or truncated');
    throw error;
  } finally {
    file.destroy();
  }
}

/** The first byte of gzip's signature is enough, because no text begins with it. */
function isZipped(path: string): boolean {
  const [piece] = readPieces(path);
  return piece?.[0] === 0x1f;
}

/**
 * The fastest level of gzip takes a fifth of the time, and its files are only a few percent larger.
 */
const LEVEL = 1;

/** Writes a stream to a draft of `replaceBackup`, and passes it on to `use`. */
export async function writeThrough<T>(
  draft: string,
  compresses: boolean,
  source: AsyncIterable<Buffer>,
  use: (bytes: AsyncIterable<Buffer>) => Promise<T>,
): Promise<T> {
  const input = compresses ? createGzip({ level: LEVEL }) : new PassThrough();
  const written = promisify(pipeline)(
    input,
    createWriteStream(draft, { flags: 'r+', flush: true }),
  );
  // This prevents an unhandled rejection. A later `await` still receives the error.
  written.catch(() => {});
  async function* pieces(): AsyncGenerator<Buffer> {
    for await (const piece of source) {
      if (!input.write(piece)) await Promise.race([once(input, 'drain'), written]);
      yield piece;
    }
  }
  try {
    const result = await use(pieces());
    input.end();
    await written;
    return result;
  } catch (error) {
    input.destroy();
    await written.catch(() => {});
    throw error;
  }
}
