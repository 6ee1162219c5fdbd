/**
 * Interprets a run of Apalache. There is an outcome only if the exit code, the output and the
 * written files agree, so a crash is never mistaken for a verdict.
 */

import { messageOf } from '../../support/index.ts';
import { parseJson } from '../../traces/index.ts';
import { EngineFailure } from '../engine.ts';
import type { Cut, Ended } from '../process/guarded.ts';

/** The exit status, output and files of a run. */
export interface Evidence extends Omit<Ended, 'seconds'> {
  readonly stdout: readonly string[];
  readonly stderr: readonly string[];
  /** The files named violationN.itf.json and exampleN.itf.json, in the order of N. */
  readonly files: readonly { readonly name: string; readonly text: string }[];
}

/** A behaviour in the Informal Trace Format, as Apalache wrote it. It has no action names. */
export interface ApalacheTrace {
  /** The name of the file, such as `violation1.itf.json`. */
  readonly name: string;
  readonly text: string;
  readonly vars: readonly string[];
  /** The number of states. */
  readonly states: number;
}

export interface Violation {
  /**
   * The kind of the violated invariant. Apalache turns temporal properties into state invariants.
   */
  readonly kind: 'state' | 'action' | 'trace';
  /** The number of the state, from 0. */
  readonly state: number;
  /**
   * The invariant's name. It is `undefined` if the output does not show which of several was
   * violated.
   */
  readonly property: string | undefined;
  readonly trace: ApalacheTrace;
}

/**
 * An error that Apalache reports, with its location if known. Lines and columns count from 1, and
 * the end is inclusive.
 */
export interface Complaint {
  readonly message: string;
  readonly file?: string;
  readonly line?: number;
  readonly col?: number;
  readonly endLine?: number;
  readonly endCol?: number;
}

/**
 * Why Apalache refused a model. `evaluation` is exit code 75, and `other` covers the remaining user
 * errors with exit code 255.
 */
export type Refusal = 'parse' | 'type' | 'config' | 'evaluation' | 'other';

/** The model was not checked, because Apalache refused it or the run was killed. */
export type Unchecked =
  | {
      readonly kind: 'refused';
      readonly refusal: Refusal;
      readonly complaints: readonly Complaint[];
    }
  | { readonly kind: 'cut'; readonly cut: Cut };

export type CheckOutcome =
  /**
   * No behaviour of at most `length` steps has a violation. `reached` is the length of the longest
   * behaviour, which is smaller if all end early.
   */
  | {
      readonly kind: 'ok';
      readonly length: number;
      readonly reached: number;
      readonly examples: readonly ApalacheTrace[];
    }
  | {
      readonly kind: 'violation';
      readonly violations: readonly Violation[];
      readonly examples: readonly ApalacheTrace[];
    }
  | {
      readonly kind: 'deadlock';
      readonly trace: ApalacheTrace | undefined;
      readonly examples: readonly ApalacheTrace[];
    }
  /** Nothing was checked, because there is no initial state. */
  | { readonly kind: 'empty' }
  /** The result is unknown, because a solver query timed out. */
  | { readonly kind: 'unknown' }
  | Unchecked;

const TAIL = 20;

/** Creates the error for a failed run, with the last lines of its output. */
export function failure(run: Evidence, message: string): EngineFailure {
  return new EngineFailure(
    'apalache',
    message,
    [...run.stdout.slice(-TAIL), ...run.stderr.slice(-TAIL)].join('\n'),
  );
}

/**
 * Interprets a run of `check` or `simulate`.
 * @param length the requested bound
 * @throws EngineFailure if the evidence is contradictory
 */
