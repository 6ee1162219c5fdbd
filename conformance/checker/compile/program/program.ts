/**
 * A model compiled for one layout: JavaScript that loads states, generates successors, and
 * evaluates predicates on them.
 */
import { linked, nth } from '../../common/cast.ts';
import { type Loc, TlaError, withPlace } from '../../common/errors.ts';
import { getOrCompute } from '../../common/memo.ts';
import {
  bodyOf,
  type Expr,
  type OpSym,
  type ParamSym,
  variableIn,
  withoutValue,
} from '../../semantics/ir.ts';
import { levelOf } from '../../semantics/levels.ts';
import { actionProperties, type Model, type Named } from '../../semantics/model.ts';
import { K_LAZY } from '../../values/heap.ts';
import { ActionCompiler } from '../actions/actions.ts';
import { type ActionCoverage, type Counted, GuardTable } from '../actions/guards.ts';
import { type ActionInstance, splitActions } from '../actions/split.ts';
import { listed, valuesCode } from '../actions/state-code.ts';
import { nativeOf } from '../analysis/forms.ts';
import { inductive } from '../expressions/inductive.ts';
import { anyChanged } from '../generator/arguments.ts';
import { stateCode } from '../generator/buffer-code.ts';
import { type Ctx, id, type Mode } from '../generator/code.ts';
import type { Budget, Gen } from '../generator/gen.ts';
import { declare } from '../generator/outline.ts';
import { link } from '../generator/runtime.ts';
import type { Buffers, Sink } from '../runtime/buffers.ts';
import { type Layout, plainLayout } from '../runtime/layout.ts';
import { StepCache } from '../runtime/step-cache.ts';
import { tentatively } from '../runtime/tentative.ts';
import { createGen, evaluateConstant } from './evaluate.ts';
import { type Temporal, type TemporalUse, temporalCode } from './temporal.ts';

export type { Sink };

export interface Predicate {
  readonly name: string;
  readonly x: Expr;
  readonly holds: () => boolean;
}

export interface Program {
  readonly model: Model;
  readonly layout: Layout;
  readonly instances: readonly ActionInstance[];
  /** The generated JavaScript, for debugging. */
  readonly text: string;
  /** The slots and segments of the current and the next state. */
  readonly state: Buffers;
  setSink(sink: Sink): void;
  /**
   * Makes the row at `offset` the current state, with its fingerprint; returns the row's length.
   */
  load(rows: Int32Array, offset: number, fpA: number, fpB: number): number;
  /**
   * Recomputes the fingerprint of the current state from its slots, in case the one given to `load`
   * was different.
   */
  rehash(): void;
  /** Length of the next state's row. */
  rowLength(): number;
  /** Writes the next state's row; returns its length. */
  store(rows: Int32Array, offset: number): number;
  /** Makes the next state the current one, with its fingerprint. */
  advance(fpA: number, fpB: number): void;
  /** Sets the next state from one value for each variable. @throws LayoutMismatch */
  assign(values: readonly number[]): void;
  /** Computes the fingerprint of the next state from scratch. */
  hash(): void;
  readonly hashA: () => number;
  readonly hashB: () => number;
  /** Generates the initial states, and the successors of the current state. */
  init(): void;
  next(): void;
  /** Generates the successors of the current state by one action instance. */
  step(instance: number): void;
  /**
   * Generates the successors of the current state by the definition of this name, one of `calls`.
   */
  perform(name: string, ...args: readonly number[]): void;
  /** The value of a definition in the current or the next state, one of `calls`. */
  value(name: string, ...args: readonly number[]): number;
  /** The values of the variables in the current (S) or the next (T) state. */
  readS(): number[];
  readT(): number[];
  readonly invariants: readonly Predicate[];
  readonly impliedInits: readonly Predicate[];
  readonly constraints: readonly Predicate[];
  readonly actionConstraints: readonly Predicate[];
  readonly impliedActions: readonly Predicate[];
  readonly view: (() => number) | undefined;
  /** The temporal formulas, if they were requested. */
  readonly temporal: Temporal | undefined;
  /**
   * Compiles one more predicate, of the next state (T) or of the step (S).
   * @param isOptimized adds caches. A predicate of the next state must then have held in the
   *   current state
   */
  predicate(x: Expr, mode: Mode, isOptimized: boolean): () => boolean;
  /**
   * The value of a constant expression. It is undefined for other expressions, or if evaluation
   * fails.
   */
  constant(x: Expr): number | undefined;
  /** The place of the expression that was being evaluated when an error came up. */
  position(): Loc | undefined;
  /**
   * The guard counts so far, or undefined if guards are not counted. Their order is the same in
   * every thread, so they can be copied or restored.
   */
  readonly guardCounts: Float64Array | undefined;
  /** Generates states without changing the coverage. */
  uncounted(generate: () => void): void;
  /**
   * The coverage of the guards, from the counts so far or from these; undefined unless guards are
   * counted.
   */
  coverage(counts?: Float64Array): readonly ActionCoverage[] | undefined;
}

