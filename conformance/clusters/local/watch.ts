/**
 * Polls the status of a cluster's nodes over HTTP, and derives their lag, throughput and latency.
 */
import { get, type IncomingMessage } from 'node:http';
import { json } from 'node:stream/consumers';
import { read } from '../../../src/core/index.ts';
import type { GroupStatus } from '../../../src/node/server/contract/server.ts';
import { quantile } from '../../../src/node/store/http/latency.ts';

const { index, list, peek, text } = read;

/** The state of a node's process. */
export type ProcessState =
  | { readonly is: 'running'; readonly pid: number | undefined; readonly isPaused: boolean }
  | { readonly is: 'down'; readonly why: string };

/** A node and its ports for clients. */
export interface Place {
  readonly name: string;
  readonly resp: number;
  readonly http: number;
}

/** One group, as a node sees it. `outgoing` is empty unless a joint configuration is in effect. */
type Group = Required<
  Pick<GroupStatus, 'term' | 'leader' | 'commit' | 'applied' | 'voters' | 'learners' | 'outgoing'>
> & {
  readonly role: string;
};

/** A node's answer to `GET /status`. */
export interface Status {
  readonly groups: readonly Group[];
  /**
   * A histogram of the latencies of client operations since the node started. See
   * src/node/store/http/latency.ts.
   */
  readonly counts: readonly number[];
  /** The time of the answer, in milliseconds. */
  readonly at: number;
}

/** One row of the cluster's table. */
export interface Row extends Place {
  readonly life: ProcessState;
  /** Undefined if the node does not answer. */
  readonly said: Status | undefined;
  /** The number of entries that are committed on some node, but not yet applied on this one. */
  readonly lag: number;
  /**
   * Client operations per second since the last poll. `p99` is their 99th percentile latency, in
   * seconds.
   */
  readonly rate: number;
  readonly p99: number | undefined;
}

function groupOf(x: unknown): Group | undefined {
  const role = text(peek(x, 'role'));
  const [term, commit, applied] = ['term', 'commit', 'applied'].map((field) =>
    index(peek(x, field)),
  );
  const [voters = [], learners = [], outgoing = []] = ['voters', 'learners', 'outgoing'].map(
    (field) => list(text)(peek(x, field)),
  );
  if (role === undefined || term === undefined || commit === undefined || applied === undefined)
    return undefined;
  return {
    role,
    term,
    leader: text(peek(x, 'leader')),
    commit,
    applied,
    voters,
    learners,
    outgoing,
  };
}

async function ask(port: number, milliseconds: number): Promise<Status | undefined> {
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const signal = AbortSignal.timeout(milliseconds);
      get({ host: '127.0.0.1', port, path: '/status', agent: false, signal }, resolve).on(
        'error',
        reject,
      );
    });
    const status = await json(response);
    const groups = list(groupOf)(peek(status, 'groups'));
    const counts = list(index)(peek(peek(status, 'latencies'), 'counts'));
    return groups === undefined || counts === undefined
      ? undefined
      : { groups, counts, at: performance.now() };
  } catch {
    // The node is starting, paused or down.
    return undefined;
  }
}

function rowOf(
  place: Place,
  life: ProcessState,
  said: Status | undefined,
  before: Status | undefined,
  commits: readonly number[],
): Row {
  const lag =
    said?.groups.reduce((sum, g, n) => sum + Math.max(0, (commits[n] ?? 0) - g.applied), 0) ?? 0;
  const seconds = said === undefined || before === undefined ? 0 : (said.at - before.at) / 1000;
  // A restarted node counts from 0 again, so a difference can be negative.
  const lately =
    said?.counts.map((count, n) => Math.max(0, count - (before?.counts[n] ?? 0))) ?? [];
  const rate = seconds === 0 ? 0 : lately.reduce((a, b) => a + b, 0) / seconds;
  return {
    ...place,
    life,
    said,
    lag,
    rate,
    p99: seconds === 0 ? undefined : quantile(lately, 0.99),
  };
}

/** Polls all nodes. @param before the rows of the previous poll */
export async function look(
  places: readonly Place[],
  life: (name: string) => ProcessState,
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
  const commits = Array.from({ length: groups }, (_, n) =>
    Math.max(0, ...said.map((s) => s?.groups[n]?.commit ?? 0)),
  );
  return places.map((place, n) =>
    rowOf(place, life(place.name), said[n], before[n]?.said, commits),
  );
}

/** Whether a node knows the leader of every group. */
export function isServing({ said }: Row): boolean {
  return said?.groups.every((g) => g.leader !== undefined) === true;
}

/** Whether all running nodes serve, and are a majority. */
export function isReady(rows: readonly Row[]): boolean {
  const serving = rows.filter(isServing).length;
  return (
    2 * serving > rows.length && serving === rows.filter(({ life }) => life.is === 'running').length
  );
}
