/**
 * Finds the cause of a divergence on both sides: the specification's false guards with their
 * values, and the user's function or the line that threw.
 */
import { resolve } from 'node:path';
import {
  type ActionLabel,
  type ExplainedGuard,
  GuardCounter,
  type Model,
  withValues,
} from '../../checker/index.ts';
import {
  codePlace,
  type Divergence,
  definitionEnd,
  definitionExcerpt,
  definitionsIn,
  excerptAround,
  guardText,
  lineExcerpt,
  type SourceExcerpt,
  sourceProblem,
} from '../../runner/index.ts';
import {
  callersOf,
  isStateful,
  type Project,
  parsePlace,
  type Selected,
  shownPath,
  sourceReader,
} from '../../runner/index-node.ts';
import { frameText, userFrames } from '../../support/index-node.ts';

interface InSpecification {
  readonly guards: readonly string[];
  /** For each guard, the lines that explain its value. */
  readonly guardValues: readonly (readonly string[])[];
  readonly specExcerpt: SourceExcerpt | undefined;
}

export function causeInSpecification(model: Model, divergence: Divergence): InSpecification {
  const refused = refusedStep(divergence);
  const guards = refused === undefined ? [] : explainedGuards(model, refused);

  const action = refused?.action ?? divergence.step?.action;
  const loc = action && model.module.lookup(action.name)?.loc;
  const marked = guards.find(({ file }) => file === loc?.source.path)?.line;
  return {
    guards: guards.map(guardText),
    guardValues: guards.map(({ values }) => values),
    specExcerpt: loc && definitionExcerpt(loc.source.path, loc.source.text, loc.line, marked),
  };
}

/** The source of each false guard, if only the code takes the step. */
export function falseGuardTexts(model: Model, divergence: Divergence): readonly string[] {
  const refused = refusedStep(divergence);
  return refused === undefined ? [] : explainedGuards(model, refused).map(({ text }) => text);
}

interface RefusedStep {
  readonly action: ActionLabel;
  readonly before: readonly number[];
  readonly after: readonly number[];
}

/** The step that only the code takes, if the divergence has one. */
function refusedStep({
  kind,
  path,
  step,
  spec,
  code,
  sequence,
}: Divergence): RefusedStep | undefined {
  const [reached] = sequence?.reached ?? [];
  if (reached !== undefined && sequence?.refused !== undefined)
    return { action: sequence.refused, before: reached, after: code[0] ?? reached };

  const before = path.at(-1)?.values;
  const isRefused = (kind === 'code-only' || kind === 'code-failed') && spec.length === 0;
  if (!isRefused || before === undefined || step?.action === undefined) return undefined;
  return { action: step.action, before, after: code[0] ?? before };
}

function explainedGuards(
  model: Model,
  { action, before, after }: RefusedStep,
): readonly ExplainedGuard[] {
  const parameters = action.parameters.map(({ value }) => value);
  const step = { before, after, name: action.name, parameters };
  return withValues(model, step, new GuardCounter(model).falseGuards(step));
}

interface Place {
  readonly cwd: string;
  readonly project: Project;
  readonly selected: Selected;
}

interface InCode {
  /** `file:line`, or only the file if the function was not found. */
  readonly code: string | undefined;
  readonly codeExcerpt?: SourceExcerpt | undefined;
  readonly stack?: readonly string[];
  /** Says why the report does not show the action's own function. */
  readonly problem?: string | undefined;
}

export function causeInCode(place: Place, { error, source, lastRead }: Divergence): InCode {
  const { cwd, project } = place;
  const textOf = (file: string): string | undefined => sourceReader(project)(resolve(cwd, file));

  const frames = userFrames(error, cwd);
  const [top] = frames;
  if (top !== undefined) {
    const text = textOf(top.file);
    return {
      code: `${top.file}:${top.line}`,
      codeExcerpt: text === undefined ? undefined : lineExcerpt(top.file, text, top.line),
      stack: frames.map(frameText),
    };
  }

  const [read] = userFrames(lastRead, cwd);
  const text = read && textOf(read.file);
  if (read !== undefined && text !== undefined)
    return {
      code: `${read.file}:${read.line}`,
      codeExcerpt: excerptAround(read.file, text, read.line),
    };

  if (source?.action === undefined) return { code: undefined };
  const found = functionOf(place, source.action);
  const { file, line } = parsePlace(found.code ?? '');
  if (line === undefined) return found;
  return { ...found, codeExcerpt: definitionExcerpt(file, textOf(file) ?? '', line) };
}

function functionOf(place: Place, action: string): InCode {
  const { cwd, project, selected } = place;
  const source = selected.binding.open((binding) => binding.source(action));
  if (source.file === '') return handlerOf(place, action);

  const read = sourceReader(project);
  return {
    code: shownPath(project, codePlace(source, read, action), cwd),
    problem: action && sourceProblem(source, read, action),
  };
}

/** Without a `source`, the nearest known code is the binding's function that takes the step. */
function handlerOf({ cwd, project, selected: { binding } }: Place, action: string): InCode {
  const [call] = callersOf(binding);
  if (call === undefined) return { code: undefined };

  const text = sourceReader(project)(call.file) ?? '';
  const wanted = isStateful(binding) ? action : 'next';
  // The file may contain other bindings.
  const end = definitionEnd(text.split('\n'), call.line);
  const line = definitionsIn(text, call.file)
    .filter(({ name }) => name === wanted)
    .map((definition) => definition.line)
    .find((found) => call.line <= found && found <= end);
  if (line === undefined) return { code: undefined };
  return {
    code: `${shownPath(project, call.file, cwd)}:${line}`,
    problem: "to see the code's own function here, name its file in the binding's `source`",
  };
}
