/**
 * Saves a search to disk so that it can be resumed, with its values, states, queue and counts.
 * Saving is atomic. The files are written to a new subfolder and synced, and then the one file that
 * names the current subfolder is replaced.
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
  readFileSync,
  readSync,
  renameSync,
  rmdirSync,
  rmSync,
  statSync,
} from 'node:fs';
import { join } from 'node:path';
import {
  coversDomains,
  type Heap,
  imageOf,
  type Layout,
  restoreValues,
  type SavedWitnesses,
  type SharedValues,
  type Tally,
  TlaError,
  type ValuesImage,
} from '../../checker/index.ts';
import { attempt } from '../../support/index.ts';
import { checkReplaceable, inTheWay, isOwnFile, outputNames } from '../../support/index-node.ts';
import type { ModelSources } from '../engine.ts';
import { readAll, withFile, writeAll } from './bytes.ts';
import type { WorkQueue } from './queue.ts';
import type { KnownStates } from './states.ts';

/**
 * Increase this whenever the meaning of the files changes. Format 1 is still read. It has no
 * segments of pairs, and other fingerprints under SYMMETRY and VIEW.
 */
const FORMAT = 2;
const ENTRY = 'checkpoint.json';
const DRAFT = `${ENTRY}.tmp`;
const DRAFT_SIGNATURE = /^\{.*"digest":"[\da-f]{64}"/;

/** Checkpoints alternate between these subfolders, which may also contain files of the user. */
const SUBFOLDERS: readonly string[] = ['a', 'b'];
const ARRAY_FILE = /^(control|arena|table|names|states|waiting|parents|fingerprints-\d+)$/;

/** This binary file is written first and removed last, so it marks the arrays as a checkpoint's. */
const MARK = 'control';
const MARK_SIGNATURE = /\0\0/;

/** The metadata of a checkpoint. */
export interface CheckpointHead {
  readonly format: number;
  /** See `digestOf`. */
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
}

/** The parts of a search that a checkpoint saves and restores. */
export interface SearchParts {
  readonly values: SharedValues;
  readonly states: KnownStates;
  readonly queue: WorkQueue;
}

/** Hashes a model's sources and the options that affect the counts. */
export function digestOf(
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
  head: Omit<CheckpointHead, 'format' | 'states' | 'archive' | 'folder'>,
  parts: SearchParts,
): void {
  checkCheckpointFolder(folder);
  const before = hasCheckpoint(folder) ? readHead(folder).folder : undefined;
  const name = before === 'a' ? 'b' : 'a';
  const target = join(folder, name);
  removeArrays(target);
  mkdirSync(target, { recursive: true });
  const { control, arena, table, names } = imageOf(parts.values);
  for (const [file, words] of Object.entries({ control, arena, table, names }))
    write(join(target, file), [words]);
  const { base, bits, words } = parts.states.image();
  write(join(target, 'states'), [words]);
  write(join(target, 'waiting'), waitingWords(parts.queue));
  for (const file of parts.states.files()) linkOrCopy(file.path, join(target, file.name));
  const archive = parts.states.archive.image();
  const full: CheckpointHead = {
    ...head,
    format: FORMAT,
    states: { base, bits },
    archive,
    folder: name,
  };
  const text = JSON.stringify(full, (_, v: unknown) => (v instanceof Float64Array ? [...v] : v));
  write(join(folder, DRAFT), [Buffer.from(text)]);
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
 * Reads a checkpoint's metadata.
 * @throws TlaError `usage` if there is no checkpoint, or it belongs to another model
 */
export function openCheckpoint(folder: string, digest: string): CheckpointHead {
  if (!hasCheckpoint(folder)) throw new TlaError('usage', `There is no checkpoint in ${folder}`);
  const head = readHead(folder);
  if (head.digest !== digest)
    throw new TlaError(
      'usage',
      `The checkpoint in ${folder} is for another model, or for this one with other files or options`,
    );
  return head;
}

function readHead(folder: string): CheckpointHead {
  const unreadable = (): TlaError =>
    new TlaError(
      'usage',
      `The checkpoint in ${folder} cannot be read: ${ENTRY} is not one of this version`,
    );
  let head: Partial<CheckpointHead> & Pick<CheckpointHead, 'format'>;
  try {
    head = JSON.parse(readFileSync(join(folder, ENTRY), 'utf8'));
  } catch {
    throw unreadable();
  }
  if (head?.format === 1 && isComplete(head)) return { ...head, isExhaustive: true };
  if (head?.format !== FORMAT || !isComplete(head)) throw unreadable();
  return head;
}

function isComplete(head: Partial<CheckpointHead>): head is CheckpointHead {
  return (
    head.digest !== undefined &&
    head.layout !== undefined &&
    head.tally !== undefined &&
    head.folder !== undefined
  );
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
  const at = (file: keyof ValuesImage): Int32Array => read(join(folder, head.folder, file));
  const image = {
    control: at('control'),
    arena: at('arena'),
    table: at('table'),
    names: at('names'),
  };
  let fits = false;
  heap.gate?.alone(
    () => true,
    () => {
      fits = restoreValues(values, image);
    },
  );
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
 */
export function restoreCheckpointStates(
  folder: string,
  head: CheckpointHead,
  scratch: string,
  { states, queue }: SearchParts,
): void {
  const from = join(folder, head.folder);
  mkdirSync(scratch, { recursive: true });
  for (const name of readdirSync(from))
    if (states.isFile(name)) copyFileSync(join(from, name), join(scratch, name));
  states.restore({ ...head.states, words: read(join(from, 'states')) }, head.archive);
  queue.restore(blocksIn(join(from, 'waiting')), head.depth);
}

/** Serializes the queue as blocks, each preceded by its level and its length. */
function* waitingWords(queue: WorkQueue): Generator<Int32Array> {
  for (const { level, words } of queue.image()) {
    yield Int32Array.of(level, words.length);
    yield words;
  }
}

function* blocksIn(path: string): Generator<{ readonly level: 0 | 1; readonly words: Int32Array }> {
  const handle = openSync(path, 'r');
  try {
    const head = new Int32Array(2);
    while (readSync(handle, head, 0, 8, null) === 8) {
      const words = new Int32Array(head[1] ?? 0);
      readAll(handle, words);
      yield { level: head[0] === 0 ? 0 : 1, words };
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

function write(path: string, parts: Iterable<ArrayBufferView>): void {
  withFile(path, 'w', (handle) => {
    for (const part of parts) writeAll(handle, part);
    fsyncSync(handle);
  });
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
