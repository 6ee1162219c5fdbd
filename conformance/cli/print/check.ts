/**
 * Prints the answer of any engine as text and as JSON. Figures that an engine does not report are
 * left out.
 */

import {
  type ActionLabel,
  type CoverageDemand,
  formatLoc,
  type Loc,
  meetsDemand,
  type Reason,
  type Trace,
  type VacuityWarning,
} from '../../checker/index.ts';
import { type Answer, ENGINE_TITLES, type EngineFailure } from '../../engines/index.ts';
import {
  checkVerdict,
  commandFact,
  errorVerdict,
  inAlgorithm,
  isTaken,
  judge,
  openVacuity,
  type Subject,
  unevaluated,
  unfinished,
  type Verdict,
  vacuityGaps,
  vacuityLine,
  verdictFields,
  verdictText,
  verdictWord,
  withFacts,
} from '../../runner/index.ts';
import { type Colors, colorsFor, coverageLine, coverageTable } from '../../runner/index-node.ts';
import {
  bytes,
  counted,
  duration,
  grouped,
  joinBlocks,
  roundSeconds,
  truncate,
} from '../../support/index.ts';
import { type ItfAction, writeItfTrace } from '../../traces/index.ts';
import type { ExpectedEnd } from '../../workflows/index.ts';
import { EXIT, errorDocument, type Host } from '../shared/host.ts';
import type { PageStyle } from '../shared/page-style.ts';
import { DEADLOCK_ADVICE, deadlockText } from './deadlock.ts';
import { traceText } from './trace.ts';

/**
 * Bytes per state are only shown from this many states on, because initial allocations distort
 * smaller counts.
 */
const MIN_STATES_FOR_SIZE = 10_000;

function reasonDocument({ formula, value, names, loc }: Reason): object {
  const entries = names.map((one): [string, string] => [one.name, one.value]);
  return {
    formula,
    value,
    names: Object.fromEntries(entries),
    file: loc.source.path,
    line: loc.line,
    col: loc.col,
  };
}

function vacuityDocument(warning: VacuityWarning): object {
  const { kind, property, message, loc } = inAlgorithm(warning);
  return { kind, property, message, file: loc.source.path, line: loc.line, col: loc.col };
}

/** Longer values in a message are truncated. The trace shows them in full. */
const MAX_VALUE = 160;

/** Source lines are never cut to less than this width. */
const MIN_COLUMNS = 80;

/** For example, `votes[p] < 2 is false for p = p1`. */
export function reasonText({ formula, value, names }: Reason): string {
  const values = names.map((one) => `${one.name} = ${truncate(one.value, MAX_VALUE)}`).join(', ');
  return `${formula} is ${value}${values === '' ? '' : ` for ${values}`}`;
}

/** The maximum number of lines of context above the marked expression. */
const MAX_CONTEXT_LINES = 8;
/** The maximum number of marked lines. */
const MAX_MARKED_LINES = 12;

/**
 * Shows the expression that makes a property false, underlined in its source, with the values of
 * its bound variables.
 * @param property the location of the property
 */
export function reasonLines(
  reason: Reason,
  property: Loc | undefined,
  columns: number,
  colors: Colors,
): readonly string[] {
  const { loc, value, names } = reason;
  const isNear =
    property?.source.path === loc.source.path &&
    property.line <= loc.line &&
    loc.line - property.line <= MAX_CONTEXT_LINES;
  const first = isNear ? property.line : loc.line;
  const last = Math.min(loc.endLine, loc.line + MAX_MARKED_LINES - 1);
  const width = String(last).length;
  const room = Math.max(columns, MIN_COLUMNS) - width - 3;
  const indent = ' '.repeat(width + 3);
  const lines = loc.source.text.split(/\r?\n/).slice(first - 1, last);
  const shown = lines.flatMap((line, i): readonly string[] => {
    const n = first + i;
    if (n < loc.line) return [`${String(n).padStart(width)} | ${truncate(line, room)}`];
    const from = n === loc.line ? loc.col - 1 : line.search(/\S|$/);
    const to = n === loc.endLine ? loc.endCol - 1 : line.length;
    // A line that is too long first loses the text before the expression, and then the text after
    // it.
    const start = line.length <= room ? 0 : Math.min(from, Math.max(0, to - room + 6));
    const before = `${start > 0 ? '...' : ''}${line.slice(start, from)}`;
    const after = line.slice(to);
    const part = truncate(line.slice(from, to), room - before.length);
    const rest = room - before.length - part.length;
    const text = `${before}${colors.red(part)}${rest > 3 ? truncate(after, rest) : ''}`;
    return [
      `${String(n).padStart(width)} | ${text}`,
      `${indent}${' '.repeat(before.length)}${colors.red('^'.repeat(Math.max(1, part.length)))}`,
    ];
  });
  const values = names.map(
    (one) => `${indent}${one.name} = ${truncate(one.value, Math.max(MAX_VALUE, room))}`,
  );
  const more =
    loc.endLine > last ? [`${indent}and ${counted(loc.endLine - last, 'more line')}`] : [];
  return [
    `${formatLoc(loc)}: this part is ${value}${names.length === 0 ? '' : ', for'}`,
    ...values,
    ...shown,
    ...more,
  ];
}

