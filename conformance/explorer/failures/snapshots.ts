/** Explains state machines and snapshots that differ from the committed log. */
import { listOf } from '../../support/index.ts';
import type { Value } from '../api/types.ts';
import { namesOf } from '../scenes/quorum.ts';
import { at, itemsOf, numberOf, textOf } from '../scenes/table.ts';
import { about, type Explain, entryAt, type Finding, firstOf, isCommand, type Moment, mark, ofStep, placeOf } from './moment.ts';
import { count, field, ofServer, read } from './state.ts';

const inOrder = (commands: readonly string[]): string => (commands.length === 0 ? 'no command' : commands.join(', '));

function commandsUpTo({ scene }: Moment, last: number): readonly string[] {
  return scene.decided?.entries.filter((entry) => entry.index <= last && isCommand(entry)).map(({ text }) => text) ?? [];
}

/** Compares the commands in a state machine, a snapshot or a part of one with the committed commands. */
function wrongCommands(
  now: Moment,
  name: string,
  what: string,
  held: Value | undefined,
  last: number,
  isPart = false,
): Finding | undefined {
  const [own, all] = [itemsOf(held).map(textOf), commandsUpTo(now, last)];
  const right = isPart ? all.slice(0, own.length) : all;
  if (held === undefined || own.join() === right.join()) return undefined;
  const times = (commands: readonly string[], one: string): number => commands.filter((other) => other === one).length;
  const twice = own.find((one) => times(own, one) === 2 && times(all, one) === 1);
  const missing = right.filter((one) => !own.includes(one));
  const problem =
    twice !== undefined
      ? `contains ${twice} twice`
      : missing.length > 0
        ? `lacks the committed ${listOf([...new Set(missing)])}`
        : own.length < right.length
          ? `has only ${own.length} of the ${right.length} committed commands`
          : `contains ${inOrder(own)} instead of ${inOrder(right)}`;
  const detail = isPart
    ? 'A snapshot must be received in order, from its start and without gaps.'
    : `A ${what} must hold exactly the committed commands that it covers, in their order, and with all repeats.`;
  const note = `its ${what} holds ${inOrder(own)}, but the committed log up to ${placeOf(now.scene, last)} holds ${inOrder(all)}`;
  const sentence =
    isPart && missing.length > 0
      ? `${name} skipped ${listOf([...new Set(missing)])} while it received a snapshot`
      : `The ${what} of ${name} ${problem}`;
  return about(name, sentence, detail, note);
}

export const wrongMachine: Explain = ofServer((server, now) => {
  const { name, commitIndex = 0, snapshot = 0 } = server;
  const applied = numberOf(read(now, 'lastApplied', name));
  if (applied <= commitIndex) {
    const last = namesOf(now.constant('Applying')).includes(name) ? applied : snapshot;
    return wrongCommands(now, name, 'state machine', read(now, 'machine', name), last);
  }
  const [entry, detail] = [
    entryAt(server, applied),
    'A server may only apply committed entries, because an uncommitted one can still be replaced.',
  ];
  const note = `has applied up to index ${applied}, but its commit index is ${commitIndex}`;
  return {
    ...about(name, `${name} applied the entry at index ${applied}, which it did not know to be committed`, detail, note),
    entries: entry === undefined ? [] : [mark(name, entry)],
    pointers: [{ server: name, index: applied, text: 'applied up to here' }],
  };
});

export const wrongSnapshot: Explain = ofServer(({ name }, now) => {
  const snapshot = read(now, 'snapshot', name);
  return wrongCommands(now, name, 'snapshot', at(snapshot, 'machine'), count(snapshot, 'slot'));
});

export const wrongChunks: Explain = ofServer(({ name }, now) =>
  firstOf(itemsOf(read(now, 'incoming', name)), (part) =>
    wrongCommands(now, name, 'partly received snapshot', at(part, 'machine'), count(part, 'slot'), true),
  ),
);

