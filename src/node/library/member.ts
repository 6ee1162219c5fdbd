import { EventEmitter } from 'node:events';
import { asGiven } from '../../core/assert.ts';
import type { Role, View } from '../../replica/contract/runnable.ts';
import { membersOf } from '../../replica/elections.ts';
import { whyNoName } from '../../replica/names.ts';
import { OptionError } from '../server/contract/options.ts';
import type { LockstepServer } from '../server/create-server.ts';
import { fillDraft, replaceBackup } from '../server/disk/backup-file.ts';
import { type Directory, isAddress } from '../server/membership/directory.ts';
import type { Goal } from '../server/membership/membership.ts';
import { leaderless } from '../server/turns.ts';
import type { Cancel } from '../server/world/world.ts';
import type { Batch } from './batch.ts';
import { CommandQueue, type Queued, type Scheduler } from './commands.ts';
import { AbortError, QueryError, RejectedError, StoppedError, TimeoutError } from './errors.ts';
import { type Box, type Outcome, resultOf } from './machine.ts';
import type { Prepared } from './prepare.ts';
import { exported, saved } from './saving.ts';
import { Sender } from './sender.ts';
import { snapshotLines } from './snapshot-file.ts';

/** The promise-based API of one server, on top of its callbacks. */

export interface CallOptions {
  /**
   * Milliseconds until the call fails with `TimeoutError`; `Infinity` waits for ever. Default: the
   * server's `timeout`.
   */
  readonly timeout?: number | undefined;
  /** Makes the call fail with `AbortError`. */
  readonly signal?: AbortSignal | undefined;
}

export interface ChangeOptions extends CallOptions {
  /**
   * Makes the change even if no majority of the new voters is up. The cluster then stands still
   * until one is.
   */
  readonly force?: boolean | undefined;
}

/** How far a server had come at its latest report. */
export interface MemberLag {
  /** The index of the last log entry that it has applied. */
  readonly applied: number;
  /** The number of committed entries that it has not applied. */
  readonly entries: number;
  /** Milliseconds since the report arrived. A running server reports with every third heartbeat. */
  readonly reportAge: number;
}

/** The cluster, as one server knows it. It may be out of date. */
export interface MemberStatus {
  /**
   * `learner` also covers a server that is not a member. A voter that has failed or stopped is a
   * `follower` without a leader.
   */
  readonly role: Role;
  readonly leader: string | undefined;
  /** In pull-based Raft, the server from which this one pulls entries. */
  readonly syncSource?: string;
  /** The term of Raft, or the ballot of MultiPaxos. */
  readonly term: number;
  readonly voters: readonly string[];
  readonly learners: readonly string[];
  /**
   * Why this server cannot save its state. It keeps all commands meanwhile, so its data directory
   * and the time for a restart grow.
   */
  readonly snapshotFailure?: string;
}

export interface MemberEvents<S> {
  /** This server's role has changed, or it knows of a different leader. */
  readonly role: MemberStatus;
  /** This server has applied one or more commands. */
  readonly state: S;
  /** This server has failed and stopped. Without a listener, the error ends the process. */
  readonly error: Error;
}

/**
 * One member of a cluster. Every call works on every server, leader or not, and settles exactly
 * once. Calls fail with a `ReplicationError`.
 */
