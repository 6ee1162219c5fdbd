/**
 * Adapts Apalache to the `Engine` interface, which checks a model with a TLC configuration up to a
 * given length.
 */

import { existsSync, mkdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import {
  type CfgName,
  type CfgValue,
  type Config,
  type ErrorClass,
  Heap,
  parseConfig,
  TlaError,
} from '../../checker/index.ts';
import { stopwatch } from '../../support/index.ts';
import { orUsageError, readTextFile, writeWhole } from '../../support/index-node.ts';
import { type ItfTrace, type Json, readItfTrace, writeItfTrace } from '../../traces/index.ts';
import {
  type Answer,
  type ByName,
  checksNamed,
  type Engine,
  EngineFailure,
  emptyAnswer,
  type Question,
} from '../engine.ts';
import { withScratch } from '../process/guarded.ts';
import { shippedFolders } from '../shipped.ts';
import { apalacheUnsoundness, withUnsoundness } from '../unsound.ts';
import {
  type Apalache,
  apalache,
  type LaunchOptions,
  type Result,
  type RunOptions,
} from './index.ts';
import { type CheckOptions, DEFAULT_LENGTH } from './options.ts';
import type { ApalacheTrace, CheckOutcome, Complaint, Refusal } from './outcome.ts';
import { isEmptySet, stageConstants, stageModules } from './staging.ts';
import { type DeclaredTypes, declaredTypes } from './types.ts';

interface ApalacheEngineOptions extends LaunchOptions, ByName {}

/**
 * Creates the engine. It checks invariants for all behaviours up to a length. It skips temporal
 * properties, because Apalache has no fairness, and the answer lists everything that was skipped.
 * @param path the folder of an unpacked release, or the launcher
 * @throws EngineFailure if Apalache does not report its version
 */
export async function apalacheEngine(
  path: string,
  options: ApalacheEngineOptions = {},
): Promise<Engine> {
  const program = apalache(path, options);
  const version = await program.version({ limits: { seconds: 60 } });
  const unsound = apalacheUnsoundness(version);
  return {
    name: 'apalache',
    version,
    unsound,
    capabilities: { check: 'bounded', simulate: true, coverage: false },
    check: async (question) =>
      withUnsoundness(await ask(program, version, options, question), unsound),
  };
}

async function ask(
  program: Apalache,
  version: string,
  options: ByName,
  question: Question,
): Promise<Answer> {
  const engine: ByName = { ...options, ...question.byName };
  const seconds = stopwatch();
  try {
    const config = amended(
      parseConfig({ path: question.config, text: configOf(question, engine) }),
      engine,
    );
    const { outcome, renamed, asserts } = await withScratch(({ folder }) =>
      run(program, folder, engine, question, config, seconds),
    );
    const folder = question.simulate?.folder;
    const kept = folder === undefined ? {} : { kept: keepBehaviours(folder, outcome, renamed) };
    return {
      ...answerOf(outcome, { version, question, renamed, config, asserts }),
      ...kept,
      seconds: seconds(),
    };
  } catch (error) {
    if (!(error instanceof TlaError)) throw error;
    return {
      ...emptyAnswer('apalache', version),
      verdict: 'error',
      message: error.message,
      error,
      seconds: seconds(),
    };
  }
}

/** Reads the configuration. The file is optional if the caller names the operators to check. */
function configOf(
  { config: path }: Question,
  { cinit, init, next, inv, features }: ByName,
): string {
  const named = [cinit, init, next, inv, features].some((option) => option !== undefined);
  if (named && !existsSync(path)) return '';
  return orUsageError('The configuration', path, () => readTextFile(path));
}

async function run(
  program: Apalache,
  folder: string,
  byName: ByName,
  question: Question,
  config: Config,
  seconds: () => number,
): Promise<{
  readonly outcome: CheckOutcome;
  readonly renamed: Renamed;
  readonly asserts: boolean;
}> {
  const { cinit, inv, features } = byName;
  const { timeLimit, interrupted, simulate } = question;
  const staged = stageModules(folder, question, config, byName);
  const { spec, libraries, asserts } = staged;
  // Apalache before 0.57 ignores CHECK_DEADLOCK, but all versions obey the command-line option.
  const checkDeadlock = question.checkDeadlock ?? config.checkDeadlock;
  const options = (): RunOptions => ({
    ...(timeLimit === undefined
      ? {}
      : { limits: { seconds: Math.max(0.001, timeLimit - seconds()) } }),
    ...(interrupted === undefined ? {} : { interrupted }),
  });
  const none: Renamed = new Map();
  const featured = features === undefined ? {} : { features };
  // The constants' types determine how model values are written for Apalache.
  const needsTypes = hasModelValues(config) || config.assignments.some(isEmptySet);
  const typed = needsTypes
    ? await program.typecheck(spec, { libraries, ...featured, ...options() })
    : undefined;
  if (typed !== undefined && typed.outcome.kind !== 'ok')
    return { outcome: typed.outcome, renamed: none, asserts };
  // Action invariants are allowed only on the command line, so named invariants are not written
  // into the configuration.
  const file = inv === undefined ? config : { ...config, invariants: [] };
  const types = typed?.outcome.kind === 'ok' ? declaredTypes(typed.outcome.json) : undefined;
  const wrapped = stageConstants(folder, staged, file, types);
  const { text, renamed } = configText(wrapped.config, types);
  const common: CheckOptions & RunOptions = {
    ...(text === '' ? {} : { config: { text } }),
    libraries: wrapped.libraries,
    ...featured,
    length: simulate?.depth ?? question.maxDepth ?? DEFAULT_LENGTH,
    ...(checkDeadlock === undefined ? {} : { deadlock: checkDeadlock }),
    ...(cinit === undefined ? {} : { cinit }),
    ...(inv === undefined ? {} : { inv }),
    ...options(),
  };
  const result: Result<CheckOutcome> =
    simulate === undefined
      ? await program.check(wrapped.spec, common)
      : await program.simulate(wrapped.spec, {
          ...common,
          maxRun: simulate.runs,
          outputTraces: simulate.folder !== undefined,
        });
  return { outcome: result.outcome, renamed, asserts };
}

interface Context {
  readonly version: string;
  readonly question: Question;
  readonly renamed: Renamed;
  readonly config: Config;
  /**
   * Whether the model calls `Assert`. Apalache treats it as a guard, so a failure only disables the
   * step.
   */
  readonly asserts: boolean;
}

function answerOf(outcome: CheckOutcome, context: Context): Answer {
  const answer = emptyAnswer('apalache', context.version);
  switch (outcome.kind) {
    case 'ok':
      return okAnswer(outcome, context);
    case 'violation': {
      const [first] = outcome.violations;
      if (first === undefined)
        throw new EngineFailure('apalache', 'Apalache found a violation, and wrote none');
      return violated(
        { ...answer, verdict: 'safety', property: first.property, depth: first.state },
        first.trace,
        context,
      );
    }
    case 'deadlock':
      return violated({ ...answer, verdict: 'deadlock' }, outcome.trace, context);
    case 'empty':
      return {
        ...answer,
        message:
          'nothing was checked: no state satisfies the initial predicate with the constants and assumptions',
      };
    case 'unknown':
      return { ...answer, message: 'the solver did not answer every question' };
    case 'cut':
      return {
        ...answer,
        message: outcome.cut === 'time limit' ? 'time limit reached' : outcome.cut,
      };
    case 'refused': {
      const error = refusalError(outcome.refusal, outcome.complaints, context.question);
      return { ...answer, verdict: 'error', message: error.message, error };
    }
  }
}

function okAnswer(
  { length, reached }: Extract<CheckOutcome, { readonly kind: 'ok' }>,
  { version, question, config, asserts }: Context,
): Answer {
  // Apalache reports a deadlock only if all behaviours of some length are stuck, so its silence
  // does not rule one out.
  const deadlock = question.checkDeadlock ?? config.checkDeadlock ?? true;
  const unchecked = [
    ...passedOver(config).unchecked,
    ...(asserts ? ['assertions'] : []),
    ...(deadlock ? ['deadlock'] : []),
  ];
  const random = question.simulate !== undefined;
  const notes = [
    `no violation ${random ? 'in random behaviours of' : 'within'} ${counted(length, 'step')}`,
    ...(reached < length && !random
      ? [`no behaviour has more than ${counted(reached, 'step')}`]
      : []),
    ...(random ? ['Apalache takes no seed'] : []),
    ...(unchecked.length === 0 ? [] : [`not checked: ${unchecked.join(', ')}`]),
  ];
  const complete = unchecked.length === 0 && !random;
  const checks = unchecked.map((check) =>
    check.replace(/^[A-Z]+/, (keyword) => keyword.toLowerCase()),
  );
  const scope = {
    ...(random ? {} : { bound: length }),
    ...(unchecked.length === 0 ? {} : { unchecked: checks }),
  };
  return {
    ...emptyAnswer('apalache', version),
    verdict: 'ok',
    message: notes.join('; '),
    depth: reached,
    complete,
    ...scope,
  };
}

function counted(n: number, what: string): string {
  return `${n} ${what}${n === 1 ? '' : 's'}`;
}

/**
 * Builds the answer for a violation. It is inconclusive if Apalache ignored constraints, because
 * the trace may then be outside the model.
 */
function violated(answer: Answer, trace: ApalacheTrace | undefined, context: Context): Answer {
  const found =
    trace === undefined
      ? { trace: undefined, message: undefined }
      : readTrace(trace, context.renamed);
  const { widened } = passedOver(context.config);
  if (widened.length === 0) {
    const what =
      answer.verdict === 'deadlock'
        ? 'a state has no successor'
        : `${answer.property ?? 'an invariant'} does not hold`;
    return {
      ...answer,
      ...found,
      message: [what, ...(found.message === undefined ? [] : [found.message])].join('; '),
    };
  }
  const what =
    answer.verdict === 'deadlock'
      ? 'a deadlock'
      : `a violation of ${answer.property ?? 'an invariant'}`;
  const message = `${what} was found, but perhaps outside the model: not checked: ${widened.join(', ')}`;
  return { ...answer, ...found, verdict: 'incomplete', message };
}

/** The error class for each kind of refusal. */
const CLASSES: Readonly<Record<Refusal, ErrorClass>> = {
  parse: 'parse',
  config: 'config',
  // The other engines may accept these models, because they need no types and can evaluate more.
  type: 'unsupported',
  evaluation: 'unsupported',
  other: 'unsupported',
};

/** Converts Apalache's first complaint to an error located in the user's own file. */
export function refusalError(
  refusal: Refusal,
  complaints: readonly Complaint[],
  { spec, libraries }: Pick<Question, 'spec' | 'libraries'>,
): TlaError {
  const [first] = complaints;
  const words = refusal === 'type' ? 'Apalache finds no types: ' : 'Apalache: ';
  const message = `${words}${first?.message ?? 'it is refused without a reason'}`;
  const feature = CLASSES[refusal] === 'unsupported' ? `Apalache: ${refusal}` : undefined;
  if (first?.file === undefined || first.line === undefined || first.col === undefined)
    return new TlaError(CLASSES[refusal], message, undefined, feature);
  const { line, col, endLine = line, endCol = col } = first;
  const name = basename(first.file);
  for (const folder of [dirname(spec), ...libraries, ...shippedFolders()]) {
    try {
      const path = join(folder, name);
      const source = { path, text: readTextFile(path) };
      return new TlaError(
        CLASSES[refusal],
        message,
        { source, line, col, endLine, endCol: endCol + 1 },
        feature,
      );
    } catch {
      // The module may be in the next folder.
    }
  }
  return new TlaError(CLASSES[refusal], `${name}:${line}:${col}: ${message}`, undefined, feature);
}

/**
 * Parses a trace, and restores the names of model values. Returns a message instead if the trace
 * contains values that our engine lacks.
 */
function readTrace(
  { name, text }: ApalacheTrace,
  renamed: Renamed,
): Pick<Answer, 'trace' | 'message'> {
  const names = new Set(renamed.values());
  const own: Json = JSON.parse(text, (_, value: Json) => {
    if (typeof value !== 'string') return value;
    const mine = renamed.get(value);
    if (mine === undefined && /^\w+_OF_[A-Z_][A-Z0-9_]*$/.test(value)) names.add(value);
    return mine ?? value;
  });
  const heap = new Heap();
  try {
    const itf: ItfTrace = readItfTrace(JSON.stringify(own), heap, {
      path: name,
      modelValues: names,
    });
    return { trace: { itf, heap }, message: undefined };
  } catch (error) {
    if (!(error instanceof TlaError)) throw error;
    return {
      trace: undefined,
      message: `its trace has values that TLC's engines do not have: ${error.message}`,
    };
  }
}

/**
 * Writes each example and counterexample of a simulation to its own file, and returns their number.
 * A trace that we cannot parse is written unchanged.
 */
function keepBehaviours(folder: string, outcome: CheckOutcome, renamed: Renamed): number {
  const behaviours = behavioursOf(outcome);
  if (behaviours.length > 0) mkdirSync(folder, { recursive: true });
  behaviours.forEach((behaviour, i) => {
    const { trace } = readTrace(behaviour, renamed);
    writeWhole(
      folder,
      `behaviour-${i + 1}.itf.json`,
      trace === undefined ? behaviour.text : writeItfTrace(trace.itf, trace.heap),
    );
  });
  return behaviours.length;
}

function behavioursOf(outcome: CheckOutcome): readonly ApalacheTrace[] {
  if (outcome.kind === 'violation')
    return [...outcome.examples, ...outcome.violations.map(({ trace }) => trace)];
  if (outcome.kind === 'deadlock' && outcome.trace !== undefined)
    return [...outcome.examples, outcome.trace];
  return 'examples' in outcome ? outcome.examples : [];
}

/**
 * Overrides the configuration with the operators that the caller names.
 * @throws TlaError `config` if only one of `init` and `next` would replace a SPECIFICATION
 */
export function amended(config: Config, { init, next, inv }: ByName): Config {
  const loc = { source: config.source, line: 1, col: 1, endLine: 1, endCol: 1 };
  const named = (name: string | undefined): CfgName | undefined =>
    name === undefined ? undefined : { name, loc };
  const { specification } = config;
  if (specification !== undefined && (init === undefined) !== (next === undefined))
    throw new TlaError(
      'config',
      'Only one of the initial predicate and the next-state relation is named, in place of a SPECIFICATION',
      specification.loc,
    );
  return {
    ...config,
    specification: init === undefined ? specification : undefined,
    init: named(init) ?? config.init ?? named(next === undefined ? undefined : 'Init'),
    next: named(next) ?? config.next ?? named(init === undefined ? undefined : 'Next'),
    invariants: inv === undefined ? config.invariants : inv.map((name) => ({ name, loc })),
  };
}

/** Matches the name of an uninterpreted type, whose values are only names. */
const UNINTERPRETED = /^[A-Z_][A-Z0-9_]*$/;

/** Whether any constant contains a model value, in which case the constants' types are needed. */
export function hasModelValues(config: Config): boolean {
  const isModel = (value: CfgValue): boolean =>
    value.k === 'model' || (value.k === 'set' && value.items.some(isModel));
  return config.assignments.some(({ value }) => isModel(value));
}

/** Maps Apalache's names for model values to the names in the configuration. */
export type Renamed = ReadonlyMap<string, string>;

/**
 * Writes a configuration with only the parts that Apalache supports, because it would silently
 * ignore the rest. Model values get typed names, because Apalache would otherwise treat them as
 * strings.
 * @throws TlaError `unsupported` for module-scoped constants and for operators given as tables
 */
export function configText(
  config: Config,
  types: DeclaredTypes | undefined,
): { readonly text: string; readonly renamed: Renamed } {
  const renamed = new Map<string, string>();
  for (const { module, loc } of [...config.assignments, ...config.replacements]) {
    if (module !== undefined)
      throw new TlaError(
        'unsupported',
        'Apalache: constants of one module only are not done',
        loc,
        'Apalache: C =[M] v',
      );
  }
  const table = config.assignments.find(({ args }) => args !== undefined);
  if (table !== undefined)
    throw new TlaError(
      'unsupported',
      'Apalache: operators given value by value are not done',
      table.loc,
      'Apalache: F(1) = v',
    );
  const assignments = config.assignments.map(({ name, value }) => {
    return `CONSTANT ${name} = ${valueText(value, types?.constants.get(name), renamed)}`;
  });
  const lines = [
    ...named('INIT', config.init),
    ...named('NEXT', config.next),
    ...named('SPECIFICATION', config.specification),
    ...assignments,
    ...config.replacements.map(({ name, by }) => `CONSTANT ${name} <- ${by}`),
    ...config.invariants.map(({ name }) => `INVARIANT ${name}`),
    ...(config.checkDeadlock === undefined
      ? []
      : [`CHECK_DEADLOCK ${config.checkDeadlock ? 'TRUE' : 'FALSE'}`]),
  ];
  return { text: lines.map((line) => `${line}\n`).join(''), renamed };
}

function named(keyword: string, name: CfgName | undefined): readonly string[] {
  return name === undefined ? [] : [`${keyword} ${name.name}`];
}

function valueText(
  value: CfgValue,
  type: string | undefined,
  renamed: Map<string, string>,
): string {
  switch (value.k) {
    case 'num':
      return String(value.value);
    case 'str':
      return JSON.stringify(value.value);
    case 'bool':
      return value.value ? 'TRUE' : 'FALSE';
    case 'set': {
      const element = /^Set\((.*)\)$/.exec(type ?? '')?.[1];
      return `{${value.items.map((item) => valueText(item, element, renamed)).join(', ')}}`;
    }
    case 'model': {
      if (type === undefined || !UNINTERPRETED.test(type)) return value.name;
      const name = `${value.name}_OF_${type}`;
      renamed.set(name, value.name);
      return JSON.stringify(name);
    }
  }
}

/** The parts of a configuration that Apalache ignores. */
export interface PassedOver {
  /** Properties that the answer does not cover. */
  readonly unchecked: readonly string[];
  /** Constraints that are not applied, so a violation may be outside the model. */
  readonly widened: readonly string[];
}

/**
 * Lists the ignored parts. VIEW, SYMMETRY and ALIAS are not listed, because they do not affect the
 * verdict.
 */
export function passedOver(config: Config): PassedOver {
  return {
    unchecked: [
      ...checksNamed('PROPERTY', config.properties),
      ...checksNamed('POSTCONDITION', config.postconditions),
      ...checksNamed('_POSSIBLE', config.possible),
    ],
    widened: [
      ...checksNamed('CONSTRAINT', config.constraints),
      ...checksNamed('ACTION_CONSTRAINT', config.actionConstraints),
    ],
  };
}
