import { asGiven } from '../../../src/core/assert.ts';
import { assert, insert, read, type Tagged, type Taken } from '../../../src/core/index.ts';
import type { Application } from '../../../src/node/server/contract/application.ts';
import type { Settings } from '../../../src/node/server/contract/server.ts';
import { configFor, createEmbedded } from '../../../src/node/server/create-server.ts';
import type { Envelope } from '../../../src/node/server/world/envelope.ts';
import type { World } from '../../../src/node/server/world/world.ts';
import type {
  NewVoters,
  ReadAt,
  ReplicaEvent,
  Runnable,
} from '../../../src/replica/contract/runnable.ts';
import type { Random } from '../../../src/replica/random.ts';
import { createTracer, type Traced, type Tracer } from '../../../src/replica/trace/tracer.ts';
import { ReplicaDisk } from './checks/disk.ts';
import type { Rules } from './checks/evidence.ts';
import { ensure } from './checks/findings.ts';
import { MultiPaxosRules } from './checks/multi-paxos.ts';
import { PullRaftRules } from './checks/pull-raft.ts';
import { RaftRules } from './checks/raft.ts';
import type { Mark, Reader } from './checks/reads.ts';
import type { Cluster, GroupChecks, Node } from './cluster.ts';
import type { Own } from './mix.ts';

/** A bug that is injected into the servers, to test whether the simulation finds it. */
export interface Plant {
  /** Turns off the protocol's `Rules`, so that the run goes on until the bug does harm. */
  readonly waitsForHarm?: boolean;
  /** Wraps the server's disk, network and clock. */
  world?(world: World): World;
  /** Wraps the server's protocol. */
  protocol?<C, S, M, I extends Tagged, D>(
    runnable: Runnable<C, S, M, I, D>,
  ): Runnable<C, S, M, I, D>;
}

/** The maximum clock drift, in percent (src/node/server/simulation/faults.ts). */
const CLOCK_DRIFT = 15;

export interface ServerHooks {
  /**
   * Receives each server's trace log, in whole lines. docs/reference/trace-logs.md describes the
   * format.
   */
  readonly trace?: (server: string, text: string) => void;
  /** A bug to inject into the servers. */
  readonly plant?: Plant;
}

/** One group on one incarnation of a server. */
interface Replica<S, M> extends GroupChecks {
  readonly self: string;
  readonly group: number;
  readonly run: number;
  readonly rules: Rules<S, M>;
  readonly disk: ReplicaDisk;
  readonly clock: Pick<World, 'now'>;
  /** See `Step.promise`. */
  readonly promise: number;
  state: S;
  /** The state at the end of the last turn. */
  turned: S;
  /**
   * The last state that was found to be on the disk, and the last one that the `Watch` has seen.
   */
  written: S;
  watched: S | undefined;
  applied: number;
}

/**
 * An envelope with the simulator's notes, which servers ignore. `elections` counts the group's
 * leaders until it was sent, and `runs` the starts of all servers.
 */
type Marked = Envelope & {
  readonly mark?: Mark;
  readonly elections?: number;
  readonly runs?: number;
};

const RULES = {
  raft: RaftRules,
  'pull-raft': PullRaftRules,
  'multi-paxos': MultiPaxosRules,
} as const;

/** Starts servers, and passes their steps, messages and disks to the checks. */
export class Servers<C, S, M, I extends Tagged, D> {
  private readonly runnable: Runnable<C, S, M, I, D>;
  private readonly traced: Traced<C, S, M, I>;
  private readonly cluster: Cluster;
  private readonly options: ServerHooks;
  private readonly sources: Random;
  private readonly config: C;
  private readonly groups: readonly (GroupChecks & { readonly rules: Rules<S, M> })[];
  private readonly running: Map<string, readonly Replica<S, M>[]> = new Map();
  /** The value of `runs` when each server's data directory was last emptied. */
  private readonly emptiedAt: Map<string, number> = new Map();
  private runs = 0;

  constructor(
    runnable: Runnable<C, S, M, I, D>,
    traced: Traced<C, S, M, I>,
    cluster: Cluster,
    options: ServerHooks,
  ) {
    [this.runnable, this.traced, this.cluster, this.options] = [runnable, traced, cluster, options];
    this.sources = cluster.random('sources');
    this.config = configFor(runnable, cluster.settings)();
    const ProtocolRules = RULES[cluster.options.protocol];
    this.groups = cluster.groups.map((checks) => ({
      ...checks,
      rules: asGiven<Rules<S, M>>(new ProtocolRules(asGiven(this.config))),
    }));
  }

