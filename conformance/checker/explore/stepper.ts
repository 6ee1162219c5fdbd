/**
 * Single steps of a specification: load a state and list its labelled successors. `conform`,
 * `replay` and the explorer use this.
 */

import { nth } from '../common/cast.ts';
import { evaluationError, TlaError } from '../common/errors.ts';
import type { ActionInstance } from '../compile/actions/split.ts';
import { elementsOf } from '../compile/natives/support.ts';
import { createGen, evaluateConstant } from '../compile/program/evaluate.ts';
import {
  compileProgram,
  loadValues,
  type Program,
  type ProgramOptions,
  type Sink,
} from '../compile/program/program.ts';
import { type Layout, LayoutMismatch, plainLayout, widened } from '../compile/runtime/layout.ts';
import type { Expr } from '../semantics/ir.ts';
import { type Model, type Named, onlyDefinitions, withoutProperties } from '../semantics/model.ts';
import { type Heap, K_FN, K_REC, K_STR } from '../values/heap.ts';
import type { ActionLabel, Trace } from './result.ts';
import { learnLayout } from './sampling.ts';
import { Visited } from './visited.ts';

/** A successor: its label and the values of the variables, as ids of the model's heap. */
export interface Successor {
  readonly instance: number;
  readonly label: ActionLabel;
  readonly values: readonly number[];
}

/**
 * Runs `body` with a program for the model; starts again with a plainer layout when a value does
 * not fit.
 */
export function withProgram<T>(
  model: Model,
  body: (program: Program) => T,
  options: ProgramOptions = {},
): T {
  return new KeptProgram(model, options).run(body);
}

/** Caches the compiled program of a model between uses. */
export class KeptProgram {
  readonly model: Model;
  private readonly options: ProgramOptions;
  private layout: Layout;
  private program: Program | undefined;

  /** @param layout by default it is learned from a sample of the states @throws TlaError */
  constructor(model: Model, options: ProgramOptions = {}, layout: Layout = learnLayout(model)) {
    this.model = model;
    this.options = options;
    this.layout = layout;
  }

  /**
   * A program for states that arrive as values, such as the states of code. It uses the plain
   * layout, so no search has to learn one first. Each step is slower, but this is faster overall
   * for up to some ten thousand states.
   */
  static ofValues(model: Model, options: ProgramOptions = {}): KeptProgram {
    return new KeptProgram(model, options, plainLayout(model.module));
  }

  /**
   * A program that only tests whether states satisfy a model's constraints. It has no actions or
   * properties.
   */
  static ofBounds(model: Model): KeptProgram {
    return KeptProgram.ofValues({ ...withoutProperties(model), next: undefined });
  }

  /**
   * Runs `body` with the program; starts again, with one of a plainer layout, when a value does not
   * fit.
   */
  run<T>(body: (program: Program) => T): T {
    for (;;) {
      this.model.run.restore();
      try {
        this.program ??= compileProgram(this.model, this.layout, this.options);
        return body(this.program);
      } catch (e) {
        if (!(e instanceof LayoutMismatch)) throw e;
        this.layout = widened(this.layout, e);
        this.program = undefined;
      }
    }
  }
}

/** The successors of a state given by its values. The program's sink is replaced. */
export function successorsOf(program: Program, values: readonly number[]): readonly Successor[] {
  loadValues(program, values);
  const found: Successor[] = [];
  const take = (): void => {
    const { name, parameters } = nth(program.instances, sink.action);
    found.push({ instance: sink.action, label: { name, parameters }, values: program.readT() });
  };
  const sink: Sink = { action: -1, steps: false, offer: () => true, take };
  program.setSink(sink);
  program.next();
  return found;
}

/**
 * The values of the initial states, including those that violate a constraint. The program's sink
 * is replaced.
 */
export function initialStatesOf(program: Program): readonly (readonly number[])[] {
  const found: (readonly number[])[] = [];
  program.setSink({
    action: -1,
    steps: false,
    offer: () => true,
    take: () => found.push(program.readT()),
  });
  program.init();
  return found;
}

class LimitReached extends Error {}

/**
 * Generates the initial states for `sink`, and stops after `limit` + 1 different ones.
 * @returns whether there are more than `limit`
 */
export function initUpTo(program: Program, limit: number, sink: Sink): boolean {
  const seen = new Visited();
  const offer = (a: number, b: number): boolean => {
    if (seen.count > limit) throw new LimitReached();
    seen.add(a, b, -1);
    return sink.offer(a, b);
  };
  program.setSink({ action: -1, steps: false, offer, take: (fresh) => sink.take(fresh) });
  try {
    program.init();
  } catch (error) {
    if (!(error instanceof LimitReached)) throw error;
  }
  return seen.count > limit;
}

/**
 * The value of a constant, or of a constant definition without arguments.
 * @throws TlaError `usage` if the module has no such name
 */
export function constantValue(model: Model, name: string): number {
  const sym = model.module.lookup(name);
  if (sym === undefined || sym.k === 'var')
    throw new TlaError(
      'usage',
      `Module ${model.module.name} has no constant or definition ${name}`,
    );
  if ((sym.k === 'op' ? sym.params.length : sym.arity) > 0)
    throw new TlaError('usage', `${name} is an operator, so it has no value`);
  const { loc } = sym;
  const value =
    sym.k === 'const'
      ? model.values.get(sym)
      : evaluated(model, { k: 'call', op: sym, args: [], loc });
  if (value === undefined) throw new TlaError('usage', `${name} has no constant value`);
  return value;
}

