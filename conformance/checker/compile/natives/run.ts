/**
 * Operators that access the checker's own state, such as TLCGet and TLCSet. They behave as in TLC
 * with one worker.
 */
import { type Loc, TlaError, withTabs } from '../../common/errors.ts';
import { getOrCompute } from '../../common/memo.ts';
import type { Expr, Named } from '../../semantics/ir.ts';
import { levelOf } from '../../semantics/levels.ts';
import type { Model } from '../../semantics/model.ts';
import { FIELDS } from '../../semantics/names.ts';
import type { Run, StepTaken } from '../../semantics/run.ts';
import { FALSE, type Heap, type Id, K_STR, TRUE } from '../../values/heap.ts';
import { type Code, type Ctx, id, int } from '../generator/code.ts';
import type { Gen } from '../generator/gen.ts';
import { polynomialOf } from './java-values.ts';
import { randomElement, randomSetOfSubsets, randomSubset } from './random.ts';
import {
  allEvaluated,
  applyOperator,
  callWith,
  functionOf,
  type Native,
  type NativeTable,
  recordOf,
  sequenceOf,
  setOf,
  statement,
  value,
  wrongArgument,
} from './support.ts';

/** JavaScript that calls `f` with the current run, the heap and these arguments. */
export function callOnRun(
  g: Gen,
  loc: Loc,
  f: (run: Run, heap: Heap, ...args: never[]) => unknown,
  args: readonly string[] = [],
): string {
  return callWith(g, loc, g.model.run, f, args);
}

/**
 * Defines an operator that reads the current run. Its result is never cached, because the run
 * changes. With `any`, it also accepts lazy sets.
 */
export function onRun(
  f: (run: Run, heap: Heap, ...args: number[]) => number,
  form: 'id' | 'any' = 'id',
): Native {
  return (g, args, ctx, loc) => {
    const values = args.map((_, i) => g.tmpJs(ctx, g[form](value(args, i), ctx)));
    return g.tmp(ctx, id(callOnRun(g, loc, f, values)));
  };
}

/** TLCGet("level"): the depth of the state in which the expression is evaluated. */
function level(g: Gen, ctx: Ctx): Code {
  const run = g.shared(g.model.run);
  if (ctx.mode === 'S') return int(`${run}.level`);
  // An initial state that is still being built has level 0.
  return int(ctx.frozen ? `(${run}.level + 1)` : `(${run}.level && ${run}.level + 1)`);
}

/** Java system properties for the TLC features that are always on here. */
const PROPERTIES: ReadonlyMap<string, string> = new Map([['-Dtlc2.tool.impl.Tool.cdot', 'true']]);

function stored(run: Run, heap: Heap, key: number): number | undefined {
  if (heap.isInt(key)) return run.registers.get(heap.intVal(key));
  const name = heap.kind(key) === K_STR ? heap.strVal(key) : '';
  if (name === COUNTS && run.possible.size > 0) return countsOf(run, heap);
  if (name.startsWith('s:')) return run.registers.get(name);
  if (name.startsWith('-D'))
    return (
      run.registers.get(name) ??
      heap.str(run.properties.get(name.slice(2)) ?? PROPERTIES.get(name) ?? name)
    );
  return named(run, heap, name);
}

function get(run: Run, heap: Heap, key: number): number {
  if (heap.isInt(key) ? heap.intVal(key) < 0 : heap.kind(key) !== K_STR)
    throw new TlaError(
      'evaluation',
      `TLCGet needs a natural number as its argument, not ${heap.toText(key)}`,
    );
  const found = stored(run, heap, key);
  if (found !== undefined) return found;
  throw new TlaError(
    'evaluation',
    `TLCGet(${heap.isInt(key) ? heap.intVal(key) : heap.strVal(key)}) has no value`,
  );
}

function getOrDefault(run: Run, heap: Heap, key: number, otherwise: number): number {
  return stored(run, heap, key) ?? otherwise;
}

function set(run: Run, heap: Heap, key: number, v: number): void {
  const name = heap.kind(key) === K_STR ? heap.strVal(key) : '';
  if (heap.isInt(key) && heap.intVal(key) >= 0) run.registers.set(heap.intVal(key), v);
  else if (name === 'exit') run.ended ||= v === TRUE;
  else if (name.startsWith('s:')) run.registers.set(name, v);
  else if (name.startsWith('-D')) run.registers.set(name, heap.str(heap.toText(v)));
  // Ignored, as in TLC without a terminal.
  else if (name === 'pause') return;
  else wrongArgument(heap, 'first', 'TLCSet', 'natural number', key);
}

