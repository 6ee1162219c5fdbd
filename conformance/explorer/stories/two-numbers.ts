/** Paxos' `maxBal` and `maxVBal`, beside Raft's `currentTerm` and last entry. */
import { accept, PAXOS, prepare, propose } from './paxos.ts';
import { askForVotes, elect, hasAppended, logPicture, RAFT, replicate } from './raft.ts';
import type { Run, Story } from './script.ts';

async function* paxos(run: Run): AsyncIterable<string> {
  await prepare(run, 1, 'a1', 'a3');
  await propose(run, 1, 'a1', 'a3');
  yield 'An acceptor remembers the highest ballot that it has promised. a1 and a3 promise ballot 1 to p1.';

  await accept(run, 1, 'v1', 'a1', 'a3');
  await run.take('Learn(l1, 1, v1)');
  yield 'It also remembers the ballot in which it last accepted a value. Two of three accept v1, so v1 is chosen.';

  await prepare(run, 2, 'a2', 'a3');
  for (const a of ['a2', 'a3']) run.show('1a', 'p2', a);
  yield 'p2 wants v2, and starts ballot 2. Now the numbers of a3 differ: it has promised 2, but accepted in 1.';

  const isAccepted = await run.attempt('Phase2b(a2, 1, v1)');
  run.show('2a', 'p1', 'a2', isAccepted ? undefined : 'refused');
  yield `A late request of ballot 1 arrives. a2 has promised ballot 2, and ${isAccepted ? 'accepts' : 'refuses'} it.`;

  const value = await propose(run, 2, 'a2', 'a3');
  yield `a3 reports v1 from ballot 1. ${value === 'v1' ? 'p2 must adopt the newest accepted value, so it gives up v2.' : 'p2 ignores that, and proposes its own v2.'}`;

  await accept(run, 2, value, 'a2', 'a3');
  await run.take(`Learn(l1, 2, ${value})`);
  yield value === 'v1'
    ? 'v1 is chosen again. Paxos lets anyone lead, and brings the value to the leader.'
    : 'v2 is chosen, although v1 was chosen before. The decision has changed.';
}

async function* raft(run: Run): AsyncIterable<string> {
  await elect(run, 's1', 1, 's3');
  yield 'A server remembers the highest term that it has seen. s3 enters term 1 and votes for s1.';

  await run.take('ClientRequest(s1, v1)', 'AppendEntries(s1, s2)');
  await replicate(run, 's1', 's3');
  await run.take('AdvanceCommitIndex(s1)');
  yield 'Its last entry also records a term. Two of three store v1, so v1 is committed.';

  await run.take('UpdateTerm(s2, 1)', 'Timeout(s2)', 'UpdateTerm(s3, 2)');
  run.show('RequestVoteRequest', 's2', 's3');
  yield 's2 lacks v1, and starts term 2. Now the numbers of s3 differ: it is in term 2, but its entry is from 1.';

  await run.take('HandleAppendEntriesRequest(s2, s1)');
  const isAccepted = hasAppended(run, 's1', 's2');
  run.show('AppendEntriesRequest', 's1', 's2', isAccepted ? undefined : 'refused');
  yield `A late request of term 1 arrives. s2 is in term 2, and ${isAccepted ? 'accepts' : 'refuses'} it.`;

  run.show('RequestVoteRequest', 's2', 's3');
  await askForVotes(run, 's2', 's3');
  if (await run.attempt('BecomeLeader(s2)')) {
    yield 's3 has a newer last entry than s2. It ignores that and votes, so s2 leads without v1.';
    await run.take('ClientRequest(s2, v2)');
    await replicate(run, 's2', 's3');
    await run.take('AdvanceCommitIndex(s2)');
    yield 's2 commits v2 in the place of the committed v1. The decision has changed.';
  } else {
    yield 's3 has a newer last entry than s2. It must refuse its vote, so s2 cannot lead.';
    await elect(run, 's1', 3, 's2');
    await replicate(run, 's1', 's2');
    yield 's1 wins term 3, and v1 stays. Raft lets a server lead only if it already has the value.';
  }
}

export const twoNumbers: Story = {
  id: 'two-numbers',
  title: 'Two numbers',
  question: 'Paxos and Raft both keep two numbers. Why is one not enough?',
  rule: 'A new leader respects the last accepted value',
  legend:
    'A ballot or term numbers one attempt to lead. Each has a colour, and each message carries its number. ✓ means decided.',
  headings: [
    'The first number: highest seen',
    'The second number: last accepted',
    'A rival appears',
    'The first number stops the old leader',
    'The second number and the rival',
    'What becomes of v1',
  ],
  scripts: [
    { ...PAXOS, mutant: 'X1', play: paxos },
    { ...RAFT, ...logPicture('last entry'), mutant: 'R8', play: raft },
  ],
};
