/** Finds the constants and constant definitions of a model that are small sets. */
import { type Callee, constantValue, forEachChild, levelOfOperator, type Model, orUndefined, type X } from '../../checker/internal.ts';

export interface ConstantSet {
  readonly name: string;
  readonly members: ReadonlySet<number>;
}

/** Larger sets are not considered as the domain of a parameter. */
const MAX_SET_SIZE = 1000;

/** Returns the constants first, and then the definitions. */
export function constantSetsOf(model: Model): readonly ConstantSet[] {
  const { module, heap } = model;
  // Definitions that the behaviour does not use may be far too expensive to evaluate.
  const used = calledFrom([model.init, model.next].flatMap((formula) => formula?.x ?? []));
  const names = [
    ...module.constants,
    ...module.definitions.filter((d) => used.has(d) && d.params.length === 0 && levelOfOperator(d) === 0),
  ];
  const setNamed = (name: string): readonly ConstantSet[] => {
    const value = constantValue(model, name);
    if (!heap.isSet(value) || heap.sizeBound(value) > MAX_SET_SIZE) return [];
    const set = heap.norm(value);
    return [{ name, members: new Set(Array.from({ length: heap.size(set) }, (_, i) => heap.elem(set, i))) }];
  };
  return names.flatMap(({ name }) => orUndefined(() => setNamed(name)) ?? []);
}

function calledFrom(formulas: readonly X[]): ReadonlySet<Callee> {
  const called = new Set<Callee>();
  const visit = (x: X): void => {
    if (x.k === 'call' && x.op.k === 'op' && x.op.body !== undefined && !called.has(x.op)) {
      called.add(x.op);
      visit(x.op.body);
    }
    forEachChild(x, visit);
  };
  formulas.forEach(visit);
  return called;
}

/** Returns the smallest set that contains all the values. */
export function smallestWith(sets: readonly ConstantSet[], values: ReadonlySet<number>): ConstantSet | undefined {
  return sets.filter(({ members }) => [...values].every((v) => members.has(v))).sort((a, b) => a.members.size - b.members.size)[0];
}
