/**
 * Apalache refuses `C = {}` in a configuration, because it cannot give that set the type of the constant. It accepts `C <- Op` for an
 * annotated operator, so such operators are defined in a temporary module that extends the specification.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import type { Config } from '../../checker/internal.ts';
import type { DeclaredTypes } from './types.ts';

interface Input {
  readonly spec: string;
  readonly libraries: readonly string[];
  readonly config: Config;
}

const MODULE = 'LockstepEmptySets';

export function isEmptySet({ value, args, module }: Config['assignments'][number]): boolean {
  return value.k === 'set' && value.items.length === 0 && args === undefined && module === undefined;
}

/** Rewrites the model into a form that Apalache accepts. Call `remove` after the run. */
export function withTypedEmptySets(input: Input, types: DeclaredTypes | undefined): Input & { remove(): void } {
  const { spec, libraries, config } = input;
  const empty = config.assignments.filter((assignment) => isEmptySet(assignment) && types?.constants.has(assignment.name));
  if (empty.length === 0) return { ...input, remove() {} };
  const definitions = empty.map(({ name }) => `\\* @type: ${types?.constants.get(name)};\n${MODULE}_${name} == {}\n`);
  const folder = mkdtempSync(join(tmpdir(), 'lockstep-'));
  const path = join(folder, `${MODULE}.tla`);
  writeFileSync(path, `---- MODULE ${MODULE} ----\nEXTENDS ${basename(spec, '.tla')}\n${definitions.join('')}====\n`);
  const replacements = empty.map(({ name, loc }) => ({ name, loc, by: `${MODULE}_${name}`, module: undefined }));
  return {
    spec: path,
    libraries: [dirname(spec), ...libraries],
    config: {
      ...config,
      assignments: config.assignments.filter((assignment) => !empty.includes(assignment)),
      replacements: [...config.replacements, ...replacements],
    },
    remove: () => rmSync(folder, { recursive: true, force: true }),
  };
}
