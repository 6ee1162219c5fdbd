/**
 * Converts the answer of any engine into findings: one for each property, and one for the search
 * itself.
 */

import { basename } from 'node:path';
import { type CoverageDemand, meetsDemand, summarizeCoverage } from '../../checker/index.ts';
import { type Answer, ENGINE_TITLES, type EngineFailure } from '../../engines/index.ts';
import {
  actionText,
  covers,
  errorVerdict,
  hasLimits,
  openVacuity,
  type SpaceTime,
  type Subject,
  spaceTime,
  staleInConfig,
  unevaluated,
  vacuityGaps,
} from '../../runner/index.ts';
import {
  colorsFor,
  coverageFinding,
  coverageTable,
  type Exhibits,
  type Finding,
  NO_EXHIBITS,
  type Place,
  type Problem,
  placeAt,
  problemFinding,
  type Report,
  staleFindings,
  type TraceStep,
} from '../../runner/index-node.ts';
import { vacuityProblem } from '../../workflows/index.ts';
import { EXIT } from '../shared/host.ts';
import {
  answerVerdict,
  type CheckReportOptions,
  reasonLines,
  reasonText,
  shownTrace,
} from './check.ts';
import { deadlockText } from './deadlock.ts';
import { traceText } from './trace.ts';

/** One check. `property` is its name in the engine's answer. */
interface Item {
  readonly name: string;
  readonly property: string | undefined;
}

const DEADLOCK: Item = { name: 'no deadlock', property: undefined };
/** The line width for traces in documents. */
const COLUMNS = 100;

export function checkReport(answer: Answer, subject: Subject, options: CheckReportOptions): Report {
  const { search, engine } = answer;
  const suite = `${subject.module} (${subject.config})${engine === 'embedded' ? '' : ` by ${ENGINE_TITLES[engine]}`}`;
  const findings = [
    ...searchFindings(suite, answer, subject, options),
    ...expectationFindings(suite, subject, options.expected),
    ...staleFindings(suite, staleInConfig(answer, subject)),
    ...coverageFindings(suite, answer, subject.spec, options.coverageRequired),
    ...vacuityFindings(suite, answer, subject, options.failOnVacuity === true),
  ].map((finding) => (answer.cached ? { ...finding, cached: answer.cached } : finding));
  const report = {
    findings,
    verdict: answerVerdict(answer, subject, options),
    command: options.command,
  };
  return search === undefined
    ? report
    : { ...report, exhibits: () => exhibitsOf(answer, search, subject) };
}

/** The report for an engine that failed. */
export function failureReport(
  { engine, message, output }: EngineFailure,
  module: string,
  command: string,
): Report {
  const suite = `${module} by ${ENGINE_TITLES[engine]}`;
  const finding = problemFinding({ suite, name: 'the run', seconds: 0 }, 'error', {
    rule: 'engine',
    message,
    details: output,
  });
  return { findings: [finding], verdict: errorVerdict(message, EXIT.engine), command };
}

function exhibitsOf(
  answer: Answer,
  { coverage, levels = [] }: NonNullable<Answer['search']>,
  subject: Subject,
): Exhibits {
  const { verdict, trace, distinct = 0, generated = 0, depth = 0, seconds, actions = [] } = answer;
  const of = subject.module;
  const name = `${of} (${basename(subject.config)})`;
  const bounds = subject.bounds ?? '';
  return {
    ...NO_EXHIBITS,
    models: [
      {
        name,
        of,
        verdict,
        good: verdict === 'ok',
        states: distinct,
        steps: generated,
        depth,
        seconds,
        bounds,
        levels,
      },
    ],
    coverage:
      coverage === undefined
        ? []
        : [{ protocol: of, full: summarizeCoverage(coverage).full, actions: coverage }],
    actions:
      coverage === undefined
        ? [{ of, actions: actions.map((a) => ({ name: a.name, count: a.generated })) }]
        : [],
    ways: trace === undefined ? [] : [{ title: name, way: wayOf(trace) }],
  };
}

function wayOf(trace: NonNullable<Answer['trace']>): SpaceTime {
  const { variables, states } = shownTrace(trace);
  const steps = states.map(({ action, values }) => ({
    label: actionText(trace.heap, action),
    action,
    values,
  }));
  return spaceTime(trace.heap, variables, steps);
}

/**
 * One search checks all properties at once, so its time goes to the finding for the search, or to
 * the violated property.
 */
