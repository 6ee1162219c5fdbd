/** What `lockstep init --ci` finds in a repository. test/scripts/action runs the workflows. */
import { execFileSync } from 'node:child_process';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { parse } from 'yaml';
import { wordsOf } from '../../../../scripts/action/command.mjs';
import { Folder, spec } from '../../cli/support.ts';

const PATH = '.github/workflows/lockstep.yml';
const COPY = '.github/lockstep/lockstep-consensus.tgz';
const LIVE =
  "import { liveBinding } from 'lockstep-consensus/live';\nexport const one = liveBinding({});";
const manifest = (origin: string) =>
  JSON.stringify({ devDependencies: { 'lockstep-consensus': origin } });
const model = (folder: string) =>
  Object.fromEntries(
    Object.entries(spec('M', "Init == x = 0\nNext == x' = x")).map(([name, text]) => [
      `${folder}/${name}`,
      text,
    ]),
  );

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
  execFileSync('git', ['init', '--quiet'], { cwd: folder.path });
});
afterEach(() => folder.remove());

async function init(files: Record<string, string>, ...more: string[]) {
  // Packing takes seconds, and an existing copy is kept.
  folder.write({ ...files, [COPY]: '' });
  const { code, out, err } = await folder.run(['init', '--ci', '--trial-seconds', '0', ...more]);
  expect([code, err]).toEqual([0, '']);
  const { check, review } = parse(folder.read(PATH)).jobs;
  const steps: string[] = check.steps.map((step: Record<string, string>) =>
    [step.uses ?? step.run?.trim(), step['working-directory']].join(' ').trim(),
  );
  return {
    out,
    steps,
    checks: check.strategy.matrix.include,
    review: review?.steps.at(-1).with,
  };
}

it('finds the models and bindings of every language, and names the bindings that it leaves out', async () => {
  const { out, steps, checks, review } = await init({
    ...model('spec/a'),
    ...model('spec/b'),
    ...model('ignored'),
    '.gitignore': 'ignored\n',
    'ignored/binding.ts': LIVE,
    'setup.cfg': '[metadata]\nname = a\n',
    'fixtures/package.json': '{ not JSON',
    'web/package.json': manifest('github:someone/lockstep'),
    'web/package-lock.json': '{}',
    'web/test/lock.binding.ts': `\ufeff${LIVE}`,
    'web/test/inline.test.ts': `import { test } from 'vitest';\n${LIVE}\ntest('it', () => {});`,
    'web/test/traces.ts': LIVE.replaceAll('liveBinding', 'traceBinding'),
    'web/native/binding.js': 'export default 1;',
    'raft/binding.json': '{ "kit": "raft", "command": ["go", "run", "./adapter"] }',
  });
  expect(checks).toEqual([
    { name: 'check', run: 'check', folder: '.', arguments: '.' },
    { name: 'conform', run: 'conform', folder: '.', arguments: '' },
  ]);
  expect(review).toEqual({ 'working-directory': '.' });
  expect(out).toContain('today in raft/binding.json and web/test/lock.binding.ts');
  expect(steps).toEqual(
    expect.arrayContaining([
      'actions/setup-go@v6',
      'npm ci web',
      './web/node_modules/lockstep-consensus',
    ]),
  );
  expect(out.match(/(?<=Warning: )\S+/g)).toEqual([
    'web/test/inline.test.ts',
    'web/test/traces.ts',
  ]);
});

it('with a folder, searches only that folder, and writes the workflow at the root of the repository', async () => {
  const { checks, review } = await init(
    { ...model('a/spec'), ...model('b'), 'b/binding.ts': LIVE },
    'a',
  );
  expect([checks, review]).toEqual([
    [{ name: 'check', run: 'check', folder: '.', arguments: 'a' }],
    undefined,
  ]);
});

it.each([
  ['package-lock.json', 'npm ci'],
  ['pnpm-lock.yaml', 'corepack enable && pnpm install --frozen-lockfile'],
  ['yarn.lock', 'corepack enable && yarn install --frozen-lockfile'],
  ['bun.lock', 'bun install --frozen-lockfile'],
  ['other', 'npm install --no-package-lock packages/a'],
])('installs a workspace that has the file %s', async (lock, command) => {
  const { steps } = await init({
    [lock]: '',
    'package.json': '{ "workspaces": ["packages/*"] }',
    'packages/a/package.json': manifest('github:a/b'),
    'packages/a/binding.ts': LIVE,
  });
  expect(steps).toContain(command);
});

