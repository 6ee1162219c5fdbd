import { describe, expect, it } from 'vitest';
import { checkVoters } from '../../../../../src/node/server/monitoring/readiness.ts';
import type { Envelope } from '../../../../../src/node/server/world/envelope.ts';
import { PROTOCOLS } from '../../../../../src/replica/protocols/index.ts';
import { Operated } from '../operated.ts';

async function reasonsAt(operated: Operated, name: string): Promise<readonly string[]> {
  const server = operated.server(name);
  return (await operated.settle(checkVoters(server.control, server.status())))[0];
}

describe.each(PROTOCOLS)('the readiness of voters with %s', (protocol) => {
  it('a healthy server reports "not ready" while another voter is shutting down or has crashed', async () => {
    const operated = new Operated(protocol, { boundaries: [] });
    const [asked = '', other = ''] = operated.followers;
    operated.load([asked]);
    operated.cluster.run(50);
    expect(await reasonsAt(operated, asked)).toEqual([]);
    operated.isLoaded = false;
    operated.server(other).control.isStopping = true;
    expect(await reasonsAt(operated, asked)).toEqual([`${other} is stopping`]);
    operated.cluster.crash(other);
    expect(await reasonsAt(operated, asked)).toEqual([`${other} does not answer`]);
    operated.cluster.boot(other);
    expect(await reasonsAt(operated, other)).toEqual([
      expect.stringMatching(/^this server waits for n\d, n\d, because it has just/),
    ]);
    operated.cluster.run(500);
    expect(await reasonsAt(operated, asked)).toEqual([]);
  });

  it("a follower's readiness check fails while it has not applied all committed entries", async () => {
    const operated = new Operated(protocol);
    const slow = ['n1', 'n2', 'n3'].find((name) => name !== operated.cluster.leader(1)) ?? '';
    const server = operated.server(slow);
    const receive = server.receive.bind(server);
    const hasCommand = (envelope: Envelope): boolean =>
      envelope.group === 1 && JSON.stringify(envelope).includes('withheld-key');
    server.receive = (from, envelopes) =>
      receive(
        from,
        envelopes.filter((envelope) => !hasCommand(envelope)),
      );
    operated
      .server(operated.cluster.leader(1) ?? '')
      .submit({ key: 'withheld-key', n: 1 }, () => {});
    operated.cluster.run(100);
    expect(await reasonsAt(operated, slow)).toEqual([
      expect.stringMatching(`^${slow} has applied only \\d+ of \\d+ entries \\(group 1\\)$`),
    ]);
  });
});

it("the leader's readiness check fails while the other two voters cannot reach each other", async () => {
  const operated = new Operated('raft');
  const [one = '', other = ''] = operated.followers;
  operated.cluster.delays.set(`${one} ${other}`, 60_000);
  operated.cluster.run(2000);
  expect(await reasonsAt(operated, operated.leader)).toContain(`${other} does not hear ${one}`);
});

it.each([
  ['raft', { members: ['n1', 'n2'] }, 'a quorum needs 2 of 2 voters, so none can be spared'],
  ['multi-paxos', { acceptQuorum: 1 }, 'a quorum needs 3 of 3 voters, so none can be spared'],
] as const)(
  'the readiness check always fails if a quorum needs every voter (protocol %s, settings %j)',
  async (protocol, settings, reason) => {
    expect(await reasonsAt(new Operated(protocol, settings), 'n1')).toEqual([reason]);
  },
);