function searchFindings(
  suite: string,
  answer: Answer,
  subject: Subject,
  { bounded, explorer }: CheckReportOptions,
): readonly Finding[] {
  const { verdict, property, seconds } = answer;
  const search: Item = { name: searchName(answer, subject, bounded), property: undefined };
  const items = itemsOf(answer, subject);
  const of = (item: Item, time = 0): Pick<Finding, 'suite' | 'name' | 'seconds'> => ({
    suite,
    name: item.name,
    seconds: time,
  });
  const undecided =
    (message: string) =>
    (item: Item): Finding => ({ ...of(item), verdict: 'undecided', message });
  switch (verdict) {
    case 'ok': {
      const untested = vacuityGaps(answer, subject).map(({ name }) => name);
      const findingOf = (item: Item): Finding => {
        if (!covers(answer, item === DEADLOCK ? 'deadlock' : item.name))
          return undecided(`${ENGINE_TITLES[answer.engine]} did not check it`)(item);
        return untested.some((name) => name === item.property)
          ? undecided('the model never tests it')(item)
          : { ...of(item), verdict: 'passed' };
      };
      const doubts = (answer.unsound === undefined ? [] : [answer.unsound]).map((message) =>
        problemFinding({ suite, name: 'the version of the engine', seconds: 0 }, 'noted', {
          rule: 'unsound',
          message,
          places: [{ file: subject.spec, line: 1 }],
        }),
      );
      return [{ ...of(search, seconds), verdict: 'passed' }, ...items.map(findingOf), ...doubts];
    }
    case 'incomplete': {
      const problem = problemOf(answer, subject);
      return [search, ...items].map((item) =>
        problemFinding(of(item, item === search ? seconds : 0), 'error', problem),
      );
    }
    case 'error': {
      const ended = problemFinding(of(search, seconds), 'error', {
        ...problemOf(answer, subject),
        explorer,
      });
      return [ended, ...items.map(undecided('the search ended with an error'))];
    }
    default: {
      const known =
        verdict === 'deadlock' ? DEADLOCK : items.find((item) => item.property === property);
      const failed = known ?? { name: property ?? verdict, property };
      const others = [search, ...items].filter((item) => item !== failed);
      const unknown = unevaluated(answer, subject);
      return [
        problemFinding(of(failed, seconds), unknown === undefined ? 'failed' : 'error', {
          ...problemOf(answer, subject),
          explorer,
        }),
        ...others.map(undecided(unknown ?? `the search ended at the violation of ${failed.name}`)),
      ];
    }
  }
}

function searchName(answer: Answer, subject: Subject, bounded: boolean): string {
  const { wanted, steps } = subject;
  if (wanted?.behaves === false) return 'evaluation';
  if (steps !== undefined) return 'random walks';
  if (hasLimits(answer, subject)) return 'the searched states';
  return bounded ? 'all behaviours up to a length' : 'all reachable states';
}

/**
 * The checks of a model. Other engines do not list their assumptions, so only a violated one
 * appears.
 */
function itemsOf({ verdict, property }: Answer, { deadlock, wanted }: Subject): readonly Item[] {
  const named = (what: string, names: readonly string[]): readonly Item[] =>
    [...new Set(names)].map((name) => ({ name: `${what} ${name}`, property: name }));
  const violated =
    verdict === 'assumption' &&
    property !== undefined &&
    wanted?.postconditions.includes(property) !== true
      ? [property]
      : [];
  const assumptions = named('assumption', wanted?.assumptions ?? violated);
  if (wanted === undefined) return assumptions;
  return [
    ...assumptions,
    ...named('invariant', wanted.invariants),
    ...named('property', wanted.properties),
    ...(deadlock && wanted.behaves ? [DEADLOCK] : []),
    ...named('postcondition', wanted.postconditions),
  ];
}