const prepared = new WeakSet<Heap>();

/**
 * Interns the field names in TLC's order. Doing so when the model loads would change the ids that
 * existing checkpoints use.
 */
function prepare(heap: Heap): void {
  if (prepared.has(heap)) return;
  prepared.add(heap);
  for (const name of FIELDS) heap.str(name);
}

/** TLCGet of a name. */
function named(run: Run, heap: Heap, name: string): number | undefined {
  prepare(heap);
  const { options } = run;
  const counts = run.statistics();
  const searching = options.mode === 'bfs';
  switch (name) {
    case 'level':
      return heap.int(run.level);
    // TLC counts behaviours under this name in a simulation.
    case 'diameter':
      return heap.int(searching ? counts.diameter : (counts.traces ?? 0));
    case 'generated':
    case 'distinct':
    case 'queue':
      return searching ? heap.int(counts[name]) : undefined;
    case 'duration':
      return heap.int(run.seconds());
    case 'stats':
      return statistics(run, heap);
    case 'config':
      return configuration(run, heap);
    case 'spec':
      return run.specification();
    case 'action':
      return actionOf(run, heap);
    case 'all':
      return allRegisters(run, heap);
    case 'revision':
      return revision(heap);
    case 'all:named':
      return allNamed(run, heap);
    default:
      return undefined;
  }
}

function statistics(run: Run, heap: Heap): number {
  const { generated, distinct, initial, queue, diameter, traces, simulated } = run.statistics();
  const record = (counts: Readonly<Record<string, number>>): Readonly<Record<string, number>> =>
    Object.fromEntries(Object.entries(counts).map(([name, n]) => [name, heap.int(n)]));
  const common = { generated, distinct, worker: 0, duration: run.seconds() };
  if (traces === undefined) return recordOf(heap, record({ ...common, initial, queue, diameter }));
  const { steps = new Map<string, number>(), mean = 0, variance = 0 } = simulated ?? {};
  const lengths = { levelmean: Math.floor(mean), levelvariance: Math.round(variance) };
  const actions = recordOf(heap, record(Object.fromEntries(steps)));
  return recordOf(heap, {
    // -1: TLC counts these only if it is told to.
    ...record({ ...common, traces, retries: -1, distinctvalues: -1, ...lengths }),
    behavior: recordOf(heap, { id: heap.int(traces), actions }),
    actions: heap.emptySeq,
  });
}

function configuration({ options, polynomial, outside }: Run, heap: Heap): number {
  const { mode, checkDeadlock, seed, depth, traces } = options;
  // -1: there is no limit.
  const limit = (n = -1): number => heap.int(n > 2147483646 ? -1 : n);
  const common = {
    mode: heap.str(mode),
    deadlock: checkDeadlock ? TRUE : FALSE,
    worker: heap.int(1),
    seed: heap.str(String(seed)),
    install: heap.str(outside?.installation ?? ''),
  };
  if (mode === 'bfs')
    return recordOf(heap, {
      ...common,
      fingerprint: heap.str(String(BigInt.asIntN(64, polynomialOf(polynomial)))),
    });
  return recordOf(heap, {
    ...common,
    depth: limit(depth),
    traces: limit(traces),
    aril: heap.str('0'),
    sched: heap.str('random'),
  });
}

/**
 * Reports a build from the current time, because specifications use this to check that TLC is
 * recent enough.
 */
function revision(heap: Heap): number {
  const date = new Date().toISOString();
  return recordOf(heap, {
    count: heap.int(0),
    timestamp: heap.int(Math.floor(Date.now() / 1000) % 2 ** 31),
    date: heap.str(date),
    tag: heap.str('development'),
    calver: heap.str(
      `${date.slice(0, 10).replaceAll('-', '.')}.${date.slice(11, 19).replaceAll(':', '')}`,
    ),
  });
}

/**
 * The record for the action that led to the current state. As in TLC, the action is known only in a
 * simulation, and is otherwise "UnnamedAction".
 */
export function actionOf({ action }: Pick<Run, 'action'>, heap: Heap): number {
  prepare(heap);
  if (action !== undefined) return partOf(heap, action);
  return recordOf(heap, {
    name: heap.str('UnnamedAction'),
    location: placeRecord(heap, [0, 0, 0, 0], '--TLA+ BUILTINS--'),
  });
}

