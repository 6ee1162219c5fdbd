/** Plausible bugs in an implementation of MultiPaxos, as edits to src/multi-paxos. */

import { invariants, stepProperties } from '../../../src/multi-paxos/index.ts';
import { boundByModels, type FaultList, type Mutant, propertiesOf } from '../../mutation/index.ts';
import { bugStories } from '../common/stories.ts';
import { type Code, multiPaxosBinding, multiPaxosConfig } from './binding.ts';
import { multiPaxosCore } from './core.ts';
import { extendedBounds } from './mutants-extended.ts';
import { membersBounds } from './mutants-members.ts';
import { snapshotsBounds } from './mutants-snapshots.ts';
import { multiPaxosStepBinding } from './step.ts';

const ACTIONS = 'src/multi-paxos/actions.ts';
const READS = 'src/multi-paxos/reads.ts';
const LOG = 'src/multi-paxos/log.ts';
const PROTOCOL = 'src/multi-paxos/protocol.ts';

const bugStory = bugStories('multi-paxos', 'MultiPaxos');

/** The mutants of single-decree Paxos, adapted to MultiPaxos. M1 corresponds to X1, and so on. */
const paxos: readonly Mutant[] = [
  {
    id: 'M1',
    title: 'propose a no-op despite promises',
    why: 'The new leader fills all undecided slots with no-ops, even those in which a promise reports a vote (X1).',
    breaks: 'Agreement',
    file: ACTIONS,
    in: 'Proposal',
    find: 'VoteAt(s.best, slot - Base(s)).val ?? NoOp',
    replace: 'slot > 0 ? NoOp : (VoteAt(s.best, slot - Base(s)).val ?? NoOp)',
    model: 'gaps',
    story: bugStory('ProposalIsNoOp'),
  },
  {
    id: 'M2',
    title: 'take the first vote instead of that with the highest ballot',
    why: 'The new leader keeps the first vote reported for a slot. It may be from an older ballot, before another value was chosen (X2).',
    breaks: 'Agreement',
    file: LOG,
    in: 'Higher',
    find: 'y.bal > x.bal ? y : x',
    replace: 'x.bal > 0 ? x : y',
    model: 'ballots_small',
    story: bugStory('HighestVote'),
  },
  {
    id: 'M3',
    title: 'phase 2 accept ignores maxBal',
    why: 'A replica accepts at any ballot, even below one that it promised, so its promise is worth nothing (X3).',
    breaks: 'Agreement',
    file: ACTIONS,
    in: 'Phase2b',
    guard: 'm.bal < s.maxBal',
    model: 'gaps',
    story: bugStory('Agreement'),
  },
  {
    id: 'M4',
    title: 'promise at b = maxBal',
    why: 'A replica promises the same ballot again. Two leaders with one number would both get a promise. Here each ballot has an owner, so only the second promise differs (X4).',
    breaks: 'two leaders share a ballot',
    file: ACTIONS,
    in: 'Phase1b',
    guard: 'm.bal <= s.maxBal',
    condition: 'm.bal < s.maxBal',
  },
  {
    id: 'M5',
    title: 'maxBal not durable',
    why: 'Only votes reach the disk. After a crash, the replica has forgotten higher promises, and accepts below them (X5).',
    breaks: 'PromisesKept',
    file: PROTOCOL,
    in: 'sharedDurable',
    find: 's.maxBal',
    replace: 'Math.max(0, ...s.votes.map(({ bal }) => bal))',
    story: bugStory('PromisesKept'),
  },
  {
    id: 'M6',
    title: 'a replica reuses a ballot after a crash',
    why: 'After a restart, the replica starts with its first ballot again, whatever its disk says (X6).',
    breaks: 'MonotonicMaxBal',
    file: ACTIONS,
    in: 'Restart',
    find: '...d, ...StepDown',
    replace: '...d, maxBal: 0, ...StepDown',
  },
  {
    id: 'M7',
    title: "accepting doesn't raise maxBal",
    why: 'A replica that accepts at a ballot without a promise still accepts below it, and loses its vote (X7).',
    breaks: 'VotedBelowSeen',
    file: ACTIONS,
    in: 'Phase2b',
    find: 'See(s, m.bal)',
    replace: 's',
    model: 'learn',
  },
  {
    id: 'M8',
    title: 'a promise quorum mixes ballots',
    why: 'The proposer counts promises for any ballot, so some of its majority have not promised it anything (X8).',
    breaks: 'Agreement',
    file: ACTIONS,
    in: 'ReceivePromise',
    guard: 'm.bal !== s.maxBal',
    model: 'ballots_small',
  },
  {
    id: 'M9',
    title: 'acceptances counted by slot, not by ballot',
    why: 'One replica accepted at one ballot, and another at a later one. Together they count as a majority that never existed. With three replicas, a leader and any other one are a majority, so it takes four to do harm (X9).',
    breaks: 'LearnedIsChosen',
    file: ACTIONS,
    in: 'ReceiveAccepted',
    guard: 'm.bal !== s.maxBal',
    model: 'ballots_small',
    story: bugStory('LearnedIsChosen'),
  },
  {
    id: 'M10',
    title: 'quorums that do not intersect',
    why: 'Any single replica is enough, and two of them do not intersect (X10).',
    breaks: 'Agreement',
    file: LOG,
    in: 'AcceptSize',
    find: 'c.acceptSize ?? Math.floor(voters.length / 2) + 1',
    replace: '1',
    model: 'learn',
    story: bugStory('AnyoneIsQuorum'),
  },
  {
    id: 'M11',
    title: '"prepare once" applied to known slots only',
    why: 'A promise covers all slots, including those that its sender does not know yet. A replica that keeps it only in known slots, and accepts a lower ballot in later ones, lets an old leader decide there (X11).',
    breaks: 'Agreement',
    file: ACTIONS,
    in: 'Phase2b',
    guard: 'm.bal < s.maxBal',
    condition: 'm.bal < s.maxBal && m.slot <= s.votes.length',
    model: 'gaps',
    story: bugStory('PrepareOnce'),
  },
  {
    id: 'M12',
    title: 'of two votes at one ballot, the one that was reported later',
    why: 'One ballot has only one value for a slot, so it is the same vote. This is no bug, and the check must not report one.',
    breaks: 'nothing',
    file: LOG,
    in: 'Higher',
    find: 'y.bal > x.bal',
    replace: 'y.bal >= x.bal',
    model: 'gaps',
    control: true,
  },
];

