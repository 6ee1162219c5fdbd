/**
 * The sending end of a link. It keeps the queue and the window, and drops copies of data that is on
 * its way.
 */
import type { Payload } from '../contract/runnable.ts';
import { lengthOf } from './length.ts';
import { Losses } from './losses.ts';
import { type Packet, type Probe, type Receipt, type Sizes, TICKS } from './signals.ts';
import { splitText, textOf } from './text.ts';

export interface OutboundOptions<T> {
  readonly sizes: Sizes;
  /** The election timeout, in milliseconds. */
  readonly election: number;
  /** Identifies the data in a message that its sender may repeat. */
  payloadOf(message: T): Payload | undefined;
  /**
   * A forwarded command is tracked whatever its size. Its answer waits for the commit, so only a
   * receipt can show that it has arrived. Unlike `payloadOf`, this is called for every message.
   */
  readonly isForwarded?: (message: T) => boolean;
  /**
   * Tells this text from those of the sender's earlier runs, whose packets had the same numbers.
   * Otherwise a receiver could join parts of two messages.
   */
  originOf(text: string): string;
}

/** A bundle of messages, or one large message. It arrives whole or not at all. */
interface Shipment<T> {
  readonly messages: T[];
  readonly payloads: Payload[];
  readonly queuedAt: number;
  length: number;
  /** The number of its packets that no receipt has confirmed. */
  unconfirmed: number;
  hasConfirmedPart: boolean;
  isFinished: boolean;
}

interface Pending<T> {
  readonly packet: Packet<T>;
  readonly shipment: Shipment<T>;
  sentAt: number;
}

/** Copies of a payload are dropped `until` some time, which may be extended up to the `limit`. */
interface Hold {
  until: number;
  readonly limit: number;
}

/**
 * A link counts as busy while this many full packets are in flight. Many copies of small messages
 * could then overload it too.
 */
const BUSY_PACKETS = 4;
/**
 * Copies are dropped for at most this many election timeouts after the data has arrived, because
 * its answer may be lost.
 */
const MAX_HOLD = 10;
/** A lost message is sent again until it is this many election timeouts old. */
const MAX_AGE = 1 / 2;
/** A longer message travels whole, because its text could exceed the longest possible string. */
const MAX_TEXT = 2 ** 28;

const never = (): boolean => false;

export class Outbound<T extends object> {
  readonly losses: Losses;
  private readonly options: OutboundOptions<T>;
  private queue: Shipment<T>[] = [];
  private queuedLength = 0;
  /** The packets that leave before the queue: lost parts, and the rest of the current shipment. */
  private unsent: Pending<T>[] = [];
  /** By their numbers, oldest first. */
  private readonly inFlight: Map<number, Pending<T>> = new Map();
  private inFlightLength = 0;
  /** The names of the payloads that are queued or in flight. */
  private readonly underWay: Set<string> = new Set();
  /** For each payload that has arrived, how long copies are still dropped. */
  private readonly arrived: Map<string, Hold> = new Map();
  private numbers = 0;

  constructor(options: OutboundOptions<T>) {
    this.options = options;
    this.losses = new Losses(options.election);
  }

  get isSending(): boolean {
    return this.inFlight.size > 0;
  }

  get isIdle(): boolean {
    return !this.isSending && this.arrived.size === 0;
  }

  /** Whether much data is in flight, and some of it has waited for a whole tick. */
  hasBacklog(now: number): boolean {
    if (!this.isBusy) return false;
    const [oldest] = this.inFlight.values();
    return oldest !== undefined && now - oldest.shipment.queuedAt >= this.period;
  }

