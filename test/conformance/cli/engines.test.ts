import { createHash } from 'node:crypto';
import { chmodSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { FileServer, whole } from '../engines/tools/server.ts';
import { Folder, type Ran } from './support.ts';

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
  vi.stubEnv('LOCKSTEP_ENGINES', folder.path);
  vi.stubEnv('PATH', '');
  vi.stubEnv('JAVA_HOME', '');
  vi.stubEnv('TLA2TOOLS_JAR', '');
  vi.stubEnv('APALACHE_HOME', '');
});
afterEach(() => {
  vi.unstubAllEnvs();
  folder.remove();
});

describe('lockstep engines', () => {
  it('`lockstep engines` without arguments lists its subcommands install and doctor', async () => {
    const { code, out } = await folder.run(['engines']);
    expect(code).toBe(0);
    expect(out).toMatch(/install .*\n.*doctor/);
  });

  it('`lockstep engines install --from FILE` installs nothing if FILE is not the official release', async () => {
    folder.write({ 'tla2tools.jar': 'something else' });
    const { code, out, err } = await folder.run([
      'engines',
      'install',
      'tlc',
      '--from',
      'tla2tools.jar',
    ]);
    expect(code).toBe(1);
    expect(out).toBe('');
    expect(err).toContain(
      'is not TLC 1.7.4: it has 14 bytes and must have 2274532. It must be the file of https://github.com/',
    );
    expect(folder.list()).toEqual(['tla2tools.jar']);
    const json = await folder.run([
      'engines',
      'install',
      'apalache',
      '--from',
      'tla2tools.jar',
      '--json',
    ]);
    expect(json.code).toBe(1);
    expect(JSON.parse(json.out)).toMatchObject({
      verdict: 'error',
      tools: [
        {
          name: 'apalache',
          version: '0.61.0',
          done: 'refused',
          message: expect.stringContaining('SHA-256'),
        },
      ],
    });
  });

  it('`lockstep engines install` exits with code 1 if the tool is unknown, or if --from is given without a tool name', async () => {
    expect(await folder.run(['engines', 'install', '--from', 'x'])).toMatchObject({
      code: 1,
      err: expect.stringContaining('name it'),
    });
    expect(await folder.run(['engines', 'install', 'spin'])).toMatchObject({
      code: 1,
      err: expect.stringContaining('tlc, apalache, all'),
    });
  });

  it('`lockstep engines doctor` lists Java, TLC and Apalache as missing if they are not installed, and still exits with 0', async () => {
    const { code, out } = await folder.run(['engines', 'doctor']);
    expect(code).toBe(0);
    expect(out).toContain('TLC: missing\n  without it: ');
    expect(out.trimEnd().split('\n').at(-1)).toBe(
      'Works: embedded engine. Missing: Java, TLC, Apalache.',
    );
    const json = await folder.run(['engines', 'doctor', '--json']);
    expect(JSON.parse(json.out)).toMatchObject({
      verdict: 'ok',
      engines: [{ name: 'embedded', state: 'works' }, {}, {}, {}],
    });
  });

  it('`lockstep engines doctor` reports TLC as broken if TLA2TOOLS_JAR points to a missing file', async () => {
    vi.stubEnv('TLA2TOOLS_JAR', 'gone.jar');
    const { code, out } = await folder.run(['engines', 'doctor']);
    expect(code).toBe(1);
    expect(out).toContain('problem: TLA2TOOLS_JAR names gone.jar: there is no such file or folder');
    expect(out).toContain('Broken: TLC. Missing: Java, Apalache.');
    expect(JSON.parse((await folder.run(['engines', 'doctor', '--json'])).out)).toMatchObject({
      verdict: 'broken',
    });
  });
});

