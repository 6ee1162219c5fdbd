/**
 * `lockstep init`: each example passes unmodified, fails with the bug that its README suggests, and
 * is never partly written.
 */
import { readFileSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { AnyBinding } from '../../../../conformance/runner/compare/binding.ts';
import {
  EXAMPLES,
  npmSettings,
  originFor,
  packageName,
} from '../../../../conformance/workflows/init/project.ts';
import {
  type ExpectOptions,
  expectLockstep,
} from '../../../../conformance/workflows/vitest/index.ts';
import { Folder } from '../../cli/support.ts';

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
});
afterEach(() => folder.remove());

/** The bug that each README suggests, and the expected failure. */
const BROKEN = {
  counter: {
    file: 'src/counter.ts',
    right: 's.count + k > limit',
    wrong: 's.count + k >= limit',
    says: /The specification takes Add\(\d\) here, the code does not/,
  },
  'two-phase-commit': {
    file: 'src/two-phase-commit.ts',
    right: "decision.\n      if (s.vote !== 'working')",
    wrong: "decision.\n      if (s.vote !== 'working' && s.vote !== 'prepared')",
    says: /The code takes VoteNo\(p1\) here, the specification does not/,
  },
  'bounded-queue': {
    file: 'src/ring.ts',
    right: '(this.first + this.size) % this.cells.length',
    wrong: '(this.first + this.size - 1) % this.cells.length',
    says: /Put\(p\d\)/,
  },
} as const;

const examples = ['counter', 'two-phase-commit', 'bounded-queue'] as const;

/** Compares as the project's own test does. */
async function compare(project: string, options: ExpectOptions): ReturnType<typeof expectLockstep> {
  const root = join(folder.path, project);
  const exported: Readonly<Record<string, AnyBinding>> = await import(join(root, 'binding.ts'));
  const [binding] = Object.values(exported);
  if (binding === undefined) throw new Error('the project exports no binding');
  return expectLockstep(binding, { root, ...options });
}

test('every example project that init offers is covered by a test', () => {
  expect(Object.keys(EXAMPLES).sort()).toEqual(
    [...examples, 'basic-raft', 'pool', 'replay', 'replicated-list'].sort(),
  );
});

describe.each(examples)('%s', (example) => {
  test('an example project that `lockstep init` has just created passes its conformance check', async () => {
    expect(await folder.run(['init', 'project', '--example', example])).toMatchObject({
      code: 0,
      err: '',
    });
    const test = folder.list().find((path) => path.endsWith('.test.ts'));
    expect(folder.read(test ?? '')).toContain("{ coverage: 'guards' }");
    const { states, claim } = await compare('project', { coverage: 'guards' });
    expect(states).toBeGreaterThan(10);
    expect(claim).toContain('Checked every state within these bounds');
  });

  test('in an example project, the normal models pass and the deliberately buggy models violate a property', async () => {
    await folder.run(['init', 'project', '--example', example]);
    const configs = folder.list().filter((path) => path.endsWith('.cfg'));
    expect(configs).not.toEqual([]);
    for (const config of configs) {
      // The Bug module defines the replacement operators.
      const mistakes = / <- /.test(folder.read(config)) ? 'Bug' : '';
      const spec = config.replace(/(_\w+)?\.cfg$/, `${mistakes}.tla`);
      const { code, out } = await folder.run(['check', spec, '--config', config]);
      expect([config, code], out).toEqual([
        config,
        config.endsWith('_bug.cfg') ? (config.includes('blocked') ? 13 : 12) : 0,
      ]);
    }
  });

  test("planting the bug suggested in an example project's README makes the project's conformance check fail", async () => {
    await folder.run(['init', 'project', '--example', example]);
    const { file, right, wrong, says } = BROKEN[example];
    const code = folder.read(`project/${file}`);
    expect(code.split(right)).toHaveLength(2);
    folder.write({ [`project/${file}`]: code.replace(right, wrong) });
    await expect(compare('project', {})).rejects.toThrow(says);
  });
});

