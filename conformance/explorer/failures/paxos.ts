/** Explains failures of Paxos, and those of MultiPaxos that are about votes. */
import { listOf } from '../../support/index.ts';
import type { MarkedEntry, Value } from '../api/types.ts';
import { paxosChoices, paxosEntry, paxosProposals, paxosVotes, tallies, type Vote } from '../scenes/paxos.ts';
import { at, itemsOf, keysOf, numberOf, textOf, unless } from '../scenes/table.ts';
import { inOrder, stepWhere } from './events.ts';
import { about, type Explain, entryAt, type Finding, firstOf, holds, type Moment, mark, serverIn, wronglyCommitted } from './moment.ts';
import { count, field, isSent, messages, ownerOf } from './state.ts';

/** The votes for one value in one ballot. */
type Tally = readonly [Vote, ...Vote[]];

const CHOSEN = 'A value is chosen only when a quorum of acceptors has accepted it in the same ballot.';
const ONE_PROPOSAL = 'A ballot must have only one proposal, or its acceptors can disagree.';

/** Describes two groups of votes that chose different values. @param where names the slot, if the protocol has slots */
function disagreement(first: Tally, second: Tally, where: string, markOf: (vote: Vote) => MarkedEntry): Finding {
  const votes = [...first, ...second];
  const servers = [...new Set(votes.map(({ by }) => by))].sort();
  const voteText = ({ value, ballot }: Vote): string => `${value} in ballot ${ballot}`;
  const tallyText = (tally: Tally): string => `${listOf(tally.map(({ by }) => by).sort())} accepted ${voteText(tally[0])}`;
  return {
    sentence: `Two different values were chosen${where}: ${first[0].value} and ${second[0].value}`,
    detail: `${tallyText(first)}, and ${tallyText(second)}. Only one value may ever be chosen.`,
    servers,
    notes: servers.map((server) => ({ server, text: `accepted ${listOf(votes.filter(({ by }) => by === server).map(voteText))}` })),
    entries: votes.map((vote) => ({ ...markOf(vote), wrong: true })),
  };
}

const markVote = (now: Moment, vote: Vote): MarkedEntry => mark(vote.by, paxosEntry(now.constant, vote));

export const twoChosen: Explain = (now) => {
  const [first, ...later] = paxosChoices(now.variable, now.constant);
  const second = later.find(([{ value }]) => value !== first?.[0].value);
  return first && second && disagreement(first, second, '', (vote) => markVote(now, vote));
};

export const learnedUnchosen: Explain = (now) =>
  firstOf(keysOf(now.variable('learned')), (learner): Finding | undefined => {
    const value = unless('None', at(now.variable('learned'), learner));
    if (value === undefined || paxosChoices(now.variable, now.constant).some(([vote]) => vote.value === value)) return undefined;
    const votes = paxosVotes(now.variable).filter((vote) => vote.value === value);
    return {
      sentence: `The learner ${learner} learned ${value}, but ${value} was never chosen`,
      detail: CHOSEN,
      servers: [learner],
      notes: [
        { server: learner, text: `believes that ${value} is chosen` },
        ...votes.map(({ by, ballot }) => ({ server: by, text: `accepted ${value} in ballot ${ballot}, where it has no quorum` })),
      ],
      entries: votes.map((vote) => markVote(now, vote)),
    };
  });

export const learnedAnother: Explain = (now) =>
  firstOf(keysOf(now.variable('learned')), (learner) => {
    const [was, is] = [now.before(), now].map((moment) => unless('None', at(moment?.variable('learned'), learner)));
    if (was === undefined || is === undefined || was === is) return undefined;
    const detail = 'Only one value may ever be chosen, so a learner must never change its value.';
    const sentence = `The learner ${learner} learned ${was} and then ${is}`;
    const entries = paxosChoices(now.variable, now.constant).flatMap((votes) =>
      votes.map((vote) => ({ ...markVote(now, vote), wrong: true })),
    );
    return about(learner, sentence, detail, `changed its value from ${was} to ${is}`, entries);
  });

export const twoProposals: Explain = (now) => {
  const proposals = paxosProposals(now.variable, now.constant);
  return firstOf(proposals, (a): Finding | undefined => {
    const b = proposals.find(({ ballot, value }) => ballot === a.ballot && value !== a.value);
    if (b === undefined) return undefined;
    const sentence = `${a.by} proposed both ${a.value} and ${b.value} in ballot ${a.ballot}`;
    return about(a.by, sentence, ONE_PROPOSAL, `used ballot ${a.ballot} twice`, [markVote(now, a), markVote(now, b)]);
  });
};

export const promiseBroken: Explain = (now) =>
  firstOf(messages(now, { type: '1b' }), (promise): Finding | undefined => {
    const [acceptor, promised, reported] = [field(promise, 'acc'), count(promise, 'bal'), count(promise, 'maxVBal')];
    const vote = paxosVotes(now.variable).find(({ by, ballot }) => by === acceptor && reported < ballot && ballot < promised);
    if (vote === undefined) return undefined;
    return brokenPromise(now, vote, promise, markVote(now, vote));
  });

