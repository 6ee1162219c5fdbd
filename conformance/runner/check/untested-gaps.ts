/** The gaps for the properties and conjuncts that no compared state has tested. */
import { resolve } from 'node:path';
import type { Model } from '../../checker/index.ts';
import type { SearchedProperties } from '../compare/result.ts';
import type { Acceptance } from '../notes/gaps.ts';
import type { Gap } from '../notes/notes.ts';
import { vacuityGap } from '../project/check-gaps.ts';
import { acceptedIn } from '../project/expectation.ts';
import { typedPath } from '../project/folder.ts';

/**
 * The comment that accepts an untested property in `check` accepts it here too.
 * @param ofBinding set if the code leaves out results of the specification. Those may test the
 *   property, and `check` would then refuse the comment.
 */
export function untestedGaps(
  summary: SearchedProperties | undefined,
  { configSource }: Model,
  cwd: string,
  ofBinding: Acceptance | undefined,
): readonly Gap[] {
  if (configSource === undefined) return [];
  const config = typedPath(cwd, resolve(cwd, configSource.path));
  const inConfig = acceptedIn(configSource);
  return (summary?.untested ?? []).map(({ parts, ...formula }) => {
    const acceptance = inConfig.vacuous?.includes(formula.name) ? undefined : ofBinding;
    return { ...vacuityGap(formula, config, inConfig, acceptance), ...(parts && { parts }) };
  });
}
