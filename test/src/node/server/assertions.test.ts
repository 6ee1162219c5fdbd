import { describe, expect, it } from 'vitest';
import type { Result } from '../../../../src/node/server/contract/server.ts';
import type { View } from '../../../../src/replica/contract/runnable.ts';
import { raft } from '../../../../src/replica/protocols/raft.ts';
import { type TestCluster, threeServers } from '../cluster.ts';

/** Submits an increment to a server. */
function add(cluster: TestCluster, server: string): { result?: Result<number> } {
  const box: { result?: Result<number> } = {};
  cluster.servers.get(server)?.submit({ key: 'a', n: 1 }, (result) => {
    box.result = result;
  });
  return box;
}

describe('a server whose state is broken', () => {
  /** A Raft cluster in which n1 reports a corrupted view after `spoil` is called. */
  const broken = (
    change: (view: View) => View,
  ): { readonly cluster: TestCluster; spoil(): void } => {
    let isSpoilt = false;
    const view: typeof raft.view = (c, self, state) => {
      const shown = raft.view(c, self, state);
      return isSpoilt && self === 'n1' ? change(shown) : shown;
    };
    const cluster = threeServers({ ...raft, view });
    return {
      cluster,
      spoil: () => {
        isSpoilt = true;
      },
    };
  };

  it.each<[string, (view: View) => View]>([
    ['the term of a server has gone back', (view) => ({ ...view, term: view.term - 1 })],
    ['fewer entries are committed than before', (view) => ({ ...view, commit: 1 })],
    [
      'an entry is committed that the server does not have',
      (view) => ({ ...view, commit: view.last + 1 }),
    ],
    ['the log lacks entries that were not applied', (view) => ({ ...view, first: view.last + 1 })],
  ])(
    'a server stops and sends nothing more when its runtime assertion "%s" fails',
    (message, change) => {
      const { cluster, spoil } = broken(change);
      cluster.run(3000);
      for (let n = 0; n < 5; n++) {
        add(cluster, 'n1');
        cluster.run(100);
      }
      spoil();
      const asked = add(cluster, 'n2');
      const server = cluster.servers.get('n1');
      for (let n = 0; n < 500 && cluster.failed.length === 0; n++) cluster.run(1);
      expect(cluster.failed.map((error) => error.message)).toEqual([
        expect.stringContaining(`assertion failed: ${message}`),
      ]);
      const { sent, turns } = server?.status() ?? {};
      cluster.run(5000);
      // The server sends nothing more, and the others continue without it.
      expect(server?.status()).toMatchObject({ sent, turns });
      expect([cluster.failed.length, asked.result]).toEqual([1, { type: 'done', response: 6 }]);
    },
  );
});

describe('a Raft server’s runtime checks of the invariants', () => {
  const c = raft.config(['n1', 'n2', 'n3'], (machine) => machine, ['n1', 'n2', 'n3']);
  const start = raft.init(c, 'n1');

  it('a Raft server in a valid state handles an election timeout without failing a runtime assertion', () => {
    expect(raft.step(c, 'n1', start, { type: 'ElectionTimeout' }).taken).toHaveLength(1);
  });

  it.each([
    ['StateMachineSafety: a server has applied', { lastApplied: 1 }],
    ['StateMachineSafety: a server holds', { commitIndex: 1 }],
    ['TermsGrow', { log: [{ term: 1, type: 'noop' as const }] }],
    ['OnlyLeadersLead', { state: 'Leader' as const, leaderId: 'n2' }],
    ['StateHasItsOwn', { transferee: 'n2' }],
  ])('a Raft server throws in a state that violates an invariant (%s)', (broken, changes) => {
    expect(() =>
      raft.step(c, 'n1', { ...start, ...changes }, { type: 'HeartbeatTimeout' }),
    ).toThrow(broken);
  });
});
