/** Lockstep's answer for a project. */
import { checkModel, loadModel, type Source, TlaError } from '../../../../conformance/checker/published.ts';
import type { Answer } from './meaning.ts';
import type { Project } from './project.ts';

export function lockstepAnswer({ files }: Pick<Project, 'files'>): Answer {
  const source = (path: string): Source => ({ path, text: files[path] ?? '' });
  const read = (name: string): Source | undefined => (`${name}.tla` in files ? source(`${name}.tla`) : undefined);
  try {
    const { verdict, distinct, generated, error, message } = checkModel(loadModel(source('Main.tla'), source('Main.cfg'), read));
    if (error !== undefined) throw error;
    if (verdict === 'ok') return { verdict, distinct, generated };
    return { verdict: verdict === 'incomplete' ? 'error' : verdict, message };
  } catch (error) {
    if (!(error instanceof TlaError)) return { verdict: 'crash', message: String(error) };
    const place = error.loc === undefined ? '' : ` (${error.loc.source.path}:${error.loc.line}:${error.loc.col})`;
    return { verdict: error.errorClass === 'evaluation' ? 'error' : 'refused', message: `${error.message}${place}` };
  }
}
