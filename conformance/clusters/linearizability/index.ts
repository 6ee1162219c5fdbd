/**
 * Checks a history of client operations for linearizability (Herlihy & Wing, "Linearizability",
 * 1990). A history is linearizable if some order of its operations explains every answer and places
 * each operation between its request and its answer.
 */

import { getOrCompute, groupBy } from '../../support/index.ts';

/** One operation of a client. */
export interface Operation<O, R> {
  readonly client: string;
  readonly op: O;
  /**
   * The time of the request, in any increasing unit. One operation precedes another only if it was
   * answered strictly before the other was requested.
   */
  readonly asked: number;
  /**
   * Absent if the outcome is unknown. The operation may then take effect at any later time, or
   * never.
   */
  readonly answer?: { readonly at: number; readonly response: R };
}

/** The sequential specification of a system: its behaviour if it ran one operation at a time. */
export interface SequentialModel<S, O, R> {
  /**
   * The initial state of every key. States must be immutable plain data, and must not be
   * `undefined`.
   */
  readonly init: S;
  /**
   * Returns the state after an operation, or undefined if the system would not have given this
   * response. An undefined `response` matches any response.
   */
  step(state: S, op: O, response: R | undefined): S | undefined;
  /**
   * Returns true if the operation, given this response, never changes the state. This is optional,
   * but avoids most of the search.
   */
  isRead?(op: O, response: R | undefined): boolean;
  /** Operations on different keys must be independent. */
  key(op: O): string;
}

/** A key whose operations cannot be ordered. */
interface Violation<S, O, R> extends Stuck<S, O, R> {
  readonly key: string;
  /** The number of operations on this key. */
  readonly operations: number;
}

/**
 * The verdict is `incomplete` if no violation was found, but the search reached its limit or no
 * operation was answered.
 */
interface Judgement<S, O, R> {
  readonly verdict: 'linearizable' | 'violation' | 'incomplete';
  readonly operations: number;
  /** The number of operations without an answer. */
  readonly unanswered: number;
  readonly keys: number;
  readonly configurations: number;
  readonly violations: readonly Violation<S, O, R>[];
  /** The keys whose search reached the limit. */
  readonly incomplete: readonly string[];
}

interface JudgeOptions {
  /** The maximum number of configurations to search per key. */
  readonly limit?: number;
}

/** This takes a few seconds. */
const DEFAULT_LIMIT = 1_000_000;

/** @throws RangeError if an operation was answered before it was asked for */
export function judgeHistory<S, O, R>(
  model: SequentialModel<S, O, R>,
  history: readonly Operation<O, R>[],
  { limit = DEFAULT_LIMIT }: JudgeOptions = {},
): Judgement<S, O, R> {
  const byKey = groupBy(history, (o) => model.key(o.op));
  const violations: Violation<S, O, R>[] = [];
  const incomplete: string[] = [];
  let configurations = 0;
  for (const [key, operations] of byKey) {
    const found = search(model, operations, limit);
    configurations += found.configurations;
    if (found.verdict === 'violation')
      violations.push({ key, operations: operations.length, ...found.stuck });
    else if (found.verdict === 'incomplete') incomplete.push(key);
  }
  const unanswered = history.reduce((n, o) => (o.answer === undefined ? n + 1 : n), 0);
  const isComplete = incomplete.length === 0 && unanswered < history.length;
  const verdict = violations.length > 0 ? 'violation' : isComplete ? 'linearizable' : 'incomplete';
  return {
    verdict,
    operations: history.length,
    unanswered,
    keys: byKey.size,
    configurations,
    violations,
    incomplete,
  };
}

/** A report shows only this many of the last operations of an order. */
const MAX_SHOWN = 8;

function lineOf<O, R>({ client, op, asked, answer }: Operation<O, R>): string {
  const said = answer === undefined ? 'no answer' : JSON.stringify(answer.response);
  return `${asked}..${answer?.at ?? ''} ${client}: ${JSON.stringify(op)} -> ${said}`;
}

