/** Tests one wide model with far runs and generated states, and explains a difference. */
import type { Tagged } from '../../../src/core/index.ts';
import { auditOf, KeptProgram, type Model } from '../../checker/index.ts';
import {
  type Binding,
  DEFAULT_SEED,
  type LockstepProgress,
  type LockstepResult,
  type OnPair,
  stoppedResult,
} from '../../runner/index.ts';
import {
  isLive,
  loadWide,
  packageRoot,
  pathsOf,
  shownPath,
  testWide,
  unbounded,
  widened,
  withPlaces,
} from '../../runner/index-node.ts';
import { INTERRUPTED, messageOf } from '../../support/index.ts';
import { Inspection } from './inspection.ts';
import type { Beyond, ModelReport } from './model-report.ts';
import { type Context, explain, limitOf, reportOf, type TraceDraft, type Watcher } from './run.ts';

/** @throws TlaError */
export async function compareWide(
  context: Omit<Context, 'model'>,
  watcher: Watcher,
): Promise<{
  readonly reports: readonly ModelReport[];
  readonly trace: TraceDraft | undefined;
  readonly cut: boolean;
}> {
  const { catalogue, selected, cwd, task } = context;
  const { binding, wide } = selected;
  const seed = task.mode === 'wide' ? task.seed : DEFAULT_SEED;
  const model = await loadWide(cwd, pathsOf(catalogue, selected, cwd), wide?.constants);
  for (const warning of model.warnings) watcher.warn(warning);
  const spec = shownPath(catalogue, binding.spec, cwd);
  let last: LockstepProgress | undefined;
  const soFar = (): ModelReport =>
    reportOf(selected, spec, model, stoppedResult(INTERRUPTED, last));
  watcher.progress(undefined, soFar);
  const onProgress = (p: LockstepProgress): void => {
    last = p;
    watcher.progress(p, soFar);
  };
  const isShipped = catalogue.root === packageRoot();
  const options = {
    far: wide?.far,
    generated: wide?.generated,
    seed,
    isShipped,
    onProgress,
    onWarning: watcher.warn,
  };
  // The small models of Lockstep's own protocols are audited enough. A difference is always
  // audited.
  const isAudited = task.audit === 'all' || !isShipped;
  let result: LockstepResult;
  try {
    result = await KeptProgram.ofValues(model).run((program) =>
      binding.open(async <S, A extends Tagged>(typed: Binding<S, A>) => {
        const audit = auditOf(program, task.audit, false);
        const inspection = new Inspection<S, A>(
          model,
          typed.relation ?? 'identical',
          true,
          isAudited ? audit : undefined,
        );
        // The inspection also checks the assumptions, in the first state.
        const onPair: OnPair<S, A> = (pair, path, around) => {
          if (isAudited || around.depth === 1) inspection.visit({ pair, path, ...around });
        };
        const found = await testWide(program, typed, options, onPair);
        if (!isAudited) for (const { values } of found.divergence?.path ?? []) audit?.state(values);
        return inspection.judged(found);
      }),
    );
  } catch (error) {
    try {
      result = stoppedResult(limitOf(error), last);
    } catch (other) {
      throw withPlaces(other, binding, cwd);
    }
  }
  const { trace, ...explanation } = explain(
    { ...context, model, task: { mode: 'wide', seed } },
    result,
  );
  return {
    reports: [{ ...reportOf(selected, spec, model, result), ...explanation }],
    trace,
    cut: result.message === INTERRUPTED,
  };
}

/**
 * Nobody has chosen these runs, so they are short, and end at a time limit if the states grow
 * quickly.
 */
const UNASKED = { count: 8, depth: 100, milliseconds: 2000 };

/**
 * After a proof, tries far runs beyond the model's constraints, unless the binding has wide models.
 * The code may be meant only for states within the constraints, so nothing that happens here fails
 * the check.
 */
export async function lookBeyond(
  context: Context,
  proof: LockstepResult,
  watcher: Watcher,
): Promise<Beyond | undefined> {
  const { binding } = context.selected;
  if (
    !proof.complete ||
    proof.verdict !== 'identical' ||
    isLive(binding) ||
    binding.wide !== undefined
  )
    return undefined;
  if (!hasConstraints(context.model)) return undefined;
  const model = unbounded(context.model);
  const end = Date.now() + UNASKED.milliseconds;
  const options = { far: UNASKED, seed: DEFAULT_SEED, mayGoOn: () => Date.now() < end };
  try {
    const result = await KeptProgram.ofValues(model).run((program) =>
      binding.open((typed) => testWide(program, typed, options)),
    );
    const selected = widened(context.selected);
    const { details, divergence } = explain(
      { ...context, selected, model, task: { mode: 'wide', seed: DEFAULT_SEED } },
      result,
    );
    return { details, divergence };
  } catch (error) {
    watcher.warn(
      `${context.selected.name} was not tested beyond its constraints: ${messageOf(error)}`,
    );
    return undefined;
  }
}

function hasConstraints({ constraints, actionConstraints }: Model): boolean {
  return constraints.length + actionConstraints.length > 0;
}
