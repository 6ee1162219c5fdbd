/**
 * The code generator's core: conversions between representations, temporaries, closures, constants.
 */

import { handlerFor } from '../../common/cast.ts';
import { type Loc, TlaError } from '../../common/errors.ts';
import { getOrCompute } from '../../common/memo.ts';
import { isStandardText } from '../../modules/index.ts';
import type { Callee, Expr, ExprOf, OpSym, ParamSym, VarSym } from '../../semantics/ir.ts';
import type { Model } from '../../semantics/model.ts';
import { FALSE, Heap, K_LAZY, TRUE } from '../../values/heap.ts';
import { elementsOf } from '../../values/sets.ts';
import type { Thresholds } from '../../values/thresholds.ts';
import { type Analysis, analysisOf } from '../analysis/analysis.ts';
import { GrowingMap } from '../analysis/growing-map.ts';
import { type Weights, weightsOf } from '../analysis/weights.ts';
import type { Buffers } from '../runtime/buffers.ts';
import type { Layout } from '../runtime/layout.ts';
import type { StepCache } from '../runtime/step-cache.ts';
import {
  type Assigned,
  type Closure,
  type Code,
  type Ctx,
  type Env,
  type Home,
  isSimple,
  konst,
  type OperatorBinding,
  Out,
} from './code.ts';

/** Compiles one kind of node. */
export type Handler<K extends Expr['k']> = (g: Gen, x: ExprOf<K>, ctx: Ctx) => Code;

/** Handlers for some kinds of nodes. program/evaluate.ts assembles the whole table. */
export type Handlers<K extends Expr['k'] = Expr['k']> = { readonly [J in K]: Handler<J> };

/** Part of the error message for a primed variable that an action reads before assigning it. */
export const NO_VALUE_YET = 'has no value in the next state yet';

/** The error message for a variable that has no value yet in the state being built. */
export function unset({ name }: VarSym, { initial }: Ctx): string {
  return `The variable ${name} ${initial === true ? 'has no value yet in the initial state' : NO_VALUE_YET}`;
}

/** The data that generated code receives when it is linked. */
export interface Linkage {
  /** Top-level functions and constants of the generated program. */
  readonly globals: Out;
  /** The values that the text refers to by name: buffers, typed arrays of set elements, caches. */
  readonly refs: Map<string, unknown>;
  /**
   * Locations for evaluation errors. Generated code sets `P = index` before anything that can fail.
   */
  readonly locs: Loc[];
}

/** Limits the work of generated code. */
export interface Budget {
  /** Counts a round of a loop, or a recursive call. It throws to stop the evaluation. */
  spend(): void;
}

/** The values of constant expressions. */
interface Constants {
  get(x: Expr): { id: number | undefined } | undefined;
  set(x: Expr, entry: { id: number | undefined }): void;
}

/** What a generator shares with its forks. */
interface Compiler {
  readonly handlers: Handlers;
  readonly evaluate: (g: Gen, x: Expr) => number | undefined;
  readonly constants: Constants;
}

export class Gen {
  readonly heap: Heap;
  readonly thresholds: Thresholds;
  readonly model: Model;
  readonly layout: Layout;
  readonly link: Linkage;
  readonly analysis: Analysis;
  readonly weights: Weights;
  /**
   * The calls of the functions that were generated for large definitions and cached expressions, by
   * key.
   */
  readonly calls: Map<string, Code> = new Map();
  /** The names of the global functions generated so far, by key. */
  readonly functions: Map<string, string> = new Map();
  /**
   * A disjunct with at least this many nodes, including called operators, gets its own function
   * (`outlined`).
   */
  heavy = 150;
  /** The states that the generated code works on. Constants are evaluated without any. */
  buffers: Buffers | undefined;
  /** Set if evaluations are cached. */
  cache: StepCache | undefined;
  /** The number of cached expressions so far. */
  memos = 0;
  /** If set, each round of a loop counts against it. */
  budget: Budget | undefined;
  private readonly compiler: Compiler;
  private readonly locIndex: Map<Loc, number>;
  private readonly ordinals: Map<object, number> = new Map();
  private counter = 0;
  private inRecursiveConstant = false;
  /** The innermost expression being compiled that the user wrote. */
  site: Loc | undefined;

  /** @param outer the generator whose table of source locations is shared */
  constructor(model: Model, layout: Layout, compiler: Compiler, outer?: Gen) {
    this.heap = model.heap;
    this.thresholds = Heap.thresholdsOf(model.heap);
    this.model = model;
    this.layout = layout;
    this.compiler = compiler;
    this.link = { globals: new Out(), refs: new Map(), locs: outer?.link.locs ?? [] };
    this.locIndex = outer?.locIndex ?? new Map();
    this.analysis = outer?.model === model ? outer.analysis : analysisOf(model);
    this.weights = weightsOf(this.analysis);
  }

