/** The deep models of Paxos.tla, and the runs that they start after. */
import type { DeepModel, Run } from '../common/deep.ts';

/** Proposer p starts ballot b, and these acceptors promise. */
function prepare(p: string, b: number, acceptors: readonly string[]): Run {
  return [{ type: 'Phase1a', p, b }, ...acceptors.map((a) => ({ type: 'Phase1b', a, b }))];
}

/**
 * Proposer p proposes v at ballot b with the promises of these acceptors, and only `voter` accepts.
 */
function loneVote(
  p: string,
  b: number,
  v: string,
  acceptors: readonly string[],
  voter: string,
): Run {
  return [
    ...prepare(p, b, acceptors),
    [{ type: 'ReceivePromise', p, b }],
    { type: 'Phase2a', p, v },
    { type: 'Phase2b', a: voter, b, v },
  ];
}

const FIVE = ['a1', 'a2', 'a3', 'a4', 'a5'];

// In each run, the higher vote is for v1 and the lower one for v2, so that the order of the values
// is no guide.
export const runs: Readonly<Record<string, Run>> = {
  three: [
    ...loneVote('p1', 9, 'v2', ['a1', 'a2'], 'a1'),
    ...loneVote('p2', 10, 'v1', ['a2', 'a3'], 'a2'),
  ],
  five: [
    ...loneVote('p1', 9, 'v2', ['a1', 'a2', 'a3'], 'a1'),
    { type: 'Phase2b', a: 'a5', b: 9 },
    ...loneVote('p2', 10, 'v1', ['a2', 'a3', 'a4'], 'a3'),
    ...prepare('p1', 11, FIVE),
  ],
  flexible: [
    ...loneVote('p1', 9, 'v2', ['a1', 'a2', 'a3', 'a5'], 'a5'),
    ...loneVote('p2', 10, 'v1', ['a1', 'a2', 'a3', 'a4'], 'a2'),
    ...prepare('p1', 11, FIVE),
  ],
};

export const deepModels: readonly DeepModel[] = [
  { name: 'three' },
  { name: 'five' },
  { name: 'five_flexible', config: 'models/MCPaxosDeep_flexible.cfg' },
];
