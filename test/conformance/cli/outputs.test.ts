/** The writes that do not fit the table in writers.ts, and the completeness of that table. */
import { execFileSync } from 'node:child_process';
import {
  closeSync,
  constants,
  lstatSync,
  openSync,
  readFileSync,
  readlinkSync,
  symlinkSync,
} from 'node:fs';
import { join } from 'node:path';
import { Command } from 'commander';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { addAllCommands } from '../../../conformance/cli/run.ts';
import type { Host } from '../../../conformance/cli/shared/host.ts';
import { Folder, type Ran } from './support.ts';
import { MINE, PROJECT, WRITERS } from './writers.ts';

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
  folder.write(PROJECT);
});
afterEach(() => {
  vi.unstubAllEnvs();
  folder.remove();
});

const run = (line: string): Promise<Ran> => folder.run(line.split(' '));
const refusal = (text: string): Partial<Ran> => ({
  code: 1,
  out: '',
  err: expect.stringContaining(text),
});

/** These options take a path, but do not write to it. */
const READ_ONLY =
  /^--(binding|code|config|exclude|field|files|from|ignore|library|machine|reader|server|skip-list|spec|time|traces|users|tls-.*|(key|password)-file)$/;

/** All commands share the code of these options, so one row covers them. */
const SHARED = /^--(cache|report|reporter)$/;

function pathOptions(command: Command): readonly string[] {
  const own = command.options
    .filter(({ flags, hidden }) => !hidden && /[<[].*(file|dir|folder|path)/i.test(flags))
    .flatMap(({ long = '' }) =>
      READ_ONLY.test(long) ? [] : `${SHARED.test(long) ? 'check' : command.name()} ${long}`,
    );
  return [...own, ...command.commands.flatMap(pathOptions)];
}

it('every option that takes a path has a row in writers.ts, or is listed as read-only', async () => {
  const program = new Command();
  await addAllCommands(program, { argv: [], io: {} } as unknown as Host);
  const rows = WRITERS.flatMap(
    ({ line }) => /^(\w+).* (--\S+) \S*PLACE/.exec(line)?.slice(1).join(' ') ?? [],
  );
  expect(new Set(pathOptions(program))).toEqual(new Set(rows));
});

it('a file that the user names is replaced', async () => {
  folder.write({ 'out.xml': MINE });
  expect(await run('check Ring.tla --reporter junit=out.xml')).toMatchObject({ code: 0 });
  expect(folder.read('out.xml')).toContain('<testsuites');
});

it('a pipe gets one report, and is not replaced with a regular file', async () => {
  execFileSync('mkfifo', ['pipe'], { cwd: folder.path });
  const pipe = openSync(join(folder.path, 'pipe'), constants.O_RDONLY | constants.O_NONBLOCK);
  expect(await run('check Ring.tla --reporter junit=pipe')).toMatchObject({ code: 0 });
  expect(readFileSync(pipe, 'utf8').match(/<testsuites/g)).toHaveLength(1);
  closeSync(pipe);
  expect(lstatSync(join(folder.path, 'pipe')).isFIFO()).toBe(true);
});

it('a shard does not start if it could not save its result', async () => {
  folder.write({ 'lockstep-shards': MINE });
  expect(await run('check Ring.tla --runs 2 --seed 1 --shard 1/2')).toMatchObject(
    refusal('lockstep-shards cannot be made: it is a file'),
  );
});

it('a temporary folder that cannot be made is a usage error', async () => {
  vi.stubEnv('TMPDIR', join(folder.path, 'missing'));
  expect(await run('cluster --resp-port 0')).toMatchObject(refusal('cannot be written'));
});

it('a search that fits in memory needs no temporary folder', async () => {
  vi.stubEnv('TMPDIR', join(folder.path, 'Ring.cfg'));
  expect(await run('check Ring.tla --workers 2')).toMatchObject({ code: 0 });
});

it("tlc replaces its own binary trace, but not the user's file of that name", async () => {
  folder.write({ 'Low.cfg': 'INIT Init NEXT Next INVARIANT Low' });
  const line = 'tlc -config Low.cfg -teSpecOutDir Seen.tla Ring.tla';
  await run(line);
  expect((await run(line)).out).toContain('Trace exploration spec path');
  folder.write({ 'Seen.bin': MINE });
  expect(await run(line)).toMatchObject({
    code: 12,
    out: expect.stringContaining('Seen.bin would be replaced'),
  });
  expect(folder.read('Seen.bin')).toBe(MINE);
});

describe('pcal', () => {
  const algorithm = (name: string): string =>
    `---- MODULE ${name} ----\n(* --algorithm A\nvariable x = 0;\nbegin L: x := 1;\nend algorithm *)\n====\n`;
  beforeEach(() => folder.write({ 'A.tla': algorithm('A'), 'B.tla': algorithm('B') }));

  it.each([
    ['B.old', MINE, '--noold'],
    ['B.cfg', 'INVARIANT Safe\n\\* Add statements after this line.\n', '--nocfg'],
    ['B.cfg/notes', MINE, '--nocfg'],
  ])("writes no file if the user's %s is in the way", async (name, text, remedy) => {
    folder.write({ [name]: text });
    const before = folder.list();
    expect(await run('pcal A B')).toMatchObject(refusal(name.slice(0, 5)));
    expect(folder.list()).toEqual(before);
    expect(await run(`pcal A B ${remedy}`)).toMatchObject({ code: 0 });
    expect(folder.read(name)).toBe(text);
  });

  it('replaces its own backup and its own lines', async () => {
    await run('pcal A --termination');
    const translated = folder.read('A.tla');
    expect(await run('pcal A')).toMatchObject({ code: 0 });
    expect(folder.read('A.old')).toBe(translated);
    expect(folder.read('A.cfg')).not.toContain('Termination');
  });

  it('keeps a link to a configuration', async () => {
    folder.write({ 'Shared.cfg': 'INVARIANT Safe\n' });
    symlinkSync('Shared.cfg', join(folder.path, 'A.cfg'));
    await run('pcal A');
    expect(readlinkSync(join(folder.path, 'A.cfg'))).toBe('Shared.cfg');
    expect(folder.read('A.cfg')).toMatch(/^SPECIFICATION Spec.*INVARIANT Safe/s);
  });
});
