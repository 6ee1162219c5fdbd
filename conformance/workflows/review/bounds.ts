/** Loads one model in both versions, with the same bounds. */
import { dirname, join } from 'node:path';
import {
  type ActionLabel,
  buildModel,
  type Config,
  initialLayout,
  KeptProgram,
  type Model,
  type ModuleReader,
  parseConfig,
  type ResolvedModule,
  type Source,
  withoutProperties,
} from '../../checker/index.ts';
import { makeModel } from '../../engines/index-node.ts';
import {
  type AnyBinding,
  createTla,
  explicit,
  finished,
  type Keyed,
  StatefulModel,
  StatefulSides,
  sidesOf,
  titleOf,
  tlaValue,
} from '../../runner/index.ts';
import {
  bindingsIn,
  findSpec,
  isStateful,
  loadSharedModel,
  loadSharedModule,
  loadWide,
  NO_PROPERTIES,
  readsData,
  type Selected,
  wideConfig,
} from '../../runner/index-node.ts';
import { getOrCompute, messageOf } from '../../support/index.ts';
import { isFile } from '../../support/index-node.ts';
import { allModelsOf } from './checks.ts';
import type { Identity, Side } from './graph.ts';
import { type ModelJob, rootOf } from './job.ts';
import type { Labels } from './labels.ts';
import { CodeSide } from './sides.ts';
import { exportsOf, type Ready } from './versions.ts';

export interface Bindings {
  /** Loads the old version. */
  readonly before: () => Promise<AnyBinding>;
  readonly after: AnyBinding;
}

/** The binding and the model of one version. */
export interface Bound {
  readonly binding: AnyBinding;
  readonly model: Model;
  readonly program: KeptProgram;
}

/** The old version cannot be loaded or run with the current engine and bounds. */
export class OldVersionError extends Error {}

export function blameOldVersion(error: unknown): never {
  throw new OldVersionError(messageOf(error));
}

/**
 * The binding of a job in one version. If the model has its own module, that becomes the binding's
 * specification.
 */
export async function bindingOf(
  loaded: Ready['loaded'],
  job: ModelJob,
): Promise<AnyBinding | undefined> {
  const bindings = bindingsIn(await exportsOf(loaded)).filter(
    (binding) => titleOf(binding) === job.binding,
  );
  const found = modelIn(bindings, job);
  return found === undefined
    ? bindings[0]
    : { ...found.binding, spec: found.model.spec ?? found.binding.spec };
}

export function modelIn(bindings: readonly AnyBinding[], job: ModelJob): Selected | undefined {
  return allModelsOf(bindings).find(({ model }) => model.name === job.model);
}

/** The model of a job, as the new version declares it. */
export function selectedIn(after: AnyBinding, job: ModelJob): Selected {
  const selected = modelIn([after], job);
  if (selected === undefined)
    throw new Error(`internal: there is no model ${job.binding}/${job.model}`);
  return selected;
}

/**
 * Loads the new model as `conform` does, with its properties. The paths of data files start at the
 * current folder.
 * @throws TlaError
 */
export async function newModel(job: ModelJob, after: AnyBinding): Promise<Model> {
  const { home } = job.after;
  const { spec } = after;
  const { model: bound, wide } = selectedIn(after, job);
  const config = join(dirname(spec), bound.config);
  const files = findSpec(home, spec, { config });
  const ordinary = async (): Promise<Model> =>
    (
      await makeModel(
        job.cwd,
        files.spec,
        wideConfig(files.config, wide),
        files.read,
        0,
        false,
        loadSharedModel,
      )
    ).model;
  if (wide === undefined) return ordinary();
  const model = await loadWide(home, { spec, config }, wide);
  if (readsData(model.module)) model.run.outside = (await ordinary()).run.outside;
  return model;
}

/** @param only the actions to compile, instead of all */
export function boundTo(binding: AnyBinding, model: Model, only?: readonly string[]): Bound {
  const options = only && { isWanted: ({ name }: ActionLabel) => only.includes(name) };
  return { binding, model, program: KeptProgram.ofValues(withoutProperties(model), options) };
}

/**
 * For a version that is not compared with another. Its steps are faster in the layout of an initial
 * state, but a value that does not fit restarts the check, and would invalidate a recording.
 */
export function boundAlone(job: ModelJob, binding: AnyBinding, model: Model): Bound {
  if (isStateful(binding) || job.method === 'wide') return boundTo(binding, model);
  const checked = withoutProperties(model);
  return { binding, model, program: new KeptProgram(checked, {}, initialLayout(checked)) };
}

export function namesOf({ module }: Model): readonly string[] {
  return module.variables.map(({ name }) => name);
}

export function identityIn({ model }: Bound, variables: readonly string[]): Identity {
  const { heap } = model;
  const { seq } = createTla(heap);
  const positions = variables.map((name) => namesOf(model).indexOf(name));
  return ({ values }) => seq(positions.map((at) => tlaValue(explicit(heap, values[at] ?? 0))));
}

/**
 * Presents the code of a version as a transition system. A stateful system is started, and closed
 * afterwards. Its steps are always compared with the specification, which gives them their labels.
 */
export function withCode<T>(
  job: ModelJob,
  { binding, program: kept }: Bound,
  { labels, isHeld }: { readonly labels: Labels; readonly isHeld: boolean },
  use: <N extends Keyed>(side: Side<N>) => Promise<T>,
): Promise<T> {
  return kept.run(async (program) => {
    if (!isStateful(binding))
      return binding.open((typed) => use(new CodeSide(sidesOf(program, typed), labels, isHeld)));

    const live = new StatefulModel(program, binding.live, {
      root: rootOf(job),
      detectsGrowth: true,
    });
    try {
      await finished(live.prepare([]));
      return await use(
        new CodeSide(new StatefulSides(program, binding.protocol, live), labels, true),
      );
    } finally {
      live.close();
    }
  });
}

