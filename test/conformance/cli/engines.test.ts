import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Folder } from './support.ts';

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
    const { code, out, err } = await folder.run(['engines', 'install', 'tlc', '--from', 'tla2tools.jar']);
    expect(code).toBe(1);
    expect(out).toBe('');
    expect(err).toContain('is not TLC 1.7.4: it has 14 bytes and must have 2274532. It must be the file of https://github.com/');
    expect(folder.list()).toEqual(['tla2tools.jar']);
    const json = await folder.run(['engines', 'install', 'apalache', '--from', 'tla2tools.jar', '--json']);
    expect(json.code).toBe(1);
    expect(JSON.parse(json.out)).toMatchObject({
      verdict: 'error',
      tools: [{ name: 'apalache', version: '0.61.0', done: 'refused', message: expect.stringContaining('SHA-256') }],
    });
  });

  it('`lockstep engines install` exits with code 1 if the tool is unknown, or if --from is given without a tool name', async () => {
    expect(await folder.run(['engines', 'install', '--from', 'x'])).toMatchObject({ code: 1, err: expect.stringContaining('name it') });
    expect(await folder.run(['engines', 'install', 'spin'])).toMatchObject({ code: 1, err: expect.stringContaining('tlc, apalache, all') });
  });

  it('`lockstep engines doctor` lists Java, TLC and Apalache as missing if they are not installed, and still exits with 0', async () => {
    const { code, out } = await folder.run(['engines', 'doctor']);
    expect(code).toBe(0);
    expect(out).toContain('TLC: missing\n  without it: ');
    expect(out.trimEnd().split('\n').at(-1)).toBe('Works: embedded engine. Missing: Java, TLC, Apalache.');
    const json = await folder.run(['engines', 'doctor', '--json']);
    expect(JSON.parse(json.out)).toMatchObject({ verdict: 'ok', engines: [{ name: 'embedded', state: 'works' }, {}, {}, {}] });
  });

  it('`lockstep engines doctor` reports TLC as broken if TLA2TOOLS_JAR points to a missing file', async () => {
    vi.stubEnv('TLA2TOOLS_JAR', 'gone.jar');
    const { code, out } = await folder.run(['engines', 'doctor']);
    expect(code).toBe(1);
    expect(out).toContain('problem: TLA2TOOLS_JAR names gone.jar: there is no such file or folder');
    expect(out).toContain('Broken: TLC. Missing: Java, Apalache.');
    expect(JSON.parse((await folder.run(['engines', 'doctor', '--json'])).out)).toMatchObject({ verdict: 'broken' });
  });
});
