/** Plausible bugs in an implementation of Paxos, as edits to src/paxos. */
import { invariants, stepProperties } from '../../../src/paxos/index.ts';
import { boundByModels, type FaultList, type Mutant, propertiesOf } from '../../mutation/index.ts';
import { configOf, deepPaxosBinding } from './extended.ts';

const ACTIONS = 'src/paxos/actions.ts';
const PROTOCOL = 'src/paxos/protocol.ts';
const QUORUM = 'src/paxos/log.ts';

const mutants: readonly Mutant[] = [
  {
    id: 'X1',
    title: 'propose own value despite promises',
    why: "The proposer uses its client's value even if a promise reports a vote, and so overrules a value that may be chosen.",
    breaks: 'Agreement',
    file: ACTIONS,
    in: 'Proposable',
    find: 'const votes = HighestVotes(s); return votes.length === 0 ? (c.input[p] ?? none()) : votes.map((m) => m.maxVal);',
    replace: 'return c.input[p] ?? none();',
  },
  {
    id: 'X2',
    title: 'take the first vote instead of that with the highest maxVBal',
    why: 'The proposer takes the first reported vote. It may be from an older ballot, before another value was chosen.',
    breaks: 'Agreement',
    file: ACTIONS,
    in: 'HighestVotes',
    find: 'm.maxVBal !== NO_BALLOT && s.promises.every((n) => n.maxVBal <= m.maxVBal)',
    replace: 'm.maxVBal !== NO_BALLOT).slice(0, 1',
    model: 'votes',
  },
  {
    id: 'X3',
    title: 'phase 2 accept ignores maxBal',
    why: 'The acceptor accepts at any ballot, even below one that it promised, so its promise is worth nothing.',
    breaks: 'Agreement',
    file: ACTIONS,
    in: 'Phase2b',
    guard: 'm.bal < s.maxBal',
  },
  {
    id: 'X4',
    title: 'promise at b = maxBal',
    why: 'The acceptor promises the same ballot again. Two proposers with one number would both get a promise. Here each ballot has an owner, so only the second promise differs.',
    breaks: 'two proposers share a ballot',
    file: ACTIONS,
    in: 'Phase1b',
    guard: 'm.bal <= s.maxBal',
    condition: 'm.bal < s.maxBal',
  },
  {
    id: 'X5',
    title: 'maxBal not durable',
    why: 'Only accepted ballots reach the disk. After a crash, the acceptor has forgotten higher promises, and accepts below them.',
    breaks: 'Agreement',
    file: PROTOCOL,
    in: 'durable',
    find: '(acceptor) => acceptor',
    replace: '(acceptor) => ({ ...acceptor, maxBal: acceptor.maxVBal })',
  },
  {
    id: 'X6',
    title: 'a proposer reuses a ballot after a crash',
    why: 'The ballot number is not on disk. After a crash, the proposer starts the same ballot again, and may propose a second value in it.',
    breaks: 'OneValuePerBallot',
    file: PROTOCOL,
    in: 'durable',
    find: '=> ({ role, bal })',
    replace: '=> ({ role, bal: NO_BALLOT })',
  },
  {
    id: 'X7',
    title: "accepting doesn't raise maxBal",
    why: 'The acceptor raises only maxVBal. If it accepted without a promise, it still accepts below that ballot, and loses its vote.',
    breaks: 'Agreement',
    file: ACTIONS,
    in: 'Phase2b',
    find: 'next.maxBal = m.bal;',
    replace: '',
  },
  {
    id: 'X8',
    title: 'a promise quorum mixes ballots',
    why: 'The proposer counts promises for any ballot, so some of its quorum have not promised it anything.',
    breaks: 'Agreement',
    file: ACTIONS,
    in: 'ReceivePromise',
    guard: 'm.bal !== s.bal',
  },
  {
    id: 'X9',
    title: 'acceptances counted by value, not by ballot',
    why: 'One acceptor accepted the value at one ballot, and another at a later one. Together they count as a quorum that never existed.',
    breaks: 'LearnedIsChosen',
    file: QUORUM,
    in: 'AcceptedBy',
    find: "m.type === '2b' && m.bal === b",
    replace: "m.type === '2b'",
  },
  {
    id: 'X10',
    title: 'quorums that do not intersect',
    why: 'One member of a quorum is enough for the test, and two such groups need not share a member.',
    breaks: 'Agreement',
    file: QUORUM,
    in: 'HasQuorum',
    find: 'Q.every',
    replace: 'Q.some',
  },
  {
    id: 'X11',
    title: '"prepare once" applied to known slots only',
    why: 'With several slots, a leader uses earlier promises where they do not hold. With one slot, the nearest form is a proposer that takes its promises along to its next ballot, and proposes there without phase 1.',
    breaks: 'Agreement',
    file: ACTIONS,
    in: 'Phase1a',
    find: 'next.promises = [];',
    replace: '',
  },
  {
    id: 'X12',
    title: 'a learner forgets a decided value',
    why: 'Whenever the learner hears of a decision, it forgets what it knew, as after a crash, and learns the value again. A decision never changes, so this is no bug, and the check must not report one.',
    breaks: 'nothing',
    file: ACTIONS,
    in: 'Learn',
    find: 'produce(s,',
    replace: 'produce(RestartLearner(),',
    model: 'small',
    control: true,
  },
];

const core = boundByModels(
  'paxos',
  (own?: typeof import('../../../src/paxos/index.ts')) => deepPaxosBinding(own),
  {
    properties: (constant) => propertiesOf(configOf(constant), { invariants, stepProperties }),
  },
);

/** The mutants X1 to X12 of Paxos; X12 is the control. */
export const paxosMutants: FaultList = {
  ...core,
  entry: 'src/paxos/index.ts',
  mutants,
};
