/** Converts a run of TLC to an `Answer`. */

import {
  type Config,
  Heap,
  type Loc,
  loadModel,
  type Model,
  orUndefined,
  parseConfig,
  type Source,
  TlaError,
  type Verdict,
} from '../../checker/index.ts';
import { type Cause, causeOf } from '../cause.ts';
import { type Answer, EngineFailure, type Question } from '../engine.ts';
import type { Ended } from '../process/guarded.ts';
import { moduleReader, sourceOf } from '../sources.ts';
import { outsideDomainIn } from './tolerated.ts';
import { readTrace } from './trace.ts';
import { CLASS, CODE, isRelease17, type Message, type Transcript } from './transcript.ts';
import { uncheckedByTlc } from './unchecked.ts';

/** A run of TLC that has ended. */
export interface Run {
  readonly transcript: Transcript;
  /** Describes the first malformed part of the output, if any. */
  readonly garbled: string | undefined;
  readonly ended: Ended;
  /** The last lines of its output. */
  readonly tail: string;
}

/**
 * Builds the answer for a run.
 * @param model the model as our own engine loads it, if it can
 * @param version the version that TLC reported earlier
 * @param scratch the scratch folder, which is about to be removed
 * @throws EngineFailure if TLC failed or contradicted itself
 */
export function answerOf(
  question: Question,
  model: Model | undefined,
  run: Run,
  version: string,
  scratch: string,
): Answer {
  const { transcript: t, ended } = run;
  const fail = (why: string): never => {
    throw new EngineFailure('tlc', `TLC did not do its work: ${why}`, run.tail);
  };
  if (ended.cut === 'time limit' || ended.cut === 'interrupted') {
    const message =
      ended.cut === 'interrupted'
        ? 'interrupted'
        : `the time limit of ${question.timeLimit} s is reached`;
    return assembled(question, run, version, { verdict: 'incomplete', message }, undefined);
  }
  if (ended.cut === 'output limit') return fail('it wrote too much');
  if (run.garbled !== undefined) return fail(run.garbled);
  if (ended.exit === undefined && t.wrong === undefined)
    return fail(`it was ended by ${ended.signal ?? 'a signal'}`);
  // Standard modules are unpacked into the scratch folder, so locations in them would soon be
  // invalid.
  const module = (name: string): Source | undefined => {
    const path = t.modules.get(name);
    return path === undefined || path.startsWith(scratch) ? undefined : sourceOf(path);
  };
  const invariant = (name: string): Loc | undefined =>
    model?.invariants.find((formula) => formula.name === name)?.x.loc;
  const texts = { config: sourceOf(question.config), module, invariant };
  const found = conclude(t, ended.exit ?? -1, question.simulate !== undefined, texts);
  if ('nonsense' in found) return fail(found.nonsense);
  const config = configIn(question.config);
  const conclusion = somethingChecked(config, model, t, named(found, model, config));
  if (conclusion.verdict === 'ok' && model !== undefined) {
    const places = t.outsideDomain.flatMap((text) => placeIn(text, texts) ?? []);
    const error = outsideDomainIn(model, places);
    const refused = { verdict: 'error', message: error?.message, error } as const;
    if (error !== undefined) return assembled(question, run, version, refused, undefined);
  }
  const gap =
    conclusion.verdict === 'ok'
      ? config && uncheckedByTlc(config, model, question.simulate !== undefined)
      : undefined;
  if (gap !== undefined)
    return {
      ...assembled(question, run, version, conclusion, undefined),
      ...gap,
      complete: false,
      warnings: [...t.warnings, gap.message],
    };
  try {
    const trace = counterexample(t, conclusion, model);
    return {
      ...assembled(question, run, version, conclusion, trace),
      ...(model && causeIn(model, conclusion, trace)),
    };
  } catch (error) {
    if (error instanceof TlaError)
      return fail(`its counterexample cannot be read: ${error.message}`);
    throw error;
  }
}