it.each([
  ['file:../clone', true],
  ['../lockstep.tgz', true],
  ['link:/opt/lockstep', true],
  ['file:ignored.tgz', true],
  ['git+file:///opt/lockstep', true],
  ['^0.3.0', true],
  ['file:vendor/lockstep.tgz', false],
  ['./vendor/lockstep.tgz', false],
  ['https://example.org/lockstep.tgz', false],
])(
  'installs the packed copy if a runner cannot reach the dependency %s: %s',
  async (origin, isReplaced) => {
    const files = {
      'package.json': manifest(origin),
      '.gitignore': 'ignored.tgz',
      'ignored.tgz': '',
      'vendor/lockstep.tgz': '',
    };
    const { out, steps } = await init({ ...files, ...model('.') });
    expect([
      out.includes('which a runner cannot reach'),
      steps.join().includes(`=file:${COPY}`),
    ]).toEqual([isReplaced, isReplaced]);
  },
);

it('makes Yarn 2 and later write node_modules, where the action must be', async () => {
  const { steps } = await init({
    'package.json': manifest('github:a/b'),
    'yarn.lock': '__metadata:\n',
    'binding.ts': LIVE,
  });
  expect(steps.join()).toContain('YARN_NODE_LINKER=node-modules yarn install --immutable');
});

it.each([
  ['.nvmrc', 'v24.1.0\r\n', true],
  ['.nvmrc', 'lts/hydrogen', false],
  ['.node-version', '20.11.1', false],
  ['.tool-versions', 'golang 1.22\nnodejs 20.19.0\n', true],
  ['package.json', '{ "engines": { "node": "18.x || ^20.1" } }', true],
  ['package.json', '{ "engines": { "node": ">=16 <20" } }', false],
])('uses the Node of %s with %j, unless it is too old', async (file, text, isUsed) => {
  const { out } = await init({ [file]: text, 'test/binding.ts': LIVE });
  expect(folder.read(PATH)).toContain(isUsed ? `node-version-file: "${file}"` : 'node-version: 22');
  expect(out.includes('Lockstep needs 20.19')).toBe(!isUsed);
});

it('warns of a configuration without a module', async () => {
  expect((await init({ 'Lost.cfg': 'INIT Init' })).out).toContain('Lost.cfg will fail the check');
});

it.each(['my specs', "it's here", 'a: #b', '-x', '$& "c"', '%ACTION%', 'é'])(
  'the name %s stays one argument',
  async (name) => {
    const { checks } = await init(model(name), `./${name}`);
    expect(wordsOf(checks[0].arguments)).toEqual([name.replace(/^-/, './-')]);
  },
);

it('refuses a folder whose name GitHub would evaluate', async () => {
  const name = ['$', '{{ secrets.A }}'].join('');
  folder.write(model(name));
  const { code, err } = await folder.run(['init', '--ci', '--trial-seconds', '0', name]);
  expect([code, err]).toEqual([1, expect.stringContaining('cannot contain the name')]);
  expect(folder.list()).not.toContain(PATH);
});

it.each([
  [{ ...model('.'), [PATH]: 'mine' }, 'already exists'],
  [{ 'a.ts': '' }, 'There is nothing to check'],
  [{ ...model('.'), 'package.json': '{ "lockstep-consensus"' }, 'package.json cannot be read'],
])('writes nothing if it cannot write a right workflow (%#)', async (files, reason) => {
  folder.write(files);
  const before = folder.list();
  expect(await folder.run(['init', '--ci', '--trial-seconds', '0'])).toMatchObject({
    code: 1,
    err: expect.stringContaining(reason),
  });
  expect(folder.list()).toEqual(before);
});

it.each([
  ['has a job that runs', { test: 'vitest run' }, [['npm test', 'web']]],
  ['has no job for', {}, undefined],
])('the workflow %s replay tests, with the scripts %j', async (_, scripts, expected) => {
  await init({
    ...model('web/spec'),
    'web/package.json': JSON.stringify({ ...JSON.parse(manifest('github:a/b')), scripts }),
    'web/binding.ts': LIVE,
    'web/test/replay.test.ts':
      "import { replayTests } from 'lockstep-consensus/vitest';\nreplayTests(one, 'traces');",
  });
  const { tests, review } = parse(folder.read(PATH)).jobs;
  const commandOf = (step: Record<string, string>) => [step.run?.trim(), step['working-directory']];
  expect(tests?.steps.slice(-1).map(commandOf)).toEqual(expected);
  expect(review).toBeDefined();
});
