/** Formats a divergence as a text report, or as a trace for other tools. */

import type { Heap, Model } from '../../checker/index.ts';
import { counted, joinBlocks } from '../../support/index.ts';
import type { ItfState, ItfTrace } from '../../traces/index.ts';
import type { Divergence, OmittedStep, PathStep } from '../compare/findings.ts';
import { type Difference, messageText, stateDifferences } from './diff.ts';
import { excerptLines, type SourceExcerpt } from './excerpt.ts';
import { actorsPart, stateLines, WIDTH } from './state-text.ts';

/**
 * Functions that style the parts of a report, for example with colours. The default, `PLAIN`, adds
 * no styling.
 */
export interface ReportStyle {
  readonly heading: (text: string) => string;
  readonly label: (text: string) => string;
  readonly minor: (text: string) => string;
}

export const PLAIN: ReportStyle = { heading: (t) => t, label: (t) => t, minor: (t) => t };

/** The parts of a model that are needed to print its states. */
export interface ReportModel {
  readonly heap: Heap;
  readonly variables: readonly string[];
}

export function reportModel({ heap, module }: Model): ReportModel {
  return { heap, variables: module.variables.map((v) => v.name) };
}

/** Source locations and other context for the report of a divergence. */
export interface ReportPlaces {
  /** `file:line` of the code's action. */
  readonly code: string | undefined;
  /**
   * Extra lines, such as commands that reproduce the divergence and the names of files that were
   * written.
   */
  readonly notes: readonly string[];
  /**
   * The specification's false guards, with their locations, if it refuses a step that the code
   * takes.
   */
  readonly guards?: readonly string[];
  /** For each false guard, the lines that explain its value. */
  readonly guardValues?: readonly (readonly string[])[];
  /** The user's frames of an exception, innermost first. */
  readonly stack?: readonly string[];
  /** The lines at `code`. */
  readonly codeExcerpt?: SourceExcerpt | undefined;
  /** Leaves out the changes along the path and the state at its end, if they are long. */
  readonly isBrief?: boolean;
  /**
   * The code's false guard, with its location, if it refuses a step that the specification takes.
   */
  readonly codeGuard?: string | undefined;
  /** True if no shorter path leads to the divergence. */
  readonly shortest: boolean;
}

const UNREACHABLE = 'In this state, which may be unreachable:';

/** A brief report shows the changes and the state only if the path then fits in this many lines. */
const MAX_PATH_LINES = 24;
/** A brief report lists a longer path in two columns. */
const MAX_ROWS = 12;
/** A brief report lists only this many of the last steps, because a trace may have thousands. */
export const LAST_STEPS = 40;

/** Formats the report of a divergence. The cause comes last, because a terminal shows the end. */
export function divergenceText(
  model: ReportModel,
  divergence: Divergence,
  places: ReportPlaces,
  style: ReportStyle = PLAIN,
): string {
  const parts = [
    style.heading(sentence(divergence.message)),
    divergence.output?.replace(/^/gm, '  ') ?? '',
    pathText(model, divergence, places, style),
    ...(divergence.omitted === undefined
      ? [sequenceText(model, divergence, style), outcomeText(model, divergence, style)]
      : omittedText(model, divergence, divergence.omitted, style)),
    helperText(model, divergence, style),
    guardsText(places, style),
    stackText(places, style),
    placesText(divergence, places),
  ];
  return joinBlocks(parts);
}

function sentence(text: string): string {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;
}

