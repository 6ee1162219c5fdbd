/**
 * Every small state of server s1 in a cluster of three, with the messages to try in it. Logs have
 * up to three entries and three terms.
 */
import type * as pull from '../../../../src/basic/pull-raft.ts';
import type * as push from '../../../../src/basic/raft.ts';

export const SERVERS = ['s1', 's2', 's3'];
const MAX = 3;

type Log = readonly push.Entry[];
type Message = push.Message | pull.Message;

const range = (from: number, to: number): readonly number[] =>
  Array.from({ length: to - from + 1 }, (_, k) => from + k);
const termAt = (log: Log, n: number): number => log[n - 1]?.term ?? 0;
const lastTerm = (log: Log): number => termAt(log, log.length);
const distinct = <T>(items: readonly T[]): readonly T[] => [
  ...new Map(items.map((x) => [JSON.stringify(x), x])).values(),
];

/** This log, and all that continue it. */
function logsFrom(log: Log): readonly Log[] {
  const terms = log.length === MAX ? [] : range(Math.max(1, lastTerm(log)), MAX);
  return [
    log,
    ...terms.flatMap((term) =>
      logsFrom([...log, { term, value: (term + log.length) % 2 === 0 ? 'v1' : 'v2' }]),
    ),
  ];
}

const LOGS = logsFrom([]);
const INDEXES = range(0, MAX);

/** The messages from s2 with these bodies, in every term from that of the body's newest entry. */
function messages<M extends Message>(
  type: M['type'],
  bodies: readonly (readonly [body: M['body'], newest: number])[],
): readonly M[] {
  return distinct(
    bodies.flatMap(([body, newest]) =>
      range(newest, MAX).map((term) => ({ type, from: 's2', to: 's1', term, body }) as M),
    ),
  );
}

const ends = LOGS.map(
  (log) => [{ lastLogIndex: log.length, lastLogTerm: lastTerm(log) }, lastTerm(log)] as const,
);
const batch = (log: Log, prev: number) => ({
  prevLogIndex: prev,
  prevLogTerm: termAt(log, prev),
  entries: log.slice(prev),
});
const voteRequests = messages('RequestVote', ends);
const votes = messages(
  'RequestVoteResponse',
  [true, false].map((voteGranted) => [{ voteGranted }, 0]),
);

/** The messages of a protocol that carry entries, and those that report a follower's position. */
export interface Replication {
  readonly batches: readonly Message[];
  readonly reports: readonly Message[];
}

export const PUSHING: Replication = {
  batches: messages(
    'AppendEntries',
    LOGS.flatMap((log) =>
      range(0, log.length).flatMap((prev) =>
        INDEXES.map(
          (leaderCommit) => [{ ...batch(log, prev), leaderCommit }, lastTerm(log)] as const,
        ),
      ),
    ),
  ),
  reports: messages('AppendEntriesResponse', [
    [{ success: false, matchIndex: 0 }, 0],
    ...INDEXES.map((matchIndex) => [{ success: true, matchIndex }, 0] as const),
  ]),
};

const pulled = (log: Log, prev: number, sourceCommit: number) =>
  [{ ...batch(log, prev), lastLogTerm: lastTerm(log), sourceCommit }, lastTerm(log)] as const;

export const PULLING: Replication = {
  batches: [
    ...messages(
      'PullEntries',
      INDEXES.map((lastLogIndex) => [{ lastLogIndex }, 0]),
    ),
    ...messages(
      'PullEntriesResponse',
      LOGS.flatMap((log) =>
        INDEXES.flatMap((prev) => range(0, log.length).map((commit) => pulled(log, prev, commit))),
      ),
    ),
  ],
  reports: messages('UpdatePosition', ends),
};

export interface Case {
  /**
   * The fields of s1 that differ from its initial state. Basic pull-based Raft ignores `nextIndex`.
   */
  readonly fields: Partial<push.State>;
  readonly messages: readonly Message[];
}

/** Each group of cases varies the fields that the handlers of its messages read. */
// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: a scenario reads best in one piece
export function* cases({ batches, reports }: Replication): Generator<Case> {
  for (const log of LOGS) {
    const indexes = range(0, log.length);
    for (const currentTerm of range(lastTerm(log), MAX)) {
      for (const state of ['Follower', 'Candidate', 'Leader'] as const) {
        const base = { log, currentTerm, state };
        for (const votedFor of [undefined, ...SERVERS])
          yield { fields: { ...base, votedFor }, messages: voteRequests };
        for (const votesGranted of [['s1'], ['s1', 's2'], ['s1', 's3'], SERVERS])
          yield { fields: { ...base, votesGranted }, messages: votes };
        for (const commitIndex of indexes) {
          yield { fields: { ...base, commitIndex }, messages: batches };
          const matches = state === 'Leader' ? indexes : [0];
          for (const [s2, s3] of matches.flatMap((a) => matches.map((b) => [a, b] as const))) {
            const progress = {
              matchIndex: { s1: 0, s2, s3 },
              nextIndex: { s1: 1, s2: s3 + 1, s3: s2 + 1 },
            };
            yield { fields: { ...base, commitIndex, ...progress }, messages: reports };
          }
        }
      }
    }
  }
}
