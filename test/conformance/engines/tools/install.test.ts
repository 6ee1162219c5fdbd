import { spawnSync } from 'node:child_process';
import { createHash, randomUUID } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type InstallOptions, installTool } from '../../../../conformance/engines/tools/doctor.ts';
import { InstallError } from '../../../../conformance/engines/tools/download.ts';
import type { PinnedTool } from '../../../../conformance/engines/tools/locate.ts';
import { type Entry, tgz } from './archive.ts';
import { type Behaviour, FileServer, whole } from './server.ts';

const hash = (bytes: Buffer | string): string => createHash('sha256').update(bytes).digest('hex');
const jar = Buffer.from(Array.from({ length: 200_000 }, (_, i) => (i * 7919) % 251));

let folder: string;
let server: FileServer;
beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'lockstep-install-'));
  server = await FileServer.start(whole(jar));
});
afterEach(async () => {
  await server.stop();
  rmSync(folder, { recursive: true, force: true });
});

function pinned(bytes: Buffer, more: Partial<PinnedTool> = {}): PinnedTool {
  const sha256 = hash(bytes);
  const files = { 'tool.jar': sha256 };
  return {
    title: 'Tool',
    version: '1',
    url: server.url,
    sha256,
    size: bytes.length,
    java: 11,
    unpack: 'file',
    files,
    note: '',
    ...more,
  };
}

/** The folder's entries other than the installed tool. */
const leftovers = (): readonly string[] => readdirSync(folder).filter((name) => name !== 'tlc-1');
const target = (): string => join(folder, 'tlc-1');

interface Attempt {
  readonly done: string;
  readonly notes: readonly string[];
}

async function install(tool: PinnedTool, options: InstallOptions = {}): Promise<Attempt> {
  const notes: string[] = [];
  const { done } = await installTool('tlc', tool, folder, {
    ...options,
    onNote: (text) => notes.push(text),
  });
  return { done, notes };
}

async function refusal(tool: PinnedTool, options: InstallOptions = {}): Promise<string> {
  try {
    await install(tool, options);
  } catch (error) {
    if (error instanceof InstallError) return error.message;
    throw error;
  }
  throw new Error('it was installed');
}

const serve = (behave: Behaviour): void => {
  server.behave = behave;
};

describe('a download', () => {
  it('installing the same tool twice downloads it only once', async () => {
    const seen: number[] = [];
    expect(
      (await install(pinned(jar), { onProgress: (received) => seen.push(received) })).done,
    ).toBe('installed');
    expect(readFileSync(join(target(), 'tool.jar')).equals(jar)).toBe(true);
    expect(seen.at(-1)).toBe(jar.length);
    expect((await install(pinned(jar))).done).toBe('already there');
    expect(server.requests).toBe(1);
    expect(leftovers()).toEqual([]);
  });

  it('a download follows redirects', async () => {
    serve((request, response) => {
      if (request.url === '/tool') response.writeHead(302, { location: '/elsewhere' }).end();
      else whole(jar)(request, response);
    });
    expect((await install(pinned(jar))).done).toBe('installed');
  });

  it('the installer rejects and deletes a download with a wrong checksum', async () => {
    const other = Buffer.from(jar);
    other[1000] = 0;
    serve(whole(other));
    expect(await refusal(pinned(jar))).toBe(
      `${server.url} does not provide Tool 1: its SHA-256 is ${hash(other)} and must be ${hash(jar)}. Nothing was kept.`,
    );
    expect(readdirSync(folder)).toEqual([]);
  });

  it('the installer aborts a download that exceeds the expected size', async () => {
    serve((_, response) => {
      response.writeHead(200);
      response.write(Buffer.concat([jar, jar]));
      // The response never ends.
    });
    expect(await refusal(pinned(jar))).toContain(`gives more than the ${jar.length} bytes`);
    expect(readdirSync(folder)).toEqual([]);
  });

  it('the installer rejects a short download even if the response ends cleanly', async () => {
    serve((_, response) => void response.writeHead(200).end(jar.subarray(0, 5000)));
    expect(await refusal(pinned(jar))).toContain('it has 5000 bytes and must have 200000');
    const { size: _, ...unknown } = pinned(jar);
    expect(await refusal(unknown)).toContain('its SHA-256 is');
    expect(readdirSync(folder)).toEqual([]);
  });

  it('if a download gets HTTP 404, the installer suggests installing from a local file with --from', async () => {
    serve((_, response) => void response.writeHead(404).end());
    expect(await refusal(pinned(jar))).toBe(
      `${server.url} could not be downloaded: the server answers 404 Not Found. Without a network, download it elsewhere and use --from FILE, or set TLA2TOOLS_JAR to your own jar.`,
    );
    expect(readdirSync(folder)).toEqual([]);
  });

  it('if the download server refuses the connection, the installer suggests installing from a local file with --from', async () => {
    const tool = pinned(jar);
    await server.stop();
    const message = await refusal(tool);
    expect(message).toMatch(/could not be downloaded: .*ECONNREFUSED/);
    expect(message).toContain(tool.url);
    expect(message).toContain('--from FILE');
    server = await FileServer.start(whole(jar));
  });

  it('the installer gives up on a stalled download', async () => {
    serve((_, response) => {
      response.writeHead(200, { 'content-length': jar.length });
      response.flushHeaders();
    });
    expect(await refusal(pinned(jar), { patience: 200 })).toContain('no data for 0.2 s');
  });
});

