/** Bugs in how a running server reacts to events. */
import type { Mutant } from '../../mutation/index.ts';

export const stepMutants: readonly Mutant[] = [
  {
    id: 'R57',
    title: 'a leader never forgets the progress of a learner',
    why: 'A server that is removed and returns with an empty disk never gets the entries that it had acknowledged.',
    breaks: '',
    file: 'src/raft/step.ts',
    in: 'receiveReply',
    find: "take(c, i, { type: 'ForgetProgress', m })",
    replace: 'ignore',
    model: 'rejected',
  },
  {
    id: 'R58',
    title: 'every reply causes another request',
    why: 'Each write then starts an exchange that ends only when the writes stop, so the requests in flight grow without bound.',
    breaks: '',
    file: 'src/raft/step.ts',
    in: 'receiveReply',
    find: 'when(hasMoved, sendMore(c, i, j))',
    replace: 'sendMore(c, i, j)',
    model: 'rejected',
  },
  {
    id: 'R59',
    title: 'the order of forgetting and committing',
    why: 'A control: a rejection that makes the leader forget a learner can enable no commit, so the two may come in either order.',
    breaks: '',
    file: 'src/raft/step.ts',
    in: 'receiveReply',
    find: 'sequence(forget, settle(c, i),',
    replace: 'sequence(settle(c, i), forget,',
    model: 'rejected',
    control: true,
  },
];
