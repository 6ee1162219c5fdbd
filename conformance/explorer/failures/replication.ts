/** Explains steps that break a basic rule of Raft. A refinement fails at such a step, before any entry is lost. */
import { listOf } from '../../support/index.ts';
import type { ServerScene } from '../api/types.ts';
import { namesOf } from '../scenes/quorum.ts';
import { itemsOf, numberOf } from '../scenes/table.ts';
import { inOrder, stepWhere } from './events.ts';
import { about, type Explain, entryAt, firstOf, holds, leads, mark, nameOf, ofStep, serverIn, wronglyCommitted } from './moment.ts';
import { count, field, justSent, lastIndex, ofServer, read } from './state.ts';

const isMajority = (names: readonly string[], voters: readonly string[]): boolean =>
  2 * voters.filter((voter) => names.includes(voter)).length > voters.length;

export const electedByMinority: Explain = ofStep((was, is, now) => {
  const votes = namesOf(read(now.before(), 'votesGranted', is.name));
  if (leads(was) || !leads(is) || was.voters === undefined || isMajority(votes, was.voters)) return undefined;
  const note = `had ${votes.join() === is.name ? 'only its own vote' : `votes from ${listOf(votes) || 'nobody'}`}, but needs ${Math.floor(was.voters.length / 2) + 1} of the ${was.voters.length} voters`;
  const sentence = `${is.name} began to lead without a majority of the votes`;
  return about(is.name, sentence, 'A leader needs the votes of a majority. Otherwise a term can have two leaders.', note);
});

export const committedTooEarly: Explain = ofStep((was, is, { scene }) => {
  const { name, term, commitIndex = 0, voters } = is;
  const entry = entryAt(is, commitIndex);
  if (!leads(was) || entry === undefined || commitIndex <= (was.commitIndex ?? 0)) return undefined;
  const [what, entries] = [`${name} committed the ${nameOf(scene, entry)}`, [wronglyCommitted(name, entry)]];
  if (entry.term !== term) {
    const detail = 'A leader may only commit by counting copies of an entry of its own term. An older entry can still be overwritten.';
    const sentence = `${what}, which is from an older term`;
    return about(name, sentence, detail, `leads term ${term}, but the entry is of term ${entry.term}`, entries);
  }
  const holders = scene.servers.filter((server) => holds(server, entry)).map((server) => server.name);
  if (voters === undefined || isMajority(holders, voters)) return undefined;
  const note = `committed it, but it is only on ${listOf(holders)}`;
  const sentence = `${what} before a majority had stored it`;
  const detail = 'An entry may be committed only once a majority stores it. Otherwise a leader can be elected without it.';
  const missing = voters.filter((voter) => !holders.includes(voter)).map((voter) => mark(voter, entry, 'missing'));
  return about(name, sentence, detail, note, [...entries, ...missing]);
});

export const votedForStaleLog: Explain = ofStep((was, is, now) => {
  const candidate = was.votedFor === is.votedFor ? undefined : serverIn(now, is.votedFor ?? '');
  const lastTerm = ({ name, log }: ServerScene): number => log.at(-1)?.term ?? numberOf(read(now, 'snapshot', name, 'lastIncludedTerm'));
  if (candidate === undefined || (lastTerm(candidate) - lastTerm(is) || lastIndex(candidate) - lastIndex(is)) >= 0) return undefined;
  const detail = 'A server must refuse such a vote, or the new leader can lack a committed entry.';
  const sentence = `${is.name} voted for ${candidate.name}, whose log is behind its own`;
  const entries = is.log.filter((entry) => !holds(candidate, entry)).map((entry) => mark(candidate.name, entry, 'missing'));
  return about(is.name, sentence, detail, `should have refused its vote, because ${candidate.name} lacks its last entry`, entries);
});

