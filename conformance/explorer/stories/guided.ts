/** The guided counterexamples, and what saves a protocol from each. */
import type { Cure, GuidedStory } from '../api/types.ts';

/**
 * A story as it is written down: a text for the initial state, and then for each step which one it
 * is and what is said after it.
 */
interface Written extends Omit<GuidedStory, 'path' | 'texts' | 'cure'> {
  readonly begin: string;
  /**
   * The step is the number of one in the list of the state before it. What it leads to is computed
   * when the story is told.
   */
  readonly then: readonly (readonly [step: number, text: string])[];
  readonly cure: Omit<Cure, 'path'> & { readonly steps: readonly number[] };
}

function guided({ begin, then, cure: { steps, ...cure }, ...rest }: Written): GuidedStory {
  return {
    ...rest,
    path: { initial: 0, steps: then.map(([step]) => step) },
    texts: [begin, ...then.map(([, text]) => text)],
    cure: { ...cure, path: { initial: 0, steps } },
  };
}

/** Two proposers that outbid each other without end. */
const duel: GuidedStory = guided({
  id: 'duel',
  title: 'Duelling proposers',
  summary:
    'Nobody crashes, no message is lost, everybody goes on taking steps, and yet Paxos never decides. That is why it needs a leader.',
  subject: { kind: 'model', protocol: 'paxos', model: 'Decided_bug' },
  begin: 'Two proposers, p1 and p2, and three acceptors. p1 uses odd ballots, p2 even ones.',
  then: [
    [0, 'p1 starts ballot 1.'],
    [0, 'p2 starts ballot 2. Its requests take a while.'],
    [0, 'a1 promises ballot 1: it will accept nothing below.'],
    [0, 'p1 has the promise of a1 for ballot 1.'],
    [0, 'a2 promises ballot 1, too.'],
    [1, 'p1 has the promise of a2: with two of three it may propose. It is slow.'],
    [0, 'a3 promises ballot 1. That changes nothing for p1.'],
    [0, 'Useless messages are forgotten. Remember this state: it will return.'],
    [0, 'a1 promises ballot 2, and will accept nothing of ballot 1 any more.'],
    [0, 'p2 has the promise of a1 for ballot 2.'],
    [0, 'a2 promises ballot 2.'],
    [1, 'p2 has the promise of a2: it may propose.'],
    [0, 'a3 promises ballot 2.'],
    [0, 'Useless messages are forgotten.'],
    [0, 'p1 proposes v1 at ballot 1: too late, as all acceptors have promised ballot 2.'],
    [0, 'Nobody can accept the proposal of ballot 1, so it is forgotten.'],
    [0, 'p1 tries again, with ballot 3.'],
    [0, 'a1 promises ballot 3.'],
    [0, 'p1 has the promise of a1 for ballot 3.'],
    [0, 'a2 promises ballot 3.'],
    [1, 'p1 has the promise of a2: it may propose.'],
    [0, 'a3 promises ballot 3.'],
    [0, 'Useless messages are forgotten.'],
    [1, 'p2 proposes v2 at ballot 2: too late, as all acceptors have promised ballot 3.'],
    [0, 'The proposal of ballot 2 is forgotten.'],
    [0, 'p2 tries again, with ballot 4.'],
    [
      0,
      'All ballots drop by two, which only renames them: p1 has promises for ballot 1, and p2 has started ballot 2. This state occurred before, so the duel can go on for ever.',
    ],
  ],
  cure: {
    subject: { kind: 'model', protocol: 'paxos', model: 'small' },
    steps: [0, 1, 1, 2, 3, 2, 2, 3, 5],
    texts: [
      'The same proposers, but p2 holds back: one leads, and the other waits until it no longer hears from the leader.',
      'p1 starts ballot 1.',
      'a1 promises ballot 1.',
      'a2 promises ballot 1, too.',
      'p1 has the promise of a1.',
      'p1 has the promise of a2: with two of three it may propose.',
      'p1 proposes v1 at ballot 1. Nobody has promised anything higher.',
      'a1 accepts v1.',
      'a2 accepts v1. Now it is chosen: two of three have accepted it at the same ballot.',
      'l1 learns v1. The rules of Paxos are the same. A leader only gives a ballot the time to finish.',
    ],
    rule: {
      action: 'Learn',
      parameters: ['l1', '1', 'v1'],
      text: 'HasQuorum(AcceptedBy(b, v))',
      code: undefined,
    },
  },
});

