import { assert } from '../core/index.ts';
import type { MachineAt, NewVoters, ReplicaEvent, View } from './contract/runnable.ts';
import { DivergedError } from './diverged.ts';
import { type Clock, electors, membersOf, Timers, type Timing } from './elections.ts';
import { Flow } from './flow.ts';
import { LateCommits } from './late-commits.ts';
import { admits, type Limits, mayVoteFor, NO_LIMITS } from './limits.ts';
import { isLong } from './links/length.ts';
import { type Delay, SIZES } from './links/signals.ts';
import { type ClusterChange, quorumSize, votersAfter, whyNoQuorum } from './live-quorum.ts';
import { type Body, Mail, type Message } from './mail.ts';
import { isMember, Outsiders } from './outsiders.ts';
import { decodePoll, Poll, type PollMessage } from './poll.ts';
import { EarlierPromise } from './promises.ts';
import { Readers } from './readers.ts';
import type { Change } from './records.ts';
import type { Handled, Outgoing, Replica } from './replica.ts';
import { Resends } from './resends.ts';

/**
 * The loop of one replica, for any protocol and without I/O. Ticks, messages and proposals go in.
 * `ready` says what to write, send and apply, and `advance` reports that the write is done. The
 * server (src/node/server/requests/group.ts) and `createRawNode` both drive this class.
 */

export type { Body, ClusterChange, Message };

/** Why a request was refused, and whom to ask instead, if this replica knows a leader. */
export interface Refusal {
  readonly accepted: false;
  readonly reason: string;
  readonly leader: string | undefined;
}

/**
 * The leader has accepted a request. It takes effect only when it is committed, and a new leader
 * may drop it before that.
 */
export interface Acceptance {
  readonly accepted: true;
  /** The last index of the log, after the request. */
  readonly index: number;
}

/**
 * A committed entry. It has no value if it is the protocol's own, such as a no-op or a change of
 * members.
 */
export interface Committed {
  readonly index: number;
  readonly value: string | undefined;
}

/** The work of one turn, in the order in which to do it. `T`: the caller's token for a read. */
export interface Turn<T> {
  readonly sendNow: readonly Message[];
  readonly write: readonly Change[];
  readonly sendAfterWrite: readonly Message[];
  /** Replaces the state machine, before the entries are applied. */
  readonly snapshot: MachineAt | undefined;
  readonly apply: readonly Committed[];
  /** The reads that can be answered once the entries are applied. */
  readonly reads: readonly T[];
  /** The reads that were refused, because the replica neither leads nor can ask a leader. */
  readonly refusedReads: readonly T[];
}

/** A read of the caller, or one that the loop makes to be sure that it still leads. */
type Reader<T> = ({ readonly token: T } | { readonly confirm: () => void }) & {
  readonly atFollower?: boolean;
};

/** An input that waits for the next turn. */
type Queued =
  | Exclude<ReplicaEvent<unknown>, { readonly type: 'Receive' }>
  | { readonly type: 'Receive'; readonly m: unknown; readonly from: string }
  | { readonly type: 'Forget'; readonly server: string }
  | { readonly type: 'Resign' };

/**
 * The maximum total length of the entries to apply in one turn. The limit keeps a replica
 * responsive while it catches up.
 */
const MAX_APPLIED = 16_384;

export class Loop<T> {
  readonly timers: Timers;
  private readonly timing: Timing;
  private readonly clock: Clock;
  private readonly replica: Replica;
  private readonly mail: Mail;
  private readonly flow: Flow;
  private readonly lateCommits: LateCommits;
  private readonly resends: Resends;
  private readonly earlierPromise: EarlierPromise;
  private readonly outsiders: Outsiders;
  private readonly poll: Poll = new Poll();
  private readonly readers: Readers<Reader<T>> = new Readers();
  private readonly run: string;
  /**
   * Ticks and messages wait for the next turn, so a leader never counts an acknowledgement before
   * its own write of the entry is durable.
   */
  private events: Queued[] = [];
  private limits: Limits = NO_LIMITS;
  /**
   * Each server's last election message that was not expected yet. It is kept because MultiPaxos
   * sends it only once.
   */
  private readonly early: Map<string, Queued> = new Map();
  private current: View;
  private phase: 'idle' | 'taken' | 'writing' = 'idle';
  private writtenTerm: number;
  private writeBeganAt = 0;
  private handedOut = 0;
  private reads = 0;
  private remover: string | undefined;

