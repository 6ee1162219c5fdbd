/**
 * `--cache` must never change a result. Each run gets a new copy of the project, so these tests
 * also move the project.
 */
import { mkdirSync, readdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { escapeIn, loadCompiler } from '../../../conformance/mutation/index-node.ts';
import { CODE_EDITS, type Edit, PROJECT, SPEC_EDITS } from './cache-edits.ts';
import { Folder } from './support.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const place = new Folder();
afterAll(() => place.remove());
let count = 0;
const newPath = () => join(place.path, String(count++));

function project(...changes: readonly Edit['files'][]) {
  const folder = new Folder(newPath());
  const files = Object.entries<string | null>(Object.assign({}, PROJECT, ...changes));
  folder.write(
    Object.fromEntries(files.flatMap(([name, text]) => (text === null ? [] : [[name, text]]))),
  );
  mkdirSync(join(folder.path, 'node_modules'), { recursive: true });
  symlinkSync(root, join(folder.path, 'node_modules', 'lockstep-consensus'));
  return folder;
}

/** Runs a command, and drops the parts of its result that may differ between two runs. */
async function resultOf(folder: Folder, argv: readonly string[]) {
  const { code, out, err } = await folder.run([...argv, '--json']);
  const varies = /^(seconds|cached|command|trace|replay|memory)$/;
  const same = (text: string) =>
    text.replace(/ Cached: [^.]*\.| Time: [\d.]+ m?s\b/g, '').replaceAll(folder.path, '');
  const document = JSON.parse(out, (key, value) =>
    varies.test(key) ? undefined : typeof value === 'string' ? same(value) : value,
  );
  return {
    result: { code, document, err: same(err).replace(/^Not cached.*\n/gm, '') },
    err,
    isCached: out.includes('"cached":true'),
  };
}

const CHECK = ['check', 'Lock.tla'];
const FOLDER = ['check', '.', '--workers', '1'];
const CONFORM = ['conform'];
const MUTATE = ['mutate', '--workers', '1'];
const MUTATE_SPEC = ['mutate', 'Lock.tla', '--time-limit', '600'];

/** The results for the unedited project are stored only once. */
const shared = newPath();
const warmed = new Map<readonly string[], ReturnType<typeof resultOf>>();

async function tryEdit(
  { both, files, options = [], env = {}, doubt }: Edit,
  commands: readonly (readonly string[])[],
) {
  let hasChanged = false;
  for (const command of commands) {
    const cache = ['--cache', both === undefined ? shared : newPath()];
    const first =
      (both === undefined && warmed.get(command)) ||
      resultOf(project(both), [...command, ...cache]);
    if (both === undefined) warmed.set(command, first);
    const before = await first;
    if (doubt === undefined) expect(before.err).toBe('');
    else expect(before.err).toContain(doubt);
    expect(before.result.code).toSatisfy(
      (code) => code === 0 || (code === 22 && command[0] === 'mutate'),
    );
    // An edit would be noticed trivially if nothing were ever reused.
    if (both !== undefined && command[0] !== 'mutate' && command !== FOLDER)
      expect((await resultOf(project(both), [...command, ...cache])).isCached).toBe(
        doubt === undefined,
      );
    for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value);
    const cached = await resultOf(project(both, files), [...command, ...options, ...cache]);
    const fresh = await resultOf(project(both, files), [...command, ...options]);
    vi.unstubAllEnvs();
    expect(cached.result, command.join(' ')).toEqual(fresh.result);
    // The options of another command are refused, which shows nothing.
    hasChanged ||=
      JSON.stringify(fresh.result) !== JSON.stringify(before.result) &&
      !/unknown option|needs a single/.test(fresh.err);
  }
  expect(hasChanged).toBe(true);
}

describe('a cached run gives the result of an uncached run after an edit to', () => {
  it.for(SPEC_EDITS)('$name', (edit) =>
    tryEdit(edit, [CHECK, FOLDER, CONFORM, ...(edit.mutates ? [MUTATE, MUTATE_SPEC] : [])]),
  );
  it.for(CODE_EDITS)('$name', (edit) =>
    tryEdit(edit, [CONFORM, ...(edit.mutates ? [MUTATE] : [])]),
  );
});

