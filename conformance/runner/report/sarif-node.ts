/**
 * A run as SARIF 2.1.0, the form in which code scanning shows problems beside the code.
 * https://docs.oasis-open.org/sarif/sarif/v2.1.0/sarif-v2.1.0.html
 */

import { createHash } from 'node:crypto';
import { isAbsolute, sep } from 'node:path';
import { pathToFileURL } from 'node:url';
import { terminalText } from '../../support/index.ts';
import { isAddress, type Place, problemsOf, RULES, type RuleId, type Run, type SharedProblem, type TraceStep } from './finding.ts';

/** The conventional name for the root of relative paths. */
const ROOT = '%SRCROOT%';

const ruleIds: readonly string[] = Object.keys(RULES);

/** These problems concern the run and not the user's files, so they are never results. */
const RUN_PROBLEMS: readonly RuleId[] = ['usage', 'engine', 'internal'];
/** These problems prevent a verdict. They are reported as notifications of the run. */
const NO_VERDICT: readonly RuleId[] = [...RUN_PROBLEMS, 'incomplete', 'parse', 'config', 'evaluation', 'unsupported'];

/** Renders one run, with a result for each problem in the specification or the code. */
export function sarif(run: Run): string {
  const problems = problemsOf(run);
  const unanswered = problems.filter((p) => NO_VERDICT.includes(p.problem.rule));
  const cached = run.findings.flatMap((f) => (f.cached ? `${f.suite}: ${f.name}` : []));
  const document = {
    $schema: 'https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json',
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
              defaultConfiguration: { level: 'error' },
            })),
          },
        },
        columnKind: 'utf16CodeUnits',
        originalUriBaseIds: { [ROOT]: { description: { text: 'The root of the sources: the folder of the run.' } } },
        invocations: [
          {
            commandLine: run.command,
            exitCode: run.exitCode,
            executionSuccessful: unanswered.length === 0,
            toolExecutionNotifications: unanswered.map(notification),
          },
        ],
        results: problems.filter(isResult).map(result),
        ...(cached.length > 0 && { properties: { cached } }),
      },
    ],
  };
  return terminalText(`${JSON.stringify(document, undefined, 2)}\n`);
}

/** A violation is always a result. A problem that prevents a verdict is a result only if it has a location, because code scanning needs one. */
function isResult({ problem: { rule, places } }: SharedProblem): boolean {
  return !RUN_PROBLEMS.includes(rule) && (places.length > 0 || !NO_VERDICT.includes(rule));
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
  const properties = { ...(details === '' ? {} : { details }), ...(explorer === undefined ? {} : { explorer }) };
  const [first, ...others] = places;
  const identity = fingerprint([rule, suite, ...names]);
  return {
    ruleId: rule,
    ruleIndex: ruleIds.indexOf(rule),
    level: isNoted ? (rule === 'changed' ? 'note' : 'warning') : 'error',
    message: messageOf(`${suite}: ${names.join(', ')}: ${message}`),
    locations: first === undefined ? [] : [location(first)],
    ...(others.length === 0 ? {} : { relatedLocations: others.map((place, i) => ({ id: i + 1, ...location(place, place.role) })) }),
    // Code scanning rejects a step without a file, so a result without a location gets no code flow.
    ...(trace.length === 0 || first === undefined
      ? {}
      : { codeFlows: [{ threadFlows: [{ locations: trace.map((step, i) => flowLocation(step, i, { file: first.file, line: 1 })) }] }] }),
    // The fingerprint covers the rule, the model and the check, so it is stable when lines move or values change. GitHub reads only
    // `primaryLocationLineHash`, whose default would be the same for two models that violate one invariant.
    partialFingerprints: { 'lockstepCheck/v1': identity, primaryLocationLineHash: `${identity.slice(0, 16)}:1` },
    ...(explorer === undefined || !isAddress(explorer) ? {} : { hostedViewerUri: explorer }),
    ...(Object.keys(properties).length === 0 ? {} : { properties }),
  };
}

/** @param otherwise the location for a step that has none */
function flowLocation({ label, place }: TraceStep, index: number, otherwise: Place): unknown {
  return { location: { ...location(place ?? otherwise), message: messageOf(label) }, executionOrder: index + 1 };
}

function location({ file, line, column }: Place, role?: string): Readonly<Record<string, unknown>> {
  const region = line === undefined ? {} : { region: { startLine: line, ...(column === undefined ? {} : { startColumn: column }) } };
  return {
    physicalLocation: { artifactLocation: artifact(file), ...region },
    ...(role === undefined ? {} : { message: { text: role } }),
  };
}

function artifact(file: string): unknown {
  if (isAbsolute(file)) return { uri: pathToFileURL(file).href };
  return { uri: file.split(sep).map(encodeURIComponent).join('/'), uriBaseId: ROOT };
}

function fingerprint(parts: readonly string[]): string {
  return createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 32);
}
