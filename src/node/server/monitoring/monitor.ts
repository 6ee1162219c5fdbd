import { membersOf } from '../../../replica/elections.ts';
import { ApplyError } from '../contract/application.ts';
import type { GroupStatus, Status } from '../contract/server.ts';
import { messageOf } from '../world/errors.ts';
import type { Control, Controlled } from './control.ts';
import type { Emit, ServerEvent } from './events.ts';
import type { Latencies } from './histogram.ts';
import type { Leadership } from './history.ts';
import type { Lag } from './lag.ts';
import { type Limit, memoryLimits, reserveOf, type Space } from './resources.ts';

/**
 * Looks at a running server a few times a second, and logs what has changed. It runs on its own
 * timer, so writes do not wait for it.
 */

export interface GroupOverview extends GroupStatus {
  readonly leadership: Leadership;
  readonly leaderChanges: number;
  /** This server, and the other members that have sent a report since it started. */
  readonly lag: readonly Lag[];
}

/** A server's status, with the monitor's measurements. */
export interface Overview extends Status {
  readonly groups: readonly GroupOverview[];
  readonly isStopping: boolean;
  /** The other members. `reportSeconds` is the age of the latest report. */
  readonly peers: readonly {
    readonly server: string;
    readonly isConnected: boolean;
    readonly reportSeconds?: number;
  }[];
  /**
   * By how many seconds the clock of this server, and of each member that has sent a report, is
   * ahead of the cluster's date. It is 0 for a clock that agrees with that date.
   */
  readonly clocks: readonly { readonly server: string; readonly secondsAhead: number }[];
  /** Absent until the first measurement. */
  readonly bytes?: Space;
  readonly disk: {
    readonly isSlow: boolean;
    readonly isNearlyFull: boolean;
    readonly writes: Latencies;
  };
  readonly limits: readonly Limit[];
}

interface MonitorParts {
  readonly status: () => Status;
  readonly control: Control;
  readonly measureSpace: () => Promise<Space>;
  /** Returns `undefined` if the server is connected. */
  readonly whyUnreachable: (server: string) => string | undefined;
  readonly emit: Emit;
}

/** All times are in milliseconds. */
const LOOK = 200;
const MEASURE_SPACE = 5000;
/**
 * How long the line about a change of leader waits for the leader's explanation, or for the end of
 * an election.
 */
const EXPLANATION = 1000;
/** Peers have this long to connect after the start. */
const GRACE = 3000;
/**
 * The disk is slow from a write that takes `SLOW_WRITE`, until there was no such write for `CALM`.
 * A limit stays reached for `CALM`, too.
 */
const SLOW_WRITE = 500;
const CALM = 10_000;
/** A member is behind from a lag of `BEHIND`, until its lag is below `CAUGHT_UP`. */
const BEHIND = 10_000;
const CAUGHT_UP = 2000;
/**
 * A limit is near from the share `NEAR`, until its use is below `CLEAR`. The gap keeps a steady use
 * from flooding the log.
 */
const NEAR = 0.8;
const CLEAR = 0.7;

export class Monitor {
  private readonly p: MonitorParts;
  private readonly sources: (() => readonly Limit[])[] = [memoryLimits];
  /** The last logged state of each subject. */
  private readonly states: Map<string, string> = new Map();
  private readonly refusals: Map<string, { readonly count: number; readonly at: number }> =
    new Map();
  /** For how many looks a change of leader has waited to be logged. */
  private readonly looksAt: WeakMap<Leadership, number> = new WeakMap();
  private readonly began: number = performance.now();
  private readonly timer: NodeJS.Timeout;
  private space: Space | undefined;
  private measuredAt: number = Number.NEGATIVE_INFINITY;
  private slowAt: number = Number.NEGATIVE_INFINITY;
  private isClosed = false;

  constructor(p: MonitorParts) {
    this.p = p;
    this.timer = setInterval(() => this.look(), LOOK).unref();
    void this.measureSpace();
  }

