import { compare } from '../../../../src/core/index.ts';
import { ALPHA } from '../../../../src/multi-paxos/constants.ts';
import {
  Base,
  Electorates,
  LastSlot,
  type MultiPaxosConfig,
  type MultiPaxosMessage,
  type MultiPaxosState,
  VoteOf,
  VotersAt,
} from '../../../../src/multi-paxos/index.ts';
import { type Electorate, Evidence, type Rules, type Step } from './evidence.ts';
import { ensure } from './findings.ts';

type PaxosStep = Step<MultiPaxosState, MultiPaxosMessage>;

const promiseOf = (ballot: number): string => `a promise for ballot ${ballot}`;
const voteIn = (slot: number, ballot: number): string =>
  `a vote in slot ${slot} at ballot ${ballot}`;

export class MultiPaxosRules implements Rules<MultiPaxosState, MultiPaxosMessage> {
  readonly kept: readonly string[] = ['maxBal'];
  private readonly c: MultiPaxosConfig;
  private readonly evidence = new Evidence();
  /** Each replica's state when it made a promise, keyed by ballot and replica. */
  private readonly promises: Map<string, MultiPaxosState> = new Map();
  /** For each ballot, the states behind the promises that elected its leader. */
  private readonly electors: Map<number, readonly MultiPaxosState[]> = new Map();

  constructor(c: MultiPaxosConfig) {
    this.c = c;
  }

  electorate(s: MultiPaxosState): Electorate {
    return Electorates(this.c, s);
  }

  early(m: MultiPaxosMessage): number | undefined {
    return m.type === '2a' ? 0 : undefined;
  }

  step(step: PaxosStep): void {
    const { self, before, after } = step;
    const ballot = after.maxBal;
    if (after.phase === 'prepare') {
      this.evidence.give(promiseOf(ballot), self);
      this.evidence.counted(self, promiseOf(ballot), after.promised);
    }
    if (after.phase === 'lead' && (before.phase !== 'lead' || before.maxBal !== ballot))
      this.elected(step);
    for (const m of step.send) this.says(step, m);
    if (before.phase === 'lead' && step.received?.type === '2b') this.countsVotes(step);
  }

  private elected({ self, before, after, received }: PaxosStep): void {
    const ballot = after.maxBal;
    this.evidence.give(promiseOf(ballot), self);
    this.evidence.decided(self, promiseOf(ballot), [
      this.electorate(before),
      this.electorate(after),
    ]);
    const names = received?.type === '1b' ? [...before.promised, received.from] : [];
    const electors = [
      before,
      ...names.flatMap((name) => this.promises.get(`${ballot} ${name}`) ?? []),
    ];
    this.electors.set(ballot, electors);
    const end = Math.max(LastSlot(after), Base(after) + after.best.length);
    const knowsAll = electors.every((s) => Base(s) <= after.commit && LastSlot(s) <= end);
    ensure(
      knowsAll,
      'ProposalIsSafe',
      () => `${self} leads ballot ${ballot} without all votes of the servers that elected it`,
    );
  }

  private says({ self, before, after }: PaxosStep, m: MultiPaxosMessage): void {
    if (m.type === '1b' || m.type === '2b')
      ensure(
        before.maxBal <= m.bal && m.bal <= after.maxBal,
        'PromiseIsKept',
        () => `${self} sends ${m.type} for ballot ${m.bal}, but its ballot is ${after.maxBal}`,
      );
    if (m.type === '1b') {
      this.evidence.give(promiseOf(m.bal), self);
      this.promises.set(`${m.bal} ${self}`, before);
    } else if (m.type === '2b') {
      const holds = m.slot <= after.commit || VoteOf(after, m.slot).bal === m.bal;
      ensure(
        holds,
        'AcknowledgedIsHeld',
        () => `${self} reports ${voteIn(m.slot, m.bal)}, but has not stored it`,
      );
      this.evidence.give(voteIn(m.slot, m.bal), self);
    } else if (m.type === '2a' && m.slot > before.commit) {
      const [highest] = (this.electors.get(m.bal) ?? [])
        .map((s) => VoteOf(s, m.slot))
        .sort((a, b) => b.bal - a.bal);
      const isSafe = highest?.val === undefined || compare(highest.val, m.val) === 0;
      ensure(
        isSafe,
        'ProposalIsSafe',
        () =>
          `in slot ${m.slot}, ${self} does not propose the highest vote of the servers that elected it`,
      );
      ensure(
        m.slot <= after.commit + ALPHA,
        'ProposalIsSafe',
        () => `${self} proposes in slot ${m.slot}, whose voters it cannot know yet`,
      );
      this.evidence.give(promiseOf(m.bal), self);
      this.evidence.decided(self, promiseOf(m.bal), [[VotersAt(this.c, after, m.slot)]]);
    }
  }

  private countsVotes({ self, before, after }: PaxosStep): void {
    for (const [n, voters] of after.acks.entries())
      this.evidence.counted(
        self,
        voteIn(after.commit + n + 1, after.maxBal),
        voters.filter((j) => j !== self),
      );
    for (let slot = before.commit + 1; slot <= after.commit; slot++) {
      const vote = voteIn(slot, before.maxBal);
      if (VoteOf(after, slot).bal >= before.maxBal) this.evidence.give(vote, self);
      this.evidence.decided(self, vote, [[VotersAt(this.c, after, slot)]]);
    }
  }
}
