/** Finds the definitions that determine a specification's steps. */
import { afterAll, expect, test } from 'vitest';
import { definitionsOf } from '../../../../conformance/workflows/review/places.ts';
import { Folder } from '../../cli/support.ts';

const folder = new Folder();
afterAll(() => folder.remove());

const refined =
  "---- MODULE Abstract ----\nEXTENDS Integers\nVARIABLE x\nGo == x' = 1 - x\nSpec == x = 0 /\\ [][Go]_x\n====\n";
const main = (step: string): string =>
  `---- MODULE Main ----\nEXTENDS Integers\nVARIABLE x\nInit == x = 0\nGo == x' = ${step}\nA == INSTANCE Abstract\nSmall == x < 2\nRefines == A!Spec\n====\n`;
const config = 'INIT Init\nNEXT Go\nINVARIANT Small\nPROPERTY Refines\n';

test('a definition comes before a definition of the same name in an instantiated module', () => {
  folder.write({ 'Main.tla': main('x'), 'Abstract.tla': refined, 'Main.cfg': config });
  const { steps, pieces } = definitionsOf(folder.path, 'Main.tla', 'Main.cfg', '');
  expect(steps).toEqual(new Set(['Init', 'Go']));
  expect(pieces.get('Go')).toMatchObject([
    { file: 'Main.tla', line: 5, text: ["Go == x' = x"] },
    { file: 'Abstract.tla', line: 4 },
  ]);
});