  /**
   * A generator over the same heap and constants with an empty output: for evaluating constants
   * while compiling.
   */
  fork(model: Model = this.model, layout: Layout = this.layout): Gen {
    const inner = new Gen(model, layout, this.compiler, this);
    inner.heavy = this.heavy;
    inner.budget = this.budget;
    inner.inRecursiveConstant = this.inRecursiveConstant;
    return inner;
  }

  /** A fork whose values will be discarded, so that its new constants must not outlive it. */
  transientFork(layout: Layout): Gen {
    const shared = this.compiler.constants;
    const own: Constants = new WeakMap();
    const constants: Constants = {
      get: (x) => own.get(x) ?? shared.get(x),
      set: (x, entry) => own.set(x, entry),
    };
    const inner = new Gen(this.model, layout, { ...this.compiler, constants }, this);
    inner.budget = this.budget;
    return inner;
  }

  /**
   * A fresh name. The underscore keeps it apart from names that are numbered elsewhere, such as the
   * parameter `p1`.
   */
  name(prefix: string): string {
    this.counter += 1;
    return `${prefix}_${this.counter}`;
  }

  /** Compiles an expression in its cheapest representation. */
  gen(x: Expr, ctx: Ctx): Code {
    const known =
      ctx.recursive === true && this.analysis.recurses(x)
        ? this.recursiveConstant(x)
        : this.constantOf(x);
    const outer = this.site;
    this.site = this.usersPlace(x.loc);
    const code =
      known === undefined
        ? handlerFor<Expr, (g: Gen, x: Expr, ctx: Ctx) => Code>(this.compiler.handlers, x)(
            this,
            x,
            ctx,
          )
        : konst(known);
    this.site = outer;
    // Set `lazy` too, because `konst` can be lost later, as in a branch of IF.
    return code.konst !== undefined && this.heap.kind(code.konst) >= K_LAZY
      ? { ...code, lazy: true }
      : code;
  }

  /**
   * The value of a closed constant expression, computed once at compile time. It is undefined for
   * other expressions, or if evaluation fails.
   */
  constantOf(x: Expr): number | undefined {
    if (x.k === 'ref' && x.sym.k !== 'const') return undefined;
    if (x.k === 'str') return this.heap.str(x.value);
    if (x.k === 'num' && x.value < 2 ** 31) return this.heap.int(Number(x.value));
    if (!this.analysis.isClosedConstant(x)) return undefined;
    const known = this.compiler.constants.get(x);
    if (known !== undefined) return known.id;
    // An error is not reported here. The expression is then compiled normally, and fails only if it
    // is reached.
    const entry: { id: number | undefined } = { id: undefined };
    this.compiler.constants.set(x, entry);
    entry.id = this.compiler.evaluate(this, x);
    return entry.id;
  }

  /**
   * A constant call within a recursion. Evaluating it compiles the recursion again, so the
   * constants found in there are not evaluated in turn.
   */
  private recursiveConstant(x: Expr): number | undefined {
    if (this.inRecursiveConstant) return this.compiler.constants.get(x)?.id;
    this.inRecursiveConstant = true;
    try {
      return this.constantOf(x);
    } finally {
      this.inRecursiveConstant = false;
    }
  }

  /**
   * The value of an expression that is evaluated once per run and cached under `owner`, or
   * undefined if evaluation fails.
   */
  drawn(owner: OpSym | Expr, x: Expr): number | undefined {
    const { heap } = this;
    const { run } = this.model;
    const isChance = this.analysis.isChance(x);
    const known = isChance ? run.drawn : run.printed;
    if (known.has(owner)) return known.get(owner);
    const value = this.compiler.evaluate(this, x);
    const kept = value === undefined || !heap.isEnumerable(value) ? value : heap.norm(value);
    if (kept !== undefined || !isChance) known.set(owner, kept);
    return value;
  }

  /** Compiles to an interned value that may be stored and compared. Lazy sets are enumerated. */
  id(x: Expr, ctx: Ctx): string {
    return this.toId(this.gen(x, ctx), x.loc);
  }

  /** Like `id`, but the value is computed here, and may be used several times. */
  computed(x: Expr, ctx: Ctx): string {
    return this.tmpJs(ctx, this.id(x, ctx));
  }

  /**
   * Like `id`, for a variable or a part of another value. Sets that cannot be enumerated, such as
   * Nat, are allowed.
   */
  part(x: Expr, ctx: Ctx): string {
    return this.toPart(this.gen(x, ctx), x.loc);
  }

  /** An interned value, possibly a set in lazy form. */
  any(x: Expr, ctx: Ctx): string {
    return this.toAny(this.gen(x, ctx));
  }

