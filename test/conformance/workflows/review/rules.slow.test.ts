/** With --verbose, a review shows each rule of the specification beside its code. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { spec } from '../../cli/support.ts';
import { Dial, type Edit, type Files, reviewArgs } from './support.ts';

const RULES = String.raw`Init == x = 0
Room == x < 3
Up ==
    (*********************)
    (* A box (* here *). *)
    (*********************)
    /\ Room \* A remark.
    /\ LET next == x + 1 IN x' = next
Down ==
    /\ \/ x = 1
       \/ x = 2
    /\ x > 1
    /\ x' = x - 1
Next == Up \/ Down`;

const CODE = `function hasRoom(s) {
  return s.x < 3;
}
export function raise(s) {
  if (hasRoom(s)) s.x += 1;
}
export function Down(s) {
  if (s.x === 2) s.x -= 1;
}
`;

const BINDING = `import { liveBinding } from 'lockstep-consensus/live';
import { Down, raise } from './lift.js';
export const lift = liveBinding({
  spec: 'Lift.tla',
  source: { Up: 'lift.js#raise' },
  create: () => ({ x: 0 }),
  handlers: { Up: (s) => raise(s), Down: (s) => Down(s) },
  read: ({ x }) => ({ x }),
});`;

const lift = (files: Files = {}): Dial =>
  new Dial({
    ...spec('Lift', RULES, 'INIT Init\nNEXT Next\n'),
    'lift.js': CODE,
    'binding.js': BINDING,
    ...files,
  }).commit();

const reviewed = async (...edits: readonly Edit[]): Promise<string> =>
  (
    await lift()
      .edit(...edits)
      .run(reviewArgs('HEAD', '--verbose'))
  ).out;

test('a removed guard is shown beside the unchanged code, without comments', async () => {
  const out = await reviewed(['Lift.tla', '/\\ Room', '/\\ x < 4']);
  expect(out).toContain(String.raw`
  Up: only one side changed
    specification: Lift.tla:6 (changed)
        Up ==
      -     /\ Room
      +     /\ x < 4
            /\ LET next == x + 1 IN x' = next
    code: lift.js:4 (unchanged)
        export function raise(s) {
          if (hasRoom(s)) s.x += 1;
        }
`);
  expect(out).not.toContain('Changed definitions');
});

test('the changed helpers of both sides follow the action that uses them', async () => {
  const out = await reviewed(
    ['Lift.tla', 'x < 3', 'x < 4'],
    ['lift.js', 'x < 3', 'x < 4'],
    ['lift.js', 's.x === 2', '2 === s.x'],
  );
  const [action, others] = out.split('Changed definitions');
  expect(action).toMatch(
    /Up ==.*function raise.*hasRoom, used by Up.*\+ {3}return s.x < 4;.*Room, used by Up.*\+ Room == x < 4/s,
  );
  expect(action).not.toContain('Down ==');
  expect(others).toMatch(/Down: only one side changed.*Down ==.*\+ {3}if \(2 === s.x\)/s);
});

test('an action does not count as one-sided if its other side changed in a helper', async () => {
  const out = await reviewed(['Lift.tla', '/\\ Room', '/\\ x < 4'], ['lift.js', 'x < 3', 'x < 4']);
  expect(out).toMatch(/\n {2}Up\n.*hasRoom, used by Up\n/s);
});

test('a changed comment box is no change, but an indentation that nests a conjunct differently is one', async () => {
  const out = await reviewed(
    ['Lift.tla', 'A box', 'A lid'],
    ['Lift.tla', '/\\ x > 1', '         /\\ x > 1'],
  );
  expect(out).toMatch(/^Down is possible.*\(changed\).*- {5}\/\\ x > 1\n +\+ {14}\/\\ x > 1/s);
  expect(out).not.toContain('Up ==');
});

test('markup in the code stays text in every format, and invalid bytes stay out of the JSON', async () => {
  const project = lift();
  const code = CODE.replace(
    's.x === 2) s.x -= 1;',
    's.x > 0) s.x -= 1; /* é\n~~~\n```\n</details><script>alert(1)</script> */',
  );
  writeFileSync(join(project.path, 'lift.js'), code, 'latin1');
  const { out } = await project.run([
    ...reviewArgs(),
    'HEAD',
    '--json',
    '--markdown',
    'out.md',
    '--report',
    'report',
  ]);
  const [{ specification, code: side }] = JSON.parse(out).changes[0].counterparts;
  expect(specification.lines).toContain('  Down ==');
  expect(side.lines).toContain('+   if (s.x > 0) s.x -= 1; /* \ufffd');
  expect(project.read('out.md')).toMatch(
    /\n~~~~diff\n.*\n\+ ~~~\n\+ ```\n\+ <\/details>.*\n~~~~\n/s,
  );
  expect(project.read('report/index.html')).toContain('<ins>+ &lt;/details&gt;&lt;script&gt;');
});

test("a huge change keeps the comment within GitHub's limit, with its verdict and its warnings", async () => {
  const names = Array.from({ length: 14 }, (_, i) => `filler${i}`);
  const fillers = names
    .map((name) => `function ${name}() {\n${`  String('${'x'.repeat(300)}');\n`.repeat(60)}}\n`)
    .join('');
  const project = lift().edit([
    'lift.js',
    'function hasRoom(s) {',
    `${fillers}function hasRoom(s) {\n  void [${names}];`,
  ]);
  await project.run(reviewArgs('HEAD', '--max-states', '2', '--markdown', 'out.md'));
  expect(project.read('out.md').length).toBeLessThan(65_536);
  expect(project.read('out.md')).toMatch(
    /^<!-- lockstep review -->\n\n### INCOMPLETE.*Partly explored.*This comment is cut off/s,
  );
});

test('a long function is cut to the lines around its change', async () => {
  const project = lift({
    'lift.js': CODE.replace('  if (s.x === 2)', `${'  void 0;\n'.repeat(60)}  if (s.x === 2)`),
  });
  project.edit(['lift.js', '=== 2', '> 0']);
  const { out } = await project.run(reviewArgs('HEAD', '--verbose'));
  expect(out).toMatch(/function Down\(s\) \{\n +\.\.\.\n( +void 0;\n){3} +- /);
});

test('a binding of the Raft kit is not compared, and the verdict names the command that runs it', async () => {
  const project = new Dial({
    'binding.js': `import { raftBinding } from 'lockstep-consensus/raft-kit';\nexport const raft = raftBinding({ command: ['unused'] });`,
  }).commit();
  project.write({ 'README.md': 'A Raft' });
  expect((await project.run(reviewArgs('HEAD'))).code).toBe(0);

  project.write({ 'raft.go': 'package main' });
  for (const more of [[], ['--model', 'safety']]) {
    const { code, out } = await project.run(reviewArgs('HEAD', ...more));
    expect(code).toBe(21);
    expect(out).toMatch(
      /`review` does not run the Raft kit, but `lockstep conform` does.*--accept uncompared=my-raft/s,
    );
  }
});
