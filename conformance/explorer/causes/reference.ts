/** Finds a model with which the steps of a faulty specification can be compared. */
import {
  buildModel,
  type Config,
  Heap,
  type Model,
  orUndefined,
  parseConfig,
  type ResolvedModule,
} from '../../checker/index.ts';

export interface Reference {
  /** Such as `the version in git`. */
  readonly name: string;
  readonly model: Model;
}

/** The one constant of the built-in specifications that switches a rule off. */
const SWITCH = /\bPositionTerm = FALSE\b/;

/** The text of a configuration, with that rule switched on. */
export const withRuleOn = (config: string): string => config.replace(SWITCH, 'PositionTerm = TRUE');

/**
 * Removes planted bugs, which replace definitions. Replacements of constants are bounds, and are
 * kept.
 */
export function withoutMistakes(module: ResolvedModule, config: Config): Config {
  return {
    ...config,
    replacements: config.replacements.filter(({ name }) => module.lookup(name)?.k !== 'op'),
  };
}

/**
 * A bug model without its bug. Only a configuration that expects a violation counts, because others
 * replace definitions to bound them.
 */
export function withoutBug(module: ResolvedModule, config: Config): Reference | undefined {
  const { path, text } = config.source;
  if (!/^\\\* expect: (violates|deadlock)/m.test(text)) return undefined;
  const right = withoutMistakes(module, parseConfig({ path, text: withRuleOn(text) }));
  if (right.replacements.length === config.replacements.length && !SWITCH.test(text))
    return undefined;
  return orUndefined(() => ({
    name: 'the original specification',
    model: buildModel(module, right, new Heap()),
  }));
}
