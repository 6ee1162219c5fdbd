/**
 * Flow control between replicas, for every protocol and without I/O. Servers, raw nodes and the
 * simulator all put it between their messages and their transport.
 *
 * Servers repeat a message when its answer is late, and elect a leader when the old one is silent.
 * On a slow link both make things worse. For example, 3 MB take 2.4 s at 10 Mbit/s. In that time a
 * server would forward the command twice more, and the followers would miss the heartbeats that
 * wait behind it. So a link must tell "slow" from "lost", which no timeout can do:
 *
 * - Large messages travel as numbered packets, and receipts confirm them. Only a window of data is
 *   unconfirmed, and the rest waits in a queue of limited size. Messages keep their order.
 * - A message is dropped if its payload is queued or in flight, or has only just arrived.
 * - A packet counts as lost only if a later probe has arrived, or a later packet on a lossy link.
 *   It is then sent again. All packets are dropped if the peer is silent for two election timeouts.
 * - Each packet and receipt is reported as a `Delay`, which pauses the timers that wait for this
 *   peer (see `Timers.delayed`).
 *
 * Small messages on an idle link bypass all of this, except for forwarded commands. So a protocol
 * must not rely on its link to drop copies of small entries (see ../resends.ts). A link that loses
 * messages numbers the small ones too, and repeats them within a few round trips (see losses.ts).
 *
 * A link only delays, drops or repeats whole messages, which every specification allows. Its
 * signals never reach a protocol, so they confirm no entry, read or lease.
 */
import { Inbound } from './inbound.ts';
import { Outbound, type OutboundOptions } from './outbound.ts';
import { type Delay, SILENT_TICKS, type Signal, TICKS } from './signals.ts';

export interface LinksOptions<T> extends OutboundOptions<T> {
  /** A monotonic clock in milliseconds, which is never negative. */
  now(): number;
  /** Nothing is queued for a peer that the transport cannot reach. */
  isConnected(peer: string): boolean;
  transmit(to: string, items: readonly (T | Signal<T>)[]): void;
  delayed(peer: string, delay: Delay): void;
}

interface Link<T extends object> {
  readonly outbound: Outbound<T>;
  readonly inbound: Inbound;
  /**
   * How long the packets in flight have waited for any signal. It is counted in ticks, so that a
   * pause of this process adds nothing.
   */
  silentTicks: number;
}

/** A receipt waits for the next message or tick, unless it frees this share of the window. */
const RECEIPT_SHARE = 1 / 4;

/** A replica's links to all of its peers. `T` is a message. */
export class Links<T extends object> {
  private readonly options: LinksOptions<T>;
  private readonly links: Map<string, Link<T>> = new Map();

  constructor(options: LinksOptions<T>) {
    this.options = options;
  }

  /** The milliseconds between two calls of `tick`. */
  get period(): number {
    return this.options.election / TICKS;
  }

  get needsTick(): boolean {
    for (const { inbound, outbound } of this.links.values())
      if (!inbound.isIdle || !outbound.isIdle) return true;
    return false;
  }

  /** When `probe` has something to do, by the clock of the options. */
  get probeAt(): number {
    let first = Number.POSITIVE_INFINITY;
    for (const { outbound } of this.links.values())
      if (outbound.isSending) first = Math.min(first, outbound.probeAt(this.now));
    return first;
  }

  /** See `Outbound.hasBacklog`. */
  get hasBacklog(): boolean {
    return [...this.links.values()].some(({ outbound }) => outbound.hasBacklog(this.now));
  }

  send(to: string, messages: readonly T[]): void {
    const link = this.linkTo(to);
    if (this.options.isConnected(to))
      this.transmit(to, link, link.outbound.send(messages, this.now, link.inbound.isReceiving));
    else if (!link.outbound.isIdle) link.outbound.clear();
  }

  /** Returns the messages that this signal completes. They are not validated yet. */
  receive(from: string, signal: Signal<unknown>): readonly unknown[] {
    const link = this.linkTo(from);
    const { inbound, outbound } = link;
    link.silentTicks = 0;
    if (signal.kind === 'receipt') {
      const queuedAt = outbound.confirm(signal, this.now);
      if (queuedAt !== undefined) this.options.delayed(from, { direction: 'out', queuedAt });
      const packets = outbound.fillWindow(this.now);
      if (packets.length > 0) this.transmit(from, link, packets);
      return [];
    }
    if (signal.kind !== 'probe')
      this.options.delayed(from, { direction: 'in', queuedAt: signal.queuedAt });
    const messages = inbound.receive(signal);
    const probe = signal.kind === 'probe' ? signal : undefined;
    if (probe?.warns === true) outbound.losses.suspect();
    if (
      probe?.isUrgent === true ||
      inbound.unconfirmed >= RECEIPT_SHARE * this.options.sizes.window
    )
      this.transmit(from, link, []);
    return messages;
  }

  /** The peer has refused something that arrived, so it needs another copy. */
  refusedBy(peer: string): void {
    this.links.get(peer)?.outbound.forgetArrivals();
  }

  /**
   * @param isCommitSlow whether commands wait for other links, such as those between the leader and
   *   its majority
   */
  tick(isCommitSlow = false): void {
    for (const [peer, link] of this.links) {
      const { inbound, outbound } = link;
      inbound.tick();
      link.silentTicks = outbound.isSending ? link.silentTicks + 1 : 0;
      if (link.silentTicks > SILENT_TICKS) {
        link.silentTicks = 0;
        outbound.clear();
      }
      this.transmit(peer, link, outbound.tick(this.now, isCommitSlow || inbound.isReceiving));
    }
  }

  /** Sends the urgent probes that are due. They cannot wait for a tick. */
  probe(): void {
    const { now } = this;
    const all = [...this.links.values()].map(({ outbound }) => outbound.losses);
    // Links often share the cause of a loss, and each would need a stall of its own to notice it.
    if (all.some(({ hasNews }) => hasNews))
      for (const losses of all) if (losses.isNormal(now)) losses.alarm();
    for (const [peer, link] of this.links)
      if (now >= link.outbound.probeAt(now))
        this.transmit(peer, link, [link.outbound.urgentProbe(now)]);
  }

  private get now(): number {
    return Math.floor(this.options.now());
  }

  /**
   * The receipt goes first, so that the peer knows what had arrived when these messages were sent.
   */
  private transmit(to: string, { inbound }: Link<T>, items: readonly (T | Signal<T>)[]): void {
    const receipt = inbound.takeReceipt();
    const all = receipt === undefined ? items : [receipt, ...items];
    if (all.length > 0) this.options.transmit(to, all);
  }

  private linkTo(peer: string): Link<T> {
    let link = this.links.get(peer);
    if (link === undefined) {
      link = { outbound: new Outbound(this.options), inbound: new Inbound(), silentTicks: 0 };
      this.links.set(peer, link);
    }
    return link;
  }
}
