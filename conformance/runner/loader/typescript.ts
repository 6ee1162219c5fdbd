/** Compiles and runs a user's modules with jiti, which keeps line numbers and leaves `#private` fields native. */

import { dirname } from 'node:path';
import { createJiti } from 'jiti';
import { readTsconfig } from './tsconfig.ts';
import { classesPlugin } from './typescript-classes.ts';

type Exports = Readonly<Record<string, unknown>>;

/** jiti puts the location of a syntax error after the message, with a column that counts from 0. */
const SYNTAX_ERROR = /^\w+: (.*?)\s*\n (.+):(\d+):(\d+)$/s;

export async function importCompiled(file: string): Promise<Exports> {
  const tsconfig = readTsconfig(dirname(file));
  const jiti = createJiti(file, {
    // The cache would be in a shared temporary folder, and would not notice a changed tsconfig.json.
    fsCache: false,
    // The proxy that merges default and named exports is slow, and keeps the first value of an `export let`.
    interopDefault: false,
    tsconfigPaths: tsconfig?.path ?? false,
    transformOptions: { babel: { plugins: [classesPlugin(tsconfig?.config.compilerOptions ?? {})] } },
  });
  try {
    return await jiti.import<Exports>(file);
  } catch (error) {
    const [, message, path, line, column] = (error instanceof Error && SYNTAX_ERROR.exec(error.message)) || [];
    if (message === undefined) throw error;
    throw new SyntaxError(`${path}${line === '0' ? '' : `:${line}:${Number(column) + 1}`}: ${message.split('\n')[0]}`);
  }
}
