/**
 * Saves a search to disk so that it can be resumed, with its values, states, queue and counts.
 * Saving is atomic. The files are written to a new subfolder and synced, and then the one file that
 * names the current subfolder is replaced.
 *
 * That file holds the length and checksum of every other file, and nothing is restored until all of
 * them match. Earlier formats have no checksums, and get weaker checks (old-checkpoint.ts). Damage
 * must not select those checks, so the file `control` shows the format too: it has one more word
 * than the earlier formats allow.
 *
 * Tests: test/conformance/engines/embedded/damage.slow.test.ts damages every file in many ways.
 */
import { createHash } from 'node:crypto';
import {
  closeSync,
  copyFileSync,
  existsSync,
  fsyncSync,
  linkSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  renameSync,
  rmdirSync,
  rmSync,
  statSync,
} from 'node:fs';
import { join } from 'node:path';
import {
  areLengthsConsistent,
  areValuesConsistent,
  coversDomains,
  type Heap,
  imageOf,
  type Program,
  restoreValues,
  type SharedValues,
  TlaError,
  type ValuesImage,
} from '../../checker/index.ts';
import { attempt } from '../../support/index.ts';
import { checkReplaceable, inTheWay, isOwnFile, outputNames } from '../../support/index-node.ts';
import type { ModelSources } from '../engine.ts';
import { readAll, withFile, writeAll } from './bytes.ts';
import {
  type CheckpointHead,
  damagedCheckpoint,
  ENTRY,
  FORMAT,
  headText,
  readHead,
  SUBFOLDERS,
} from './checkpoint-head.ts';
import { checksumOf, damageOf, type FileSum } from './checksums.ts';
import { inconsistencyOf, sumOldFiles } from './old-checkpoint.ts';
import type { WorkQueue } from './queue.ts';
import { type KnownStates, PARENTS } from './states.ts';

