/** What the nodes of a cluster say of themselves, over HTTP, and what that comes to. */
import { get as httpGet } from 'node:http';
import { read } from '../../src/core/index.ts';
import { quantile } from '../../src/node/store/http/latency.ts';

const { index, list, peek, text } = read;

/** What is known of a process. */
export type Life =
  | { readonly is: 'running'; readonly pid: number | undefined; readonly isPaused: boolean }
  | { readonly is: 'down'; readonly why: string };

/** A node, and where it is reached. */
export interface Place {
  readonly name: string;
  readonly resp: number;
  readonly http: number;
}

/** One group, as a node sees it. */
interface Group {
  readonly role: string;
  readonly term: number;
  readonly leader: string | undefined;
  readonly commit: number;
  readonly applied: number;
  readonly voters: readonly string[];
  readonly learners: readonly string[];
  /** Those that voted before, as long as a change of several voters is not through; otherwise nobody. */
  readonly outgoing: readonly string[];
}

/** What a node has said. */
export interface Said {
  readonly groups: readonly Group[];
  /** Operations of clients since its start, by how long they took; see src/node/store/http/latency.ts. */
  readonly counts: readonly number[];
  /** When it was asked, in milliseconds. */
  readonly at: number;
}

/** A node as it is shown. */
export interface Row extends Place {
  readonly life: Life;
  /** `undefined`: it does not answer. */
  readonly said: Said | undefined;
  /** Entries that are committed somewhere and not applied here. */
  readonly lag: number;
  /** Operations of clients a second, lately, and the time in seconds in which 99 of 100 were done. */
  readonly rate: number;
  readonly p99: number | undefined;
}

function groupOf(x: unknown): Group | undefined {
  const [role, term, commit, applied] = [
    text(peek(x, 'role')),
    index(peek(x, 'term')),
    index(peek(x, 'commit')),
    index(peek(x, 'applied')),
  ];
  const [voters = [], learners = [], outgoing = []] = ['voters', 'learners', 'outgoing'].map((field) => list(text)(peek(x, field)));
  if (role === undefined || term === undefined || commit === undefined || applied === undefined) return undefined;
  return { role, term, leader: text(peek(x, 'leader')), commit, applied, voters, learners, outgoing };
}

/** What is at a path of a node; `undefined` where nothing comes in time. */
function get(port: number, path: string, milliseconds: number): Promise<string | undefined> {
  return new Promise((resolve) => {
    const request = httpGet({ host: '127.0.0.1', port, path, agent: false }, (response) => {
      let text = '';
      response.setEncoding('utf8');
      response.on('data', (chunk: string) => {
        text += chunk;
      });
      response.on('end', () => resolve(text));
    });
    const timer = setTimeout(() => request.destroy(), milliseconds);
    request.on('error', () => {});
    request.on('close', () => {
      clearTimeout(timer);
      resolve(undefined);
    });
  });
}

async function ask(port: number, milliseconds: number): Promise<Said | undefined> {
  const text = await get(port, '/status', milliseconds);
  // It starts, is paused, or is gone.
  if (text === undefined) return undefined;
  try {
    const status: unknown = JSON.parse(text);
    const groups = list(groupOf)(peek(status, 'groups'));
    const counts = list(index)(peek(peek(status, 'latencies'), 'counts'));
    return groups === undefined || counts === undefined ? undefined : { groups, counts, at: performance.now() };
  } catch {
    return undefined;
  }
}

function rowOf(place: Place, life: Life, said: Said | undefined, before: Said | undefined, commits: readonly number[]): Row {
  const lag = said?.groups.reduce((sum, g, n) => sum + Math.max(0, (commits[n] ?? 0) - g.applied), 0) ?? 0;
  const seconds = said === undefined || before === undefined ? 0 : (said.at - before.at) / 1000;
  // A node that was started again counts from 0.
  const lately = said?.counts.map((count, n) => Math.max(0, count - (before?.counts[n] ?? 0))) ?? [];
  const rate = seconds === 0 ? 0 : lately.reduce((a, b) => a + b, 0) / seconds;
  return { ...place, life, said, lag, rate, p99: seconds === 0 ? undefined : quantile(lately, 0.99) };
}

/** Asks all nodes. @param before what they were at the last time */
export async function look(
  places: readonly Place[],
  life: (name: string) => Life,
  before: readonly Row[],
  milliseconds: number,
): Promise<readonly Row[]> {
  const said = await Promise.all(
    places.map(({ name, http }) => {
      const now = life(name);
      return now.is === 'running' && !now.isPaused ? ask(http, milliseconds) : undefined;
    }),
  );
  const groups = Math.max(0, ...said.map((s) => s?.groups.length ?? 0));
  const commits = Array.from({ length: groups }, (_, n) => Math.max(0, ...said.map((s) => s?.groups[n]?.commit ?? 0)));
  return places.map((place, n) => rowOf(place, life(place.name), said[n], before[n]?.said, commits));
}

/** Does the node know a leader of every group? */
export function isServing({ said }: Row): boolean {
  return said?.groups.every((g) => g.leader !== undefined) === true;
}

/** Do all nodes serve that have not ended, and are they a majority? */
export function isReady(rows: readonly Row[]): boolean {
  const serving = rows.filter(isServing).length;
  return 2 * serving > rows.length && serving === rows.filter(({ life }) => life.is === 'running').length;
}
