/** Downloads a file, and compares it with its pinned size and checksum. */
import { createHash } from 'node:crypto';
import { createReadStream, createWriteStream, statSync } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { errorCode } from '../../support/index.ts';
import type { PinnedTool } from './locate.ts';

/** A tool could not be installed; the message says why and what else can be done. */
export class InstallError extends Error {
  override name = 'InstallError';
}

export interface DownloadOptions {
  /** Reports progress. `total` is `undefined` if the size is unknown. */
  readonly onProgress?: (received: number, total: number | undefined) => void;
  /** Polled periodically. If it returns true, the download stops. */
  readonly interrupted?: () => boolean;
  /** Milliseconds without a byte after which a connection counts as dead; default: a minute. */
  readonly patience?: number;
}

const IDLE_TIMEOUT_MS = 60_000;
const POLL_MS = 100;
/** The size limit for a file of unknown size. */
const MAX_BYTES = 1e9;
const DISK_ERRORS = /^(ENOSPC|EDQUOT|EROFS|EACCES|EPERM|EIO|EFBIG)$/;

/**
 * Downloads a pinned tool to `path`, and verifies it. The caller must remove the file, even after
 * a failure.
 * @throws InstallError, or the file system's error if the file cannot be written
 */
export async function download(
  tool: PinnedTool,
  path: string,
  { onProgress, interrupted, patience = IDLE_TIMEOUT_MS }: DownloadOptions,
): Promise<void> {
  const abort = new AbortController();
  const idle = setTimeout(
    () => abort.abort(new Error(`no data for ${patience / 1000} s`)),
    patience,
  );
  const poll = setInterval(() => {
    if (interrupted?.() === true) abort.abort(new InstallError('interrupted'));
  }, POLL_MS);
  try {
    const chunks = chunksOf(tool, abort.signal, (received, total) => {
      idle.refresh();
      onProgress?.(received, total);
    });
    await pipeline(chunks, createWriteStream(path));
  } catch (error) {
    if (error instanceof InstallError || DISK_ERRORS.test(errorCode(error) ?? '')) throw error;
    throw new InstallError(
      `${tool.url} could not be downloaded: ${causeOf(error)}. Without a network, download it elsewhere and use --from FILE, or ${variableOf(tool)}.`,
    );
  } finally {
    clearTimeout(idle);
    clearInterval(poll);
    abort.abort();
  }
  const wrong = await mismatch(path, tool);
  if (wrong !== undefined)
    throw new InstallError(
      `${tool.url} does not provide ${tool.title} ${tool.version}: ${wrong}. Nothing was kept.`,
    );
}

async function* chunksOf(
  tool: PinnedTool,
  signal: AbortSignal,
  onProgress: (received: number, total: number | undefined) => void,
): AsyncGenerator<Uint8Array> {
  // With compression, the response's length would not be the file's.
  const response = await fetch(tool.url, { signal, headers: { 'accept-encoding': 'identity' } });
  if (!response.ok)
    throw new Error(`the server answers ${response.status} ${response.statusText}`.trimEnd());
  const total = tool.size ?? (Number(response.headers.get('content-length')) || undefined);
  const limit = tool.size ?? MAX_BYTES;
  let received = 0;
  for await (const chunk of response.body ?? []) {
    received += chunk.byteLength;
    if (received > limit)
      throw new InstallError(
        `${tool.url} gives more than the ${limit} bytes that ${tool.title} ${tool.version} may have. Nothing was kept.`,
      );
    onProgress(received, total);
    yield chunk;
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

function variableOf(tool: PinnedTool): string {
  return tool.unpack === 'file'
    ? 'set TLA2TOOLS_JAR to your own jar'
    : 'set APALACHE_HOME to the folder of your own Apalache';
}

/** Describes the error's cause, because `fetch` itself only says "fetch failed". */
function causeOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const { cause } = error;
  if (cause instanceof AggregateError && 'code' in cause) return String(cause.code);
  return cause instanceof Error ? cause.message : error.message;
}