function brokenPromise(now: Moment, { by, value, ballot }: Vote, promise: Value, entry: MarkedEntry): Finding {
  const promised = count(promise, 'bal');
  const voted = stepWhere(now, (moment) => moment.scene.servers.some((server) => server.name === by && holds(server, entry)));
  const isLate = voted !== undefined && isSent(voted, promise);
  const events = [
    {
      step: stepWhere(now, (moment) => isSent(moment, promise)),
      note: { server: by, text: `promised to accept nothing below ballot ${promised}` },
    },
    { step: voted, note: { server: by, text: `accepted ${value} in ballot ${ballot}` } },
  ];
  return {
    sentence: isLate
      ? `${by} accepted ${value} in ballot ${ballot}, although it had promised ballot ${promised}`
      : `${by} promised ballot ${promised} without reporting its earlier vote for ${value}`,
    detail: `${isLate ? 'After a promise, an acceptor must refuse lower ballots' : 'A promise must report the last vote'}. Otherwise two values can be chosen.`,
    servers: [by],
    notes: inOrder(now, events),
    entries: [entry],
  };
}

/** A vote with its slot, or with 0 in Paxos. */
export type Cast = Vote & { readonly slot: number };

export function castVote(cast: Value): Cast {
  return { by: field(cast, 'acc'), ballot: count(cast, 'bal'), value: field(cast, 'val'), slot: count(cast, 'slot') };
}

/** MultiPaxos keeps only an acceptor's last vote in a slot, so earlier votes come from the history variable `cast`. */
export const castVotes = (now: Moment): readonly Cast[] => itemsOf(now.variable('cast')).map(castVote);

function markInSlot(now: Moment, index: number, { by, ballot: term, value: text }: Vote): MarkedEntry {
  const server = serverIn(now, by);
  if (server !== undefined && holds(server, { index, term, text })) return mark(by, { index, term, text });
  return mark(by, { index, term, text }, server !== undefined && (entryAt(server, index)?.term ?? 0) > term ? 'replaced' : 'lost');
}

export const twoChosenInSlot: Explain = (now) => {
  const cast = castVotes(now);
  const pairs = [...new Set(cast.map((vote) => vote.slot))].flatMap((index) => {
    const all = tallies(cast.filter(({ slot }) => slot === index));
    return all.flatMap((a, n) => all.slice(n + 1).flatMap((b) => (a[0].value === b[0].value ? [] : [{ index, a, b }])));
  });
  // A quorum is defined by its size, so the pair with the most votes on its weaker side is a witness.
  const [pair] = pairs.sort((p, q) => Math.min(q.a.length, q.b.length) - Math.min(p.a.length, p.b.length));
  return pair && disagreementInSlot(now, pair.index, pair.a, pair.b);
};

export function disagreementInSlot(now: Moment, index: number, a: Tally, b: Tally): Finding {
  const others = now.scene.decided?.entries.filter((entry) => entry.index !== index) ?? [];
  const chosen = [a, b].map(([{ ballot, value }]) => ({ index, term: ballot, text: value, committed: true }));
  return {
    ...disagreement(a, b, ` for slot ${index}`, (vote) => markInSlot(now, index, vote)),
    decided: { title: 'Chosen', entries: [...others, ...chosen] },
  };
}

export const twoProposalsInSlot: Explain = (now) => {
  const proposals = messages(now, { type: '2a' }).map((m) => ({ index: count(m, 'slot'), term: count(m, 'bal'), text: field(m, 'val') }));
  return firstOf(proposals, (a): Finding | undefined => {
    const b = proposals.find(({ index, term, text }) => index === a.index && term === a.term && text !== a.text);
    const leader = serverIn(now, ownerOf(now, a.term));
    if (b === undefined || leader === undefined) return undefined;
    const sentence = `${leader.name} proposed both ${a.text} and ${b.text} for slot ${a.index} in ballot ${a.term}`;
    const entries = [a, b].map((entry) => mark(leader.name, entry, holds(leader, entry) ? undefined : 'lost'));
    return about(leader.name, sentence, ONE_PROPOSAL, `used ballot ${a.term} twice`, entries);
  });
};

export const promiseBrokenInSlot: Explain = (now) =>
  firstOf(messages(now, { type: '1b' }), (promise) =>
    firstOf(castVotes(now), (vote): Finding | undefined => {
      const [index, first, promised] = [vote.slot, count(promise, 'first'), count(promise, 'bal')];
      const reported = numberOf(at(itemsOf(at(promise, 'votes'))[index - first], 'bal'));
      if (vote.by !== field(promise, 'from') || index < first || vote.ballot <= reported || vote.ballot >= promised) return undefined;
      return brokenPromise(now, vote, promise, markInSlot(now, index, vote));
    }),
  );

export const committedUnchosen: Explain = (now) => {
  const cast = castVotes(now);
  const all = now.scene.servers.flatMap(({ name, log }) =>
    log
      .filter(({ committed }) => committed)
      .map((entry) => {
        const votes = cast.filter((vote) => vote.slot === entry.index && vote.value === entry.text);
        return { name, entry, support: Math.max(0, ...tallies(votes).map(({ length }) => length)) };
      }),
  );
  // A quorum is defined by its size, so the entry with the fewest votes is a witness.
  const [weakest] = all.sort((a, b) => a.support - b.support);
  if (weakest === undefined || weakest.support >= numberOf(now.constant('AcceptSize'))) return undefined;
  const { name, entry, support } = weakest;
  const sentence = `${name} committed ${entry.text} in slot ${entry.index}, although no quorum accepted it in one ballot`;
  const note = `only ${support} of the ${textOf(now.constant('AcceptSize'))} needed replicas accepted ${entry.text} in the same ballot; votes of other ballots do not count`;
  return about(name, sentence, CHOSEN, note, [wronglyCommitted(name, entry)]);
};
