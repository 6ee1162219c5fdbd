import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { checkModel } from '../../../conformance/checker/published.ts';
import { makeModel, moduleReader } from '../../../conformance/engines/embedded/load.ts';
import { readText } from '../../../conformance/support/read.ts';
import { SAVED } from './text/saved.ts';

const place = mkdtempSync(join(tmpdir(), 'lockstep-text-'));
afterAll(() => rmSync(place, { recursive: true, force: true }));

const spec = `---- MODULE Saved ----
EXTENDS Naturals \\* ends here
VARIABLE x
Init == x = "é" \\* an accent
Next == /\\ x = "é"
        /\\ x' = "ü"
====
`;
const config = 'INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE \\* it ends\n';

it.each(SAVED)(
  'a specification and its .cfg file are read and checked whatever their text encoding (%s)',
  async (_, saved) => {
    writeFileSync(join(place, 'Saved.tla'), saved(spec));
    writeFileSync(join(place, 'Saved.cfg'), saved(config));
    const [module, cfg] = ['Saved.tla', 'Saved.cfg'].map((path) => ({
      path,
      text: readText(place, path, 'The file'),
    }));
    if (module === undefined || cfg === undefined) throw new Error('two files');
    expect([module.text.split(/\r?\n/)[3], module.text.charCodeAt(0)]).toEqual([
      'Init == x = "é" \\* an accent',
      45,
    ]);
    const { model } = await makeModel(place, module, cfg, moduleReader(place, []));
    expect(checkModel(model)).toMatchObject({ verdict: 'ok', distinct: 2 });
  },
);

it('an empty file is read as an empty string', () => {
  writeFileSync(join(place, 'Empty.tla'), '');
  expect(readText(place, 'Empty.tla', 'The file')).toBe('');
});
