import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import manifest from './package.json' with { type: 'json' };

/**
 * These put a module in the place of another one, or import this package by its name, so vitest has to load their modules. All others are loaded
 * by Node.js itself: in what vitest makes of a module each use of an import is a call of a getter, and the engine takes twice as long.
 */
const REPLACING: readonly string[] = [
  ...['bindings-page', 'crosscheck', 'replay-project'].map((name) => `test/conformance/cli/${name}.test.ts`),
  ...['init', 'init-from'].map((name) => `test/conformance/init/${name}.test.ts`),
  ...['programs', 'stored'].map((name) => `test/compat/${name}.test.ts`),
  // This file uses V8's debugger, and is much slower in a worker that it shares with other files.
  'test/conformance/traces/recorded.test.ts',
];

/** Projects of users import the parts of this package by its name, as package.json has them; in tests these are the sources. */
const parts = Object.entries(manifest.exports).flatMap(([path, target]) =>
  typeof target === 'string' ? [] : [[`${manifest.name}${path.slice(1)}`, sourceOf(target.default)] as const],
);

function sourceOf(built: string): string {
  return fileURLToPath(new URL(built.replace('./dist/', './').replace(/\.js$/, '.ts'), import.meta.url));
}

export default defineConfig({
  resolve: {
    alias: parts.map(([name, replacement]) => ({ find: new RegExp(`^${name}$`), replacement })),
  },
  test: {
    // For what does not end: a busy machine may need a minute for what takes ten seconds.
    testTimeout: 240_000,
    hookTimeout: 240_000,
    // The default leaves one processor to a browser that there is not.
    maxWorkers: availableParallelism(),
    // Printed commands are then the same wherever the tests run. test/conformance/cli/terminal.test.ts tests the other forms.
    env: { LOCKSTEP_COMMAND: 'lockstep' },
    unstubEnvs: true,
    unstubGlobals: true,
    setupFiles: ['test/seed.ts', 'test/environment.ts'],
    projects: [
      {
        extends: true,
        test: {
          name: 'together',
          include: ['test/**/*.test.ts'],
          exclude: [...REPLACING],
          // The engine is loaded once for each worker, not once for each of some 200 files.
          isolate: false,
          execArgv: ['--import', new URL('./test/register.mjs', import.meta.url).href],
          // Vitest can only measure the coverage of TypeScript that it has compiled itself.
          experimental: { viteModuleRunner: process.argv.includes('--coverage'), nodeLoader: false },
        },
      },
      { extends: true, test: { name: 'alone', include: [...REPLACING] } },
    ],
    coverage: { include: ['{src,conformance}/**/*.{ts,tsx}'], reportsDirectory: 'coverage' },
  },
});
