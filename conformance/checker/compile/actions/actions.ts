/**
 * The initial predicate and the actions, compiled to code that generates states. The order of
 * evaluation, and what counts as one generated state, follow TLC: every disjunct and every witness
 * of \E leads to a state of its own, and once all variables have a value the rest of the action is
 * an ordinary predicate.
 */
import { nth } from '../../common/cast.ts';
import { type Loc, TlaError } from '../../common/errors.ts';
import type { Binder, Expr, ExprOf, OpSym, VarSym } from '../../semantics/ir.ts';
import { changedOf, parameterAt, prim, unchangedOf } from '../analysis/forms.ts';
import {
  bindElement,
  forEach,
  forEachBinding,
  memberOf,
  type Round,
  requireInDomain,
} from '../collections/sets.ts';
import type { WantedSteps } from '../collections/wanted.ts';
import { bindLet, genEq } from '../expressions/expr.ts';
import { passed, passingOf } from '../expressions/recursive-definitions.ts';
import {
  assignedKey,
  type Closure,
  type Ctx,
  closureAt,
  id,
  konst,
  lookup,
  type Mode,
} from '../generator/code.ts';
import { type Arms, armsOf, overArms, underGuard } from '../generator/flat.ts';
import type { Gen } from '../generator/gen.ts';
import { closureCall, definitionCall, isLargeCall, type LargeCall } from '../generator/large.ts';
import {
  bindArgs,
  follow,
  functionBehind,
  refusePart,
  targetOf,
  variableOf,
} from '../generator/names.ts';
import { isRecorded } from '../generator/state.ts';
import { SKIP } from '../runtime/step-recorder.ts';
import { type CompileAction, genComposition, nextValue } from './composition.ts';
import { type ActionCounters, type Counter, isWholeGuard } from './guards.ts';
import { LargeActions, onlyTests } from './large-actions.ts';
import { branchesOrAssigns } from './possible.ts';
import { actionsGiven, Recursion } from './recursion.ts';
import { Continuations, type Item, jump, knownConjuncts, later, type Rest } from './rest.ts';
import { genStore, genStoreCode } from './store.ts';

/**
 * Compiles an action or an initial predicate to control flow. With `init` it assigns unprimed
 * variables, and otherwise primed ones.
 */
export class ActionCompiler {
  private readonly g: Gen;
  private readonly init: boolean;
  /** Emits the code that outputs the state once all conjuncts hold. */
  private readonly emit: (ctx: Ctx) => void;
  /** Set if guard coverage is collected. */
  private readonly counters: ActionCounters | undefined;
  /** Whether these are the search's own steps, whose intermediate states count as generated. */
  private readonly steps: boolean;
  /**
   * Set if one step is enough. It names the JavaScript flag that stops the enumeration after that
   * step.
   */
  private readonly found: string | undefined;
  private readonly recursion: Recursion;
  private readonly continuations: Continuations;
  private large: LargeActions | undefined;

  constructor(
    g: Gen,
    init: boolean,
    emit: (ctx: Ctx) => void,
    options: {
      readonly counters?: ActionCounters | undefined;
      readonly steps?: boolean;
      readonly found?: string;
    } = {},
  ) {
    this.g = g;
    this.recursion = new Recursion(g, this);
    this.continuations = new Continuations(g, this);
    this.init = init;
    this.emit = emit;
    this.counters = options.counters;
    this.steps = options.steps === true;
    this.found = options.found;
  }

  /** Compiles `x` into the block of `ctx`. */
  compile(x: Expr, ctx: Ctx, rest?: Rest): void {
    this.large = new LargeActions(this.g, ctx, this);
    if (x === this.counters?.root) this.counted(x, ctx, rest);
    else this.item(x, ctx, rest);
  }

  /** Compiles an alternative whose steps coverage counts. */
  private counted(x: Expr, ctx: Ctx, rest: Rest): void {
    if (this.counters === undefined) this.item(x, ctx, rest);
    else this.counters.alternative(x, ctx, () => this.item(x, ctx, rest));
  }

