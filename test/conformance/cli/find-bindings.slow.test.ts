/** Plain `conform` and `review` run the bindings that `init --ci` finds. */
import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { git } from '../../../conformance/support/index-node.ts';
import { Project } from '../../docs/project.ts';
import { Folder, spec } from './support.ts';

let project: Project;
beforeEach(() => {
  project = new Project();
  project.install();
  add('a/dial.mjs');
});
afterEach(() => project.remove());

/** Any size but 3 is a bug. */
function add(file: string, size = 3): void {
  new Folder(join(project.path, file, '..')).write(
    spec('Dial', "Init == x = 0\nTurn == x' = (x + 1) % 3\nNext == Turn"),
  );
  project.write({
    [file]: `import { liveBinding } from 'lockstep-consensus/live';
export const dial = liveBinding({ spec: 'Dial.tla', create: () => ({ x: 0 }), handlers: { Turn(s) { s.x = (s.x + 1) % ${size}; } }, read: (s) => s });`,
  });
}

function lockstep(...args: readonly string[]) {
  return spawnSync(
    process.execPath,
    ['node_modules/lockstep-consensus/bin/lockstep.mjs', ...args],
    {
      cwd: project.path,
      encoding: 'utf8',
    },
  );
}

test('conform finds the only binding, and names what it leaves out', () => {
  add('b/dial.test.mjs', 4);
  project.write({
    'b/dial.test.mjs': `${project.read('b/dial.test.mjs')}\ntest('turns', () => {});`,
  });
  const { status, stdout, stderr } = lockstep('conform', '--json');
  expect(stderr).toMatch(/dial\.test\.mjs is left out.*\nFound \.\/a\/dial\.mjs/);
  expect([status, JSON.parse(stdout).verdict]).toEqual([0, 'identical']);
});

test('conform runs every file, and a later pass hides no failure', () => {
  add('b/dial.mjs', 4);
  add('c/dial.mjs');
  add('d/dial.mjs');
  rmSync(join(project.path, 'c/Dial.tla'));
  const { status, stdout } = lockstep('conform', '--reporter', 'junit=out.xml');
  expect(stdout.match(/(?<=dial\.mjs: exit code )\d+/g)).toEqual(['0', '20', '1', '0']);
  expect(status).toBe(20);
  expect(project.read('out.xml')).toMatch(/<failure.*<error/s);
  expect(lockstep('conform', '--json')).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('conform ./d/dial.mjs --json'),
  });
});

test('binding.mjs hides no other file, unless the command names one of its models', () => {
  add('b/dial.mjs', 4);
  add('binding.mjs');
  const { status, stdout } = lockstep('conform');
  expect(stdout.match(/\S+(?=: exit code)/g)).toEqual([
    './binding.mjs',
    './a/dial.mjs',
    './b/dial.mjs',
  ]);
  expect(status).toBe(20);
  expect(lockstep('conform', '--model', 'default').status).toBe(0);
});

test('conform does not search a folder that is no project', () => {
  rmSync(join(project.path, 'package.json'));
  expect(lockstep('conform').status).toBe(1);
});

test('conform finds the bindings that a helper makes, and runs each of them once', () => {
  project.write({
    'a/make.mjs': project
      .read('a/dial.mjs')
      .replace('const dial =', 'const dialOf = (size) =>')
      .replace('% 3', '% size'),
    'a/wrong.mjs': "import { dialOf } from './make.mjs';\nexport const dial = dialOf(4);",
    'a/index.mjs': "export * from './dial.mjs';",
    'a/script.mjs': "import './make.mjs';\nprocess.exit(3);",
    'ui/binding.mjs': 'export const view = document.body;',
  });
  const { status, stdout } = lockstep('conform');
  expect(stdout.match(/\S+: exit code \d+/g)).toEqual([
    './a/dial.mjs: exit code 0',
    './a/wrong.mjs: exit code 20',
  ]);
  expect(status).toBe(20);
});

test.each([
  ['an index file', './index.mjs', {}],
  ['a folder', '.', {}],
  [
    'an alias',
    '@dials',
    { 'tsconfig.json': '{"compilerOptions":{"paths":{"@dials":["./a/index.mjs"]}}}' },
  ],
])('conform finds a binding whose helper is imported through %s', (_, specifier, more) => {
  project.write({
    ...more,
    'a/index.mjs': project
      .read('a/dial.mjs')
      .replace('const dial =', 'const dialOf = (size) =>')
      .replace('% 3', '% size'),
    'a/wrong.mts': `import { dialOf } from '${specifier}';\nexport const dial = dialOf(4);`,
  });
  expect(lockstep('conform').stdout).toContain('./a/wrong.mts: exit code 20');
});

test.each([
  ['renames', "import { liveBinding as bind } from 'lockstep-consensus/live';"],
  ['gets from a re-export', "import { liveBinding as bind } from '../tools.mjs';"],
])('conform finds a file that %s liveBinding', (_, line) => {
  add('b/dial.mjs', 4);
  project.write({
    'tools.mjs': "export { liveBinding } from 'lockstep-consensus/live';",
    'b/dial.mjs': project.read('b/dial.mjs').replace('liveBinding(', 'bind(').replace(/.*/, line),
  });
  const { status, stdout } = lockstep('conform');
  expect(stdout.match(/\S+: exit code \d+/g)).toEqual([
    './a/dial.mjs: exit code 0',
    './b/dial.mjs: exit code 20',
  ]);
  expect(status).toBe(20);
});

