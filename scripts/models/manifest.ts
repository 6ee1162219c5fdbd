/** Reads the manifests of spec/: for each folder, its models and their expected results. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export interface ModelEntry {
  readonly name: string;
  readonly module: string;
  readonly config: string;
  readonly result: 'ok' | 'assumption' | 'deadlock' | 'safety' | 'liveness';
  /** TLC's exit code, which is 13 and not 12 where an action property or a refinement is violated. */
  readonly tlcExit: number;
  readonly violates?: string;
  readonly trace?: number;
  readonly generated?: number;
  readonly distinct?: number;
  readonly depth?: number;
  /** `walks` and `steps` models are only used by `conform`, so they have no counts. */
  readonly size: 'small' | 'default' | 'large' | 'walks' | 'steps';
  /** Present only if a run of TLC gave the same result and counts. The time is a rough guide, not a benchmark. */
  readonly tlcSeconds?: number;
}

/**
 * A recorded run of Apalache. If Apalache is installed, test/spec/apalache.test.ts repeats the runs that take up to 20 CPU seconds, or up to
 * `APALACHE_SECONDS`.
 *
 * Apalache accepts a range `a .. b` only if both ends are constants, unless it needs just one value of the range. It cannot enumerate `Seq(S)`.
 * So the specifications use `DOMAIN s` for a sequence's indices, and `s = SubSeq(s, 1, Len(s))` to state that `s` is a sequence.
 */
export interface ApalacheEntry {
  /** Unique within the manifest's `apalache` section. */
  readonly name: string;
  readonly module: string;
  /** The options of `apalache-mc check`. */
  readonly args: {
    readonly cinit: string;
    readonly init: string;
    readonly next: string;
    readonly length: number;
    readonly inv: readonly string[];
    readonly features?: readonly string[];
    readonly noDeadlock?: boolean;
  };
  /** `ok` means no violation within `length` steps, and `safety` means that an invariant is violated. */
  readonly result: 'ok' | 'safety';
  readonly cpuSeconds: number;
  /** The purpose of the run. */
  readonly note: string;
}

interface Manifest {
  readonly models: readonly ModelEntry[];
  readonly apalache?: readonly ApalacheEntry[];
}

/** The folder of the specifications. */
export const root = fileURLToPath(new URL('../../spec/', import.meta.url));
/** The subfolders that have a manifest. */
export const folders = readdirSync(root).filter((folder) => existsSync(join(root, folder, 'manifest.json')));

export function modelsOf(folder: string): readonly ModelEntry[] {
  return manifestOf(folder).models;
}

export function apalacheOf(folder: string): readonly ApalacheEntry[] {
  return manifestOf(folder).apalache ?? [];
}

function manifestOf(folder: string): Manifest {
  return JSON.parse(readFileSync(join(root, folder, 'manifest.json'), 'utf8'));
}
