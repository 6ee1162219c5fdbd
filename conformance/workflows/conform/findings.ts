/**
 * Converts the result of `lockstep conform` into findings: one for each model, and one for each
 * requirement on all models of a binding together.
 */
import { stripVTControlCharacters } from 'node:util';
import { type CoverageDemand, meetsDemand } from '../../checker/index.ts';
import { type DivergenceDocument, excerptLines, type SourceExcerpt } from '../../runner/index.ts';
import {
  colorsFor,
  coverageFinding,
  type Exhibits,
  type Finding,
  NO_EXHIBITS,
  type Place,
  parsePlace,
  problemFinding,
  protocolTable,
  type Report,
  staleFindings,
  type TraceStep,
} from '../../runner/index-node.ts';
import { type ConformReport, detailsOf, type ModelReport, ruleOf } from './model-report.ts';
import { isExample, sameBug } from './same-bug.ts';
import { conformVerdict } from './verdict.ts';
import { modelVerdict, wordOf } from './verdict-models.ts';

/** Converts a report to findings. @param coverageRequired the coverage below which the run fails */
export function conformReport(report: ConformReport, coverageRequired: CoverageDemand): Report {
  const bindings = [...new Set(report.models.map((m) => m.binding))];
  const findings = [
    ...report.models.map((model) => sharedFinding(report.models, model)),
    ...bindings.flatMap((binding) => actionFindings(report, binding)),
    ...staleFindings('acceptances', report.stale ?? []),
    ...(coverageRequired === false ? [] : coverageFindings(report, coverageRequired)),
  ];
  return {
    findings,
    verdict: conformVerdict(report),
    command: report.command,
    exhibits: () => exhibitsOf(report),
  };
}

function exhibitsOf({ models, coverage = [] }: ConformReport): Exhibits {
  const examples = models.filter((model) => isExample(models, model));
  const counted = coverage.some((c) => c.actions.length > 0);
  return {
    ...NO_EXHIBITS,
    causes: examples.flatMap(causeExhibits),
    models: models.map(modelExhibit),
    coverage: counted ? coverage : [],
    actions: counted
      ? []
      : models.map((m) => ({
          of: m.name,
          actions: [...m.result.actions].map(([name, count]) => ({ name, count })),
        })),
    ways: examples.flatMap(({ name, way }) => (way === undefined ? [] : [{ title: name, way }])),
  };
}

/** The page opens with at most this many changes on each side. The whole report has all. */
const MAX_DIFFERENCES = 4;

function causeExhibits({ name, divergence }: ModelReport): NonNullable<Exhibits['causes']> {
  if (divergence === undefined) return [];
  const {
    step,
    path,
    specExcerpt,
    codeExcerpt,
    guards = [],
    guardValues = [],
    stack = [],
  } = divergence;

  const falseGuards = guards.flatMap((guard, i) => [
    `False guard: ${guard}`,
    ...(guardValues[i] ?? []),
  ]);
  const frames = stack.map((frame, i) => `${i === 0 ? 'Thrown at' : 'from'} ${frame}`);
  const side = (caption: string, excerpt: SourceExcerpt | undefined, notes: readonly string[]) =>
    excerpt === undefined
      ? []
      : [{ caption: `${caption}: ${excerpt.file}`, lines: excerptLines(excerpt), notes }];
  const sides = [
    ...side('Specification', specExcerpt, [...falseGuards, ...resultLines(divergence, 'spec')]),
    ...side('Code', codeExcerpt, [...frames, ...resultLines(divergence, 'code')]),
  ];

  const where =
    step === null
      ? 'the initial state'
      : divergence.mayBeUnreachable
        ? step
        : `step ${path.length + 1}, ${step}`;
  return sides.length === 0 ? [] : [{ title: `${name}: ${where}`, sides }];
}

/** The values that differ after the step, if this side takes it. */
function resultLines(
  { next, differences }: DivergenceDocument,
  side: 'spec' | 'code',
): readonly string[] {
  if (next[side] === null) return [];
  const lines = differences.map((one) => {
    const { path, spec, code } = one;
    if (spec !== null && code !== null) return `Result: ${path} = ${one[side]}`;
    return `Result: ${path} ${one[side] === null ? 'lacks' : 'has'} ${spec ?? code}`;
  });
  const more = lines.length - MAX_DIFFERENCES;
  return more > 0 ? [...lines.slice(0, MAX_DIFFERENCES), `and ${more} more`] : lines;
}

