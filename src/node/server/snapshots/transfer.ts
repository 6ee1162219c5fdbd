import type { Receiving } from '../contract/server.ts';
import type { ChunkEnvelope, FetchEnvelope } from '../world/envelope.ts';
import type { World } from '../world/world.ts';
import type { Chunks } from './chunks.ts';
import { type Chunk, chunksOf, type Files, type Manifest, onOwnFiles, total } from './manifest.ts';

/**
 * The most chunks that are requested but not yet durable. They must fit into a connection's queue,
 * so groups with the same sender take turns.
 */
const WINDOW = 4;
/**
 * Requests are repeated after one election timeout without a chunk. On a slow link that time grows,
 * up to this many timeouts.
 */
const MAX_PATIENCE = 8;
/** A transfer is given up after this many election timeouts without a word from the sender. */
const GIVE_UP = 20;

/** A protocol's message with a snapshot, which waits until the snapshot's chunks are here. */
export interface Offer {
  readonly from: string;
  readonly manifest: Manifest;
  /** Whether the message is from an earlier term, so that the protocol would reject it. */
  isOutdated(): boolean;
  /** Passes the message to the protocol, with a manifest of the same state. */
  deliver(manifest: Manifest): void;
}

interface TransferParts {
  readonly group: number;
  readonly chunks: Chunks;
  readonly world: Pick<World, 'now'>;
  /** The election timeout, in milliseconds. */
  readonly election: number;
  /** The files of this server's own snapshot, if it has any. */
  readonly own: () => Files | undefined;
  readonly send: (to: string, envelope: FetchEnvelope | ChunkEnvelope) => void;
  /** The transfers of all groups of this server. Each adds itself. */
  readonly transfers: Set<Transfer>;
}

interface Incoming {
  offer: Offer;
  /** The manifest to deliver, and those of its chunks that are not on the disk. */
  plan: Manifest;
  missing: Set<string>;
  /** Whether it has had its turn to request chunks. */
  isStarted: boolean;
  patience: number;
  /**
   * When the last chunk arrived, when the requests were last repeated, and when the sender was last
   * heard.
   */
  arrivedAt: number;
  repeatedAt: number;
  heardAt: number;
}

/**
 * Moves chunks between servers, from disk to disk. The receiver asks for the chunks that it lacks,
 * by name. So a transfer survives lost messages, restarts and newer snapshots, and a server that is
 * only a little behind fetches only commands.
 */
export class Transfer {
  private readonly p: TransferParts;
  private incoming: Incoming | undefined;
  private readonly asked: Map<string, 'requested' | 'writing'> = new Map();
  private lentAt = Number.NEGATIVE_INFINITY;

  constructor(p: TransferParts) {
    this.p = p;
    p.transfers.add(this);
  }

  get isReceiving(): boolean {
    return this.incoming !== undefined;
  }

  /** Whether the transfer waits for that of another group. */
  get isWaiting(): boolean {
    return this.incoming?.isStarted === false;
  }

  /** Whether another server has fetched chunks from this one lately. */
  get isLending(): boolean {
    return this.p.world.now() - this.lentAt < 2 * this.p.election;
  }

  /** The chunks that must not be deleted. */
  used(): readonly Chunk[] {
    return this.incoming === undefined ? [] : chunksOf(this.incoming.offer.manifest);
  }

  progress(): Receiving | undefined {
    if (this.incoming === undefined) return undefined;
    const chunks = chunksOf(this.incoming.plan);
    const here = chunks.filter(({ name }) => this.p.chunks.has(name));
    return {
      from: this.incoming.offer.from,
      bytes: total(here, 'bytes'),
      total: total(chunks, 'bytes'),
    };
  }

  /**
   * Starts a transfer, or redirects the current one. A transfer that makes progress stays with its
   * sender, unless its offer is outdated.
   */
  offered(offer: Offer): void {
    const now = this.p.world.now();
    const { incoming } = this;
    const isSameSender = incoming?.offer.from === offer.from;
    if (incoming !== undefined && isSameSender) {
      if (offer.manifest.index < incoming.offer.manifest.index) return;
      [incoming.offer, incoming.heardAt] = [offer, now];
    } else if (
      incoming === undefined ||
      now - incoming.heardAt >= incoming.patience ||
      incoming.offer.isOutdated()
    ) {
      this.forgetRequests();
      this.incoming = {
        offer,
        plan: offer.manifest,
        missing: new Set(),
        isStarted: false,
        patience: this.p.election,
        arrivedAt: now,
        repeatedAt: now,
        heardAt: now,
      };
    } else return;
    this.replan();
    this.proceed();
  }