export interface Member<S, C, R = undefined> {
  readonly name: string;
  /**
   * This server's copy of the state. It may lack recent commands, even the server's own. Use `read`
   * for an up-to-date state.
   */
  readonly state: S;
  readonly status: MemberStatus;
  /** The cluster's unique id, once this server has learned it. */
  readonly clusterId: string | undefined;
  /**
   * The index of the last log entry that this server has applied. An entry contains any number of
   * commands.
   */
  readonly applied: number;
  /**
   * The lag of every voter and learner, by name. It is `undefined` for a server that has not
   * reported since this one started.
   */
  readonly lag: Readonly<Record<string, MemberLag | undefined>>;
  /**
   * The version of the state machine that this server has reached in the log. It is below the
   * option `version` until every server is upgraded.
   */
  readonly version: number;
  /**
   * Applies a command once, on all servers, and gives its result. The commands of one server are
   * applied in the order of the calls.
   */
  submit(command: C, options?: CallOptions): Promise<R>;
  /**
   * A linearizable read. The state includes every command that any server had answered before this
   * call.
   */
  read(options?: CallOptions): Promise<S>;
  /** A linearizable read that returns `query(state)`. The query runs on this server. */
  read<T>(query: (state: S) => T, options?: CallOptions): Promise<T>;
  /**
   * Adds a member that listens at `host:port`, and waits until it has caught up and votes. With
   * `learner`, it gets the commands but no vote. After a timeout it may be left as a learner: call
   * this again, or remove it.
   */
  addMember(
    name: string,
    address: string,
    options?: ChangeOptions & { readonly learner?: boolean },
  ): Promise<void>;
  /**
   * Removes a member, which may be the leader or this server. Stop the removed member afterwards.
   * Removing a name that is not a member succeeds. A pending `addMember` of that name fails with
   * `RejectedError`, unless its caller has been cut off ever since that call.
   */
  removeMember(name: string, options?: ChangeOptions): Promise<void>;
  /**
   * Makes all servers connect to a server at a new `host:port`, and waits until a majority has
   * stored that. Restart that server with the new `address`.
   */
  changeAddress(name: string, address: string, options?: CallOptions): Promise<void>;
  /** Makes a server the leader. */
  transferLeadership(name: string, options?: CallOptions): Promise<void>;
  /**
   * Saves the whole state in this server's data directory, and drops the log before it. Gives the
   * index of the snapshot's last entry. It fails with `InvalidValueError` if the codec does not
   * restore the state, and the server goes on.
   */
  snapshot(options?: CallOptions): Promise<number>;
  /**
   * Writes the state of a linearizable read to a file for `restore`. The options apply to that
   * read. If the write fails, the system's error is thrown. After `stop()`, the export fails with
   * `StoppedError` unless it can read the state within the 3 seconds that pending calls get. It
   * must read the state again if a later export has overtaken it. An export that has read the state
   * continues after the stop.
   *
   * Only the owner can read the file. A symbolic link is followed, and must lead to an existing
   * file. A slow disk delays only the export, because backups use at most three of Node's four
   * threads for files. So do not lower `UV_THREADPOOL_SIZE`.
   */
  exportSnapshot(path: string, options?: CallOptions): Promise<void>;
  /** @returns a function that removes the listener */
  on<E extends keyof MemberEvents<S>>(
    event: E,
    listener: (value: MemberEvents<S>[E]) => void,
  ): () => void;
  /**
   * Refuses new calls, gives the pending ones 3 seconds to finish, transfers leadership, and
   * closes the connections and the data directory. The server remains part of the cluster.
   */
  stop(): Promise<void>;
}

/** The environment of a server: a real process or a test cluster. */
export interface Host<S> extends Scheduler {
  readonly server: LockstepServer<Box<S>, Batch, readonly Outcome[]>;
  /** The cluster's name. */
  readonly cluster?: string;
  /** A test cluster has no addresses and no connections. */
  readonly directory?: Pick<Directory, 'addressOf' | 'introduce'>;
  /**
   * Takes the place of an export's file, in a simulation. It must take the first piece at once,
   * which fixes the state.
   */
  readonly keepExport?: (path: string, pieces: Iterable<unknown>) => Promise<void>;
  problemWith?(name: string): string | undefined;
  after(milliseconds: number, f: () => void): Cancel;
  /** Registers a pending call. Returns a function to call when that call has settled. */
  track?(): () => void;
  /** Returns the reason why a server cannot be added at this address, if there is one. */
  whyNotAt(name: string, address: string, hasVote: boolean): string | undefined;
  /**
   * @param halt to be called when `isIdle` holds or the host cannot wait any longer, before the
   *   server ends
   */
  stop(halt: () => void, isIdle: () => boolean): Promise<void>;
}

