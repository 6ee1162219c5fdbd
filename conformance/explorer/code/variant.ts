/**
 * Loads a protocol's code in the page, unchanged or with a mutant. Each guard of an action (an
 * early `return undefined`) reports its value when it is evaluated.
 */
import * as pattern from 'ts-pattern';
import * as core from '../../../src/core/index.ts';
import { filesOf, type Mutant, mutate } from '../../mutation/index.ts';
import { exportsOf } from '../../runner/index.ts';
import { folderOf, joined, sourceOf, type Texts } from '../api/host.ts';
import type { Change } from '../api/types.ts';

/** A guard in the text of an action. */
export interface CodeGuard {
  /** The function that contains it. */
  readonly within: string;
  readonly line: number;
  readonly endLine: number;
  /** The whole statement: `if (...) return undefined;`. */
  readonly text: string;
}

/** The guards of the functions in a file. */
export interface Listing {
  readonly guards: readonly CodeGuard[];
  /**
   * The functions that each function ends by calling (`return Other(...)`). Their guards count as
   * its own.
   */
  readonly ends: Readonly<Record<string, readonly string[]>>;
}

/** A part of a compiled text that a mutant replaces. */
export interface Patch {
  readonly path: string;
  readonly from: number;
  readonly to: number;
  readonly text: string;
}

/** The name of the function through which compiled code reports its guards. */
export const GUARD = 'lockstepGuard';
/** The entry point of src/core, which all variants share. */
export const CORE = 'src/core/index.ts';
/** A compiled text begins with its listing, as JSON. */
const LISTED = '//guards ';

export function compiledPath(path: string): string {
  return path.replace(/\.ts$/, '.js');
}

/** The path under which a mutant's patches are stored. */
export function patchesPath(protocol: string, id: string): string {
  return `mutants/${protocol}/${id}.json`;
}

export function withListing(js: string, listing: Listing): string {
  return `${LISTED}${JSON.stringify(listing)}\n${js}`;
}

/** One version of the code of a protocol. */
export class Variant {
  private readonly texts: Texts;
  private readonly mutant: Mutant | undefined;
  private readonly patches: readonly Patch[];
  private readonly modules: Map<string, object> = new Map();
  /**
   * The guards evaluated since `watch` was called, by file and number, each with whether it held.
   */
  private seen: Map<string, boolean> = new Map();

  /** @param texts the output of `codeTexts` @param protocol the name in its fault list */
  constructor(texts: Texts, protocol: string, mutant: Mutant | undefined) {
    this.texts = texts;
    this.mutant = mutant;
    const patches: readonly Patch[] | string =
      mutant === undefined ? [] : JSON.parse(this.need(patchesPath(protocol, mutant.id)));
    // The mutant does not fit the code any more.
    if (typeof patches === 'string') throw new Error(patches);
    this.patches = patches;
  }

  /** Loads a module with its imports. Its type is not checked. */
  load<M>(path: string): M {
    return exportsOf(this.module(path));
  }

  /** Is this a file of the protocol? */
  has(path: string): boolean {
    return this.texts.has(path);
  }

  /** The TypeScript of a file, with the changes of the mutant. */
  source(path: string): string {
    return this.mutant === undefined ? this.need(path) : mutate(this.mutant, path, this.need(path));
  }

  /** The lines that the mutant changes. */
  changes(): readonly Change[] {
    const files = this.mutant === undefined ? [] : filesOf(this.mutant);
    return files.flatMap((path) =>
      changed(path, this.need(path).split('\n'), this.source(path).split('\n')),
    );
  }

  /** The guards of an action. */
  guards(path: string, action: string): readonly (CodeGuard & { readonly id: string })[] {
    const js = this.compiled(path);
    const listing: Listing = JSON.parse(js.slice(LISTED.length, js.indexOf('\n')));
    const functions = [action, ...(listing.ends[action] ?? [])];
    return listing.guards
      .map((guard, i) => ({ ...guard, id: `${path} ${i}` }))
      .filter((guard) => functions.includes(guard.within));
  }

  /** Calls `run`, and returns whether each guard that it evaluated held, by the guard's id. */
  watch(run: () => void): ReadonlyMap<string, boolean> {
    this.seen = new Map();
    run();
    return this.seen;
  }

  private need(path: string): string {
    return sourceOf(this.texts, path).text;
  }

  private compiled(path: string): string {
    return this.patches
      .filter((patch) => patch.path === path)
      .reduce(
        (js, { from, to, text }) => `${js.slice(0, from)}${text}${js.slice(to)}`,
        this.need(compiledPath(path)),
      );
  }

  private module(path: string): object {
    const known = this.modules.get(path);
    if (known !== undefined) return known;
    const exports = {};
    this.modules.set(path, exports);
    const require = (name: string): object => {
      if (name === 'ts-pattern') return pattern;
      const wanted = joined(folderOf(path), compiledPath(name)).replace(/\.js$/, '.ts');
      return wanted === CORE ? core : this.module(wanted);
    };
    const onGuard = (i: number, fails: boolean): boolean => {
      this.seen.set(`${path} ${i}`, !fails);
      return fails;
    };
    new Function('exports', 'require', GUARD, this.compiled(path))(exports, require, onGuard);
    return exports;
  }
}

/**
 * Returns the range of lines that differ. For a pure deletion, it is an empty range at the
 * following line.
 */
function changed(path: string, was: readonly string[], is: readonly string[]): readonly Change[] {
  const first = is.findIndex((line, n) => line !== was[n]);
  if (first < 0) return [];
  let same = 0;
  while (same < Math.min(was.length, is.length) - first && was.at(-1 - same) === is.at(-1 - same))
    same += 1;
  return [
    {
      place: { path, line: first + 1, endLine: is.length - same },
      instead: was.slice(first, was.length - same),
    },
  ];
}
