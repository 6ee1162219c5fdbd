/**
 * A Node.js loader hook that compiles the product's sources for the tests, with the build's
 * compiler. tsx, which loads all other files, sets the name of every closure when it is created,
 * and that slows the engine and the protocols.
 */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { transformSync } from 'rolldown/utils';

const folders = ['../src/', '../conformance/'].map(
  (folder) => new URL(folder, import.meta.url).href,
);

/** @type {import('node:module').LoadHook} */
export const load = (url, context, next) => {
  if (!url.endsWith('.ts') || !folders.some((folder) => url.startsWith(folder)))
    return next(url, context);
  const path = fileURLToPath(url);
  const options = { sourcemap: true, tsconfig: false, typescript: { onlyRemoveTypeImports: true } };
  const { code, map, errors } = transformSync(path, readFileSync(path, 'utf8'), options);
  if (errors.length > 0) throw errors[0];
  const source = `${code}\n//# sourceMappingURL=data:application/json;base64,${Buffer.from(JSON.stringify(map)).toString('base64')}`;
  return { format: 'module', source, shortCircuit: true };
};
