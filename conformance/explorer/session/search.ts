/** Searches for states that match an expression or a recorded trace. */

import {
  buildModel,
  type Config,
  compileProgram,
  loadModule,
  type Model,
  type ModuleReader,
  type Program,
  plainLayout,
  shownError,
  TlaError,
  withPlace,
} from '../../checker/index.ts';
import { groupBy, grouped } from '../../support/index.ts';
import { decodeTrace, type ItfAction, openTraces } from '../../traces/index.ts';
import { MAX_PATH } from '../api/path.ts';
import type { Path, SearchResult, TextFile } from '../api/types.ts';
import type { Machine, State } from './machine.ts';

/**
 * The files that a model was built from. They are needed to evaluate a new expression in its scope.
 */
export interface ModelFiles {
  readonly config: Config;
  readonly read: ModuleReader;
}

/** The number of lines before the expression in its generated module. */
const HEAD = 3;
const EXPRESSION_PATH = 'expression';

/**
 * Compiles a state predicate in the scope of a model's module. The expression may also name the
 * configuration's model values, because the page shows them.
 * @throws Error with a location in the expression if it is not valid
 */
export function predicateOf(
  model: Model,
  files: ModelFiles,
  expression: string,
): (state: State) => boolean {
  let name = 'TheExpression';
  while (model.module.lookup(name) !== undefined || model.module.name === name) name += '_';
  const told = <T>(run: () => T): T => {
    try {
      return run();
    } catch (error) {
      throw error instanceof TlaError ? inExpression(error, name, expression) : error;
    }
  };
  const program = told(() => programWith(model, files, name, expression, []));
  const holds = ({ values }: State): boolean => {
    program.assign(values);
    return program.invariants[0]?.holds() === true;
  };
  return (state) => told(() => withPlace(() => holds(state), program.position));
}

const unknownIn = ({ message }: Pick<Error, 'message'>): string | undefined =>
  /^Unknown operator: `(.*)'/.exec(message)?.[1];

/**
 * The model's program with the expression as its only invariant. A model value is declared only
 * when it is missed, because the expression may use its name for a bound variable.
 */
function programWith(
  model: Model,
  files: ModelFiles,
  name: string,
  expression: string,
  values: readonly string[],
): Program {
  const { config, read } = files;
  const constants = values.length === 0 ? '' : ` CONSTANTS ${values.join(', ')}`;
  const text = `---- MODULE ${name} ----\nEXTENDS ${model.module.name}${constants}\n${name} ==\n${expression}\n====\n`;
  const source = { path: EXPRESSION_PATH, text };
  const loc = { source, line: HEAD, col: 1, endLine: HEAD, endCol: name.length };
  const assignments = values.map(
    (value) =>
      ({ name: value, module: undefined, value: { k: 'model', name: value }, loc }) as const,
  );
  try {
    const module = loadModule(source, read);
    const adapted: Config = {
      ...config,
      assignments: [...config.assignments, ...assignments],
      invariants: [{ name, loc }],
      properties: [],
      symmetry: [],
      view: undefined,
      alias: undefined,
      postconditions: [],
      possible: [],
      periodic: [],
    };
    return compileProgram(buildModel(module, adapted, model.heap), plainLayout(module));
  } catch (error) {
    const missed = error instanceof TlaError ? unknownIn(error) : undefined;
    if (missed === undefined || !model.modelValues.has(missed) || values.includes(missed))
      throw error;
    return programWith(model, files, name, expression, [...values, missed]);
  }
}

/** Rewords an error, so that it mentions nothing of the generated module. */
function inExpression(error: TlaError, name: string, expression: string): Error {
  const { loc, message, hint } = shownError(error);
  const isInside = loc?.source.path === EXPRESSION_PATH;
  const line = (loc?.line ?? 0) - HEAD;
  if (isInside && line > expression.split('\n').length)
    return new Error('The expression is incomplete.');
  const unknown = unknownIn({ message });
  const text =
    unknown === undefined
      ? message.replace(
          new RegExp(`(?:(?:the )?invariant )?[\`"]?${name}['"]?`, 'gi'),
          'the expression',
        )
      : `The specification does not define ${unknown}`;
  const place = isInside && line > 0 ? ` (line ${line}, column ${loc.col})` : '';
  // Other hints are about the configuration, which the expression is not part of.
  const advice =
    hint === undefined || unknown === undefined || hint.includes(name) ? '' : `\nhint: ${hint}`;
  return new Error(`${text.replace(/^the /, 'The ')}${place}${advice}`);
}

/**
 * A reached state with its predecessor. `step` is the index of the step, or of the initial state.
 */
interface Reached<T> {
  readonly state: T;
  readonly from: Reached<T> | undefined;
  readonly step: number;
}

type Found =
  | { readonly steps: readonly number[] }
  | Omit<Extract<SearchResult, { readonly found: false }>, 'found'>;

/** The number of states between two progress reports. */
const PROGRESS_EVERY = 500;
/** The search stops after this many states. */
const MAX_STATES = 1_000_000;

/**
 * Searches breadth-first. Like the checker, it tests a state just outside the bounds, but takes no
 * step from there. Such a state is the result only if no state within the bounds matches.
 * @param progress returns whether to continue
 */
