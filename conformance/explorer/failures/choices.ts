/** Explains failures of votes in Paxos and MultiPaxos, including those after a change of members. */
import { listOf } from '../../support/index.ts';
import { tallies, votersOfSlot } from '../scenes/paxos.ts';
import { namesOf } from '../scenes/quorum.ts';
import { at, itemsOf, keysOf, numberOf, textOf } from '../scenes/table.ts';
import { about, type Explain, type Finding, firstOf, type Moment, mark, serverIn, wronglyCommitted } from './moment.ts';
import { type Cast, castVote, castVotes, disagreementInSlot } from './paxos.ts';
import { count, field, messages, ofServer, ownerOf, read } from './state.ts';

function votesOf(now: Moment): readonly Cast[] {
  const sent = keysOf(now.variable('maxVal')).length > 0 ? messages(now, { type: '2b' }) : [];
  return [...castVotes(now), ...sent.map(castVote)];
}

const inSlot = ({ slot }: Cast): string => (slot === 0 ? '' : ` for slot ${slot}`);

const votersOf = (now: Moment, slot: number): readonly string[] | undefined => votersOfSlot(now.variable, now.constant, slot);

/** The groups of votes that chose a value in a slot, without the votes of other replicas than its voters. */
function choicesIn(now: Moment, slot: number): ReturnType<typeof tallies> {
  const voters = votersOf(now, slot) ?? [];
  const quorum = numberOf(now.constant('AcceptQuorum')) || Math.floor(voters.length / 2) + 1;
  return tallies(votesOf(now).filter((vote) => vote.slot === slot && voters.includes(vote.by))).filter(({ length }) => length >= quorum);
}

function votersText(slot: number, voters: readonly string[]): string {
  return voters.length === 1 ? `The only voter of slot ${slot} is ${voters[0]}` : `The voters of slot ${slot} are ${listOf(voters)}`;
}

export const twoChosenByVoters: Explain = (now) =>
  firstOf(new Set(votesOf(now).map(({ slot }) => slot)), (index): Finding | undefined => {
    const [first, ...later] = choicesIn(now, index);
    const second = later.find(([{ value }]) => value !== first?.[0].value);
    if (first === undefined || second === undefined) return undefined;
    return {
      ...disagreementInSlot(now, index, first, second),
      detail: `${votersText(index, votersOf(now, index) ?? [])}. A quorum of the voters accepted each value, but only one value may ever be chosen.`,
      notes: [...first, ...second].map(({ by, value, ballot }) => ({ server: by, text: `accepted ${value} in ballot ${ballot}` })),
    };
  });

export const committedWithoutVoters: Explain = ofServer(({ name, log }, now) => {
  const entry = log.find(({ committed, index, text }) => committed && !choicesIn(now, index).some(([{ value }]) => value === text));
  const voters = entry && votersOf(now, entry.index);
  if (entry === undefined || voters === undefined) return undefined;
  const { index, text } = entry;
  const backers = votesOf(now).filter(({ slot, value }) => slot === index && value === text);
  const absent = voters.filter((voter) => !backers.some(({ by }) => by === voter));
  return {
    sentence: `${name} committed ${text} in slot ${index}, although no quorum of that slot's voters accepted it`,
    detail: `${votersText(index, voters)}. A quorum of the voters must accept a value in the same ballot.`,
    servers: [...new Set([name, ...absent])],
    notes: [
      {
        server: name,
        text: `committed ${text} in slot ${index} with the votes of only ${listOf([...new Set(backers.map(({ by }) => by))].sort())}`,
      },
      ...absent.map((server) => ({ server, text: `is a voter of slot ${index}, but never accepted ${text} there` })),
    ],
    entries: [wronglyCommitted(name, entry), ...absent.map((server) => mark(server, entry, 'missing'))],
  };
});

export const voterNotCaughtUp: Explain = ofServer(({ name, term }, now) => {
  const hasReported = (from: string): boolean => messages(now, { type: 'HeartbeatReply', from, bal: term, missing: 0 }).length > 0;
  const other = namesOf(read(now, 'current', name)).find((one) => !hasReported(one));
  if (other === undefined) return undefined;
  const detail = 'A leader may mark a replica as ready only after such a report, because a voter that is behind delays every commit.';
  const sentence = `${name} marked ${other} as ready to become a voter, but ${other} never reported that it has caught up`;
  return about(name, sentence, detail, `lists ${other} as ready`);
});

