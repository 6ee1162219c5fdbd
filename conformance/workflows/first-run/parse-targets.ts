/** Chooses the arguments of `check --parse-only` for a repository that runs SANY. */
import { groupBy } from '../../support/index.ts';
import type { Parsed } from '../check/parse.ts';

/**
 * The fewest folders and files that contain all modules that parse today, and no other module.
 * @param depth the length of the paths' common part
 */
export function parseTargets(modules: readonly Parsed[], depth = 0): readonly string[] {
  const valid = modules.filter(({ error }) => error === undefined);
  if (valid[0] === undefined) return [];
  const parts = valid[0].path.split('/');
  const groups = [...groupBy(modules, ({ path }) => path.split('/')[depth]).values()];
  const isDeepest = groups.length > 1 || depth >= parts.length - 1;
  if (valid.length === modules.length && isDeepest) return [parts.slice(0, depth).join('/') || '.'];
  return groups.flatMap((group) => parseTargets(group, depth + 1));
}
