/**
 * Runs the test sequences of a replay: those that repeat a race, and those that finish unfinished
 * work.
 */
import { type Model, type Program, usageError } from '../../checker/index.ts';
import { attempt } from '../../support/index.ts';
import { Inspection } from '../check/inspection.ts';
import type { Coroutine } from '../compare/coroutine.ts';
import { lockstepWaiting } from '../compare/exhaustive.ts';
import type { LockstepResult } from '../compare/result.ts';
import { DEFAULT_SEED } from '../compare/search.ts';
import type { LiveBinding } from '../stateful/binding/binding.ts';
import { summarized } from '../stateful/check/summary.ts';
import { type Action, isFields, isList, type Json } from '../stateful/contract/contract.ts';
import type { Edge } from '../stateful/model/graph.ts';
import { StatefulModel } from '../stateful/model/model.ts';
import { StatefulSides } from '../stateful/model/sides.ts';
import { repeatRaces } from '../stateful/sequences/repeat.ts';
import { SequenceStage, type StageOptions } from '../stateful/sequences/stage.ts';
import { type NamedTrace, type ReplayResult, summary, withoutSkippable } from './index.ts';

export interface StatefulSetting {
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
export function* runSequences(
  { program, model, root }: StatefulSetting,
  binding: LiveBinding,
  route: NonNullable<StageOptions['route']>,
): Coroutine<{ readonly result: LockstepResult; readonly resumed: ReadonlySet<string> }> {
  const recorded = new StatefulModel(program, binding.live, { root, isRecorded: true });
  const options: StageOptions = {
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
      const sides = new StatefulSides(program, binding.protocol, started);
      const found = yield* lockstepWaiting(sides, {}, (pair, path, around) =>
        inspection.visit({ pair, path, ...around }),
      );
      return inspection.judged(found);
    },
    onProgress() {},
  };
  try {
    const stage = new SequenceStage(program, binding, recorded, options, undefined);
    const { result, live, learned } = yield* stage.run();
    const found = summarized(live, result);
    return {
      result: { ...found, caveats: withoutSkippable(found.caveats) },
      resumed: learned.mayWait,
    };
  } finally {
    recorded.close();
  }
}

/** Makes the result of test sequences the result of a trace. */
export function resultFor({ name }: NamedTrace, result: LockstepResult): ReplayResult {
  const { verdict, divergence, transitions } = result;
  const message = divergence?.message ?? result.message;
  const outcome = { name, verdict, steps: transitions, message, failure: undefined, divergence };
  return { ...result, ...summary([outcome]) };
}

/**
 * The states of a race's trace do not show the order of the awaits, and a search for that order
 * would need thousands of systems. So the trace carries the scheduler steps, and one test sequence
 * takes them again.
 * @throws TlaError, Unfinished
 */
export function* replayRace(
  setting: StatefulSetting,
  binding: LiveBinding,
  named: NamedTrace,
): Coroutine<ReplayResult> {
  const segments = segmentsIn(named.name, named.trace.moves ?? '');
  const { result } = yield* runSequences(setting, binding, (runner) =>
    repeatRaces(runner, segments),
  );
  return resultFor(named, result);
}

/** @throws TlaError `usage` */
function segmentsIn(name: string, text: string): readonly (readonly Action[])[] {
  const segments: Json | undefined = attempt(() => JSON.parse(text));
  const isStep = (x: Json): x is Action => isFields(x) && typeof x.type === 'string';
  const isSegment = (x: Json): x is readonly Action[] =>
    isList(x) && x.length > 0 && x.every(isStep);
  if (isList(segments) && segments.every(isSegment)) return segments;
  throw usageError(`${name}: #meta.moves is damaged; run \`conform\` again for a new trace`);
}
