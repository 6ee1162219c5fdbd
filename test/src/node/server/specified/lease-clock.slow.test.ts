/**
 * Runs two real replica loops with drifting clocks and pauses, and validates their leases and
 * promises against the specification.
 */
import { expect, it } from 'vitest';
import { asGiven } from '../../../../../src/core/assert.ts';
import type { Settings } from '../../../../../src/node/server/contract/server.ts';
import { configFor } from '../../../../../src/node/server/create-server.ts';
import type { RaftState } from '../../../../../src/raft/index.ts';
import { Loop, type Message, type Turn } from '../../../../../src/replica/loop.ts';
import { raft } from '../../../../../src/replica/protocols/raft.ts';
import { randomOf } from '../../../../../src/replica/random.ts';
import type { Key } from '../../../../../src/replica/records.ts';
import { openReplica, type Replica } from '../../../../../src/replica/replica.ts';
import { SEED } from '../../../../seed.ts';
import { protocolFields } from '../../../replica/bodies.ts';
import { expectValid, type Line } from './validate.ts';

const STEPS = 800;
const NAMES = ['n1', 'n2'];

type Constants = { readonly Election: number; readonly Drift: number };

class Host {
  /** In hundredths of a millisecond. */
  clock = 0;
  inbox: Message[] = [];
  loop: Loop<number>;
  private replica: Replica | undefined;
  private readonly settings: Settings;
  private readonly disk: Map<string, readonly [Key, string]> = new Map();

  constructor(self: string, { Election: election, Drift: clockDrift }: Constants) {
    this.settings = asGiven({
      self,
      members: NAMES,
      servers: NAMES,
      heartbeat: 1,
      election,
      leaseReads: true,
      clockDrift,
    });
    this.loop = this.start();
  }

  get state(): RaftState {
    return asGiven<{ readonly state: RaftState }>(this.replica).state;
  }

  start(): Loop<number> {
    const { settings } = this;
    const config = configFor(raft, settings);
    const records = [...this.disk.values()];
    this.replica = openReplica({
      ...settings,
      runnable: raft,
      group: 0,
      acceptsUnlisted: false,
      config,
      records,
      tracer: undefined,
    });
    return new Loop(this.replica, settings, { now: () => this.clock / 100, random: () => 0 });
  }

  turn(hears: boolean, other: Host): Turn<number> {
    if (hears) for (const { from, body } of this.inbox.splice(0)) this.loop.receive(from, body);
    const turn = this.loop.ready();
    for (const { key, value } of turn.write)
      if (value !== undefined) this.disk.set(JSON.stringify(key), [key, value]);
    this.loop.advance();
    other.inbox.push(...turn.sendNow, ...turn.sendAfterWrite);
    return turn;
  }

  /** Whether a message of this round is on its way here. */
  awaits(round: number): boolean {
    return this.inbox.some(({ body }) => protocolFields(body).round === round);
  }
}

/** A leader that has committed an entry and has no lease yet, and its follower. */
function elected(constants: Constants): readonly [Host, Host] {
  const leader = new Host('n1', constants);
  const follower = new Host('n2', constants);
  for (let n = 0; n < 20 && leader.loop.view.commit === 0; n++) {
    if (leader.loop.view.role !== 'leader' && leader.inbox.length === 0) {
      for (const host of [leader, follower]) host.clock += 100 * constants.Election;
      follower.turn(false, leader);
      leader.loop.tick(false, constants.Election);
    }
    leader.turn(true, follower);
    follower.turn(true, leader);
  }
  expect(leader.loop.view).toMatchObject({ role: 'leader', commit: 1 });
  return [leader, follower];
}

function run(constants: Constants): readonly Line[] {
  const { Election, Drift } = constants;
  const random = randomOf(SEED, `${Election} ${Drift}`);
  const [leader, follower] = elected(constants);
  let confirmed = 0;
  const pass = (): Line => {
    const milliseconds = random.chance(0.7) ? 1 : 1 + random.below(Election);
    const rate = (): number => random.pick([100 - Drift, 100, 100 + Drift]);
    const a = milliseconds * rate();
    const b = milliseconds * rate();
    leader.clock += a;
    follower.clock += b;
    return { action: 'Pass', a, b };
  };
  const leaderTurn = (token: number): Line => {
    const { round, batch } = leader.state.reading;
    const hears = batch.length > 0 && leader.awaits(round) && random.chance(0.8);
    if (random.chance(0.6)) leader.loop.read(token);
    // Otherwise CheckQuorum would end the lease before the clock does.
    leader.loop.timers.heard('n2');
    if (random.chance(0.3)) leader.loop.tick(true, 1);
    const serves = leader.turn(hears, follower).reads.includes(token);
    return { action: 'LeaderTurn', hears, starts: leader.state.reading.round > round, serves };
  };
  const followerTurn = (): Line => {
    const { round } = leader.state.reading;
    const hears = round > confirmed && follower.awaits(round) && random.chance(0.8);
    if (hears) confirmed = round;
    follower.turn(hears, leader);
    return { action: 'FollowerTurn', hears };
  };
  const crash = (): Line => {
    follower.loop = follower.start();
    return { action: 'Crash' };
  };
  return Array.from({ length: STEPS }, (_, n) => {
    const step = random.chance(0.03) ? crash : random.pick([pass, leaderTurn, followerTurn]);
    const line = n === 0 ? { action: 'Restart' } : step(n);
    const { lease } = leader.state;
    return {
      ...line,
      seen: { claim: lease?.claim, left: lease?.left, promise: follower.state.promise },
    };
  });
}

it('with drifting clocks, pauses and restarts, replicas count leases and promises as LeaseClock.tla does', () => {
  // With these settings, each term of the formula changes the lease time.
  const constants = { Election: 20, Drift: 33 };
  const log = run(constants);
  expectValid('spec/raft/TraceLeaseClock.tla', constants, [log]);
  expect(log.filter(({ serves }) => serves).length).toBeGreaterThan(10);
});
