/**
 * A call that the specification refuses or ignores may still change hidden state, as a late result
 * does if it frees a permit twice. Only later calls show that. So these test sequences make such a
 * call, and then use up whatever it may have given, by repeating one type of call.
 */
import { getOrCompute, groupBy } from '../../../support/index.ts';
import type { Coroutine } from '../../compare/coroutine.ts';
import type { Action } from '../contract/contract.ts';
import type { SequenceRunner } from './runner.ts';
import type { TestSequence } from './sequence.ts';
import { type Link, type Offer, stepsOf, type Vertex } from './state-graph.ts';

/** The most examples of one kind of refusal. */
const EXAMPLES = 3;
/** The most calls of one type in a row. */
const BURST = 6;
/** The random calls at the end of a sequence. */
const LAST_CALLS = 4;

/** A call without an effect, and the link after which it is made. */
interface Refusal {
  readonly after: Link;
  readonly call: Action;
  /** True if the call had an effect before the link, so that it is late or repeated. */
  readonly isLate: boolean;
}

/**
 * @param budget the number of segments after which no sequence starts
 * @throws Halt
 */
export function* followRefusals(runner: SequenceRunner, budget: number): Coroutine<void> {
  const { spent, oracle, start } = runner;
  const limit = spent.segments + budget;
  for (const { after, call } of refusals(runner)) {
    const route = oracle.graph.route(
      start,
      (vertex) => vertex === after.from,
      () => true,
    );
    const segments = [...[...(route ?? []), after].map(({ segment }) => stepsOf(segment)), [call]];
    for (const type of new Set([...after.to.offers.values()].map(({ action }) => action.type))) {
      if (spent.segments >= limit) return;
      yield* runner.checked(function* (sequence) {
        yield* runner.repeat(sequence, segments);
        yield* burst(runner, sequence, type);
        yield* runner.randomSegments(sequence, LAST_CALLS, 0);
      });
    }
  }
}

/**
 * A kind of refusal is the type of the call and that of the call before it. The kinds take turns,
 * and late calls get two turns before the others begin. The examples are near the start, where the
 * model's bounds leave the most room for further calls.
 */
function refusals({ conflicts, start }: SequenceRunner): readonly Refusal[] {
  const kinds = new Map<string, Refusal[]>();
  const vertices = new Set<Vertex>([start]);
  // The loop also visits the vertices that it adds.
  for (const from of vertices)
    for (const after of from.links.values()) {
      vertices.add(after.to);
      for (const { action: call } of after.to.offers.values()) {
        if (conflicts.hasEffect(after.to, call)) continue;
        const isLate = conflicts.hasEffect(from, call);
        const kind = `${after.segment[0]?.action.type} ${call.type} ${isLate}`;
        const examples = getOrCompute(kinds, kind, () => []);
        const isNew = examples.every((other) => other.after.from !== from);
        if (isNew && examples.length < EXAMPLES) examples.push({ after, call, isLate });
      }
    }
  const rankOf = (i: number, { isLate }: Refusal): number => 2 * i + (isLate ? 0 : 3);
  return [...kinds.values()]
    .flatMap((examples) => examples.map((one, i) => ({ one, rank: rankOf(i, one) })))
    .sort((a, b) => a.rank - b.rank)
    .map(({ one }) => one);
}

/** Makes calls of one type while one has an effect, and then tries each of them. */
function* burst(runner: SequenceRunner, sequence: TestSequence, type: string): Coroutine<void> {
  const { conflicts, options } = runner;
  for (let left = BURST; left > 0 && sequence.end === undefined; left--) {
    const offers = sequence.offers.filter(({ action }) => action.type === type);
    const groups = groupBy(offers, ({ action }: Offer) =>
      conflicts.hasEffect(sequence.vertex, action),
    );
    const offer = options.random.pick(groups.get(true) ?? []);
    const calls = offer === undefined ? offers.slice(0, BURST) : [offer];
    yield* runner.repeat(
      sequence,
      calls.map(({ action }) => [action]),
    );
    if (offer === undefined) return;
  }
}
