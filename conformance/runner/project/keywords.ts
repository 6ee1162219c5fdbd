/**
 * Lists the parts of a configuration that a command leaves out before it evaluates anything, so
 * that its result can name them.
 */
import type { Config } from '../../checker/index.ts';
import { typedAs } from '../compare/cast.ts';

type Command = 'validate' | 'replay';

type Part = Exclude<keyof Config, 'source'>;

/** The parts that name definitions. */
type Naming = Exclude<Part, 'assignments' | 'replacements' | 'checkDeadlock'>;

/**
 * A new keyword does not compile until it has a row here. `Properties` lists the properties that a
 * command evaluates or skips.
 */
const UNUSED_BY: Readonly<Record<Naming, readonly [title: string, ...Command[]]>> = {
  specification: ['specification'],
  init: ['initial predicate'],
  next: ['next-state relation'],
  invariants: ['invariant'],
  properties: ['property'],
  postconditions: ['postcondition', 'replay'],
  possible: ['_POSSIBLE', 'replay'],
  periodic: ['_PERIODIC'],
  constraints: ['constraint', 'validate'],
  actionConstraints: ['action constraint', 'validate'],
  symmetry: ['symmetry', 'validate'],
  view: ['view', 'validate'],
  alias: ['alias', 'validate'],
};

/** Returns entries such as `constraint Small`. */
export function unusedParts(config: Config, command: Command): readonly string[] {
  return typedAs<Naming[]>(Object.keys(UNUSED_BY)).flatMap((part) => {
    const [title, ...commands] = UNUSED_BY[part];
    return commands.includes(command)
      ? [config[part] ?? []].flat().map(({ name }) => `${title} ${name}`)
      : [];
  });
}
