/**
 * Guesses the layout of states from one initial state. It suits short runs, because `learnLayout`
 * compiles all actions a second time.
 */
import { hasEffects } from '../compile/analysis/analysis.ts';
import { compileProgram } from '../compile/program/program.ts';
import {
  ATOM,
  type Layout,
  layoutOf,
  learnShape,
  plainLayout,
  type Shape,
} from '../compile/runtime/layout.ts';
import { attempt } from '../compile/runtime/tentative.ts';
import { type Model, withoutProperties } from '../semantics/model.ts';
import { type Heap, K_FN, K_REC, K_SET } from '../values/heap.ts';

/** Ends the generation of initial states. */
const FOUND = new Error('an initial state was found');

/**
 * A model with side effects gets the plain layout. So does an error in `Init`, which the run itself
 * reports.
 */
export function initialLayout(model: Model): Layout {
  const values = hasEffects(model) ? undefined : firstState(model);
  return values === undefined
    ? plainLayout(model.module)
    : layoutOf(values.map((value) => likelyShape(model.heap, value)));
}

function firstState(model: Model): readonly number[] | undefined {
  const onlyInit = {
    ...withoutProperties(model),
    next: undefined,
    constraints: [],
    actionConstraints: [],
  };
  const program = compileProgram(onlyInit, plainLayout(model.module), { cached: false });
  const take = (): never => {
    throw FOUND;
  };
  program.setSink({ action: -1, steps: false, offer: () => true, take });
  const { sp } = model.heap;
  try {
    attempt(model, program.init);
    return undefined;
  } catch (error) {
    if (error !== FOUND) throw error;
    model.heap.sp = sp;
    return program.readT();
  }
}

/**
 * A wrong guess restarts the run. Sequences and nested values often change their shape, so they
 * stay whole.
 */
function likelyShape(heap: Heap, value: number): Shape {
  const kind = heap.kind(value);
  if (kind === K_SET)
    return heap.size(value) === 0 || heap.kind(heap.elem(value, 0)) === K_REC
      ? { k: 'set', size: 0 }
      : ATOM;
  const shape = kind === K_FN ? learnShape(heap, [value]) : ATOM;
  return shape.k === 'fn' ? { ...shape, size: shape.keys.length, elem: ATOM } : ATOM;
}