/** The JSON document. @param steps the length of the random walks, if there are any */
export function answerDocument(
  answer: Answer,
  conclusion: Verdict,
  steps: number | undefined,
  command: string,
  explorer?: string,
): object {
  const {
    engine,
    version,
    property,
    message,
    error,
    complete,
    bound,
    actions,
    trace,
    seed,
    exit,
    search,
  } = answer;
  const isUnexpectedPass = answer.verdict === 'ok' && conclusion.outcome === 'failed';
  return {
    verdict: isUnexpectedPass ? 'unexpected' : verdictWord(answer, conclusion),
    ...verdictFields(conclusion),
    ...(engine === 'embedded' ? {} : { engine, version }),
    generated: answer.generated ?? null,
    distinct: answer.distinct ?? null,
    depth: answer.depth ?? null,
    complete,
    unchecked: answer.unchecked,
    unsound: answer.unsound,
    secondOpinion: answer.secondOpinion,
    seconds: roundSeconds(answer.seconds),
    cached: answer.cached,
    ...(search === undefined ? {} : { queue: search.queue, initial: search.initial }),
    property,
    reasons: answer.reasons?.map(reasonDocument),
    blocked: answer.blocked,
    message,
    ...(error === undefined ? {} : { error: errorDocument(error) }),
    bound,
    actions:
      actions &&
      Object.fromEntries(
        actions.map((a) => [
          a.name,
          { generated: a.generated, distinct: a.distinct, cutOff: a.cutOff },
        ]),
      ),
    ...(search?.coverage === undefined ? {} : { coverage: { actions: search.coverage } }),
    vacuous: search?.vacuous,
    vacuity: search?.vacuity?.map(vacuityDocument),
    audit: search?.audit,
    ...(search === undefined
      ? {}
      : { memory: search.memory, collisionProbability: search.collisionProbability }),
    ...(trace === undefined ? {} : { trace: traceDocument(answer, trace) }),
    ...(steps === undefined || seed === undefined
      ? {}
      : { simulation: { runs: answer.runs ?? null, depth: steps, seed } }),
    distributed: answer.distributed,
    exit,
    explorer,
    command,
  };
}

function traceDocument({ engine }: Answer, { itf, heap }: NonNullable<Answer['trace']>): unknown {
  // The embedded engine's description repeats the message, which is already in the document.
  return JSON.parse(
    writeItfTrace(engine === 'embedded' ? { ...itf, description: undefined } : itf, heap),
  );
}

export interface CheckReportOptions {
  /** Whether the engine only checks behaviours up to a length. */
  readonly bounded: boolean;
  /** The coverage below which the run fails. */
  readonly coverageRequired: CoverageDemand;
  /** Whether vacuity warnings are errors. */
  readonly failOnVacuity?: boolean | undefined;
  /** A link that opens the last state of the trace in the explorer. */
  readonly explorer?: string | undefined;
  readonly expected?: ExpectedEnd | undefined;
  /** The command that repeats the run. */
  readonly command: string;
}

export interface AnswerStyle extends PageStyle, Omit<CheckReportOptions, 'bounded'> {
  /** Print only the verdict and the cause of a failure. */
  readonly quiet?: boolean;
  /** Print every variable in each state of a trace. */
  readonly wholeStates?: boolean | undefined;
  /** Lines about files that were written. */
  readonly notes: readonly string[];
}

