/** Removes the steps that a failure does not need. */
import type { Coroutine } from '../../runner/index.ts';
import type { Cluster } from './cluster.ts';
import type { Event, Message } from './events.ts';
import { heal } from './heal.ts';
import { isLiveness, isTimed, type RaftRule } from './rules.ts';
import { healOnClock } from './timing.ts';

/**
 * A cluster that is stuck may take many more steps, but then a few attempts would use up the
 * budget.
 */
const MAX_COST = 1500;
/** An edit is tried on at most about this many parts of a schedule. */
const FINEST_SPLIT = 32;

/**
 * The steps of a run up to the one that broke a rule. For a liveness rule, the steps before the
 * faults ended.
 */
export function eventsUpTo(run: Cluster, rule: RaftRule): readonly Event[] {
  return run.events.slice(0, isLiveness(rule) ? run.healedAt : run.broken.get(rule));
}

/**
 * @param fresh starts a new cluster of the same size
 * @param budget the number of steps after which the shortest run so far is returned
 */
// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: its steps are named inner functions with shared state
export function* shrink(
  failed: Cluster,
  rule: RaftRule,
  fresh: () => Coroutine<Cluster>,
  budget: number,
): Coroutine<Cluster> {
  let best = failed;
  let left = budget;

  function* attempt(
    isRemoved: (event: Event, position: number) => boolean,
    isLoose: boolean,
  ): Coroutine<void> {
    const events = eventsUpTo(best, rule);
    const kept = events.filter((event, position) => !isRemoved(event, position));
    if (kept.length < events.length) yield* attemptWith(kept, isLoose);
  }

  function* attemptWith(events: readonly Event[], isLoose: boolean): Coroutine<void> {
    if (left <= 0) return;
    const run = yield* fresh();
    yield* repeat(run, events, isLoose);
    if (isTimed(rule)) yield* healOnClock(run, failed.down, rule === 'LeaderStays');
    else if (isLiveness(rule)) yield* heal(run, failed.down);
    left -= 1 + Math.min(run.events.length, MAX_COST);
    if (run.broken.has(rule)) best = run;
  }

  /**
   * Applies an edit to all steps. Where that loses the failure, it tries each half, down to parts
   * of the given size.
   */
  function* simplify(
    edit: (events: readonly Event[]) => readonly (Event | undefined)[],
    start: number,
    end: number,
    size: number,
  ): Coroutine<void> {
    const before = best;
    const events = eventsUpTo(best, rule);
    const part = edit(events).slice(start, end);
    if (left <= 0 || part.every((event, at) => event === events[start + at])) return;
    yield* attemptWith(
      [
        ...events.slice(0, start),
        ...part.filter((event) => event !== undefined),
        ...events.slice(end),
      ],
      true,
    );
    if (best !== before || end - start <= size) return;
    // The later half comes first, so that the positions in the earlier half stay valid.
    const middle = (start + end) >> 1;
    yield* simplify(edit, middle, end, size);
    yield* simplify(edit, start, middle, size);
  }

  // A cluster that is stuck usually stays so, and a binary search finds the step at which that
  // began.
  for (let low = 0; isLiveness(rule) && low < eventsUpTo(best, rule).length; ) {
    const before = best;
    const middle = low === 0 ? 0 : (low + eventsUpTo(best, rule).length) >> 1;
    yield* attempt((_, position) => position >= middle, false);
    if (best === before) low = middle + 1;
  }
  for (let length = Number.POSITIVE_INFINITY; eventsUpTo(best, rule).length < length; ) {
    length = eventsUpTo(best, rule).length;
    for (const edit of [withoutTimes, withoutHolds, withoutChatter])
      yield* simplify(edit, 0, length, Math.ceil(length / FINEST_SPLIT));
    for (const name of failed.setup.names) yield* attempt(({ step }) => step.node === name, false);
    for (
      let size = eventsUpTo(best, rule).length;
      size >= 1 && left > 0;
      size = size > 4 ? Math.ceil(size / 2) : size - 1
    ) {
      for (let end = eventsUpTo(best, rule).length; end > 0; end -= size > 4 ? size : 1) {
        const before = best;
        const isRemoved = (_: Event, position: number): boolean =>
          position >= end - size && position < end;
        yield* attempt(isRemoved, false);
        if (best === before) yield* attempt(isRemoved, true);
      }
    }
  }
  return best;
}

/**
 * A `timer` step fires whatever came before it, but a wait reaches the timer only if all earlier
 * times are kept.
 */
function withoutTimes(events: readonly Event[]): readonly (Event | undefined)[] {
  return events.map((event) => {
    const { step, sent } = event;
    if (step.after === undefined) return event;
    if (step.type !== 'wait') return { ...event, step: { ...step, after: undefined } };
    return sent.length > 0 || hasEffect(event)
      ? { ...event, step: { type: 'timer', node: step.node, hold: step.hold } }
      : undefined;
  });
}

function withoutHolds(events: readonly Event[]): readonly Event[] {
  return events.map((event) =>
    event.step.hold === undefined ? event : { ...event, step: { ...event.step, hold: undefined } },
  );
}

/**
 * Keeps the steps with an effect, the deliveries of what they sent, and the steps that led to
 * these. Most heartbeats are none of that.
 */
function withoutChatter(events: readonly Event[]): readonly (Event | undefined)[] {
  const needed = new Set([events.at(-1)]);
  for (const event of events.toReversed()) {
    const cause = event.received && events[event.received.cause];
    if (needed.has(event) || hasEffect(event) || (cause !== undefined && hasEffect(cause)))
      needed.add(event).add(cause);
  }
  return events.map((event) => (needed.has(event) ? event : undefined));
}

function hasEffect({ step: { type, hold }, before, after, answers }: Event): boolean {
  return (
    after !== before ||
    hold !== undefined ||
    answers.length > 0 ||
    !['deliver', 'timer', 'wait'].includes(type)
  );
}

/**
 * Removing a step changes the numbers of later messages, so a message is found by the step that
 * sent it.
 * @param isLoose if that step is gone, the newest message between the two nodes is delivered
 *   instead
 */
export function* repeat(run: Cluster, events: readonly Event[], isLoose: boolean): Coroutine<void> {
  const twins = new Map<Message, Message | undefined>();
  for (const event of events) {
    const { received, sent } = event;
    const step =
      received === undefined || received.cause < 0
        ? event.step
        : (twins.get(received) ??
          (isLoose ? run.link(received.from, received.node).at(-1) : undefined));
    const unmatched = [
      ...((step && (yield* run.take({ ...step, hold: event.step.hold, after: event.step.after })))
        ?.sent ?? []),
    ];
    for (const message of sent) {
      const at = unmatched.findIndex(({ node }) => node === message.node);
      if (at >= 0) twins.set(message, unmatched.splice(at, 1)[0]);
    }
  }
}
