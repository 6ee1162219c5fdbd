/**
 * Recovery from a data directory that was replaced with an older copy.
 *
 * The protocols assume that a disk never forgets. Suppose that s1 and s2 commit an entry that s3
 * lacks, and an operator then restores s2 from a backup. Now s2 and s3 are a majority without the
 * entry, and could elect a leader that overwrites it. The old data directory is valid in itself, so
 * only another server can notice the rollback:
 *
 * 1. Every message is stamped with its sender's run (one start of the server) and its number of
 *    durable writes. The receiver remembers the highest number (ledger.ts).
 * 2. A starting server shows its data directory's history to the others, and takes no part until
 *    they have compared it with their memory (history.ts), or a timeout has passed. If s1 remembers
 *    write 90 of a run, but the next run of s2 began at write 70, then s1 is a witness that s2 is
 *    old.
 * 3. The old server stores that fact, so that a restart does not end the recovery. The others
 *    discard its earlier acknowledgements.
 * 4. It asks every voter for its term. The highest term is its floor, because it may have voted in
 *    any term up to that one. `recoveryOf` (recovery.ts) turns the answers into the replica's
 *    `Limits`, until it has committed a current leader's whole log.
 *
 * Invariant: a recovering server follows no leader below its floor, and votes only in later terms.
 * It votes only if the intact servers and the better copies cannot form a quorum without it. So old
 * data directories cannot outvote the intact servers that have the forgotten entries. In the
 * example, s2 abstains, and s3 cannot win without s1.
 *
 * This assumes that a witness answers before the timeout, that each committed entry and each
 * leader's term is still on an intact voter, and that a server that is asked knows the newest
 * voters. If an old data directory turns out to have committed new entries, a server stops with
 * `DivergedError`. spec/recovery/README.md has all the rules, including those for changes of
 * voters.
 *
 * Tests: test/src/node/server/specified/recovery.slow.test.ts compares this code with the
 * specifications in spec/recovery. test/src/node/server/recovery/rollback.slow.test.ts restores old
 * data directories in clusters of each protocol.
 */
import { DivergedError } from '../../../replica/diverged.ts';
import { electors, membersOf } from '../../../replica/elections.ts';
import { NO_LIMITS } from '../../../replica/limits.ts';
import type { Loop } from '../../../replica/loop.ts';
import type { Records } from '../../../replica/records.ts';
import type { Replica } from '../../../replica/replica.ts';
import type { GroupStatus, Settings } from '../contract/server.ts';
import type { PeerMessage, Send } from '../world/messages.ts';
import type { Change, World } from '../world/world.ts';
import { type Greeting, readGreeting, type Verdict } from './greeting.ts';
import { examine, type Finding, lostRuns } from './history.ts';
import { isLedgerRecord, Ledger } from './ledger.ts';
import { Peer } from './peer.ts';
import { type Recovery, recoveryOf, type Standing } from './recovery.ts';

/**
 * A starting server waits this many election timeouts for silent members. The wait is longer if no
 * server that answers is running normally.
 */
const PATIENCE = { warm: 1, cold: 3 } as const;
/** Without another write to join, new memories are written after this many heartbeats. */
const QUIET_BEATS = 5;

interface Group {
  readonly loop: Loop<unknown>;
  readonly replica: Replica;
}

const hasOnlyVoter = ({ loop }: Group, name: string): boolean =>
  electors(loop.view).join() === name;

interface RollbackParts {
  readonly settings: Settings;
  readonly world: Pick<World, 'time'>;
  /** All records on the disk. */
  readonly records: Records;
  readonly groups: readonly Group[];
  /** All other servers that are listed, or are members of a group. */
  readonly others: () => readonly string[];
  readonly send: Send;
  /** Schedules a turn. */
  readonly wake: () => void;
}

export class Rollbacks {
  /**
   * The server that found the data directory to be old. It stays set after the recovery, until this
   * server stops.
   */
  witness: string | undefined;
  private readonly p: Omit<RollbackParts, 'records'>;
  private readonly ledger: Ledger;
  private readonly peers: Map<string, Peer> = new Map();
  /** Each group's state at the start. */
  private readonly first: readonly (Pick<Standing, 'rank' | 'term'> & { readonly last: number })[];
  /**
   * The check after a start. Its timeout begins with the first answer, because a server without a
   * quorum cannot do anything anyway. It is counted in heartbeats, so that a pause of the process
   * does not use it up.
   */
  private check: { beatsLeft: number } | undefined;
  /**
   * For each group, while the data directory is old. A group that has caught up keeps its last
   * value, and recovers again only after a restart.
   */
  private recoveries: readonly Recovery[] = [];
  private serial = 0;
  private quietBeats = 0;

