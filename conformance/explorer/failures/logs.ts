/**
 * Explains failures of replicated logs: committed entries that are lost, and logs that conflict.
 */
import { listOf } from '../../support/index.ts';
import { captionOf } from '../api/caption.ts';
import type { EntryScene, MarkedEntry, Note, ServerScene } from '../api/types.ts';
import { without } from '../api/voters.ts';
import { numberOf } from '../scenes/table.ts';
import { type Event, inOrder, stepWhere, votersThen } from './events.ts';
import { victoryOf } from './leaders.ts';
import {
  about,
  contrast,
  type Entry,
  type Explain,
  entryAt,
  type Finding,
  firstOf,
  history,
  holds,
  indexLabel,
  isSame,
  leads,
  type Moment,
  mark,
  nameOf,
  ofStep,
  read,
  serverIn,
  wronglyCommitted,
} from './moment.ts';

export function committedOf({ scene }: Moment): readonly EntryScene[] {
  return scene.decided?.entries ?? [];
}

/**
 * Marks an entry on a server that lacks it: as lost if the server had it earlier on the path, and
 * otherwise as missing.
 */
function absence(now: Moment, { name }: ServerScene, entry: Entry): MarkedEntry {
  const own = firstOf(history(now), (moment) =>
    serverIn(moment, name)?.log.find((other) => isSame(other, entry)),
  );
  return own === undefined ? mark(name, entry, 'missing') : mark(name, own, 'lost');
}

/**
 * Marks the entries that a server treats as committed although another entry was committed there.
 */
function falseCommits(now: Moment): readonly MarkedEntry[] {
  const isFalse = (own: EntryScene): boolean =>
    committedOf(now).some((entry) => entry.index === own.index && !isSame(entry, own));
  return now.scene.servers.flatMap(({ name, log }) =>
    log.filter((own) => own.committed && isFalse(own)).map((own) => wronglyCommitted(name, own)),
  );
}

function lackNote(now: Moment, { server, index }: MarkedEntry): Note {
  const own = serverIn(now, server)?.log.find((entry) => entry.index === index);
  return {
    server,
    text:
      own === undefined
        ? 'lacks the committed entry'
        : `has a different entry in its place, of ${now.scene.era} ${own.term}`,
  };
}

/**
 * Tells the events in their order, with the loss of each entry that is gone. The servers that never
 * had the entry come last.
 */
function withAbsences(
  now: Moment,
  events: readonly Event[],
  entries: readonly MarkedEntry[],
): readonly Note[] {
  const losses = entries.flatMap(({ server, absent, ...entry }): readonly Event[] => {
    const step = stepWhere(now, (moment) =>
      moment.scene.servers.some((one) => one.name === server && !holds(one, entry)),
    );
    const replacement = serverIn(step, server)?.log.find(({ index }) => index === entry.index);
    const text =
      replacement === undefined
        ? 'had a copy of the entry, and lost it'
        : `replaced its copy with an entry of ${now.scene.era} ${replacement.term}`;
    return absent === 'lost' ? [{ step, note: { server, text } }] : [];
  });
  const others = entries.filter(({ absent }) => absent === 'missing');
  return [...inOrder(now, [...events, ...losses]), ...others.map((entry) => lackNote(now, entry))];
}

/** Names the server whose step committed an entry. */
export function commitOf(now: Moment, entry: Entry): readonly Event[] {
  const step = stepWhere(now, (moment) =>
    committedOf(moment).some((other) => isSame(other, entry)),
  );
  const leaders = step?.scene.servers.filter((one) => leads(one) && holds(one, entry)) ?? [];
  // Some actions do not name their server.
  const server =
    serverIn(step, step?.actor ?? '') ?? (leaders.length === 1 ? leaders[0] : undefined);
  if (server === undefined) return [];
  const { era } = now.scene;
  const age =
    entry.term === undefined || entry.term === server.term
      ? ''
      : ` (it was written in ${era} ${entry.term})`;
  const holders =
    step?.scene.servers.filter((one) => holds(one, entry)).map((one) => one.name) ?? [];
  const text = `committed the ${nameOf(now.scene, entry)} while leading ${era} ${server.term}${age}`;
  const voters = votersThen(now, step, server.name);
  const copies =
    voters === ''
      ? shortfall(now, server.voters, holders)
      : `, when it was on ${listOf(holders)}${voters}`;
  return [{ step, note: { server: server.name, text: `${text}${copies}` } }];
}

