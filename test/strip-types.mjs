/**
 * Node.js loader hooks that compile this repository's TypeScript for the tests, with the build's
 * compiler. tsx, which loads all other files, takes longer to resolve and compile a module. It also
 * sets the name of every closure when it is created, and that slows the code.
 */
import { readFileSync } from 'node:fs';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { transformSync } from 'rolldown/utils';

const folders = ['src', 'conformance', 'scripts', 'test'].map(
  (folder) => new URL(`../${folder}/`, import.meta.url).href,
);

/** Vitest adds a query to the URL of a test file. @param {string} url */
const isSource = (url) =>
  /\.ts(\?|$)/.test(url) && folders.some((folder) => url.startsWith(folder));

/**
 * The sources import each other by their full file names, so no search is needed.
 * @type {import('node:module').ResolveHook}
 */
export const resolve = (specifier, context, next) => {
  const { parentURL = '' } = context;
  const url =
    specifier.startsWith('.') && isSource(parentURL)
      ? new URL(specifier, parentURL).href
      : specifier;
  return isSource(url) ? { url, format: 'module', shortCircuit: true } : next(specifier, context);
};

/** @type {import('node:module').LoadHook} */
export const load = (url, context, next) => {
  if (!isSource(url)) return next(url, context);
  const path = fileURLToPath(url);
  const options = { sourcemap: true, tsconfig: false, typescript: { onlyRemoveTypeImports: true } };
  const { code, map, errors } = transformSync(path, readFileSync(path, 'utf8'), options);
  if (errors.length > 0) throw errors[0];
  // Stack traces need only the positions, and a copy of the source would be parsed and kept.
  // Sources are URLs. Given a path, Node 24 and later print it with a space as "%20".
  const sources = [pathToFileURL(path).href];
  const positions = JSON.stringify({ ...map, sources, sourcesContent: undefined });
  const source = `${code}\n//# sourceMappingURL=data:application/json;base64,${Buffer.from(positions).toString('base64')}`;
  return { format: 'module', source, shortCircuit: true };
};