/** A call that waits. */
interface Waiting {
  /** Stops waiting, and returns whether the call may still take effect. */
  readonly giveUp: () => boolean;
  /** Explains the delay. By default, the timeout error blames a missing leader. */
  readonly reason?: () => string | undefined;
}

/** Settles a call with the return value or the exception of `outcome`. */
type Settle<T> = (outcome: () => T) => void;

/** A stopping server refuses a `new` call, but serves a step of a `pending` call until it halts. */
type CallKind = 'new' | 'pending';

/** Milliseconds until a read is repeated while the checksums of members differ. */
const DISPUTE_RETRY = 50;
const DEFAULT_TIMEOUT = 10_000;
/** Timers overflow above this. */
const MAX_TIMEOUT = 2 ** 31 - 1;

/** @throws OptionError */
export function checkTimeout(timeout: number | undefined): void {
  if (timeout !== undefined && !(typeof timeout === 'number' && timeout > 0))
    throw new OptionError(`timeout must be a number of milliseconds above 0, not ${timeout}`);
}

function cancelling(cancel: Cancel, mayHaveApplied: boolean): Waiting['giveUp'] {
  return () => {
    cancel();
    return mayHaveApplied;
  };
}

function fails(error: Error): () => never {
  return () => {
    throw error;
  };
}

export class MemberHandle<S, C, R> implements Member<S, C, R> {
  readonly name: string;
  private readonly host: Host<S>;
  private readonly timeout: number;
  private readonly lineage: Prepared<S, C>['lineage'];
  private readonly sender: Sender<S, C>;
  private readonly commands: CommandQueue<S, C>;
  private readonly events = new EventEmitter();
  /** For each pending call, a function that fails it. */
  private readonly open: Set<(error: (mayHaveApplied: boolean) => Error) => void> = new Set();
  private pendingExports = 0;
  /**
   * Reads that arrive during a confirmation round wait here, and are confirmed together in the next
   * round.
   */
  private readers: Set<(box: Box<S>) => void> = new Set();
  private reading: Set<(box: Box<S>) => void> | undefined;
  private seen: { readonly view: View; readonly box: Box<S> } | undefined;
  private ended: { readonly message: string; readonly cause?: Error } | undefined;
  private isHalted = false;
  private stopping: Promise<void> | undefined;

  constructor(
    name: string,
    prepared: Prepared<S, C>,
    host: Host<S>,
    timeout: number = DEFAULT_TIMEOUT,
  ) {
    [this.name, this.lineage, this.host, this.timeout] = [name, prepared.lineage, host, timeout];
    this.sender = new Sender(host.server, prepared);
    this.commands = new CommandQueue(this.sender, host);
    this.events.setMaxListeners(0);
    host.server.turns.observe((view, box) => this.see(view, box));
    host.server.turns.onFailure((error) => this.failed(error));
  }

  get state(): S {
    return asGiven(this.seen && this.lineage.preview(this.seen.box));
  }

  get version(): number {
    const { isLocal, version = 1 } = this.seen?.box ?? {};
    return isLocal ? Math.max(this.lineage.oldest, this.host.server.format ?? 1) : version;
  }

  get status(): MemberStatus {
    const {
      role = 'learner',
      leader,
      syncSource,
      term = 0,
      voters = [],
      learners = [],
    } = this.seen?.view ?? {};
    const snapshotFailure = this.host.server.firstGroup.snapshots.failure?.message;
    return {
      role,
      leader,
      term,
      voters: [...voters],
      learners: [...learners],
      ...(syncSource !== undefined && { syncSource }),
      ...(snapshotFailure !== undefined && { snapshotFailure }),
    };
  }

  get clusterId(): string | undefined {
    return this.host.server.status().clusterId;
  }

  get applied(): number {
    return this.host.server.firstGroup.machine.applied();
  }

