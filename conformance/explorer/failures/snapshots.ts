/** Explains state machines and snapshots that differ from the committed log. */
import { listOf } from '../../text/format.ts';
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
  const detail = 'Every server must hold the result of exactly the committed commands, in their order.';
  const note = `its ${what} holds ${inOrder(own)}, but the committed log up to ${placeOf(now.scene, last)} holds ${inOrder(all)}`;
  return about(name, `The ${what} of ${name} ${problem}`, detail, note);
}

export const wrongMachine: Explain = ofServer((server, now) => {
  const { name, commitIndex = 0, snapshot = 0 } = server;
  const applied = numberOf(read(now, 'lastApplied', name));
  if (applied <= commitIndex) {
    const last = namesOf(now.constant('Applying')).includes(name) ? applied : snapshot;
    return wrongCommands(now, name, 'state machine', read(now, 'machine', name), last);
  }
  const [entry, detail] = [entryAt(server, applied), 'A server may only apply committed entries, because others can still be replaced.'];
  const note = `has applied up to index ${applied}, but its commit index is ${commitIndex}`;
  return {
    ...about(name, `${name} applied the entry at index ${applied} before it knew that the entry is committed`, detail, note),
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
    const sentence = `${name} has a snapshot of entries that it does not know to be committed`;
    return about(name, sentence, 'A snapshot cannot be rolled back, so it may only cover committed entries.', note);
  }
  const entries = itemsOf(now.variable('committed')).map((commit) => at(commit, 'entry'));
  if (last === 0 || last > entries.length) return undefined;
  const config = entries.slice(0, last).flatMap((entry) => at(entry, 'config') ?? []);
  const members = (one: Value | undefined): string =>
    [...namesOf(at(one, 'voters')), ...namesOf(at(one, 'learners')).map((learner) => `${learner} (non-voting)`)].join(', ');
  const snapshot = read(now, 'snapshot', name);
  const pairs = [
    ['term', field(snapshot, 'lastIncludedTerm'), field(entries[last - 1], 'term')],
    ...config.slice(-1).map((latest) => ['members', members(at(snapshot, 'config')), members(latest)]),
  ];
  const [what, own, right] = pairs.find(([, a, b]) => a !== b) ?? [];
  if (what === undefined) return undefined;
  const note = `its snapshot records the ${what} ${own}, but the committed log at index ${last} says ${right}`;
  return about(name, `The snapshot of ${name} records the wrong ${what}`, 'A snapshot must match the entries that it replaces.', note);
});

/** A server may retain some entries that its snapshot covers, for followers that are slightly behind. */
export const wrongRetained: Explain = ofServer(({ name, snapshot = 0 }, now) => {
  const retained = read(now, 'retained', name);
  const values = itemsOf(at(retained, 'entries') ?? retained).map((one) =>
    one.kind === 'atom' ? textOf(one) : field(one, 'value') || 'no-op',
  );
  const limit = numberOf(now.constant('MaxRetained'));
  const purpose = 'Beside its snapshot, a server keeps a few old entries for followers that are behind.';
  if (values.length > limit) {
    const sentence = `${name} keeps ${values.length} old entries, but its limit is ${limit}`;
    return about(name, sentence, purpose, `keeps ${inOrder(values)} beside its snapshot`);
  }
  return firstOf(values.entries(), ([n, value]) => {
    const right = now.scene.decided?.entries[snapshot - values.length + n];
    if (right === undefined || right.text === value || !/^[\w-]+$/.test(right.text)) return undefined;
    const place = placeOf(now.scene, right.index);
    const sentence = `${name} remembers ${value} for ${place}, but ${right.text} was committed there`;
    return about(
      name,
      sentence,
      `${purpose} These must be the committed ones.`,
      `would send a follower ${value} in place of ${right.text}`,
    );
  });
});

export const snapshotAheadOfCommit: Explain = ofServer(({ name, commitIndex = 0 }, now) => {
  const slot = count(read(now, 'snapshot', name), 'slot');
  if (slot <= commitIndex) return undefined;
  const sentence = `${name} has a snapshot of slot ${slot}, but forgot that this slot is committed`;
  const detail = 'A snapshot replaces the votes, so the replica must also remember that their slots are committed.';
  return about(name, sentence, detail, `has neither its vote for slot ${slot} nor a record of the commit`);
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