/** Optional features of the generated code. */
export interface ProgramOptions {
  /** Where TLC's Print and PrintT write. */
  readonly onPrint?: ((text: string) => void) | undefined;
  /** Count how often each guard of an action is true and false. */
  readonly coverage?: Counted | undefined;
  /** Also compiles the temporal formulas. */
  readonly temporal?: TemporalUse | false | undefined;
  /** Definitions that are to be called with arguments. */
  readonly calls?: Calls | undefined;
  /** Set it to false for a program that evaluates too few states to gain from a cache. */
  readonly cached?: boolean | undefined;
  readonly budget?: Budget | undefined;
  /** Compiles only these action instances. */
  readonly isWanted?: (instance: ActionInstance) => boolean;
  /**
   * The size from which a disjunct gets its own function (`outlined`). Tests lower it to exercise
   * that path.
   */
  readonly heavy?: number | undefined;
}

/**
 * Compiles a model for a layout.
 * @throws TlaError for an unsupported construct, or an error in a constant
 */
export function compileProgram(
  model: Model,
  layout: Layout,
  options: ProgramOptions = {},
): Program {
  const g = createGen(model, layout);
  g.heavy = options.heavy ?? g.heavy;
  g.budget = options.budget;
  const buffers = stateCode(g);
  const cache = new StepCache(g.heap, buffers);
  if (g.thresholds.cachedEdges > 0 && options.cached !== false) g.cache = cache;
  g.link.refs.set('W', cache.recorder);
  valuesCode(g);
  initCode(g);
  const guards = options.coverage ? new GuardTable(g, options.coverage) : undefined;
  const instances = nextCode(g, guards, options.isWanted);
  const compiled = (items: readonly Named[], mode: Mode): readonly Compiled[] =>
    items.map((p) => ({ ...p, js: predicate(g, p.x, mode) }));
  const invariants = model.invariants.map((p) => ({
    ...p,
    js: inductive(g, p.x, () => predicate(g, p.x, 'T')),
  }));
  const impliedInits = compiled(model.impliedInits, 'T');
  const { ofStates, ofSteps } = boundsOf(model);
  const constraints = compiled(ofStates, 'T');
  const actionConstraints = compiled(ofSteps, 'S');
  const impliedActions = actionProperties(model).map((p, i) => ({
    ...p,
    ...stepwise(g, p.x, nth(model.impliedActions, i)),
  }));
  // Is there an action property that the step could violate?
  g.link.globals.line(
    `function moves() { return ${impliedActions.map(({ matters }) => matters).join(' || ') || 'false'}; }`,
  );
  const temporal = options.temporal ? temporalCode(g, instances, options.temporal) : undefined;
  const calls =
    options.calls === undefined ? new Map<string, string>() : calledFrom(g, options.calls, guards);
  const view = model.view && stateFunction(g, model.view.x, 'T', 'id');
  guards?.close(g);
  const predicates = [invariants, impliedInits, constraints, actionConstraints, impliedActions]
    .flat()
    .map(({ js }) => js);
  const exported = [...predicates, ...(temporal?.functions ?? []), ...calls.values()];
  const body = `return { assign, init, run, moves, readS, readT, position: () => P, view: ${view}, ${exported.join(', ')} };`;
  const { run, text } = link(g, body, options.onPrint ?? (() => {}));
  const api = linked<() => Api>(run)();
  buffers.moves = api.moves;
  cache.link(
    (instance) =>
      buffers.reads.isBuilding ? tentatively(model, () => api.run(instance)) : api.run(instance),
    instances.map(({ x }) => isCached(g, x, guards)),
  );
  const fn = (key: string): (() => boolean) => linked(api[key]);
  const table = (items: readonly Compiled[]): Predicate[] =>
    items.map(({ name, x, js }) => ({ name, x, holds: fn(js) }));
  const call: Program['value'] = (name, ...args) =>
    linked<Call>(api[calls.get(name) ?? ''])(...args);
  return {
    model,
    layout,
    instances,
    text,
    state: buffers,
    ...rowsOf(buffers, cache),
    assign: api.assign,
    init: api.init,
    next: () => cache.next(),
    step: (instance) => cache.one(instance),
    perform: call,
    value: call,
    readS: api.readS,
    readT: api.readT,
    invariants: table(invariants),
    impliedInits: table(impliedInits),
    constraints: table(constraints),
    actionConstraints: table(actionConstraints),
    impliedActions: table(impliedActions),
    view: api.view,
    temporal: temporal?.linked(fn),
    predicate: (x, mode, isOptimized) => laterPredicate(g, x, mode, isOptimized),
    constant: (x) => g.constantOf(x),
    position: () => g.link.locs[api.position()],
    guardCounts: guards?.counts,
    uncounted: (generate) => uncounted(guards, cache, generate),
    coverage: (counts) => guards?.read(counts ?? guards.counts),
  };
}