  start(self: string, given: World, app: Application<unknown, unknown, unknown>, own: Own): Node {
    const { plant } = this.options;
    const settings = this.settingsOf(self, own);
    const replicas: Replica<S, M>[] = [];
    this.running.set(self, replicas);
    const send: World['send'] = (to, envelopes) =>
      given.send(
        to,
        envelopes.map((e) => this.leaves(replicas[e.group], to, e)),
      );
    const write: World['disk']['write'] = (changes, done) =>
      given.disk.write(changes, (error) => {
        // A crash may follow any write, so one write must contain the whole turn.
        if (error === undefined) for (const replica of replicas) this.checkWritten(replica);
        done(error);
      });
    const world = { ...given, send, disk: { ...given.disk, write } };
    const runnable = plant?.protocol?.(this.runnable) ?? this.runnable;
    const server = createEmbedded(
      settings,
      runnable,
      app,
      plant?.world?.(world) ?? world,
      this.tracer(settings, given, replicas),
    );
    const receive: Node['receive'] = (from, all) => {
      const envelopes = all.filter((e) => !this.isEarlierVote(self, e));
      for (const e of envelopes) this.arrives(replicas[e.group], from, e);
      server.receive(from, envelopes);
    };
    return { server, receive };
  }

  /**
   * A member of the library starts with only the initial members, and meets the others at run time.
   */
  private settingsOf(self: string, own: Own): Settings {
    const { settings: common, mix } = this.cluster;
    // These preferences often form cycles, and they change at each restart.
    const syncFrom = common.servers.filter(
      (name) => name !== self && this.sources.chance(mix.preference),
    );
    const servers = common.acceptsUnlisted === true ? insert(common.members, self) : common.servers;
    const gateway = { ...own.gateway, client: `${self}.${++this.runs}` };
    return { ...common, ...own, self, servers, gateway, syncFrom, clockDrift: CLOCK_DRIFT };
  }

  rolledBack(server: string, isEmpty: boolean): void {
    if (isEmpty) this.emptiedAt.set(server, this.runs);
    for (const { rules } of this.groups) rules.rolledBack?.(server);
  }

  /** The third assumption of spec/raft/members.md: an emptied member gets no earlier votes. */
  private isEarlierVote(self: string, e: Marked): boolean {
    const isEarlier = e.runs !== undefined && e.runs <= (this.emptiedAt.get(self) ?? -1);
    return isEarlier && 'm' in e && this.runnable.recovery?.terms(e.m).isGrant === true;
  }

  /**
   * Checks a server after an event. The `Watch` sees a change only once it is on disk, because no
   * other server can rely on it earlier.
   * @throws Violation
   */
  look(name: string): void {
    const { machines } = this.cluster;
    const server = machines.process(name)?.server;
    if (server === undefined) return;
    for (const replica of this.running.get(name) ?? []) {
      if (replica.turned !== replica.watched && !machines.isWriting(name)) this.report(replica);
      const file = replica.disk.missingFile();
      ensure(
        file === undefined,
        'StateIsOnDisk',
        () => `the snapshot on the disk of ${name} lacks its file ${file}`,
      );
      const machine = server.groups[replica.group]?.machine;
      if (machine !== undefined && machine.applied() !== replica.applied) {
        replica.applied = machine.applied();
        replica.replay.compare(name, replica.applied, machine.current());
      }
      replica.replay.checkAnswers();
    }
  }

  private report(replica: Replica<S, M>): void {
    const { runnable, config } = this;
    const { watch } = this.cluster;
    const { self, group, run, turned: state, replay } = replica;
    this.checkWritten(replica);
    replica.watched = state;
    const known = watch.committedIn(group);
    watch.look(
      self,
      group,
      run,
      runnable.view(config, self, state),
      runnable.stored(runnable.durable(state)),
    );
    for (let k = known + 1; k <= watch.committedIn(group); k++)
      replay.commit(runnable.value(state, k));
  }

