/** `lockstep explore`: a page to step through a protocol or a specification, served on this machine or written to a folder. */

import { spawn, spawnSync } from 'node:child_process';
import { cpSync, createReadStream, existsSync, readdirSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { extname, join, relative, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Command } from 'commander';
import { bindings } from '../../bindings/index.ts';
import { catalogues } from '../../bindings/mutants.ts';
import { isFolder } from '../../engines/files.ts';
import { readTextFile } from '../../engines/read.ts';
import { titleOf } from '../../lockstep/binding.ts';
import { packageRoot } from '../conform/catalogue.ts';
import { SUBJECT_FILE, subjectOf } from '../explorer-link.ts';
import { appended, findModel, type Parts, repeated, type SpecOptions } from '../files.ts';
import { EXIT, type Host, nameList, naturalNumber, usageError } from '../host.ts';

interface Flags extends SpecOptions, Parts {
  readonly model?: string;
  readonly mutant?: string;
  readonly at?: string;
  readonly port: number;
  readonly open?: true;
  readonly out?: string;
}

/** Always the same, so that a link still leads somewhere tomorrow. */
const PORT = 4747;

export function registerExplore(program: Command, host: Host): void {
  program
    .command('explore')
    .description(
      'Serves a page on this machine that shows servers, messages, possible steps, and specification and code side by side. It also opens a specification without code, and the trace logs of a cluster. See docs/explorer.md.',
    )
    .argument('[subject...]', `${protocolNames().join(', ')}, SPEC.tla, or trace logs (default: choose on the page)`)
    .option('--model <name>', 'the model of the protocol')
    .option('--mutant <id>', 'put a known bug into the code of the protocol, such as R1; lockstep mutate lists them')
    .option('--at <state>', 'start in this state, as a report names it', stateOption)
    .option('--config <file>', 'the configuration of SPEC.tla (default: SPEC.cfg beside it)')
    .option('--library <folder>', 'another folder to search for modules; repeatable', appended, [])
    .option('--init <name>', 'the initial predicate; this and the next six say what the configuration would, as for lockstep check')
    .option('--next <name>', 'the next-state relation')
    .option('--spec <name>', 'a specification with both')
    .option('--invariant <name>', 'an invariant; repeatable', repeated(String))
    .option('--inv <names>', 'several invariants, separated by commas', nameList('--inv'))
    .option('--property <name>', 'a property; repeatable', repeated(String))
    .option('--constant <N=value>', 'the value of a constant; repeatable', repeated(String))
    .option('--port <port>', 'port of the page; 0: any free port', naturalNumber('--port'), PORT)
    .option('--open', 'open the page in the browser')
    .option('--out <folder>', 'write the page to this folder, to host it anywhere, and serve nothing')
    .action(async (subjects: readonly string[], flags: Flags) => host.exit(await run(host, subjects, flags)));
}

/** `0.3.1:9f0c...`, or the way alone, as the part of the address that says it. */
function stateOption(text: string): string {
  const [, path, state] = /^(\d+(?:\.\d+)*)(?::([0-9a-f]{16}))?$/.exec(text) ?? [];
  if (path === undefined) throw usageError(`--at needs a state as a report names it, such as 0.3.1, not ${JSON.stringify(text)}`);
  return `?path=${path}${state === undefined ? '' : `&state=${state}`}`;
}

interface Wanted {
  /** The part of the address after the page. */
  readonly link: string;
  readonly made: Made;
}

/** What is served beside the page. What is missing is said here, and not in the browser. */
function beside(make: () => string, at = ''): Wanted {
  make();
  return { link: `#file/${SUBJECT_FILE}${at}`, made: new Map([[`/${SUBJECT_FILE}`, make]]) };
}

const SPEC_OPTIONS: readonly (keyof Flags)[] = ['config', 'init', 'next', 'spec', 'invariant', 'inv', 'property', 'constant'];

/** Refuses options that would have no effect. @throws TlaError `usage` */
function refuseOptions(flags: Flags, options: readonly (keyof Flags)[], needed: string): void {
  const given = options.find((option) => flags[option] !== undefined);
  if (given !== undefined) throw usageError(`--${given} needs ${needed}; the protocols are: ${protocolNames().join(', ')}`);
}

function wantedBy(host: Host, subjects: readonly string[], flags: Flags): Wanted {
  const { cwd } = host.io;
  const { model, mutant, at = '' } = flags;
  const none: Made = new Map();
  const [subject, ...others] = subjects;
  const isProtocol = bindings.some((binding) => titleOf(binding) === subject);
  if (!isProtocol) refuseOptions(flags, ['model', 'mutant'], 'a protocol');
  if (isProtocol || subject === undefined || subject.endsWith(LOG)) refuseOptions(flags, SPEC_OPTIONS, 'a specification, SPEC.tla');
  if (subject === undefined) return { link: '', made: none };
  if (subjects.every((path) => path.endsWith(LOG) || (isFolder(cwd, path) && logsIn(cwd, path).length > 0)))
    return beside(() => logsDocument(cwd, subjects));
  if (others.length > 0) throw usageError('One protocol or specification can be opened at a time; only trace logs (*.ndjson) go together');
  const link = protocolLink(subject, model, mutant);
  // A state is one of a model: without one, the page would choose it.
  if (link !== undefined && at !== '' && model === undefined) throw usageError('--at needs --model: it is a state of that');
  if (link !== undefined) return { link: `${link}${at}`, made: none };
  if (!/\.tla$/.test(subject) && !existsSync(resolve(cwd, `${subject}.tla`)))
    throw usageError(`There is no protocol or specification ${subject}; protocols are: ${protocolNames().join(', ')}`);
  return beside(() => subjectDocument(host, subject, flags), at);
}

async function run(host: Host, subjects: readonly string[], flags: Flags): Promise<number> {
  const { io } = host;
  const { link, made } = wantedBy(host, subjects, flags);
  const folder = pageFolder((text) => io.err(text));
  if (flags.out !== undefined) {
    const out = resolve(io.cwd, flags.out);
    if (existsSync(out) && readdirSync(out).length > 0 && !existsSync(join(out, 'index.html')))
      throw usageError(`${flags.out} has other files; name an empty folder with --out`);
    cpSync(folder, out, { recursive: true });
    for (const [path, make] of made) writeFileSync(join(out, path), make());
    io.out(
      `The page is in ${flags.out}; any server of static files can host it${link === '' ? '' : `, with ${link} after its address`}.\n`,
    );
    return EXIT.ok;
  }
  const { address, close } = await serve(folder, made, flags.port);
  io.lastWords({ stdout: '', stderr: '', exitCode: EXIT.ok });
  io.out(`${address}${link}\n`);
  io.err('Press Ctrl-C to stop.\n');
  if (flags.open === true) openBrowser(`${address}${link}`, (text) => io.err(text));
  while (!io.interrupted()) await sleep(100);
  close();
  return EXIT.ok;
}

/** Asks the system for its browser. */
function openBrowser(address: string, say: (text: string) => void): void {
  const [program, ...args] =
    process.platform === 'darwin' ? ['open'] : process.platform === 'win32' ? ['cmd', '/c', 'start', ''] : ['xdg-open'];
  const child = spawn(program ?? '', [...args, address], { stdio: 'ignore', detached: true });
  child.on('error', () => say('Could not open a browser; use the address above.\n'));
  child.unref();
}

/**
 * The part of the address that names a protocol, with its model and a bug in its code if they were asked for; undefined where the name is not a protocol's.
 * @throws TlaError (usage) for an unknown model or bug
 */
export function protocolLink(name: string, model: string | undefined, mutant: string | undefined): string | undefined {
  const binding = bindings.find((b) => titleOf(b) === name);
  if (binding === undefined) return undefined;
  const catalogue = catalogues.find(({ protocol }) => protocol === name);
  const models = [...new Set([...binding.models, ...(catalogue?.models ?? [])].map((m) => m.name))];
  const ids = catalogue?.mutants.map(({ id }) => id) ?? [];
  if (mutant !== undefined && !ids.includes(mutant)) throw usageError(`${name} has no mutant ${mutant}; there are: ${ids.join(', ')}`);
  if (model === undefined && mutant === undefined) return `#${encodeURIComponent(name)}`;
  const chosen = model ?? models[0] ?? '';
  if (!models.includes(chosen)) throw usageError(`${name} has no model ${model}; there are: ${models.join(', ')}`);
  return `#${[name, chosen, ...(mutant === undefined ? [] : [mutant])].map(encodeURIComponent).join('/')}`;
}

export function protocolNames(): readonly string[] {
  return bindings.filter((b) => b.relation !== 'refines').map(titleOf);
}

/** The specification with its configuration and all modules that it reads, as the files are now. @throws TlaError (usage) */
export function subjectDocument(host: Host, path: string, options: SpecOptions & Parts): string {
  return JSON.stringify(subjectOf(findModel(host, path, options)));
}

/** How the names of trace logs end. */
const LOG = '.ndjson';

function logsIn(cwd: string, folder: string): readonly string[] {
  return readdirSync(resolve(cwd, folder))
    .filter((name) => name.endsWith(LOG))
    .sort()
    .map((name) => join(folder, name));
}

/** @throws TlaError (usage) where a log cannot be read */
function logsDocument(cwd: string, paths: readonly string[]): string {
  const logs = paths.flatMap((path) => (isFolder(cwd, path) ? logsIn(cwd, path) : [path]));
  const missing = logs.find((path) => !existsSync(resolve(cwd, path)));
  if (missing !== undefined) throw usageError(`The log ${missing} cannot be read: there is no such file`);
  return JSON.stringify({ kind: 'logs', files: logs.map((path) => ({ path, text: readTextFile(resolve(cwd, path)) })) });
}

/** @returns the folder with the page. @throws TlaError (usage) where it is not there and cannot be built */
export function pageFolder(say: (text: string) => void): string {
  const root = packageRoot();
  const folder = join(root, 'dist', 'explorer');
  const script = join(root, 'scripts', 'build-explorer.ts');
  if (existsSync(script)) {
    const { status, stderr } = spawnSync(process.execPath, ['--import', 'tsx', script, '--if-changed'], { cwd: root, encoding: 'utf8' });
    if (status !== 0) {
      say(stderr);
      throw usageError('The page was not built: run npm run build-explorer to see why');
    }
  }
  if (!existsSync(join(folder, 'index.html'))) throw usageError(`The page is not in ${folder}: the package is damaged`);
  return folder;
}

const TYPES: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.json': 'application/json',
  '.gz': 'application/gzip',
};

