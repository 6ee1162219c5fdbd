/** Tries far runs beyond the constraints of a model that has been proved. */
import { KeptProgram, type Model } from '../../checker/index.ts';
import { DEFAULT_SEED, type LockstepResult } from '../../runner/index.ts';
import { isLive, testWide, unbounded, widened } from '../../runner/index-node.ts';
import { messageOf } from '../../support/index.ts';
import type { Beyond } from './model-report.ts';
import { type Context, explain, type Watcher } from './run.ts';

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
