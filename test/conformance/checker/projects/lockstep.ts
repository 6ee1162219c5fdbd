/** Lockstep's answer for a project. */
import {
  checkModel,
  Heap,
  loadModel,
  type Source,
  TlaError,
} from '../../../../conformance/checker/published.ts';
import { THRESHOLDS } from '../../../../conformance/checker/values/thresholds.ts';
import type { Answer } from './meaning.ts';
import type { Project } from './project.ts';

/** `late` looks for cycles only after the search, and `early` while the graph is still small. */
export type Mode = 'usual' | 'late' | 'early';

export function lockstepAnswer({ files }: Pick<Project, 'files'>, mode: Mode = 'usual'): Answer {
  const source = (path: string): Source => ({ path, text: files[path] ?? '' });
  const read = (name: string): Source | undefined =>
    `${name}.tla` in files ? source(`${name}.tla`) : undefined;
  try {
    const heap = new Heap(
      undefined,
      mode === 'early' ? { ...THRESHOLDS, firstCycleCheck: 2 } : THRESHOLDS,
    );
    const model = loadModel(source('Main.tla'), source('Main.cfg'), read, heap);
    const result = checkModel(model, mode === 'late' ? { cycles: 'at the end' } : {});
    const { verdict, distinct, generated, error, message } = result;
    if (error !== undefined) throw error;
    if (verdict === 'ok') return { verdict, distinct, generated };
    return { verdict: verdict === 'incomplete' ? 'error' : verdict, message };
  } catch (error) {
    if (!(error instanceof TlaError)) return { verdict: 'crash', message: String(error) };
    const place =
      error.loc === undefined
        ? ''
        : ` (${error.loc.source.path}:${error.loc.line}:${error.loc.col})`;
    return {
      verdict: error.errorClass === 'evaluation' ? 'error' : 'refused',
      message: `${error.message}${place}`,
    };
  }
}
