/** Apalache behind the interface of all engines: a model with its TLC configuration, checked up to a length. */

import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { type ErrorClass, Heap, TlaError } from '../../checker/index.ts';
import { type CfgName, type CfgValue, type Config, parseConfig } from '../../checker/internal.ts';
import { type ItfTrace, type Json, readItfTrace, writeItfTrace } from '../../itf/index.ts';
import { type Answer, type ByName, type Engine, EngineFailure, type Question } from '../engine.ts';
import { reason } from '../files.ts';
import { readTextFile } from '../read.ts';
import { isEmptySet, withTypedEmptySets } from './empty-sets.ts';
import { type Apalache, apalache, type LaunchOptions, type Result, type RunOptions } from './index.ts';
import { type CheckOptions, DEFAULT_LENGTH } from './options.ts';
import type { ApalacheTrace, CheckOutcome, Complaint, Refusal } from './outcome.ts';
import { type DeclaredTypes, declaredTypes } from './types.ts';
import { unsoundness } from './version.ts';

interface ApalacheEngineOptions extends LaunchOptions, ByName {}

/**
 * The engine. Invariants and deadlock are checked for all behaviours up to a length; temporal properties are not: Apalache has no fairness,
 * without which most of them are violated. What is passed over the answer's message says.
 * @param path the folder of an unpacked release, or the launcher
 * @throws EngineFailure if it does not tell its version
 */
export async function apalacheEngine(path: string, options: ApalacheEngineOptions = {}): Promise<Engine> {
  const program = apalache(path, options);
  const version = await program.version();
  const unsound = unsoundness(version);
  return {
    name: 'apalache',
    version,
    capabilities: { check: 'bounded', simulate: true, liveness: false, counts: false, actionNames: false, coverage: false },
    check: async (question) => ({
      ...(await ask(program, version, options, question)),
      ...(unsound === undefined ? {} : { warnings: [unsound] }),
    }),
  };
}

async function ask(program: Apalache, version: string, options: ByName, question: Question): Promise<Answer> {
  const started = performance.now();
  const engine: ByName = { ...options, ...question.byName };
  const seconds = (): number => (performance.now() - started) / 1000;
  try {
    const config = amended(parseConfig({ path: question.config, text: configOf(question, engine) }), engine);
    const { outcome, renamed } = await run(program, engine, question, config, seconds);
    const folder = question.simulate?.folder;
    const kept = folder === undefined ? {} : { kept: keepBehaviours(folder, outcome, renamed) };
    return { ...answerOf(outcome, { version, question, renamed, config }), ...kept, seconds: seconds() };
  } catch (error) {
    if (!(error instanceof TlaError)) throw error;
    return { ...nothing(version), verdict: 'error', message: error.message, error, seconds: seconds() };
  }
}

/** The text of the configuration, which need not be there if what is asked for is named. */
function configOf({ config: path }: Question, { cinit, init, next, inv, features }: ByName): string {
  const named = [cinit, init, next, inv, features].some((option) => option !== undefined);
  if (named && !existsSync(path)) return '';
  try {
    return readTextFile(path);
  } catch (error) {
    throw new TlaError('usage', `The configuration ${path} cannot be read: ${reason(error)}`);
  }
}

