/** Finds the stored verdicts on mutants of code. */
import { dirname, join } from 'node:path';
import { hostedExplorer, loadInputs, type ModelChoice } from '../../runner/index-node.ts';
import { getOrCompute } from '../../support/index.ts';
import {
  buildInputs,
  type CacheEntry,
  type Inputs,
  inputsOf,
  type ResultCache,
} from '../../support/index-node.ts';
import type { Bound, Mutant } from '../fault-list.ts';
import type { MutantReport } from '../verdict.ts';
import { loadCompiler, type Sources } from './sources.ts';

/** Returns the entry for a mutant that is checked in these models of a binding. */
export type MutantCache = (
  protocol: string,
  mutant: Mutant,
  models: readonly string[],
) => Promise<CacheEntry<MutantReport>>;

interface Checked {
  readonly bounds: readonly Pick<Bound, 'protocol' | 'spec' | 'models'>[];
  /** The inputs of a user's code, or undefined for Lockstep's own protocols. */
  readonly code?: Inputs | undefined;
  readonly choice?: ModelChoice | undefined;
}

export function mutantCache(
  cache: ResultCache,
  { root, entry, texts }: Sources,
  { bounds, code, choice }: Checked,
): MutantCache {
  const { cwd } = cache;
  const compiled = inputsOf(cwd, [entry, texts, loadCompiler().version, hostedExplorer(cwd)]);
  const known = new Map<string, Promise<Inputs>>();
  const load = (spec: string, config: string): Promise<Inputs> =>
    getOrCompute(known, `${spec}\n${config}`, () => loadInputs(root, spec, config));
  return async (protocol, mutant, models) => {
    const bound = bounds.find((one) => one.protocol === protocol);
    const inputs = [
      buildInputs(cwd, code === undefined ? protocol : undefined),
      code ?? compiled,
      compiled,
    ];
    for (const name of models) {
      const model = bound?.models.find((one) => one.name === name);
      inputs.push(
        bound && model
          ? await load(
              model.spec ?? bound.spec,
              join(dirname(model.spec ?? bound.spec), model.config),
            )
          : `there is no model ${name}`,
      );
    }
    if (mutant.story !== undefined) inputs.push(await load(mutant.story.spec, mutant.story.config));
    return cache.entry(['mutate', protocol, mutant, models, choice], ...inputs);
  };
}
