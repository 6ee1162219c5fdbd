/**
 * One run: starts a cluster and clients, injects faults in turn, and checks the clients' history.
 */
import { execFile } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { judgeHistory, violationText } from '../../conformance/clusters/linearizability/index.ts';
import { keyValueModel } from '../../conformance/clusters/linearizability/key-value.ts';
import { type Random, randomOf } from '../../src/replica/random.ts';
import { Clients, type History } from './clients.ts';
import { Cluster, type ServerArgs } from './cluster/cluster.ts';
import { RedisClient } from './cluster/redis-client.ts';
import { type Fault, Problem, type RunVerdict, type Witness, worst } from './faults/fault.ts';

export interface RunOptions {
  readonly protocol: string;
  readonly rounds: number;
  readonly faults: readonly Fault[];
  readonly seed: number;
  /** The built command. */
  readonly program: string;
  /** The directory for data, logs and the evidence of a failure. */
  readonly folder: string;
  readonly port: number;
  /** Seconds within which all servers must serve again after a fault ends. */
  readonly recovery: number;
  /** No round starts after this time, as measured by `performance.now`. */
  readonly until: number;
  /** Keeps the data, logs and history even if the run passes. */
  readonly keep?: boolean;
  readonly say: (text: string) => void;
}

interface Explained {
  readonly events: number;
  readonly seconds: number;
}

export interface RunReport {
  readonly protocol: string;
  readonly verdict: RunVerdict;
  readonly rounds: number;
  readonly seed: number;
  readonly operations: number;
  readonly writes: number;
  readonly unanswered: number;
  readonly keys: number;
  /**
   * The number of validated actions in the trace logs, and the time taken. Undefined without logs.
   */
  readonly explained: Explained | undefined;
  readonly seconds: number;
  readonly problems: readonly { readonly by: Witness; readonly message: string }[];
  /** The files of a run that failed or was kept. */
  readonly folder?: string;
}

/** The built command, which validates the logs even if the servers run another program. */
const COMMAND = fileURLToPath(new URL('../../dist/conformance/cli/main.js', import.meta.url));
const NODES = 3;
/** How many times each server can be replaced. */
const SPARES = 3;
const CLIENTS = 8;
/** Clients switch to fresh keys after this many rounds, which keeps each check small. */
const PAGE = 10;

interface Ended {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a Node program to completion. */
function ended(args: readonly string[]): Promise<Ended> {
  return new Promise((resolve) => {
    const child = execFile(process.execPath, [...args], { maxBuffer: 1e8 }, (_, stdout, stderr) =>
      resolve({ status: child.exitCode, stdout, stderr }),
    );
  });
}

/** @throws Problem if the history is not linearizable */
function judge(history: History): void {
  const { verdict, violations, incomplete } = judgeHistory(keyValueModel, history);
  if (verdict === 'violation')
    throw new Problem('safety', violations.map(violationText).join('\n\n'), 'clients');
  if (incomplete.length > 0)
    throw new Problem(
      'incomplete',
      `the search did not end for these keys: ${incomplete.join(', ')}`,
      'clients',
    );
}

class Run {
  private readonly options: RunOptions;
  private readonly cluster: Cluster;
  private readonly random: Random;
  private readonly began = performance.now();
  private readonly lines: string[] = [];
  private clients: Clients | undefined;
  private dead: string | undefined;
  private rounds = 0;
  private readonly traces: boolean;
  private explained: Explained | undefined;

  constructor(options: RunOptions) {
    this.options = options;
    this.random = randomOf(options.seed, 'faults');
    const { program, protocol, folder, port, faults } = options;
    const died = (server: string, how: string): void => {
      this.dead ??= `${server} ended by itself: ${how}`;
    };
    // A full disk leaves a gap in the trace log, which would fail validation.
    this.traces = !faults.some(({ leavesGaps }) => leavesGaps);
    const spares = faults.some(({ hasSpares }) => hasSpares) ? SPARES : 0;
    const args = (server: number): ServerArgs => {
      const all = faults.map((fault) => fault.args?.(server, protocol));
      return {
        node: all.flatMap((each) => each?.node ?? []),
        command: all.flatMap((each) => each?.command ?? []),
      };
    };
    const nodes = Math.max(NODES, ...faults.map(({ servers = 0 }) => servers));
    this.cluster = new Cluster({
      program,
      protocol,
      folder,
      port,
      nodes,
      spares,
      args,
      traces: this.traces,
      died,
    });
  }

  async run(): Promise<RunReport> {
    const problems: Problem[] = [];
    try {
      await this.rounded();
    } catch (error) {
      if (!(error instanceof Problem)) throw error;
      problems.push(error);
    } finally {
      await this.clients?.end();
      await this.cluster.close();
    }
    if (this.traces) problems.push(...(await this.validated()));
    const history = this.clients?.history() ?? [];
    const report = {
      protocol: this.options.protocol,
      verdict: worst(problems.map(({ verdict }) => verdict)),
      rounds: this.rounds,
      seed: this.options.seed,
      operations: history.length,
      writes: history.filter(
        ({ op, answer }) => answer !== undefined && op.type !== 'get' && op.type !== 'exists',
      ).length,
      unanswered: history.filter(({ answer }) => answer === undefined).length,
      keys: new Set(history.map(({ op }) => op.key)).size,
      explained: this.explained,
      seconds: (performance.now() - this.began) / 1000,
      problems: problems.map(({ by, message }) => ({ by, message })),
    };
    if (problems.length > 0 || this.options.keep)
      return { ...report, folder: this.leave(report, history) };
    rmSync(this.options.folder, { recursive: true, force: true });
    return report;
  }