function modelExhibit(model: ModelReport): Exhibits['models'][number] {
  const { name, binding, result, bounds } = model;
  const { states, transitions: steps, depth, seconds, levels = [] } = result;
  return {
    name,
    of: binding,
    verdict: wordOf(model),
    good: modelVerdict(model) === 'identical',
    states,
    steps,
    depth,
    seconds,
    bounds,
    levels,
  };
}

/** Models with the same bug fail with the same problem, which the reporters then show once. */
function sharedFinding(models: readonly ModelReport[], model: ModelReport): Finding {
  const own = modelFinding(model);
  const { example, others } = sameBug(models, model);
  const told = modelFinding(example);
  if (others.length === 0 || !('problem' in own && 'problem' in told)) return own;

  const details = `${told.problem.details}\n\nThis example is from ${example.name}.`;
  return { ...own, problem: { ...told.problem, details } };
}

function modelFinding(model: ModelReport): Finding {
  const { name, binding, result, divergence } = model;
  const of = { suite: binding, name, seconds: result.seconds, cached: model.cached };
  const whole = specOf(model);
  const details = stripVTControlCharacters(detailsOf(model)).trimEnd();
  if (result.violation !== undefined) {
    return problemFinding(of, 'failed', {
      rule: ruleOf(result.violation),
      message: result.message ?? '',
      places: [parsePlace(result.violation.source)],
      details,
    });
  }
  if (result.verdict === 'identical') return { ...of, verdict: 'passed' };
  if (result.verdict === 'incomplete') {
    const { message = 'the check is incomplete' } = result;
    return problemFinding(of, 'error', { rule: 'incomplete', message, places: whole, details });
  }
  const message = divergence?.message ?? result.message ?? 'specification and code differ';
  const more = divergence && {
    places: placesOf(divergence, whole),
    trace: stepsOf(divergence, whole[0]),
    explorer: divergence.explorer,
  };
  return problemFinding(of, 'failed', { rule: 'divergence', message, details, ...more });
}

/** The first line of the specification, as the location of a problem that has no better one. */
function specOf(model: ModelReport | undefined): readonly Place[] {
  return model === undefined || model.spec === '' ? [] : [{ file: model.spec, line: 1 }];
}

/** The code comes first, because it changes more often than the specification. */
function placesOf(
  { codeSource, specSource }: DivergenceDocument,
  otherwise: readonly Place[],
): readonly Place[] {
  const place = (text: string | null, role: string): readonly Place[] =>
    text === null ? [] : [{ ...parsePlace(text), role }];
  const places = [...place(codeSource, 'code'), ...place(specSource, 'specification')];
  return places.length > 0 ? places : otherwise;
}

/**
 * The steps of a divergence, each with its location. The initial state gets the location `whole`.
 */
function stepsOf(
  { path, pathSources, step, specSource, mayBeUnreachable }: DivergenceDocument,
  whole: Place | undefined,
): readonly TraceStep[] {
  const at = (text: string | null | undefined): Place | undefined =>
    typeof text === 'string' ? parsePlace(text) : undefined;
  const taken = path.map(
    (label, i): TraceStep => ({
      label: label ?? 'an internal step of the code',
      place: at(pathSources[i]),
    }),
  );
  return [
    { label: mayBeUnreachable ? 'a state that may be unreachable' : 'initial state', place: whole },
    ...taken,
    ...(step === null ? [] : [{ label: step, place: at(specSource) }]),
  ];
}

/** Says that every action is taken. An untaken one is reported with the other gaps. */
function actionFindings({ models, untaken }: ConformReport, binding: string): readonly Finding[] {
  const isTaken =
    untaken?.every((one) => one.binding !== binding) === true &&
    models.every(
      (m) => m.binding !== binding || (m.result.verdict === 'identical' && !m.tracesOnly),
    );
  return isTaken
    ? [{ suite: binding, name: 'every action is taken', seconds: 0, verdict: 'passed' }]
    : [];
}

function coverageFindings(
  { coverage = [], models }: ConformReport,
  required: CoverageDemand,
): readonly Finding[] {
  return coverage.map((covered): Finding => {
    const { protocol, full, actions } = covered;
    const places = specOf(
      models.find((m) => m.binding === protocol || m.binding.split('/')[0] === protocol),
    );
    return coverageFinding(protocol, meetsDemand(actions, required), full, places, () =>
      protocolTable(covered, colorsFor(false)),
    );
  });
}
