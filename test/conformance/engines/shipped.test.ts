/** The shipped specifications as a library. */
import { readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { specFile } from '../../../conformance/engines/apalache/run.ts';
import { shippedFolders, shippedModules } from '../../../conformance/engines/shipped.ts';
import { librariesOf } from '../../../conformance/engines/tlc/run.ts';
import { Folder } from '../cli/support.ts';

let folder: Folder;
const tla = (name: string, body: string): string => `---- MODULE ${name} ----\n${body}\n====\n`;
const MINE = tla('Mine', 'EXTENDS Consensus');
const OWN = tla('Consensus', 'CONSTANT Value\nVARIABLE x\nInit == x = 0\nNext == UNCHANGED x');

beforeEach(() => {
  folder = new Folder();
  folder.write({
    'Mine.tla': MINE,
    'Mine.cfg':
      'CONSTANT Value = {a, b}\nINIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\n\\* accept unchecked: properties\n',
  });
});
afterEach(() => folder.remove());

test('no two shipped modules have the same name', () => {
  const files = shippedFolders().flatMap((path) =>
    readdirSync(path).filter((name) => name.endsWith('.tla')),
  );
  expect(files.sort()).toEqual(
    [...shippedModules().keys(), 'Apalache'].map((name) => `${name}.tla`).sort(),
  );
});

test('check finds a shipped module, and names it in the verdict', async () => {
  const { code, out } = await folder.run(['check', 'Mine.tla']);
  expect([code, out]).toEqual([0, expect.stringContaining('Shipped modules: Consensus')]);
});

test.each([
  ['beside the specification', { 'Consensus.tla': OWN }, []],
  ['in a library folder', { 'lib/Consensus.tla': OWN }, ['--library', 'lib']],
  ['in the same file', { 'Mine.tla': MINE + OWN }, []],
])("a user's module %s wins over the shipped one", async (_, files, options) => {
  folder.write(files);
  expect((await folder.run(['codegen', 'Mine.tla', ...options])).out).toContain(
    "VARIABLES = ['x']",
  );
});

test("a user's module also wins where a shipped module imports it, as in TLC", async () => {
  folder.write({
    'Mine.tla': tla('Mine', 'EXTENDS MCConsensus'),
    'Consensus.tla': tla('Consensus', 'A == Missing'),
  });
  const { out, err } = await folder.run(['check', 'Mine.tla']);
  expect(out + err).toContain('A == Missing');
});

test('TLC and Apalache get shipped modules only if the specification needs them', () => {
  const question = { spec: join(folder.path, 'Mine.tla'), libraries: [] };
  expect(librariesOf(question)).toEqual(shippedFolders());
  expect(readdirSync(dirname(specFile(folder.path, question.spec, [])))).toEqual([
    'Consensus.tla',
    'Mine.tla',
  ]);
  folder.write({ 'Consensus.tla': OWN });
  expect([librariesOf(question), specFile(folder.path, question.spec, [])]).toEqual([
    [],
    question.spec,
  ]);
});

test.each([
  ['name', 'Consensus'],
  ['path', shippedModules().get('Consensus') ?? ''],
])('init --from the %s of a shipped module writes a model that extends it', async (_, from) => {
  expect((await folder.run(['init', '--live', '--from', from, 'p'])).code).toBe(0);
  expect(readdirSync(join(folder.path, 'p/spec'))).toEqual(['MyConsensus.cfg', 'MyConsensus.tla']);
  expect((await folder.run(['check', 'p/spec/MyConsensus.tla'])).code).toBe(0);
});
