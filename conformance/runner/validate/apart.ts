/**
 * Rejects logs without trying the orders of their lines, if all of their actions are local (see
 * locality.ts).
 *
 * Each server follows its own lines with its own set of possible states, in which the other
 * servers' values stay as they began. All servers share the messages that any possible step has
 * sent. That allows every step of a real behaviour, and more. So a line that fits no state here
 * fits no behaviour, but reaching the end shows nothing.
 *
 * A line may receive a message whose line is up to the skew younger. So the lines of a window of
 * time are repeated until they send nothing new, and only then are the oldest of them judged.
 */
import { getOrCompute, uniqueBy } from '../../support/index.ts';
import type { Json } from '../stateful/contract/contract.ts';
import { byTime, type Entry } from './entry.ts';
import { equals } from './json.ts';
import type { Pass } from './pass.ts';
import { type Blocked, rejection } from './rejection.ts';
import { isCollection, partAt, type Shown } from './shown.ts';
import type { State } from './specification.ts';
import { Undecided, Unknown } from './stops.ts';
import type { Cursor } from './timeline.ts';

/** How far one stream has got. */
interface Position {
  readonly cursor: Cursor;
  /** The possible states of each server that writes to this stream, by its name as JSON. */
  readonly servers: ReadonlyMap<string, readonly State[]>;
}

/** The next line of a stream. */
interface Head {
  readonly entry: Entry;
  readonly position: Position;
}

export class ServersApart {
  private readonly pass: Pass;
  private initial: readonly State[] = [];
  /** The variables that are sets. */
  private messages: readonly number[] = [];
  /** A state whose sets have all messages. */
  private network: State = [];
  private positions: readonly Position[] = [];
  private readonly streamOfServer: Map<string, number> = new Map();
  private readonly localActions: Map<string, boolean> = new Map();

  constructor(pass: Pass) {
    this.pass = pass;
  }

  /** @throws Stuck if no behaviour explains the logs, and otherwise Undecided */
  run(): never {
    const { evaluator, maxStates, timeline, unlogged } = this.pass;
    this.initial = evaluator.initialStates(maxStates);
    this.network = this.initial[0] ?? [];
    this.messages = evaluator.setsIn(this.initial);
    const startsAlike = this.initial.every((state) =>
      this.messages.every((v) => state[v] === this.network[v]),
    );
    if (unlogged > 0 || this.initial.length > maxStates || !startsAlike) throw undecided();
    this.positions = timeline.start().map((cursor) => ({ cursor, servers: new Map() }));
    try {
      for (;;) this.takeWindow();
    } catch (error) {
      // The specification may fail in a state that no behaviour reaches.
      throw error instanceof Unknown ? undecided() : error;
    }
  }

  private takeWindow(): void {
    const { pass } = this;
    const { window: skew } = pass.timeline;
    const [oldest] = headsOf(this.positions);
    if (oldest === undefined) throw undecided();
    const due = oldest.entry.time + skew;
    // The report of a due line also shows lines up to one skew later, which need their own messages
    // too.
    const paths = this.saturated(due + 2n * skew);
    const ends = paths.flatMap((path) => path.at(-1) ?? []);
    const heads = headsOf(ends);
    const [first] = heads;
    const isStuck = first !== undefined && first.entry.time <= due;
    const isAhead = ({ cursor: { here } }: Position): boolean =>
      here.entry === undefined || here.entry.time > due;
    this.positions = isStuck ? ends : paths.flatMap((path) => path.find(isAhead) ?? []);
    pass.events = this.positions.reduce((sum, { cursor }) => sum + cursor.index, 0);
    if (isStuck) {
      const near = heads.filter(({ entry }) => entry.time <= first.entry.time + skew);
      const blocked = near.map(({ entry, position }) => this.prepared(entry, position));
      const stuck = rejection(pass, blocked);
      throw this.mayHaveSeenMissingSteps(first, heads) ? undecided() : stuck;
    }
    if (pass.evaluator.hasGarbage) this.renew();
  }

  /**
   * True if a line fits once the servers that are down have taken any steps that may be missing.
   */
  private mayHaveSeenMissingSteps(blocked: Head, heads: readonly Head[]): boolean {
    const { evaluator, missingSteps, maxStates } = this.pass;
    for (const { entry, position } of heads.filter((head) => head !== blocked)) {
      const limit = evaluator.restarts.limitBefore(entry.action);
      if (limit === 0) continue;
      if (!missingSteps.actions.every((action) => this.isLocal(action))) return true;

      let { states } = this.prepared(entry, position);
      for (let missing = 0; missing < limit; missing++) {
        const reached = states.flatMap((state) => missingSteps.anyStepBefore(entry, state));
        for (const state of reached) this.send(state);
        states = uniqueBy(
          reached.map((state) => this.withNetwork(state)),
          String,
        );
        if (states.length > maxStates) return true;
      }
    }
    return this.next(blocked.position, blocked.entry.time) !== undefined;
  }

  /** The positions that each stream reaches up to a time, once no line sends anything new. */
  private saturated(horizon: bigint): readonly (readonly Position[])[] {
    for (;;) {
      const { network } = this;
      const paths = this.positions.map((position) => [position]);
      const extend = (path: Position[]): boolean => {
        const last = path.at(-1);
        const next = last && this.next(last, horizon);
        return next !== undefined && path.push(next) > 0;
      };
      while (paths.filter(extend).length > 0) this.pass.reportProgress();
      if (this.network === network) return paths;
    }
  }

