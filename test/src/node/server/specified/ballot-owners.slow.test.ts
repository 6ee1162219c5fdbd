import { expect, it } from 'vitest';
import { liveBinding } from '../../../../../conformance/runner/stateful/index.ts';
import { expectLockstep } from '../../../../../conformance/workflows/vitest/index.ts';
import { NoOp, PlaceOf } from '../../../../../src/multi-paxos/log.ts';
import { handlersFor } from '../../../../handlers.ts';
import { LoneReplica } from './lone-replica.ts';

/**
 * A prepare request of a non-member counts only if that server has committed more than the
 * receiver.
 */
const REQUESTS = {
  '1a': { first: 1000 },
  '2a': { slot: 9, val: NoOp },
  Heartbeat: { commit: 0, round: 1 },
};

interface Action {
  readonly type: 'Meet' | 'AddLearner' | 'RemoveServer' | 'Restart' | 'Request';
  readonly n: string;
  readonly kind: keyof typeof REQUESTS;
}

const ballotOf = (name: string): number => 2 ** 30 + PlaceOf({ replicas: [], order: ['n1'] }, name);

class Acceptor {
  private node: LoneReplica = new LoneReplica('multi-paxos', ['n1']);
  private readonly added: Set<string> = new Set();
  private replies: readonly object[] = [];

  constructor() {
    this.node.replica.handle({ type: 'ElectionTimeout' });
    this.node.turn();
  }

  act({ type, n, kind }: Action): void {
    const { node } = this;
    const leads = node.loop.view.role === 'leader';
    // The model leaves these inputs out.
    if ((type === 'Request' && leads) || (type === 'AddLearner' && this.added.has(n))) return;
    if (type === 'Restart' && this.added.size > 0) return;
    if (type === 'Meet') this.replies = [];
    if (type === 'Restart') this.node = new LoneReplica('multi-paxos', ['n1'], node);
    else if (type === 'Meet') node.replica.meet(n);
    else if (type === 'Request')
      this.replies = node
        .receive(n, { type: kind, bal: ballotOf(n), ...REQUESTS[kind] })
        .map(({ to }) => ({ asker: n, to }));
    else if (node.loop.change({ type, j: n }).accepted) this.added.add(n);
    this.node.turn();
  }

  variables(): object {
    const { role, term, learners } = this.node.loop.view;
    return {
      known: new Set(this.node.known.filter((name) => name !== 'n1')),
      added: new Set([...this.added].sort()),
      learners: new Set(learners),
      leads: role === 'leader',
      maxBal: ['Aa', 'Ca'].map(ballotOf).indexOf(term) + 1,
      replies: new Set(this.replies),
    };
  }
}

it("a MultiPaxos replica refuses members and requests with another name's ballots, as BallotOwners.tla specifies", async () => {
  const binding = liveBinding<Acceptor, Action>({
    spec: 'spec/multi-paxos/BallotOwners.tla',
    create: () => new Acceptor(),
    handlers: handlersFor<Acceptor, Action>(
      ['Meet', 'AddLearner', 'RemoveServer', 'Restart', 'Request'],
      (acceptor, action) => acceptor.act(action),
    ),
    key: (acceptor) => acceptor.variables(),
    read: (acceptor) => acceptor.variables(),
  });
  expect(await expectLockstep(binding)).toMatchObject({ proved: true });
});
