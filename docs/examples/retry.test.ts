/**
 * A deposit times out because its server is cut off. The caller cannot know whether it took effect,
 * and repeats it with the same id.
 */
import { createTestCluster, SortedMap } from 'lockstep-consensus';
import { expect, test } from 'vitest';

test('a repeated deposit counts once', async () => {
  const cluster = createTestCluster({
    initial: { balance: 0, done: new SortedMap<boolean>() },
    apply(state, { id, amount }: { id: string; amount: number }) {
      if (state.done.has(id)) return { state };
      return { state: { balance: state.balance + amount, done: state.done.with(id, true) } };
    },
  });
  const member = await cluster.leader();
  await member.submit({ id: 'first', amount: 10 });

  const deposit = { id: 'second', amount: 5 };
  cluster.partition('a');
  cluster.partition('b');
  await expect(member.submit(deposit)).rejects.toMatchObject({ mayHaveApplied: true });

  cluster.heal();
  await member.submit(deposit);
  expect((await cluster.settle()).balance).toBe(15);
});