/** Bugs that need more than one slot. */
const log: readonly Mutant[] = [
  {
    id: 'M13',
    title: 'the promise leaves out slots',
    why: 'The replica reports only its vote in the first requested slot, so the new leader believes that the later ones are free.',
    breaks: 'Agreement',
    file: ACTIONS,
    in: 'Phase1b',
    find: 'm.first - Base(s) - 1',
    replace: 'm.first - Base(s) - 1, m.first - Base(s)',
    model: 'gaps',
    story: bugStory('PrepareOnce'),
  },
  {
    id: 'M14',
    title: 'a slot is committed before those before it',
    why: 'The leader finds the last slot that a majority has accepted, and treats all earlier ones as decided.',
    breaks: 'LearnedIsChosen',
    file: ACTIONS,
    in: 'Decided',
    find: 'const open = s.acks.findIndex((accepted, n) => !IsQuorum(c, accepted, VotersAt(c, s, s.commit + n + 1))); return s.commit + (open < 0 ? s.acks.length : open);',
    replace: 'return s.commit + 1 + s.acks.findLastIndex((accepted) => IsQuorum(c, accepted));',
    model: 'gaps',
  },
  {
    id: 'M15',
    title: 'commit by slot, ignoring the ballot of the vote',
    why: 'The leader says that a slot is decided, and the replica takes its own vote there for the decision, whatever the ballot.',
    breaks: 'LogsAgree',
    file: ACTIONS,
    in: 'Learned',
    find: 'VoteOf(s, k + 1).bal === b',
    replace: 'VoteOf(s, k + 1).bal > 0',
    model: 'gaps',
    story: bugStory('LogsAgree'),
  },
  {
    id: 'M16',
    title: 'an old heartbeat is believed',
    why: "The replica adopts the heartbeat's number of decided slots, even if the heartbeat is late and says less.",
    breaks: 'MonotonicCommit',
    file: ACTIONS,
    in: 'Learned',
    find: 's.commit',
    replace: 'Math.min(s.commit, n)',
    model: 'learn',
    story: bugStory('MonotonicCommit'),
  },
  {
    id: 'M17',
    title: 'the next free slot is the one after the last committed',
    why: 'The leader proposes a command in a slot where another proposal is already in flight.',
    breaks: 'OneValuePerBallot',
    file: ACTIONS,
    in: 'Propose',
    find: 'LastSlot(s) + 1',
    replace: 's.commit + 1',
    model: 'gaps',
    story: bugStory('OneValuePerBallot'),
  },
  {
    id: 'M18',
    title: 'votes not durable',
    why: 'Only the highest ballot reaches the disk. After a crash, the replica has lost the votes that chose a value.',
    breaks: 'CommittedIsDurable',
    file: PROTOCOL,
    in: 'sharedDurable',
    find: 's.votes',
    replace: '[]',
    story: bugStory('CommittedIsDurable'),
  },
  {
    id: 'M19',
    title: 'a deposed leader goes on',
    why: "A leader that promises a higher ballot raises its number and still leads, so it proposes at another replica's ballot.",
    breaks: 'OneValuePerBallot',
    file: ACTIONS,
    in: 'Phase1b',
    find: 'maxBal: m.bal, ...StepDown',
    replace: 'maxBal: m.bal',
  },
];

