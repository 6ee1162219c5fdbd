/**
 * Describes steps by their action and their processes, so that a sequence of steps can be repeated
 * in another state or by other processes.
 */
import type { Program } from '../../compile/program/program.ts';
import type { Random } from '../../values/chance.ts';
import { type Heap, K_FN, K_REC, K_SEQ } from '../../values/heap.ts';

/**
 * The instances of an action that concern the same processes. They differ in other parameters, such
 * as a term or a value.
 */
export interface StepGroup {
  /** An index into `StepGroups.ofAction`. */
  readonly action: number;
  /** Indexes into `StepGroups.processes`. */
  readonly processes: readonly number[];
  readonly instances: readonly number[];
}

/** The keys of a function. Any other value has none. */
export function keysIn(heap: Heap, value: number): readonly number[] {
  const kind = heap.kind(value);
  if (kind !== K_FN && kind !== K_REC && kind !== K_SEQ) return [];
  const domain = heap.norm(heap.domain(value));
  return Array.from({ length: heap.size(domain) }, (_, i) => heap.elem(domain, i));
}

export class StepGroups {
  /** A process is a value that is both the first parameter of an action and a key of a variable. */
  readonly processes: readonly number[];
  readonly ofAction: readonly StepGroup[][];
  /** For each process, those that are keys of the same variables, and so can take its place. */
  private readonly alike: readonly (readonly number[])[];
  private readonly byKey: Map<string, StepGroup & { readonly instances: number[] }> = new Map();

  /** @param initial the values of the variables in an initial state */
  constructor({ instances, model }: Program, initial: readonly number[]) {
    const keys = initial.map((value) => new Set(keysIn(model.heap, value)));
    const parameters = instances.map((one) =>
      (one.parameters.length > 0 ? one.parameters : one.bindings).map(({ value }) => value),
    );
    this.processes = [...new Set(parameters.flatMap((values) => values.slice(0, 1)))].filter(
      (value) => keys.some((set) => set.has(value)),
    );
    const kinds = this.processes.map((value) => keys.map((set) => set.has(value)).join());
    this.alike = kinds.map((kind) => kinds.flatMap((other, p) => (other === kind ? [p] : [])));
    // Disjuncts without a definition of their own share a name, so the place tells them apart.
    const labels = instances.map(({ name, x }) => `${name} ${x.loc.line} ${x.loc.col}`);
    const actions = [...new Set(labels)];
    this.ofAction = actions.map(() => []);
    labels.forEach((label, instance) => {
      const action = actions.indexOf(label);
      const processes = (parameters[instance] ?? [])
        .map((value) => this.processes.indexOf(value))
        .filter((p) => p >= 0);
      const key = `${action} ${processes}`;
      const group = this.byKey.get(key) ?? { action, processes, instances: [] };
      if (group.instances.length === 0) this.ofAction[action]?.push(group);
      group.instances.push(instance);
      this.byKey.set(key, group);
    });
  }

  /** The same group for other processes, if the model has it. */
  renamed({ action, processes }: StepGroup, renaming: readonly number[]): StepGroup | undefined {
    return this.byKey.get(`${action} ${processes.map((p) => renaming[p])}`);
  }

  /** A renaming that swaps each of these processes with a random one of its kind. */
  shuffle(random: Random, swapped: Iterable<number> = this.processes.keys()): readonly number[] {
    const renaming = [...this.processes.keys()];
    for (const p of swapped) {
      const q = random.pick(this.alike[p] ?? []) ?? p;
      [renaming[p], renaming[q]] = [renaming[q] ?? q, renaming[p] ?? p];
    }
    return renaming;
  }
}