  bool(x: Expr, ctx: Ctx): string {
    return this.toBool(this.gen(x, ctx), x.loc);
  }

  int(x: Expr, ctx: Ctx, operator?: string): string {
    return this.toInt(this.gen(x, ctx), x.loc, operator);
  }

  toId(c: Code, loc: Loc | undefined = this.site): string {
    if (c.rep === 'int')
      return /^-?\d+$/.test(c.js) ? String(this.heap.int(Number(c.js))) : `I(${c.js})`;
    if (c.rep === 'bool')
      return c.js === 'true'
        ? String(TRUE)
        : c.js === 'false'
          ? String(FALSE)
          : `(${c.js} ? ${TRUE} : ${FALSE})`;
    if (c.konst === undefined ? c.lazy !== true : this.heap.isSettled(c.konst)) return c.js;
    // A constant set that cannot be listed fails only when its elements are asked for.
    return c.konst !== undefined && this.heap.isEnumerable(c.konst)
      ? String(this.heap.norm(c.konst))
      : `NORM(${c.js}, ${this.loc(loc)})`;
  }

  toAny(c: Code): string {
    return c.rep === 'id' ? c.js : this.toId(c);
  }

  toPart(c: Code, loc: Loc | undefined = this.site): string {
    const isUnlisted =
      c.konst === undefined
        ? c.lazy === true
        : !this.heap.isSettled(c.konst) && !this.heap.isEnumerable(c.konst);
    return isUnlisted ? `SETTLE(${c.js}, ${this.loc(loc)})` : this.toId(c, loc);
  }

  toBool(c: Code, loc: Loc): string {
    if (c.rep === 'bool') return c.js;
    if (c.konst === TRUE) return 'true';
    if (c.konst === FALSE) return 'false';
    return c.rep === 'int' ? `B(I(${c.js}), ${this.loc(loc)})` : `B(${c.js}, ${this.loc(loc)})`;
  }

  /** @param operator names the operator in the error message if the value is not an integer */
  toInt(c: Code, loc: Loc, operator?: string): string {
    if (c.rep === 'int') return c.js;
    if (c.konst !== undefined && this.heap.isInt(c.konst)) return String(this.heap.intVal(c.konst));
    return `N(${c.rep === 'bool' ? this.toId(c) : c.js}, ${this.loc(loc)}${operator === undefined ? '' : `, "${operator}"`})`;
  }

  /** Stores a value in a temporary variable, so that it can be used several times. */
  tmp(ctx: Ctx, c: Code): Code {
    if (isSimple(c.js)) return c;
    const name = this.name('t');
    ctx.block.out.line(`const ${name} = ${c.js};`);
    return { ...c, js: name };
  }

  tmpJs(ctx: Ctx, js: string): string {
    return this.tmp(ctx, { js, rep: 'id' }).js;
  }

  /** A nested block in the same region (a branch). */
  branch(ctx: Ctx): Ctx {
    return {
      ...ctx,
      block: { out: new Out(), parent: ctx.block, region: ctx.block.region, memo: new Map() },
    };
  }

  /** Writes a branch between two lines. The caller then fills it. */
  openBranch(ctx: Ctx, opening: string, closing?: string): Ctx {
    const inner = this.branch(ctx);
    ctx.block.out.enclose(opening, inner, closing);
    return inner;
  }

  /** Like `openBranch`, for the body of a loop or a function. */
  openLoop(ctx: Ctx, opening: string, closing?: string): Ctx {
    const inner = this.loop(ctx);
    ctx.block.out.enclose(opening, inner, closing);
    return inner;
  }

  /** Writes a local function. `result` compiles its body. @returns its name */
  lambda(ctx: Ctx, params: readonly string[], result: (inner: Ctx) => string): string {
    const name = this.name('f');
    const inner = this.openLoop(ctx, `const ${name} = (${params.join(', ')}) => {`, '};');
    inner.block.out.line(`return ${result(inner)};`);
    return name;
  }

  /**
   * The name of the global function with this key. At its first use, `write` declares it, and may
   * call it recursively.
   */
  declareOnce(key: string, prefix: string, write: (name: string) => void): string {
    const known = this.functions.get(key);
    if (known !== undefined) return known;
    const name = this.name(prefix);
    this.functions.set(key, name);
    write(name);
    return name;
  }

  /** A nested block that may run any number of times (a loop's or a function's body). */
  loop(ctx: Ctx): Ctx {
    this.counter += 1;
    const block = { out: new Out(), parent: ctx.block, region: this.counter, memo: new Map() };
    if (this.budget !== undefined) block.out.preamble = `${this.shared(this.budget)}.spend();`;
    return { ...ctx, block };
  }

