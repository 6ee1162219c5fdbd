/** States that are worth looking for, as TLA+ in the words of each specification. */

export interface Question {
  readonly title: string;
  readonly expression: string;
  /** Whether a usual run reaches such a state, after the milestones that are listed before it. */
  readonly isMilestone?: true;
}

const BASIC: readonly Question[] = [
  { title: 'A leader', expression: '\\E i \\in Server : state[i] = "Leader"', isMilestone: true },
  {
    title: 'A committed entry',
    expression: '\\E i \\in Server : commitIndex[i] > 0',
    isMilestone: true,
  },
];

const QUESTIONS: Readonly<Record<string, readonly Question[]>> = {
  'basic-raft': BASIC,
  'basic-pull-raft': BASIC,
  raft: [
    { title: 'A leader', expression: '\\E i \\in Server : state[i] = "Leader"', isMilestone: true },
    {
      title: 'Two leaders at the same time',
      expression: '\\E i, j \\in Server : i # j /\\ state[i] = "Leader" /\\ state[j] = "Leader"',
    },
    {
      title: 'A leader with an uncommitted entry of an older term',
      expression:
        '\\E i \\in Server : state[i] = "Leader" /\\ \\E n \\in LogIndexes(i) : n > commitIndex[i] /\\ TermAt(i, n) < currentTerm[i]',
    },
    {
      title: 'A committed entry',
      expression: '\\E i \\in Server : commitIndex[i] > 0',
      isMilestone: true,
    },
    {
      title: 'Logs that conflict',
      expression:
        '\\E i, j \\in Server : \\E n \\in LogIndexes(i) \\cap LogIndexes(j) : EntryAt(i, n).term # EntryAt(j, n).term',
    },
  ],
  'pull-raft': [
    {
      title: 'A primary',
      expression: '\\E i \\in Server : state[i] = "Primary"',
      isMilestone: true,
    },
    {
      title: 'Two primaries at the same time',
      expression: '\\E i, j \\in Server : i # j /\\ state[i] = "Primary" /\\ state[j] = "Primary"',
    },
    {
      title: 'A primary with an uncommitted entry of an older term',
      expression:
        '\\E i \\in Server : state[i] = "Primary" /\\ \\E n \\in DOMAIN log[i] : n > commitPoint[i].index /\\ log[i][n].term < currentTerm[i]',
    },
    { title: 'A member that has rolled back', expression: '\\E i \\in Server : rollbackId[i] > 0' },
    { title: 'A committed entry', expression: 'Len(committed) > 0', isMilestone: true },
  ],
  paxos: [
    { title: 'A chosen value', expression: 'chosen # {}', isMilestone: true },
    {
      title: 'A chosen value that no learner knows',
      expression: 'chosen # {} /\\ \\A l \\in Learner : learned[l] = None',
    },
    {
      title: 'Acceptors that have accepted different values',
      expression: 'Cardinality({maxVal[a] : a \\in Acceptor} \\ {None}) > 1',
    },
    {
      title: 'A proposer that was outbid',
      expression: '\\E p \\in Proposer : bal[p] >= 0 /\\ \\A a \\in Acceptor : maxBal[a] > bal[p]',
    },
  ],
  'multi-paxos': [
    { title: 'A leader', expression: '\\E i \\in Replica : phase[i] = "lead"', isMilestone: true },
    {
      title: 'Two leaders at the same time',
      expression: '\\E i, j \\in Replica : i # j /\\ phase[i] = "lead" /\\ phase[j] = "lead"',
    },
    { title: 'A decided slot', expression: 'Len(committed) > 0', isMilestone: true },
    {
      title: 'A replica that is behind',
      expression: '\\E i, j \\in Replica : commit[i] < commit[j]',
    },
  ],
  client: [
    { title: 'A committed entry', expression: 'Len(log) > 0', isMilestone: true },
    {
      title: 'A client that waits for two answers',
      expression: '\\E c \\in Client : Cardinality(outstanding[c]) > 1',
    },
    {
      title: 'Servers whose machines have executed different entries',
      expression: '\\E s, t \\in Server : applied[s] # applied[t]',
    },
  ],
};

/**
 * The suggested searches for a protocol, plus one for a violated invariant if the model has any.
 */
export function questionsFor(
  protocol: string | undefined,
  properties: readonly string[],
): readonly Question[] {
  const broken =
    properties.length === 0
      ? []
      : [{ title: 'A violated invariant', expression: `~(${properties.join(' /\\ ')})` }];
  return [...(QUESTIONS[protocol ?? ''] ?? []), ...broken];
}
