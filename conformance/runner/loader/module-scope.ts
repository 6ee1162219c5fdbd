/** Runs a compiled module with the variables that Node would give it. */
import nodeModule, { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runInThisContext } from 'node:vm';
import { isAnyError } from '../../support/index.ts';
import type { Compiled } from './compile.ts';
import type { Execution, Linker } from './es-module.ts';
import { LOADER } from './function-body.ts';
import type { Namespace } from './module-exports.ts';
import { mapStackPositions } from './stack-positions.ts';

/** Loads modules on behalf of the file `from`. */
export interface Importer {
  import(from: string, specifier: string): Promise<Namespace>;
  require(from: string, specifier: string): unknown;
  /** The result of `require.resolve`. */
  pathOf(from: string, specifier: string): string;
  /** The result of `import.meta.resolve`. */
  urlOf(from: string, specifier: string): string;
}

/**
 * The functions that a module receives are bound, because the search for state outside a system
 * would follow a closure into the loader.
 */
function requireFor(importer: Importer, file: string): NodeJS.Require {
  const native = createRequire(file);
  const resolve = (specifier: string, options?: { paths?: string[] | undefined }): string =>
    options === undefined ? importer.pathOf(file, specifier) : native.resolve(specifier, options);
  return Object.assign(importer.require.bind(importer, file), native, {
    resolve: Object.assign(resolve, { paths: native.resolve.paths }),
  });
}

/** `node:module`, with a `createRequire` that leads back to the loader. */
export function moduleApiFor(importer: Importer): unknown {
  const create = (from: string | URL): NodeJS.Require =>
    requireFor(importer, String(from).startsWith('file:') ? fileURLToPath(from) : String(from));
  const bound = create.bind(undefined);
  return new Proxy(nodeModule, {
    get: (target, key) => (key === 'createRequire' ? bound : Reflect.get(target, key)),
  });
}

function commonJsVariables(importer: Importer, module: NodeJS.Module): Namespace {
  module.require = requireFor(importer, module.filename);
  const { exports, require, filename } = module;
  return { exports, require, module, __filename: filename, __dirname: dirname(filename) };
}

export function emptyModule(file: string): NodeJS.Module {
  return Object.assign(new nodeModule.Module(file), {
    filename: file,
    paths: createRequire(file).resolve.paths('package') ?? [],
  });
}

export function runCommonJs(importer: Importer, module: NodeJS.Module, compiled: Compiled): void {
  const variables = {
    ...commonJsVariables(importer, module),
    [LOADER]: { import: importer.import.bind(importer, module.filename) },
  };
  evaluate(module.filename, compiled, variables, module.exports);
}

export function instantiate(
  importer: Importer,
  url: string,
  compiled: Compiled,
  linker: Linker,
): Execution {
  const file = fileURLToPath(url);
  const resolve = importer.urlOf.bind(importer, file);
  const meta = { url, filename: file, dirname: dirname(file), resolve, env: process.env };
  // Bundlers and test runners offer these variables in ES modules too. A module that tests for one
  // of them must take the same branch as in Node.
  const offered = Object.entries(commonJsVariables(importer, emptyModule(file))).filter(
    ([name]) => !new RegExp(String.raw`\btypeof[\s(]+${name}\b`).test(compiled.code),
  );
  const loader = {
    cell: linker.cell.bind(linker),
    export: linker.export.bind(linker),
    import: importer.import.bind(importer, file),
    meta,
  };
  const code = `return (${compiled.isAsync ? 'async ' : ''}function* () { ${compiled.code}\n})();`;
  const variables = { ...Object.fromEntries(offered), [LOADER]: loader };
  return evaluate(file, { ...compiled, code }, variables, undefined);
}

function evaluate<T>(file: string, compiled: Compiled, variables: Namespace, self: unknown): T {
  mapStackPositions(file, compiled.shifts, compiled.map);
  const script = `(function (${Object.keys(variables).join(', ')}) { ${compiled.code}\n})`;
  return parse<T>(file, script).apply(self, Object.values(variables));
}

function parse<T>(file: string, script: string): (...values: unknown[]) => T {
  try {
    return runInThisContext(script, { filename: file });
  } catch (error) {
    // TypeScript's parser leaves some errors to V8, such as a name that is declared twice.
    throw isAnyError(error) ? new SyntaxError(`${file}: ${error.message}`) : error;
  }
}
