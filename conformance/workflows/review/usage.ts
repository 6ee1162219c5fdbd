/** Finds the declarations and the definitions that each binding uses, in both versions. */
import { join, posix } from 'node:path';
import type { Compiler } from '../../mutation/index-node.ts';
import { type AnyBinding, titleOf } from '../../runner/index.ts';
import { getOrCompute } from '../../support/index.ts';
import { type Declaration, Declarations, type Module, type Name } from './declarations.ts';
import { type Loaded, withChecks } from './load.ts';
import { type Definitions, definitionsOf } from './places.ts';
import type { Both, Ready } from './versions.ts';

/** The code of a binding in one version. */
interface UsedCode {
  readonly declarations: Declarations;
  readonly roots: readonly Name[];
  /** The declarations that the binding runs, by file and name. */
  readonly code: ReadonlyMap<string, Declaration>;
}

/** The code and the definitions that a binding uses in one version. */
export interface Used extends UsedCode, Definitions {
  readonly version: Ready;
}

export interface Usage<U = Used> {
  /** A binding of the new version. */
  readonly binding: AnyBinding;
  readonly old: U;
  readonly now: U;
  readonly isCodeChanged: boolean;
}

/**
 * @param changedCode the changed files, if only pure code has changed. The declarations
 *   then show which bindings are affected, and the models of the others are not read.
 */
export function usageOf(
  ts: Compiler,
  loaded: Both<Loaded>,
  changedCode: readonly string[] | undefined,
): { readonly versions: Both<Ready>; readonly usage: readonly Usage[] } {
  const traced = traceCode(ts, loaded, changedCode);
  const versions = withChecks(
    loaded,
    (one) =>
      namesakeIn(loaded.after, one) === undefined ||
      traced.some(({ binding }) => titleOf(binding) === titleOf(one)),
  );

  const known = new Map<string, Definitions>();
  const withDefinitions = (binding: AnyBinding, version: Ready, code: UsedCode): Used => {
    const { spec, models } = namesakeIn(version, binding) ?? binding;
    const { home } = version.loaded;
    const config = join(posix.dirname(spec), models[0]?.config ?? '');
    const definitions = getOrCompute(known, JSON.stringify([home, spec, config]), () =>
      definitionsOf(home, spec, config, version.home),
    );
    return { ...definitions, ...code, version };
  };
  const usage = traced.map((one) => ({
    ...one,
    old: withDefinitions(one.binding, versions.before, one.old),
    now: withDefinitions(one.binding, versions.after, one.now),
  }));
  return { versions, usage };
}

function traceCode(
  ts: Compiler,
  { before, after }: Both<Loaded>,
  changedCode: readonly string[] | undefined,
): readonly Usage<UsedCode>[] {
  const parsed = new Map<string, Module>();
  const oldDeclarations = new Declarations(ts, before.texts, parsed, before.imports);
  const newDeclarations = new Declarations(ts, after.texts, parsed, after.imports);

  return after.bindings.flatMap((binding) => {
    const oldRoots = rootsOf(binding, before, oldDeclarations, after);
    const newRoots = rootsOf(binding, after, newDeclarations, after);
    if (changedCode && !importsAny(after, [...oldRoots, ...newRoots], changedCode)) return [];

    const isNew = namesakeIn(before, binding) === undefined;
    const now = newDeclarations.neededBy(newRoots);
    // The code of a new binding may have existed before, and must then not be shown as added.
    const old = oldDeclarations.neededBy(isNew ? [...now.values()] : oldRoots);
    // An outline also shows an import that now names another declaration.
    const isCodeChanged =
      isNew ||
      oldDeclarations.outlineOf(oldRoots).text !== newDeclarations.outlineOf(newRoots).text;
    if (changedCode && !isCodeChanged) return [];

    return {
      binding,
      old: { declarations: oldDeclarations, roots: oldRoots, code: old },
      now: { declarations: newDeclarations, roots: newRoots, code: now },
      isCodeChanged,
    };
  });
}

/** The export of a binding: its name, and the index if the export is a list. */
function exportOf(
  { exported }: Loaded,
  binding: AnyBinding,
): { readonly name: string; readonly element?: number } {
  for (const [name, value] of Object.entries(exported)) {
    if (value === binding) return { name };
    const element = Array.isArray(value) ? value.indexOf(binding) : -1;
    if (element >= 0) return { name, element };
  }
  throw new Error('internal: a binding that was exported is exported nowhere');
}

/** Looks a binding up by its title, because its index in a list may have changed. */
function namesakeIn({ bindings }: Loaded, binding: AnyBinding): AnyBinding | undefined {
  return bindings.find((one) => titleOf(one) === titleOf(binding));
}

/** @param binding a binding of `after` */
function rootsOf(
  binding: AnyBinding,
  version: Loaded,
  declarations: Declarations,
  after: Loaded,
): readonly Name[] {
  const own = namesakeIn(version, binding);
  const { name, element } = own === undefined ? exportOf(after, binding) : exportOf(version, own);
  return declarations.rootsOf(version.entry, name, element);
}

/**
 * Whether the entry, the modules of some names, or any module that these import is among the files.
 */
function importsAny(
  { imports, entry }: Loaded,
  names: readonly Name[],
  files: readonly string[],
): boolean {
  const reached = new Set(names.map(({ file }) => file));
  for (const file of reached)
    for (const imported of imports.get(file)?.values() ?? []) reached.add(imported);
  return files.some((file) => file === entry || reached.has(file));
}
