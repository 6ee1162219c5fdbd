/** The models of spec/ with their expected results, and the recorded runs of Apalache. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Counts, Expected } from '../../conformance/runner/project/config-model.ts';
import type { Mark } from '../../conformance/runner/project/expectation.ts';
import {
  type Entry,
  entriesOf,
  manifestOf,
  numberOf,
} from '../../conformance/runner/project/manifest.ts';

export interface ModelEntry extends Counts {
  readonly name: string;
  readonly module: string;
  readonly config: string;
  readonly result: Expected['verdict'];
  /**
   * TLC's exit code, which is 13 and not 12 where an action property or a refinement is violated.
   */
  readonly tlcExit: number | undefined;
  readonly violates: string | undefined;
  /**
   * `small`, `default` or `large`. Models of size `walks` and `steps` are only used by `conform`,
   * so they have no counts.
   */
  readonly size: string;
  /** Set if `lockstep check spec/` leaves the model out. */
  readonly mark: Mark | undefined;
  /**
   * Present only if a run of TLC gave the same result and counts. The time is a rough guide, not a
   * benchmark.
   */
  readonly tlcSeconds: number | undefined;
}

/**
 * A recorded run of Apalache. If Apalache is installed, test/spec/apalache.slow.test.ts repeats the
 * runs that take up to 20 CPU seconds, or up to `APALACHE_SECONDS`.
 *
 * Apalache accepts a range `a .. b` only if both ends are constants, unless it needs just one value
 * of the range. It cannot enumerate `Seq(S)`. So the specifications use `DOMAIN s` for a sequence's
 * indices, and `s = SubSeq(s, 1, Len(s))` to state that `s` is a sequence.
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
  /**
   * `ok` means no violation within `length` steps, and `safety` means that an invariant is
   * violated.
   */
  readonly result: 'ok' | 'safety';
  readonly cpuSeconds: number;
  /** The purpose of the run. */
  readonly note: string;
}

/** The folder of the specifications. */
export const root = fileURLToPath(new URL('../../spec/', import.meta.url));
/** The subfolders that have a manifest. */
export const folders = readdirSync(root).filter((folder) =>
  existsSync(join(root, folder, 'manifest.json')),
);

const known = new Map<string, readonly ModelEntry[]>();

export function modelsOf(folder: string): readonly ModelEntry[] {
  const models = known.get(folder) ?? entriesOf(manifestOf(join(root, folder))).map(modelEntry);
  known.set(folder, models);
  return models;
}

function modelEntry({ expected, node, ...entry }: Entry): ModelEntry {
  if (expected === undefined)
    throw new Error(`The expect comment of ${entry.config} must state the kind of its property`);
  const { verdict: result, property: violates, ...counts } = expected;
  return {
    ...entry,
    ...counts,
    result,
    violates,
    tlcExit: numberOf(node, 'tlcExit'),
    tlcSeconds: numberOf(node, 'tlcSeconds'),
  };
}

export function apalacheOf(folder: string): readonly ApalacheEntry[] {
  const { apalache = [] }: { readonly apalache?: readonly ApalacheEntry[] } = JSON.parse(
    readFileSync(join(root, folder, 'manifest.json'), 'utf8'),
  );
  return apalache;
}