describe('a build of TLC that the user pins', () => {
  // The fake Java prints the jar as TLC's help. Both builds have a recent version.
  const OLD = 'TLC - Version 2026.12.01.120000\n';
  const FIXED = `${OLD}-suppressMessages\n`;
  const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');
  const install = (from: string, hash: string): Promise<Ran> =>
    folder.run(['engines', 'install', 'tlc', '--from', from, '--sha256', hash]);
  const tlc = async (): Promise<unknown> =>
    JSON.parse((await folder.run(['engines', 'doctor', '--json'])).out).engines[2];
  const jarOf = (text: string): string => join(folder.path, 'tlc-own', `${sha256(text)}.jar`);

  beforeEach(() => {
    const java = `#!/bin/sh\nif [ "$1" = -version ]; then echo 'openjdk version "17.0.1"'; else /bin/cat "$3"; fi\n`;
    folder.write({
      'old.jar': OLD,
      'fixed.jar': FIXED,
      'bin/java': java,
      'tlc-1.7.4/tla2tools.jar': OLD,
    });
    chmodSync(join(folder.path, 'bin', 'java'), 0o755);
    vi.stubEnv('JAVA_HOME', folder.path);
  });

  it('it is preferred to the pinned version, gets a warning if it is unsound, and is replaced by the next one', async () => {
    expect(await install('old.jar', sha256(OLD))).toMatchObject({
      code: 0,
      err: expect.stringContaining('can give a wrong verdict'),
    });
    const { code, out } = await folder.run(['engines', 'doctor']);
    expect(code).toBe(0);
    expect(out).toContain('TLC: runs, but can miss violations');
    expect(out).toContain('Works: embedded engine, Java, TLC (can miss violations).');
    const replaced = await install('fixed.jar', `sha256:${sha256(FIXED).toUpperCase()}`);
    expect(replaced).toMatchObject({
      code: 0,
      out: expect.stringContaining(': installed, in '),
      err: '',
    });
    expect(readdirSync(join(folder.path, 'tlc-own'))).toHaveLength(1);
    const found = {
      state: 'works',
      path: jarOf(FIXED),
      origin: 'installed',
      checksum: 'as pinned',
      version: '2026.12.01.120000',
    };
    expect(await tlc()).toEqual({ name: 'tlc', ...found });
  });

  it('a download with another hash leaves the installed build alone', async () => {
    const server = await FileServer.start(whole(Buffer.from(FIXED)));
    try {
      expect(await install(server.url, sha256(FIXED))).toMatchObject({ code: 0, err: '' });
      for (const from of [server.url, 'fixed.jar'])
        expect(await install(from, sha256(OLD))).toMatchObject({
          code: 1,
          err: expect.stringContaining(`must be ${sha256(OLD)}`),
        });
      expect(await tlc()).toMatchObject({ state: 'works', path: jarOf(FIXED) });
    } finally {
      await server.stop();
    }
  });

  it('doctor notices that it has changed, and installing it again repairs it', async () => {
    await install('fixed.jar', sha256(FIXED));
    writeFileSync(jarOf(FIXED), OLD);
    expect(await tlc()).toMatchObject({
      state: 'broken',
      remedy: expect.stringContaining(`--from FILE --sha256 ${sha256(FIXED)}`),
    });
    expect((await install('fixed.jar', sha256(FIXED))).out).toContain(': repaired, in ');
  });

  it('install warns if TLA2TOOLS_JAR hides it, or if it is no TLC', async () => {
    expect((await install('bin/java', sha256(folder.read('bin/java')))).err).toContain(
      'Warning: TLC does not work: ',
    );
    vi.stubEnv('TLA2TOOLS_JAR', join(folder.path, 'old.jar'));
    expect((await install('fixed.jar', sha256(FIXED))).err).toMatch(
      /^Warning: checks use another TLC, at .*old\.jar \(TLA2TOOLS_JAR\)\n/,
    );
  });

  it.each([
    ['tlc', '--sha256', sha256(FIXED)],
    ['apalache', '--from', 'fixed.jar', '--sha256', sha256(FIXED)],
    ['tlc', '--from', 'fixed.jar', '--sha256', '../other'],
  ])('--sha256 is refused without tlc, a source or a hash (%s %s %s)', async (...words) => {
    expect(await folder.run(['engines', 'install', ...words])).toMatchObject({
      code: 1,
      err: expect.stringContaining('--sha256 needs'),
    });
  });
});
