/** Runs a model checker to generate behaviours for `lockstep replay`. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { orUndefined, Random, usageError } from '../../checker/index.ts';
import type { EngineName } from '../../engines/index.ts';
import { generateBehaviours } from '../../engines/index-node.ts';
import { counted, getOrCompute, groupBy, uniqueBy } from '../../support/index.ts';
import {
  checkFolder,
  Interrupted,
  makeFolder,
  outputNames,
  packageOf,
  writeWhole,
} from '../../support/index-node.ts';
import { type AnyBinding, isDefault } from '../compare/binding.ts';
import { refuseOtherMeaning } from '../project/other-module.ts';
import {
  modelsOf,
  type Project,
  pathsOf,
  type Selected,
  selectModels,
} from '../project/project.ts';
import { configurationFile, findSpec } from '../project/spec-files.ts';
import { itfOf, walk } from './behaviours.ts';
import { Configs } from './configs.ts';
import { MissedActions } from './missed-actions.ts';
import { type Configured, leadsTraces, ReplayModel } from './model.ts';
import { isReplayed } from './session.ts';

export interface Generating {
  readonly engine?: EngineName;
  readonly model?: string | undefined;
  readonly config?: string | undefined;
  readonly runs?: number;
  readonly depth?: number;
  readonly seed?: number;
  readonly traceOut?: string;
}

/** The defaults. Apalache asks a solver for every step, so it gets fewer and shorter behaviours. */
export const RUNS: Readonly<Record<EngineName, number>> = { embedded: 20, tlc: 20, apalache: 2 };
export const STEPS: Readonly<Record<EngineName, number>> = { embedded: 50, tlc: 50, apalache: 6 };

/** The files with the generated traces, and their origin. */
interface Generated {
  readonly traces: readonly string[];
  readonly generated: TraceOrigin;
  readonly model?: string;
  /** Deletes the traces, unless the user named a folder for them. */
  remove(): void;
}

/** The model checker that wrote some traces, and its settings. */
export interface TraceOrigin {
  readonly engine: string;
  readonly version: string;
  readonly seed: number | undefined;
  readonly depth: number;
  /** Set if the model checker stopped at a violation. */
  readonly violation?:
    | { readonly exit: 'safety' | 'liveness'; readonly message: string }
    | undefined;
  /** The number of traces that a search for the missed actions has added, if there was one. */
  readonly added: number | undefined;
  /** Whether default models were left out, which may take the actions that are still missed. */
  readonly isSelection: boolean;
  /** The model of the traces in each folder, by the folder's name. */
  readonly owners: Readonly<Record<string, string>>;
}

/** Finds the model by the trace's folder, because models may have the same variables. */
export function ownerOfTrace(origin: TraceOrigin | undefined, file: string): string | undefined {
  const folder = basename(dirname(file));
  return origin && Object.hasOwn(origin.owners, folder) ? origin.owners[folder] : undefined;
}

interface Listener {
  /** Runs `work`, and shows the text meanwhile. */
  showing<T>(text: string, work: () => Promise<T>): Promise<T>;
  warn(text: string): void;
  interrupted(): boolean;
}

/** A model to generate traces from. */
interface Source {
  readonly spec: string;
  readonly config: string;
  readonly selected: Selected;
  /** Set if `--config` has named the model. */
  readonly named?: Configured;
}

type Flags = Generating & { readonly seed: number };

/** Generates traces for the models that `sourcesOf` chooses. @throws TlaError, EngineFailure */
export async function generateTraces(
  project: Project,
  cwd: string,
  flags: Flags,
  listener: Listener,
): Promise<Generated> {
  const { traceOut } = flags;
  const sources = await sourcesOf(project, cwd, flags);
  if (traceOut !== undefined) refuseUsed(cwd, traceOut);
  const top =
    traceOut === undefined ? mkdtempSync(join(tmpdir(), 'lockstep-')) : resolve(cwd, traceOut);
  const remove = (): void => {
    if (traceOut === undefined) rmSync(top, { recursive: true, force: true });
  };
  try {
    const generator = new Generator(project, cwd, flags, listener, top);
    return { ...(await generator.run(sources)), remove };
  } catch (error) {
    remove();
    throw error;
  }
}

/** The traces of one model. */
interface Batch {
  readonly source: Source;
  /** Absolute paths. */
  readonly folder: string;
  readonly files: string[];
}

