/** Converts the options of `lockstep check` into a task for TLC or Apalache. */

import { basename } from 'node:path';
import {
  type BlockedAction,
  orUndefined,
  parseConfig,
  usageError,
  warningText,
} from '../../checker/index.ts';
import { type Answer, type ByName, ENGINE_TITLES, type Engine } from '../../engines/index.ts';
import { amended, asApalacheReads, openEngine, vettedModel } from '../../engines/index-node.ts';
import { namedSubject, type Overrides } from '../../runner/index.ts';
import {
  configurationFile,
  findModel,
  shownPlace,
  typedPath,
  withShownPlace,
} from '../../runner/index-node.ts';
import { randomShare } from '../../support/index-node.ts';
import {
  type CheckFlags,
  type CheckTask,
  type Invocation,
  pickFlags,
  questionOf,
  seededCommand,
} from './question.ts';

/** The options that Apalache takes directly. With any of them, it needs no configuration. */
const BY_NAME = [
  'cinit',
  'init',
  'next',
  'inv',
  'features',
] as const satisfies readonly (keyof ByName)[];

/** Finds the model and opens the engine. @throws TlaError `usage`; EngineFailure */
export async function externalTask(
  { cwd, argv }: Invocation,
  spec: string,
  given: CheckFlags,
): Promise<CheckTask> {
  const symbolic = given.engine === 'apalache';
  const { invariant, inv = invariant } = given;
  const flags =
    inv === undefined ? given : { ...given, inv: [...new Set([...inv, ...(invariant ?? [])])] };
  // Overrides go into a configuration file, except for those that Apalache takes as options.
  const { formula, property, constant, config, library } = flags;
  const byName = pickFlags(flags, BY_NAME);
  const parts: Overrides = { ...(symbolic ? {} : byName), formula, property, constant };
  const configOptional = BY_NAME.some((option) => flags[option] !== undefined);
  const options = { ...parts, config, library, configOptional };
  const { files, remove } = configurationFile(cwd, findModel(cwd, argv, spec, options), parts);
  try {
    const model = vettedModel(files.spec, files.config, files.read);
    const opened = await openEngine(flags.engine, process.env, byName);
    if ('why' in opened)
      throw usageError(`${ENGINE_TITLES[flags.engine]} is not available: ${opened.why}`);
    refuseBeyond(opened.engine, flags);
    const { engine } = opened;
    const random = randomShare(flags.runs ?? 0, flags.seed, undefined);
    const question = questionOf(cwd, files, flags, random);
    const { simulate } = question;
    const parsed = orUndefined(() => amended(parseConfig(files.config), flags));
    const said = symbolic && parsed !== undefined ? asApalacheReads(parsed) : parsed;
    const module = basename(files.spec.path, '.tla');
    const settings = { steps: simulate?.depth, deadlock: flags.deadlock, accept: flags.accept };
    const subject = namedSubject(module, files, { config: said, model }, settings);
    return {
      engine: {
        ...engine,
        check: async (asked) => withShownPlaces(cwd, await engine.check(asked)),
      },
      question,
      files,
      subject,
      // Apalache takes no seed.
      command: seededCommand(argv, random.seed, simulate !== undefined && !symbolic),
      // Only TLC evaluates _PERIODIC.
      warnings: [
        ...(model?.warnings ?? []).filter((text) => symbolic || !text.includes('_PERIODIC')),
        ...subject.mistranslated.map(warningText),
      ],
      close: remove,
    };
  } catch (error) {
    remove();
    throw error;
  }
}

/** Rewrites the paths in an answer as the user would type them. */
function withShownPlaces(cwd: string, { error, reasons, blocked, ...answer }: Answer): Answer {
  const shown = reasons?.map((reason) => ({ ...reason, loc: shownPlace(cwd, reason.loc) }));
  return {
    ...answer,
    error: error && withShownPlace(cwd, error),
    ...(shown === undefined ? {} : { reasons: shown }),
    ...(blocked && { blocked: blocked.map((action) => withShownGuards(cwd, action)) }),
  };
}

function withShownGuards(cwd: string, action: BlockedAction): BlockedAction {
  const guards = action.guards.map(({ at, file, usedAt, ...guard }) => ({
    ...guard,
    at: typedPath(cwd, at),
    file: typedPath(cwd, file),
    ...(usedAt === undefined ? {} : { usedAt: typedPath(cwd, usedAt) }),
  }));
  return { ...action, guards };
}

/** Rejects options that the engine does not support. @throws TlaError `usage` */
function refuseBeyond({ name, capabilities }: Engine, flags: CheckFlags): void {
  const title = ENGINE_TITLES[name];
  if (flags.length !== undefined && capabilities.check === 'exhaustive')
    throw usageError(`--length: ${title} checks behaviours of any length`);
  if (flags.maxDepth !== undefined && capabilities.check === 'exhaustive')
    throw usageError(
      `--max-depth: ${title} cannot stop at a depth; bound the model with a CONSTRAINT, or the time with --time-limit`,
    );
  if (flags.runs !== undefined && !capabilities.simulate)
    throw usageError(`--runs: ${title} does not support random walks`);
  if (flags.coverage === true && !capabilities.coverage)
    throw usageError(`--coverage: ${title} does not count how often actions are taken`);
}
