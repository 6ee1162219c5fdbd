/** The short form of a review, and `--quick`. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Dial, type Edit, reviewArgs } from './support.ts';

const SPEC = String.raw`---- MODULE Lamps ----
EXTENDS Naturals
VARIABLES level, colour
Lamp == {"hall", "porch"}
Init == level = [l \in Lamp |-> 0] /\ colour = [l \in Lamp |-> "white"]
Fits(n) == n <= 3
Up(l) == Fits(level[l] + 1) /\ level' = [level EXCEPT ![l] = @ + 1] /\ UNCHANGED colour
Jump(l) == Fits(level[l] + 2) /\ level' = [level EXCEPT ![l] = @ + 2] /\ UNCHANGED colour
Off(l) == level[l] > 0 /\ level' = [level EXCEPT ![l] = 0] /\ UNCHANGED colour
Next == \E l \in Lamp : Up(l) \/ Jump(l) \/ Off(l)
====`;

const CODE = `function Fits(n) {
  return n <= 3;
}
export function Up(level, l) {
  if (Fits(level[l] + 1)) level[l] += 1;
}
export function Jump(level, l) {
  if (Fits(level[l] + 2)) level[l] += 2;
}
export function Off(level, l) {
  level[l] = 0;
}`;

const BINDING = `import { liveBinding } from 'lockstep-consensus/live';
import { Jump, Off, Up } from './lamps.js';
export const lamps = liveBinding({
  spec: 'Lamps.tla',
  create: () => ({ hall: 0, porch: 0 }),
  handlers: {
    Up: (level, { l }) => Up(level, l),
    Jump: (level, { l }) => Jump(level, l),
    Off: (level, { l }) => Off(level, l),
  },
  read: (level) => ({ level, colour: { hall: 'white', porch: 'white' } }),
});`;

function lamps(...edits: readonly Edit[]): Dial {
  const files = { 'Lamps.tla': SPEC, 'Lamps.cfg': 'INIT Init NEXT Next', 'lamps.js': CODE };
  return new Dial({ ...files, 'binding.js': BINDING }).commit().edit(...edits);
}

const review = (project: Dial, ...more: readonly string[]) =>
  project.run(reviewArgs('HEAD', ...more));

const HELPER_BUG: Edit = ['lamps.js', 'n <= 3', 'n < 3'];
const HARMLESS: Edit = ['lamps.js', 'level[l] = 0', 'level[l] *= 0'];

test("a bug in a helper is shown once, with only the acting lamp's state", async () => {
  // This bug shows in both actions in the state at which the review ends.
  const { out } = await review(lamps(['lamps.js', 'n <= 3', 'n > 3']));
  expect(out.match(/function Fits/g)).toHaveLength(1);
  expect(out).toMatch(/^ {4}level\["hall"\] = \d\n {4}(Up|Jump)\("?hall"?\)\n/m);
  expect(out).not.toMatch(/colour|level\["porch"\]/);
  expect(out).toMatch(/^The specification also disagrees on (Up|Jump)$/m);
});

test('a matching change of both sides says that they agree', async () => {
  const { out } = await review(lamps(HELPER_BUG, ['Lamps.tla', 'n <= 3', 'n < 3']));
  expect(out).toMatch(/^.*; rule and code agree within the bounds\n.*\+ Fits.*\+ +return n < 3/s);
  expect(out).toMatch(/^CHANGED/m);
});

test.each<[string, readonly Edit[], readonly string[], string]>([
  ['alone', [], [], 'no difference between rule and code was found'],
  ['beside a bug', [HELPER_BUG], [], 'rule and code were not fully compared'],
  ['in a search that is cut', [], ['--max-states', '2'], 'rule and code were not fully compared'],
])('a harmless edit %s claims no more than was compared', async (_, edits, flags, claim) => {
  const { out } = await review(lamps(HARMLESS, ...edits), ...flags);
  expect(out).toContain(`Off: the code changed; ${claim}\n`);
});

test('Markdown shows the short form, and folds the paths', async () => {
  const project = lamps(HELPER_BUG);
  await review(project, '--markdown', 'out.md');
  const [shown, ...folded] = project.read('out.md').split('<details>');
  expect(shown).toMatch(/\+ +return n < 3.*Example from/s);
  expect(shown).not.toContain('A shortest path there');
  expect(folded.join()).toContain('A shortest path there');
});

test('a quick review without generated states finds a bug by a short search', async () => {
  const { code, out } = await review(lamps(HELPER_BUG), '--quick');
  expect(code).toBe(20);
  expect(out).toMatch(/function Fits.*^REFUTED/ms);
});

test('a quick review never says that the behaviour is unchanged', async () => {
  const project = lamps(HELPER_BUG, ['Lamps.tla', 'n <= 3', 'n < 3']);
  const { code, out } = await review(project, '--quick', '--json');
  expect(code).toBe(0);
  expect(JSON.parse(out)).toMatchObject({ verdict: 'tested', outcome: 'tested', isQuick: true });
});

test('a quick review still reports a weakened check', async () => {
  const project = new Dial().commit().edit(['Dial.cfg', 'Safe Nested', 'Safe']);
  expect((await review(project, '--quick')).out).toMatch(
    /^CHANGED.*not fully compared.*agree as far as compared/m,
  );
});

test('an edited action that no model takes is not compared, as in conform', async () => {
  const project = lamps(
    ['Lamps.tla', 'level[l] > 0', 'level[l] > 9'],
    ['lamps.js', 'level[l] = 0', 'if (level[l] > 9) level[l] = 0'],
  );
  project.commit().edit(['lamps.js', 'level[l] = 0', 'level[l] = 1']);
  const { code, out } = await review(project);
  expect(code).toBe(21);
  expect(out).toMatch(/no model takes it.*^INCOMPLETE +Not checked: Off, which no model/ms);

  project.commit().edit(['lamps.js', 'n <= 3', '3 >= n']);
  expect((await review(project)).out).toMatch(
    /add this to the binding Lamps in binding.js:\n +accept: { untaken: \['Off'\] },.*^INCOMPLETE/ms,
  );

  project.edit(['binding.js', '  read:', "  accept: { untaken: ['Off'] },\n  read:"]);
  expect((await review(project)).out).toMatch(/^ {2}accept was added.*^CHANGED/ms);
});

test('an action is no gap if a model takes it that the change does not affect', async () => {
  const models = "models: [{ name: 'a', config: 'Lamps.cfg' }, { name: 'b', config: 'Low.cfg' }],";
  const project = lamps(
    ['binding.js', 'create:', `${models} create:`],
    ['Lamps.tla', 'Next ==', 'Dark == \\A l \\in Lamp : level[l] = 0\nNext =='],
  );
  project.write({ 'Low.cfg': 'INIT Init NEXT Next CONSTRAINT Dark' });
  project.commit().edit(['Low.cfg', 'Dark', 'Dark CHECK_DEADLOCK FALSE']);
  const { out } = await review(project, '--json');
  expect(JSON.parse(out)).toMatchObject({ neverTaken: [], models: [{}, {}] });
});

test('the verdict states that the binding was edited', async () => {
  const { out } = await review(lamps(['binding.js', '  read:', "  key: () => '',\n  read:"]));
  expect(out).toMatch(/^Assumed +the edited binding.js is right/m);
});

/** A project with the same binding in two folders, of which only the second runs lamps.js. */
function twoBindings(): Dial {
  const project = lamps();
  const moved = (code: string) =>
    BINDING.replace('./lamps', `../${code}`).replace("'Lamps", "'../Lamps");
  rmSync(join(project.path, 'binding.js'));
  project.write({ 'copy.js': CODE, 'a/binding.js': moved('copy'), 'b/binding.js': moved('lamps') });
  return project.commit();
}