  /**
   * @param run begins the names of reads. With follower reads, it must differ at each start, or a
   *   late reply could answer a new read.
   */
  constructor(replica: Replica, timing: Timing, clock: Clock, run: string = timing.self) {
    [this.replica, this.timing, this.clock, this.run] = [replica, timing, clock, run];
    this.current = replica.view();
    this.writtenTerm = this.current.term;
    this.meetMembers();
    this.mail = new Mail(timing.heartbeat);
    this.flow = new Flow(timing.heartbeat);
    this.lateCommits = new LateCommits(timing.election);
    this.resends = new Resends(replica, timing.election);
    this.earlierPromise = new EarlierPromise(replica.storedPromise, timing, clock);
    this.timers = new Timers(timing, clock, this.current);
    this.outsiders = new Outsiders(
      () => this.current,
      (confirm) => this.readers.add({ confirm }),
      (to) => this.mail.notify(to, { kind: 'removed' }),
    );
  }

  get view(): View {
    return this.current;
  }

  /** The index of the last entry that was handed out to be applied. */
  get applied(): number {
    return this.handedOut;
  }

  /** Has `ready` been called, and `advance` not yet? */
  get isWriting(): boolean {
    return this.phase === 'writing';
  }

  /**
   * The leader that said that this replica is no longer a member, if no leader has been heard
   * since.
   */
  get removedBy(): string | undefined {
    return this.remover;
  }

  /**
   * The view for operators. It shows a removed replica as a learner, although its protocol still
   * considers it a candidate.
   */
  status(): View {
    const view = this.current;
    // MultiPaxos takes the owner of its stored ballot for the leader, and no timeout corrects that
    // while the replica takes no part.
    if (!this.limits.takesPart && view.role !== 'leader') return { ...view, leader: undefined };
    if (this.remover === undefined) return view;
    const others = (names: readonly string[]): readonly string[] =>
      names.filter((name) => name !== this.timing.self);
    const { voters, learners, outgoing } = view;
    return {
      ...view,
      role: 'learner',
      voters: others(voters),
      learners: others(learners),
      ...(outgoing && { outgoing: others(outgoing) }),
    };
  }

  /** Time has passed. See `Timers.due`. */
  tick(beat: boolean, period: number): void {
    if (!this.limits.takesPart) this.timers.restart();
    for (const event of this.timers.due(beat, period, this.current))
      if (event.type !== 'Receive') this.events.push(event);
  }

  limit(limits: Limits): void {
    this.limits = limits;
    // They go first, because they arrived before any queued `Forget`.
    this.events.unshift(...this.early.values());
    this.early.clear();
  }

  /** Brings the election forward if no voter was heard during the last election timeout. */
  hurryIfLeaderless(): void {
    if (!electors(this.current).some((name) => this.timers.hears(name)))
      this.timers.hurry(this.current);
  }

  /** See `Recoverable.forget`. It takes effect after the messages that have already arrived. */
  forget(server: string): void {
    this.events.push({ type: 'Forget', server });
  }

  /** Makes a leader step down in the next turn, unless it is a quorum by itself. */
  resign(): void {
    this.events.push({ type: 'Resign' });
  }

  receive(from: string, body: Body): void {
    if (body.kind === 'protocol') {
      this.replica.meet(from);
      this.mail.heard(from);
      this.flow.heard(from);
      this.timers.heard(from);
      this.outsiders.heard(from);
      this.events.push({ type: 'Receive', m: body.m, from });
    } else if (body.kind === 'removed') this.remover = from;
    else {
      this.lateCommits.beginProbation(this.clock.now());
      this.timers.steppedDown(from, this.current);
    }
  }

  /** See `Timers.delayed`. */
  delayed(peer: string, delay: Delay): void {
    // A silent leader stays in this view, or the packets of any peer would pause the timers.
    this.timers.delayed(peer, delay, this.poll.isOpen ? this.current : this.replica.view());
    this.lateCommits.delayed(peer, delay, this.clock.now());
  }