export const unreadyVoterProposed: Explain = (now) =>
  firstOf(votesOf(now), ({ by, value, ballot, slot }) => {
    const owners = itemsOf(now.constant('Order')).slice(0, ballot).map(textOf);
    const isReady = (from: string): boolean =>
      [...namesOf(now.constant('FirstVoters')), ...owners].includes(from) ||
      messages(now, { type: 'HeartbeatReply', from, missing: 0 }).some((m) => count(m, 'bal') <= ballot);
    const other = namesOf(at(now.constant('Change'), value)).find((one) => !isReady(one));
    if (other === undefined) return undefined;
    const detail = 'A replica may only become a voter after it has caught up, or it delays every commit.';
    const sentence = `${by} agreed to make ${other} a voter before ${other} had caught up`;
    const note = `accepted ${value}, which makes ${other} a voter, but ${other} never reported that it has the log`;
    return about(by, sentence, detail, note, [mark(by, { index: slot, term: ballot, text: value })]);
  });

export const voteAbovePromise: Explain = ofServer(({ name, role, term, log }) => {
  const entry = log.find((one) => !role.startsWith('Proposer') && (one.term ?? 0) > (term ?? -1));
  if (entry === undefined) return undefined;
  const sentence = `${name} accepted ${entry.text} in ballot ${entry.term} without raising its own ballot`;
  const note = `has ${term === undefined ? 'no ballot' : `ballot ${term}`}, but must have at least ballot ${entry.term}`;
  const detail = 'An acceptor must raise its ballot when it accepts, or an older proposal can overwrite the vote.';
  return about(name, sentence, detail, note, [mark(name, entry)]);
});

export const voteForgotten: Explain = (now) =>
  firstOf(votesOf(now), (vote): Finding | undefined => {
    const { by, ballot, value, slot } = vote;
    const server = serverIn(now, by);
    const stored = numberOf(slot === 0 ? read(now, 'maxVBal', by) : read(now, 'votes', by, String(slot), 'bal'));
    if (server === undefined || stored >= ballot || (slot > 0 && slot <= (server.snapshot ?? 0))) return undefined;
    const index = slot || (server.log.find(({ term }) => term === ballot)?.index ?? 0);
    const detail = 'An acceptor must remember its last vote, even in a crash, so that later leaders learn of it.';
    const sentence = `${by} forgot that it accepted ${value}${inSlot(vote)} in ballot ${ballot}`;
    return about(by, sentence, detail, 'no longer stores this vote', [mark(by, { index, term: ballot, text: value }, 'lost')]);
  });

export const voteNotProposed: Explain = (now) =>
  firstOf(votesOf(now), (vote): Finding | undefined => {
    const { by, ballot: bal, value, slot } = vote;
    const proposed = messages(now, { type: '2a', bal, ...(slot === 0 ? {} : { slot }) }).map((m) => field(m, 'val'));
    if (proposed.includes(value) || ownerOf(now, bal) === by) return undefined;
    const note = `accepted ${value}, but ballot ${bal} proposed ${listOf([...new Set(proposed)]) || 'nothing'}`;
    const sentence = `${by} accepted ${value}${inSlot(vote)}, which nobody proposed in ballot ${bal}`;
    return about(by, sentence, 'An acceptor may only accept the value that was proposed.', note);
  });

export const valueNotRequested: Explain = (now) => {
  const inputs = keysOf(now.constant('Input')).flatMap((name) => namesOf(at(now.constant('Input'), name)));
  const entry = now.scene.decided?.entries.find(({ text }) => text !== 'NoOp' && !inputs.includes(text));
  const votes = votesOf(now);
  const value = entry?.text ?? votes.find((vote) => vote.value !== 'NoOp' && !inputs.includes(vote.value))?.value;
  if (value === undefined || inputs.length === 0) return undefined;
  const entries = now.scene.servers.flatMap(({ name, log }) =>
    log.filter(({ text }) => text === value).map((one) => wronglyCommitted(name, one)),
  );
  return {
    sentence: `${value} was ${entry === undefined ? 'accepted' : 'chosen'}, but no client asked for it`,
    detail: `Only values from clients may be accepted, and they asked only for ${listOf([...new Set(inputs)])}.`,
    servers: [...new Set(entries.map(({ server }) => server))],
    notes: entries.map(({ server }) => ({ server, text: `has ${value}, which no client sent` })),
    entries,
  };
};