export function checkOutcome(
  run: Evidence,
  length: number,
  mode: 'check' | 'simulate',
): CheckOutcome {
  const log = readLog(run.stdout);
  const early = unchecked(run, log);
  if (early !== undefined) return early;
  const { messages } = log;
  const outcomes = matches(messages, /^The outcome is: (\w+)$/).map((match) => match[1]);
  const [outcome] = outcomes;
  if (outcome === undefined || outcomes.length > 1)
    throw failure(run, 'Apalache ended without saying what the outcome is');
  const violations = run.files.filter(({ name }) => name.startsWith('violation'));
  const steps = matches(messages, /^Step (\d+): picking a transition /).map((match) =>
    Number(match[1]),
  );
  const complaints = matches(
    messages,
    /^State \d+: \w+ invariant .* violated\.$|^Found a deadlock\./,
  ).length;
  if (run.exit === 0) {
    if (violations.length > 0 || complaints > 0)
      throw failure(run, 'Apalache reports no error, and a violation');
    const lengths = matches(
      messages,
      /^Checker reports no error up to computation length (\d+)$/,
    ).map((match) => Number(match[1]));
    if (lengths.length !== 1 || lengths[0] !== length)
      throw failure(
        run,
        `Apalache does not say that it looked at all behaviours of ${length} steps`,
      );
    return withoutError(run, log, { outcome, steps, length, mode });
  }
  if (run.exit !== 12)
    throw failure(run, `Apalache ended with the exit code ${run.exit}, and the outcome ${outcome}`);
  if (matches(messages, /^Checker has found an error$/).length !== 1)
    throw failure(run, 'Apalache ended as if it had found an error, and does not say so');
  switch (outcome) {
    case 'Error':
      return {
        kind: 'violation',
        violations: violationsOf(run, log, violations),
        examples: examplesOf(run),
      };
    case 'Deadlock':
      return steps.length === 0
        ? { kind: 'empty' }
        : {
            kind: 'deadlock',
            trace: deadlockTrace(run, log, violations),
            examples: examplesOf(run),
          };
    case 'RuntimeError':
      return { kind: 'unknown' };
    default:
      throw failure(run, `Apalache found an error, and the outcome is ${outcome}`);
  }
}

interface Bounds {
  readonly outcome: string;
  /** The numbers of the steps that were taken, 0 for the initial states. */
  readonly steps: readonly number[];
  readonly length: number;
  readonly mode: 'check' | 'simulate';
}

function withoutError(
  run: Evidence,
  { messages }: Log,
  { outcome, steps, length, mode }: Bounds,
): CheckOutcome {
  // After a solver timeout, Apalache assumes that the invariant holds, and exits with code 0.
  const timeouts = messages.some(({ line }) => /=> TIMEOUT/.test(line));
  if (timeouts || outcome === 'SmtTimeout') return { kind: 'unknown' };
  if (outcome !== 'NoError' && outcome !== 'ExecutionsTooShort')
    throw failure(run, `Apalache reports no error, and the outcome is ${outcome}`);
  if (steps.length === 0) {
    if (outcome === 'ExecutionsTooShort') return { kind: 'empty' };
    throw failure(run, 'Apalache reports no error, and took no step');
  }
  const reached = steps.reduce((most, step) => Math.max(most, step), 0);
  if (
    mode === 'check' &&
    outcome === 'NoError' &&
    (reached !== length || new Set(steps).size !== length + 1)
  )
    throw failure(run, `Apalache reports no error within ${length} steps, and took ${reached}`);
  return { kind: 'ok', length, reached, examples: examplesOf(run) };
}

function examplesOf(run: Evidence): readonly ApalacheTrace[] {
  return run.files
    .filter(({ name }) => name.startsWith('example'))
    .map((file) => traceOf(run, file));
}

/** Interprets a run of `typecheck`. @throws EngineFailure */
export function typecheckOutcome(run: Evidence): { readonly kind: 'ok' } | Unchecked {
  return passed(run, /^Type checker \[OK\]$/);
}

/** Interprets a run of `parse`. @throws EngineFailure */
export function parseOutcome(run: Evidence): { readonly kind: 'ok' } | Unchecked {
  return passed(run, /^Parsed successfully$/);
}

function passed(run: Evidence, said: RegExp): { readonly kind: 'ok' } | Unchecked {
  const log = readLog(run.stdout);
  const early = unchecked(run, log);
  if (early !== undefined) return early;
  const times =
    matches(log.messages, said).length + log.bare.filter((line) => said.test(line)).length;
  if (run.exit !== 0 || times !== 1)
    throw failure(run, 'Apalache ended without saying that all is well');
  return { kind: 'ok' };
}

/**
 * Returns why the model was not checked, or `undefined` if it was.
 * @throws EngineFailure if the exit code and the last line disagree
 */
