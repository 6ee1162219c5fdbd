/**
 * Apalache gets the definitions that a run uses, at their original lines, and literals for integer
 * constants.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parseConfig } from '../../../../conformance/checker/index.ts';
import {
  namesIn,
  stageConstants,
  stageModules,
} from '../../../../conformance/engines/apalache/staging.ts';
import { temporaryFolder } from './support.ts';

/** Each line with the text that remains of it, if that differs. */
const LINES: readonly (readonly [string, string?])[] = [
  ['---- MODULE Dial ----'],
  ['EXTENDS Naturals'],
  ['CONSTANTS N, Fixed'],
  ['VARIABLE x'],
  ['\\* @typeAlias: turn = Int;'],
  ['Aliases == TRUE'],
  ['\\* @type: <<Int>>;', '\\*  type: <<Int>>;'],
  ['LOCAL Spare == (<<x>>)', ''],
  ['OnlyInProperty == Spare = Spare', ''],
  ['OVERRIDE_Fixed == 2'],
  ['Positive == N > 0'],
  ['ASSUME Positive'],
  ['a ++ b == a + b'],
  ['state == x'],
  ['fair == x'],
  ["Turn == x' = x ++ 1 \\* not Spare"],
  ['Spec == x = 0 /\\ [][Turn]_state /\\ WF_fair(Turn)'],
  ['Low == x \\in 0..N'],
  ['===='],
];

it('the copy of a module that is given to Apalache has its unused definitions removed and its integer constants set', () => {
  const spec = join(temporaryFolder(), 'Dial.tla');
  const folder = temporaryFolder();
  writeFileSync(spec, LINES.map(([line]) => line).join('\n'));
  const config = parseConfig({
    path: 'Dial.cfg',
    text: 'SPECIFICATION Spec CONSTANTS N = 3 Fixed = 2 INVARIANT Low PROPERTY OnlyInProperty',
  });
  const staged = stageModules(folder, { spec, libraries: [] }, namesIn(config));
  expect(readFileSync(staged.spec, 'utf8').split(/ *\n/)).toEqual(
    LINES.map(([line, left = line]) => left),
  );
  expect(readFileSync(stageConstants(folder, staged, config, undefined).spec, 'utf8')).toContain(
    'EXTENDS Dial\nOVERRIDE_N == 3\n====',
  );
});
