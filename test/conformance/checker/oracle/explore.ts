/**
 * A breadth-first search with the reference interpreter. It checks what the audit does not: counts,
 * depths, VIEW and SYMMETRY.
 */
import type { Opinion } from '../../../../conformance/checker/audit/opinion.ts';
import type { Model } from '../../../../conformance/checker/published.ts';
import { NO_STEP, type State, type Step } from '../../../../conformance/checker/reference/names.ts';
import {
  attempt,
  giveUp,
  kindOf,
  NoValue,
  sequence,
  type Universe,
  type Value,
} from '../../../../conformance/checker/reference/values.ts';
import type { Named } from '../../../../conformance/checker/semantics/ir.ts';
import { actionProperties } from '../../../../conformance/checker/semantics/model.ts';

export interface Answer {
  verdict: string;
  generated: number;
  distinct: number;
  depth: number;
}

const MAX_STATES = 300;
const MAX_STEPS = 6000;

function permuted(u: Universe, value: Value, permutation: Value): Value {
  const image = (part: Value) => permuted(u, part, permutation);
  if (typeof value !== 'object') return value;
  if (value.k === 'model') return u.find(permutation, value) ?? value;
  if (kindOf(value) === 'set') return u.set(u.list(value).map(image));
  const pairs = u.table(value).keys.map((key) => [image(key), image(u.apply(value, key))] as const);
  pairs.sort(([a], [b]) => u.compare(a, b));
  return { k: 'table', keys: pairs.map(([key]) => key), values: pairs.map(([, item]) => item) };
}

/** Searches in TLC's order, and counts as TLC does. @throws OutOfReach */
export function explore(opinion: Opinion, model: Model): Answer {
  const { interpreter, u } = opinion;
  const { init, next, view, symmetry } = model;
  if (init === undefined || next === undefined) throw new Error('The model has no behaviour');
  const answer = { verdict: 'ok', generated: 0, distinct: 0, depth: 0 };
  const seen = new Set<string>();
  const queue: State[] = [];
  const all = (formulas: readonly Named[], step: Step) =>
    formulas.every(({ x }) => interpreter.holds(x, undefined, step));

  const identity = (now: State): string => {
    if (view !== undefined)
      return u.show(interpreter.value(view.x, undefined, { now, next: undefined }));
    if (symmetry === undefined) return opinion.key(now);
    const permutations = u.list(interpreter.value(symmetry.x, undefined, NO_STEP));
    return (
      permutations
        .map((permutation) => u.show(permuted(u, sequence(interpreter.valuesOf(now)), permutation)))
        .sort()[0] ?? ''
    );
  };

  const violates = (from: State, state: State): boolean => {
    opinion.key(state);
    if (++answer.generated > MAX_STEPS || seen.size > MAX_STATES) giveUp('too many states');
    const there = { now: state, next: undefined };
    const step = { now: from, next: state };
    const isKept =
      all(model.constraints, there) && (from === undefined || all(model.actionConstraints, step));
    const isNew = isKept && seen.add(identity(state)).size > answer.distinct;
    answer.distinct = seen.size;
    // Invariants must also hold in states outside the constraints.
    const isChecked = !isKept || isNew;
    const holds =
      (!isChecked || all(model.invariants, there)) &&
      (from === undefined || all(actionProperties(model), step));
    if (!holds && (isChecked || queue.length > 0)) answer.depth += 1;
    if (isNew) queue.push(state);
    return !holds;
  };

  const verdict = attempt(() => {
    if (interpreter.someState(init.x, 'start', (state) => violates(undefined, state)))
      return 'safety';
    while (queue.length > 0) {
      answer.depth += 1;
      for (const now of queue.splice(0)) {
        const before = answer.generated;
        if (interpreter.someState(next.x, now, (state) => violates(now, state))) return 'safety';
        if (answer.generated > before || !model.checkDeadlock) continue;
        if (queue.length > 0) answer.depth += 1;
        return 'deadlock';
      }
    }
    return 'ok';
  });
  return { ...answer, verdict: verdict instanceof NoValue ? 'error' : verdict };
}
