import type { Source } from './common/errors.ts';
import { buildModel, type Model } from './semantics/model.ts';
import { loadModule, type ModuleReader } from './semantics/modules.ts';
import { parseConfig } from './syntax/config.ts';
import { Heap } from './values/heap.ts';

/**
 * Loads a module and applies a configuration to it.
 * @param heap stores the model's values
 * @throws TlaError
 * @category Main API
 * @example
 * const spec = "---- MODULE Bit ----\nVARIABLE on\nInit == on = FALSE\nNext == on' = ~on\n====";
 * const config = { path: 'Bit.cfg', text: 'INIT Init NEXT Next' };
 * const model = loadModel({ path: 'Bit.tla', text: spec }, config, () => undefined);
 * console.log(checkModel(model).distinct); // => 2
 */
export function loadModel(
  source: Source,
  config: Source,
  read: ModuleReader,
  heap: Heap = new Heap(),
): Model {
  return buildModel(loadModule(source, read), parseConfig(config), heap);
}
