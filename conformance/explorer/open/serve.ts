/** Serves the page of the explorer on this machine. */

import { spawn, spawnSync } from 'node:child_process';
import { createReadStream, existsSync, readdirSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { extname, join, relative } from 'node:path';
import { usageError } from '../../checker/index.ts';
import { packageRoot } from '../../runner/index-node.ts';
import { messageOf } from '../../support/index.ts';
import { Interrupted } from '../../support/index-node.ts';

/** Opens a URL in the system's default browser. */
export function openBrowser(address: string, say: (text: string) => void): void {
  const openers: Readonly<Record<string, readonly string[]>> = {
    darwin: ['open'],
    win32: ['cmd', '/c', 'start', ''],
  };
  const [program = 'xdg-open', ...args] = openers[process.platform] ?? [];
  const child = spawn(program, [...args, address], { stdio: 'ignore', detached: true });
  child.on('error', () => say('Could not open a browser; use the URL above.\n'));
  child.unref();
}

/**
 * The folder with the page. In a clone, the page is rebuilt first if needed.
 * @param isQuick skips the slow part of that build, which only the pages of real bugs use
 * @throws TlaError `usage` if the page is missing
 */
export function pageFolder(isQuick = false): string {
  const root = packageRoot();
  const folder = join(root, 'dist', 'explorer');
  const script = join(root, 'scripts', 'build-explorer.ts');
  if (existsSync(script)) {
    // The script's output goes straight to stderr, so that the user sees at once that it builds.
    const { status, signal } = spawnSync(
      process.execPath,
      ['--import', 'tsx', script, ...(isQuick ? ['--quick'] : [])],
      { cwd: root, stdio: ['ignore', 2, 2] },
    );
    if (signal === 'SIGINT') throw new Interrupted();
    if (status !== 0) throw usageError('The page was not built, because of the error above');
  }
  if (!existsSync(join(folder, 'index.html')))
    throw usageError(`The page is not in ${folder}: the package is damaged`);
  return folder;
}

const TYPES: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.json': 'application/json',
  '.png': 'image/png',
  '.gz': 'application/gzip',
};

/** Generated files, by path. Each is generated again for every request. */
export type Made = ReadonlyMap<string, () => string>;

/**
 * The files of a folder, by their URL paths. Only these paths are served, so `..` cannot escape the
 * folder.
 */
function filesOf(folder: string): ReadonlyMap<string, string> {
  const entries = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) =>
    entry.isFile(),
  );
  return new Map(
    entries.map((entry) => {
      const file = join(entry.parentPath, entry.name);
      return [`/${relative(folder, file).replaceAll('\\', '/')}`, file];
    }),
  );
}

function serverOf(folder: string, made: Made): Server {
  const files = filesOf(folder);
  return createServer((request, response) => {
    const { pathname } = new URL(request.url ?? '/', 'http://localhost');
    const path = pathname === '/' ? '/index.html' : pathname;
    const headers = {
      'content-type': TYPES[extname(path)] ?? 'application/octet-stream',
      'cache-control': 'no-cache',
    };
    const file = files.get(path);
    const make = made.get(path);
    if (request.method !== 'GET' && request.method !== 'HEAD')
      response.writeHead(405, { allow: 'GET, HEAD' }).end();
    else if (make !== undefined) {
      try {
        const text = make();
        response.writeHead(200, headers).end(text);
      } catch (error) {
        response
          .writeHead(500, { 'content-type': 'text/plain; charset=utf-8' })
          .end(messageOf(error));
      }
    } else if (file === undefined)
      response.writeHead(404, { 'content-type': 'text/plain' }).end('not found\n');
    else {
      response.writeHead(200, headers);
      createReadStream(file)
        .on('error', () => response.destroy())
        .pipe(response);
    }
  });
}

/** @param port 0 selects any free port @throws TlaError `usage` if the port is in use */
export async function serve(
  folder: string,
  made: Made,
  port: number,
): Promise<{ readonly address: string; close(): void }> {
  const server = serverOf(folder, made);
  const listening = await new Promise<AddressInfo>((resolve, reject) => {
    server.once('error', (error: NodeJS.ErrnoException) =>
      reject(
        error.code === 'EADDRINUSE'
          ? usageError(`Port ${port} is in use; name another one with --port`)
          : error,
      ),
    );
    server.listen(port, '127.0.0.1', () => {
      const at = server.address();
      if (typeof at === 'object' && at !== null) resolve(at);
    });
  });
  const close = (): void => {
    server.close();
    server.closeAllConnections();
  };
  return { address: `http://localhost:${listening.port}/`, close };
}
