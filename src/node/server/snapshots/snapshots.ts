import { propertiesOf } from '../../../core/assert.ts';
import { assert, read } from '../../../core/index.ts';
import type { MachineAt } from '../../../replica/contract/runnable.ts';
import type { Loop } from '../../../replica/loop.ts';
import type { Replica } from '../../../replica/replica.ts';
import type { Journal } from '../checksums/journal.ts';
import { type EmbeddedApplication, UnreadableError } from '../contract/application.ts';
import type { Settings, SnapshotStatus } from '../contract/server.ts';
import { linesOf, splitSnapshot } from '../state/snapshot-format.ts';
import type { Replicated } from '../state/state-machine.ts';
import type { ChunkEnvelope, FetchEnvelope, OfferEnvelope } from '../world/envelope.ts';
import type { Cancel, ChunkStore, World } from '../world/world.ts';
import { Builder, type Failure } from './builder.ts';
import { Chunks, type Guard } from './chunks.ts';
import { load, loadPortions } from './loader.ts';
import {
  chunksOf,
  decodeManifest,
  encodeManifest,
  isManifest,
  type Manifest,
  total,
} from './manifest.ts';
import { Transfer } from './transfer.ts';

/** The most characters in a chunk, unless one line is longer. */
const MAX_CHUNK = 2 ** 20;
/**
 * A new base waits this many election timeouts for other servers to confirm its state. The limit
 * keeps the log from growing without end.
 */
const CONFIRMATION = 2;
/** Milliseconds between two checks that the chunks of an idle server are still on the disk. */
const CHUNK_CHECK = 5000;

/** What the snapshots of a group need from the server. */
export interface SnapshotParts<V, O, R> {
  readonly group: number;
  readonly settings: Settings;
  readonly app: EmbeddedApplication<V, O, R>;
  readonly world: World;
  readonly replica: Replica;
  readonly machine: Replicated<V, O, R>;
  readonly journal?: Journal<V, R> | undefined;
  readonly guard: Guard;
  /** Schedules a turn. */
  readonly wake: () => void;
  /** Sends an envelope without waiting for a turn. */
  readonly sendAtOnce: (to: string, envelope: FetchEnvelope | ChunkEnvelope) => void;
  /** The transfers of all groups of this server. */
  readonly transfers: Set<Transfer>;
}

/** What they need from the group. */
interface Owner {
  readonly loop: Loop<unknown>;
  /**
   * Whether the state machine is in the middle of some work, so that it can be neither saved nor
   * replaced.
   */
  isBusy(): boolean;
  /** See `Disputes.isConfirmed`. */
  isConfirmed(position: number): boolean;
  /**
   * The snapshot of another server will replace the state machine. Called in every turn until then.
   */
  received(): void;
  /** The state machine was replaced. */
  loaded(): void;
  /** Gets some entry appended to the log. */
  touchLog(): void;
}

/** The parts that handle the chunks on the disk. */
interface OnDisk {
  readonly chunks: Chunks;
  readonly builder: Builder;
  readonly transfer: Transfer;
}

/**
 * Takes, sends and loads the snapshots of one group (docs/design/server.md).
 * A snapshot is a manifest of chunks on the disk, as spec/storage/ServerSnapshots.tla specifies. A
 * whole snapshot (see snapshot-format.ts) is still loaded, and then replaced with chunks.
 */
export class Snapshots<V, O, R> {
  /** Why the state cannot be saved. */
  failure: Error | undefined;
  /** Is called when saving begins to fail, unless a caller of `request` gets the error. */
  onFailure: (error: Error) => void = () => {};
  private readonly p: SnapshotParts<V, O, R>;
  private readonly owner: Owner;
  private readonly disk: OnDisk;
  /** The protocol's snapshot, the position of its base, and its manifest if it is one. */
  private held: {
    readonly at: MachineAt | undefined;
    readonly base: number;
    readonly manifest?: Manifest;
  } = { at: undefined, base: 0 };
  private loading: { readonly manifest?: Manifest } | undefined;
  private unconfirmed: { readonly base: number; readonly until: number } | undefined;
  /** The callers of `request`, each with the position that the base must reach. */
  private readonly requests: Map<(result: number | Error) => void, number> = new Map();
  /** The manifests in messages that the protocol has not handled yet. */
  private delivered: Manifest[] = [];
  private checkedAt = Number.NEGATIVE_INFINITY;
  /** The value of `Chunks.lost` when the builder last checked its chunks. */
  private lostBefore = 0;
  private hasGarbage = false;
  private postponedUntil = Number.NEGATIVE_INFINITY;
  /**
   * The end of the log at the start, or during the last transfer. The chunks that either left
   * behind are of no use once a later entry is committed.
   */
  private leftAt: number;
  private readonly isStarted: boolean = false;
  /** The index of the snapshot that was on the disk at the start. */
  private readonly firstIndex: number | undefined;