  /** Compiles the remaining conjuncts. */
  rest(items: Rest, ctx: Ctx): void {
    if (items === undefined) return this.emit(ctx);
    const { head, tail } = items;
    if (head.k === 'jump') return ctx.block.out.line(head.to(ctx));
    if (head.k === 'line') {
      ctx.block.out.line(head.text);
      return this.rest(tail, ctx);
    }
    const at: Ctx = { ...ctx, env: head.env, path: head.path };
    if (ctx.assigned.size < this.g.layout.shapes.length) return this.item(head.x, at, tail);
    // Conjuncts are counted one by one.
    if (this.counters !== undefined && head.x.k === 'prim' && head.x.op === '/\\')
      return this.rest(later(head.x.args, at, tail), ctx);
    this.predicate(head.x, at, tail);
  }

  /** Emits the remaining conjuncts under a condition. */
  private test(js: string, ctx: Ctx, rest: Rest, counter?: Counter): void {
    if (counter !== undefined && js === 'true') ctx.block.out.line(counter.yes);
    if (js === 'true') return this.rest(rest, ctx);
    if (counter !== undefined) return counter.test(this.g, js, ctx, (c) => this.rest(rest, c));
    if (js === 'false') return this.unreached(ctx, (c) => this.rest(rest, c));
    if (this.counters === undefined) return underGuard(this.g, js, ctx, (c) => this.rest(rest, c));
    this.rest(rest, this.g.openBranch(ctx, `if (${js}) {`));
  }

  /** Compiles unreachable code and discards it, so that coverage lists its guards too. */
  private unreached(ctx: Ctx, compile: (ctx: Ctx) => void): void {
    if (this.counters === undefined) return;
    try {
      compile(this.g.branch(ctx));
    } catch (e) {
      if (!(e instanceof TlaError)) throw e;
    }
  }

  /** Compiles an unprimed formula that may branch, but counts as one guard. */
  private whole(x: Expr, ctx: Ctx, rest: Rest, counters: ActionCounters): void {
    const counter = counters.of(x, ctx, 'guard');
    if (counter === undefined) return this.item(x, counters.within(ctx), rest);
    const t = this.g.name('t');
    ctx.block.out.line(`let ${t} = false;`);
    const line: Item = { k: 'line', text: `if (!${t}) { ${t} = true; ${counter.yes} }` };
    const go = this.continuations.shared(rest, ctx);
    this.item(x, counters.within(ctx), { head: line, tail: go });
    counter.after(this.g, t, ctx, (c) => this.rest(go, c));
  }

  item(x: Expr, ctx: Ctx, rest: Rest): void {
    const { counters } = this;
    if (counters !== undefined && isWholeGuard(this.g.analysis, x, ctx))
      return this.whole(x, ctx, rest, counters);
    switch (x.k) {
      case 'prim':
        return this.primitive(x, ctx, rest);
      case 'call':
        return this.call(x, ctx, rest);
      case 'ref': {
        const given = closureAt(ctx.env, x.sym);
        return given === undefined
          ? this.predicate(x, ctx, rest)
          : this.closure(x, given, ctx, ctx, rest);
      }
      case 'if':
      case 'case': {
        const arms = x.k === 'if' ? armsOf(x, counters === undefined ? Infinity : 1) : x;
        return this.cases(arms, 0, ctx, this.continuations.shared(rest, ctx), x.loc);
      }
      case 'let':
        return this.item(x.body, bindLet(this.g, x, ctx), rest);
      case 'quant':
        return x.q === 'E' ? this.exists(x, ctx, rest) : this.forall(x, ctx, rest);
      case 'boxAction': {
        const go = this.continuations.shared(rest, ctx);
        this.item(x.action, this.block(ctx), go);
        return this.unchanged(x.sub, this.block(ctx), go);
      }
      case 'angleAction':
        return this.item(
          x.action,
          ctx,
          later([changedOf(x.sub, x.loc)], counters?.within(ctx) ?? ctx, rest),
        );
      case 'fcnApply':
        return this.application(x, ctx, rest);
      default:
        return this.predicate(x, ctx, rest);
    }
  }

  private predicate(x: Expr, ctx: Ctx, rest: Rest): void {
    this.test(this.g.bool(x, ctx), ctx, rest, this.counters?.of(x, ctx, 'guard'));
  }

  /** Opens the block of one way to satisfy the action. */
  private block(ctx: Ctx): Ctx {
    return this.g.openBranch(ctx, this.found === undefined ? '{' : `if (!${this.found}) {`);
  }

