import type { Follower, ReplicaEvent, View } from './contract/runnable.ts';
import type { Replica } from './replica.ts';

/**
 * Flow control for a leader's entries, modelled on etcd's Raft (https://github.com/etcd-io/raft,
 * tracker/progress.go). A follower gets one request at a time until it confirms an entry, and then
 * a bounded number in flight. A snapshot is sent alone. Heartbeats continue when the window is
 * full, and their replies reveal lost requests.
 */

/** The limits on unconfirmed requests to one follower, in number and in characters. */
const MAX_REQUESTS = 64;
const MAX_LENGTH = 2 ** 22;
/** A request is full once its entries reach this many characters. */
const MAX_REQUEST = 2 ** 20;
/** A snapshot is resent only after this many heartbeats, because it is slow to send and to load. */
const SNAPSHOT_RETRY = 20;

/** An unconfirmed request, with the index of its last entry and its length. */
interface Sent {
  readonly last: number;
  readonly length: number;
}

interface Inflight {
  sent: readonly Sent[];
  /** Whether a request was sent since the follower's last message. */
  isAsked: boolean;
  /** The last snapshot sent to the follower, and when it was sent. */
  snapshot: { readonly first: number; readonly at: number } | undefined;
}

/** The index range of the leader's log. */
type Log = Pick<View, 'first' | 'last'>;

/** Returns the length of an entry, in characters. */
type LengthOf = (index: number) => number;

export class Flow {
  private readonly inflights: Map<string, Inflight> = new Map();
  private readonly heartbeat: number;
  private isBeat = false;

  /** @param heartbeat milliseconds */
  constructor(heartbeat: number) {
    this.heartbeat = heartbeat;
  }

  /** Forgets all followers, because the server has just become the leader. */
  begin(): void {
    this.inflights.clear();
  }

  /** Records a message from another server. */
  heard(from: string): void {
    const inflight = this.inflights.get(from);
    if (inflight !== undefined) inflight.isAsked = false;
  }

  /** Requests a heartbeat to all followers. */
  beat(): void {
    this.isBeat = true;
  }

  /** Returns the event that sends heartbeats and new entries, if any are due. */
  due(
    replica: Pick<Replica, 'followers' | 'value'>,
    view: View,
    now: number,
  ): ReplicaEvent<never> | undefined {
    const { isBeat } = this;
    this.isBeat = false;
    if (!isBeat && view.role !== 'leader') return undefined;
    const followers = replica.followers();
    if (followers === undefined) return isBeat ? { type: 'HeartbeatTimeout' } : undefined;
    const entries = this.entries(
      followers,
      view,
      (k) => replica.value(k)?.length ?? 1,
      isBeat,
      now,
    );
    return isBeat || Object.keys(entries).length > 0
      ? { type: 'HeartbeatTimeout', entries }
      : undefined;
  }

  /**
   * Returns how many entries to send to each follower. Unlisted followers are sent nothing.
   * @param isBeat whether a heartbeat is due
   */
  entries(
    followers: readonly Follower[],
    log: Log,
    lengthOf: LengthOf,
    isBeat: boolean,
    now: number,
  ): Readonly<Record<string, number>> {
    const all: Record<string, number> = {};
    for (const follower of followers) {
      const inflight = this.inflights.get(follower.server) ?? {
        sent: [],
        isAsked: false,
        snapshot: undefined,
      };
      this.inflights.set(follower.server, inflight);
      const n =
        follower.next < log.first
          ? this.snapshot(inflight, log, now)
          : this.next(inflight, follower, log, lengthOf);
      if (n !== undefined) all[follower.server] = n;
      else if (isBeat && follower.next >= log.first) all[follower.server] = 0;
    }
    return all;
  }

  /**
   * Handles a follower that needs the snapshot. Returns 0 to send the snapshot now, and `undefined`
   * to wait.
   */
  private snapshot(inflight: Inflight, { first }: Log, now: number): number | undefined {
    const { snapshot } = inflight;
    if (snapshot?.first === first && now - snapshot.at < this.heartbeat * SNAPSHOT_RETRY)
      return undefined;
    inflight.snapshot = { first, at: now };
    inflight.sent = [];
    return 0;
  }

  /**
   * Returns how many entries fit into the next request, or `undefined` if no request should be
   * sent.
   */
  private next(
    inflight: Inflight,
    { next, match }: Follower,
    log: Log,
    lengthOf: LengthOf,
  ): number | undefined {
    // Requests up to `match` are confirmed. Requests from `next` on were refused, and will be
    // resent.
    if (inflight.sent.some(({ last }) => last <= match || last >= next))
      inflight.sent = inflight.sent.filter(({ last }) => match < last && last < next);
    if (next > log.last || (match === 0 && inflight.isAsked)) return undefined;
    const room = MAX_LENGTH - inflight.sent.reduce((sum, { length }) => sum + length, 0);
    if (inflight.sent.length >= MAX_REQUESTS || room <= 0) return undefined;
    let index = next;
    let length = 0;
    while (index <= log.last && length < Math.min(room, MAX_REQUEST)) {
      length += lengthOf(index);
      index += 1;
    }
    inflight.isAsked = true;
    inflight.sent = [...inflight.sent, { last: index - 1, length }];
    return index - next;
  }
}
