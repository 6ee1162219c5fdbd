import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { createInterface } from 'node:readline';
import { finished } from 'node:stream/promises';
import { read } from '../../core/index.ts';
import { parsed } from '../../core/json.ts';
import type { Loader } from '../server/contract/application.ts';
import { StoreError } from '../server/disk/identity.ts';
import type { Salvaged } from '../server/recovery/salvage.ts';

/**
 * An exported snapshot, as lines of JSON: a header, the pieces of the state, and a checksum. Every
 * later release must be able to read it.
 */

const FORMAT = 'lockstep-snapshot';
const VERSION = 1;

/** The source of an exported state. Releases up to 0.3.0 neither write nor read its `time`. */
type Origin = Omit<Salvaged<unknown>, 'value'>;

/**
 * Returns the lines of a file. The first piece is taken before this function returns, which fixes
 * the state that is saved.
 * @param pieces may return a checksum of the state, which is stored beside the checksum
 */
export function snapshotLines(
  { cluster, time }: Origin,
  pieces: Iterable<unknown>,
): Iterable<Buffer> {
  const source = pieces[Symbol.iterator]();
  const first = source.next();
  const hash = createHash('sha256');
  const line = (x: unknown): Buffer => {
    const bytes = Buffer.from(
      `${JSON.stringify(x).replaceAll('\u2028', '\\u2028').replaceAll('\u2029', '\\u2029')}\n`,
    );
    hash.update(bytes);
    return bytes;
  };
  function* lines(): Generator<Buffer> {
    yield line({ format: FORMAT, version: VERSION, cluster, time });
    let piece = first;
    for (; piece.done !== true; piece = source.next())
      yield piece.value === undefined ? Buffer.alloc(0) : line(piece.value);
    yield line({ sha256: hash.copy().digest('hex'), digest: piece.value });
  }
  return lines();
}

function originIn(head: unknown, path: string): Origin {
  const cluster = read.text(read.peek(head, 'cluster'));
  if (read.peek(head, 'format') !== FORMAT || cluster === undefined)
    throw new StoreError(`${path} is not a file from exportSnapshot`);
  if (read.peek(head, 'version') !== VERSION)
    throw new StoreError(`${path} was written by a newer version of lockstep`);
  return { cluster, time: read.index(read.peek(head, 'time')) ?? 0 };
}

async function* linesIn(path: string): AsyncGenerator<string> {
  const input = createReadStream(path);
  try {
    yield* createInterface({ input });
  } finally {
    await finished(input.destroy()).catch(() => {});
  }
}

/** @throws StoreError unless the file is complete and unchanged */
export async function readSnapshotFile<V>(
  path: string,
  loader: Loader<V>,
): Promise<Salvaged<V> & { readonly digest: number | undefined }> {
  const damaged = new StoreError(`${path} is truncated or damaged: restore another copy`);
  const hash = createHash('sha256');
  let origin: Origin | undefined;
  let isWhole = false;
  let digest: number | undefined;
  for await (const line of linesIn(path)) {
    const data = parsed(line);
    const checksum = read.text(read.peek(data, 'sha256'));
    if (origin === undefined) origin = originIn(data, path);
    else if (!isWhole && checksum !== undefined && checksum === hash.copy().digest('hex'))
      isWhole = true;
    else if (isWhole || !loader.add(data)) throw damaged;
    digest = read.index(read.peek(data, 'digest'));
    hash.update(`${line}\n`);
  }
  const value = isWhole ? loader.finish() : undefined;
  if (origin === undefined || value === undefined) throw damaged;
  return { ...origin, value, digest };
}