  get lag(): Readonly<Record<string, MemberLag | undefined>> {
    const { control } = this.host.server;
    const now = control.clock.now();
    const ageOf = (name: string): number => Math.round(now - (control.reports.of(name)?.at ?? now));
    const known = new Map(
      control
        .lag(0)
        .map(({ server, applied, entries }) => [
          server,
          { applied, entries, reportAge: ageOf(server) },
        ]),
    );
    return Object.fromEntries(this.names.map((name) => [name, known.get(name)]));
  }

  /** A voter whose removal is not complete still counts, because a majority may need it. */
  private get names(): readonly string[] {
    return this.seen === undefined ? [] : membersOf(this.seen.view);
  }

  /** Whether any command of this server is still unanswered. */
  get hasCommands(): boolean {
    return !this.commands.isEmpty;
  }

  async submit(command: C, options: CallOptions = {}): Promise<R> {
    const encodingFor = this.sender.encode(command);
    return this.call(options, (settle) => {
      const queued: Queued = {
        encodingFor,
        done: (result, version) => {
          if (result.type === 'done')
            settle(() =>
              asGiven<R>(resultOf(result.response, this.lineage.at(version).codec?.result)),
            );
          else if (result.type === 'unknown') settle(fails(new TimeoutError(result.message, true)));
          else settle(fails(new StoppedError(result.message, result.type === 'stopped')));
        },
      };
      this.commands.add(queued);
      return { giveUp: () => this.commands.remove(queued) };
    });
  }

  read(options?: CallOptions): Promise<S>;
  read<T>(query: (state: S) => T, options?: CallOptions): Promise<T>;
  read(first?: CallOptions | ((state: S) => unknown), second?: CallOptions): Promise<unknown> {
    const [query, options = {}] =
      typeof first === 'function' ? [first, second] : [(state: S) => state, first];
    return this.look(options, (box) => {
      try {
        return query(this.lineage.preview(box));
      } catch (error) {
        throw new QueryError(error);
      }
    });
  }

  async snapshot(options: CallOptions = {}): Promise<number> {
    await this.look(options, () => {});
    return this.call(options, (settle) => {
      const cancel = this.host.server.firstGroup.snapshots.request((result) =>
        settle(typeof result === 'number' ? () => result : fails(result)),
      );
      return {
        giveUp: cancelling(cancel, true),
        reason: () => 'the snapshot is not finished; a large state needs a longer timeout',
      };
    });
  }

  async exportSnapshot(path: string, options: CallOptions = {}): Promise<void> {
    if (typeof path !== 'string' || path === '')
      throw new OptionError('exportSnapshot takes the path of a file');
    const { cluster = '', keepExport } = this.host;
    if (keepExport !== undefined)
      return this.look(options, (box) => keepExport(path, saved(box, this.lineage)));
    const linesOf = (box: Box<S>): Iterable<Buffer> => {
      const origin = { cluster, time: this.host.server.firstGroup.machine.time() };
      return snapshotLines(origin, exported(box, this.lineage));
    };
    this.checkRunning();
    this.pendingExports += 1;
    try {
      // The read must wait for the draft even if the server is stopping, because a later export
      // cannot cancel an export that has no draft.
      await replaceBackup(path, async (draft) =>
        fillDraft(draft, await this.look(options, linesOf, 'pending')),
      );
    } finally {
      this.pendingExports -= 1;
    }
  }

  /** A linearizable read. `use` runs before any further command changes the state. */
  private look<T>(options: CallOptions, use: (box: Box<S>) => T, kind?: CallKind): Promise<T> {
    const begin = (settle: Settle<T>): Waiting => {
      const forget = this.addReader((box) => settle(() => use(box)));
      return { giveUp: cancelling(forget, false) };
    };
    return this.call(options, begin, kind);
  }

  async addMember(
    name: string,
    address: string,
    options: ChangeOptions & { readonly learner?: boolean } = {},
  ): Promise<void> {
    const refusal =
      whyNoName(name) ?? this.host.whyNotAt(name, address, this.status.voters.includes(name));
    if (refusal !== undefined) throw new RejectedError(refusal);
    return this.pursue(
      { be: options.learner === true ? 'learner' : 'voter', name, address },
      options,
    );
  }