  /** Loads the snapshot, or starts to load it in the background. @throws Error if it is damaged */
  constructor(p: SnapshotParts<V, O, R>, owner: Owner) {
    [this.p, this.owner] = [p, owner];
    this.disk = this.open(p.world.chunks);
    if (p.journal !== undefined) p.journal.onLoss = (error) => this.lost(error);
    this.firstIndex = p.replica.machineAt()?.index;
    this.follow();
    // Unused chunks stay for now, because they may belong to a transfer that will resume.
    this.hasGarbage = false;
    this.leftAt = owner.loop.view.last;
    this.isStarted = true;
  }

  /**
   * Whether the state machine is behind the protocol's snapshot. Entries must not be applied until
   * then.
   */
  get isLoading(): boolean {
    return this.loading !== undefined;
  }

  /** The position of the snapshot's base. A restart executes the commands after it again. */
  get base(): number {
    return this.held.base;
  }

  /**
   * Saves the whole state, even if no snapshot is due. `done` gets the snapshot's index once it is
   * durable, or the reason why the state cannot be saved.
   */
  request(done: (result: number | Error) => void): Cancel {
    // A snapshot needs a new entry, which `tick` provides.
    this.requests.set(done, this.p.machine.commands() + 1);
    return () => void this.requests.delete(done);
  }

  /** Whether a restart would find all chunks of the snapshot, or there is no way to mend it. */
  get isRestartable(): boolean {
    const { manifest } = this.held;
    if (manifest === undefined || this.failure !== undefined) return true;
    return chunksOf(manifest).every(({ name }) => this.disk.chunks.has(name));
  }

  /** Looks for chunks that another program has deleted. The next turn writes them again. */
  checkChunks(): void {
    this.checkedAt = this.p.world.now();
    this.p.guard(() => this.disk.chunks.refresh());
  }

  /**
   * A link has a backlog, so the log is kept for now. Otherwise a slow member would get the same
   * data as entries and as a snapshot.
   */
  postpone(): void {
    this.postponedUntil = this.p.world.now() + this.p.settings.election;
  }

  /** Records a log value that was just applied. @param from the number of commands before it */
  applied(value: string, from: number): void {
    this.disk.builder.add({ value, from, to: this.p.machine.commands() });
  }

  /** Compacts the log if a snapshot is due. Call it at the start of a turn. */
  shorten(): void {
    const { replica, machine } = this.p;
    const isBehind = (this.held.at?.index ?? 0) > machine.applied();
    if (replica.hasSnapshots && !this.owner.isBusy() && !isBehind) this.takeIfDue();
  }

  /**
   * Brings the state machine up to the protocol's snapshot. Call it after the protocol has handled
   * the turn's messages.
   * @throws Error if it is damaged
   */
  follow(): void {
    this.look();
    if (this.delivered.length > 0) this.delivered = [];
    this.install();
  }

  /** Answers requests, and deletes unused chunks. Call it when the protocol's state is durable. */
  collect(): void {
    for (const [done, position] of this.requests)
      if (position <= this.base && this.requests.delete(done)) done(this.held.at?.index ?? 0);
    if (this.owner.loop.view.commit > this.leftAt)
      [this.hasGarbage, this.leftAt] = [true, Number.POSITIVE_INFINITY];
    if (!this.hasGarbage) return;
    this.hasGarbage = false;
    const { chunks, builder, transfer } = this.disk;
    const manifests = [this.held.manifest, this.loading?.manifest, ...this.delivered].filter(
      (one) => one !== undefined,
    );
    chunks.keepOnly([...manifests.flatMap(chunksOf), ...builder.used(), ...transfer.used()]);
  }

  tick(): void {
    const { loop } = this.owner;
    if (this.p.world.now() - this.checkedAt >= CHUNK_CHECK) this.checkChunks();
    // A leader that is still loading would keep all clients waiting.
    if (this.isLoading) loop.timers.abstain();
    else if (this.requests.size > 0 && (this.wantedBase() === 0 || loop.applied < loop.view.first))
      this.owner.touchLog();
    // A candidate of MultiPaxos needs no timeout to try again after it has received a snapshot.
    if (this.isLoading && loop.view.role === 'leader') loop.resign();
    const { transfer } = this.disk;
    if (!transfer.isReceiving) return;
    this.leftAt = loop.view.last;
    transfer.tick(loop.view.commit);
    // The sender is alive, because another group gets its chunks.
    if (transfer.isWaiting) loop.timers.restart();
  }