  /** Adds limits of the application. */
  watch(limits: () => readonly Limit[]): void {
    this.sources.push(limits);
  }

  overview(): Overview {
    const { control, whyUnreachable } = this.p;
    const status = this.p.status();
    const now = performance.now();
    const groups = status.groups.flatMap((group) => {
      const history = control.groups[group.group]?.history;
      return history === undefined
        ? []
        : [
            {
              ...group,
              leadership: history.leadership,
              leaderChanges: history.leaderChanges,
              lag: control.lag(group.group),
            },
          ];
    });
    const others = [...new Set(groups.flatMap(membersOf))].filter((name) => name !== status.self);
    const peers = others.map((server) => {
      const at = control.reports.of(server)?.at;
      return {
        server,
        isConnected: whyUnreachable(server) === undefined,
        ...(at !== undefined && { reportSeconds: Math.round(now - at) / 1000 }),
      };
    });
    const clocks = [status.self, ...others].flatMap((server) => {
      const report = server === status.self ? control.reports : control.reports.of(server);
      return report === undefined ? [] : [{ server, secondsAhead: report.clockAhead / 1000 }];
    });
    const disk = {
      isSlow: this.states.get('disk speed') === 'disk-slow',
      isNearlyFull: this.states.get('disk space') === 'disk-nearly-full',
      writes: control.disk.writeTimes.read(),
    };
    const pending = Math.max(...control.groups.map(({ group }) => group.gateway.pending));
    const limits = [
      ...this.sources.flatMap((source) => source()),
      { name: 'pending_operations', used: pending, max: control.settings.gateway.window },
    ];
    return {
      ...status,
      groups,
      isStopping: control.isStopping,
      peers,
      clocks,
      ...(this.space && { bytes: this.space }),
      disk,
      limits,
    };
  }

  /** Logs the error that has stopped the server. */
  failed(error: Error): void {
    this.close();
    const isDisk = [error, error.cause].some((one) => one instanceof Error && 'syscall' in one);
    this.p.emit({
      level: 'error',
      event: isDisk && !(error instanceof ApplyError) ? 'disk-failed' : 'failed',
      reason: error.message,
    });
  }

  /** Logs the changes that are still pending, and stops looking. */
  close(): void {
    this.isClosed = true;
    clearInterval(this.timer);
    for (const [n, controlled] of this.p.control.groups.entries()) this.logHistory(n, controlled);
  }

  private look(): void {
    const { groups, peers, clocks, limits } = this.overview();
    for (const { server } of peers) this.logPeer(server);
    for (const { server, secondsAhead } of clocks) this.logClock(server, secondsAhead);
    this.logDispute();
    for (const [n, controlled] of this.p.control.groups.entries()) this.logHistory(n, controlled);
    for (const group of groups) {
      this.logSnapshot(group);
      this.logSaving(group);
      this.logRollback(group);
      for (const lag of group.lag) this.logLag(group.group, lag);
    }
    for (const limit of limits) this.logLimit(limit);
    this.logDiskSpeed();
    if (performance.now() - this.measuredAt >= MEASURE_SPACE) void this.measureSpace();
  }

  /**
   * Logs an event if the subject's state has changed.
   * @param isNormal whether the subject starts in this state
   */
  private enter(
    subject: string,
    event: ServerEvent,
    isNormal = false,
    state: string = event.event,
  ): void {
    const before = this.states.get(subject);
    if (before === state || (before === undefined && isNormal)) return;
    this.states.set(subject, state);
    this.p.emit(event);
  }