  /** Validates the logs of all servers against the specification. */
  private async validated(): Promise<readonly Problem[]> {
    const { status, stdout, stderr } = await ended([
      COMMAND,
      'validate',
      ...this.cluster.traces(),
      '--json',
    ]);
    if (status === 20)
      return [
        new Problem(
          'safety',
          `The trace logs are no behaviour of the specification: ${stdout}`,
          'logs',
        ),
      ];
    if (status !== 0)
      return [
        new Problem('incomplete', `The trace logs could not be judged: ${stdout}${stderr}`, 'logs'),
      ];
    const { events, seconds } = JSON.parse(stdout);
    this.explained = { events, seconds };
    return [];
  }

  private async rounded(): Promise<void> {
    const { cluster, options } = this;
    mkdirSync(options.folder, { recursive: true });
    await cluster.links.listen();
    for (const server of cluster.servers) cluster.start(server);
    await this.served();
    const ports = cluster.servers.map((server) => cluster.respPort(server));
    const clients = new Clients({
      count: CLIENTS,
      ports,
      seed: options.seed,
      patience: 2000,
      pause: 20,
    });
    this.clients = clients;
    for (
      let page = 0;
      this.rounds < options.rounds && performance.now() < options.until;
      this.rounds++
    ) {
      if (this.rounds % PAGE === 0) {
        clients.turnPage();
        page = clients.count;
      }
      await this.round();
      judge(clients.history(page));
    }
    await clients.end();
    const keys = await clients.readAll();
    this.note(`${keys} keys were read at the end`);
    const history = clients.history();
    judge(history);
    if (history.every(({ answer, client }) => answer === undefined || client.startsWith('reader')))
      throw new Problem('liveness', 'no operation was answered', 'clients');
    if (
      this.rounds === 0 ||
      (this.rounds < options.rounds && options.rounds < Number.POSITIVE_INFINITY)
    )
      throw new Problem('incomplete', `the time was up after ${this.rounds} rounds`);
  }

  private async round(): Promise<void> {
    const { faults } = this.options;
    const fault = faults[this.random.below(faults.length)];
    if (fault === undefined) throw new RangeError('no fault is wanted');
    await sleep(this.random.between(50, 400));
    await fault.happen(this.cluster, this.random, (text) => this.note(text));
    await this.served();
  }

  /** Waits until every server answers requests. */
  private async served(): Promise<void> {
    const began = performance.now();
    const since = (): number => Math.round(performance.now() - began);
    const { recovery } = this.options;
    let hasFailed = false;
    const fail = (message: string): never => {
      hasFailed = true;
      throw new Problem('liveness', message);
    };
    const steps = this.cluster.servers.map(async (server) => {
      let listens: number | undefined;
      while (!hasFailed) {
        const client = await RedisClient.open(this.cluster.respPort(server));
        if (client !== undefined) listens ??= since();
        if (await this.serves(client)) return `${this.cluster.name(server)} ${listens}/${since()}`;
        if (this.dead !== undefined) fail(this.dead);
        if (since() > recovery * 1000) fail(await this.missing(server));
        await sleep(20);
      }
      return '';
    });
    this.note(
      `all serve; each listened/served after so many ms: ${(await Promise.all(steps)).join(', ')}`,
    );
  }

  /** Describes an unresponsive server, with the status of all servers. */
  private async missing(server: number): Promise<string> {
    const { cluster, options } = this;
    const views = await Promise.all(
      cluster.servers.map(
        async (one) => `${cluster.name(one)}: ${(await cluster.view(one)) ?? 'no answer'}`,
      ),
    );
    return `${cluster.name(server)} did not serve within ${options.recovery} s after the last fault had ended\n${views.join('\n')}`;
  }

  /** Does a server answer a read? */
  private async serves(client: RedisClient | undefined): Promise<boolean> {
    const late = setTimeout(() => client?.close(), 5000);
    const reply = await client?.ask('GET', 'ready');
    clearTimeout(late);
    client?.close();
    return reply !== undefined && reply.type !== 'error';
  }

  private note(text: string): void {
    const line = `${performance.now().toFixed(0)} round ${this.rounds + 1}: ${text}`;
    this.lines.push(line);
    this.options.say(line);
  }

  /** Saves the report and the history beside the servers' data and logs. */
  private leave(report: object, history: History): string {
    const { folder } = this.options;
    writeFileSync(
      join(folder, 'history.ndjson'),
      history.map((o) => `${JSON.stringify(o)}\n`).join(''),
    );
    writeFileSync(join(folder, 'faults.txt'), `${this.lines.join('\n')}\n`);
    writeFileSync(join(folder, 'report.json'), `${JSON.stringify(report, undefined, 2)}\n`);
    return folder;
  }
}

/** Runs a cluster of a protocol through faults. @throws Error where a port is taken */
export function nemesis(options: RunOptions): Promise<RunReport> {
  return new Run(options).run();
}