  /**
   * Returns what to transmit now.
   * @param isPeerBusy whether a large message of the peer is arriving. A repeated request may wait
   *   behind it, and must not be answered twice.
   */
  send(messages: readonly T[], now: number, isPeerBusy: boolean): readonly (T | Packet<T>)[] {
    const { sizes, isForwarded = never } = this.options;
    const { small, packet } = sizes;
    const lengths = messages.map(lengthOf);
    const isBusy = isPeerBusy || this.isBusy;
    const isLittle =
      lengths.every((length) => length < small) && lengths.reduce((a, b) => a + b, 0) < packet;
    const isPlain = !isBusy && isLittle && !messages.some(isForwarded);
    if (isPlain && this.losses.letsBypass(this.firstPayload(messages)?.name, now)) return messages;
    this.losses.numbered();
    const huge: T[] = [];
    let n = 0;
    for (const message of messages) {
      const length = lengths[n++] ?? 0;
      const isTracked = isBusy || length >= small || isForwarded(message);
      const payload = isTracked ? this.options.payloadOf(message) : undefined;
      if (length > MAX_TEXT) huge.push(message);
      else if (this.hasRoomFor(length) && !(payload && this.isCopy(payload, now)))
        this.enqueue(message, length, payload, now);
    }
    const packets = this.fillWindow(now);
    return huge.length === 0 ? packets : [...packets, ...huge];
  }

  /**
   * Handles a receipt. Returns the time at which its last packet was queued, if it confirms any.
   */
  confirm({ numbers, completing, probes }: Receipt, now: number): number | undefined {
    let queuedAt: number | undefined;
    const latest = this.inFlight.get(numbers.at(-1) ?? -1)?.sentAt;
    for (const number of numbers) {
      const shipment = this.leaveWindow(number);
      if (shipment === undefined) continue;
      queuedAt = shipment.queuedAt;
      shipment.unconfirmed -= 1;
      shipment.hasConfirmedPart = true;
      const isComplete = completing.includes(number);
      if (isComplete)
        for (const payload of shipment.payloads) this.hold(payload, now - queuedAt, now);
      if (isComplete || shipment.unconfirmed === 0) this.finish(shipment);
    }
    if (latest !== undefined && this.losses.isLossy(now))
      this.loseUntil(latest - this.losses.tolerance(now), now);
    // A probe from the future belongs to an earlier run.
    for (const sentAt of probes.filter((at) => at <= now)) {
      this.losses.measured(now - sentAt);
      this.loseUntil(sentAt - this.losses.tolerance(now), now);
    }
    return queuedAt;
  }

  /** Returns the packets that fit into the window. */
  fillWindow(now: number): readonly Packet<T>[] {
    const packets: Packet<T>[] = [];
    while (this.inFlightLength < this.options.sizes.window) {
      if (this.unsent.length === 0) this.packNext();
      const next = this.unsent.shift();
      if (next === undefined) break;
      if (next.shipment.isFinished) continue;
      next.sentAt = now;
      this.inFlight.set(next.packet.number, next);
      this.inFlightLength += next.packet.length;
      packets.push(next.packet);
    }
    return packets;
  }

  /**
   * Returns a probe if a receipt is overdue.
   * @param areAnswersLate whether answers to commands wait for something slow, so that they do not
   *   count as lost
   */
  tick(now: number, areAnswersLate: boolean): readonly Probe[] {
    for (const [name, hold] of this.arrived) {
      if (areAnswersLate)
        hold.until = Math.min(Math.max(hold.until, now + this.options.election), hold.limit);
      if (hold.until <= now) this.arrived.delete(name);
    }
    const [oldest] = this.inFlight.values();
    return oldest !== undefined && now - oldest.sentAt >= this.period && this.losses.isNormal(now)
      ? [{ kind: 'probe', sentAt: now }]
      : [];
  }

  /** When the next urgent probe is due. It is infinite if none is needed. */
  probeAt(now: number): number {
    if (this.losses.hasNews) return now;
    const [oldest] = this.losses.isNormal(now) ? [] : this.inFlight.values();
    return oldest === undefined ? Number.POSITIVE_INFINITY : this.losses.probeAt(oldest.sentAt);
  }

  urgentProbe(now: number): Probe {
    const warns = this.losses.hasNews || this.losses.isLossy(now);
    this.losses.probed(now);
    return { kind: 'probe', sentAt: now, isUrgent: true, warns };
  }

  forgetArrivals(): void {
    this.arrived.clear();
  }

  /** Drops all messages. The numbers go on, because old packets may still arrive. */
  clear(): void {
    this.queue = [];
    this.queuedLength = 0;
    this.unsent = [];
    this.inFlight.clear();
    this.inFlightLength = 0;
    this.underWay.clear();
    this.arrived.clear();
  }

  private get isBusy(): boolean {
    const { packet, window } = this.options.sizes;
    return this.inFlightLength >= Math.min(window, BUSY_PACKETS * packet);
  }

