import type { LoggedRequest, ReadRequest, Reply } from '../../../client/index.ts';
import { propertiesOf } from '../../../core/assert.ts';
import { isIndex } from '../../../core/json.ts';
import { isSignal, type Signal } from '../../../replica/links/signals.ts';

/**
 * The envelopes that servers exchange: protocol messages, and client requests with their replies.
 */

/** A message of the group's protocol, as plain data. The protocol's `decode` validates it. */
export interface ProtocolEnvelope {
  readonly kind: 'protocol';
  readonly group: number;
  readonly m: unknown;
}

/** A message of the protocol whose snapshot is a manifest of chunks. */
export interface OfferEnvelope {
  readonly kind: 'offer';
  readonly group: number;
  readonly m: unknown;
}

/** A request for chunks of a snapshot. */
export interface FetchEnvelope {
  readonly kind: 'fetch';
  readonly group: number;
  readonly names: readonly string[];
}

export interface ChunkEnvelope {
  readonly kind: 'chunk';
  readonly group: number;
  readonly name: string;
  /** The file, in Base64. */
  readonly data: string;
}

/** A request that the sender forwards for its client. The application decodes the operation. */
export interface RequestEnvelope {
  readonly kind: 'request';
  readonly group: number;
  readonly request: LoggedRequest<unknown> | ReadRequest<unknown>;
}

/** A reply to one of the receiver's clients. */
export interface ReplyEnvelope {
  readonly kind: 'reply';
  readonly group: number;
  readonly reply: Reply<unknown>;
  /** Set if the response is `undefined`, which JSON cannot represent. */
  readonly isVoid?: boolean;
  /** The query threw this error, and there is no response. */
  readonly failure?: string;
}

/**
 * A refusal, or one of six other messages that travel in this shape. messages.ts describes them,
 * and tells them apart.
 */
export interface RefusalEnvelope {
  readonly kind: 'refusal';
  readonly group: number;
  readonly client: string;
  readonly leader?: string;
  readonly removed?: boolean;
  readonly deaf?: boolean;
  readonly report?: unknown;
  readonly greeting?: unknown;
  readonly digests?: unknown;
  readonly census?: unknown;
}

/** A group that no server has, for the messages that concern the whole server. */
export const NO_GROUP = 1_000_000;

/** Facts about the sender, attached to envelopes of every kind. */
export interface Announcement {
  /** The sender's run, and the number of durable writes in its data directory. */
  readonly stamp?: readonly [run: number, writes: number];
  /** What the sender's clock says, in milliseconds since 1970. See `isDated`. */
  readonly date?: number;
  /** The sender's log formats. */
  readonly formats?: readonly [supported: number, enabled: number];
}

export type Envelope = (
  | ProtocolEnvelope
  | RequestEnvelope
  | ReplyEnvelope
  | RefusalEnvelope
  | OfferEnvelope
  | FetchEnvelope
  | ChunkEnvelope
) &
  Announcement;

/** What a connection carries. */
export type WireItem = Envelope | Signal<unknown>;

const isPairOrAbsent = (x: unknown): boolean =>
  x === undefined || (Array.isArray(x) && isIndex(x[0]) && isIndex(x[1]));

function isRequest(x: unknown): x is LoggedRequest<unknown> | ReadRequest<unknown> {
  const { type, client, session, serial, lowest, op } = propertiesOf(x);
  if (typeof client !== 'string') return false;
  if (type === 'RegisterRequest') return true;
  if (!isIndex(serial) || op === undefined) return false;
  return (
    type === 'ReadRequest' || (type === 'CommandRequest' && isIndex(session) && isIndex(lowest))
  );
}

function isReply(x: unknown): x is Reply<unknown> {
  const { type, client, session, serial, response } = propertiesOf(x);
  if (typeof client !== 'string') return false;
  if (type === 'Answer') return isIndex(serial) && response !== undefined;
  return (type === 'RegisterReply' || type === 'SessionExpired') && isIndex(session);
}

function isRefusal({ client, leader, removed, deaf }: Readonly<Record<string, unknown>>): boolean {
  if (typeof client !== 'string' || (leader !== undefined && typeof leader !== 'string'))
    return false;
  return [removed, deaf].every((said) => said === undefined || typeof said === 'boolean');
}

function isEnvelope(x: unknown): x is Envelope {
  const { kind, group, m, request, reply, failure, formats, stamp, date, names, name, data } =
    propertiesOf(x);
  if (!isIndex(group) || (date !== undefined && !Number.isFinite(date))) return false;
  if (!isPairOrAbsent(formats) || !isPairOrAbsent(stamp)) return false;
  switch (kind) {
    case 'protocol':
    case 'offer':
      return m !== undefined;
    case 'fetch':
      return Array.isArray(names) && names.every((one) => typeof one === 'string');
    case 'chunk':
      return typeof name === 'string' && typeof data === 'string';
    case 'request':
      return isRequest(request);
    case 'reply':
      return isReply(reply) && (failure === undefined || typeof failure === 'string');
    case 'refusal':
      return isRefusal(propertiesOf(x));
    default:
      return false;
  }
}

/**
 * Validates the output of `JSON.parse` as a list of envelopes. Protocol messages, operations and
 * responses are validated later, by the protocol and the application.
 */
export function decodeEnvelopes(x: unknown): readonly Envelope[] | undefined {
  return Array.isArray(x) && x.every(isEnvelope) ? x : undefined;
}

/** Like `decodeEnvelopes`, for a frame that may contain signals too. */
export function decodeWireItems(x: unknown): readonly WireItem[] | undefined {
  return Array.isArray(x) && x.every((item) => isSignal(item) || isEnvelope(item)) ? x : undefined;
}

/** Like `isSignal`, for an item that is already validated. */
export function hasSignalKind(item: WireItem): item is Signal<unknown> {
  const { kind } = item;
  return kind === 'bundle' || kind === 'part' || kind === 'probe' || kind === 'receipt';
}
