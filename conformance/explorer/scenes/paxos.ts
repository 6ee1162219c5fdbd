/** The tables that draw Paxos and MultiPaxos. */
import type { MultiPaxosVariable, PaxosVariable } from '../../bindings/index.ts';
import { listOf } from '../../support/index.ts';
import type { EntryScene, Scene, ServerScene, Value } from '../api/types.ts';
import { membersText } from '../api/voters.ts';
import {
  at,
  type Get,
  itemsOf,
  keysOf,
  namesOf,
  numberOf,
  plainText,
  quorumText,
  type SceneTable,
  told,
  unless,
} from './table.ts';

type PaxosConstant = 'Owner' | 'Acceptor' | 'Learner' | 'Ballot' | 'Quorum';

/** A value that a proposer has proposed or an acceptor has accepted. */
export interface Vote {
  readonly by: string;
  readonly ballot: number;
  readonly value: string;
}

/**
 * Every vote in Paxos.tla. A 2b message records a vote even after its acceptor has replaced or
 * forgotten it.
 */
export function paxosVotes(s: Get<PaxosVariable>): readonly Vote[] {
  const sent = ofType(s, '2b').map((m) => voteIn(m, plainText(at(m, 'acc'))));
  const stored = keysOf(s('maxVal')).flatMap((by): readonly Vote[] => {
    const value = unless('None', at(s('maxVal'), by));
    return value === undefined ? [] : [{ by, ballot: numberOf(at(s('maxVBal'), by)), value }];
  });
  return [
    ...sent,
    ...stored.filter((vote) => !sent.some((other) => other.by === vote.by && agree(vote, other))),
  ];
}

function paxosProposals(s: Get<PaxosVariable>, c: Get<PaxosConstant>): readonly Vote[] {
  return ofType(s, '2a').map((m) => voteIn(m, plainText(at(c('Owner'), plainText(at(m, 'bal'))))));
}

/** Whether two votes are for the same value in the same ballot. */
function agree(a: Vote, b: Vote): boolean {
  return a.ballot === b.ballot && a.value === b.value;
}

/** The groups of votes for one value in one ballot, by rising ballot. */
export function tallies(votes: readonly Vote[]): readonly (readonly [Vote, ...Vote[]])[] {
  return votes
    .filter((vote, n) => votes.findIndex((other) => agree(vote, other)) === n)
    .sort((a, b) => a.ballot - b.ballot)
    .map((first) => [first, ...votes.filter((vote) => vote !== first && agree(vote, first))]);
}

/** The groups of votes that come from a quorum. */
export function paxosChoices(
  s: Get<PaxosVariable>,
  c: Get<PaxosConstant>,
): ReturnType<typeof tallies> {
  const quorums = itemsOf(c('Quorum')).map((quorum) => itemsOf(quorum).map(plainText));
  return tallies(paxosVotes(s)).filter((votes) =>
    quorums.some((quorum) => quorum.every((a) => votes.some(({ by }) => by === a))),
  );
}

function ofType(s: Get<PaxosVariable>, type: string): readonly Value[] {
  return itemsOf(s('msgs')).filter((m) => plainText(at(m, 'type')) === type);
}

function voteIn(message: Value, by: string): Vote {
  return { by, ballot: numberOf(at(message, 'bal')), value: plainText(at(message, 'val')) };
}

function firstBallot(c: Get<PaxosConstant>): number {
  return Math.min(...itemsOf(c('Ballot')).map(numberOf));
}

/** A vote in the row of its ballot. */
export function paxosEntry(
  c: Get<PaxosConstant>,
  { ballot, value }: Vote,
): Pick<EntryScene, 'index' | 'term' | 'text'> {
  return { index: ballot - firstBallot(c) + 1, term: ballot, text: value };
}