  /**
   * Appends a value to the log.
   * @param arrivedAt when the value began to wait, if the caller has queued it
   */
  propose(value: string, arrivedAt: number = this.clock.now()): Acceptance | Refusal {
    if (!this.handle({ type: 'ClientRequest', v: value }).taken)
      return this.refusal(
        'it is new, is transferring leadership, or has too many entries that are not committed',
      );
    const acceptance = this.accepted();
    this.lateCommits.proposed(acceptance.index, value.length, arrivedAt);
    return acceptance;
  }

  /**
   * Explains why this leader would hear no quorum during or after a change.
   * @param since only later messages count
   */
  whyNoQuorum(change: ClusterChange, since?: number): string | undefined {
    const { role, voters } = this.current;
    const after =
      role === 'leader' && change.force !== true ? votersAfter(change, voters) : undefined;
    const isUp = (name: string): boolean =>
      name === this.timing.self || this.timers.hears(name, since);
    const stages = after === undefined ? [] : this.replica.stages(change, after);
    return stages
      .map((stage) => whyNoQuorum(stage, isUp, this.timing.acceptQuorum))
      .findLast((why) => why !== undefined);
  }

  change(wanted: ClusterChange): Acceptance | Refusal {
    const danger = this.whyNoQuorum(wanted);
    if (danger !== undefined) return this.refusal(danger);
    const { force: _, ...change } = wanted;
    if (!this.handle(change).taken)
      return this.refusal(
        this.replica.whyRefused(change) ?? 'its protocol does not support this change',
      );
    if (change.type === 'TransferLeadership') this.timers.handsOver();
    return this.accepted();
  }

  /**
   * Asks for a linearizable read. The token comes back in a later turn.
   * @param atFollower whether a follower may serve the read
   */
  read(token: T, atFollower = false): void {
    this.readers.add({ token, atFollower });
  }

  /** Forgets a read, unless the protocol has already accepted it. */
  withdraw(token: T): void {
    this.readers.remove((reader) => 'token' in reader && reader.token === token);
  }

  /** Hands out confirmed reads again, once this index is applied. */
  readAgainAt(index: number, tokens: readonly T[]): void {
    this.readers.answerAt(
      index,
      tokens.map((token) => ({ token })),
    );
  }

  /**
   * Replaces the entries that were handed out with a snapshot, and returns it. Returns `undefined`
   * if committed entries are still to be handed out, or if nothing is new.
   */
  takeSnapshot(machine: () => readonly string[]): MachineAt | undefined {
    if (
      this.handedOut !== this.current.commit ||
      !this.handle({ type: 'TakeSnapshot', machine: machine() }).taken
    )
      return undefined;
    this.look();
    const at = this.replica.machineAt();
    assert(
      at === undefined || at.index === this.handedOut,
      'a snapshot has the machine of another index',
    );
    return at;
  }

  /**
   * Handles the queued ticks and messages. `ready` also does this, but calling it earlier lets
   * proposals in the same turn see the newest view.
   */
  takeEvents(): void {
    assert(this.phase !== 'writing', 'a turn begins before the disk has the last one');
    if (this.phase === 'taken') return;
    this.phase = 'taken';
    const { replica, events } = this;
    const passed = this.timers.elapsedForLeases();
    if (passed > 0) replica.timed({ type: 'Elapse', d: passed });
    if (replica.hasPreVote && this.timers.missesLeader(this.current)) this.forgetLeader();
    this.events = [];
    let isBeat = false;
    for (const event of events) {
      if (event.type === 'Receive') this.deliver(event);
      else if (event.type === 'Forget') {
        replica.forget(event.server);
        this.resends.forget(event.server);
        this.early.delete(event.server);
      } else if (event.type === 'Resign') this.collect(replica.checkQuorum([]));
      else if (event.type === 'ElectionTimeout') this.timeOut();
      else if (event.type !== 'HeartbeatTimeout') this.handle(event);
      else {
        isBeat = true;
        this.renewLease();
        this.flow.beat();
      }
    }
    this.campaignIfSupported();
    this.look();
    if (isBeat && this.current.role === 'leader') this.reviewLeadership();
    if (this.current.leader !== undefined) this.remover = undefined;
    else this.lateCommits.extendProbation(this.clock.now());
  }