/** A part of a specification: its name, its place, and the parameters that it was split by. */
function partOf(heap: Heap, { name, loc, parameters }: StepTaken): number {
  const file = loc.source.path.replace(/^.*[\\/]/, '').replace(/\.tla$/, '');
  const { line, col, endLine, endCol } = withTabs(loc);
  const common = {
    name: heap.str(name),
    location: placeRecord(heap, [line, col, endLine, endCol - 1], file),
  };
  if (parameters.length === 0) return recordOf(heap, common);
  return recordOf(heap, {
    ...common,
    context: recordOf(heap, Object.fromEntries(parameters.map((p) => [p.name, p.value]))),
    parameters: sequenceOf(
      heap,
      parameters.map((p) => heap.str(p.name)),
    ),
  });
}

function placeRecord(
  heap: Heap,
  lines: readonly [number, number, number, number],
  module: string,
): number {
  const names = ['beginLine', 'beginColumn', 'endLine', 'endColumn'] as const;
  return recordOf(heap, {
    ...Object.fromEntries(names.map((name, i) => [name, heap.int(lines[i] ?? 0)])),
    module: heap.str(module),
  });
}

/**
 * TLCGet("spec"): the parts of the specification that the configuration selects.
 * @param actions the actions of the next-state relation
 */
export function specificationOf(model: Model, actions: readonly StepTaken[]): number {
  const { heap, module } = model;
  const all = (parts: readonly StepTaken[]): number =>
    setOf(
      heap,
      parts.map((part) => partOf(heap, part)),
    );
  const bodies = (parts: readonly Named[]): number =>
    all(parts.map(({ name, x }) => ({ name, loc: bodyIn(x).loc, parameters: [] })));
  const operators = (parts: readonly Named[]): number =>
    all(
      parts.map(({ name, x }) => ({
        name,
        loc: { ...bodyIn(x).loc, line: x.loc.line, col: x.loc.col },
        parameters: [],
      })),
    );
  const { init, fairness, impliedActions } = model;
  const inits = init === undefined ? [] : [{ name: nameIn(init.x), x: init.x }];
  return recordOf(heap, {
    inits: bodies(inits),
    actions: all(actions),
    temporals: bodies(fairness.map((x) => ({ name: UNNAMED, x }))),
    invariants: bodies(model.invariants),
    impliedinits: bodies(model.impliedInits),
    impliedactions: all(
      impliedActions.map(({ name, action, sub }) => ({
        name,
        loc: aroundStep(action.loc, sub.loc),
        parameters: [],
      })),
    ),
    impliedtemporals: bodies(model.liveness),
    variables: all(module.variables.map(({ name, loc }) => ({ name, loc, parameters: [] }))),
    actionconstraints: operators(model.actionConstraints),
    constraints: operators(model.constraints),
  });
}

const UNNAMED = 'UnnamedAction';

function nameIn(x: Expr): string {
  return x.k === 'call' && x.op.k === 'op' ? x.op.name : UNNAMED;
}

function bodyIn(x: Expr): Expr {
  return x.k === 'call' && x.args.length === 0 && x.op.k === 'op' && x.op.body !== undefined
    ? x.op.body
    : x;
}

/** The location of `[A]_v`, given the locations of A and v. */
function aroundStep(action: Loc, sub: Loc): Loc {
  const line = action.source.text.split('\n')[action.line - 1] ?? '';
  const col = line.lastIndexOf('[', action.col - 2) + 1;
  return { ...action, col: col === 0 ? action.col : col, endLine: sub.endLine, endCol: sub.endCol };
}

/** Maps each numbered register to its values per worker. There is only one worker. */
function allRegisters({ registers }: Run, heap: Heap): number {
  const numbers = [...registers.keys()]
    .filter((key) => typeof key === 'number')
    .sort((a, b) => a - b);
  return functionOf(
    heap,
    new Map(numbers.map((n) => [heap.int(n), sequenceOf(heap, [registers.get(n) ?? 0])])),
  );
}

/** The register that stands for the counts of `_POSSIBLE`. */
const COUNTS = 's:_possible';

/** How often each predicate of `_POSSIBLE` was true. */
export function countsOf({ possible }: Run, heap: Heap): number {
  return recordOf(heap, Object.fromEntries([...possible].map(([name, n]) => [name, heap.int(n)])));
}