/** The verdict of the command. It is no pass if the model misses a demand of the options. */
export function answerVerdict(
  answer: Answer,
  subject: Subject,
  options: Omit<CheckReportOptions, 'bounded'>,
): Verdict {
  const verdict = withFacts(
    checkVerdict(answer, subject),
    commandFact('See it', options.explorer),
    commandFact('Repeat', options.command),
  );
  const { failure } = options.expected ?? {};
  if (failure !== undefined) return judge([...verdict.facts, failure]);
  if (answer.verdict !== 'ok') return verdict;

  const unmet = (demand: string): Verdict =>
    judge([
      ...verdict.facts,
      ...verdict.gaps,
      unfinished(`No violation was found, but ${demand}.`),
    ]);
  if (options.failOnVacuity === true && openVacuity(answer, subject).length > 0)
    return unmet('a property may hold vacuously (--fail-on-vacuity)');
  if (!meetsDemand(answer.search?.coverage ?? [], options.coverageRequired))
    return unmet('the required coverage of actions and guards was not reached');
  return verdict;
}

/** The answer as text. A failure ends with its path, its cause and the verdict. */
export function answerText(answer: Answer, subject: Subject, style: AnswerStyle): string {
  const { colors, columns, quiet, wholeStates: whole, coverageRequired, notes } = style;
  const { trace, search } = answer;
  const parts: string[] = [];
  if (!quiet && !isEvaluation(answer, subject))
    parts.push(countsText(answer), actionsText(answer, colors));

  const coverage = search?.coverage ?? (coverageRequired === false ? undefined : []);
  if (coverage !== undefined && !quiet) parts.push(coverageTable(coverage, undefined, colors));
  // Coverage that affects the exit code is printed even with --quiet.
  else if (coverage !== undefined && coverageRequired !== false)
    parts.push(coverageLine(coverage, undefined, colors));

  if (!quiet && trace !== undefined)
    parts.push(traceText(trace.heap, shownTrace(trace), { colors, columns, whole }).trimEnd());
  parts.push(causeText(answer, subject, style));

  const isFailure = style.failOnVacuity === true;
  const label = isFailure ? colors.red('Error') : colors.yellow('Warning');
  const vacuity =
    !quiet || isFailure || vacuityGaps(answer, subject).some(({ isAccepted }) => !isAccepted)
      ? openVacuity(answer, subject).map((warning) => `${label} ${vacuityLine(warning)}`)
      : [];
  const verdict = verdictText(answerVerdict(answer, subject, style), style);
  return joinBlocks([...parts, vacuity, notes, verdict]);
}

/** Whether the embedded engine evaluated only assumptions. */
function isEvaluation({ verdict, search }: Answer, { wanted }: Subject): boolean {
  return (
    search !== undefined &&
    (wanted?.behaves === false || (verdict === 'assumption' && search.initial === 0))
  );
}

/** The cause of a failure, with its location if there is one. */
function causeText(answer: Answer, subject: Subject, style: AnswerStyle): string {
  const { verdict, message = '', error, property, search } = answer;
  if (verdict === 'ok') return '';
  // The verdict quotes only the first line of a message.
  if (verdict === 'incomplete') return message.includes('\n') ? message : '';
  if (verdict === 'deadlock')
    return [deadlockText(answer.blocked), ...(style.quiet ? [] : [DEADLOCK_ADVICE])].join('\n');
  if (verdict === 'error' || unevaluated(answer, subject) !== undefined)
    return error?.render() ?? message;
  // The embedded engine's message already contains the error, so its violated property is shown
  // instead.
  if (search === undefined && error !== undefined) return error.render();

  const place = search === undefined ? undefined : subject.definitionOf(property);
  const reasons = (answer.reasons ?? []).flatMap((reason) =>
    reasonLines(reason, place, style.columns, style.colors),
  );
  const where = place === undefined || reasons.length > 0 ? reasons : [formatLoc(place)];
  return [message, ...where].join('\n');
}

/**
 * Converts a trace for printing. Steps without an action get a placeholder, so that only the first
 * state has no label.
 */
