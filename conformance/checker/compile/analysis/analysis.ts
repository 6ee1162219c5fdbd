/**
 * Static analysis of expressions, such as the variables that they read and their side effects.
 * Results are memoized.
 */
import { getOrCompute, RecursiveMemo } from '../../common/memo.ts';
import {
  boundBy,
  type Callee,
  calledBy,
  type Expr,
  type ExprOf,
  forEachChild,
  isLocal,
  type OpSym,
  type ParamSym,
  substitutesOf,
} from '../../semantics/ir.ts';
import type { Model } from '../../semantics/model.ts';
import type { Effects, RunOptions } from '../../semantics/run.ts';
import { someChild } from './forms.ts';
import { GrowingMap } from './growing-map.ts';

/**
 * Native operators that read the checker's own state, so their values differ from state to state.
 */
const READS_RUN: ReadonlySet<string> = new Set([
  'TLC!TLCGet',
  ...[
    'TLCGetOrDefault',
    'TLCGetAndSet',
    'Trace',
    'CounterExample',
    'TLCDefer',
    'TLCEvalDefinition',
  ].map((name) => `TLCExt!${name}`),
  '_Possible!_Track',
  '_Possible!_Counts',
  '_Possible!_CheckName',
]);
/**
 * Native operators that are random or read the clock. They are constant-level, but each evaluation
 * may differ.
 */
const CHANCE: ReadonlySet<string> = new Set([
  'TLC!RandomElement',
  'TLC!JavaTime',
  'Randomization!RandomSubset',
  'Randomization!RandomSetOfSubsets',
]);
/** Native operators with side effects. */
const ACTS: ReadonlySet<string> = new Set(['TLC!TLCSet', 'TLC!Print', 'TLC!PrintT']);
/** Native operators that have no visible effect unless they fail. */
const SILENT: ReadonlySet<string> = new Set([
  'TLC!Assert',
  'TLCExt!AssertError',
  'TLCExt!PickSuccessor',
]);
/**
 * Native operators that start programs. As in TLC, they run at each use, even in a parameterless
 * definition.
 */
const STARTS: ReadonlySet<string> = new Set(
  ['IOExec', 'IOEnvExec', 'IOExecTemplate', 'IOEnvExecTemplate'].map((name) => `IOUtils!${name}`),
);
/** Natives that write files. */
const WRITES: ReadonlySet<string> = new Set([
  'CSV!CSVWrite',
  'CSV!CSVWriteRecord',
  'Json!JsonSerialize',
  'Json!ndJsonSerialize',
  'IOUtils!IOSerialize',
  'IOUtils!Serialize',
]);
/**
 * Native operators that read files. They are constant unless the specification writes files too.
 */
const READS_FILES: ReadonlySet<string> = new Set([
  'CSV!CSVRead',
  'CSV!CSVRecords',
  'Json!JsonDeserialize',
  'Json!ndJsonDeserialize',
  'IOUtils!IODeserialize',
  'IOUtils!Deserialize',
]);

interface Info {
  /** Reads a variable or the run, or contains a prime or a temporal operator. */
  readonly varies: boolean;
  readonly impure: boolean;
  /** Uses registers, search statistics or random operators. */
  readonly run: boolean;
  /** An extra evaluation would have a visible effect. */
  readonly shows: boolean;
  /** Parameters that are bound outside, including those that it uses through LET definitions. */
  readonly params: GrowingMap<ParamSym | OpSym, true>;
  /** The outer LET definitions that it references directly. */
  readonly locals: GrowingMap<ParamSym | OpSym, true>;
  /** Indices of the variables that it reads. */
  readonly variables: GrowingMap<number, true>;
}

/** An `Info` under construction. */
type Gathering = { -readonly [K in keyof Info]: Info[K] };

/**
 * The provisional result for a recursive reference to an expression that is still being analysed.
 */
const NOTHING: Info = {
  varies: false,
  impure: false,
  run: false,
  shows: false,
  params: new GrowingMap(),
  locals: new GrowingMap(),
  variables: new GrowingMap(),
};

