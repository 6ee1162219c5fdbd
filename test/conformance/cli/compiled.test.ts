import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, expect, it } from 'vitest';
import { CACHED_RUNS, loadCompiled } from '../../../conformance/cli/compiled.ts';

const place = mkdtempSync(join(tmpdir(), 'lockstep-compiled-'));
afterAll(() => rmSync(place, { recursive: true, force: true }));

const script = join(place, 'small.cjs');
const folder = join(place, 'compiled');

/** Loads the script as a command would, calls its `answer`, and saves V8's code cache. */
function answer(folderOfThis = folder): unknown {
  const { module, keep } = loadCompiled<{ readonly answer: () => unknown }>(
    pathToFileURL(script),
    folderOfThis,
  );
  const said = module.answer();
  keep();
  return said;
}

/**
 * All versions have the same length, because V8 validates a code cache only by the script's length.
 */
function write(value: 1 | 2 | 3): void {
  writeFileSync(
    script,
    `/*${String(value).repeat(16)}*/exports.answer = () => ({ n: ${value}, sep: require('node:path').sep, dist: __dist });`,
  );
}

it("if the CLI's JavaScript bundle changes, the new code runs instead of the cached V8 bytecode of the old bundle", () => {
  write(1);
  expect(answer()).toEqual({
    n: 1,
    sep: expect.any(String),
    dist: expect.stringMatching(/^file:.*\/$/),
  });
  const [kept = ''] = readdirSync(folder);
  for (let run = 1; run < CACHED_RUNS; run++) answer();
  const compiled = readFileSync(join(folder, kept));
  expect(compiled.at(-1)).toBe(CACHED_RUNS);
  expect(answer()).toMatchObject({ n: 1 });
  expect(readFileSync(join(folder, kept)).equals(compiled)).toBe(true);
  write(2);
  expect(answer()).toMatchObject({ n: 2 });
  expect(readdirSync(folder)).not.toContain(kept);
  expect(readdirSync(folder)).toHaveLength(1);
});

it("the CLI's JavaScript bundle still loads if its V8 bytecode cache is corrupt or cannot be written", () => {
  write(1);
  answer();
  const [kept = ''] = readdirSync(folder);
  // The cache belongs to a script that this process has not loaded yet.
  const damaged = join(folder, kept.replace('1'.repeat(16), '3'.repeat(16)));
  writeFileSync(damaged, 'damaged');
  write(3);
  expect(answer()).toMatchObject({ n: 3 });
  expect(readFileSync(damaged, 'latin1')).not.toBe('damaged');
  mkdirSync(join(place, 'other'));
  writeFileSync(join(place, 'other/file'), '');
  expect(answer(join(place, 'other/file'))).toMatchObject({ n: 3 });
});

it('the bundled CLI loads a seldom used module only on first use', () => {
  const own = join(place, 'node_modules/immer');
  mkdirSync(own, { recursive: true });
  writeFileSync(join(own, 'index.js'), "throw new Error('immer was loaded');");
  const uses =
    "exports.produce = () => immer.produce; exports.deflated = () => zlib.deflateSync('a').length;";
  writeFileSync(
    script,
    `/*${'4'.repeat(16)}*/const immer = require('immer'), zlib = require('node:zlib'); ${uses}`,
  );
  const { module } = loadCompiled<Readonly<Record<'produce' | 'deflated', () => unknown>>>(
    pathToFileURL(script),
    folder,
  );
  expect(module.deflated()).toBeGreaterThan(0);
  expect(module.produce).toThrow('immer was loaded');
});
