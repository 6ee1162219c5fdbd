/**
 * The data that the two ends of a link exchange besides plain messages, and the limits of a link.
 * links.ts explains their use.
 */
import { propertiesOf } from '../../core/assert.ts';
import { isIndex } from '../../core/json.ts';

/** The limits of a link, in characters. */
export interface Sizes {
  /** On an idle link, a shorter message travels by itself, because a copy of it costs little. */
  readonly small: number;
  /**
   * The most data in one packet. A link must carry a packet in a fraction of an election timeout.
   */
  readonly packet: number;
  /** The most data that is sent but not confirmed. */
  readonly window: number;
  /** The most data that waits for room in the window. */
  readonly queue: number;
}

export const SIZES: Sizes = { small: 2 ** 10, packet: 2 ** 15, window: 2 ** 22, queue: 2 ** 23 };

/** A busy link ticks this often in each election timeout. */
export const TICKS = 10;
/** After this many ticks without a signal, each end of a link drops its unfinished messages. */
export const SILENT_TICKS: number = 2 * TICKS;

interface Numbered {
  readonly number: number;
  /** When the packet's messages were handed to the link, by the sender's clock. */
  readonly queuedAt: number;
  /** The room that the packet takes in the window. */
  readonly length: number;
}

/** A packet with whole messages. */
export interface Bundle<T> extends Numbered {
  readonly kind: 'bundle';
  readonly messages: readonly T[];
}

/** A packet with one of the `count` parts of a large message. */
export interface Part extends Numbered {
  readonly kind: 'part';
  /** Parts with the same name belong to the same text. */
  readonly name: string;
  readonly index: number;
  readonly count: number;
  readonly text: string;
}

export type Packet<T> = Bundle<T> | Part;

/**
 * Asks for a receipt. A link keeps its order, so a packet that was sent well before the probe has
 * arrived by then, or is lost.
 */
export interface Probe {
  readonly kind: 'probe';
  readonly sentAt: number;
  /** The sender wants the receipt at once. See losses.ts. */
  readonly isUrgent?: boolean;
  /** The sender has its own reason to believe that the link loses messages. */
  readonly warns?: boolean;
}

export interface Receipt {
  readonly kind: 'receipt';
  /** The packets that have arrived since the last receipt. */
  readonly numbers: readonly number[];
  /**
   * Those that have completed their messages. A receiver that has restarted confirms parts, but
   * completes nothing.
   */
  readonly completing: readonly number[];
  /** The times of the probes that have arrived. */
  readonly probes: readonly number[];
}

export type Signal<T> = Packet<T> | Probe | Receipt;

/**
 * Shows that a link is moving, and is still carrying the data that was queued at this time. Each
 * direction has its own clock.
 */
export interface Delay {
  readonly direction: 'in' | 'out';
  readonly queuedAt: number;
}

const isIndexes = (x: unknown): boolean => Array.isArray(x) && x.every(isIndex);
const isNumbered = (x: Readonly<Record<string, unknown>>): boolean =>
  isIndex(x.number) && isIndex(x.queuedAt) && isIndex(x.length);

/**
 * Validates a signal, except for the messages in it. This runs for every message, so it copies
 * nothing. Later releases may add fields.
 */
export function isSignal(given: unknown): given is Signal<unknown> {
  const x = propertiesOf(given);
  switch (x.kind) {
    case 'bundle':
      return isNumbered(x) && Array.isArray(x.messages);
    case 'part':
      return (
        isNumbered(x) &&
        isIndex(x.index) &&
        isIndex(x.count) &&
        typeof x.name === 'string' &&
        typeof x.text === 'string'
      );
    case 'probe':
      return isIndex(x.sentAt);
    case 'receipt':
      return isIndexes(x.numbers) && isIndexes(x.completing) && isIndexes(x.probes);
    default:
      return false;
  }
}