test('a removed file of bindings is a changed check', async () => {
  const project = twoBindings().edit(HELPER_BUG);
  rmSync(join(project.path, 'b/binding.js'));
  const { code, out } = await review(project);
  expect(code).toBe(20);
  expect(out).toMatch(/The check of \S*b\/binding.js was removed.*^CHANGED/ms);
});

test('a new file with a default name does not hide the bindings that a search found', async () => {
  const project = twoBindings().edit(HELPER_BUG);
  project.write({ 'binding.js': BINDING.replace('./lamps', './copy') });
  expect((await review(project)).out).toMatch(/^\$ .*b\/binding.js.*^REFUTED/ms);
});

test('a change in one file of bindings does not hide a refutation in the next', async () => {
  const project = twoBindings().edit(HELPER_BUG, [
    'Lamps.cfg',
    'Next',
    'Next CHECK_DEADLOCK FALSE',
  ]);
  const { out } = await review(project);
  expect(out).toMatch(/CHANGED\n.*REFUTED\n\nREFUTED .*\n$/);
});

test('a choice of the code that breaks an invariant of an unchanged specification is a violation', async () => {
  const project = lamps(
    [
      'Lamps.tla',
      "level' = [level EXCEPT ![l] = 0]",
      "\\E n \\in {0, 7} : level' = [level EXCEPT ![l] = n]",
    ],
    ['Lamps.tla', 'Next ==', 'Low == \\A l \\in Lamp : level[l] < 7\nNext =='],
    ['Lamps.cfg', 'Next', 'Next INVARIANT Low'],
  );
  project.commit().edit(['lamps.js', 'level[l] = 0', 'if (level[l] > 0) level[l] = 7']);
  const { code, out } = await review(project);
  expect(code).toBe(12);
  expect(out).toMatch(/violates Low.*^VIOLATED/ms);
});

