/**
 * A seeded run of three processes of a protocol's `step`, in which removed members return empty
 * within the assumptions of spec/raft/members.md. Any message may be lost, or arrive again at any
 * later time. There are no snapshots, because they would hide a leader that never resends entries.
 */
import { compare, read, type Tagged, type Taken } from '../../src/core/index.ts';
import type { MemberChange } from '../../src/core/members.ts';
import type { Runnable, View } from '../../src/replica/contract/runnable.ts';
import { electors, membersOf } from '../../src/replica/elections.ts';
import { type Random, randomOf } from '../../src/replica/random.ts';

export const NAMES: readonly [string, ...string[]] = ['a', 'b', 'c'];

const FAULTY_TICKS = 120;
const MAX_CALM_TICKS = 200;
/** The mean number of ticks for which the faults and the clients' load stay the same. */
const PHASE = 15;

type Event<M> =
  | { readonly type: 'Receive'; readonly m: M }
  | { readonly type: 'ElectionTimeout' | 'HeartbeatTimeout' }
  | { readonly type: 'ClientRequest'; readonly v: string }
  | MemberChange;

export interface Subject<C, S, M, I extends Tagged, D> {
  readonly c: NoInfer<C>;
  step(c: C, i: string, s: S, event: Event<M>): Taken<S, M, I>;
  /** Starts processes, and reads their states and messages. Its own `step` is not used. */
  readonly adapter: Omit<Runnable<C, S, M, I, D>, 'step'>;
}

export interface Result {
  readonly emptied: number;
  readonly failure: string | undefined;
}

export class ReturningCluster<C, S, M, I extends Tagged, D> {
  private readonly subject: Subject<C, S, M, I, D>;
  private readonly random: Random;
  private readonly states: Record<string, S> = {};
  /** The ticks until each process's election timeout. */
  private readonly timers: Record<string, number> = {};
  private readonly committed: (string | undefined)[] = [];
  private readonly wereAlone: Set<string> = new Set();
  private flying: M[] = [];
  private sent: M[] = [];
  /** The member that the operator removes and adds in this phase. */
  private target = '';
  /** The target gets no messages of these types. */
  private muted: readonly unknown[] = [];
  private load = 0;
  private writes = 0;
  private emptied = 0;
  private failure: string | undefined;

  constructor(subject: Subject<C, S, M, I, D>, seed: number) {
    [this.subject, this.random] = [subject, randomOf(seed, 'returning')];
    for (const i of NAMES) this.states[i] = subject.adapter.init(subject.c, i);
  }

  run(): Result {
    for (let n = 0; n < FAULTY_TICKS && this.failure === undefined; n++) {
      if (n === 0 || this.random.chance(1 / PHASE)) this.beginPhase();
      this.injectFaults();
      this.operate();
      this.tick(0.05);
    }
    this.muted = [];
    const goal = this.committed.length;
    const hasCaughtUp = (i: string): boolean =>
      this.view(i).commit > goal && compare(this.view(i).voters, NAMES) === 0;
    for (let n = 0; this.failure === undefined && !NAMES.every(hasCaughtUp); n++) {
      if (n === MAX_CALM_TICKS) this.failure = 'a member does not catch up';
      for (const j of NAMES) this.add(j);
      if (n % 5 === 0) this.write();
      this.tick(0);
    }
    return { emptied: this.emptied, failure: this.failure };
  }

  private beginPhase(): void {
    const { random } = this;
    const types = new Set(this.sent.map((m) => read.peek(m, 'type')));
    this.target = random.pick(NAMES);
    this.muted = [];
    this.load = random.pick([0, 0, 0.5]);
    if (random.chance(0.3)) this.muted = [...types].filter(() => random.chance(0.3));
  }

  private injectFaults(): void {
    const { random, sent } = this;
    const { c, adapter } = this.subject;
    const i = random.pick(NAMES);
    if (random.chance(0.02)) this.states[i] = adapter.restart(c, i, adapter.durable(this.state(i)));
    if (random.chance(0.02)) this.take(i, { type: 'ElectionTimeout' });
    for (let n = 0; n < 8; n++) {
      // Recent messages are the most likely to be taken for new ones.
      const m = sent.at(-1 - Math.floor(sent.length * random.next() ** 3));
      if (m !== undefined) this.flying.push(m);
    }
  }

