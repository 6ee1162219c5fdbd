import {
  Base,
  ConfigOf,
  EntryAt,
  type PullRaftConfig,
  type PullRaftMessage,
  type RunningMember,
} from '../../../../src/pull-raft/index.ts';
import { LastPosition } from '../../../../src/pull-raft/log.ts';
import {
  checkVote,
  type Electorate,
  Evidence,
  entriesOf,
  type LogEnd,
  majoritiesOverlap,
  type Rules,
  type Step,
  voteFor,
} from './evidence.ts';
import { ensure } from './findings.ts';

type PullStep = Step<RunningMember, PullRaftMessage>;

const configOf = (version: number, term: number): string =>
  `a confirmation of configuration ${version} in term ${term}`;
const holds = (s: RunningMember, { term, index }: LogEnd): boolean =>
  index <= Base(s) || EntryAt(s, index)?.term === term;

export class PullRaftRules implements Rules<RunningMember, PullRaftMessage> {
  readonly kept: readonly string[] = ['currentTerm', 'votedFor', 'config', 'rollbackId'];
  private readonly c: PullRaftConfig;
  private readonly evidence = new Evidence();
  private readonly candidacies: Map<string, RunningMember> = new Map();
  /** The end of each member's log, as it last told a member that pulls from it. */
  private readonly told: Map<string, { readonly rollbackId: number; readonly position: LogEnd }> =
    new Map();
  /** The highest index that a primary has committed. */
  private decided = 0;

  constructor(c: PullRaftConfig) {
    this.c = c;
  }

  electorate(s: RunningMember): Electorate {
    return [ConfigOf(this.c, s).voters];
  }

  early(m: PullRaftMessage): number | undefined {
    return m.type === 'PullEntriesResponse' ? m.commitPoint.index : undefined;
  }

  sent(self: string, m: PullRaftMessage): void {
    if (m.type === 'PullEntriesResponse') this.told.set(self, m);
  }

  rolledBack(self: string): void {
    this.told.delete(self);
  }

  step(step: PullStep): void {
    const { self, before, after } = step;
    const { currentTerm: term, config } = after;
    const last = LastPosition(after);
    // An entry counts only if its member had it before voting in a later term.
    if (last.term >= term) this.evidence.give(entriesOf(last.term), self, last.index);
    if (config?.term === term) this.evidence.give(configOf(config.version, term), self);
    const told = this.told.get(self);
    const isAnnounced =
      told === undefined || after.rollbackId > told.rollbackId || holds(after, told.position);
    ensure(
      isAnnounced,
      'RollbackIsAnnounced',
      () => `${self} has lost entries that it has offered, but has no new rollback id`,
    );
    for (const m of step.send) this.says(step, m);
    if (after.state === 'Candidate' || (after.state === 'Primary' && before.state !== 'Primary')) {
      const vote = voteFor(self, term);
      if (after.votedFor === self) this.evidence.give(vote, self);
      if (after.state === 'Candidate') this.evidence.counted(self, vote, after.votesGranted);
      else this.evidence.decided(self, vote, [this.electorate(before)]);
    }
    if (after.state === 'Primary' || (before.state === 'Primary' && before.currentTerm === term))
      this.leads(step);
    const isCommitted = after.commitPoint.index <= this.decided && holds(after, after.commitPoint);
    ensure(
      isCommitted,
      'CommitPointIsCommitted',
      () => `the commit point of ${self} is not a committed entry of its log`,
    );
  }

  private says({ self, after }: PullStep, m: PullRaftMessage): void {
    // A member may pull from a deposed primary, which only this term keeps from counting the
    // report.
    if (m.type === 'UpdatePositionRequest')
      ensure(
        m.term === after.currentTerm,
        'ReportHasTerm',
        () => `${self} reports its position without its term`,
      );
    if (m.type === 'RequestVoteRequest' && !m.dryRun)
      this.candidacies.set(voteFor(self, m.term), after);
    if (m.type !== 'RequestVoteResponse' || m.dryRun || !m.voteGranted) return;
    const candidate = this.candidacies.get(voteFor(m.to, m.term)) ?? after;
    checkVote(self, LastPosition(after), m.to, LastPosition(candidate));
    const own = ConfigOf(this.c, after);
    const other = ConfigOf(this.c, candidate);
    const isCurrent =
      other.term > own.term || (other.term === own.term && other.version >= own.version);
    ensure(
      isCurrent,
      'CandidateIsUpToDate',
      () => `${self} votes for ${m.to}, whose configuration is older than its own`,
    );
    if (after.votedFor === m.to) this.evidence.give(voteFor(m.to, m.term), self);
  }

  private leads({ self, before, after }: PullStep): void {
    const { evidence, decided } = this;
    const { currentTerm: term, commitPoint } = after;
    const old = ConfigOf(this.c, before);
    const next = ConfigOf(this.c, after);
    const entries = entriesOf(term);
    this.decided = Math.max(decided, commitPoint.index);
    for (const [j, p] of Object.entries(after.lastPosition))
      if (p.term === term) evidence.counted(self, entries, [j], p.index);
    if (next.term === term)
      evidence.counted(self, configOf(next.version, term), after.heldBy ?? []);
    // The only voter may pass through several configurations in one step.
    if (next.version > old.version + 1) return;
    if (commitPoint.index > decided) {
      ensure(
        commitPoint.term === term,
        'CommitsOwnTerm',
        () => `${self} commits entry ${commitPoint.index}, which is older than its term`,
      );
      evidence.decided(self, entries, [[old.voters], [next.voters]], commitPoint.index);
    }
    if (next.version === old.version) return;
    const isSafe = commitPoint.term === term && majoritiesOverlap(old.voters, next.voters);
    ensure(
      isSafe,
      'ChangeIsSafe',
      () => `${self} changes the members before it has committed in its term, or too many at once`,
    );
    evidence.give(configOf(old.version, term), self);
    evidence.decided(self, configOf(old.version, term), [[old.voters]]);
    evidence.decided(self, entries, [[old.voters]], before.commitPoint.index);
  }
}