  private logHistory(group: number, { history }: Controlled): void {
    const { control, emit } = this.p;
    const { leader, cause } = history.leadership;
    if (leader !== undefined && cause === 'unknown' && !this.isClosed)
      void control
        .ask(group, leader, LOOK)
        .then((standing) => standing && history.learn(standing.leadership));
    for (let next = history.leaders[0]; next !== undefined; next = history.leaders[0]) {
      const isLast = history.leaders.length === 1;
      // The moment without a leader during a successful election gets no line of its own.
      const isElection =
        next.leader === undefined && (next.cause === 'handover' || next.cause === 'election');
      const looks = (this.looksAt.get(next) ?? 0) + 1;
      this.looksAt.set(next, looks);
      const mayWait = isLast && !this.isClosed && looks * LOOK <= EXPLANATION;
      if (mayWait && (isElection || next.cause === 'unknown')) break;
      history.leaders.shift();
      if (isElection && !isLast) continue;
      const kind =
        next.leader === undefined
          ? ({ level: 'warn', event: 'no-leader' } as const)
          : ({ level: 'info', event: 'leader' } as const);
      emit({ ...kind, group, ...next, since: new Date(next.since).toISOString() });
    }
    for (const event of history.events.splice(0)) emit({ group, ...event });
  }

  private logPeer(peer: string): void {
    const reason = this.p.whyUnreachable(peer);
    const subject = `peer ${peer}`;
    if (reason === undefined)
      this.enter(subject, {
        level: 'info',
        event: 'peer-up',
        peer,
        reason: 'the connection is established',
      });
    else
      this.enter(
        subject,
        { level: 'warn', event: 'peer-down', peer, reason },
        performance.now() - this.began < GRACE,
      );
  }

  private logClock(member: string, secondsAhead: number): void {
    const subject = `clock ${member}`;
    if (secondsAhead === 0) {
      const reason = `the clock of ${member} agrees with the cluster's date`;
      return this.enter(subject, { level: 'info', event: 'clock-right', member, reason }, true);
    }
    const difference = `${Math.abs(secondsAhead)} s ${secondsAhead > 0 ? 'ahead of' : 'behind'}`;
    const reason = `the clock of ${member} is ${difference} the cluster's date: check the clocks of the servers`;
    this.enter(subject, { level: 'error', event: 'clock-wrong', member, secondsAhead, reason });
  }

  private logDispute(): void {
    const reason = this.p.control.groups
      .map(({ group }) => group.clock.whyDisputed)
      .find((why) => why !== undefined);
    if (reason !== undefined) this.enter('time', { level: 'error', event: 'time-unknown', reason });
    else
      this.enter(
        'time',
        { level: 'info', event: 'time-known', reason: "the voters' clocks no longer disagree" },
        true,
      );
  }

  private logSnapshot({ group, snapshot }: GroupStatus): void {
    const { receiving } = snapshot;
    if (receiving === undefined) this.states.delete(`receiving ${group}`);
    else {
      const reason = 'this server needs entries that the sender has compacted';
      this.enter(`receiving ${group}`, {
        level: 'info',
        event: 'snapshot-receiving',
        group,
        ...receiving,
        reason,
      });
    }
  }

  private logSaving({ group, snapshot: { failure, lostChunks = 0 } }: GroupStatus): void {
    const subject = `saving ${group}`;
    if (failure === undefined) {
      const reason = 'the state can be saved again';
      this.enter(subject, { level: 'info', event: 'snapshot-recovered', group, reason }, true);
    } else
      this.enter(subject, { level: 'error', event: 'snapshot-failed', group, reason: failure });
    if (lostChunks === 0) return;
    const reason = `another program has deleted ${lostChunks} chunk files, so this server saves its state again: keep cleaning jobs out of the data directory`;
    const event = { level: 'error', event: 'chunks-lost', group, reason } as const;
    this.enter(`chunks ${group}`, event, false, String(lostChunks));
  }