  /**
   * Whether the step cache may record parts separately. It must not within a counted guard, which a
   * skipped part would make false.
   */
  private hasParts(ctx: Ctx): boolean {
    return this.steps && isRecorded(this.g, ctx) && ctx.path?.whole !== true;
  }

  /**
   * Opens a disjunct, or the body of `\E`. The cache of steps may record a large one apart from the
   * others.
   */
  private alternative(x: Expr, ctx: Ctx): Ctx {
    const { g } = this;
    const isLarge =
      this.hasParts(ctx) &&
      g.weights.of(x) >= g.thresholds.splitAlternative &&
      g.analysis.hasPrime(x);
    if (!isLarge) return ctx;
    const part = g.tmpJs(ctx, `W.alternative(${g.cache?.site()})`);
    return g.openBranch(ctx, `if (${part} !== ${SKIP}) {`, `}\nif (${part} === 0) W.leave();`);
  }

  /** Opens the body of a loop over a set. */
  private round(ctx: Ctx): Ctx {
    return this.found === undefined ? ctx : this.block(ctx);
  }

  private fork(
    cond: string,
    ctx: Ctx,
    then: (ctx: Ctx) => void,
    otherwise: (ctx: Ctx) => void,
    counter?: Counter,
  ): void {
    if (cond === 'true' || cond === 'false') {
      const [taken, other] = cond === 'true' ? [then, otherwise] : [otherwise, then];
      if (counter !== undefined) ctx.block.out.line(cond === 'true' ? counter.yes : counter.no);
      taken(ctx);
      return this.unreached(ctx, other);
    }
    then(this.g.openBranch(ctx, `if (${cond}) {${counter?.yes ?? ''}`));
    otherwise(this.g.openBranch(ctx, `else {${counter?.no ?? ''}`));
  }

  private cases(x: Arms, from: number, ctx: Ctx, rest: Rest, loc: Loc): void {
    const take = (value: Expr | undefined, c: Ctx): void => {
      if (value === undefined)
        this.g.fail(c, 'No condition of this CASE is true, and it has no OTHER', loc);
      else this.counted(value, c, rest);
    };
    if (this.counters === undefined && x.arms.length > this.g.thresholds.nestedArms)
      return overArms(this.g, x, ctx, take);
    const arm = x.arms[from];
    if (arm === undefined) return take(x.other, ctx);
    this.fork(
      this.g.bool(arm.guard, ctx),
      ctx,
      (c) => take(arm.value, c),
      (c) => this.cases(x, from + 1, c, rest, loc),
      this.counters?.of(arm.guard, ctx, 'branch'),
    );
  }

  private primitive(x: ExprOf<'prim'>, ctx: Ctx, rest: Rest): void {
    const [a, b] = x.args;
    if (a === undefined) return this.predicate(x, ctx, rest);
    switch (x.op) {
      case '/\\':
        return this.item(a, ctx, later(x.args.slice(1), ctx, rest));
      case '\\/': {
        const go = x.args.length > 1 ? this.continuations.shared(rest, ctx) : rest;
        for (const y of x.args) this.counted(y, this.alternative(y, this.block(ctx)), go);
        return;
      }
      case '=>': {
        if (b === undefined) break;
        const go = this.continuations.shared(rest, ctx);
        return this.fork(
          this.g.bool(a, ctx),
          ctx,
          (c) => this.counted(b, c, go),
          (c) => this.rest(go, c),
          this.counters?.of(a, ctx, 'branch'),
        );
      }
      case '=':
      case '\\in':
      case '\\subseteq': {
        const v = targetOf(this.g, this.init, a, ctx);
        if (v !== undefined && b !== undefined && !ctx.assigned.has(v.index)) {
          if (x.op === '=') return this.assign(v, b, ctx, rest);
          return this.choose(v, a, x.op === '\\in' ? b : prim('SUBSET', [b]), ctx, rest);
        }
        refusePart(this.g, this.init, a, ctx);
        break;
      }
      case 'UNCHANGED':
        if (!this.init) return this.unchanged(a, ctx, rest);
        break;
      case '\\cdot':
        if (!this.init) return this.composed(x, ctx, rest);
        break;
      default:
        break;
    }
    this.predicate(x, ctx, rest);
  }

