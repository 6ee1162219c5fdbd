/** Checks the repository against the house rules (tidy/rules.ts). Part of `npm run lint`. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { RULES, type TidyFile } from './tidy/rules.ts';

const root = fileURLToPath(new URL('..', import.meta.url));

/** Third-party and generated files, which are exempt. */
const NOT_READ: readonly string[] = [
  '.git',
  'node_modules',
  'docs/node_modules',
  'docs/.vitepress/.temp',
  'dist',
  'coverage',
  'states',
  '.ci/out',
  'lockstep-shards',
  'test/fixtures',
  'LICENSE',
];
/** Cargo and Python write these folders beside any source that they compile. */
const BUILD_FOLDERS: readonly string[] = ['target', '__pycache__'];
const GENERATED = /\.generated\.ts$/;
const BINARY = /\.(wasm|png|jpg|gif|ico|gz|tgz|tsbuildinfo)$/;

function filesOf(directory: string): string[] {
  return readdirSync(join(root, directory), { withFileTypes: true }).flatMap((entry) => {
    const path = directory === '' ? entry.name : `${directory}/${entry.name}`;
    if (NOT_READ.includes(path) || BUILD_FOLDERS.includes(entry.name)) return [];
    return entry.isDirectory() ? filesOf(path) : entry.isFile() ? [path] : [];
  });
}

const files: readonly TidyFile[] = filesOf('')
  .filter((path) => !GENERATED.test(path) && !BINARY.test(path))
  .map((path) => ({ path, text: readFileSync(join(root, path), 'utf8') }));

const wrong = files.flatMap((file) =>
  RULES.filter((rule) => rule.applies(file.path)).flatMap((rule) =>
    rule.check(file).map((found) => `${file.path}:${found} (${rule.name})`),
  ),
);
for (const line of wrong) console.error(line);
console.log(`${files.length} files held to ${RULES.length} house rules, ${wrong.length} breaks`);
// A run that read no sources must not pass.
process.exitCode =
  wrong.length === 0 && files.some(({ path }) => path === 'src/core/index.ts') ? 0 : 1;