/** Figure 8 of the Raft paper, with three servers. */
const figure8: GuidedStory = guided({
  id: 'figure-8',
  title: 'Figure 8',
  summary:
    'Why a leader must not commit an entry of an older term by counting who has it. The code here does so, but the specification does not.',
  subject: { kind: 'model', protocol: 'raft', model: 'Figure8_story', mutant: 'R16' },
  begin:
    'Three servers in term 0, with empty logs. The specification is correct Raft, but the code is missing one check.',
  then: [
    [0, 's1 runs for election in term 1.'],
    [1, 's3 hears of term 1.'],
    [1, 's3 votes for s1.'],
    [2, 's1 gets the vote of s3.'],
    [3, 's1 leads term 1.'],
    [2, 's1 appends the command v1 from a client. No other server has it yet.'],
    [0, 's2 hears of term 1.'],
    [0, 's2 hears nothing from the leader, and runs for election in term 2.'],
    [1, 's3 hears of term 2.'],
    [3, 's3 votes for s2.'],
    [4, 's2 gets the vote of s3.'],
    [5, 's2 leads term 2. s1 does not know yet that it has been replaced.'],
    [
      5,
      's2 appends the command v2. Now v1 and v2 compete for index 1, and only one of them can survive.',
    ],
    [0, 's1 hears of term 2 and steps down. v1 stays in its log.'],
    [0, 's1 runs for election again, in term 3.'],
    [1, 's3 hears of term 3.'],
    [3, 's3 votes for s1, because its own log is empty.'],
    [6, 's1 gets the vote of s3.'],
    [7, 's1 leads term 3. Its only entry is still v1, from term 1.'],
    [8, 's1 sends AppendEntries to s3.'],
    [10, 's3 refuses, because it lacks the entry before the new ones.'],
    [11, 's1 learns that it has to begin with index 1.'],
    [8, 's1 sends v1 to s3.'],
    [10, 's3 appends v1. Two of three servers now have it.'],
    [13, 's1 hears that s3 has v1.'],
    [
      14,
      's1 counts two of three and commits v1. This is the bug: s1 leads term 3, so the specification does not let it commit an entry of term 1 by counting.',
    ],
    [0, 's2 hears of term 3 and steps down. v2 stays in its log.'],
    [0, 's2 runs for election in term 4.'],
    [1, 's3 hears of term 4.'],
    [
      7,
      's3 votes for s2, because v2 is from term 2 and v1 only from term 1. The log with the later term wins.',
    ],
    [8, 's2 gets the vote of s3.'],
    [9, 's2 leads term 4 without v1, although v1 is committed: LeaderCompleteness is violated.'],
    [11, 's2 sends AppendEntries to s3.'],
    [14, 's3 refuses, because its entry at index 1 is from another term.'],
    [17, 's2 learns that it has to begin with index 1.'],
    [11, 's2 sends v2 to s3.'],
    [
      14,
      's3 overwrites v1 with v2. A client may have been told that v1 is committed, and now it is being erased. LeaderCompleteness is violated.',
    ],
  ],
  cure: {
    subject: { kind: 'model', protocol: 'raft', model: 'Figure8_story', mutant: 'correct' },
    steps: [0, 1, 1, 2, 3, 2, 0, 0, 1, 3, 4, 5, 5, 0, 0, 1, 3, 6, 7, 8, 10, 11, 8, 10, 13],
    texts: [
      'Back to the moment before s1 commits, now in correct Raft. Two of three servers have v1, but v1 is from term 1 and s1 leads term 3, so s1 may not commit it by counting. v2 may still replace v1, which does no harm because no client was told about v1.',
    ],
    rule: {
      action: 'AdvanceCommitIndex',
      parameters: ['s1'],
      text: 'TermAt(i, n) = currentTerm[i]',
      code: 'TermAt(s, n) === s.currentTerm',
    },
  },
});