  private operate(): void {
    const { random, target: j } = this;
    if (random.chance(this.load)) this.write();
    if (this.mayEmpty(j)) this.empty(j);
    else if (random.chance(0.1)) this.askLeaders({ type: 'RemoveServer', j });
    else if (random.chance(0.03))
      this.askLeaders({ type: 'ChangeVoters', voters: NAMES.filter(() => random.chance(0.5)) });
    // The leader must refuse this, or the member would elect itself without the committed entries.
    if (this.emptied > 0 && this.view(j).last === 0 && random.chance(0.5))
      this.askLeaders({ type: 'ChangeVoters', voters: [j] });
    if (random.chance(0.3)) for (const name of NAMES) this.add(name);
  }

  private mayEmpty(j: string): boolean {
    const { c, adapter } = this.subject;
    const others = NAMES.filter((i) => i !== j);
    const leader = others.find((i) => this.view(i).role === 'leader');
    if (leader === undefined || this.wereAlone.has(j) || this.view(j).last === 0) return false;
    const knowledge = (i: string): unknown => {
      const { term, commit, voters, outgoing } = this.view(i);
      return [term, commit, voters, outgoing, adapter.recovery?.configId?.(this.state(i))];
    };
    return (
      adapter.whyUnsettled?.(c, leader, this.state(leader)) === undefined &&
      others.every(
        (i) =>
          !membersOf(this.view(i)).includes(j) && compare(knowledge(i), knowledge(leader)) === 0,
      )
    );
  }

  private empty(j: string): void {
    const { c, adapter } = this.subject;
    const isKept = (m: M): boolean =>
      adapter.receiver(m) !== j || adapter.recovery?.terms(m).isGrant !== true;
    this.sent = this.sent.filter(isKept);
    this.flying = this.flying.filter(isKept);
    this.states[j] = adapter.init(c, j);
    this.emptied += 1;
    const types = new Set(this.sent.map((m) => read.peek(m, 'type')));
    this.muted = [...types].filter(() => this.random.chance(0.3));
  }

  private add(j: string): void {
    for (const i of this.leaders()) {
      const { voters, learners } = this.view(i);
      if (!voters.includes(j))
        this.take(i, { type: learners.includes(j) ? 'AddServer' : 'AddLearner', j });
    }
  }

  private write(): void {
    this.askLeaders({ type: 'ClientRequest', v: `${++this.writes}` });
  }

  private askLeaders(event: Event<M>): void {
    for (const i of this.leaders()) this.take(i, event);
  }

  private leaders(): readonly string[] {
    return NAMES.filter((i) => this.view(i).role === 'leader');
  }

  /** Fires the timers, and lets messages make two round trips. */
  private tick(loss: number): void {
    for (const i of NAMES) {
      this.take(i, { type: 'HeartbeatTimeout' });
      this.timers[i] = (this.timers[i] ?? this.random.below(3)) - 1;
      if (this.timers[i] > 0 || this.view(i).role === 'leader') continue;
      this.restartTimer(i);
      this.take(i, { type: 'ElectionTimeout' });
    }
    for (let hop = 0; hop < 4; hop++)
      for (const m of this.flying.splice(0)) {
        const to = this.subject.adapter.receiver(m);
        const isMuted = to === this.target && this.muted.includes(read.peek(m, 'type'));
        if (to !== undefined && !isMuted && !this.random.chance(loss))
          this.take(to, { type: 'Receive', m });
      }
  }

  private restartTimer(i: string): void {
    this.timers[i] = 4 + this.random.below(5);
  }

  private take(i: string, event: Event<M>): void {
    const { c, step, adapter } = this.subject;
    const before = this.state(i);
    const known = this.view(i).commit;
    const { state, send, taken } = step(c, i, before, event);
    this.states[i] = state;
    this.flying.push(...send);
    this.sent.push(...send);
    if (adapter.restartsTimer(before, state, taken)) this.restartTimer(i);
    const view = this.view(i);
    for (const voters of [view.voters, electors(view)])
      if (voters.length === 1) this.wereAlone.add(voters.join());
    for (let k = known + 1; k <= view.commit; k++) {
      const value = adapter.value(state, k);
      if (k > this.committed.length) this.committed.push(value);
      if (this.committed[k - 1] !== value) this.failure ??= 'committed entries differ';
    }
  }

  private state(i: string): S {
    const state = this.states[i];
    if (state === undefined) throw new Error(`there is no process ${i}`);
    return state;
  }

  private view(i: string): View {
    return this.subject.adapter.view(this.subject.c, i, this.state(i));
  }
}
