/** Finds the constants and constant definitions of a model that are small sets. */
import {
  constantValue,
  elementsOf,
  levelOfOperator,
  type Model,
  orUndefined,
} from '../../checker/index.ts';
import { calledDefinitions } from '../../runner/index.ts';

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
  const used = calledDefinitions([model.init, model.next].flatMap((formula) => formula?.x ?? []));
  const names = [
    ...module.constants,
    ...module.definitions.filter(
      (d) =>
        used.has(d) && d.body !== undefined && d.params.length === 0 && levelOfOperator(d) === 0,
    ),
  ];
  const setNamed = (name: string): readonly ConstantSet[] => {
    const value = constantValue(model, name);
    if (!heap.isSet(value) || heap.sizeBound(value) > MAX_SET_SIZE) return [];
    return [{ name, members: new Set(elementsOf(heap, heap.norm(value))) }];
  };
  return names.flatMap(({ name }) => orUndefined(() => setNamed(name)) ?? []);
}

/** Returns the smallest set that contains all the values. */
export function smallestWith(
  sets: readonly ConstantSet[],
  values: ReadonlySet<number>,
): ConstantSet | undefined {
  return sets
    .filter(({ members }) => [...values].every((v) => members.has(v)))
    .sort((a, b) => a.members.size - b.members.size)[0];
}
