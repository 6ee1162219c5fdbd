/** The property-based tests of Paxos, and their generated states. */

import { insert, mapOf } from '../../../src/core/index.ts';
import {
  type AcceptorState,
  type Ballot,
  type LearnerState,
  type Msg1b,
  NO_BALLOT,
  type PaxosAction,
  type PaxosMessage,
  type PaxosModelConfig,
  type PaxosSystem,
  type ProposerState,
} from '../../../src/paxos/index.ts';
import type { Draw, Wide, WideModel } from '../../index.ts';
import { asSets } from '../common/constants.ts';
import { varied } from '../common/varied.ts';
import { asNetwork, setOf, subset, times, upTo, withoutOld } from '../common/wide.ts';
import { configOf } from './extended.ts';

/**
 * Next has several instances for each ballot and acceptor, so a model has only a few ballots, which
 * lie around boundaries.
 */
const LOW = 'Ballot = {0, 1, 2, 9, 10, 11}';
const HIGH = 'Ballot = {0, 9, 10, 65535, 65536, 65537}';
const SPREAD = 'Ballot = {0, 2, 10, 100, 255, 256, 65536, 65540}';

const TWO_PROPOSERS = ['Proposer = {p1, p2}', 'Owner <- InTurn'];

function model(
  name: string,
  acceptors: number,
  generated: number,
  constants: readonly string[],
): WideModel {
  return {
    name: `wide_${name}`,
    config: 'models/MCPaxos_walks.cfg',
    constants: [`Acceptor = ${setOf('a', acceptors)}`, ...constants],
    far: { count: 1, depth: 100, rare: ['Phase1a', 'RestartProposer', 'RestartLearner'] },
    generated,
  };
}

const models: readonly WideModel[] = [
  model('1', 1, 20, [HIGH]),
  model('4', 4, 70, [SPREAD, 'Input <- OneEach']),
  model('6', 6, 40, [HIGH, ...TWO_PROPOSERS]),
  model('9', 9, 40, [LOW, ...TWO_PROPOSERS]),
  model('flexible', 8, 35, [
    HIGH,
    ...TWO_PROPOSERS,
    'Quorum <- AnyTwo',
    'PrepareQuorum <- AllButOne',
  ]),
  model('uneven', 7, 35, [LOW, ...TWO_PROPOSERS, 'Quorum <- Uneven', 'Input <- OneEach']),
];

/**
 * The constants. The quorums are those of the specification, because the code's own majorities are
 * under test.
 */
interface Setting extends PaxosModelConfig {
  readonly prepareQuorums: PaxosModelConfig['quorums'];
}

/**
 * A quorum, a set that lacks one of its members, or any set. Quorums are mostly minimal, so that
 * every member counts.
 */
function nearQuorum(
  draw: Draw,
  { acceptors }: Setting,
  quorums: Setting['quorums'],
): readonly string[] {
  if (draw.oneIn(5)) return subset(draw, acceptors);
  const drawn = draw.pick(quorums);
  const within = quorums.filter((Q) => Q.every((a) => drawn.includes(a)));
  const fewest = Math.min(...within.map((Q) => Q.length));
  const quorum = draw.pick(within.filter((Q) => Q.length === fewest));
  return draw.oneIn(2) ? quorum : quorum.toSpliced(draw.below(quorum.length), 1);
}

type Vote = Pick<AcceptorState, 'maxVBal' | 'maxVal'>;

/**
 * A vote in one of the ballots, or none. Two votes in one ballot may differ, which shows whether
 * the code looks at both.
 */
function vote(draw: Draw, c: Setting, ballots: readonly Ballot[]): Vote {
  if (ballots.length === 0 || draw.oneIn(4)) return { maxVBal: NO_BALLOT, maxVal: undefined };
  return { maxVBal: draw.pick(ballots), maxVal: draw.pick(c.values) };
}