/** Formats a violation: the longest valid order, and the operations that cannot follow it. */
export function violationText<S, O, R>({
  key,
  operations,
  order,
  state,
  blocked,
}: Violation<S, O, R>): string {
  const earlier = order.length - MAX_SHOWN;
  return [
    `No order of the ${operations} operations on ${JSON.stringify(key)} explains all answers. The longest order found has ${order.length}:`,
    ...(earlier > 0 ? [`  (${earlier} before)`] : []),
    ...order.slice(-MAX_SHOWN).map((o) => `  ${lineOf(o)}`),
    `Then the state is ${JSON.stringify(state)}, and these operations are overdue:`,
    ...blocked.map((o) => `  ${lineOf(o)}`),
  ].join('\n');
}

/**
 * The result of searching one key. `order` is a valid order of all operations that had to take
 * effect.
 */
type SearchResult<S, O, R> =
  | {
      readonly verdict: 'linearizable';
      readonly order: readonly Operation<O, R>[];
      readonly configurations: number;
    }
  | {
      readonly verdict: 'violation';
      readonly stuck: Stuck<S, O, R>;
      readonly configurations: number;
    }
  | { readonly verdict: 'incomplete'; readonly configurations: number };

/**
 * The furthest point that any order reaches. `order` leads to `state`, and the first operation in
 * `blocked` must come next but cannot.
 */
interface Stuck<S, O, R> {
  readonly order: readonly Operation<O, R>[];
  readonly state: S;
  readonly blocked: readonly Operation<O, R>[];
}

/**
 * An operation and its bit in a configuration's `open` mask, or in the `lost` mask if it was never
 * answered.
 */
interface Item<O, R> {
  readonly operation: Operation<O, R>;
  readonly bit: bigint;
  readonly isRead: boolean;
  /**
   * For an unanswered operation, the previous identical one. The two are interchangeable, so only
   * one order of them is tried.
   */
  readonly twin?: Item<O, R> | undefined;
}

/** The moment of an answer, with the operations that are in progress at that time. */
interface Moment<O, R> {
  readonly answered: Item<O, R>;
  /** The operations that have been requested and are answered now or later. */
  readonly open: readonly Item<O, R>[];
  /** The number of never-answered operations that have been requested so far. */
  readonly lost: number;
}

/** A node of the search: a state, and the operations that led to it. */
interface Configuration<S, O, R> {
  readonly state: S;
  /** A number that is the same for equal states. */
  readonly id: number;
  /** A bit mask of the operations in progress that are already in the order. */
  readonly open: bigint;
  /** A bit mask of the never-answered operations that are in the order. */
  readonly lost: bigint;
  readonly before: Configuration<S, O, R> | undefined;
  readonly last: Operation<O, R> | undefined;
  readonly length: number;
}

/** The configurations that remain to be searched at one moment. */
interface Frame<S, O, R> {
  readonly moment: number;
  readonly queue: Configuration<S, O, R>[];
  next: number;
  /**
   * True once the search has tried to order the answered operation directly after the next
   * configuration.
   */
  tried: boolean;
}

/** Returns the moments of a history in time order, and the operations that were never answered. */
function momentsOf<S, O, R>(
  model: SequentialModel<S, O, R>,
  history: readonly Operation<O, R>[],
): {
  readonly moments: readonly Moment<O, R>[];
  readonly lost: readonly Item<O, R>[];
} {
  const asked = [...history].sort((a, b) => a.asked - b.asked);
  const answered = history
    .flatMap((o) => (o.answer === undefined ? [] : [{ o, at: o.answer.at }]))
    .sort((a, b) => a.at - b.at);
  const moments: Moment<O, R>[] = [];
  const lost: Item<O, R>[] = [];
  const open = new Map<Operation<O, R>, Item<O, R>>();
  const free: bigint[] = [];
  const twins = new Map<string, Item<O, R>>();
  let next = 0;
  for (const { o, at } of answered) {
    for (
      let operation = asked[next];
      operation !== undefined && operation.asked <= at;
      operation = asked[++next]
    ) {
      const isRead = model.isRead?.(operation.op, operation.answer?.response) === true;
      if (operation.answer !== undefined)
        open.set(operation, { operation, isRead, bit: free.pop() ?? 1n << BigInt(open.size) });
      else if (!isRead) {
        const text = JSON.stringify(operation.op);
        const item = { operation, isRead, bit: 1n << BigInt(lost.length), twin: twins.get(text) };
        twins.set(text, item);
        lost.push(item);
      }
    }
    const item = open.get(o);
    if (item === undefined)
      throw new RangeError(
        `an operation of ${o.client} was answered at ${at}, before it was asked for at ${o.asked}`,
      );
    moments.push({ answered: item, open: [...open.values()], lost: lost.length });
    open.delete(o);
    free.push(item.bit);
  }
  return { moments, lost };
}

