/**
 * Selects the models and the engines for `lockstep crosscheck`. Models come from Lockstep's
 * manifests or from the user's specifications.
 */

import { existsSync, readdirSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { orUndefined, usageError } from '../../checker/index.ts';
import { ENGINE_NAMES, type Engine, EngineFailure, type EngineName } from '../../engines/index.ts';
import { openEngine, vettedModel } from '../../engines/index-node.ts';
import {
  type ConfigModel,
  configModel,
  type Expected,
  entriesOf,
  expectedResult,
  findSpec,
  isTrue,
  itemsOf,
  manifestLibraries,
  manifestOf,
  numberOf,
  packageRoot,
  recordedFor,
  refusePipe,
  type SpecFiles,
  type SpecOptions,
  stringAt,
  textsOf,
  typedPath,
} from '../../runner/index-node.ts';
import type { JsonNode } from '../../traces/index.ts';
import { member } from '../../traces/index.ts';
import type { Run } from './compare.ts';
import type { Subject } from './run.ts';

export const SIZES = ['small', 'default', 'large', 'all'] as const;
export type Size = (typeof SIZES)[number];

/** The sizes that can be explored completely. Larger models serve other checks. */
const EXPLORED: readonly string[] = ['small', 'default', 'large'];

interface ModelOptions extends SpecOptions {
  /** By default, the small and default models are selected. */
  readonly size?: Size;
}

/**
 * The models that the arguments name: `all`, folders of spec/, or specifications.
 * @throws TlaError `usage`
 */
export function modelsNamed(
  cwd: string,
  names: readonly string[],
  options: ModelOptions,
): readonly Subject[] {
  const root = join(packageRoot(), 'spec');
  const protocols = readdirSync(root).filter((folder) =>
    existsSync(join(root, folder, 'manifest.json')),
  );
  const chosen = names.length === 0 ? ['all'] : names;
  const isSpec = (name: string): boolean => name !== 'all' && !protocols.includes(name);
  if (
    (options.config !== undefined || options.library?.length) &&
    (names.length !== 1 || !chosen.every(isSpec))
  )
    throw usageError('--config and --library need a single specification, SPEC.tla');
  if (options.size !== undefined && chosen.every(isSpec))
    throw usageError('--size needs a protocol, whose manifest lists the sizes');
  const subjects = chosen.flatMap((name) => {
    if (name === 'all') return protocols.flatMap((protocol) => ofProtocol(protocol, options.size));
    if (protocols.includes(name)) return ofProtocol(name, options.size);
    if (!/[/\\.]/.test(name))
      throw usageError(
        `There is no protocol ${name}; there are: ${protocols.join(', ')}, all, or a specification SPEC.tla`,
      );
    return [ofSpec(cwd, name, options)];
  });
  if (subjects.length === 0) throw usageError(`There is no model of size ${options.size}`);
  return subjects;
}

function ofProtocol(protocol: string, size: Size | undefined): readonly Subject[] {
  const folder = join(packageRoot(), 'spec', protocol);
  const named = size === undefined ? ['small', 'default'] : [size];
  const wanted = size === 'all' ? EXPLORED : named;
  const libraries = manifestLibraries(folder, folder).map((library) => resolve(folder, library));
  const manifest = manifestOf(folder);
  const features = featuresOf(manifest);
  const explored = entriesOf(manifest)
    .filter((entry) => wanted.includes(entry.size))
    .map(({ name, module, config, expected }) => ({
      name: `${protocol}/${name}`,
      spec: join(folder, `${module}.tla`),
      config: join(folder, config),
      libraries,
      tooSlowForApalache: isTrue(manifest, 'tooSlowForApalache'),
      expected,
      features,
    }));
  return [
    ...explored,
    ...symbolicModels(protocol, folder, manifest, wanted).map((subject) => ({
      ...subject,
      libraries,
    })),
  ];
}

/**
 * A user's specification. If its folder has a manifest, the features for Apalache come from there.
 */
function ofSpec(cwd: string, path: string, options: ModelOptions): Subject {
  const files = findSpec(cwd, path, options);
  for (const source of [files.spec, files.config]) refusePipe(cwd, source);
  vettedModel(files.spec, files.config, files.read);
  const spec = resolve(cwd, files.spec.path);
  const config = resolve(cwd, files.config.path);
  const folder = dirname(spec);
  const features = existsSync(join(folder, 'manifest.json')) ? featuresOf(manifestOf(folder)) : [];
  const libraries = files.libraries.map((library) => resolve(cwd, library));
  const name =
    options.config === undefined ? files.spec.path : `${files.spec.path} with ${files.config.path}`;
  return { name, spec, config, libraries, expected: expectedFor(cwd, files), features };
}

/**
 * The result that the configuration or a manifest states for this module. Without a manifest, a
 * comment that cannot be read is taken for prose.
 */
function expectedFor(cwd: string, { spec, config }: SpecFiles): Expected | undefined {
  const recorded = recordedFor(cwd, config.path);
  const read = (): ConfigModel => configModel(cwd, config, recorded);
  const model = recorded === undefined ? orUndefined(read) : read();
  if (model === undefined || resolve(cwd, model.spec) !== resolve(cwd, spec.path)) return undefined;
  const isKnown = model.isStated || Object.keys(recorded?.counts ?? {}).length > 0;
  return isKnown ? expectedResult(config, model.expectation, model.counts) : undefined;
}

/** The arguments of `lockstep` that repeat one engine's check of a model. */
export function repeatArguments(
  cwd: string,
  { spec, config, run }: Subject,
  engine: EngineName,
  options: readonly string[],
): readonly string[] {
  const shown = (path: string): string => typedPath(cwd, path);
  if (run !== undefined) return checkArguments(shown(spec), run);
  return ['crosscheck', shown(spec), '--config', shown(config), '--engines', engine, ...options];
}

/** The most processor seconds that a small run, and a default run, of Apalache may take. */
const SMALL = 20;
const DEFAULT = 60;

/**
 * The Apalache runs of these sizes in a manifest. Incomplete entries are skipped, because the tests
 * of the manifests report them.
 */
function symbolicModels(
  protocol: string,
  folder: string,
  manifest: JsonNode,
  sizes: readonly string[],
): readonly Subject[] {
  return itemsOf(manifest, 'apalache').flatMap((entry) => {
    const name = stringAt(entry, 'name');
    const module = stringAt(entry, 'module');
    const run = runOf(entry);
    if (
      name === undefined ||
      module === undefined ||
      run === undefined ||
      !sizes.includes(sizeOf(entry))
    )
      return [];
    // These runs need no configuration, so its path is only a placeholder.
    const spec = join(folder, `${module}.tla`);
    const config = join(folder, `${module}.cfg`);
    return [{ name: `${protocol}/apalache/${name}`, spec, config, libraries: [], run }];
  });
}

/** The experimental features that Apalache needs for the modules of a folder. */
function featuresOf(manifest: JsonNode): readonly string[] {
  return [
    ...new Set(
      itemsOf(manifest, 'apalache').flatMap((entry) =>
        textsOf(member(entry, 'args') ?? entry, 'features'),
      ),
    ),
  ];
}

function sizeOf(entry: JsonNode): string {
  const seconds = numberOf(entry, 'cpuSeconds') ?? Number.POSITIVE_INFINITY;
  if (seconds <= SMALL) return 'small';
  return seconds <= DEFAULT ? 'default' : 'large';
}

function runOf(entry: JsonNode): Run | undefined {
  const args = member(entry, 'args');
  const result = stringAt(entry, 'result');
  if (args === undefined || (result !== 'ok' && result !== 'safety')) return undefined;
  const [cinit, init, next] = ['cinit', 'init', 'next'].map((key) => stringAt(args, key));
  const length = numberOf(args, 'length');
  const inv = textsOf(args, 'inv');
  const features = textsOf(args, 'features');
  if (
    cinit === undefined ||
    init === undefined ||
    next === undefined ||
    length === undefined ||
    inv.length === 0
  )
    return undefined;
  const byName = { cinit, init, next, inv, ...(features.length === 0 ? {} : { features }) };
  return { byName, length, deadlock: !isTrue(args, 'noDeadlock'), result };
}

/** The arguments of `lockstep` that repeat a run. */
function checkArguments(spec: string, { byName, length, deadlock }: Run): readonly string[] {
  const { cinit = '', init = '', next = '', inv = [], features } = byName;
  return [
    ...['check', spec, '--engine', 'apalache', '--cinit', cinit, '--init', init, '--next', next],
    ...['--inv', inv.join(','), '--length', String(length)],
    ...(features === undefined ? [] : ['--features', features.join(',')]),
    ...(deadlock ? [] : ['--no-deadlock']),
  ];
}

/** An engine that is not available. */
export interface Absent {
  readonly name: EngineName;
  readonly why: string;
  /** Whether the engine is installed but broken. */
  readonly failed: boolean;
}

/**
 * Opens the named engines, or all of them. A broken engine is reported as absent, with `failed`
 * set.
 */
export async function openEngines(
  wanted: readonly EngineName[] | undefined,
): Promise<{ readonly engines: readonly Engine[]; readonly absent: readonly Absent[] }> {
  const engines: Engine[] = [];
  const absent: Absent[] = [];
  for (const name of wanted ?? ENGINE_NAMES) {
    try {
      const opened = await openEngine(name, process.env);
      if ('engine' in opened) engines.push(opened.engine);
      else absent.push({ name, why: opened.why, failed: false });
    } catch (error) {
      if (!(error instanceof EngineFailure)) throw error;
      absent.push({ name, why: error.message, failed: true });
    }
  }
  return { engines, absent };
}
