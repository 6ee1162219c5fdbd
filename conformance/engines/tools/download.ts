/**
 * Downloads a file with a known digest. An interrupted download stays in a partial file, from which
 * the next attempt resumes. The digest is verified on the complete file.
 */
import { createHash, randomUUID } from 'node:crypto';
import { copyFileSync, createReadStream, readdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { join } from 'node:path';
import { errorCode } from '../../support/index.ts';
import type { PinnedTool } from './locate.ts';

/** A tool could not be installed; the message says why and what else can be done. */
export class InstallError extends Error {
  override name = 'InstallError';
}

export interface DownloadOptions {
  /** Reports progress. `total` is `undefined` if the size is unknown. */
  readonly onProgress?: (received: number, total: number | undefined) => void;
  /** Receives notes for the user, one sentence each. */
  readonly onNote?: (text: string) => void;
  /** Polled periodically. If it returns true, the download stops. */
  readonly interrupted?: () => boolean;
  /** Milliseconds without a byte after which a connection counts as dead; default: a minute. */
  readonly patience?: number;
}

/** The maximum number of connections per download. */
const ATTEMPTS = 4;
const IDLE_TIMEOUT_MS = 60_000;
/** The size limit for a file of unknown size. */
const MOST_BYTES = 1e9;
const LOOK_MS = 100;
const DISK_ERRORS = /^(ENOSPC|EDQUOT|EROFS|EACCES|EPERM|EIO|EFBIG)$/;

/** The connection failed, so another attempt may succeed. */
class Broken extends Error {}

/**
 * Downloads a pinned tool into `folder`, and verifies its size and digest.
 * @returns the path of the file, which the caller must remove
 * @throws InstallError
 */
export async function download(
  tool: PinnedTool,
  folder: string,
  options: DownloadOptions = {},
): Promise<string> {
  const part = partFile(folder, tool, process.pid);
  const before = claim(folder, tool, part);
  if (before > 0)
    options.onNote?.(`${before} bytes of ${tool.url} are already here; resuming the download`);
  try {
    await receive(tool, part, options);
    let wrong = await mismatch(part, tool);
    if (wrong !== undefined && before > 0) {
      options.onNote?.(`The earlier part does not match (${wrong}); restarting the download`);
      rmSync(part, { force: true });
      await receive(tool, part, options);
      wrong = await mismatch(part, tool);
    }
    if (wrong === undefined) return part;
    rmSync(part, { force: true });
    throw new InstallError(
      `${tool.url} does not provide ${tool.title} ${tool.version}: ${wrong}. Nothing was kept.`,
    );
  } catch (error) {
    release(part, folder, tool);
    throw error;
  }
}

/** Describes how a file differs from the lock. Returns `undefined` if it matches. */
export async function mismatch(path: string, tool: PinnedTool): Promise<string | undefined> {
  const { size } = statSync(path);
  if (tool.size !== undefined && size !== tool.size)
    return `it has ${size} bytes and must have ${tool.size}`;
  const found = await sha256OfFile(path);
  return found === tool.sha256 ? undefined : `its SHA-256 is ${found} and must be ${tool.sha256}`;
}

/** The SHA-256 of a file, in lower-case hexadecimal digits. */
export async function sha256OfFile(path: string): Promise<string> {
  const hash = createHash('sha256');
  for await (const chunk of createReadStream(path)) hash.update(chunk);
  return hash.digest('hex');
}

/**
 * Names a partial file after the expected digest, the owning process (0 for none) and a random id.
 */
function partFile(folder: string, tool: PinnedTool, owner: number): string {
  return join(folder, `.${tool.sha256.slice(0, 16)}.${owner}.${randomUUID()}.part`);
}

/** Lists a tool's partial files whose owner has exited. */
function abandoned(folder: string, tool: PinnedTool): readonly string[] {
  return readdirSync(folder).filter((name) => {
    const [, digest, owner] = /^\.([0-9a-f]{16})\.(\d+)\.[0-9a-f-]{36}\.part$/.exec(name) ?? [];
    return digest === tool.sha256.slice(0, 16) && !isRunning(Number(owner));
  });
}

/** Whether a process exists. The id 0 means no process. */
export function isRunning(pid: number): boolean {
  if (pid === 0) return false;
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    // EPERM means that the process exists but belongs to another user.
    return errorCode(error) === 'EPERM';
  }
}

/**
 * Takes over the longest abandoned partial file, removes the others, and returns its size. The file
 * is copied, because its owner may still be writing from another container.
 */
function claim(folder: string, tool: PinnedTool, part: string): number {
  const found = abandoned(folder, tool)
    .map((name) => join(folder, name))
    .map((path) => ({ path, size: bytesOf(path) }))
    .sort((a, b) => b.size - a.size);
  const [longest] = found;
  try {
    if (longest !== undefined && longest.size > 0) copyFileSync(longest.path, part);
  } catch {
    // Another installation was faster.
  }
  for (const { path } of found) rmSync(path, { force: true });
  return bytesOf(part);
}

/** Releases a partial file for a later attempt. */
function release(part: string, folder: string, tool: PinnedTool): void {
  if (bytesOf(part) > 0) renameSync(part, partFile(folder, tool, 0));
  else rmSync(part, { force: true });
}

function bytesOf(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.size ?? 0;
}

