/**
 * Builds `dist/`, with one file per entry point, shared chunks for modules that load together, and
 * type declarations. It strips types without checking them, which is left to `npm run types`. It
 * does nothing if no input has changed.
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
import { noticesOf, storedNotices, writeNotices } from './build/notices.ts';
import { refresh } from './build/refresh.ts';
import { PROGRAM } from './build/state.mjs';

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

/** Replaces a file only if it has changed, and atomically, because the program may be running. */
function replace(path: string, content: string | Uint8Array): void {
  if (existsSync(path) && readFileSync(path).equals(Buffer.from(content))) return;
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(`${path}.new`, content);
  renameSync(`${path}.new`, path);
}

/** Syncs folders of `dist/`. Stale files are removed, because they could hide a broken import. */
function update(folders: readonly string[], files: Files): void {
  for (const [name, content] of files) replace(join(root, 'dist', name), content);
  for (const name of folders.flatMap(filesBelow))
    if (!files.has(name)) rmSync(join(root, 'dist', name));
}

await refresh(root, PROGRAM, async () => {
  // Imported lazily, because loading these takes longer than the check for changes.
  const { BUILD_RECORD, BUILT } = await import('../conformance/support/build-record.ts');
  const { bundle, compilerFiles, declarations, mainModule, readSources, smallScript } =
    await import('./build/bundle.ts');
  const { buildRecord } = await import('./build/hashes.ts');

  const sources = readSources(root);
  const included = new Set<string>();
  const files = new Map([
    ...(await bundle(root, sources, included)),
    ...declarations(sources),
    ...compilerFiles(root, included),
    ['conformance/cli/main.js', await mainModule(root, included)] as const,
    ['conformance/cli/small.cjs', await smallScript(root, sources.packages, included)] as const,
  ]);
  update([...BUILT, 'typescript'], files);
  replace(join(root, BUILD_RECORD), JSON.stringify(buildRecord(root, sources.modules)));
  await writeNotices(root, 'program', noticesOf(root, included));
  return [
    BUILD_RECORD,
    storedNotices('program'),
    ...[...files.keys()].map((name) => `dist/${name}`),
  ];
});
