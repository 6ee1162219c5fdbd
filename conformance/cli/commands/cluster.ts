/**
 * `lockstep cluster` runs several nodes on this machine. On a terminal it redraws a table and reads
 * keys, and elsewhere it prints a line for each change.
 */

import { execFileSync } from 'node:child_process';
import { openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { isatty, ReadStream } from 'node:tty';
import { type Command, Option } from 'commander';
import { PROTOCOLS } from '../../../src/replica/protocols/index.ts';
import {
  type Cluster,
  type ClusterOptions,
  isReady,
  isServing,
  look,
  type Row,
  startCluster,
} from '../../clusters/index.ts';
import { colorsFor } from '../../runner/index-node.ts';
import { alignColumns, counted, grouped } from '../../support/index.ts';
import { nodeArgs } from '../../support/index-node.ts';
import { fits, fitted, paragraph } from '../print/layout.ts';
import { EXIT, type Host, type Io } from '../shared/host.ts';
import { naturalNumber, positiveInteger } from '../shared/options.ts';

type Flags = ClusterOptions & { readonly json?: true };

export function registerCluster(program: Command, host: Host): void {
  program
    .command('cluster')
    .description(
      'Runs several nodes on this machine as child processes, which stop when the command stops. Every node serves HTTP and Redis clients, such as redis-cli.',
    )
    .option('--nodes <number>', 'number of nodes (default: 3)', positiveInteger('--nodes'))
    .addOption(
      new Option('--protocol <name>', 'the consensus protocol (default: raft)').choices(PROTOCOLS),
    )
    .option(
      '--groups <number>',
      'number of consensus groups that the keys are divided among (default: 1)',
      positiveInteger('--groups'),
    )
    .option(
      '--data <folder>',
      'store the data in this folder, and reuse any data already there (default: a temporary folder, deleted on exit)',
    )
    .option(
      '--resp-port <port>',
      'Redis port of the first node; the other nodes use the following ports; 0 picks free ports',
      naturalNumber('--resp-port'),
      6380,
    )
    .option(
      '--http-port <port>',
      'HTTP port of the first node (default: --resp-port plus 100)',
      naturalNumber('--http-port'),
    )
    .option(
      '--lease-reads',
      'Raft only: let the leader serve reads under a lease, without contacting a quorum for each read',
    )
    .option(
      '--accept-quorum <number>',
      'MultiPaxos only: number of nodes that must accept a command (default: a majority)',
      positiveInteger('--accept-quorum'),
    )
    .option('--trace <folder>', "write each node's trace log to this folder, for lockstep validate")
    .option(
      '--replace <name>',
      'with --data: replace this node, whose data directory was lost, with a new node',
    )
    .option(
      '--json',
      'once the cluster is ready, print a JSON document that lists the nodes, including any that failed to start',
    )
    .action(async (flags: Flags) => host.exit(await run(host, flags)));
}

async function run(host: Host, flags: Flags): Promise<number> {
  const { io } = host;
  const cluster = await startCluster(
    io.cwd,
    flags,
    nodeArgs(new URL('../main.ts', import.meta.url)),
  );
  const session = new Session(io, cluster, flags.json === true);
  return session.run().finally(() => session.end());
}

/** The interval between two polls of the nodes, in milliseconds. */
const POLL_MS = 500;
/** Part of the message of a node that has lost its folder (src/node/server/start.ts). */
const LOST = /contains no cluster|has lost what it knew/;
const CTRL_C = '\u0003';

class Session {
  private readonly io: Io;
  private readonly cluster: Cluster;
  private readonly json: boolean;
  /** The number of lines that the last table took. */
  private height = 0;
  private keys: ReadStream | undefined;
  private rows: readonly Row[] = [];
  private isServing = false;
  private isLeaving = false;
  private isReplacing = false;
  /** The pending command key (k, p, r or x), which waits for the number of a node. */
  private verb = '';

  constructor(io: Io, cluster: Cluster, json: boolean) {
    this.io = io;
    this.cluster = cluster;
    this.json = json;
  }

  /**
   * Watches the nodes until the user quits, or until all of them have failed to start.
   * @returns the exit code
   */
  async run(): Promise<number> {
    const { io } = this;
    io.setOutputOnAbort({
      stdout: '',
      stderr: 'the nodes were killed\n',
      exitCode: EXIT.internal,
      patience: 15_000,
    });
    if (io.live) this.keys = openKeys((key) => this.press(key));
    const { nodes, members, folder } = this.cluster;
    const { protocol } = folder.shape;
    io.err(
      `${counted(members.places.length, 'node')} with ${protocol}; data and messages of the nodes are in ${folder.path}\n`,
    );
    for (;;) {
      const rows = await look(members.places, (name) => nodes.life(name), this.rows, POLL_MS);
      this.show(rows);
      this.rows = rows;
      members.endFounding(nodes, rows);
      members.settle(rows);
      if (!this.isServing && isReady(rows)) this.serve();
      const end = performance.now() + POLL_MS;
      while (performance.now() < end) {
        if (this.isLeaving || io.interrupted()) return EXIT.ok;
        await sleep(50);
      }
      if (!this.isServing && rows.every(({ life }) => life.is === 'down')) return this.failed();
    }
  }

  /** Stops the nodes, and prints whether their data was kept. */
  async end(): Promise<void> {
    this.keys?.setRawMode(false).destroy();
    await this.cluster.nodes.stop();
    const { path, isTemporary } = this.cluster.folder;
    this.io.err(
      isTemporary
        ? `all nodes have stopped; ${path} was removed\n`
        : `all nodes have stopped; --data ${path} continues with their data\n`,
    );
  }

  private show(rows: readonly Row[]): void {
    if (this.io.live)
      this.redraw([...table(rows, this.io.columns, this.io.colors), ...this.hints()]);
    else for (const line of changes(this.rows, rows)) this.io.err(`${line}\n`);
  }

  /**
   * Replaces the last table. No line may wrap, because the cursor would then not return to the
   * table's top.
   */
  private redraw(lines: readonly string[]): void {
    const erase = this.height === 0 ? '' : `\u001b[${this.height}A\r\u001b[J`;
    this.height = lines.length;
    this.io.err(erase + lines.map((line) => `${line}\n`).join(''));
  }

  private hints(): readonly string[] {
    const [first] = this.cluster.members.places;
    const keys =
      this.keys === undefined
        ? 'Ctrl-C ends'
        : 'k1 kills n1, p1 pauses it, r1 restarts it, x1 replaces it; q quits';
    return [`redis-cli -p ${first?.resp}`, `${keys} ${this.verb}`.trimEnd()].flatMap((text) =>
      paragraph(text, this.io.columns - 1).split('\n'),
    );
  }

  private serve(): void {
    this.isServing = true;
    // The messages go above the next table, which would otherwise erase them.
    if (this.io.live) this.redraw([]);
    const { path, isTemporary, shape } = this.cluster.folder;
    const nodes = this.rows.map(({ name, resp, http, life }) => {
      const pid = life.is === 'running' ? life.pid : undefined;
      return { name, pid, respPort: resp, httpPort: http };
    });
    const down = this.rows.flatMap(({ name, life }) =>
      life.is === 'down' ? [{ name, why: life.why, said: this.setOutputOnAbort(name) }] : [],
    );
    if (this.json) {
      const document = {
        protocol: shape.protocol,
        groups: shape.groups,
        data: path,
        temporary: isTemporary,
        nodes,
        down,
      };
      this.io.out(`${JSON.stringify(document)}\n`);
    }
    for (const { name, said } of down) {
      this.io.err(`${name} does not serve: ${said}\n`);
      if (LOST.test(said)) this.io.err(`--replace ${name} replaces it with a new node\n`);
    }
    if (!this.io.live)
      this.io.err(`the cluster serves: redis-cli -p ${this.rows.find(isServing)?.resp}\n`);
  }

  private press(key: string): void {
    const place = this.cluster.members.places.find(({ name }) => name === `n${key}`);
    if (key === CTRL_C || key === 'q') this.isLeaving = true;
    else if (place === undefined) this.verb = 'kprx'.includes(key) ? key : '';
    else {
      if (this.verb === 'k') this.cluster.nodes.kill(place.name);
      if (this.verb === 'p') this.cluster.nodes.pause(place.name);
      if (this.verb === 'r') this.cluster.nodes.start(place.name);
      if (this.verb === 'x') void this.replace(place.name);
      this.verb = '';
    }
  }

  /** Only one node is replaced at a time, because the others are needed for a majority. */
  private async replace(name: string): Promise<void> {
    if (this.isReplacing) return;
    this.isReplacing = true;
    await this.cluster.members.replace(this.cluster.nodes, name, (other, since) =>
      this.rows.some((row) => row.name === other && isServing(row) && (row.said?.at ?? 0) > since),
    );
    this.isReplacing = false;
  }

  /** Prints the error of each node, after all of them have failed to start. */
  private failed(): number {
    for (const { name } of this.cluster.members.places)
      this.io.err(`${name}: ${this.setOutputOnAbort(name)}\n`);
    return EXIT.internal;
  }

  /**
   * The error with which a node exited: the text after its last timestamped line (plain or JSON),
   * or else the end of its log.
   */
  private setOutputOnAbort(name: string): string {
    const said = readFileSync(join(this.cluster.folder.path, `${name}.log`), 'utf8').trimEnd();
    const lines = said.split('\n');
    const end = lines
      .slice(lines.findLastIndex((line) => /^(\{"time":")?\d{4}-\d\d-\d\dT/.test(line)) + 1)
      .join('\n');
    return (end === '' ? said : end).slice(-1000);
  }
}

const COLUMNS = ['node', 'redis', 'http', 'role', 'term', 'commit', 'lag', 'ops/s', 'p99'] as const;
/** The table always shows the role. */
const MIN_COLUMNS = COLUMNS.indexOf('role') + 1;

function milliseconds(seconds: number | undefined): string {
  if (seconds === undefined) return '-';
  return seconds === Number.POSITIVE_INFINITY ? '> 10 s' : `< ${seconds * 1000} ms`;
}

/** The role of a node, or the reason why it has none. */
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
  const isNumber = (column: number): boolean =>
    COLUMNS[column] !== 'node' && COLUMNS[column] !== 'role';
  // A narrow terminal loses whole columns, from the right.
  const narrowed = (count: number): readonly string[] => {
    const lines = alignColumns(
      [COLUMNS, ...rows.map(cells)].map((row) => row.slice(0, count)),
      isNumber,
    );
    return count <= MIN_COLUMNS || lines.every((line) => fits(line, columns))
      ? lines
      : narrowed(count - 1);
  };
  return narrowed(COLUMNS.length).map((text, at) => {
    const fitting = fitted(text, columns);
    const row = rows[at - 1];
    if (row === undefined) return colors.dim(fitting);
    if (row.life.is === 'down') return colors.red(fitting);
    if (row.said === undefined) return colors.yellow(fitting);
    return row.said.groups.some((g) => g.role === 'leader') ? colors.green(fitting) : fitting;
  });
}

/** A line for each event since the last poll. */
function changes(before: readonly Row[], rows: readonly Row[]): readonly string[] {
  const lines: string[] = [];
  for (const [n, { name, life, said }] of rows.entries()) {
    const old = before[n];
    if (life.is === 'down' && old?.life.is === 'running')
      lines.push(`${name} has ended: ${life.why}`);
    if (said !== undefined && old?.said === undefined) lines.push(`${name} answers`);
    for (const [group, { role, term }] of (said?.groups ?? []).entries()) {
      const was = old?.said?.groups[group];
      if (role !== 'leader' || (was?.role === 'leader' && was.term === term)) continue;
      lines.push(
        `${name} leads${(said?.groups.length ?? 0) > 1 ? ` group ${group}` : ''} in term ${term}`,
      );
    }
  }
  return lines;
}

/**
 * Whether this process is in the foreground. The system stops a background process that changes the
 * terminal's settings.
 */
function isInForeground(): boolean {
  // The program's name may contain anything, so the fields start after it: state, parent, group,
  // session, terminal, foreground group.
  const fields = (text: string): readonly string[] =>
    text
      .slice(text.lastIndexOf(')') + 1)
      .trim()
      .split(/\s+/);
  if (process.platform === 'linux') {
    const [, , group, , , foreground] = fields(readFileSync('/proc/self/stat', 'utf8'));
    return group === foreground;
  }
  const [group, foreground] = fields(
    execFileSync('ps', ['-o', 'pgid=,tpgid=', '-p', String(process.pid)], { encoding: 'utf8' }),
  );
  return group === foreground;
}

/**
 * Reads keys from /dev/tty, because a worker thread has no stdin. Ctrl-C then arrives as an
 * ordinary key.
 * @returns undefined if there is no terminal
 */
function openKeys(hear: (key: string) => void): ReadStream | undefined {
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
    return stream;
  } catch {
    return undefined;
  }
}
