/**
 * `lockstep tlc` prints errors and warnings about modules in SANY's format, with the engine's own
 * messages.
 */
import { readFileSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import { Folder } from './support.ts';

const FIXTURE = readFileSync(new URL('../../fixtures/mistakes.txt', import.meta.url), 'utf8');
const MODULES = [
  ...FIXTURE.matchAll(/^@@@ (\w+) errors: ?(.*)\n([\s\S]*?)(?=^@@@ |$(?![\s\S]))/gm),
].map(([, name = '', errors = '', text = '']) => ({ name, errors, text }));

const folder = new Folder();
folder.write({
  ...Object.fromEntries(MODULES.map(({ name, text }) => [`${name}.tla`, text])),
  'Any.cfg': 'INIT Init NEXT Next',
});
afterAll(() => folder.remove());

/** The distinct line numbers of the locations in a module, in ascending order. */
function linesIn(output: string, module: string): string {
  const found = output.matchAll(
    new RegExp(`^line (\\d+), col \\d+ to line \\d+, col \\d+ of module ${module}\\n\\n`, 'gm'),
  );
  return [...new Set([...found].map(([, line]) => Number(line)))].sort((a, b) => a - b).join(' ');
}

it.each(MODULES)(
  "lockstep tlc reports the semantic errors of module $name at the same lines as TLC's parser SANY",
  async ({ name, errors }) => {
    const { code, out } = await folder.run(['tlc', '-config', 'Any.cfg', name]);
    expect([code === 150, linesIn(out.split('Semantic errors:')[1] ?? '', name)]).toEqual([
      errors !== '',
      errors,
    ]);
  },
);

it.each([
  ['Inst', '6', 4801],
  ['Ext2', '2 3', 4800],
  ['Vars', '3 4', 4801],
])(
  'lockstep tlc warns, with line numbers, of names that module %s declares or imports twice',
  async (name, lines, warning) => {
    folder.write({ 'Still.cfg': 'INIT Init NEXT Init CONSTANT C = 1' });
    const { out } = await folder.run(['tlc', '-config', 'Still.cfg', name]);
    expect(linesIn(out.slice(0, out.indexOf('Starting...')), name)).toBe(lines);
    expect(
      (
        await folder.run([
          'tlc',
          '-config',
          'Still.cfg',
          '-messagesAsErrors',
          String(warning),
          name,
        ])
      ).code,
    ).toBe(150);
  },
);

it("for a syntax error in an extended module, lockstep tlc prints that file's name directly before the error", async () => {
  folder.write({
    'M.tla': '---- MODULE M ----\nVARIABLE x\nInit = x = 1\n====\n',
    'Uses.tla': '---- MODULE Uses ----\nEXTENDS M\n====\n',
  });
  const { code, out } = await folder.run(['tlc', '-config', 'Any.cfg', 'Uses']);
  const error =
    '***Parse Error***\n= is not expected here; a definition is written with ==\nEncountered at line 3, column 10\n';
  expect([code, out]).toEqual([
    150,
    expect.stringContaining(`/M.tla\n${error}\nFatal errors while parsing TLA+ spec in file M\n`),
  ]);
});

it('the error for a missing module points at the EXTENDS statement that imports it', async () => {
  folder.write({
    'Top.tla': '---- MODULE Top ----\nEXTENDS Middle\n====\n',
    'Middle.tla': '---- MODULE Middle ----\nEXTENDS Nowhere\n====\n',
  });
  const { code, out } = await folder.run(['tlc', '-config', 'Any.cfg', 'Top']);
  expect([code, out]).toEqual([
    150,
    expect.stringContaining(
      'line 2, col 9 to line 2, col 15 of module Middle\n\nCannot find module Nowhere',
    ),
  ]);
  expect(out).toContain('add -DTLA-Library=FOLDER');
});
