/** The default configuration: returning members, and candidates that lose. */
import { describe, expect, it } from 'vitest';
import {
  actions,
  type PullRaftConfig,
  type PullRaftEvent,
  type PullRaftMessage,
  runningProtocol,
  step,
} from '../../../src/pull-raft/index.ts';
import { candidate, entries, heartbeat, position, pulled, secondary } from './make.ts';

const { HandlePullEntriesResponse, LeaveSyncSource, ReturnToSecondary } = actions;

const servers = ['s1', 's2', 's3'];
const c: PullRaftConfig = { servers, voters: servers };

/** Three running members. The network delivers every message that it does not hold back. */
function replicaSet() {
  const states = new Map(servers.map((i) => [i, runningProtocol.init(c, i)]));
  const state = (i: string) => states.get(i) ?? expect.unreachable();
  const network = { holds: (_: PullRaftMessage): boolean => false, held: [] as PullRaftMessage[] };
  const flying: PullRaftMessage[] = [];
  const take = (i: string, event: PullRaftEvent): boolean => {
    const result = step(c, i, state(i), event);
    states.set(i, result.state);
    for (const m of result.send) (network.holds(m) ? network.held : flying).push(m);
    return result.taken.length > 0;
  };
  const on = (i: string, event: PullRaftEvent): boolean => {
    const isTaken = take(i, event);
    for (let beats = 0; beats < 3; beats++) {
      for (const m of flying) if (m.to !== undefined) take(m.to, { type: 'Receive', m });
      flying.length = 0;
      if (beats < 2) for (const j of servers) take(j, { type: 'HeartbeatTimeout' });
    }
    return isTaken;
  };
  const wipe = (i: string) => states.set(i, runningProtocol.init(c, i));
  return { state, network, take, on, wipe };
}

describe('a member that returns empty (Raft, section 6)', () => {
  it.each(['before', 'after'])(
    'gets no vote if its old reports arrive %s it is added again',
    (when) => {
      const { state, network, on, wipe } = replicaSet();
      network.holds = (m) => m.from === 's3' && m.type !== 'PullEntriesRequest';
      on('s1', { type: 'ElectionTimeout' });
      on('s1', { type: 'ClientRequest', v: 'x' });
      expect(on('s1', { type: 'RemoveServer', j: 's3' })).toBe(true);
      const old = network.held.splice(0);
      const repeat = () => old.map((m) => on('s1', { type: 'Receive', m }));

      wipe('s3');
      network.holds = (m) => m.to === 's3' && m.type === 'PullEntriesResponse';
      if (when === 'before') repeat();
      expect(on('s1', { type: 'AddLearner', j: 's3' })).toBe(true);
      if (when === 'after') repeat();
      expect(state('s1').lastPosition.s3).toEqual(position(1, 2));
      expect(on('s1', { type: 'AddServer', j: 's3' })).toBe(false);
      expect(on('s1', { type: 'ChangeVoters', voters: ['s3'] })).toBe(false);

      network.holds = () => false;
      on('s3', { type: 'HeartbeatTimeout' });
      expect(on('s1', { type: 'AddServer', j: 's3' })).toBe(true);
      expect(state('s3').log).toEqual(state('s1').log);
      expect(state('s3').config?.voters).toEqual(servers);
    },
  );

  it('cannot continue a query into a new term, because its rollback id has started again', () => {
    const s = secondary({ currentTerm: 2, log: entries(1), syncSource: 's2', cursor: 0 });
    const m = (term: number) => ({ ...pulled(2, [], 1), exclusive: true, entries: entries(term) });
    expect(HandlePullEntriesResponse(c, s, m(1))?.state.log).toHaveLength(2);
    expect(HandlePullEntriesResponse(c, s, m(2))).toBeUndefined();
    expect(LeaveSyncSource(c, 's1', s, m(2))?.state.cursor).toBe(-1);
  });
});

describe('ReturnToSecondary (Raft, section 5.2)', () => {
  it('a candidate gives up only for a heartbeat that shows an entry of its term', () => {
    const s = candidate(2);
    expect(ReturnToSecondary(s, heartbeat(2, position(2, 1)))?.state).toMatchObject({
      state: 'Secondary',
      votedFor: 's1',
    });
    expect(ReturnToSecondary(s, heartbeat(2, position(1, 1)))).toBeUndefined();
  });

  it('a dry run for the first term goes on after a heartbeat with an empty log', () => {
    const s = { ...candidate(0), state: 'DryRunCandidate' } as const;
    expect(ReturnToSecondary(s, heartbeat(0, position(0, 0)))).toBeUndefined();
  });

  it('a candidate that has lost follows the primary, and accepts a leadership transfer', () => {
    const { state, take, on } = replicaSet();
    take('s1', { type: 'ElectionTimeout' });
    on('s2', { type: 'ElectionTimeout' });
    expect(state('s2')).toMatchObject({ state: 'Secondary', currentTerm: 1, votedFor: 's2' });
    on('s1', { type: 'TransferLeadership', j: 's2' });
    expect(state('s2').state).toBe('Primary');
  });
});
