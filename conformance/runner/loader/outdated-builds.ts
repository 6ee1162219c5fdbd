/**
 * Notices that loaded JavaScript comes from a build that is older than its inputs: its sources, its
 * tsconfig.json, and the enums that it inlines from other packages. The inputs are a guess from the
 * names of folders, and a checkout changes times without an edit. So this ends a proof, but is no
 * error.
 *
 * The whole build is examined, because a loaded file may contain other sources than its own: a
 * compiler inlines a `const enum`, and a bundler inlines whole modules.
 */
import { existsSync, writeSync } from 'node:fs';
import { basename, join, relative, sep } from 'node:path';
import { buildSettings } from './build-settings.ts';
import { filesBelow, isNewer, isTestCode } from './built-files.ts';
import { isJavaScript, isTypeScript, isUserJavaScript } from './file-kinds.ts';
import { inlinedEnums } from './inlined-enums.ts';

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
const DECLARATIONS = /\.d\.([cm]?)ts$/;

/** The times in the temporary copies of `review` and `mutate` are those of the copying. */
const COPY = /[\\/]lockstep-(review|mutant)-\w{6}[\\/]/;

const examined: Set<string> = new Set();
const outdated: OutdatedBuild[] = [];

/** One built file and its newer input, for each outdated build that this thread has loaded. */
export function outdatedBuilds(): readonly OutdatedBuild[] {
  return outdated;
}

/** Warns once for each build. */
export function warnIfOutdated(file: string): void {
  if (!isUserJavaScript(file) || COPY.test(file)) return;
  const found = examine(file);
  if (found === undefined) return;
  outdated.push(found);
  // A thread's own stream would not be written while the check blocks the thread.
  writeSync(
    2,
    `Warning: the check runs the build with ${JSON.stringify(found.file)}, which is older than ${JSON.stringify(found.source)}. Build your project first. If tsc finds nothing to do, add --force.\n`,
  );
}

/** Returns undefined if the file's build is current, or has been examined before. */
function examine(file: string): OutdatedBuild | undefined {
  const beside = file.replace(/js$/, 'ts');
  const isBeside = existsSync(beside);
  const build = isBeside ? undefined : buildOf(file);
  const key = build?.output ?? file;
  if (examined.has(key) || (build === undefined && !isBeside)) return undefined;
  examined.add(key);

  const pairs = build === undefined ? [{ file, source: beside }] : pairsOf(build);
  const ownSource = pairs.find((one) => one.file === file)?.source ?? beside;
  const { configs, records } = buildSettings(ownSource, build?.output);
  const isSeenByTsc = (input: string): boolean => records.some((one) => isNewer(one, input));
  const isCompiled = (source: string): boolean => configs.some((one) => one.includes(source));

  const edited = pairs.find(
    (one) => isNewer(one.source, one.file) && !(isCompiled(one.source) && isSeenByTsc(one.source)),
  );
  if (edited !== undefined) return edited;

  const sources = pairs.map((one) => one.source);
  const enums = inlinedEnums(file, sources, configs);
  const newest = newestOf(pairs.map((one) => one.file).filter(isJavaScript)) ?? file;
  const input = [...configs.flatMap((one) => one.files), ...enums].find(
    (one) => isNewer(one, newest) && !isSeenByTsc(one),
  );
  return input === undefined ? examineDeclared(enums) : { file: newest, source: input };
}

/** The compiler reads an enum from another package's declarations, which may be outdated too. */
function examineDeclared(enums: readonly string[]): OutdatedBuild | undefined {
  for (const file of enums.filter((one) => DECLARATIONS.test(one))) {
    const found = examine(file.replace(DECLARATIONS, '.$1js'));
    if (found !== undefined) return found;
  }
  return undefined;
}

function newestOf(files: readonly string[]): string | undefined {
  return files.length === 0 ? undefined : files.reduce((a, b) => (isNewer(b, a) ? b : a));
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
  const newest = newestOf(built) ?? output;
  const takesAll = hasOnlySources(sources);

  return filesBelow(sources).flatMap((source) => {
    const path = relative(sources, source);
    const isCode = isTypeScript(source) || (takesAll && /\.([cm]?js|json)$/.test(source));
    if (!isCode || DECLARATIONS.test(path) || isTestCode(path)) return [];

    const own = join(output, path.replace(/tsx?$/, 'js'));
    if (isBuilt.has(own)) return { file: own, source };
    return takesAll ? { file: newest, source } : [];
  });
}
