/** Decides which files of bindings a command runs if the user has named none. */

import { raftBinding } from '../../clusters/index.ts';
import type { AnyBinding } from '../../runner/index.ts';
import { bindingsIn, type FoundBinding, importBindings } from '../../runner/index-node.ts';

/**
 * Loads the files, and leaves out those that add nothing: a helper that only makes bindings for
 * other files, and a file whose bindings an earlier one exports too. A file that cannot be loaded
 * stays, so that its run reports the error.
 */
export async function filesToRun(
  cwd: string,
  found: readonly FoundBinding[],
): Promise<readonly FoundBinding[]> {
  if (found.length < 2) return found;
  const seen = new Set<AnyBinding>();
  const kept: FoundBinding[] = [];
  for (const one of found) {
    const own = await importBindings(cwd, one.file, raftBinding).then(bindingsIn, () => undefined);
    const adds = own?.length === 0 ? !one.mayBeHelper : own?.some((binding) => !seen.has(binding));
    if (adds !== false) kept.push(one);
    for (const binding of own ?? []) seen.add(binding);
  }
  // Without any binding, the first file's run explains what to export.
  return kept.length > 0 ? kept : found.slice(0, 1);
}
