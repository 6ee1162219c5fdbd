/** Runs a model checker to generate behaviours for `lockstep replay`. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { orUndefined, usageError } from '../../checker/index.ts';
import type { EngineName } from '../../engines/index.ts';
import { generateBehaviours } from '../../engines/index-node.ts';
import { counted, uniqueBy } from '../../support/index.ts';
import { checkFolder, Interrupted, outputNames } from '../../support/index-node.ts';
import {
  type Catalogue,
  modelsOf,
  pathsOf,
  type Selected,
  selectModels,
} from '../project/catalogue.ts';
import { refuseOtherMeaning } from '../project/other-module.ts';
import { configurationFile, findSpec } from '../project/spec-files.ts';
import { Configs } from './configs-node.ts';
import { isReplayed } from './session-node.ts';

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
  /** With several sources, the model or protocol to which each numbered folder belongs. */
  readonly owners?: readonly (string | undefined)[] | undefined;
}

/** Finds the owner by the trace's folder, because specifications may have the same variables. */
export function ownerOfTrace(origin: TraceOrigin | undefined, file: string): string | undefined {
  return origin?.owners?.[Number.parseInt(basename(dirname(file)), 10) - 1];
}

interface Listener {
  /** Runs `work`, and shows the text meanwhile. */
  showing<T>(text: string, work: () => Promise<T>): Promise<T>;
  warn(text: string): void;
  interrupted(): boolean;
}

/** A module and its configuration. `model` is the name of the binding's model, if it is one. */
interface Source {
  readonly spec: string;
  readonly config: string;
  readonly model?: string;
  readonly owner?: string;
}

/** Generates traces for the models that `sourcesOf` chooses. @throws TlaError, EngineFailure */
export async function generateTraces(
  catalogue: Catalogue,
  cwd: string,
  flags: Generating & { readonly seed: number },
  listener: Listener,
): Promise<Generated> {
  const { engine = 'embedded', runs = RUNS[engine], depth = STEPS[engine], seed, traceOut } = flags;
  const sources = await sourcesOf(catalogue, cwd, flags);
  if (traceOut !== undefined) refuseUsed(cwd, traceOut);
  const top =
    traceOut === undefined ? mkdtempSync(join(tmpdir(), 'lockstep-')) : resolve(cwd, traceOut);
  const remove = (): void => {
    if (traceOut === undefined) rmSync(top, { recursive: true, force: true });
  };
  try {
    const traces: string[] = [];
    let version = '';
    for (const [i, { spec, config }] of sources.entries()) {
      const overrides = { constant: catalogue.choice?.constant };
      const found = findSpec(cwd, spec, { config, ...overrides });
      const written = configurationFile(cwd, found, overrides);
      const libraries = found.libraries.map((library) => resolve(cwd, library));
      const folder = sources.length === 1 ? top : join(top, `${i + 1}-${basename(config, '.cfg')}`);
      const paths = {
        spec: resolve(cwd, spec),
        config: resolve(cwd, written.files.config.path),
        libraries,
        folder,
      };
      const request = { ...paths, engine, runs, depth, seed, env: process.env };
      const { files, answer } = await listener.showing(
        `${engine} generates ${counted(runs, 'behaviour')} of ${basename(config)}`,
        () =>
          generateBehaviours({ ...request, interrupted: () => listener.interrupted() }).finally(
            written.remove,
          ),
      );
      if (listener.interrupted()) throw new Interrupted();
      traces.push(...files.map((file) => (traceOut === undefined ? file : relative(cwd, file))));
      version = answer.version;
      if (i === 0 && answer.unsound !== undefined) listener.warn(answer.unsound);
      if (answer.trace !== undefined)
        listener.warn(
          `${engine} stopped at a violation of ${answer.property ?? answer.verdict} in ${config}`,
        );
    }
    const model = sources.length === 1 ? sources[0]?.model : undefined;
    const generated = {
      engine,
      version,
      seed: engine === 'apalache' ? undefined : seed,
      depth,
      owners: sources.length > 1 ? sources.map(({ owner }) => owner) : undefined,
    };
    return { traces, generated, ...(model === undefined ? {} : { model }), remove };
  } catch (error) {
    remove();
    throw error;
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
  catalogue: Catalogue,
  cwd: string,
  { model, config, engine }: Generating,
): Promise<readonly Source[]> {
  const small =
    engine === 'apalache' && model === undefined
      ? modelsOf(catalogue).filter((one) => one.model.size === 'small')
      : [];
  const all = [...small, ...selectModels(catalogue, model, engine !== 'apalache')].sort(
    (a, b) => catalogue.bindings.indexOf(a.binding) - catalogue.bindings.indexOf(b.binding),
  );
  const replayed = all.filter(({ binding }) => isReplayed(binding, all));
  const ownerOf = ({ binding, name }: Selected): string =>
    model === undefined ? binding.protocol : name;
  if (config === undefined)
    return uniqueBy(replayed, ownerOf).map((one) => ({
      ...pathsOf(catalogue, one, cwd),
      model: one.name,
      owner: ownerOf(one),
    }));
  const opened = await Promise.all(
    uniqueBy(replayed, (one) => one.binding).map((one) => Configs.open(catalogue, one, cwd)),
  );
  // If the configuration fits no binding, the first one reports why.
  const found = (
    opened.find((configs) => orUndefined(() => configs.rootOf(config) && configs.named(config))) ??
    opened[0]
  )?.named(config);
  if (found === undefined) return [];

  const isListed = found.selected.binding.models.includes(found.selected.model);
  if (!isListed && catalogue.choice?.module === undefined)
    refuseOtherMeaning(cwd, found.config, found.root);
  return [{ spec: found.root, config: found.config }];
}