/**
 * Says so if too few voters had an entry at its commit. With arbiters, all the other voters are
 * enough.
 */
function shortfall(
  now: Moment,
  voters: readonly string[] | undefined,
  holders: readonly string[],
): string {
  if (voters === undefined) return '';
  const storing = voters.filter((name) => !serverIn(now, name)?.role.startsWith('Arbiter'));
  const needed = Math.min(Math.floor(voters.length / 2) + 1, storing.length);
  const others = without(holders, voters);
  const count = holders.length - others.length;
  if (count >= needed) return '';
  const aside =
    others.length === 0
      ? ''
      : ` (${listOf(others)} had it too, but ${others.length === 1 ? 'has' : 'have'} no vote)`;
  return `, although only ${count} of the ${voters.length} voters had it${aside}`;
}

export const leaderLacksEntry: Explain = (now) => {
  const { scene } = now;
  return firstOf(scene.servers.filter(leads), (leader): Finding | undefined => {
    const entry = committedOf(now).find(
      (one) => (one.committedIn ?? one.term ?? 0) < (leader.term ?? 0) && !holds(leader, one),
    );
    if (entry === undefined) return undefined;
    const absences = scene.servers
      .filter((server) => !holds(server, entry))
      .map((server) => absence(now, server, entry));
    const entries = absences.filter(
      ({ server, absent }) => server === leader.name || absent === 'lost',
    );
    const name = nameOf(scene, entry);
    const role = leader.role.toLowerCase();
    const losers = entries.filter(({ absent }) => absent === 'lost').map(({ server }) => server);
    const commits = commitOf(now, entry);
    const committer = commits.find(({ step }) => step === now)?.note.server;
    const finding = {
      sentence: `${leader.name} leads term ${leader.term} without the committed ${name}`,
      detail: `Every later ${role} must have all committed entries, because the other servers copy its log.`,
      servers: entries.map(({ server }) => server),
      notes: withAbsences(
        now,
        [...commits, victoryOf(now, leader.name, leader.term ?? 0)],
        entries,
      ),
      entries: [...entries, ...falseCommits(now)],
    };
    if (committer !== undefined) {
      finding.sentence = `${committer} committed the ${name}, although ${leader.name} had won term ${leader.term} without it`;
      finding.detail = `An entry may not be committed while a ${role} of a higher term than the entry lacks it, because that ${role} can overwrite it.`;
      finding.servers.unshift(committer);
      finding.entries.push(wronglyCommitted(committer, entry));
    }
    if (losers.length === 0) return finding;
    const lacks = losers.includes(leader.name) ? '' : `, and the ${role} ${leader.name} lacks it`;
    return { ...finding, sentence: `The committed ${name} is gone from ${listOf(losers)}${lacks}` };
  });
};