function unchecked(run: Evidence, log: Log): Unchecked | undefined {
  if (run.cut === 'output limit') throw failure(run, 'Apalache writes without end');
  if (run.cut !== undefined) return { kind: 'cut', cut: run.cut };
  if (run.exit === undefined)
    throw failure(run, `Apalache was ended by ${run.signal ?? 'a signal'}`);
  if (log.exitCode !== run.exit)
    throw failure(
      run,
      `Apalache ended with the exit code ${run.exit}, and its last line is not that`,
    );
  if (run.exit === 0 || run.exit === 12) return undefined;
  const refusal = refusalOf(run, log.messages);
  const complaints = log.messages.filter(({ level }) => level === 'E').map(complaintOf);
  if (refusal === undefined || complaints.length === 0)
    throw failure(run, `Apalache ended with the exit code ${run.exit}`);
  return { kind: 'refused', refusal, complaints };
}

function refusalOf({ exit, stderr }: Evidence, messages: readonly Message[]): Refusal | undefined {
  switch (exit) {
    case 75:
      return 'evaluation';
    case 120:
      return 'type';
    case 150:
      return 'parse';
    case 255: {
      // After an internal error, Apalache asks for a bug report.
      if (
        stderr.some((line) => /^Please report an issue|^Error: Ran out of heap memory/.test(line))
      )
        return undefined;
      const errors = messages.filter(({ level }) => level === 'E');
      if (errors.some(({ text }) => /^Parsing error/m.test(text))) return 'parse';
      if (errors.some(({ text }) => /^(Configuration error|Typing input error)/m.test(text)))
        return 'config';
      return 'other';
    }
    default:
      return undefined;
  }
}

const PLACED = /^\[([^\]]*?):(\d+):(\d+)-(\d+):(\d+)\]: (.*)$/s;
const WITHIN =
  /line (\d+), col(?:umn)? (\d+)(?: to line (\d+), col(?:umn)? (\d+))?(?: of module (\w+))?/;

/** Extracts the location. Type errors start with it, while parse errors may mention it anywhere. */
function complaintOf({ text }: Message): Complaint {
  const [, file, line, col, endLine, endCol, message] = PLACED.exec(text) ?? [];
  if (file !== undefined && message !== undefined)
    return {
      message,
      file,
      line: Number(line),
      col: Number(col),
      endLine: Number(endLine),
      endCol: Number(endCol),
    };
  const [, fromLine, fromCol, toLine, toCol, module] = WITHIN.exec(text) ?? [];
  if (fromLine === undefined || fromCol === undefined) return { message: text };
  return {
    message: text,
    line: Number(fromLine),
    col: Number(fromCol),
    ...(toLine === undefined || toCol === undefined
      ? {}
      : { endLine: Number(toLine), endCol: Number(toCol) }),
    ...(module === undefined ? {} : { file: `${module}.tla` }),
  };
}

type File = Evidence['files'][number];

/** Checks that a file has the outline of a trace. @throws EngineFailure */
function traceOf(run: Evidence, { name, text }: File): ApalacheTrace {
  try {
    const root = parseJson(text, name);
    const vars = root.kind === 'object' ? root.entries.get('vars') : undefined;
    const states = root.kind === 'object' ? root.entries.get('states') : undefined;
    if (vars?.kind !== 'array' || states?.kind !== 'array' || states.items.length === 0)
      throw new Error(`${name}: a trace has variables and at least one state`);
    const names = vars.items.flatMap((item) => (item.kind === 'string' ? [item.value] : []));
    return { name, text, vars: names, states: states.items.length };
  } catch (error) {
    throw failure(run, `Apalache wrote a trace that cannot be read: ${messageOf(error)}`);
  }
}

function violationsOf(run: Evidence, log: Log, files: readonly File[]): readonly Violation[] {
  const found = matches(
    log.messages,
    /^State (\d+): (state|action|trace) invariant (\d+)(?: \[.*\])? violated\.$/,
  );
  const counts = matches(log.messages, /^Found (\d+) error\(s\)$/).map((match) => Number(match[1]));
  if (
    found.length === 0 ||
    counts.length !== 1 ||
    counts[0] !== found.length ||
    files.length !== found.length
  )
    throw failure(
      run,
      `Apalache speaks of ${counts[0] ?? 'no'} errors, names ${found.length}, and wrote ${files.length} of them`,
    );
  const names = conditionNames(log);
  return found.map((match, i): Violation => {
    const [, state, kind, index] = match;
    const file = files[i];
    if (file === undefined) throw failure(run, 'Apalache did not write the trace of an error');
    const trace = traceOf(run, file);
    if (kind === 'state' && trace.states !== Number(state) + 1)
      throw failure(
        run,
        `Apalache found an error in state ${state}, and wrote a trace of ${trace.states} states`,
      );
    return {
      kind: kind === 'action' || kind === 'trace' ? kind : 'state',
      state: Number(state),
      property: names.length === 1 ? names[0] : kind === 'state' ? names[Number(index)] : undefined,
      trace,
    };
  });
}

