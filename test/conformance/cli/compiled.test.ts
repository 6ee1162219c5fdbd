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

/** Loads a script that exports `answer`, as a command does: runs it, and keeps what V8 made of it. */
function answer(folderOfThis = folder): unknown {
  const { module, keep } = loadCompiled<{ readonly answer: () => unknown }>(pathToFileURL(script), folderOfThis);
  const said = module.answer();
  keep();
  return said;
}

/** Both texts have the same length, by which alone V8 tells scripts apart. */
function write(value: 1 | 2 | 3): void {
  writeFileSync(
    script,
    `/*${String(value).repeat(16)}*/exports.answer = () => ({ n: ${value}, sep: require('node:path').sep, dist: __dist });`,
  );
}

it('a script is loaded as it was compiled, until it is another one', () => {
  write(1);
  expect(answer()).toEqual({ n: 1, sep: expect.any(String), dist: expect.stringMatching(/^file:.*\/$/) });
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

it('a compiled form that is damaged, or cannot be kept, does no harm', () => {
  write(1);
  answer();
  const [kept = ''] = readdirSync(folder);
  // Of a script that this process has not seen yet.
  const damaged = join(folder, kept.replace('1'.repeat(16), '3'.repeat(16)));
  writeFileSync(damaged, 'damaged');
  write(3);
  expect(answer()).toMatchObject({ n: 3 });
  expect(readFileSync(damaged, 'latin1')).not.toBe('damaged');
  mkdirSync(join(place, 'other'));
  writeFileSync(join(place, 'other/file'), '');
  expect(answer(join(place, 'other/file'))).toMatchObject({ n: 3 });
});

it('loads a seldom used module only when the script uses it', () => {
  const own = join(place, 'node_modules/immer');
  mkdirSync(own, { recursive: true });
  writeFileSync(join(own, 'index.js'), "throw new Error('immer was loaded');");
  const uses = "exports.produce = () => immer.produce; exports.deflated = () => zlib.deflateSync('a').length;";
  writeFileSync(script, `/*${'4'.repeat(16)}*/const immer = require('immer'), zlib = require('node:zlib'); ${uses}`);
  const { module } = loadCompiled<Readonly<Record<'produce' | 'deflated', () => unknown>>>(pathToFileURL(script), folder);
  expect(module.deflated()).toBeGreaterThan(0);
  expect(module.produce).toThrow('immer was loaded');
});