const reads: readonly Mutant[] = [
  {
    id: 'M20',
    title: 'a read at what the leader knows to be committed',
    why: 'A new leader does not know yet what its predecessor committed, so its answer to a read may lack that.',
    breaks: 'ReadsAreLinearizable',
    file: READS,
    in: 'ClientRead',
    find: 'LastSlot(s)',
    replace: 's.commit',
    story: bugStory('ReadsAreLinearizable'),
  },
  {
    id: 'M21',
    title: 'a read without confirming leadership',
    why: 'The leader answers from its own state, although another one may have taken over and committed more (C4).',
    breaks: 'ReadsAreLinearizable',
    file: READS,
    in: 'AnswerReads',
    guard: 'IsQuorum(c, acks, voters)',
    condition: 'acks.length === 0',
    story: bugStory('AnswerUnconfirmed'),
  },
  {
    id: 'M22',
    title: 'an old reply confirms the leader',
    why: 'The reply to a heartbeat from before the read does not say who leads now.',
    breaks: 'ReadsAreLinearizable',
    file: ACTIONS,
    in: 'HandleHeartbeatReply',
    find: 's.reading.batch.length > 0 && m.round === s.reading.round',
    replace: 's.reading.batch.length > 0',
    story: bugStory('OldReplyConfirms'),
  },
  {
    id: 'M23',
    title: 'a leader that has lost its quorum keeps its proposals and reads',
    why: 'It would count acceptances and answer reads although it no longer leads.',
    breaks: 'PhaseHasItsOwn',
    file: ACTIONS,
    in: 'LoseQuorum',
    find: '...StepDown',
    replace: "phase: 'idle'",
    model: 'learn',
  },
];

const core = boundByModels('multi-paxos', (own?: Code) => multiPaxosBinding(multiPaxosCore, own), {
  limits: { states: 50_000, walks: 300, steps: 40 },
  properties: (constant) =>
    propertiesOf(multiPaxosConfig(constant), { invariants, stepProperties }),
});

/**
 * Running servers are judged by their models alone, because no property describes a skipped step.
 */
const step = boundByModels('multi-paxos/step', (own?: Code) =>
  multiPaxosStepBinding(multiPaxosCore, own),
);

/** The mutants of MultiPaxos: M1 to M11 are X1 to X11 of Paxos, M12 is the control. */
export const multiPaxosMutants: FaultList = {
  ...core,
  entry: 'src/multi-paxos/index.ts',
  mutants: [...paxos, ...log, ...reads],
  others: [step, ...snapshotsBounds, ...membersBounds, ...extendedBounds],
};