/**
 * Maps each verification condition's number to its invariant's name. Apalache numbers the
 * conditions of each invariant from 0, and then renumbers all of them, sorted by the old number as
 * a string and then by invariant. The result is empty unless all are state invariants.
 */
function conditionNames({ messages }: Log): readonly (string | undefined)[] {
  const invariants = matches(
    messages,
    / > Producing verification conditions from the invariant (\S+)$/,
  ).map((match) => match[1]);
  const counts = matches(messages, / > VCGen produced (\d+) verification condition\(s\)$/).map(
    (match) => Number(match[1]),
  );
  if (invariants.length === 1) return [invariants[0]];
  if (counts.length !== invariants.length) return [];
  const conditions = counts.flatMap((count, i) =>
    Array.from({ length: count }, (_, n) => ({ key: String(n), name: invariants[i] })),
  );
  const checked = matches(messages, /^State \d+: Checking (\d+) state invariants$/).map((match) =>
    Number(match[1]),
  );
  if (!checked.includes(conditions.length)) return [];
  return conditions
    .sort((a, b) => (a.key < b.key ? -1 : a.key > b.key ? 1 : 0))
    .map(({ name }) => name);
}

function deadlockTrace(run: Evidence, log: Log, files: readonly File[]): ApalacheTrace | undefined {
  const said = matches(log.messages, /^Found a deadlock\.( No SMT model\.)?$/);
  const [first] = said;
  if (first === undefined || said.length > 1)
    throw failure(run, 'Apalache reports a deadlock, and does not say where');
  if (first[1] !== undefined && files.length === 0) return undefined;
  const [file] = files;
  if (file === undefined || files.length > 1)
    throw failure(run, `Apalache found a deadlock, and wrote ${files.length} traces`);
  return traceOf(run, file);
}

/** A message in Apalache's log. */
interface Message {
  /** `E` error, `W` warning, `I` information, `D` debugging. */
  readonly level: string;
  /** The message's last line, which carries the time and the level. */
  readonly line: string;
  /**
   * The last line together with the preceding lines that have no timestamp. These may include
   * unrelated output.
   */
  readonly text: string;
}

/** The parsed output of a run. */
interface Log {
  readonly messages: readonly Message[];
  /** The lines without time and level. */
  readonly bare: readonly string[];
  /**
   * The exit code on the last line, 0 for OK. It is `undefined` unless there is exactly one such
   * line, at the end.
   */
  readonly exitCode: number | undefined;
  /** The version that Apalache printed, including its commit. */
  readonly version: string | undefined;
}

const STAMPED = /^(.*?)\s*([EWID])@\d\d:\d\d:\d\d\.\d{3}$/;
const EXIT = /^EXITCODE: (?:OK|ERROR \((\d+)\))$/;
/** Matches the last line before the log starts. */
const HEADER = /^Output directory: /;

export function readLog(lines: readonly string[]): Log {
  const messages: Message[] = [];
  const bare: string[] = [];
  let before: string[] = [];
  for (const line of lines) {
    const [, text, level] = STAMPED.exec(line) ?? [];
    if (text === undefined || level === undefined) {
      bare.push(line);
      before = HEADER.test(line) ? [] : [...before, line];
      continue;
    }
    messages.push({ level, line: text, text: [...before, text].join('\n').trim() });
    before = [];
  }
  const exits = bare.flatMap((line) => {
    const match = EXIT.exec(line);
    return match === null ? [] : [Number(match[1] ?? 0)];
  });
  const last = lines.findLast((line) => line.trim() !== '');
  const [version] = matches(messages, /^# APALACHE version: (.+)$/).map((match) => match[1]);
  return {
    messages,
    bare,
    exitCode: exits.length === 1 && last !== undefined && EXIT.test(last) ? exits[0] : undefined,
    version,
  };
}

/** Matches the last line of each message against a pattern, and returns the matches. */
function matches(messages: readonly Message[], form: RegExp): readonly RegExpExecArray[] {
  return messages.map(({ line }) => form.exec(line)).filter((match) => match !== null);
}
