/**
 * Measures the compared states, so that a verdict can say how far a test got. It looks at the
 * specification's variables.
 */
import { type Heap, K_FN, K_INT, K_REC, K_SEQ, K_SET, type Model } from '../../checker/index.ts';
import { functionEntries } from '../../traces/index.ts';
import type { Largest, Reach } from '../compare/wide.ts';

export const MEASURES = ['sequence', 'set', 'number'] as const;
type Measure = (typeof MEASURES)[number];

function childValues(heap: Heap, value: number): readonly number[] {
  const kind = heap.kind(value);
  if (kind === K_SET)
    return Array.from({ length: heap.size(value) }, (_, i) => heap.elem(value, i));
  return kind === K_SEQ || kind === K_FN || kind === K_REC
    ? functionEntries(heap, value).map(([, part]) => part)
    : [];
}

export class Sizes {
  private readonly model: Model;
  private readonly largest: Partial<Record<Measure, Largest>> = {};
  private readonly domains: Record<string, number> = {};
  /** Successive states share most of their values. */
  private readonly seen: Set<number> = new Set();

  constructor(model: Model) {
    this.model = model;
  }

  get reach(): Reach {
    return { domains: this.domains, ...this.largest };
  }

  add(values: readonly number[]): void {
    if (this.seen.size === 0) for (const value of values) this.addDomain(value);
    for (const [i, value] of values.entries())
      this.measure(value, this.model.module.variables[i]?.name ?? '');
  }

  /** Of several equal constants, the first in the specification gives its name. */
  private addDomain(value: number): void {
    const { heap, module, values } = this.model;
    if (heap.kind(value) !== K_FN) return;
    const domain = heap.domain(value);
    const constant = module.constants.find((one) => values.get(one) === domain);
    if (constant !== undefined) this.domains[constant.name] = heap.size(domain);
  }

  private measure(value: number, variable: string): void {
    if (this.seen.has(value)) return;
    this.seen.add(value);
    const { heap } = this.model;
    const kind = heap.kind(value);
    if (kind === K_INT) this.record('number', heap.intVal(value), variable);
    if (kind === K_SEQ) this.record('sequence', heap.len(value), variable);
    if (kind === K_SET) this.record('set', heap.size(value), variable);
    for (const part of childValues(heap, value)) this.measure(part, variable);
  }

  private record(measure: Measure, size: number, variable: string): void {
    if (size > (this.largest[measure]?.size ?? 0)) this.largest[measure] = { size, variable };
  }
}