/** Why a transaction needs two syncs: one for the data, one for the page that points to them. */
const missingSync: GuidedStory = guided({
  id: 'missing-sync',
  title: 'The missing sync',
  summary:
    'A store writes data, syncs, writes a page that points to them, and syncs again. The code here skips the second sync.',
  subject: { kind: 'model', protocol: 'storage/page-store', model: 'small', mutant: 'S11' },
  begin: 'An empty file. A write goes to the cache of the kernel; only a sync puts it on the disk.',
  then: [
    [0, 'Transaction 1: its data are written, to the cache.'],
    [0, 'A sync: the data are on the disk.'],
    [0, 'The meta page, which points to the data, is written, to the cache.'],
    [
      0,
      'The code continues as if the meta page were on the disk, without a sync. The specification syncs, so the two sides now have different disks.',
    ],
    [0, 'The client is told that transaction 1 is durable.'],
    [2, 'The machine loses power, and the cache with it: the meta page never reached the disk.'],
    [
      1,
      'The server starts again and finds no transaction. The promised transaction is lost: AckedSurvivesCrash is violated.',
    ],
  ],
  cure: {
    subject: { kind: 'model', protocol: 'storage/page-store', model: 'small' },
    steps: [0, 0, 0],
    texts: [
      'The same moment with the second sync. The meta page is only in the cache, so the client gets no answer until the page is on the disk.',
    ],
    rule: { action: 'Ack', parameters: [], text: 'phase = Committed', code: undefined },
  },
});

/** The bug that MongoDB's replication protocol had (SERVER-22136). */
const missingTerm: GuidedStory = guided({
  id: 'missing-term',
  title: 'The missing term',
  summary:
    'Members of a replica set pull entries from one another, and report how far they have come. Their report once had no term.',
  subject: { kind: 'model', protocol: 'pull-raft', model: 'noterm_bug' },
  begin:
    'Three members, all in term 0, with empty logs. In this model a report of a position carries no term.',
  then: [
    [0, 's1 runs for election in term 1 and votes for itself.'],
    [0, 's2 hears of term 1 and adopts it.'],
    [2, 's2 votes for s1. Its answer is on its way.'],
    [0, 's2 has not heard from a primary, and runs for election in term 2.'],
    [2, 's3 hears of term 2 first. It never was in term 1.'],
    [3, 's3 votes for s2.'],
    [4, 's1 gets the vote of s2 for term 1: two of three.'],
    [5, 's2 gets the vote of s3 for term 2: two of three as well.'],
    [6, 's1 becomes primary of term 1.'],
    [
      5,
      's2 becomes primary of term 2. There are two primaries now, which is allowed: their terms differ.',
    ],
    [4, 's1 writes an entry of term 1.'],
    [5, 's3, which is in term 2, chooses s1 to pull from.'],
    [5, 's3 asks s1 for entries.'],
    [6, 's1 sends its entry of term 1.'],
    [
      7,
      's3 appends the entry. In Raft it would have refused: a leader of term 1 has nothing to say in term 2.',
    ],
    [7, 's3 reports that it has reached index 1. It does not say that it is in term 2.'],
    [
      8,
      's1 takes the report for one of its own term. Had it heard of term 2, it would have stepped down.',
    ],
    [
      9,
      's1 counts two of three and calls the entry committed. But s2 is primary of term 2 and does not have it: LeaderCompleteness is violated.',
    ],
  ],
  cure: {
    subject: { kind: 'model', protocol: 'pull-raft', model: 'report' },
    steps: [0, 0, 2, 0, 2, 3, 4, 5, 6, 5, 4, 5, 5, 6, 7, 7],
    texts: [
      'The same moment with the term on the report: it says that s3 is in term 2. s1 is in term 1 and may not count it. It must adopt term 2 first, and then it steps down.',
    ],
    rule: {
      action: 'HandleUpdatePositionRequest',
      parameters: ['s1', 's3'],
      text: 'm.term <= currentTerm[i]',
      code: 'm.term > s.currentTerm',
    },
  },
});