export const entryNotDurable: Explain = (now) => {
  const { scene } = now;
  const lacking = (entry: Entry): readonly ServerScene[] =>
    scene.servers.filter((server) => !holds(server, entry));
  // The entry on the fewest servers is a witness for any definition of a quorum.
  const [entry] = [...committedOf(now)].sort((a, b) => lacking(b).length - lacking(a).length);
  if (entry === undefined || lacking(entry).length === 0) return undefined;
  const absences = lacking(entry).map((server) => absence(now, server, entry));
  const lost = absences.filter(({ absent }) => absent === 'lost');
  // If a copy was lost, the servers that never had one play no part.
  const entries = lost.length > 0 ? lost : absences;
  const holders = scene.servers.filter((server) => holds(server, entry)).map(({ name }) => name);
  const left = holders.length === 0 ? 'on no server' : `only on ${listOf(holders)}`;
  const name = nameOf(scene, entry);
  const losers = lost.map(({ server }) => server);
  const commits = commitOf(now, entry);
  const rule =
    'A committed entry must be on a quorum of the voters, or a leader can be elected without it.';
  const finding = {
    sentence: `The committed ${name} is ${lost.length === 0 ? left : `gone from ${listOf(losers)}`}`,
    detail: lost.length === 0 ? rule : `It is now ${left}. ${rule}`,
    servers: entries.map(({ server }) => server),
    notes: withAbsences(now, commits, entries),
    entries: [...entries, ...falseCommits(now)],
  };
  // The rule held before this step, so a commit in this step broke it.
  const committer = commits.find(({ step }) => step === now)?.note.server;
  if (committer === undefined) return finding;
  const loss = `${listOf(losers)} had already lost ${lost.length === 1 ? 'its copy' : 'their copies'}`;
  return {
    ...finding,
    sentence: `${committer} committed the ${name}, although ${lost.length === 0 ? `it is ${left}` : loss}`,
    servers: [committer, ...losers],
    entries: [...finding.entries, wronglyCommitted(committer, entry)],
  };
};

/**
 * Finds two entries that were committed at one index. The history keeps only the later entry, so
 * this looks along the path.
 */
export const committedTwice: Explain = (now) =>
  firstOf(history(now), (moment) =>
    firstOf(committedOf(moment), (first): Finding | undefined => {
      const second = committedOf(now).find(
        (entry) => entry.index === first.index && !isSame(entry, first),
      );
      if (second === undefined) return undefined;
      const { scene } = now;
      const entries = scene.servers.flatMap((server) =>
        [first, second].flatMap((entry) => {
          const own = server.log.find((other) => isSame(other, entry));
          return own === undefined
            ? [{ ...absence(now, server, entry), wrong: true }].filter(
                ({ absent }) => absent === 'lost',
              )
            : [wronglyCommitted(server.name, own)];
        }),
      );
      const a = captionOf(scene, first);
      const b = captionOf(scene, second);
      const which = a === b ? `, from terms ${first.term} and ${second.term}` : `: ${a} and ${b}`;
      const notes = inOrder(now, [...commitOf(now, first), ...commitOf(now, second)]);
      return {
        sentence: `Two different entries were committed at ${indexLabel(scene, first.index)}${which}`,
        detail: `Only one entry may ever be committed at each ${scene.axis?.name ?? 'index'}.`,
        servers: [...new Set(notes.map(({ server }) => server))],
        notes,
        entries,
        decided: {
          title: 'Committed',
          entries: [first, ...committedOf(now).filter((entry) => !isSame(entry, first))],
        },
      };
    }),
  );

/** Finds a server whose commit index covers an entry that is not the committed one. */
export const wrongCommit: Explain = (now) =>
  firstOf(
    now.scene.decided === undefined ? [] : now.scene.servers,
    (server): Finding | undefined => {
      const { name, commitIndex = 0, snapshot = 0 } = server;
      for (let index = snapshot + 1; index <= commitIndex; index++) {
        const own = entryAt(server, index);
        const right = committedOf(now).find((entry) => entry.index === index);
        if (own !== undefined && right !== undefined && isSame(own, right)) continue;
        const place = indexLabel(now.scene, index);
        const detail =
          'A server may treat an entry as committed only if a leader has committed that very entry, because it then applies it.';
        const sentence = wrongCommitText(now, name, place, own, right);
        const entries = [
          ...(own === undefined ? [] : [wronglyCommitted(name, own)]),
          ...(right === undefined ? [] : [absence(now, server, right)]),
        ];
        return about(
          name,
          sentence,
          detail,
          `treats its log up to ${indexLabel(now.scene, commitIndex)} as committed`,
          entries,
        );
      }
      return undefined;
    },
  );

function wrongCommitText(
  { scene }: Moment,
  name: string,
  place: string,
  own: Entry | undefined,
  right: Entry | undefined,
): string {
  if (own === undefined) return `${name} treats ${place} as committed, but has no entry there`;
  if (right === undefined)
    return `${name} treats the ${nameOf(scene, own)} as committed, but no leader has committed it`;
  const [wrong, committed] = contrast(scene, own, right);
  return `${name} treats ${wrong} as committed, but ${committed} was committed at ${place}`;
}

