/** Log compaction and initial sync: the actions of spec/pull-raft/PullRaftInitialSync.tla. */
import { none } from '../core/index.ts';
import { Allowed, Base, IsAnswer, Retained } from './log.ts';
import type {
  PullEntriesResponse,
  PullRaftConfig,
  PullRaftOutcome,
  PullRaftState,
  RetainedEntries,
} from './types.ts';

/** The last `count` entries of `known`. */
function lastOf(known: RetainedEntries, count: number): RetainedEntries {
  const dropped = known.entries.length - count;
  const last = known.entries[dropped - 1];
  return last === undefined
    ? known
    : {
        after: { term: last.term, index: known.after.index + dropped },
        entries: known.entries.slice(dropped),
      };
}

/**
 * PullRaftInitialSync!TakeSnapshot. The server replaces the entries up to its commit point with a
 * snapshot.
 */
export function TakeSnapshot(
  c: PullRaftConfig,
  _i: string,
  s: PullRaftState,
  machine?: readonly string[],
): PullRaftOutcome {
  if (s.commitPoint.index <= Base(s)) return undefined;
  const { commitPoint: position } = s;
  const covered = position.index - Base(s);
  const serialized = machine ?? [
    ...(s.snapshot?.machine ?? none()),
    ...s.log.slice(0, covered).map((entry) => JSON.stringify(entry)),
  ];
  const { maxRetained = 0 } = c;
  const { after, entries } = Retained(s);
  const kept =
    maxRetained === 0
      ? {}
      : {
          retained: lastOf(
            { after, entries: [...entries, ...s.log.slice(0, covered)] },
            maxRetained,
          ),
        };
  return {
    state: {
      ...s,
      log: s.log.slice(covered),
      snapshot: { position, machine: serialized, ...kept },
    },
    send: none(),
  };
}

/**
 * PullRaftInitialSync!InitialSync. The server replaces its log with its sync source's snapshot. It
 * keeps its term and its vote.
 */
export function InitialSync(
  c: PullRaftConfig,
  s: PullRaftState,
  m: PullEntriesResponse,
): PullRaftOutcome {
  const { snapshot } = m;
  if (snapshot === undefined) return undefined;
  if (!IsAnswer(c, s, m)) return undefined;
  if (!Allowed(c, m)) return undefined;
  return {
    state: { ...s, log: none(), snapshot, commitPoint: snapshot.position, cursor: -1 },
    send: none(),
  };
}