  removeMember(name: string, options: ChangeOptions = {}): Promise<void> {
    return this.pursue({ be: 'removed', name }, options);
  }

  async changeAddress(name: string, address: string, options: CallOptions = {}): Promise<void> {
    const { directory } = this.host;
    if (directory !== undefined && !isAddress(address))
      throw new RejectedError(`not HOST:PORT: ${JSON.stringify(address)}`);
    // This server may not have heard of a recent addition yet.
    if (!this.names.includes(name)) await this.look(options, () => {});
    if (!this.names.includes(name))
      throw new RejectedError(`${name} is not a member: add it with addMember`);
    return this.call(options, (settle) => {
      let forget: () => void;
      // The address spreads without a leader, because the majority may need the moved server. It
      // travels ahead of the messages that confirm a read.
      const announce = (): void => {
        forget = this.addReader(() =>
          (directory?.addressOf(name) ?? address) === address ? settle(() => {}) : announce(),
        );
        directory?.introduce(name, address, true);
      };
      forget = this.host.after(0, announce);
      return { giveUp: cancelling(() => forget(), true) };
    });
  }

  transferLeadership(name: string, options: CallOptions = {}): Promise<void> {
    return this.pursue({ be: 'leader', name }, options);
  }

  on<E extends keyof MemberEvents<S>>(
    event: E,
    listener: (value: MemberEvents<S>[E]) => void,
  ): () => void {
    if (!['role', 'state', 'error'].includes(event))
      throw new OptionError(`there is no event ${event}: choose role, state or error`);
    this.events.on(event, listener);
    return () => void this.events.off(event, listener);
  }

  stop(): Promise<void> {
    const message = `${this.name} was stopped`;
    this.ended ??= { message };
    this.stopping ??= this.host.stop(
      () => this.halt(this.host.server.control.disk.explain(message)),
      () =>
        this.open.size === 0 &&
        this.pendingExports === 0 &&
        this.host.server.firstGroup.checksums?.finish() !== false,
    );
    return this.stopping;
  }

  /** Fails all pending and future calls, and gives up the server's role. */
  halt(message: string, cause?: Error): void {
    this.ended ??= { message, ...(cause && { cause }) };
    this.isHalted = true;
    if (this.seen !== undefined) this.see(this.seen.view, this.seen.box);
    for (const fail of this.open)
      fail((mayHaveApplied) => new StoppedError(message, mayHaveApplied, cause));
  }

  /** Emits `error` only after the pending calls have failed and the data directory is unlocked. */
  private failed(error: Error): void {
    this.halt(`${this.name} has failed: ${error.message.split('\n', 1).join('')}`, error);
    queueMicrotask(() => void this.stop().finally(() => this.emit('error', error)));
  }

  /** @throws StoppedError if the server is stopping, has stopped or has failed */
  private checkRunning(): void {
    if (this.ended !== undefined)
      throw new StoppedError(this.ended.message, false, this.ended.cause);
  }

  private call<T>(
    options: CallOptions,
    begin: (settle: Settle<T>) => Waiting,
    kind: CallKind = 'new',
  ): Promise<T> {
    return new Promise((resolve, reject) => {
      const { timeout = this.timeout, signal } = options;
      checkTimeout(timeout);
      if (kind === 'new' || this.isHalted) this.checkRunning();
      if (signal?.aborted === true) throw new AbortError(false, signal.reason);
      const fail = (error: (mayHaveApplied: boolean) => Error): void =>
        settle(fails(error(waiting.giveUp())));
      const abort = (): void =>
        fail((mayHaveApplied) => new AbortError(mayHaveApplied, signal?.reason));
      const why = (): string =>
        this.host.server.control.disk.stall ??
        (waiting.reason?.() ?? this.whyLate()) + this.connectionProblems();
      const late = (): void =>
        fail(
          (mayHaveApplied) =>
            new TimeoutError(`no answer in ${timeout} ms: ${why()}`, mayHaveApplied),
        );
      signal?.addEventListener('abort', abort);
      const cancelTimer = timeout > MAX_TIMEOUT ? undefined : this.host.after(timeout, late);
      const untrack = this.host.track?.();
      const settle: Settle<T> = (outcome) => {
        if (!this.open.delete(fail)) return;
        cancelTimer?.();
        signal?.removeEventListener('abort', abort);
        untrack?.();
        try {
          resolve(outcome());
        } catch (error) {
          reject(error);
        }
      };
      this.open.add(fail);
      const waiting = begin(settle);
    });
  }