/** Why a leader asks whether it still leads before it answers a read. */
const staleRead: GuidedStory = guided({
  id: 'stale-read',
  title: 'The stale read',
  summary:
    'A replaced leader may not know that it no longer leads. If it answers reads from its own memory, a client gets old data.',
  subject: { kind: 'model', protocol: 'raft', model: 'StaleRead_story' },
  begin:
    'Three servers in term 0. In this specification, a leader answers reads without hearing from the others.',
  then: [
    [0, 's1 runs for election in term 1.'],
    [0, 's2 hears of term 1.'],
    [2, 's2 votes for s1.'],
    [3, 's1 gets the vote of s2.'],
    [4, 's1 leads term 1.'],
    [3, 'A client asks s1 to write v1.'],
    [5, 's1 sends v1 to s2.'],
    [7, 's2 appends v1.'],
    [8, 's1 hears that s2 has v1.'],
    [9, 's1 commits v1, because two of three servers have it.'],
    [9, 's1 applies v1 to its state machine.'],
    [0, 's2 stops hearing from s1, and runs for election in term 2.'],
    [2, 's3 hears of term 2.'],
    [3, 's3 votes for s2.'],
    [4, 's2 gets the vote of s3.'],
    [5, 's2 leads term 2. s1 has not heard of it, and believes that it still leads.'],
    [7, 'A client asks s2 to write v2.'],
    [9, 's2 sends v2 to s3.'],
    [11, 's3 refuses, because it lacks the entry before v2.'],
    [13, 's2 learns that it has to begin with index 1.'],
    [9, 's2 sends both entries to s3.'],
    [12, 's3 appends v1 and v2.'],
    [13, 's2 hears that s3 has both entries.'],
    [14, 's2 commits v2, which is now the latest value.'],
    [14, 'A client asks s1 for the latest value.'],
    [14, 's1 starts to confirm that it still leads. Nobody has answered yet.'],
    [
      14,
      's1 answers v1 anyway. The client misses v2, which was committed before it asked: ReadsAreLinearizable is violated.',
    ],
  ],
  cure: {
    subject: { kind: 'model', protocol: 'raft', model: 'StaleRead_story', mutant: 'correct' },
    steps: [0, 0, 2, 3, 4, 3, 5, 7, 8, 9, 9, 0, 2, 3, 4, 5, 7, 9, 11, 13, 9, 11, 15, 16, 16, 16],
    texts: [
      'The same moment in correct Raft. s1 has asked the others whether it still leads, and answers the read only if a majority agrees. s2 and s3 are in term 2, so they refuse, and the client asks another server.',
    ],
    rule: {
      action: 'AnswerReads',
      parameters: ['s1'],
      text: 'Decides(reading[i].acks, Config(i))',
      code: 'Decides(acks, Config(s))',
    },
  },
});

export const guidedStories: readonly GuidedStory[] = [
  missingTerm,
  figure8,
  duel,
  missingSync,
  staleRead,
];

/**
 * The animation on the start page: a leader replicates, is replaced, and has an entry that the next
 * leader lacks. The numbers are step indexes, as in the stories.
 */
export const running: Pick<GuidedStory, 'subject' | 'path'> = {
  subject: { kind: 'model', protocol: 'raft', model: 'replication' },
  path: {
    initial: 0,
    steps: [
      0, 0, 2, 1, 2, 3, 4, 5, 4, 5, 6, 8, 7, 9, 10, 4, 5, 7, 10, 8, 11, 3, 0, 1, 3, 4, 5, 7, 12, 15,
      16, 4, 0, 10, 12, 4, 5, 10, 14, 12, 15,
    ],
  },
};