test("a project created by `lockstep init` gets Lockstep's own versions of its tools, and types of Node that vitest 5 accepts", async () => {
  await folder.run(['init', 'My Project!']);
  const written = JSON.parse(folder.read('My Project!/package.json'));
  const root = dirname(fileURLToPath(new URL('../../../../package.json', import.meta.url)));
  const own = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const { 'lockstep-consensus': origin, '@types/node': types, ...others } = written.devDependencies;
  expect(types).toMatch(/^22\./);
  expect(written.name).toBe('my-project');
  expect(join(realpathSync(folder.path), 'My Project!', origin.replace('file:', ''))).toBe(root);
  expect(own.devDependencies).toMatchObject(others);
});

test.each([
  ['^0.1.0', '0.1.0'],
  ['latest', '0.1.0'],
  ['file:../lockstep-consensus-0.1.0.tgz', 'file:../../lockstep-consensus-0.1.0.tgz'],
  ['./lockstep-consensus-0.1.0.tgz', 'file:../lockstep-consensus-0.1.0.tgz'],
  ['github:someone/lockstep', 'github:someone/lockstep'],
  [
    'https://example.org/lockstep-consensus-0.1.0.tgz',
    'https://example.org/lockstep-consensus-0.1.0.tgz',
  ],
  [undefined, 'file:../node_modules/lockstep-consensus'],
])(
  'a new project depends on Lockstep from the same source that the user installed it from (for example, %s gives %s)',
  (wanted, origin) => {
    folder.write({
      'user/package.json': JSON.stringify({ devDependencies: { 'lockstep-consensus': wanted } }),
    });
    const user = join(realpathSync(folder.path), 'user');
    const own = { name: 'lockstep-consensus', version: '0.1.0' };
    expect(
      originFor(join(user, 'node_modules/lockstep-consensus'), own, join(user, 'project')),
    ).toBe(origin);
  },
);

test.for([
  ['github:owner/repo#v0.2.0', ['allow-git=root']],
  ['owner/repo', ['allow-git=root']],
  ['git+ssh://git@example.org/repo.git', ['allow-git=root']],
  ['https://example.org/repo.git#main', ['allow-git=root']],
  ['https://example.org/lockstep-consensus-0.2.0.tgz', ['allow-remote=root']],
  ['file:../lockstep', []],
  ['0.2.0', []],
] as const)(
  "a new project's npm settings permit git or URL dependencies only if Lockstep itself is such a dependency (%s gives %j)",
  ([origin, settings]) => {
    expect(npmSettings(origin)).toEqual(settings);
  },
);

test('folder names are converted to valid npm package names', () => {
  expect(['/a/Queue', '/a/.hidden', '/', '/a/Größe 2', '/a/_x_'].map(packageName)).toEqual([
    'queue',
    'hidden',
    'example',
    'gr-e-2',
    'x_',
  ]);
});

describe('a failed init', () => {
  test('init writes nothing if any of its files already exists', async () => {
    folder.write({ 'p/src/two-phase-commit.ts': 'mine', 'p/package.json': '{}' });
    const { code, err } = await folder.run(['init', 'p']);
    expect(code).toBe(1);
    expect(err).toBe(
      'error: package.json, src/two-phase-commit.ts are already in p. Nothing was written; name a new folder: lockstep init DIR\n',
    );
    expect(folder.list()).toEqual(['p', 'p/package.json', 'p/src', 'p/src/two-phase-commit.ts']);
    expect(folder.read('p/src/two-phase-commit.ts')).toBe('mine');
  });

  test('init removes its partial output if a file blocks one of its folders', async () => {
    folder.write({ 'p/test': 'a file', 'p/mine.txt': 'mine' });
    const { code, err } = await folder.run(['init', 'p']);
    expect(code).toBe(1);
    expect(err).toMatch(/^error: The project cannot be written to p: .*Nothing was written\n$/);
    expect(folder.list()).toEqual(['p', 'p/mine.txt', 'p/test']);
  });

  test('init rejects --language typescript without --raft, because TypeScript has no adapter library', async () => {
    expect(await folder.run(['init', '--language', 'typescript'])).toMatchObject({
      code: 1,
      err: expect.stringContaining('add --raft'),
    });
    expect(folder.list()).toEqual([]);
  });

  test('init rejects an unknown example and lists the available examples', async () => {
    const { code, err } = await folder.run(['init', 'p', '--example', 'raft']);
    expect(code).toBe(1);
    expect(err).toContain('two-phase-commit, counter, basic-raft');
    expect(folder.list()).toEqual([]);
  });
});
