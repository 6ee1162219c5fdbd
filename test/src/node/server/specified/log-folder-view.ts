/** Maps the bytes in a directory to the variables of spec/storage/LogFolder.tla. */
import { crc32 } from 'node:zlib';
import {
  BLOCK,
  changesIn,
  HEAD,
  headOf,
  seedOf,
  spaceFor,
} from '../../../../../src/node/server/disk/records.ts';
import { type Files, filesOf, type Image, imageOf } from './directory-images.ts';

export const STORE = 'a store';
export const KEYS: readonly number[] = [1, 2, 3];
export const ABSENT = 0;
export const KEEP = -1;

/** A value of the specification is the length of its text. No two texts have the same pattern. */
export function textOf(value: number): string {
  return ''.padEnd(value, `${value} `);
}

/** A garbled text gives a number that no write contains. */
export function numberOf(text: string | undefined): number {
  if (text === undefined) return ABSENT;
  return text === textOf(text.length) ? text.length : -2;
}

function recordAt(name: string, file: Buffer, at: number) {
  const bytes = file.subarray(at);
  const head = headOf(bytes);
  if (head === undefined || spaceFor(head.length) > bytes.length) return undefined;
  if (crc32(bytes.subarray(4, HEAD + head.length), seedOf(STORE, name)) !== head.checksum)
    return undefined;
  const texts = new Map(
    changesIn(bytes).map(({ key, place }) => [
      key.index,
      place && bytes.toString('utf8', place.from, place.to),
    ]),
  );
  return { ...head, texts, at, end: at + spaceFor(head.length) };
}

function markIn(file: Buffer): readonly { readonly log: number; readonly count: number }[] {
  const [latest] = [0, BLOCK]
    .flatMap((at) => recordAt('mark', file, at) ?? [])
    .sort((a, b) => b.number - a.number);
  return [...(latest?.texts ?? [])].map(([log, count]) => ({ log, count: Number(count) }));
}

interface Parsed {
  readonly records: readonly object[];
  readonly isTorn?: boolean;
  /** The offset of a log's last record. */
  readonly last?: number;
}

function parse(name: string, file: Buffer): Parsed {
  if (name === 'mark') return { records: markIn(file) };
  const found = [];
  for (
    let next = recordAt(name, file, 0);
    next !== undefined;
    next = recordAt(name, file, next.end)
  )
    found.push(next);
  const last = found.at(-1);
  if (last === undefined) return { records: [] };
  if (name.startsWith('base')) {
    const texts = new Map(found.flatMap((record) => [...record.texts]));
    return { records: [{ kind: last.kind, change: KEYS.map((k) => numberOf(texts.get(k))) }] };
  }
  const records = found.map(({ kind, texts }) => ({
    kind,
    change: KEYS.map((k) => (texts.has(k) ? numberOf(texts.get(k)) : KEEP)),
  }));
  const rest = file.subarray(last.end);
  return {
    records,
    last: last.at,
    isTorn: last.kind !== 'end' && !rest.equals(Buffer.alloc(rest.length)),
  };
}

const known: WeakMap<Buffer, Parsed> = new WeakMap();

function parsed(files: Files): readonly (readonly [string, Parsed])[] {
  const finished = files
    .filter(([name]) => !name.endsWith('.new'))
    .sort(([a], [b]) => (a < b ? -1 : 1));
  return finished.map(([name, bytes]) => {
    const result = known.get(bytes) ?? parse(name, bytes);
    known.set(bytes, result);
    return [name, result];
  });
}

export function viewOf(image: Image): {
  readonly cache: object;
  readonly disk: object;
  readonly torn: boolean;
} {
  const cache = parsed(filesOf(image, 'cache'));
  const disk = parsed(filesOf(image, 'disk'));
  const listing = (files: typeof cache): object =>
    files.map(([name, { records }]) => [name, records]);
  return {
    cache: listing(cache),
    disk: listing(disk),
    torn: cache.some(([, { isTorn }]) => isTorn),
  };
}

/**
 * The directory without each of its files, and without each last record of a log whose loss
 * `IsNoticeable`.
 */
export function afterDamage(image: Image): readonly Image[] {
  const files = filesOf(image, 'disk');
  const contents = new Map(parsed(files));
  const [mark = { log: 0, count: 0 }] = files.flatMap(([name, bytes]) =>
    name === 'mark' ? markIn(bytes) : [],
  );
  return files.flatMap(([name, bytes], place) => {
    const { records, last = 0 } = contents.get(name) ?? {};
    if (records === undefined) return [];
    const n = Number(name.slice('log-'.length));
    const isMarked = n < mark.log || (n === mark.log && records.length <= mark.count);
    const isNoticeable =
      last > 0 && (isMarked || (contents.get(`log-${n + 1}`)?.records.length ?? 0) > 1);
    const shortened = isNoticeable
      ? [files.with(place, [name, Buffer.from(bytes).fill(0, last)])]
      : [];
    return [files.toSpliced(place, 1), ...shortened].map(imageOf);
  });
}
