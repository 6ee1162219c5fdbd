/**
 * Drives the real recovery code of three servers over an arbitrary protocol, and logs the steps of
 * spec/recovery/Recovery.tla.
 */
import { expect } from 'vitest';
import { Rollbacks } from '../../../../../src/node/server/recovery/rollbacks.ts';
import type { PeerMessage } from '../../../../../src/node/server/world/messages.ts';
import type { Key } from '../../../../../src/node/server/world/world.ts';
import { type Limits, NO_LIMITS } from '../../../../../src/replica/limits.ts';
import type { Random } from '../../../../../src/replica/random.ts';
import { NAMES } from '../../cluster.ts';
import type { Line } from './validate.ts';

/** RecoveryRules!Absent. */
export const ABSENT = -1;

export function loggedLimits(limits: Limits): object {
  const { candidates, expected } = limits;
  return {
    ...limits,
    candidates: candidates === 'all' ? NAMES : candidates,
    isOrdered: expected !== undefined,
    expected: expected ?? [],
  };
}

export class Member {
  readonly name: string;
  readonly view = {
    term: 0,
    commit: 0,
    last: 0,
    role: 'follower',
    voters: NAMES,
    learners: [] as string[],
  };
  /** One for each group, starting with `view`. */
  readonly views: readonly Member['view'][];
  isSettled = false;
  disk: Map<number, readonly [Key, string]> = new Map();
  outbox: (readonly [to: string, envelope: PeerMessage])[] = [];
  limits: Limits = NO_LIMITS;
  forgotten: string[] = [];
  /** The stamp of the previous run. */
  endedStamp: Rollbacks['stamp'] = [0, 0];
  rollbacks: Rollbacks;
  private starts = 0;

  constructor(name: string, groups = 1) {
    this.views = [this.view, ...Array.from({ length: groups - 1 }, () => ({ ...this.view }))];
    this.name = name;
    this.rollbacks = this.open();
    this.write(false);
  }

  get mode(): string {
    const { state = 'normal' } = this.rollbacks.status(0).recovery ?? {};
    return state === 'waiting' || state === 'catching-up' ? 'old' : state;
  }

  restart(): void {
    this.endedStamp = this.rollbacks.stamp;
    this.view.role = 'follower';
    this.rollbacks = this.open();
    this.write(false);
  }

  write(hasData: boolean): void {
    for (const { key, value = '' } of this.rollbacks.changes(hasData))
      this.disk.set(key.index, [key, value]);
    this.rollbacks.written();
  }

  /** Whether a message of the protocol would reach the replica. */
  hears(from: Member, stamp: Rollbacks['stamp'] = from.rollbacks.stamp): boolean {
    return !this.rollbacks.heard(from.name, { kind: 'protocol', group: 0, m: {}, stamp });
  }

  loggedView(): object {
    const { term, commit, last, role } = this.view;
    const leads = role === 'leader' && this.isSettled;
    return {
      term,
      commit,
      rank: [0, last],
      voters: [NAMES],
      electorates: [NAMES],
      learners: [],
      last: leads ? last : ABSENT,
    };
  }

  private group(view: Member['view']): object {
    const loop = {
      view,
      status: () => view,
      resign: () => {},
      limit: (limits: Limits) => Object.assign(this, { limits }),
      forget: (server: string) => this.forgotten.push(server),
    };
    const replica = {
      rank: () => [0, view.last],
      configId: () => undefined,
      promised: () => undefined,
      electorates: () => undefined,
      whyUnsettled: () => (this.isSettled ? undefined : 'new'),
    };
    return { loop, replica };
  }

  private open(): Rollbacks {
    const { name, views } = this;
    this.starts += 1;
    return new Rollbacks({
      // The check never times out, because the specification assumes that witnesses answer in time.
      settings: {
        self: name,
        heartbeat: 1,
        election: 1e9,
        gateway: { client: `${name}.${this.starts}` },
      } as never,
      groups: views.map((view) => this.group(view)) as never,
      world: { time: () => this.starts },
      records: [...this.disk.values()],
      others: () => NAMES.filter((other) => other !== name),
      send: (to, envelope) => this.outbox.push([to, envelope]),
      wake: () => {},
    });
  }
}

