/** Comments that look like syntax must not change what is checked. */
import { afterAll, expect, it } from 'vitest';
import { Folder, spec } from './support.ts';

const folder = new Folder();
afterAll(() => folder.remove());

const STEPS = "Init == x = 0\nNext == x' = 1 - x\n";
const EXIT_CODES = { ASSUME: 10, ASSUMPTION: 10, AXIOM: 0 };
const COMMENTS = [...Object.keys(EXIT_CODES), '====', '---- MODULE Other ----'].flatMap((text) => [
  `\\* ${text}\n`,
  `(*\n${text}\n*)`,
]);

it.each(COMMENTS)(
  'only the keyword decides whether `lockstep tlc` checks an assumption (%j)',
  async (comment) => {
    for (const [keyword, code] of Object.entries(EXIT_CODES))
      for (const override of ['', 'CONSTANT One <- Zero']) {
        const body = `${STEPS}Zero == 0\nOne == 1\n${keyword} ${comment} One > 5`;
        folder.write(spec('M', body, `INIT Init NEXT Next ${override}`));
        expect(await folder.run(['tlc', 'M.tla']), keyword).toMatchObject({ code });
      }
  },
);

it.each(COMMENTS)('`lockstep tlc -inv` finds the end of the module (%j)', async (comment) => {
  folder.write(spec('M', `${comment}\n${STEPS}`));
  expect(await folder.run(['tlc', '-inv', 'x = 0', 'M.tla'])).toMatchObject({ code: 12 });
});

it('a comment in EXTENDS does not hide a stale translation', async () => {
  folder.write({
    'Flip.tla': `---- MODULE Flip ----
(* --algorithm Flip { variable x = 0; { A: x := 1 } } *)
====`,
    'Top.tla': '---- MODULE Top ----\nEXTENDS TLC, \\* and the algorithm\n  Flip\n====',
    'Top.cfg': 'SPECIFICATION Spec',
  });
  await folder.run(['pcal', 'Flip.tla']);
  folder.write({ 'Flip.tla': folder.read('Flip.tla').replace('x := 1', 'x := 2') });
  const { code, err } = await folder.run(['check', 'Top.tla']);
  expect([code, err]).toEqual([150, expect.stringContaining('The translation does not match')]);
});
