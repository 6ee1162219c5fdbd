/** Finds the definitions that determine a specification's steps. */
import { afterAll, expect, test } from 'vitest';
import { definitionsOf } from '../../../../conformance/workflows/review/places-node.ts';
import { Folder } from '../../cli/support.ts';

const folder = new Folder();
afterAll(() => folder.remove());

const refined = "---- MODULE Abstract ----\nEXTENDS Integers\nVARIABLE x\nGo == x' = 1 - x\nSpec == x = 0 /\\ [][Go]_x\n====\n";
const main = (step: string): string =>
  `---- MODULE Main ----\nEXTENDS Integers\nVARIABLE x\nInit == x = 0\nGo == x' = ${step}\nA == INSTANCE Abstract\nSmall == x < 2\nRefines == A!Spec\n====\n`;
const config = 'INIT Init\nNEXT Go\nINVARIANT Small\nPROPERTY Refines\n';

const stepsWith = (step: string): ReadonlyMap<string, string> => {
  folder.write({ 'Main.tla': main(step), 'Abstract.tla': refined, 'Main.cfg': config });
  return definitionsOf(folder.path, 'Main.tla', 'Main.cfg', '').steps;
};

test('a definition is not confused with a definition of the same name in an instantiated module', () => {
  const steps = stepsWith('1 - x');
  expect([...steps]).toEqual([
    ['Main Init', 'Init == x = 0'],
    ['Main Go', "Go == x' = 1 - x"],
  ]);
  expect(stepsWith('x').get('Main Go')).toBe("Go == x' = x");
  const { pieces } = definitionsOf(folder.path, 'Main.tla', 'Main.cfg', '');
  expect(pieces.get('Go')).toMatchObject({ file: 'Main.tla', line: 5 });
});