  /**
   * Compiles `A \cdot B`. Each outcome assigns the unassigned variables, and is compared with the
   * assigned ones.
   */
  private composed(x: ExprOf<'prim'>, ctx: Ctx, rest: Rest): void {
    const { g } = this;
    const { js, fixes } = genComposition(g, x, ctx, compileAction);
    if (this.steps) ctx.block.out.line(`W.passed(${js}.between);`);
    const outcome = g.name('u');
    let at = g.openLoop(ctx, `for (const ${outcome} of ${js}.found) {`);
    const tests: string[] = [];
    for (const [i, v] of fixes.entries()) {
      if (ctx.assigned.has(v.index)) tests.push(`${outcome}[${i}] === ${nextValue(g, v, at)}`);
      else {
        genStoreCode(g, v, id(`${outcome}[${i}]`), at);
        at = this.with(at, v, 'T');
      }
    }
    this.test(tests.join(' && ') || 'true', at, rest);
  }

  private with(ctx: Ctx, v: VarSym, where: Mode): Ctx {
    return { ...ctx, assigned: ctx.assigned.with(v.index, where) };
  }

  private assign(v: VarSym, value: Expr, ctx: Ctx, rest: Rest): void {
    const same = this.init ? undefined : variableOf(this.g, value, ctx);
    if (same === v && ctx.mode === 'S') return this.rest(rest, this.with(ctx, v, 'S'));
    genStore(this.g, v, value, ctx);
    this.rest(rest, this.with(ctx, v, 'T'));
  }

  /** @param target the expression that names `v` */
  private choose(v: VarSym, target: Expr, set: Expr, ctx: Ctx, rest: Rest): void {
    // There may be millions of initial states. V8 optimizes a function that is called often sooner
    // than a loop that is entered once.
    const go = this.init ? this.continuations.shared(rest, ctx) : rest;
    const sym = parameterAt(set.loc);
    const formula = prim('=', [target, { k: 'ref', sym, loc: set.loc }]);
    const round: Round = (element, each) => {
      const inner = this.round(each);
      genStoreCode(this.g, v, element, inner);
      this.rest(go, this.with(inner, v, 'T'));
    };
    forEach(this.g, set, ctx, round, {
      wanted: { sym, formula, ctx, action: { ...this.wantedSteps(rest), target: v } },
    });
  }

  /** Lets a large loop find out in another program whether an element leads to a state. */
  private wantedSteps(rest: Rest): WantedSteps {
    return {
      later: () => knownConjuncts(rest),
      search: (g, conjuncts, ctx) => {
        const found = g.name('found');
        ctx.block.out.line(`let ${found} = false;`);
        const emit = (at: Ctx): void => at.block.out.line(`${found} = true;`);
        const { x, env } = nth(conjuncts, 0);
        const others = conjuncts
          .slice(1)
          .reduceRight<Rest>(
            (tail, one) => later([one.x], { ...ctx, env: one.env }, tail),
            undefined,
          );
        new ActionCompiler(g, this.init, emit, { found }).compile(x, { ...ctx, env }, others);
        return found;
      },
    };
  }

  private unchanged(x: Expr, ctx: Ctx, rest: Rest): void {
    if (x.k === 'tuple') {
      const [first, ...more] = x.items;
      if (first === undefined) return this.rest(rest, ctx);
      const others = more.map((y) => unchangedOf(y));
      return this.unchanged(first, ctx, later(others, ctx, rest));
    }
    if (x.k === 'ref' && x.sym.k === 'var') {
      if (!ctx.assigned.has(x.sym.index)) return this.rest(rest, this.with(ctx, x.sym, 'S'));
      return this.test(
        genEq(this.g, { k: 'prim', op: "'", args: [x], loc: x.loc }, x, ctx).js,
        ctx,
        rest,
      );
    }
    const next = follow(this.g, x, ctx);
    if (next !== undefined) return this.unchanged(next.x, next.ctx, rest);
    refusePart(this.g, true, x, ctx);
    this.predicate(unchangedOf(x, x.loc), ctx, rest);
  }

