/** Native operators of GraphViz, Statistics, VectorClocks and TLCExt. */
import { TlaError } from '../../common/errors.ts';
import { getOrCompute } from '../../common/memo.ts';
import type { Expr } from '../../semantics/ir.ts';
import type { Run } from '../../semantics/run.ts';
import { type Heap, K_REC, K_STR } from '../../values/heap.ts';
import { bool, type Code, id, int } from '../generator/code.ts';
import { fingerprint } from './java-values.ts';
import { callOnRun, onRun } from './run.ts';
import {
  allEvaluated,
  callNative,
  elementsOf,
  library,
  type Native,
  type NativeTable,
  recordOf,
  sequenceOf,
  setOf,
  statement,
  value,
  wrongArgument,
} from './support.ts';

/** A compiled operator with one argument. */
type Image = (v: number) => number;

// GraphViz.

/** The text of a graph; nodes are named by their fingerprints. */
function dotDiGraph(
  { polynomial }: Run,
  heap: Heap,
  graph: number,
  nodeLabel: Image,
  edgeLabel: Image,
): number {
  if (heap.kind(graph) !== K_REC) wrongArgument(heap, 'first', 'DotDiGraph', 'record', graph);
  const part = (name: string): readonly number[] =>
    elementsOf(heap, heap.norm(heap.field(graph, heap.str(name))));
  const name = (v: number): string => String(fingerprint(heap, v, polynomial));
  const nodes = part('node').map((n) => `${name(n)}[label=${heap.toText(nodeLabel(n))}];`);
  const edges = part('edge').map(
    (e) => `${name(heap.at(e, 1))}->${name(heap.at(e, 2))}[label=${heap.toText(edgeLabel(e))}];`,
  );
  return heap.str(`digraph MyGraph {${nodes.join('')}${edges.join('')}}`);
}

export const GRAPH_VIZ: NativeTable = {
  DotDiGraph: (g, args, ctx, loc) =>
    id(callOnRun(g, loc, dotDiGraph, allEvaluated(g, args, ctx, loc))),
};

// Statistics.

/** The logarithm of the gamma function of n / 2. */
function logGammaOfHalf(n: number): number {
  let log = n % 2 === 0 ? 0 : Math.log(Math.PI) / 2;
  for (let x = n / 2 - 1; x > 0; x--) log += Math.log(x);
  return log;
}

/** The probability that a sum of n squares of standard normal variables exceeds x. */
function chiSquareTail(n: number, x: number): number {
  const a = n / 2;
  const z = x / 2;
  if (z === 0) return 1;
  // The incomplete gamma function as a series, which converges for every z.
  let term = Math.exp(a * Math.log(z) - z - logGammaOfHalf(n)) / a;
  let sum = term;
  for (let i = 1; term > sum * 1e-16; i++) {
    term *= z / (a + i);
    sum += term;
  }
  return Math.max(0, 1 - sum);
}

/**
 * ChiSquare(expected, actual, alpha): whether the counts pass a chi-square test at significance
 * level alpha.
 */
function chiSquare(heap: Heap, expected: number, actual: number, alpha: number): boolean {
  const counts = (f: number, which: string): readonly number[] => {
    if (!heap.isFn(f)) return wrongArgument(heap, which, 'ChiSquare', 'function', f);
    return Array.from({ length: heap.fnSize(f) }, (_, i) => heap.intVal(heap.fnValue(f, i)));
  };
  const wanted = counts(expected, 'first');
  const found = counts(actual, 'second');
  const level = heap.kind(alpha) === K_STR ? Number(heap.strVal(alpha)) : Number.NaN;
  if (!(level > 0 && level <= 0.5))
    return wrongArgument(
      heap,
      'third',
      'ChiSquare',
      'string with a number above 0 and up to 0.5',
      alpha,
    );
  if (
    wanted.length < 2 ||
    wanted.length !== found.length ||
    wanted.some((n) => n <= 0) ||
    found.some((n) => n < 0)
  )
    throw new TlaError(
      'evaluation',
      'ChiSquare needs two or more positive numbers, and as many counts',
    );
  const sum = (of: readonly number[]): number => of.reduce((a, b) => a + b, 0);
  const ratio = sum(found) / sum(wanted);
  const deviation = wanted.reduce(
    (all, n, i) => all + ((found[i] ?? 0) - ratio * n) ** 2 / (ratio * n),
    0,
  );
  return !(chiSquareTail(wanted.length - 1, deviation) < level);
}