  /** The kind of envelope for a protocol's message. */
  kindOf(m: unknown): 'protocol' | 'offer' {
    return isManifest(this.snapshotIn(m)) ? 'offer' : 'protocol';
  }

  /** Returns false if the envelope is invalid or of no use. */
  receive(from: string, envelope: OfferEnvelope | FetchEnvelope | ChunkEnvelope): boolean {
    const { disk } = this;
    const { loop } = this.owner;
    // Any envelope shows a leader that the server is up.
    loop.timers.heard(from);
    if (envelope.kind === 'offer') return this.offered(from, envelope.m);
    if (envelope.kind === 'fetch') disk.transfer.serve(from, envelope);
    else if (!disk.transfer.received(envelope)) return false;
    // This server gets no heartbeats before it has the snapshot, and could not win an election
    // anyway.
    else loop.timers.restart();
    return true;
  }

  status(): SnapshotStatus {
    const { at, manifest } = this.held;
    const receiving = this.disk.transfer.progress();
    return {
      index: at?.index ?? 0,
      bytes: manifest
        ? total(chunksOf(manifest), 'bytes')
        : (at?.machine.reduce((sum, text) => sum + text.length, 0) ?? 0),
      isChunked: manifest !== undefined,
      isLoading: this.isLoading,
      ...(receiving && { receiving }),
      ...(this.failure && { failure: this.failure.message }),
      ...(this.disk.chunks.lost > 0 && { lostChunks: this.disk.chunks.lost }),
    };
  }

  private open(store: ChunkStore): OnDisk {
    const {
      group,
      settings,
      app,
      world,
      machine,
      guard,
      wake,
      transfers,
      sendAtOnce: send,
    } = this.p;
    const threshold = settings.snapshotSize;
    const chunks = new Chunks(store, group, guard);
    const live = {
      count: () => machine.commands(),
      size: () => Math.max(0, Math.round(app.size?.(machine.value()) || 0)),
      lines: () => linesOf(app, machine.current()),
      initialLines: () => linesOf(app, machine.initial()),
      report: (failure: Failure | undefined) => this.report(failure),
    };
    const builder = new Builder(
      { chunks, world, guard, wake, chunkLength: Math.min(MAX_CHUNK, threshold / 4) },
      live,
      threshold,
    );
    // While a snapshot loads, the builder still has the files of the one before.
    const own = (): ReturnType<Builder['files']> =>
      this.isLoading ? this.held.manifest : builder.files();
    return {
      chunks,
      builder,
      transfer: new Transfer({
        group,
        chunks,
        world,
        election: settings.election,
        own,
        send,
        transfers,
      }),
    };
  }

  /** A checksum has found a loss. It may be in the middle of an entry, so no base is started. */
  private lost(error: Error): void {
    if (this.failure === undefined)
      this.disk.builder.fail({ error, count: this.p.machine.commands() });
  }

  private report(failure: Failure | undefined): void {
    const isNew = this.failure === undefined;
    this.failure = failure?.error;
    this.p.journal?.suspectCodec(failure !== undefined);
    if (failure === undefined) return;
    this.hasGarbage = true;
    const refused = [...this.requests].filter(([, position]) => position <= failure.count);
    for (const [done] of refused) {
      this.requests.delete(done);
      done(failure.error);
    }
    if (isNew && refused.length === 0) this.onFailure(failure.error);
  }

  /** Returns false if the builder has lost a chunk, and so has started over. */
  private hasAllChunks(): boolean {
    const { builder, chunks } = this.disk;
    if (chunks.lost === this.lostBefore) return true;
    this.lostBefore = chunks.lost;
    return builder.checkChunks();
  }

  /** The latest requested position that the state machine has reached, or 0. */
  private wantedBase(): number {
    if (this.requests.size === 0) return 0;
    return Math.max(
      0,
      ...[...this.requests.values()].filter((position) => position <= this.p.machine.commands()),
    );
  }

  /**
   * A wrong base would replace the commands from which a corrected application could compute the
   * right state.
   */
  private awaitsConfirmation(base: number | undefined): boolean {
    const { world, settings } = this.p;
    if (base === undefined || this.owner.isConfirmed(base)) return false;
    if (this.unconfirmed?.base !== base)
      this.unconfirmed = { base, until: world.now() + CONFIRMATION * settings.election };
    return world.now() < this.unconfirmed.until;
  }

