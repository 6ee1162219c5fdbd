/** Plausible bugs in an implementation of membership changes, as edits to src/multi-paxos. */

import { type Bound, boundByModels, type FaultList, type Mutant } from '../../mutation/index.ts';
import { bugStories } from '../common/stories.ts';
import { type Code, multiPaxosBinding } from './binding.ts';
import { multiPaxosMembers } from './members.ts';
import { multiPaxosStepBinding } from './step.ts';

const ACTIONS = 'src/multi-paxos/actions.ts';
const LOG = 'src/multi-paxos/log.ts';

const story = bugStories('multi-paxos', 'MultiPaxosMembers');

const mutants: readonly Mutant[] = [
  {
    id: 'W1',
    title: 'a leader goes on with its ballot after its voters have changed',
    why: 'The new voters have not promised. They may have chosen something at a lower ballot, of which the leader does not know.',
    breaks: 'VotersAgree',
    file: ACTIONS,
    in: 'Commit',
    guard: 'Electorates(c, s, n)',
    condition: 'n < 0',
    model: 'small',
    story: story('VotersAgree'),
  },
  {
    id: 'W2',
    title: 'only the voters of the next slot promise',
    why: 'Others vote in the slots after it, and the leader proposes there, too.',
    breaks: 'VotersAgree',
    file: ACTIONS,
    in: 'BecomeLeader',
    guard: 'Electorates(c, s).every',
    condition: '!Electorates(c, s).some((voters) => IsPrepareQuorum(c, s.promised, voters))',
    model: 'waits',
    story: story('OldPromises'),
  },
  {
    id: 'W3',
    title: 'a new leader proposes again all that was reported',
    why: 'It does not know who votes in the later slots, so nobody there may have promised.',
    breaks: 'VotersAgree',
    file: LOG,
    in: 'LastAgain',
    find: 'Math.min(s.commit + alpha, Math.max(reported, before ?? 0))',
    replace: 'Math.max(reported, before ?? 0)',
    model: 'leaders',
    story: story('LastReported'),
  },
  {
    id: 'W4',
    title: 'a change never comes into force',
    why: 'The leader goes on to count those who voted at first.',
    breaks: 'LearnedWasChosen',
    file: LOG,
    in: 'VotersAt',
    find: 'Math.max(slot - alpha, Base(s))',
    replace: '0',
    model: 'small',
    story: story('LearnedWasChosen'),
  },
  {
    id: 'W5',
    title: 'a change is in force at once',
    why: 'Its voters decide in slots that were proposed to the old ones.',
    breaks: 'LearnedWasChosen',
    file: LOG,
    in: 'VotersAt',
    find: 'Math.max(slot - alpha, Base(s))',
    replace: 's.commit',
    model: 'waits',
    story: story('EarlyVoters'),
  },
  {
    id: 'W6',
    title: 'a snapshot from before a change is in force',
    why: 'It says who votes, but not since when. Whoever restarts from it takes the new voters for those of older slots.',
    breaks: 'LearnedWasChosen',
    file: 'src/multi-paxos/snapshots.ts',
    in: 'TakeSnapshot',
    guard: '!IsSettled(c, s)',
    model: 'waits',
    story: story('Unsettled'),
  },
  {
    id: 'W7',
    title: 'a vote for a server that has learned nothing',
    why: 'It counts as a voter while it cannot take part, so the loss of one more stops the cluster.',
    breaks: 'VotersHaveLearned',
    file: ACTIONS,
    in: 'Propose',
    guard: 'Behind(c, i, s, members)',
    model: 'reads',
    story: story('VotersHaveLearned'),
  },
  {
    id: 'W8',
    title: 'any answer says that nothing is missing',
    why: 'A server that asks for what it lacks counts as one that lacks nothing.',
    breaks: 'VotersHaveLearned',
    file: ACTIONS,
    in: 'HandleHeartbeatReply',
    find: 'm.from, m.missing === 0',
    replace: 'm.from, m.missing >= 0',
    model: 'leaders',
    story: story('AnyReply'),
  },
  {
    id: 'W9',
    title: 'the old voters confirm a read',
    why: 'Those who vote now may have another leader, and may have committed more.',
    breaks: 'ReadsAreLinearizable',
    file: 'src/multi-paxos/reads.ts',
    in: 'AnswerReads',
    guard: 'IsQuorum(c, acks, voters)',
    condition: '!IsQuorum(c, acks, c.voters)',
    model: 'reads',
    story: story('ReadsAreLinearizable'),
  },
  {
    id: 'W10',
    title: 'the order of the guards',
    why: 'A control: a snapshot waits for both, in either order.',
    breaks: '',
    file: 'src/multi-paxos/snapshots.ts',
    in: 'TakeSnapshot',
    find: 'if (!IsSettled(c, s)) return undefined; if (s.best.length > 0) return undefined;',
    replace: 'if (s.best.length > 0) return undefined;\n  if (!IsSettled(c, s)) return undefined;',
    model: 'small',
    control: true,
  },
  {
    id: 'W11',
    title: 'the number of promises stays the same when voters join',
    why: 'A server sets both quorum sizes for its initial voters. With more voters, quorums of those sizes need not intersect.',
    breaks: 'VotersAgree',
    file: LOG,
    in: 'IsPrepareQuorum',
    find: '(least ?? AcceptSize(c, voters))',
    replace: '(c.prepareSize ?? least ?? AcceptSize(c, voters))',
    model: 'quorum',
    story: story('PromisesAsAtFirst'),
  },
  {
    id: 'W12',
    title: 'a leader stays if it hears a quorum of the old voters or of the new ones',
    why: 'It needs both quorums to finish the change, and its heartbeats keep the others from electing a leader that can.',
    breaks: '',
    file: ACTIONS,
    in: 'LoseQuorum',
    find: 'Electorates(c, s).every',
    replace: 'Electorates(c, s).some',
    model: 'reads',
  },
  {
    id: 'W13',
    title: 'a change that keeps the voters is finished once it is committed',
    why: 'An old proposal to promote a learner can then give it a vote, after its removal was reported and its disk was wiped.',
    breaks: '',
    file: LOG,
    in: 'IsSettled',
    find: 'LastPending(c, s) === s.commit',
    replace: 'Electorates(c, s).length === 1',
    model: 'waits',
  },
];

const members = boundByModels(
  'multi-paxos/members',
  (own?: Code) => multiPaxosBinding(multiPaxosMembers, own),
  {
    limits: { states: 10_000, walks: 0, steps: 0 },
    // The code's invariants assume fixed voters, so the bug models in `story` show which property
    // each mutant violates.
    properties: () => ({ states: {}, steps: {} }),
  },
);

export const membersStep: Bound = boundByModels('multi-paxos/members/step', (own?: Code) =>
  multiPaxosStepBinding(multiPaxosMembers, own),
);

export const membersBounds: readonly Bound[] = [members, membersStep];

/** The mutants W1 to W13 of MultiPaxos with membership changes. W10 is the control. */
export const multiPaxosMembersMutants: FaultList = {
  ...members,
  entry: 'src/multi-paxos/index.ts',
  mutants,
  beside: 'multi-paxos',
};
