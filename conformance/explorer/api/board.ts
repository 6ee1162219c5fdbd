/** Lays out a scene and its failure as a board, the picture that the stories also use. */
import { captionOf } from './caption.ts';
import type { Board, Cell, Column, Row } from './story.ts';
import type { EntryScene, Failure, MarkedEntry, Scene, ServerScene, View } from './types.ts';
import { commonVoters } from './voters.ts';

export const isLeader = ({ role }: ServerScene): boolean => /lead|primary/i.test(role);

function roleInProse({ role }: ServerScene): string {
  return role === 'Secondary'
    ? 'follower'
    : role.replace(/^[A-Z](?=[a-z]+\b)/, (letter) => letter.toLowerCase());
}

/** A leader is old if another server leads a later term, or if most servers are in one. */
export function columnOf(
  server: ServerScene,
  servers: readonly ServerScene[],
  role: string = roleInProse(server),
): Column {
  const { name, term = Number.POSITIVE_INFINITY, source } = server;
  const ahead = servers.filter((other) => (other.term ?? 0) > term);
  const isOld = isLeader(server) && (ahead.some(isLeader) || 2 * ahead.length > servers.length);
  return { name, role: isOld ? `old ${role}` : role, leads: isLeader(server) && !isOld, source };
}

export function termRow(label: string, servers: readonly ServerScene[]): Row {
  return {
    label,
    kind: 'number',
    cells: servers.map(({ term }) =>
      term === undefined ? undefined : { text: String(term), term },
    ),
  };
}

const endOf = ({ log, snapshot = 0 }: ServerScene): number => log.at(-1)?.index ?? snapshot;

/**
 * The number of log positions that these states need. Using the maximum keeps the picture still
 * while the user moves between states.
 */
export function positionsIn(views: readonly (View | undefined)[]): number {
  return views.reduce((most, view) => {
    const { servers = [], skipped = 0 } = view?.scene ?? {};
    const ends = [
      ...servers.map(endOf),
      ...(view?.failure?.entries ?? []).map(({ index }) => index),
    ];
    return Math.max(most, ...ends.map((end) => end - skipped));
  }, 0);
}

function isMarked(entry: EntryScene, marks: readonly MarkedEntry[]): boolean {
  return marks.some(
    ({ index, term, text }) =>
      index === entry.index && text === entry.text && (entry.term ?? term) === term,
  );
}

function plainCell(scene: Scene, entry: Omit<EntryScene, 'committed'>): Cell {
  const { term, label } = entry;
  return {
    text: captionOf(scene, entry),
    term,
    note: label ?? (term === undefined ? undefined : `${scene.era} ${term}`),
  };
}

/**
 * A server's entries at one position, followed by the entries that the failure marks as absent
 * there.
 */
function cellsAt(
  scene: Scene,
  { name, log, snapshot = 0 }: ServerScene,
  index: number,
  marks: readonly MarkedEntry[],
): readonly Cell[] {
  const own = marks.filter((mark) => mark.server === name && mark.index === index);
  // An entry that must not count as committed is wrong on every server that counts it.
  const wrong = marks.filter((mark) => mark.wrong);
  const stored = (entry: EntryScene): Cell => {
    const cell = plainCell(scene, entry);
    if (!entry.committed) return isMarked(entry, own) ? { ...cell, mark: 'wrong' } : cell;
    return isMarked(entry, [...own, ...wrong])
      ? { ...cell, text: `${cell.text} ✓`, mark: 'wrong' }
      : { ...cell, mark: 'decided' };
  };
  return [
    ...(index <= snapshot ? [{ text: 'snapshot' }] : []),
    ...log.filter((entry) => entry.index === index).map(stored),
    ...own
      .filter(({ absent }) => absent !== undefined)
      .map((entry) => ({ ...plainCell(scene, entry), mark: entry.absent })),
  ];
}

/** The rows of one position. It needs several if a server has several cells there. */
function entryRows(
  scene: Scene,
  servers: readonly ServerScene[],
  index: number,
  marks: readonly MarkedEntry[],
): readonly Row[] {
  const { axis = { name: 'index', first: 1 }, voters } = scene;
  const position = `${axis.name} ${index - 1 + axis.first}`;
  const label =
    voters === undefined ? position : `${position}, voters: ${voters[index - 1]?.join(' ') ?? '?'}`;
  const stacks = servers.map((server) => cellsAt(scene, server, index, marks));
  const length = Math.max(1, ...stacks.map((cells) => cells.length));
  return Array.from({ length }, (_, n) => ({
    label: n === 0 ? label : '',
    kind: 'entry',
    cells: stacks.map((cells) => cells[n]),
  }));
}

/** The facts about a server that its entries do not show, by their labels. */
function factsOf(
  server: ServerScene,
  { servers, skipped = 0 }: Scene,
): ReadonlyMap<string, string> {
  const { votedFor, voters, lease = 0, commitIndex = 0, more } = server;
  const facts = new Map(more);
  if (votedFor !== undefined) facts.set('voted for', votedFor);
  if (voters !== undefined && commonVoters(servers) === undefined)
    facts.set('its voters', voters.join(' '));
  if (lease > 0) facts.set('lease left', String(lease));
  if (commitIndex > endOf(server)) facts.set('commit index', String(commitIndex));
  if (skipped > 0 && endOf(server) <= skipped) facts.set('log ends at', String(endOf(server)));
  return facts;
}

/**
 * @param positions the number of log positions to draw
 * @param actor the server that took the last step
 */
export function boardOf(
  scene: Scene,
  failure: Failure | undefined,
  positions: number,
  actor: string | undefined,
): Board {
  const servers =
    failure?.answer === undefined ? scene.servers : [...scene.servers, failure.answer];
  const marks = failure?.entries ?? [];
  const wrong = marks.filter((mark) => mark.wrong);
  const decided = failure?.decided ?? scene.decided;
  const facts = servers.map((server) => factsOf(server, scene));
  const labels = [...new Set(facts.flatMap((own) => [...own.keys()]))];
  const indexes = Array.from({ length: positions }, (_, n) => (scene.skipped ?? 0) + n + 1);
  const markOf = ({ name }: ServerScene): Column['mark'] => {
    if (failure === undefined) return name === actor ? 'acted' : undefined;
    return failure.servers.includes(name) ? 'involved' : undefined;
  };
  return {
    columns: servers.map((server) => ({
      ...columnOf(server, scene.servers, scene.isGeneric ? server.role : undefined),
      mark: markOf(server),
    })),
    rows: [
      ...(servers.some(({ term }) => term !== undefined) ? [termRow(scene.era, servers)] : []),
      ...labels.map(
        (label): Row => ({
          label,
          kind: 'text',
          cells: facts.map((own) => ({ text: own.get(label) ?? '' })),
        }),
      ),
      ...indexes.flatMap((index) => entryRows(scene, servers, index, marks)),
    ],
    announced: {
      label: decided?.title ?? '',
      cells:
        decided?.entries.map((entry) => ({
          ...plainCell(scene, entry),
          mark: isMarked(entry, wrong) ? 'wrong' : 'decided',
        })) ?? [],
    },
  };
}