  private takeIfDue(): void {
    const { builder, transfer } = this.disk;
    const { loop } = this.owner;
    const { isLending } = transfer;
    if (!this.hasAllChunks() || this.awaitsConfirmation(builder.nextBase)) return;
    const isRebuilt = builder.work(isLending, this.wantedBase());
    if (loop.applied < loop.view.first) {
      // A snapshot needs a new entry. Without one, an idle server would keep both bases.
      if (isRebuilt) this.owner.touchLog();
      return;
    }
    if (!builder.isReady(isLending)) return;
    if (builder.postpones(this.requests.size === 0 && this.p.world.now() < this.postponedUntil))
      return;
    if (loop.applied !== loop.view.commit) return;
    this.disk.chunks.refresh();
    const manifest = this.hasAllChunks() ? builder.manifest(loop.applied) : undefined;
    const at = manifest && loop.takeSnapshot(() => encodeManifest(manifest));
    if (manifest === undefined || at === undefined) return;
    builder.taken();
    this.held = { at, manifest, base: manifest.base.count };
    this.hasGarbage = true;
  }

  /** Notices a new snapshot of the protocol. @throws Error unless all its chunks are on the disk */
  private look(): void {
    const at = this.p.replica.machineAt();
    if (at?.index === this.held.at?.index) return;
    this.held = { at, base: splitSnapshot(at?.machine ?? [])?.count ?? 0 };
    this.hasGarbage = true;
    if (at === undefined || !isManifest(at.machine)) return;
    const manifest = decodeManifest(at.machine);
    if (manifest === undefined)
      throw new UnreadableError('a snapshot names files that this server cannot read');
    assert(manifest.index === at.index, 'a snapshot has the manifest of another index');
    this.disk.chunks.require(chunksOf(manifest));
    this.held = { at, manifest, base: manifest.base.count };
  }

  private install(): void {
    const { machine, app, world, guard, wake } = this.p;
    const { at, manifest } = this.held;
    if (at === undefined || at.index <= machine.applied()) return;
    if (at.index !== this.firstIndex) this.owner.received();
    if (this.isLoading || this.owner.isBusy()) return;
    if (manifest !== undefined) return this.load(manifest);
    const parts = app.executeInSteps && splitSnapshot(at.machine);
    if (parts === undefined) {
      machine.install(at);
      return this.installed();
    }
    const restorer = machine.restorer(false);
    const portions = [{ lines: parts.base }, { from: parts.count, lines: parts.batches }];
    this.loading = {};
    loadPortions({ chunks: this.disk.chunks, world, guard }, portions, restorer, () => {
      restorer.finish(at.index);
      this.loading = undefined;
      this.installed();
      this.install();
      wake();
    });
  }

  /** The chunks lack the commands that a whole snapshot has brought, so they start over. */
  private installed(): void {
    this.disk.builder.startOver();
    this.owner.loaded();
  }

  private load(manifest: Manifest): void {
    const { chunks, builder } = this.disk;
    const { app, world, guard, machine, wake } = this.p;
    // A codec may give the base other defaults than this state has, and a restart must reproduce
    // the quick checksums.
    const needsBase =
      manifest.base.count > 0 &&
      app.digester?.isOn === true &&
      !app.digester.isImmutable(machine.value());
    // A state that is newer than the base needs only the commands that it lacks.
    const known =
      !needsBase && machine.commands() >= manifest.base.count ? machine.commands() : undefined;
    const isStart = !this.isStarted;
    this.loading = { manifest };
    load({ chunks, world, guard }, manifest, known, machine.restorer(known !== undefined), () => {
      builder.adopt(manifest, known !== undefined);
      this.loading = undefined;
      this.hasGarbage ||= !isStart;
      this.install();
      this.owner.loaded();
      wake();
    });
  }

  private offered(from: string, m: unknown): boolean {
    const { loop } = this.owner;
    const manifest = decodeManifest(this.snapshotIn(m));
    if (manifest === undefined) return false;
    const deliver = (equal: Manifest): void => {
      this.delivered.push(equal);
      loop.receive(from, {
        kind: 'protocol',
        m: replaced(m, this.p.replica.snapshotPath, encodeManifest(equal)),
      });
      this.p.wake();
    };
    const isOutdated = (): boolean =>
      (this.p.replica.terms(m).term ?? loop.view.term) < loop.view.term;
    // No protocol installs a snapshot of entries that it knows to be committed, but it may have to
    // answer.
    if (manifest.index <= loop.view.commit) deliver(manifest);
    else this.disk.transfer.offered({ from, manifest, isOutdated, deliver });
    this.hasGarbage = true;
    return true;
  }

  private snapshotIn(m: unknown): unknown {
    let x = m;
    for (const field of this.p.replica.snapshotPath) x = read.peek(x, field);
    return x;
  }
}

/** Copies plain data, with another value at this path. */
function replaced(x: unknown, [field, ...rest]: readonly string[], value: unknown): unknown {
  return field === undefined
    ? value
    : { ...propertiesOf(x), [field]: replaced(read.peek(x, field), rest, value) };
}
