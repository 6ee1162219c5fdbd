/**
 * The messages that a server's components send and receive, and their translation to envelopes.
 *
 * A server rejects a whole frame if one envelope in it has an unknown kind. A new kind would thus
 * cut the link to a server that is not upgraded yet. So six kinds of message travel
 * as a refusal with one more field, which a server that does not know it ignores. Only this file
 * translates: the components see each message under its own kind.
 */
import { type Announcement, type Envelope, NO_GROUP, type RefusalEnvelope } from './envelope.ts';

/** The sender ignored a request, because it does not lead the group. */
export interface Refusal {
  readonly kind: 'refusal';
  readonly group: number;
  readonly client: string;
  /** The leader that the sender knows of. */
  readonly leader?: string;
}

/**
 * A leader says that the receiver is no longer a member (`removed`), or that it hears no majority
 * and the others should elect a new leader (`deaf`).
 */
interface LeaderNotice {
  readonly kind: 'removed' | 'deaf';
  readonly group: number;
}

/** The sender's progress. `Reports` validates it. */
interface ReportMessage {
  readonly kind: 'report';
  readonly report: unknown;
}

/** The history of the sender's data directory. `readGreeting` validates it. */
interface GreetingMessage {
  readonly kind: 'greeting';
  readonly greeting: unknown;
}

/** The sender's checksums. `readStatement` validates them. */
interface ChecksumsMessage {
  readonly kind: 'digests';
  readonly digests: unknown;
}

/** A question about the log formats of a group's members, or its answer. See `Census`. */
interface CensusMessage {
  readonly kind: 'census';
  readonly census: unknown;
}

/** A message for one group of the receiver. */
export type GroupMessage = Exclude<Envelope, RefusalEnvelope> | Refusal | LeaderNotice;

export type PeerMessage = (
  | GroupMessage
  | ReportMessage
  | GreetingMessage
  | ChecksumsMessage
  | CensusMessage
) &
  Announcement;

export type Send = (to: string, message: PeerMessage) => void;

const FOR_NO_GROUP = { kind: 'refusal', group: NO_GROUP, client: '' } as const;

export function toEnvelope(message: PeerMessage): Envelope {
  switch (message.kind) {
    case 'removed':
    case 'deaf':
      return { ...message, kind: 'refusal', client: '', [message.kind]: true };
    case 'digests':
    case 'report':
    case 'greeting':
    case 'census': {
      const { kind: _, ...fields } = message;
      return { ...FOR_NO_GROUP, ...fields };
    }
    default:
      return message;
  }
}

export function toMessage(envelope: Envelope): PeerMessage {
  if (envelope.kind !== 'refusal') return envelope;

  const { removed, deaf, report, greeting, digests, census, ...refusal } = envelope;
  const { kind: _kind, group, client: _client, leader: _leader, ...announcement } = refusal;
  if (removed === true) return { ...announcement, kind: 'removed', group };
  if (deaf === true) return { ...announcement, kind: 'deaf', group };
  if (report !== undefined) return { ...announcement, kind: 'report', report };
  if (greeting !== undefined) return { ...announcement, kind: 'greeting', greeting };
  if (census !== undefined) return { ...announcement, kind: 'census', census };
  if (digests !== undefined) return { ...announcement, kind: 'digests', digests };
  return refusal;
}