export const wrongSnapshotHeader: Explain = ofServer(({ name, snapshot: last = 0, commitIndex = 0 }, now) => {
  const base = numberOf(read(now, 'base', name));
  if (base > commitIndex) {
    const note = `its snapshot covers index ${base}, but its commit index is ${commitIndex}`;
    const sentence = `${name} forgot that the entries in its snapshot are committed`;
    const detail = 'A commit index must never be below the snapshot, or the server may try to roll back entries that cannot be undone.';
    return about(name, sentence, detail, note);
  }
  const entries = itemsOf(now.variable('committed')).map((commit) => at(commit, 'entry'));
  if (last === 0 || last > entries.length) return undefined;
  const config = entries.slice(0, last).flatMap((entry) => at(entry, 'config') ?? []);
  const members = (one: Value | undefined): string =>
    `${listOf(namesOf(at(one, 'voters')))} as voters${namesOf(at(one, 'learners'))
      .map((learner) => `, and ${learner} as a non-voter`)
      .join('')}`;
  const snapshot = read(now, 'snapshot', name);
  const pairs = [
    ['term', `term ${field(snapshot, 'lastIncludedTerm')}`, `term ${field(entries[last - 1], 'term')}`],
    ...config.slice(-1).map((latest) => ['members', members(at(snapshot, 'config')), members(latest)]),
  ];
  const [what, own, right] = pairs.find(([, a, b]) => a !== b) ?? [];
  if (what === undefined) return undefined;
  const note = `its snapshot has ${own}; the committed log at index ${last} has ${right}`;
  return about(name, `The snapshot of ${name} records the wrong ${what}`, 'A snapshot must match the entries that it replaces.', note);
});

/** A server may retain some entries that its snapshot covers, for followers that are slightly behind. */
export const wrongRetained: Explain = ofServer(({ name, snapshot = 0 }, now) => {
  const retained = read(now, 'retained', name);
  const values = itemsOf(at(retained, 'entries') ?? retained).map((one) =>
    one.kind === 'atom' ? textOf(one) : field(one, 'value') || 'no-op',
  );
  const limit = numberOf(now.constant('MaxRetained'));
  const purpose = 'Beside its snapshot, a server keeps spare copies of the last few entries, for followers that are behind.';
  if (values.length > limit) {
    const sentence = `${name} keeps ${values.length} entries that its snapshot covers, but the limit is ${limit}`;
    return about(name, sentence, purpose, `still has copies of the entries ${snapshot - values.length + 1} to ${snapshot}`);
  }
  return firstOf(values.entries(), ([n, value]) => {
    const right = now.scene.decided?.entries[snapshot - values.length + n];
    if (right === undefined || right.text === value || !/^[\w-]+$/.test(right.text)) return undefined;
    const place = placeOf(now.scene, right.index);
    const sentence = `The spare copy of ${place} on ${name} is ${value}, but ${right.text} was committed there`;
    return {
      ...about(name, sentence, `${purpose} These must be the committed ones.`, `could send this wrong copy to a follower`),
      pointers: [{ server: name, index: right.index, text: `spare copy: ${value}` }],
    };
  });
});

export const snapshotAheadOfCommit: Explain = ofServer(({ name, commitIndex = 0 }, now) => {
  const slot = count(read(now, 'snapshot', name), 'slot');
  if (slot <= commitIndex) return undefined;
  const sentence = `${name} has moved slot ${slot} into its snapshot, but no longer knows that the slot is committed`;
  const detail = 'It now takes the slot for empty, so it could help to choose another value there.';
  return about(name, sentence, detail, `its snapshot reaches slot ${slot}, but its commit index is back at ${commitIndex}`);
});

export const chunksSkipped: Explain = ofStep((was, is, now) =>
  firstOf(was.snapshot === is.snapshot ? [] : now.scene.servers, ({ name: follower }) => {
    if (numberOf(read(now, 'offsets', is.name, follower)) === 0) return undefined;
    return {
      sentence: `${is.name} will skip the start of its new snapshot when it sends it to ${follower}`,
      detail: 'A leader must send a new snapshot from its beginning, or the follower mixes the parts of two snapshots.',
      servers: [is.name],
      notes: [
        { server: is.name, text: 'took a new snapshot, but continues where it was in the old one' },
        { server: follower, text: 'has received only the start of the old snapshot' },
      ],
    };
  }),
);

export const votesInSnapshot: Explain = ofServer(({ name }, now) => {
  const vote = itemsOf(read(now, 'snapshot', name, 'machine')).find(({ kind }) => kind === 'record');
  if (vote === undefined) return undefined;
  const note = `stored “${field(vote, 'val')} in ballot ${field(vote, 'bal')}”, but should have stored only “${field(vote, 'val')}”`;
  return about(name, `${name} put a whole vote into its snapshot`, 'This is a type error: a snapshot may hold only commands.', note);
});