/**
 * Lets our own engine explain TLC's violation. That is impossible if an ALIAS has replaced the
 * variables.
 */
function causeIn(
  model: Model,
  { verdict, property, error }: Conclusion,
  trace: Answer['trace'],
): Cause {
  const { vars, states } = trace?.itf ?? { vars: [], states: [] };
  const names = model.module.variables.map(({ name }) => name);
  if (verdict !== 'assumption' && vars.join() !== names.join()) return {};
  // An ALIAS may also keep the names, and change only the values.
  if (verdict === 'deadlock' && model.alias !== undefined) return {};
  return causeOf(
    model,
    { verdict, property, error },
    states.map(({ values }) => values),
  );
}

/**
 * Adds the property's name if TLC reported only its location, or if the configuration has only one
 * property.
 */
function named(
  found: Conclusion,
  model: Model | undefined,
  config: Config | undefined,
): Conclusion {
  const [only, other] = new Set(config?.properties.map(({ name }) => name));
  if (
    found.verdict === 'liveness' &&
    found.property === undefined &&
    only !== undefined &&
    other === undefined
  )
    return { ...found, property: only, message: `Temporal property ${only} was violated` };
  const name = nameAt(model, found.place);
  if (name === undefined) return found;
  return {
    ...found,
    property: name,
    message: found.message?.replace(/line \d+, col \d+ to .*? of module \w+/, name),
  };
}

const NO_INITIAL: Conclusion = {
  verdict: 'incomplete',
  message: 'nothing was checked: the initial predicate has no solution',
};

/** A run that checked nothing is incomplete, even if TLC reports success. */
function somethingChecked(
  config: Config | undefined,
  model: Model | undefined,
  t: Transcript,
  found: Conclusion,
): Conclusion {
  if (found.verdict !== 'ok' || t.initial !== 0) return found;
  if (t.initialGenerated !== 0)
    return {
      verdict: 'incomplete',
      message: 'nothing was checked: no initial state satisfies the constraints',
    };
  if (config === undefined || config.specification !== undefined || config.init !== undefined)
    return NO_INITIAL;
  if (model === undefined || model.assumes.length > 0) return found;
  return {
    verdict: 'incomplete',
    message: 'nothing was checked: there is no specification, no INIT and no assumption',
  };
}

function counterexample(
  t: Transcript,
  { state, message }: Conclusion,
  model: Model | undefined,
): Answer['trace'] {
  const states = state === undefined ? t.states : [{ heading: '', text: state }];
  // A state that is not completely specified has variables without values.
  const whole = t.problems[0]?.code === CODE.notSpecifiedNext ? states.slice(0, -1) : states;
  if (whole.length === 0) return undefined;
  const variables = model?.module.variables.map((v) => v.name);
  return readTrace(whole, t.ending, {
    heap: model?.heap ?? new Heap(),
    variables,
    description: message,
  });
}

function assembled(
  question: Question,
  run: Run,
  version: string,
  found: Conclusion,
  trace: Answer['trace'],
): Answer {
  const { transcript: t, ended } = run;
  const { verdict, property, message, error } = found;
  const { simulate, workers = 1 } = question;
  const { seed } = simulate ?? question;
  const last =
    (verdict === 'incomplete' || simulate !== undefined) && t.stats === undefined
      ? t.progress
      : undefined;
  // Release 1.7.4 does not count behaviours. Each of its workers makes the requested number.
  const runs =
    t.simulated?.runs ??
    (verdict === 'ok' && isRelease17(t) ? simulate && simulate.runs * workers : undefined);
  const counts = t.stats ?? (simulate === undefined ? last : undefined);
  return {
    engine: 'tlc',
    version: t.version ?? version,
    verdict,
    property,
    message,
    error,
    generated: counts?.generated ?? t.simulated?.generated ?? last?.generated,
    distinct: counts?.distinct,
    // Release 1.7.4 reports depth 1 even without a state.
    depth:
      t.depth !== undefined && counts?.distinct === 0
        ? 0
        : (t.depth ?? (simulate === undefined ? last?.depth : undefined)),
    complete: verdict === 'ok' && simulate === undefined,
    seconds: ended.seconds,
    trace,
    ...(t.actions === undefined ? {} : { actions: t.actions }),
    ...(seed === undefined ? {} : { seed }),
    ...(runs === undefined ? {} : { runs }),
    warnings: t.warnings,
    ...(ended.exit === undefined ? {} : { exit: ended.exit }),
  };
}

