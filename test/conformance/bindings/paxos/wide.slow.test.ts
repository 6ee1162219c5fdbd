import { expect, test } from 'vitest';
import { onServers } from '../../../../conformance/bindings/common/server/as-server.ts';
import { deepPaxosBinding } from '../../../../conformance/bindings/paxos/extended.ts';
import { paxosWide } from '../../../../conformance/bindings/paxos/wide.ts';
import { expectLockstep } from '../../../../conformance/workflows/vitest/index.ts';
import { decode, decodeDurable, majorities, paxos } from '../../../../src/paxos/index.ts';

type Protocol = typeof paxos.protocol;

const { step, durable } = paxos.protocol;

function check(
  model: string,
  changed: Partial<Protocol>,
  majoritiesOf = majorities,
): Promise<unknown> {
  const binding = deepPaxosBinding({
    paxos: { ...paxos, protocol: { ...paxos.protocol, ...changed } },
    majorities: majoritiesOf,
  });
  return expectLockstep({ ...binding, wide: paxosWide }, { model });
}

test('finds that three of six acceptors are taken for a majority', async () => {
  const atMostThree: typeof majorities = (acceptors) =>
    majorities(acceptors).map((quorum) => quorum.slice(0, 3));
  await expect(check('wide_6', {}, atMostThree)).rejects.toThrow(/(Learn|Phase2a|ReceivePromise)/);
});

test('finds that the highest vote is chosen by sorting ballots as strings', async () => {
  const sorting: Protocol['step'] = (c, self, s, input) => {
    if (s.role !== 'proposer' || input.type !== 'Phase2a') return step(c, self, s, input);
    const ballots = s.promises.map((m) => m.maxVBal);
    const highest = ballots.toSorted().at(-1);
    return step(
      c,
      self,
      {
        ...s,
        promises: s.promises.map((m) => (m.maxVBal === highest ? m : { ...m, maxVBal: -1 })),
      },
      input,
    );
  };
  await expect(check('wide_4', { step: sorting })).rejects.toThrow(/Phase2a/);
});

test('finds that a proposer stores its ballot in two bytes', async () => {
  const short: Protocol['durable'] = (s) =>
    durable(s.role === 'proposer' ? { ...s, bal: s.bal % 2 ** 16 } : s);
  await expect(check('wide_1', { durable: short })).rejects.toThrow(/RestartProposer/);
});

test('finds that an acceptance which arrives twice counts twice', async () => {
  // A `Set` removes only identical objects, and each arrival is decoded into a new one.
  const counting: Protocol['step'] = (c, self, s, input) => {
    if (input.type !== 'Learn') return step(c, self, s, input);
    const votes = [...new Set(input.heard)].flatMap((m) =>
      m.type === '2b' && m.bal === input.b && m.val === input.v ? [m.acc] : [],
    );
    const isChosen = c.quorums.some((Q) => votes.filter((a) => Q.includes(a)).length >= Q.length);
    return step({ ...c, quorums: isChosen ? [[]] : [] }, self, s, input);
  };
  const binding = deepPaxosBinding({
    paxos: onServers(
      { ...paxos, protocol: { ...paxos.protocol, step: counting } },
      { config: (c) => c, decode, decodeDurable },
    ),
    majorities,
  });
  await expect(
    expectLockstep({ ...binding, wide: paxosWide }, { model: 'wide_4' }),
  ).rejects.toThrow(/Learn.*with each element twice/);
});

test('finds that the first quorum is taken for the smallest', async () => {
  const hasty: Protocol['step'] = (c, self, s, input) => {
    const quorums = c.quorums.filter((quorum) => quorum.length >= (c.quorums[0]?.length ?? 0));
    return step({ ...c, quorums }, self, s, input);
  };
  await expect(check('wide_uneven', { step: hasty })).rejects.toThrow(
    /(Learn|Phase2a|ReceivePromise)/,
  );
});
