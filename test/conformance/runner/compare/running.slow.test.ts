/**
 * Servers that skip a required step, and report their steps truthfully. The check must detect the
 * omission.
 */

import { describe, expect, test } from 'vitest';
import { multiPaxosCore } from '../../../../conformance/bindings/multi-paxos/core.ts';
import { multiPaxosMutants } from '../../../../conformance/bindings/multi-paxos/mutants.ts';
import { multiPaxosStepBinding } from '../../../../conformance/bindings/multi-paxos/step.ts';
import { pullRaftCore } from '../../../../conformance/bindings/pull-raft/core.ts';
import { pullRaftMutants } from '../../../../conformance/bindings/pull-raft/mutants.ts';
import { pullRaftStepBinding } from '../../../../conformance/bindings/pull-raft/step.ts';
import { raftCore } from '../../../../conformance/bindings/raft/core.ts';
import { raftMutants } from '../../../../conformance/bindings/raft/mutants.ts';
import { raftStepBinding } from '../../../../conformance/bindings/raft/step.ts';
import type { FaultList } from '../../../../conformance/mutation/fault-list.ts';
import { anyBinding } from '../../../../conformance/runner/compare/binding.ts';
import { type Bind, Variants } from './variant.ts';

/**
 * A piece of a function of step.ts, and the step that the server omits if that piece is deleted.
 */
type Bug = readonly [name: string, within: string, gone: string, owed: string, model: string];

interface Running {
  readonly faultList: FaultList;
  readonly bind: Bind;
  /** Edits a model's configuration. */
  readonly changed?: (config: string) => string;
  readonly bugs: readonly Bug[];
}

/**
 * Shrinks the model to two servers and one candidate, because the original model ends before a read
 * is answered.
 */
function twoServers(config: string): string {
  const changes = [
    [/s1, s2, s3\}/g, 's1, s3}'],
    ['{s1, s2}', '{s1}'],
    ['{s2}', '{}'],
    ['OneThenOther', 'OneStands'],
  ] as const;
  return changes.reduce((text, [from, to]) => text.replace(from, to), config);
}

const running: Readonly<Record<string, Running>> = {
  Raft: {
    faultList: raftMutants,
    bind: async (url) => {
      const own: typeof import('../../../../src/raft/index.ts') = await import(url);
      return anyBinding(raftStepBinding(raftCore, own));
    },
    changed: twoServers,
    bugs: [
      [
        'commits',
        'settle',
        "take(c, i, { type: 'AdvanceCommitIndex' })",
        'AdvanceCommitIndex(s1)',
        'MCRaft_step_reads',
      ],
      [
        'answers a read',
        'answerReads',
        "take(c, i, { type: 'AnswerReads' })",
        'AnswerReads(s1)',
        'MCRaft_step_reads',
      ],
      [
        'replies',
        'receive',
        'take(c, i, delivery(m))',
        'HandleRequestPreVoteRequest(s3, s1)',
        'MCRaft_step_reads',
      ],
    ],
  },
  'pull-based Raft': {
    faultList: pullRaftMutants,
    bind: async (url) => {
      const own: typeof import('../../../../src/pull-raft/index.ts') = await import(url);
      return anyBinding(pullRaftStepBinding(pullRaftCore, own));
    },
    bugs: [
      [
        'commits',
        'settle',
        "take(c, i, { type: 'AdvanceCommitPoint' })",
        'AdvanceCommitPoint(s1)',
        'MCPullRaft_step_reads',
      ],
      [
        'answers a read',
        'settle',
        "take(c, i, { type: 'AnswerReads' })",
        'AnswerReads(s1)',
        'MCPullRaft_step_reads',
      ],
      [
        'replies',
        'handle',
        'take(c, i, input)',
        'HandleRequestVoteRequest(s2, s1)',
        'MCPullRaft_step_reads',
      ],
    ],
  },
  MultiPaxos: {
    faultList: multiPaxosMutants,
    bind: async (url) => {
      const own: typeof import('../../../../src/multi-paxos/index.ts') = await import(url);
      return anyBinding(multiPaxosStepBinding(multiPaxosCore, own));
    },
    bugs: [
      ['commits', 'advance', 'andThen(commit, announce)', 'Commit(r1)', 'MCMultiPaxos_step'],
      [
        'answers a read',
        'advance',
        "take(c, i, { type: 'AnswerReads' })",
        'AnswerReads(r1)',
        'MCMultiPaxos_step',
      ],
      [
        'replies',
        'handle',
        'takeAndAdvance(c, i, delivery(m))',
        'Phase1b(r2, 1)',
        'MCMultiPaxos_step',
      ],
    ],
  },
};

describe.each(Object.entries(running))(
  'a running server of %s',
  (_, { faultList, bind, changed, bugs }) => {
    const variants = new Variants(faultList, bind, changed);
    // Only modified models run here, because CI checks the originals.
    const models = changed === undefined ? [] : [...new Set(bugs.map(([, , , , model]) => model))];
    test.each(models)(
      'the server code without planted bugs passes the conformance check on the model %s',
      async (model) => {
        expect(await variants.intact(model)).toMatchObject({
          verdict: 'identical',
          complete: true,
        });
      },
    );

    test.each(bugs)(
      'if a planted bug makes a server skip a mandatory step, the conformance check names that step (the server never %s)',
      async (_name, within, find, owed, model) => {
        const file = faultList.entry.replace('index', 'step');
        const { divergence } = await variants.with(
          { file, in: within, find, replace: '(run) => run' },
          model,
        );
        expect(divergence?.omitted?.step).toBe(owed);
      },
    );

    test('the comparison catches a server that is altered to accept messages with a wrong sender or recipient', async () => {
      const file = faultList.entry.replace('index', 'step');
      const [, , , , model = ''] = bugs[0] ?? [];
      const { divergence } = await variants.with(
        { file, in: 'receive', find: '|| m.to !== i', replace: '&& m.to !== i' },
        model,
      );
      expect(divergence?.rule).toBe('strangers');
    });
  },
);
