import type { Follower, ReplicaEvent, View } from './contract/runnable.ts';
import type { Replica } from './replica.ts';

/**
 * How much a leader sends to each follower before it has an answer, as etcd's Raft does it (https://github.com/etcd-io/raft, tracker/progress.go): one request
 * until the follower has confirmed something, several after that, and a snapshot by itself. What is on its way to a follower that is slow, or away, has a bound;
 * heartbeats alone go on, and the answer to one says what was lost.
 */

/** The most requests with entries that are on their way to one follower, and the most characters in them. */
const MAX_REQUESTS = 64;
const MAX_LENGTH = 2 ** 22;
/** One request has no more entries once they have so many characters. */
const MAX_REQUEST = 2 ** 20;
/** A snapshot is sent again after so many heartbeats: it takes long to send, and to load. */
const SNAPSHOT_PATIENCE = 20;

/** A request with entries that was sent and not confirmed: its last entry, and its length. */
interface Sent {
  readonly last: number;
  readonly length: number;
}

interface Way {
  /** In their order. */
  sent: readonly Sent[];
  /** A request has left since the follower last said something. */
  isAsked: boolean;
  /** When it was sent the snapshot, and which one. */
  snapshot: { readonly first: number; readonly at: number } | undefined;
}

/** The log of the leader: the indices of the first entry and of the last. */
type Log = Pick<View, 'first' | 'last'>;

/** How many characters an entry has. */
type LengthOf = (index: number) => number;

export class Flow {
  private readonly ways: Map<string, Way> = new Map();
  private readonly heartbeat: number;
  private isBeat = false;

  /** @param heartbeat milliseconds */
  constructor(heartbeat: number) {
    this.heartbeat = heartbeat;
  }

  /** The server leads from now on, and knows nothing of the others. */
  begin(): void {
    this.ways.clear();
  }

  /** Another server has said something. */
  heard(from: string): void {
    const way = this.ways.get(from);
    if (way !== undefined) way.isAsked = false;
  }

  /** All others have to hear from this server, if it leads. */
  beat(): void {
    this.isBeat = true;
  }

  /** What tells the others that the server leads, and what is new. */
  due(replica: Pick<Replica, 'followers' | 'value'>, view: View, now: number): ReplicaEvent<never> | undefined {
    const { isBeat } = this;
    this.isBeat = false;
    if (!isBeat && view.role !== 'leader') return undefined;
    const followers = replica.followers();
    if (followers === undefined) return isBeat ? { type: 'HeartbeatTimeout' } : undefined;
    const entries = this.entries(followers, view, (k) => replica.value(k)?.length ?? 1, isBeat, now);
    return isBeat || Object.keys(entries).length > 0 ? { type: 'HeartbeatTimeout', entries } : undefined;
  }

  /**
   * How many entries each follower is sent now; one that is not named is sent nothing.
   * @param isBeat must all of them hear from the leader?
   */
  entries(followers: readonly Follower[], log: Log, lengthOf: LengthOf, isBeat: boolean, now: number): Readonly<Record<string, number>> {
    const all: Record<string, number> = {};
    for (const follower of followers) {
      const way = this.ways.get(follower.server) ?? { sent: [], isAsked: false, snapshot: undefined };
      this.ways.set(follower.server, way);
      const n = follower.next < log.first ? this.snapshot(way, log, now) : this.next(way, follower, log, lengthOf);
      if (n !== undefined) all[follower.server] = n;
      else if (isBeat && follower.next >= log.first) all[follower.server] = 0;
    }
    return all;
  }

  /** The follower lacks what only the snapshot has: nothing else is sent until that has arrived. */
  private snapshot(way: Way, { first }: Log, now: number): number | undefined {
    const { snapshot } = way;
    if (snapshot?.first === first && now - snapshot.at < this.heartbeat * SNAPSHOT_PATIENCE) return undefined;
    way.snapshot = { first, at: now };
    way.sent = [];
    return 0;
  }

  /** How many entries fit into the next request; `undefined`: there is none to be sent. */
  private next(way: Way, { next, match }: Follower, log: Log, lengthOf: LengthOf): number | undefined {
    // What lies behind `next` was refused, and is sent again.
    if (way.sent.some(({ last }) => last <= match || last >= next)) way.sent = way.sent.filter(({ last }) => match < last && last < next);
    if (next > log.last || (match === 0 && way.isAsked)) return undefined;
    const room = MAX_LENGTH - way.sent.reduce((sum, { length }) => sum + length, 0);
    if (way.sent.length >= MAX_REQUESTS || room <= 0) return undefined;
    let [index, length] = [next, 0];
    while (index <= log.last && length < Math.min(room, MAX_REQUEST)) {
      length += lengthOf(index);
      index += 1;
    }
    way.isAsked = true;
    way.sent = [...way.sent, { last: index - 1, length }];
    return index - next;
  }
}