function uncounted(guards: GuardTable | undefined, cache: StepCache, generate: () => void): void {
  if (guards === undefined) return generate();
  const counts = guards.counts.slice();
  // A step that is recorded now would never be counted, because later it is only replayed.
  cache.isReadOnly = true;
  try {
    generate();
  } finally {
    cache.isReadOnly = false;
    guards.counts.set(counts);
  }
}

/** Sets the program's current state to these values. */
export function loadValues(program: Program, values: readonly number[]): void {
  program.assign(values);
  program.hash();
  program.advance(program.hashA(), program.hashB());
}

/**
 * The constraints on states and on steps. As in TLC, the predicates of `_POSSIBLE` are evaluated
 * after them.
 */
function boundsOf({
  constraints,
  actionConstraints,
  possible = [],
}: Model): Readonly<Record<'ofStates' | 'ofSteps', readonly Named[]>> {
  const isOfSteps = ({ x }: Named): boolean => levelOf(x) > 1;
  return {
    ofStates: [...constraints, ...possible.filter((p) => !isOfSteps(p))],
    ofSteps: [...actionConstraints, ...possible.filter(isOfSteps)],
  };
}

/** The members of a program that move states in and out. */
function rowsOf(buffers: Buffers, cache: StepCache): Pick<Program, RowMembers> {
  const load: Program['load'] = (rows, offset, fpA, fpB) => {
    cache.makeRoom();
    return buffers.load(rows, offset, fpA, fpB);
  };
  return {
    load,
    setSink: (sink) => {
      buffers.sink = sink;
    },
    rehash: () => buffers.rehash(),
    rowLength: () => buffers.length('T'),
    store: (rows, offset) => buffers.store('T', rows, offset),
    advance: (fpA, fpB) => load(buffers.row('T'), 0, fpA, fpB),
    hash: () => buffers.hash(),
    hashA: () => buffers.hashA,
    hashB: () => buffers.hashB,
  };
}

