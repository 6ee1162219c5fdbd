/**
 * Stores a user's compiled modules, because loading the compiler takes longer than a small check.
 */
import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { TransformOptions } from 'jiti';
import { attempt, once } from '../../support/index.ts';
import { packageOf, ResultCache, sha256 } from '../../support/index-node.ts';

type Compile = (module: TransformOptions) => string;

/** Room for about 2,000 modules. */
const MAX_BYTES = 2 ** 25;

/**
 * Compiles a module only if its text, its path or the compiler is new. Imports are resolved when
 * the module runs, so no other file matters.
 * @param compiler plain data that identifies the compiler and its settings
 * @param root the folder of Lockstep, which holds the cache because a folder that others can write
 *   would let them run code
 */
export function withModuleCache(
  compile: Compile,
  compiler: unknown,
  root: string = packageOf().root,
): Compile {
  // Lockstep has no folder if it is part of a user's bundle.
  if (root === '') return compile;
  const folder = join(root, 'node_modules', '.cache', 'lockstep', 'modules');
  const cache = new ResultCache(root, folder, () => {});
  const prepareFolder = once(() => {
    attempt(() => mkdirSync(dirname(folder), { recursive: true }));
    // Other users of a shared installation must not read the code.
    attempt(() => mkdirSync(folder, { mode: 0o700 }));
    cache.prune(MAX_BYTES);
  });
  return (module) => {
    // The digest keeps the paths absolute, as they are in the compiled code.
    const entry = cache.entry<{ readonly code: string }>(
      sha256(JSON.stringify([root, compiler, module])),
    );
    if (entry.found !== undefined) return entry.found.code;
    const code = compile(module);
    // jiti returns an error as code. The cause may be temporary, such as a full stack.
    if (code.includes('__JITI_ERROR__')) return code;
    prepareFolder();
    entry.keep({ code });
    return code;
  };
}
