/** The gaps for the properties and conjuncts that no compared state has tested. */
import { resolve } from 'node:path';
import type { Model } from '../../checker/index.ts';
import type { SearchedProperties } from '../compare/result.ts';
import type { Gap } from '../notes/notes.ts';
import { vacuityGap } from '../project/check-gaps.ts';
import { acceptedIn } from '../project/expectation.ts';
import { typedPath } from '../project/folder.ts';

/** The comment that accepts an untested property in `check` accepts it here too. */
export function untestedGaps(
  summary: SearchedProperties | undefined,
  { configSource }: Model,
  cwd: string,
): readonly Gap[] {
  if (configSource === undefined) return [];
  const config = typedPath(cwd, resolve(cwd, configSource.path));
  return (summary?.untested ?? []).map(({ parts, ...formula }) => ({
    ...vacuityGap(formula, config, acceptedIn(configSource)),
    ...(parts && { parts }),
  }));
}
