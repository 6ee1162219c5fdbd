/** All three servers restart. The clock of n2 is an hour slow, and n3 returns late. */
import { describe, expect, it } from 'vitest';
import type { Result, Server } from '../../../../../src/node/server/contract/server.ts';
import { createServer } from '../../../../../src/node/server/create-server.ts';
import { Machines } from '../../../../../src/node/server/simulation/machines.ts';
import type { World } from '../../../../../src/node/server/world/world.ts';
import { keyStore } from '../../../../../src/node/store/kv/key-store.ts';
import type { KvResponse, StoreOp } from '../../../../../src/node/store/kv/operations.ts';
import {
  PROTOCOLS,
  type ProtocolName,
  withProtocol,
} from '../../../../../src/replica/protocols/index.ts';
import { NAMES } from '../../cluster.ts';

const SETTINGS = {
  members: NAMES,
  servers: NAMES,
  boundaries: [],
  heartbeat: 100,
  election: 500,
  pipeline: 1,
  batchSize: 1000,
  snapshotSize: 100_000,
  sessionTimeout: 1_000_000,
};
const PATIENCE = 3000;

const put = (key: string, after: number): StoreOp => ({
  type: 'put',
  key,
  value: '1',
  due: { after },
});
const get = (key: string): StoreOp => ({ type: 'get', key });
const PRESENT = { type: 'done', response: { type: 'value', value: '1' } };
const ABSENT = { type: 'done', response: { type: 'value', value: null } };
const WAITED = {
  type: 'timeout',
  message: expect.stringMatching(/time is unknown, because the clock of n2 is 3600 s behind/),
};

/** Stores a lasting key and a key for 10 seconds, and restarts n1 and n2 after 20 seconds. */
function restarted(protocol: ProtocolName) {
  let runs = 0;
  const start = (self: string, world: World): Server<StoreOp, KvResponse> => {
    const gateway = { window: 10, patience: PATIENCE, retry: 200, client: `${self}.${++runs}` };
    return withProtocol(protocol, (runnable) =>
      createServer({ ...SETTINGS, self, gateway }, runnable, keyStore, world),
    );
  };
  const machines = new Machines(1, NAMES, start, { handled: () => {}, ended: () => {} });
  const ask = (op: StoreOp): Result<KvResponse> | undefined => {
    const results: Result<KvResponse>[] = [];
    machines.tell('n1', (server) => server.submit(op, (result) => results.push(result)));
    while (results.length === 0 && machines.step());
    return results[0];
  };
  machines.setClock('n2', { ahead: -3_600_000 });
  for (const name of NAMES) machines.boot(name);
  const stored = [ask({ type: 'set', key: 'lasting', value: '1' }), ask(put('brief', 10_000))];
  expect(stored).toMatchObject([{ type: 'done' }, { type: 'done' }]);
  for (const name of NAMES) machines.crash(name);
  machines.run(20_000);
  for (const name of ['n1', 'n2']) machines.boot(name);
  machines.run(5000);
  return { machines, ask };
}

describe.each(PROTOCOLS)('%s', (protocol) => {
  it('no lock is granted while two clocks disagree, and a later lock lasts its time', () => {
    const { machines, ask } = restarted(protocol);
    expect(ask(put('lock', 10_000))).toMatchObject(WAITED);
    machines.boot('n3');
    expect(ask(put('lock', 10_000))?.type).toBe('done');
    machines.run(9000);
    expect(ask(get('lock'))).toMatchObject(PRESENT);
    machines.run(2000);
    expect(ask(get('lock'))).toMatchObject(ABSENT);
  });

  it('only the reads that depend on the time wait, until the wrong clock is corrected', () => {
    const { machines, ask } = restarted(protocol);
    expect([ask(get('lasting')), ask(get('brief'))]).toMatchObject([PRESENT, WAITED]);
    expect(ask({ type: 'time', key: 'lasting' })).toMatchObject(WAITED);
    machines.setClock('n2', { ahead: 0 });
    expect(ask(get('brief'))).toMatchObject(ABSENT);
  });
});
