/** The models of RaftExtended.tla, and the runs that its deep models start after. */
import type { BoundModel } from '../../index.ts';
import type { DeepModel, Run } from '../common/deep.ts';
import { modelsOf } from '../common/models.ts';
import { commit, compact, elect, preVoteAndElect, replicate, request } from './deep.ts';
import { raftWalks } from './walks.ts';

export const extendedRuns: Readonly<Record<string, Run>> = {
  // s1 leads, and s1 and s2 know that four entries are committed. s1 has applied three of them, and
  // s2 all. s3 has only the first.
  behind: [
    ...elect('s1', 1, 's3'),
    ...replicate('s1', 's3'),
    ...request('s1', 'v1', 'v2', 'v2'),
    ...replicate('s1', 's2'),
    ...commit('s1'),
    ...replicate('s1', 's2'),
    ...Array.from({ length: 3 }, () => ({ type: 'Apply', i: 's1' })),
    [{ type: 'Apply', i: 's2' }],
  ],
  // s1 and s2 both lead. s2 has committed an entry in the second term, while the learner s4 still
  // follows s1.
  deposed: [
    ...elect('s1', 1, 's3'),
    ...replicate('s1', 's2', 's3'),
    ...commit('s1'),
    ...replicate('s1', 's4'),
    { type: 'Apply', i: 's4' },
    ...elect('s2', 2, 's3'),
    ...replicate('s2', 's3'),
    ...commit('s2'),
  ],
  // The only voter has queued a read of the learner with read index 1, and has then committed and
  // sent a second entry.
  asked: [
    ...elect('s1', 1),
    ...commit('s1'),
    ...replicate('s1', 's2'),
    [{ type: 'Apply' }],
    { type: 'FollowerRead', i: 's2', r: 'r1' },
    { type: 'RequestReadIndex' },
    { type: 'HandleReadIndexRequest' },
    ...request('s1', 'v1'),
    ...commit('s1'),
    ...replicate('s1', 's2'),
  ],
  // With PreVote, s1 leads and has a snapshot of two commands. s2 has voted for s1, and has heard
  // nothing since.
  unheard: [
    ...preVoteAndElect('s1', 1, 's2'),
    ...request('s1', 'v1', 'v2'),
    ...commit('s1', 's3'),
    ...compact('s1'),
  ],
  // The only voter has committed five entries and applied four. The learner has acknowledged the
  // first.
  ahead: [
    ...elect('s1', 1),
    ...replicate('s1', 's2'),
    ...request('s1', 'v1', 'v2', 'v2', 'v1'),
    ...commit('s1'),
    ...Array.from({ length: 4 }, () => ({ type: 'Apply', i: 's1' })),
  ],
};

/** The actions that depose a leader or stop its work. */
const RARE = ['XTimeout', 'XRestart', 'XLoseQuorum', 'XRemoveServer'];

export const extendedDeepModels: readonly DeepModel[] = [
  { name: 'follower_reads' },
  { name: 'two_reads' },
  { name: 'sizes' },
  { name: 'chunks' },
  { name: 'chunks_leaders' },
  { name: 'chunks_prevote' },
  { name: 'retained_only' },
  { name: 'retained' },
  {
    name: 'walks_behind',
    config: 'models/MCRaftExtendedDeep_walks.cfg',
    walks: raftWalks(4, 70, RARE),
  },
];

export const extendedModels: readonly BoundModel[] = modelsOf('MCRaftExtended', [
  { name: 'small', size: 'small' },
  { name: 'rounds' },
  { name: 'joint' },
  { name: 'joint_leases' },
  { name: 'handover' },
  { name: 'leaves' },
  { name: 'joint_reads' },
  { name: 'terms' },
  { name: 'members' },
  { name: 'rejected' },
  { name: 'voters' },
  { name: 'leases' },
  { name: 'mixed_leases' },
  { name: 'mixed_times' },
  { name: 'walks', walks: raftWalks(3, 120, RARE) },
]);

export const extendedStepModels: readonly BoundModel[] = modelsOf('MCRaftExtended', [
  { name: 'catch_up' },
  { name: 'read_waits' },
  { name: 'members' },
  { name: 'rejected', config: 'models/MCRaftExtended_step_rejected.cfg' },
  { name: 'voters' },
  { name: 'leases' },
  { name: 'walks', walks: raftWalks(3, 60, RARE) },
  { name: 'lease_walks', walks: raftWalks(3, 120, RARE) },
]);
