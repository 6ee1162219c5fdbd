/** Copies the two versions of a review, and loads their bindings and models. */
import { join, posix } from 'node:path';
import { usageError, withHint } from '../../checker/index.ts';
import type { AnyBinding } from '../../runner/index.ts';
import { bindingsIn, hasName, type Selected } from '../../runner/index-node.ts';
import { messageOf } from '../../support/index.ts';
import { isFile, readTextFile } from '../../support/index-node.ts';
import { allModelsOf, checksOf } from './checks.ts';
import type { ReviewedProject } from './project.ts';
import type { Repository, Selection } from './repository.ts';
import type { ScopeOptions } from './scope.ts';
import { Snapshot } from './snapshot.ts';
import {
  type Both,
  type Compile,
  compileOnce,
  exportsOf,
  loadable,
  type Ready,
  readVersion,
  type Version,
} from './versions.ts';

/** How packages complain about a name that is registered twice. */
const TWICE = /already|duplicate|overwrit|redefine/i;
const SHARED_PACKAGES =
  'A review loads both versions into one thread. If the code registers a name as it loads, do that only if the name is still free.';

export type Loaded = Omit<Ready, 'checks'>;

/**
 * @param folder a temporary folder that exists until the review ends
 * @throws TlaError `usage` if the bindings cannot be loaded
 */
export async function loadVersions(
  repository: Repository,
  { range, model, project }: ScopeOptions,
  folder: string,
): Promise<Both<Loaded> & { readonly compile: Compile }> {
  const { entry, inputs, containsEngine } = project;
  const compile = compileOnce();
  const hasSameModels =
    containsEngine && repository.changed(range).every((file) => /^src\/.*\.ts$|\.md$/.test(file));

  const copy = (commit: string | undefined, name: 'old' | 'new'): Snapshot => {
    const needsModels = !hasSameModels || name === 'new';
    const isNeeded: Selection | undefined =
      inputs && ((path) => inputs(path) && (needsModels || !path.startsWith('spec/')));
    return new Snapshot(repository, commit, join(folder, name), isNeeded);
  };

  const base = copy(range.base, 'old');
  const oldVersion = (same?: Loaded): Promise<Loaded> | undefined =>
    isFile(base.root, entry) ? versionOf(base, range.names[0], project, compile, same) : undefined;
  const earlier = hasSameModels ? undefined : await oldVersion();
  const after = await versionOf(copy(range.head, 'new'), range.names[1], project, compile);
  const before =
    (hasSameModels ? await oldVersion(after) : earlier) ?? withoutBindings(base, after);

  requireModels(before, after, model);
  return { before, after, hasSameModels, compile };
}

/** @throws TlaError `usage` if there is no model, or none with the name that the user gave */
function requireModels(before: Loaded, after: Loaded, model: string | undefined): void {
  const models = allModelsOf(after.bindings);
  if (allModelsOf(before.bindings).length + models.length === 0)
    throw usageError(`${after.entry} exports no binding with a model`);
  if (model === undefined) return;

  const names = models.map(({ name }) => name);
  if (!models.some((one) => hasName(one, model) || one.name.endsWith(`/${model}`)))
    throw usageError(`There is no model ${model}; there are: ${names.join(', ')}`);
}

/** Reads the models of some bindings. */
export function withChecks(
  { before, after, hasSameModels }: Both<Loaded>,
  isWanted: (binding: AnyBinding) => boolean,
): Both<Ready> {
  const wanted = [...before.bindings, ...after.bindings].filter(isWanted);
  const configs = new Set(allModelsOf(wanted).map(configOf));
  const ready = (version: Loaded): Ready => {
    if (after.inputs !== undefined) version.snapshot.add((path) => configs.has(path));
    return { ...version, checks: checksOf(version.bindings.filter(isWanted), version.loaded.home) };
  };

  const old = hasSameModels ? undefined : ready(before);
  const now = ready(after);
  return { before: old ?? { ...before, checks: now.checks }, after: now, hasSameModels };
}

function configOf({ binding, model }: Selected): string {
  return posix.join(posix.dirname(model.spec ?? binding.spec), model.config);
}

/**
 * Loads the bindings of a version.
 * @param same a loaded version that declares the same models
 * @throws TlaError `usage`
 */
async function versionOf(
  snapshot: Snapshot,
  name: string,
  project: ReviewedProject,
  compile: Compile,
  same?: Loaded,
): Promise<Loaded> {
  const { entry, rigour, containsEngine } = project;
  if (!isFile(snapshot.root, entry)) throw usageError(`There is no ${entry} in ${name}`);
  const refuse = (error: unknown): never => {
    const why = messageOf(error).replaceAll(snapshot.root, '.');
    throw withHint(
      usageError(`The bindings in ${name} cannot be loaded by this version of lockstep: ${why}`),
      () => (TWICE.test(why) ? SHARED_PACKAGES : undefined),
    );
  };
  let version: Version;
  try {
    version = readVersion(snapshot, project);
  } catch (error) {
    return refuse(error);
  }
  const { url } = loadable(version, compile);
  const home = same?.loaded.home ?? join(snapshot.root, version.home);
  const loaded = { url, home, rigour, containsEngine };
  const exported =
    same?.exported ?? (await keepingEnvironment(() => exportsOf(loaded)).catch(refuse));
  const bindings = bindingsIn(exported);
  const twice = allModelsOf(bindings).find(
    (one, i, all) => all.findIndex((other) => other.name === one.name) < i,
  );
  if (twice !== undefined)
    throw usageError(
      `Two models in ${name} are named ${twice.name}: give each binding its own \`protocol\``,
    );
  return { ...version, loaded, exported, bindings };
}

/**
 * Undoes what a version does to `process.env` as it loads, for example with dotenv. The threads
 * that run the other version would otherwise inherit it.
 */
async function keepingEnvironment<T>(load: () => Promise<T>): Promise<T> {
  const original = { ...process.env };
  try {
    return await load();
  } finally {
    for (const name of Object.keys(process.env)) if (!(name in original)) delete process.env[name];
    Object.assign(process.env, original);
  }
}

/** The version before the file of bindings was added. */
function withoutBindings(snapshot: Snapshot, after: Loaded): Loaded {
  const loaded = { ...after.loaded, home: join(snapshot.root, after.home) };
  const present = [...after.texts.keys()].filter((path) => isFile(snapshot.root, path));
  const texts = new Map(present.map((path) => [path, readTextFile(join(snapshot.root, path))]));
  return { ...after, snapshot, loaded, texts, exported: {}, bindings: [] };
}