  /** @throws Error if the data directory's history is damaged */
  constructor({ records, ...p }: RollbackParts) {
    this.p = p;
    const own = records.filter(([key]) => isLedgerRecord(key));
    this.ledger = new Ledger(
      own,
      p.settings.gateway.client,
      Math.max(0, Math.floor(p.world.time())),
    );
    this.witness = this.ledger.own.noticedBy;
    this.first = p.groups.map(({ loop: { view }, replica }) => ({
      rank: replica.rank(),
      term: view.term,
      last: view.last,
    }));

    // The handshake of the connections has already established that an empty data directory is new.
    this.check =
      records.length === 0 || this.isOld ? undefined : { beatsLeft: Number.POSITIVE_INFINITY };
    if (this.isOnlyVoter) this.limitCheck('warm');
    this.update();
  }

  private get isOnlyVoter(): boolean {
    return this.p.groups.every((group) => hasOnlyVoter(group, this.p.settings.self));
  }

  private get isOld(): boolean {
    return this.ledger.own.noticedBy !== undefined;
  }

  /** This server's run and its number of durable writes. Every message carries them. */
  get stamp(): readonly [run: number, writes: number] {
    return [this.ledger.run, this.ledger.durable.writes];
  }

  /**
   * Returns true if the message needs no further handling, because it is a greeting, or must be
   * ignored until its sender is linked.
   * @throws DivergedError if either server has committed entries on top of an old data directory
   */
  heard(from: string, message: PeerMessage): boolean {
    const { stamp, kind } = message;
    // Every server stamps its messages, and nothing could vouch for one without a stamp.
    if (stamp === undefined) return true;

    const peer = this.peer(from);
    const [run, writes] = stamp;
    const greeting = kind === 'greeting' ? readGreeting(message.greeting) : undefined;
    if (greeting !== undefined) this.greeted(from, peer, run, greeting);

    const isLinked = peer.isLinked && peer.verdict?.run === run;
    if (isLinked) this.ledger.confirmed(from, writes);
    else if (!peer.needsGreeting) {
      peer.needsGreeting = true;
      if (greeting === undefined) this.greet(from, true);
    }

    // A former leader may answer forwarded requests from an old data directory in which it is the
    // only voter.
    const isSuspect =
      kind === 'protocol' || kind === 'offer' || (kind === 'reply' && peer.verdict !== undefined);
    return greeting !== undefined || (!isLinked && isSuspect);
  }

  /** Call it with each heartbeat. */
  beat(): void {
    if (this.check !== undefined) this.check.beatsLeft -= 1;
    this.quietBeats = this.ledger.isBehind ? this.quietBeats + 1 : 0;
    this.update();
    this.greetAll(this.check !== undefined || this.isOld);
  }

  /**
   * Returns the records to add to a turn's write.
   * @param hasData whether the turn writes anything else
   */
  changes(hasData: boolean): readonly Change[] {
    const { ledger, first } = this;
    const isOpen = !this.isOld && ledger.own.runs.at(-1)?.outcome === undefined;
    if (isOpen && this.p.groups.some(({ loop }, n) => loop.view.commit > (first[n]?.last ?? 0)))
      ledger.conclude(this.isOnlyVoter ? 'alone' : 'committed');

    const changes = ledger.changes(hasData, this.quietBeats >= QUIET_BEATS);
    if (changes.length > 0) this.quietBeats = 0;
    return changes;
  }

  /** The turn's write is durable. */
  written(): void {
    const before = this.ledger.durable.own;
    if (!this.ledger.advance()) return;
    const after = this.ledger.durable.own;
    if (after.noticedBy !== before.noticedBy || before.runs.at(-1)?.id !== this.ledger.run)
      this.greetAll(true);
  }

  status(group: number): Pick<GroupStatus, 'recovery'> {
    const { noticedBy } = this.ledger.own;
    if (noticedBy === undefined)
      return this.check === undefined
        ? {}
        : { recovery: { state: 'checking', waitingFor: this.unheard() } };

    const { waitingFor = [], hasCaughtUp = false, blockedBy } = this.recoveries[group] ?? {};
    if (hasCaughtUp) return {};
    return {
      recovery: {
        state: waitingFor.length > 0 ? 'waiting' : 'catching-up',
        waitingFor,
        noticedBy,
        ...(blockedBy && { blockedBy }),
      },
    };
  }

  private peer(name: string): Peer {
    const peer = this.peers.get(name) ?? new Peer(name, this.ledger.run);
    if (!this.peers.has(name)) this.peers.set(name, peer);
    return peer;
  }