export const STATISTICS: NativeTable = { ChiSquare: library(chiSquare, 'bool') };

// VectorClocks.

/** A log event with its causal predecessors. */
interface Logged {
  readonly entry: number;
  readonly clock: number;
  readonly time: number;
  readonly hosts: readonly number[];
  readonly causes: Set<Logged>;
}

/** Orders keys as Java's HashMap does, with the newest key first within a bucket. */
function inHashOrder({ polynomial }: Run, heap: Heap, keys: readonly number[]): readonly number[] {
  let buckets = 16;
  while (keys.length > buckets * 0.75) buckets *= 2;
  const bucket = (v: number): number => {
    const fp = fingerprint(heap, v, polynomial);
    const hash = Number(BigInt.asUintN(32, (fp >> 32n) ^ fp));
    return (hash ^ (hash >>> 16)) & (buckets - 1);
  };
  const places = new Map(keys.map((v) => [v, bucket(v)]));
  return [...keys].reverse().sort((a, b) => (places.get(a) ?? 0) - (places.get(b) ?? 0));
}

/** The events of each host, ordered by its local time. */
function byHost(
  run: Run,
  heap: Heap,
  log: number,
  clockOf: Image,
  hostOf: Image,
  hostsOf: Image,
): ReadonlyMap<number, Logged[]> {
  const events = new Map<number, Logged[]>();
  for (let i = 1; i <= heap.len(log); i++) {
    const entry = heap.at(log, i);
    const host = hostOf(entry);
    const clock = clockOf(entry);
    const hosts = elementsOf(heap, heap.norm(hostsOf(clock)));
    const own = getOrCompute(events, host, () => []);
    own.push({
      entry,
      clock,
      time: heap.intVal(heap.apply(clock, host)),
      hosts,
      causes: new Set(),
    });
  }
  for (const own of events.values()) own.sort((a, b) => a.time - b.time);
  return new Map(
    inHashOrder(run, heap, [...events.keys()]).map((host) => [host, events.get(host) ?? []]),
  );
}

/** Links each event to the events of other hosts that first appear in its vector clock. */
function findCauses(heap: Heap, events: ReadonlyMap<number, Logged[]>): void {
  for (const [host, own] of events) {
    const seen = new Map([...events.keys()].map((h) => [h, 0]));
    for (const event of own) {
      seen.set(host, event.time);
      for (const other of event.hosts) {
        const time = heap.intVal(heap.apply(event.clock, other));
        if (time <= (seen.get(other) ?? 0)) continue;
        seen.set(other, time);
        const cause = events.get(other)?.[time - 1];
        if (cause === undefined)
          throw new TlaError(
            'evaluation',
            `CausalOrder: the log lacks event ${time} of ${heap.toText(other)}`,
          );
        event.causes.add(cause);
      }
    }
  }
}

/** Sorts the log so that every event follows its causes. */
function causalOrder(
  run: Run,
  heap: Heap,
  log: number,
  clockOf: Image,
  hostOf: Image,
  hostsOf: Image,
): number {
  if (!heap.isSeq(log)) return wrongArgument(heap, 'first', 'CausalOrder', 'sequence', log);
  const events = byHost(run, heap, log, clockOf, hostOf, hostsOf);
  findCauses(heap, events);
  const done = new Set<Logged>();
  for (let before = -1; before < done.size; ) {
    before = done.size;
    for (const own of events.values()) {
      const [first] = own;
      if (first === undefined || [...first.causes].some((cause) => !done.has(cause))) continue;
      own.shift();
      done.add(first);
    }
  }
  if (done.size < heap.len(log))
    throw new TlaError('evaluation', 'CausalOrder: events of the log are causes of one another');
  return sequenceOf(
    heap,
    [...done].map((event) => event.entry),
  );
}

export const VECTOR_CLOCKS: NativeTable = {
  CausalOrder: (g, args, ctx, loc) =>
    id(callOnRun(g, loc, causalOrder, allEvaluated(g, args, ctx, loc))),
};

// TLCExt.

/**
 * AssertError(message, expression) is true if the expression fails with that message. If the
 * engine's message differs, the answer is unknown.
 */
const assertError: Native = (g, args, ctx, loc) => {
  const words = g.computed(value(args, 0), ctx);
  const evaluate = g.lambda(ctx, [], (inner) => g.any(value(args, 1), inner));
  return g.tmp(ctx, bool(callNative(g, loc, failsWith, [words, evaluate])));
};

