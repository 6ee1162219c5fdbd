/** Clients that record their requests and responses in a history. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Operation } from '../../conformance/clusters/linearizability/index.ts';
import type { KeyOp, KeyResponse } from '../../src/node/store/kv/operations.ts';
import { randomOf } from '../../src/replica/random.ts';
import { RedisClient, type Reply } from './cluster/redis-client.ts';
import { Problem } from './faults/fault.ts';
import { Work } from './work.ts';

export type History = readonly Operation<KeyOp, KeyResponse>[];

export interface ClientsOptions {
  readonly count: number;
  readonly ports: readonly number[];
  readonly seed: number;
  /** Milliseconds after which an operation times out with an unknown outcome. */
  readonly patience: number;
  /** The longest pause between a client's operations, in milliseconds. */
  readonly pause: number;
}

/** The Redis command for an operation. */
export function commandOf(op: KeyOp): readonly string[] {
  switch (op.type) {
    case 'get':
      return ['GET', op.key];
    case 'exists':
      return ['EXISTS', op.key];
    case 'set':
      return [
        'SET',
        op.key,
        op.value,
        ...(op.when === undefined ? [] : [op.when === 'absent' ? 'NX' : 'XX']),
        ...(op.old ? ['GET'] : []),
      ];
    case 'delete':
      return [op.old ? 'GETDEL' : 'DEL', op.key];
    case 'increment':
      return ['INCRBY', op.key, String(op.by)];
    case 'compareAndSet':
      return ['CAS', op.key, op.expected ?? '', op.value];
  }
}

/**
 * Interprets a reply. An `unknown` operation may or may not take effect, and one that is `not done`
 * never will.
 * @throws Error for a reply that does not fit the command
 */
export function responseOf(
  op: KeyOp,
  reply: Reply | undefined,
): KeyResponse | 'unknown' | 'not done' {
  const isValue =
    op.type === 'get' || ((op.type === 'set' || op.type === 'delete') && op.old === true);
  if (reply === undefined) return 'unknown';
  switch (reply.type) {
    case 'error':
      if (reply.code === 'UNKNOWN') return 'unknown';
      return reply.code === 'CLUSTERDOWN' ? 'not done' : { type: 'error', message: reply.message };
    case 'integer':
      return op.type === 'increment'
        ? { type: 'integer', value: reply.value }
        : { type: 'done', changed: reply.value === 1 };
    case 'nothing':
      return isValue ? { type: 'value', value: null } : { type: 'done', changed: false };
    case 'text':
      if (isValue) return { type: 'value', value: reply.text };
      if (reply.text === 'OK') return { type: 'done', changed: true };
      throw new Error(`${commandOf(op).join(' ')} was answered with ${JSON.stringify(reply.text)}`);
  }
}

/**
 * Every n-th client only reads. A writer would abandon an isolated leader before that leader could
 * serve a stale read.
 */
const READERS = 4;

type Outcome = 'answered' | 'unknown' | 'not done';

export class Clients {
  /**
   * All operations in order of invocation, including pending ones. `undefined` marks an operation
   * that had no effect.
   */
  private readonly operations: (Operation<KeyOp, KeyResponse> | undefined)[] = [];
  private readonly options: ClientsOptions;
  private readonly work: Work = new Work();
  private readonly running: readonly Promise<void>[];
  private isOver = false;

  constructor(options: ClientsOptions) {
    this.options = options;
    this.running = Array.from({ length: options.count }, (_, n) => this.run(n));
  }

  /** Switches all clients to fresh keys, which keeps each linearizability check small. */
  turnPage(): void {
    this.work.turnPage();
  }

  /** The number of operations invoked so far. */
  get count(): number {
    return this.operations.length;
  }

  /** The history so far. @param from the number of operations to skip */
  history(from = 0): History {
    return this.operations.slice(from).filter((operation) => operation !== undefined);
  }

  /** Stops the clients, and waits for their pending operations. */
  async end(): Promise<void> {
    this.isOver = true;
    await Promise.all(this.running);
  }

  /**
   * Reads every key that was ever used, through all servers, and puts that into the history.
   * @returns how many keys were read
   * @throws Problem if a key cannot be read
   */
  async readAll(): Promise<number> {
    const keys = [...new Set(this.history().map(({ op }) => op.key))];
    const { ports } = this.options;
    await Promise.all(
      ports.map(async (port, n) => {
        const connection = await RedisClient.open(port);
        const own = keys.filter((_, k) => k % ports.length === n);
        const outcomes = await Promise.all(
          own.map((key) => this.ask(connection, `reader ${n + 1}`, { type: 'get', key }, 60_000)),
        );
        connection?.close();
        const missing = outcomes.findIndex((outcome) => outcome !== 'answered');
        if (missing >= 0)
          throw new Problem(
            'liveness',
            `the key ${own[missing]} could not be read in the end`,
            'clients',
          );
      }),
    );
    return keys.length;
  }

  private async run(n: number): Promise<void> {
    const { ports, pause, patience, seed } = this.options;
    const random = randomOf(seed, `client ${n}`);
    const next = (): KeyOp =>
      n % READERS === 0 ? this.work.read(random) : this.work.next(random, n);
    let lives = 1;
    let server = n % ports.length;
    let connection: RedisClient | undefined;
    while (!this.isOver) {
      if (connection === undefined || random.chance(0.02)) {
        connection?.close();
        connection = await RedisClient.open(ports[server % ports.length] ?? 0);
      }
      await sleep(random.between(0, pause));
      if (connection === undefined) server += 1;
      else if ((await this.ask(connection, `c${n + 1}.${lives}`, next(), patience)) === 'unknown') {
        // The operation may still take effect, so the client continues under a new identity.
        connection.close();
        [connection, lives, server] = [undefined, lives + 1, server + 1];
      }
    }
    connection?.close();
  }

  /** Performs an operation and records it. */
  private async ask(
    connection: RedisClient | undefined,
    client: string,
    op: KeyOp,
    patience: number,
  ): Promise<Outcome> {
    const asked = performance.now();
    const place = this.operations.push({ client, op, asked }) - 1;
    const late = setTimeout(() => connection?.close(), patience);
    const response = responseOf(op, await connection?.ask(...commandOf(op)));
    clearTimeout(late);
    if (response === 'unknown') return response;
    if (response === 'not done') {
      this.operations[place] = undefined;
      return response;
    }
    this.operations[place] = { client, op, asked, answer: { at: performance.now(), response } };
    this.work.told(op, response);
    return 'answered';
  }
}
