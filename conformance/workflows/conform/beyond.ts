/**
 * Tries long random walks beyond the constraints of a model that has been checked exhaustively,
 * unless the binding has property-based tests. A difference there is a finding. Code that is meant
 * only for the states within a constraint accepts the gap `beyond` for it, and the runs then keep
 * that constraint.
 */
import { KeptProgram, type Model } from '../../checker/index.ts';
import {
  acceptingLines,
  DEFAULT_SEED,
  gap,
  type LockstepResult,
  withCaveats,
} from '../../runner/index.ts';
import { acceptanceOf, isStateful, testWide, unbounded } from '../../runner/index-node.ts';
import { messageOf, stopwatch } from '../../support/index.ts';
import type { Context } from './run.ts';

/** Nobody has chosen these runs, so they are short, and end early if the states grow quickly. */
const RUNS = { count: 8, depth: 100 };
const BUDGET = { transitions: 40_000, elements: 200, number: 1 << 27 };
/** A single step may still be slow. That is a gap, so that the time never decides a pass. */
const MAX_SECONDS = 60;

export interface Beyond {
  /** The result of the search, with what the runs have found. */
  readonly result: LockstepResult;
  /** The context in which to explain a difference. */
  readonly context?: Context;
  readonly hasRun?: true;
}

export async function lookBeyond(
  context: Context,
  searched: LockstepResult,
): Promise<Beyond | undefined> {
  const { model, selected, project, cwd } = context;
  const { binding } = selected;
  const names = [
    ...new Set([...model.constraints, ...model.actionConstraints].map(({ name }) => name)),
  ];
  const isPlain = !isStateful(binding) && binding.wide === undefined && project.rigour === 'full';
  if (!searched.complete || names.length === 0 || !isPlain) return undefined;

  const acceptance = acceptanceOf(binding, cwd);
  const gapsFor = (constraints: readonly string[], reason: string = '') =>
    constraints.map((name) =>
      gap('beyond', name, `the states beyond the constraint ${name}${reason}`, acceptance),
    );
  const kept = names.filter((name) => binding.accept?.beyond?.includes(name));
  const left = names.filter((name) => !kept.includes(name));
  const result = withCaveats(searched, gapsFor(kept));
  if (left.length === 0) return { result };

  const wider = keeping(model, kept);
  const { divergence, message } = await takeLongWalks(context, wider);
  if (divergence === undefined) {
    if (message === undefined) return { result, hasRun: true };
    return { result: withCaveats(result, gapsFor(left, `, because ${message}`)) };
  }

  const notes = acceptingLines(gapsFor(left)).map(
    ({ where, lines }) =>
      `this difference is beyond the constraints. If the code is not meant for such states, add this to ${where}:\n  ${lines.join()}`,
  );
  return {
    result: {
      ...searched,
      verdict: 'divergent',
      complete: false,
      divergence: { ...divergence, notes: [...(divergence.notes ?? []), ...notes] },
    },
    context: { ...context, model: wider, task: { mode: 'wide', seed: DEFAULT_SEED } },
    hasRun: true,
  };
}

function keeping(model: Model, names: readonly string[]): Model {
  return {
    ...unbounded(model),
    constraints: model.constraints.filter(({ name }) => names.includes(name)),
    actionConstraints: model.actionConstraints.filter(({ name }) => names.includes(name)),
  };
}

/** `message` says why the runs could not be compared. */
async function takeLongWalks(
  { selected }: Context,
  model: Model,
): Promise<Pick<LockstepResult, 'divergence' | 'message'>> {
  const seconds = stopwatch();
  const onProgress = (): void => {
    if (seconds() > MAX_SECONDS) throw new Error(`they took more than ${MAX_SECONDS} seconds`);
  };
  const options = { far: RUNS, seed: DEFAULT_SEED, budget: BUDGET, onProgress };
  try {
    return await KeptProgram.ofValues(model).run((program) =>
      selected.binding.open((typed) => testWide(program, typed, options)),
    );
  } catch (error) {
    return { divergence: undefined, message: `the runs failed: ${messageOf(error)}` };
  }
}
