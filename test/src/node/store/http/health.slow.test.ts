import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Health } from '../../../../../src/node/store/http/health.ts';
import { keyStore } from '../../../../../src/node/store/kv/key-store.ts';
import { PROTOCOLS, withProtocol } from '../../../../../src/replica/protocols/index.ts';
import { NAMES, threeServersOf } from '../../cluster.ts';
import { StubServer } from '../kv/stub.ts';

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }));
afterEach(() => void vi.useRealTimers());

describe.each(PROTOCOLS)('the health of servers with %s', (protocol) => {
  it.each(NAMES)(
    "a server's health check returns 503 while the server is cut off from its peers (server %s)",
    async (lonely) => {
      const cluster = withProtocol(protocol, (runnable) =>
        threeServersOf(keyStore, runnable, { boundaries: ['m'] }),
      );
      const healths = [...cluster.servers.values()].map((server) => new Health(server));
      const statuses = async (): Promise<readonly number[]> => {
        const answers = Promise.all(healths.map((health) => health.check()));
        cluster.run(2000);
        vi.advanceTimersByTime(2000);
        return (await answers).map(({ status }) => status);
      };
      cluster.run(3000);
      for (let n = 0; n < 3; n++) expect(await statuses()).toEqual([200, 200, 200]);
      cluster.cut.add(lonely);
      expect(await statuses()).toEqual(NAMES.map((name) => (name === lonely ? 503 : 200)));
      for (const name of NAMES) cluster.cut.add(name);
      for (let n = 0; n < 4; n++) expect(await statuses()).toEqual([503, 503, 503]);
      cluster.cut.clear();
      cluster.run(3000);
      expect(await statuses()).toEqual([200, 200, 200]);
    },
  );
});

it('100 concurrent health checks cause only one read request to the cluster', async () => {
  const server = new StubServer();
  const health = new Health(server);
  const answers = await Promise.all(Array.from({ length: 100 }, () => health.check()));
  expect([answers.every(({ status }) => status === 200), server.asked.length]).toEqual([true, 1]);
});