  private logRollback({ group, recovery }: GroupStatus): void {
    const noticedBy = this.p.control.rollbacks.witness;
    if (noticedBy === undefined) return;
    const subject = `rollback ${group}`;
    // A recovery that began and ended between two looks gets both lines.
    if (recovery !== undefined || !this.states.has(subject)) {
      const { state = 'catching-up', waitingFor = [], blockedBy } = recovery ?? {};
      const next = state === 'waiting' ? `waits for ${waitingFor.join(', ')}` : 'must catch up';
      const advice =
        blockedBy === undefined
          ? ''
          : `. No voter that can win has the list of voters that ${blockedBy} has: if no leader is elected, stop ${blockedBy} and recover without it`;
      const reason = `the data directory is an old copy, because it lacks writes that ${noticedBy} remembers; this server ${next}${advice}`;
      this.enter(
        subject,
        { level: 'error', event: 'rollback', group, state, waitingFor, noticedBy, reason },
        false,
        state + advice,
      );
    }
    if (recovery === undefined)
      this.enter(subject, {
        level: 'info',
        event: 'rollback-recovered',
        group,
        reason: 'this server has caught up, and may vote again',
      });
  }

  private logLag(group: number, { server: member, entries, seconds }: Lag): void {
    const subject = `lag ${group} ${member}`;
    const fields = { group, member, entries, seconds };
    if (1000 * seconds >= BEHIND)
      this.enter(subject, {
        level: 'warn',
        event: 'behind',
        ...fields,
        reason: `${member} has not applied entries that are ${seconds} s old`,
      });
    else if (1000 * seconds < CAUGHT_UP)
      this.enter(
        subject,
        {
          level: 'info',
          event: 'caught-up',
          ...fields,
          reason: `${member} applies recent entries again`,
        },
        true,
      );
  }

  private logLimit({ name: limit, used, max, refusals = 0 }: Limit): void {
    const now = performance.now();
    if (refusals > (this.refusals.get(limit)?.count ?? 0) || used >= max)
      this.refusals.set(limit, { count: refusals, at: now });
    const subject = `limit ${limit}`;
    const fields = { limit, used, max, reason: `${used} of ${max} are in use` };
    if (now - (this.refusals.get(limit)?.at ?? Number.NEGATIVE_INFINITY) < CALM)
      this.enter(subject, {
        level: 'error',
        event: 'limit-reached',
        ...fields,
        reason: `the use has reached ${max}`,
      });
    else if (used >= NEAR * max)
      this.enter(subject, { level: 'warn', event: 'limit-near', ...fields });
    else if (used < CLEAR * max)
      this.enter(subject, { level: 'info', event: 'limit-cleared', ...fields }, true);
  }

  private logDiskSpeed(): void {
    const { stall } = this.p.control.disk;
    if (stall === undefined) this.states.delete('disk stall');
    else this.enter('disk stall', { level: 'error', event: 'disk-stalled', reason: stall });
    const took = Math.round(this.p.control.disk.takeLongestWrite());
    if (took >= SLOW_WRITE) {
      this.slowAt = performance.now();
      this.enter('disk speed', {
        level: 'warn',
        event: 'disk-slow',
        seconds: took / 1000,
        reason: `a write has taken ${took} ms`,
      });
    } else if (performance.now() - this.slowAt >= CALM) {
      const reason = `no write has taken ${SLOW_WRITE} ms for ${CALM / 1000} s`;
      this.enter(
        'disk speed',
        { level: 'info', event: 'disk-recovered', after: 'disk-slow', reason },
        true,
      );
    }
  }

  private async measureSpace(): Promise<void> {
    this.measuredAt = Number.POSITIVE_INFINITY;
    const space = await this.p.measureSpace().catch(messageOf);
    this.measuredAt = performance.now();
    if (this.isClosed) return;
    if (typeof space === 'string')
      return this.enter('disk space', { level: 'warn', event: 'disk-unmeasured', reason: space });
    this.space = space;
    const free = space.diskFree;
    const reserve = Math.round(reserveOf(space));
    const fields = {
      free,
      reserve,
      reason: `${free} bytes are free, and the server should have ${reserve}`,
    };
    if (free < reserve)
      this.enter('disk space', { level: 'warn', event: 'disk-nearly-full', ...fields });
    else if (CLEAR * free >= NEAR * reserve)
      this.enter(
        'disk space',
        { level: 'info', event: 'disk-recovered', after: this.states.get('disk space'), ...fields },
        true,
      );
  }
}
