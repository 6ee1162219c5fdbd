import { randomBytes } from 'node:crypto';
import { read } from '../../../core/index.ts';
import { parsed } from '../../../core/json.ts';
import { withFields } from '../world/fields.ts';
import {
  authentication,
  checksum,
  FrameError,
  isSame,
  proof,
  type Seal,
  sessionKey,
} from './frames.ts';

/**
 * The handshake with which two servers check that they belong to the same cluster. All messages are
 * JSON.
 *
 * 1. The dialer sends a hello with both names and its cluster-wide settings.
 * 2. The acceptor replies with a nonce. If the cluster has a key, each side proves that it has it.
 * 3. The acceptor sends a welcome or a refusal.
 *
 * The format of a refusal, and the field `lockstep` of a hello, must stay the same in all versions.
 *
 * A server works beside release 0.6.0. The hellos of earlier releases lack the field `flowControl`,
 * so they are refused, and none of their messages is handled.
 */

/** The version of the wire protocol between servers. */
const VERSION = 1;

/** This server's side of a handshake. */
export interface Party {
  readonly self: string;
  /** The unique id of the server's data directory. */
  readonly store: string;
  /** Whether the server has joined. Until then it connects only to ask for permission. */
  readonly joined: boolean;
  /** The cluster-wide settings, by the names that operators use. */
  readonly agreed: Readonly<Record<string, string>>;
  /** Returns the cluster's id, or '' if it has none yet. */
  readonly clusterId: () => string;
  /** Detects a lost data directory, even between servers that refuse each other. */
  readonly memory?: {
    recall(name: string): Expected | undefined;
    confront(visitor: Visitor, expected: Expected, hasSameSettings: boolean): void;
  };
  /** Detects a second restore, even between servers that refuse each other. */
  readonly restores?: {
    own(): Restore | undefined;
    meet(name: string, theirs: Restore): void;
  };
  /** The cluster's key. */
  readonly key?: Uint8Array;
}

/**
 * The data directory by which a dialer knows the acceptor, and whether the acceptor's address in
 * its options was edited.
 */
export interface Expected {
  readonly folder: string;
  readonly isEdited: boolean;
}

/** The restore that a server's cluster began with. */
export interface Restore {
  /** The id of the data directory that the restore created. */
  readonly folder: string;
  /** Whether the cluster has a leader, so that it can acknowledge writes. */
  readonly isServing: boolean;
}

/** The seals for a connection whose handshake has succeeded. */
interface Session {
  readonly incoming: Seal;
  readonly outgoing: Seal;
}

/** A server that has dialled this one. */
export interface Visitor {
  readonly name: string;
  readonly store: string;
  readonly joined: boolean;
  /** See `Party.clusterId`. */
  readonly clusterId: string;
}

interface Say {
  readonly type: 'say';
  readonly text: string;
}

/** The acceptor's next step in the handshake. */
type Accepted =
  | Say
  | {
      readonly type: 'met';
      readonly text: string;
      readonly session: Session;
      readonly visitor: Visitor;
    }
  | { readonly type: 'refuse'; readonly text: string; readonly why: string };

/** The dialer's next step in the handshake. */
export type Dialed =
  | Say
  | { readonly type: 'met'; readonly session: Session }
  | { readonly type: 'refused'; readonly why: string };

const { flag, index, name, peek, record, text } = read;

const readHello = withFields({
  from: name,
  to: name,
  store: name,
  joined: flag,
  keyed: flag,
  agreed: record(text),
});
const readExpected = withFields({ folder: name, isEdited: flag });
const readRestore = withFields({ folder: name, isServing: flag });

function parse(body: Buffer): unknown {
  const data = parsed(body.toString());
  if (data === undefined) throw new FrameError('what is no hello');
  return data;
}

function refuse(why: string, restore?: Restore): Accepted {
  return { type: 'refuse', text: JSON.stringify({ refusal: why, restore }), why };
}

function sessionOf(
  key: Uint8Array | undefined,
  own: 'dialer' | 'acceptor',
  said: readonly Uint8Array[],
): Session {
  if (key === undefined) return { incoming: checksum, outgoing: checksum };
  const dialer = authentication(sessionKey(key, 'dialer', ...said));
  const acceptor = authentication(sessionKey(key, 'acceptor', ...said));
  return own === 'dialer'
    ? { incoming: acceptor, outgoing: dialer }
    : { incoming: dialer, outgoing: acceptor };
}

/** Describes the first cluster-wide setting on which the two servers differ, if any. */
function difference(
  visitor: string,
  theirs: Readonly<Record<string, string>>,
  ours: Party,
): string | undefined {
  const other = Object.keys({ ...ours.agreed, ...theirs }).find(
    (what) => theirs[what] !== ours.agreed[what],
  );
  if (other === undefined) return undefined;
  return `${visitor} has ${other} ${theirs[other] ?? 'unset'}, and ${ours.self} has ${ours.agreed[other] ?? 'unset'}`;
}

/** The handshake of the side that accepts the connection. */
export class Acceptor {
  private readonly party: Party;
  private readonly meet: (visitor: Visitor) => string | undefined;
  private readonly nonce = randomBytes(16);
  private hello: Buffer | undefined;
  private visitor: Visitor | undefined;
  private expected: Expected | undefined;
  private restore: Restore | undefined;
  private difference: string | undefined;

  /** @param meet returns a refusal for an authenticated visitor, or `undefined` to accept it */
  constructor(party: Party, meet: (visitor: Visitor) => string | undefined) {
    [this.party, this.meet] = [party, meet];
  }

