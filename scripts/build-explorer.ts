/**
 * Builds the page of `lockstep explore` into `dist/explorer`: one folder of static files, which can
 * be hosted anywhere. It does nothing if no input has changed. `--quick` halves the time, because
 * it neither checks nor draws the states of real bugs. The pages of those bugs then draw
 * themselves in the browser.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, posix, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { setFlagsFromString } from 'node:v8';
import { gzipSync } from 'node:zlib';
import type { Plugin } from 'vite';
import { foreignFormats } from '../conformance/bindings/traces.ts';
import { OPTIMIZE_LATER_STILL } from '../conformance/support/v8-flags.ts';
import {
  NOTICE_FILE,
  noticesOf,
  noticeText,
  recordModules,
  storedNotices,
  writeNotices,
} from './build/notices.ts';
import { refresh } from './build/refresh.ts';
import { EXPLORER, type State } from './build/state.mjs';

const root = join(dirname(fileURLToPath(import.meta.url)), '..');
const out = join(root, 'dist', 'explorer');
const isQuick = process.argv.includes('--quick');

function filesBelow(folder: string, pattern: RegExp): readonly string[] {
  return readdirSync(join(root, folder), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && pattern.test(entry.name))
    .map((entry) => relative(root, join(entry.parentPath, entry.name)).replaceAll('\\', '/'))
    .sort();
}

/** Not every web server compresses, so the build does, and the page decompresses. */
function emit(name: string, content: string | Uint8Array): void {
  writeFileSync(join(out, `${name}.gz`), gzipSync(content, { level: 9 }));
}

const read = (path: string): string => readFileSync(join(root, path), 'utf8');

/** The fields of a manifest that the page reads, in session/catalogue.ts. */
const MANIFEST_FIELDS: string[] = ['library', 'models', 'name', 'config', 'distinct'];

/**
 * The files in the protocols' folders and in their libraries. The page opens no other
 * specification, and no model imports a proof or a module for Apalache. Nor does the page read the
 * logs of other implementations.
 */
function specifications(protocols: readonly string[]): string {
  const manifest = (folder: string): { readonly library?: readonly string[] } =>
    JSON.parse(read(`${folder}/manifest.json`));
  const folders = protocols.flatMap((folder) => [
    folder,
    ...(manifest(folder).library ?? []).map((path) => posix.join(folder, path)),
  ]);
  const files = [...new Set(folders)].flatMap((folder) => [
    [`${folder}/manifest.json`, JSON.stringify(manifest(folder), MANIFEST_FIELDS)],
    ...filesBelow(folder, /^(?!AP[A-Z]).*(?<!_proofs)\.(tla|cfg)$/)
      .filter((path) => !Object.values(foreignFormats).includes(path.replace(/cfg$/, 'tla')))
      .map((path) => [path, read(path)]),
  ]);
  // Similar files compress better side by side.
  files.sort(([a = ''], [b = '']) => posix.extname(a).localeCompare(posix.extname(b)));
  return JSON.stringify(Object.fromEntries(files));
}

/** The page opens no property-based test, so it need not load their generators. */
const WITHOUT_WIDE_MODELS: Plugin = {
  name: 'without-wide-models',
  enforce: 'pre',
  transform: (code, id) =>
    /conformance\/bindings\/(?!.*wide)/.test(id)
      ? code.replace(/import \{[^}]*Wide,?\s*\} from '[^']*\/wide\.ts';|,\s+wide: \w+Wide\b/g, '')
      : undefined,
};

async function buildPage(): Promise<void> {
  console.error('  1 of 3: bundling the checker');
  // Imported lazily, because loading these takes longer than the check for changes.
  const { build } = await import('vite');
  const { faultLists } = await import('../conformance/bindings/mutants.ts');
  const { codeTexts } = await import('../conformance/explorer/code/texts.ts');
  const included = new Set<string>();
  await build({
    configFile: false,
    root: join(root, 'conformance', 'explorer', 'page'),
    base: './',
    logLevel: 'warn',
    plugins: [recordModules(included)],
    worker: {
      format: 'es',
      plugins: () => [recordModules(included), WITHOUT_WIDE_MODELS],
      rolldownOptions: {
        checks: { eval: false, pluginTimings: false },
        // The page does not read the lists of surviving mutants, but the bundler cannot tell.
        treeshake: { moduleSideEffects: [{ test: /bindings\/.*known\.ts$/, sideEffects: false }] },
      },
    },
    build: {
      outDir: out,
      emptyOutDir: true,
      target: 'es2023',
      modulePreload: { polyfill: false },
      rolldownOptions: { checks: { eval: false, pluginTimings: false } },
    },
  });

  const notices = noticesOf(root, included);
  await writeNotices(root, 'explorer', notices);
  // The folder is also hosted without the package, so it has a copy of its own entries.
  writeFileSync(join(out, NOTICE_FILE), noticeText(notices));

  console.error("  2 of 3: compiling the protocols' code");
  emit('specifications.json', specifications(faultLists.map(({ spec }) => dirname(spec))));
  emit('code.json', JSON.stringify(Object.fromEntries(await codeTexts(root, faultLists))));
}

async function buildAll(before: State): Promise<readonly string[]> {
  setFlagsFromString(OPTIMIZE_LATER_STILL);
  // Vite would otherwise bundle the libraries' development builds if the caller, such as vitest,
  // has set another value.
  process.env.NODE_ENV = 'production';
  if (before !== 'partial') await buildPage();

  console.error('  3 of 3: writing the pages of real bugs');
  const { writeBugPages } = await import('./bug-pages/pages.ts');
  await writeBugPages(out, !isQuick);
  return [storedNotices('explorer'), ...filesBelow('dist/explorer', /./)];
}

await refresh(root, EXPLORER, buildAll, isQuick);
