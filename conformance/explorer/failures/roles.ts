/** Explains servers that do what their role or term does not allow. */
import { listOf } from '../../support/index.ts';
import { namesOf } from '../scenes/quorum.ts';
import { itemsOf, numberOf, textOf } from '../scenes/table.ts';
import { about, type Explain, firstOf, leads, mark, nameOf, ofStep, serverIn, wronglyCommitted } from './moment.ts';
import { count, field, justSent, lastIndex, ofServer, read, roleOf } from './state.ts';

export const termRaisedAlone: Explain = ofStep((was, { name, term = 0 }, { scene }) => {
  if (term <= (was.term ?? 0)) return undefined;
  const trial = scene.servers.some(({ role }) => /Primary|Secondary|DryRun/.test(role)) ? 'dry run' : 'pre-vote';
  const detail = `A ${trial} asks the others whether they would vote for it. Without one, a server that was cut off deposes a working leader.`;
  const note = `moved to term ${term}, but should have stayed in term ${was.term}`;
  return about(name, `${name} raised its term without winning a ${trial}`, detail, note);
});

export const roleSkipped: Explain = ofStep((was, is) => {
  const isAllowed = leads(is) ? leads(was) || was.role === 'Candidate' : !leads(was) || /Follower|Secondary|Acceptor/.test(is.role);
  if (isAllowed) return undefined;
  const detail = leads(is) ? 'Only a candidate can win an election.' : 'A leader must step down before it runs for election again.';
  const sentence = leads(is) ? `${is.name} began to lead without being a candidate` : `${is.name} started an election while it was leading`;
  return about(is.name, sentence, detail, `went straight from ${roleOf(was)} to ${roleOf(is)}`);
});

export const nonVoterStands: Explain = ofServer((server) => {
  const { name, role, voters } = server;
  if (!/Candidate/.test(role) || voters === undefined || voters.includes(name)) return undefined;
  const note = `is ${roleOf(server)}, but the voters are ${listOf(voters)}`;
  return about(name, `${name} runs for election, although it is not a voter`, 'Only a voter may become leader.', note);
});

export const leaseKept: Explain = ofServer((server, now) => {
  const { name } = server;
  const lease = read(now, 'lease', name);
  if (leads(server) || (count(lease, 'left') + count(lease, 'claim') === 0 && field(lease, 'yielded') !== 'TRUE')) return undefined;
  const detail = 'A lease lets a server answer reads alone, so it must end when the server steps down.';
  const sentence = `${name} no longer leads, but did not clear its read lease`;
  return about(name, sentence, detail, `still has its lease data, but ${roleOf(server)} must have none`);
});

const CLEAR = 'A server must discard these records when its role changes, or it could rely on outdated ones when it next leads.';

/** A variable that only some roles use, with these roles and the words for its contents. */
const LEFTOVERS: readonly (readonly [variable: string, roles: RegExp, words: string])[] = [
  ['votesGranted', /Candidate/, 'votes'],
  ['promised', /Preparing/, 'promises'],
  ['current', /Leader/, 'reports of who has caught up'],
];

export const leftovers: Explain = ofServer((server, now) =>
  firstOf(LEFTOVERS, ([variable, roles, words]) => {
    const { name, role } = server;
    const others = namesOf(read(now, variable, name));
    if (roles.test(role) || others.length === 0) return undefined;
    const note = `still has such a record for ${listOf(others.map((other) => (other === name ? 'itself' : other)))}`;
    const sentence = `${name} ${variable === 'current' ? 'no longer leads' : 'is no longer a candidate'}, but kept the ${words}${variable === 'current' ? '' : ' that it had collected'}`;
    return about(name, sentence, CLEAR, note);
  }),
);

export const progressKept: Explain = ofServer((server, now) =>
  firstOf(leads(server) ? [] : now.scene.servers, ({ name: other }) => {
    const { name } = server;
    const index = numberOf(read(now, 'matchIndex', name, other));
    if (index === 0) return undefined;
    const note = `still records that ${other} has index ${index}, which only a leader may do`;
    return about(name, `${name} no longer leads, but kept its record of how far the log of ${other} reaches`, CLEAR, note);
  }),
);

export const primaryStillCopies: Explain = ofServer((server, now) => {
  const { name, term, log } = server;
  const source = serverIn(now, textOf(read(now, 'syncSource', name)))?.name;
  if (source === undefined || !leads(server) || log.at(-1)?.term !== term) return undefined;
  const detail = 'A primary must stop copying once it writes, or its log mixes its own entries with those of others.';
  const note = `has written an entry of term ${term}, but its sync source is still ${source}`;
  return about(name, `The primary ${name} writes entries while it still copies from ${source}`, detail, note);
});

