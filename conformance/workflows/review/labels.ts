/** Numbers the steps and the paths of a model. All versions share one numbering. */
import { type ActionLabel, type Heap, usageError } from '../../checker/index.ts';
import { callText } from '../../runner/index.ts';
import { getOrCompute } from '../../support/index.ts';

/** An action, with its parameters as they are printed. */
export interface Call {
  readonly action: string;
  readonly parameters: readonly string[];
}

export function callOf(heap: Heap, { name, parameters }: ActionLabel): Call {
  return { action: name, parameters: parameters.map(({ value }) => heap.toText(value)) };
}

/** A label and a state must fit into the 53 bits of one number (changes.ts). */
const MAX_LABELS = 2 ** 21;

export class Labels {
  readonly texts: string[] = [];
  private readonly calls: Call[] = [];
  private readonly numbers: Map<string, number> = new Map();

  /** @param text identifies the step, if it is more than the call */
  of(call: Call, text: string = callText(call.action, call.parameters)): number {
    return getOrCompute(this.numbers, text, () => {
      if (this.calls.push(call) > MAX_LABELS)
        throw usageError('A model has more than two million different calls; lower --max-states');
      return this.texts.push(text) - 1;
    });
  }

  callOf(label: number): Call {
    const call = this.calls[label];
    if (call === undefined) throw new Error(`internal: no step has the label ${label}`);
    return call;
  }
}

export class PathNumbers {
  private readonly numbers: Map<string, number> = new Map();

  /** Numbers a path by its last step. The path of an initial state has no label, and follows -1. */
  of(before: number, label: number | undefined, state: number): number {
    return getOrCompute(this.numbers, `${before} ${label} ${state}`, () => this.numbers.size);
  }
}
