/** Searches for states that match an expression or a recorded trace. */

import {
  buildModel,
  type Config,
  compileProgram,
  loadModule,
  type Model,
  type ModuleReader,
  plainLayout,
  TlaError,
  withPlace,
} from '../../checker/index.ts';
import { groupBy } from '../../support/index.ts';
import { decodeTrace, openTraces } from '../../traces/index.ts';
import type { Path, TextFile } from '../api/types.ts';
import { isWithin, type Machine, type State } from './machine.ts';

/**
 * The files that a model was built from. They are needed to evaluate a new expression in its scope.
 */
export interface ModelFiles {
  readonly config: Config;
  readonly read: ModuleReader;
}

const MODULE = 'TheExpression';
/** The number of lines before the expression in its generated module. */
const HEAD = 3;

/**
 * Compiles a state predicate in the scope of a model's module.
 * @throws TlaError with a location in the expression if it is not valid
 */
export function predicateOf(
  model: Model,
  { config, read }: ModelFiles,
  expression: string,
): (state: State) => boolean {
  const text = `---- MODULE ${MODULE} ----\nEXTENDS ${model.module.name}\nWanted ==\n${expression}\n====\n`;
  const source = { path: 'expression', text };
  return told(() => {
    const name = { name: 'Wanted', loc: { source, line: HEAD, col: 1, endLine: HEAD, endCol: 7 } };
    const none = {
      properties: [],
      symmetry: [],
      view: undefined,
      alias: undefined,
      postconditions: [],
      possible: [],
      periodic: [],
    };
    const module = loadModule(source, read);
    const wanted = buildModel(module, { ...config, ...none, invariants: [name] }, model.heap);
    const program = compileProgram(wanted, plainLayout(module));
    const [predicate] = program.invariants;
    const holds = ({ values }: State): boolean => {
      program.assign(values);
      return predicate?.holds() === true;
    };
    return (state) => told(() => withPlace(() => holds(state), program.position));
  });
}

/** Calls `run`, and makes the location of any error relative to the expression. */
function told<T>(run: () => T): T {
  try {
    return run();
  } catch (error) {
    throw error instanceof TlaError ? inExpression(error) : error;
  }
}

function inExpression(error: TlaError): Error {
  const { loc, message } = error;
  if (loc === undefined || loc.source.path !== 'expression') return new Error(message);
  return new Error(`${message} (line ${Math.max(1, loc.line - HEAD)}, column ${loc.col})`);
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
  | { readonly states: number; readonly complete: boolean };

/** The number of states between two progress reports. */
const PROGRESS_EVERY = 500;
/** The search stops after this many states. */
const MAX_STATES = 1_000_000;

/**
 * Searches breadth-first, within the constraints of the model. `progress` returns whether to
 * continue.
 */
export async function search<T extends State>(
  machine: Machine<T>,
  start: T,
  isWanted: (state: T) => boolean,
  progress: (states: number) => Promise<boolean>,
): Promise<Found> {
  const seen = new Set([machine.key(start)]);
  const queue: Reached<T>[] = [{ state: start, from: undefined, step: -1 }];
  for (const [at, reached] of queue.entries()) {
    if (isWanted(reached.state)) return { steps: pathOf(reached).steps };
    if (seen.size > MAX_STATES || (at % PROGRESS_EVERY === 0 && !(await progress(seen.size))))
      return { states: seen.size, complete: false };
    for (const [step, { to }] of machine.moves(reached.state).entries()) {
      if (to === undefined) continue;
      const key = machine.key(to);
      if (seen.has(key) || !isWithin(machine.program, reached.state, to)) continue;
      seen.add(key);
      queue.push({ state: to, from: reached, step });
    }
  }
  return { states: seen.size, complete: true };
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

/** Follows the first trace in a file. @throws Error or TlaError with the location and the reason */
export function recordedWay<T extends State>(
  machine: Machine<T>,
  model: Model,
  file: TextFile,
): Way<T> {
  const [open] = openTraces(file.text, file.path);
  if (open === undefined) throw new Error(`${file.path} has no trace`);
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
  const ways = waysThrough(machine, states.length, (state, n) =>
    isAt(state, states[n]?.values ?? []),
  );
  if (typeof ways === 'number')
    throw new Error(
      ways === 0
        ? `${file.path}: its first state is not an initial state of this model`
        : `${file.path}: no step of this model leads from its state ${ways} to state ${ways + 1}`,
    );
  const [way] = ways;
  if (way === undefined) throw new Error(`${file.path} has no state`);
  return way;
}

function starts<T extends State>(machine: Machine<T>): readonly Reached<T>[] {
  return machine.initial().map((state, step) => ({ state, from: undefined, step }));
}

function onwards<T extends State>(machine: Machine<T>, from: Reached<T>): readonly Reached<T>[] {
  return machine
    .moves(from.state)
    .flatMap(({ to }, step) => (to === undefined ? [] : [{ state: to, from, step }]));
}