/** Lists the steps of the path with their changes, the wrong step, and the state before it. */
function pathText(
  model: ReportModel,
  divergence: Divergence,
  { shortest, isBrief }: ReportPlaces,
  style: ReportStyle,
): string {
  const { path, step, mayBeUnreachable } = divergence;
  const values = path.at(-1)?.values;
  const state = (title: string): string => {
    const part =
      isBrief === true ? actorsPart(model, values, step?.action ?? divergence.disputed) : undefined;
    if (part === undefined) return stateText(model, values, style.label(title));
    const hint = style.minor(`(${part.actor}'s part; --verbose shows all)`);
    return [`${style.label(title)} ${hint}`, ...part.lines].join('\n');
  };
  if (path.length === 0) return '';
  if (mayBeUnreachable) {
    const { earlierSteps = [] } = divergence;
    const origin = `${style.label('It follows a generated state, after:')} ${earlierSteps.join('; ')}`;
    return [state(UNREACHABLE), ...(earlierSteps.length > 0 ? [origin] : [])].join('\n');
  }

  const steps = path.slice(1);
  const wrong =
    step === undefined
      ? []
      : [style.heading(`> ${path.length}  ${step.label}  <- ${markOf(divergence)}`)];
  if (steps.length === 0) return [state('In the initial state:'), ...wrong].join('\n\n');

  const title = `${shortest ? 'A shortest path there' : 'The path there'}, ${counted(steps.length, 'step')}:`;
  const indent = String(steps.length + wrong.length).length + 2;
  const nameOf = ({ label = 'an internal step of the code' }: PathStep, i: number): string =>
    `${String(i + 1).padStart(indent)}  ${label}`;
  const lines = steps.flatMap((one, i) => {
    const changes = one.isBusy ? [] : changeLines(model, path[i]?.values ?? [], one.values);
    return [nameOf(one, i), ...changes.map((line) => style.minor(' '.repeat(indent) + line))];
  });
  const end = state(
    step === undefined ? 'The state there:' : `The state before step ${path.length}:`,
  );
  const whole = [style.label(title), ...lines, ...wrong, '', end].join('\n');
  if (isBrief !== true || whole.split('\n').length <= MAX_PATH_LINES) return whole;

  const hint = style.minor(
    steps.length > LAST_STEPS
      ? `(the last ${LAST_STEPS}; --verbose shows all, with their changes and the state)`
      : "(--verbose adds each step's changes, and the state)",
  );
  const names = inColumns(steps.map(nameOf).slice(-LAST_STEPS));
  return [`${style.label(title)} ${hint}`, ...names, ...wrong].join('\n');
}

function markOf({ kind, code }: Divergence): string {
  if (kind === 'code-failed') return 'the code fails in this step';
  return kind === 'spec-only' && code.length === 0 ? 'the missing step' : 'the wrong step';
}

/** Arranges a long list in two columns, if they fit. */
function inColumns(lines: readonly string[]): readonly string[] {
  const width = lines.reduce((most, { length }) => Math.max(most, length), 0);
  if (lines.length <= MAX_ROWS || 2 * width > WIDTH) return lines;

  const rows = Math.ceil(lines.length / 2);
  return lines
    .slice(0, rows)
    .map((left, i) => `${left.padEnd(width)}${lines[rows + i] ?? ''}`.trimEnd());
}

function stateText(
  model: ReportModel,
  values: readonly number[] | undefined,
  title: string,
): string {
  if (values === undefined) return '';
  return [title, ...stateLines(model, values)].join('\n');
}

/**
 * Lists the steps that the binding maps the code's step to, and marks which of them the
 * specification can take.
 */
function sequenceText(model: ReportModel, divergence: Divergence, style: ReportStyle): string {
  const { sequence, path } = divergence;
  if (sequence === undefined) return '';
  const { steps, at, reached } = sequence;
  const width = Math.max(...steps.map((s) => s.length));
  const answer = (i: number): string => (i < at ? 'yes' : i === at ? 'no' : '');
  const lines = steps.map((step, i) =>
    `${String(i + 1).padStart(3)}  ${step.padEnd(width)}  ${answer(i)}`.trimEnd(),
  );
  const parts = [style.label('Can the specification take these steps?'), ...lines];
  const before = path.at(-1)?.values;
  const after = reached[0];
  if (at > 0 && before !== undefined && after !== undefined) {
    const several = reached.length > 1 ? `, to one of ${reached.length} states` : '';
    const taken = at === 1 ? 'the first step' : `the first ${at} steps`;
    const title = style.label(
      `${at === steps.length ? 'After all steps' : `With ${taken}`}${several}:`,
    );
    parts.push('', title, ...changeLines(model, before, after));
  }
  return parts.join('\n');
}

