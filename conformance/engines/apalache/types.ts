/** Reads the inferred types from Apalache's intermediate representation (its ADR-005). */

import { attempt } from '../../support/index.ts';
import type { Json } from '../../traces/index.ts';
import { EngineFailure } from '../engine.ts';

/** Types in Apalache's own notation (its Type System 1.2), such as `Set(ACCEPTOR)`, by name. */
export interface DeclaredTypes {
  readonly constants: ReadonlyMap<string, string>;
  readonly variables: ReadonlyMap<string, string>;
  /** The types of definitions. An instance's definitions are named `Name!Operator`. */
  readonly operators: ReadonlyMap<string, string>;
}

/**
 * Extracts the types of the constants, variables and definitions.
 * @param json the output of `typecheck`
 * @throws EngineFailure if it cannot be parsed
 */
export function declaredTypes(json: string): DeclaredTypes {
  const declarations = declarationsOf(json);
  const ofKind = (kind: string): ReadonlyMap<string, string> =>
    new Map(
      declarations.flatMap((declaration) => {
        if (!isObject(declaration) || declaration.kind !== kind) return [];
        const { name, type } = declaration;
        if (typeof name !== 'string' || typeof type !== 'string') throw invalid();
        return [[name, type] as const];
      }),
    );
  return {
    constants: ofKind('TlaConstDecl'),
    variables: ofKind('TlaVarDecl'),
    operators: ofKind('TlaOperDecl'),
  };
}

function declarationsOf(json: string): readonly Json[] {
  const root = attempt((): Json => JSON.parse(json));
  const modules = isObject(root) ? root.modules : undefined;
  const [module] = isList(modules) ? modules : [];
  const declarations = isObject(module) ? module.declarations : undefined;
  if (!isList(declarations)) throw invalid();
  return declarations;
}

function isObject(json: Json | undefined): json is { readonly [key: string]: Json } {
  return typeof json === 'object' && json !== null && !Array.isArray(json);
}

function isList(json: Json | undefined): json is readonly Json[] {
  return Array.isArray(json);
}

function invalid(): EngineFailure {
  return new EngineFailure(
    'apalache',
    'Apalache wrote an intermediate form that cannot be understood',
  );
}
