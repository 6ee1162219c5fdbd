/**
 * Runs the workflows of `lockstep init --ci`, with real checkouts and installations. GitHub's own
 * actions and its API are mocked.
 */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { afterAll, beforeAll, describe, expect, it, type TestContext } from 'vitest';
import { parse } from 'yaml';
import { pageCommands } from '../../../scripts/site/commands.ts';
import { Folder } from '../../conformance/cli/support.ts';
import { realToolchain } from '../../conformance/engines/real.ts';
import { expectAcceptedByGitHub } from '../../conformance/runner/report/sarif-limits.ts';
import { GitHub } from './github.ts';
import { runAction, runnerEnv, type Step } from './runner.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const WORKFLOW = '.github/workflows/lockstep.yml';
const ACTIONLINT = ['run', 'github.com/rhysd/actionlint/cmd/actionlint@v1.7.12'];

const scratch = new Folder();
afterAll(() => scratch.remove());

const sh = (cwd: string, program: string, ...args: string[]): string =>
  execFileSync(program, args, { cwd, env: runnerEnv(), encoding: 'utf8', stdio: 'pipe' });
const git = (cwd: string, ...args: string[]): string =>
  sh(cwd, 'git', '-c', 'user.name=Test', '-c', 'user.email=test@example.org', ...args);

/** A runner downloads an action's repository, which is neither installed nor built. */
const download = join(scratch.path, 'action');
beforeAll(() => {
  const files = git(root, 'ls-files', '-z', '--cached', '--others', '--exclude-standard').split(
    '\0',
  );
  for (const file of files)
    if (file !== '' && existsSync(join(root, file))) cpSync(join(root, file), join(download, file));
});

/** The project depends on a folder outside its repository, which the runner does not have. */
async function npmProject(folder: Folder): Promise<void> {
  await folder.run(['init', '--example', 'counter']);
  const clone = new Folder(mkdtempSync(join(scratch.path, 'clone-')));
  clone.write({ 'package.json': '{ "name": "lockstep-consensus", "version": "0.0.1" }' });
  folder.write({ 'package.json': '{ "type": "module" }', '.gitignore': 'node_modules\n*.tgz\n' });
  sh(folder.path, 'npm', 'install', '--save-dev', clone.path);
  clone.remove();
}

