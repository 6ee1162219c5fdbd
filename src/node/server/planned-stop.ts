import type { Server } from './contract/server.ts';
import type { Control, Controlled } from './monitoring/control.ts';
import type { Emit } from './monitoring/events.ts';
import { STOPPING } from './requests/gateway.ts';
import { type Clock, sleep, until } from './world/waiting.ts';

/**
 * The steps before a server exits on request: it finishes the operations that it has accepted, and
 * then transfers leadership.
 */

/**
 * Milliseconds for finishing the accepted operations, and then for the leadership transfer. Without
 * a quorum, neither can succeed.
 */
const TIMEOUTS = { drain: 3000, transfer: 3000 } as const;
/**
 * A successor must apply within this many milliseconds what was committed when the search began.
 */
const CATCH_UP = 500;
/**
 * Milliseconds for which a leader appends no commands, so that its successor gets the whole log and
 * wins the election.
 */
const HOLD = 300;
/** Milliseconds for which a voter's answer is awaited. */
const ANSWER = 200;
const POLL = 5;

export interface StopParts {
  readonly server: Pick<Server<never, unknown>, 'change'>;
  readonly control: Control;
  readonly isConnected: (server: string) => boolean;
  readonly hasFailed: () => boolean;
  readonly emit: Emit;
}

/**
 * The clients of a server that accept commands of their own, and submit them in several steps or
 * later.
 */
export interface Clients {
  /** Whether all accepted commands are answered. */
  isIdle(): boolean;
  /** Called when they are idle or the time is up. The server accepts no operations after that. */
  halt(): void;
}

/** The leadership transfer of one group. */
class LeadershipTransfer {
  private readonly p: StopParts;
  private readonly n: number;
  private readonly group: Controlled['group'];
  private readonly clock: Clock;
  private readonly end: number;
  /** The voters that were already asked to take over. */
  private readonly tried: Set<string> = new Set();

  constructor(p: StopParts, n: number, group: Controlled['group']) {
    [this.p, this.n, this.group, this.clock] = [p, n, group, p.control.clock];
    this.end = this.clock.now() + TIMEOUTS.transfer;
  }

  /** Returns the reason if this server is still the leader at the end. */
  async run(): Promise<string | undefined> {
    while (this.leads()) {
      if (this.clock.now() >= this.end) return 'no voter caught up and took over in time';
      if (this.others().length === 0) return 'no other voter is connected';
      const successor = await this.successor();
      if (successor === 'nobody') return 'the other voters are stopping too';
      if (successor !== undefined) await this.transfer(successor.name);
    }
    if (this.tried.size === 0) return undefined;
    // The successor may need this server's vote, and the other servers need to hear of the
    // successor.
    const { self, heartbeat } = this.p.control.settings;
    await this.until(
      () =>
        (this.group.loop.view.leader ?? self) !== self ||
        this.others().length === 0 ||
        this.p.hasFailed(),
      this.end,
    );
    await sleep(Math.min(heartbeat, HOLD), this.clock);
    return undefined;
  }

  private until(holds: () => boolean, end: number): Promise<boolean> {
    return until(holds, Math.min(end, this.end) - this.clock.now(), this.clock);
  }

  private leads(): boolean {
    return (
      this.group.loop.view.role === 'leader' &&
      !this.p.hasFailed() &&
      !this.p.control.disk.isStalled
    );
  }

  private others(): readonly string[] {
    return this.group.loop.view.voters.filter(
      (name) => name !== this.p.control.settings.self && this.p.isConnected(name),
    );
  }

  /** Finds the voter with the longest log among those that keep up. */
  private async successor(): Promise<{ readonly name: string } | 'nobody' | undefined> {
    const { commit } = this.group.loop.view;
    const end = Math.min(this.end, this.clock.now() + CATCH_UP);
    while (this.leads() && this.others().length > 0 && this.clock.now() < end) {
      const voters = await Promise.all(
        this.others().map(async (name) => ({
          name,
          standing: await this.p.control.ask(this.n, name, ANSWER),
        })),
      );
      if (voters.length > 0 && voters.every(({ standing }) => standing?.isStopping))
        return 'nobody';
      const fit = voters
        .flatMap(({ name, standing }) => (standing === undefined ? [] : [{ name, ...standing }]))
        .filter(({ obstacle, applied }) => obstacle === undefined && applied >= commit)
        .toSorted((a, b) => b.last - a.last || b.applied - a.applied);
      const best = fit.find(({ name }) => !this.tried.has(name)) ?? fit[0];
      if (best !== undefined) return best;
      await sleep(4 * POLL, this.clock);
    }
    return undefined;
  }

  /**
   * Pull-based Raft transfers leadership only to a voter with the whole log, which needs a pause in
   * the writes.
   */
  private async transfer(j: string): Promise<void> {
    this.tried.add(j);
    const end = Math.min(this.end, this.clock.now() + HOLD);
    const ask = (): Promise<string | undefined> =>
      new Promise((done) => this.p.server.change(this.n, { type: 'TransferLeadership', j }, done));
    this.group.hold(HOLD);
    while (this.leads() && this.clock.now() < end && (await ask()) !== undefined)
      await sleep(POLL, this.clock);
    await this.until(() => !this.leads(), end);
    this.group.hold(0);
    // Clients are served for a while before the next attempt.
    await this.until(() => !this.leads(), this.clock.now() + HOLD);
  }
}

/** Prepares a server for its exit, within the sum of `TIMEOUTS`. */
export async function prepareStop(p: StopParts, clients: Clients): Promise<void> {
  const { control, emit, hasFailed } = p;
  control.isStopping = true;
  if (!hasFailed()) emit({ level: 'info', event: 'stopping', reason: 'a stop was requested' });
  const { clock } = control;
  const end = clock.now() + TIMEOUTS.drain;
  const drain = (isIdle: () => boolean): Promise<boolean> =>
    until(() => isIdle() || hasFailed(), end - clock.now(), clock);
  // The state in memory is the last chance to replace chunks that another program has deleted.
  for (const { group } of control.groups) group.snapshots.checkChunks();
  const isDone = (): boolean =>
    clients.isIdle() && control.groups.every(({ group }) => group.snapshots.isRestartable);
  // Without waiting clients, the refusals begin before this function returns.
  const areClientsDone = isDone() || (await drain(isDone));
  clients.halt();
  control.isRefusing = true;
  if (!(await drain(() => control.isIdle)) || !areClientsDone) {
    emit({
      level: 'warn',
      event: 'stop-unfinished',
      reason: `some commands did not finish within ${TIMEOUTS.drain} ms`,
    });
    for (const { group } of control.groups) group.gateway.refuseUnsent(STOPPING);
  }
  await Promise.all(
    control.groups.map(async ({ group }, n) => {
      const reason = await new LeadershipTransfer(p, n, group).run();
      if (reason !== undefined && group.loop.view.voters.length > 1)
        emit({ level: 'info', event: 'no-handover', group: n, reason });
    }),
  );
}
