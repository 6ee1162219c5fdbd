/**
 * A test cluster with access to what a planned stop and the readiness check use. Its clock also
 * drives their promises.
 */

import type { Result, Settings } from '../../../../src/node/server/contract/server.ts';
import type { LockstepServer } from '../../../../src/node/server/create-server.ts';
import type { ServerEvent } from '../../../../src/node/server/monitoring/events.ts';
import { prepareStop } from '../../../../src/node/server/planned-stop.ts';
import { type ProtocolName, withProtocol } from '../../../../src/replica/protocols/index.ts';
import { type Add, type Counters, NAMES, type TestCluster, threeServers } from '../cluster.ts';

/** One key of each of the two groups. */
export const KEYS: readonly string[] = ['a', 'z'];

export class Operated {
  readonly cluster: TestCluster;
  readonly events: ServerEvent[] = [];
  /** Every answer to the clients of `load`, and the milliseconds that it took. */
  readonly answers: {
    readonly server: string;
    readonly key: string;
    readonly result: Result<number>;
    readonly took: number;
  }[] = [];
  isLoaded = false;

  constructor(protocol: ProtocolName, settings: Partial<Settings> = {}) {
    const all = { boundaries: ['m'], heartbeat: 100, election: 1000, ...settings };
    this.cluster = withProtocol(protocol, (runnable) => threeServers(runnable, all));
    this.cluster.run(4000);
  }

  get leader(): string {
    return this.cluster.leader() ?? '';
  }

  get followers(): readonly string[] {
    return NAMES.filter((name) => name !== this.leader);
  }

  server(name: string): LockstepServer<Counters, Add, number> {
    return this.cluster.servers.get(name) as LockstepServer<Counters, Add, number>;
  }

  /** Starts a client for each key on each server. A client writes until its first failure. */
  load(names: readonly string[] = NAMES): void {
    this.isLoaded = true;
    const write = (server: string, key: string): void => {
      const { clock } = this.server(server).control;
      const began = clock.now();
      this.server(server).submit({ key, n: 1 }, (result) => {
        this.answers.push({ server, key, result, took: clock.now() - began });
        if (result.type === 'done' && this.isLoaded) write(server, key);
      });
    };
    for (const server of names) for (const key of KEYS) write(server, key);
  }

  /**
   * Lets time pass until the promise has settled, and returns its value and the milliseconds that
   * passed.
   */
  async settle<T>(promise: Promise<T>): Promise<readonly [T, number]> {
    let isSettled = false;
    void promise.finally(() => {
      isSettled = true;
    });
    let took = 0;
    for (; !isSettled; took++) {
      if (took > 20_000) throw new Error('the promise does not settle');
      this.cluster.run(1);
      await new Promise(setImmediate);
    }
    return [await promise, took];
  }

  /** Stops a server as planned, and returns the milliseconds that this took. */
  async stop(name: string): Promise<number> {
    const server = this.server(name);
    const parts = {
      server,
      control: server.control,
      isConnected: (other: string) => this.cluster.servers.has(other),
      hasFailed: () => false,
      emit: (event: ServerEvent) => void this.events.push(event),
    };
    const stopped = prepareStop(parts, { isIdle: () => true, halt: () => {} }).then(
      () => new Promise<void>((done) => server.stop(done)),
    );
    const [, took] = await this.settle(stopped);
    this.cluster.crash(name);
    return took;
  }
}
