/**
 * A run as SARIF 2.1.0, the form in which code scanning shows problems beside the code.
 * https://docs.oasis-open.org/sarif/sarif/v2.1.0/sarif-v2.1.0.html
 */

import { isAbsolute, sep } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import { counted, terminalText } from '../../support/index.ts';
import { sha256 } from '../../support/index-node.ts';
import {
  isAddress,
  type Place,
  problemsOf,
  RULES,
  type RuleId,
  type Run,
  type SharedProblem,
  type TraceStep,
} from './finding.ts';
import { shortened } from './github.ts';

/** The conventional name for the root of relative paths. */
const ROOT = '%SRCROOT%';

const HELP = 'The output of the run shows the details, and the command that repeats it.';

const ruleIds: readonly string[] = Object.keys(RULES);

/** These problems concern the run and not the user's files, so they are never results. */
const RUN_PROBLEMS: readonly RuleId[] = ['usage', 'engine', 'internal'];
/** These problems prevent a verdict. They are reported as notifications of the run. */
const NO_VERDICT: readonly RuleId[] = [
  ...RUN_PROBLEMS,
  'incomplete',
  'parse',
  'config',
  'evaluation',
  'unsupported',
];

/**
 * Code scanning shows this many results, steps of a result and locations of a result. It rejects a
 * file with far more, or with more bytes after compression.
 * https://docs.github.com/en/code-security/code-scanning/troubleshooting-sarif-uploads/results-exceed-limit
 */
const MAX = { results: 5000, steps: 1000, locations: 100, bytes: 10_000_000 } as const;

/**
 * Renders one run, with a result for each problem in the specification or the code. Failures take
 * precedence over remarks.
 */
export function sarif(run: Run): string {
  const problems = problemsOf(run).toSorted((a, b) => Number(a.isNoted) - Number(b.isNoted));
  for (let count = Math.min(problems.length, MAX.results); ; count = Math.floor(count / 2)) {
    const text = documentOf(run, problems, count);
    if (count === 0 || gzipSync(text).length <= MAX.bytes) return text;
  }
}

/** @param count how many of the problems to include */
function documentOf(run: Run, problems: readonly SharedProblem[], count: number): string {
  const shown = problems.slice(0, count);
  const isNotified = (one: SharedProblem): boolean =>
    NO_VERDICT.includes(one.problem.rule) || !isResult(one);
  const omitted = `This file omits ${counted(problems.length - count, 'problem')}, because code scanning limits its size.`;
  const cached = run.findings.flatMap((f) => (f.cached ? `${f.suite}: ${f.name}` : []));
  const document = {
    $schema:
      'https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json',
    version: '2.1.0',
    runs: [
      {
        tool: {
          driver: {
            name: 'lockstep',
            version: run.version,
            rules: Object.entries(RULES).map(([id, text]) => ({
              id,
              shortDescription: { text },
              fullDescription: { text },
              help: { text: `${text} ${HELP}` },
              defaultConfiguration: { level: 'error' },
            })),
          },
        },
        columnKind: 'utf16CodeUnits',
        originalUriBaseIds: {
          [ROOT]: { description: { text: 'The root of the sources: the folder of the run.' } },
        },
        invocations: [
          {
            commandLine: run.command,
            exitCode: run.exitCode,
            executionSuccessful: !problems.some(isNotified),
            toolExecutionNotifications: [
              ...shown.filter(isNotified).map(notification),
              ...(count < problems.length
                ? [{ level: 'warning', message: messageOf(omitted) }]
                : []),
            ],
          },
        ],
        results: shown.filter(isResult).map(result),
        ...(cached.length > 0 && { properties: { cached } }),
      },
    ],
  };
  return terminalText(`${JSON.stringify(document, undefined, 2)}\n`);
}

/**
 * Code scanning rejects the whole file if a result has no location, so such a problem becomes a
 * notification of a failed run.
 */
function isResult({ problem: { rule, places } }: SharedProblem): boolean {
  return !RUN_PROBLEMS.includes(rule) && places.length > 0;
}

/** Escapes brackets, because SARIF would read `[text](target)` as a link. */
function messageOf(text: string): unknown {
  return { text: text.includes('](') ? text.replace(/[\\[\]]/g, '\\$&') : text };
}

function notification({ problem }: SharedProblem): unknown {
  const { rule, message, places } = problem;
  return {
    level: 'error',
    message: messageOf(message),
    associatedRule: { id: rule, index: ruleIds.indexOf(rule) },
    locations: places.slice(0, 1).map((place) => location(place)),
  };
}

function result({ suite, names, problem, isNoted }: SharedProblem): unknown {
  const { rule, message, places, trace, details, explorer } = problem;
  const properties = {
    ...(details === '' ? {} : { details: shortened(details) }),
    ...(explorer === undefined ? {} : { explorer }),
  };
  const [first, ...others] = places.slice(0, MAX.locations);
  const identity = sha256(JSON.stringify([rule, suite, ...names])).slice(0, 32);
  return {
    ruleId: rule,
    ruleIndex: ruleIds.indexOf(rule),
    level: isNoted ? (rule === 'changed' ? 'note' : 'warning') : 'error',
    message: messageOf(shortened(`${suite}: ${names.join(', ')}: ${message}`)),
    locations: first === undefined ? [] : [location(first)],
    ...(others.length === 0
      ? {}
      : {
          relatedLocations: others.map((place, i) => ({
            id: i + 1,
            ...location(place, place.role),
          })),
        }),
    ...(trace.length === 0 || first === undefined
      ? {}
      : { codeFlows: [{ threadFlows: [{ locations: flowOf(trace, { file: first.file }) }] }] }),
    // The fingerprint covers the rule, the model and the check, so it is stable when lines move or
    // values change. GitHub reads only `primaryLocationLineHash`, whose default would be the same
    // for two models that violate one invariant.
    partialFingerprints: {
      'lockstepCheck/v1': identity,
      primaryLocationLineHash: `${identity.slice(0, 16)}:1`,
    },
    ...(explorer === undefined || !isAddress(explorer) ? {} : { hostedViewerUri: explorer }),
    ...(Object.keys(properties).length === 0 ? {} : { properties }),
  };
}

/**
 * A long trace keeps its end, where the problem is.
 * @param otherwise the location for a step that has none
 */
function flowOf(trace: readonly TraceStep[], otherwise: Place): readonly unknown[] {
  const omitted = Math.max(0, trace.length - MAX.steps);
  return trace.slice(omitted).map(({ label, place }, i) => {
    const text =
      i === 0 && omitted > 0 ? `${label} (after ${counted(omitted, 'omitted step')})` : label;
    return {
      location: { ...location(place ?? otherwise), message: messageOf(text) },
      executionOrder: omitted + i + 1,
    };
  });
}

/** Code scanning requires both ends of a region. */
function location(
  { file, line = 1, column = 1, endColumn = 0 }: Place,
  role?: string,
): Readonly<Record<string, unknown>> {
  const region = {
    startLine: line,
    startColumn: column,
    endLine: line,
    endColumn: Math.max(column, endColumn),
  };
  return {
    physicalLocation: { artifactLocation: artifact(file), region },
    ...(role === undefined ? {} : { message: { text: role } }),
  };
}

function artifact(file: string): unknown {
  if (isAbsolute(file)) return { uri: pathToFileURL(file).href };
  return { uri: file.split(sep).map(encodeURIComponent).join('/'), uriBaseId: ROOT };
}