/** Our verdict, derived from TLC's messages and exit code. */
interface Conclusion {
  readonly verdict: Verdict;
  readonly property?: string | undefined;
  readonly message?: string | undefined;
  readonly error?: TlaError | undefined;
  /** The state inside the message itself, if there is no separate trace. */
  readonly state?: string | undefined;
  /** The location of the false formula, if TLC does not name it. */
  readonly place?: Loc | undefined;
}

/** Describes a contradiction in TLC's output, which rules out any verdict. */
interface Nonsense {
  readonly nonsense: string;
}

/** The texts that messages point into. */
interface Texts {
  readonly config: Source | undefined;
  /** A module, by its name. */
  readonly module: (name: string) => Source | undefined;
  /** Returns the location of an invariant's formula. */
  readonly invariant: (name: string) => Loc | undefined;
}

/**
 * A kind of violation, with TLC's exit code for it. `words` matches its message, and captures the
 * property and the state.
 */
interface Violation {
  readonly verdict: Verdict;
  readonly exit: number;
  readonly words: RegExp;
  /** Whether states follow, and how they must end. */
  readonly trace: 'finite' | 'infinite' | 'own' | 'none';
}

/**
 * TLC exits with 13 for every PROPERTY. We report a violation that a single step shows as a safety
 * violation (docs/design/checker.md).
 */
const VIOLATIONS: ReadonlyMap<number, Violation> = new Map<number, Violation>([
  [
    CODE.invariantInitial,
    {
      verdict: 'safety',
      exit: 12,
      words: /^Invariant (.+?) is violated by the initial state:\n([\s\S]+)$/,
      trace: 'own',
    },
  ],
  [
    CODE.invariant,
    { verdict: 'safety', exit: 12, words: /^Invariant (.+?) is violated\.$/, trace: 'finite' },
  ],
  [
    CODE.propertyInitial,
    {
      verdict: 'safety',
      exit: 13,
      words: /^Property (.+?) is violated by the initial state:\n([\s\S]+)$/,
      trace: 'own',
    },
  ],
  [
    CODE.actionProperty,
    {
      verdict: 'safety',
      exit: 13,
      words: /^Action property (.+?) is violated\.$/,
      trace: 'finite',
    },
  ],
  [
    CODE.deadlock,
    { verdict: 'deadlock', exit: 11, words: /^Deadlock reached\.$/, trace: 'finite' },
  ],
  [
    CODE.temporal,
    {
      verdict: 'liveness',
      exit: 13,
      words: /^Temporal (?:property (.+?) was|properties .*were) violated\.\s*$/s,
      trace: 'infinite',
    },
  ],
  [
    CODE.assumptionFalse,
    { verdict: 'assumption', exit: 10, words: /^Assumption .+ is false\.$/, trace: 'none' },
  ],
  [
    CODE.postconditionFalse,
    {
      verdict: 'assumption',
      exit: 10,
      words: /^Postcondition (.+?) at .+ is false\.$/,
      trace: 'none',
    },
  ],
]);