  /** The milliseconds between two ticks. */
  private get period(): number {
    return this.options.election / TICKS;
  }

  /** The other payloads are not looked at, because this runs for every frame. */
  private firstPayload(messages: readonly T[]): Payload | undefined {
    for (const message of messages) {
      const payload = this.options.payloadOf(message);
      if (payload !== undefined) return payload;
    }
    return undefined;
  }

  private isCopy({ name }: Payload, now: number): boolean {
    return this.underWay.has(name) || now < (this.arrived.get(name)?.until ?? now);
  }

  /** Heartbeats and votes still fit into a queue that large messages have filled. */
  private hasRoomFor(length: number): boolean {
    const { small, queue, window } = this.options.sizes;
    return this.queuedLength < (length < small ? queue + 2 * window : queue);
  }

  private enqueue(message: T, length: number, payload: Payload | undefined, now: number): void {
    const { packet, window } = this.options.sizes;
    let last = this.queue.at(-1);
    if (last === undefined || last.length + length > packet) {
      last = {
        messages: [],
        payloads: [],
        queuedAt: now,
        length: 0,
        unconfirmed: 0,
        hasConfirmedPart: false,
        isFinished: false,
      };
      this.queue.push(last);
    }
    last.messages.push(message);
    last.length += length;
    // One huge snapshot must not take the room of small messages.
    this.queuedLength += Math.min(length, window);
    if (payload === undefined) return;
    last.payloads.push(payload);
    this.underWay.add(payload.name);
  }

  private packNext(): void {
    const shipment = this.queue.shift();
    if (shipment === undefined) return;
    this.queuedLength -= Math.min(shipment.length, this.options.sizes.window);
    this.unsent = this.packetsOf(shipment).map((packet) => ({ packet, shipment, sentAt: 0 }));
    shipment.unconfirmed = this.unsent.length;
  }

  private packetsOf({ messages, length, queuedAt }: Shipment<T>): readonly Packet<T>[] {
    const { packet } = this.options.sizes;
    const [only] = messages;
    if (length <= packet || only === undefined)
      return [{ kind: 'bundle', number: this.numbers++, queuedAt, length, messages }];
    const whole = textOf(only);
    const parts = splitText(whole, packet);
    const name = `${this.options.originOf(whole)} ${this.numbers}`;
    const count = parts.length;
    return parts.map((text, index) => ({
      kind: 'part',
      queuedAt,
      name,
      count,
      number: this.numbers++,
      length: text.length,
      index,
      text,
    }));
  }

  private leaveWindow(number: number): Shipment<T> | undefined {
    const sent = this.inFlight.get(number);
    this.inFlight.delete(number);
    this.inFlightLength -= sent?.packet.length ?? 0;
    return sent?.shipment;
  }

  /**
   * Sends the packets again that were sent until this time. An old message is left to its sender,
   * which knows whether it is still needed, unless it has partly arrived. Otherwise a lossy link
   * would never deliver a large message.
   */
  private loseUntil(time: number, now: number): void {
    const lost = [...this.inFlight.values()].filter(({ sentAt }) => sentAt <= time);
    for (const { packet, shipment } of lost) {
      this.leaveWindow(packet.number);
      const isOld = now - shipment.queuedAt > MAX_AGE * this.options.election;
      if (isOld && !shipment.hasConfirmedPart) this.finish(shipment);
    }
    if (lost.length === 0) return;
    this.losses.lostPacket(now);
    this.unsent = [...lost, ...this.unsent];
  }

  /**
   * @param transit how long the payload took to arrive. A command then needs about as long again to
   *   reach the followers.
   */
  private hold({ name, heldUntil }: Payload, transit: number, now: number): void {
    if (heldUntil === 'arrived') return;
    const { election } = this.options;
    const limit = now + (heldUntil === 'handled' ? 1 : MAX_HOLD) * election;
    this.arrived.set(name, { until: Math.min(now + election + 2 * transit, limit), limit });
  }

  private finish(shipment: Shipment<T>): void {
    if (shipment.isFinished) return;
    shipment.isFinished = true;
    for (const { name } of shipment.payloads) this.underWay.delete(name);
  }
}