async function run(
  program: Apalache,
  { cinit, inv, features }: ByName,
  question: Question,
  config: Config,
  seconds: () => number,
): Promise<{ readonly outcome: CheckOutcome; readonly renamed: Renamed }> {
  const { spec, libraries, timeLimit, interrupted, simulate } = question;
  // Apalache before 0.57 passes over CHECK_DEADLOCK, and every one goes by the option.
  const checkDeadlock = question.checkDeadlock ?? config.checkDeadlock;
  const options = (): RunOptions => ({
    ...(timeLimit === undefined ? {} : { limits: { seconds: Math.max(0.001, timeLimit - seconds()) } }),
    ...(interrupted === undefined ? {} : { interrupted }),
  });
  const none: Renamed = new Map();
  const featured = features === undefined ? {} : { features };
  // The types of the constants decide what model values are to Apalache.
  const needsTypes = hasModelValues(config) || config.assignments.some(isEmptySet);
  const typed = needsTypes ? await program.typecheck(spec, { libraries, ...featured, ...options() }) : undefined;
  if (typed !== undefined && typed.outcome.kind !== 'ok') return { outcome: typed.outcome, renamed: none };
  // Named to it, an invariant may be one of steps; in a configuration it may not.
  const file = inv === undefined ? config : { ...config, invariants: [] };
  const types = typed?.outcome.kind === 'ok' ? declaredTypes(typed.outcome.json) : undefined;
  const wrapped = withTypedEmptySets({ spec, libraries, config: file }, types);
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
  try {
    const result: Result<CheckOutcome> =
      simulate === undefined
        ? await program.check(wrapped.spec, common)
        : await program.simulate(wrapped.spec, { ...common, maxRun: simulate.runs, outputTraces: simulate.folder !== undefined });
    return { outcome: result.outcome, renamed };
  } finally {
    wrapped.remove();
  }
}

interface Context {
  readonly version: string;
  readonly question: Question;
  readonly renamed: Renamed;
  readonly config: Config;
}

type Untimed = Omit<Answer, 'seconds'>;

/** An answer that says nothing yet. */
function nothing(version: string): Untimed {
  return {
    engine: 'apalache',
    version,
    verdict: 'incomplete',
    property: undefined,
    message: undefined,
    error: undefined,
    generated: undefined,
    distinct: undefined,
    depth: undefined,
    complete: false,
    trace: undefined,
  };
}

function answerOf(outcome: CheckOutcome, context: Context): Untimed {
  const answer = nothing(context.version);
  switch (outcome.kind) {
    case 'ok':
      return okAnswer(outcome, context);
    case 'violation': {
      const [first] = outcome.violations;
      if (first === undefined) throw new EngineFailure('apalache', 'Apalache found a violation, and wrote none');
      return violated({ ...answer, verdict: 'safety', property: first.property, depth: first.state }, first.trace, context);
    }
    case 'deadlock':
      return violated({ ...answer, verdict: 'deadlock' }, outcome.trace, context);
    case 'empty':
      return { ...answer, message: 'nothing was checked: no state satisfies the initial predicate with the constants and assumptions' };
    case 'unknown':
      return { ...answer, message: 'the solver did not answer every question' };
    case 'cut':
      return { ...answer, message: outcome.cut === 'time limit' ? 'time limit reached' : outcome.cut };
    case 'refused': {
      const error = refusalError(outcome.refusal, outcome.complaints, context.question);
      return { ...answer, verdict: 'error', message: error.message, error };
    }
  }
}

function okAnswer({ length, reached }: Extract<CheckOutcome, { readonly kind: 'ok' }>, { version, question, config }: Context): Untimed {
  const { unchecked } = passedOver(config);
  const random = question.simulate !== undefined;
  const notes = [
    `no violation ${random ? 'in random behaviours of' : 'within'} ${counted(length, 'step')}`,
    ...(reached < length && !random ? [`no behaviour has more than ${counted(reached, 'step')}`] : []),
    ...(random ? ['Apalache takes no seed'] : []),
    ...(unchecked.length === 0 ? [] : [`not checked: ${unchecked.join(', ')}`]),
  ];
  const complete = unchecked.length === 0 && !random;
  return { ...nothing(version), verdict: 'ok', message: notes.join('; '), depth: reached, complete, bound: length };
}

function counted(n: number, what: string): string {
  return `${n} ${what}${n === 1 ? '' : 's'}`;
}

