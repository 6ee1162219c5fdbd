/** Reads the file of a backup, compressed or not, in whatever encoding and with whatever line ends it was saved since. */

import { once } from 'node:events';
import { createWriteStream, renameSync, rmSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { PassThrough, pipeline, Readable } from 'node:stream';
import { promisify } from 'node:util';
import { createGunzip, createGzip } from 'node:zlib';
import { BackupError } from '../../src/node/store/backup/backup.ts';
import { isPipe, readPieces } from '../engines/read.ts';
import { hasInvalidBytes, LineDecoder, NOT_UTF8 } from '../text/decode.ts';

/** Characters. It bounds the memory here; `readBackup` has the limit of the format. */
const LONGEST_LINE = 2 ** 27;

/**
 * The bytes as `lockstep backup` wrote them, so that their checksum matches: UTF-8, with LF after each line.
 * @param passed is told the part of the file that has been read, from 0 to 1; not for a pipe
 */
export async function* contents(path: string, passed: (part: number) => void): AsyncGenerator<Buffer> {
  const decoder = new LineDecoder();
  let count = 0;
  const encoded = (lines: readonly string[]): Buffer => {
    const invalid = lines.findIndex(hasInvalidBytes);
    if (invalid >= 0)
      throw new BackupError(count + invalid === 0 ? 'it is not a lockstep backup' : `line ${count + invalid + 1} ${NOT_UTF8}`);
    count += lines.length;
    return Buffer.from(lines.map((line) => (line.trim() === '' ? '' : `${line}\n`)).join(''));
  };
  for await (const piece of unzipped(path, passed)) {
    yield encoded(decoder.push(piece));
    if (decoder.pending > LONGEST_LINE) throw new BackupError('one of its lines is too long');
  }
  const lines = decoder.end();
  const last = lines.at(-1) ?? '';
  // The closing line may have lost its end. Any other line without one was cut off, which `readBackup` reports.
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
    // The messages of zlib are of no use to whoever has the file.
    if (error instanceof Error && 'code' in error && String(error.code).startsWith('Z_'))
      throw new BackupError('it is damaged or truncated');
    throw error;
  } finally {
    file.destroy();
  }
}

/** No text begins with the first byte of gzip's signature. */
function isZipped(path: string): boolean {
  const [piece] = readPieces(path);
  return piece?.[0] === 0x1f;
}

/** The least effort: it takes a fifth of the time, and makes files that are a few hundredths longer. */
const LEVEL = 1;

/**
 * Writes a file, which has its name when `use` has taken all that there is, and is gone where that fails.
 * @param use takes the same bytes, one piece after another, each of which is written before it is handed over
 */
export async function writeThrough<T>(
  path: string,
  source: AsyncIterable<Buffer>,
  use: (bytes: AsyncIterable<Buffer>) => Promise<T>,
): Promise<T> {
  const draft = join(dirname(path), `.${basename(path)}.${process.pid}.tmp`);
  const input = path.endsWith('.gz') ? createGzip({ level: LEVEL }) : new PassThrough();
  const written = promisify(pipeline)(input, createWriteStream(draft, { flush: true }));
  // It may fail while nobody waits for it; whoever waits later hears of it all the same.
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
    renameSync(draft, path);
    return result;
  } catch (error) {
    input.destroy();
    await written.catch(() => {});
    rmSync(draft, { force: true });
    throw error;
  }
}
