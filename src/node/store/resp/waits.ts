import { isDeepStrictEqual } from 'node:util';
import type { Result } from '../../server/contract/server.ts';
import type { Cutting } from '../../server/create-server.ts';
import { decodeReply } from '../kv/commands/call.ts';
import { NEVER, type Store, type Value } from '../kv/data/store.ts';
import type { StructureType } from '../kv/data/types.ts';
import { type StoreServer, submit } from '../kv/key-store.ts';
import { isWrongType, type KvResponse, type StoreKeyOp } from '../kv/operations.ts';

/** A server with access to the states of its groups. */
export type Serving = StoreServer & Pick<Cutting<Store>, 'look' | 'watch'>;

/** A key that a client waits for, and the command for that key alone. */
export interface Awaited {
  readonly key: string;
  readonly op: StoreKeyOp;
}

/** How a blocking operation waits. */
export interface Blocking {
  /** The timeout in milliseconds, which may be infinity. */
  readonly limit: number;
  /**
   * Whether the operation consumes data. If so, clients are woken one at a time, and otherwise all
   * at once.
   */
  readonly takes: boolean;
  /** As in Redis, a key that gets another type does not end the wait. */
  readonly type: StructureType;
  /**
   * It reads as a consumer group, so the wait ends with an error when the stream or the group is
   * gone.
   */
  readonly hasGroup?: true;
  readonly awaited: readonly Awaited[];
  /**
   * Replaces the operation and `awaited`, given the state of the group at the beginning: `$` means
   * the last ID at that time.
   */
  readonly from?: (store: Store) => readonly [op: StoreKeyOp, awaited: readonly Awaited[]];
}

/** One key of a waiting client, in this server's state of the group. */
interface Watched extends Awaited {
  seen: Value | undefined;
  due: number;
  /** Has the key changed since the client last asked for it, so that it should ask again? */
  isReady: boolean;
}

/** A blocked client. */
interface Waiting {
  readonly keys: readonly Watched[];
  readonly blocking: Blocking;
  /** Wakes the client for a key. It is `undefined` while the client is awake. */
  wake: ((ready: Watched) => void) | undefined;
}

/** This server's blocked clients for one group. The queue watches their keys in the local state. */
class Queue {
  private readonly waiting: Set<Waiting> = new Set();
  private readonly watch: (see: (store: Store) => void) => () => void;
  private end = (): void => {};
  private store: Store | undefined;

  constructor(watch: (see: (store: Store) => void) => () => void) {
    this.watch = watch;
  }

  add(awaited: readonly Awaited[], blocking: Blocking): Waiting {
    if (this.waiting.size === 0) this.end = this.watch((store) => this.see(store));
    const keys = awaited.map((one) => ({
      ...one,
      seen: this.store?.value(one.key),
      due: this.store?.due(one.key) ?? NEVER,
      isReady: false,
    }));
    const one: Waiting = { keys, blocking, wake: undefined };
    this.waiting.add(one);
    return one;
  }

  remove(one: Waiting): void {
    this.waiting.delete(one);
    if (this.waiting.size === 0) this.end();
    // Data that this client left may wake the next one.
    else if (this.store !== undefined) this.see(this.store);
  }

  /** Waits until a key is ready. Returns a function that cancels the wait. */
  sleep(one: Waiting, wake: (ready: Watched) => void): () => void {
    one.wake = wake;
    // Other clients may have been waiting while this one was awake.
    if (this.store !== undefined) this.see(this.store);
    return () => {
      one.wake = undefined;
    };
  }

  private see(store: Store): void {
    this.store = store;
    const taken = new Set<string>();
    for (const { wake, blocking, keys } of this.waiting)
      for (const one of keys) {
        if (wake === undefined && blocking.takes) taken.add(one.key);
        const value = store.value(one.key);
        const due = blocking.hasGroup ? (store.due(one.key) ?? NEVER) : one.due;
        if (value === one.seen && due === one.due) continue;
        [one.seen, one.due] = [value, due];
        one.isReady =
          blocking.hasGroup === true || (typeof value === 'object' && value.type === blocking.type);
      }
    for (const one of this.waiting) {
      const { wake, blocking, keys } = one;
      const ready =
        wake && keys.find(({ key, isReady }) => isReady && !(blocking.takes && taken.has(key)));
      if (ready === undefined) continue;
      if (blocking.takes) taken.add(ready.key);
      [one.wake, ready.isReady] = [undefined, false];
      wake?.(ready);
    }
  }
}

/**
 * Milliseconds between polls of a stream that has expired by this server's clock, but not yet by
 * the leader's.
 */
