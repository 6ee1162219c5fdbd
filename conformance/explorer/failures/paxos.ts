/** Explains two chosen values in Paxos and MultiPaxos, and a learner that is wrong. */
import { groupBy, listOf } from '../../support/index.ts';
import type { MarkedEntry } from '../api/types.ts';
import {
  paxosChoices,
  paxosEntry,
  paxosVotes,
  tallies,
  type Vote,
  votersOfSlot,
} from '../scenes/paxos.ts';
import { at, itemsOf, keysOf, numberOf, unless } from '../scenes/table.ts';
import {
  about,
  count,
  type Explain,
  entryAt,
  type Finding,
  field,
  firstOf,
  holds,
  type Moment,
  mark,
  serverIn,
} from './moment.ts';

/** The votes for one value in one ballot. */
type Tally = readonly [Vote, ...Vote[]];

/**
 * Describes two groups of votes that chose different values.
 * @param where names the slot, if the protocol has slots
 */
function disagreement(
  first: Tally,
  second: Tally,
  where: string,
  markOf: (vote: Vote) => MarkedEntry,
): Finding {
  const votes = [...first, ...second];
  const servers = [...new Set(votes.map(({ by }) => by))].sort();
  const voteText = ({ value, ballot }: Vote): string => `${value} in ballot ${ballot}`;
  const tallyText = (tally: Tally): string =>
    `${listOf(tally.map(({ by }) => by).sort())} accepted ${voteText(tally[0])}`;
  return {
    sentence: `Two different values were chosen${where}: ${first[0].value} and ${second[0].value}`,
    detail: `${tallyText(first)}, and ${tallyText(second)}. Only one value may ever be chosen.`,
    servers,
    notes: servers.map((server) => ({
      server,
      text: `accepted ${listOf(votes.filter(({ by }) => by === server).map(voteText))}`,
    })),
    entries: votes.map((vote) => ({ ...markOf(vote), wrong: true })),
  };
}

const markVote = (now: Moment, vote: Vote): MarkedEntry =>
  mark(vote.by, paxosEntry(now.constant, vote));

export const twoChosen: Explain = (now) => {
  const [first, ...later] = paxosChoices(now.variable, now.constant);
  const second = later.find(([{ value }]) => value !== first?.[0].value);
  return first && second && disagreement(first, second, '', (vote) => markVote(now, vote));
};

export const learnedUnchosen: Explain = (now) =>
  firstOf(keysOf(now.variable('learned')), (learner): Finding | undefined => {
    const value = unless('None', at(now.variable('learned'), learner));
    if (
      value === undefined ||
      paxosChoices(now.variable, now.constant).some(([vote]) => vote.value === value)
    )
      return undefined;
    const votes = paxosVotes(now.variable).filter((vote) => vote.value === value);
    return {
      sentence: `The learner ${learner} learned ${value}, but ${value} was never chosen`,
      detail:
        'A value is chosen only when a quorum of acceptors has accepted it in the same ballot.',
      servers: [learner],
      notes: [
        { server: learner, text: `believes that ${value} is chosen` },
        ...votes.map(({ by, ballot }) => ({
          server: by,
          text: `accepted ${value} in ballot ${ballot}, where it has no quorum`,
        })),
      ],
      entries: votes.map((vote) => markVote(now, vote)),
    };
  });

export const learnedAnother: Explain = (now) =>
  firstOf(keysOf(now.variable('learned')), (learner) => {
    const [was, is] = [now.before(), now].map((moment) =>
      unless('None', at(moment?.variable('learned'), learner)),
    );
    if (was === undefined || is === undefined || was === is) return undefined;
    const detail = 'Only one value may ever be chosen, so a learner must never change its value.';
    const sentence = `The learner ${learner} learned ${was} and then ${is}`;
    const entries = paxosChoices(now.variable, now.constant).flatMap((votes) =>
      votes.map((vote) => ({ ...markVote(now, vote), wrong: true })),
    );
    return about(learner, sentence, detail, `changed its value from ${was} to ${is}`, entries);
  });

/**
 * MultiPaxos keeps only an acceptor's last vote in a slot, so earlier votes come from the history
 * variable `cast`.
 */
function votesBySlot(now: Moment): ReadonlyMap<number, readonly Vote[]> {
  const cast = itemsOf(now.variable('cast'));
  const votes = cast.map((v) => ({
    by: field(v, 'acc'),
    ballot: count(v, 'bal'),
    value: field(v, 'val'),
    slot: count(v, 'slot'),
  }));
  return groupBy(votes, ({ slot }) => slot);
}

function markInSlot(
  now: Moment,
  index: number,
  { by, ballot: term, value: text }: Vote,
): MarkedEntry {
  const server = serverIn(now, by);
  if (server !== undefined && holds(server, { index, term, text }))
    return mark(by, { index, term, text });
  return mark(
    by,
    { index, term, text },
    server !== undefined && (entryAt(server, index)?.term ?? 0) > term ? 'replaced' : 'lost',
  );
}

export const twoChosenInSlot: Explain = (now) => {
  const pairs = [...votesBySlot(now)].flatMap(([index, votes]) => {
    const all = tallies(votes);
    return all.flatMap((a, n) =>
      all.slice(n + 1).flatMap((b) => (a[0].value === b[0].value ? [] : [{ index, a, b }])),
    );
  });
  // A quorum is defined by its size, so the pair with the most votes on its weaker side is a
  // witness.
  const [pair] = pairs.sort(
    (p, q) => Math.min(q.a.length, q.b.length) - Math.min(p.a.length, p.b.length),
  );
  return pair && disagreementInSlot(now, pair.index, pair.a, pair.b);
};

/** If the members change, only the votes of a slot's own voters count. */
export const twoChosenByVoters: Explain = (now) =>
  firstOf(votesBySlot(now), ([slot, votes]) => {
    const voters = votersOfSlot(now.variable, now.constant, slot) ?? [];
    const quorum = numberOf(now.constant('AcceptQuorum')) || Math.floor(voters.length / 2) + 1;
    const [first, ...later] = tallies(votes.filter(({ by }) => voters.includes(by))).filter(
      ({ length }) => length >= quorum,
    );
    const second = later.find(([{ value }]) => value !== first?.[0].value);
    return first && second && disagreementInSlot(now, slot, first, second);
  });

function disagreementInSlot(now: Moment, index: number, a: Tally, b: Tally): Finding {
  const others = now.scene.decided?.entries.filter((entry) => entry.index !== index) ?? [];
  const chosen = [a, b].map(([{ ballot, value }]) => ({
    index,
    term: ballot,
    text: value,
    committed: true,
  }));
  return {
    ...disagreement(a, b, ` for slot ${index}`, (vote) => markInSlot(now, index, vote)),
    decided: { title: 'Chosen', entries: [...others, ...chosen] },
  };
}