  private greeted(from: string, peer: Peer, run: number, greeting: Greeting): void {
    const stateOf = (): string => JSON.stringify([peer.echo, peer.verdict, peer.opinion]);
    const before = stateOf();

    if (peer.heard(run, greeting)) {
      this.judge(from, peer, run, greeting);
      this.acceptOpinion(from, peer);
      if (peer.isLinked) {
        peer.needsGreeting = false;
        this.limitCheck(greeting.runs.at(-1)?.outcome === undefined ? 'cold' : 'warm');
      }
      this.update();
    }

    const hasChanged = stateOf() !== before;
    if (hasChanged || greeting.wantsAnswer) this.greet(from, hasChanged && !peer.isLinked);
  }

  /** Acts on what a peer has found out about this server's data directory. @throws DivergedError */
  private acceptOpinion(from: string, { opinion }: Peer): void {
    const leadsAlone = (group: Group): boolean =>
      group.loop.view.role === 'leader' && hasOnlyVoter(group, this.p.settings.self);
    if (opinion === 'diverged' || (opinion === 'old' && this.p.groups.some(leadsAlone)))
      throw new DivergedError(
        `it has led as the only voter, although ${from} knows that its data directory is an old copy`,
      );

    const hasNoticed = this.isOld || this.ledger.durable.own.noticedBy !== undefined;
    if (opinion === 'old' && !hasNoticed) this.notice(from);
  }

  /**
   * The memory of a lost write is kept until its server has recorded that its data directory is
   * old.
   */
  private judge(from: string, peer: Peer, run: number, { runs, isOld }: Greeting): void {
    const memory = this.ledger.memoryOf(from);
    const finding = examine(runs, memory);
    const is = this.verdictOn(from, finding, isOld);
    const mustForget = finding === 'recovered' || (isOld && peer.verdict?.is !== 'recovering');
    if (mustForget) for (const { loop } of this.p.groups) loop.forget(from);
    if (is === 'intact' || is === 'recovering') this.ledger.adopt(from, runs, this.p.others());
    peer.verdict = { run, is, ...(is === 'recovering' && { lost: lostRuns(runs, memory) }) };
    this.p.wake();
  }

  /**
   * @param knowsItIsOld what the other server says of its own data directory
   * @throws DivergedError if this server must stop to keep its log
   */
  private verdictOn(from: string, finding: Finding, knowsItIsOld: boolean): Verdict['is'] {
    const hasLostWrites = finding !== 'intact' && finding !== 'recovered';
    // An old data directory has forgotten runs of other servers, so an unknown run proves nothing
    // to it.
    if (hasLostWrites && !this.isOld) {
      // A removed server gets no more entries, so its log is safe, and its list of voters may be
      // long out of date.
      const isLearner = ({ loop }: Group): boolean =>
        loop.status().learners.includes(this.p.settings.self);
      if (
        this.p.groups.some(isLearner) &&
        this.p.groups.every((group) => hasOnlyVoter(group, from))
      )
        throw new DivergedError(
          `the only voter, ${from}, was started from an old copy of its data directory`,
        );
      if (finding === 'diverged')
        throw new DivergedError(
          `${from} was started from an old copy of its data directory, and has committed new entries since`,
        );
      // No other voter shares its new entries, so one old data directory does not stop all intact
      // servers.
      if (finding === 'alone') return 'diverged';
    }

    if (knowsItIsOld) return 'recovering';
    return hasLostWrites ? 'old' : 'intact';
  }

  /** Another server remembers writes that this data directory lacks. */
  private notice(noticedBy: string): void {
    const { ledger } = this;
    const floors = this.p.groups.map(({ loop }, n) =>
      Math.max(loop.view.term, ledger.own.floors[n] ?? 0),
    );
    ledger.update({ noticedBy, floors });
    this.witness = noticedBy;
    this.check = undefined;
    for (const { loop } of this.p.groups) loop.resign();
  }

  /** Starts or shortens the timeout of the check. */
  private limitCheck(kind: keyof typeof PATIENCE): void {
    const { check, p } = this;
    if (check === undefined) return;
    check.beatsLeft = Math.min(
      check.beatsLeft,
      (PATIENCE[kind] * p.settings.election) / p.settings.heartbeat,
    );
    this.update();
  }

  /**
   * The servers that have not answered the check. One of two voters also asks the learners, because
   * it could have promoted one and committed with it alone. The only voter asks all listed servers.
   */
  private unheard(): readonly string[] {
    const { self, recoverWithout = [] } = this.p.settings;
    const askedIn = ({ loop: { view } }: Group): readonly string[] =>
      electors(view).length > 2 ? electors(view) : membersOf(view);
    const asked = new Set(this.isOnlyVoter ? this.p.others() : this.p.groups.flatMap(askedIn));

    return [...asked].filter(
      (name) => name !== self && !recoverWithout.includes(name) && !this.peer(name).isLinked,
    );
  }

