/**
 * Builds `dist/`, with one file per entry point, shared chunks for modules that load together, and
 * type declarations. It strips types without checking them, which is left to `npm run types`.
 */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { BUILD_RECORD, BUILT } from '../conformance/support/inputs.ts';
import {
  bundle,
  compilerFiles,
  declarations,
  mainModule,
  readSources,
  smallScript,
} from './build/bundle.ts';
import { buildRecord } from './build/digests.ts';

const root = join(dirname(fileURLToPath(import.meta.url)), '..');

type Files = ReadonlyMap<string, string | Uint8Array>;

/** The files below a folder, as paths relative to `dist/`. */
function filesBelow(folder: string): readonly string[] {
  if (!existsSync(join(root, 'dist', folder))) return [];
  return readdirSync(join(root, 'dist', folder), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) =>
      relative(join(root, 'dist'), join(entry.parentPath, entry.name)).replaceAll('\\', '/'),
    );
}

/**
 * Replaces a file only if it has changed, and atomically, because the program may be running.
 * @returns whether it had changed
 */
function replace(path: string, content: string | Uint8Array): boolean {
  if (existsSync(path) && readFileSync(path).equals(Buffer.from(content))) return false;
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(`${path}.${process.pid}`, content);
  renameSync(`${path}.${process.pid}`, path);
  return true;
}

/**
 * Syncs `dist/` with these files. Stale files are removed, because they could hide a broken import.
 * @returns the number of files written or removed
 */
function update(files: Files): number {
  let changed = [...files].filter(([name, content]) =>
    replace(join(root, 'dist', name), content),
  ).length;
  for (const name of [...BUILT, 'typescript'].flatMap(filesBelow)) {
    if (files.has(name)) continue;
    rmSync(join(root, 'dist', name));
    changed += 1;
  }
  return changed;
}

if (!existsSync(join(root, 'dist', 'conformance'))) console.error('building dist/ ...');
const start = performance.now();
const sources = readSources(root);
const files = new Map([
  ...(await bundle(root, sources)),
  ...declarations(sources),
  ...compilerFiles(root),
  ['conformance/cli/main.js', await mainModule(root)] as const,
  ['conformance/cli/small.cjs', await smallScript(root, sources.packages)] as const,
]);
const changed = update(files);
replace(join(root, BUILD_RECORD), JSON.stringify(buildRecord(root, sources.modules)));
// Use stderr, because stdout belongs to the command that runs next.
if (changed > 0)
  console.error(`built dist/ in ${((performance.now() - start) / 1000).toFixed(1)} s`);
