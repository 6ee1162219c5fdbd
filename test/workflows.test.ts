/**
 * Static checks of the GitHub Actions workflows: the commands that they call exist, and no check is
 * left out.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { issuesOf } from '../conformance/support/package.ts';
import { shareOf } from '../conformance/support/shards.ts';
import { sumOf } from '../conformance/support/text/format.ts';
import { modelsNamed } from '../conformance/workflows/crosscheck/models.ts';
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
  readonly needs?: string | readonly string[];
  readonly if?: string;
  readonly 'timeout-minutes'?: number;
  readonly permissions?: Readonly<Record<string, string>>;
  readonly env?: Readonly<Record<string, string>>;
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
const workflows: readonly (readonly [name: string, workflow: Workflow])[] = names.map((name) => [
  name,
  parse(read(`.github/workflows/${name}`)),
]);
/** Matches this repository's own action. */
const OWN = /^\.\/$/;
const jobs = workflows.flatMap(([name, { jobs }]) =>
  Object.entries(jobs).map(([id, job]) => [`${name}: ${id}`, job] as const),
);

/** The extra permissions that each kind of step needs. */
const RIGHTS: readonly (readonly [step: RegExp, permissions: Readonly<Record<string, string>>])[] =
  [
    [
      /^github\/codeql-action\/upload-sarif@/,
      { contents: 'read', actions: 'read', 'security-events': 'write' },
    ],
    [/^actions\/deploy-pages@/, { pages: 'write', 'id-token': 'write' }],
    [/^gh release create /, { contents: 'write' }],
    [/^npm publish /, { 'id-token': 'write' }],
    [OWN, { contents: 'read', 'pull-requests': 'write' }],
  ];

function commands(job: Job): readonly string[] {
  return job.steps.flatMap(({ run = '' }) => run.split('\n').filter((line) => line.trim() !== ''));
}

describe.each(workflows)('%s', (_, workflow) => {
  it('each GitHub workflow has read-only permissions by default, and a timeout on every job', () => {
    expect(workflow.permissions).toEqual({ contents: 'read' });
    for (const job of Object.values(workflow.jobs))
      expect(job['timeout-minutes']).toBeGreaterThan(0);
  });
});

describe.each(jobs)('%s', (_, job) => {
  it('each workflow job pins the versions of its actions, and has only the permissions that its steps need', () => {
    const used = job.steps.flatMap(({ uses }) => uses ?? []);
    for (const action of used.filter((one) => !OWN.test(one)))
      expect(action).toMatch(
        /^(actions\/[\w-]+|actions\/cache\/(restore|save)|github\/codeql-action\/[\w-]+)@v\d+$/,
      );
    const rights = RIGHTS.filter(([step]) =>
      job.steps.some(({ uses, run }) => step.test(uses ?? run ?? '')),
    ).map(([, right]) => right);
    expect(rights.length).toBeLessThanOrEqual(1);
    expect(job.permissions).toEqual(rights[0]);
  });

  it('a job that runs the linters of Go and Rust fixes their versions', () => {
    if (!commands(job).some((line) => line.startsWith('.ci/run'))) return;
    expect(commands(job).join()).toMatch(/rustup default \d/);
    expect(job.steps.flatMap((step) => step.with?.['go-version'] ?? [])).toEqual([
      expect.stringMatching(/^\d/),
    ]);
  });

  it('a workflow job uploads its reports even after a step fails', () => {
    // The site and the package are uploaded only after a successful build.
    const reports = job.steps.filter(
      ({ uses, with: options }) =>
        /upload-(?!pages-)/.test(uses ?? '') && options?.name !== 'package',
    );
    for (const step of reports) expect(step.if).toContain('!cancelled()');
  });

  it('every report that a workflow job uploads is written by one of its steps', () => {
    const written = commands(job).flatMap((line) =>
      [...line.matchAll(/--reporter "\w+=\$RUNNER_TEMP\/([\w.]+)"/g)].map(([, file]) => file ?? ''),
    );
    const uploaded = job.steps
      .flatMap(({ with: options }) => [options?.path, options?.sarif_file])
      .filter((path) => typeof path === 'string');
    const own = /^\$\{\{ runner\.temp \}\}\//;
    for (const path of uploaded.filter((p) => own.test(p))) {
      const pattern = new RegExp(
        `^${path.replace(own, '').replaceAll('.', '\\.').replaceAll('*', '.*')}$`,
      );
      expect(
        written.some((file) => pattern.test(file)),
        path,
      ).toBe(true);
    }
  });
});