  /**
   * Ends the turn, and returns its work.
   * @param applies if false, committed entries wait for a later turn
   */
  ready(applies = true): Turn<T> {
    this.takeEvents();
    this.phase = 'writing';
    this.writeBeganAt = this.clock.now();
    const wasReading = this.readers.hasOpenRead;
    const refusedReads = this.offerReads().flatMap((reader) =>
      'token' in reader ? [reader.token] : [],
    );
    this.look();
    if (this.replica.awaitsRound() ?? (this.readers.hasOpenRead && !wasReading)) this.flow.beat();
    const replication = this.flow.due(this.replica, this.current, this.clock.now());
    if (replication !== undefined) this.handle(replication);
    this.look();
    const { snapshot, apply } = applies ? this.committed() : { snapshot: undefined, apply: [] };
    const reads = this.dueReads();
    const { sendNow, sendAfterWrite } = this.mail.take(
      this.timing.self,
      this.current,
      this.clock.now(),
    );
    this.resends.countHeartbeats(sendAfterWrite);
    const write = [...this.replica.changes(), ...this.earlierPromise.changes()];
    return { sendNow, write, sendAfterWrite, snapshot, apply, reads, refusedReads };
  }

  /** The write of the last turn is durable. */
  advance(): void {
    assert(this.phase === 'writing', 'the disk has what no turn has changed');
    this.phase = 'idle';
    this.replica.written();
    if (this.current.term === this.writtenTerm) return;
    this.writtenTerm = this.current.term;
    // The requests or the vote of this election leave only now, so a timeout during the write must
    // not end it.
    this.events = this.events.filter(({ type }) => type !== 'ElectionTimeout');
    this.timers.wroteTerm(this.clock.now() - this.writeBeganAt);
  }

  /** Would another turn do something, other than hand out committed entries? */
  hasWork(): boolean {
    return this.events.length > 0 || (this.current.role !== 'leader' && this.readers.needsRead);
  }

  /** @param whyNotNow the reason, if this replica leads */
  refusal(whyNotNow: string): Refusal {
    const { role, leader } = this.current;
    const reason = leader === undefined ? 'no leader is known' : `${leader} leads`;
    return {
      accepted: false,
      reason: role === 'leader' ? `the leader cannot do that now: ${whyNotNow}` : reason,
      leader,
    };
  }

  private accepted(): Acceptance {
    this.look();
    return { accepted: true, index: this.current.last };
  }

  /**
   * Handles a message, unless the limits forbid it.
   * @throws DivergedError if it replaces a committed entry, before that reaches the disk
   */
  private deliver(event: Extract<Queued, { readonly type: 'Receive' }>): void {
    const { replica, limits } = this;
    const polled = decodePoll(event.m);
    if (polled !== undefined) return this.deliverPoll(event.from, polled);
    if (this.poll.isOpen) this.poll.heard(event.from, replica.terms(event.m));
    const { term, commit, voters } = this.current;
    const isFree = limits.takesPart && limits.candidates === 'all' && limits.floor < term;
    if (!isFree && !admits(limits, replica.view().term, event.from, replica.terms(event.m))) {
      if (limits.expected !== undefined && replica.terms(event.m).election !== undefined)
        this.early.set(event.from, event);
      return;
    }
    if (this.earlierPromise.isRunning && replica.terms(event.m).election !== undefined) return;
    const value = replica.value(commit);
    this.collect(replica.handle(event, event.from));
    this.resends.heard(event.from, event.m, this.clock.now());
    // The permission to campaign was given for the previous voters, so it must be renewed.
    if (limits.candidates !== 'all' && replica.view().voters.join() !== voters.join())
      this.limits = { ...limits, mayCampaign: false };
    const isSame = replica.value(commit) === value;
    if (isSame && value !== undefined) return;
    const { first, last } = replica.view();
    if (commit >= first && (!isSame || commit > last))
      throw new DivergedError(
        `the leader lacks the committed entry ${commit}, so other servers must have lost data`,
      );
  }

