/** The part of `lockstep mutate` that plants bugs in code: in a user's project, or in Lockstep's protocols. */

import { realpathSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { usageError } from '../../checker/index.ts';
import { isRaftBinding } from '../../clusters/index.ts';
import {
  type Asked,
  codeInputs,
  type MutationResult,
  protocolTargets,
  type Request,
  runCatalogued,
  runGenerated,
  usualModels,
  type Watcher,
} from '../../mutation/index-node.ts';
import { type AnyBinding, titleOf } from '../../runner/index.ts';
import { isChild, selectModels, typedPath } from '../../runner/index-node.ts';
import { shellLine } from '../../support/index-node.ts';
import { catalogueFor } from '../../workflows/index.ts';

const JUDGE = new URL('./mutate-process.ts', import.meta.url);

/** Whether an argument names a file of bindings, and not a protocol such as `storage/log-file`. */
export function isBindingFile(argument: string): boolean {
  return /\.([cm]?[jt]s|json)$/.test(argument);
}

/** @throws StaleMutant, MutationSetupError, TlaError `usage` */
export function runCode(cwd: string, kind: 'known' | 'generated', request: Request, watcher: Watcher): Promise<MutationResult> {
  const { protocol = 'all' } = request;
  if (isBindingFile(protocol)) return runBindingFile(cwd, protocol, request, watcher);
  return kind === 'known' ? runCatalogued(request, JUDGE, watcher) : runGenerated(protocolTargets(request), request, JUDGE, watcher);
}

async function runBindingFile(cwd: string, path: string, request: Request, watcher: Watcher): Promise<MutationResult> {
  const code = request.cache && (await codeInputs(cwd, path));
  const { bindings } = await catalogueFor(path, cwd);
  if (bindings.some(isRaftBinding))
    throw usageError(`${path} uses the Raft kit, which has no model for this command. Run: lockstep conform`);
  const foreign = bindings.filter(isChild);
  const native = bindings.filter((binding) => !foreign.includes(binding));
  if (native.length === 0)
    throw usageError(
      `${path} runs its code as another program, but Lockstep mutates only the JavaScript and TypeScript that a binding imports. Use a mutation tool for the program's language, with "${shellLine(['conform', path])}" as its test command`,
    );
  const file = realpathSync(resolve(cwd, path));
  const root = dirname(file);
  const target = {
    project: { root, entry: basename(file), isMutated: () => true, isPure: false, exportsBindings: true },
    asked: askedOf(native, root, request.model),
    known: {},
    bounds: native.map((binding) => ({ ...binding, protocol: titleOf(binding) })),
    code,
    shown: (source: string) => typedPath(realpathSync(cwd), resolve(root, source)),
  };
  const result = await runGenerated([target], request, JUDGE, watcher);
  const skipped = foreign.map((binding) => `Left out: the binding ${titleOf(binding)}, which runs its code as another program.`);
  return { ...result, notes: [...skipped, ...(result.notes ?? [])] };
}

/** The models that `--model` selects as in `conform`, or else the small models followed by the default ones. @throws TlaError `usage` */
function askedOf(bindings: readonly AnyBinding[], root: string, name: string | undefined): readonly Asked[] {
  const selected = selectModels({ bindings, root }, name, false);
  return bindings.map((binding) => ({
    protocol: titleOf(binding),
    models: name === undefined ? usualModels(binding, undefined) : selected.filter((s) => s.binding === binding).map((s) => s.model.name),
    prefix: bindings.length > 1 ? `${titleOf(binding)}/` : '',
  }));
}
