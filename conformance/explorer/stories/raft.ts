/** The steps and pictures that the stories of Raft and pull-based Raft share. */
import { columnOf, termRow } from '../api/board.ts';
import type { Arrow, Board, Cell, Row } from '../api/story.ts';
import type { EntryScene, MessageScene, ServerScene } from '../api/types.ts';
import { fieldOf, type Run, type Script } from './script.ts';

/** The voters hear of the candidate's term, if they have not yet, and answer it. */
export async function askForVotes(
  run: Run,
  candidate: string,
  ...voters: readonly string[]
): Promise<void> {
  for (const voter of voters) {
    await run.attempt(`UpdateTerm(${voter}, ${run.server(candidate).term})`);
    await run.take(`HandleRequestVoteRequest(${voter}, ${candidate})`);
    await run.attempt(`HandleRequestVoteResponse(${candidate}, ${voter})`);
    run.show('RequestVoteResponse', voter, candidate);
  }
}

export async function elect(
  run: Run,
  candidate: string,
  term: number,
  voter: string,
): Promise<void> {
  await run.attempt(`UpdateTerm(${candidate}, ${term - 1})`);
  await run.take(`Timeout(${candidate})`);
  run.show('RequestVoteRequest', candidate, voter);
  await askForVotes(run, candidate, voter);
  await run.take(`BecomeLeader(${candidate})`);
}

export function hasAppended(run: Run, leader: string, follower: string): boolean {
  return fieldOf(run.message('AppendEntriesResponse', follower, leader), 'success') === 'TRUE';
}

/**
 * Copies a log of one entry. A new leader's first request may start after that entry, and is then
 * refused.
 */
export async function replicate(run: Run, leader: string, follower: string): Promise<void> {
  const exchange = [
    `AppendEntries(${leader}, ${follower})`,
    `HandleAppendEntriesRequest(${follower}, ${leader})`,
    `HandleAppendEntriesResponse(${leader}, ${follower})`,
  ];
  await run.take(...exchange);
  if (!hasAppended(run, leader, follower)) await run.take(...exchange);
  run.show('AppendEntriesRequest', leader, follower);
}

function arrowText(message: MessageScene, term: number): string {
  const values = fieldOf(message, 'entries').match(/\bv\d/g)?.join(', ') ?? 'no-op';
  const last = fieldOf(message, 'lastLogTerm');
  const texts: Readonly<Record<string, string>> = {
    RequestVoteRequest: `vote? ${last === '0' ? 'empty log' : `last entry: term ${last}`}`,
    RequestVoteResponse: fieldOf(message, 'voteGranted') === 'TRUE' ? 'vote' : 'no vote',
    AppendEntriesRequest: `append ${values}`,
    AppendEntriesResponse: fieldOf(message, 'success') === 'TRUE' ? 'stored' : 'not stored',
    PullEntriesResponse: `copy ${values}`,
    UpdatePositionRequest: term === 0 ? 'report, no term' : 'report',
  };
  return texts[message.type] ?? message.type;
}

function arrow(message: MessageScene): Arrow {
  const term = Number(fieldOf(message, 'term'));
  return {
    from: message.from,
    to: message.to,
    text: arrowText(message, term),
    term: term || undefined,
  };
}

const isSame = (a: EntryScene, b: EntryScene): boolean => a.index === b.index && a.term === b.term;

/** The commands that were ever committed. A command is lost if most servers now lack it. */
export function commitsOf({ views, now }: Run): readonly Cell[] {
  const servers = now.scene?.servers ?? [];
  const all = views
    .flatMap(({ scene }) => scene?.decided?.entries ?? [])
    .filter(({ text }) => text !== 'no-op');
  return all
    .filter((entry) => all.find((other) => isSame(entry, other)) === entry)
    .map((entry) => {
      const holders = servers.filter(({ log }) => log.some((other) => isSame(entry, other)));
      return {
        text: entry.text,
        term: entry.term,
        mark: 2 * holders.length > servers.length ? 'decided' : 'lost',
      };
    });
}

/** An entry of a log. A committed command that the server has dropped stays visible. */
function cellOf(run: Run, { name, log }: ServerScene, n: number): Cell | undefined {
  const earlier = run.views.flatMap(
    ({ scene }) => scene?.servers.find((server) => server.name === name)?.log[n] ?? [],
  );
  const lost = commitsOf(run).find(
    ({ text, term, mark }) =>
      mark === 'lost' && earlier.some((old) => old.text === text && old.term === term),
  );
  const entry = log[n];
  if (entry === undefined) return lost;
  const { text, term, committed } = entry;
  if (lost !== undefined && lost.term !== term)
    return { text, term, note: `was ${lost.text}`, mark: 'wrong' };
  const isDecided =
    committed || run.now.scene?.decided?.entries.some((other) => isSame(entry, other));
  return { text, term, note: `term ${term}`, mark: isDecided ? 'decided' : undefined };
}

/** Draws the servers' terms and logs. @param labels the name of each index */
export function logPicture(...labels: readonly string[]): Pick<Script, 'draw' | 'arrow'> {
  const draw = (run: Run): Board => {
    const servers = run.now.scene?.servers ?? [];
    return {
      columns: servers.map((server) => columnOf(server, servers)),
      rows: [
        termRow('term', servers),
        ...labels.map(
          (label, n): Row => ({
            label,
            kind: 'entry',
            cells: servers.map((server) => cellOf(run, server, n)),
          }),
        ),
      ],
      announced: { label: 'Committed', cells: commitsOf(run) },
    };
  };
  return { draw, arrow };
}

export const RAFT = {
  protocol: 'raft',
  model: 'Rivals_story',
  guarantee: 'A committed entry is never lost',
};