/** The value of a constant expression; undefined where it fails. */
export function evaluated(model: Model, x: Expr): number | undefined {
  return evaluateConstant(createGen(model, plainLayout(model.module)), x, undefined);
}

/** Finds the action of a step. As in TLC, it is the first action that leads to the next state. */
export class Steps {
  private readonly program: Program;

  constructor(model: Model) {
    this.program = compileProgram(withoutProperties(model), plainLayout(model.module));
  }

  /** All action instances of the next-state relation. */
  get actions(): readonly ActionInstance[] {
    return this.program.instances;
  }

  /** @param name of the action, where it is known */
  action(
    before: readonly number[],
    after: readonly number[],
    name?: string,
  ): ActionInstance | undefined {
    const { program } = this;
    const { instances } = program;
    const leads = (i: number): boolean => {
      let isFound = false;
      const take = (): void => {
        isFound ||= program.readT().every((value, v) => value === after[v]);
      };
      program.setSink({ action: -1, steps: false, offer: () => !isFound, take });
      loadValues(program, before);
      try {
        program.step(i);
      } catch (error) {
        // The action may have reached the target before it failed.
        if (evaluationError(error) === undefined) throw error;
      }
      return isFound;
    };
    const found = program.model.run.aside(() =>
      instances.find((one, i) => (name === undefined || one.name === name) && leads(i)),
    );
    // A random step may not be reproducible.
    return found ?? instances.find((one) => one.name === name);
  }
}

/** The fields that a trace shows for a state, by name. */
type Shown = ReadonlyMap<string, number>;

/** TLC's name for the field that holds the error if the ALIAS cannot be evaluated. */
const FAILED = '_ALIASEvalError';

/**
 * Applies the configuration's ALIAS to each state of a trace. As in TLC, the successor of the last
 * state is the start of the loop, or else that state itself. If the alias fails or is not a record,
 * the state shows its variables.
 */
export function aliased(model: Model, trace: Trace): Trace {
  const { alias } = model;
  if (alias === undefined) return trace;
  const { heap } = model;
  const evaluate = evaluator(model, alias);
  const last = trace.states[trace.loop ?? trace.states.length - 1];
  const shown = trace.states.map(({ values }, i): Shown => {
    const plain = new Map(trace.variables.map((name, v) => [name, values[v] ?? 0]));
    model.run.behaviour = () => trace.states.slice(0, i + 1).map((state) => state.values);
    const found = evaluate(values, (trace.states[i + 1] ?? last)?.values ?? values, i + 1);
    if (typeof found === 'string') return plain.set(FAILED, heap.str(found));
    return fieldsOf(heap, found) ?? plain;
  });
  const names = new Set(shown.flatMap((state) => [...state.keys()]));
  const order =
    written(alias.x).find(
      (fields) => fields.length === names.size && fields.every((name) => names.has(name)),
    ) ?? [];
  const variables = [...new Set([...order, ...names])];
  // All states of a trace need the same fields, so a missing field is shown as `_`.
  const missing = heap.model('_');
  const states = trace.states.map((state, i) => ({
    ...state,
    values: variables.map((name) => shown[i]?.get(name) ?? missing),
  }));
  return { ...trace, variables, states };
}

/** The field names, in source order, of each record that the expression may produce. */
function written(x: Expr): readonly (readonly string[])[] {
  switch (x.k) {
    case 'call':
      return x.op.k === 'op' && x.op.body !== undefined ? written(x.op.body) : [];
    case 'let':
      return written(x.body);
    case 'if':
      return [...written(x.then), ...written(x.else)];
    case 'record':
      return [x.fields.map(({ name }) => name)];
    default:
      return [];
  }
}

/**
 * Evaluates the alias for a state at `level` and its successor. A string result is an error
 * message.
 */
type Evaluate = (
  values: readonly number[],
  next: readonly number[],
  level: number,
) => number | string;

function evaluator(model: Model, alias: Named): Evaluate {
  const resultOrMessage = <T>(f: () => T): T | string => {
    try {
      return f();
    } catch (error) {
      if (error instanceof TlaError) return error.message;
      throw error;
    }
  };
  const options = { calls: { actions: [], values: [alias.name], next: [] } };
  const program: Program | string = resultOrMessage(() =>
    compileProgram(onlyDefinitions(model), plainLayout(model.module), options),
  );
  if (typeof program === 'string') return () => program;
  return (values, next, level) => {
    loadValues(program, values);
    program.assign(next);
    model.run.level = level;
    return resultOrMessage(() => program.value(alias.name));
  };
}

/** The fields of a record, or of a function of strings; undefined for other values. */
function fieldsOf(heap: Heap, value: number): Shown | undefined {
  const kind = heap.kind(value);
  if (kind !== K_REC && kind !== K_FN) return undefined;
  const keys = elementsOf(heap, heap.domain(value));
  if (keys.some((key) => heap.kind(key) !== K_STR)) return undefined;
  return new Map(keys.map((key) => [heap.strVal(key), heap.apply(value, key)]));
}
