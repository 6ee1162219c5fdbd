/** Has a model checker generate the behaviours that `lockstep replay` then replays. */

import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, relative, resolve } from 'node:path';
import { orUndefined } from '../../checker/common/errors.ts';
import type { EngineName } from '../../engines/engine.ts';
import { checkFolder, isFolder } from '../../engines/files.ts';
import { generateBehaviours } from '../../engines/launch/behaviours.ts';
import { type Catalogue, catalogueFor, modelsOf, pathsOf, type Replaying, type Selected, selectModels } from '../conform/catalogue.ts';
import { findModule } from '../files.ts';
import { EXIT, Interrupted, type Io, usageError } from '../host.ts';
import { counted, duration } from '../print/numbers.ts';
import { steadyLine } from '../print/progress.ts';
import { Configs } from './configs.ts';
import { isReplayed } from './session.ts';

export interface Generating {
  readonly engine?: EngineName;
  readonly model?: string;
  readonly config?: string;
  readonly walks?: number;
  readonly depth?: number;
  readonly seed?: number;
  readonly traceOut?: string;
}

/** The defaults. Apalache asks a solver for every step, so it gets fewer and shorter behaviours. */
export const RUNS: Readonly<Record<EngineName, number>> = { embedded: 20, tlc: 20, apalache: 2 };
export const STEPS: Readonly<Record<EngineName, number>> = { embedded: 50, tlc: 50, apalache: 6 };

/** What the replay needs to know. */
interface Generated {
  readonly traces: readonly string[];
  readonly generated: Replaying['generated'];
  readonly model?: string;
}

/** A module and its configuration. `model` is the name of the binding's model, if it is one. */
interface Source {
  readonly spec: string;
  readonly config: string;
  readonly model?: string;
}

/** Generates behaviours and calls `replay` with them. They are removed afterwards, unless a report refers to them. @returns the exit code */
export async function withBehaviours(
  io: Io,
  argument: string,
  flags: Generating & { readonly seed: number },
  replay: (found: Generated) => Promise<number>,
): Promise<number> {
  const { cwd } = io;
  const { engine = 'embedded', walks: runs = RUNS[engine], depth = STEPS[engine], seed, traceOut } = flags;
  const sources = await sourcesOf(await catalogueFor(argument, cwd), cwd, flags);
  if (traceOut !== undefined) refuseUsed(cwd, traceOut);
  const top = traceOut === undefined ? mkdtempSync(join(tmpdir(), 'lockstep-')) : resolve(cwd, traceOut);
  let code: number | undefined;
  try {
    const traces: string[] = [];
    let version = '';
    for (const [i, { spec, config }] of sources.entries()) {
      const libraries = findModule(cwd, spec, {}).libraries.map((library) => resolve(cwd, library));
      const folder = sources.length === 1 ? top : join(top, `${i + 1}-${basename(config, '.cfg')}`);
      const request = {
        engine,
        spec: resolve(cwd, spec),
        config: resolve(cwd, config),
        libraries,
        runs,
        depth,
        seed,
        folder,
        env: process.env,
      };
      const { files, answer } = await showing(io, `${engine} generates ${counted(runs, 'behaviour')} of ${basename(config)}`, () =>
        generateBehaviours({ ...request, interrupted: () => io.interrupted() }),
      );
      if (io.interrupted()) throw new Interrupted();
      traces.push(...files.map((file) => (traceOut === undefined ? file : relative(cwd, file))));
      version = answer.version;
      if (answer.trace !== undefined)
        io.err(`Warning: ${engine} stopped at a violation of ${answer.property ?? answer.verdict} in ${config}\n`);
    }
    const model = sources.length === 1 ? sources[0]?.model : undefined;
    code = await replay({
      traces,
      generated: { engine, version, seed: engine === 'apalache' ? undefined : seed, depth },
      ...(model === undefined ? {} : { model }),
    });
    return code;
  } finally {
    if (traceOut === undefined && code !== EXIT.divergence) rmSync(top, { recursive: true, force: true });
  }
}

/** Traces of an earlier run must be neither overwritten nor mixed with the new ones. */
function refuseUsed(cwd: string, folder: string): void {
  checkFolder(cwd, folder);
  if (isFolder(cwd, folder) && readdirSync(resolve(cwd, folder)).length > 0)
    throw usageError(`--trace-out needs a new or empty folder, but ${folder} is not empty`);
}

async function showing<T>(io: Io, text: string, work: () => Promise<T>): Promise<T> {
  const started = performance.now();
  const line = steadyLine(io, () => `${text} · ${duration((performance.now() - started) / 1000)}`);
  line.show();
  try {
    return await work();
  } finally {
    line.end();
  }
}

/** One model for each protocol: the one that is named, else the model for random walks (for Apalache, a small one), else the first default model. */
async function sourcesOf(catalogue: Catalogue, cwd: string, { model, config, engine }: Generating): Promise<readonly Source[]> {
  const small = engine === 'apalache' && model === undefined ? modelsOf(catalogue).filter((one) => one.model.size === 'small') : [];
  const all = [...small, ...selectModels(catalogue, model, engine !== 'apalache')].sort(
    (a, b) => catalogue.bindings.indexOf(a.binding) - catalogue.bindings.indexOf(b.binding),
  );
  const replayed = all.filter(({ binding }) => isReplayed(binding, all));
  const firstOf = (key: (one: Selected) => unknown): readonly Selected[] =>
    replayed.filter((one, i) => replayed.findIndex((other) => key(other) === key(one)) === i);
  if (config === undefined)
    return firstOf((one) => one.binding.protocol).map((one) => ({ ...pathsOf(catalogue, one, cwd), model: one.name }));
  const opened = await Promise.all(firstOf((one) => one.binding).map((one) => Configs.open(catalogue, one, cwd)));
  // If the configuration fits no binding, the first one reports why.
  const found = (opened.find((configs) => orUndefined(() => configs.rootOf(config) && configs.named(config))) ?? opened[0])?.named(config);
  return found === undefined ? [] : [{ spec: found.root, config: found.config }];
}