  private get mayCampaign(): boolean {
    const { limits, earlierPromise, lateCommits } = this;
    if (earlierPromise.isRunning || lateCommits.abstains(this.clock.now())) return false;
    return limits.takesPart && limits.mayCampaign;
  }

  /**
   * Forgets a silent leader, so that the replica supports the first candidate. The timeout's
   * messages are discarded.
   */
  private forgetLeader(): void {
    const wouldWinAlone = electors(this.current).join() === this.timing.self;
    if (this.mayCampaign || !wouldWinAlone) this.replica.handle({ type: 'ElectionTimeout' });
  }

  private timeOut(): void {
    this.poll.close();
    if (!this.mayCampaign) return;
    const others = this.replica.toPoll();
    if (others === undefined) return void this.handle({ type: 'ElectionTimeout' });
    const question = this.poll.open(this.timing.self, this.replica.view());
    for (const to of others) this.mail.notify(to, { kind: 'protocol', m: question });
  }

  private deliverPoll(from: string, m: PollMessage): void {
    if (m.type === 'Support') return this.poll.count(from, m);
    const view = this.replica.view();
    // A replica that is already in a later term cannot follow this leader, so it needs the
    // election.
    const isNeeded = m.term > view.term || !this.timers.hasLeader(view, from);
    // A candidate that cannot get this replica's vote would only raise its term, and keep ahead of
    // the one that can win.
    const isRemoved = !isMember(view, from) && m.commit <= view.commit && view.leader !== from;
    if (isNeeded && !isRemoved && mayVoteFor(this.limits, from))
      this.mail.notify(from, { kind: 'protocol', m: { ...m, type: 'Support' } });
  }

  private campaignIfSupported(): void {
    const { poll } = this;
    if (!poll.isOpen || !(poll.hasLeadersSupport || this.replica.wouldElect(poll.supporters)))
      return;
    poll.close();
    if (this.mayCampaign) this.handle({ type: 'ElectionTimeout' });
  }

  private handle(event: ReplicaEvent<unknown> | NewVoters): Handled {
    return this.collect(this.replica.handle(event));
  }

  private collect(handled: Handled): Handled {
    for (const message of this.resends.select(handled.send, this.clock.now()))
      if (!this.withholds(message)) this.mail.add(message);
    if (this.poll.isOpen && (handled.restartsTimer || this.replica.view().role === 'leader'))
      this.poll.close();
    // A candidate's vote for itself does not restart its timer.
    if (handled.restartsTimer && this.replica.view().role !== 'candidate') this.timers.led();
    for (const { read, index } of handled.reads) this.readers.answer(read, index);
    return handled;
  }

  private withholds({ to, m, invitesElection, replaceable }: Outgoing): boolean {
    if (invitesElection === true) return this.timers.hasLeader(this.replica.view(), to);
    // A removed member hears no leader, so it would go on pulling each entry from several others.
    if (replaceable === 'question' && this.remover !== undefined) return true;
    // After a partition, a member of pull-based Raft asks everyone for the same entries. It asks
    // again if it still hears no leader.
    return (
      this.current.syncSource !== undefined &&
      this.timers.hasJustReturned(to) &&
      isLong(m, SIZES.packet)
    );
  }

  /** Refreshes the view, and reacts to its changes. */
  private look(): void {
    const before = this.current;
    const after = this.shown(this.replica.view());
    if (after === before) return;
    assert(after.term >= before.term, 'the term of a server has gone back');
    assert(after.commit >= before.commit, 'fewer entries are committed than before');
    assert(after.commit <= after.last, 'an entry is committed that the server does not have');
    if (after.role === 'leader' && before.role !== 'leader') {
      this.timers.leads();
      this.flow.begin();
      this.lateCommits.begin();
    }
    if (after.term > before.term || after.role !== before.role) this.readers.startOver();
    this.current = after;
    if (after.voters !== before.voters || after.learners !== before.learners) this.meetMembers();
  }

  /**
   * A protocol may keep its leader until the replica runs for election, which some replicas never
   * do. Their clients' commands would go to a former leader for ever, again after each refusal.
   */
  private shown(view: View): View {
    if (this.poll.isOpen) return { ...view, role: 'candidate', leader: undefined };
    const isStale = this.timers.hasTimedOut && view.role !== 'leader' && view.leader !== undefined;
    return isStale ? { ...view, leader: undefined } : view;
  }