type RowMembers =
  | 'load'
  | 'setSink'
  | 'rehash'
  | 'rowLength'
  | 'store'
  | 'advance'
  | 'hash'
  | 'hashA'
  | 'hashB';

type Call = (...args: readonly number[]) => number;

/** A formula with the name of its JavaScript function. */
type Compiled = Named & { readonly js: string };

/** The functions that the generated code exports. */
interface Api extends Pick<Program, 'assign' | 'init' | 'readS' | 'readT' | 'view'> {
  readonly [name: string]: unknown;
  readonly run: (instance: number) => void;
  readonly moves: () => boolean;
  readonly position: () => number;
}

/**
 * Evaluates a constant formula. `what` names its kind in error messages.
 * @throws TlaError `parse` if the formula reads variables, or `evaluation` if evaluating it fails
 */
export function isTrue(
  model: Model,
  { x }: Named,
  what: string,
  onPrint: (text: string) => void,
): boolean {
  if (levelOf(x) > 0) {
    const printed = nativeOf(x) === 'TLC!PrintT' ? variableIn(x) : undefined;
    if (printed === undefined)
      throw new TlaError('parse', `The ${what} must be a constant expression`, x.loc);
    // PrintT(e) is TRUE, whatever e is, so SANY takes it for a constant. Only TLC evaluates e.
    throw withoutValue(printed);
  }
  const g = createGen(model, plainLayout(model.module));
  const ctx = g.root('S', true);
  const js = g.bool(x, ctx);
  return withPlace(
    linked<() => boolean>(link(g, `${ctx.block.out}\nreturn ${js};`, onPrint).run),
    () => x.loc,
  );
}

type Action = Pick<ActionInstance, 'name' | 'loc' | 'x' | 'root'>;

/**
 * Emits the call that outputs a complete state. There is one function for each set of assigned
 * variables.
 */
function emitNext(g: Gen, ctx: Ctx, action: Action): void {
  const { variables } = g.model.module;
  const missing = variables.filter((v) => !ctx.assigned.has(v.index));
  if (missing.length > 0) {
    ctx.block.out.line('W.passed(1);');
    g.fail(
      ctx,
      `The action ${action.name} gives no next value to ${missing.map((v) => v.name).join(', ')}`,
      action.loc,
    );
    return;
  }
  const written = variables.filter((v) => ctx.assigned.get(v.index) === 'T');
  const indexes = Int32Array.from(written, (v) => v.index);
  const name = g.declareOnce(`emit/${indexes}`, 'emit', (f) =>
    g.link.globals.line(
      `function ${f}() { ${listed(g, written)} W.emit(${g.ref('K', indexes)}); }`,
    ),
  );
  ctx.block.out.line(`${name}();`);
}

function initCode(g: Gen): void {
  const { init, module } = g.model;
  const ctx: Ctx = { ...g.root('T', false), initial: true, unrecorded: true };
  if (init !== undefined) {
    const compiler = new ActionCompiler(g, true, (at) => {
      const missing = module.variables.filter((v) => !at.assigned.has(v.index));
      if (missing.length > 0)
        g.fail(
          at,
          `The initial predicate gives no value to ${missing.map((v) => v.name).join(', ')}`,
          init.x.loc,
        );
      else
        at.block.out.line(
          `${listed(g, module.variables)} Z.hash(); if (Z.sink.offer(Z.hashA, Z.hashB)) Z.sink.take(true);`,
        );
    });
    compiler.compile(init.x, ctx);
  }
  g.link.globals.enclose('function init() {\nZ.sink.action = -1;', ctx);
}

