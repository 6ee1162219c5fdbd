/**
 * Checks a checkpoint of format 1 or 2, which has no checksums, by comparing its files with each
 * other and with its counts. That exposes a missing or shortened file, but not every changed byte.
 */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import type { Program } from '../../checker/index.ts';
import { attempt, sumOf } from '../../support/index.ts';
import { Archive } from './archive.ts';
import { type CheckpointHead, damagedCheckpoint } from './checkpoint-head.ts';
import { checksumOfFile, type FileSum } from './checksums.ts';
import { LABEL, rowsIn, type WorkQueue } from './queue.ts';
import { type KnownStates, PARENTS, WORDS } from './states.ts';

/**
 * Sums the files as they are now, with the lengths that the head implies.
 * @throws TlaError `usage` if a file is missing or too short
 */
export function sumOldFiles(folder: string, head: CheckpointHead): Record<string, FileSum> {
  const pathOf = (name: string): string => join(folder, head.folder, name);
  const lengths = new Map<string, number>();
  for (const name of ['control', 'arena', 'table', 'names', 'states', 'waiting']) {
    const size = attempt(() => statSync(pathOf(name)).size) ?? 0;
    const unit = name === 'states' ? WORDS * 4 : 4;
    lengths.set(name, Math.ceil(size / unit) * unit);
  }
  if (head.states.base > 0) lengths.set(PARENTS, head.states.base * WORDS * 4);
  for (let i = 0; i < head.archive.length; i += 2)
    lengths.set(Archive.fileName(head.archive[i] ?? 0), (head.archive[i + 1] ?? 0) * 8);

  const sums: Record<string, FileSum> = {};
  for (const [name, bytes] of lengths) {
    const checksum = attempt(() => checksumOfFile(pathOf(name), bytes));
    if (checksum === undefined)
      throw damagedCheckpoint(folder, `${join(head.folder, name)} is missing or too short`);
    sums[name] = { bytes, checksum };
  }
  return sums;
}

/** Says how a restored search contradicts its head, or returns `undefined` if it does not. */
export function inconsistencyOf(
  head: CheckpointHead,
  program: Program,
  states: KnownStates,
  queue: WorkQueue,
): string | undefined {
  const { distinct } = head.tally;
  const { base, words } = states.image();
  const places = base + words.length / WORDS;
  let stored = sumOf(states.archive.list(), ({ bytes }) => bytes / 8);
  for (let n = base; n < places; n++) if (states.parentOf(n) >= -1) stored += 1;
  if (stored !== distinct) return `it contains ${stored} states instead of ${distinct}`;

  let queued = 0;
  for (const block of queue.image()) {
    const rows = rowsIn(block.words, head.layout);
    if (rows === undefined) return 'a block of its queue is malformed';
    for (const row of rows) {
      const [n = 0, a = 0, b = 0] = block.words.subarray(row, row + LABEL);
      const isKnown = n >= 0 && (n < base ? states.archive.has(a, b) : states.find(a, b) === n);
      if (!isKnown || !hasFingerprint(program, block.words, row + LABEL, a, b))
        return 'a queued state does not match its fingerprint';
      if (queued === 0 && !isAtDepth(states, n, head.depth + block.level))
        return 'its queue belongs to another depth';
      queued += 1;
    }
  }
  const expected = distinct - head.expanded;
  return queued === expected
    ? undefined
    : `its queue contains ${queued} states instead of ${expected}`;
}

function hasFingerprint(
  program: Program,
  rows: Int32Array,
  offset: number,
  a: number,
  b: number,
): boolean {
  // Under SYMMETRY or VIEW, the stored fingerprint is not computed from the row itself.
  if (program.model.symmetry !== undefined || program.view !== undefined) return true;
  program.load(rows, offset, a, b);
  program.rehash();
  return program.hashA() === a && program.hashB() === b;
}

/** The walk is bounded, because damaged parents may form a cycle. */
function isAtDepth(states: KnownStates, n: number, depth: number): boolean {
  let length = 0;
  for (let at = n; at >= 0 && length <= depth; at = states.parentOf(at)) length += 1;
  return length === depth;
}
