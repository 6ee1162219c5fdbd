/** Reports a mismatch that concerns a single step, in the same words for every kind of binding. */

import type { Tagged } from '../../../src/core/index.ts';
import { formatLoc, successorsOf } from '../../checker/index.ts';
import { listOf, messageOf } from '../../support/index.ts';
import type { Described } from './findings.ts';
import { STUTTER } from './labels.ts';
import { actionOf, type Mismatch } from './mismatch.ts';
import type { Pair } from './paired-states.ts';
import type { Dispute, Sides } from './sides.ts';
import type { SpecSteps } from './spec-steps.ts';

export type StepMismatch<S, A> = Exclude<
  Mismatch<S, A>,
  { readonly kind: 'left-out' | 'no-sequence' | 'broken' }
>;

export function isOfOneStep<S, A>(m: Mismatch<S, A>): m is StepMismatch<S, A> {
  return m.kind !== 'left-out' && m.kind !== 'no-sequence' && m.kind !== 'broken';
}

interface StepOptions {
  /** The results that the specification allows for the action's own arguments. */
  readonly allowed?: readonly (readonly number[])[] | undefined;
  /** True to name the code's action, and not the specification's step. */
  readonly namesAction?: boolean;
}

export function stepReport<S, A extends Tagged>(
  sides: Sides<S, A>,
  { pair, successors }: Dispute<S, A>,
  m: StepMismatch<S, A>,
  options: StepOptions = {},
): Described {
  const label = labelOf(sides, pair, m);
  const found = label < 0 ? [] : successorsOf(sides.program, pair.values);
  const allowed = m.kind === 'code-only' ? (m.told?.results ?? options.allowed) : undefined;
  const labelled = found
    .filter((s) => sides.labelOfInstance[s.instance] === label)
    .map((s) => s.values);
  const spec = m.kind === 'not-a-stutter' ? [pair.values] : (allowed ?? labelled);
  const isSingle = 'successor' in m && (m.kind === 'not-a-stutter' || allowed !== undefined);
  const code = (
    isSingle ? [m.successor] : successors.filter((c) => label >= 0 && c.label === label)
  ).map((c) => c.values);
  const isOwn = allowed !== undefined || options.namesAction === true;
  const step = label >= 0 && !isOwn ? sides.labelText(label) : ownText(sides, m);
  const action = actionOf(m)?.type ?? boundTo(sides, pair, label);
  const isUnwritten = code.length === 0 && action !== undefined && sides.unwritten.has(action);
  const message = `${isUnwritten ? `${action} is not written yet: ` : ''}${mismatchText(m, step, spec.length, code.length)}`;
  return {
    kind: m.kind,
    message,
    ...(m.kind === 'code-failed' && { error: m.error }),
    step:
      step === undefined
        ? undefined
        : { label: step, action: label < 0 ? undefined : sides.action(label) },
    spec,
    code,
    source: { spec: actionLocation(sides, label), action },
  };
}

function labelOf<S, A extends Tagged>(
  sides: Sides<S, A>,
  pair: Pair<S>,
  m: StepMismatch<S, A>,
): number {
  if (m.kind === 'spec-only') return sides.labelOfInstance[m.instance] ?? STUTTER;
  if (m.kind === 'code-only') return m.successor.label;
  return m.kind === 'code-failed' ? sides.labelFor(m.action, pair.state).label : STUTTER;
}

/** Names an action of the code that is not bound to a single step. */
function ownText<S, A extends Tagged>(
  sides: Sides<S, A>,
  m: StepMismatch<S, A>,
): string | undefined {
  if (m.kind === 'no-such-step') return m.text;
  const action = actionOf(m);
  const isTold = m.kind === 'code-only' && m.told !== undefined;
  return action === undefined || (sides.traits.hasPlainActions && !isTold)
    ? action?.type
    : sides.actionText(action);
}

/** Returns the type of the code's action that is bound to a step of the specification. */
function boundTo<S, A extends Tagged>(
  sides: Sides<S, A>,
  pair: Pair<S>,
  label: number,
): string | undefined {
  for (const action of sides.code.actions(pair.state))
    if (sides.labelFor(action, pair.state).label === label) return action.type;
  const name = sides.action(label)?.name;
  return name !== undefined && sides.actionTypes.includes(name) ? name : undefined;
}

/**
 * Describes a mismatch in one sentence. `spec` and `code` are the numbers of states that the step
 * leads to on each side.
 */
function mismatchText(
  m: StepMismatch<unknown, Tagged>,
  step: string | undefined,
  spec: number,
  code: number,
): string {
  if (m.kind === 'code-failed') return `the code raised an error in ${step}: ${messageOf(m.error)}`;
  if (m.kind === 'no-such-step')
    return `the code took ${step}, which is not a step of the specification`;
  if (m.kind === 'not-a-stutter')
    return `the code's action ${step} is bound to no step of the specification, but changes its variables`;
  if (m.kind === 'code-only' && m.told !== undefined && spec > 0)
    return `${step} has the result that the specification gives for another ${listOf(m.told.fields)}`;
  if (code === 0) return `the specification takes ${step} here, the code does not`;
  if (spec === 0) return `the code takes ${step} here, the specification does not`;
  return `${step} leads to different states`;
}

/**
 * Returns the location of the action's definition in the specification, or of its conjunction if it
 * has no definition.
 */
export function actionLocation(sides: SpecSteps, label: number): string | undefined {
  const { program } = sides;
  const inst = program.instances[sides.instanceOfLabel[label] ?? -1];
  if (inst === undefined) return undefined;
  return formatLoc(program.model.module.lookup(sides.action(label)?.name ?? '')?.loc ?? inst.loc);
}

/** The advice for code that has returned its input, and so has taken a step by mistake. */
export function ifInputReturned<S, A>(pair: Pair<S>, m: Mismatch<S, A>): readonly string[] {
  return 'successor' in m && m.successor.state === pair.state
    ? [
        '`next` has returned its input, which counts as a step. For an ignored action, return undefined, or use pureBinding',
      ]
    : [];
}