const DRAFT = `${ENTRY}.tmp`;
const DRAFT_SIGNATURE = /^\{.*"digest":"[\da-f]{64}"/;

const ARRAY_FILE = /^(control|arena|table|names|states|waiting|parents|fingerprints-\d+)$/;

/** This binary file is written first and removed last, so it marks the arrays as a checkpoint's. */
const MARK = 'control';
const MARK_SIGNATURE = /\0\0/;

/** The head of a checkpoint whose files have the stated lengths and checksums. */
export type OpenCheckpoint = CheckpointHead & Required<Pick<CheckpointHead, 'files'>>;

/** The parts of a search that a checkpoint saves and restores. */
export interface SearchParts {
  readonly values: SharedValues;
  readonly states: KnownStates;
  readonly queue: WorkQueue;
}

/** Hashes a model's sources and the options that affect the counts. */
export function inputHash(
  sources: ModelSources,
  options: Readonly<Record<string, unknown>>,
): string {
  const hash = createHash('sha256');
  const add = (text: string): void => void hash.update(`${text.length}\n${text}`);
  add(sources.spec.text);
  add(sources.config.text);
  for (const [key, source] of [...sources.modules].sort(([a], [b]) => (a < b ? -1 : 1)))
    add(`${key.replace(/^.*\n/, '')}\n${source?.text ?? ''}`);
  add(JSON.stringify(options));
  return hash.digest('hex');
}

/** Is there a checkpoint in this folder? */
export function hasCheckpoint(folder: string): boolean {
  return existsSync(join(folder, ENTRY));
}

/** @throws TlaError `usage` if a checkpoint would replace a file of the user */
export function checkCheckpointFolder(folder: string): void {
  checkReplaceable('.', join(folder, DRAFT), DRAFT_SIGNATURE);
  for (const name of outputNames('.', folder).filter((one) => SUBFOLDERS.includes(one))) {
    const path = join(folder, name);
    if (!lstatSync(path).isDirectory()) throw inTheWay(path);
    const taken = outputNames('.', path).find((one) => ARRAY_FILE.test(one));
    if (taken !== undefined && !hasArrays(path)) throw inTheWay(join(path, taken));
  }
}

function hasArrays(subfolder: string): boolean {
  return isOwnFile(join(subfolder, MARK), MARK_SIGNATURE);
}

/** Removes a checkpoint's files from a subfolder, and then the subfolder if it is empty. */
function removeArrays(subfolder: string): void {
  if (!hasArrays(subfolder)) return;
  const others = readdirSync(subfolder).filter((name) => ARRAY_FILE.test(name) && name !== MARK);
  for (const name of [...others, MARK]) rmSync(join(subfolder, name));
  attempt(() => rmdirSync(subfolder));
}

/**
 * Writes a checkpoint, and removes the previous one. No other thread may be working.
 * @throws Error if a write fails
 */
export function saveCheckpoint(
  folder: string,
  head: Omit<CheckpointHead, 'format' | 'states' | 'archive' | 'folder' | 'files'>,
  parts: SearchParts,
): void {
  checkCheckpointFolder(folder);
  const before = hasCheckpoint(folder) ? readHead(folder).folder : undefined;
  const name = before === 'a' ? 'b' : 'a';
  const target = join(folder, name);
  removeArrays(target);
  mkdirSync(target, { recursive: true });
  const { control, arena, table, names } = imageOf(parts.values);
  const { base, bits, words } = parts.states.image();
  const contents = {
    control: [control, Int32Array.of(FORMAT)],
    arena: [arena],
    table: [table],
    names: [names],
    states: [words],
    waiting: waitingWords(parts.queue),
  };
  const files: Record<string, FileSum> = {};
  for (const [file, arrays] of Object.entries(contents))
    files[file] = write(join(target, file), arrays);
  for (const { name: file, path, ...sum } of parts.states.files()) {
    linkOrCopy(path, join(target, file));
    withFile(join(target, file), 'r+', fsyncSync);
    files[file] = sum;
  }
  const archive = parts.states.archive.image();
  const full: CheckpointHead = {
    ...head,
    format: FORMAT,
    states: { base, bits },
    archive,
    folder: name,
    files,
  };
  write(join(folder, DRAFT), [Buffer.from(headText(full))]);
  flush(target);
  renameSync(join(folder, DRAFT), join(folder, ENTRY));
  flush(folder);
  if (before !== undefined) removeArrays(join(folder, before));
}

/** Removes the checkpoint of a search that is over. */
export function removeCheckpoint(folder: string): void {
  for (const name of [ENTRY, DRAFT]) rmSync(join(folder, name), { force: true });
  for (const name of SUBFOLDERS) removeArrays(join(folder, name));
  attempt(() => rmdirSync(folder));
}

/**
 * Reads a checkpoint's metadata, and verifies its files.
 * @throws TlaError `usage` if there is no checkpoint, or it is damaged or for another model
 */
export function openCheckpoint(folder: string, digest: string): OpenCheckpoint {
  if (!hasCheckpoint(folder)) throw new TlaError('usage', `There is no checkpoint in ${folder}`);
  const head = readHead(folder);
  if (head.digest !== digest)
    throw new TlaError(
      'usage',
      `The checkpoint in ${folder} is for another model, or for this one with other files or options`,
    );
  const files = head.files ?? sumOldFiles(folder, head);
  for (const [name, sum] of Object.entries(files)) {
    const file = join(head.folder, name);
    // The search appends to the parents through a hard link.
    const damage = damageOf(join(folder, file), sum, name === PARENTS);
    if (damage !== undefined) throw damagedCheckpoint(folder, `${file} ${damage}`);
  }
  return { ...head, files };
}

/**
 * Restores the values. Call it right after loading the model.
 * @throws TlaError if they do not fit the model
 */
export function restoreCheckpointValues(
  folder: string,
  head: CheckpointHead,
  heap: Heap,
  values: SharedValues,
): void {
  const pathOf = (file: keyof ValuesImage): string => join(folder, head.folder, file);
  const isOld = head.format < FORMAT;
  const marked = read(pathOf(MARK));
  const control = isOld ? marked : marked.subarray(0, -1);
  if (!areLengthsConsistent(control, (file) => statSync(pathOf(file)).size / 4))
    throw damagedCheckpoint(folder, 'a file of its values has the wrong length');
  let fits = false;
  heap.gate?.alone(
    () => true,
    () => {
      fits = restoreValues(values, control, (file, words) =>
        withFile(pathOf(file), 'r', (handle) => readAll(handle, words)),
      );
    },
  );
  if (isOld && !areValuesConsistent(imageOf(values)))
    throw damagedCheckpoint(folder, 'its values do not match their hashes');
  if (!fits)
    throw new TlaError(
      'usage',
      `The checkpoint in ${folder} was made by another version: its values are not numbered as this one numbers them`,
    );
  if (!coversDomains(heap, head.layout))
    throw new TlaError(
      'usage',
      `The checkpoint in ${folder} cannot be resumed, because version 0.1.0 stored only two elements of each sequence with more than 1,024. Remove it and start the search again`,
    );
}

/**
 * Restores the states and the queue into an empty search.
 * @param scratch the folder for the search's files
 * @throws TlaError `usage` if they contradict each other
 */
export function restoreCheckpointStates(
  folder: string,
  head: OpenCheckpoint,
  scratch: string,
  program: Program,
  { states, queue }: SearchParts,
): void {
  const from = join(folder, head.folder);
  mkdirSync(scratch, { recursive: true });
  for (const name of Object.keys(head.files))
    if (states.isFile(name)) copyFileSync(join(from, name), join(scratch, name));
  states.restore(
    { ...head.states, words: read(join(from, 'states')) },
    head.archive,
    (name) => head.files[name]?.checksum ?? 0,
  );
  queue.restore(blocksIn(folder, join(from, 'waiting')), head.depth);
  const wrong = head.format < FORMAT ? inconsistencyOf(head, program, states, queue) : undefined;
  if (wrong !== undefined) throw damagedCheckpoint(folder, wrong);
}

/** Serializes the queue as blocks, each preceded by its level and its length. */
function* waitingWords(queue: WorkQueue): Generator<Int32Array> {
  for (const { level, words } of queue.image()) {
    yield Int32Array.of(level, words.length);
    yield words;
  }
}

function* blocksIn(
  folder: string,
  path: string,
): Generator<{ readonly level: 0 | 1; readonly words: Int32Array }> {
  const handle = openSync(path, 'r');
  try {
    let left = statSync(path).size / 4;
    const take = (length: number): Int32Array => {
      if (length <= 0 || length > left)
        throw damagedCheckpoint(folder, 'a block of its queue is incomplete');
      const words = new Int32Array(length);
      readAll(handle, words);
      left -= length;
      return words;
    };
    while (left > 0) {
      const [level, length = 0] = take(2);
      yield { level: level === 0 ? 0 : 1, words: take(length) };
    }
  } finally {
    closeSync(handle);
  }
}

function read(path: string): Int32Array {
  const words = new Int32Array(statSync(path).size / 4);
  withFile(path, 'r', (handle) => readAll(handle, words));
  return words;
}

function write(path: string, parts: Iterable<ArrayBufferView>): FileSum {
  let bytes = 0;
  let checksum = 0;
  withFile(path, 'w', (handle) => {
    for (const part of parts) {
      writeAll(handle, part);
      bytes += part.byteLength;
      checksum = checksumOf(part, checksum);
    }
    fsyncSync(handle);
  });
  return { bytes, checksum };
}

/** A hard link is enough, because the files are immutable or append-only. */
function linkOrCopy(from: string, to: string): void {
  try {
    linkSync(from, to);
  } catch {
    copyFileSync(from, to);
  }
}

/** Makes the entries of a folder durable, where the system can. */
function flush(folder: string): void {
  try {
    withFile(folder, 'r', fsyncSync);
  } catch {
    // Windows cannot open a folder.
  }
}
