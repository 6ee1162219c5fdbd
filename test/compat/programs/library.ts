/** A replicated state machine, in a cluster in memory. */
import assert from 'node:assert/strict';
import { createTestCluster, InvalidValueError, RejectedError, ReplicationError, replicate } from 'lockstep-consensus';

const cluster = createTestCluster({
  protocol: 'multi-paxos',
  initial: 10,
  apply: (balance: number, amount: number) => {
    if (amount > balance) throw new RejectedError('not enough');
    return { state: balance - amount, result: balance - amount };
  },
});
const left: number = await cluster.member('a').submit(3);
assert.equal(left, 7);
await assert.rejects(cluster.member('b').submit(8), (error) => error instanceof ReplicationError && !error.mayHaveApplied);
await assert.rejects(cluster.member('b').submit(Number.NaN), InvalidValueError);
cluster.start('d');
await cluster.member('c').addMember('d', 'anywhere');
assert.equal(await cluster.member('d').read((balance) => `${balance}`), '7');
assert.equal(await cluster.settle(), 7);
await assert.rejects(replicate({ name: 'a', members: {}, data: '', initial: 0, apply: (state) => ({ state }) }), { name: 'OptionError' });