test('wrong code is refuted although the old version does not run', async () => {
  const broken: Edit = ['binding.js', '() => ({ hall: 0, porch: 0 })', '() => missing()'];
  const project = lamps(broken).commit().edit([broken[0], broken[2], broken[1]], HELPER_BUG);
  expect((await review(project)).out).toMatch(/^REFUTED/m);
});

test('a quick review names an edited action that it has not taken', async () => {
  const project = lamps(
    ['Lamps.tla', 'level[l] > 0', 'level[l] > 9'],
    ['lamps.js', 'level[l] = 0', 'if (level[l] > 9) level[l] = 1'],
  );
  const { out } = await review(project, '--quick');
  expect(out).toMatch(/no model takes it.*^Never taken +Off$.*^TESTED/ms);
});

test('an edit is shown once, although a second action wraps the edited one', async () => {
  const project = lamps(
    ['Lamps.tla', 'Next == ', 'Dim(l) == Off(l) /\\ level[l] < 3\nNext == '],
    ['Lamps.tla', '\\/ Off(l)', '\\/ Off(l) \\/ Dim(l)'],
    [
      'binding.js',
      'handlers: {',
      'handlers: { Dim: (level, { l }) => level[l] < 3 && Off(level, l),',
    ],
    ['binding.js', 'create:', "source: { Dim: 'lamps.js#Off', '*': 'lamps.js' }, create:"],
  )
    .commit()
    .edit(
      ['Lamps.tla', 'level[l] > 0', 'level[l] > 1'],
      ['lamps.js', 'level[l] = 0', 'if (level[l] > 1) level[l] = 0'],
    );
  const { out } = await review(project);
  expect(out.match(/function Off/g)).toHaveLength(1);
  expect(out).toMatch(/^Also changed: (Dim|Off)$.*^CHANGED/ms);
});

test.each<[string, string, string]>([
  ['re-export', "export { one as stride } from './steps.js';", 'one as'],
  ['import', "import { one as step } from './steps.js';\nexport const stride = step;", 'one as'],
  ['module of a re-export', "export { one as stride } from './steps.js';", 'steps'],
])('an edited %s is shown, and the constants that it names are not', async (_, code, part) => {
  const project = new Dial({
    'stride.js': code,
    'steps.js': 'export const one = 1;\nexport const two = 2;',
    'leaps.js': 'export const two = 1;\nexport { three as one };\nconst three = 3;',
  }).commit();
  const edit = part === 'steps' ? 'leaps' : 'two as';
  const { out } = await review(project.edit(['stride.js', part, edit]));
  expect(out).toMatch(new RegExp(`stride.js:1 \\(changed\\)\\n +- .*${part}.*\\n +\\+ .*${edit}`));
  expect(out).not.toMatch(/\((removed|added)\)/);
  expect(out).toMatch(/^REFUTED/m);
});
