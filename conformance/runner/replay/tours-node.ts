/** Runs the tours of a replay: those that repeat a race, and those that finish unfinished work. */
import { type Model, type Program, usageError } from '../../checker/index.ts';
import { attempt } from '../../support/index.ts';
import type { LiveBinding } from '../adapters/binding/binding.ts';
import { summarized } from '../adapters/check/summary.ts';
import { type Action, isFields, isList, type Json } from '../adapters/contract/contract.ts';
import type { Edge } from '../adapters/model/graph.ts';
import { LiveModel } from '../adapters/model/model.ts';
import { repeatRaces } from '../adapters/tours/repeat.ts';
import { type TourOptions, TourStage } from '../adapters/tours/stage.ts';
import { Inspection } from '../check/inspection.ts';
import type { Coroutine } from '../compare/coroutine.ts';
import { lockstepWaiting } from '../compare/exhaustive.ts';
import type { LockstepResult } from '../compare/result.ts';
import { DEFAULT_SEED } from '../compare/search.ts';
import { type NamedTrace, type ReplayResult, summary, withoutSkippable } from './index.ts';

export interface LiveSetting {
  readonly program: Program;
  /** The model with its properties, which the program lacks. */
  readonly model: Model;
  /** The binding's folder. */
  readonly root: string;
}

/**
 * @param binding a binding whose calls overlap
 * @returns the result, and the types of the waiting calls that have returned
 * @throws TlaError, Unfinished
 */
export function* toured(
  { program, model, root }: LiveSetting,
  binding: LiveBinding,
  route: NonNullable<TourOptions['route']>,
): Coroutine<{ readonly result: LockstepResult; readonly resumed: ReadonlySet<string> }> {
  const recorded = new LiveModel(program, binding.live, { root, isRecorded: true });
  const options: TourOptions = {
    root,
    seed: DEFAULT_SEED,
    walks: undefined,
    maxStates: undefined,
    ceiling: undefined,
    route,
    *search(started) {
      const inspection = new Inspection<number, Edge>(model, {
        properties: true,
        audit: undefined,
      });
      const found = yield* lockstepWaiting(program, started, {}, (pair, path, around) =>
        inspection.visit({ pair, path, ...around }),
      );
      return inspection.judged(found);
    },
    onProgress() {},
  };
  try {
    const stage = new TourStage(program, binding, recorded, options, undefined);
    const { result, live, learned } = yield* stage.run();
    const { unchecked = [], ...found } = summarized(live, result);
    return {
      result: { ...found, unchecked: withoutSkippable(unchecked) },
      resumed: learned.mayWait,
    };
  } finally {
    recorded.close();
  }
}

/** Makes the result of tours the result of a trace. */
export function resultFor({ name }: NamedTrace, result: LockstepResult): ReplayResult {
  const { verdict, divergence, transitions } = result;
  const message = divergence?.message ?? result.message;
  const outcome = { name, verdict, steps: transitions, message, failure: undefined, divergence };
  return { ...result, ...summary([outcome]) };
}

/**
 * The states of a race's trace do not show the order of the awaits, and a search for that order
 * would need thousands of systems. So the trace carries the scheduler's moves, and one tour takes
 * them again.
 * @throws TlaError, Unfinished
 */
export function* replayRace(
  setting: LiveSetting,
  binding: LiveBinding,
  named: NamedTrace,
): Coroutine<ReplayResult> {
  const legs = legsIn(named.name, named.trace.moves ?? '');
  const { result } = yield* toured(setting, binding, (traveller) => repeatRaces(traveller, legs));
  return resultFor(named, result);
}

/** @throws TlaError `usage` */
function legsIn(name: string, text: string): readonly (readonly Action[])[] {
  const legs: Json | undefined = attempt(() => JSON.parse(text));
  const isMove = (x: Json): x is Action => isFields(x) && typeof x.type === 'string';
  const isLeg = (x: Json): x is readonly Action[] => isList(x) && x.length > 0 && x.every(isMove);
  if (isList(legs) && legs.every(isLeg)) return legs;
  throw usageError(`${name}: #meta.moves is damaged; run \`conform\` again for a new trace`);
}