/** Returns a function that gives equal states the same number. */
function numbering<S>(): (state: S) => number {
  const numbers = new Map<unknown, number>();
  return (state) => {
    const value = typeof state === 'object' && state !== null ? JSON.stringify(state) : state;
    return getOrCompute(numbers, value, () => numbers.size);
  };
}

/** The configurations visited at each moment, except those that another one subsumes. */
class VisitedConfigurations<S, O, R> {
  private readonly moments: Map<number | string, bigint[]>[] = [];
  count = 0;

  /**
   * Records a configuration and returns true, unless it is subsumed. It is subsumed if the same
   * state was reached with a subset of its never-answered operations, because the rest of them need
   * not take effect.
   */
  add(moment: number, { id, open, lost }: Configuration<S, O, R>): boolean {
    this.moments[moment] ??= new Map();
    const known = this.moments[moment];
    const key = open === 0n ? id : `${id} ${open}`;
    const others = known.get(key);
    if (others === undefined) known.set(key, [lost]);
    else if (others.some((other) => (other & ~lost) === 0n)) return false;
    else known.set(key, [...others.filter((other) => (lost & ~other) !== 0n), lost]);
    this.count += 1;
    return true;
  }
}

class Search<S, O, R> {
  private readonly model: SequentialModel<S, O, R>;
  private readonly moments: readonly Moment<O, R>[];
  private readonly lost: readonly Item<O, R>[];
  private readonly numberOf = numbering<S>();
  private readonly visited = new VisitedConfigurations<S, O, R>();
  private readonly stack: Frame<S, O, R>[] = [];
  private furthest: { readonly moment: number; readonly at: Configuration<S, O, R> };

  constructor(model: SequentialModel<S, O, R>, history: readonly Operation<O, R>[]) {
    this.model = model;
    ({ moments: this.moments, lost: this.lost } = momentsOf(model, history));
    const id = this.numberOf(model.init);
    const start = {
      state: model.init,
      id,
      open: 0n,
      lost: 0n,
      before: undefined,
      last: undefined,
      length: 0,
    };
    this.furthest = { moment: 0, at: start };
    this.enter(0, start);
  }

  run(limit: number): SearchResult<S, O, R> {
    for (
      let frame = this.stack.at(-1);
      frame !== undefined && this.furthest.moment < this.moments.length;
      frame = this.stack.at(-1)
    ) {
      if (this.visited.count > limit)
        return { verdict: 'incomplete', configurations: this.visited.count };
      this.expand(frame);
    }
    const { moment, at } = this.furthest;
    const order = orderOf(at);
    const configurations = this.visited.count;
    if (moment === this.moments.length) return { verdict: 'linearizable', order, configurations };
    const { answered, open } = this.moments[moment] ?? { open: [] };
    const others = open.filter((item) => item !== answered && (at.open & item.bit) === 0n);
    const blocked = [...(answered === undefined ? [] : [answered]), ...others].map(
      (item) => item.operation,
    );
    return { verdict: 'violation', stuck: { order, state: at.state, blocked }, configurations };
  }