  /** Handles the dialer's next message. @throws FrameError if it is invalid */
  take(body: Buffer): Accepted {
    return this.hello === undefined ? this.greeted(body) : this.shown(parse(body), this.hello);
  }

  private greeted(body: Buffer): Accepted {
    const { self, key } = this.party;
    const said = parse(body);
    const version = index(peek(said, 'lockstep'));
    if (version === undefined) throw new FrameError('what is no hello');
    if (version !== VERSION)
      return refuse(
        `${self} speaks version ${VERSION} of the protocol between servers, not ${version}`,
      );
    const hello = readHello(said);
    if (hello === undefined) throw new FrameError('what is no hello');
    const { from, to, store, joined, keyed, agreed } = hello;
    if (to !== self) return refuse(`this is ${self}, not ${to}`);
    const clusterId = text(peek(said, 'clusterId'));
    if (clusterId === undefined || peek(said, 'flowControl') !== true)
      return refuse(
        `${from} runs Lockstep 0.5.0 or earlier, which is too old for ${self}: upgrade every server to 0.6.0 before you install a later release`,
      );
    if (keyed && key === undefined) return refuse(`${from} has a key, and ${self} has none`);
    if (!keyed && key !== undefined) return refuse(`${self} has a key, and ${from} has none`);
    this.difference = difference(from, agreed, this.party);
    // A cluster with another name, such as a restored one, may reuse names and addresses.
    if (agreed.cluster === this.party.agreed.cluster) {
      this.expected = readExpected(peek(said, 'expected'));
      this.restore = readRestore(peek(said, 'restore'));
    }
    // Both count only after authentication, so the refusal waits.
    if (this.difference !== undefined && this.expected === undefined && this.restore === undefined)
      return refuse(this.difference);
    this.hello = body;
    this.visitor = { name: from, store, joined, clusterId };
    const shown =
      key === undefined ? {} : { proof: proof(key, 'acceptor', body, this.nonce).toString('hex') };
    return { type: 'say', text: JSON.stringify({ nonce: this.nonce.toString('hex'), ...shown }) };
  }

  private shown(said: unknown, hello: Buffer): Accepted {
    const { key } = this.party;
    const theirs = Buffer.from(text(peek(said, 'proof')) ?? '', 'hex');
    if (key !== undefined && !isSame(theirs, proof(key, 'dialer', hello, this.nonce)))
      throw new FrameError('no proof that it has the key');
    const { visitor } = this;
    if (visitor === undefined) throw new FrameError('what is no hello');
    if (this.expected !== undefined)
      this.party.memory?.confront(visitor, this.expected, this.difference === undefined);
    // Either side may be the later restore, and only one of them may know the other's address.
    const restore = this.restore && this.party.restores?.own();
    if (this.restore !== undefined) this.party.restores?.meet(visitor.name, this.restore);
    const why = this.difference ?? this.meet(visitor);
    if (why !== undefined) return refuse(why, restore);
    // Release 0.6.0 refuses a welcome without `flowControl`.
    const welcome = JSON.stringify({ welcome: true, flowControl: true, restore });
    return {
      type: 'met',
      text: welcome,
      session: sessionOf(key, 'acceptor', [hello, this.nonce]),
      visitor,
    };
  }
}

/** The handshake of the side that opens the connection. */
export class Dialer {
  readonly hello: string;
  private readonly party: Party;
  private readonly to: string;
  private nonce: Buffer | undefined;

  constructor(party: Party, to: string) {
    const { self, store, joined, agreed, key } = party;
    [this.party, this.to] = [party, to];
    const nonce = randomBytes(16).toString('hex');
    const known = { clusterId: party.clusterId(), expected: party.memory?.recall(to) };
    this.hello = JSON.stringify({
      lockstep: VERSION,
      from: self,
      to,
      store,
      joined,
      keyed: key !== undefined,
      agreed,
      ...known,
      restore: party.restores?.own(),
      flowControl: true,
      nonce,
    });
  }

  /** Handles the acceptor's next message. @throws FrameError if it is invalid */
  take(body: Buffer): Dialed {
    const said = parse(body);
    // The acceptor's proof comes with its nonce, and a wrong proof ends the connection.
    const restore = this.nonce && readRestore(peek(said, 'restore'));
    if (restore !== undefined) this.party.restores?.meet(this.to, restore);
    const refusal = text(peek(said, 'refusal'));
    if (refusal !== undefined) return { type: 'refused', why: refusal };
    const { key } = this.party;
    const hello = Buffer.from(this.hello);
    if (this.nonce !== undefined) {
      if (flag(peek(said, 'welcome')) !== true) throw new FrameError('what is no welcome');
      return { type: 'met', session: sessionOf(key, 'dialer', [hello, this.nonce]) };
    }
    this.nonce = Buffer.from(text(peek(said, 'nonce')) ?? '', 'hex');
    if (this.nonce.length !== 16) throw new FrameError('what is no answer to a hello');
    if (key === undefined) return { type: 'say', text: '{}' };
    const theirs = Buffer.from(text(peek(said, 'proof')) ?? '', 'hex');
    if (!isSame(theirs, proof(key, 'acceptor', hello, this.nonce))) {
      return { type: 'refused', why: `${this.to} does not have the key of ${this.party.self}` };
    }
    return {
      type: 'say',
      text: JSON.stringify({ proof: proof(key, 'dialer', hello, this.nonce).toString('hex') }),
    };
  }
}
