/** The edits that connect the copy of a solution to the kit. */
import { basename, join, resolve } from 'node:path';
import { attempt } from '../../support/index.ts';
import { isFolder } from '../../support/index-node.ts';
import { importsOf, replaceCode, replaceImports, sourcesIn } from './go-source.ts';
import { importPath, type Layout, libraryPath } from './layout.ts';

/** @param folder the original folder of the file @param goRoot the Go installation */
export function edited(source: string, folder: string, layout: Layout, goRoot: string): string {
  const moved = replaceImports(source, (path) => inModule(path, folder, layout, goRoot));
  const text = forPackage(withSeededSources(withPanics(moved)), folder, layout);
  if (!text.includes('lockstepLibrary.')) return text;
  return replaceCode(
    text,
    /\bpackage\s+\w+/g,
    (clause) => `${clause}; import lockstepLibrary "${libraryPath(layout)}"`,
  );
}

function forPackage(text: string, folder: string, layout: Layout): string {
  if (folder === layout.raft) return withRealUnixTime(withTimeInLoops(text));
  if (folder === layout.labrpc) return withKitTransport(text);
  // These checks only print. They remember types between schedules, so a schedule would not repeat
  // exactly.
  if (basename(folder) === 'labgob')
    return withoutEffect(text, /^func check(Value|Default)\([^)]*\)\s*\{/gm);
  return basename(folder) === 'tester1' ? withoutAnnotations(text) : text;
}

/** Translates relative imports, and imports from GOPATH. */
function inModule(path: string, folder: string, layout: Layout, goRoot: string): string {
  const { oldPrefix, root } = layout;
  if (path.startsWith('.')) return importPath(layout, resolve(folder, path));
  if (oldPrefix === undefined || isFolder(join(goRoot, 'src'), path)) return path;
  const target = join(root, path.startsWith(oldPrefix) ? path.slice(oldPrefix.length) : path);
  return attempt(() => sourcesIn(target).size > 0) ? importPath(layout, target) : path;
}

/**
 * A panic is reported with its place, and the process survives it, so the kit can shrink the
 * schedule quickly.
 */
function withPanics(source: string): string {
  // The unreachable call keeps the import of os in use.
  const text = replaceCode(
    source,
    /(?<![\w.])os\.Exit\b/g,
    () => 'func(code int) { panic("os.Exit was called"); os.Exit(code) }',
  );
  return importsOf(source).includes('log')
    ? replaceCode(text, /(?<![\w.])log\.Fatal(?=(f|ln)?\()/g, () => 'log.Panic')
    : text;
}

function withSeededSources(source: string): string {
  if (!importsOf(source).includes('math/rand')) return source;
  return replaceCode(
    source,
    /(?<![\w.])\w*rand\.NewSource\b/gi,
    (name) => `lockstepLibrary.LabSource(${name})`,
  );
}

/**
 * The patched runtime keeps Unix time exact. That would be too exact for a remainder, which serves
 * as a random number, and for a difference. A seed is left as it is.
 */
function withRealUnixTime(source: string): string {
  const now = String.raw`(?<![\w.])(?<!(?:[Ss]eed|Source).*)time\.Now\(\)`;
  const wrapped = (text: string, following: string, shim: string): string =>
    replaceCode(
      text,
      new RegExp(`${now}(?=${following})`, 'g'),
      (call) => `lockstepLibrary.${shim}(${call})`,
    );
  const noisy = wrapped(source, String.raw`\.(?:UnixNano|UnixMicro|Nanosecond)\(\).*%`, 'LabNoisy');
  return wrapped(noisy, String.raw`\.UnixNano\(\)`, 'LabLate');
}

/** Adds a `LabLoop` to each loop that has at most a condition. */
function withTimeInLoops(source: string): string {
  const conditions = /(?<=^[ \t]*for\b)(?![^\n]*\b(?:range|func)\b)[^;{\n]*(?=\{[ \t\r}]*$)/gm;
  return replaceCode(
    source,
    conditions,
    (condition) =>
      ` lockstepLoop := new(lockstepLibrary.LabLoop);${condition}; lockstepLoop.Next() `,
  );
}

/**
 * The rest of labrpc stays, because the course's tests are part of the Raft's package and must
 * still compile.
 */
function withKitTransport(source: string): string {
  const signature = '(method string, args, reply interface{}) bool';
  const call = `func (e *ClientEnd) Call${signature} { return e.LockstepCall(method, args, reply) }`;
  const text = replaceCode(
    source,
    /\bClientEnd\s+struct\s*\{/g,
    (head) => `${head} LockstepCall func${signature};`,
  );
  return replaceCode(
    text,
    /\bfunc\s*\(\w*\s*\*?ClientEnd\)\s*Call\b/g,
    (head) => `${call}; ${head}WithoutLockstep`,
  );
}

/** Annotations go to the course's tester, which is not running. */
function withoutAnnotations(source: string): string {
  const text = replaceCode(
    source,
    /^func GetAnnotatorTimestamp\(\) int64 \{/gm,
    (head) => `${head} return 0;`,
  );
  return withoutEffect(text, /^func (Post)?Annotat\w*\([^)]*\)\s*\{/gm);
}

function withoutEffect(source: string, heads: RegExp): string {
  return replaceCode(source, heads, (head) => `${head} return;`);
}
