/** An edit that no model runs is a gap, and an edit that cannot matter is none. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Dial, type Edit, printedAcceptance } from './support.ts';

const KNOB = `export class Knob {
  x = 0;
  turns = 0;
  turn(size: number): void {
    if (size > 1000) throw new RangeError('too large');
    this.x = (this.x + 1) % size;
  }
  describe(): string {
    return 'a knob';
  }
}
`;

const BINDING = `import { liveBinding } from 'lockstep-consensus/live';
import { Knob } from './knob.ts';
export const dial = liveBinding({
  spec: 'Dial.tla',
  create: ({ Size }) => ({ knob: new Knob(), Size }),
  handlers: { Turn: ({ knob, Size }) => knob.turn(Size) },
  read: ({ knob }) => ({ x: knob.x }),
  key: ({ knob }) => String(knob.x),
});`;

function knob(...edits: readonly Edit[]): Dial {
  const others = { 'README.md': 'A knob', 'knob.test.ts': 'check(1);', 'main.ts': 'serve(1);' };
  return new Dial({ ...others, 'knob.ts': KNOB, 'binding.js': BINDING }).commit().edit(...edits);
}

const review = (project: Dial, ...more: readonly string[]) =>
  project.run(['review', 'HEAD', '--workers', '1', '--mutant-seconds', '0', ...more]);

const STEP = 'this.x = (this.x + 1) % size;';
const DESCRIPTION: Edit = ['knob.ts', 'a knob', 'a dial'];

test.each<[string, Edit, string]>([
  ['a method that no model calls', DESCRIPTION, 'no model runs line 9'],
  [
    'a default that no model needs',
    ['knob.ts', '% size', '% (size ?? 1)'],
    'no model runs `?? 1` in line 6',
  ],
  [
    'a statement behind a guard on its line',
    ['knob.ts', "new RangeError('too large')", 'size'],
    'no model runs `throw size;` in line 5',
  ],
  [
    'a bug at every 5,000th call',
    ['knob.ts', STEP, `if (++this.turns % 5000 === 0) return;\n${STEP}`],
    'no model makes a condition in line 6 true',
  ],
  [
    'the same bug inside an expression',
    ['knob.ts', '+ 1', '+ (++this.turns % 5000 ? 1 : 0)'],
    'no model makes a condition in line 6 false',
  ],
  [
    'the same bug without a branch',
    ['knob.ts', '+ 1', '+ Number(++this.turns % 5000 > 0)'],
    'no model makes a condition in line 6 false',
  ],
  [
    'a limit that no model meets',
    ['knob.ts', '1000', '100'],
    'no model makes a condition in line 5 true',
  ],
  [
    'a removed guard that no model needs',
    ['knob.ts', "if (size > 1000) throw new RangeError('too large');", ''],
    'no model makes a condition in the old line 5 true',
  ],
])('%s is unreached', async (_, edit, reason) => {
  const { code, out } = await review(knob(edit));
  expect(out).toMatch(/^UNREACHED/m);
  expect(out.replace(/\s+/g, ' ')).toContain(`the edit of knob.ts, because ${reason}`);
  expect(code).toBe(21);
});

test.each<[string, readonly Edit[]]>([
  [
    'a README, a test and a file that no binding imports',
    [
      ['README.md', 'knob', 'dial'],
      ['knob.test.ts', '1', '2'],
      ['main.ts', '1', '2'],
    ],
  ],
  [
    'comments and types in code that no model runs, beside a refactoring',
    [
      ['knob.ts', "(): string {\n    return 'a knob';", "() {\n // Its name.\n return 'a knob';"],
      ['knob.ts', 'this.x + 1', '1 + this.x'],
    ],
  ],
])('an edit of %s is no gap', async (_, edits) => {
  expect(await review(knob(...edits))).toMatchObject({
    code: 0,
    out: expect.stringMatching(/^UNCHANGED/m),
  });
});

test('an edit of one line names no more lines, even if the line has moved', async () => {
  const { out } = await review(knob(DESCRIPTION, ['knob.ts', 'export', '// A knob.\nexport']));
  expect(out.replace(/\s+/g, ' ')).toContain('no model runs line 10');
  expect(out).not.toMatch(/more\s+line/);
});

function knobWithConstants(edit: Edit): Dial {
  const imports = `import { LIMIT, STRIDE } from './limits.ts';
import settings from './settings.json' with { type: 'json' };
const NAME = 'a knob';
`;
  const code = KNOB.replace('1000', 'LIMIT')
    .replace('+ 1', '+ STRIDE + settings.laps * size')
    .replace("'a knob'", 'NAME + settings.unit');
  return new Dial({
    'binding.js': BINDING,
    'knob.ts': imports + code,
    'limits.ts': 'export const LIMIT = 1000;\nexport const STRIDE = 1;',
    'settings.json': '{ "laps": 0, "unit": "mm" }',
  })
    .commit()
    .edit(edit);
}

test.each<[string, Edit, string]>([
  ['NAME', DESCRIPTION, 'runs line 12 of knob.ts'],
  ['LIMIT', ['limits.ts', '1000', '100'], 'makes a condition in line 8 of knob.ts true'],
  ['settings.unit', ['settings.json', 'mm', 'cm'], 'runs line 12 of knob.ts'],
])('an edit of the constant %s is unreached if its reader is', async (name, edit, reason) => {
  const { code, out } = await review(knobWithConstants(edit));
  expect(out.replace(/\s+/g, ' ')).toContain(`the edit of ${name}, because no model ${reason}`);
  expect(out).toContain('--accept unreached=knob.ts');
  expect(code).toBe(21);
});

test.each<Edit>([
  ['limits.ts', 'STRIDE = 1', 'STRIDE = 2 - 1'],
  ['settings.json', '0', '2'],
])('a harmless edit of a constant in %s is no gap if its readers run', async (...edit) => {
  expect(await review(knobWithConstants(edit))).toMatchObject({
    code: 0,
    out: expect.stringMatching(/^UNCHANGED/m),
  });
});

test('a renamed file is no gap', async () => {
  const project = knob(['binding.js', './knob.ts', './dial.ts']);
  rmSync(join(project.path, 'knob.ts'));
  project.write({ 'dial.ts': KNOB });
  expect((await review(project)).out).toMatch(/^UNCHANGED/m);
});

test('an accepted edit passes as tested, and the name of its file accepts nothing', async () => {
  const project = knob(DESCRIPTION);
  expect((await review(project, '--accept', 'unreached=knob.ts')).code).toBe(21);
  const option = printedAcceptance((await review(project)).out);

  const { code, out } = await review(project, ...option, '--json');
  expect(JSON.parse(out)).toMatchObject({
    verdict: 'tested',
    unreached: [{ file: 'knob.ts', line: 9, isRemoved: false }, { isRemoved: true }],
  });
  expect(code).toBe(0);
});

test('an accepted edit may move to another line, but does not cover a later edit', async () => {
  const project = knob(DESCRIPTION);
  const option = printedAcceptance((await review(project)).out);
  project.write({ 'knob.ts': `// A knob.\n${project.read('knob.ts')}` });
  expect((await review(project, ...option)).code).toBe(0);

  const [file, before, after] = DESCRIPTION;
  project.commit().edit([file, after, before]);
  expect((await review(project, ...option)).code).toBe(21);
});

test('a changed check does not hide an unreached edit', async () => {
  const { code, out } = await review(knob(DESCRIPTION, ['Dial.cfg', 'Safe Nested', 'Safe']));
  expect(out).toMatch(/^Changed +the checks.*^UNREACHED/ms);
  expect(code).toBe(21);
});

test('mutants are made from the code without probes, and do not decide the verdict', async () => {
  const project = knob(['knob.ts', 'this.x + 1', '1 + this.x']);
  const { code, out } = await project.run(['review', 'HEAD', '--workers', '1', '--json']);
  const { mutants } = JSON.parse(out);
  expect(mutants).not.toEqual([]);
  expect(JSON.stringify(mutants)).not.toContain('globalThis');
  expect(code).toBe(0);
});
