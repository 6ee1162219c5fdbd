/**
 * `lockstep cluster`: several nodes on this machine, as processes, from their start to their end. A terminal shows a table that is drawn anew, and hears
 * keys; elsewhere there is a line for each change.
 */

import { execFileSync } from 'node:child_process';
import { mkdirSync, openSync, readFileSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { isatty, ReadStream } from 'node:tty';
import { type Command, Option } from 'commander';
import { PROTOCOLS, type ProtocolName } from '../../../src/replica/protocols/index.ts';
import { usageError } from '../../checker/common/errors.ts';
import { type Folder, openFolder, Roster } from '../../cluster/folder.ts';
import { Members, Nodes, Ports } from '../../cluster/nodes.ts';
import { isReady, isServing, look, type Row } from '../../cluster/watch.ts';
import { nodeArgs } from '../../engines/threads.ts';
import { colorsFor } from '../../report/colors.ts';
import { counted, grouped } from '../../text/numbers.ts';
import { EXIT, type Host, type Io } from '../shared/host.ts';
import { naturalNumber, positiveInteger } from '../shared/options.ts';

interface Flags {
  readonly nodes?: number;
  readonly protocol?: ProtocolName;
  readonly groups?: number;
  readonly data?: string;
  readonly respPort: number;
  readonly httpPort?: number;
  readonly leaseReads?: true;
  readonly acceptQuorum?: number;
  readonly trace?: string;
  readonly replace?: string;
  readonly json?: true;
}

/** More nodes than that on one machine show nothing. */
const MAX_NODES = 9;

export function registerCluster(program: Command, host: Host): void {
  program
    .command('cluster')
    .description(
      'Runs several nodes on this machine, as processes that end with this one. Every node serves Redis clients, such as redis-cli, and HTTP.',
    )
    .option('--nodes <number>', 'number of nodes (default: 3)', positiveInteger('--nodes'))
    .addOption(new Option('--protocol <name>', 'the consensus protocol (default: raft)').choices(PROTOCOLS))
    .option('--groups <number>', 'number of groups that share the keys (default: 1)', positiveInteger('--groups'))
    .option('--data <folder>', 'keep the data in this folder, and reuse what it has (default: a temporary folder, removed at the end)')
    .option(
      '--resp-port <port>',
      'Redis port of the first node; the others count up; 0: any free ports',
      naturalNumber('--resp-port'),
      6380,
    )
    .option('--http-port <port>', 'the same for HTTP (default: 100 above --resp-port)', naturalNumber('--http-port'))
    .option('--lease-reads', 'let a leader answer reads without asking the others each time (Raft)')
    .option(
      '--accept-quorum <number>',
      'number of nodes that must accept a command (MultiPaxos; default: a majority)',
      positiveInteger('--accept-quorum'),
    )
    .option('--trace <folder>', 'write a trace log of each node into this folder, for lockstep validate')
    .option('--replace <name>', 'replace this node, which has lost its folder, with a new one; needs --data')
    .option('--json', 'print a JSON document when the nodes serve, including those that did not start')
    .action(async (flags: Flags) => host.exit(await run(host, flags)));
}

/** @throws TlaError `usage` where there is no such node, or there are too few others */
function replaceIn(roster: Roster, name: string): void {
  const { names } = roster.now;
  if (!names.includes(name)) throw usageError(`--replace ${name}: the nodes are ${names.join(', ')}`);
  if (names.length < 3) throw usageError(`--replace ${name}: the other nodes are no majority, so they cannot add a node`);
  roster.replace(name);
}

async function run(host: Host, flags: Flags): Promise<number> {
  const { io } = host;
  const { nodes, protocol, groups, data, respPort, httpPort, replace, json } = flags;
  if (nodes !== undefined && nodes > MAX_NODES) throw usageError(`--nodes ${nodes}: at most ${MAX_NODES}`);
  const trace = flags.trace === undefined ? undefined : resolve(io.cwd, flags.trace);
  const wanted = { ...(nodes && { nodes }), ...(protocol && { protocol }), ...(groups && { groups }) };
  const folder = openFolder(data === undefined ? undefined : resolve(io.cwd, data), wanted);
  let processes: Nodes;
  let members: Members;
  try {
    // It may be inside the data folder, which has to be opened first.
    if (trace !== undefined) mkdirSync(trace, { recursive: true });
    const count = folder.shape.nodes;
    const ports = new Ports();
    const resp = await ports.from('--resp-port', respPort, count);
    const http = await ports.from('--http-port', httpPort ?? (respPort === 0 ? 0 : respPort + 100), count);
    const roster = new Roster(folder);
    if (replace !== undefined) replaceIn(roster, replace);
    const places = resp.map((port, n) => ({ resp: port, http: http[n] ?? 0 }));
    const program = nodeArgs(new URL('../main.ts', import.meta.url));
    members = new Members(folder, roster, ports, await ports.any(roster.all.length), places, program, trace, flags);
    processes = new Nodes(
      members.places.map((place) => members.launch(place)),
      folder.isTemporary ? folder.path : undefined,
    );
  } catch (error) {
    // From here on the keeper of the nodes removes it.
    if (folder.isTemporary) rmSync(folder.path, { recursive: true, force: true });
    throw error;
  }
  const session = new Session(io, processes, members, folder, json === true);
  try {
    return await session.run();
  } finally {
    await session.end();
  }
}

/** Milliseconds between two looks at the nodes. */
const EVERY = 500;
/** In what a node says that has no folder any more (src/node/server/start.ts). */
const LOST = 'has lost what it knew';
const CTRL_C = '\u0003';

export class Session {
  private readonly io: Io;
  private readonly nodes: Nodes;
  private readonly members: Members;
  private readonly folder: Folder;
  private readonly json: boolean;
  private readonly screen: Screen;
  private keys: Keys | undefined;
  private rows: readonly Row[] = [];
  private isServing = false;
  private isLeaving = false;
  private isReplacing = false;
  /** The key that was pressed before: k, p, r or x, which a number follows. */
  private verb = '';

  constructor(io: Io, nodes: Nodes, members: Members, folder: Folder, json: boolean) {
    [this.io, this.nodes, this.members, this.folder, this.json] = [io, nodes, members, folder, json];
    this.screen = new Screen((text) => io.err(text));
  }

  /** Watches the nodes until the user has enough, or none is left. @returns the exit code */
  async run(): Promise<number> {
    const { io } = this;
    io.lastWords({ stdout: '', stderr: 'the nodes were killed\n', exitCode: EXIT.internal, patience: 15_000 });
    if (io.live) this.keys = openKeys((key) => this.press(key));
    const { protocol } = this.folder.shape;
    io.err(`${counted(this.members.places.length, 'node')} with ${protocol}; data and messages of the nodes are in ${this.folder.path}\n`);
    for (;;) {
      const rows = await look(this.members.places, (name) => this.nodes.life(name), this.rows, EVERY);
      this.show(rows);
      this.rows = rows;
      this.members.settle(rows);
      if (!this.isServing && isReady(rows)) this.serve();
      const end = performance.now() + EVERY;
      while (performance.now() < end) {
        if (this.isLeaving || io.interrupted()) return EXIT.ok;
        await sleep(50);
      }
      if (!this.isServing && rows.every(({ life }) => life.is === 'down')) return this.failed();
    }
  }

  /** Ends the nodes; says what became of the data. */
  async end(): Promise<void> {
    this.keys?.close();
    await this.nodes.stop();
    const { path, isTemporary } = this.folder;
    this.io.err(
      isTemporary ? `all nodes have stopped; ${path} was removed\n` : `all nodes have stopped; --data ${path} continues with their data\n`,
    );
  }

  private show(rows: readonly Row[]): void {
    if (this.io.live) this.screen.draw([...table(rows, this.io.columns, this.io.colors), this.hint()]);
    else for (const line of changes(this.rows, rows)) this.io.err(`${line}\n`);
  }

  private hint(): string {
    const [first] = this.members.places;
    const keys =
      this.keys === undefined
        ? 'Ctrl-C ends'
        : `k1 kills n1, p1 pauses it, r1 restarts it, x1 replaces it with a new node; q quits  ${this.verb}`;
    return `redis-cli -p ${first?.resp}   ${keys}`;
  }

  private serve(): void {
    this.isServing = true;
    const { path, isTemporary, shape } = this.folder;
    const nodes = this.rows.map(({ name, resp, http, life }) => {
      const pid = life.is === 'running' ? life.pid : undefined;
      return { name, pid, respPort: resp, httpPort: http };
    });
    const down = this.rows.flatMap(({ name, life }) => (life.is === 'down' ? [{ name, why: life.why, said: this.lastWords(name) }] : []));
    if (this.json) {
      const document = { protocol: shape.protocol, groups: shape.groups, data: path, temporary: isTemporary, nodes, down };
      this.io.out(`${JSON.stringify(document)}\n`);
    }
    for (const { name, said } of down) {
      this.io.err(`${name} does not serve: ${said}\n`);
      if (said.includes(LOST)) this.io.err(`--replace ${name} replaces it with a new node\n`);
    }
    if (!this.io.live) this.io.err(`the cluster serves: redis-cli -p ${this.rows.find(isServing)?.resp}\n`);
  }

  private press(key: string): void {
    const place = this.members.places.find(({ name }) => name === `n${key}`);
    if (key === CTRL_C || key === 'q') this.isLeaving = true;
    else if (place === undefined) this.verb = 'kprx'.includes(key) ? key : '';
    else {
      if (this.verb === 'k') this.nodes.kill(place.name);
      if (this.verb === 'p') this.nodes.pause(place.name);
      if (this.verb === 'r') this.nodes.start(place.name);
      if (this.verb === 'x') void this.replace(place.name);
      this.verb = '';
    }
  }

  /** One at a time: while a node is away, the others are needed. */
  private async replace(name: string): Promise<void> {
    if (this.isReplacing) return;
    this.isReplacing = true;
    await this.members.replace(this.nodes, name, (other, since) =>
      this.rows.some((row) => row.name === other && isServing(row) && (row.said?.at ?? 0) > since),
    );
    this.isReplacing = false;
  }

  /** All nodes have ended before they served: they have said why. */
  private failed(): number {
    for (const { name } of this.members.places) this.io.err(`${name}: ${this.lastWords(name)}\n`);
    return EXIT.internal;
  }

  /** With what a node ended: what follows the last line with a time, or else the last lines. */
  private lastWords(name: string): string {
    const said = readFileSync(join(this.folder.path, `${name}.log`), 'utf8').trimEnd();
    const lines = said.split('\n');
    const end = lines.slice(lines.findLastIndex((line) => /^\d{4}-\d\d-\d\dT/.test(line)) + 1).join('\n');
    return (end === '' ? said : end).slice(-1000);
  }
}

const COLUMNS = ['node', 'redis', 'http', 'role', 'term', 'commit', 'lag', 'ops/s', 'p99'] as const;
/** Those that are numbers. */
const RIGHT: ReadonlySet<number> = new Set([1, 2, 4, 5, 6, 7, 8]);

function milliseconds(seconds: number | undefined): string {
  if (seconds === undefined) return '-';
  return seconds === Number.POSITIVE_INFINITY ? '> 10 s' : `< ${seconds * 1000} ms`;
}

/** What a node is: its role, or why it has none. */
function roleOf({ life, said }: Row): string {
  if (life.is === 'down') return `down: ${life.why}`;
  if (life.isPaused) return 'paused';
  if (said === undefined) return 'starts';
  const [first, ...others] = said.groups;
  if (first === undefined || others.length === 0) return first?.role ?? 'no groups';
  return `leads ${said.groups.filter((g) => g.role === 'leader').length} of ${said.groups.length}`;
}

function cells(row: Row): readonly string[] {
  const { name, resp, http, said, lag, rate, p99 } = row;
  const place = [name, String(resp), String(http), roleOf(row)];
  if (said === undefined) return place;
  const term = Math.max(0, ...said.groups.map((g) => g.term));
  const commit = said.groups.reduce((sum, g) => sum + g.commit, 0);
  return [...place, grouped(term), grouped(commit), grouped(lag), grouped(rate), milliseconds(p99)];
}

/** A line for each node. @param columns the width of the terminal */
function table(rows: readonly Row[], columns: number, hasColors: boolean): readonly string[] {
  const colors = colorsFor(hasColors);
  const lines = [COLUMNS, ...rows.map(cells)];
  const widths = COLUMNS.map((_, n) => Math.max(...lines.map((line) => (line.length > n ? (line[n]?.length ?? 0) : 0))));
  return lines.map((line, at) => {
    const text = line.map((cell, n) => (RIGHT.has(n) ? cell.padStart(widths[n] ?? 0) : cell.padEnd(widths[n] ?? 0))).join('  ');
    const fitting = text.trimEnd().slice(0, Math.max(20, columns - 1));
    const row = rows[at - 1];
    if (row === undefined) return colors.dim(fitting);
    if (row.life.is === 'down') return colors.red(fitting);
    if (row.said === undefined) return colors.yellow(fitting);
    return row.said.groups.some((g) => g.role === 'leader') ? colors.green(fitting) : fitting;
  });
}

/** What has happened since the last look. */
function changes(before: readonly Row[], rows: readonly Row[]): readonly string[] {
  const lines: string[] = [];
  for (const [n, { name, life, said }] of rows.entries()) {
    const old = before[n];
    if (life.is === 'down' && old?.life.is === 'running') lines.push(`${name} has ended: ${life.why}`);
    if (said !== undefined && old?.said === undefined) lines.push(`${name} answers`);
    for (const [group, { role, term }] of (said?.groups ?? []).entries()) {
      const was = old?.said?.groups[group];
      if (role !== 'leader' || (was?.role === 'leader' && was.term === term)) continue;
      lines.push(`${name} leads${(said?.groups.length ?? 0) > 1 ? ` group ${group}` : ''} in term ${term}`);
    }
  }
  return lines;
}

/** Draws lines where the last ones were. */
class Screen {
  private height = 0;
  private readonly write: (text: string) => void;

  constructor(write: (text: string) => void) {
    this.write = write;
  }

  draw(lines: readonly string[]): void {
    // Up to the first line, and away with all that follows.
    const up = this.height === 0 ? '' : `\u001b[${this.height}A\r\u001b[J`;
    this.height = lines.length;
    this.write(up + lines.map((line) => `${line}\n`).join(''));
  }
}

interface Keys {
  close(): void;
}

/** Is this process in the foreground of its terminal? One in the background that changes the terminal is stopped by the system. */
function isInForeground(): boolean {
  // After the name of the program, which may contain anything: state, parent, group, session, terminal, and the group in its foreground.
  const fields = (text: string): readonly string[] =>
    text
      .slice(text.lastIndexOf(')') + 1)
      .trim()
      .split(/\s+/);
  if (process.platform === 'linux') {
    const [, , group, , , foreground] = fields(readFileSync('/proc/self/stat', 'utf8'));
    return group === foreground;
  }
  const [group, foreground] = fields(execFileSync('ps', ['-o', 'pgid=,tpgid=', '-p', String(process.pid)], { encoding: 'utf8' }));
  return group === foreground;
}

/**
 * Hears keys, also in a thread that has no standard input. Ctrl-C is then a key like any other.
 * @returns `undefined` where there is no terminal to read from
 */
function openKeys(hear: (key: string) => void): Keys | undefined {
  if (process.platform === 'win32') return undefined;
  try {
    if (!isInForeground()) return undefined;
    const fd = openSync('/dev/tty', 'r');
    if (!isatty(fd)) return undefined;
    const stream = new ReadStream(fd);
    stream.setRawMode(true);
    stream.setEncoding('utf8');
    stream.on('data', (text: string) => {
      for (const key of text) hear(key);
    });
    stream.on('error', () => {});
    return {
      close: () => {
        stream.setRawMode(false);
        stream.destroy();
      },
    };
  } catch {
    return undefined;
  }
}