class Generator {
  private readonly project: Project;
  private readonly cwd: string;
  private readonly flags: Flags;
  private readonly listener: Listener;
  private readonly top: string;
  private readonly batches: Batch[] = [];
  private readonly configs: Map<AnyBinding, Promise<Configs>> = new Map();
  private version = '';
  private violation: TraceOrigin['violation'];
  private added = 0;

  constructor(project: Project, cwd: string, flags: Flags, listener: Listener, top: string) {
    this.project = project;
    this.cwd = cwd;
    this.flags = flags;
    this.listener = listener;
    this.top = top;
  }

  async run(sources: readonly Source[]): Promise<Omit<Generated, 'remove'>> {
    const { cwd, flags } = this;
    const { engine = 'embedded', depth = STEPS[engine], seed, model, config } = flags;
    for (const source of sources)
      await this.generate(source, sources.length === 1 ? this.top : this.folderFor(source));

    // With light rigour, other runs show that the models take every action. So a run with options
    // gets just what they ask for.
    const isLight = this.project.rigour === 'light';
    const isSelection = isLight || (model ?? config) !== undefined;
    const hasOptions = (model ?? config ?? flags.engine ?? flags.runs ?? flags.depth) !== undefined;
    const isSearched = this.violation === undefined && !(isLight && hasOptions);
    if (isSearched)
      for (const own of groupBy(this.batches, ({ source }) => source.selected.binding).values())
        await this.addMissedActions(own, isSelection);

    const batches = this.batches.filter(({ files }) => files.length > 0);
    const listed = batches.filter(({ source }) => source.named === undefined);
    const owners = listed.map(({ folder, source }) => [basename(folder), source.selected.name]);
    const traces = batches
      .flatMap(({ files }) => files)
      .map((file) => (flags.traceOut === undefined ? file : relative(cwd, file)));
    const generated = {
      engine,
      version: this.version,
      seed: engine === 'apalache' ? undefined : seed,
      depth,
      violation: this.violation,
      added: isSearched ? this.added : undefined,
      isSelection,
      owners: Object.fromEntries(owners),
    };
    const names = listed.map(({ source }) => source.selected.name).join(',');
    return { traces, generated, ...(names !== '' && { model: names }) };
  }

  private folderFor({ config }: Source): string {
    return join(this.top, `${this.batches.length + 1}-${basename(config, '.cfg')}`);
  }

  private async generate(source: Source, folder: string): Promise<void> {
    const { cwd, listener } = this;
    const { engine = 'embedded', runs = RUNS[engine], depth = STEPS[engine], seed } = this.flags;
    const { spec, config, selected } = source;
    const isLed = engine === 'embedded' && leadsTraces(selected.binding);
    if (isLed && (await this.walkCode(source, folder, runs, depth))) return;

    const overrides = { constant: this.project.choice?.constant };
    const found = findSpec(cwd, spec, { config, ...overrides });
    const written = configurationFile(cwd, found, overrides);
    const request = {
      spec: resolve(cwd, spec),
      config: resolve(cwd, written.files.config.path),
      libraries: found.libraries.map((library) => resolve(cwd, library)),
      folder,
      engine,
      runs,
      depth,
      seed,
      rare: selected.model.walks?.rare,
      env: process.env,
      interrupted: () => listener.interrupted(),
    };
    const { files, answer } = await listener.showing(
      `${engine} generates ${counted(runs, 'behaviour')} of ${basename(config)}`,
      () => generateBehaviours(request).finally(written.remove),
    );
    if (listener.interrupted()) throw new Interrupted();

    if (this.batches.length === 0 && answer.unsound !== undefined) listener.warn(answer.unsound);
    this.batches.push({ source, folder, files: [...files] });
    this.version = answer.version;
    if (answer.trace !== undefined)
      this.violation ??= {
        exit: answer.verdict === 'liveness' ? 'liveness' : 'safety',
        message: `${engine} stopped at a violation of ${answer.property ?? answer.verdict} in ${config}.`,
      };
  }

