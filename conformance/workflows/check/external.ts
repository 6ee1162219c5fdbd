/** Converts the options of `lockstep check` into a task for TLC or Apalache. */

import { hostname } from 'node:os';
import { basename, dirname, resolve } from 'node:path';
import { type Config, loadModel, orUndefined, parseConfig, usageError } from '../../checker/index.ts';
import type { Answer, ByName, Engine, Question } from '../../engines/index.ts';
import { amended, openEngine } from '../../engines/index-node.ts';
import { ENGINE_TITLES, namedSubject, type Parts } from '../../runner/index.ts';
import { configurationFile, findModel, manifestLibraries, type SpecFiles, shownPlace, withShownPlace } from '../../runner/index-node.ts';
import { anySeed, DEPTH } from '../../support/index.ts';
import { shellLine } from '../../support/index-node.ts';
import type { Host } from '../../cli/shared/host.ts';
import { type CheckFlags, type Task, TLC_PORT } from './task.ts';

/** The options that Apalache takes directly. With any of them, it needs no configuration. */
const BY_NAME = ['cinit', 'init', 'next', 'inv', 'features'] as const satisfies readonly (keyof ByName)[];

/** Finds the model and opens the engine. @throws TlaError `usage`; EngineFailure */
export async function externalTask(host: Host, spec: string, given: CheckFlags): Promise<Task> {
  const symbolic = given.engine === 'apalache';
  const { invariant, inv = invariant } = given;
  const flags = inv === undefined ? given : { ...given, inv: [...new Set([...inv, ...(invariant ?? [])])] };
  // Overrides go into a configuration file, except for those that Apalache takes as options.
  const { spec: specification, property, constant, config, library } = flags;
  const parts: Parts = { ...(symbolic ? {} : byNameOf(flags)), spec: specification, property, constant };
  const configOptional = BY_NAME.some((option) => flags[option] !== undefined);
  const options = { ...parts, config, library, configOptional };
  const { files, remove } = configurationFile(host.io.cwd, findModel(host.io.cwd, host.argv, spec, options), parts);
  try {
    const opened = await openEngine(flags.engine, process.env, byNameOf(flags));
    if ('why' in opened) throw usageError(`${ENGINE_TITLES[flags.engine]} is not available: ${opened.why}`);
    refuseBeyond(opened.engine, flags);
    const { engine } = opened;
    const question = questionOf(host, files, flags);
    const { simulate } = question;
    const parsed = orUndefined(() => amended(parseConfig(files.config), flags));
    const said = symbolic && parsed !== undefined ? asApalacheReads(parsed) : parsed;
    return {
      engine: { ...engine, check: async (asked) => withShownPlaces(host, await engine.check(asked)) },
      question,
      files,
      subject: namedSubject(basename(files.spec.path, '.tla'), files, said, { steps: simulate?.depth, deadlock: flags.deadlock }),
      command: shellLine(simulate !== undefined && flags.seed === undefined ? [...host.argv, '--seed', String(simulate.seed)] : host.argv),
      // Neither engine mentions a value for an unknown name. Only TLC evaluates _PERIODIC.
      warnings: configWarnings(files).filter((text) => symbolic || !text.includes('_PERIODIC')),
      close: remove,
    };
  } catch (error) {
    remove();
    throw error;
  }
}

function configWarnings({ spec, config, read }: SpecFiles): readonly string[] {
  return orUndefined(() => loadModel(spec, config, read).warnings) ?? [];
}

/** Apalache defaults to Init and Next, and applies no constraint or reduction. */
function asApalacheReads(config: Config): Config {
  const behaving = config.specification === undefined && config.init === undefined ? amended(config, { init: 'Init' }) : config;
  return { ...behaving, constraints: [], actionConstraints: [], symmetry: [], view: undefined };
}

/** Rewrites the paths in an answer as the user would type them. */
function withShownPlaces({ io }: Host, { error, reasons, ...answer }: Answer): Answer {
  const shown = reasons?.map((reason) => ({ ...reason, loc: shownPlace(io.cwd, reason.loc) }));
  return { ...answer, error: error && withShownPlace(io.cwd, error), ...(shown === undefined ? {} : { reasons: shown }) };
}

function byNameOf({ cinit, init, next, inv, features }: ByName): ByName {
  return {
    ...(cinit === undefined ? {} : { cinit }),
    ...(init === undefined ? {} : { init }),
    ...(next === undefined ? {} : { next }),
    ...(inv === undefined ? {} : { inv }),
    ...(features === undefined ? {} : { features }),
  };
}

/** Rejects options that the engine does not support. @throws TlaError `usage` */
function refuseBeyond({ name, capabilities }: Engine, flags: CheckFlags): void {
  const title = ENGINE_TITLES[name];
  if (flags.length !== undefined && capabilities.check === 'exhaustive')
    throw usageError(`--length: ${title} checks behaviours of any length`);
  if (flags.maxDepth !== undefined && capabilities.check === 'exhaustive')
    throw usageError(`--max-depth: ${title} cannot stop at a depth; bound the model with a CONSTRAINT, or the time with --time-limit`);
  if (flags.simulate !== undefined && !capabilities.simulate) throw usageError(`--simulate: ${title} does not support random behaviours`);
  if (flags.coverage === true && !capabilities.coverage)
    throw usageError(`--coverage: ${title} does not count how often actions are taken`);
}

function questionOf({ io }: Host, { spec, config }: SpecFiles, flags: CheckFlags): Question {
  const { simulate: runs, depth = DEPTH, seed, traceOut, maxDepth = flags.length, timeLimit, workers } = flags;
  const absolute = (path: string): string => resolve(io.cwd, path);
  const folder = runs === undefined || traceOut === undefined ? {} : { folder: absolute(traceOut) };
  return {
    spec: absolute(spec.path),
    config: absolute(config.path),
    libraries: [...(flags.library ?? []), ...manifestLibraries(io.cwd, dirname(spec.path))].map(absolute),
    workers,
    ...(flags.deadlock ? {} : { checkDeadlock: false }),
    ...(maxDepth === undefined ? {} : { maxDepth }),
    ...(timeLimit === undefined ? {} : { timeLimit }),
    ...(flags.distributed === true ? { distributed: { host: flags.host ?? hostname(), port: flags.port ?? TLC_PORT } } : {}),
    ...(flags.coverage === true ? { coverage: true } : {}),
    ...(runs === undefined ? {} : { simulate: { runs, depth, seed: seed ?? anySeed(), ...folder } }),
    ...(seed === undefined ? {} : { seed }),
  };
}
