/**
 * Makes a user's own model of a shipped specification, whose configurations all belong to modules
 * that extend it.
 */
import { realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import type { Source } from '../../checker/index.ts';
import { shippedModules } from '../../engines/index-node.ts';
import { entriesOf, manifestOf } from '../../runner/index-node.ts';
import { isFile, readTextFile } from '../../support/index-node.ts';

/** The path of the shipped module that the user means by a name such as `Raft`, or by its path. */
export function shippedPath(cwd: string, given: string): string | undefined {
  const shipped = shippedModules().get(basename(given, '.tla'));
  const file = [given, `${given}.tla`].find((path) => isFile(cwd, path));
  if (file === undefined) return given === basename(given) ? shipped : undefined;
  return shipped !== undefined && realpathSync(resolve(cwd, file)) === realpathSync(shipped)
    ? shipped
    : undefined;
}

/**
 * A module `MyNAME` that extends `MCNAME`, with a copy of a small configuration. Undefined if the
 * manifest has no such model.
 */
export function shippedModel(
  path: string,
): { readonly spec: Source; readonly config: Source } | undefined {
  const folder = dirname(path);
  const name = basename(path, '.tla');
  if (!isFile(folder, 'manifest.json')) return undefined;
  const models = entriesOf(manifestOf(folder)).filter(
    ({ module, expected }) => module === `MC${name}` && expected?.verdict === 'ok',
  );
  const small = models.filter(({ size }) => size === 'small');
  const named = (suffix: string): (typeof small)[number] | undefined =>
    small.find(({ config }) => basename(config) === `MC${name}_${suffix}.cfg`);
  // The model that combines the features shows the most kinds of message.
  const model = named('together') ?? named('small') ?? small[0] ?? models[0];
  if (model === undefined) return undefined;
  const text = `---- MODULE My${name} ----
\\* Lockstep ships ${name}, and ${model.module}, which adds the bounds of its models. Add your own definitions here.
EXTENDS ${model.module}
====
`;
  const config = readTextFile(join(folder, model.config)).replace(/^\\\* module:.*\n/m, '');
  return {
    spec: { path: `My${name}.tla`, text, isShipped: true },
    config: { path: `My${name}.cfg`, text: config },
  };
}
