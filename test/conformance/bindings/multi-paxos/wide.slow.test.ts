/**
 * The property-based tests find bugs that need more servers, votes or senders than the small
 * models have.
 */

import { Stream } from 'fast-check';
import { expect, test } from 'vitest';
import { multiPaxosBinding } from '../../../../conformance/bindings/multi-paxos/binding.ts';
import { multiPaxosExtended } from '../../../../conformance/bindings/multi-paxos/extended.ts';
import type { Binding } from '../../../../conformance/runner/index.ts';
import { expectLockstep } from '../../../../conformance/workflows/vitest/index.ts';
import type { Tagged } from '../../../../src/core/index.ts';
import * as code from '../../../../src/multi-paxos/index.ts';

type Step = typeof code.protocol.step;
const { step } = code.protocol;

const reportsFourVotes: Step = (c, i, s, input) => {
  const result = step(c, i, s, input);
  return (
    result && {
      ...result,
      send: result.send.map((m) => (m.type === '1b' ? { ...m, votes: m.votes.slice(0, 4) } : m)),
    }
  );
};

const keepsTwoTransfers: Step = (c, i, s, input) => {
  const result = step(c, i, s, input);
  if (result === undefined || input.type !== 'ReceiveChunk') return result;
  return { ...result, state: { ...result.state, incoming: result.state.incoming?.slice(0, 2) } };
};

const leadsWithThreePromises: Step = (c, i, s, input) => {
  const isEnough =
    input.type === 'BecomeLeader' &&
    code.Electorates(c, s).every((voters) => voters.length > 5) &&
    s.promised.length > 2;
  return step(c, i, isEnough ? { ...s, promised: c.replicas } : s, input);
};

/** Shrinking takes most of the time and has its own tests, so these states do not shrink. */
function unshrunk<S>(binding: Binding<S, Tagged>): Binding<S, Tagged> {
  const { wide } = binding;
  const states = wide?.states;
  if (wide === undefined || states === undefined) throw new Error('the binding has no generator');
  const shrink = () => Stream.nil();
  return {
    ...binding,
    wide: { ...wide, states: (tools) => Object.assign(states(tools), { shrink }) },
  };
}

test.each([
  { bug: 'a promise reports at most four votes', action: 'DoPhase1b', buggy: reportsFourVotes },
  {
    bug: 'a replica keeps at most two partial snapshots',
    action: 'ReceiveChunk',
    buggy: keepsTwoTransfers,
  },
  {
    bug: 'three promises elect a leader among six or more voters',
    action: 'DoBecomeLeader',
    buggy: leadsWithThreePromises,
  },
])('the model wide_nine finds that $bug', async ({ action, buggy }) => {
  const assembly = {
    ...code.multiPaxosExtended,
    protocol: { ...code.protocol, step: buggy },
  };
  const binding = unshrunk(
    multiPaxosBinding(multiPaxosExtended, { ...code, multiPaxosExtended: assembly }),
  );
  await expect(expectLockstep(binding, { model: 'wide_nine' })).rejects.toThrow(`${action}(`);
});
