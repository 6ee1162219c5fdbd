/**
 * Three real servers of the store, whose clocks differ. The test decides when each operation of a
 * Redis client reaches them.
 */
import { setImmediate } from 'node:timers/promises';
import { expect, onTestFinished } from 'vitest';
import { asGiven } from '../../../../../src/core/assert.ts';
import type { Group } from '../../../../../src/node/server/requests/group.ts';
import type { Replicated } from '../../../../../src/node/server/state/state-machine.ts';
import { LogClock } from '../../../../../src/node/server/time/log-clock.ts';
import type { Store } from '../../../../../src/node/store/kv/data/store.ts';
import { keyStore } from '../../../../../src/node/store/kv/key-store.ts';
import type { KvResponse, StoreOp } from '../../../../../src/node/store/kv/operations.ts';
import type { Serving } from '../../../../../src/node/store/resp/waits.ts';
import { serveResp } from '../../../../../src/node/store/serve-resp.ts';
import { type ProtocolName, withProtocol } from '../../../../../src/replica/protocols/index.ts';
import { NAMES, type TestCluster, threeServersOf } from '../../cluster.ts';
import { command, RawClient } from '../resp/client.ts';

export class SkewedCluster {
  private readonly cluster: TestCluster<StoreOp, KvResponse, Store>;
  private readonly clocks: Map<string, number> = new Map();

  constructor(protocol: ProtocolName) {
    this.cluster = withProtocol(protocol, (runnable) => threeServersOf(keyStore, runnable));
    // The time for the log moves only when a test sets it, although timers run.
    for (const name of NAMES)
      Reflect.set(
        this.group(name),
        'logClock',
        new LogClock(
          () => 0,
          () => this.clock(name),
        ),
      );
    this.until(() => this.cluster.leader() !== undefined);
  }

  get leader(): string {
    return this.cluster.leader() ?? expect.fail('no server leads');
  }

  get machines(): readonly Replicated<Store, StoreOp, KvResponse>[] {
    return NAMES.map((name) => this.group(name).machine);
  }

  server(name: string): Serving {
    return this.cluster.servers.get(name) ?? expect.fail(name);
  }

  clock(name: string): number {
    return this.clocks.get(name) ?? 0;
  }

  setClock(name: string, time: number): void {
    this.clocks.set(name, time);
  }

  elect(j: string): void {
    let isAccepted = this.leader === j;
    // The leader refuses until it knows that j has caught up.
    this.until(() => {
      if (isAccepted) return true;
      this.server(this.leader).change(0, { type: 'TransferLeadership', j }, (refusal) => {
        isAccepted ||= refusal === undefined;
      });
      return false;
    });
    this.until(() => NAMES.every((name) => this.server(name).status().groups[0]?.leader === j));
  }

  /** Runs until the condition holds, and all servers have applied the same entries. */
  until(isDone: () => boolean): void {
    for (
      let n = 0;
      !isDone() || new Set(this.machines.map((machine) => machine.commands())).size > 1;
      n++
    ) {
      if (n === 2000) expect.fail(`the cluster makes no progress. ${this.cluster.failed}`);
      this.cluster.run(5);
    }
  }

  private group(name: string): Group<Store, StoreOp, KvResponse> {
    return Reflect.get(this.server(name), 'groups')[0];
  }
}

/** An operation that is held back. Without `op`, it reads the whole state. */
interface Held {
  readonly op?: StoreOp;
  start(done: () => void): void;
}

/** A Redis client with a port of its own, in front of the server `via`. */
export class SteppedClient {
  via = 'n1';
  readonly held: Held[] = [];
  /** The replies to the last commands, once all have arrived. */
  reply: string | undefined;
  private readonly cluster: SkewedCluster;
  private readonly client: Promise<RawClient>;

  constructor(cluster: SkewedCluster) {
    this.cluster = cluster;
    const listening = serveResp(asGiven(this.gate()), {
      host: '127.0.0.1',
      port: 0,
      scriptLimit: 3_600_000,
    });
    onTestFinished(async () => (await listening).close());
    this.client = listening.then(({ port }) => RawClient.to(port));
  }

  /** Sends commands, and returns when they need the cluster. */
  async begin(...commands: readonly (readonly string[])[]): Promise<void> {
    const client = await this.client;
    this.reply = undefined;
    client.send([...commands, ['echo', 'end']].map((words) => command(...words)).join(''));
    void client.until('$3\r\nend\r\n').then((text) => {
      this.reply = text;
    });
    await this.settle();
  }

  /** Runs one held operation, and returns it. */
  async step(n = 0): Promise<StoreOp | undefined> {
    const [held = expect.fail('no operation is held')] = this.held.splice(n, 1);
    let isDone = false;
    held.start(() => {
      isDone = true;
    });
    this.cluster.until(() => isDone);
    await this.settle();
    return held.op;
  }

  async finish(): Promise<string> {
    while (this.reply === undefined) await this.step();
    return this.reply;
  }

  async ask(...commands: readonly (readonly string[])[]): Promise<string> {
    await this.begin(...commands);
    return this.finish();
  }

  private async settle(): Promise<void> {
    while (this.held.length === 0 && this.reply === undefined) await setImmediate();
  }

  private gate(): Partial<Serving> {
    const server = (): Serving => this.cluster.server(this.via);
    const both =
      <T>(answer: (result: T) => void, done: () => void) =>
      (result: T) => {
        answer(result);
        done();
      };
    return {
      groupOf: () => 0,
      status: () => server().status(),
      watch: (group, see) => server().watch(group, see),
      submit: (op, answer) =>
        this.held.push({ op, start: (done) => server().submit(op, both(answer, done)) }),
      look: (group, answer) =>
        this.held.push({ start: (done) => server().look(group, both(answer, done)) }),
    };
  }
}
