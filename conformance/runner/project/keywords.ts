/** Lists the keywords of a configuration that a command does not use, so that its result can name them. */
import type { CfgName, Config } from '../../checker/index.ts';

/** The commands that leave out keywords without listing them through `Properties`. */
type Command = 'validate';

/** A new part of `Config` does not compile until it has a row here. */
const UNUSED_BY: Readonly<Record<Exclude<keyof Config, 'source'>, readonly [keyword: string, ...Command[]]>> = {
  specification: ['SPECIFICATION'],
  init: ['INIT'],
  next: ['NEXT'],
  assignments: ['CONSTANT'],
  replacements: ['CONSTANT'],
  invariants: ['INVARIANT'],
  properties: ['PROPERTY'],
  postconditions: ['POSTCONDITION'],
  checkDeadlock: ['CHECK_DEADLOCK'],
  possible: ['_POSSIBLE'],
  periodic: ['_PERIODIC'],
  constraints: ['CONSTRAINT', 'validate'],
  actionConstraints: ['ACTION_CONSTRAINT', 'validate'],
  symmetry: ['SYMMETRY', 'validate'],
  view: ['VIEW', 'validate'],
  alias: ['ALIAS', 'validate'],
};

/** Returns entries such as `CONSTRAINT Small`. */
export function unusedParts(config: Config, command: Command): readonly string[] {
  const parts: Readonly<Record<string, unknown>> = { ...config };
  return Object.entries(UNUSED_BY).flatMap(([key, [keyword, ...commands]]) =>
    commands.includes(command) ? ([parts[key] ?? []].flat() as CfgName[]).map(({ name }) => `${keyword} ${name}`) : [],
  );
}