  /**
   * One step of the search. It first tries to order the answered operation next, and then tries
   * other operations before it.
   */
  private expand(frame: Frame<S, O, R>): void {
    const at = frame.queue[frame.next];
    const moment = this.moments[frame.moment];
    if (at === undefined || moment === undefined) {
      this.stack.pop();
      return;
    }
    if (!frame.tried) {
      frame.tried = true;
      const { answered } = moment;
      const after = (at.open & answered.bit) !== 0n ? at : this.put(at, answered, 'open');
      if (after !== undefined)
        this.enter(frame.moment + 1, { ...after, open: after.open & ~answered.bit });
      return;
    }
    frame.tried = false;
    frame.next += 1;
    // The answered operation is already in the order, so all other operations can wait for a later
    // moment.
    if ((at.open & moment.answered.bit) !== 0n) return;
    for (const item of moment.open)
      if ((at.open & item.bit) === 0n) this.push(frame, moment, this.put(at, item, 'open'));
    for (let k = 0; k < moment.lost; k++) {
      const item = this.lost[k];
      if (
        item === undefined ||
        (at.lost & item.bit) !== 0n ||
        (item.twin !== undefined && (at.lost & item.twin.bit) === 0n)
      )
        continue;
      this.push(frame, moment, this.put(at, item, 'lost'));
    }
  }

  /** Advances the search to a moment. */
  private enter(moment: number, from: Configuration<S, O, R>): void {
    const next = this.moments[moment];
    const at = next === undefined ? from : this.withReads(from, next);
    const { furthest } = this;
    if (moment > furthest.moment || (moment === furthest.moment && at.length > furthest.at.length))
      this.furthest = { moment, at };
    if (next !== undefined && this.visited.add(moment, at))
      this.stack.push({ moment, queue: [at], next: 0, tried: false });
  }

  private push(
    frame: Frame<S, O, R>,
    moment: Moment<O, R>,
    found: Configuration<S, O, R> | undefined,
  ): void {
    if (found === undefined) return;
    const at = this.withReads(found, moment);
    if (this.visited.add(frame.moment, at)) frame.queue.push(at);
  }

  /**
   * Appends every pending read that is valid in this state. This loses no orders, because reads do
   * not change the state.
   */
  private withReads(at: Configuration<S, O, R>, { open }: Moment<O, R>): Configuration<S, O, R> {
    return open.reduce(
      (now, item) =>
        item.isRead && (now.open & item.bit) === 0n ? (this.put(now, item, 'open') ?? now) : now,
      at,
    );
  }

  /** Appends an operation to the order. Returns `undefined` if its response does not match. */
  private put(
    at: Configuration<S, O, R>,
    { operation, bit }: Item<O, R>,
    kind: 'open' | 'lost',
  ): Configuration<S, O, R> | undefined {
    const state = this.model.step(at.state, operation.op, operation.answer?.response);
    if (state === undefined) return undefined;
    const [open, lost] = kind === 'open' ? [at.open | bit, at.lost] : [at.open, at.lost | bit];
    return {
      state,
      id: this.numberOf(state),
      open,
      lost,
      before: at,
      last: operation,
      length: at.length + 1,
    };
  }
}

function orderOf<S, O, R>(end: Configuration<S, O, R>): readonly Operation<O, R>[] {
  const order: Operation<O, R>[] = [];
  for (let at: Configuration<S, O, R> | undefined = end; at !== undefined; at = at.before)
    if (at.last !== undefined) order.push(at.last);
  return order.reverse();
}

/**
 * Searches for an order of one key's operations that explains all answers. The algorithm is from
 * Wing & Gong, "Testing and Verifying Concurrent Objects" (1993), with the improvements of Lowe,
 * "Testing for Linearizability" (2017). It moves from answer to answer, orders an operation only
 * when an answer requires it ("just in time"), and never visits a configuration twice.
 * @param limit the result is `incomplete` if the search visits more configurations than this
 * @throws RangeError if an operation was answered before it was asked for
 */
export function search<S, O, R>(
  model: SequentialModel<S, O, R>,
  history: readonly Operation<O, R>[],
  limit: number,
): SearchResult<S, O, R> {
  return new Search(model, history).run(limit);
}