function acceptor(draw: Draw, c: Setting): AcceptorState {
  const maxBal = draw.pick([NO_BALLOT, ...c.ballots]);
  const seen = c.ballots.filter((b) => b <= maxBal);
  return { role: 'acceptor', maxBal, ...vote(draw, c, seen) };
}

/**
 * The promises for a ballot. An acceptor promises a ballot only once, and the code's Next relies on
 * that to find the message.
 */
function promisesFor(draw: Draw, c: Setting, bal: Ballot): readonly Msg1b[] {
  const earlier = c.ballots.filter((b) => b < bal);
  // Sometimes nobody has voted, or only a few, so that one promise decides the value.
  const voters = draw.oneIn(2) ? c.acceptors : times(draw.below(3), () => draw.pick(c.acceptors));
  return c.acceptors.map((acc) => ({
    type: '1b',
    acc,
    bal,
    ...vote(draw, c, voters.includes(acc) ? earlier : []),
  }));
}

function proposer(draw: Draw, c: Setting, p: string, promised: readonly Msg1b[]): ProposerState {
  const own = [NO_BALLOT, ...c.ballots.filter((b) => c.owner[b] === p)];
  const bal = own[upTo(draw, own.length - 1)] ?? NO_BALLOT;
  if (bal === NO_BALLOT || draw.oneIn(8))
    return { role: 'proposer', bal, phase: 'idle', promises: [] };
  const heard = nearQuorum(draw, c, c.prepareQuorums);
  const promises = promised
    .filter((m) => m.bal === bal && heard.includes(m.acc))
    .reduce<readonly Msg1b[]>(insert, []);
  return { role: 'proposer', bal, phase: 'prepare', promises };
}

/**
 * About a quorum accepts one value. The others accept another value, or the same value in another
 * ballot, and must not count.
 */
function acceptances(draw: Draw, c: Setting): readonly PaxosMessage[] {
  const bal = draw.pick(c.ballots);
  const val = draw.pick(c.values);
  const agreeing = nearQuorum(draw, c, c.quorums);
  return c.acceptors.flatMap((acc): readonly PaxosMessage[] => {
    if (agreeing.includes(acc)) return [{ type: '2b', acc, bal, val }];
    if (draw.oneIn(2)) return [];
    return [
      draw.oneIn(2)
        ? { type: '2b', acc, bal: draw.pick(c.ballots), val }
        : { type: '2b', acc, bal, val: draw.pick(c.values) },
    ];
  });
}

function system(draw: Draw, c: Setting): PaxosSystem {
  const promised = c.ballots.flatMap((b) => promisesFor(draw, c, b));
  const proposers = mapOf(c.proposers, (p) => proposer(draw, c, p, promised));
  const acceptors = mapOf(c.acceptors, () => acceptor(draw, c));
  const learners = mapOf(
    c.learners,
    (): LearnerState => ({ role: 'learner', learned: draw.pick([undefined, ...c.values]) }),
  );
  const current = Object.values(proposers).map(({ bal }) => bal);
  const network = asNetwork<PaxosMessage>([
    ...times(2, () => ({ type: '1a', bal: draw.pick(c.ballots) }) as const),
    ...promised.filter((m) => draw.oneIn(current.includes(m.bal) ? 2 : 8)),
    ...times(
      2,
      () => ({ type: '2a', bal: draw.pick(c.ballots), val: draw.pick(c.values) }) as const,
    ),
    ...times(2, () => acceptances(draw, c)).flat(),
  ]);
  return { processes: { ...proposers, ...acceptors, ...learners }, network };
}

export const paxosWide: Wide<PaxosSystem, PaxosAction> = {
  models: varied('paxos', models),
  lose: withoutOld,
  states: ({ constant, drawn }) => {
    const setting = {
      ...configOf(constant),
      quorums: asSets(constant('Quorum')),
      prepareQuorums: asSets(constant('PrepareQuorum')),
    };
    return drawn((draw) => system(draw, setting));
  },
};