/** Like `allRegisters`, for the named registers. */
function allNamed(run: Run, heap: Heap): number {
  const named = [...run.registers].filter(
    ([key]) => typeof key === 'string' && key.startsWith('s:'),
  );
  const all = run.possible.size === 0 ? named : [...named, [COUNTS, countsOf(run, heap)] as const];
  return recordOf(heap, Object.fromEntries(all.map(([key, v]) => [key, sequenceOf(heap, [v])])));
}

const reading = onRun(get);

const tlcGet: Native = (g, args, ctx, loc) => {
  const key = g.constantOf(value(args, 0));
  const name = key !== undefined && g.heap.kind(key) === K_STR ? g.heap.strVal(key) : '';
  return name === 'level' ? level(g, ctx) : reading(g, args, ctx, loc);
};

export const TLC_RUN: NativeTable = {
  TLCGet: tlcGet,
  TLCSet: (g, args, ctx, loc) =>
    statement(ctx, callOnRun(g, loc, set, allEvaluated(g, args, ctx, loc))),
  JavaTime: onRun((_run, heap) => heap.int(Math.floor(Date.now() / 1000) % 2 ** 31)),
  RandomElement: onRun((run, heap, s) => randomElement(heap, run.chance, s), 'any'),
};

/** The values of TLCCache, by its expression and then by its closure. */
const CACHED: WeakMap<Run, Map<Expr, Map<Id, Id>>> = new WeakMap();

/**
 * TLCCache(expression, closure) evaluates once per value of the closure, which matters if the
 * expression has side effects.
 */
const tlcCache: Native = (g, args, ctx) => {
  const x = value(args, 0);
  if (levelOf(x) > 0 || !g.analysis.dependsOnRun(x)) return g.gen(x, ctx);
  const cached = getOrCompute(CACHED, g.model.run, () => new Map());
  const kept = g.shared(getOrCompute(cached, x, () => new Map()));
  const t = g.name('t');
  const key = g.computed(value(args, 1), ctx);
  const miss = g.openBranch(ctx, `let ${t} = ${kept}.get(${key});\nif (${t} === undefined) {`);
  miss.block.out.line(`${t} = ${g.id(x, miss)};\n${kept}.set(${key}, ${t});`);
  return id(t);
};

export const TLC_EXT_RUN: NativeTable = {
  TLCCache: tlcCache,
  TLCGetOrDefault: onRun(getOrDefault),
  // Returns the previous value.
  TLCGetAndSet: (g, args, ctx, loc) => {
    const key = g.computed(value(args, 0), ctx);
    const v = g.computed(value(args, 2), ctx);
    const otherwise = g.computed(value(args, 3), ctx);
    const before = g.tmp(ctx, id(callOnRun(g, loc, getOrDefault, [key, otherwise])));
    const after = g.tmpJs(ctx, g.toId(applyOperator(g, args[1], [before, id(v)], ctx, loc)));
    statement(ctx, callOnRun(g, loc, set, [key, after]));
    return before;
  },
};

export const RANDOMIZATION: NativeTable = {
  RandomSubset: onRun((run, heap, k, s) => randomSubset(heap, run.chance, k, s), 'any'),
  RandomSetOfSubsets: onRun(
    (run, heap, k, n, s) => randomSetOfSubsets(heap, run.chance, k, n, s),
    'any',
  ),
};

/** Module _Possible: counts how often predicates are true. */

function track({ possible }: Run, heap: Heap, holds: number, name: number): number {
  const key = heap.strVal(name);
  possible.set(key, (possible.get(key) ?? 0) + (holds === TRUE ? 1 : 0));
  return TRUE;
}

function wasTrue({ possible }: Run, heap: Heap, name: number): number {
  return (possible.get(heap.strVal(name)) ?? 0) > 0 ? TRUE : FALSE;
}

export const POSSIBLE: NativeTable = {
  _Counts: onRun(countsOf),
  _Track: (g, args, ctx, loc) => {
    const holds = g.tmpJs(ctx, g.toId({ js: g.bool(value(args, 0), ctx), rep: 'bool' }));
    const name = g.id(value(args, 1), ctx);
    return g.tmp(ctx, id(callOnRun(g, loc, track, [holds, name])));
  },
  // As in TLC, all counts are printed if a predicate was never true.
  _CheckName: (g, args, ctx, loc) => {
    const was = g.tmpJs(ctx, callOnRun(g, loc, wasTrue, allEvaluated(g, args, ctx, loc)));
    ctx.block.out.line(`if (${was} === ${FALSE}) print(H.toText(${callOnRun(g, loc, countsOf)}));`);
    return id(was);
  },
};