export class Analysis {
  private readonly model: Model;
  private readonly effects: Effects | undefined;
  private readonly infos: RecursiveMemo<Expr, Info> = new RecursiveMemo(
    (x) => this.compute(x),
    NOTHING,
  );
  private readonly sizes: WeakMap<Expr, number> = new WeakMap();
  private readonly primes: WeakMap<Expr, boolean> = new WeakMap();
  private readonly searching: WeakMap<Expr, boolean> = new WeakMap();
  private readonly choices: WeakMap<Expr, boolean> = new WeakMap();
  private readonly recursions: WeakMap<Expr, boolean> = new WeakMap();
  private readonly intervals: WeakMap<Expr, boolean> = new WeakMap();
  private readonly loopSets: WeakMap<Expr, boolean> = new WeakMap();
  private readonly strict: Map<OpSym, ReadonlySet<number>> = new Map();
  private readonly selfRecursive: Map<OpSym, boolean> = new Map();

  constructor(model: Model) {
    this.model = model;
    this.effects = model.run.outside?.effects;
  }

  /**
   * Whether its answers also hold for another model. After a stack overflow they are incomplete,
   * and hold for none.
   */
  fits(other: Model): boolean {
    const { model } = this;
    const parts = ['heap', 'values'] as const;
    return (
      this.infos.isIdle &&
      this.effects === other.run.outside?.effects &&
      parts.every((part) => model[part] === other[part])
    );
  }

  /**
   * Whether it is a constant expression without free parameters, so that it has the same value
   * everywhere.
   */
  isClosedConstant(x: Expr): boolean {
    const info = this.info(x);
    return !info.varies && !info.impure && isClosed(info);
  }

  /** Whether its value depends only on its parameters and local definitions. */
  isStable(x: Expr): boolean {
    const i = this.info(x);
    return !i.varies && !i.impure;
  }

  /** Whether it has no side effects and does not depend on the run. */
  isPure(x: Expr): boolean {
    return !this.info(x).impure;
  }

  /** Whether it reads a variable or contains a prime. */
  varies(x: Expr): boolean {
    return this.info(x).varies;
  }

  /**
   * Whether its value depends on registers, counters or random operators, and not only on the
   * state.
   */
  dependsOnRun(x: Expr): boolean {
    return this.info(x).run;
  }

  /**
   * Whether an extra evaluation would be visible, because it prints, draws a random value, or
   * changes a register or counter.
   */
  shows(x: Expr): boolean {
    return this.info(x).shows;
  }

  /** Whether its value depends on this parameter. */
  mentions(x: Expr, p: ParamSym): boolean {
    return this.info(x).params.has(p);
  }

  /** The parameters and local definitions that the value depends on. */
  free(x: Expr): readonly (ParamSym | OpSym)[] {
    const { params, locals } = this.info(x);
    return [...params.keys(), ...locals.keys()];
  }

  private info(x: Expr): Info {
    return x.k === 'num' || x.k === 'str' || x.k === 'bool' ? NOTHING : this.infos.of(x);
  }

  private compute(x: Expr): Info {
    const out: Gathering = { ...NOTHING };
    forEachChild(x, (c) => merge(out, this.info(c)));
    for (const value of substitutesOf(x)) out.params = out.params.union(this.info(value).params);
    if (x.k === 'ref') {
      if (x.sym.k === 'var') {
        out.varies = true;
        out.variables = out.variables.with(x.sym.index, true);
      } else if (x.sym.k === 'param') out.params = out.params.with(x.sym, true);
    }
    if (isAction(x)) out.varies = true;
    // A composition counts its intermediate states, which is a visible effect.
    if (x.k === 'prim' && x.op === '\\cdot') out.shows = true;
    if (x.k === 'call') for (const op of calledBy(x)) this.addCallee(op, out);
    if (x.k === 'call' && x.isRedrawn && x.op.k === 'op') this.addOperator(x.op, out);
    const bound = boundBy(x);
    if (bound.length === 0) return out;
    out.params = out.params.without(bound);
    out.locals = out.locals.without(bound);
    return out;
  }

  private addCallee(op: Callee, out: Gathering): void {
    if (op.k === 'param') out.params = out.params.with(op, true);
    if (op.k !== 'op') return;
    if (op.native !== undefined) addNative(op.native, out, this.model);
    else if (isLocal(op)) out.locals = out.locals.with(op, true);
    if (!this.isDrawn(op)) this.addOperator(op, out);
  }

