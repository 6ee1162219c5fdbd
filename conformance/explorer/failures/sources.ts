/** Explains failures of pull-based Raft's replication: whom a member copies from, and what it reports. */
import type { ServerScene } from '../api/types.ts';
import { at, textOf } from '../scenes/table.ts';
import { progressLost } from './leaders.ts';
import { about, type Explain, firstOf, holds, leads, type Moment, mark, nameOf, ofStep, serverIn, wronglyCommitted } from './moment.ts';
import { count, field, lastIndex, messages, ofServer, read } from './state.ts';

/** The member that this one copied from before the last step. */
function sourceOf(now: Moment, name: string): ServerScene | undefined {
  return serverIn(now, textOf(read(now.before(), 'syncSource', name)));
}

export const copiedFromWrongSource: Explain = ofStep((was, is, now) => {
  const { name } = is;
  const [source, added] = [sourceOf(now, name), is.log.filter((entry) => !holds(was, entry))];
  if (source === undefined || added.length === 0 || leads(is)) return undefined;
  const entries = added.map((entry) => mark(name, entry));
  const replies = messages(now, { type: 'PullEntriesResponse', to: name });
  const own = replies.filter((m) => field(m, 'from') === source.name);
  if (own.length === 0 && replies.length > 0) {
    const sender = field(replies[0], 'from');
    const detail =
      'A secondary must ignore late replies from a server that it no longer copies from, even the primary, or it may mix two logs.';
    const note = `had switched to ${source.name}, but still took the reply of ${sender}`;
    return about(name, `${name} stored an entry from ${sender}, although it now copies from ${source.name}`, detail, note, entries);
  }
  if (textOf(now.constant('Chaining')) !== 'FALSE' || own.some((m) => field(m, 'primary') === 'TRUE')) return undefined;
  const detail = 'In this cluster, a member may only copy from the primary.';
  return about(name, `${name} copied from ${source.name}, which is not the primary`, detail, `took this from ${source.name}`, entries);
});

export const rolledBackForOlderLog: Explain = ofStep((was, is, now) => {
  const [source, entry] = [sourceOf(now, is.name), was.log.at(-1)];
  if (source === undefined || entry === undefined || holds(is, entry)) return undefined;
  if (((source.log.at(-1)?.term ?? 0) - (entry.term ?? 0) || lastIndex(source) - entry.index) > 0) return undefined;
  return {
    sentence: `${is.name} threw away an entry to match ${source.name}, whose log is older`,
    detail: 'A member may only roll back to follow a newer log. Otherwise it can lose an entry that the primary counts on.',
    servers: [is.name],
    notes: [
      { server: is.name, text: `was copying from ${source.name}, and removed its ${nameOf(now.scene, entry)}` },
      { server: source.name, text: 'is merely behind' },
    ],
    entries: [mark(is.name, entry, 'lost')],
  };
});

export const positionFell: Explain = ofStep((was, { name }, now) =>
  firstOf(leads(was) ? now.scene.servers : [], ({ name: other }) => {
    const [from = 0, to = 0] = [now.before(), now].map((moment) => count(read(moment, 'lastPosition', name, other), 'index'));
    const reports = messages(now, { type: 'UpdatePositionRequest', to: name }).map((m) => count(at(at(m, 'positions'), other), 'index'));
    return to < from ? progressLost(name, other, from, to, reports.includes(to)) : undefined;
  }),
);

export const ownPositionStored: Explain = ofServer(({ name }, now) => {
  if (count(read(now, 'lastPosition', name, name), 'index') === 0) return undefined;
  const detail = 'A server keeps a table of how far the other logs reach. Its own row must stay empty, because a report can be outdated.';
  const sentence = `${name} stored a second-hand report of how far the log of ${name} reaches`;
  return about(name, sentence, detail, `its table has a value for ${name} itself`);
});

export const reportFromLaterTerm: Explain = ofServer(({ name, term = 0 }, now) =>
  firstOf(messages(now, { type: 'UpdatePositionRequest', to: name }), (m) => {
    const [from, later] = [field(m, 'from'), count(m, 'term')];
    if (later <= term || count(read(now, 'lastPosition', name, from), 'index') === 0) return undefined;
    const detail =
      'A server must move to any later term that it sees. Otherwise it forwards confirmations with its old term, and a replaced primary could commit with them.';
    const note = `used the message, but did not move to term ${later}`;
    return about(name, `${name} accepted a message of term ${later} from ${from}, but stayed in term ${term}`, detail, note);
  }),
);

export const countedReportWithoutTerm: Explain = ofStep((was, is, now) => {
  const entry = is.log.find(({ index }) => index === is.commitIndex && index > (was.commitIndex ?? 0));
  const [report] = messages(now, { type: 'UpdatePositionRequest', to: is.name });
  if (!leads(was) || entry === undefined || report === undefined || textOf(now.constant('PositionTerm')) !== 'FALSE') return undefined;
  const from = field(report, 'from');
  return {
    sentence: `${is.name} committed an entry by counting a confirmation from ${from} that names no term`,
    detail: `A copy counts only if its confirmation names the primary's term. Without that, ${is.name} cannot rule out a newer primary.`,
    servers: [is.name],
    notes: [
      { server: from, text: 'confirmed its copy, but did not say in which term' },
      { server: is.name, text: `counted the copy of ${from} anyway` },
    ],
    entries: [wronglyCommitted(is.name, entry)],
  };
});

export const commandBeforeNoOp: Explain = ofServer(({ name, log }) => {
  const entry = log.find(({ term, text }, n) => text !== 'no-op' && term !== log[n - 1]?.term);
  if (entry === undefined) return undefined;
  const detail =
    'A new primary must first write a no-op, an entry without a command. That is how it learns which older entries are committed.';
  const sentence = `Term ${entry.term} begins with the command ${entry.text}, and not with a no-op`;
  return about(name, sentence, detail, 'skipped the no-op', [mark(name, entry)]);
});
