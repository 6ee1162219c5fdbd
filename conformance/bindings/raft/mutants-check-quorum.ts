/** Bugs with CheckQuorum, as edits to src/raft. */
import type { Mutant } from '../../mutation/index.ts';

export const quorumMutants: readonly Mutant[] = [
  {
    id: 'R55',
    title: 'a leader that steps down forgets its vote',
    why: 'Stepping down shares code with entering a new term, so the server can vote for a second leader of its own term.',
    breaks: 'VoteIsFinal',
    file: 'src/raft/leadership.ts',
    in: 'LoseQuorum',
    find: 'leaderId: undefined',
    replace: 'leaderId: undefined, votedFor: undefined',
    model: 'quorum',
  },
  {
    id: 'R56',
    title: 'CheckQuorum does not count the leader',
    why: 'A leader receives no messages from itself, so it steps down although it is part of a quorum, or even the only voter.',
    breaks: 'StatesInOrder',
    file: 'src/raft/leadership.ts',
    in: 'LoseQuorum',
    find: '[...heard, i]',
    replace: 'heard',
    model: 'quorum_together',
  },
];
