/** Says what the result of a model depends on, apart from the code. */
import { resolve } from 'node:path';
import { type ResolvedModule, TlaError, usesChance, usesRegisters } from '../../checker/index.ts';
import type { ReadModel } from '../../engines/index.ts';
import { type Inputs, inputsOf } from '../../support/index-node.ts';
import { loadSharedModel } from './modules.ts';
import { loadSpec } from './spec-files.ts';

/** Whether a specification may use files, programs or environment variables. */
export function readsData(module: ResolvedModule): boolean {
  return ['Json', 'IOUtils', 'CSV', '_TLCTrace', '_JsonTrace'].some((name) => module.has(name));
}

/**
 * The configuration, and the outcome of every lookup of a module. So a file that newly shadows a
 * module changes the inputs too.
 */
export function modelInputs({ model, sources }: ReadModel): Inputs {
  const { cwd, spec, config, modules, polynomial } = sources;
  if (readsData(model.module)) return `${spec.path} may read files or the environment`;
  // TLCGet can read the clock.
  if (usesChance(model) || usesRegisters(model))
    return `${spec.path} uses random choices, the clock, TLCGet or TLCSet`;
  const files = [spec, config, ...modules.values()].flatMap((source) =>
    source === undefined ? [] : resolve(cwd, source.path),
  );
  return inputsOf(cwd, [spec, config, modules, polynomial, model.warnings], files);
}

/** Loads a model to find its inputs. If that fails, the run itself reports the error. */
export async function loadInputs(
  cwd: string,
  spec: string,
  config: string,
  constant?: readonly string[],
): Promise<Inputs> {
  try {
    return modelInputs(await loadSpec(cwd, spec, { config, constant }, loadSharedModel));
  } catch (error) {
    if (error instanceof TlaError) return error.message;
    throw error;
  }
}
