import { asRead } from '../../../core/assert.ts';
import { read } from '../../../core/index.ts';
import { isIndex, parsed } from '../../../core/json.ts';
import type { Records } from '../../../replica/records.ts';
import type { Change, Key } from '../world/world.ts';
import type { Hashes } from './digester.ts';

/**
 * A checksum, and the number of client entries that were applied when it was taken. That position
 * means the same on every server.
 */
export type Sample = readonly [
  position: number,
  digest: number,
  reloaded?: number,
  quick?: number,
  exact?: number,
  exactReloaded?: number,
  lenient?: number,
  lenientReloaded?: number,
  flags?: number,
];

const QUICK = 1;
const FLAGS = { isNeeded: 1, isSuspect: 2, hasContents: 4 } as const;

/** See `Digest.isQuick`. */
export function isQuick(sample: Sample): boolean {
  return sample[3] === QUICK;
}

/** See `Hashes.isSuspect`. */
export function isSuspect(sample: Sample): boolean {
  return ((sample[8] ?? 0) & FLAGS.isSuspect) !== 0;
}

/** Whether two samples of one position agree. See `Hashes`. */
export function agree(a: Sample, b: Sample): boolean {
  const agreeAt = (n: number): boolean =>
    a[n] === b[n] || (a[n + 1] ?? a[n]) === (b[n + 1] ?? b[n]);
  const ours = a[8];
  const theirs = b[8];
  if (ours !== undefined && theirs !== undefined) {
    // A codec that was corrected with `contents` has no hash in common with the faulty one.
    if (isSuspect(a) || isSuspect(b))
      return agreeAt(6) || ((ours ^ theirs) & FLAGS.hasContents) !== 0;
    if (((ours | theirs) & FLAGS.isNeeded) !== 0) return agreeAt(6);
  }
  return agreeAt(a[4] !== undefined && b[4] !== undefined ? 4 : 1);
}

export function sampleOf(position: number, hashes: Hashes): Sample {
  const { digest, reloaded, exact, lenient, isQuick, isSuspect } = hashes;
  if (exact === undefined || lenient === undefined) return [position, digest];
  const flags =
    (lenient.isNeeded ? FLAGS.isNeeded : 0) |
    (isSuspect === true ? FLAGS.isSuspect : 0) |
    (lenient.hasContents ? FLAGS.hasContents : 0);
  return [
    position,
    digest,
    reloaded ?? digest,
    isQuick === true ? QUICK : 0,
    exact.digest,
    exact.reloaded ?? exact.digest,
    lenient.digest,
    lenient.reloaded ?? lenient.digest,
    flags,
  ];
}

/** A checksum covers the outcome of one operation, or the whole state. */
export const KINDS = ['outcome', 'state'] as const;
export type Kind = (typeof KINDS)[number];

export const readSamples: read.Reader<readonly Sample[]> = read.list((x): Sample | undefined =>
  Array.isArray(x) && x.length >= 2 && x.every(isIndex) ? asRead(x) : undefined,
);

/** The index of the first record with checksums. */
const FIRST_RECORD = 1000;
/**
 * A record covers this many positions. The last record is rewritten with every write, so it must be
 * short.
 */
const PAGE = 16;

export function isChecksumRecord({ group, part, index }: Key): boolean {
  return group === 0 && part === 'meta' && index >= FIRST_RECORD;
}

/**
 * A server's checksums of one kind, in the order of their positions, and their records on the disk.
 */
export class Track {
  private readonly offset: number;
  private samples: Sample[];
  private mayHaveQuick = true;
  private readonly changedPages: Set<number> = new Set();

  /** @throws Error if a record is damaged */
  constructor(kind: Kind, records: Records) {
    this.offset = FIRST_RECORD + KINDS.indexOf(kind);
    this.samples = records.flatMap(([key, text]) => {
      const samples =
        isChecksumRecord(key) && (key.index - this.offset) % KINDS.length === 0
          ? readSamples(parsed(text))
          : [];
      if (samples === undefined) throw new Error('a record of checksums is damaged');
      return samples;
    });
  }

  /** The position of the latest checksum, or 0. */
  get last(): number {
    return this.samples.at(-1)?.[0] ?? 0;
  }

  at(position: number): Sample | undefined {
    const sample = this.samples[this.countBefore(position)];
    return sample?.[0] === position ? sample : undefined;
  }

  after(position: number, limit: number): readonly Sample[] {
    const first = this.countBefore(position + 1);
    return this.samples.slice(first, first + limit);
  }

  append(sample: Sample): void {
    this.samples.push(sample);
    this.mayHaveQuick ||= isQuick(sample);
    this.touch([sample]);
  }

  dropBefore(position: number): void {
    if ((this.samples[0]?.[0] ?? position) < position)
      this.touch(this.samples.splice(0, this.countBefore(position)));
  }

  /** Returns whether there were any quick checksums. */
  dropQuick(): boolean {
    if (!this.mayHaveQuick) return false;
    this.mayHaveQuick = false;
    return this.drop(isQuick);
  }

  /** Returns whether any checksum was dropped. */
  drop(isDropped: (sample: Sample) => boolean): boolean {
    const dropped = this.samples.filter(isDropped);
    this.samples = this.samples.filter((sample) => !isDropped(sample));
    this.touch(dropped);
    return dropped.length > 0;
  }

  /** Returns the changes since the last call. */
  changes(): readonly Change[] {
    if (this.changedPages.size === 0) return [];
    const pages = [...this.changedPages];
    this.changedPages.clear();
    return pages.map((page) => {
      const samples = this.samples.slice(
        this.countBefore(page * PAGE),
        this.countBefore((page + 1) * PAGE),
      );
      const key: Key = { group: 0, part: 'meta', index: this.offset + page * KINDS.length };
      return { key, value: samples.length === 0 ? undefined : JSON.stringify(samples) };
    });
  }

  private touch(samples: readonly Sample[]): void {
    for (const [position] of samples) this.changedPages.add(Math.floor(position / PAGE));
  }

  private countBefore(position: number): number {
    let low = 0;
    let high = this.samples.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.samples[middle]?.[0] ?? position) < position) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
