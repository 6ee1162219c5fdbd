/**
 * Runs the real client and endpoint of a restore on a store whose writes time out and are executed
 * late.
 */
import { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeEach, expect, it, vi } from 'vitest';
import { Writer } from '../../../../../conformance/clusters/backup/client.ts';
import { asGiven } from '../../../../../src/core/assert.ts';
import type { Result } from '../../../../../src/node/server/contract/server.ts';
import { restore } from '../../../../../src/node/store/http/operators.ts';
import { itemsOf } from '../../../../../src/node/store/kv/data/sequence.ts';
import type { List } from '../../../../../src/node/store/kv/data/types.ts';
import { keyStore } from '../../../../../src/node/store/kv/key-store.ts';
import {
  isRead,
  type KvResponse,
  type StoreOp,
} from '../../../../../src/node/store/kv/operations.ts';
import { type Random, randomOf } from '../../../../../src/replica/random.ts';
import { SEED } from '../../../../seed.ts';
import { expectValid, type Line } from '../../server/specified/validate.ts';
import { StubServer } from '../kv/stub.ts';

const RUNS = 40;
const MAX_FAILURES = 2;
const WAIT_MS = 3000;
const ROWS = [0, 1, 2].map(
  (from) => ({ key: 'list', part: { type: 'list', from, items: [`${from + 1}`] } }) as const,
);

const listIn = ({ store }: StubServer): readonly number[] =>
  [...itemsOf((store.value('list') as List | undefined)?.items)].map(Number);

class UnreliableServer extends StubServer {
  readonly lines: Line[] = [];
  private readonly doubtful: {
    readonly op: StoreOp;
    readonly part: number;
    readonly mark: number;
  }[] = [];
  private readonly random: Random;
  private failures = 0;
  private hasBroken = false;

  constructor(random: Random) {
    super();
    this.random = random;
    this.log({ action: 'Restart' });
  }

  override submit(op: StoreOp, done: (result: Result<KvResponse>) => void): void {
    if (isRead(op)) return super.submit(op, done);
    const write = {
      op,
      part: asGiven<{ ops: [{ part: { from: number } }] }>(op).ops[0].part.from + 1,
      mark: this.store.revision,
    };
    this.log({ action: 'Send', part: write.part });
    setImmediate(() => {
      this.executeLate(0.2);
      if (this.failures < MAX_FAILURES && this.random.chance(0.4)) {
        this.failures += 1;
        this.doubtful.push(write);
        this.log({ action: 'TimeOut' });
        done({ type: 'unknown', message: 'no answer came in time' });
      } else done({ type: 'done', response: this.execute(op, { action: 'Execute' }) });
      this.executeLate(0.2);
    });
  }

  /** Breaks at most one connection, whose request arrives during the wait or never. */
  async post(rows: readonly [{ readonly from: number }]): Promise<unknown> {
    if (this.hasBroken || !this.random.chance(0.3)) return restore(this, rows);
    this.hasBroken = true;
    const part = rows[0].from + 1;
    this.log({ action: 'Break', part });
    const submit: StubServer['submit'] = (op, done) => {
      if (isRead(op))
        return done({
          type: 'done',
          response: keyStore.machine.execute(this.store, op, this.time).response,
        });
      this.doubtful.push({ op, part, mark: this.store.revision });
      this.log({ action: 'ArriveLate', part });
    };
    const arrival = setTimeout(
      () => restore(asGiven({ groupOf: () => 0, submit }), rows),
      this.random.pick([100, 1000, 2 * WAIT_MS]),
    );
    // Timers of equal length fire in order, so this one precedes the client's on any host.
    setTimeout(() => {
      clearTimeout(arrival);
      this.log({ action: 'Wait' });
    }, WAIT_MS);
    throw new Error('the connection broke');
  }

  executeLate(probability: number): void {
    for (const { op, ...write } of this.doubtful.splice(0)) {
      if (this.random.chance(probability)) this.execute(op, { action: 'ExecuteLate', ...write });
      else this.doubtful.push({ op, ...write });
    }
  }

  log(line: Line): void {
    this.lines.push({ ...line, seen: { list: listIn(this) } });
  }

  private execute(op: StoreOp, line: Line): KvResponse {
    const { value, response } = keyStore.machine.execute(this.store, op, this.time);
    this.store = value;
    this.log(line);
    return response;
  }
}

async function run(n: number): Promise<readonly Line[]> {
  const server = new UnreliableServer(randomOf(SEED, `${n}`));
  const ask = (_method: string, _path: string, body: string) =>
    server.post(JSON.parse(body)).then(() => Readable.from([]));
  const writer = new Writer(asGiven({ ask }), () => {});
  await writer.add(ROWS);
  await writer.finish();
  server.log({ action: 'Finish' });
  server.executeLate(1);
  return server.lines;
}

beforeEach(() => {
  // The client must not give up on a slow host.
  const clock = vi.spyOn(performance, 'now').mockReturnValue(0);
  return () => clock.mockRestore();
});

it('a restore with broken connections and late writes keeps every part of a list, as in Restore.tla', async () => {
  const logs = await Promise.all(Array.from({ length: RUNS }, (_, n) => run(n)));
  expectValid('spec/store/TraceRestore.tla', { Parts: ROWS.length }, logs);
  expect(logs.map((log) => log.at(-1)?.action)).toContain('ExecuteLate');
  expect(logs.flat().map(({ action }) => action)).toContain('ArriveLate');
});

it('a request that reaches the node a second after its connection broke removes no later part', async () => {
  const server = new StubServer();
  let late: Promise<unknown> | undefined;
  const ask = async (_method: string, _path: string, body: string): Promise<Readable> => {
    if (late !== undefined) return restore(server, JSON.parse(body)).then(() => Readable.from([]));
    late = Promise.allSettled([sleep(1000).then(() => restore(server, JSON.parse(body)))]);
    throw new Error('the connection broke');
  };
  const writer = new Writer(asGiven({ ask }), () => {});
  await writer.add(ROWS);
  await Promise.all([writer.finish(), late]);
  expect(listIn(server)).toEqual([1, 2, 3]);
});

it('a request that fails in one group is answered only after its write to the other group', async () => {
  const server = new StubServer();
  server.boundary = 'b';
  const submit = server.submit.bind(server);
  server.submit = (op, done) =>
    keyStore.key(op) === 'a' ? done({ type: 'timeout', message: 'no leader' }) : submit(op, done);
  const rows = ['a', 'list'].map((key) => ({ key, type: 'list', from: 0, items: ['1'] }));
  await expect(restore(server, rows)).rejects.toThrow('no leader');
  expect(server.stores[1]?.has('list')).toBe(true);
});
