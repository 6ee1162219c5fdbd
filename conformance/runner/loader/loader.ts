/**
 * Loads a user's modules in the same way on every version of Node.
 *
 * Node must never see the user's TypeScript, because it ignores tsconfig.json and would run another
 * program. So the loader compiles and runs every module that can lead to TypeScript, and leaves the
 * others to Node (plain-javascript.ts). As in Node, an import has two phases. `link` compiles all
 * ES modules that the static imports reach, and `evaluate` runs them depth first.
 */
import { createRequire, isBuiltin } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { attempt, getOrCompute, isAnyError } from '../../support/index.ts';
import { ModuleCompiler } from './compile.ts';
import { EsModule } from './es-module.ts';
import { isFromTypeScript, isJavaScript, isOfLockstep, isUserJavaScript } from './file-kinds.ts';
import {
  emptyNamespace,
  fillNamespace,
  type ModuleExports,
  type Namespace,
  namespaceExports,
  requiredExports,
} from './module-exports.ts';
import {
  emptyModule,
  type Importer,
  instantiate,
  moduleApiFor,
  runCommonJs,
} from './module-scope.ts';
import { PlainJavaScript } from './plain-javascript.ts';
import { isPath } from './resolve-node.ts';

/** The thread's ES modules, by URL. CommonJS modules are in Node's `require.cache`. */
const esModules: Map<string, EsModule> = new Map();
/** The exports of the other modules that have been imported, by URL. */
const otherModules: Map<string, ModuleExports> = new Map();
const requiredNamespaces: WeakMap<EsModule, Namespace> = new WeakMap();

/**
 * A walk over the imports, which `import` and `require` share. It yields the URL of each module
 * that Node must load, and each module with a top-level `await`, and then waits to be resumed.
 */
type Walk = Generator<string | EsModule, ModuleExports, void>;

/** A line that `tsc` emits for an import in CommonJS. */
const COMPILED_IMPORT = /^(?:(?:const|var) [\w$]+ = )?(?:__\w+\()?require\("([^"]+)"\)/gm;

export class Loader implements Importer {
  private readonly compiler: ModuleCompiler;
  private readonly plain: PlainJavaScript;
  private readonly resolved: Map<string, string> = new Map();
  private readonly routes: Map<string, 'node' | 'module' | 'commonjs'> = new Map();

  /** @param home the folder of the entry module */
  constructor(home: string) {
    this.compiler = new ModuleCompiler(home);
    this.plain = new PlainJavaScript(this.compiler.resolver);
  }

  async import(from: string, specifier: string): Promise<Namespace> {
    // The importing module runs to its end first.
    await undefined;
    const url = this.resolve(from, String(specifier), false);
    for (const awaiting of this.requiredWithAwait(url, false, new Set())) await this.run(awaiting);
    return this.run(url);
  }

  /**
   * Finds the modules with a top-level `await` that an `import` reaches after it was compiled to
   * `require`. They have to run first, because `require` cannot wait. `tsc` rejects such a program,
   * but a binding and its helpers are often outside of the build.
   */
  private *requiredWithAwait(
    url: string,
    isRequired: boolean,
    seen: Set<string>,
  ): Generator<string> {
    const key = `${isRequired} ${url}`;
    if (seen.has(key) || this.routeOf(url) === 'node' || esModules.has(url)) return;
    seen.add(key);

    const file = fileURLToPath(url);
    const { format, code, requests, isAsync } = this.compiler.compile(file);
    const isCompiled = format === 'commonjs' && isFromTypeScript(file);
    const specifiers = isCompiled
      ? [...code.matchAll(COMPILED_IMPORT)].flatMap(([, name]) => name ?? [])
      : requests;
    for (const specifier of specifiers) {
      const target = attempt(() => this.resolve(file, specifier, isCompiled));
      if (target !== undefined)
        yield* this.requiredWithAwait(target, isRequired || isCompiled, seen);
    }
    if (isRequired && isAsync) yield url;
  }

