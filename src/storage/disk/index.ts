import { assert, insert, type Model, none, type Tagged } from '../../core/index.ts';

/**
 * A file behind the operating system's page cache, as in spec/storage/Disk.tla. The functions are
 * pure: the caller says which dirty blocks a failure leaves written or torn. A checker can
 * therefore try every outcome, and a simulator can pick one at random.
 */

/** The blocks of a file, by block number. */
export type Blocks<C> = Readonly<Record<number, C>>;

/** A file whose blocks have contents of type `C`. */
export interface Disk<C> {
  /** The contents that a read returns. Volatile. */
  readonly cache: Blocks<C>;
  /** The contents on the disk. Durable. */
  readonly disk: Blocks<C>;
  /** The sorted numbers of the blocks that the kernel still has to write. Volatile. */
  readonly dirty: readonly number[];
}

/**
 * The effect of a crash or a failed fsync on the dirty blocks: `kept` blocks were written
 * completely, `torn` blocks only in part.
 */
export interface Left {
  readonly kept: readonly number[];
  readonly torn: readonly number[];
}

/** Returns a disk with these blocks and no pending writes. */
export function clean<C>(blocks: Blocks<C>): Disk<C> {
  return { cache: blocks, disk: blocks, dirty: none() };
}

/**
 * Returns a block, which must exist. Block numbers come from the configuration, so a missing block
 * is a bug.
 */
export function blockOf<C>(blocks: Blocks<C>, b: number): C {
  const content = blocks[b];
  assert(content !== undefined, `there is no block ${b}`);
  return content;
}

/**
 * Disk!Partly. The disk's contents after some dirty blocks were written. Each torn block gets the
 * content `torn`.
 */
function partly<C>(d: Disk<C>, left: Left, torn: C): Blocks<C> {
  const after: Record<number, C> = { ...d.disk };
  for (const b of left.kept) after[b] = blockOf(d.cache, b);
  for (const b of left.torn) after[b] = torn;
  return after;
}

/** Disk!CanBeLeft. Only dirty blocks can be written, and no block is both kept and torn. */
function canBeLeft<C>(d: Disk<C>, { kept, torn }: Left): boolean {
  if (!kept.every((b) => d.dirty.includes(b))) return false;
  return torn.every((b) => d.dirty.includes(b) && !kept.includes(b));
}

/** Disk!Write. The program writes blocks to the cache. They reach the disk later. */
export function write<C>(d: Disk<C>, blocks: Blocks<C>): Disk<C> {
  const numbers = Object.keys(blocks).map(Number);
  return {
    cache: { ...d.cache, ...blocks },
    disk: d.disk,
    dirty: numbers.reduce<readonly number[]>(insert, d.dirty),
  };
}

/** Disk!Fsync. Every dirty block reaches the disk. */
export function fsync<C>(d: Disk<C>): Disk<C> {
  const after: Record<number, C> = { ...d.disk };
  for (const b of d.dirty) after[b] = blockOf(d.cache, b);
  return { cache: d.cache, disk: after, dirty: none() };
}

/**
 * Disk!FsyncFails. Some dirty blocks reach the disk, and the kernel marks them all clean. Returns
 * `undefined` if `left` is impossible.
 */
export function fsyncFails<C>(d: Disk<C>, left: Left, torn: C): Disk<C> | undefined {
  if (!canBeLeft(d, left)) return undefined;
  return { cache: d.cache, disk: partly(d, left, torn), dirty: none() };
}

/**
 * Disk!KernelWrites. The kernel writes a dirty block in the background. Returns `undefined` if the
 * block is not dirty.
 */
export function kernelWrites<C>(d: Disk<C>, b: number): Disk<C> | undefined {
  if (!d.dirty.includes(b)) return undefined;
  return {
    cache: d.cache,
    disk: { ...d.disk, [b]: blockOf(d.cache, b) },
    dirty: d.dirty.filter((other) => other !== b),
  };
}

/**
 * Disk!PowerFails. The machine restarts and loses its cache. Returns `undefined` if `left` is
 * impossible.
 */
export function powerFails<C>(d: Disk<C>, left: Left, torn: C): Disk<C> | undefined {
  if (!canBeLeft(d, left)) return undefined;
  return clean(partly(d, left, torn));
}

/** A block becomes unreadable while the machine is down (bit rot). */
export function rots<C>(d: Disk<C>, b: number, torn: C): Disk<C> {
  const after = { ...d.disk, [b]: torn };
  return { cache: after, disk: after, dirty: d.dirty };
}

/** `SUBSET all`. */
export function subsets<T>(all: readonly T[]): readonly (readonly T[])[] {
  let found: readonly (readonly T[])[] = [none<T>()];
  for (const x of all) found = [...found, ...found.map((s) => [...s, x])];
  return found;
}

/** Returns every combination of kept and torn blocks, including impossible ones. */
export function lefts(blocks: readonly number[]): readonly Left[] {
  const all = subsets(blocks);
  return all.flatMap((kept) => all.map((torn) => ({ kept, torn })));
}

/** A storage model: its initial state, its actions, and the effect of each action. */
export interface Storage<C, S, A extends Tagged> {
  init(config: C): S;
  /** Every instance of every action, in the order of Next. */
  actions(config: C): readonly A[];
  /** Returns `undefined` if the action is not enabled. */
  step(config: C, state: S, action: A): S | undefined;
}

/** Builds the model of a storage for one configuration. */
export function storageModel<C, S, A extends Tagged>(
  storage: Storage<C, S, A>,
  config: C,
): Model<S, A> {
  const all = storage.actions(config);
  return {
    init: () => [storage.init(config)],
    actions: () => all,
    next: (s, action) => storage.step(config, s, action),
  };
}