/** Shows the steps that the code took and the required step that it skipped. */
function omittedText(
  model: ReportModel,
  divergence: Divergence,
  { step, taken, reached }: OmittedStep,
  style: ReportStyle,
): readonly string[] {
  const { path, spec, code } = divergence;
  const changes = (
    title: string,
    from: readonly number[] = [],
    to: readonly number[] = [],
  ): string => [style.label(title), ...changeLines(model, from, to)].join('\n');
  const did = taken.length === 0 ? 'no step of the specification' : taken.join('; ');
  return [
    changes(`The code takes ${did}:`, path.at(-1)?.values, reached),
    changes(`It skips ${step}:`, code[0], spec[0]),
  ];
}

/** Compares the states that the step leads to in the specification and in the code. */
function outcomeText(model: ReportModel, divergence: Divergence, style: ReportStyle): string {
  const { spec, code, kind, path } = divergence;
  const [a, b] = closestOutcomes(model, divergence);
  const step = divergence.step?.label ?? 'The initial state';
  if (a !== undefined && b !== undefined) {
    const found = stateDifferences(model.heap, model.variables, a, b);
    const others =
      Math.max(spec.length, code.length) > 1
        ? ` (the closest pair of next states; the specification has ${spec.length} and the code has ${code.length})`
        : '';
    const before = kind === 'not-a-stutter' ? 'before' : 'spec';
    const after = kind === 'not-a-stutter' ? 'after' : 'code';
    return [
      style.label(`${step}${others}:`),
      ...found.map((d) => `  ${differenceText(model.heap, d, before, after)}`),
    ].join('\n');
  }
  const [only, side] = a === undefined ? [b, 'code'] : [a, 'specification'];
  const last = path.at(-1);
  if (only === undefined) return '';
  if (last === undefined) return stateText(model, only, style.label(`The state of the ${side}:`));
  return [
    style.label(`${step}, only in the ${side}:`),
    ...changeLines(model, last.values, only),
  ].join('\n');
}

/**
 * The closest pair of next states that differ. If a step has several results, the sides may agree
 * on some of them.
 */
export function closestOutcomes(
  model: ReportModel,
  { spec, code }: Divergence,
): readonly (readonly number[] | undefined)[] {
  const a = spec.find((state) => !includesState(code, state)) ?? spec[0];
  const own = code.filter((state) => !includesState(spec, state));
  const distance = (s: readonly number[]): number =>
    a === undefined ? 0 : stateDifferences(model.heap, model.variables, a, s).length;
  return [a, (own.length > 0 ? own : code).toSorted((x, y) => distance(x) - distance(y))[0]];
}

function includesState(states: Divergence['spec'], state: readonly number[]): boolean {
  return states.some((other) => other.every((x, i) => x === state[i]));
}

/** Names the helper definition whose result differs between specification and code. */
function helperText({ heap }: ReportModel, { helper }: Divergence, style: ReportStyle): string {
  if (helper === undefined) return '';
  const { name, call, spec, code, source } = helper;
  const results = `  ${call}: spec ${heap.show(spec)}, code ${heap.show(code)}`;
  return [style.label(`The difference arises in ${name} (${source}):`), results].join('\n');
}

function guardsText(
  { guards = [], guardValues = [], codeGuard }: ReportPlaces,
  style: ReportStyle,
): string {
  if (codeGuard !== undefined)
    return `${style.label('The code rejects the step here:')}\n  ${codeGuard}`;
  return guards.length === 0
    ? ''
    : [
        style.label('The specification rejects the step, because this guard is false:'),
        ...guards.flatMap((guard, i) => [
          `  ${guard}`,
          ...(guardValues[i] ?? []).map((line) => `    ${line}`),
        ]),
      ].join('\n');
}