describe('an interrupted download', () => {
  /** Sends only the start of the file, and keeps the connection open. */
  const unfinished: Behaviour = (_, response) => {
    response.writeHead(200, { 'content-length': jar.length });
    response.write(jar.subarray(0, 30_000));
  };

  it('a dropped connection leaves no file, and the next install succeeds', async () => {
    let drop = (): void => {};
    serve((request, response) => {
      drop = () => void response.destroy();
      unfinished(request, response);
    });
    expect(await refusal(pinned(jar), { onProgress: () => drop() })).toContain(
      'could not be downloaded',
    );
    expect(readdirSync(folder)).toEqual([]);
    serve(whole(jar));
    expect((await install(pinned(jar))).done).toBe('installed');
  });

  it('Ctrl-C stops a download and leaves no file', async () => {
    let stop = false;
    serve(unfinished);
    const onProgress = (): void => {
      stop = true;
    };
    expect(await refusal(pinned(jar), { onProgress, interrupted: () => stop })).toBe('interrupted');
    expect(readdirSync(folder)).toEqual([]);
  });

  it("the installer removes a killed installer's download, but not a running installer's", async () => {
    const ended = spawnSync(process.execPath, ['-e', '']).pid;
    const names = [process.pid, ended].map((owner) => `.${owner}.${randomUUID()}.new`);
    for (const name of names) writeFileSync(join(folder, name), jar.subarray(0, 100));
    await install(pinned(jar));
    expect(leftovers()).toEqual(names.slice(0, 1));
  });
});

describe('--from', () => {
  it('installing from a local file with --from is refused if the file is one byte shorter than the official release', async () => {
    const from = join(folder, 'mine.jar');
    writeFileSync(from, jar);
    expect((await install(pinned(jar), { from })).done).toBe('installed');
    expect(server.requests).toBe(0);
    expect(leftovers()).toEqual(['mine.jar']);
    rmSync(target(), { recursive: true });
    writeFileSync(from, jar.subarray(1));
    expect(await refusal(pinned(jar), { from })).toContain(
      `${from} is not Tool 1: it has 199999 bytes and must have 200000`,
    );
    expect(await refusal(pinned(jar), { from: join(folder, 'gone') })).toContain(
      'there is no such file',
    );
    expect(leftovers()).toEqual(['mine.jar']);
    expect(existsSync(target())).toBe(false);
  });
});

describe('an installed tool', () => {
  it('the installer replaces a corrupt installation', async () => {
    await install(pinned(jar));
    writeFileSync(join(target(), 'tool.jar'), 'damaged');
    const { done, notes } = await install(pinned(jar));
    expect(done).toBe('repaired');
    expect(notes[0]).toContain('the SHA-256 of tool.jar is');
    expect(readFileSync(join(target(), 'tool.jar')).equals(jar)).toBe(true);
    expect(leftovers()).toEqual([]);
  });

  it('the installer leaves a corrupt installation unchanged if the new download is invalid', async () => {
    await install(pinned(jar));
    writeFileSync(join(target(), 'tool.jar'), 'damaged');
    serve(whole(Buffer.from('no jar')));
    expect(await refusal(pinned(jar))).toContain('it has 6 bytes and must have 200000');
    expect(readFileSync(join(target(), 'tool.jar'), 'utf8')).toBe('damaged');
    expect(leftovers()).toEqual([]);
  });

  it("a repair does not delete the user's files in the tool's folder", async () => {
    await install(pinned(jar));
    writeFileSync(join(target(), 'tool.jar'), 'damaged');
    writeFileSync(join(target(), 'notes'), 'mine');
    expect(await refusal(pinned(jar))).toContain('notes would be deleted');
    expect(readFileSync(join(target(), 'notes'), 'utf8')).toBe('mine');
  });

  it('six concurrent installs of the same tool leave one intact copy', async () => {
    for (const damaged of [false, true]) {
      if (damaged) writeFileSync(join(target(), 'tool.jar'), 'damaged');
      await Promise.all(Array.from({ length: 6 }, () => install(pinned(jar))));
      expect(readFileSync(join(target(), 'tool.jar')).equals(jar)).toBe(true);
      expect(leftovers()).toEqual([]);
    }
  });

  it('the installer reports an install folder that cannot be created', async () => {
    rmSync(folder, { recursive: true });
    writeFileSync(folder, '');
    expect(await refusal(pinned(jar))).toContain('cannot be installed in');
    rmSync(folder);
    mkdirSync(folder);
  });
});