const EXPIRY_POLL = 100;

/** The maximum delay of a timer. A longer wait uses several timers. */
const LONGEST = 2 ** 31 - 1;

/** Whether a response is empty. */
export const isNothing = (response: KvResponse): boolean =>
  response.type === 'value' &&
  (response.value === null || response.value === 'null' || response.value === '{"none":"list"}');

/** Runs the blocking operations of a server's clients. */
export class Waits {
  private readonly server: Serving;
  /** By group. */
  private readonly queues: Map<number, Queue> = new Map();

  constructor(server: Serving) {
    this.server = server;
  }

  /**
   * Retries an operation until it finds something, times out, or the client disconnects. Returns
   * the last result.
   */
  async perform(
    op: StoreKeyOp,
    blocking: Blocking,
    gone: AbortSignal,
  ): Promise<Result<KvResponse>> {
    const group = this.server.groupOf(op.key);
    const end = performance.now() + blocking.limit;
    const queue = this.queues.get(group) ?? new Queue((see) => this.server.watch(group, see));
    this.queues.set(group, queue);
    const state =
      blocking.from && (await new Promise<Result<Store>>((done) => this.server.look(group, done)));
    if (state !== undefined && state.type !== 'done') return state;
    const [first, awaited] = (state && blocking.from?.(state.response)) ?? [op, blocking.awaited];
    const one = queue.add(awaited, blocking);
    const time = (): number => this.server.status().groups[group]?.time ?? 0;
    try {
      let result = await submit(this.server, first);
      while (
        result.type === 'done' &&
        isNothing(result.response) &&
        !gone.aborted &&
        performance.now() < end
      ) {
        const left = Math.min(end - performance.now(), LONGEST);
        const ready = await turn(queue, one, left, gone, time);
        if (ready !== undefined && !gone.aborted) result = await this.retry(ready, blocking);
      }
      return result;
    } finally {
      queue.remove(one);
    }
  }

  /**
   * Retries for a key that has changed. The same log entry also reads the key's type, because the
   * key may have changed again.
   */
  private async retry(
    { key, op }: Awaited,
    { type, hasGroup }: Blocking,
  ): Promise<Result<KvResponse>> {
    const result = await submit(this.server, {
      type: 'pipeline',
      ops: [op, { type: 'ask', key, words: ['type', key] }],
    });
    if (result.type !== 'done' || result.response.type !== 'pipeline') return result;
    const [response = NOTHING, found] = result.response.responses;
    const isOfType =
      found?.type === 'value' && isDeepStrictEqual(decodeReply(found.value ?? ''), { ok: type });
    const isLost = response.type === 'error' && response.message.startsWith('NOGROUP ');
    if (isOfType && isLost) return { type: 'done', response: GROUP_GONE };
    // With a key of the right type, the error is about the destination of a move.
    if (isOfType || !(isLost || isWrongType(response))) return { type: 'done', response };
    return { type: 'done', response: hasGroup ? STREAM_GONE : NOTHING };
  }
}

const NOTHING: KvResponse = { type: 'value', value: null };
/** Clients recognize these Redis errors by their text. */
const STREAM_GONE: KvResponse = {
  type: 'error',
  message: 'UNBLOCKED the stream key no longer exists',
};
const GROUP_GONE: KvResponse = {
  type: 'error',
  message: 'NOGROUP the consumer group this client was blocked on no longer exists',
};

/**
 * Waits until a key is ready, the time is up, or the client disconnects. Returns the key to retry,
 * if any.
 * @param time returns the time of the group's log
 */
function turn(
  queue: Queue,
  one: Waiting,
  milliseconds: number,
  gone: AbortSignal,
  time: () => number,
): Promise<Awaited | undefined> {
  // An idle log does not show that a key has expired, so a consumer retries at its stream's expiry
  // time.
  const expiring = one.blocking.hasGroup && one.keys.reduce((a, b) => (b.due < a.due ? b : a));
  const expires = expiring && expiring.due !== NEVER;
  const left = expires ? Math.max(EXPIRY_POLL, expiring.due - time()) : NEVER;
  return new Promise((resolve) => {
    let stop = (): void => {};
    const go = (ready: Awaited | undefined): void => {
      clearTimeout(timer);
      gone.removeEventListener('abort', leave);
      stop();
      resolve(ready);
    };
    const leave = (): void => go(undefined);
    const timer =
      left < milliseconds ? setTimeout(go, left, expiring) : setTimeout(leave, milliseconds);
    gone.addEventListener('abort', leave);
    // `sleep` may call `go` at once.
    stop = queue.sleep(one, go);
  });
}