  /**
   * Whether it is a constant definition without parameters that prints or uses random operators.
   * Such a definition is evaluated once per run.
   */
  isDrawn(op: OpSym): boolean {
    if (
      op.captures ||
      op.params.length > 0 ||
      op.recursive ||
      op.body === undefined ||
      op.native !== undefined
    )
      return false;
    const info = this.info(op.body);
    return info.shows && !info.varies && isClosed(info);
  }

  /** Whether it reads no variable, but may still have a different value at each evaluation. */
  isChance(x: Expr): boolean {
    const info = this.info(x);
    return info.run && !info.varies && isClosed(info);
  }

  private addOperator(op: OpSym, out: Gathering): void {
    if (op.body === undefined) return;
    const i = this.info(op.body);
    // Its own parameters are bound by the call.
    merge(out, {
      ...i,
      params: i.params.without(op.params),
      locals: isLocal(op) ? NOTHING.locals : i.locals,
    });
  }

  /** Contains a prime, UNCHANGED or ENABLED, in called operators too. */
  hasPrime(x: Expr): boolean {
    return this.deep(x, this.primes, isAction);
  }

  /** Whether it contains ENABLED or a composition, which search for other states. */
  searches(x: Expr): boolean {
    return this.deep(
      x,
      this.searching,
      (y) => y.k === 'prim' && (y.op === 'ENABLED' || y.op === '\\cdot'),
    );
  }

  /** Whether evaluating it iterates over a set. */
  loops(x: Expr): boolean {
    return this.deep(x, this.loopSets, (y) => {
      if (y.k === 'call' && y.op.k === 'op' && y.op.recursive) return true;
      return (
        y.k === 'setFilter' ||
        y.k === 'setMap' ||
        y.k === 'fcn' ||
        y.k === 'quant' ||
        y.k === 'choose'
      );
    });
  }

  /** Whether it contains a disjunction or an `\E`. */
  hasChoice(x: Expr): boolean {
    return this.deep(
      x,
      this.choices,
      (y) => (y.k === 'prim' && y.op === '\\/') || (y.k === 'quant' && y.q === 'E'),
    );
  }

  /** Whether it calls a RECURSIVE operator. */
  recurses(x: Expr): boolean {
    return this.deep(
      x,
      this.recursions,
      (y) => y.k === 'call' && y.op.k === 'op' && y.op.recursive,
    );
  }

  /** The body of a called operator, or undefined if the compiler may not inline it. */
  inlined(op: Callee): Expr | undefined {
    return op.k !== 'op' || op.native !== undefined || op.recursive ? undefined : op.body;
  }

  /** Whether the expression, or an operator that it calls, contains an interval a..b. */
  hasInterval(x: Expr): boolean {
    return this.deep(x, this.intervals, (y) =>
      calledBy(y).some((op) => op.k === 'op' && op.native === 'Naturals!..'),
    );
  }

  /**
   * Whether `test` holds for the expression, one of its parts, or the body of an operator that it
   * calls.
   */
  deep(root: Expr, known: WeakMap<Expr, boolean>, test: (x: Expr) => boolean): boolean {
    const before = known.get(root);
    if (before !== undefined) return before;
    const open = new Set<Expr>();
    // After a recursive call has met an open expression, FALSE is only certain if it is also the
    // answer for the root.
    let uncertain: Expr[] | undefined;
    const visit = (x: Expr): boolean => {
      const answer = known.get(x);
      if (open.has(x)) uncertain ??= [];
      if (answer !== undefined) return answer;
      known.set(x, false);
      open.add(x);
      let out = test(x);
      forEachChild(x, (c) => {
        out ||= visit(c);
      });
      for (const op of calledBy(x))
        if (op.k === 'op' && op.body !== undefined) out ||= visit(op.body);
      open.delete(x);
      known.set(x, out);
      if (!out) uncertain?.push(x);
      return out;
    };
    const found = visit(root);
    if (found) for (const x of uncertain ?? []) known.delete(x);
    return found;
  }

  /** Number of nodes. */
  size(x: Expr): number {
    const known = this.sizes.get(x);
    if (known !== undefined) return known;
    let n = 1;
    forEachChild(x, (c) => {
      n += this.size(c);
    });
    this.sizes.set(x, n);
    return n;
  }

  /** Indices of the variables that the value may depend on. */
  variables(x: Expr): readonly number[] {
    return this.info(x)
      .variables.keys()
      .sort((a, b) => a - b);
  }

