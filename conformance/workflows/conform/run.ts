/** Turns the result of a model's check into its report, and explains a divergence. */
import { resolve } from 'node:path';
import {
  compileProgram,
  type Model,
  orUndefined,
  plainLayout,
  withoutProperties,
} from '../../checker/index.ts';
import {
  endOf,
  forCommand,
  linkInFiles,
  linkInProtocol,
  linkText,
  machineFor,
  type StepDifference,
  stepDifference,
  wordsFor,
} from '../../explorer/index.ts';
import {
  boundsText,
  type Divergence,
  divergenceDiagram,
  divergenceDocument,
  divergenceText,
  divergenceTrace,
  LAST_STEPS,
  type LockstepProgress,
  type LockstepResult,
  limitTexts,
  NOTHING,
  type PathStep,
  pathDiagram,
  type ReportStyle,
  reportModel,
  type Stop,
  stoppedResult,
  titleOf,
  uncheckedProperties,
} from '../../runner/index.ts';
import {
  colorsFor,
  findSpec,
  hostedExplorer,
  type ModelOptions,
  modelWords,
  type Project,
  pathsOf,
  type Selected,
  seeText,
  unambiguous,
  unlistedModels,
} from '../../runner/index-node.ts';
import { writeItfTrace } from '../../traces/index.ts';
import { causeInCode, causeInSpecification } from './cause.ts';
import type { ModelReport, Task } from './model-report.ts';

/** Receives the warnings and the progress of a job. */
export interface Watcher {
  readonly warn: (text: string) => void;
  /**
   * Reports progress. `soFar` makes the report to use if the job ends now.
   * @throws Interrupted if the user has asked to stop
   */
  progress(p: LockstepProgress | undefined, soFar: () => ModelReport): void;
}

/** The report of a job that ended before it had loaded its model. */
export function emptyReport(name: string, why: Stop = { message: '' }): ModelReport {
  const nothing = {
    spec: '',
    relation: 'identical',
    bounds: '',
    traces: [],
    divergence: undefined,
    details: '',
  } as const;
  return { name, binding: name, ...nothing, result: stoppedResult(why) };
}

/**
 * The report without an explanation. It drops the divergence, which contains a state of the code
 * and so is not plain data.
 */
export function reportOf(
  { name, binding, wide }: Selected,
  spec: string,
  model: Model,
  { divergence: _, ...found }: LockstepResult,
): ModelReport {
  const relation =
    found.inferred === undefined
      ? (binding.relation ?? 'identical')
      : found.inferred.isOneToOne
        ? 'identical'
        : 'refines';
  const result = { properties: uncheckedProperties(model), ...found };
  const bounds = boundsSentence(model, wide !== undefined);
  return { ...emptyReport(name), spec, binding: titleOf(binding), relation, result, bounds };
}

export function boundsSentence(model: Model, isWide: boolean): string {
  return boundsText(model, isWide ? 'Constants, without constraints' : 'Bounds');
}

/** The context that is needed to explain a divergence. */
export interface Context {
  readonly cwd: string;
  readonly colors: boolean;
  readonly project: Project;
  readonly selected: Selected;
  readonly model: Model;
  /** The protocol as the user named it. */
  readonly argument: string;
  readonly task: Task;
}

/**
 * A trace that is not yet written. Its file is chosen at the end of the run, because only the first
 * divergence goes to `--trace-out`.
 */
export interface TraceDraft {
  readonly text: string;
  /** The command that replays the trace, without the file name at its end. */
  readonly replay: readonly string[];
}

type Explanation = Pick<ModelReport, 'details' | 'brief' | 'divergence' | 'way'> & {
  readonly trace?: TraceDraft | undefined;
};

/**
 * Explains the divergence or the violation of a result. The explanation is empty if there is
 * neither.
 */
