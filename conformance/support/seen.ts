/**
 * Records the inputs of a shard in a form that is the same on every machine, so that `merge` can
 * compare them.
 */
import { readdirSync, readFileSync, realpathSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { sha256 } from './build-record.ts';
import { attempt } from './collections.ts';
import { isRegularFile, pathIn } from './files.ts';
import { buildHash } from './inputs.ts';
import { packageOf } from './package.ts';

/** Inputs of a run. */
export interface Read {
  /** Paths that are not regular files, such as those of standard modules, are left out. */
  readonly files: readonly string[];
  /** The inputs that cannot be compared. */
  readonly unknown: readonly string[];
}

type NamedHash = readonly [name: string, hash: string];

export interface Seen extends Pick<Read, 'unknown'> {
  /** The files of the project, by their path from the current folder. */
  readonly own: readonly NamedHash[];
  /** All other inputs. */
  readonly others: readonly NamedHash[];
}

/**
 * Returns undefined if there is no such file. Line endings do not count, because git may change
 * them on checkout.
 */
function fileHash(file: string): string | undefined {
  return attempt(() =>
    isRegularFile(file) ? sha256(readFileSync(file, 'latin1').replaceAll('\r\n', '\n')) : undefined,
  );
}

function shippedHash(): string {
  const folder = join(packageOf().root, 'spec');
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) =>
    /\.(tla|cfg)$/.test(name),
  );
  const hashes = names.map((name) => fileHash(join(folder, name)));
  return sha256(hashes.sort().join());
}

/** Call this before the run, so that the result is never newer than its hashes. */
export function seenIn(cwd: string, reads: readonly Read[]): Seen {
  const own = new Map<string, string>();
  const others: NamedHash[] = [];
  const real = realpathSync(cwd);
  for (const file of new Set(
    reads.flatMap(({ files }) => files.map((path) => resolve(cwd, path))),
  )) {
    const hash = fileHash(file);
    if (hash === undefined) continue;
    const path = pathIn(cwd, file) ?? pathIn(real, file);
    // Libraries and packages may be installed anywhere.
    if (path === undefined || path.split('/').includes('node_modules'))
      others.push([basename(file), hash]);
    else own.set(path, hash);
  }
  others.push(["Lockstep's build", buildHash()], ["Lockstep's specifications", shippedHash()]);
  return { own: [...own], others, unknown: reads.flatMap(({ unknown }) => unknown) };
}

/**
 * Adds the list that the shards divide among them.
 * @param items what the list contains, such as `models`
 */
export function withList(seen: Seen, items: string, list: readonly unknown[]): Seen {
  return {
    ...seen,
    others: [[`the list of ${items}`, sha256(JSON.stringify(list))], ...seen.others],
  };
}

/** The names of the inputs that differ, or that only one shard has. */
export function differingInputs(a: Seen, b: Seen): readonly string[] {
  const lacking = (one: Seen, other: Seen): readonly string[] => {
    const known = new Set([...other.others, ...other.own].map(String));
    return [...one.others, ...one.own].flatMap((entry) =>
      known.has(String(entry)) ? [] : entry[0],
    );
  };
  return [...new Set([...lacking(a, b), ...lacking(b, a)])];
}

/**
 * The files that are different in this folder now. A machine that only merges need not have them.
 */
export function changedSince(cwd: string, { own }: Seen): readonly string[] {
  return own.flatMap(([path, hash]) =>
    (fileHash(resolve(cwd, path)) ?? hash) === hash ? [] : path,
  );
}
