/**
 * Traces select their own models, so a replay may never reach the code that the user has named.
 * This file records what was named, and the verdict compares that with what ran.
 */
import type { AnyBinding } from '../../runner/index.ts';
import {
  type Catalogue,
  extensionDistance,
  isOwnCatalogue,
  type ModelOptions,
  selectWithWide,
  shownPath,
} from '../../runner/index-node.ts';
import type { NamedInReplay } from '../conform/model-report.ts';
import { boundTo, closest } from './of-config.ts';

/** A module's own bindings come before those of its extensions, and then those of its bases. */
function bindingsOf(cwd: string, catalogue: Catalogue, subject: string): readonly AnyBinding[] {
  if (/\.cfg$/i.test(subject))
    return boundTo(cwd, catalogue, { config: subject }).map(({ binding }) => binding);

  const distance = extensionDistance(cwd);
  const all = catalogue.bindings.filter(({ spec }) => spec);
  const specOf = ({ spec }: AnyBinding): string => shownPath(catalogue, spec, cwd);
  const extending = closest(all, (one) => distance(specOf(one), subject));
  return extending.length > 0 ? extending : closest(all, (one) => distance(subject, specOf(one)));
}

export function namedInReplay(
  cwd: string,
  catalogue: Catalogue,
  { subject, model }: ModelOptions,
): NamedInReplay {
  const isOwn = isOwnCatalogue(catalogue);
  // A short name such as `small` is a model of many of our protocols, and a trace fits only one.
  const hasModels = model !== undefined && (!isOwn || model.includes(','));
  const models = hasModels
    ? selectWithWide(catalogue, model, 'replay').map(({ name }) => name)
    : [];
  if (subject === undefined || isOwn) return { models };

  const bindings = bindingsOf(cwd, catalogue, subject).map((one) =>
    catalogue.bindings.indexOf(one),
  );
  return { models, subject: { path: subject, bindings } };
}
