import type { Tagged, Taken } from '../../src/core/index.ts';
import type { Application } from '../../src/node/server/application.ts';
import { createServer, leaseTimesFor } from '../../src/node/server/create-server.ts';
import type { Settings } from '../../src/node/server/server.ts';
import type { World } from '../../src/node/server/world/world.ts';
import { keyStore } from '../../src/node/store/kv/key-store.ts';
import type { ReplicaEvent, Runnable } from '../../src/replica/contract/runnable.ts';
import { createTracer, type Traced, type Tracer } from '../../src/replica/trace/tracer.ts';
import type { KvServer } from './clients.ts';
import { ensure, type Watch } from './watch.ts';

/** A bug that is injected into the servers, to test whether the simulation finds it. */
export interface Plant {
  /** Wraps the server's disk, network and clock. */
  world?(world: World): World;
  /** Wraps the server's protocol. */
  protocol?<C, S, M, I extends Tagged, D>(runnable: Runnable<C, S, M, I, D>): Runnable<C, S, M, I, D>;
}

/** The settings that all servers of a run share. */
type Common = Omit<Settings, 'self' | 'gateway'> & { readonly gateway: Omit<Settings['gateway'], 'client'> };

/** Callbacks for the servers' activity. */
interface Listeners {
  /** Receives a readable line for each step. */
  readonly say?: ((text: string) => void) | undefined;
  /** Receives whole lines of a server's trace log. */
  readonly trace?: ((server: string, text: string) => void) | undefined;
}

/** One incarnation of a server, from its start to its crash. */
interface Running<C, S> {
  readonly number: number;
  readonly configs: C[];
  /** The replica states that have changed since the last check, by group. */
  readonly changed: Map<number, S>;
}

/**
 * Starts servers and reports their replicas' changes to the `Watch`. A change is reported only once it is on disk, because no other
 * server can see it earlier.
 */
export class Servers<C, S, M, I extends Tagged, D> {
  private readonly runnable: Runnable<C, S, M, I, D>;
  private readonly traced: Traced<C, S, M, I>;
  private readonly common: Common;
  private readonly watch: Watch;
  private readonly listeners: Listeners;
  private readonly plant: Plant;
  private readonly running: Map<string, Running<C, S>> = new Map();
  private readonly executed: readonly string[][];
  private runs = 0;

  constructor(
    runnable: Runnable<C, S, M, I, D>,
    traced: Traced<C, S, M, I>,
    common: Common,
    watch: Watch,
    listeners: Listeners,
    plant: Plant = {},
  ) {
    [this.runnable, this.traced, this.common, this.watch, this.listeners, this.plant] = [runnable, traced, common, watch, listeners, plant];
    this.executed = [...common.boundaries, ''].map(() => []);
  }

  start(self: string, world: World): KvServer {
    const { common, plant } = this;
    this.runs += 1;
    const running: Running<C, S> = { number: this.runs, configs: [], changed: new Map() };
    this.running.set(self, running);
    const groupOf = (key: string): number => common.boundaries.filter((from) => key >= from).length;
    const gateway = { ...common.gateway, client: `${self}.${this.runs}` };
    const watched = this.watched(self, running);
    return createServer(
      { ...common, self, gateway },
      plant.protocol?.(watched) ?? watched,
      compared(keyStore, this.executed, groupOf),
      plant.world?.(world) ?? world,
      this.tracer(self),
    );
  }

  private tracer(self: string): Tracer<S, M, I> | undefined {
    const { runnable, traced, common } = this;
    const { trace } = this.listeners;
    if (trace === undefined) return undefined;
    return createTracer({
      self,
      config: () => runnable.config(common.members, (machine) => machine, common.servers, leaseTimesFor(common)),
      groups: common.boundaries.length + 1,
      traced,
      act: runnable.act,
      write: (text) => trace(self, text),
    });
  }

  ended(server: string): void {
    this.running.delete(server);
  }

  /** Checks a server's changed replicas, unless a disk write is in progress. @throws Violation */
  look(server: string, isWriting: boolean): void {
    const running = this.running.get(server);
    if (running === undefined || running.changed.size === 0 || isWriting) return;
    const { runnable } = this;
    for (const [group, state] of running.changed) {
      const config = running.configs[group];
      if (config === undefined) continue;
      const stored = runnable.stored(runnable.durable(state));
      this.watch.look(server, group, running.number, runnable.view(config, server, state), stored);
    }
    running.changed.clear();
  }

