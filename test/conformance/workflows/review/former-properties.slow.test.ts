import { expect, test } from 'vitest';
import { Dial, type Edit, printedAcceptance, reviewArgs } from './support.ts';

const LARGER: Edit = ['Dial.cfg', '4', '7'];
const WITHOUT_SAFE: Edit = ['Dial.cfg', 'Safe ', ''];
const WALKS: Edit = ['binding.js', "'Dial.cfg' }", "'Dial.cfg', walks: { count: 2, depth: 20 } }"];

/** Reviews some edits without `--exit-code`, and returns the output on one line. */
async function reviewed(dial: Dial, ...more: string[]): Promise<{ code: number; text: string }> {
  const args = reviewArgs('HEAD', ...more).filter((word) => word !== '--exit-code');
  const { code, out } = await dial.run(args);
  return { code, text: out.replaceAll(/\s+/g, ' ') };
}

test.each<[string, readonly Edit[], string]>([
  ['a removed invariant', [LARGER, WITHOUT_SAFE], 'Safe was removed, and it no longer holds'],
  [
    'an invariant with a weaker helper',
    [LARGER, ['Dial.tla', 'Top == 5', 'Top == 8']],
    'Safe was edited, and its old formula no longer holds',
  ],
  [
    'an invariant whose helper the configuration overrides',
    [['Dial.cfg', '4', '7 Top = 8']],
    'Safe was edited, and its old formula no longer holds',
  ],
  [
    'a removed liveness property',
    [
      ['Dial.cfg', 'PROPERTY Returns', ''],
      ['Dial.tla', ' /\\ WF_x(Turn)', ''],
    ],
    'Returns was removed, and it no longer holds',
  ],
  [
    'an invariant that was removed with its model',
    [
      WITHOUT_SAFE,
      ['binding.js', "name: 'one'", "name: 'two'"],
      ['Dial.tla', '% Size', '% 7'],
      ['binding.js', '% dial.Size', '% 7'],
    ],
    'Safe was removed, and it no longer holds',
  ],
  [
    'a removed invariant, although its variable has another position',
    [
      LARGER,
      WITHOUT_SAFE,
      ['Dial.tla', 'VARIABLE x', 'VARIABLE y, x'],
      ['Dial.tla', 'Init == x = 0', 'Init == x = 0 /\\ y = 0'],
      ['Dial.tla', '% Size', "% Size /\\ y' = y"],
      ['binding.js', '=> ({ x })', '=> ({ x, y: 0 })'],
    ],
    'Safe was removed, and it no longer holds',
  ],
])('a review fails if the new specification violates %s', async (_, edits, expected) => {
  const { code, text } = await reviewed(new Dial().commit().edit(...edits));
  expect(text).toContain(`VIOLATED ${expected}`);
  expect(code).toBe(12);
});

test('a review checks a removed invariant in a model with random walks', async () => {
  const { code } = await reviewed(new Dial().edit(WALKS).commit().edit(LARGER, WITHOUT_SAFE));
  expect(code).toBe(12);
});

test('a review shows the path to the violation, and the option that accepts it', async () => {
  const dial = new Dial().commit().edit(LARGER, WITHOUT_SAFE);
  const failed = await reviewed(dial, '--reporter', 'junit=out.xml');
  expect(failed.text).toContain(
    'violates Safe, which the change removes Example from Dial/one, after Turn, Turn, Turn, Turn, Turn',
  );
  expect(failed.text).toContain('add --accept weakened=Safe');
  expect(dial.read('out.xml')).toMatch(/<failure.*violates Safe/);

  const accepted = await reviewed(dial, ...printedAcceptance(failed.text));
  expect(accepted.text).toContain('CHANGED Safe was removed, and it no longer holds.');
  expect(accepted.code).toBe(0);
});

test('an accepted edit of a property does not cover the next one', async () => {
  const dial = new Dial()
    .commit()
    .edit(['Dial.cfg', '4', '6'], ['Dial.tla', 'Top == 5', 'Top == 6']);
  const option = printedAcceptance((await reviewed(dial)).text);
  expect((await reviewed(dial, ...option)).code).toBe(0);

  dial.commit().edit(['Dial.cfg', '6', '7'], ['Dial.tla', 'Top == 6', 'Top == 7']);
  expect((await reviewed(dial, ...option)).code).toBe(12);
});

test.each<[readonly Edit[], string]>([
  [[WITHOUT_SAFE], 'Safe was removed, but it still holds within the bounds.'],
  [
    [['Dial.cfg', 'PROPERTY Returns', '']],
    'Returns was removed, but it still holds within the bounds.',
  ],
  [
    [['Dial.tla', 'Top == 5', 'Top == 4']],
    'Safe was edited, but its old formula still holds within the bounds.',
  ],
  [[['Dial.cfg', '4', '3']], 'The checks differ, but no step does'],
])('a review passes %j, with the headline "%s"', async (edits, expected) => {
  const { code, text } = await reviewed(new Dial().commit().edit(...edits));
  expect(text).toContain(`CHANGED ${expected}`);
  expect(code).toBe(0);
});

test('a removed invariant reads the new values of the constants', async () => {
  const dial = new Dial().edit(['Dial.tla', 'Top == 5', 'Top == Size']).commit();
  const { code, text } = await reviewed(dial.edit(LARGER, WITHOUT_SAFE));
  expect(text).toContain('CHANGED Safe was removed, but it still holds within the bounds.');
  expect(code).toBe(0);
});