const EXIT = {
  ok: 0,
  assumption: 10,
  actionProperty: 13,
  assert: 14,
  parse: 150,
  config: 151,
  other: 255,
} as const;
const EVALUATION_EXITS: ReadonlySet<number> = new Set([75, 76, 77]);
const OUT_OF_MEMORY: ReadonlySet<number> = new Set([
  CODE.outOfMemory,
  CODE.outOfMemoryInitial,
  CODE.outOfMemoryLiveness,
]);
/** The codes of evaluation errors in TLC's values and modules. TLC may exit with 255 for them. */
const THROWN: ReadonlySet<number> = new Set([
  ...[CODE.general, CODE.stackOverflow, 2145, 2154, 2155, 2157, 2158, 2164, 2165, 2169, 2170, 2172],
  ...[2176, 2177, 2178, 2179, 2180, 2181, 2182, 2183, 2184],
  ...[2215, 2246, 2247, 2248, 2250, 2252, 2260, 2261, 2265, 2266, 2283],
]);
/** Formulas and features that TLC says it cannot handle. */
const UNSUPPORTED: ReadonlySet<number> = new Set([2156, 2213, 2214, 2249, 2251, 2301]);
/** Errors in the configuration file, wrapped into an exception. */
const isConfig = (code: number | undefined): boolean =>
  code !== undefined && code >= 5001 && code <= 5006;

/** Matches the keywords of a configuration that release 1.7.4 lacks. */
const NEWER_KEYWORD = /^\s*(POSTCONDITIONS?|ALIAS|_POSSIBLE|_PERIODIC)\b/m;

function conclude(
  t: Transcript,
  exit: number,
  random: boolean,
  texts: Texts,
): Conclusion | Nonsense {
  if (t.wrong !== undefined) return { nonsense: t.wrong };
  const [problem] = t.problems;
  if (problem === undefined)
    return exit === EXIT.ok
      ? success(t, random)
      : { nonsense: `it ended with exit code ${exit} and named no error` };
  if (!t.finished)
    return { nonsense: `its output ends before it is finished, after ${firstLine(problem.text)}` };
  if (t.success || exit === EXIT.ok)
    return { nonsense: `it says both that all is well and that ${firstLine(problem.text)}` };
  const violation = VIOLATIONS.get(problem.code);
  return violation === undefined
    ? failed(t, problem, exit, texts)
    : violated(t, problem, violation, exit, texts);
}

function success(t: Transcript, random: boolean): Conclusion | Nonsense {
  if (!t.finished) return { nonsense: 'its output ends before it is finished' };
  if (t.states.length > 0) return { nonsense: 'it shows a counterexample and names no error' };
  // Release 1.7.4 prints the statistics of a simulation only after an error.
  if (t.simulated !== undefined || (random && t.simulating)) return { verdict: 'ok' };
  if (!t.success) return { nonsense: 'it is finished without a verdict' };
  if (t.stats === undefined || t.depth === undefined)
    return { nonsense: 'it says that all is well without any statistics' };
  if (t.stats.queue > 0)
    return { nonsense: `it says that all is well with ${t.stats.queue} states left on its queue` };
  return { verdict: 'ok' };
}

function violated(
  t: Transcript,
  problem: Message,
  violation: Violation,
  exit: number,
  texts: Texts,
): Conclusion | Nonsense {
  const { verdict, words, trace } = violation;
  const [found, property, state] = words.exec(problem.text) ?? [];
  if (found === undefined)
    return { nonsense: `message ${problem.code} is ${JSON.stringify(problem.text.slice(0, 120))}` };
  if (exit !== violation.exit)
    return { nonsense: `its exit code is ${exit}, but it says: ${firstLine(problem.text)}` };
  if ((trace === 'finite' || trace === 'infinite') && t.states.length === 0)
    return { nonsense: `it says: ${firstLine(problem.text)}, and shows no behaviour` };
  if ((trace === 'infinite') !== (t.ending !== undefined))
    return { nonsense: `it says: ${firstLine(problem.text)}, and shows no such behaviour` };
  // For a part of another definition, as in a refinement, TLC reports only the location.
  const named = property !== undefined && /^[\w!]+$/.test(property) ? property : undefined;
  const place = named === undefined ? placeIn(firstLine(problem.text), texts) : undefined;
  return { verdict, property: named, message: firstLine(problem.text), state, place };
}

