/**
 * The hash under which `--cache` stores a model's result. test/conformance/cli/cache.slow.test.ts
 * tests the commands.
 */
import { expect, it, onTestFinished } from 'vitest';
import { loadInputs } from '../../../../conformance/runner/project/inputs.ts';
import { Folder } from '../../cli/support.ts';

const FILES = {
  'Top.tla':
    "---- MODULE Top ----\nEXTENDS Middle\nVARIABLE x\nOther == INSTANCE Used\nInit == x = 1\nNext == x' = x\n====\n",
  'Middle.tla': '---- MODULE Middle ----\nEXTENDS Bottom\nM == 1\n====\n',
  'Bottom.tla': '---- MODULE Bottom ----\nCONSTANT N\nB == 1\n====\n',
  'Used.tla': '---- MODULE Used ----\nU == 1\n====\n',
  'Top.cfg': 'CONSTANT N = 1\nINIT Init\nNEXT Next\n',
};

it.each(Object.entries(FILES))("an edit of %s changes the model's hash", async (name, text) => {
  const folder = new Folder();
  onTestFinished(() => folder.remove());
  const hashWith = async (files: Readonly<Record<string, string>>) => {
    folder.write(files);
    const inputs = await loadInputs(folder.path, 'Top.tla', 'Top.cfg');
    return typeof inputs === 'string' ? expect.fail(inputs) : inputs.hash;
  };
  const before = await hashWith(FILES);
  expect(await hashWith({ [name]: text.replace('1', '2') })).not.toBe(before);
  expect(await hashWith(FILES)).toBe(before);
});
