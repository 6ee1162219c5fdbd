/** Hints for names that a specification or its configuration uses but does not define. */

import type { Loc } from '../common/errors.ts';
import { nearest, spellingHint } from '../common/spelling.ts';
import { NATIVE_MODULES, STANDARD_SOURCES } from '../modules/index.ts';
import type { Config } from '../syntax/ast.ts';
import { habitIn } from '../syntax/habits.ts';
import { parseModule } from '../syntax/parser.ts';
import type { ConstSym, ResolvedModule } from './ir.ts';

const BUILT_IN = ['TRUE', 'FALSE', 'BOOLEAN', 'STRING', 'UNCHANGED', 'DOMAIN', 'SUBSET', 'UNION'];

let index: ReadonlyMap<string, readonly string[]> | undefined;

/** The built-in modules that define each operator. They are only parsed after a mistake. */
function modulesByOperator(): ReadonlyMap<string, readonly string[]> {
  const found = new Map<string, readonly string[]>();
  const add = (name: string, module: string): void => {
    found.set(name, [...(found.get(name) ?? []), module]);
  };
  for (const [module, { operators }] of NATIVE_MODULES)
    for (const { name } of operators) add(name, module);
  for (const [module, text] of STANDARD_SOURCES)
    for (const unit of parseModule({ path: `${module}.tla`, text }).units)
      if ((unit.k === 'opDef' || unit.k === 'fcnDef') && !unit.local) add(unit.name, module);
  return found;
}

/** @param visible the names in scope */
export function unknownNameHint(name: string, visible: readonly string[]): string {
  if (name === '/') return 'Integer division is written \\div. Only the module Reals defines /.';
  index ??= modulesByOperator();
  const modules = index.get(name)?.join(' or ');
  const spelling = spellingHint(name, [...visible, ...BUILT_IN]);
  if (modules !== undefined) {
    const what = name === '-.' ? 'negative numbers' : name;
    return `To use ${what}, add ${modules} to EXTENDS. ${spelling ?? ''}`.trimEnd();
  }
  return habitIn(name) ?? spelling ?? `Declare or define ${name} above this line.`;
}

/** For a name that is used before its definition is complete. */
export function tooEarlyHint(name: string, use: Loc, definition: Loc): string {
  return definition.line > use.line
    ? `${name} is introduced in line ${definition.line}. Move it above its first use.`
    : `If ${name} uses itself, declare it with RECURSIVE above its definition.`;
}

export function unknownModuleHint(name: string): string | undefined {
  return spellingHint(name, [...NATIVE_MODULES.keys(), ...STANDARD_SOURCES.keys()]);
}

export function configNameHint(name: string, module: ResolvedModule): string | undefined {
  const names = [...module.constants, ...module.allDefinitions].map((symbol) => symbol.name);
  return spellingHint(name, names);
}

export function missingValueHint(
  { name, arity }: ConstSym,
  module: ResolvedModule,
  config: Config,
): string {
  const unknown = config.assignments
    .map((line) => line.name)
    .filter((given) => module.lookup(given) === undefined);
  const near = nearest(name, unknown);
  if (near !== undefined) return `The configuration sets ${near}. Did you mean ${name}?`;
  return arity > 0
    ? `Add a line such as CONSTANT ${name} <- Definition.`
    : `Add a line such as CONSTANT ${name} = 3, or CONSTANT ${name} = {a, b}.`;
}