  private async run(url: string): Promise<Namespace> {
    const walk = this.load(url);
    let step = walk.next();
    for (; step.done !== true; step = walk.next())
      // An async generator needs a turn of the microtask queue to pause at its `yield`.
      await (typeof step.value === 'string' ? this.importWithNode(step.value) : undefined);
    for (const run of step.value instanceof EsModule ? step.value.runsToAwait() : []) {
      await run.ended;
      run.throwIfFailed();
    }
    return step.value.namespace();
  }

  require(from: string, specifier: string): unknown {
    const url = this.resolve(from, specifier, true);
    const module = this.link(url);
    if (module === undefined) return this.requireOther(url, from);
    for (const step of this.load(url)) {
      if (typeof step !== 'string')
        throw new Error(
          `${from} is CommonJS, so it cannot load ${step.id}, which has a top-level await. Import it from a .mts or .mjs file`,
        );
      this.requireExports(step);
    }
    // Code that was compiled to CommonJS finds the default export by this flag.
    return getOrCompute(requiredNamespaces, module, () =>
      Object.defineProperty(fillNamespace(emptyNamespace(), module), '__esModule', { value: true }),
    );
  }

  pathOf(from: string, specifier: string): string {
    return isBuiltin(specifier) ? specifier : fileURLToPath(this.resolve(from, specifier, true));
  }

  urlOf(from: string, specifier: string): string {
    const isMissing =
      isPath(specifier) && this.compiler.resolver.find(specifier, from, false) === undefined;
    return isMissing || specifier.endsWith('/')
      ? new URL(specifier, pathToFileURL(from)).href
      : this.resolve(from, specifier, false);
  }

