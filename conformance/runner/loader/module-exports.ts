/** The exports of a module, as other modules see them. */
import { types } from 'node:util';
import { asGiven } from '../../../src/core/assert.ts';

export type Namespace = Readonly<Record<string, unknown>>;

/** Reads the current value of an export. */
export type Getter = () => unknown;

export interface ModuleExports {
  /** @param seen the modules that `export *` has already led to */
  names(seen?: Set<ModuleExports>): readonly string[];
  getter(name: string, seen?: Set<string>): Getter | undefined;
  namespace(): Namespace;
}

/**
 * The tag also makes the search for state outside a system read the object's getters. Each object
 * has a prototype of its own, because V8 does not inline getters that differ within one shape.
 */
export function emptyNamespace(prototype: object = Object.create(null)): Namespace {
  return Object.create(prototype, { [Symbol.toStringTag]: { value: 'Module' } });
}

export function defineGetter(target: object, name: string, get: Getter): void {
  Object.defineProperty(target, name, {
    get,
    enumerable: true,
    configurable: true,
  });
}

/** Gives a namespace the module's exports, in alphabetical order as Node does. */
export function fillNamespace(namespace: Namespace, exports: ModuleExports): Namespace {
  for (const name of Object.keys(namespace)) Reflect.deleteProperty(namespace, name);
  for (const name of exports.names().toSorted()) {
    const getter = exports.getter(name);
    if (getter !== undefined) defineGetter(namespace, name, getter);
  }
  return namespace;
}

/** The exports of a module that Node has imported. */
export function namespaceExports(namespace: Namespace): ModuleExports {
  return {
    names: () => Object.keys(namespace),
    getter: (name) => (name in namespace ? () => namespace[name] : undefined),
    namespace: () => namespace,
  };
}

/**
 * The exports of a module, from the result of `require`.
 * @param isCompiled whether the source is TypeScript, whose `export default` remains the default
 *   export in CommonJS, as it does in bundlers
 */
export function requiredExports(value: unknown, isCompiled: boolean): ModuleExports {
  const hasFields = typeof value === 'function' || (typeof value === 'object' && value !== null);
  const fields = asGiven<Namespace>(hasFields ? value : {});
  const hasOwnDefault =
    types.isModuleNamespaceObject(value) ||
    (isCompiled && fields.__esModule === true && 'default' in fields);
  let namespace: Namespace | undefined;
  const exports: ModuleExports = {
    names: () => [...new Set(['default', ...Object.keys(fields)])],
    getter(name) {
      if (name === 'default' && !hasOwnDefault) return () => value;
      return name in fields ? () => fields[name] : undefined;
    },
    namespace: () => (namespace ??= fillNamespace(emptyNamespace(), exports)),
  };
  return exports;
}