  /** The parameters among the free symbols. */
  parameters(x: Expr): readonly (ParamSym | OpSym)[] {
    return this.info(x).params.keys();
  }

  /**
   * Positions of the parameters that every evaluation of the operator evaluates: they may be
   * computed before the call.
   */
  strictParams(op: OpSym): ReadonlySet<number> {
    const known = this.strict.get(op);
    if (known !== undefined) return known;
    // Recursive calls count as strict at first. Each round drops the parameters that depended on a
    // dropped one.
    const { body, params } = op;
    for (let assumed = new Set(params.keys()); ; ) {
      this.strict.set(op, assumed);
      const { size } = this.strict;
      const strict = new Set(
        params.flatMap((p, i) =>
          assumed.has(i) && body !== undefined && this.forces(body, p) ? [i] : [],
        ),
      );
      if (strict.size === assumed.size || !op.recursive) {
        this.strict.set(op, strict);
        return strict;
      }
      // The answers for the operators that it calls may rest on the wrong assumption.
      for (const other of [...this.strict.keys()].slice(size)) this.strict.delete(other);
      assumed = strict;
    }
  }

  /** Does evaluating `x` always evaluate the parameter `p`? */
  private forces(x: Expr, p: ParamSym): boolean {
    const any = (xs: readonly Expr[]): boolean => xs.some((y) => this.forces(y, p));
    switch (x.k) {
      case 'ref':
        return x.sym === p;
      case 'if':
        return this.forces(x.cond, p) || (this.forces(x.then, p) && this.forces(x.else, p));
      case 'case':
        return any(x.arms.slice(0, 1).map((a) => a.guard));
      case 'prim':
        if (isAction(x)) return false;
        return any(x.op === '/\\' || x.op === '\\/' || x.op === '=>' ? x.args.slice(0, 1) : x.args);
      case 'call':
        return this.callForces(x, p);
      case 'let':
        return this.forces(x.body, p);
      case 'setFilter':
        return this.forces(x.bound.set, p);
      case 'setMap':
      case 'quant':
      case 'fcn':
        return any(x.bounds.slice(0, 1).map((b) => b.set));
      case 'choose':
        return x.set !== undefined && this.forces(x.set, p);
      case 'except':
        return this.forces(x.fn, p);
      case 'tuple':
      case 'setEnum':
        return any(x.items);
      case 'record':
        return any(x.fields.map((f) => f.value));
      case 'fcnApply':
        return any([x.fn, x.arg]);
      case 'dot':
        return this.forces(x.rec, p);
      default:
        return false;
    }
  }

  private callForces(x: ExprOf<'call'>, p: ParamSym): boolean {
    const t = x.op;
    if (t.k !== 'op' || t.native?.startsWith('TLC!') === true) return false;
    const strict = t.native === undefined ? this.strictParams(t) : undefined;
    return x.args.some(
      (a, i) => a.k !== 'opArg' && (strict === undefined || strict.has(i)) && this.forces(a, p),
    );
  }

  /** Whether `f[x \in S] == e` uses f in e. */
  isSelfRecursive(op: OpSym): boolean {
    const callsIt = (x: Expr): boolean => (x.k === 'call' && x.op === op) || someChild(x, callsIt);
    return getOrCompute(
      this.selfRecursive,
      op,
      () => op.body?.k === 'fcn' && callsIt(op.body.body),
    );
  }
}

/** The analysis of each run. `Run.start` replaces the options, so they identify a run. */
const analyses = new WeakMap<RunOptions, Analysis>();

/**
 * An analysis of the model. The programs of one run share it, because a model is compiled several
 * times.
 */
export function analysisOf(model: Model): Analysis {
  const known = analyses.get(model.run.options);
  if (known?.fits(model) === true) return known;
  const analysis = new Analysis(model);
  analyses.set(model.run.options, analysis);
  return analysis;
}

function addNative(native: string, out: Gathering, model: Model): void {
  out.varies ||= READS_RUN.has(native) || STARTS.has(native);
  out.run ||=
    READS_RUN.has(native) ||
    CHANCE.has(native) ||
    native === 'TLC!TLCSet' ||
    STARTS.has(native) ||
    WRITES.has(native);
  out.run ||= READS_FILES.has(native) && hasEffects(model);
  out.impure ||= out.run || ACTS.has(native) || SILENT.has(native);
  out.shows ||= out.run || ACTS.has(native);
}