/** Draws Paxos.tla with a row for each ballot, which holds its proposal and its votes. */
export const paxosScene: SceneTable<PaxosVariable, PaxosConstant> = {
  era: 'ballot',
  servers: (s, c) => {
    const proposals = paxosProposals(s, c);
    const votes = paxosVotes(s);
    const chosen = paxosChoices(s, c).flat();
    const entries = (all: readonly Vote[], name: string, label: string): readonly EntryScene[] =>
      all
        .filter(({ by }) => by === name)
        .sort((a, b) => a.ballot - b.ballot)
        .map((vote) => ({
          ...paxosEntry(c, vote),
          label,
          committed: chosen.some((other) => agree(vote, other)),
        }));
    return [
      ...keysOf(s('bal')).map((p) => ({
        ...proposer(s, p),
        log: entries(proposals, p, 'proposed'),
      })),
      ...keysOf(s('maxBal')).map((a) => ({
        ...none(a, 'Acceptor', numberOf(at(s('maxBal'), a))),
        log: entries(votes, a, 'accepted'),
      })),
      ...keysOf(s('learned')).map((l) => ({
        ...none(l, 'Learner', undefined),
        more: told(['learned', unless('None', at(s('learned'), l))]),
      })),
    ];
  },
  overview: (s, c) => ({
    axis: { name: 'ballot', first: firstBallot(c) },
    quorum: quorumText(c('Quorum'), keysOf(s('maxBal')).length, 'acceptors'),
    decided: {
      title: 'Chosen',
      entries: paxosChoices(s, c).map(([vote]) => ({ ...paxosEntry(c, vote), committed: true })),
    },
  }),
  network: {
    variable: 'msgs',
    // Requests go to all acceptors, and their ballot identifies the sender.
    sent: (m, c) => {
      const owner = plainText(at(c('Owner'), plainText(at(m, 'bal'))));
      const names = (all: Value): readonly string[] => itemsOf(all).map(plainText);
      switch (plainText(at(m, 'type'))) {
        case '1b':
          return { from: plainText(at(m, 'acc')), to: [owner] };
        case '2b':
          return { from: plainText(at(m, 'acc')), to: names(c('Learner')) };
        default:
          return { from: owner, to: names(c('Acceptor')) };
      }
    },
  },
};

function none(name: string, role: string, ballot: number | undefined): ServerScene {
  return { name, role, term: ballot === -1 ? undefined : ballot, log: [] };
}

function proposer(s: Get<PaxosVariable>, p: string): ServerScene {
  const preparing = plainText(at(s('phase'), p)) === 'prepare';
  const promises = at(s('promises'), p);
  const from = itemsOf(promises)
    .map((m) => plainText(at(m, 'acc')))
    .join(', ');
  return {
    ...none(p, preparing ? 'Proposer, preparing' : 'Proposer', numberOf(at(s('bal'), p))),
    more: told(['promises', from]),
  };
}

/**
 * The roles in MultiPaxos.tla. Its picture shows the ballot as the term, and each slot's vote as a
 * log entry.
 */
const ROLES: Readonly<Record<string, string>> = {
  idle: 'Acceptor',
  prepare: 'Preparing',
  lead: 'Leader',
};

type MultiPaxosConstant =
  | 'Order'
  | 'AcceptSize'
  | 'PrepareSize'
  | 'FirstVoters'
  | 'Change'
  | 'Alpha'
  | 'Header';

/**
 * The voters that a value installs, if it is a membership change. A model lists its changes in a
 * constant, and a trace log writes the voters between commas, and other members after them.
 */
function votersAfter(c: Get<MultiPaxosConstant>, value: string): readonly string[] | undefined {
  if (value.startsWith(',')) return value.split(',').slice(1, -1).sort();
  const voters = at(c('Change'), value);
  return voters && namesOf(voters);
}

/** The voters of each slot for which they are decided. */
function votersOfSlots(
  s: Get<MultiPaxosVariable>,
  c: Get<MultiPaxosConstant>,
): readonly (readonly string[])[] {
  let voters = namesOf(c('FirstVoters'));
  const early = Array.from({ length: numberOf(c('Alpha')) }, () => voters);
  const later = itemsOf(s('committed')).map((value) => {
    voters = votersAfter(c, plainText(value)) ?? voters;
    return voters;
  });
  return [...early, ...later];
}

/**
 * The voters of a slot, as `VotersIn` in MultiPaxosMembers.tla defines them. Undefined if they are
 * not decided yet.
 */
export function votersOfSlot(
  s: Get<MultiPaxosVariable>,
  c: Get<MultiPaxosConstant>,
  slot: number,
): readonly string[] | undefined {
  const committed = itemsOf(s('committed'));
  const known = Math.max(0, slot - numberOf(c('Alpha')));
  if (known > committed.length) return undefined;
  const changes = committed.slice(0, known).map((value) => votersAfter(c, plainText(value)));
  return changes.findLast((voters) => voters !== undefined) ?? namesOf(c('FirstVoters'));
}

