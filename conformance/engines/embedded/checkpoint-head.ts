/** The file that describes a checkpoint, and holds the checksums of all its files. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  type Layout,
  type SavedWitnesses,
  type Tally,
  type TlaError,
  usageError,
} from '../../checker/index.ts';
import { attempt } from '../../support/index.ts';
import { sha256 } from '../../support/index-node.ts';
import type { FileSum } from './checksums.ts';

/**
 * Increase this whenever the meaning of the files changes. Formats 1 and 2 are still read. They
 * have no checksums. Format 1 also has no segments of pairs, and other fingerprints under SYMMETRY
 * and VIEW.
 */
export const FORMAT = 3;
export const ENTRY = 'checkpoint.json';

/** Checkpoints alternate between these subfolders, which may also contain files of the user. */
export const SUBFOLDERS: readonly string[] = ['a', 'b'];

/** The metadata of a checkpoint. */
export interface CheckpointHead {
  readonly format: number;
  /** See `inputHash`. */
  readonly digest: string;
  readonly layout: Layout;
  /** Whether the search began in format 1, and so keeps that format's fingerprints. */
  readonly isExhaustive: boolean;
  readonly tally: Tally;
  readonly expanded: number;
  readonly depth: number;
  /** Absent in older checkpoints, and if vacuity warnings were not requested. */
  readonly witnesses?: SavedWitnesses | undefined;
  readonly states: { readonly base: number; readonly bits: number };
  readonly archive: readonly number[];
  /** The folder with the arrays. */
  readonly folder: string;
  /** The files in that folder, by name. Absent in formats 1 and 2. */
  readonly files?: Readonly<Record<string, FileSum>>;
}

export function damagedCheckpoint(folder: string, why: string): TlaError {
  return usageError(
    `The checkpoint in ${folder} is damaged: ${why}. Restore it from a copy, or remove it and start the search again`,
  );
}

/** The contents of `ENTRY`, which end with their own checksum. */
export function headText(head: CheckpointHead): string {
  const { taken, found, cutOff = [] } = head.tally;
  const plain = {
    ...head,
    tally: {
      ...head.tally,
      taken: Array.from(taken),
      found: Array.from(found),
      cutOff: Array.from(cutOff),
    },
  };
  return JSON.stringify({ ...plain, checksum: sha256(JSON.stringify(plain)) });
}

type StoredHead = Partial<CheckpointHead> & { readonly checksum?: string };

/** @throws TlaError `usage` if the file is damaged, or has an unknown format */
export function readHead(folder: string): CheckpointHead {
  const stored = attempt((): StoredHead | null =>
    JSON.parse(readFileSync(join(folder, ENTRY), 'utf8')),
  );
  const { checksum, ...head } = stored ?? {};
  if (!isComplete(head))
    throw usageError(
      `The checkpoint in ${folder} cannot be read: ${ENTRY} is damaged, or comes from a later version`,
    );
  const isOld = head.format < FORMAT && checksum === undefined && head.files === undefined;
  if (!isOld && checksum !== sha256(JSON.stringify(head)))
    throw damagedCheckpoint(folder, `${ENTRY} has a wrong checksum`);
  return head.format === 1 ? { ...head, isExhaustive: true } : head;
}

function isComplete(head: Partial<CheckpointHead>): head is CheckpointHead {
  const { format = 0, folder = '', layout, tally, states } = head;
  const counts = [
    head.expanded,
    head.depth,
    states?.base,
    states?.bits,
    tally?.generated,
    tally?.distinct,
    tally?.initial,
  ];
  return (
    [1, 2, FORMAT].includes(format) &&
    SUBFOLDERS.includes(folder) &&
    head.digest !== undefined &&
    counts.every(Number.isSafeInteger) &&
    [head.archive, layout?.shapes, tally?.taken, tally?.found].every(Array.isArray)
  );
}
