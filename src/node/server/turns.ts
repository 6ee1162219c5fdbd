/**
 * A server's turn.
 *
 * In the specifications, an action changes a server's state and sends its messages in one atomic
 * step. A real server can crash between the two. If s1 sends its vote to s2 and crashes before the
 * vote is on its disk, it can vote for s3 after the restart, and the term has two leaders. Waiting
 * for the disk after every action would be safe, but slow. So a server works in turns:
 *
 *     idle --wake--> scheduled --turn--> writing --release--> idle
 *
 * 1. `turn` lets each group handle its pending input in memory, and collects the changed records.
 * 2. `write` stores all these records in one atomic write. Meanwhile it sends the messages that
 *    promise nothing about this write, such as a leader's new entries (`sendNow`).
 * 3. `release` runs once the write is durable, or at once if nothing has changed. It sends the
 *    other messages, such as votes and acknowledgements (`sendAfterWrite`). Then the groups apply
 *    committed entries and answer their clients.
 *
 * Input that arrives during a write waits for the next turn, so batches grow with the load.
 *
 * Invariant: turns never overlap, and no message or answer leaves before the state that it promises
 * is durable. So a crash loses at most one turn, on whose write nobody has relied. If a write fails
 * or a turn throws, the server stops, because the protocols tolerate crashes but not false
 * messages.
 *
 * The clock, the disk and the network are behind `World`, so the simulator runs this same code.
 *
 * Tests: the simulator's check `SentIsOnDisk` compares each promise that is sent with the simulated
 * disk, so it needs no crash to notice a fault.
 * test/conformance/clusters/simulation/planted.test.ts shows that the simulator catches an early
 * release, a vote that is not written, and a write that is split in two.
 */
import { assert } from '../../core/index.ts';
import type { View } from '../../replica/contract/runnable.ts';
import { DivergedError } from '../../replica/diverged.ts';
import { DivergenceError } from './checksums/digester.ts';
import { ApplyError, UnreadableError } from './contract/application.ts';
import type { Components, Router } from './router.ts';
import { ChunkError, DiskError } from './snapshots/chunks.ts';
import type { PeerMessage } from './world/messages.ts';
import type { Cancel, Change } from './world/world.ts';

/** Drives a server from its start until it stops or fails. */
export class Turns<V, O, R> {
  state: 'running' | 'stopping' | 'stopped' = 'running';
  failure: Error | undefined;
  readonly counts = { turns: 0, writes: 0 };
  private readonly server: Components<V, O, R>;
  private readonly router: Router<V, O, R>;
  private readonly flushTrace: () => void;
  private observer: (view: View, value: V) => void = () => {};
  private readonly failureListeners: ((error: Error) => void)[] = [];
  private onStopped: (() => void)[] = [];
  private phase: 'idle' | 'scheduled' | 'writing' = 'idle';
  /**
   * While this is set, sending a message does not schedule another turn, because the outbox is
   * about to be flushed.
   */
  private isReleasing = false;
  /**
   * Set from a stall of the disk until the next turn, because the groups' roles are out of date.
   */
  private isOutdated = false;
  private beatAt = 0;
  private cancelTick: Cancel = () => {};

  constructor(server: Components<V, O, R>, router: Router<V, O, R>, flushTrace: () => void) {
    this.server = server;
    this.router = router;
    this.flushTrace = flushTrace;
  }

  /** Call it once all components exist. */
  begin(): void {
    this.flushTrace();
    this.beatAt = this.server.world.now() + this.server.settings.heartbeat;
    this.tickLater();
    this.server.versions?.beat();
    // The first turn stores this run, and then greets the other servers.
    this.wake();
  }

  send(to: string, message: PeerMessage): void {
    if (this.server.control.disk.isStalled) return;
    this.router.queue(to, message);
    if (!this.isReleasing) this.wake();
  }

  wake(): void {
    if (this.phase !== 'idle' || this.state !== 'running') return;
    this.phase = 'scheduled';
    this.server.world.soon(() => this.guard(() => this.turn()));
  }

  /**
   * Stops the server if `f` throws, because a server with a broken invariant could harm the others.
   */
  guard(f: () => void): void {
    try {
      f();
    } catch (error) {
      if (
        error instanceof UnreadableError ||
        error instanceof ApplyError ||
        error instanceof ChunkError
      )
        return this.fail(error);
      if (error instanceof DivergedError || error instanceof DivergenceError)
        return this.fail(error);
      if (error instanceof DiskError) return this.fail(error.cause);
      // The message includes the stack, because the operator has no other way to locate the bug.
      this.fail(new Error(error instanceof Error ? error.stack : String(error), { cause: error }));
    }
  }

  /**
   * Calls `see` now and after each turn, with the group's view and its state. It replaces the
   * previous observer.
   */
  observe(see: (view: View, value: V) => void): void {
    this.observer = see;
    this.show();
  }

  shown<T extends View>(view: T): T | Omit<T, 'syncSource'> {
    return this.isOutdated || this.state === 'stopped' ? leaderless(view) : view;
  }

  stop(done: () => void): void {
    this.onStopped.push(done);
    if (this.state === 'stopped') return this.server.world.soon(() => this.stopped());
    if (this.state === 'stopping') return;
    this.state = 'stopping';
    // During a write, the ticks go on to notice a stall.
    if (this.phase === 'writing') return;
    this.cancelTick();
    this.server.world.soon(() => this.stopped());
  }

