/** Refuses a file that makes a binding and forgets to export it, because it would never run. */
import { realpathSync } from 'node:fs';
import { usageError } from '../../checker/index.ts';
import { type AnyBinding, titleOf } from '../compare/binding.ts';
import { madeBindings } from '../compare/made-bindings.ts';
import { callersOf } from '../project/binding-errors.ts';
import { typedPath } from '../project/folder.ts';

/**
 * Call this after opening each exported binding, which also opens a binding that it wraps. Only the
 * file's own top-level code counts, because a module that it imports may serve other files too.
 * @throws TlaError `usage`
 */
export function refuseUnexported(cwd: string, file: string): void {
  const real = realpathSync(file);
  for (const { binding, isOpened } of madeBindings<AnyBinding>()) {
    const call = isOpened ? undefined : callersOf(binding).at(-1);
    if (call !== undefined && realpathSync(call.file) === real)
      throw usageError(
        `${typedPath(cwd, file)}:${call.line}: the binding ${titleOf(binding)} is not exported, so it would never run. Export it, or delete it`,
      );
  }
}
