import type { LoggedRequest, ReadRequest, Reply } from '../../../client/index.ts';
import { asRecord } from '../../../core/assert.ts';

/** What servers send each other: messages of the protocol, and what clients of one server want from the leader of a group. */

/** A message of the group's protocol, as plain data; `decode` of the protocol says whether it is one. */
export interface ProtocolEnvelope {
  readonly kind: 'protocol';
  readonly group: number;
  readonly m: unknown;
  /** Nobody waits for it but the receiver: all else goes first. */
  readonly isPatient?: true;
}

/** A request of a client of the sender. The operation in it is plain data, and the application's. */
export interface RequestEnvelope {
  readonly kind: 'request';
  readonly group: number;
  readonly request: LoggedRequest<unknown> | ReadRequest<unknown>;
}

/** What a client of the receiver is told. */
export interface ReplyEnvelope {
  readonly kind: 'reply';
  readonly group: number;
  readonly reply: Reply<unknown>;
  /** The response is `undefined`, which JSON cannot say. */
  readonly isVoid?: boolean;
  /** The query threw this error, and there is no response. */
  readonly failure?: string;
}

/** The sender does not lead the group, and so did nothing about the request; `leader`: who does, as far as it knows. */
export interface RefusalEnvelope {
  readonly kind: 'refusal';
  readonly group: number;
  readonly client: string;
  readonly leader?: string;
  /** The sender does lead the group, and the receiver is no member of it any more; there was no request. Older servers take it for a refusal. */
  readonly removed?: boolean;
  /** The sender leads, and hears no majority: the others need another leader. There was no request. Older servers take it for a refusal. */
  readonly deaf?: boolean;
}

/** What a server says of its version, in envelopes of every kind. Releases before 0.2.0 neither send it nor read it. */
interface Announcement {
  readonly formats?: readonly [supported: number, enabled: number];
}

export type Envelope = (ProtocolEnvelope | RequestEnvelope | ReplyEnvelope | RefusalEnvelope) & Announcement;

const isIndex = (x: unknown): x is number => Number.isSafeInteger(x) && Number(x) >= 0;

function isRequest(x: object): x is LoggedRequest<unknown> | ReadRequest<unknown> {
  const { type, client, session, serial, lowest, op } = asRecord(x);
  if (typeof client !== 'string') return false;
  if (type === 'RegisterRequest') return true;
  if (!isIndex(serial) || op === undefined) return false;
  return type === 'ReadRequest' || (type === 'CommandRequest' && isIndex(session) && isIndex(lowest));
}

function isReply(x: object): x is Reply<unknown> {
  const { type, client, session, serial, response } = asRecord(x);
  if (typeof client !== 'string') return false;
  if (type === 'Answer') return isIndex(serial) && response !== undefined;
  return (type === 'RegisterReply' || type === 'SessionExpired') && isIndex(session);
}

function isRefusal({ client, leader, removed, deaf }: Readonly<Record<string, unknown>>): boolean {
  if (typeof client !== 'string' || (leader !== undefined && typeof leader !== 'string')) return false;
  return [removed, deaf].every((said) => said === undefined || typeof said === 'boolean');
}

function isEnvelope(x: unknown): x is Envelope {
  if (typeof x !== 'object' || x === null) return false;
  const { kind, group, m, request, reply, failure, formats } = asRecord(x);
  if (!isIndex(group)) return false;
  if (formats !== undefined && !(Array.isArray(formats) && isIndex(formats[0]) && isIndex(formats[1]))) return false;
  switch (kind) {
    case 'protocol':
      return m !== undefined;
    case 'request':
      return isRequest(Object(request));
    case 'reply':
      return isReply(Object(reply)) && (failure === undefined || typeof failure === 'string');
    case 'refusal':
      return isRefusal(asRecord(x));
    default:
      return false;
  }
}

/**
 * What another server says, from a value that JSON gave, which has no getters and inherits nothing; `undefined` where it is anything else. Messages of
 * protocols, operations and responses are looked at by those who know them.
 */
export function decodeEnvelopes(x: unknown): readonly Envelope[] | undefined {
  return Array.isArray(x) && x.every(isEnvelope) ? x : undefined;
}
