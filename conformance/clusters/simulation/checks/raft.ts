import {
  Base,
  Config,
  EntryAt,
  LastIndex,
  LastTerm,
  type RaftMessage,
  type RaftState,
} from '../../../../src/raft/index.ts';
import { TermAt } from '../../../../src/raft/log.ts';
import {
  checkVote,
  type Electorate,
  Evidence,
  entriesOf,
  isQuorum,
  type LogEnd,
  majoritiesOverlap,
  type Rules,
  type Step,
  voteFor,
} from './evidence.ts';
import { ensure } from './findings.ts';

type RaftStep = Step<RaftState, RaftMessage>;

const endOf = (s: RaftState): LogEnd => ({ term: LastTerm(s), index: LastIndex(s) });

export class RaftRules implements Rules<RaftState, RaftMessage> {
  readonly kept: readonly string[] = ['currentTerm', 'votedFor'];
  private readonly evidence = new Evidence();
  private readonly candidacies: Map<string, LogEnd> = new Map();
  /** The latest state of each term's leader. */
  private readonly leaders: Map<number, RaftState> = new Map();
  /**
   * With leases: until when each server has promised not to vote, by its own clock, and the length
   * of that promise.
   */
  private readonly promises: Map<string, readonly [until: number, length: number]> = new Map();
  /** The terms whose leaders have asked another server to take over. */
  private readonly yielded: Set<number> = new Set();

  electorate(s: RaftState): Electorate {
    const { voters, outgoing = [] } = Config(s);
    return outgoing.length === 0 ? [voters] : [voters, outgoing];
  }

  early(m: RaftMessage): number | undefined {
    return m.type === 'AppendEntriesRequest' ? m.leaderCommit : undefined;
  }

  step(step: RaftStep): void {
    const { self, before, after } = step;
    for (const m of step.send) this.says(step, m);
    this.checkPromises(step);
    if (after.state === 'Candidate' || (after.state === 'Leader' && before.state !== 'Leader')) {
      const vote = voteFor(self, after.currentTerm);
      if (after.votedFor === self) this.evidence.give(vote, self);
      if (after.state === 'Candidate') this.evidence.counted(self, vote, after.votesGranted);
      else this.evidence.decided(self, vote, [this.electorate(before)]);
    }
    if (
      after.state === 'Leader' ||
      (before.state === 'Leader' && before.currentTerm === after.currentTerm)
    )
      this.leads(step);
    else if (after.currentTerm === before.currentTerm && LastTerm(before) === before.currentTerm)
      ensure(
        LastIndex(after) >= LastIndex(before),
        'AcknowledgedIsHeld',
        () => `${self} drops entries of its current leader`,
      );
  }

  private says({ self, after }: RaftStep, m: RaftMessage): void {
    if (m.type === 'RequestVoteRequest') this.candidacies.set(voteFor(self, m.term), endOf(after));
    else if (m.type === 'TimeoutNowRequest') this.yielded.add(m.term);
    else if (m.type === 'RequestVoteResponse' && m.voteGranted) {
      checkVote(self, endOf(after), m.to, this.candidacies.get(voteFor(m.to, m.term)));
      if (after.votedFor === m.to) this.evidence.give(voteFor(m.to, m.term), self);
    } else if (
      (m.type === 'AppendEntriesResponse' && m.success) ||
      m.type === 'InstallSnapshotResponse'
    ) {
      const { term, matchIndex: k } = m;
      const leader = this.leaders.get(term) ?? after;
      const holds =
        k <= Base(after) ||
        (k <= LastIndex(after) && (k < Base(leader) || TermAt(leader, k) === TermAt(after, k)));
      ensure(
        holds,
        'AcknowledgedIsHeld',
        () => `${self} acknowledges entry ${k} of the leader of term ${term}, but lacks it`,
      );
      this.evidence.give(entriesOf(term), self, k);
    }
  }

  private leads(step: RaftStep): void {
    const { self, before, after } = step;
    const { currentTerm: term, commitIndex } = after;
    const entries = entriesOf(term);
    this.leaders.set(term, after);
    this.evidence.give(entries, self, LastIndex(after));
    for (const [j, k] of Object.entries(after.matchIndex))
      if (k > 0) this.evidence.counted(self, entries, [j], k);
    if (commitIndex > before.commitIndex) {
      ensure(
        TermAt(after, commitIndex) === term,
        'CommitsOwnTerm',
        () => `${self} commits entry ${commitIndex}, which is older than its term`,
      );
      this.evidence.decided(
        self,
        entries,
        [this.electorate(before), this.electorate(after)],
        commitIndex,
      );
    }
    for (let k = LastIndex(before) + 1; k <= LastIndex(after); k++)
      if (EntryAt(after, k)?.type === 'config') this.checkChange(step, k);
  }

  /**
   * Ongaro's dissertation, chapter 4, with the later rule that a new leader commits in its term
   * first.
   */
  private checkChange({ self, before, after }: RaftStep, index: number): void {
    const old = this.electorate(before);
    const next = this.electorate(after);
    const refuse = (isSafe: boolean, why: string): void =>
      ensure(isSafe, 'ChangeIsSafe', () => `${self} changes the members, although ${why}`);
    for (let k = after.commitIndex + 1; k < index; k++)
      refuse(EntryAt(after, k)?.type !== 'config', `the change at ${k} is not committed`);
    refuse(
      old.length > 1 || TermAt(after, after.commitIndex) === after.currentTerm,
      'it has committed nothing in its term',
    );
    // The only voter may pass through several configurations in one step.
    if (isQuorum(old, (j) => j === self)) return;
    refuse(
      old.some((a) => next.some((b) => majoritiesOverlap(a, b))),
      'the old and the new majorities need not overlap',
    );
  }

  private checkPromises({ self, before, after, received, now, promise }: RaftStep): void {
    const { currentTerm: term, votedFor, lease } = after;
    // The lease clock is rounded to whole milliseconds.
    const isLonger = now + promise - 1 > (this.promises.get(self)?.[0] ?? 0);
    if (received?.type === 'AppendEntriesRequest' && received.term === term && isLonger)
      this.promises.set(self, [now + promise - 1, promise]);
    const [until, length] = this.promises.get(self) ?? [0, 0];
    const votes =
      votedFor !== undefined && (votedFor !== before.votedFor || term !== before.currentTerm);
    const isFree = now >= until || this.yielded.has(term - 1);
    ensure(
      !votes || isFree,
      'PromiseIsKept',
      () => `${self} votes in term ${term}, while a leader's lease may rest on its promise`,
    );
    // A longer promise from before a change of settings is kept outside the protocol's state.
    const remembers = length > promise || now + (after.promise ?? 0) >= until;
    ensure(remembers, 'PromiseIsKept', () => `${self} has forgotten its promise not to vote`);
    const mayHold = after.state === 'Leader' && !this.yielded.has(term);
    ensure(
      mayHold || (lease?.left ?? 0) === 0,
      'LeaseIsValid',
      () => `${self} has a lease after it has given up the leadership`,
    );
  }
}