export const removedWithoutConflict: Explain = ofStep((was, is, { scene }) => {
  const lost = was.log.filter((entry) => !holds(is, entry));
  const [entry] = lost;
  const isReplaced = is.log.some((one) => !holds(was, one));
  if (entry === undefined || isReplaced) return undefined;
  const sentence = `${is.name} lost the ${nameOf(scene, entry)}, although no other entry replaced it`;
  const note = `its log ended at index ${lastIndex(was)}, and now ends at index ${lastIndex(is)}`;
  const detail =
    'A server may remove an entry only if it conflicts with the log of the leader, because its copy may already count as committed.';
  const entries = lost.map((one) => mark(is.name, one, 'lost'));
  return about(is.name, sentence, detail, note, entries);
});

export const copiedFromOldLeader: Explain = ofStep((was, is, now) => {
  const added = is.log.filter((entry) => !holds(was, entry));
  const written = itemsOf(read(now, 'written', String(is.term)));
  const entry = added.find(({ index, term }) => count(written[index - 1], 'term') !== term);
  if (entry === undefined || leads(is) || read(now, 'written', String(is.term)) === undefined) return undefined;
  const sender = now.scene.servers.find((other) => leads(other) && (other.term ?? 0) < (is.term ?? 0) && holds(other, entry));
  const source = sender === undefined ? 'the leader of an older term' : `${sender.name}, the leader of the older term ${sender.term}`;
  const moved = stepWhere(now, (moment) => serverIn(moment, is.name)?.term === is.term);
  return {
    sentence: `${is.name} is already in term ${is.term}, but accepted an entry from ${source}`,
    detail: 'A follower must reject the entries of an older leader, which could overwrite committed ones.',
    servers: [is.name],
    notes: inOrder(now, [
      { step: moved, note: { server: is.name, text: `moved on to term ${is.term}` } },
      { step: now, note: { server: is.name, text: 'accepted the entry, which it should have rejected' } },
    ]),
    entries: [mark(is.name, entry)],
  };
});

export const confirmedTooMuch: Explain = (now) =>
  firstOf(justSent(now, 'AppendEntriesResponse'), (reply) => {
    const [from, to, index] = [serverIn(now, field(reply, 'from')), serverIn(now, field(reply, 'to')), count(reply, 'matchIndex')];
    const [own, right] = [from && entryAt(from, index), to && entryAt(to, index)];
    if (from === undefined || to === undefined || own === undefined || !leads(to) || holds(to, own)) return undefined;
    const sentence = `${from.name} confirmed index ${index} to the leader ${to.name}, but their logs differ there`;
    const note = `has an entry of term ${own.term} there, but ${to.name} has ${right === undefined ? 'none' : `one of term ${right.term}`}`;
    const detail = 'A follower may only confirm entries that match the log of its leader, who counts them to commit.';
    return about(from.name, sentence, detail, note, [mark(from.name, own)]);
  });

/** Pull-based Raft keeps each primary's log in the history variable `written`. */
export const logNeverWritten: Explain = ofServer(({ name, log }, now) => {
  const last = log.at(-1);
  const [own, written] = [itemsOf(read(now, 'log', name)), itemsOf(read(now, 'written', String(last?.term)))];
  const entry = log.find(({ index }) => JSON.stringify(own[index - 1]) !== JSON.stringify(written[index - 1]));
  if (last === undefined || entry === undefined) return undefined;
  const words = (one: (typeof own)[number] | undefined): string => {
    if (one === undefined) return 'nothing';
    return one.kind === 'atom'
      ? `an entry of term ${one.text}`
      : `${field(one, 'value').replace(/^Nil$/, 'the no-op')} of term ${field(one, 'term')}`;
  };
  const [actual, expected] = [own, written].map((entries) => words(entries[entry.index - 1]));
  const detail = 'A log must match the log of the primary that wrote its last entry, all the way back.';
  const note = `has ${actual} at index ${entry.index}, where the primary of term ${last.term} had ${expected}`;
  const sentence = `The log of ${name} differs at index ${entry.index} from that of the primary of term ${last.term}`;
  return about(name, sentence, detail, note, [wronglyCommitted(name, entry)]);
});