  private next(position: Position, horizon: bigint): Position | undefined {
    const { entry: line, next: cursor } = position.cursor.here;
    if (line === undefined) return undefined;
    const isLater = line.time > horizon;
    // The steps that are missing before a restart may have sent their messages long before it.
    if (isLater && this.pass.evaluator.restarts.limitBefore(line.action) === 0) return undefined;
    if (line.isStart) return { ...position, cursor };
    const { entry, states } = this.prepared(line, position);
    const reached = states.flatMap((state) => this.after(line, entry, state));
    for (const state of reached) this.send(state);
    if (reached.length === 0 || isLater) return undefined;
    const current = reached.map((state) => this.withNetwork(state));
    const distinct = uniqueBy(current, String);
    if (distinct.length > this.pass.maxStates) throw undecided();
    return {
      cursor,
      servers: new Map(position.servers).set(JSON.stringify(entry.owners[0]), distinct),
    };
  }

  /**
   * The states after a line. A restart may need the steps whose lines a crash has lost.
   * @param own the line without what it shows of other servers
   */
  private after(line: Entry, own: Entry, state: State): readonly State[] {
    const { pass } = this;
    const { missingSteps } = pass;
    const reached = pass.after(own, state);
    const limit = pass.evaluator.restarts.limitBefore(line.action);
    if (limit === 0) return reached;
    // What the line shows decides which steps are tried.
    if (own.seen.length < line.seen.length) throw undecided();
    if (reached.length > 0) return reached;

    if (!missingSteps.actions.every((action) => this.isLocal(action))) throw undecided();
    return missingSteps
      .pathsBefore(own, state, limit)
      .flatMap((path) => pass.after(own, path.at(-1) ?? state));
  }

  private isLocal(action: string): boolean {
    return getOrCompute(this.localActions, action, () =>
      this.pass.evaluator.actions.isLocal(action, this.messages),
    );
  }

  /**
   * The line without what it shows of other servers, and its server's states.
   * @throws Undecided if the line is not local
   */
  private prepared(entry: Entry, { servers }: Position): Blocked {
    const { action, stream, owners } = entry;
    const [server] = owners;
    if (action === undefined || server === undefined || typeof server === 'object')
      throw undecided();
    const name = JSON.stringify(server);
    if (!this.isLocal(action) || getOrCompute(this.streamOfServer, name, () => stream) !== stream)
      throw undecided();
    const states = (servers.get(name) ?? this.initial).map((state) => this.withNetwork(state));
    return {
      entry: {
        ...entry,
        seen: entry.seen.filter((shown) => this.isOwn(shown, server, entry, states)),
      },
      states,
    };
  }

  /**
   * False if the value may be right although it does not fit here, because it includes other
   * servers' parts.
   */
  private isOwn(
    { variable, keys, value }: Shown,
    server: Json,
    entry: Entry,
    states: readonly State[],
  ): boolean {
    const { evaluator } = this.pass;
    const { heap } = evaluator.actions.model;
    if (keys.length > 0) return keys[0] === server;
    if (states.some((state) => partAt(heap, state[variable], server) === undefined)) return false;
    if (
      !isCollection(value) ||
      states.every((state) => Object.keys(value).length !== heap.fnSize(state[variable] ?? 0))
    )
      return true;
    // A whole function has the server's part as an item, or as the second half of a pair.
    const items: readonly Json[] = Object.values(value).flatMap((item) =>
      Array.isArray(item) ? [item, ...item.slice(1, 2)] : [item],
    );
    const parts = states.flatMap((from) =>
      evaluator
        .steps(entry, from)
        .flatMap(({ state }) => partAt(heap, state[variable], server) ?? []),
    );
    return !parts.some((part) => items.some((item) => equals(heap, item, part)));
  }

  private send(state: State): void {
    const { heap } = this.pass.evaluator.actions.model;
    for (const v of this.messages) {
      const all = heap.union(this.network[v] ?? 0, state[v] ?? 0);
      if (all !== this.network[v]) this.network = this.network.with(v, all);
    }
  }

  private withNetwork(state: State): State {
    return state.map((value, v) =>
      this.messages.includes(v) ? (this.network[v] ?? value) : value,
    );
  }

  private renew(): void {
    const states = this.positions.flatMap(({ servers }) => [...servers.values()].flat());
    const copyOf = this.pass.evaluator.renew([this.network, ...this.initial, ...states]);
    this.network = copyOf(this.network);
    this.initial = this.initial.map(copyOf);
    this.positions = this.positions.map(({ cursor, servers }) => ({
      cursor,
      servers: new Map([...servers].map(([name, own]) => [name, own.map(copyOf)])),
    }));
  }
}

/** The next line of each stream, oldest first. */
function headsOf(positions: readonly Position[]): readonly Head[] {
  const heads = positions.flatMap((position) => {
    const { entry } = position.cursor.here;
    return entry === undefined ? [] : [{ entry, position }];
  });
  return heads.sort(byTime);
}

function undecided(): Undecided {
  return new Undecided(
    { file: '', line: 0, event: undefined },
    'is not decided by following each server apart',
  );
}
