import { at, compare } from '../core/index.ts';
import type { Invariant } from './invariants.ts';
import {
  Agrees,
  Allowed,
  Current,
  EntryAt,
  HasCommittedInTerm,
  IsQuorum,
  LastIndex,
  LastPosition,
  Newer,
  Positions,
} from './log.ts';
import type {
  ObservedPullRaft,
  PullEntriesResponse,
  PullRaftAction,
  PullRaftModelConfig,
  PullRaftState,
} from './types.ts';

/**
 * Bounded substitutes for the liveness properties of spec/pull-raft/PullRaft.tla, which would need
 * fairness. Each property says either that an action is enabled in a state, or that a model reaches
 * some state. They detect common ways to get stuck, but they do not prove liveness.
 */

/** A property of a state, and of the actions that can be taken in it. */
export type Enabledness = (
  c: PullRaftModelConfig,
  s: ObservedPullRaft,
  enabled: readonly PullRaftAction[],
) => boolean;

/** The responses in flight that answer the server's current query. */
function answers(
  c: PullRaftModelConfig,
  s: ObservedPullRaft,
  i: string,
): readonly PullEntriesResponse[] {
  const state = at(s.processes, i);
  return s.network.flatMap((m) =>
    m.type === 'PullEntriesResponse' && m.to === i && Current(c, state, m) ? [m] : [],
  );
}

/** True if the action of this type is enabled for server i and response m. */
function can(
  enabled: readonly PullRaftAction[],
  type: PullRaftAction['type'],
  i: string,
  m: PullEntriesResponse,
): boolean {
  return enabled.some(
    (a) => a.type === type && a.i === i && 'm' in a && (a.m === m || compare(a.m, m) === 0),
  );
}

/**
 * A server can leave a source that pulls from it, is not primary and is not ahead. Otherwise the
 * two could wait for each other forever.
 */
export const CyclesAreLeft: Enabledness = (c, s, enabled) =>
  c.servers.every((i) => {
    const state = at(s.processes, i);
    return answers(c, s, i).every((m) => {
      if (m.syncSource !== i || m.primary || Newer(m.position, LastPosition(state))) return true;
      return can(enabled, 'LeaveSyncSource', i, m);
    });
  });

/** A server can leave a source that pulls from nobody, is not primary and is not ahead. */
export const IdleSourceIsLeft: Enabledness = (c, s, enabled) =>
  c.servers.every((i) => {
    const state = at(s.processes, i);
    return answers(c, s, i).every((m) => {
      if (m.syncSource !== undefined || m.primary || Newer(m.position, LastPosition(state)))
        return true;
      return can(enabled, 'LeaveSyncSource', i, m);
    });
  });

/** A server can append the entries of an allowed source that has its last entry. */
export const NewsAreTaken: Enabledness = (c, s, enabled) =>
  c.servers.every((i) => {
    const state = at(s.processes, i);
    return answers(c, s, i).every(
      (m) =>
        !Allowed(c, m) || !Agrees(c, state, m) || can(enabled, 'HandlePullEntriesResponse', i, m),
    );
  });

/**
 * A server can roll back if its log diverges from its source's newer log. Otherwise it could never
 * replicate from that source.
 */
export const ForkIsRolledBack: Enabledness = (c, s, enabled) =>
  c.servers.every((i) => {
    const state = at(s.processes, i);
    if (state.state === 'Primary') return true;
    return answers(c, s, i).every((m) => {
      if (
        m.exclusive ||
        !Allowed(c, m) ||
        Agrees(c, state, m) ||
        !Newer(m.position, LastPosition(state))
      )
        return true;
      return can(enabled, 'Rollback', i, m);
    });
  });

/** True if a majority has reported an uncommitted entry of the primary's own term. */
function hasMore(c: PullRaftModelConfig, i: string, state: PullRaftState): boolean {
  const positions = Positions(i, state);
  for (let n = state.commitPoint.index + 1; n <= LastIndex(state); n++) {
    const reported = c.servers.filter(
      (j) => at(positions, j).term === state.currentTerm && at(positions, j).index >= n,
    );
    if (EntryAt(state, n)?.term === state.currentTerm && IsQuorum(c, reported)) return true;
  }
  return false;
}

/**
 * A primary can commit an entry of its own term as soon as a majority of the voters has reported
 * it.
 */
export const CommitsWhatItCan: Enabledness = (c, s, enabled) =>
  c.servers.every((i) => {
    const state = at(s.processes, i);
    if (state.state !== 'Primary' || !hasMore(c, i, state)) return true;
    return enabled.some((a) => a.type === 'AdvanceCommitPoint' && a.i === i);
  });

/** The members that know a commit point although they were never primary. */
function informed(c: PullRaftModelConfig, s: ObservedPullRaft): readonly string[] {
  return c.servers.filter(
    (i) =>
      at(s.processes, i).commitPoint.index > 0 && s.history.elections.every((e) => e.primary !== i),
  );
}

/** Some server has learned a commit point without any heartbeat, so it came from a sync source. */
export const LearnsFromItsSource: Invariant = (c, s) =>
  informed(c, s).some((i) => {
    const isHeartbeat = (type: string): boolean =>
      type === 'HeartbeatRequest' || type === 'HeartbeatResponse';
    return s.network.every((m) => m.to !== i || !isHeartbeat(m.type));
  });

/**
 * Some server has learned a commit point that no sync source sent it, so it came from a heartbeat.
 */
export const LearnsByHeartbeat: Invariant = (c, s) =>
  informed(c, s).some((i) =>
    s.network.every(
      (m) => m.to !== i || m.type !== 'PullEntriesResponse' || m.commitPoint.index === 0,
    ),
  );

/**
 * Every term in which some server may run for election has had a primary. This fails if votes from
 * old terms block elections.
 */
export const EveryTermCanHaveAPrimary: Invariant = (c, s) => {
  const terms = new Set(s.history.elections.map((e) => e.term));
  return c.bounds.electable.every((who, t) => who.length === 0 || terms.has(t + 1));
};

/**
 * Some primary has committed an entry of its own term, which must be possible without any client
 * request.
 */
export const NewPrimaryCommits: Invariant = (c, s) =>
  c.servers.some((i) => {
    const state = at(s.processes, i);
    return state.state === 'Primary' && HasCommittedInTerm(state);
  });

/**
 * The `enabled` properties hold in every state. Each `reachable` property holds in at least one
 * reachable state.
 */
export interface Progress {
  readonly enabled: Readonly<Record<string, Enabledness>>;
  readonly reachable: Readonly<Record<string, Invariant>>;
}

/** The properties of this module by name. */
export const progress: Progress = {
  enabled: { CyclesAreLeft, IdleSourceIsLeft, NewsAreTaken, ForkIsRolledBack, CommitsWhatItCan },
  reachable: {
    LearnsFromItsSource,
    LearnsByHeartbeat,
    EveryTermCanHaveAPrimary,
    NewPrimaryCommits,
  },
};
