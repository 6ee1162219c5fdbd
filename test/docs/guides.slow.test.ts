/**
 * Follows the guides in the project that `init --example pool` writes. Each quoted
 * file must be part of that project's file, and each quoted output part of the real one.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { argumentsOf, blocksOf, EXAMPLE, pageCommands } from '../../scripts/site/commands.ts';
import { markdownFiles } from '../../scripts/site/pages.ts';
import { compiled } from '../conformance/cli/compile.ts';
import { Folder } from '../conformance/cli/support.ts';
import { Project } from './project.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const pages = markdownFiles(root).filter((path) => read(path).includes(`\n${EXAMPLE}\n`));
const BUG = '|| this.borrowers.has(worker)';

async function committedPool(): Promise<Folder> {
  const folder = new Folder();
  expect(await folder.run(['init', '--example', 'pool'])).toMatchObject({ code: 0 });
  const identity = ['-c', 'user.name=test', '-c', 'user.email=test@example.org'];
  for (const words of [['init'], ['add', '.'], ['commit', '-m', 'pool']])
    execFileSync('git', [...identity, ...words], { cwd: folder.path, stdio: 'ignore' });
  return folder;
}

/** Each command needs its own process, because Node would keep the first version of the pool. */
function lockstep(folder: Folder, words: readonly string[]) {
  return spawnSync(process.execPath, [join(root, 'bin/lockstep.mjs'), ...words], {
    cwd: folder.path,
    encoding: 'utf8',
  });
}

function expectExcerpt(output: string, excerpt: string): void {
  let from = 0;
  for (const part of excerpt.split(/^ *\.\.\.\n/m).map((one) => one.trim())) {
    expect(output.slice(from)).toContain(part);
    from = output.indexOf(part, from);
  }
}

it('the tutorial and the guides to the main uses share the example', () => {
  const guides = ['tutorial', 'ci', 'replay', 'review', 'typescript'];
  expect(pages).toEqual(expect.arrayContaining(guides.map((x) => `docs/${x}.md`)));
});

it.for(pages)('%s quotes real files and real outputs', async (path, ctx) => {
  const folder = await committedPool();
  ctx.onTestFinished(() => folder.remove());
  const [, page = ''] = read(path).split(`\n${EXAMPLE}\n`);
  const correct = folder.read('src/pool.ts');
  let output: string | undefined;
  let commands = 0;

  for (const { language, text, file, markers = '' } of blocksOf(page)) {
    if (file !== undefined && existsSync(join(folder.path, file)))
      expect(folder.read(file)).toContain(text);
    else if (file !== undefined) folder.write({ [file]: text });
    if (language === 'text') expectExcerpt(output ?? 'no command has run', text);
    if (language !== 'sh') continue;

    const hasBug = markers.includes('<!-- with the bug -->');
    if (hasBug)
      expect(read(path)).toContain(
        path === 'docs/tutorial.md' ? `\`${BUG}\`` : 'tutorial.md#the-bug-that-the-guides-use',
      );
    folder.write({ 'src/pool.ts': hasBug ? correct.replace(` ${BUG}`, '') : correct });
    output = '';
    for (const { line, exit, why } of pageCommands(`${markers}\`\`\`sh\n${text}\`\`\``).commands) {
      if (why !== undefined) continue;
      const { status, stdout, stderr } = lockstep(folder, argumentsOf(line).split(/ +/));
      expect(status, `${line}\n${stdout}${stderr}`).toBe(exit);
      output += stderr + stdout;
      commands += 1;
    }
  }
  expect(commands).toBeGreaterThan(0);
});

it('the test files in the guide to replay pass', async (ctx) => {
  const project = new Project();
  ctx.onTestFinished(() => project.remove());
  await project.run(['init', '--example', 'pool']);
  project.install();
  const tests = Object.fromEntries(
    blocksOf(read('docs/replay.md')).flatMap(({ file, text }) =>
      file?.endsWith('.test.ts') ? [[file, text]] : [],
    ),
  );
  project.write(tests);

  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [join(root, 'node_modules/vitest/vitest.mjs'), 'run', '--maxWorkers=1', ...Object.keys(tests)],
    { cwd: project.path, encoding: 'utf8', env: { ...process.env, NO_COLOR: '1' } },
  );
  expect(status, stdout + stderr).toBe(0);
  expect(stdout).toContain('3 passed (3)');
});

it("the example compiles, and a renamed action is a compile error in the binding's handler", async (ctx) => {
  const folder = await committedPool();
  ctx.onTestFinished(() => folder.remove());
  expect(compiled(folder.path).complaints).toEqual([]);

  folder.write({ 'spec/Pool.tla': folder.read('spec/Pool.tla').replaceAll('GiveBack', 'Return') });
  await folder.run(['codegen', 'spec/Pool.tla', '--live', '--out', 'types.ts']);
  expect(compiled(folder.path).complaints.join()).toMatch(/binding\.ts.*GiveBack/);
});