  private checkWritten(replica: Replica<S, M>): void {
    const missing = this.unwritten(replica);
    ensure(
      missing === undefined,
      'StateIsOnDisk',
      () => `${replica.self} has written a turn, but ${missing} differs on its disk`,
    );
  }

  /** Names a part of the last turn's state that is not on the disk. */
  private unwritten(replica: Replica<S, M>): string | undefined {
    const { turned, written, disk, rules } = replica;
    if (turned === written) return undefined;
    const missing =
      disk.missingVariable(turned, rules.kept) ??
      disk.difference(this.runnable.stored(this.runnable.durable(turned)));
    if (missing === undefined) replica.written = turned;
    return missing;
  }

  /** Checks that a message's promises are on the disk, and marks the message. */
  private leaves(replica: Replica<S, M> | undefined, to: string, e: Envelope): Marked {
    if (replica === undefined || !('m' in e)) return e;
    const { self, group, rules, disk, rounds, clock } = replica;
    const m = asGiven<M>(e.m);
    const needed = rules.early(m);
    const term = this.runnable.recovery?.terms(m).term ?? 0;
    const isCovered =
      needed !== undefined &&
      disk.reaches(needed) &&
      term <= Number(disk.variable(rules.kept[0] ?? ''));
    const missing = isCovered ? undefined : this.unwritten(replica);
    ensure(
      missing === undefined,
      'SentIsOnDisk',
      () => `${self} sends ${read.peek(m, 'type')} to ${to}, but ${missing} differs on its disk`,
    );
    rules.sent?.(self, m);
    const lease = (replica.promise * (100 - CLOCK_DRIFT)) / (100 + CLOCK_DRIFT);
    return {
      ...e,
      mark: rounds.mark(self, to, clock.now(), lease),
      elections: this.cluster.watch.leadersOf(group).length,
      runs: this.runs,
    };
  }

  private arrives(replica: Replica<S, M> | undefined, from: string, e: Marked): void {
    if (replica === undefined || !('m' in e) || e.mark === undefined) return;
    replica.rounds.received(replica.self, from, this.runnable.recovery?.terms(e.m).term, e.mark);
    const { elections = 0 } = e;
    const leaders = this.cluster.watch.leadersOf(replica.group);
    if (leaders.length - elections < 2) return;
    this.cluster.findings.count('message-held-for-terms');
    const leader = leaders[elections - 1];
    if (leader === leaders.at(-1) && (leader === from || leader === replica.self))
      this.cluster.findings.count('message-of-earlier-leadership');
  }

  /** The server reports every step to its tracer, so the checks listen there. */
  private tracer(settings: Settings, clock: World, replicas: Replica<S, M>[]): Tracer<S, M, I> {
    const { runnable, traced, groups } = this;
    const { self } = settings;
    const config = configFor(runnable, settings);
    const { trace } = this.options;
    const log =
      trace &&
      createTracer({
        self,
        config,
        groups: groups.length,
        traced,
        act: runnable.act,
        write: (text) => trace(self, text),
      });
    return {
      ...log,
      restarted: (group, state) => {
        log?.restarted(group, state);
        replicas[group] = this.restarted(settings, group, clock, state);
      },
      event: (group, before, event, result) => {
        log?.event(group, before, event, result);
        this.stepped(replicas[group], before, result, event);
      },
      newVoters: (group, before, change, result) => {
        log?.newVoters?.(group, before, change, result);
        this.stepped(replicas[group], before, result, change);
      },
      timed: (group, before, result) => {
        log?.timed?.(group, before, result);
        this.stepped(replicas[group], before, result);
      },
      flush: () => {
        log?.flush();
        for (const replica of replicas) replica.turned = replica.state;
      },
    };
  }

  private restarted(
    { self, leaseReads, election }: Settings,
    group: number,
    clock: World,
    state: S,
  ): Replica<S, M> {
    const checks = this.groups[group];
    assert(checks !== undefined, 'a server has an unknown group');
    const disk = new ReplicaDisk(this.cluster.machines.disk(self), group);
    const stored = this.runnable.stored(this.runnable.durable(state));
    // A restart may raise the rollback id of pull-based Raft, whose own rules check that.
    const kept = checks.rules.kept.filter((name) => name !== 'rollbackId');
    const lost = disk.isEmpty
      ? undefined
      : (disk.missingVariable(state, kept) ?? disk.difference(stored));
    ensure(
      lost === undefined,
      'RestartRestores',
      () => `${self} has restarted, but ${lost} differs from its disk`,
    );
    if (stored.first > 1) this.cluster.findings.count('restart-from-snapshot');
    const incarnation = {
      self,
      group,
      run: this.runs,
      disk,
      clock,
      promise: leaseReads === true ? election : 0,
    };
    return {
      ...checks,
      ...incarnation,
      state,
      turned: state,
      written: state,
      watched: undefined,
      applied: 0,
    };
  }