/**
 * Pull-based Raft's commit point is a term and an index, which must name an entry of the member's
 * log.
 */
export const commitPointOutsideLog: Explain = (now) =>
  firstOf(now.scene.servers, (server) => {
    const { name, commitIndex: index = 0 } = server;
    const term = numberOf(read(now, 'commitPoint', name, 'term'));
    const own = entryAt(server, index);
    if (index === 0 || own?.term === term) return undefined;
    const logs = [committedOf(now), ...now.scene.servers.map(({ log }) => log)];
    const named = logs.flat().find((entry) => entry.index === index && entry.term === term) ?? {
      index,
      term,
      text: '',
    };
    const sentence =
      own === undefined
        ? `${name} treats index ${index} as committed, but has no entry there`
        : `${name} treats its entry of term ${own.term} as committed, but the commit was for an entry of term ${term}`;
    const detail = 'A server may only treat an entry as committed if that entry is in its own log.';
    const note = `moved its commit index to the entry of term ${term} at index ${index}, which it does not have`;
    return about(name, sentence, detail, note, [
      ...(own === undefined ? [] : [wronglyCommitted(name, own)]),
      absence(now, server, named),
    ]);
  });

export const logsConflict: Explain = ({ scene }) =>
  firstOf(scene.servers, (a) =>
    firstOf(scene.servers, (b): Finding | undefined => {
      const pairs = a.log.flatMap((x) =>
        b.log.filter(({ index }) => index === x.index).map((y) => [x, y] as const),
      );
      const [x, y] = pairs.find(([x, y]) => !isSame(x, y)) ?? [];
      const [shared] =
        pairs.find(([p, q]) => p.index >= (x?.index ?? 0) && p.term === q.term) ?? [];
      if (x === undefined || y === undefined || shared === undefined) return undefined;
      const [first, second] = contrast(scene, x, y);
      return {
        sentence:
          shared.index === x.index
            ? `${a.name} and ${b.name} have different entries of term ${x.term} at index ${x.index}`
            : `${a.name} and ${b.name} agree at index ${shared.index}, but differ at index ${x.index}`,
        detail: 'Two logs with the same term at an index must be identical up to that index.',
        servers: [a.name, b.name],
        notes: [
          { server: a.name, text: `has ${first} at index ${x.index}` },
          { server: b.name, text: `has ${second} at index ${x.index}` },
        ],
        entries: [mark(a.name, x), mark(b.name, y)],
      };
    }),
  );

export const rolledBackCommitted: Explain = ofStep((was, is, now) => {
  const lost = was.log.filter((entry) => entry.committed && !holds(is, entry));
  const [entry] = lost;
  if (entry === undefined) return undefined;
  const isCommitted = committedOf(now).some((other) => isSame(other, entry));
  const name = nameOf(now.scene, entry);
  const sentence = `${is.name} deleted the ${isCommitted ? `committed ${name}` : `entry of term ${entry.term}, which it had wrongly treated as committed`}`;
  const detail =
    'A server must never remove an entry that it treats as committed, because clients may have read it.';
  const entries = lost.map((one) => mark(is.name, one, 'lost'));
  return about(
    is.name,
    sentence,
    detail,
    `had marked its entry of term ${entry.term} as committed, and then deleted it`,
    entries,
  );
});

export const leaderRemovedEntry: Explain = ofStep((was, is, { scene }) => {
  const lost = leads(was) && leads(is) ? was.log.filter((entry) => !holds(is, entry)) : [];
  const [entry] = lost;
  if (entry === undefined) return undefined;
  const role = is.role.toLowerCase();
  const sentence = `The ${role} ${is.name} ${entryAt(is, entry.index) === undefined ? 'removed' : 'overwrote'} the ${nameOf(scene, entry)} in its own log`;
  const entries = lost.map((one) => mark(is.name, one, 'lost'));
  return about(
    is.name,
    sentence,
    `A ${role} may only append to its log.`,
    `no longer has its entry of term ${entry.term}`,
    entries,
  );
});