  /**
   * Calls `tell` when the server fails, before pending calls are answered. If it has already
   * failed, `tell` is called at once.
   */
  onFailure(tell: (error: Error) => void): void {
    if (this.failure === undefined) this.failureListeners.push(tell);
    else tell(this.failure);
  }

  /** Stops the server with this error. */
  fail(error: Error): void {
    if (this.state === 'stopped') return;
    this.state = 'stopped';
    this.failure = error;
    this.cancelTick();
    try {
      for (const tell of this.failureListeners) tell(error);
      this.answerAll(`the server has failed: ${error.message.split('\n', 1).join('')}`);
    } finally {
      this.server.world.fail(error);
      for (const done of this.onStopped.splice(0)) done();
    }
  }

  private turn(): void {
    const { role, term, voters } = this.server.firstGroup.loop.view;
    if (role === 'leader' && this.state === 'running') this.server.world.leads?.(term, voters);
    if (this.state !== 'running') return;

    assert(this.phase === 'scheduled', 'two turns at once');
    this.counts.turns += 1;
    this.isOutdated = false;

    const changes: Change[] = [];
    for (const group of this.server.groups) for (const change of group.turn()) changes.push(change);
    changes.push(...(this.server.versions?.changes() ?? []));
    changes.push(...this.server.rollbacks.changes(changes.length > 0));

    this.flushTrace();
    const { world, control } = this.server;
    if (world.afterTrace === undefined) return this.write(changes);

    // The turn must have no effect before it is in the trace log. Otherwise a kill would leave a
    // gap there.
    this.phase = 'writing';
    world.afterTrace(() => {
      control.disk.responded();
      if (this.state !== 'stopped') this.guard(() => this.write(changes));
    });
  }

  private write(changes: readonly Change[]): void {
    if (changes.length === 0) return this.release();

    this.phase = 'writing';
    this.counts.writes += 1;
    this.router.post();

    this.server.control.disk.writing();
    this.server.world.disk.write(changes, (error) => {
      this.server.control.disk.written();
      // After a failed write the disk's contents are unknown, so the server cannot keep any further
      // promise.
      if (error !== undefined) return this.fail(error);
      if (this.state === 'stopped') return;
      this.guard(() => {
        assert(this.phase === 'writing', 'a write has ended twice');
        this.release();
      });
    });
  }

  private release(): void {
    this.phase = 'idle';
    this.isReleasing = true;
    this.server.rollbacks.written();
    for (const g of this.server.groups) g.release();
    // Messages go out before entries are applied, because other servers wait for them.
    this.router.post();

    for (const g of this.server.groups) g.advance();
    this.server.versions?.update();
    this.isReleasing = false;
    this.router.post();

    this.show();
    this.server.control.turned();
    if (this.state === 'stopping') this.stopped();
  }

  /**
   * Schedules the next tick, no later than the next heartbeat or election timeout. Rounding
   * election timeouts to ticks would make servers collide.
   */
  private tickLater(): void {
    const { heartbeat, election } = this.server.settings;
    const now = this.server.world.now();
    const due = Math.min(
      election / 10,
      this.beatAt - now,
      ...this.server.groups.map((g) => g.loop.timers.untilElection(g.loop.view)),
    );
    const period = Math.max(1, this.server.control.disk.isStalled ? heartbeat : due);

    this.cancelTick = this.server.world.after(period, () => {
      const beat = this.server.world.now() >= this.beatAt;
      // Missed heartbeats are skipped.
      if (beat)
        this.beatAt +=
          heartbeat * Math.ceil((this.server.world.now() - this.beatAt + 1) / heartbeat);
      this.guard(() => this.tick(beat, period));
      if (this.state !== 'stopped') this.tickLater();
    });
  }

  private tick(beat: boolean, period: number): void {
    if (this.phase === 'writing') this.server.control.disk.waiting(period);
    const { stall } = this.server.control.disk;
    if (stall !== undefined) return this.stalled(stall);
    if (this.state !== 'running') return;
    for (const g of this.server.groups) g.tick(beat, period);

    if (!beat) return;
    this.server.versions?.beat();
    this.server.reports.beat();
    this.server.rollbacks.beat();
  }

  /**
   * The protocols can step down only in the turn after the write, so the status anticipates that.
   */
  private stalled(cause: string): void {
    if (!this.isOutdated) {
      this.isOutdated = true;
      for (const { loop } of this.server.groups) loop.resign();
      this.show();
    }
    for (const g of this.server.groups) g.stalled(cause);
    if (this.state === 'stopping') this.stopped();
  }

  private show(): void {
    const group = this.server.firstGroup;
    this.observer(this.shown(group.loop.status()), group.machine.value());
  }

  private stopped(): void {
    if (this.state !== 'stopped') {
      this.state = 'stopped';
      this.cancelTick();
      this.answerAll(this.server.control.disk.explain('the server was stopped'));
      this.server.world.disk.close();
    }
    for (const done of this.onStopped.splice(0)) done();
  }

  private answerAll(message: string): void {
    for (const g of this.server.groups) g.stop(message);
    this.server.cuts.stop(message);
  }
}

/** The view to show for a server that takes no turns, and so neither leads nor follows anybody. */
export function leaderless<T extends View>({ syncSource: _, ...view }: T): Omit<T, 'syncSource'> {
  return { ...view, role: view.role === 'learner' ? 'learner' : 'follower', leader: undefined };
}