describe('an archive', () => {
  const launcher: Entry = { name: 'tool-1/bin/tool', text: '#!/bin/sh\n', mode: 0o755 };
  const long = `tool-1/${'a'.repeat(90)}/${'b'.repeat(90)}`;
  const files = { 'bin/tool': hash('#!/bin/sh\n') };
  const tool = (bytes: Buffer): PinnedTool => {
    serve(whole(bytes));
    return pinned(bytes, { unpack: 'tgz', files });
  };

  it('the installer unpacks an archive without its top-level folder, and keeps programs executable', async () => {
    const pax = `${10 + long.length} path=${long}\n`;
    const archive = tgz([
      { name: 'tool-1/', type: '5' },
      launcher,
      { name: './tool-1/lib/tool.jar', text: 'x'.repeat(2000) },
      { name: 'pax', type: 'x', text: pax },
      { name: 'cut', text: 'pax' },
      { name: 'gnu', type: 'L', text: `${long}2\0` },
      { name: 'cut', text: 'gnu' },
    ]);
    await install(tool(archive));
    const read = (path: string): string => readFileSync(join(target(), path), 'utf8');
    expect(read('bin/tool')).toBe('#!/bin/sh\n');
    expect(statSync(join(target(), 'bin/tool')).mode & 0o111).toBe(0o111);
    expect(read('lib/tool.jar')).toBe('x'.repeat(2000));
    expect(statSync(join(target(), 'lib/tool.jar')).mode & 0o111).toBe(0);
    expect(read(long.slice(7))).toBe('pax');
    expect(read(`${long.slice(7)}2`)).toBe('gnu');
    expect(leftovers()).toEqual([]);
  });

  const hostile: Readonly<Record<string, readonly [Entry, string]>> = {
    '".." in a file name': [{ name: 'tool-1/../../out', text: 'x' }, 'leads out of its folder'],
    'an absolute name': [{ name: '/tmp/out', text: 'x' }, 'leads out of its folder'],
    '".." and backslashes in a file name': [
      { name: 'tool-1/..\\..\\out', text: 'x' },
      'leads out of its folder',
    ],
    '".." in a folder name': [{ name: 'tool-1/../..', type: '5' }, 'leads out of its folder'],
    'a symbolic link': [
      { name: 'tool-1/lib', type: '2', link: '/etc' },
      'neither a file nor a folder',
    ],
    'a hard link': [
      { name: 'tool-1/lib', type: '1', link: '../../x' },
      'neither a file nor a folder',
    ],
    'a device': [{ name: 'tool-1/null', type: '3' }, 'neither a file nor a folder'],
    'one name twice': [launcher, 'cannot be written'],
  };
  it.each(Object.entries(hostile))(
    'the installer rejects an unsafe or invalid archive and leaves no files (an archive with %s)',
    async (_, [entry, words]) => {
      expect(await refusal(tool(tgz([launcher, entry])))).toContain(words);
      expect(readdirSync(folder)).toEqual([]);
    },
  );

  it('the installer rejects a corrupt archive, and leaves no files', async () => {
    const good = tgz([launcher]);
    expect(await refusal(tool(gzipSync(gunzipSync(good).subarray(0, 515))))).toContain(
      'The archive is damaged',
    );
    expect(await refusal(tool(tgz([launcher], Buffer.alloc(512, 1))))).toContain(
      'The archive is damaged',
    );
    expect(await refusal(tool(good.subarray(0, good.length - 12)))).toContain(
      'The archive is damaged',
    );
    expect(await refusal(tool(Buffer.from('no archive at all')))).toContain(
      'The archive is damaged',
    );
    expect(readdirSync(folder)).toEqual([]);
  });

  it('the installer rejects an archive whose required file is missing or has a wrong checksum', async () => {
    expect(await refusal(tool(tgz([{ name: 'tool-1/other', text: 'x' }])))).toContain(
      'does not hold what it must: there is no bin/tool',
    );
    expect(await refusal(tool(tgz([{ ...launcher, text: 'other' }])))).toContain(
      'the SHA-256 of bin/tool is',
    );
    expect(readdirSync(folder)).toEqual([]);
  });
});