/** A specification and its configuration. */
interface ModelTexts {
  /** The folder in which `read` finds modules. */
  readonly home: string;
  readonly root: Source;
  readonly read: ModuleReader;
  readonly config: Config;
}

/** A thread resolves each specification once, because the snapshots never change. */
const modules = new Map<string, ResolvedModule>();

function moduleOf({ home, root, read }: ModelTexts): ResolvedModule {
  return getOrCompute(modules, [home, root.path, root.text].join('\n'), () =>
    loadSharedModule(root, read),
  );
}

/**
 * Builds both versions with the new bounds, or with the old bounds if the old specification cannot
 * use the new ones.
 * @param loaded the new version with its own bounds
 * @throws TlaError if the new version cannot be loaded
 * @throws OldVersionError
 */
export async function boundAlike(
  job: ModelJob,
  before: AnyBinding,
  after: AnyBinding,
  loaded: Bound,
): Promise<readonly [before: Bound, after: Bound]> {
  const { heap } = loaded.model;
  const bound = (binding: AnyBinding, texts: ModelTexts): Bound =>
    boundTo(binding, buildModel(moduleOf(texts), texts.config, heap));
  const selected = selectedIn(after, job);
  const now = textsOf(job.after.home, after.spec, selected);
  const old = inOldVersion(() =>
    textsOf(job.before.home, before.spec, modelIn([before], job) ?? selected),
  );
  const today = { ...now.config, ...constantsOf(now.config, old), ...behaviourOf(old.config) };
  const earlier = { ...old.config, ...constantsOf(old.config, now), ...behaviourOf(now.config) };
  // A root module that declares no variables only adds bounds, so it can also extend the old
  // specification.
  const isFrame = moduleOf(now).variables.every(({ loc }) => loc.source.path !== now.root.path);
  const withNewBounds = (root: Source) => (): readonly [Bound, Bound] => [
    bound(before, { ...old, root, config: today }),
    loaded,
  ];
  const withOldBounds = (): readonly [Bound, Bound] => [
    bound(before, old),
    bound(after, { ...now, config: earlier }),
  ];
  const both = inOldVersion(
    withNewBounds(old.root),
    ...(isFrame ? [withNewBounds(now.root)] : []),
    withOldBounds,
  );
  for (const { model } of both)
    if (readsData(model.module)) model.run.outside = (await newModel(job, after)).run.outside;
  return both;
}

/**
 * Builds a version's model with its own configuration and properties.
 * @param beside a model whose heap and data files it shares
 * @throws TlaError
 */
export function ownModelOf(home: string, selected: Selected, beside: Model): Model {
  const { spec = selected.binding.spec } = selected.model;
  const files = findSpec(home, spec, { config: join(dirname(spec), selected.model.config) });
  const config = parseConfig(files.config);
  const module = moduleOf({ home, root: files.spec, read: files.read, config });
  const model = buildModel(module, config, beside.heap);
  model.run.outside = beside.run.outside;
  return model;
}

/**
 * Builds the specification of a model with the constants and bounds of an old model.
 * @throws TlaError
 */
export function withBoundsOf(home: string, selected: Selected, model: Model): Model {
  const { config } = textsOf(home, selected.model.spec ?? selected.binding.spec, selected);
  const bounded = buildModel(model.module, config, model.heap);
  bounded.run.outside = model.run.outside;
  return bounded;
}

const NO_BOUNDS: Partial<Config> = {
  constraints: [],
  actionConstraints: [],
  symmetry: [],
  view: undefined,
};

function textsOf(home: string, spec: string, { model, wide }: Selected): ModelTexts {
  const path = join(dirname(spec), model.config);
  const {
    spec: root,
    read,
    config: source,
  } = findSpec(home, spec, { config: path, ...(isFile(home, path) ? {} : { configText: '' }) });
  const config = {
    ...parseConfig(wideConfig(source, wide)),
    ...NO_PROPERTIES,
    ...(wide && NO_BOUNDS),
  };
  return { home, root, read, config };
}

/**
 * Returns the result of the first function that succeeds.
 * @throws OldVersionError with the first error, if all fail
 */
function inOldVersion<T>(...attempts: readonly (() => T)[]): T {
  const errors: unknown[] = [];
  for (const attempt of attempts) {
    try {
      return attempt();
    } catch (error) {
      errors.push(error);
    }
  }
  return blameOldVersion(errors[0]);
}

/** Each version keeps its own initial states and steps, because these are not bounds. */
function behaviourOf({ specification, init, next }: Config): Partial<Config> {
  return (specification ?? next) === undefined ? {} : { specification, init, next };
}

/** The constants of a configuration, plus the constants that only the other version sets. */
function constantsOf(
  { assignments, replacements }: Config,
  other: ModelTexts,
): Pick<Config, 'assignments' | 'replacements'> {
  const known = new Set([...assignments, ...replacements].map(({ name }) => name));
  const isNew = ({ name }: { readonly name: string }): boolean => !known.has(name);
  return {
    assignments: [...assignments, ...other.config.assignments.filter(isNew)],
    replacements: [...replacements, ...other.config.replacements.filter(isNew)],
  };
}