export const followerCommitted: Explain = ofStep((was, is, now) => {
  const [from = 0, to = 0] = [now.before(), now].map((moment) => itemsOf(moment?.variable('committed')).length);
  const entry = is.log.find(({ index }) => from < index && index <= to && index <= (is.commitIndex ?? 0));
  if (entry === undefined || leads(was) || (was.commitIndex ?? 0) >= entry.index) return undefined;
  const sentence = `${is.name} committed the ${nameOf(now.scene, entry)}, although it does not lead`;
  return about(is.name, sentence, 'Only a leader may commit a new entry.', `is only ${roleOf(was)}`, [wronglyCommitted(is.name, entry)]);
});

export const voterLacksEntries: Explain = ofStep((was, is, now) =>
  firstOf(leads(was) && was.voters !== undefined ? (is.voters ?? []) : [], (name) => {
    const voter = serverIn(now, name);
    if (voter === undefined || was.voters?.includes(name) || lastIndex(voter) >= (was.commitIndex ?? 0)) return undefined;
    const sentence = `${is.name} made ${name} a voter before ${name} had caught up`;
    const note = `its log ends at index ${lastIndex(voter)}, but must reach index ${was.commitIndex}`;
    const entries = was.log
      .filter(({ index, committed }) => committed && index > lastIndex(voter))
      .map((entry) => mark(name, entry, 'missing'));
    return about(name, sentence, 'A new voter must have all committed entries, or it delays every commit.', note, entries);
  }),
);

export const rollbackUncounted: Explain = ofStep((was, is, now) => {
  const [from, to] = [now.before(), now].map((moment) => numberOf(read(moment, 'rollbackId', is.name)));
  if (lastIndex(is) >= lastIndex(was) || from !== to) return undefined;
  const detail = 'Members that copy this log notice a rollback only by the counter. Without it, they mix old and new entries.';
  const note = `removed an entry, but its rollback counter is still ${to}`;
  const entries = was.log.filter(({ index }) => index > lastIndex(is)).map((entry) => mark(is.name, entry, 'lost'));
  return about(is.name, `${is.name} rolled back an entry without counting the rollback`, detail, note, entries);
});

export const resignedWithoutReason: Explain = ofStep((was, is) => {
  if (!leads(was) || leads(is) || was.term !== is.term) return undefined;
  const detail = 'A leader may only step down for a later term, a crash, or the loss of its quorum.';
  return about(is.name, `${is.name} stopped leading without a reason`, detail, `led term ${was.term} before this step`);
});

export const actsAsLeader: Explain = (now) =>
  firstOf(justSent(now, 'AppendEntriesRequest'), (m) => {
    const server = serverIn(now, field(m, 'leaderId'));
    if (server === undefined || leads(server)) return undefined;
    const { name } = server;
    const note = `is only ${roleOf(server)}, but told ${field(m, 'to')} to follow it`;
    const sentence = `${name} acts as the leader, although it does not lead`;
    return about(name, sentence, 'Only an elected leader may send entries and heartbeats.', note);
  });

export const writesDuringHandOver: Explain = ofStep((was, is, now) => {
  const successor = serverIn(now, textOf(read(now, 'transferee', is.name)))?.name;
  const entry = is.log.at(-1);
  if (successor === undefined || entry === undefined || lastIndex(is) <= lastIndex(was)) return undefined;
  const detail = 'A leader must stop writing during a handover, or its successor may never catch up.';
  const sentence = `${is.name} wrote the ${nameOf(now.scene, entry)} while it was handing over leadership to ${successor}`;
  return about(is.name, sentence, detail, `had already chosen ${successor} as its successor`, [mark(is.name, entry)]);
});

export const repliedWithoutPromise: Explain = (now) =>
  firstOf(justSent(now, 'AppendEntriesResponse'), (m) => {
    const [from, to] = [field(m, 'from'), field(m, 'to')];
    if (field(m, 'success') !== 'TRUE' || numberOf(read(now, 'promise', from)) > 0) return undefined;
    const detail =
      'After it confirms a leader, a server must refuse to vote for a while, or that leader may serve stale reads. A non-voter must too, because it may become a voter.';
    const sentence = `${from} confirmed the leader ${to}, but did not block its own vote`;
    return about(from, sentence, detail, 'did not start the timer that blocks its vote');
  });