  /** Returns a module's URL. As in Node, each query names another instance of the module. */
  private resolve(from: string, specifier: string, isRequired: boolean): string {
    if (isBuiltin(specifier)) return specifier.replace(/^(node:)?/, 'node:');
    if (/^(data|node):/.test(specifier)) return specifier;
    return getOrCompute(this.resolved, JSON.stringify([from, specifier, isRequired]), () => {
      const { resolver } = this.compiler;
      const file = resolver.find(specifier, from, isRequired);
      if (file === undefined) {
        const message = `Cannot find module '${specifier}' imported from ${from}`;
        throw Object.assign(new Error(message + resolver.adviceFor(specifier, from)), {
          code: isRequired ? 'MODULE_NOT_FOUND' : 'ERR_MODULE_NOT_FOUND',
        });
      }
      const hasQuery = !isRequired && isPath(specifier) && specifier !== file;
      return pathToFileURL(file).href + (hasQuery ? specifier.replace(/^[^?#]*/, '') : '');
    });
  }

  private routeOf(url: string): 'node' | 'module' | 'commonjs' {
    if (!url.startsWith('file:')) return 'node';
    const file = fileURLToPath(url);
    return getOrCompute(this.routes, file, () =>
      this.plain.graphOf(file) === undefined ? this.compiler.compile(file).format : 'node',
    );
  }

  /** Returns undefined unless the loader runs the file as an ES module. */
  private link(url: string): EsModule | undefined {
    if (esModules.has(url) || this.routeOf(url) !== 'module') return esModules.get(url);
    const file = fileURLToPath(url);
    const compiled = this.compiler.compile(file);
    const module = new EsModule(file, compiled, (linker) =>
      instantiate(this, url, compiled, linker),
    );
    esModules.set(url, module);
    for (const specifier of compiled.requests) {
      const target = this.resolve(file, specifier, false);
      // Within a cycle, a hoisted function may use a module of Node before the walk reaches it.
      if (isBuiltin(target)) this.requireExports(target);
      const known = this.link(target) ?? otherModules.get(target);
      if (known !== undefined) module.dependencies.set(specifier, known);
    }
    return module;
  }

  private *load(url: string): Walk {
    const visited = new Set<EsModule>();
    const exports = yield* this.evaluate(url, visited);
    // Only now are the exports of Node's modules known.
    for (const module of visited) module.bindImports();
    return exports;
  }

  /**
   * Each walk has its own `visited`, so that concurrent imports do not mistake each other's
   * unfinished modules for a cycle.
   */
  private *evaluate(url: string, visited: Set<EsModule>): Walk {
    const module = this.link(url);
    if (module === undefined)
      return otherModules.get(url) ?? (yield* this.evaluateOther(url, visited));
    if (visited.has(module)) return module;
    if (!module.hasStarted) {
      visited.add(module);
      for (const specifier of module.body.requests) {
        const target = this.resolve(module.id, specifier, false);
        module.dependencies.set(specifier, yield* this.evaluate(target, visited));
      }
    }
    if (module.hasStarted ? module.runsToAwait().some((run) => run.isPaused) : module.body.isAsync)
      yield module;
    module.start();
    return module;
  }

  private *evaluateOther(url: string, visited: Set<EsModule>): Walk {
    // Modules that `require` can load as well do not interrupt the walk.
    if (this.routeOf(url) === 'commonjs' || /^node:|^file:.*\.json$/.test(url))
      this.requireExports(url);
    else yield url;
    return yield* this.evaluate(url, visited);
  }

  private requireExports(url: string): void {
    getOrCompute(otherModules, url, () =>
      requiredExports(this.requireOther(url, import.meta.url), isFromTypeScript(url)),
    );
  }

  private requireOther(url: string, from: string): unknown {
    if (url === 'node:module') return moduleApiFor(this);
    const native = createRequire(from);
    const file = url.startsWith('file:') ? fileURLToPath(url) : url;
    if (this.routeOf(url) === 'node') return native(file);
    const known = native.cache[file];
    if (known !== undefined) return known.exports;
    const module = emptyModule(file);
    native.cache[file] = module;
    try {
      runCommonJs(this, module, this.compiler.compile(file));
    } catch (error) {
      Reflect.deleteProperty(native.cache, file);
      throw error;
    }
    module.loaded = true;
    return module.exports;
  }

  /** Afterwards, the module is either loaded or no longer left to Node. */
  private async importWithNode(url: string): Promise<void> {
    const file = url.startsWith('file:') ? fileURLToPath(url) : '';
    try {
      const namespace: Namespace = await import(url);
      // Node's namespace lacks the names that a CommonJS module computes.
      const required = createRequire(import.meta.url).cache[file];
      const isCommonJs = required !== undefined && required.exports === namespace.default;
      otherModules.set(
        url,
        isCommonJs ? requiredExports(namespace.default, false) : namespaceExports(namespace),
      );
    } catch (error) {
      if (!isAnyError(error) || !isJavaScript(file) || isOfLockstep(file)) throw error;
      if (error.name === 'SyntaxError') this.findSyntaxError(file);
      if (!isLinkError(error)) throw error;
      this.routes.set(file, this.compiler.compile(file).format);
    }
  }

  /** Node gives no position for a syntax error in an ES module, but the compiler does. */
  private findSyntaxError(file: string): void {
    for (const one of this.plain.graphOf(file) ?? [])
      if (isUserJavaScript(one)) this.compiler.compile(one);
  }
}

/**
 * Whether Node has rejected an import before it ran the module. JavaScript that was written for a
 * bundler causes these errors, and the loader can often run it.
 */
function isLinkError(error: Error): boolean {
  if (error.name === 'SyntaxError') return /an export named|^Named export/.test(error.message);
  return /^ERR_(MODULE_NOT_FOUND|UNKNOWN_FILE_EXTENSION|UNSUPPORTED_(DIR|NODE_MODULES)_|IMPORT_A)/.test(
    String(Reflect.get(error, 'code')),
  );
}