  private call(x: ExprOf<'call'>, from: Ctx, rest: Rest): void {
    const { g } = this;
    const ctx = this.counters?.called(x, from) ?? from;
    const { op } = x;
    if (op.k === 'param') {
      const found = lookup(ctx.env, op);
      if (found?.binding.k === 'operator') {
        const { op: bound, env: outer } = found.binding;
        if (bound.k === 'op' && bound.body !== undefined && bound.native === undefined)
          return this.item(
            bound.body,
            { ...ctx, env: bindArgs(g, bound, x.args, outer, ctx) },
            rest,
          );
      }
      return this.predicate(x, from, rest);
    }
    if (op.k !== 'op' || op.body === undefined || op.native !== undefined)
      return this.predicate(x, from, rest);
    if (op.recursive) return this.recursive(op, x, from, rest);
    const captured = op.captures ? lookup(ctx.env, op) : undefined;
    if (captured?.binding.k === 'closure')
      return this.closure(x, captured.binding, from, ctx, rest);
    if (captured?.binding.k === 'recursive') return this.predicate(x, from, rest);
    g.site = g.usersPlace(x.loc);
    if (this.isRepeatedTest(x, op.body, ctx)) return this.predicate(x, from, rest);
    if (
      isLargeCall(g, op, captured?.at) &&
      !this.recursion.isOpen &&
      this.large?.isRepeated(op.body) === true
    )
      return this.repeated(definitionCall(g, op, x.args, captured?.at, ctx, true), from, rest);
    this.item(
      op.body,
      {
        ...ctx,
        env: bindArgs(g, op, x.args, op.captures ? (captured?.at ?? ctx.env) : undefined, ctx),
      },
      rest,
    );
  }

  /**
   * `x` names an argument or a LET definition. `ctx` is `from` with the call added to the path of
   * guards.
   */
  private closure(x: Expr, c: Closure, from: Ctx, ctx: Ctx, rest: Rest): void {
    if (this.isRepeatedTest(x, c.x, ctx)) return this.predicate(x, from, rest);
    if (this.g.isLarge(c.x) && !this.recursion.isOpen && this.large?.isRepeated(c.x) === true)
      return this.repeated(closureCall(c), from, rest);
    this.item(c.x, { ...ctx, env: c.env }, rest);
  }

  /**
   * Whether a repeated definition can be compiled as a plain predicate. With coverage, it must also
   * be large.
   */
  private isRepeatedTest(x: Expr, body: Expr, ctx: Ctx): boolean {
    return (
      (this.counters === undefined || this.g.isLarge(body)) &&
      onlyTests(this.g, x, ctx) &&
      this.large?.isRepeated(body) === true
    );
  }

  /** Compiles a repeated use of a large definition as a function call. */
  private repeated(call: LargeCall, ctx: Ctx, rest: Rest): void {
    this.large?.call(call, ctx, this.continuations.shared(rest, ctx));
  }

  /**
   * A RECURSIVE operator as a conjunct: TLC follows its definition, so each of its disjuncts leads
   * to a state of its own.
   */
  private recursive(op: OpSym, x: ExprOf<'call'>, ctx: Ctx, rest: Rest): void {
    const { g } = this;
    const { body } = op;
    const local = op.captures ? lookup(ctx.env, op) : undefined;
    if (body === undefined || !branchesOrAssigns(g, x, ctx)) return this.predicate(x, ctx, rest);
    const { env, given, values } = actionsGiven(g, op, x.args, local?.at, ctx, this.init);
    const all = passingOf(g, op, x.args, ctx.env, ctx);
    const pick = <T>(items: readonly T[]): readonly T[] => values.map((i) => nth(items, i));
    const args = passed(g, pick(x.args), pick(all), ctx).map((js) => g.tmpJs(ctx, js));
    this.recursion.call(
      { op, body, params: pick(op.params), passing: pick(all), args, env, given },
      ctx,
      rest,
    );
  }

  /**
   * A function application as a conjunct, `f[e]` or `[x \in S |-> P][e]`. TLC follows the
   * function's body too.
   */
  private application(x: ExprOf<'fcnApply'>, ctx: Ctx, rest: Rest): void {
    const { g } = this;
    const found = functionBehind(g, x.fn, ctx);
    const bound = found?.fn.bounds.length === 1 ? found.fn.bounds[0] : undefined;
    if (found === undefined || bound === undefined || bound.tuple)
      return this.predicate(x, ctx, rest);
    const { fn, env } = found;
    const { self } = fn;
    const isRecursive = self !== undefined && g.analysis.isSelfRecursive(self);
    if (!branchesOrAssigns(g, fn.body, { ...ctx, env })) return this.predicate(x, ctx, rest);
    const argument = g.tmp(ctx, { js: g.id(x.arg, ctx), rep: 'id' });
    requireInDomain(g, memberOf(g, argument, bound.set, { ...ctx, env }), argument, x.loc, ctx);
    if (!isRecursive)
      return this.item(fn.body, bindElement(g, bound, argument, { ...ctx, env }), rest);
    this.recursion.call(
      { op: self, body: fn.body, params: bound.syms, passing: ['value'], args: [argument.js], env },
      ctx,
      rest,
    );
  }

