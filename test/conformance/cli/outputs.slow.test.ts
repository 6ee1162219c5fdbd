/** No command replaces a file that the user did not name. An unwritable place is a usage error. */
import { execFile, execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, cpSync, mkdirSync, readFileSync, readlinkSync, symlinkSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { packageRoot } from '../../../conformance/runner/project/folder.ts';
import { LOCKSTEP } from '../../processes.ts';
import { Folder } from './support.ts';
import { MINE, PROJECT, WRITERS } from './writers.ts';

interface Ended {
  readonly code: number | null;
  readonly said: string;
}

/** A copy of the built package, because another user may be unable to read the clone. */
const installed = new Folder();
beforeAll(() => {
  const root = packageRoot();
  const { dependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const packages = Object.keys(dependencies).map((name) => `node_modules/${name}`);
  const templates = 'conformance/workflows/init/templates';
  // Other tests write these parts at the same time.
  const filter = (path: string): boolean => !/\/dist\/(explorer|compiled)/.test(path);
  for (const part of ['package.json', 'dist', 'spec', templates, ...packages])
    cpSync(join(root, part), join(installed.path, part), { recursive: true, filter });
  execFileSync('chmod', ['-R', 'a+rX', installed.path]);
});
afterAll(() => installed.remove());

/** Starts Lockstep as an ordinary user, because root may write anywhere. */
const ORDINARY: readonly string[] = [
  '--import',
  'data:text/javascript,if (process.getuid() === 0) process.setuid(65534)',
  join(installed.path, 'dist/conformance/cli/main.js'),
];

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

async function freePort(): Promise<number> {
  const probe = createServer();
  return listen(probe).finally(() => probe.close());
}

const server: Server = createServer((_, response) => response.writeHead(404).end());
const url = `http://127.0.0.1:${await listen(server)}`;
afterAll(() => server.close());

let folder: Folder;
let stop: AbortController;
beforeEach(() => {
  stop = new AbortController();
  folder = new Folder();
  folder.write(PROJECT);
  chmodSync(folder.path, 0o777);
});
afterEach(() => {
  stop.abort();
  folder.remove();
});

async function run(
  line: string,
  place: string,
  program: readonly string[] = LOCKSTEP,
): Promise<Ended> {
  const port = String(await freePort());
  const words = line
    .replace('PLACE', place)
    .replace('URL', url)
    .replace('PORT', port)
    .split(' ')
    .map((word) => word.replace('~', ' '));
  const options = { cwd: folder.path, signal: stop.signal };
  return new Promise((done) => {
    const child = execFile(process.execPath, [...program, ...words], options, (_, out, err) =>
      done({ code: child.exitCode, said: out + err }),
    );
  });
}

/** The message must name the place, because any other mistake has the same exit code. */
function expectRefusal({ code, said }: Ended, place: string): void {
  expect(code, said).toBe(1);
  expect(said).toContain(place);
  expect(said).not.toContain('a bug in lockstep');
}

describe.each(WRITERS.map((writer) => [writer.line, writer] as const))(
  '%s',
  (line, { kind, chosen = [], repeats }) => {
    it('refuses a place below a file', async () => {
      folder.write({ taken: MINE });
      expectRefusal(await run(line, 'taken/below/new'), 'taken');
    });

    it(`refuses a place that is not a ${kind}`, async () => {
      // `tlc -dump` would append this extension to any other name.
      const mine = kind === 'file' ? 'taken.dump/notes' : 'taken.dump';
      folder.write({ [mine]: MINE });
      expectRefusal(await run(line, 'taken.dump'), 'taken.dump');
      expect(folder.read(mine)).toBe(MINE);
    });

    it('refuses a place in a read-only folder', async () => {
      mkdirSync(join(folder.path, 'locked'), { mode: 0o555 });
      expectRefusal(await run(line, 'locked/new', ORDINARY), 'locked');
    });

    it.each(chosen)("keeps the user's %s, and writes nothing", async (name) => {
      folder.write({ [`shelf/${name}`]: MINE });
      const before = folder.list();
      expectRefusal(await run(line, 'shelf'), 'shelf');
      expect([folder.list(), folder.read(`shelf/${name}`)]).toEqual([before, MINE]);
    });

    it.each(chosen.slice(-1))('keeps a link named %s, and its target', async (name) => {
      folder.write({ notes: MINE });
      const target = join(folder.path, 'notes');
      const link = join(folder.path, 'shelf', name);
      mkdirSync(dirname(link), { recursive: true });
      symlinkSync(target, link);
      expectRefusal(await run(line, 'shelf'), 'shelf');
      expect([readlinkSync(link), folder.read('notes')]).toEqual([target, MINE]);
    });

    if (repeats)
      it("replaces its own output, and keeps the user's other files", async () => {
        mkdirSync(join(folder.path, 'shelf'));
        expect(await run(line, 'shelf')).toMatchObject({ code: 0 });
        folder.write({ 'shelf/a/notes': MINE });
        expect(await run(line, 'shelf')).toMatchObject({ code: 0 });
        expect(folder.read('shelf/a/notes')).toBe(MINE);
      });
  },
);

it("explore keeps a file that the user has added to the explorer's folder", async () => {
  expect(await run('explore --out PLACE', 'site')).toMatchObject({ code: 0 });
  folder.write({ 'site/subject.json': MINE });
  expectRefusal(await run('explore Ring.tla --out PLACE', 'site'), 'site/subject.json');
  expect(folder.read('site/subject.json')).toBe(MINE);
});

it.each([
  ['check Ring.tla --cache PLACE', ''],
  ['codegen Ring.tla --out PLACE/types.ts', ' --check'],
])('%s%s can read from a read-only folder', async (line, more) => {
  const path = join(folder.path, 'locked');
  mkdirSync(path);
  await run(line, 'locked');
  chmodSync(path, 0o555);
  const ended = await run(line + more, 'locked', ORDINARY);
  chmodSync(path, 0o755);
  expect(ended).toMatchObject({ code: 0 });
});
