/** Explains reads that are stale, dropped, or accepted at the wrong time. */
import type { ServerScene, Value } from '../api/types.ts';
import { at, itemsOf, numberOf, textOf } from '../scenes/table.ts';
import { inOrder, stepWhere } from './events.ts';
import { commitOf, committedOf } from './logs.ts';
import {
  about,
  type Entry,
  type Explain,
  type Finding,
  firstOf,
  holds,
  isCommand,
  leads,
  type Moment,
  mark,
  nameOf,
  ofStep,
  placeOf,
  serverIn,
} from './moment.ts';
import { count, field, isSent, messages, ofServer, read } from './state.ts';

/** The name of the row that shows a read's answer. */
const READ = 'Read';

/** The number of entries that were committed when the client asked for the read in this message. */
const dueFor = (moment: Moment, message: Value): number => numberOf(read(moment, 'asked', field(message, 'read')));

function whyMissed(server: ServerScene, entry: Entry): string {
  if (!holds(server, entry)) return 'answered from its own log, which lacked that entry';
  if ((server.commitIndex ?? 0) < entry.index)
    return 'had that entry, but did not know yet that it is committed, and left it out of its answer';
  return 'had that entry, but answered from an older state, which left it out';
}

export const staleRead: Explain = (now) =>
  firstOf(messages(now, { type: 'ReadResponse' }), (message): Finding | undefined => {
    const [seen, due] = [count(message, 'index'), dueFor(now, message)];
    const missed = committedOf(now).filter(({ index }) => seen < index && index <= due);
    const step = stepWhere(now, (moment) => isSent(moment, message));
    const server = serverIn(step, step?.actor ?? '');
    const [latest, last] = [missed.at(-1), committedOf(now).find(({ index }) => index === seen)];
    if (latest === undefined || server === undefined) return undefined;
    const { name } = server;
    const hasValues = last !== undefined && isCommand(last) && isCommand(latest) && last.text !== latest.text;
    const log = committedOf(now).filter(({ index }) => index <= seen);
    const what = nameOf(now.scene, latest);
    const asked = `a client asked after the ${what} was committed`;
    return {
      sentence: hasValues
        ? `Stale read: ${name} answered ${last.text}, but ${latest.text} was already committed`
        : `Stale read: ${name} answered without the committed ${what}`,
      detail: 'A read must see every entry that was committed before the client asked.',
      servers: [name, READ],
      notes: inOrder(now, [
        ...commitOf(now, latest),
        { step: stepWhere(now, (moment) => dueFor(moment, message) === due), note: { server: READ, text: asked } },
        { step, note: { server: name, text: whyMissed(server, latest) } },
      ]),
      entries: missed.map((entry) => mark(READ, entry, 'missing')),
      answer: { name: READ, role: `answered by ${name}`, log, more: [] },
    };
  });

export const staleReadIndex: Explain = (now) =>
  firstOf(messages(now, { type: 'ReadIndexResponse' }), (m) => {
    const [from, to, index] = [field(m, 'from'), field(m, 'to'), count(m, 'index')];
    const entry = committedOf(now).find((one) => index < one.index && one.index <= dueFor(now, m));
    if (entry === undefined) return undefined;
    const what = nameOf(now.scene, entry);
    const asked = stepWhere(now, (moment) => dueFor(moment, m) === dueFor(now, m));
    const needed = index === 0 ? 'no entry' : `only the entries up to ${placeOf(now.scene, index)}`;
    return {
      sentence: `${from} allowed ${to} to answer a read without the committed ${what}`,
      detail: `${to} answers a read itself once the leader has said which entries it must include. These must be all committed ones.`,
      servers: [from],
      notes: inOrder(now, [
        ...commitOf(now, entry),
        { step: asked, note: { server: to, text: 'is to answer a read that a client has sent' } },
        { step: now, note: { server: from, text: `told ${to} that the read needs ${needed}` } },
      ]),
    };
  });

function pendingReads(moment: Moment | undefined, name: string, isLeader: boolean): readonly string[] {
  const lists = [read(moment, 'reading', name, 'queue'), read(moment, 'reading', name, 'batch')];
  const forwarded = [read(moment, 'asking', name), read(moment, 'waiting', name)];
  return (isLeader ? lists : forwarded).flatMap(itemsOf).map((one) => textOf(at(one, 'read') ?? one));
}

export const readDropped: Explain = ofStep((was, is, now) => {
  const answers = leads(is) ? ['ReadResponse', 'ReadIndexResponse'] : ['ReadResponse'];
  const isAnswered = (id: string): boolean => messages(now, { read: id }).some((m) => answers.includes(field(m, 'type')));
  const [before = [], after = []] = [now.before(), now].map((moment) => pendingReads(moment, is.name, leads(is)));
  const lost = before.find((id) => !after.includes(id) && !isAnswered(id));
  if (lost === undefined || was.term !== is.term) return undefined;
  const detail = 'A running server must keep each read until it answers or its term or role changes, or the client waits forever.';
  return about(is.name, `${is.name} dropped a client's read without answering it`, detail, 'had accepted a read, and has now forgotten it');
});

export const readTakenTwice: Explain = ofServer(({ name }, now) => {
  const pending = pendingReads(now, name, true);
  if (new Set(pending).size === pending.length) return undefined;
  const detail = 'A read must be queued only once, or its client gets two answers.';
  return about(name, `${name} accepted the same read twice`, detail, 'is already working on the read, and has queued it again');
});

export const readTakenTooEarly: Explain = ofServer(({ name, commitIndex = 0, term = 0 }, now) => {
  const entry = committedOf(now).find(({ index, committedIn = 0 }) => index > commitIndex && committedIn < term);
  if (entry === undefined || pendingReads(now, name, true).length === 0) return undefined;
  const detail = 'A new leader must first commit an entry of its own term. Only then does it know all committed entries.';
  const sentence = `${name} accepted a read before it knew that the ${nameOf(now.scene, entry)} is committed`;
  return about(name, sentence, detail, 'would answer the read without this entry', [mark(name, entry)]);
});

export const answeredReadKept: Explain = ofServer(({ name }, now) => {
  const kept = itemsOf(read(now, 'relayed', name)).find((one) => !pendingReads(now, name, true).includes(field(one, 'read')));
  if (kept === undefined || messages(now, { type: 'ReadIndexResponse', read: field(kept, 'read') }).length === 0) return undefined;
  const from = field(kept, 'from');
  const detail = 'This is a sanity check: only unanswered requests may be on the waiting list.';
  const sentence = `${name} answered a read request from ${from}, but still lists the request as waiting`;
  return about(name, sentence, detail, 'still has the answered request on its waiting list');
});