/** The problem of a search that did not pass. */
function problemOf(
  answer: Answer,
  subject: Subject,
): Partial<Problem> & Pick<Problem, 'rule' | 'message'> {
  const { verdict, property, error, message, search } = answer;
  const whole: Place = { file: subject.spec, line: 1 };
  const at = (name: string | undefined): readonly Place[] => {
    const loc = subject.definitionOf(name) ?? subject.formulaOf(name);
    if (loc !== undefined) return [placeAt(loc)];
    return search === undefined ? [whole] : [];
  };
  const unknown = unevaluated(answer, subject);
  const failure = (text: string): ReturnType<typeof problemOf> => ({
    rule: error?.errorClass ?? 'evaluation',
    message: text,
    places: [error?.loc === undefined ? whole : placeAt(error.loc)],
    ...detailsOf(answer, subject, error?.render()),
  });
  if (unknown !== undefined) return failure(`${unknown}: ${error?.message}`);
  switch (verdict) {
    case 'ok':
    case 'incomplete':
      return {
        rule: 'incomplete',
        message: message ?? 'the search is incomplete',
        places: [whole],
      };
    case 'error':
      return failure(error?.message ?? message ?? 'the specification cannot be evaluated');
    case 'deadlock': {
      const text = 'Deadlock: a state without a successor is reached';
      return {
        rule: verdict,
        message: text,
        places: at(subject.wanted?.next),
        ...detailsOf(answer, subject, deadlockText(answer.blocked)),
      };
    }
    default: {
      // The embedded engine's message already contains the error, and the location of the property
      // is more useful.
      const shown = search === undefined ? error : undefined;
      const places = shown?.loc === undefined ? at(property) : [placeAt(shown.loc)];
      const text = message ?? `${property ?? 'a property'} is violated`;
      // The message has only the innermost reason, which is the most specific. The details list all
      // of them.
      const reasons = (answer.reasons ?? []).map(reasonText);
      const marked = (answer.reasons ?? []).flatMap((reason) =>
        reasonLines(reason, subject.definitionOf(property), COLUMNS, colorsFor(false)),
      );
      const details = detailsOf(answer, subject, shown?.render() ?? marked.join('\n'));
      return {
        rule: verdict,
        message: [text, ...reasons.slice(-1)].join(': '),
        places,
        ...details,
      };
    }
  }
}

/** The steps of the trace, and the full text report. */
function detailsOf(
  { trace }: Answer,
  subject: Subject,
  error = '',
): Pick<Problem, 'trace' | 'details'> {
  if (trace === undefined) return { trace: [], details: error };
  const shown = shownTrace(trace);
  const steps = shown.states.map(({ action }, i): TraceStep => {
    const name = i === 0 ? subject.wanted?.init : action?.name;
    const loc = subject.definitionOf(name) ?? (i === 0 ? subject.formulaOf(name) : undefined);
    return { label: actionText(trace.heap, action), place: loc && placeAt(loc) };
  });
  const text = traceText(trace.heap, shown, {
    colors: colorsFor(false),
    columns: COLUMNS,
  }).trimEnd();
  return { trace: steps, details: [error, text].filter((part) => part !== '').join('\n\n') };
}

function expectationFindings(
  suite: string,
  { config }: Subject,
  expected: CheckReportOptions['expected'],
): readonly Finding[] {
  if (expected?.failure === undefined) return [];
  const isError = expected.met === null;
  return [
    problemFinding(
      { suite, name: 'the expected verdict', seconds: 0 },
      isError ? 'error' : 'failed',
      {
        rule: isError ? 'config' : 'unexpected',
        message: expected.message,
        places: [{ file: config, line: 1 }],
      },
    ),
  ];
}

/** With --require-coverage, coverage affects the exit code, so it gets its own finding. */
function coverageFindings(
  suite: string,
  { verdict, search }: Answer,
  spec: string,
  coverageRequired: CoverageDemand,
): readonly Finding[] {
  if (coverageRequired === false || verdict !== 'ok') return [];
  const coverage = search?.coverage ?? [];
  const details = (): string => coverageTable(coverage, undefined, colorsFor(false));
  const { full } = summarizeCoverage(coverage);
  return [
    coverageFinding(
      suite,
      meetsDemand(coverage, coverageRequired),
      full,
      [{ file: spec, line: 1 }],
      details,
    ),
  ];
}

function vacuityFindings(
  suite: string,
  answer: Answer,
  subject: Subject,
  isFailure: boolean,
): readonly Finding[] {
  return openVacuity(answer, subject).map((warning) => {
    const { property, loc } = warning;
    const name = `vacuity of ${property}${loc === undefined ? '' : ` at ${loc.line}:${loc.col}`}`;
    return problemFinding(
      { suite, name, seconds: 0 },
      isFailure ? 'failed' : 'noted',
      vacuityProblem(warning, subject),
    );
  });
}