  /** Lets a leader step down if it hears no quorum, or if its commits stay late. */
  private reviewLeadership(): void {
    const { lateCommits, current } = this;
    const now = this.clock.now();
    lateCommits.beat(current.commit, now);
    const heard = this.timers.heardVoters(current);
    if (heard === undefined) return;
    if (!lateCommits.shouldMakeWay(heard, now) || !this.isQuorum(heard)) this.checkQuorum(heard);
    else if (this.checkQuorum([])) lateCommits.madeWay(now);
  }

  /** Whether these servers could elect a leader and commit by themselves. */
  private isQuorum(servers: readonly string[]): boolean {
    const { voters, outgoing = voters } = this.current;
    return [voters, outgoing].every(
      (all) =>
        all.filter((name) => servers.includes(name)).length >=
        quorumSize(all.length, this.timing.acceptQuorum),
    );
  }

  /**
   * Steps down unless the leader forms a quorum with these voters, and returns whether it did. It
   * then tells the other voters, so that they need not wait for their election timeouts.
   */
  private checkQuorum(heard: readonly string[]): boolean {
    if (!this.collect(this.replica.checkQuorum(heard)).taken) return false;
    for (const to of electors(this.current))
      if (to !== this.timing.self) this.mail.notify(to, { kind: 'deaf' });
    this.look();
    return true;
  }

  private meetMembers(): void {
    for (const name of membersOf(this.current)) this.replica.meet(name);
  }

  /**
   * Passes the waiting readers to the protocol, and returns the refused ones. A new leader keeps
   * its readers until it can accept reads.
   */
  private offerReads(): readonly Reader<T>[] {
    const { readers } = this;
    const hasLeader = this.timers.hasLeader(this.current, this.timing.self);
    if (!hasLeader) readers.startOver();
    if (!readers.needsRead || (readers.hasOpenRead && this.replica.awaitsRound() === undefined))
      return [];
    if (this.current.role === 'leader') {
      if (this.timing.leaseReads !== true || !this.startRead('LeaseRead'))
        this.startRead('ClientRead');
      return [];
    }
    const refused = readers.remove(({ atFollower }) => !hasLeader || atFollower !== true);
    return readers.needsRead && !this.startRead('ClientRead')
      ? refused.concat(readers.remove(() => true))
      : refused;
  }

  /**
   * Returns whether the protocol has accepted a read. A leader's names are unique because it never
   * leads in the same term after a restart.
   */
  private startRead(type: 'ClientRead' | 'LeaseRead'): boolean {
    this.reads += 1;
    const r = `${this.run}.${this.replica.view().term}.${this.reads}`;
    const handled =
      type === 'LeaseRead' ? this.replica.timed({ type, r }) : this.replica.handle({ type, r });
    if (handled.taken) this.readers.accepted(r);
    return this.collect(handled).taken;
  }

  /** Starts a read round with the next heartbeat, so that the replies renew the lease. */
  private renewLease(): void {
    if (
      this.timing.leaseReads === true &&
      this.replica.view().role === 'leader' &&
      !this.readers.hasOpenRead
    )
      this.startRead('ClientRead');
  }

  private committed(): Pick<Turn<T>, 'snapshot' | 'apply'> {
    const { first, commit } = this.current;
    const at = this.replica.machineAt();
    const snapshot = at !== undefined && at.index > this.handedOut ? at : undefined;
    this.handedOut = snapshot?.index ?? this.handedOut;
    assert(this.handedOut + 1 >= first, 'the log lacks entries that were not applied');
    const apply: Committed[] = [];
    for (let length = 0; this.handedOut < commit && length < MAX_APPLIED; ) {
      this.handedOut += 1;
      const value = this.replica.value(this.handedOut);
      length += 1 + (value?.length ?? 0);
      apply.push({ index: this.handedOut, value });
    }
    return { snapshot, apply };
  }

  private dueReads(): readonly T[] {
    const tokens: T[] = [];
    for (const reader of this.readers.due(this.handedOut)) {
      if ('token' in reader) tokens.push(reader.token);
      else reader.confirm();
    }
    return tokens;
  }
}
