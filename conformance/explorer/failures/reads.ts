/** Explains a stale read. */
import type { ServerScene, Value } from '../api/types.ts';
import { itemsOf, numberOf, plainText } from '../scenes/table.ts';
import { inOrder, stepWhere } from './events.ts';
import { commitOf, committedOf } from './logs.ts';
import {
  count,
  type Entry,
  type Explain,
  field,
  firstOf,
  holds,
  isCommand,
  type Moment,
  mark,
  nameOf,
  read,
  serverIn,
} from './moment.ts';

/** The name of the column that shows a read's answer. */
const READ = 'Read';

/** The number of entries that were committed when the client asked for the read in this message. */
const dueFor = (moment: Moment, message: Value): number =>
  numberOf(read(moment, 'asked', field(message, 'read')));

const answersIn = ({ variable }: Moment): readonly Value[] =>
  itemsOf(variable('msgs')).filter((m) => field(m, 'type') === 'ReadResponse');

function whyMissed(server: ServerScene, entry: Entry): string {
  if (!holds(server, entry)) return 'answered from its own log, which lacked that entry';
  if ((server.commitIndex ?? 0) < entry.index)
    return 'had that entry, but did not know yet that it is committed, and left it out of its answer';
  return 'had that entry, but answered from an older state, which left it out';
}

export const staleRead: Explain = (now) =>
  firstOf(answersIn(now), (message) => {
    const seen = count(message, 'index');
    const due = dueFor(now, message);
    const missed = committedOf(now).filter(({ index }) => seen < index && index <= due);
    const step = stepWhere(now, (moment) =>
      answersIn(moment).map(plainText).includes(plainText(message)),
    );
    const server = serverIn(step, step?.actor ?? '');
    const latest = missed.at(-1);
    const last = committedOf(now).find(({ index }) => index === seen);
    if (latest === undefined || server === undefined) return undefined;
    const { name } = server;
    const hasValues =
      last !== undefined && isCommand(last) && isCommand(latest) && last.text !== latest.text;
    const log = committedOf(now).filter(({ index }) => index <= seen);
    const what = nameOf(now.scene, latest);
    const asked = `was requested after the ${what} was committed`;
    return {
      sentence: hasValues
        ? `Stale read: ${name} answered ${last.text}, but ${latest.text} was already committed`
        : `Stale read: ${name} answered without the committed ${what}`,
      detail: 'A read must see every entry that was committed before the client asked.',
      servers: [name, READ],
      notes: inOrder(now, [
        ...commitOf(now, latest),
        {
          step: stepWhere(now, (moment) => dueFor(moment, message) === due),
          note: { server: READ, text: asked },
        },
        { step, note: { server: name, text: whyMissed(server, latest) } },
      ]),
      entries: missed.map((entry) => mark(READ, entry, 'missing')),
      answer: { name: READ, role: `answered by ${name}`, log },
    };
  });