function nextCode(
  g: Gen,
  guards: GuardTable | undefined,
  isWanted: ProgramOptions['isWanted'] = () => true,
): readonly ActionInstance[] {
  const { next } = g.model;
  const instances =
    next === undefined
      ? []
      : splitActions(g, next, (x, env) => evaluateConstant(g, x, () => env)).filter(isWanted);
  const groups = new Map<string, ActionInstance[]>();
  for (const inst of instances) {
    const key = `${g.ordinal(inst.x)} ${inst.bindings.map(({ sym }) => g.ordinal(sym))}`;
    getOrCompute(groups, key, () => []).push(inst);
  }
  const callOf = new Map<ActionInstance, string>();
  for (const group of groups.values()) {
    const name = actionFunction(g, group, guards);
    group.forEach((inst, i) =>
      callOf.set(inst, `${name}(${[i, ...inst.bindings.map((b) => b.value)].join(', ')});`),
    );
  }
  g.link.globals.line(
    `function run(i) { switch (i) {\n${instances.map((inst, i) => `case ${i}: ${callOf.get(inst)} break;`).join('\n')}\n} }`,
  );
  return instances;
}

/**
 * Whether the steps of an action may be replayed, which requires that it has no visible effects and
 * no exact coverage counts.
 */
function isCached(g: Gen, action: Expr, guards: GuardTable | undefined): boolean {
  return (
    g.cache !== undefined &&
    (guards === undefined || guards.counted === 'outcomes') &&
    !g.analysis.shows(action)
  );
}

/**
 * Emits one function for all instances of an action. It takes the instance's number and the
 * constants that differ between instances.
 */
function actionFunction(
  g: Gen,
  group: readonly ActionInstance[],
  guards: GuardTable | undefined,
): string {
  const inst = nth(group, 0);
  const number = g.name('a');
  const params = inst.bindings.map(() => g.name('p'));
  let ctx: Ctx = { ...g.root('S', false), unrecorded: !isCached(g, inst.x, guards) };
  const head = ctx.block.out.nested();
  inst.bindings.forEach((b, i) => {
    const values = group.map((one) => nth(one.bindings, i).value);
    const js = nth(params, i);
    const lazy = values.some((value) => g.heap.kind(value) >= K_LAZY);
    ctx = g.bind(ctx, b.sym, {
      js,
      rep: 'id',
      lazy,
      instance: { js: number, values, positions: new Map(), head },
    });
  });
  return stepFunction(g, inst, [number, ...params], ctx, guards);
}

/**
 * Writes a function that generates the successors of the current state by an action.
 * @returns its name
 */
function stepFunction(
  g: Gen,
  action: Action,
  names: readonly string[],
  ctx: Ctx,
  guards: GuardTable | undefined,
): string {
  const counters = guards?.action(action.name, action.root);
  new ActionCompiler(g, false, (at) => emitNext(g, counters?.step(at) ?? at, action), {
    counters,
    steps: true,
  }).compile(action.x, ctx);
  return declare(g, 'A', { ctx, names }, '');
}

/**
 * Writes a function for the value of an expression in a complete state or step.
 * @returns its name
 */
function stateFunction(
  g: Gen,
  x: Expr,
  mode: Mode,
  form: 'bool' | 'id' | 'part',
  params: readonly ParamSym[] = [],
): string {
  const head = withParameters(g, params, g.root(mode, true));
  return declare(g, 'value', head, g[form](x, head.ctx));
}

function predicate(g: Gen, x: Expr, mode: Mode): string {
  return stateFunction(g, x, mode, 'bool');
}

/** Compiles a predicate on the buffers of a program that is already linked. */
function laterPredicate(outer: Gen, x: Expr, mode: Mode, isOptimized: boolean): () => boolean {
  const g = outer.fork();
  stateCode(g, outer.buffers);
  g.cache = isOptimized ? outer.cache : undefined;
  const whole = (): string => predicate(g, x, mode);
  const name = isOptimized && mode === 'T' ? inductive(g, x, whole) : whole();
  return linked(link(g, `return ${name}();`, () => {}).run);
}

