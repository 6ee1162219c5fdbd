/**
 * Turns the mismatches at a pair into a `Divergence`, which records where the sides differ, and
 * what each side does there.
 */

import type { Tagged } from '../../../src/core/index.ts';
import type { Divergence, PathStep } from './findings.ts';
import { STUTTER } from './labels.ts';
import type { Mismatch } from './mismatch.ts';
import type { PairCheck } from './pair.ts';
import type { CodeSuccessor, Pair, PairPath } from './paired-states.ts';
import type { Sides } from './sides.ts';

/** Converts a pair to a step of a reported path. */
export function pathStep<S, A extends Tagged>(
  sides: Sides<S, A>,
  c: Pair<S> | CodeSuccessor<S, A>,
): PathStep {
  const { values } = c;
  if (!('action' in c)) return { action: undefined, label: undefined, values };
  return { action: sides.action(c.label), ...sides.describe(c), values };
}

/** Like `divergenceOf`, at the end of a path. */
export function divergenceAfter<S, A extends Tagged>(
  sides: Sides<S, A>,
  pair: Pair<S>,
  path: PairPath<S, A>,
  { mismatches, successors }: PairCheck<S, A>,
): Divergence {
  const steps = path.map((one) => pathStep(sides, one));
  const found = divergenceOf(sides, pair, steps, mismatches, successors, path.at(-2));
  return sides.traits.hasOpaqueStates
    ? { ...found, codeActions: path.flatMap((one) => ('action' in one ? [one.action] : [])) }
    : found;
}

/**
 * Builds the divergence for one pair from its most informative mismatch.
 * @param before the pair that has led here, if it is known
 * @throws BindingError if the binding is at fault
 */
export function divergenceOf<S, A extends Tagged>(
  sides: Sides<S, A>,
  pair: Pair<S>,
  path: readonly PathStep[],
  mismatches: readonly Mismatch<S, A>[],
  successors: readonly CodeSuccessor<S, A>[],
  before?: Pair<S>,
): Divergence {
  // An exception in the code is the most informative. Next comes a step of the specification,
  // because it shows the expected state.
  const m =
    mismatches.find((x) => x.kind === 'code-failed') ??
    mismatches.find((x) => x.kind === 'spec-only') ??
    mismatches[0];
  if (m === undefined) throw new Error('internal: there is no mismatch to report');
  const report = sides.explain({ pair, before, successors, mismatches }, m);
  const notes = [...(report.notes ?? []), ...adviceOn(sides, pair, m)];
  return { ...report, ...(notes.length > 0 && { notes }), path, codeState: pair.state };
}

function adviceOn<S, A extends Tagged>(
  sides: Sides<S, A>,
  from: Pair<S>,
  m: Mismatch<S, A>,
): readonly string[] {
  // A stub declines every step.
  if (m.kind !== 'spec-only' || m.departure === undefined || sides.unwritten.size > 0) return [];
  const label = sides.labelOfInstance[m.instance] ?? STUTTER;
  return [sides.departures.advice(m.departure, { from, label, to: m })];
}
