/** The models of RaftExtended.tla, and the runs that its deep models start after. */
import type { BoundModel } from '../../runner/index.ts';
import type { DeepModel, Run } from '../common/deep.ts';
import { commit, compact, elect, preVoteAndElect, replicate, request } from './deep.ts';
import { raftWalks } from './walks.ts';

export const extendedRuns: Readonly<Record<string, Run>> = {
  // s1 leads, and s1 and s2 know that four entries are committed. s1 has applied three of them, and s2 all. s3 has only the first.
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
  // s1 and s2 both lead. s2 has committed an entry in the second term, while the learner s4 still follows s1.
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
  // The only voter has queued a read of the learner with read index 1, and has then committed and sent a second entry.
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
  // With PreVote, s1 leads and has a snapshot of two commands. s2 has voted for s1, and has heard nothing since.
  unheard: [...preVoteAndElect('s1', 1, 's2'), ...request('s1', 'v1', 'v2'), ...commit('s1', 's3'), ...compact('s1')],
  // The only voter has committed five entries and applied four. The learner has acknowledged the first.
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
  { name: 'follower_reads', config: 'models/MCRaftExtendedDeep_follower_reads.cfg' },
  { name: 'two_reads', config: 'models/MCRaftExtendedDeep_two_reads.cfg' },
  { name: 'sizes', config: 'models/MCRaftExtendedDeep_sizes.cfg' },
  { name: 'chunks', config: 'models/MCRaftExtendedDeep_chunks.cfg' },
  { name: 'chunks_leaders', config: 'models/MCRaftExtendedDeep_chunks_leaders.cfg' },
  { name: 'chunks_prevote', config: 'models/MCRaftExtendedDeep_chunks_prevote.cfg' },
  { name: 'retained_only', config: 'models/MCRaftExtendedDeep_retained_only.cfg' },
  { name: 'retained', config: 'models/MCRaftExtendedDeep_retained.cfg' },
  { name: 'walks_behind', config: 'models/MCRaftExtendedDeep_walks.cfg', walks: raftWalks(4, 70, RARE) },
];

export const extendedModels: readonly BoundModel[] = [
  { name: 'small', config: 'models/MCRaftExtended_small.cfg', size: 'small' },
  { name: 'rounds', config: 'models/MCRaftExtended_rounds.cfg', size: 'default' },
  { name: 'joint', config: 'models/MCRaftExtended_joint.cfg', size: 'default' },
  { name: 'handover', config: 'models/MCRaftExtended_handover.cfg', size: 'default' },
  { name: 'leaves', config: 'models/MCRaftExtended_leaves.cfg', size: 'default' },
  { name: 'joint_reads', config: 'models/MCRaftExtended_joint_reads.cfg', size: 'default' },
  { name: 'terms', config: 'models/MCRaftExtended_terms.cfg', size: 'default' },
  { name: 'members', config: 'models/MCRaftExtended_members.cfg', size: 'default' },
  { name: 'voters', config: 'models/MCRaftExtended_voters.cfg', size: 'default' },
  { name: 'leases', config: 'models/MCRaftExtended_leases.cfg', size: 'default' },
  { name: 'mixed_leases', config: 'models/MCRaftExtended_mixed_leases.cfg', size: 'default' },
  { name: 'mixed_times', config: 'models/MCRaftExtended_mixed_times.cfg', size: 'default' },
  { name: 'walks', config: 'models/MCRaftExtended_walks.cfg', size: 'walks', walks: raftWalks(3, 120, RARE) },
];

export const extendedStepModels: readonly BoundModel[] = [
  { name: 'catch_up', config: 'models/MCRaftExtended_catch_up.cfg', size: 'default' },
  { name: 'read_waits', config: 'models/MCRaftExtended_read_waits.cfg', size: 'default' },
  { name: 'members', config: 'models/MCRaftExtended_members.cfg', size: 'default' },
  { name: 'voters', config: 'models/MCRaftExtended_voters.cfg', size: 'default' },
  { name: 'leases', config: 'models/MCRaftExtended_leases.cfg', size: 'default' },
  { name: 'walks', config: 'models/MCRaftExtended_walks.cfg', size: 'walks', walks: raftWalks(6, 60, RARE) },
  { name: 'lease_walks', config: 'models/MCRaftExtended_lease_walks.cfg', size: 'walks', walks: raftWalks(8, 120, RARE) },
];