describe('the commands in workflows', () => {
  let folder: Folder;
  beforeAll(() => {
    folder = new Folder();
  });
  afterAll(() => folder.remove());

  const lines = jobs.flatMap(([, job]) => commands(job));
  const scripts: Readonly<Record<string, string>> = JSON.parse(read('package.json')).scripts;

  it('every script that a workflow calls exists', () => {
    const called = lines.flatMap((line) =>
      [...line.matchAll(/npm run (?:-s )?([\w:-]+)/g)].map(([, name]) => name ?? ''),
    );
    expect(called.length).toBeGreaterThan(0);
    expect(called.filter((name) => scripts[name] === undefined)).toEqual([]);
    for (const file of lines.flatMap((line) => /^(?:sudo )?(\.ci\/\S*)/.exec(line)?.[1] ?? []))
      expect(read(file)).toMatch(/^#!/);
  });

  const calls = [
    ...new Set(
      lines.flatMap(
        (line) => /(?:npm run -s lockstep --|npx lockstep) (.*)$/.exec(line)?.[1] ?? [],
      ),
    ),
  ];
  it.each(calls)(
    'a lockstep command in a workflow uses only subcommands and options that exist: lockstep %s',
    async (call) => {
      const words = call.split(/\s+/);
      const first = words.findIndex((word) => /^["$.-]|\.tla$/.test(word));
      const command = words.slice(0, first < 0 ? words.length : first);
      // --help succeeds for any existing command, without checking its arguments.
      const help = await folder.run([...command, '--help']);
      expect(help.code, help.err).toBe(0);
      expect(help.out).toContain(`Usage: lockstep ${command[0]}`);
      for (const option of words.filter((word) => word.startsWith('--')))
        expect(help.out).toContain(` ${option}`);
    },
  );
});

/**
 * For modelsed time. TLC generated 5,400 states a second in pull-raft/catchup, on
 * one shared core.
 */
const TLC_STATES_PER_SECOND = 4000;

function tlcMinutes(models: readonly { readonly name: string }[]): number {
  const entries = models.flatMap((model) =>
    modelsOf(protocolOf(model)).filter(({ name }) => model.name === `${protocolOf(model)}/${name}`),
  );
  expect(entries.length).toBeGreaterThan(0);
  return (
    sumOf(
      entries,
      ({ tlcSeconds, generated = 0 }) => tlcSeconds ?? generated / TLC_STATES_PER_SECOND,
    ) / 60
  );
}

describe('the engines', () => {
  it("the nightly job that compares results with TLC is split so that each shard's estimated time is under a third of its timeout", () => {
    const job =
      workflows.find(([name]) => name === 'nightly.yml')?.[1].jobs.engines ??
      expect.fail('There is no job');
    const shards = job.strategy?.matrix.shard ?? expect.fail('The job has no shards');
    expect(commands(job)).toContain('npm run -s lockstep -- crosscheck --shard "$SHARD"');
    expect(shards).toEqual(shards.map((_, i) => i + 1));
    const models = modelsNamed(root, [], {});
    for (const index of shards)
      expect(3 * tlcMinutes(shareOf(models, { index, count: shards.length }))).toBeLessThan(
        job['timeout-minutes'] ?? 0,
      );
  });

  it('the cache key for TLC and Apalache is the hash of the file that pins their versions', () => {
    const keys = jobs.flatMap(([, job]) =>
      job.steps.flatMap(({ uses, with: options }) =>
        uses?.startsWith('actions/cache@') && String(options?.path).includes('LOCKSTEP_ENGINES')
          ? [String(options?.key)]
          : [],
      ),
    );
    expect(keys.length).toBeGreaterThan(0);
    for (const key of keys) {
      const [, file = ''] = /hashFiles\('([^']+)'\)/.exec(key) ?? [];
      expect(Object.keys(JSON.parse(read(file)))).toContain('tlc');
    }
  });
});

describe('the nightly workflow', () => {
  const nightly = workflows.find(([name]) => name === 'nightly.yml')?.[1];

  it('the nightly workflow runs on a schedule and on demand', () => {
    expect(Object.keys(nightly?.on ?? {}).sort()).toEqual(['schedule', 'workflow_dispatch']);
  });

  it('the nightly workflow makes the full run', () => {
    expect(nightly?.jobs.ci?.steps.at(-1)?.run).toBe('.ci/run --full');
  });

  it('the nightly workflow runs each job that `npm run nightly` lists', () => {
    const { list, run } = nightly?.jobs ?? {};
    expect(list?.steps.at(-1)?.run).toContain('npm run -s nightly -- --list --json');
    expect(run?.strategy).toEqual({
      'fail-fast': false,
      matrix: { include: expect.stringContaining('fromJSON(needs.list.outputs.jobs)') },
    });
    expect(run?.steps.map((step) => step.run)).toContain(
      'npm run -s nightly -- --part "$PART" --protocol "$PROTOCOL" --shard "$SHARD"',
    );
  });

  const checks = allChecks(optionsOf([]));
  const shares = jobsOf(checks).map(({ part, protocol, shard }) =>
    selected(checks, optionsOf(['--part', part, '--protocol', protocol, '--shard', shard])),
  );

  it("every nightly check runs in exactly one job, within GitHub's limit of 256 jobs", () => {
    expect([shares.flat().length, new Set(shares.flat()).size]).toEqual([
      checks.length,
      checks.length,
    ]);
    expect(shares.filter((share) => share.length === 0)).toEqual([]);
    expect(shares.length).toBeLessThanOrEqual(256);
  });

  it('the estimated TLC time of each nightly job is below its time limit', () => {
    const limit =
      nightly?.jobs.run?.steps.find(({ run }) => run?.includes('nightly'))?.['timeout-minutes'] ??
      0;
    for (const share of shares.filter(([first]) => first?.part === 'tlc'))
      expect(tlcMinutes(share)).toBeLessThan(limit);
  });

  it.each(['nightly.yml', 'release.yml'])(
    '%s installs the package from a folder and from git, which a push does not',
    (name) => {
      const own = jobs.flatMap(([id, job]) => (id.startsWith(name) ? commands(job) : []));
      expect(own).toContain('npm run -s package-check -- --all-sources');
    },
  );

  it('the nightly workflow uploads the folder with the traces of failed checks', () => {
    const path = nightly?.jobs.run?.steps.at(-1)?.with?.path;
    expect(resolve(String(path))).toBe(optionsOf([]).out);
  });
});

describe('a release', () => {
  const release = workflows.find(([name]) => name === 'release.yml')?.[1];

  it('no release job with extra permissions starts unless the full run has passed', () => {
    const { full, ...others } = release?.jobs ?? {};
    expect(full?.steps.at(-1)).toEqual({ run: '.ci/run --full' });
    const publishing = Object.values(others).filter(({ permissions }) => permissions !== undefined);
    expect(publishing).toHaveLength(2);
    for (const job of publishing) {
      expect(job.needs).toContain('full');
      // A status function in the condition would start the job after a failure too.
      expect(job.if ?? '').not.toMatch(/\b(always|failure|cancelled)\(/);
    }
  });

  it('each release job with extra permissions downloads the built package and runs only one shell step', () => {
    for (const [id, job] of Object.entries(release?.jobs ?? {}).filter(
      ([, { permissions }]) => permissions !== undefined,
    )) {
      expect(
        job.steps.flatMap(({ run }) => run ?? []),
        id,
      ).toHaveLength(1);
      expect(
        job.steps.some(
          ({ uses, with: options }) =>
            uses?.startsWith('actions/download-artifact@') && options?.name === 'package',
        ),
      ).toBe(true);
    }
  });

  it('the link for reporting bugs is derived correctly from the repository URL in a released package.json', () => {
    const [, url = ''] =
      /"repository\.url=([^"]+)"/.exec(read('.github/workflows/release.yml')) ?? [];
    const address = url
      .replace('$GITHUB_SERVER_URL', 'https://github.com')
      .replace('$GITHUB_REPOSITORY', 'someone/lockstep');
    expect(issuesOf({ type: 'git', url: address })).toBe(
      'https://github.com/someone/lockstep/issues',
    );
    expect(issuesOf(undefined)).toBeUndefined();
  });
});

describe('every push', () => {
  it('every workflow has a concurrency group', () => {
    for (const name of names)
      expect(workflows.find(([n]) => n === name)?.[1].concurrency?.group, name).toBeTruthy();
  });

  it('CI runs on the oldest supported Node version, and on Node 22, 24 and 26', () => {
    const { ci, fast } = workflows.find(([name]) => name === 'ci.yml')?.[1].jobs ?? {};
    const node = [
      ...(ci?.steps.flatMap((step) => step.with?.['node-version'] ?? []) ?? []),
      ...(fast?.strategy?.matrix.node ?? []),
    ].toSorted();
    const engines: string = JSON.parse(read('package.json')).engines.node;
    expect([...new Set(node)]).toEqual([engines.replace('>=', ''), '22', '24', '26']);
  });

  it('each job that needs the Node of .ci/node sets it up before its own Node', () => {
    const [, major] = /^major=(\d+)$/m.exec(read('.ci/node')) ?? [];
    const needing = jobs.filter(([, job]) => /\.ci\/run|package-check/.test(commands(job).join()));
    expect(needing).not.toEqual([]);
    for (const [id, { steps }] of needing) {
      const versions = steps.flatMap((step) => step.with?.['node-version'] ?? []);
      expect(versions, id).toEqual([major, expect.any(String)]);
    }
  });
});