/** What is served besides the folder: made anew for each request. */
export type Made = ReadonlyMap<string, () => string>;

/** The files of a folder by their path in an address. A path that is not among them leads nowhere, `..` included. */
function filesOf(folder: string): ReadonlyMap<string, string> {
  const entries = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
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
    const headers = { 'content-type': TYPES[extname(path)] ?? 'application/octet-stream', 'cache-control': 'no-cache' };
    const [file, make] = [files.get(path), made.get(path)];
    if (request.method !== 'GET' && request.method !== 'HEAD') response.writeHead(405, { allow: 'GET, HEAD' }).end();
    else if (make !== undefined) {
      try {
        const text = make();
        response.writeHead(200, headers).end(text);
      } catch (error) {
        response
          .writeHead(500, { 'content-type': 'text/plain; charset=utf-8' })
          .end(error instanceof Error ? error.message : String(error));
      }
    } else if (file === undefined) response.writeHead(404, { 'content-type': 'text/plain' }).end('not found\n');
    else {
      response.writeHead(200, headers);
      createReadStream(file)
        .on('error', () => response.destroy())
        .pipe(response);
    }
  });
}

/** @param port 0: any @throws TlaError (usage) where the port is taken */
export async function serve(folder: string, made: Made, port: number): Promise<{ readonly address: string; close(): void }> {
  const server = serverOf(folder, made);
  const listening = await new Promise<AddressInfo>((resolve, reject) => {
    server.once('error', (error: NodeJS.ErrnoException) =>
      reject(error.code === 'EADDRINUSE' ? usageError(`Port ${port} is in use; name another one with --port`) : error),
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