  /**
   * Answers a request. A chunk that is gone gets no answer, and the protocol will offer the newer
   * snapshot.
   */
  serve(to: string, { names }: FetchEnvelope): void {
    const { chunks, group, send, world } = this.p;
    // Reading a deleted chunk would stop this server, which can still write the chunk again.
    chunks.refresh();
    for (const name of names.slice(0, WINDOW).filter((one) => chunks.has(one))) {
      this.lentAt = world.now();
      chunks.bytes(name, (bytes) =>
        send(to, { kind: 'chunk', group, name, data: Buffer.from(bytes).toString('base64') }),
      );
    }
  }

  /** Stores a chunk. Returns false if it is not wanted. */
  received({ name, data }: ChunkEnvelope): boolean {
    const { incoming } = this;
    if (incoming?.missing.has(name) !== true || this.asked.get(name) === 'writing') return false;
    this.asked.set(name, 'writing');
    const isGood = this.p.chunks.accept(name, Buffer.from(data, 'base64'), () => {
      this.asked.delete(name);
      this.incoming?.missing.delete(name);
      this.proceed();
    });
    if (isGood) this.arrived(incoming);
    else this.asked.set(name, 'requested');
    return isGood;
  }

  /**
   * Repeats lost requests, and ends a transfer that is no longer needed.
   * @param commit the replica's commit index
   */
  tick(commit: number): void {
    const { incoming } = this;
    if (incoming === undefined) return;
    const { election, world } = this.p;
    const now = world.now();
    if (commit >= incoming.offer.manifest.index || now - incoming.heardAt >= GIVE_UP * election)
      this.incoming = undefined;
    else if (!incoming.isStarted) this.proceed();
    else if (now - Math.max(incoming.arrivedAt, incoming.repeatedAt) >= incoming.patience) {
      incoming.patience = Math.min(2 * incoming.patience, MAX_PATIENCE * election);
      incoming.repeatedAt = now;
      this.forgetRequests();
      this.proceed();
    }
  }

  private arrived(incoming: Incoming): void {
    const { election, world } = this.p;
    const now = world.now();
    incoming.patience = Math.min(
      MAX_PATIENCE * election,
      Math.max(election, incoming.patience / 2, 2 * (now - incoming.arrivedAt)),
    );
    [incoming.arrivedAt, incoming.heardAt] = [now, now];
  }

  private isFetchingFrom(sender: string): boolean {
    const { incoming, p } = this;
    return (
      incoming?.isStarted === true &&
      incoming.offer.from === sender &&
      p.world.now() - incoming.arrivedAt < MAX_PATIENCE * p.election
    );
  }

  private forgetRequests(): void {
    for (const [name, state] of this.asked) if (state === 'requested') this.asked.delete(name);
  }

  /** Chooses between the sender's base and this server's own, by how much there is to fetch. */
  private replan(): void {
    const { incoming } = this;
    if (incoming === undefined) return;
    const { manifest } = incoming.offer;
    const missingIn = (plan: Manifest): readonly Chunk[] =>
      chunksOf(plan).filter(({ name }) => !this.p.chunks.has(name));
    const own = this.p.own();
    const short = own && onOwnFiles(own, manifest);
    // The sender keeps older commands only for servers that do not fetch its base.
    const onTheirBase = {
      ...manifest,
      commands: manifest.commands.filter(({ to }) => to > manifest.base.count),
    };
    // A requested chunk arrives with either plan.
    const unasked = (plan: Manifest): readonly Chunk[] =>
      missingIn(plan).filter(({ name }) => !this.asked.has(name));
    const isShorter =
      short !== undefined && total(unasked(short), 'bytes') <= total(unasked(onTheirBase), 'bytes');
    incoming.plan = isShorter ? short : onTheirBase;
    incoming.missing = new Set(missingIn(incoming.plan).map(({ name }) => name));
    for (const [name, state] of this.asked)
      if (state === 'requested' && !incoming.missing.has(name)) this.asked.delete(name);
  }

  private proceed(): void {
    const { incoming, asked } = this;
    if (incoming === undefined) return;
    // This server's own files may have changed since the plan was made.
    if (incoming.missing.size === 0) {
      this.p.chunks.refresh();
      this.replan();
    }
    if (incoming.missing.size === 0) {
      this.incoming = undefined;
      incoming.offer.deliver(incoming.plan);
      for (const other of this.p.transfers) if (other.isWaiting) other.proceed();
      return;
    }
    if (!incoming.isStarted) {
      if ([...this.p.transfers].some((other) => other.isFetchingFrom(incoming.offer.from))) return;
      [incoming.isStarted, incoming.arrivedAt] = [true, this.p.world.now()];
    }
    const names: string[] = [];
    for (const name of incoming.missing) {
      if (asked.size >= WINDOW) break;
      if (asked.has(name)) continue;
      asked.set(name, 'requested');
      names.push(name);
    }
    if (names.length > 0)
      this.p.send(incoming.offer.from, { kind: 'fetch', group: this.p.group, names });
  }
}