function failed(
  t: Transcript,
  problem: Message,
  exit: number,
  texts: Texts,
): Conclusion | Nonsense {
  const error = (errorClass: TlaError['errorClass'], message: string, loc?: Loc): Conclusion => {
    const made = new TlaError(
      errorClass,
      message,
      loc,
      errorClass === 'unsupported' ? `TLC: ${problem.code}` : undefined,
    );
    return { verdict: 'error', message, error: made };
  };
  const [text = '', state] = ownWords(problem.text).split(
    /\nWhile working on the initial state:\n/,
  );
  if (exit === EXIT.parse) return error('parse', ...parserError(t.parser, texts));
  if (exit === EXIT.config || isConfig(problem.inner)) {
    const [, keyword] = NEWER_KEYWORD.exec(texts.config?.text ?? '') ?? [];
    if (keyword === undefined || !isRelease17(t))
      return error('config', text, configPlace(text, texts));
    const message = `TLC 1.7 does not support ${keyword}; use the embedded engine, or set TLA2TOOLS_JAR to a newer TLC`;
    return error('unsupported', message, configPlace(text, texts));
  }
  if (problem.code === CODE.noInitial) return NO_INITIAL;
  if (OUT_OF_MEMORY.has(problem.code)) return { verdict: 'incomplete', message: 'out of memory' };
  if (UNSUPPORTED.has(problem.code)) return error('unsupported', text);
  const { words, place } = judged(text, texts);
  const evaluation = error(
    'evaluation',
    words,
    nestedPlace(t.problems, texts) ?? place ?? placeIn(problem.text, texts),
  );
  // An assumption that cannot be evaluated counts as false.
  if (exit === EXIT.assumption)
    return { ...evaluation, verdict: 'assumption', place: placeIn(problem.text, texts) };
  const known = EVALUATION_EXITS.has(exit) || exit === EXIT.assert || exit === EXIT.actionProperty;
  const thrown = exit === EXIT.other && THROWN.has(problem.code);
  if (problem.kind === CLASS.error && (known || thrown)) return { ...evaluation, state };
  return { nonsense: `it stopped with exit code ${exit}: ${text}` };
}

/**
 * Extracts the error from a failed evaluation of a formula, and replaces TLC's heading by the
 * formula's location.
 */
function judged(
  text: string,
  texts: Texts,
): { readonly words: string; readonly place: Loc | undefined } {
  const [heading, invariant, words] =
    /^Evaluating (?:invariant (\S+)|.*) failed\.\n([\s\S]+)$/.exec(text) ?? [];
  const place =
    invariant === undefined ? placeIn(firstLine(heading ?? ''), texts) : texts.invariant(invariant);
  return words === undefined || place === undefined ? { words: text, place } : { words, place };
}

/** Unwraps a message that TLC reports as an unexpected exception. Other messages are unchanged. */
function ownWords(text: string): string {
  const wrapped = /\nThe exception was an? [\w.$]+\n: ([\s\S]*)$/.exec(text)?.[1];
  return (wrapped ?? text).trim();
}

function firstLine(text: string): string {
  return (/^.*/.exec(text.trim())?.[0] ?? '').replace(/[.:]$/, '');
}

function loc(
  texts: Texts,
  module: string,
  numbers: readonly (string | undefined)[],
): Loc | undefined {
  const source = texts.module(module);
  const [line, col, endLine, endCol] = numbers.map(Number);
  if (source === undefined || line === undefined || col === undefined) return undefined;
  // TLC's ranges include their last character.
  return { source, line, col, endLine: endLine ?? line, endCol: (endCol ?? col) + 1 };
}

/** `line 4, col 17 to line 4, col 21 of module M`. */
function placeIn(text: string, texts: Texts): Loc | undefined {
  const [, line, col, endLine, endCol, module] =
    /line (\d+), col (\d+) to line (\d+), col (\d+) of module (\w+)/.exec(text) ?? [];
  return module === undefined ? undefined : loc(texts, module, [line, col, endLine, endCol]);
}