export function explain(
  context: Context,
  { divergence, live, violation, caveats, message = '' }: LockstepResult,
  codeGuard?: string,
): Explanation {
  const { task } = context;
  const shown = reportModel(context.model);
  const style = styleFor(context.colors);
  if (violation !== undefined) {
    const places = { code: undefined, notes: [`spec: ${violation.source}`], shortest: false };
    const { path } = violation;
    const text = (isBrief: boolean): string =>
      divergenceText(shown, { ...NOTHING, message, path }, { ...places, isBrief }, style);
    return {
      details: text(false),
      // The state explains a violation, so only a very long report leaves it out.
      brief: text(path.length > LAST_STEPS + 1),
      divergence: undefined,
      way: pathDiagram(shown, path),
    };
  }
  if (divergence === undefined) return { details: '', divergence: undefined };

  const { code, problem, ...inCode } = causeInCode(context, divergence);
  const explorer = explorerOf(
    context,
    divergence.path,
    stepDifference(shown, divergence),
    inCode.codeExcerpt && code,
  );
  const { guards, guardValues, specExcerpt } = causeInSpecification(context.model, divergence);
  const places = {
    code,
    notes: [
      ...[
        problem,
        ...limitTexts(caveats, 'pending'),
        ...(live?.notes ?? []),
        ...(divergence.notes ?? []),
      ].flatMap((note) => (note ? `note: ${note}` : [])),
      ...seeText(explorer),
    ],
    ...inCode,
    guards,
    guardValues,
    codeGuard,
    shortest: task.mode === 'exhaustive' && live?.isPathLonger !== true,
  };

  return {
    details: divergenceText(shown, divergence, places, style),
    brief: divergenceText(shown, divergence, { ...places, isBrief: true }, style),
    divergence: {
      ...divergenceDocument(context.model, divergence, code),
      ...(divergence.output === undefined ? {} : { output: divergence.output }),
      ...(guards.length === 0 ? {} : { guards, guardValues }),
      ...inCode,
      specExcerpt,
      ...(codeGuard === undefined ? {} : { codeGuard }),
      ...(explorer === undefined ? {} : { explorer }),
    },
    trace:
      task.mode === 'replay' || divergence.mayBeUnreachable
        ? undefined
        : draftOf(context, divergence),
    way: divergenceDiagram(shown, divergence),
  };
}

/**
 * A link that opens the last state of a path in the explorer, or undefined if the explorer cannot
 * follow the path.
 * @param code the `file:line` of the user's code that the page shows beside the action
 */
export function explorerOf(
  { selected, project, model, cwd }: Context,
  path: readonly PathStep[],
  difference: StepDifference | undefined,
  code?: string,
): string | undefined {
  const { binding, model: bound } = selected;
  // A link can only name one of the binding's own models.
  if (!binding.models.includes(bound)) return undefined;
  const title = titleOf(binding);
  const showsCode =
    project.isInExplorer && project.choice === undefined && binding.relation !== 'refines';
  const program = compileProgram(withoutProperties(model), plainLayout(model.module));
  const way = path.map(({ values }) => values);
  const end = binding.open((typed) => endOf(machineFor(program, typed, showsCode), way));
  if (end === undefined) return undefined;
  const at = { ...end, difference };
  if (showsCode) {
    // The local page runs the same code, so it finds the difference itself, unless that is in a
    // trace.
    const { argv } = linkInProtocol(
      title,
      bound.name,
      undefined,
      difference?.kind === 'trace' ? at : end,
    );
    return linkText(
      { ...linkInProtocol(title, bound.name, undefined, at), argv },
      hostedExplorer(cwd),
    );
  }
  const { spec, ...options } = pathsOf(project, selected, cwd);
  const files = findSpec(cwd, spec, options);
  // The command is shorter without a configuration that `explore` finds anyway.
  const implied = { ...options, config: undefined };
  const isImplied =
    orUndefined(() => findSpec(cwd, spec, implied))?.config.path === files.config.path;
  const words = wordsFor(files, isImplied ? implied : options);
  const { hash } = linkInFiles(files, words, at);
  const { argv } = linkInFiles(files, words, {
    ...end,
    difference: difference && forCommand(difference),
  });
  const codeWords = code === undefined || difference === undefined ? [] : ['--code', code];
  return linkText({ argv: [...argv, ...codeWords], hash }, hostedExplorer(cwd));
}

export function styleFor(enabled: boolean): ReportStyle {
  const colors = colorsFor(enabled);
  return { heading: colors.bold, label: colors.cyan, minor: colors.dim };
}

function draftOf(
  { argument, project, selected, model, cwd }: Context,
  divergence: Divergence,
): TraceDraft {
  const trace = divergenceTrace(reportModel(model).variables, divergence);
  const protocol = argument === 'all' ? selected.binding.protocol : argument;
  const scope =
    argument === 'all' ? project.bindings.filter((b) => b.protocol === protocol) : project.bindings;
  const name = unambiguous({ ...project, bindings: scope }, selected);
  const { config, constant } = pathsOf(project, selected, cwd);
  // With a binding's --config, a replay would leave out the configuration's overrides.
  const unlisted = (): ModelOptions => {
    const hasName = project.choice?.module === undefined && project.naming === 'files';
    const own = (hasName ? unlistedModels(cwd, project) : []).find(
      (one) => resolve(cwd, one.config) === resolve(cwd, config),
    );
    return own ? { model: `${titleOf(selected.binding)}/${own.id}` } : { config };
  };
  const chosen = project.choice?.models === undefined ? { model: name } : unlisted();
  const words = modelWords({ ...chosen, constant });
  return {
    text: writeItfTrace(trace, model.heap),
    replay: [
      'conform',
      project.choice?.module ?? protocol,
      ...words,
      '--mode',
      'replay',
      '--traces',
    ],
  };
}
