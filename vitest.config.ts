import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config';
import manifest from './package.json' with { type: 'json' };
import { PRE_MERGE_TESTS } from './scripts/ci/pre-merge-tests.ts';

/**
 * These tests need vitest's loader, because they mock modules or load a project that imports this
 * package by name. Node.js loads all other tests, because vitest turns each use of an import into a
 * getter call, which halves the engine's speed.
 */
const REPLACING: readonly string[] = [
  ...['bindings-page', 'crosscheck', 'replay-project'].map(
    (name) => `test/conformance/cli/${name}`,
  ),
  ...['init', 'init-from'].map((name) => `test/conformance/workflows/init/${name}`),
  // These files use V8's debugger, and are much slower in a worker that they share with others.
  'test/conformance/cli/model-modules',
  'test/conformance/traces/recorded',
];

/** Maps the package's entry points to the sources, for test projects that import it by name. */
const parts = Object.entries(manifest.exports).flatMap(([path, target]) =>
  typeof target === 'string'
    ? []
    : [[`${manifest.name}${path.slice(1)}`, sourceOf(target.default)] as const],
);

function sourceOf(built: string): string {
  return fileURLToPath(
    new URL(built.replace('./dist/', './').replace(/\.js$/, '.ts'), import.meta.url),
  );
}

const replacing = (suffix: string): readonly string[] =>
  REPLACING.map((path) => `${path}${suffix}`);

/**
 * The projects for a set of test files. docs/development.md describes the two tiers.
 * @param isolated the files of the set that need vitest's loader
 */
function projects(
  name: string,
  include: readonly string[],
  isolated: readonly string[],
  exclude: readonly string[] = [],
): readonly TestProjectInlineConfiguration[] {
  return [
    {
      extends: true,
      test: {
        name,
        include: [...include],
        exclude: [...exclude, ...isolated],
        // The engine is loaded once for each worker, not once for each file.
        isolate: false,
        execArgv: ['--import', new URL('./test/register.mjs', import.meta.url).href],
        // Vitest can only measure the coverage of TypeScript that it has compiled itself.
        experimental: { viteModuleRunner: process.argv.includes('--coverage'), nodeLoader: false },
      },
    },
    {
      extends: true,
      test: { name: `${name}-isolated`, include: [...isolated], exclude: [...exclude] },
    },
  ];
}

export default defineConfig({
  resolve: {
    alias: parts.map(([name, replacement]) => ({ find: new RegExp(`^${name}$`), replacement })),
  },
  test: {
    // These limits only end a hang. Tests set none of their own.
    testTimeout: 600_000,
    hookTimeout: 600_000,
    expect: { poll: { timeout: 240_000, interval: 20 } },
    // The default would leave one processor unused. The projects inherit this value, and it would
    // then override the command line.
    ...(process.argv.some((word) => /^--max-?workers\b/i.test(word))
      ? {}
      : { maxWorkers: availableParallelism() }),
    env: {
      // Printed commands are then the same wherever the tests run.
      // test/conformance/cli/terminal.slow.test.ts tests the other forms.
      LOCKSTEP_COMMAND: 'lockstep',
      LOCKSTEP_BUILT: '1',
      // Extra certificates can double the start-up time of Node.js, and the tests start hundreds of
      // processes that need none.
      NODE_EXTRA_CA_CERTS: '',
    },
    globalSetup: 'test/build.mjs',
    unstubEnvs: true,
    unstubGlobals: true,
    setupFiles: ['test/seed.ts', 'test/environment.ts'],
    projects: [
      ...projects('fast', ['test/**/*.test.ts'], replacing('.test.ts'), [
        '**/*.slow.test.ts',
        ...PRE_MERGE_TESTS,
      ]),
      ...projects(
        'slow-pre-merge',
        PRE_MERGE_TESTS,
        PRE_MERGE_TESTS.filter((path) =>
          REPLACING.includes(path.replace(/(\.slow)?\.test\.ts$/, '')),
        ),
      ),
      ...projects('slow', ['test/**/*.slow.test.ts'], replacing('.slow.test.ts'), PRE_MERGE_TESTS),
    ],
    coverage: { include: ['{src,conformance}/**/*.{ts,tsx}'], reportsDirectory: 'coverage' },
  },
});
