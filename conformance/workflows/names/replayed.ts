/**
 * Traces select their own models, so a replay may never reach the code that the user has named.
 * This file records what was named, and the verdict compares that with what ran.
 */
import type { AnyBinding } from '../../runner/index.ts';
import {
  extensionDistance,
  type ModelOptions,
  type Project,
  selectWithWide,
  shownPath,
} from '../../runner/index-node.ts';
import type { NamedInReplay } from '../conform/model-report.ts';
import { boundTo, closest } from './of-config.ts';

/** A module's own bindings come before those of its extensions, and then those of its bases. */
function bindingsOf(cwd: string, project: Project, subject: string): readonly AnyBinding[] {
  if (/\.cfg$/i.test(subject))
    return boundTo(cwd, project, { config: subject }).map(({ binding }) => binding);

  const distance = extensionDistance(cwd);
  const all = project.bindings.filter(({ spec }) => spec);
  const specOf = ({ spec }: AnyBinding): string => shownPath(project, spec, cwd);
  const extending = closest(all, (one) => distance(specOf(one), subject));
  return extending.length > 0 ? extending : closest(all, (one) => distance(subject, specOf(one)));
}

export function namedInReplay(
  cwd: string,
  project: Project,
  { subject, model }: ModelOptions,
): NamedInReplay {
  const isByProtocol = project.naming === 'protocols';
  // A short name such as `small` is a model of many protocols, and a trace fits only one.
  const hasModels = model !== undefined && (!isByProtocol || model.includes(','));
  const models = hasModels ? selectWithWide(project, model, 'replay').map(({ name }) => name) : [];
  if (subject === undefined || isByProtocol) return { models };

  const bindings = bindingsOf(cwd, project, subject).map((one) => project.bindings.indexOf(one));
  return { models, subject: { path: subject, bindings } };
}
