/** The messages in flight. Equal networks are equal lists, so that a search sees them as one. */
import { CodeHash } from '../compare/code-hash.ts';
import { isObject } from './system.ts';

/**
 * - `history`: a set that only grows, so a message may arrive late, never, or many times
 * - `set`: a set from which a delivery removes the message
 * - `bag`: each copy of a message arrives once, in any order
 * - `channels`: a queue from each node to each node
 * - `inboxes`: a queue for each node
 */
export const NETWORK_KINDS = ['history', 'set', 'bag', 'channels', 'inboxes'] as const;

export type NetworkKind = (typeof NETWORK_KINDS)[number];

export interface Envelope {
  /** The list is sorted by this. It names the queue, or else the message itself. */
  readonly place: string;
  readonly message: unknown;
}

export type InFlight = readonly Envelope[];

/** The node that a message names in its field `to`. */
export function addressOf(message: unknown): string | undefined {
  return isObject(message) && message.to !== undefined ? String(message.to) : undefined;
}

/** The `network` of a generated state, if the kind of network is `history`. */
export function historyOf(messages: readonly unknown[]): InFlight {
  const network = new Network('history');
  return network.with(
    [],
    messages.map((message) => network.envelopeOf('', message)),
  );
}

export class Network {
  readonly kind: NetworkKind;
  readonly hasQueues: boolean;
  private readonly hasCopies: boolean;
  private readonly hash: CodeHash = new CodeHash();
  /** Equal messages share one envelope, so that the caches for it are used. */
  private readonly envelopes: Map<string, Envelope> = new Map();

  constructor(kind: NetworkKind) {
    this.kind = kind;
    this.hasQueues = kind === 'channels' || kind === 'inboxes';
    this.hasCopies = kind !== 'history' && kind !== 'set';
  }

  envelopeOf(sender: string, message: unknown): Envelope {
    const { keyA, keyB, orderA, orderB } = this.hash.of(message);
    const queue = [this.kind === 'channels' ? sender : '', addressOf(message)];
    const place = this.hasQueues ? JSON.stringify(queue) : `${keyA},${keyB}`;
    const name = [place, keyA, keyB, orderA, orderB].join();
    const envelope = this.envelopes.get(name) ?? { place, message };
    this.envelopes.set(name, envelope);
    return envelope;
  }

  with(inFlight: InFlight, sent: readonly Envelope[]): InFlight {
    let all = inFlight;
    for (const envelope of sent) {
      const last = all.findLastIndex(({ place }) => place <= envelope.place);
      if (this.hasCopies || all[last]?.place !== envelope.place)
        all = all.toSpliced(last + 1, 0, envelope);
    }
    return all;
  }

  /** The messages that may arrive next. */
  deliverable(inFlight: InFlight): InFlight {
    return this.hasCopies
      ? inFlight.filter(({ place }, i) => place !== inFlight[i - 1]?.place)
      : inFlight;
  }

  /** The messages that wait behind another one, with their positions. */
  queued(inFlight: InFlight): readonly (readonly [number, Envelope])[] {
    if (!this.hasQueues) return [];
    return [...inFlight.entries()].filter(([i, { place }]) => place === inFlight[i - 1]?.place);
  }

  /** @param position that of a message which overtakes others */
  afterDelivery(inFlight: InFlight, { place }: Envelope, position?: number): InFlight {
    if (this.kind === 'history') return inFlight;
    return inFlight.toSpliced(position ?? inFlight.findIndex((one) => one.place === place), 1);
  }

  /** The networks after one loss or one duplication. */
  *faults(inFlight: InFlight): Iterable<readonly ['loses' | 'duplicates', Envelope, InFlight]> {
    for (const [i, envelope] of inFlight.entries()) {
      if (envelope === inFlight[i - 1]) continue;
      yield ['loses', envelope, inFlight.toSpliced(i, 1)];
      if (this.hasCopies) yield ['duplicates', envelope, inFlight.toSpliced(i, 0, envelope)];
    }
  }
}
