/** `lockstep check` for a protocol, a binding, a configuration, or the models of `--model`. */
import type { Option } from 'commander';
import type { ModelOptions } from '../../runner/index-node.ts';
import type { ResultCache } from '../../support/index-node.ts';
import { type CheckFlags, findModels, type NamedModel } from '../../workflows/index.ts';
import type { Host } from '../shared/host.ts';
import { checkSeveral } from './check-folder.ts';

interface Context {
  /** The options on the command line. */
  readonly given: readonly Option[];
  readonly cache: ResultCache | undefined;
  checkOne(
    host: Host,
    spec: string,
    flags: CheckFlags,
    given: readonly Option[],
    cache?: ResultCache,
  ): Promise<number>;
}

/** One model is reported like a module, and several like a folder. @returns the exit code */
export async function checkNamed(
  host: Host,
  name: string,
  flags: CheckFlags & ModelOptions,
  { given, cache, checkOne }: Context,
): Promise<number> {
  const models = await findModels(host.io, name, flags);
  if (models.length > 1) return checkSeveral(host, { name, models }, flags, given, cache);

  const [model] = models;
  return checkOne(
    host,
    model.spec,
    { ...walkFlags(model, flags), ...flags, config: model.config },
    given,
    cache,
  );
}

/** A model that is too large to search gets its random walks, unless the user bounds a search. */
function walkFlags(
  { walks }: NamedModel,
  { engine, maxStates, maxDepth, guided }: CheckFlags,
): Partial<CheckFlags> {
  if (walks === undefined || engine === 'apalache' || (maxStates ?? maxDepth) !== undefined)
    return {};
  const { count, depth, rare } = walks;
  return {
    runs: count,
    depth,
    ...(rare && guided !== true && engine === 'embedded' && { rare }),
  };
}