  private exists(x: ExprOf<'quant'>, ctx: Ctx, rest: Rest): void {
    let reached = false;
    const isOfConstants = x.bounds.every(({ set }) => this.g.analysis.isStable(set));
    const each = (inner: Ctx): void => {
      reached = true;
      const round = this.round(inner);
      this.item(x.body, isOfConstants ? this.alternative(x.body, round) : round, rest);
    };
    // Guard coverage must see every element.
    const formula = this.counters === undefined ? x.body : undefined;
    forEachBinding(this.g, x.bounds, ctx, each, {
      formula,
      action: this.wantedSteps(rest),
      isOfSteps: this.hasParts(ctx),
    });
    if (!reached) this.empty(x, ctx, rest);
  }

  /** A quantifier over a set that is known to be empty. */
  private empty(x: ExprOf<'quant'>, ctx: Ctx, rest: Rest): void {
    const bound = x.bounds
      .flatMap((b) => b.syms)
      .reduce((at, sym) => this.g.bind(at, sym, id('0')), ctx);
    this.unreached(bound, (c) => this.item(x.body, c, rest));
  }

  /** `\A x \in S : P` as a conjunct: P for each element in turn, so that P may branch or assign. */
  private forall(x: ExprOf<'quant'>, ctx: Ctx, rest: Rest): void {
    if (!branchesOrAssigns(this.g, x.body, ctx)) return this.predicate(x, ctx, rest);
    const [first, ...more] = x.bounds;
    if (first === undefined) return this.item(x.body, ctx, rest);
    const body: Expr = more.length === 0 ? x.body : { ...x, bounds: more };
    const known = this.g.constantOf(first.set);
    if (known !== undefined && this.g.heap.isEnumerable(known)) {
      const set = this.g.heap.norm(known);
      const rounds = this.g.heap
        .parts(set)
        .map((key, i) =>
          bindElement(this.g, first, { ...konst(key), pos: { set, js: String(i) } }, ctx),
        );
      if (rounds.length === 0) this.empty(x, ctx, undefined);
      const all = rounds.reduceRight((tail, round) => later([body], round, tail), rest);
      return this.rest(all, ctx);
    }
    // The set cannot be enumerated, so this code raises the error at run time.
    if (known !== undefined)
      return ctx.block.out.line(`${this.g.at(first.set.loc, `H.cursor(${known})`)};`);
    this.overElements(first, body, ctx, rest);
  }

  /**
   * Emits recursive functions that iterate over a set, so that every way to satisfy the body for
   * one element continues with the next element. There is one function for each set of assigned
   * variables.
   */
  private overElements(bound: Binder, body: Expr, ctx: Ctx, rest: Rest): void {
    const { g } = this;
    const set = g.tmpJs(ctx, `SET(${g.any(bound.set, ctx)}, ${g.loc(bound.set.loc)})`);
    const i = g.name('i');
    const out = ctx.block.out.nested();
    const next = jump((at) => `${from(at)}(${i} + 1);`);
    const from = ({ assigned }: Ctx): string =>
      g.declareOnce(`all ${set}/${assignedKey({ assigned })}`, 'k', (name) => {
        const after = g.loop({ ...ctx, assigned });
        this.rest(rest, after);
        const inner = g.loop({ ...ctx, assigned });
        this.item(
          body,
          bindElement(g, bound, g.tmp(inner, id(`H.elem(${set}, ${i})`)), inner),
          next,
        );
        out.enclose(
          `const ${name} = (${i}) => {\nif (${i} === H.size(${set})) {`,
          after,
          'return;\n}',
        );
        out.parts.push(inner.block.out, '};');
      });
    ctx.block.out.line(`${from(ctx)}(0);`);
  }
}

/** Compiles an action whose steps the search does not count, such as an operand of `\cdot`. */
export const compileAction: CompileAction = (g, action, ctx, emit) =>
  new ActionCompiler(g, false, emit).compile(action, ctx);
