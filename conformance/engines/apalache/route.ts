/** Takes a user's modules to Apalache. `check`, `replay` and `codegen` all come this way. */
import type { Config } from '../../checker/index.ts';
import { stopwatch } from '../../support/index.ts';
import type { ByName, Question } from '../engine.ts';
import { withScratch } from '../process/guarded.ts';
import { configText, modelValuesOf } from './config.ts';
import type { Apalache, RunOptions } from './index.ts';
import { type CheckOptions, type CommonOptions, DEFAULT_LENGTH } from './options.ts';
import type { CheckOutcome, Unchecked } from './outcome.ts';
import { isEmptySet, namesIn, type Staged, stageConstants, stageModules } from './staging.ts';
import { type DeclaredTypes, declaredTypes } from './types.ts';

type Typed = { readonly kind: 'ok'; readonly types: DeclaredTypes } | Unchecked;

/** Infers the types of a module's declarations, and of the definitions that `wanted` uses. */
export function inferTypes(
  program: Apalache,
  paths: Pick<Question, 'spec' | 'libraries'>,
  wanted: readonly string[],
  { features = [], ...options }: Pick<CommonOptions, 'features'> & RunOptions,
): Promise<Typed> {
  return withScratch(async ({ folder }) => {
    const staged = stageModules(folder, paths, wanted);
    return withNeededFeatures(features, (all) =>
      typesOf(program, staged, { ...options, features: all }),
    );
  });
}

/** The outcome of a check, with the words of the definitions that Apalache got. */
export interface Checked extends Pick<Staged, 'words'> {
  readonly outcome: CheckOutcome;
}

/** Checks or simulates a model. @param config already has the operators that `byName` names */
export function runModel(
  program: Apalache,
  question: Question,
  config: Config,
  { cinit, inv, features = [] }: ByName,
): Promise<Checked> {
  const { timeLimit, interrupted, simulate } = question;
  const seconds = stopwatch();
  const limits = (): RunOptions => ({
    ...(timeLimit === undefined
      ? {}
      : { limits: { seconds: Math.max(0.001, timeLimit - seconds()) } }),
    ...(interrupted === undefined ? {} : { interrupted }),
  });
  // Apalache before 0.57 ignores CHECK_DEADLOCK, but all versions obey the command-line option.
  const deadlock = question.checkDeadlock ?? config.checkDeadlock;
  // The constants' types determine how model values and empty sets are written for Apalache.
  const needsTypes = modelValuesOf(config).size > 0 || config.assignments.some(isEmptySet);
  // Action invariants are allowed only on the command line, so named invariants are not written
  // into the configuration.
  const file = inv === undefined ? config : { ...config, invariants: [] };

  return withScratch(async ({ folder }) => {
    const staged = stageModules(folder, question, [cinit ?? '', ...namesIn(config)]);
    const outcome = await withNeededFeatures(features, async (all): Promise<CheckOutcome> => {
      const typed = needsTypes
        ? await typesOf(program, staged, { features: all, ...limits() })
        : undefined;
      if (typed !== undefined && typed.kind !== 'ok') return typed;

      const wrapped = stageConstants(folder, staged, file, typed?.types);
      const text = configText(wrapped.config, typed?.types);
      const options: CheckOptions & RunOptions = {
        ...(text === '' ? {} : { config: { text } }),
        libraries: wrapped.libraries,
        features: all,
        length: simulate?.depth ?? question.maxDepth ?? DEFAULT_LENGTH,
        ...(deadlock === undefined ? {} : { deadlock }),
        ...(cinit === undefined ? {} : { cinit }),
        ...(inv === undefined ? {} : { inv }),
        ...limits(),
      };
      if (simulate === undefined) return (await program.check(wrapped.spec, options)).outcome;
      const random = { maxRun: simulate.runs, outputTraces: simulate.folder !== undefined };
      return (await program.simulate(wrapped.spec, { ...options, ...random })).outcome;
    });
    return { outcome, words: staged.words };
  });
}

async function typesOf(
  program: Apalache,
  { spec, libraries }: Staged,
  options: CommonOptions & RunOptions,
): Promise<Typed> {
  const { outcome } = await program.typecheck(spec, { ...options, libraries });
  return outcome.kind === 'ok' ? { kind: 'ok', types: declaredTypes(outcome.json) } : outcome;
}

const OLD_RECORDS = 'no-rows';

/** Runs again if Apalache asks for the feature that the older record types need. */
async function withNeededFeatures<T extends CheckOutcome | Typed>(
  features: readonly string[],
  run: (features: readonly string[]) => Promise<T>,
): Promise<T> {
  const outcome = await run(features);
  const isAsked =
    outcome.kind === 'refused' &&
    outcome.complaints.some(({ message }) => message.includes(`--features=${OLD_RECORDS}`));
  return isAsked && !features.includes(OLD_RECORDS) ? run([...features, OLD_RECORDS]) : outcome;
}