function stackText({ stack = [] }: ReportPlaces, style: ReportStyle): string {
  if (stack.length === 0) return '';
  return [style.label('The error was thrown here:'), ...stack.map((frame) => `  at ${frame}`)].join(
    '\n',
  );
}

function placesText(divergence: Divergence, places: ReportPlaces): string {
  const { source } = divergence;
  const lines = [
    ...(source?.spec === undefined ? [] : [`spec: ${source.spec}`]),
    ...(places.code === undefined ? [] : [`code: ${places.code}`]),
    ...(places.codeExcerpt === undefined ? [] : [...excerptLines(places.codeExcerpt), '']),
    ...places.notes,
  ];
  return lines.join('\n').trimEnd();
}

/** Formats differences one per line, with messages as arrows. */
export function differenceLines(
  { heap }: ReportModel,
  found: readonly Difference[],
): readonly string[] {
  return found.map(({ path, left, right, element }) => {
    const format = (value: number | undefined): string =>
      (value === undefined ? undefined : messageText(heap, value)) ?? valueText(heap, value);
    if (element)
      return left === undefined ? `${path}: + ${format(right)}` : `${path}: - ${format(left)}`;
    return `${path}: ${valueText(heap, left)} -> ${valueText(heap, right)}`;
  });
}

/** Lists the changes from one state to another as indented lines, or says that nothing changes. */
export function changeLines(
  model: ReportModel,
  from: readonly number[],
  to: readonly number[],
): readonly string[] {
  const lines = differenceLines(model, stateDifferences(model.heap, model.variables, from, to));
  return (lines.length === 0 ? ['(nothing changes)'] : lines).map((line) => `  ${line}`);
}

/** Formats one difference, for example `maxBal[a1]: spec 2, code 1`. */
export function differenceText(
  heap: Heap,
  difference: Difference,
  left: string,
  right: string,
): string {
  const { path, element } = difference;
  if (!element)
    return `${path}: ${left} ${valueText(heap, difference.left)}, ${right} ${valueText(heap, difference.right)}`;
  return difference.left === undefined
    ? `${path}: only in ${right}: ${valueText(heap, difference.right)}`
    : `${path}: only in ${left}: ${valueText(heap, difference.left)}`;
}

function valueText(heap: Heap, value: number | undefined): string {
  return value === undefined ? 'nothing' : heap.show(value);
}

/**
 * Converts a divergence to a trace: the path to the state where the sides differ, followed by the
 * specification's next state if it takes the disputed step. The path alone reproduces the
 * divergence, because a replay compares all successors in every state.
 */
export function divergenceTrace(variables: readonly string[], divergence: Divergence): ItfTrace {
  const { kind, path, spec, code, step, message, moves, needs } = divergence;
  const isSingleStep = kind !== 'not-a-stutter' && kind !== 'no-sequence';
  const values = kind === 'initial' ? initialState(spec, code) : spec[0];
  const last =
    isSingleStep && values !== undefined
      ? [{ action: step?.action, label: step?.label, values }]
      : [];
  const trace = pathTrace(variables, [...path, ...last], message);
  return { ...trace, ...(moves && { moves: JSON.stringify(moves) }), ...(needs && { needs }) };
}

/** Returns an initial state that only one side has. */
function initialState(
  spec: Divergence['spec'],
  code: Divergence['code'],
): readonly number[] | undefined {
  return (
    code.find((s) => !includesState(spec, s)) ??
    spec.find((s) => !includesState(code, s)) ??
    spec[0]
  );
}

/** Converts a path to a trace. */
export function pathTrace(
  variables: readonly string[],
  path: readonly PathStep[],
  description: string | undefined,
): ItfTrace {
  return { vars: variables, states: path.map(itfState), loop: undefined, description };
}

function itfState({ action, values }: PathStep, index: number): ItfState {
  return {
    index,
    action: action && { name: action.name, parameters: action.parameters.map((p) => p.value) },
    values,
  };
}