export async function search<T extends State>(
  machine: Machine<T>,
  start: T,
  isWanted: (state: T) => boolean,
  isInBounds: (from: T, to: T) => boolean,
  progress: (states: number) => Promise<boolean>,
): Promise<Found> {
  const seen = new Set([machine.key(start)]);
  const queue: Reached<T>[] = [{ state: start, from: undefined, step: -1 }];
  let isBounded = false;
  let outside: Reached<T> | undefined;
  const ending = (complete: boolean): Found =>
    outside === undefined
      ? { states: seen.size, complete, ...(isBounded && { isBounded }) }
      : { steps: pathOf(outside).steps };
  for (const [at, reached] of queue.entries()) {
    if (isWanted(reached.state)) return { steps: pathOf(reached).steps };
    if (seen.size > MAX_STATES || (at % PROGRESS_EVERY === 0 && !(await progress(seen.size))))
      return ending(false);
    for (const [step, { to }] of machine.transitions(reached.state).entries()) {
      if (to === undefined) continue;
      const key = machine.key(to);
      if (seen.has(key)) continue;
      const next = { state: to, from: reached, step };
      if (isInBounds(reached.state, to)) {
        seen.add(key);
        queue.push(next);
      } else {
        isBounded = true;
        if (outside === undefined && isWanted(to)) outside = next;
      }
    }
  }
  return ending(true);
}

function pathOf(reached: Reached<unknown>): Path {
  const steps: number[] = [];
  let at = reached;
  for (; at.from !== undefined; at = at.from) steps.push(at.step);
  return { initial: at.step, steps: steps.reverse() };
}

/** The maximum number of candidate paths that are followed for one trace. */
const MAX_WAYS = 1000;

/** A state, and the path that leads to it. */
export interface Way<T> {
  readonly state: T;
  readonly path: Path;
}

/**
 * Finds the paths that match a sequence of `count` states.
 * @param isAt whether a state matches the n-th one
 * @returns the matching paths, or the number of states that matched if there is no complete path
 */
export function waysThrough<T extends State>(
  machine: Machine<T>,
  count: number,
  isAt: (state: T, n: number) => boolean,
): readonly Way<T>[] | number {
  let ways: readonly Reached<T>[] = [];
  for (let n = 0; n < count; n++) {
    const next = n === 0 ? starts(machine) : ways.flatMap((way) => onwards(machine, way));
    // A recorded behaviour may stutter.
    const matching = [...ways, ...next].filter((way) => isAt(way.state, n));
    const found = [...groupBy(matching, (way) => machine.key(way.state)).values()].map(
      ([first]) => first,
    );
    if (found.length === 0) return n;
    ways = found.slice(0, MAX_WAYS);
  }
  return ways.map((way) => ({ state: way.state, path: pathOf(way) }));
}

/** A step of a trace that the model does not allow. */
export interface RefusedStep {
  readonly message: string;
  /** Undefined if the trace does not name its actions. */
  readonly action: ItfAction | undefined;
  /** The next state. Undefined if the file's format leaves the types of its values open. */
  readonly after: readonly number[] | undefined;
}

/**
 * Follows the first trace in a file, up to a step that the model does not allow.
 * @throws Error or TlaError with the location and the reason
 */
export function recordedWay<T extends State>(
  machine: Machine<T>,
  model: Model,
  file: TextFile,
): Way<T> & { readonly refused?: RefusedStep } {
  const [open] = openTraces(file.text, file.path);
  if (open === undefined) throw new Error(`${file.path} has no trace`);
  if (open.lines.length > MAX_PATH)
    throw new Error(
      `${file.path} has ${grouped(open.lines.length)} states, but the page shows at most ${grouped(MAX_PATH)}.`,
    );
  const names = model.module.variables.map((v) => v.name);
  const trace = decodeTrace(open, model);
  const missing = names.find((name) => !trace.vars.includes(name));
  if (missing !== undefined)
    throw new Error(
      `${file.path} lacks the variable ${missing}, so it belongs to another specification`,
    );
  const order = names.map((name) => trace.vars.indexOf(name));
  const matches =
    trace.notation?.matches.bind(trace.notation) ??
    ((told: number, value: number): boolean => told === value);
  const isAt = (state: T, values: readonly number[]): boolean =>
    order.every((from, variable) => matches(values[from] ?? -1, state.values[variable] ?? -1));
  const back = trace.loop === undefined ? undefined : trace.states[trace.loop];
  const states = [...trace.states, ...(back === undefined ? [] : [back])];
  const through = (count: number): readonly Way<T>[] | number =>
    waysThrough(machine, count, (state, n) => isAt(state, states[n]?.values ?? []));
  const whole = through(states.length);
  if (whole === 0)
    throw new Error(`${file.path}: its first state is not an initial state of this model`);
  const ways = typeof whole === 'number' ? through(whole) : whole;
  const [way] = typeof ways === 'number' ? [] : ways;
  if (way === undefined) throw new Error(`${file.path} has no state`);
  if (typeof whole !== 'number') return way;
  // The action of a state in a loop belongs to the first visit, and not to the step back.
  const action = trace.states[whole]?.action;
  const after = order.map((from) => states[whole]?.values[from] ?? -1);
  const message = `${file.path}: no step of this model leads from its state ${whole} to state ${whole + 1}`;
  return { ...way, refused: { message, action, after: trace.notation ? undefined : after } };
}

function starts<T extends State>(machine: Machine<T>): readonly Reached<T>[] {
  return machine.initial().map((state, step) => ({ state, from: undefined, step }));
}

function onwards<T extends State>(machine: Machine<T>, from: Reached<T>): readonly Reached<T>[] {
  return machine
    .transitions(from.state)
    .flatMap(({ to }, step) => (to === undefined ? [] : [{ state: to, from, step }]));
}
