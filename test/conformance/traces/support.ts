/** Reads traces without a model, and shows them as text. */
import { fileURLToPath } from 'node:url';
import { Heap } from '../../../conformance/checker/published.ts';
import { readTextFile } from '../../../conformance/support/read.ts';
import { KnownTexts } from '../../../conformance/traces/itf/trace.ts';
import { openTraces, type RecordedTrace } from '../../../conformance/traces/open.ts';

export function recorded(name: string, tool: 'tlc' | 'apalache' = 'tlc'): string {
  return readTextFile(fileURLToPath(new URL(`./${tool}/${name}`, import.meta.url)));
}

const NAMES = ['a', 'b', 'a1', 'a2', 'a3', 'p1', 'p2', 'v1', 'v2', 'l1', 'None'];

export function read(
  text: string,
  heap: Heap = new Heap(),
  variables: readonly string[] = ['x'],
): readonly RecordedTrace[] {
  const model = {
    heap,
    modelValues: new Set(NAMES),
    variables: new Set(variables),
    texts: new KnownTexts(),
  };
  return openTraces(text, 'f').map((t) => t.decode(model));
}

export function only(text: string, heap?: Heap, variables?: readonly string[]): RecordedTrace {
  const [trace, ...others] = read(text, heap, variables);
  if (trace === undefined || others.length > 0) throw new Error('not one trace');
  return trace;
}

/** A trace as text: the action and the variables of each state, in the order of their names. */
export function shown(trace: RecordedTrace, heap: Heap): readonly string[] {
  const order = trace.vars
    .map((name, i) => [name, i] as const)
    .sort(([a], [b]) => (a < b ? -1 : 1));
  return trace.states.map(({ action, values }) => {
    const state = order.map(([name, i]) => `${name} = ${heap.toText(values[i] ?? -1)}`).join(' ');
    return action === undefined
      ? state
      : `${action.name}(${action.parameters.map((p) => heap.toText(p))}) ${state}`;
  });
}

/** The only trace of a text, as `shown` gives it. */
export function statesOf(text: string, variables?: readonly string[]): readonly string[] {
  const heap = new Heap();
  return shown(only(text, heap, variables), heap);
}