/** `in the configuration file at line 3`. */
function configPlace(text: string, { config }: Texts): Loc | undefined {
  const line = Number(/configuration file at line (\d+)/.exec(text)?.[1]);
  const length = config?.text.split(/\r?\n/)[line - 1]?.length;
  return config === undefined || length === undefined
    ? undefined
    : { source: config, line, col: 1, endLine: line, endCol: length + 1 };
}

/** Locates the innermost expression under evaluation whose module has a file. */
function nestedPlace(problems: readonly Message[], texts: Texts): Loc | undefined {
  const text = problems.find((p) => p.code === CODE.nestedExpression)?.text ?? '';
  const places = [
    ...text.matchAll(/^\d+\. Line (\d+), column (\d+) to line (\d+), column (\d+) in (\w+)$/gm),
  ];
  return places
    .reverse()
    .map(([, line, col, endLine, endCol, module = '']) =>
      loc(texts, module, [line, col, endLine, endCol]),
    )
    .find((place) => place !== undefined);
}

/** Extracts the first error from the parser's unstructured output. */
function parserError(
  lines: readonly string[],
  texts: Texts,
): readonly [message: string, place: Loc | undefined] {
  const text = lines.join('\n');
  const [, was, met, line, col] =
    /\*\*\*Parse Error\*\*\*\n([^\n]*)\n(?:Encountered ([^\n]*?) at line (\d+), column (\d+))?/.exec(
      text,
    ) ?? [];
  if (was !== undefined) {
    const module = /Could not parse module (\w+)/.exec(text)?.[1] ?? '';
    const place = line === undefined ? undefined : loc(texts, module, [line, col]);
    return [met === undefined ? was : `${was}, not ${met}`, place];
  }
  const [, where = '', message] =
    /^(line \d+, col \d+ to line \d+, col \d+ of module \w+)\n+([^\n]+)/m.exec(text) ?? [];
  if (message !== undefined) return [message.trim(), placeIn(where, texts)];
  const routine =
    /^(Fatal errors while parsing|tla2sany\.semantic\.AbortException|In module |Unknown location|\*\*\* |Residual stack trace|Semantic errors:|\s*$)/;
  return [
    lines.find((l) => !routine.test(l))?.trim() ?? 'The specification cannot be parsed',
    undefined,
  ];
}

/**
 * Loads the model with our own engine, to get variable order and formula names. Returns `undefined`
 * if that fails, although TLC may still accept the model.
 */
export async function ownModel(question: Question): Promise<Model | undefined> {
  const specSource = sourceOf(question.spec);
  const configSource = sourceOf(question.config);
  if (specSource === undefined || configSource === undefined) return undefined;
  return orUndefined(() => loadModel(specSource, configSource, moduleReader(question)));
}

/** Parses a configuration. Returns `undefined` if that fails, although TLC may still accept it. */
function configIn(path: string): Config | undefined {
  const source = sourceOf(path);
  return source && orUndefined(() => parseConfig(source));
}

/** Finds the name of the assumption or property at a location that TLC reports. */
function nameAt(model: Model | undefined, place: Loc | undefined): string | undefined {
  if (model === undefined || place === undefined) return undefined;
  const formulas = [
    ...model.assumes,
    ...model.impliedInits,
    ...model.impliedActions.map(({ name, action }) => ({ name, x: action })),
    ...model.invariants,
  ];
  return formulas.find(({ x }) => within(x.loc, place))?.name;
}

function within(inner: Loc, outer: Loc): boolean {
  const before = (line: number, col: number, thanLine: number, thanCol: number): boolean =>
    line < thanLine || (line === thanLine && col <= thanCol);
  return (
    inner.source.path === outer.source.path &&
    before(outer.line, outer.col, inner.line, inner.col) &&
    before(inner.endLine, inner.endCol, outer.endLine, outer.endCol)
  );
}
