/**
 * Replays the trace of a race that tours have found. Its states do not show the order of the
 * awaits, and a search for that order would need thousands of systems. So the trace carries the
 * scheduler's moves, and one tour takes them again.
 */
import { type Program, usageError } from '../../checker/index.ts';
import { attempt } from '../../support/index.ts';
import type { LiveBinding } from '../adapters/binding/binding.ts';
import { summarized } from '../adapters/check/summary.ts';
import { type Action, isFields, isList, type Json } from '../adapters/contract/contract.ts';
import { LiveModel } from '../adapters/model/model.ts';
import { type TourOptions, TourStage } from '../adapters/tours/stage.ts';
import type { Coroutine } from '../compare/coroutine.ts';
import { lockstepWaiting } from '../compare/exhaustive.ts';
import { DEFAULT_SEED } from '../compare/search.ts';
import { type NamedTrace, type ReplayResult, summary } from './index.ts';

/**
 * @param binding a binding whose calls overlap
 * @throws TlaError, Unfinished
 */
export function* replayRace(
  program: Program,
  binding: LiveBinding,
  root: string,
  { name, trace }: NamedTrace,
): Coroutine<ReplayResult> {
  const recorded = new LiveModel(program, binding.live, { root, isRecorded: true });
  const options: TourOptions = {
    root,
    seed: DEFAULT_SEED,
    walks: undefined,
    maxStates: undefined,
    ceiling: undefined,
    repeats: legsIn(name, trace.moves ?? ''),
    search: (started) => lockstepWaiting(program, started, {}),
    onProgress() {},
  };
  try {
    const stage = new TourStage(program, binding, recorded, options, undefined);
    const { result: found, live } = yield* stage.run();
    const result = summarized(live, found);
    const { verdict, divergence, transitions } = result;
    const message = divergence?.message ?? result.message;
    const outcome = { name, verdict, steps: transitions, message, failure: undefined, divergence };
    return { ...result, ...summary([outcome]) };
  } finally {
    recorded.close();
  }
}

/** @throws TlaError `usage` */
function legsIn(name: string, text: string): readonly (readonly Action[])[] {
  const legs: Json | undefined = attempt(() => JSON.parse(text));
  const isMove = (x: Json): x is Action => isFields(x) && typeof x.type === 'string';
  const isLeg = (x: Json): x is readonly Action[] => isList(x) && x.length > 0 && x.every(isMove);
  if (isList(legs) && legs.every(isLeg)) return legs;
  throw usageError(`${name}: #meta.moves is damaged; run \`conform\` again for a new trace`);
}