  /** Ends the check or the recovery if it is complete, and tells each replica what it may do. */
  private update(): void {
    const { ledger, check } = this;
    const isTimedOut = check !== undefined && check.beatsLeft < 0;
    if (isTimedOut) for (const { loop } of this.p.groups) loop.hurryIfLeaderless();
    if (isTimedOut || (check !== undefined && this.unheard().length === 0)) this.check = undefined;

    this.recoveries = this.isOld ? this.p.groups.map((group, n) => this.recovery(group, n)) : [];
    if (this.recoveries.some(({ isForced }) => isForced)) ledger.conclude('committed');
    if (this.isOld && this.recoveries.every(({ hasCaughtUp }) => hasCaughtUp)) {
      const lost = [...this.peers.values()].flatMap((peer) => peer.lost);
      ledger.conclude('recovered', [...new Set(lost)]);
      ledger.update({
        noticedBy: undefined,
        floors: this.recoveries.map(({ limits }) => limits.floor),
      });
      this.recoveries = [];
    }

    for (const [n, { loop }] of this.p.groups.entries()) {
      const recovery = this.recoveries[n];
      const floor = recovery?.limits.floor ?? ledger.own.floors[n] ?? NO_LIMITS.floor;
      loop.limit(
        recovery?.hasCaughtUp === false
          ? recovery.limits
          : { ...NO_LIMITS, takesPart: this.check === undefined, floor },
      );
    }
  }

  private recovery(group: Group, n: number): Recovery {
    const before = this.recoveries[n];
    if (before?.hasCaughtUp === true) return before;
    const { self, recoverWithout: gone = [], acceptQuorum } = this.p.settings;
    // Answers count only once the rollback is on the disk. Earlier ones belong to a previous
    // recovery.
    const peers = this.ledger.durable.own.noticedBy === undefined ? [] : [...this.peers.values()];
    const answers = peers.flatMap((peer) => (peer.isLinked ? (peer.answers[n] ?? []) : []));
    const floor = Math.max(this.ledger.own.floors[n] ?? 0, this.first[n]?.term ?? 0);
    const { witness = self } = this;
    return recoveryOf({
      self,
      own: this.standing(group, n),
      commit: group.loop.view.commit,
      floor,
      answers,
      witness,
      gone,
      acceptQuorum,
    });
  }

  private standing({ loop, replica }: Group, n: number): Standing {
    const { term, role, last, voters, outgoing, learners } = loop.view;
    const rank = replica.rank();
    const electorates = replica.electorates();
    const leads = role === 'leader' && replica.whyUnsettled() === undefined;
    const sets = outgoing === undefined ? [voters] : [voters, outgoing];
    const isOld = this.isOld && this.recoveries[n]?.hasCaughtUp !== true;
    return {
      isOld,
      term,
      rank,
      firstRank: this.first[n]?.rank ?? rank,
      voters: sets,
      learners,
      promised: replica.promised(),
      configId: replica.configId(),
      ...(leads && { last }),
      ...(electorates && { electorates }),
    };
  }

  /** Greets all servers, or only those that are known to need it. */
  private greetAll(isForAll: boolean): void {
    const pending = [...this.peers].flatMap(([name, peer]) =>
      isForAll || peer.needsGreeting ? [name] : [],
    );
    const listed = isForAll
      ? [...this.p.others(), ...this.recoveries.flatMap(({ waitingFor }) => waitingFor)]
      : [];
    for (const name of new Set([...pending, ...listed])) {
      this.greet(name, true);
      // The peer's next message sets this again, so a peer that is gone is not greeted for ever.
      this.peer(name).needsGreeting = false;
    }
  }

  private greet(to: string, wantsAnswer: boolean): void {
    const { runs, noticedBy } = this.ledger.durable.own;
    if (runs.at(-1)?.id !== this.ledger.run) return;
    const { challenge, echo, verdict } = this.peer(to);
    const standings =
      verdict?.is === 'recovering' ? this.p.groups.map((group, n) => this.standing(group, n)) : [];

    this.serial += 1;
    const greeting: Greeting = {
      runs,
      isOld: noticedBy !== undefined,
      serial: this.serial,
      challenge,
      echo,
      wantsAnswer,
      verdict,
      standings,
    };
    this.p.send(to, { kind: 'greeting', greeting });
  }
}
