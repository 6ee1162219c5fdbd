/** Lockstep's answer for a project. */
import { inTlcOrder } from '../../../../conformance/checker/index.ts';
import {
  type CheckResult,
  checkModel,
  Heap,
  loadModel,
  type Model,
  type Source,
  TlaError,
} from '../../../../conformance/checker/published.ts';
import { THRESHOLDS } from '../../../../conformance/checker/values/thresholds.ts';
import type { Answer } from './meaning.ts';
import type { Project } from './project.ts';

/** `as TLC` finds TLC's counterexample with TLC's tableau. `early` looks for cycles while the graph is still small. */
export type Mode = 'usual' | 'as TLC' | 'early';

function behaviourOf({ heap }: Model, { trace }: CheckResult): string | undefined {
  const order = ['x', 'y'].map((name) => trace?.variables.indexOf(name) ?? 0);
  const states = trace?.states.map(({ values }) => order.map((i) => heap.toText(values[i] ?? 0)).join(''));
  return trace?.loop === undefined ? undefined : `${states?.join(' ')} back to ${trace.loop + 1}`;
}

export function lockstepAnswer({ files }: Pick<Project, 'files'>, mode: Mode = 'usual'): Answer {
  const source = (path: string): Source => ({ path, text: files[path] ?? '' });
  const read = (name: string): Source | undefined => (`${name}.tla` in files ? source(`${name}.tla`) : undefined);
  try {
    const heap = new Heap(undefined, mode === 'early' ? { ...THRESHOLDS, firstCycleCheck: 2 } : THRESHOLDS);
    const model = loadModel(source('Main.tla'), source('Main.cfg'), read, heap);
    const names = model.module.variables.map(({ name }) => name);
    const variables = mode === 'as TLC' && inTlcOrder(names, source('Main.tla'), read).map((name) => names.indexOf(name));
    const result = checkModel(model, variables ? { showAsTlc: { variables }, cycles: 'at the end' } : {});
    const { verdict, distinct, generated, error, message } = result;
    if (error !== undefined) throw error;
    if (verdict === 'ok') return { verdict, distinct, generated };
    return { verdict: verdict === 'incomplete' ? 'error' : verdict, message, behaviour: behaviourOf(model, result) };
  } catch (error) {
    if (!(error instanceof TlaError)) return { verdict: 'crash', message: String(error) };
    const place = error.loc === undefined ? '' : ` (${error.loc.source.path}:${error.loc.line}:${error.loc.col})`;
    return { verdict: error.errorClass === 'evaluation' ? 'error' : 'refused', message: `${error.message}${place}` };
  }
}
