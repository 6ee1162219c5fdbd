/** Votes of different ballots in Paxos, beside Figure 8 of the Raft paper with three servers. */
import { accept, PAXOS, prepare, propose } from './paxos.ts';
import { elect, logPicture, RAFT, replicate } from './raft.ts';
import type { Run, Story } from './script.ts';

/** A ballot whose proposal reaches only one of the two acceptors that promised. */
async function halfBallot(
  run: Run,
  ballot: number,
  reached: string,
  other: string,
): Promise<string> {
  await prepare(run, ballot, reached, other);
  const value = await propose(run, ballot, reached, other);
  await accept(run, ballot, value, reached);
  return value;
}

async function* paxos(run: Run): AsyncIterable<string> {
  yield `p1 proposes ${await halfBallot(run, 1, 'a1', 'a3')} in ballot 1. It reaches only a1, and a decision needs two of the three acceptors.`;
  yield `p2 hears from a2 and a3, which have accepted nothing. It proposes ${await halfBallot(run, 2, 'a2', 'a3')} in ballot 2, and reaches only a2.`;
  yield `p1 returns with ballot 3, and a3 accepts ${await halfBallot(run, 3, 'a3', 'a1')}. Two of three acceptors now hold it.`;

  const isLearned = await run.attempt('Learn(l1, 3, v1)');
  yield isLearned
    ? 'The learner ignores the ballots. It counts two votes for v1, and announces v1.'
    : 'No. The learner counts each ballot separately. Ballots 1 and 3 have one vote each, so it announces nothing.';

  await prepare(run, 4, 'a1', 'a2');
  const value = await propose(run, 4, 'a1', 'a2');
  yield `In ballot 4, p2 hears from a1 and a2. Ballot 2 is newer than ballot 1, so p2 must propose ${value}.`;

  await accept(run, 4, value, 'a2', 'a3');
  await run.take(`Learn(l1, 4, ${value})`);
  yield `Two acceptors take ${value} in one ballot, so it is chosen. ${isLearned ? 'But v1 was already announced.' : 'Nobody relied on v1, so no harm is done.'}`;
}

async function* raft(run: Run): AsyncIterable<string> {
  await elect(run, 's1', 1, 's3');
  await run.take('ClientRequest(s1, v1)');
  yield 'As in Figure 8 of the Raft paper, s1 wins term 1 and stores v1. It is cut off before it can make a copy.';

  await elect(run, 's2', 2, 's3');
  await run.take('ClientRequest(s2, v2)');
  yield 's2 wins term 2 with the vote of s3. It stores v2 in the same place, and is cut off too.';

  await elect(run, 's1', 3, 's3');
  await replicate(run, 's1', 's3');
  yield 's1 returns in term 3, and copies v1 to s3. Two of three servers now hold it.';

  run.show('AppendEntriesResponse', 's3', 's1');
  const isCommitted = await run.attempt('AdvanceCommitIndex(s1)');
  yield isCommitted
    ? 's1 ignores that v1 is from an older term. It finds two copies, and commits v1.'
    : 'No. s1 counts copies only for entries of its own term, 3. v1 is from term 1, so s1 commits nothing.';

  await elect(run, 's2', 4, 's3');
  yield 'In term 4, s2 asks s3 for its vote. An entry of term 2 is newer than one of term 1, so s2 wins.';

  await replicate(run, 's2', 's3');
  yield `s2 overwrites v1 with ${run.server('s3').log[0]?.text} on s3. ${isCommitted ? 'But v1 was already committed.' : 'Nobody relied on v1, so no harm is done.'}`;
}

export const falseMajority: Story = {
  id: 'false-majority',
  title: 'The false majority',
  question: 'Two of three servers hold the same value. Why is it still not decided?',
  rule: 'A majority counts only within one ballot or term',
  legend:
    'A ballot or term numbers one attempt to lead. Each has a colour, and each message carries its number. ✓ means decided.',
  headings: [
    'One copy of v1',
    'One copy of v2',
    'A second copy of v1',
    'Is that a majority?',
    'The rival returns',
    'v2 replaces v1',
  ],
  scripts: [
    { ...PAXOS, mutant: 'X9', play: paxos },
    { ...RAFT, ...logPicture('entry 1'), mutant: 'R16', play: raft },
  ],
};