  /** Wraps a server's protocol so that every new state of a replica is recorded. */
  private watched(self: string, { configs, changed }: Running<C, S>): Runnable<C, S, M, I, D> {
    const { runnable, watch } = this;
    const { say } = this.listeners;
    const started = (c: C, state: S): S => {
      changed.set(configs.indexOf(c), state);
      return state;
    };
    const noted = (c: C, before: S, event: string, result: Taken<S, M, I>): Taken<S, M, I> => {
      const { state, taken } = result;
      if (taken.length > 0) watch.steps += 1;
      if (state !== before) changed.set(configs.indexOf(c), state);
      if (say !== undefined && taken.length > 0) say(`${self} ${event}: ${taken.map((action) => action.type).join(' ')}`);
      return result;
    };
    const { newVoters } = runnable;
    return {
      ...runnable,
      // A server creates its groups' configurations in order, so the index in `configs` is the group's number.
      config: (...settings) => {
        const c = runnable.config(...settings);
        configs.push(c);
        return c;
      },
      init: (c, i) => started(c, runnable.init(c, i)),
      restart: (c, i, durable) => started(c, runnable.restart(c, i, durable)),
      step: (c, i, state, event) => noted(c, state, eventText(event), runnable.step(c, i, state, event)),
      ...(newVoters && {
        newVoters: { ...newVoters, step: (c, i, state, change) => noted(c, state, change.type, newVoters.step(c, i, state, change)) },
      }),
    };
  }
}

/** Describes an event briefly. For a message, this is its type and sender. */
function eventText<M>(event: ReplicaEvent<M>): string {
  if (event.type !== 'Receive') return event.type;
  const { m } = event;
  if (typeof m !== 'object' || m === null || !('type' in m)) return event.type;
  return `${m.type}${'from' in m ? ` from ${m.from}` : ''}`;
}

/** An application's value, with the number of commands that it has executed. */
interface Counted<V> {
  readonly count: number;
  readonly value: V;
}

/**
 * Wraps an application to check that the n-th command of a group and its response are the same on all servers, even across crashes
 * and snapshots.
 * @param executed each group's commands, recorded by the first server to execute them; all servers of a run share this
 * @param groupOf returns the group of a key
 */
function compared<V, O, R>(
  app: Application<V, O, R>,
  executed: readonly string[][],
  groupOf: (key: string) => number,
): Application<Counted<V>, O, R> {
  // Nothing is copied with `...app`, because a member that takes the value would get the wrong one, and the type checker would not notice.
  const { machine, formats, size, isRead, key, decode, decodeResponse } = app;
  const saving = (save: (value: V) => Iterable<unknown>) =>
    function* ({ count, value }: Counted<V>): Generator<unknown> {
      yield count;
      yield* save(value);
    };
  return {
    isRead,
    key,
    decode,
    decodeResponse,
    ...(formats && { formats: { ...formats, ofValue: ({ value }) => formats.ofValue(value) } }),
    size: ({ value }) => size?.(value) ?? 0,
    machine: {
      init: { count: 0, value: machine.init },
      execute: ({ count, value }, op, time) => {
        const next = machine.execute(value, op, time);
        const known = executed[groupOf(app.key(op))] ?? [];
        const now = JSON.stringify([op, next.response]);
        const before = known[count];
        if (before === undefined) known[count] = now;
        else ensure(before === now, 'MachinesAgree', () => `command ${count + 1} was ${before}, but is ${now} on another server`);
        return { value: { count: count + 1, value: next.value }, response: next.response };
      },
      query: ({ value }, op, time) => machine.query(value, op, time),
    },
    isEarly: ({ value }, op, known, time) => app.isEarly?.(value, op, known, time) === true,
    save: saving(app.save),
    saveToFiles: saving(app.saveToFiles ?? app.save),
    load: ([count, ...pieces]) => {
      const loaded = app.load(pieces);
      return typeof count === 'number' && loaded !== undefined ? { count, value: loaded } : undefined;
    },
  };
}
