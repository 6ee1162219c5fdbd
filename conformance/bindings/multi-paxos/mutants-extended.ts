/**
 * Plausible bugs in follower reads, snapshots in chunks and retained slots, as edits to
 * src/multi-paxos.
 */

import { type Bound, boundByModels, type FaultList, type Mutant } from '../../mutation/index.ts';
import { bugStories } from '../common/stories.ts';
import { type Code, multiPaxosBinding } from './binding.ts';
import { multiPaxosExtended } from './extended.ts';
import { multiPaxosStepBinding } from './step.ts';

const story = bugStories('multi-paxos', 'MultiPaxosExtended');

const mutants: readonly Mutant[] = [
  {
    id: 'Y1',
    title: 'a follower answers a read before it has committed the read index',
    why: 'The follower lacks commands that were acknowledged before the read was requested.',
    breaks: 'ReadsAreLinearizable',
    file: 'src/multi-paxos/follower-reads.ts',
    in: 'AnswerFollowerReads',
    find: 'q.index <= s.commit',
    replace: 'q.index <= s.commit + 1',
    model: 'reads',
    story: story('ReadsAreLinearizable'),
  },
  {
    id: 'Y2',
    title: 'a replica retains the first slots after its old snapshot instead of the last ones',
    why: 'The leader later proposes those values in the wrong slots.',
    breaks: 'RetainedAreDecided',
    file: 'src/multi-paxos/retained.ts',
    in: 'Retain',
    find: 'all.slice(Math.max(0, all.length - maxRetained))',
    replace: 'all.slice(0, maxRetained)',
    model: 'follower',
    story: story('RetainedAreDecided'),
  },
  {
    id: 'Y3',
    title: 'a repeated first chunk is appended again',
    why: 'The installed snapshot contains its first commands twice.',
    breaks: 'IncomingIsPrefix',
    file: 'src/multi-paxos/chunks.ts',
    in: 'ReceiveChunk',
    find: 'm.data.slice(received.length - m.offset)',
    replace: 'm.data',
    model: 'follower',
  },
  {
    id: 'Y4',
    title: 'chunks of different senders replace each other',
    why: 'A candidate that receives two snapshots at once may never finish either.',
    breaks: '',
    file: 'src/multi-paxos/chunks.ts',
    in: 'ReceiveChunk',
    find: 'x.from === from',
    replace: 'x.slot <= slot',
    model: 'candidate',
  },
  {
    id: 'Y5',
    title: 'a leader resends the wrong slots',
    why: 'The first uncommitted proposal is never sent again, so one lost message stops the log. Only a network that loses messages shows this.',
    breaks: '',
    file: 'src/multi-paxos/actions.ts',
    in: 'Resend',
    find: 's.commit + 1',
    replace: 's.commit + 2',
    model: 'five',
  },
  {
    id: 'Y6',
    title: 'the order of the guards',
    why: 'A control: both guards must hold, in either order.',
    breaks: '',
    file: 'src/multi-paxos/retained.ts',
    in: 'SendRetained',
    find: "if (m.bal !== s.maxBal) return undefined; if (s.phase !== 'lead') return undefined;",
    replace:
      "if (s.phase !== 'lead') return undefined;\n  if (m.bal !== s.maxBal) return undefined;",
    model: 'small',
    control: true,
  },
];

const extended = boundByModels(
  'multi-paxos/extended',
  (own?: Code) => multiPaxosBinding(multiPaxosExtended, own),
  {
    limits: { states: 10_000, walks: 0, steps: 0 },
    // The code's invariants assume fixed voters, so the bug models in `story` show which property
    // each mutant violates.
    properties: () => ({ states: {}, steps: {} }),
  },
);

export const extendedBounds: readonly Bound[] = [
  extended,
  boundByModels('multi-paxos/extended/step', (own?: Code) =>
    multiPaxosStepBinding(multiPaxosExtended, own),
  ),
];

/** The mutants Y1 to Y6 of the options of MultiPaxos. Y6 is the control. */
export const multiPaxosExtendedMutants: FaultList = {
  ...extended,
  entry: 'src/multi-paxos/index.ts',
  mutants,
  beside: 'multi-paxos',
};
