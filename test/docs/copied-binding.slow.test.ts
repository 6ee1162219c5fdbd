/** Follows the manual's steps to copy the full Raft into a project that has only the package. */
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { packageRoot } from '../../conformance/runner/index-node.ts';
import manifest from '../../package.json' with { type: 'json' };
import { Folder } from '../conformance/cli/support.ts';

const root = packageRoot();
const project = new Folder();
const installed = join(project.path, 'node_modules', manifest.name);

/** Installs the files that npm would pack, and the package's dependencies. */
function install(): void {
  const listing = execFileSync('npm', ['pack', '--dry-run', '--json', '--ignore-scripts'], {
    cwd: root,
    encoding: 'utf8',
    maxBuffer: 1 << 28,
  });
  const [{ files }] = JSON.parse(listing);
  for (const { path } of files) cpSync(join(root, path), join(installed, path));
  for (const name of Object.keys(manifest.dependencies))
    cpSync(join(root, 'node_modules', name), join(installed, '..', name), { recursive: true });
  project.write({ 'package.json': '{ "type": "module" }' });
}

function conform(): { readonly status: number | null; readonly output: string } {
  const command = [join(installed, manifest.bin.lockstep), 'conform', '--model', 'small'];
  const { status, stdout, stderr } = spawnSync(process.execPath, command, {
    cwd: project.path,
    encoding: 'utf8',
  });
  return { status, output: stdout + stderr };
}

beforeAll(() => {
  install();
  const page = readFileSync(join(root, 'docs/reference/pure-bindings.md'), 'utf8');
  const [, script = expect.fail()] = /copied-binding.*\n```sh\n([^`]*)```/.exec(page) ?? [];
  execFileSync('sh', ['-ec', script], { cwd: project.path });
});

afterAll(() => project.remove());

test("a copy of the full Raft's binding passes, and notices an edit of the copied code", () => {
  const passed = conform();
  expect(passed.output).toContain('IDENTICAL');
  expect(passed.status).toBe(0);

  const file = 'src/raft/actions.ts';
  project.write({ [file]: project.read(file).replace('commitIndex: n }', 'commitIndex: 0 }') });
  const failed = conform();
  expect(failed.output).toMatch(/AdvanceCommitIndex[\s\S]*DIVERGENT/);
  expect(failed.status).toBe(20);
});