/** A violation with its trace. Where the configuration excludes behaviours that Apalache looks at, it may be no violation of the model. */
function violated(answer: Untimed, trace: ApalacheTrace | undefined, context: Context): Untimed {
  const found = trace === undefined ? { trace: undefined, message: undefined } : readTrace(trace, context.renamed);
  const { widened } = passedOver(context.config);
  if (widened.length === 0) {
    const what = answer.verdict === 'deadlock' ? 'a state has no successor' : `${answer.property ?? 'an invariant'} does not hold`;
    return { ...answer, ...found, message: [what, ...(found.message === undefined ? [] : [found.message])].join('; ') };
  }
  const what = answer.verdict === 'deadlock' ? 'a deadlock' : `a violation of ${answer.property ?? 'an invariant'}`;
  const message = `${what} was found, but perhaps outside the model: not checked: ${widened.join(', ')}`;
  return { ...answer, ...found, verdict: 'incomplete', message };
}

/** What Apalache refuses, as an error with its place in the user's own file. */
const CLASSES: Readonly<Record<Refusal, ErrorClass>> = {
  parse: 'parse',
  config: 'config',
  // What is refused here may be all right for the other engines: they need no types, and evaluate what this one cannot encode.
  type: 'unsupported',
  evaluation: 'unsupported',
  other: 'unsupported',
};

/** Where the modules are that were checked. */
interface Places {
  readonly spec: string;
  readonly libraries: readonly string[];
}

/** The error for the first of the complaints. */
export function refusalError(refusal: Refusal, complaints: readonly Complaint[], { spec, libraries }: Places): TlaError {
  const [first] = complaints;
  const words = refusal === 'type' ? 'Apalache finds no types: ' : 'Apalache: ';
  const message = `${words}${first?.message ?? 'it is refused without a reason'}`;
  const feature = CLASSES[refusal] === 'unsupported' ? `Apalache: ${refusal}` : undefined;
  if (first?.file === undefined || first.line === undefined || first.col === undefined)
    return new TlaError(CLASSES[refusal], message, undefined, feature);
  const { line, col, endLine = line, endCol = col } = first;
  const name = basename(first.file);
  for (const folder of [dirname(spec), ...libraries]) {
    try {
      const path = join(folder, name);
      const source = { path, text: readTextFile(path) };
      return new TlaError(CLASSES[refusal], message, { source, line, col, endLine, endCol: endCol + 1 }, feature);
    } catch {
      // It is in another folder.
    }
  }
  return new TlaError(CLASSES[refusal], `${name}:${line}:${col}: ${message}`, undefined, feature);
}

// Behaviours that Apalache wrote, with the model values of the configuration under their own names.

/** Reads a trace. Where it has values that our engine does not have, there is a message instead. */
function readTrace({ name, text }: ApalacheTrace, renamed: Renamed): Pick<Answer, 'trace' | 'message'> {
  const names = new Set(renamed.values());
  const own: Json = JSON.parse(text, (_, value: Json) => {
    if (typeof value !== 'string') return value;
    const mine = renamed.get(value);
    if (mine === undefined && /^\w+_OF_[A-Z_][A-Z0-9_]*$/.test(value)) names.add(value);
    return mine ?? value;
  });
  const heap = new Heap();
  try {
    const itf: ItfTrace = readItfTrace(JSON.stringify(own), heap, { path: name, modelValues: names });
    return { trace: { itf, heap }, message: undefined };
  } catch (error) {
    if (!(error instanceof TlaError)) throw error;
    return { trace: undefined, message: `its trace has values that TLC's engines do not have: ${error.message}` };
  }
}

/**
 * Writes the behaviours of random runs to a folder, each to a file of its own: an example of each run, and what violates something. One that
 * cannot be read is written as it is, for whoever can.
 * @returns how many there are
 */
function keepBehaviours(folder: string, outcome: CheckOutcome, renamed: Renamed): number {
  const behaviours = behavioursOf(outcome);
  if (behaviours.length > 0) mkdirSync(folder, { recursive: true });
  behaviours.forEach((behaviour, i) => {
    const { trace } = readTrace(behaviour, renamed);
    writeFileSync(join(folder, `behaviour-${i + 1}.itf.json`), trace === undefined ? behaviour.text : writeItfTrace(trace.itf, trace.heap));
  });
  return behaviours.length;
}