describe.for(
  [CHECK, FOLDER, CONFORM, MUTATE, MUTATE_SPEC, [...CHECK, '--runs', '5', '--seed', '1']].map(
    (argv) => ({ argv }),
  ),
)('$argv', ({ argv }) => {
  it('reuses its results, and every report says so', async () => {
    const cache = ['--cache', newPath()];
    const first = await resultOf(project(), [...argv, ...cache]);
    const folder = project({ 'notes.txt': 'This file is no input.' });
    const second = await resultOf(folder, [...argv, ...cache]);
    expect([first.isCached, second.isCached]).toEqual([false, true]);
    expect(second.result).toEqual(first.result);
    const reports = [
      '--reporter',
      'junit=junit.xml',
      '--reporter',
      'sarif=sarif.json',
      '--report',
      'report',
    ];
    // `--report` also counts guards, so it needs results of its own.
    if (argv[0] !== 'mutate') await folder.run([...argv, ...cache, ...reports]);
    const { out } = await folder.run([...argv, ...cache, ...reports], { columns: 1000 });
    expect(out).toMatch(/^Cached +\w/m);
    expect(folder.read('junit.xml')).toContain('<property name="cached" value="true"/>');
    expect(JSON.parse(folder.read('sarif.json')).runs[0].properties.cached).not.toEqual([]);
    expect(folder.read('report/index.html')).toContain('passed (cached)');
    expect(folder.read('report/summary.md')).toMatch(/passed \\?\(cached/);
  });
});

it.for([
  { argv: [...CHECK, '--max-states', '2'], note: '' },
  { argv: [...FOLDER, '--max-states', '2'], note: '' },
  { argv: [...CONFORM, '--max-states', '2'], note: '' },
  { argv: [...CHECK, '--runs', '5'], note: 'the seed is random' },
  { argv: [...CONFORM, '--mode', 'simulate', '--runs', '5'], note: 'the seed is random' },
  {
    argv: [...CHECK, '--runs', '5', '--seed', '1', '--trace-out', 'out'],
    note: 'writes a checkpoint or behaviours',
  },
  { argv: CHECK, rule: 'PrintT("released")', note: 'prints values' },
  { argv: FOLDER, rule: 'JavaTime > 0', note: 'the clock' },
  { argv: CHECK, rule: 'TLCGet("duration") >= 0', note: 'the clock' },
  { argv: CHECK, rule: 'RandomElement({1, 2}) > 0', note: 'random choices' },
])('$argv stores nothing: $note', async ({ argv, rule = 'TRUE', note }) => {
  const folder = project({
    'Rules.tla': `---- MODULE Rules ----\nEXTENDS TLC, Naturals\nMayRelease == ${rule}\n====\n`,
  });
  const { code, err } = await folder.run([...argv, '--cache', 'cache']);
  // A recursive listing would follow the link to the repository, where other tests create and
  // delete folders.
  expect([code, readdirSync(folder.path).filter((name) => name.startsWith('cache'))]).toEqual([
    note === '' ? 21 : 0,
    [],
  ]);
  expect(err).toContain(note);
});

it('stores nothing for a binding that is a symbolic link', async () => {
  const folder = project();
  symlinkSync('binding.mjs', join(folder.path, 'linked.mjs'));
  const { code, err } = await folder.run(['conform', './linked.mjs', '--cache', 'cache']);
  expect([code, err]).toEqual([0, 'Not cached: ./linked.mjs is a symbolic link\n']);
});

it('judges vacuity across a folder in the same way if only some results are stored', async () => {
  // One client cannot hold the lock and wait for it, so only the model with two clients tests this
  // invariant.
  const spec =
    PROJECT['Lock.tla']?.replace(
      '====',
      'Other == (holder # None /\\ waiting # {}) => waiting # {holder}\n====',
    ) ?? '';
  const config = `${PROJECT['Lock.cfg']}INVARIANT Other\n`;
  const files = {
    'Lock.tla': spec,
    'Lock.cfg': config,
    'Lock_one.cfg': `\\* expect vacuous: Other\n${config.replace(', bob', '')}`,
  };
  const argv = [...FOLDER, '--fail-on-vacuity'];
  const cache = ['--cache', newPath()];
  const codes = [];
  for (const changes of [
    {},
    { 'Lock.cfg': null },
    { 'Lock_one.cfg': `${files['Lock_one.cfg']}\n` },
  ]) {
    const cached = await resultOf(project(files, changes), [...argv, ...cache]);
    expect(cached.result).toEqual((await resultOf(project(files, changes), argv)).result);
    codes.push([cached.result.code, cached.isCached]);
  }
  expect(codes).toEqual([
    [0, false],
    [21, true],
    [0, true],
  ]);
});

it('judges coverage across models in the same way if only some results are stored', async () => {
  const one = { 'One.cfg': PROJECT['Lock.cfg']?.replace(', bob', '') ?? '' };
  const withModels = (...names: readonly string[]) => {
    const models = names.map((name) => ({ name, config: `${name}.cfg`, size: 'default' }));
    return {
      ...one,
      'binding.mjs':
        PROJECT['binding.mjs']?.replace(/models: .*/, `models: ${JSON.stringify(models)},`) ?? '',
    };
  };
  const argv = [...CONFORM, '--require-decisive', '--workers', '1'];
  const cache = ['--cache', newPath()];
  expect(
    (await resultOf(project(withModels('One', 'Lock')), [...argv, ...cache, '--model', 'One']))
      .result.code,
  ).toBe(21);
  const cached = await resultOf(project(withModels('One', 'Lock')), [...argv, ...cache]);
  expect(cached.isCached).toBe(true);
  expect(cached.result).toEqual((await resultOf(project(withModels('One', 'Lock')), argv)).result);
});

it.for([
  ['const t = Date.now();', 'line 1 uses Date'],
  ['\nconst { random } = Math;', 'line 2 uses random'],
  ["Math['random']();", "line 1 uses 'random'"],
  ["(() => {}).constructor('return process')();", 'line 1 uses constructor'],
  ['const o = { process };', 'line 1 uses process'],
  ['Math.max = () => 0;', 'line 1 uses Math.max'],
  ['class A extends Date {}', 'line 1 uses Date'],
  ["export { a } from 'other';", "line 1 uses 'other'"],
  [
    "import type { A } from 'other'; let a: Date; const o = { process: 1 }; o.process; class B { constructor() {} fetch() {} }",
    undefined,
  ],
])('in %j, the way to other inputs is: %s', async ([text = '', expected]) => {
  expect(escapeIn(loadCompiler(), 'a.ts', text, () => false)).toBe(expected);
});