/**
 * `[A]_v` holds of every step that leaves v alone. All steps from a state that change nothing that
 * A reads have the same answer, so A is evaluated for the first of them only. (`x' >= x` reads
 * little, and most steps change something else.)
 * @returns JavaScript: the name of the predicate, and the condition under which it has to be
 *   evaluated.
 */
function stepwise(
  g: Gen,
  boxed: Expr,
  { action, sub }: Model['impliedActions'][number],
): { js: string; matters: string } {
  const pred = predicate(g, boxed, 'S');
  const name = g.name('act');
  const changed = anyChanged(g, sub);
  // An action with visible effects is evaluated as often as in TLC.
  if (g.analysis.shows(action)) return { js: pred, matters: 'true' };
  const read = g.analysis.variables(action);
  const covered = g.analysis.variables(sub).every((v) => read.includes(v));
  if (covered || g.analysis.dependsOnRun(action)) {
    g.link.globals.line(`function ${name}() { return !(${changed}) || ${pred}(); }`);
    return { js: name, matters: `(${changed})` };
  }
  const still = g.name('still');
  const matters = `(${changed}) && (${anyChanged(g, action)} || !${still}())`;
  g.link.globals.line(
    `let ${still}e = -1, ${still}v = false;\nfunction ${still}() { if (${still}e !== Z.currentVersion) { ${still}v = ${predicate(g, action, 'S')}(); ${still}e = Z.currentVersion; } return ${still}v; }`,
  );
  g.link.globals.line(`function ${name}() { return !(${matters}) || ${pred}(); }`);
  return { js: name, matters: `(${matters})` };
}

// Definitions that are compiled as functions, so that other code can call them with run-time
// arguments.

/** The names of definitions that are to be called. */
interface Calls {
  readonly actions: readonly string[];
  /** Evaluated in the current state. */
  readonly values: readonly string[];
  /** Evaluated in the next state, during `Sink.take`. */
  readonly next: readonly string[];
}

/** The definition of this name. @throws TlaError `usage` where there is none */
function definitionOf(model: Model, name: string): OpSym {
  const op = model.module.lookup(name);
  if (op?.k === 'op' && op.body !== undefined) return op;
  throw new TlaError('usage', `Module ${model.module.name} has no definition ${name}`);
}

/** Binds parameters to those of a JavaScript function that is called from outside. */
function withParameters(
  g: Gen,
  params: readonly ParamSym[],
  root: Ctx,
): { readonly ctx: Ctx; readonly names: readonly string[] } {
  const names = params.map(() => g.name('p'));
  return {
    names,
    ctx: params.reduce<Ctx>((at, sym, i) => g.bind(at, sym, id(nth(names, i))), {
      ...root,
      unrecorded: true,
    }),
  };
}

function actionCall(g: Gen, name: string, guards: GuardTable | undefined): string {
  const op = definitionOf(g.model, name);
  const x = bodyOf(op);
  const { ctx, names } = withParameters(g, op.params, g.root('S', false));
  ctx.block.out.line('Z.sink.action = -1;');
  return stepFunction(g, { name, x, root: x, loc: x.loc }, names, ctx, guards);
}

function valueCall(g: Gen, name: string, mode: Mode): string {
  const op = definitionOf(g.model, name);
  return stateFunction(g, bodyOf(op), mode, 'part', op.params);
}

/**
 * Emits the callable definitions.
 * @returns each definition's JavaScript name
 * @throws TlaError `usage` for an unknown definition
 */
function calledFrom(
  g: Gen,
  { actions, values, next }: Calls,
  guards: GuardTable | undefined,
): ReadonlyMap<string, string> {
  return new Map([
    ...actions.map((name) => [name, actionCall(g, name, guards)] as const),
    ...values.map((name) => [name, valueCall(g, name, 'S')] as const),
    ...next.map((name) => [name, valueCall(g, name, 'T')] as const),
  ]);
}