  /** @returns false if the code cannot start */
  private async walkCode(
    source: Source,
    folder: string,
    runs: number,
    depth: number,
  ): Promise<boolean> {
    const behaviours = (await this.load(source)).codeBehaviours();
    if (behaviours === undefined) return false;

    const { seed } = this.flags;
    const write = (run: number): string[] => {
      const last = orUndefined(() => walk(behaviours, depth, Random.forRun(seed, run)));
      if (last === undefined) return [];
      const file = join(folder, `behaviour-${run + 1}.itf.json`);
      const description = `behaviour ${run + 1} of seed ${seed}`;
      writeWhole(folder, file, itfOf(behaviours.program, last, description));
      return [file];
    };
    makeFolder(folder, folder);
    const files = await this.listener.showing(
      `The code takes ${counted(runs, 'random walk')} in ${basename(source.config)}`,
      async () => Array.from({ length: runs }, (_, run) => write(run)).flat(),
    );
    // The specification's own traces lead to the error that has ended a walk.
    if (files.length < runs) return false;

    this.batches.push({ source, folder, files });
    this.version = packageOf().version;
    return true;
  }

  private async load({ selected, named }: Source): Promise<ReplayModel> {
    const { project, cwd } = this;
    const { binding } = selected;
    const open = (): Promise<Configs> => Configs.open(project, selected, cwd);
    const about = named ?? (await getOrCompute(this.configs, binding, open)).listed(selected);
    return new ReplayModel(about, false, project.root);
  }

  /**
   * Searches the models of one binding that have random traces, and then its other default models.
   * @param isSelection true to leave out those other models
   */
  private async addMissedActions(
    batches: readonly [Batch, ...Batch[]],
    isSelection: boolean,
  ): Promise<void> {
    const { project, cwd } = this;
    const { selected: first } = batches[0].source;
    const missed = new MissedActions();
    const search = async (on: ReplayModel, { folder, files }: Batch): Promise<void> => {
      const text = `Searching ${on.about.selected.name} for the actions that no trace takes`;
      const found = await this.listener.showing(text, async () => missed.reachIn(on, folder));
      if (this.listener.interrupted()) throw new Interrupted();
      files.push(...found);
      this.added += found.length;
    };

    const loaded = await Promise.all(
      batches.map(async (batch) => ({ on: await this.load(batch.source), batch })),
    );
    for (const { on, batch } of loaded) missed.note(on, batch.files);
    for (const { on, batch } of loaded) await search(on, batch);

    const others = modelsOf(project).filter(
      ({ binding, model }) =>
        binding === first.binding && model !== first.model && isDefault(model),
    );
    for (const selected of isSelection ? [] : others) {
      if (missed.isEmpty) return;
      const source = { ...pathsOf(project, selected, cwd), selected };
      const batch = { source, folder: this.folderFor(source), files: [] };
      this.batches.push(batch);
      await search(await this.load(source), batch);
    }
  }
}

/** Traces of an earlier run must be neither overwritten nor mixed with the new ones. */
function refuseUsed(cwd: string, folder: string): void {
  checkFolder(cwd, folder);
  if (outputNames(cwd, folder).length > 0)
    throw usageError(`--trace-out needs a new or empty folder, but ${folder} is not empty`);
}

/**
 * Chooses each model that `--model` names. Without it, each protocol gets its model for random
 * walks (a small one for Apalache), else its first default model.
 */
async function sourcesOf(
  project: Project,
  cwd: string,
  { model, config, engine }: Generating,
): Promise<readonly Source[]> {
  const small =
    engine === 'apalache' && model === undefined
      ? modelsOf(project).filter((one) => one.model.size === 'small')
      : [];
  const all = [...small, ...selectModels(project, model, engine !== 'apalache')].sort(
    (a, b) => project.bindings.indexOf(a.binding) - project.bindings.indexOf(b.binding),
  );
  const replayed = all.filter(({ binding }) => isReplayed(binding, all));
  const ownerOf = ({ binding, name }: Selected): string =>
    model === undefined ? binding.protocol : name;
  if (config === undefined)
    return uniqueBy(replayed, ownerOf).map((one) => ({
      ...pathsOf(project, one, cwd),
      selected: one,
    }));
  const opened = await Promise.all(
    uniqueBy(replayed, (one) => one.binding).map((one) => Configs.open(project, one, cwd)),
  );
  // If the configuration fits no binding, the first one reports why.
  const found = (
    opened.find((configs) => orUndefined(() => configs.rootOf(config) && configs.named(config))) ??
    opened[0]
  )?.named(config);
  if (found === undefined) return [];

  const isListed = found.selected.binding.models.includes(found.selected.model);
  if (!isListed && project.choice?.module === undefined)
    refuseOtherMeaning(cwd, found.config, found.root);
  return [{ spec: found.root, config: found.config, selected: found.selected, named: found }];
}
