/**
 * A binding reads a configuration with its own module. If the configuration was written for another
 * module, `N <- Size` may then mean another `Size`, and a different model would pass in its name.
 */

import { parse } from 'node:path';
import {
  codeOf,
  loadModule,
  orUndefined,
  parseConfig,
  type ResolvedModule,
  reachedFrom,
  usageError,
} from '../../checker/index.ts';
import { findSpec, modelOfConfig } from '../../runner/index-node.ts';

/** The text of a definition and of all that it uses. */
function meaningOf(module: ResolvedModule, name: string): string | undefined {
  const symbol = module.lookup(name);
  if (symbol?.k !== 'op' || symbol.body === undefined) return undefined;
  return [...reachedFrom(symbol.body)].map(({ loc }) => codeOf(loc).replace(/\s/g, '')).join('\n');
}

/** The first value or constraint of a configuration that two modules define differently. */
function differingName(cwd: string, config: string, own: string, used: string): string | undefined {
  const written = findSpec(cwd, own, { config });
  const bound = findSpec(cwd, used, { config });
  const module = loadModule(written.spec, written.read);
  const other = loadModule(bound.spec, bound.read);

  const { replacements, constraints, actionConstraints } = parseConfig(written.config);
  const names = [
    ...replacements.filter(({ name }) => other.lookup(name)?.k === 'const').map(({ by }) => by),
    ...[...constraints, ...actionConstraints].map(({ name }) => name),
  ];
  return names.find((name) => {
    const meant = meaningOf(module, name);
    const found = meaningOf(other, name);
    return meant !== undefined && found !== undefined && meant !== found;
  });
}

/** @param specs the modules with which the configuration will be read @throws TlaError `usage` */
export function refuseOtherModule(cwd: string, config: string, specs: readonly string[]): void {
  const own = orUndefined(() => modelOfConfig(cwd, config));
  if (own === undefined || (own.isGuessed && !parse(config).name.startsWith(parse(own.spec).name)))
    return;

  for (const spec of new Set(specs)) {
    const name =
      spec === own.spec ? undefined : orUndefined(() => differingName(cwd, config, own.spec, spec));
    if (name !== undefined)
      throw usageError(
        `${config} is a model of ${own.spec}, but the code is bound to ${spec}, which defines ${name} differently. Bind the code to a module that both extend`,
      );
  }
}
