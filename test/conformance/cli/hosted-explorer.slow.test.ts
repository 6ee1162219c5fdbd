/**
 * One setting decides whether reports contain links to a hosted explorer. Without it they contain
 * commands, and never a local URL.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import { packageRoot } from '../../../conformance/runner/project/folder.ts';
import { hostedExplorer } from '../../../conformance/runner/project/settings.ts';
import { LOCKSTEP } from '../../processes.ts';
import { Folder, spec } from './support.ts';

const folder = new Folder();
const project = new Folder(join(folder.path, 'project'));
const HOSTED = 'https://example.org/explorer/';

function set(explorer: unknown): void {
  project.write({
    'package.json': JSON.stringify({
      ...JSON.parse(project.read('package.json')),
      lockstep: { explorer },
    }),
  });
}

beforeAll(async () => {
  await folder.run(['init', 'project', '--example', 'counter']);
  mkdirSync(join(folder.path, 'node_modules'));
  symlinkSync(packageRoot(), join(folder.path, 'node_modules/lockstep-consensus'));
  const identity = ['-c', 'user.name=Somebody', '-c', 'user.email=somebody@example.org'];
  for (const args of [['init'], ['add', '--all'], ['commit', '--message', 'Begin']])
    execFileSync('git', [...identity, ...args], { cwd: project.path, stdio: 'ignore' });
  project.write({
    'src/counter.ts': project.read('src/counter.ts').replace('> limit', '>= limit'),
    ...spec(
      'M',
      "Init == x = 0\nNext == x' = x + 1\nSmall == x < 2",
      'INIT Init\nNEXT Next\nINVARIANT Small\n',
    ),
  });
});
afterEach(() => vi.unstubAllEnvs());
afterAll(() => folder.remove());

/** Runs a command that finds a failure. @returns each document that it writes, by name */
async function documentsOf(argv: readonly string[]): Promise<Readonly<Record<string, string>>> {
  const markdown = argv[0] === 'review' ? ['--markdown', 'review.md'] : [];
  const { out } = await project.run([
    ...argv,
    '--json',
    '--report',
    'report',
    '--reporter',
    'junit=out.xml',
    ...markdown,
  ]);
  const files = ['report/index.html', 'report/summary.md', 'out.xml', ...markdown.slice(1)];
  return { json: out, ...Object.fromEntries(files.map((file) => [file, project.read(file)])) };
}

it.for([['check', 'M.tla'], ['conform'], ['review', 'HEAD', '--workers', '1', '--exit-code']])(
  'the reports of `lockstep %s` link to the explorer web page only if the project has configured its URL',
  async (argv) => {
    set('');
    for (const [name, text] of Object.entries(await documentsOf(argv))) {
      expect(text, name).toContain('lockstep explore ');
      expect(text, name).not.toMatch(/127\.0\.0\.1|localhost/);
    }
    set(HOSTED.slice(0, -1));
    for (const [name, text] of Object.entries(await documentsOf(argv))) {
      expect(text, name).toContain(`${HOSTED}#spec/`);
      expect(text, name).not.toContain('lockstep explore ');
    }
    expect(project.read('report/index.html')).toContain(`<a href="${HOSTED}#spec/`);
  },
);

it('the report of lockstep mutate links to the state explorer URL that the project configures', async () => {
  set(HOSTED);
  // Mutants run in child processes, which inherit the current folder, so the command needs its own
  // process.
  const out = execFileSync(
    process.execPath,
    [...LOCKSTEP, 'mutate', 'paxos', '--only', 'X5', '--model', 'small', '--json'],
    {
      cwd: project.path,
      encoding: 'utf8',
    },
  );
  expect(JSON.parse(out).mutants).toMatchObject([
    { explorer: expect.stringContaining(`${HOSTED}#paxos/small/X5?path=`) },
  ]);
});

it("the environment variable LOCKSTEP_EXPLORER overrides the project's URL for the explorer web page", () => {
  set(HOSTED);
  const below = join(project.path, 'src');
  expect(hostedExplorer(below)).toBe(HOSTED);
  vi.stubEnv('LOCKSTEP_EXPLORER', 'https://example.com/');
  expect(hostedExplorer(below)).toBe('https://example.com/');
  vi.stubEnv('LOCKSTEP_EXPLORER', '');
  expect(hostedExplorer(below)).toBeUndefined();
});

it.for(['http://127.0.0.1:4747/', 'http://localhost/', 'example.org', `${HOSTED}#check`, 7])(
  'commands reject the local or malformed explorer URL %s',
  async (url) => {
    set(url);
    for (const argv of [
      ['check', 'M.tla'],
      ['conform'],
      ['review'],
      ['mutate', 'paxos'],
      ['explore'],
    ])
      expect(await project.run(argv), argv[0]).toMatchObject({
        code: 1,
        err: expect.stringContaining('that other people can open'),
      });
  },
);