  /** @param event absent if only time has passed */
  private stepped(
    replica: Replica<S, M> | undefined,
    before: S,
    result: Taken<S, M, I>,
    event?: ReplicaEvent<M> | NewVoters,
  ): void {
    const { state: after, send, taken } = result;
    if (replica === undefined || (taken.length === 0 && after === before)) return;
    const { self, rules, clock, promise } = replica;
    // Every turn with leases begins with this action, which changes nothing that is checked.
    if (taken.length === 1 && taken[0]?.type === 'Elapse') return;
    replica.state = after;
    if (event !== undefined && taken.length > 0) this.cluster.watch.steps += 1;
    if (taken.length > 0 && this.cluster.options.say !== undefined)
      this.cluster.say(
        `${self} ${eventText(event)}: ${taken.map((action) => action.type).join(' ')}`,
      );
    const received = event?.type === 'Receive' ? event.m : undefined;
    if (this.options.plant?.waitsForHarm !== true)
      rules.step({ self, before, after, send, received, promise, now: clock.now() });
    const last = (state: S): number => this.runnable.view(this.config, self, state).last;
    if (read.peek(received, 'primary') === false && last(after) > last(before))
      this.cluster.findings.count('entries-from-follower');
    this.checkReads(replica, before, result);
    // Messages are handled just after the lease has been counted down, so it is exact then.
    const hasLease =
      received !== undefined && Number(read.peek(read.peek(after, 'lease'), 'left')) > 0;
    if (hasLease) replica.rounds.checkLease(this.readerOf(replica, after), rules.electorate(after));
  }

  private checkReads(
    replica: Replica<S, M>,
    before: S,
    { state, send, taken }: Taken<S, M, I>,
  ): void {
    const { rounds, rules } = replica;
    const answers = send.filter(
      (m) => this.runnable.readAt(m) !== undefined || read.peek(m, 'type') === 'ReadIndexResponse',
    );
    for (const action of taken) {
      const { r, m } = asGiven<{ readonly r: string; readonly m: ReadAt }>(action);
      if (action.type === 'ClientRead' || action.type === 'FollowerRead')
        rounds.begin(r, this.readerOf(replica, before));
      // A request that is answered at once relies on a lease.
      if (action.type === 'HandleReadIndexRequest' && answers.length === 0)
        rounds.begin(m.read, this.readerOf(replica, before));
    }
    const states = [before, state];
    // A primary that becomes the only voter can answer reads and add the next voter in the same
    // step.
    if (taken.filter(({ type }) => type === 'Reconfigure').length > 1) {
      const answeredAt = taken.findIndex(({ type }) => type === 'AnswerReads');
      const earlier = taken.slice(0, Math.max(0, answeredAt));
      states.push(
        earlier.reduce(
          (s, action) => this.runnable.act(this.config, replica.self, s, action)?.state ?? s,
          before,
        ),
      );
    }
    if (answers.length === 0) return;
    const electorates = states.map((s) => rules.electorate(s));
    for (const m of answers) rounds.answer(asGiven(m), this.readerOf(replica, before), electorates);
  }

  private readerOf({ self, group, clock }: Replica<S, M>, state: S): Reader {
    const { term, role } = this.runnable.view(this.config, self, state);
    return {
      self,
      term,
      role,
      now: clock.now(),
      time: this.cluster.machines.now,
      committed: this.cluster.watch.committedIn(group),
    };
  }
}

/** Describes an event briefly. For a message, this is its type and sender. */
function eventText<M>(event: ReplicaEvent<M> | NewVoters | undefined): string {
  if (event?.type !== 'Receive') return event?.type ?? 'Clock';
  const { m } = event;
  if (typeof m !== 'object' || m === null || !('type' in m)) return event.type;
  return `${m.type}${'from' in m ? ` from ${m.from}` : ''}`;
}