function merge(into: Gathering, i: Info): void {
  if (i === NOTHING) return;
  into.varies ||= i.varies;
  into.impure ||= i.impure;
  into.run ||= i.run;
  into.shows ||= i.shows;
  if (i.params.size > 0) into.params = into.params.union(i.params);
  if (i.locals.size > 0) into.locals = into.locals.union(i.locals);
  if (i.variables.size > 0) into.variables = into.variables.union(i.variables);
}

function isClosed({ params, locals }: Info): boolean {
  return params.size + locals.size === 0;
}

export function isAction(x: Expr): boolean {
  if (x.k === 'prim')
    return x.op === "'" || x.op === 'UNCHANGED' || x.op === 'ENABLED' || x.op === '\\cdot';
  return x.k === 'boxAction' || x.k === 'angleAction' || x.k === 'fairness';
}

/**
 * Whether the model uses TLC's registers or the search's counters. Such a model depends on the
 * order of the states, so it must run on one thread. TLCGet("level") does not count, because the
 * level belongs to the state.
 */
export function usesRegisters(model: Model): boolean {
  return uses(
    model,
    (x, native) =>
      native === 'TLC!TLCSet' ||
      (READS_RUN.has(native) && !(native === 'TLC!TLCGet' && isLevel(x))),
  );
}

/**
 * Whether the model uses random operators. If so, a run can be repeated only with the same seed.
 */
export function usesChance(model: Model): boolean {
  return uses(model, (_x, native) => CHANCE.has(native));
}

/**
 * Whether two complete searches of the model may reach different states, so that neither is
 * exhaustive. The clock is also `TLCGet("duration")` and `TLCGet("stats").duration`. The key and
 * the record can be passed to other operators, so any use of that name beside `TLCGet` counts.
 */
export function usesChanceOrClock(model: Model): boolean {
  const isDuration = (x: Expr): boolean =>
    (x.k === 'str' && x.value === 'duration') || (x.k === 'dot' && x.field === 'duration');
  return usesChance(model) || (usesRegisters(model) && contains(model, isDuration));
}

/**
 * Whether the model writes files or starts programs. If so, the engine must not skip, repeat or
 * reorder evaluations.
 */
export function hasEffects(model: Model): boolean {
  // Without permission, these operators fail before they have an effect.
  if (model.run.outside?.effects === undefined) return false;
  return getOrCompute(effectful, model.run, () =>
    uses(model, (_x, native) => WRITES.has(native) || STARTS.has(native)),
  );
}

/** Whether the model calls `Assert`, which checks something without a listed property. */
export function hasAssertions(model: Model): boolean {
  return uses(model, (_x, native) => native === 'TLC!Assert');
}

/** Whether evaluating a constraint has a visible effect on registers, files or printed output. */
export function constraintsShow(model: Model): boolean {
  const constraints = [...model.constraints, ...model.actionConstraints, ...(model.possible ?? [])];
  const analysis = analysisOf(model);
  return constraints.some(({ x }) => analysis.shows(x));
}

const effectful = new WeakMap<Model['run'], boolean>();

function isLevel(x: Expr): boolean {
  const [key] = x.k === 'call' ? x.args : [];
  return key?.k === 'str' && key.value === 'level';
}

function uses(model: Model, wanted: (x: Expr, native: string) => boolean): boolean {
  return contains(model, (x) =>
    calledBy(x).some((op) => op.k === 'op' && op.native !== undefined && wanted(x, op.native)),
  );
}

function contains(model: Model, test: (x: Expr) => boolean): boolean {
  const analysis = analysisOf(model);
  const known = new WeakMap<Expr, boolean>();
  return formulas(model).some((x) => analysis.deep(x, known, test));
}

function formulas(model: Model): readonly Expr[] {
  const { init, next, view, vars, symmetry } = model;
  const named = [
    ...[init, next, view, symmetry].filter((n) => n !== undefined),
    ...model.assumes,
    ...model.invariants,
    ...model.impliedInits,
    ...model.liveness,
    ...model.constraints,
    ...model.actionConstraints,
    ...(model.possible ?? []),
    ...model.postconditions,
  ];
  return [
    ...named.map((n) => n.x),
    ...model.impliedActions.flatMap((a) => [a.action, a.sub]),
    ...model.fairness,
    ...(vars === undefined ? [] : [vars]),
  ];
}