function behavioursOf(outcome: CheckOutcome): readonly ApalacheTrace[] {
  switch (outcome.kind) {
    case 'ok':
      return outcome.examples;
    case 'violation':
      return [...outcome.examples, ...outcome.violations.map(({ trace }) => trace)];
    case 'deadlock':
      return [...outcome.examples, ...(outcome.trace === undefined ? [] : [outcome.trace])];
    default:
      return [];
  }
}

// TLC's configuration, as Apalache can be given it. Apalache takes model values for strings, whatever the type of the constant; and it silently
// passes over what it does not do. So it is given a configuration of ours, with what it does do, and the rest is named.

/**
 * The configuration with what is asked for by name in the place of what it says.
 * @throws TlaError `config` for one of `init` and `next` where the configuration has a SPECIFICATION, which is both
 */
export function amended(
  config: Config,
  { init, next, inv }: { readonly [K in 'init' | 'next']?: string } & { readonly inv?: readonly string[] },
): Config {
  const loc = { source: config.source, line: 1, col: 1, endLine: 1, endCol: 1 };
  const named = (name: string | undefined): CfgName | undefined => (name === undefined ? undefined : { name, loc });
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

/** A type of Apalache's whose values have names and nothing else. */
const UNINTERPRETED = /^[A-Z_][A-Z0-9_]*$/;

/** Whether constants have model values: then their types have to be known. */
export function hasModelValues(config: Config): boolean {
  const isModel = (value: CfgValue): boolean => value.k === 'model' || (value.k === 'set' && value.items.some(isModel));
  return config.assignments.some(({ value }) => isModel(value));
}

/** The names that Apalache gives model values of this configuration, with ours. */
export type Renamed = ReadonlyMap<string, string>;

/**
 * The text of a configuration with what Apalache does of it: constants, the behaviours, invariants, and whether deadlock is an error.
 * @throws TlaError `unsupported` for constants that are given a value in one module only
 */
export function configText(config: Config, types: DeclaredTypes | undefined): { readonly text: string; readonly renamed: Renamed } {
  const renamed = new Map<string, string>();
  for (const { module, loc } of [...config.assignments, ...config.replacements]) {
    if (module !== undefined)
      throw new TlaError('unsupported', 'Apalache: constants of one module only are not done', loc, 'Apalache: C =[M] v');
  }
  const table = config.assignments.find(({ args }) => args !== undefined);
  if (table !== undefined)
    throw new TlaError('unsupported', 'Apalache: operators given value by value are not done', table.loc, 'Apalache: F(1) = v');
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
    ...(config.checkDeadlock === undefined ? [] : [`CHECK_DEADLOCK ${config.checkDeadlock ? 'TRUE' : 'FALSE'}`]),
  ];
  return { text: lines.map((line) => `${line}\n`).join(''), renamed };
}

function named(keyword: string, name: CfgName | undefined): readonly string[] {
  return name === undefined ? [] : [`${keyword} ${name.name}`];
}

function valueText(value: CfgValue, type: string | undefined, renamed: Map<string, string>): string {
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

/** What of the configuration Apalache does not look at, and what that means for its answer. */
export interface PassedOver {
  /** Not checked: the answer does not cover them. */
  readonly unchecked: readonly string[];
  /** Behaviours that the configuration excludes are looked at, too: a violation may be one of those. */
  readonly widened: readonly string[];
}

/** What Apalache passes over. VIEW, SYMMETRY and ALIAS are not among it: the answer does not depend on them. */
export function passedOver(config: Config): PassedOver {
  const list = (keyword: string, names: readonly CfgName[]): readonly string[] => names.map(({ name }) => `${keyword} ${name}`);
  return {
    unchecked: [
      ...list('PROPERTY', config.properties),
      ...list('POSTCONDITION', config.postconditions),
      ...list('_POSSIBLE', config.possible),
    ],
    widened: [...list('CONSTRAINT', config.constraints), ...list('ACTION_CONSTRAINT', config.actionConstraints)],
  };
}
