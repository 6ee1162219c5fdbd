/** Explains ballots, promises and proposals that Paxos and MultiPaxos do not allow. */
import { listOf } from '../../support/index.ts';
import { without } from '../api/voters.ts';
import { votersOfSlot } from '../scenes/paxos.ts';
import { namesOf } from '../scenes/quorum.ts';
import { itemsOf, numberOf } from '../scenes/table.ts';
import { about, type Explain, type Finding, firstOf, leads, mark, ofStep, serverIn } from './moment.ts';
import { castVotes } from './paxos.ts';
import { count, field, justSent, messages, ofServer, ownerOf, read, roleOf } from './state.ts';

export const foreignBallot: Explain = ofServer(({ name, role, term = 0 }, now) => {
  const owner = ownerOf(now, term);
  if (role !== 'Proposer, preparing' || owner === name) return undefined;
  const detail = 'Each ballot belongs to one proposer. Otherwise two values could be proposed in it.';
  const notes = [
    { server: owner, text: `owns ballot ${term}` },
    { server: name, text: `asked the acceptors to promise ballot ${term}` },
  ];
  return { sentence: `${name} uses ballot ${term}, which belongs to ${owner}`, detail, servers: [name], notes };
});

export const promiseNotAsked: Explain = (now) =>
  firstOf(messages(now, { type: '1b' }), (m) => {
    const [name, bal] = [field(m, 'acc'), count(m, 'bal')];
    if (messages(now, { type: '1a', bal }).length > 0) return undefined;
    const note = `sent its promise to ${ownerOf(now, bal)}, which has not started ballot ${bal}`;
    const sentence = `${name} promised ballot ${bal}, although nobody asked for it`;
    const detail = 'An acceptor may only promise a ballot that a proposer has asked for. A promise blocks all lower ballots.';
    return about(name, sentence, detail, note);
  });

export const proposedWithoutPromises: Explain = (now) =>
  firstOf(messages(now, { type: '2a' }), (proposal): Finding | undefined => {
    const [bal, value] = [count(proposal, 'bal'), field(proposal, 'val')];
    const name = ownerOf(now, bal);
    const sizes = itemsOf(now.constant('Quorum')).map((quorum) => itemsOf(quorum).length);
    const needed = numberOf(now.constant('PrepareSize')) || Math.min(...sizes);
    const senders = (fields: Parameters<typeof messages>[1]): readonly string[] =>
      messages(now, fields).map((m) => field(m, 'acc') || field(m, 'from'));
    // A replica of MultiPaxos needs no message for its own promise.
    const promised = new Set([...senders({ type: '1b', bal }), ...(field(proposal, 'slot') === '' ? [] : [name])]);
    if (promised.size >= needed) return undefined;
    const others = without([...new Set(senders({ type: '1b' }))], [...promised]);
    return {
      sentence: `${name} proposed ${value} in ballot ${bal} without the promises of a quorum`,
      detail: 'A promise holds only for its own ballot. Without enough of them, a proposer can miss a value that is already chosen.',
      servers: [name],
      notes: [
        { server: name, text: `has ${promised.size} of the ${needed} promises that it needs for ballot ${bal}` },
        ...others.map((server) => ({ server, text: `promised another ballot, but not ballot ${bal}` })),
      ],
      entries: serverIn(now, name)?.log.flatMap((entry) => (entry.term === bal ? [mark(name, entry)] : [])) ?? [],
    };
  });

export const proposedWithoutLeading: Explain = (now) =>
  firstOf(justSent(now, '2a'), (m) => {
    const server = serverIn(now, ownerOf(now, count(m, 'bal')));
    if (server === undefined || leads(server)) return undefined;
    const { name } = server;
    const detail = 'A replica that has stopped leading must win a new ballot first, or it could propose two values in the old one.';
    const note = `is only ${roleOf(server)}, but sent ${field(m, 'to')} a proposal in ballot ${field(m, 'bal')}`;
    return about(name, `${name} proposed ${field(m, 'val')}, although it does not lead`, detail, note);
  });

export const proposedTooFarAhead: Explain = (now) =>
  firstOf(castVotes(now), ({ by, slot: index, ballot: term, value: text }) => {
    if (votersOfSlot(now.variable, now.constant, index) !== undefined) return undefined;
    const [name, decisive] = [ownerOf(now, term), index - numberOf(now.constant('Alpha'))];
    const detail = `Slot ${decisive} can change who votes in slot ${index}, so the leader must wait until slot ${decisive} is committed.`;
    const sentence = `${name} proposed ${text} for slot ${index} before it knew who votes there`;
    const note = `did not wait for slot ${decisive}, so the voters of slot ${index} are unknown`;
    return about(name, sentence, detail, note, [mark(by, { index, term, text })]);
  });

export const leadsWithoutVoters: Explain = ofStep((was, is, now) => {
  const { name, commitIndex = 0 } = is;
  const promised = namesOf(read(now.before(), 'promised', name));
  const slots = Array.from({ length: numberOf(now.constant('Alpha')) }, (_, n) => commitIndex + n + 1);
  return firstOf(leads(is) && !leads(was) ? slots : [], (slot): Finding | undefined => {
    const voters = votersOfSlot(now.variable, now.constant, slot) ?? [];
    const silent = without(voters, promised);
    if (2 * silent.length < voters.length || silent.length === 0) return undefined;
    return {
      sentence: `${name} began to lead without a promise from ${listOf(silent)}`,
      detail: `A leader needs promises from a quorum of the voters of its next slot. In slot ${slot}, ${listOf(voters)} ${voters.length === 1 ? 'is the only voter' : 'are the voters'}.`,
      servers: [name],
      notes: [
        { server: name, text: `had promises only from ${listOf(promised)}` },
        ...silent.map((server) => ({ server, text: `is a voter of slot ${slot}, but ${name} has no promise from it` })),
      ],
    };
  });
});

export const ballotTooHigh: Explain = ofServer(({ name, term = 0 }, now) => {
  const highest = Math.max(...['Ballot', 'Ballots'].flatMap((set) => itemsOf(now.constant(set)).map(numberOf)));
  if (term <= highest || highest < 0) return undefined;
  const detail = 'This is a sanity check, and no data is in danger: a model has a limit on ballots, and its steps must respect that limit.';
  return about(name, `${name} started ballot ${term}, but this model allows ballots only up to ${highest}`, detail, 'went past the limit');
});