test('a file without tests counts whatever its name is, and so does a binding in an object', () => {
  add('b/dial.spec.mjs', 4);
  expect(lockstep('conform').stdout).toContain('./b/dial.spec.mjs: exit code 20');

  const wrong = project.read('b/dial.spec.mjs').replace(/^.*\n.*?= (.*);$/, '{ wrong: $1 }');
  const named = wrong.replace('spec:', "protocol: 'wrong', spec:");
  project.write({ 'a/dial.mjs': `${project.read('a/dial.mjs')}\nexport const more = ${named};` });
  expect(lockstep('conform', './a/dial.mjs').status).toBe(20);
});

test('a binding that its file does not export is an error', () => {
  project.write({ 'a/other.mjs': project.read('a/dial.mjs').replace('export ', '') });
  const { status, stderr } = lockstep('conform');
  expect([status, stderr]).toEqual([1, expect.stringContaining('other.mjs exports no binding')]);
});

test('several files share a cache and a report', () => {
  add('b/dial.mjs');
  const run = () => lockstep('conform', '--cache', '.cache', '--report', 'report');
  expect(run().status).toBe(0);
  expect(run().stdout.match(/^Cached /gm)).toHaveLength(2);

  add('b/dial.mjs', 4);
  expect(run().status).toBe(20);
  expect(project.read('report/summary.md')).toContain('DIVERGENT');
});

test('conform runs a small model, and names a large one that it leaves out', () => {
  const listing = (size: string) =>
    project.write({
      'a/Dial_late.cfg': 'INIT Late NEXT Next',
      'a/Dial.tla': project.read('a/Dial.tla').replace(/^(Late.*\n)?====/m, 'Late == x = 1\n===='),
      'a/dial.mjs': project
        .read('a/dial.mjs')
        .replace(
          /(models: .*\], )?create/,
          `models: [{ name: 'usual', config: 'Dial.cfg', size: 'default' }, { name: 'late', config: 'Dial_late.cfg', size: '${size}' }], create`,
        ),
    });
  listing('small');
  expect(lockstep('conform').status).toBe(20);

  listing('large');
  const { status, stdout } = lockstep('conform');
  expect([status, stdout]).toEqual([0, expect.stringMatching(/^Not run +1 model: \S+late,/m)]);
});

test('review runs every file that git does not ignore', () => {
  add('b/dial.mjs');
  add('built/dial.mjs');
  project.write({ '.gitignore': 'node_modules\nbuilt\n' });
  for (const line of [
    'init -b main',
    'add .',
    '-c user.name=a -c user.email=a@example.com commit -m first',
  ])
    git(project.path, line.split(' '));
  add('b/dial.mjs', 2);
  const { status, stdout } = lockstep(
    'review',
    'HEAD',
    '--markdown',
    'out.md',
    '--mutant-seconds',
    '0',
  );
  expect(project.read('out.md')).toMatch(
    /^[^#]*### REFUTED .*\n## .*a.dial.*UNCHANGED.*\n## .*b.dial.*REFUTED/s,
  );
  expect(stdout).toMatch(
    / \.\/a\/dial\.mjs: exit code 0, UNCHANGED\n +\.\/b\/dial\.mjs: exit code 20, REFUTED\n\nREFUTED .*\n$/,
  );
  expect(status).toBe(20);
});

test('a specification selects its own binding, although another has the same file name', () => {
  add('b/dial.mjs', 4);
  expect(lockstep('conform', 'a/Dial.tla').status).toBe(0);
  expect(lockstep('conform', 'b/Dial.tla').status).toBe(20);
  expect(lockstep('replay', 'b/Dial.tla', '--runs', '1').status).toBe(20);
  expect(lockstep('mutate', '--files', 'a.mjs').stderr).toContain('./a/dial.mjs, ./b/dial.mjs');
  expect(lockstep('replay', '--runs', '1').stdout).toContain('./b/dial.mjs: exit code 20');
});

test('--quiet keeps the verdict and the exit code of a difference, and --runs samples', () => {
  expect(lockstep('conform', '--runs', '2', '--quiet').stdout).toMatch(/^TESTED /m);

  add('a/dial.mjs', 4);
  const { status, stdout } = lockstep('conform', '--quiet');
  expect([status, stdout]).toEqual([20, expect.stringMatching(/^DIVERGENT /m)]);
  expect(stdout).not.toContain('Repeat');
});

test('mutate --files names its limit in the verdict, and refuses a file without mutants', () => {
  expect(lockstep('mutate', '--files', 'a/dial.mjs', '--quiet').stdout).toContain(
    'code outside a/dial.mjs',
  );
  const { status, stderr } = lockstep('mutate', '--files', 'a/other.mjs');
  expect([status, stderr]).toEqual([1, expect.stringContaining('other.mjs has no mutants')]);
});

test('mutate --only finds the binding whose mutant it names', () => {
  const { id } = JSON.parse(lockstep('mutate', '--json').stdout).mutants[0];
  const { mutants } = JSON.parse(lockstep('mutate', '--only', id, '--json').stdout);
  expect(mutants).toMatchObject([{ id }]);
});

test("simulate does not pass off Lockstep's protocols as the project's", () => {
  add('binding.mjs', 4);
  const { status, stderr } = lockstep('simulate', '--runs', '1');
  expect([status, stderr]).toEqual([1, expect.stringContaining('simulate all')]);
});