/** Completes the partial file, and reconnects if the connection breaks. @throws InstallError */
async function receive(tool: PinnedTool, part: string, options: DownloadOptions): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    const before = bytesOf(part);
    try {
      await connect(tool, part, options);
      return;
    } catch (error) {
      if (!(error instanceof Broken)) throw error;
      const after = bytesOf(part);
      if (attempt >= ATTEMPTS || after <= before)
        throw new InstallError(broken(tool, error.message, after));
      options.onNote?.(
        `The connection broke after ${after} bytes (${error.message}); reconnecting`,
      );
    }
  }
}

function broken(tool: PinnedTool, why: string, received: number): string {
  const kept = received === 0 ? '' : ` ${received} bytes are kept; run the same command to resume.`;
  return `${tool.url} could not be downloaded: ${why}.${kept} Without a network, download it elsewhere and use --from FILE, or ${variableOf(tool)}.`;
}

function variableOf(tool: PinnedTool): string {
  return tool.unpack === 'file'
    ? 'set TLA2TOOLS_JAR to your own jar'
    : 'set APALACHE_HOME to the folder of your own Apalache';
}

/** Downloads over one connection. @throws Broken, InstallError */
async function connect(tool: PinnedTool, part: string, options: DownloadOptions): Promise<void> {
  const { patience = IDLE_TIMEOUT_MS, interrupted } = options;
  const abort = new AbortController();
  const stop = (why: string): void => abort.abort(new Broken(why));
  let lastByte = performance.now();
  const look = setInterval(() => {
    if (interrupted?.() === true) abort.abort(new InstallError('interrupted'));
    else if (performance.now() - lastByte > patience)
      stop(`no data for ${Math.round(patience / 100) / 10} s`);
  }, LOOK_MS);
  try {
    const offset = bytesOf(part);
    const response = await request(tool, offset, abort.signal);
    // A server that does not honour the range sends the whole file.
    const start = response.status === 206 ? offset : 0;
    const total = announced(response, start, tool);
    const file = await open(part, start === 0 ? 'w' : 'a');
    try {
      const onProgress = (received: number): void => {
        lastByte = performance.now();
        options.onProgress?.(received, total);
      };
      await store(response, file, start, total, tool, onProgress);
    } finally {
      await file.close();
    }
  } catch (error) {
    const reason: unknown = abort.signal.aborted ? abort.signal.reason : error;
    if (reason instanceof Broken || reason instanceof InstallError) throw reason;
    if (DISK_ERRORS.test(errorCode(reason) ?? ''))
      throw new InstallError(`${part} cannot be written: ${wordsOf(reason)}`);
    throw new Broken(wordsOf(reason));
  } finally {
    clearInterval(look);
    abort.abort();
  }
}

/** Requests the file from `offset` on. @throws InstallError if the server does not have it */
async function request(tool: PinnedTool, offset: number, signal: AbortSignal): Promise<Response> {
  // Compression would make byte offsets meaningless.
  const headers = {
    'accept-encoding': 'identity',
    ...(offset === 0 ? {} : { range: `bytes=${offset}-` }),
  };
  const response = await fetch(tool.url, { headers, signal, redirect: 'follow' });
  const range = new RegExp(`^bytes ${offset}-`).test(response.headers.get('content-range') ?? '');
  if (response.status === 200 || (response.status === 206 && offset > 0 && range)) return response;
  await response.body?.cancel();
  if (response.status === 416 && offset > 0) {
    // The range is empty, so the partial file is either complete, which the digest will confirm, or
    // belongs to another file.
    return tool.size === undefined || tool.size === offset
      ? new Response('', { status: 206 })
      : request(tool, 0, signal);
  }
  const words = `the server answers ${response.status} ${response.statusText}`.trimEnd();
  if (response.status >= 500 || response.status === 429) throw new Broken(words);
  throw new InstallError(broken(tool, words, offset));
}

/**
 * Returns the total size, if the lock or the server gives it.
 * @throws InstallError if they disagree
 */
function announced(response: Response, start: number, tool: PinnedTool): number | undefined {
  const length = response.headers.get('content-length');
  const said = length === null ? undefined : start + Number(length);
  if (said !== undefined && tool.size !== undefined && said !== tool.size)
    throw new InstallError(
      `What ${tool.url} gives is not ${tool.title} ${tool.version}: it has ${said} bytes and must have ${tool.size}.`,
    );
  return tool.size ?? said;
}

async function store(
  response: Response,
  file: FileHandle,
  start: number,
  total: number | undefined,
  tool: PinnedTool,
  onProgress: (received: number) => void,
): Promise<void> {
  const most = tool.size ?? MOST_BYTES;
  let received = start;
  for await (const chunk of response.body ?? []) {
    received += chunk.byteLength;
    if (received > most) {
      await file.truncate(0);
      throw new InstallError(
        `${tool.url} gives more than the ${most} bytes that ${tool.title} ${tool.version} may have. Nothing was kept.`,
      );
    }
    await file.writeFile(chunk);
    onProgress(received);
  }
  if (total !== undefined && received < total)
    throw new Broken(`it ended after ${received} of ${total} bytes`);
}

/** Returns the error's cause, because `fetch` itself only says "fetch failed". */
function wordsOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const { cause } = error;
  if (cause instanceof AggregateError && 'code' in cause) return String(cause.code);
  return cause instanceof Error ? cause.message : error.message;
}
