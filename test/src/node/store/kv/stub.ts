import type { Result, Server, Status } from '../../../../../src/node/server/contract/server.ts';
import type { Cutting } from '../../../../../src/node/server/create-server.ts';
import type { Store } from '../../../../../src/node/store/kv/data/store.ts';
import { keyStore } from '../../../../../src/node/store/kv/key-store.ts';
import type { KvResponse, StoreOp } from '../../../../../src/node/store/kv/operations.ts';

const STATUS: Status = {
  self: 'n1',
  protocol: 'raft',
  members: ['n1', 'n2'],
  groups: [
    {
      group: 0,
      from: '',
      role: 'leader',
      term: 2,
      leader: 'n1',
      commit: 5,
      first: 1,
      last: 6,
      voters: ['n1', 'n2'],
      learners: [],
      applied: 4,
      time: 0,
      commands: 3,
      sessions: 1,
      snapshot: { index: 0, bytes: 0, isChunked: false, isLoading: false },
    },
  ],
  turns: 10,
  writes: 9,
  sent: 8,
  received: 7,
  dropped: 0,
};

/**
 * A server without a cluster. It runs each operation, or returns `failure`, in the next turn of the
 * event loop.
 */
export class StubServer implements Server<StoreOp, KvResponse>, Cutting<Store> {
  /** Milliseconds since 1970. */
  time = 1_000_000_000_000;
  readonly asked: StoreOp[] = [];
  /** If set, operations return this result instead of running. */
  failure: Result<KvResponse> | undefined;
  current: Status = STATUS;
  refusal: string | undefined;
  readonly changes: unknown[] = [];
  /** The first key of group 1. */
  boundary: string | undefined;
  /** The state of each group. */
  readonly stores: Store[] = [keyStore.machine.init, keyStore.machine.init];
  private readonly watchers: Set<{ readonly group: number; see(store: Store): void }> = new Set();
  private waiting: (() => void)[] | undefined;

  /** The state of the first group. */
  get store(): Store {
    return this.stores[0] ?? keyStore.machine.init;
  }

  set store(store: Store) {
    this.stores[0] = store;
  }

  submit(op: StoreOp, done: (result: Result<KvResponse>) => void): void {
    this.asked.push(op);
    const run = (): void => {
      if (this.failure !== undefined) return done(this.failure);
      const group = this.groupOf(keyStore.key(op));
      const { value, response } = keyStore.machine.execute(
        this.stores[group] ?? keyStore.machine.init,
        op,
        this.time,
      );
      this.stores[group] = value;
      for (const watcher of this.watchers) if (watcher.group === group) watcher.see(value);
      done({ type: 'done', response });
    };
    if (this.waiting === undefined) setImmediate(run);
    else this.waiting.push(run);
  }

  /** Queues all operations until `release` is called. */
  hold(): void {
    this.waiting = [];
  }

  release(): void {
    const waiting = this.waiting ?? [];
    this.waiting = undefined;
    for (const run of waiting) run();
  }

  /** Returns the state of all groups. */
  cut(done: (result: Result<readonly Store[]>) => void): void {
    const { stores, failure } = this;
    setImmediate(() =>
      done(
        failure?.type === undefined || failure.type === 'done'
          ? { type: 'done', response: stores }
          : failure,
      ),
    );
  }

  look(group: number, done: (result: Result<Store>) => void): void {
    const { failure } = this;
    const store = this.stores[group] ?? keyStore.machine.init;
    setImmediate(() =>
      done(
        failure === undefined || failure.type === 'done'
          ? { type: 'done', response: store }
          : failure,
      ),
    );
  }

  watch(group: number, see: (store: Store) => void): () => void {
    const own = { group, see };
    this.watchers.add(own);
    see(this.stores[group] ?? keyStore.machine.init);
    return () => void this.watchers.delete(own);
  }

  groupOf(key: string): number {
    return this.boundary === undefined || key < this.boundary ? 0 : 1;
  }

  change(group: number, change: unknown, done: (refusal: string | undefined) => void): void {
    this.changes.push({ group, change });
    setImmediate(() => done(this.refusal));
  }

  status(): Status {
    const { groups } = this.current;
    if (this.boundary === undefined) return this.current;
    return {
      ...this.current,
      groups: [
        ...groups,
        ...groups.map((group) => ({ ...group, group: 1, from: this.boundary ?? '' })),
      ],
    };
  }

  request(): void {
    throw new Error('nobody asks for this here');
  }

  receive(): void {}

  stop(done: () => void): void {
    setImmediate(done);
  }
}