  private connectionProblems(): string {
    const problems = this.names.map((name) => [name, this.host.problemWith?.(name)]);
    return problems
      .map(([name, why]) =>
        why === undefined ? '' : `. The connection with ${name} fails: ${why}`,
      )
      .join('');
  }

  private whyLate(): string {
    const { leader, voters } = this.status;
    if (!this.names.includes(this.name))
      return `${this.name} is not a member; call addMember on one that is`;
    const { whyDisputed } = this.host.server.firstGroup.clock;
    if (leader !== undefined && whyDisputed !== undefined) return whyDisputed;
    const majority = `a majority of ${voters.join(', ')} must be running and connected`;
    return leader === undefined
      ? `${this.name} knows no leader; ${majority}`
      : `${leader} was the last leader; ${majority}`;
  }

  /** Returns a function that withdraws the read. */
  private addReader(reader: (box: Box<S>) => void): () => void {
    this.readers.add(reader);
    if (this.readers.size === 1) this.host.soon(() => this.confirmReads());
    return () => {
      this.readers.delete(reader);
      this.reading?.delete(reader);
    };
  }

  private confirmReads(): void {
    if (this.reading !== undefined || this.readers.size === 0) return;
    const { readers } = this;
    [this.reading, this.readers] = [readers, new Set()];
    this.host.server.look(0, (result) => {
      this.reading = undefined;
      const isDisputed = this.host.server.firstGroup.checksums?.disputes.holdsClients === true;
      if (result.type === 'done' && !isDisputed)
        for (const reader of readers) reader(result.response);
      // The reads are retried until each call's own timeout.
      else this.readers = new Set([...readers, ...this.readers]);
      if (result.type === 'stopped') return;
      if (isDisputed) this.host.after(DISPUTE_RETRY, () => this.confirmReads());
      else this.host.soon(() => this.confirmReads());
    });
  }

  private async pursue(goal: Goal, options: ChangeOptions): Promise<void> {
    const refusal = whyNoName(goal.name);
    if (refusal !== undefined) throw new RejectedError(refusal);
    return this.call(options, (settle) => {
      let last: string | undefined;
      const cancel = this.host.server.membership.pursue(
        { ...goal, force: options.force === true },
        ({ state, reason }) => {
          last = reason;
          if (state === 'waiting') return;
          cancel();
          settle(state === 'reached' ? () => undefined : fails(new RejectedError(reason)));
        },
      );
      return { giveUp: cancelling(cancel, true), reason: () => last };
    });
  }

  private see(latest: View, box: Box<S>): void {
    const view = this.isHalted ? leaderless(latest) : latest;
    const before = this.seen;
    this.seen = { view, box };
    if (before === undefined) return;
    if (view.role !== before.view.role || view.leader !== before.view.leader)
      this.emit('role', this.status);
    if (box !== before.box && this.events.listenerCount('state') > 0)
      this.emit('state', this.state);
    if (this.isHalted) return;
    this.sender.follow(box);
    if (this.lineage.latest > 1) this.commands.resume();
  }

  /** Listeners run outside the server's turn, so that one that throws does not stop the server. */
  private emit<E extends keyof MemberEvents<S>>(event: E, value: MemberEvents<S>[E]): void {
    if (event === 'error' || this.events.listenerCount(event) > 0)
      queueMicrotask(() => this.events.emit(event, value));
  }
}
