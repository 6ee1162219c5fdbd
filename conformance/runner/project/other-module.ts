/**
 * Code is compared with its binding's module, or with a module that extends it. A configuration may
 * have been written for any other module, in which `Init` or the `N` of `Size <- N` means something
 * else. A different model would then pass under the configuration's name. So every command that
 * reads a configuration which the binding does not list calls `refuseOtherMeaning`.
 */

import {
  type Config,
  loadModule,
  orUndefined,
  parseConfig,
  type ResolvedModule,
  usageError,
} from '../../checker/index.ts';
import { fingerprintOf } from './fingerprint.ts';
import { modelOfConfig, realPath } from './module-models.ts';
import { findSpec } from './spec-files.ts';

/** The names in a configuration that its module must define. */
export function namesUsedBy(config: Config): readonly string[] {
  const formulas = [
    config.specification,
    config.init,
    config.next,
    ...config.invariants,
    ...config.properties,
    ...config.constraints,
    ...config.actionConstraints,
  ];
  // A line such as `n1 = n1` may only introduce a model value.
  const assigned = config.assignments.filter(
    ({ name, value, module }) =>
      module === undefined && !(value.k === 'model' && value.name === name),
  );
  return [
    ...formulas.flatMap((one) => one?.name ?? []),
    ...config.replacements.map(({ by }) => by),
    ...assigned.map(({ name }) => name),
  ];
}

/**
 * @param spec the module with which the configuration will be read
 * @param used the parts of the configuration that the run uses, if it leaves some out
 * @throws TlaError `usage` if the configuration's own module defines one of its names differently
 */
export function refuseOtherMeaning(cwd: string, config: string, spec: string, used?: Config): void {
  const own = orUndefined(() => modelOfConfig(cwd, config));
  if (own === undefined || realPath(cwd, own.spec) === realPath(cwd, spec)) return;

  const load = (path: string): ResolvedModule => {
    const files = findSpec(cwd, path, { config });
    return loadModule(files.spec, files.read);
  };
  // A saved trace may come from a module that only another model checker can read.
  const mayBeUnreadable = own.isGuessed || used !== undefined;
  const written = mayBeUnreadable ? orUndefined(() => load(own.spec)) : load(own.spec);
  if (written === undefined) return;

  const whole = parseConfig(findSpec(cwd, spec, { config }).config);
  // A guess that lacks some of the names is wrong, as for a copy beside an unrelated module.
  if (own.isGuessed && namesUsedBy(whole).some((name) => written.lookup(name) === undefined))
    return;

  const name = differingName(used ?? whole, written, load(spec));
  if (name !== undefined)
    throw usageError(
      `${config} is a model of ${own.spec}, but the code is bound to ${spec}, which defines ${name} differently. Bind the code to a module that both extend`,
    );
}

/** A definition that the configuration overrides may differ, because neither module uses it. */
function differingName(config: Config, a: ResolvedModule, b: ResolvedModule): string | undefined {
  const overridden = [
    ...config.assignments.filter(({ args }) => args === undefined),
    ...config.replacements,
  ].flatMap(({ name, module }) => (module === undefined ? name : []));
  const meaningIn = (module: ResolvedModule, name: string): string => {
    const byName = new Map(overridden.map((one, i) => [module.lookup(one) ?? {}, i]));
    return fingerprintOf(module.lookup(name), byName).hash;
  };

  return namesUsedBy(config).find(
    (name) => a.lookup(name) && b.lookup(name) && meaningIn(a, name) !== meaningIn(b, name),
  );
}
