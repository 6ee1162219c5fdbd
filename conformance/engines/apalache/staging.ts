/** Writes a model to a temporary folder, in a form that Apalache accepts. */
import { writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { type Config, orUndefined, type ResolvedModule } from '../../checker/index.ts';
import type { Question } from '../engine.ts';
import { readModules } from '../sources.ts';
import type { DeclaredTypes } from './types.ts';
import { withoutUnused, wordsOf } from './unused.ts';

export interface Staged extends Pick<Question, 'spec' | 'libraries'> {
  /** Undefined if our own parser rejects the module. Apalache then gets the user's files. */
  readonly module: ResolvedModule | undefined;
  /** The words of the modules that Apalache gets, which tell what operators they may call. */
  readonly words: ReadonlySet<string>;
}

/** The operators and constants that Apalache reads from a configuration. */
export function namesIn(config: Config): readonly string[] {
  const { specification, init, next, invariants, assignments, replacements } = config;
  const named = [specification, init, next, ...invariants, ...assignments, ...replacements];
  return [...named.flatMap((one) => one?.name ?? []), ...replacements.map(({ by }) => by)];
}

/** Copies the modules, without the definitions that the operators in `wanted` do not use. */
export function stageModules(
  folder: string,
  { spec, libraries }: Pick<Question, 'spec' | 'libraries'>,
  wanted: readonly string[],
): Staged {
  const { sources, module } = readModules({ spec, libraries });
  const copies = module && orUndefined(() => withoutUnused(sources, wanted));
  const words = new Set((copies ?? sources).flatMap(({ text }) => wordsOf(text)));
  if (copies === undefined) return { spec, libraries, module, words };
  for (const { path, text } of copies) writeFileSync(join(folder, basename(path)), text);
  return {
    spec: join(folder, basename(spec)),
    libraries: [dirname(spec), ...libraries],
    module,
    words,
  };
}

const MODULE = 'LockstepConstants';

export function isEmptySet({ value, args, module }: Config['assignments'][number]): boolean {
  return (
    value.k === 'set' && value.items.length === 0 && args === undefined && module === undefined
  );
}

/**
 * Extends the specification with definitions for the constants that Apalache handles badly in a
 * configuration. It cannot give `{}` the type of a constant, and it refuses `1..N` unless `N` is
 * replaced by a literal.
 */
export function stageConstants(
  folder: string,
  staged: Staged,
  config: Config,
  types: DeclaredTypes | undefined,
): Staged & { readonly config: Config } {
  const { spec, libraries, module } = staged;
  const empty = config.assignments.filter(
    (assignment) => isEmptySet(assignment) && types?.constants.has(assignment.name),
  );
  const isOpen = (name: string): boolean =>
    module?.constants.some((c) => c.name === name) === true &&
    module.lookup(`OVERRIDE_${name}`) === undefined;
  const definitions = [
    ...empty.map(
      ({ name }) => `\\* @type: ${types?.constants.get(name)};\n${MODULE}_${name} == {}\n`,
    ),
    // The specification may lack the unary minus.
    ...config.assignments.flatMap(({ name, value }) =>
      value.k === 'num' && value.value >= 0 && isOpen(name)
        ? [`OVERRIDE_${name} == ${value.value}\n`]
        : [],
    ),
  ];
  if (definitions.length === 0) return { ...staged, config };
  const path = join(folder, `${MODULE}.tla`);
  writeFileSync(
    path,
    `---- MODULE ${MODULE} ----\nEXTENDS ${basename(spec, '.tla')}\n${definitions.join('')}====\n`,
  );
  const replacements = empty.map(({ name, loc }) => ({
    name,
    loc,
    by: `${MODULE}_${name}`,
    module: undefined,
  }));
  return {
    ...staged,
    spec: path,
    libraries: [dirname(spec), ...libraries],
    config: {
      ...config,
      assignments: config.assignments.filter((assignment) => !empty.includes(assignment)),
      replacements: [...config.replacements, ...replacements],
    },
  };
}
