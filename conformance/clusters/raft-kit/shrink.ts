/** Removes the steps that a failure does not need. */
import type { Waiting } from '../../runner/index.ts';
import type { Cluster, Event, Message } from './cluster.ts';
import { heal } from './heal.ts';
import { isLiveness, type RaftRule } from './rules.ts';

/** The steps of a run up to the one that broke a rule. For a liveness rule, the steps before the faults ended. */
export function eventsUpTo(run: Cluster, rule: RaftRule): readonly Event[] {
  return run.events.slice(0, isLiveness(rule) ? run.healedAt : run.broken.get(rule));
}

/**
 * @param fresh starts a new cluster of the same size
 * @param budget the number of steps after which the shortest run so far is returned
 */
export function* shrink(failed: Cluster, rule: RaftRule, fresh: () => Waiting<Cluster>, budget: number): Waiting<Cluster> {
  let best = failed;
  let left = budget;

  function* attempt(isRemoved: (event: Event, position: number) => boolean, isLoose: boolean): Waiting<void> {
    const events = eventsUpTo(best, rule);
    const kept = events.filter((event, position) => !isRemoved(event, position));
    if (kept.length < events.length) yield* attemptWith(kept, isLoose);
  }

  function* attemptWith(events: readonly Event[], isLoose: boolean): Waiting<void> {
    if (left <= 0) return;
    const run = yield* fresh();
    yield* repeat(run, events, isLoose);
    if (isLiveness(rule)) yield* heal(run, failed.down);
    left -= 1 + run.events.length;
    if (run.broken.has(rule)) best = run;
  }

  for (let length = Number.POSITIVE_INFINITY; eventsUpTo(best, rule).length < length; ) {
    length = eventsUpTo(best, rule).length;
    for (const name of failed.setup.names) yield* attempt(({ step }) => step.node === name, false);
    for (let at = length - 1; at >= 0; at--) {
      const events = eventsUpTo(best, rule);
      const event = events[at];
      if (event?.step.hold !== undefined) yield* attemptWith(events.with(at, { ...event, step: { ...event.step, hold: undefined } }), true);
    }
    for (let size = length; size >= 1; size = size > 4 ? Math.ceil(size / 2) : size - 1) {
      for (let end = eventsUpTo(best, rule).length; end > 0; end -= size > 4 ? size : 1) {
        const before = best;
        const isRemoved = (_: Event, position: number): boolean => position >= end - size && position < end;
        yield* attempt(isRemoved, false);
        if (best === before) yield* attempt(isRemoved, true);
      }
    }
  }
  return best;
}

/**
 * Removing a step changes the numbers of later messages, so a message is found by the step that sent it.
 * @param isLoose if that step is gone, the newest message between the two nodes is delivered instead
 */
function* repeat(run: Cluster, events: readonly Event[], isLoose: boolean): Waiting<void> {
  const twins = new Map<Message, Message | undefined>();
  for (const event of events) {
    const { received, sent } = event;
    const step =
      received === undefined || received.cause < 0
        ? event.step
        : (twins.get(received) ?? (isLoose ? run.link(received.from, received.node).at(-1) : undefined));
    const unmatched = [...((step && (yield* run.take({ ...step, hold: event.step.hold })))?.sent ?? [])];
    for (const message of sent) {
      const at = unmatched.findIndex(({ node }) => node === message.node);
      if (at >= 0) twins.set(message, unmatched.splice(at, 1)[0]);
    }
  }
}
