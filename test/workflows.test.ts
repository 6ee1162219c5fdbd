/** The workflows of GitHub Actions, as far as they can be tested without it: what they call exists, and nothing is left out. */
import { readdirSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { issuesOf } from '../conformance/support/package.ts';
import { shareOf } from '../conformance/support/shards.ts';
import { sumOf } from '../conformance/support/text/format.ts';
import { modelsNamed } from '../conformance/workflows/crosscheck/models-node.ts';
import { modelsOf } from '../scripts/models/manifest.ts';
import { allChecks, protocolOf } from '../scripts/nightly/checks.ts';
import { jobsOf, selected } from '../scripts/nightly/jobs.ts';
import { optionsOf } from '../scripts/nightly/options.ts';
import { Folder } from './conformance/cli/support.ts';

interface Step {
  readonly uses?: string;
  readonly run?: string;
  readonly if?: string;
  readonly 'timeout-minutes'?: number;
  readonly env?: Readonly<Record<string, string>>;
  readonly with?: Readonly<Record<string, unknown>>;
}

interface Job {
  readonly 'runs-on': string;
  readonly 'timeout-minutes'?: number;
  readonly permissions?: Readonly<Record<string, string>>;
  readonly strategy?: {
    readonly matrix: {
      readonly node?: readonly string[];
      readonly shard?: readonly number[];
      readonly include?: string;
    };
  };
  readonly steps: readonly Step[];
}

interface Workflow {
  readonly on: Readonly<Record<string, unknown>>;
  readonly permissions?: Readonly<Record<string, string>>;
  readonly concurrency?: { readonly group: string };
  readonly jobs: Readonly<Record<string, Job>>;
}

const root = fileURLToPath(new URL('..', import.meta.url));
const read = (path: string): string => readFileSync(`${root}/${path}`, 'utf8');
const names = readdirSync(`${root}/.github/workflows`);
const workflows: readonly (readonly [name: string, workflow: Workflow])[] = [
  ...names.map((name) => [name, parse(read(`.github/workflows/${name}`))] as const),
  // What users copy is held to the same.
  ...['docs/ci.md', 'docs/review.md'].map((name) => [name, parse(/```yaml\n(.*?)```/s.exec(read(name))?.[1] ?? '')] as const),
];
/** What others use of this repository, under its own name and under the one that documents give it. */
const OWN = /^(\.\/|OWNER\/REPO@v[\d.]+)$/;
const jobs = workflows.flatMap(([name, { jobs }]) => Object.entries(jobs).map(([id, job]) => [`${name}: ${id}`, job] as const));

/** What a job may do besides reading, by the step that needs it. */
const RIGHTS: readonly (readonly [step: RegExp, permissions: Readonly<Record<string, string>>])[] = [
  [/^github\/codeql-action\/upload-sarif@/, { contents: 'read', 'security-events': 'write' }],
  [/^actions\/deploy-pages@/, { pages: 'write', 'id-token': 'write' }],
  [/^gh release create /, { contents: 'write' }],
  [/^npm publish /, { 'id-token': 'write' }],
  [OWN, { contents: 'read', 'pull-requests': 'write' }],
];

function commands(job: Job): readonly string[] {
  return job.steps.flatMap(({ run = '' }) => run.split('\n').filter((line) => line.trim() !== ''));
}

describe.each(workflows)('%s', (_, workflow) => {
  it('may read only, and ends', () => {
    expect(workflow.permissions).toEqual({ contents: 'read' });
    for (const job of Object.values(workflow.jobs)) expect(job['timeout-minutes']).toBeGreaterThan(0);
  });
});

describe.each(jobs)('%s', (_, job) => {
  it('uses pinned actions, and has no right but what one of its steps needs', () => {
    const used = job.steps.flatMap(({ uses }) => uses ?? []);
    for (const action of used.filter((one) => !OWN.test(one)))
      expect(action).toMatch(/^(actions\/[\w-]+|github\/codeql-action\/[\w-]+)@v\d+$/);
    const rights = RIGHTS.filter(([step]) => job.steps.some(({ uses, run }) => step.test(uses ?? run ?? ''))).map(([, right]) => right);
    expect(rights.length).toBeLessThanOrEqual(1);
    expect(job.permissions).toEqual(rights[0]);
  });

  it('uploads what a failing run has written', () => {
    // A site or a package that was not built whole goes nowhere.
    const reports = job.steps.filter(({ uses, with: options }) => /upload-(?!pages-)/.test(uses ?? '') && options?.name !== 'package');
    for (const step of reports) expect(step.if).toContain('!cancelled()');
  });

  it('uploads reports that it writes', () => {
    const written = commands(job).flatMap((line) =>
      [...line.matchAll(/--reporter "\w+=\$RUNNER_TEMP\/([\w.]+)"/g)].map(([, file]) => file ?? ''),
    );
    const uploaded = job.steps
      .flatMap(({ with: options }) => [options?.path, options?.sarif_file])
      .filter((path) => typeof path === 'string');
    const own = /^\$\{\{ runner\.temp \}\}\//;
    for (const path of uploaded.filter((p) => own.test(p))) {
      const pattern = new RegExp(`^${path.replace(own, '').replaceAll('.', '\\.').replaceAll('*', '.*')}$`);
      expect(
        written.some((file) => pattern.test(file)),
        path,
      ).toBe(true);
    }
  });
});

describe('what is called', () => {
  let folder: Folder;
  beforeAll(() => {
    folder = new Folder();
  });
  afterAll(() => folder.remove());

  const lines = jobs.flatMap(([, job]) => commands(job));
  const scripts: Readonly<Record<string, string>> = JSON.parse(read('package.json')).scripts;

  it('is a script of the package', () => {
    const called = lines.flatMap((line) => [...line.matchAll(/npm run (?:-s )?([\w:-]+)/g)].map(([, name]) => name ?? ''));
    expect(called.length).toBeGreaterThan(0);
    expect(called.filter((name) => scripts[name] === undefined)).toEqual([]);
    for (const file of lines.flatMap((line) => /^(?:sudo )?(\.ci\/.*)/.exec(line)?.[1] ?? [])) expect(read(file)).toMatch(/^#!/);
  });

  const calls = [...new Set(lines.flatMap((line) => /(?:npm run -s lockstep --|npx lockstep) (.*)$/.exec(line)?.[1] ?? []))];
  it.each(calls)('is a command with these options: lockstep %s', async (call) => {
    const words = call.split(/\s+/);
    const first = words.findIndex((word) => /^["$.-]|\.tla$/.test(word));
    const command = words.slice(0, first < 0 ? words.length : first);
    // Help is given for a command that exists; the arguments of one are not looked at then.
    const help = await folder.run([...command, '--help']);
    expect(help.code, help.err).toBe(0);
    expect(help.out).toContain(`Usage: lockstep ${command[0]}`);
    for (const option of words.filter((word) => word.startsWith('--'))) expect(help.out).toContain(` ${option}`);
  });
});

describe('the action of this repository', () => {
  const { runs, inputs }: { readonly runs: { readonly steps: readonly Step[] }; readonly inputs: Readonly<Record<string, unknown>> } =
    parse(read('action.yml'));

  it('calls the command with options that it has', async () => {
    const folder = new Folder();
    const { out } = await folder.run(['review', '--help']);
    folder.remove();
    const options = runs.steps.flatMap(({ run }) => run?.match(/--\w+/g) ?? []);
    expect(options.length).toBeGreaterThan(0);
    for (const option of options) expect(out).toContain(` ${option}`);
  });

  it('gives what a user writes to no shell, and uses a pinned action', () => {
    for (const { run = '', uses = 'actions/none@v1' } of runs.steps) {
      expect(run).not.toContain('${{');
      expect(uses).toMatch(/^actions\/[\w-]+@v\d+$/);
    }
    const used = [...read('action.yml').matchAll(/inputs\.([\w-]+)/g)].map(([, name = '']) => name);
    expect([...new Set(used)].sort()).toEqual(Object.keys(inputs).sort());
  });
});

/** For models without a recorded time. TLC generated 5,400 states a second in pull-raft/catchup, on one shared core. */
const TLC_STATES_PER_SECOND = 4000;

function tlcMinutes(models: readonly { readonly name: string }[]): number {
  const entries = models.flatMap((model) =>
    modelsOf(protocolOf(model)).filter(({ name }) => model.name === `${protocolOf(model)}/${name}`),
  );
  expect(entries.length).toBeGreaterThan(0);
  return sumOf(entries, ({ tlcSeconds, generated = 0 }) => tlcSeconds ?? generated / TLC_STATES_PER_SECOND) / 60;
}

describe('the engines', () => {
  it('have enough shards that TLC needs at most a third of the time limit in each', () => {
    const job = workflows.find(([name]) => name === 'ci.yml')?.[1].jobs.engines ?? expect.fail('There is no job');
    const shards = job.strategy?.matrix.shard ?? expect.fail('The job has no shards');
    expect(commands(job)).toContain('npm run -s lockstep -- crosscheck --shard "$SHARD"');
    expect(shards).toEqual(shards.map((_, i) => i + 1));
    const models = modelsNamed(root, [], {});
    for (const index of shards)
      expect(3 * tlcMinutes(shareOf(models, { index, count: shards.length }))).toBeLessThan(job['timeout-minutes'] ?? 0);
  });

  it('are kept by the hash of the file that pins them', () => {
    const keys = jobs.flatMap(([, job]) =>
      job.steps.flatMap(({ uses, with: options }) => (uses?.startsWith('actions/cache@') ? [String(options?.key)] : [])),
    );
    expect(keys.length).toBeGreaterThan(0);
    for (const key of keys) {
      const [, file = ''] = /hashFiles\('([^']+)'\)/.exec(key) ?? [];
      expect(Object.keys(JSON.parse(read(file)))).toContain('tlc');
    }
  });
});

describe('the nights', () => {
  const nightly = workflows.find(([name]) => name === 'nightly.yml')?.[1];

  it('come by themselves, and when they are asked for', () => {
    expect(Object.keys(nightly?.on ?? {}).sort()).toEqual(['schedule', 'workflow_dispatch']);
  });

  it('run each job that `npm run nightly` lists', () => {
    const { list, run } = nightly?.jobs ?? {};
    expect(list?.steps.at(-1)?.run).toContain('npm run -s nightly -- --list --json');
    expect(run?.strategy).toEqual({
      'fail-fast': false,
      matrix: { include: expect.stringContaining('fromJSON(needs.list.outputs.jobs)') },
    });
    expect(run?.steps.map((step) => step.run)).toContain('npm run -s nightly -- --part "$PART" --protocol "$PROTOCOL" --shard "$SHARD"');
  });

  const checks = allChecks(optionsOf([]));
  const shares = jobsOf(checks).map(({ part, protocol, shard }) =>
    selected(checks, optionsOf(['--part', part, '--protocol', protocol, '--shard', shard])),
  );

  it("run every check in exactly one job, within GitHub's limit of 256 jobs", () => {
    expect([shares.flat().length, new Set(shares.flat()).size]).toEqual([checks.length, checks.length]);
    expect(shares.filter((share) => share.length === 0)).toEqual([]);
    expect(shares.length).toBeLessThanOrEqual(256);
  });

  it('give TLC no more work in a job than fits the time limit', () => {
    const limit = nightly?.jobs.run?.steps.find(({ run }) => run?.includes('nightly'))?.['timeout-minutes'] ?? 0;
    for (const share of shares.filter(([first]) => first?.part === 'tlc')) expect(tlcMinutes(share)).toBeLessThan(limit);
  });

  it('upload the folder in which failures are kept', () => {
    const path = nightly?.jobs.run?.steps.at(-1)?.with?.path;
    expect(resolve(String(path))).toBe(optionsOf([]).out);
  });
});

describe('a release', () => {
  const release = workflows.find(([name]) => name === 'release.yml')?.[1];

  it('gives only what was packed, to jobs that run nothing else', () => {
    for (const [id, job] of Object.entries(release?.jobs ?? {}).filter(([, { permissions }]) => permissions !== undefined)) {
      expect(
        job.steps.flatMap(({ run }) => run ?? []),
        id,
      ).toHaveLength(1);
      expect(
        job.steps.some(({ uses, with: options }) => uses?.startsWith('actions/download-artifact@') && options?.name === 'package'),
      ).toBe(true);
    }
  });

  it('says where the repository is, in the form that the package reads', () => {
    const [, url = ''] = /"repository\.url=([^"]+)"/.exec(read('.github/workflows/release.yml')) ?? [];
    const address = url.replace('$GITHUB_SERVER_URL', 'https://github.com').replace('$GITHUB_REPOSITORY', 'someone/lockstep');
    expect(issuesOf({ type: 'git', url: address })).toBe('https://github.com/someone/lockstep/issues');
    expect(issuesOf(undefined)).toBeUndefined();
  });
});

describe('every push', () => {
  it('is alone in its group', () => {
    for (const name of names) expect(workflows.find(([n]) => n === name)?.[1].concurrency?.group, name).toBeTruthy();
  });

  it('is tried on every Node that is supported, the oldest first', () => {
    const node = workflows.find(([name]) => name === 'ci.yml')?.[1].jobs.ci?.strategy?.matrix.node;
    const engines: string = JSON.parse(read('package.json')).engines.node;
    expect(node).toEqual([engines.replace('>=', ''), '22', '24']);
  });
});