export class RecoveryCluster {
  readonly lines: Line[] = [];
  private readonly members: readonly [Member, Member, Member] = [
    new Member('n1'),
    new Member('n2'),
    new Member('n3'),
  ];
  private readonly random: Random;

  constructor(random: Random) {
    this.random = random;
    for (const a of this.members) for (const b of this.members) if (a !== b) exchange(a, b);
    this.logViews();
  }

  step(): void {
    const { random, members } = this;
    const a = random.pick(members);
    const b = random.pick(members);
    if (a === b) this.advance(a);
    else if (random.chance(0.8)) this.meet(a, b);
    else this.start(a, random.chance(0.6) && b.hears(a) ? b : undefined);
    const observe = (one: Member): object => ({
      mode: one.mode,
      limits: loggedLimits(one.limits),
      hears: members.filter((other) => other !== one && one.hears(other)).map(({ name }) => name),
    });
    this.lines.push({
      action: 'Observe',
      seen: { result: Object.fromEntries(members.map((one) => [one.name, observe(one)])) },
    });
  }

  /** The protocol changes the member's state. */
  private advance(member: Member): void {
    const { random, members } = this;
    const { view, mode, limits } = member;
    if (!limits.takesPart) return;
    const other = random.pick(members).view;
    view.term = Math.max(view.term, other.term) + Number(random.chance(0.2));
    view.last = Math.max(view.last, other.last) + random.below(2);
    view.commit = Math.max(view.commit, view.last - random.below(2));
    view.role = random.pick(['leader', 'leader', 'follower']);
    member.isSettled = random.chance(0.8);
    member.rollbacks.beat();
    member.write(true);
    this.logViews();
    this.logDecision(member, mode);
  }

  /**
   * With a witness, the member first makes a write that only the witness hears of, and then loses
   * it.
   */
  private start(member: Member, witness: Member | undefined): void {
    if (witness !== undefined) {
      const copy = new Map(member.disk);
      member.write(true);
      witness.hears(member);
      witness.write(true);
      member.disk = copy;
    }
    member.restart();
    this.logViews();
    this.lines.push({
      action: 'Start',
      i: member.name,
      witnesses: witness === undefined ? [] : [witness.name],
    });
  }

  private meet(a: Member, b: Member): void {
    const sides = [
      { one: a, other: b, mode: a.mode },
      { one: b, other: a, mode: b.mode },
    ];
    exchange(a, b);
    for (const side of sides) {
      const { one, other } = side;
      expect(other.hears(one, one.endedStamp), 'a message of an ended run').toBe(false);
      if (side.mode !== 'checking' || one.rollbacks.witness === undefined) continue;
      this.lines.push({ action: 'Notice', i: one.name, j: other.name });
      side.mode = 'old';
    }
    const answers = sides.map(({ one, other }) => ({
      action: 'Answer',
      i: one.name,
      j: other.name,
      forgot: other.forgotten.includes(one.name),
    }));
    this.lines.push(...answers);
    for (const { one, mode } of sides) this.logDecision(one, mode);
    this.lines.push(...answers);
  }

  /**
   * The specification must allow the end of a check or a recovery exactly if the code has ended it.
   */
  private logDecision({ name, mode }: Member, before: string): void {
    if (before !== 'normal')
      this.lines.push({
        action: before === 'old' ? 'Recover' : 'Pass',
        i: name,
        ...(mode !== 'normal' && { taken: false }),
      });
  }

  private logViews(): void {
    this.lines.push({
      action: 'Views',
      views: Object.fromEntries(this.members.map((one) => [one.name, one.loggedView()])),
    });
  }
}

/** Lets two members exchange greetings until both are silent. */
export function exchange(a: Member, b: Member): void {
  const deliver = (from: Member, to: Member): void => {
    for (const [name, envelope] of from.outbox.splice(0))
      if (name === to.name)
        to.rollbacks.heard(from.name, {
          ...JSON.parse(JSON.stringify(envelope)),
          stamp: from.rollbacks.stamp,
        });
    to.write(false);
  };
  for (const one of [a, b]) [one.outbox, one.forgotten] = [[], []];
  a.hears(b);
  for (const first of [a, b]) {
    first.rollbacks.beat();
    for (let round = 0; a.outbox.length + b.outbox.length > 0; round++) {
      if (round > 50) expect.fail('the greetings never end');
      deliver(a, b);
      deliver(b, a);
    }
  }
}