async function goProject(folder: Folder): Promise<void> {
  const sections = readFileSync(join(root, 'docs/other-languages.md'), 'utf8').split(/^#+ /m);
  for (const section of sections.filter((text) => /^(1\.|Go\n)/.test(text)))
    folder.write(pageCommands(section).files);
  folder.write({ 'go.mod': 'module example.com/lock\n\ngo 1.22\n' });
  await folder.run(['init', '--language', 'go']);
  edit(folder, ['lock.go', 'l.holder != ""', 'l.holder == client']);
  edit(folder, ['Lock.tla', '====', 'Known == holder \\in Client \\cup {None}\n====']);
  edit(folder, ['Lock.cfg', 'NEXT Next', 'NEXT Next\nINVARIANT Known']);
}

type Edit = readonly [file: string, from: string, to: string];

function edit(folder: Folder, [file, from, to]: Edit): void {
  expect(folder.read(file)).toContain(from);
  folder.write({ [file]: folder.read(file).replace(from, to) });
}

const PROJECTS = [
  {
    name: 'an npm project',
    make: npmProject,
    wrongCode: ['src/counter.ts', '> limit', '>= limit'],
    wrongSpec: ['spec/Counter.tla', 'count + k <= Limit', 'count <= Limit'],
  },
  {
    name: 'a Go project',
    make: goProject,
    wrongCode: ['lock.go', 'l.holder == client', 'l.holder != ""'],
    wrongSpec: ['Lock.tla', "holder' = None", 'holder\' = "lost"'],
  },
] as const;

interface Pull {
  readonly change: Edit;
  /** The names of the jobs to run. */
  readonly jobs: RegExp;
  readonly isFork?: true;
  readonly isShallow?: true;
  readonly base?: string;
  /** Runs the action from Lockstep's repository, as the workflows of earlier releases do. */
  readonly isDownloaded?: true;
}

describe.for(PROJECTS)('the workflow of $name', ({ name, make, wrongCode, wrongSpec }) => {
  const origin = new Folder(mkdtempSync(join(scratch.path, 'origin-')));
  const caches = new Map<string, string>();
  let github: GitHub;
  let ready: Promise<void> | undefined;
  beforeAll(async () => {
    github = await new GitHub().start();
    return () => github.stop();
  });

  function setUp(ctx: TestContext): Promise<void> {
    if (name.includes('Go')) realToolchain(ctx, 'go');
    ready ??= (async () => {
      await make(origin);
      origin.write({ 'NOTES.md': 'Notes\n' });
      git(origin.path, 'init', '--initial-branch=main');
      const { code, out } = await origin.run(['init', '--ci']);
      expect([code, out.match(/Warning(?!.*a runner cannot reach).*/g)]).toEqual([0, null]);
      git(origin.path, 'add', 'NOTES.md', wrongCode[0]);
      git(origin.path, 'commit', '--message=Code');
      git(origin.path, 'branch', 'without-lockstep');
      git(origin.path, 'add', '.');
      git(origin.path, 'commit', '--message=Start');
    })();
    return ready;
  }

  /** Opens a pull request, and returns the result of the action in each job. */
  // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: a scenario reads best in one piece
  async function pullRequest(
    ctx: TestContext,
    { change, jobs, isFork, isShallow, base = 'main', isDownloaded }: Pull,
  ): Promise<Record<string, Step>> {
    await setUp(ctx);
    git(origin.path, 'checkout', '-B', 'topic', 'main');
    edit(origin, change);
    git(origin.path, 'commit', '--all', '--message=Change');
    git(origin.path, 'checkout', '-B', 'merge', 'main');
    git(origin.path, 'merge', '--no-ff', '--message=Merge', 'topic');
    const results: Record<string, Step> = {};
    const workflow = parse(origin.read(WORKFLOW));
    for (const id of Object.keys(workflow.jobs)) {
      const job = workflow.jobs[id];
      for (const [index, matrix] of (job.strategy?.matrix.include ?? [{}]).entries()) {
        const temp = mkdtempSync(join(scratch.path, 'job-'));
        const workspace = join(temp, 'workspace');
        const sha = git(origin.path, 'rev-parse', 'HEAD').trim();
        const steps: Record<string, Step> = {};
        const context = {
          matrix,
          steps,
          runner: { temp },
          strategy: { 'job-index': index },
          github: { sha },
        };
        const filled = (value: unknown): string =>
          String(value).replace(/\$\{\{ (.*?) \}\}/g, (_, path: string) =>
            String(
              path.split('.').reduce((at, key) => Reflect.get(at, key), context) ??
                expect.fail(`${path} is undefined`),
            ),
          );
        const title = filled(job.name ?? id);
        if (!jobs.test(title)) continue;
        for (const step of job.steps) {
          const inputs = Object.fromEntries(
            Object.entries(step.with ?? {}).map(([key, value]) => [key, filled(value)]),
          );
          const uses: string = step.uses ?? '';
          if (step.run !== undefined)
            sh(join(workspace, step['working-directory'] ?? '.'), 'bash', '-ec', step.run);
          else if (uses.startsWith('actions/checkout@')) {
            const depth = inputs['fetch-depth'] === '0' && !isShallow ? [] : ['--depth=1'];
            git(
              temp,
              'clone',
              ...depth,
              '--branch=merge',
              pathToFileURL(origin.path).href,
              workspace,
            );
          } else if (uses.startsWith('actions/cache@')) {
            const [, saved] =
              [...caches].findLast(([key]) => key.startsWith(inputs['restore-keys'] ?? '')) ?? [];
            if (saved !== undefined && existsSync(saved))
              cpSync(saved, inputs.path ?? '', { recursive: true });
            caches.set(inputs.key ?? '', inputs.path ?? '');
          } else if (uses.startsWith('actions/upload-artifact@'))
            expect(readdirSync(inputs.path ?? '')).toContain('index.html');
          else if (uses.includes('/upload-sarif@'))
            expect(job.permissions).toMatchObject({ actions: 'read', 'security-events': 'write' });
          else if (!uses.startsWith('actions/setup-')) {
            const token =
              job.permissions['pull-requests'] === 'write' && !isFork ? 'write' : 'read';
            const action = isDownloaded ? download : join(workspace, uses);
            const result = await runAction(action, inputs, {
              github,
              workspace,
              temp,
              token,
              env: { GITHUB_BASE_REF: base },
            });
            expectAcceptedByGitHub(
              readFileSync(result.outputs.sarif ?? expect.fail(result.log), 'utf8'),
            );
            steps[step.id] = result;
            results[title] = result;
          }
        }
        new Folder(workspace).remove();
      }
    }
    return results;
  }

  const comments = () => github.comments.map(({ body }) => body);
  const notes: Edit = ['NOTES.md', 'Notes', 'More notes'];

  it('actionlint accepts the workflow', async (ctx) => {
    realToolchain(ctx, 'go');
    await setUp(ctx);
    expect(sh(origin.path, 'go', ...ACTIONLINT, WORKFLOW)).toBe('');
  });

  it('the pull request that adds the binding and the workflow passes its review', async (ctx) => {
    expect(
      await pullRequest(ctx, { change: notes, jobs: /^review/, base: 'without-lockstep' }),
    ).toMatchObject({ review: { code: 0 } });
    expect(comments()).toEqual([expect.stringContaining('### NEW')]);
  });

  it('a harmless pull request passes every job, and gets a comment', async (ctx) => {
    const passed = { code: 0, summary: expect.stringMatching(/^### .*: (OK|IDENTICAL|TESTED)$/m) };
    expect(await pullRequest(ctx, { change: notes, jobs: /./ })).toMatchObject({
      check: passed,
      conform: passed,
      review: { code: 0 },
    });
    expect(comments()).toEqual([expect.stringContaining('UNCHANGED')]);
  });

  it('a bug in the code fails the comparison and replaces the comment, while the check comes from the cache', async (ctx) => {
    expect(await pullRequest(ctx, { change: wrongCode, jobs: /./ })).toMatchObject({
      check: { code: 0, summary: expect.stringContaining('(cached)') },
      conform: { code: 20, log: expect.stringContaining(`file=${wrongCode[0]}`) },
      review: { code: 20 },
    });
    expect(comments()).toEqual([expect.stringContaining('REFUTED')]);
    expect(comments()[0]).toContain(wrongCode[2]);
    expect(comments()[0]).toContain('Code and specification take different steps');
    expect(comments()[0]).not.toMatch(/no step does|No change was found/);
  });

  it("a fork's violation fails the check, and its review is only in the summary", async (ctx) => {
    const before = comments();
    expect(
      await pullRequest(ctx, { change: wrongSpec, jobs: /^(check|review)/, isFork: true }),
    ).toMatchObject({
      check: { code: 20, summary: expect.stringMatching(/check: UNEXPECTED[\s\S]*violated/) },
      review: {
        code: 20,
        summary: expect.stringContaining('REFUTED'),
        log: expect.stringMatching(/^::warning .*403.*fork/m),
      },
    });
    expect(comments()).toEqual(before);
  });

  it('a review of a shallow checkout fails with advice, which replaces the earlier verdict', async (ctx) => {
    const advice = expect.stringContaining('fetch-depth: 0');
    expect(
      await pullRequest(ctx, {
        change: notes,
        jobs: /^review/,
        isShallow: true,
        isDownloaded: true,
      }),
    ).toMatchObject({
      review: { code: 1, summary: advice },
    });
    expect(comments()).toEqual([advice]);
  });
});

it("actionlint accepts this repository's workflows", (ctx) => {
  realToolchain(ctx, 'go');
  mkdirSync(join(download, '.git'), { recursive: true });
  expect(sh(download, 'go', ...ACTIONLINT)).toBe('');
});
