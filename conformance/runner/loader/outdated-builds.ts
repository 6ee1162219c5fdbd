/**
 * Notices that loaded JavaScript comes from a build that is older than its sources. The sources are
 * a guess from the names of folders, and a checkout changes times without an edit. So this ends a
 * proof, but is no error.
 *
 * The whole build is examined, because a loaded file may contain other sources than its own: a
 * compiler inlines a `const enum`, and a bundler inlines whole modules.
 */
import { existsSync, readdirSync, writeSync } from 'node:fs';
import { basename, join, relative, sep } from 'node:path';
import { attempt } from '../../support/index.ts';
import { isNewer } from './built-files.ts';
import { isTypeScript, isUserJavaScript } from './file-kinds.ts';

interface OutdatedBuild {
  readonly file: string;
  readonly source: string;
}

/** The folder of a build, and the folder that has its sources under the same names. */
interface Build {
  readonly output: string;
  readonly sources: string;
}

const OUTPUT_FOLDERS: ReadonlySet<string> = new Set(['dist', 'build', 'lib', 'out']);
/** Declarations, tests and bindings do not change the built code. */
const NOT_BUILT = /\.(d|test|spec)\.[cm]?[jt]sx?$|\bbinding\.|(^|[\\/])__\w+__[\\/]/;

/** The times in the temporary copies of `review` and `mutate` are those of the copying. */
const COPY = /[\\/]lockstep-(review|mutant)-\w{6}[\\/]/;

const examined: Set<string> = new Set();
const outdated: OutdatedBuild[] = [];

/** One built file and its newer source, for each outdated build that this thread has loaded. */
export function outdatedBuilds(): readonly OutdatedBuild[] {
  return outdated;
}

/** Warns once for each build. */
export function warnIfOutdated(file: string): void {
  if (!isUserJavaScript(file) || COPY.test(file)) return;
  const beside = file.replace(/js$/, 'ts');
  const build = existsSync(beside) ? undefined : buildOf(file);
  const key = build?.output ?? file;
  if (examined.has(key)) return;
  examined.add(key);

  const pairs = build === undefined ? [{ file, source: beside }] : pairsOf(build);
  const found = pairs.find((one) => isNewer(one.source, one.file));
  if (found === undefined) return;
  outdated.push(found);
  // A thread's own stream would not be written while the check blocks the thread.
  writeSync(
    2,
    `Warning: the check runs the build with ${JSON.stringify(found.file)}, which is older than ${JSON.stringify(found.source)}. Build your project first. If tsc finds nothing to do, add --force.\n`,
  );
}

/** For dist/esm/a.js, the source may be src/esm/a.ts, esm/a.ts, src/a.ts or a.ts. */
function buildOf(file: string): Build | undefined {
  const parts = file.split(sep);
  const upTo = (count: number): string => parts.slice(0, count).join(sep);
  const candidates = parts.flatMap((name, i) => {
    const outputs = OUTPUT_FOLDERS.has(name) ? [upTo(i + 1), upTo(i + 2)] : [];
    return outputs.flatMap((output) =>
      [join(upTo(i), 'src'), upTo(i)].map((sources) => ({ output, sources })),
    );
  });

  return candidates
    .filter(({ output }) => output !== file)
    .find(({ output, sources }) => {
      const path = join(sources, relative(output, file));
      const typed = [path.replace(/js$/, 'ts'), path.replace(/js$/, 'tsx')];
      return [...typed, ...(hasOnlySources(sources) ? [path] : [])].some((one) => existsSync(one));
    });
}

/** A project's own folder also has scripts and settings. */
function hasOnlySources(folder: string): boolean {
  return basename(folder) === 'src';
}

/** Pairs each source with its built file. A source without one may be part of the newest file. */
function pairsOf({ output, sources }: Build): readonly OutdatedBuild[] {
  const built = filesBelow(output);
  const isBuilt = new Set(built);
  const newest = built.reduce((a, b) => (isNewer(b, a) ? b : a), built[0] ?? output);
  const takesAll = hasOnlySources(sources);

  return filesBelow(sources).flatMap((source) => {
    const path = relative(sources, source);
    const isCode = isTypeScript(source) || (takesAll && /\.([cm]?js|json)$/.test(source));
    if (!isCode || NOT_BUILT.test(path)) return [];

    const own = join(output, path.replace(/tsx?$/, 'js'));
    if (isBuilt.has(own)) return { file: own, source };
    return takesAll ? { file: newest, source } : [];
  });
}

function filesBelow(folder: string): readonly string[] {
  const entries = attempt(() => readdirSync(folder, { withFileTypes: true })) ?? [];
  return entries.flatMap((entry) => {
    const path = join(folder, entry.name);
    if (/^(\.|node_modules$)/.test(entry.name)) return [];
    return entry.isDirectory() ? filesBelow(path) : path;
  });
}