export function shownTrace({ itf, back }: NonNullable<Answer['trace']>): Trace {
  const label = (action: ItfAction | undefined): ActionLabel => ({
    name: action?.name ?? '(not named)',
    parameters: (action?.parameters ?? []).map((value, i) => ({ name: String(i), value })),
  });
  const states = itf.states.map(({ values, action }, i) => ({
    values,
    action: i === 0 ? undefined : label(action),
  }));
  const { vars: variables, loop } = itf;
  if (loop === undefined) return { variables, states };
  const stutters = back === undefined && loop === states.length - 1;
  return { variables, states, loop, back: stutters ? undefined : label(back) };
}

function countsText(answer: Answer): string {
  const { distinct, generated, depth, seconds, version, engine, search, complete } = answer;
  const row = (name: string, text: string): string => `${name.padEnd(10)} ${text}`;
  const states = [
    ...(distinct === undefined ? [] : [`${grouped(distinct)} distinct`]),
    ...(generated === undefined ? [] : [`${grouped(generated)} generated`]),
    ...(search === undefined || search.initial === 0 ? [] : [`${grouped(search.initial)} initial`]),
    ...(search === undefined || search.queue === 0
      ? []
      : [`${grouped(search.queue)} not yet expanded`]),
  ];
  const rate =
    search === undefined || distinct === undefined || seconds === 0
      ? ''
      : ` (${grouped(distinct / seconds)} distinct states per second)`;
  return [
    ...(states.length === 0 ? [] : [row('states', states.join(', '))]),
    ...(depth === undefined ? [] : [row('depth', grouped(depth))]),
    row('time', `${duration(seconds)}${answer.cached ? ' when the result was stored' : rate}`),
    ...(engine === 'embedded' ? [] : [row('engine', `${ENGINE_TITLES[engine]} ${version}`)]),
    ...(answer.distributed === undefined
      ? []
      : [row('workers', grouped(answer.distributed.workers))]),
    ...memoryText(answer).map((text) => row('memory', text)),
    ...(search === undefined || !complete
      ? []
      : [row('collision', collisionText(search.collisionProbability))]),
  ].join('\n');
}

/** The memory use. An aborted search reports none. */
function memoryText({ search, distinct = 0 }: Answer): readonly string[] {
  if (search === undefined) return [];
  const { visited, frontier, values } = search.memory;
  const used = visited + frontier + values;
  return used === 0
    ? []
    : [
        `${bytes(used)}${distinct >= MIN_STATES_FOR_SIZE ? ` (${grouped(used / distinct)} bytes per state)` : ''}`,
      ];
}

function collisionText(p: number): string {
  const chance = p === 0 ? '0' : p.toExponential(1).toUpperCase();
  return `${chance}, an optimistic estimate of the probability that two states have the same fingerprint`;
}

function actionsText({ actions = [], search, complete }: Answer, colors: Colors): string {
  if (actions.length === 0) return '';
  const name = Math.max('action'.length, ...actions.map((a) => a.name.length));
  const cell = (text: string): string => text.padStart(15);
  const missing = search === undefined || complete ? 'never taken' : 'not yet taken';
  const lines = actions.map((a) => {
    const line = `${a.name.padEnd(name)} ${cell(grouped(a.generated))} ${cell(grouped(a.distinct))}`;
    if (isTaken(a)) return line;
    return colors.yellow(`${line}   ${a.generated === 0 ? missing : 'all leave the constraints'}`);
  });
  const head = colors.bold(`${'action'.padEnd(name)} ${cell('steps')} ${cell('new states')}`);
  return [head, ...lines].join('\n');
}

/** Reports that TLC or Apalache failed. @returns the exit code */
export function engineFailed({ io }: Host, error: EngineFailure, json: boolean): number {
  io.err(`${colorsFor(io.colors).red('error:')} ${error.message}\n`);
  if (error.output !== '')
    io.err(
      `The last output of ${ENGINE_TITLES[error.engine]}:\n${error.output.replaceAll(/^/gm, '  ')}\n`,
    );
  if (json) {
    const document = {
      verdict: 'error',
      ...verdictFields(errorVerdict(error.message, EXIT.engine)),
      error: { class: 'engine', message: error.message },
    };
    io.out(`${JSON.stringify(document)}\n`);
  }
  return EXIT.engine;
}
