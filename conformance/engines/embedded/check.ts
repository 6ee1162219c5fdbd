/** Model checking with several threads, and with states on disk. */
import { randomUUID } from 'node:crypto';
import { existsSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  type CheckOptions,
  type CheckResult,
  checkModel,
  hasEffects,
  joiningView,
  type Model,
  TlaError,
  usesChance,
  usesRegisters,
} from '../../checker/index.ts';
import { usableMemory } from '../../support/index-node.ts';
import type { ModelSources } from '../engine.ts';
import {
  checkCheckpointFolder,
  hasCheckpoint,
  inputHash,
  openCheckpoint,
  removeCheckpoint,
  restoreCheckpointValues,
} from './checkpoint.ts';
import { type Budget, ParallelSearch, type Setup } from './search.ts';

export interface ParallelOptions extends CheckOptions {
  /** The number of threads. Default: the number of processors. */
  readonly workers?: number;
  /**
   * The approximate memory budget of the process, in bytes. States beyond it go to disk. Default:
   * the memory of the machine or container.
   */
  readonly memory?: number;
  /**
   * A folder in which the search is saved periodically and on interruption. The checkpoint is
   * removed when the search ends.
   */
  readonly checkpoint?: string;
  /** Resumes from the checkpoint in that folder. */
  readonly resume?: boolean;
  /** Milliseconds between two checkpoints. Default: a minute. */
  readonly checkpointEvery?: number;
  /**
   * Milliseconds until helper threads are started. With 0, the search waits for them. Default: 50.
   */
  readonly alone?: number;
}

const MINUTE = 60_000;
/**
 * Milliseconds until helper threads are started. They then need some hundred more to compile the
 * model.
 */
const ALONE = 50;
/** The estimated memory overhead of the process and of each thread, in bytes. */
const PROCESS = 120 * 2 ** 20;
const THREAD = 60 * 2 ** 20;

/**
 * Returns why the model needs a single thread with all states in memory, or `undefined` if it does
 * not.
 */
export function whyAlone(model: Model): string | undefined {
  if (model.liveness.length > 0 && joiningView(model) !== undefined)
    return 'under a VIEW, temporal properties depend on the order of the search';
  return whyInOrder(model);
}

/**
 * Returns why the states can go neither to disk nor into a checkpoint, or `undefined` if they can.
 */
export function whyInMemory(model: Model): string | undefined {
  return model.liveness.length > 0
    ? 'temporal properties are checked on the graph of all steps'
    : whyInOrder(model);
}

/**
 * Returns why states must be generated in a fixed order, or `undefined` if the order does not
 * matter.
 */
export function whyInOrder(model: Model): string | undefined {
  if (usesRegisters(model))
    return 'the specification uses registers, or counts of the search (TLCGet, TLCSet)';
  if (usesChance(model)) return 'the specification makes random choices';
  if (hasEffects(model)) return 'the specification writes files or starts programs';
  return undefined;
}

/**
 * Like `checkModel`, with several threads. It falls back to `checkModel` if `whyAlone` gives a
 * reason, and ignores `memory` and `checkpoint` if `whyInMemory` does.
 * @throws TlaError, of class `usage` if the checkpoint belongs to another model
 */
export function checkInParallel(
  model: Model,
  sources: ModelSources,
  options: ParallelOptions = {},
): CheckResult {
  const workers = options.workers ?? availableParallelism();
  const isInMemory = whyInMemory(model) !== undefined;
  if (whyAlone(model) !== undefined || (isInMemory && workers === 1))
    return checkModel(model, options);
  const budget = budgetOf(isInMemory ? Infinity : options.memory, workers);
  const saved = isInMemory ? undefined : checkpointOf(sources, options);
  if (saved?.resume !== undefined)
    restoreCheckpointValues(
      saved.folder,
      saved.resume,
      model.heap,
      model.heap.share(budget.values),
    );
  const folder = join(tmpdir(), `lockstep-${randomUUID()}`);
  let search: ParallelSearch | undefined;
  try {
    const result = checkModel(
      model,
      { ...options, layout: saved?.resume?.layout ?? options.layout ?? 'learned' },
      (program, searchOptions) => {
        search?.close();
        // A search that starts again with another layout must not append to the files of the first.
        removeScratch(folder);
        search = new ParallelSearch(program, searchOptions, {
          sources,
          workers,
          budget,
          folder,
          checkpoint: saved,
          resume: program.layout === saved?.resume?.layout ? saved.resume : undefined,
          alone: options.alone ?? ALONE,
          coverage: options.coverage ?? false,
          onPrint: options.onPrint ?? (() => {}),
        });
        search.run();
        return search;
      },
    );
    if (saved !== undefined) removeCheckpoint(saved.folder);
    return result;
  } finally {
    search?.close();
    removeScratch(folder);
  }
}

/** Most searches never make the folder, and must not fail because its place is unusable. */
function removeScratch(folder: string): void {
  if (existsSync(folder)) rmSync(folder, { recursive: true, force: true });
}

type Saved = NonNullable<Setup['checkpoint']> & Pick<Setup, 'resume'>;

/** Resolves the checkpoint options, and opens the checkpoint to resume from. */
function checkpointOf(sources: ModelSources, options: ParallelOptions): Saved | undefined {
  const {
    checkpoint: folder,
    resume = false,
    checkDeadlock,
    checkpointEvery: every = MINUTE,
  } = options;
  if (folder === undefined) return undefined;
  const digest = inputHash(sources, { checkDeadlock });
  // It is opened first, because a damaged file could be mistaken for a file of the user.
  const opened = resume ? openCheckpoint(folder, digest) : undefined;
  checkCheckpointFolder(folder);
  if (opened !== undefined) return { folder, digest, every, resume: opened };
  if (hasCheckpoint(folder))
    throw new TlaError(
      'usage',
      `${folder} already has a checkpoint: continue it (--resume), remove it, or choose another folder`,
    );
  return { folder, digest, every, resume: undefined };
}

/**
 * Divides the memory budget. States and the queue get only 70 percent, because values need the rest
 * and cannot go to disk.
 */
function budgetOf(memory: number | undefined, workers: number): Budget {
  const values = 2 ** 32;
  const wanted = Math.max(0, (memory ?? Infinity) - PROCESS - THREAD * workers);
  // A budget of Infinity keeps all states in memory.
  const free = memory === Infinity ? wanted : Math.min(wanted, usableMemory());
  return { values, states: free * 0.5, queue: free * 0.2 };
}
