/** Refuses values for constants that do not exist, because the run would otherwise check another model than the one that was meant. */

import { usageError } from '../checker/common/errors.ts';
import { type Model, type Source, TlaError } from '../checker/index.ts';
import { levelOfOperator, parseConfig, type ResolvedModule } from '../checker/internal.ts';
import { nearest, suggestion } from '../lockstep/misfit.ts';

/** The definitions that a configuration can give a value. */
function constantDefinitions({ allDefinitions }: ResolvedModule): readonly string[] {
  return allDefinitions.filter((op) => op.params.length === 0 && levelOfOperator(op) === 0).map(({ name }) => name);
}

/** @param text the value of `--constant`, as the configuration would have it @throws TlaError `usage` */
export function refuseUnknownConstant(module: ResolvedModule, text: string): void {
  const constants = module.constants.map(({ name }) => name);
  for (const { name, module: within = module.name } of parseConfig({ path: '--constant', text: `CONSTANT ${text}` }).assignments) {
    // The engine reports an unknown module.
    if (!module.has(within)) continue;
    const found = within === module.name ? module.lookup(name) : module.definitionIn(within, name);
    if (found !== undefined && found.k !== 'var') continue;
    const near = nearest(name, [...constants, ...constantDefinitions(module)]);
    const hint = found === undefined ? suggestion(name, near === undefined ? constants : [near]) : `; ${name} is a variable`;
    throw usageError(`--constant: module ${within} has no constant ${name}${hint}`);
  }
}

/**
 * Like TLC, the engine ignores a configuration's value for an unknown name, with a warning: published models have such leftovers. A name that
 * resembles a definition without a value is a typo instead, and the override that was meant would be lost.
 * @throws TlaError `config`
 */
export function refuseMisspelledOverrides({ module, warnings }: Model, config: Source): void {
  if (warnings.length === 0) return;
  const { assignments, replacements } = parseConfig(config);
  const given = new Set([...assignments, ...replacements].map(({ name }) => name));
  const open = constantDefinitions(module).filter((name) => !given.has(name));
  for (const { name, value, loc, module: within } of assignments) {
    // `a1 = a1` only declares a model value.
    if (within !== undefined || module.lookup(name) !== undefined || (value.k === 'model' && value.name === name)) continue;
    const near = nearest(name, open);
    if (near !== undefined) throw new TlaError('config', `Module ${module.name} has no constant ${name}; did you mean ${near}?`, loc);
  }
}
