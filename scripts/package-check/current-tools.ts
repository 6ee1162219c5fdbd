/**
 * Uses the package with the newest vitest, fast-check and TypeScript. The repository's own versions
 * are older, because they must run on the oldest supported Node.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Ports } from '../../conformance/clusters/local/nodes.ts';
import { exampleFiles, pageCommands, statedOutput } from '../site/commands.ts';
import { compileEntryPoints } from './entry-points.ts';
import { assertEqual, type User } from './user.ts';

const TOOLS: readonly string[] = ['vitest', 'fast-check', 'typescript', '@types/node'];

/** The folder that the commands of docs/reference/api.md create. */
const PROJECT = 'api-demo';

/** Lockstep's bundled fast-check must accept an arbitrary of the user's version. */
const WIDE_BINDING = `import * as fc from 'fast-check';
import { anyBinding, asNumber, asNumbers } from 'lockstep-consensus/conformance';
import { Add, type Counter, empty, Remove } from './src/counter.ts';

type Action = { readonly type: 'Add'; readonly k: number } | { readonly type: 'Remove' };

export const counter = anyBinding<Counter, Action, 'count'>({
  protocol: 'counter',
  spec: 'spec/Counter.tla',
  models: [{ name: 'default', config: 'Counter.cfg', size: 'default' }],
  wide: {
    models: [{ name: 'large', config: 'Counter.cfg', constants: ['Limit = 10000'] }],
    states: () => fc.nat(10000).map((count) => ({ count })),
  },
  code: (constant) => ({
    init: () => [empty],
    actions: () => [
      ...asNumbers(constant('Amount')).map((k) => ({ type: 'Add', k }) as const),
      { type: 'Remove' },
    ],
    next: (s, a) => (a.type === 'Add' ? Add(asNumber(constant('Limit')), s, a.k) : Remove(s)),
  }),
  refinement: (t) => ({
    variables: { count: (s) => t.int(s.count) },
    actions: {
      Add: (a) => [{ name: 'Add', parameters: [t.int(a.k)] }],
      Remove: () => [{ name: 'Remove', parameters: [] }],
    },
  }),
  source: (name) => ({ file: 'src/counter.ts', name }),
});
`;

function inProject({ run }: User, command: string): string {
  return run('sh', '-c', `cd ${PROJECT} && ${command}`);
}

/**
 * Makes the project with the commands of the installed page, and runs its examples there,
 * except for the one that needs Apalache.
 */
async function followApiPage(user: User): Promise<void> {
  const docs = join(user.folder, 'node_modules/lockstep-consensus/docs');
  const page = pageCommands(readFileSync(join(docs, 'reference/api.md'), 'utf8'));
  for (const { line } of page.commands) {
    if (line.includes(PROJECT)) user.run('sh', '-c', line);
    else if (line.startsWith('cp ')) inProject(user, line);
  }
  const files = { ...page.files, ...exampleFiles(join(docs, 'examples/api')) };

  const [port] = await new Ports().any(1);
  const saved = Object.entries(files).filter(([, text]) => !text.includes('APALACHE_HOME'));
  for (const [name, text] of saved)
    writeFileSync(join(user.folder, PROJECT, name), text.replaceAll(':7001', `:${port}`));

  const examples = saved.filter(([name]) => name.endsWith('.ts'));
  if (examples.length === 0) throw new Error('docs/reference/api.md has no example');
  for (const [name, text] of examples) {
    const printed = inProject(user, `node --import tsx ${name}`);
    assertEqual(`docs/reference/api.md: ${name}`, printed.trimEnd(), statedOutput(text).join('\n'));
  }
}

function generateStates(user: User): void {
  writeFileSync(join(user.folder, PROJECT, 'wide.ts'), WIDE_BINDING);
  const verdict = inProject(user, 'npx lockstep conform wide.ts');
  assertEqual('lockstep conform generates states', /1,000\s+generated/.test(verdict), true);
}

/** @returns the versions that were used */
export async function useCurrentTools(user: User, tarball: string): Promise<string> {
  user.run('npm', 'install', tarball);
  await followApiPage(user);

  inProject(user, `npm install --save-dev ${TOOLS.map((name) => `${name}@latest`).join(' ')}`);
  generateStates(user);
  inProject(user, 'npm test');
  inProject(user, 'npm run types');
  const installed = join(user.folder, PROJECT, 'node_modules');
  compileEntryPoints(user, join(installed, 'typescript'));

  const versions = TOOLS.map((name) => {
    const { version }: { readonly version: string } = JSON.parse(
      readFileSync(join(installed, name, 'package.json'), 'utf8'),
    );
    return `${name} ${version}`;
  });
  return [`Node ${user.run('node', '--version').trim()}`, ...versions].join(', ');
}
