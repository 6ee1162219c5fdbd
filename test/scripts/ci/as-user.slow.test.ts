/** `.ci/node` and `.ci/as-user`, with shell scripts in place of Node, npm and micromamba. */
import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, cpSync, existsSync, mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { Folder } from '../../conformance/cli/support.ts';

let folder: Folder;
const at = (path: string): string => join(folder.path, path);
const shell = (line: string): string =>
  execFileSync('sh', ['-c', line], { cwd: at('clone'), encoding: 'utf8' }).trim();

function program(path: string, code: string): void {
  folder.write({ [path]: `#!/bin/sh\n${code}\n` });
  chmodSync(at(path), 0o755);
}

beforeEach(() => {
  folder = new Folder();
  for (const name of ['node', 'as-user'])
    cpSync(new URL(`../../../.ci/${name}`, import.meta.url), at(`clone/.ci/${name}`));
});
afterEach(() => folder.remove());

describe('.ci/node', () => {
  // PATH has only these programs, so that the host's Node and installers are not found.
  beforeEach(() => {
    program('first/node', 'echo v20.19.0');
    for (const name of ['bash', 'dirname', 'mkdir', 'mktemp', 'rm', 'ln', 'chmod', 'cp'])
      symlinkSync(shell(`command -v ${name}`), at(`first/${name}`));
  });
  const provide = () =>
    spawnSync(at('clone/.ci/node'), {
      env: { PATH: `${at('first')}:${at('last')}`, CI_TOOLS: at('tools') },
      encoding: 'utf8',
    });

  function installerOf(version: string, exit = 0): void {
    program('download/node', `echo ${version}`);
    program(
      'last/micromamba',
      `while [ "$1" != --prefix ]; do shift; done
      mkdir -p "$2/bin" && cp "${at('download/node')}" "$2/bin"; exit ${exit}`,
    );
  }

  it('finds the release behind another Node in PATH', () => {
    program('last/node', 'echo v26.1.0');
    expect(provide()).toMatchObject({ status: 0, stdout: `${at('last/node')}\n` });
  });

  it('installs the release only once', () => {
    const found = { status: 0, stdout: `${at('tools/node-26/bin/node')}\n` };
    installerOf('v26.1.0');
    expect(provide()).toMatchObject(found);
    installerOf('v26.1.0', 1);
    expect(provide()).toMatchObject(found);
  });

  it.each([
    ['there is no installer', () => undefined],
    ['the installer fails', () => installerOf('v26.1.0', 1)],
    ['the installer gives another release', () => installerOf('v24.1.0')],
  ])('fails every time if %s', (_, prepare) => {
    prepare();
    const failure = { status: 1, stdout: '', stderr: expect.stringContaining('is not available') };
    expect([provide(), provide()]).toMatchObject([failure, failure]);
  });
});

describe('.ci/as-user', () => {
  beforeEach(() => {
    program('node/bin/node', 'if [ "$1" = --version ]; then echo v99; else dirname "$0"; fi');
    program(
      'node/bin/npm',
      'echo "npm $*|$(node --version)|$(id -u)|$PWD|$(cat ./*)"; touch .written && [ "$1" != "$FAIL" ]',
    );
    mkdirSync(at('node/lib'));
    folder.write({ 'clone/edited': 'old', 'clone/deleted': 'old', 'clone/.gitignore': 'ignored' });
    shell('git init -q && git add .');
    shell('git -c user.name=a -c user.email=a@example.com -c commit.gpgsign=false commit -qm a');
  });
  const asUser = (args: readonly string[], FAIL = '') =>
    spawnSync(at('clone/.ci/as-user'), args, { env: { ...process.env, FAIL }, encoding: 'utf8' });

  it('runs the commands without root, in a copy of the working tree that it then removes', () => {
    folder.write({ 'clone/edited': 'edited ', 'clone/new': 'new', 'clone/ignored': 'ignored' });
    shell('rm deleted');
    const { status, stdout, stderr } = asUser(['--node', at('node/bin/node'), 'new']);
    expect(status, stderr).toBe(0);

    const calls = (stdout.match(/^npm .*/gm) ?? []).map((line) => line.split('|'));
    expect(calls.map(([command]) => command)).toEqual(['npm ci', 'npm start', 'npm test -- new']);
    for (const [, version, user, path = '', files] of calls) {
      expect([version, files]).toEqual(['v99', 'edited new']);
      expect(user).not.toBe('0');
      expect(path).toContain(' ');
      expect(existsSync(path)).toBe(false);
    }
    expect(shell('find . ! -user "$(id -u)"')).toBe('');
  });

  it.each(['ci', 'start', 'test'])('fails if npm %s fails', (command) => {
    expect(asUser(['--node', at('node/bin/node')], command)).toMatchObject({
      status: 1,
      stdout: expect.stringContaining(`npm ${command}`),
    });
  });

  it('runs nothing if the Node or a test is missing', () => {
    program('clone/.ci/node', 'exit 1');
    expect(asUser([])).toMatchObject({ status: 1, stdout: '' });
    expect(asUser(['--node', at('missing')])).toMatchObject({ status: 2, stdout: '' });
    expect(asUser(['--node', at('node/bin/node'), 'gone'])).toMatchObject({
      status: 2,
      stdout: '',
    });
  });
});
