/** Packs a folder into one file, without the zeros that pad the logs. */
import { mkdirSync, readdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';

interface Packed {
  readonly path: string;
  readonly length: number;
  /** The length without the trailing zeros. */
  readonly kept: number;
}

/** A line of JSON that names the files, and then their bytes. */
export function pack(folder: string): Buffer {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .toSorted();
  const contents = files.map((file) => readFileSync(file));
  const kept = contents.map((bytes) =>
    bytes.subarray(0, bytes.findLastIndex((byte) => byte !== 0) + 1),
  );
  const head = files.map((file, n): Packed => {
    return {
      path: relative(folder, file),
      length: contents[n]?.length ?? 0,
      kept: kept[n]?.length ?? 0,
    };
  });
  return gzipSync(Buffer.concat([Buffer.from(`${JSON.stringify(head)}\n`), ...kept]), { level: 9 });
}

export function unpack(packed: Buffer, folder: string): void {
  const bytes = gunzipSync(packed);
  let at = bytes.indexOf('\n') + 1;
  const files: readonly Packed[] = JSON.parse(bytes.toString('utf8', 0, at));
  for (const { path, length, kept } of files) {
    const file = join(folder, path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, bytes.subarray(at, at + kept));
    truncateSync(file, length);
    at += kept;
  }
}
