/**
 * Compiles and runs a user's modules with jiti, which keeps line numbers and leaves `#private`
 * fields native.
 */

import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import type { Jiti, JitiOptions } from 'jiti';
import { loadedDigest } from '../../support/index-node.ts';
import { withModuleCache } from './module-cache.ts';
import { readTsconfig } from './tsconfig.ts';
import { classesPlugin, pluginSource } from './typescript-classes.ts';

type Exports = Readonly<Record<string, unknown>>;

/** jiti puts the location of a syntax error after the message, with a column that counts from 0. */
const SYNTAX_ERROR = /^\w+: (.*?)\s*\n (.+):(\d+):(\d+)$/s;

function loaderFor(file: string): Jiti {
  const require = createRequire(import.meta.url);
  // With `import`, Node would first scan all of jiti for its exports.
  const { createJiti }: typeof import('jiti') = require('jiti');
  const tsconfig = readTsconfig(dirname(file));
  const settings = tsconfig?.config.compilerOptions ?? {};
  const options: JitiOptions = {
    // jiti's own cache would be in a shared temporary folder, and would not notice a changed
    // tsconfig.json.
    fsCache: false,
    // The proxy that merges default and named exports is slow, and keeps the first value of an
    // `export let`.
    interopDefault: false,
    transformOptions: { babel: { plugins: [classesPlugin(settings)] } },
  };
  const compiler = [
    loadedDigest(dirname(require.resolve('jiti/package.json'))),
    pluginSource(),
    settings,
  ];
  const compile = withModuleCache(createJiti(file, options).transform, compiler);
  return createJiti(file, {
    ...options,
    tsconfigPaths: tsconfig?.path ?? false,
    transform: (module) => ({ code: compile(module) }),
  });
}

export async function importCompiled(file: string): Promise<Exports> {
  const jiti = loaderFor(file);
  try {
    return await jiti.import<Exports>(file);
  } catch (error) {
    const [, message, path, line, column] =
      (error instanceof Error && SYNTAX_ERROR.exec(error.message)) || [];
    if (message === undefined) throw error;
    throw new SyntaxError(
      `${path}${line === '0' ? '' : `:${line}:${Number(column) + 1}`}: ${message.split('\n')[0]}`,
    );
  }
}