function failsWith(heap: Heap, expected: number, evaluate: () => number): boolean {
  const { sp } = heap;
  try {
    evaluate();
    return false;
  } catch (error) {
    if (!(error instanceof TlaError) || error.errorClass !== 'evaluation') throw error;
    // Discard the value that was being built.
    heap.sp = sp;
    if (heap.kind(expected) === K_STR && heap.strVal(expected) === error.message) return true;
    const message = `AssertError cannot tell whether TLC would give the expected message. The engine's message is: ${error.message}`;
    throw new TlaError('unsupported', message, undefined, 'AssertError');
  }
}

export const TLC_EXT_TOOLS: NativeTable = {
  AssertError: assertError,
  // Only the lower 32 bits fit in a TLC integer.
  TLCFP: (g, args, ctx, loc) => int(callOnRun(g, loc, lowerHalf, allEvaluated(g, args, ctx, loc))),
};

function lowerHalf({ polynomial }: Run, heap: Heap, v: number): number {
  return Number(BigInt.asIntN(32, fingerprint(heap, v, polynomial)));
}

/** Operators of TLCExt that return the current trace or the counterexample. */

/** A state as a record from variable names to values. */
export function stateRecord(
  heap: Heap,
  variables: readonly string[],
  values: readonly number[],
): number {
  return recordOf(heap, Object.fromEntries(variables.map((name, i) => [name, values[i] ?? 0])));
}

/** The behaviour up to the current state, and `last` after it if there is one. */
function traceTo(run: Run, heap: Heap, variables: readonly string[], last?: number): number {
  const before = run.behaviour().map((values) => stateRecord(heap, variables, values));
  return sequenceOf(heap, last === undefined ? before : [...before, last]);
}

/**
 * Trace. An invariant is evaluated on the next state, so that state is appended to the current
 * behaviour.
 */
const trace: Native = (g, _args, ctx, loc): Code => {
  const { variables } = g.model.module;
  const state: Expr = {
    k: 'record',
    fields: variables.map((sym) => ({ name: sym.name, value: { k: 'ref', sym, loc } })),
    loc,
  };
  const last = ctx.mode === 'S' ? [] : [g.computed(state, ctx)];
  const names = g.shared(variables.map((v) => v.name));
  return g.tmp(ctx, id(callOnRun(g, loc, traceTo, [names, ...last])));
};

/** The value of CounterExample if nothing is violated. */
function noCounterexample(heap: Heap): number {
  return recordOf(heap, { action: setOf(heap, []), state: setOf(heap, []) });
}

/** PickSuccessor(exp) is supported only where TLC would not prompt the user. */
const pickSuccessor: Native = (g, args, ctx, loc) => {
  const js = g.bool(value(args, 0), ctx);
  // In a constraint or an invariant there is no step to be picked.
  if (ctx.mode === 'T') return bool(`(${js}, true)`);
  return bool(g.at(loc, `(${js} || ${callOnRun(g, loc, picked)})`));
};

function picked(run: Run): boolean {
  if (run.level === 0) return true;
  const message = 'PickSuccessor asks a person which step to take, and there is nobody to ask';
  throw new TlaError('unsupported', message, undefined, 'PickSuccessor');
}

/** A breadth-first search never evaluates the argument of TLCDefer. */
function deferred(run: Run): void {
  if (run.options.mode === 'simulate')
    throw new TlaError(
      'unsupported',
      'TLCDefer in a simulation is not supported',
      undefined,
      'TLCDefer',
    );
}

/** TLCEvalDefinition(name) looks in the root module and the modules that it extends. */
const evalDefinition: Native = (g, args, ctx, loc) => {
  const key = g.constantOf(value(args, 0));
  if (key === undefined || g.heap.kind(key) !== K_STR)
    throw g.unsupported('TLCEvalDefinition of a name that is not constant', loc);
  const name = g.heap.strVal(key);
  const op = g.model.module.lookup(name);
  if (op?.k !== 'op' || op.params.length > 0)
    return g.fail(ctx, `TLCEvalDefinition: there is no definition ${name} without arguments`, loc);
  return g.gen({ k: 'call', op, args: [], loc }, ctx);
};

export const TLC_EXT_TRACE: NativeTable = {
  Trace: trace,
  CounterExample: onRun((run, heap) => run.counterexample ?? noCounterexample(heap)),
  PickSuccessor: pickSuccessor,
  TLCDefer: (g, _args, ctx, loc) => statement(ctx, callOnRun(g, loc, deferred)),
  TLCEvalDefinition: evalDefinition,
};