function leadsWithoutVote(s: Get<MultiPaxosVariable>, c: Get<MultiPaxosConstant>): boolean {
  const voters = votersOfSlot(s, c, itemsOf(s('committed')).length + 1) ?? [];
  return (
    voters.length > 0 &&
    keysOf(s('phase')).some((i) => plainText(at(s('phase'), i)) === 'lead' && !voters.includes(i))
  );
}

function multiPaxosQuorum(
  s: Get<MultiPaxosVariable>,
  c: Get<MultiPaxosConstant>,
): Pick<Scene, 'quorum' | 'voters'> {
  const first = namesOf(c('FirstVoters'));
  const replicas = first.length || keysOf(s('maxBal')).length;
  // A trace log's header has this size unless the quorums are majorities.
  const logged = at(c('Header'), 'AcceptSize');
  const accept = numberOf(logged ?? c('AcceptSize'));
  const prepare = logged === undefined ? numberOf(c('PrepareSize')) : replicas + 1 - accept;
  if (first.length === 0 || logged !== undefined)
    return {
      quorum: `A quorum is ${accept} of ${replicas} replicas${accept === prepare ? '' : ` to commit, and ${prepare} to lead`}.`,
    };
  const proposed = [
    ...itemsOf(s('committed')),
    ...itemsOf(s('cast')).map((vote) => at(vote, 'val')),
  ].map(plainText);
  // A trace log may contain many changes, and only the last one is of interest.
  const changes = [
    ...keysOf(c('Change')).filter((value) => proposed.includes(value)),
    ...proposed.filter((value) => value.startsWith(',')).slice(-1),
  ].map((value) => [value, listOf(votersAfter(c, value) ?? [])] as const);
  const hasChanged = proposed.some((value) => {
    const voters = votersAfter(c, value);
    return voters !== undefined && voters.join() !== first.join();
  });
  if (!hasChanged) return { quorum: membersText(first) };
  const delay = numberOf(c('Alpha'));
  const later = delay === 1 ? 'from the next slot on' : `but only ${delay} slots after its own`;
  return {
    quorum: changes
      .map(([value, members]) =>
        value.startsWith(',')
          ? `The last committed change makes ${members} the voters, ${later}.`
          : `Committing ${value} changes the voters to ${members}, ${later}.`,
      )
      .join(' '),
    voters: votersOfSlots(s, c),
  };
}

export const multiPaxosScene: SceneTable<MultiPaxosVariable | 'snapshot', MultiPaxosConstant> = {
  era: 'ballot',
  servers: (s) => keysOf(s('maxBal')).map((i) => replica(s, i)),
  overview: (s, c) => ({
    axis: { name: 'slot', first: 1 },
    ...multiPaxosQuorum(s, c),
    remark: leadsWithoutVote(s, c) ? 'A replica may lead without being a voter.' : undefined,
    decided: {
      title: 'Committed',
      entries: itemsOf(s('committed')).map((value, n) => ({
        index: n + 1,
        term: undefined,
        text: plainText(value),
        committed: true,
      })),
    },
  }),
  network: {
    variable: 'msgs',
    // A request's sender is the owner of its ballot.
    sent: (m, c) => {
      const order = itemsOf(c('Order'));
      const owner = order[(numberOf(at(m, 'bal')) - 1) % order.length];
      return { from: plainText(at(m, 'from') ?? owner), to: [plainText(at(m, 'to'))] };
    },
  },
};

function replica(s: Get<MultiPaxosVariable | 'snapshot'>, i: string): ServerScene {
  const phase = plainText(at(s('phase'), i));
  const commitIndex = numberOf(at(s('commit'), i));
  const covered = numberOf(at(at(s('snapshot'), i), 'slot'));
  const slots = itemsOf(at(s('votes'), i)).map((vote, n) => ({
    index: n + 1,
    term: numberOf(at(vote, 'bal')),
    text: plainText(at(vote, 'val')),
    committed: n + 1 <= commitIndex,
  }));
  return {
    name: i,
    role: ROLES[phase] ?? phase,
    term: numberOf(at(s('maxBal'), i)),
    // A slot without a vote has ballot 0.
    log: slots.filter(({ term }) => term > 0),
    // A snapshot has replaced the votes of its slots.
    snapshot:
      slots.findLast(({ index, term, committed }) => term === 0 && (committed || index <= covered))
        ?.index ?? 0,
    commitIndex,
  };
}