  /** A fresh context for a top-level function. */
  root(mode: Ctx['mode'], frozen: boolean, assigned: Assigned = new GrowingMap()): Ctx {
    this.counter += 1;
    return {
      env: undefined,
      mode,
      frozen,
      assigned,
      block: { out: new Out(), parent: undefined, region: this.counter, memo: new Map() },
    };
  }

  bind(ctx: Ctx, sym: ParamSym, code: Code): Ctx {
    return { ...ctx, env: { sym, binding: { k: 'code', code }, outer: ctx.env } };
  }

  /** A closure over `env`, declared in the block of `ctx`. */
  closure(x: Expr, env: Env | undefined, ctx: Ctx): Closure {
    const recurses = ctx.recursive === true && this.analysis.recurses(x);
    return {
      k: 'closure',
      x,
      env,
      block: ctx.block,
      assigned: ctx.assigned,
      recurses,
      cells: new Map(),
      ...this.home(ctx),
    };
  }

  /** An operator over `env`, declared in the block of `ctx`. */
  operator(op: Callee, env: Env | undefined, ctx: Ctx): OperatorBinding {
    return { k: 'operator', op, env, ...this.home(ctx) };
  }

  home(ctx: Ctx): Home {
    this.counter += 1;
    return { slot: ctx.block.out.placeholder(), serial: this.counter };
  }

  /** Whether an expression is too large to inline at each use. */
  isLarge(x: Expr): boolean {
    return this.weights.of(x) > this.thresholds.inlinedDefinition;
  }

  /** The name of a typed array with the elements of a constant set. */
  elements(set: number): string {
    return getOrCompute(this.functions, `elements/${set}`, () =>
      this.ref('K', Int32Array.from(elementsOf(this.heap, set))),
    );
  }

  /** Hands a value to the generated program under a name. */
  ref(prefix: string, value: unknown): string {
    const name = this.name(prefix);
    this.link.refs.set(name, value);
    return name;
  }

  /** Like `ref`, for a function or object that may be used many times. */
  shared(value: object): string {
    return getOrCompute(this.functions, `shared/${this.ordinal(value)}`, () =>
      this.ref('J', value),
    );
  }

  /** The index of a location, for error messages. */
  loc(place: Loc | undefined): number {
    if (place === undefined) return -1;
    const loc = this.usersPlace(place);
    return getOrCompute(this.locIndex, loc, () => this.link.locs.push(loc) - 1);
  }

  /**
   * Users cannot open the engine's own modules, so an error inside one is reported where its
   * operator was used.
   */
  usersPlace(loc: Loc): Loc {
    return isStandardText(loc.source.text) ? (this.site ?? loc) : loc;
  }

  /** `(P = place, js)`: remembers where an evaluation error would be. */
  at(loc: Loc, js: string): string {
    return `(P = ${this.loc(loc)}, ${js})`;
  }

  /**
   * Evaluates operands in advance if one of them calls `at`, because it would overwrite the
   * location of the operator.
   */
  operands(ctx: Ctx, operands: readonly string[]): readonly string[] {
    return operands.some((js) => js.includes('(P = '))
      ? operands.map((js) => this.tmpJs(ctx, js))
      : operands;
  }

  /** Code that fails when it is reached. */
  fail(ctx: Ctx, message: string, loc: Loc): Code {
    ctx.block.out.line(`fail(${JSON.stringify(message)}, ${this.loc(loc)});`);
    return konst(FALSE);
  }

  /** A unique number for an expression, a symbol or any other object. */
  ordinal(thing: object): number {
    return getOrCompute(this.ordinals, thing, () => this.ordinals.size);
  }

  /**
   * The buffer that holds a variable at this point.
   * @throws if TLC would find the variable undefined
   */
  buffer(v: VarSym, ctx: Ctx, loc: Loc): Ctx['mode'] | undefined {
    if (ctx.mode === 'S' || ctx.frozen) return ctx.mode;
    const where = ctx.assigned.get(v.index);
    if (where === undefined) {
      const set = ctx.initial === true ? v.name : `${v.name}'`;
      this.fail(
        ctx,
        `${unset(v, ctx)}. An earlier conjunct must set it, with ${set} = e or ${set} \\in S`,
        loc,
      );
    }
    return where;
  }

  /** JavaScript that refuses a construct when it is reached. */
  refusal(feature: string, loc: Loc): string {
    const refuse = (): never => {
      throw this.unsupported(feature, loc);
    };
    return `${this.ref('refuse', refuse)}()`;
  }

  refuse(ctx: Ctx, feature: string, loc: Loc): Code {
    ctx.block.out.line(`${this.refusal(feature, loc)};`);
    return konst(FALSE);
  }

  unsupported(feature: string, loc: Loc): TlaError {
    return new TlaError(
      'unsupported',
      `${feature} is not supported by the embedded engine yet`,
      loc,
      feature,
    );
  }
}
