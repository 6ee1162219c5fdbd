/**
 * The initial predicate and the actions, compiled to code that generates states. The order of evaluation, and what counts
 * as one generated state, follow TLC: every disjunct and every witness of \E leads to a state of its own, and once all
 * variables have a value the rest of the action is an ordinary predicate.
 */
import { nth } from '../../common/cast.ts';
import { type Loc, TlaError } from '../../common/errors.ts';
import type { OpSym, ParamSym, VarSym, X } from '../../semantics/ir.ts';
import { bindElement, forEach, forEachBinding, memberOf } from '../collections/sets.ts';
import { bindLet, genEq } from '../expressions/expr.ts';
import { passed, passingOf, receive } from '../expressions/recursive-definitions.ts';
import { type Closure, type Code, type Ctx, type Env, lookup, type Mode } from '../generator/code.ts';
import { type Arms, armsOf, overArms, underGuard } from '../generator/flat.ts';
import type { Gen } from '../generator/gen.ts';
import { closureCall, definitionCall, isLargeCall, type LargeCall } from '../generator/large.ts';
import { bindArgs, follow, functionBehind, refusePart, targetOf, variableOf } from '../generator/names.ts';
import { isRecorded } from '../generator/state.ts';
import { SKIP } from '../runtime/step-cache.ts';
import { type CompileAction, overElements, overOutcomes } from './composition.ts';
import { type ActionCounters, type Counter, isWholeGuard } from './guards.ts';
import { LargeActions, onlyTests } from './large-actions.ts';
import { branchesOrAssigns } from './possible.ts';
import { actionsGiven, type Parts, Recursion } from './recursion.ts';
import { before, Continuations, type Item, jump, later, type Rest } from './rest.ts';
import { genStore, genStoreCode } from './store.ts';

/** Compiles an action or an initial predicate to control flow. With `init` it assigns unprimed variables, and otherwise primed ones. */
export class ActionCompiler {
  private readonly g: Gen;
  private readonly init: boolean;
  /** Emits the code that outputs the state once all conjuncts hold. */
  private readonly emit: (ctx: Ctx) => void;
  /** Set if guard coverage is collected. */
  private readonly counters: ActionCounters | undefined;
  /** Whether these are the search's own steps, whose intermediate states count as generated. */
  private readonly steps: boolean;
  /** Set if one step is enough. It names the JavaScript flag that stops the enumeration after that step. */
  private readonly found: string | undefined;
  private readonly recursion: Recursion;
  private readonly continuations: Continuations;
  private large: LargeActions | undefined;

  constructor(
    g: Gen,
    init: boolean,
    emit: (ctx: Ctx) => void,
    options: { readonly counters?: ActionCounters | undefined; readonly steps?: boolean; readonly found?: string } = {},
  ) {
    this.g = g;
    this.recursion = new Recursion(g);
    this.continuations = new Continuations(g, (rest, ctx) => this.rest(rest, ctx));
    this.init = init;
    this.emit = emit;
    this.counters = options.counters;
    this.steps = options.steps === true;
    this.found = options.found;
  }

  /** Compiles `x` into the block of `ctx`. */
  compile(x: X, ctx: Ctx): void {
    this.large = new LargeActions(this.g, ctx, (y, at, rest) => this.item(y, at, rest));
    if (x === this.counters?.root) this.counted(x, ctx, undefined);
    else this.item(x, ctx, undefined);
  }

  /** Compiles an alternative whose steps coverage counts. */
  private counted(x: X, ctx: Ctx, rest: Rest): void {
    if (this.counters === undefined) this.item(x, ctx, rest);
    else this.counters.alternative(x, ctx, () => this.item(x, ctx, rest));
  }

  /** Compiles the remaining conjuncts. */
  private rest(items: Rest, ctx: Ctx): void {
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
      return this.rest(
        before(
          head.x.args.map((y) => later(y, at)),
          tail,
        ),
        ctx,
      );
    this.predicate(head.x, at, tail);
  }

  /** Emits the remaining conjuncts under a condition. */
  private test(js: string, ctx: Ctx, rest: Rest, counter?: Counter): void {
    const { out } = ctx.block;
    if (counter !== undefined && js === 'true') out.line(counter.yes);
    if (js === 'true') return this.rest(rest, ctx);
    if (counter !== undefined) return counter.test(this.g, js, ctx, (c) => this.rest(rest, c));
    if (js === 'false') return this.unreached(ctx, (c) => this.rest(rest, c));
    if (this.counters === undefined) return underGuard(this.g, js, ctx, (c) => this.rest(rest, c));
    const then = this.g.branch(ctx);
    this.rest(rest, then);
    out.enclose(`if (${js}) {`, then);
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
  private whole(x: X, ctx: Ctx, rest: Rest, counters: ActionCounters): void {
    const counter = counters.of(x, ctx, 'guard');
    if (counter === undefined) return this.item(x, counters.within(ctx), rest);
    const t = this.g.name('t');
    ctx.block.out.line(`let ${t} = false;`);
    const line: Item = { k: 'line', text: `if (!${t}) { ${t} = true; ${counter.yes} }` };
    const go = this.continuations.shared(rest, ctx);
    this.item(x, counters.within(ctx), before([line], go));
    counter.after(this.g, t, ctx, (c) => this.rest(go, c));
  }

  private item(x: X, ctx: Ctx, rest: Rest): void {
    const { counters } = this;
    if (counters !== undefined && isWholeGuard(this.g.analysis, x, ctx)) return this.whole(x, ctx, rest, counters);
    switch (x.k) {
      case 'prim':
        return this.primitive(x, ctx, rest);
      case 'call':
        return this.call(x, ctx, rest);
      case 'ref': {
        const found = x.sym.k === 'param' ? lookup(ctx.env, x.sym) : undefined;
        if (found?.binding.k === 'closure') return this.closure(x, found.binding, ctx, ctx, rest);
        return this.predicate(x, ctx, rest);
      }
      case 'if':
      case 'case':
        return this.cases(
          x.k === 'if' ? armsOf(x, counters === undefined ? Infinity : 1) : x,
          0,
          ctx,
          this.continuations.shared(rest, ctx),
          x.loc,
        );
      case 'let':
        return this.item(x.body, bindLet(this.g, x, ctx), rest);
      case 'quant':
        return x.q === 'E' ? this.exists(x, ctx, rest) : this.forall(x, ctx, rest);
      case 'boxAction': {
        const go = this.continuations.shared(rest, ctx);
        this.inBlock(ctx, (c) => this.item(x.action, c, go));
        return this.inBlock(ctx, (c) => this.unchanged(x.sub, c, go));
      }
      case 'angleAction': {
        const same: X = { k: 'prim', op: 'UNCHANGED', args: [x.sub], loc: x.loc };
        const changed: X = { k: 'prim', op: '~', args: [same], loc: x.loc };
        const within = counters?.within(ctx) ?? ctx;
        return this.item(x.action, ctx, before([later(changed, within)], rest));
      }
      case 'fcnApply':
        return this.application(x, ctx, rest);
      default:
        return this.predicate(x, ctx, rest);
    }
  }

  private predicate(x: X, ctx: Ctx, rest: Rest): void {
    this.test(this.g.bool(x, ctx), ctx, rest, this.counters?.of(x, ctx, 'guard'));
  }

  private inBlock(ctx: Ctx, f: (ctx: Ctx) => void): void {
    const inner = this.g.branch(ctx);
    f(inner);
    ctx.block.out.enclose(this.found === undefined ? '{' : `if (!${this.found}) {`, inner);
  }

  /** Whether the step cache may record parts separately. It must not within a counted guard, which a skipped part would make false. */
  private hasParts(ctx: Ctx): boolean {
    return this.steps && isRecorded(this.g, ctx) && ctx.path?.whole !== true;
  }

  /** A disjunct, or the body of `\E`. The cache of steps may record a large one apart from the others. */
  private alternative(x: X, ctx: Ctx, f: (ctx: Ctx) => void): void {
    const { g } = this;
    const isLarge = this.hasParts(ctx) && g.weights.of(x) >= g.thresholds.splitAlternative && g.analysis.hasPrime(x);
    if (!isLarge) return f(ctx);
    const part = g.tmpJs(ctx, `W.alternative(${g.cache?.site()})`);
    const inner = g.branch(ctx);
    f(inner);
    ctx.block.out.parts.push(`if (${part} !== ${SKIP}) {`, inner.block.out, `}\nif (${part} === 0) W.leave();`);
  }

  /** Emits the body of a loop over a set. */
  private once(ctx: Ctx, f: (ctx: Ctx) => void): void {
    if (this.found === undefined) f(ctx);
    else this.inBlock(ctx, f);
  }

  private fork(cond: string, ctx: Ctx, then: (ctx: Ctx) => void, otherwise: (ctx: Ctx) => void, counter?: Counter): void {
    if (cond === 'true' || cond === 'false') {
      const [taken, other] = cond === 'true' ? [then, otherwise] : [otherwise, then];
      if (counter !== undefined) ctx.block.out.line(cond === 'true' ? counter.yes : counter.no);
      taken(ctx);
      return this.unreached(ctx, other);
    }
    const yes = this.g.branch(ctx);
    const no = this.g.branch(ctx);
    if (counter !== undefined) {
      yes.block.out.line(counter.yes);
      no.block.out.line(counter.no);
    }
    then(yes);
    otherwise(no);
    ctx.block.out.line(`if (${cond}) {`);
    ctx.block.out.parts.push(yes.block.out);
    ctx.block.out.line('} else {');
    ctx.block.out.parts.push(no.block.out);
    ctx.block.out.line('}');
  }

  private cases(x: Arms, from: number, ctx: Ctx, rest: Rest, loc: Loc): void {
    const take = (value: X | undefined, c: Ctx): void => {
      if (value === undefined) this.g.fail(c, 'No condition of this CASE is true, and it has no OTHER', loc);
      else this.counted(value, c, rest);
    };
    if (this.counters === undefined && x.arms.length > this.g.thresholds.nestedArms) return overArms(this.g, x, ctx, take);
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

  private primitive(x: X & { k: 'prim' }, ctx: Ctx, rest: Rest): void {
    const [a, b] = x.args;
    if (a === undefined) return this.predicate(x, ctx, rest);
    switch (x.op) {
      case '/\\':
        return this.item(
          a,
          ctx,
          before(
            x.args.slice(1).map((y) => later(y, ctx)),
            rest,
          ),
        );
      case '\\/': {
        const go = x.args.length > 1 ? this.continuations.shared(rest, ctx) : rest;
        for (const y of x.args) this.inBlock(ctx, (c) => this.alternative(y, c, (at) => this.counted(y, at, go)));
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
      case '=': {
        const v = targetOf(this.g, this.init, a, ctx);
        if (v !== undefined && b !== undefined && !ctx.assigned.has(v.index)) return this.assign(v, b, ctx, rest);
        refusePart(this.g, this.init, a, ctx);
        break;
      }
      case '\\in':
      case '\\subseteq': {
        const v = targetOf(this.g, this.init, a, ctx);
        if (v !== undefined && b !== undefined && !ctx.assigned.has(v.index)) {
          const set: X = x.op === '\\in' ? b : { k: 'prim', op: 'SUBSET', args: [b], loc: b.loc };
          return this.choose(v, set, ctx, rest);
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

  /** Compiles `A \cdot B`. Each outcome assigns the unassigned variables, and is compared with the assigned ones. */
  private composed(x: X & { k: 'prim' }, ctx: Ctx, rest: Rest): void {
    overOutcomes(this.g, x, ctx, { compile: compileAction, counts: this.steps }, (values, test, inner) => {
      let at = inner;
      for (const [v, value] of values) {
        genStoreCode(this.g, v, value, at);
        at = this.with(at, v, 'T');
      }
      this.test(test, at, rest);
    });
  }

  private with(ctx: Ctx, v: VarSym, where: Mode): Ctx {
    return { ...ctx, assigned: ctx.assigned.with(v.index, where) };
  }

  private assign(v: VarSym, value: X, ctx: Ctx, rest: Rest): void {
    const same = this.init ? undefined : variableOf(this.g, value, ctx);
    if (same === v && ctx.mode === 'S') return this.rest(rest, this.with(ctx, v, 'S'));
    genStore(this.g, v, value, ctx);
    this.rest(rest, this.with(ctx, v, 'T'));
  }

  private choose(v: VarSym, set: X, ctx: Ctx, rest: Rest): void {
    // There may be millions of initial states. V8 optimizes a function that is called often sooner than a loop that is entered once.
    const go = this.init ? this.continuations.shared(rest, ctx) : rest;
    forEach(this.g, set, ctx, (element, each) => {
      this.once(each, (inner) => {
        genStoreCode(this.g, v, element, inner);
        this.rest(go, this.with(inner, v, 'T'));
      });
    });
  }

  private unchanged(x: X, ctx: Ctx, rest: Rest): void {
    if (x.k === 'tuple') {
      const [first, ...more] = x.items;
      if (first === undefined) return this.rest(rest, ctx);
      return this.unchanged(
        first,
        ctx,
        before(
          more.map((y) => later({ k: 'prim', op: 'UNCHANGED', args: [y], loc: y.loc }, ctx)),
          rest,
        ),
      );
    }
    if (x.k === 'ref' && x.sym.k === 'var') {
      if (!ctx.assigned.has(x.sym.index)) return this.rest(rest, this.with(ctx, x.sym, 'S'));
      return this.test(genEq(this.g, { k: 'prim', op: "'", args: [x], loc: x.loc }, x, ctx).js, ctx, rest);
    }
    const next = follow(this.g, x, ctx);
    if (next !== undefined) return this.unchanged(next.x, next.ctx, rest);
    refusePart(this.g, true, x, ctx);
    this.predicate({ k: 'prim', op: 'UNCHANGED', args: [x], loc: x.loc }, ctx, rest);
  }

  private call(x: X & { k: 'call' }, from: Ctx, rest: Rest): void {
    const { g } = this;
    const ctx = this.counters?.called(x, from) ?? from;
    const { op } = x;
    if (op.k === 'param') {
      const found = lookup(ctx.env, op);
      if (found?.binding.k === 'operator') {
        const { op: bound, env: outer } = found.binding;
        if (bound.k === 'op' && bound.body !== undefined && bound.native === undefined)
          return this.item(bound.body, { ...ctx, env: bindArgs(g, bound, x.args, outer, ctx) }, rest);
      }
      return this.predicate(x, from, rest);
    }
    if (op.k !== 'op' || op.body === undefined || op.native !== undefined) return this.predicate(x, from, rest);
    if (op.recursive) return this.recursive(op, x, from, rest);
    const captured = op.captures ? lookup(ctx.env, op) : undefined;
    if (captured?.binding.k === 'closure') return this.closure(x, captured.binding, from, ctx, rest);
    if (captured?.binding.k === 'recursive') return this.predicate(x, from, rest);
    g.site = g.usersPlace(x.loc);
    if (this.isRepeatedTest(x, op.body, ctx)) return this.predicate(x, from, rest);
    if (isLargeCall(g, op, captured?.at) && !this.recursion.isOpen && this.large?.isRepeated(op.body) === true)
      return this.repeated(definitionCall(g, op, x.args, captured?.at, ctx, true), from, rest);
    this.item(op.body, { ...ctx, env: bindArgs(g, op, x.args, op.captures ? (captured?.at ?? ctx.env) : undefined, ctx) }, rest);
  }

  /** `x` names an argument or a LET definition. `ctx` is `from` with the call added to the path of guards. */
  private closure(x: X, c: Closure, from: Ctx, ctx: Ctx, rest: Rest): void {
    if (this.isRepeatedTest(x, c.x, ctx)) return this.predicate(x, from, rest);
    if (this.g.isLarge(c.x) && !this.recursion.isOpen && this.large?.isRepeated(c.x) === true)
      return this.repeated(closureCall(c), from, rest);
    this.item(c.x, { ...ctx, env: c.env }, rest);
  }

  /** Whether a repeated definition can be compiled as a plain predicate. With coverage, it must also be large. */
  private isRepeatedTest(x: X, body: X, ctx: Ctx): boolean {
    return (this.counters === undefined || this.g.isLarge(body)) && onlyTests(this.g, x, ctx) && this.large?.isRepeated(body) === true;
  }

  /** Compiles a repeated use of a large definition as a function call. */
  private repeated(call: LargeCall, ctx: Ctx, rest: Rest): void {
    const go = this.continuations.shared(rest, ctx);
    this.large?.call(call, ctx, (after) => this.rest(go, after));
  }

  /** A RECURSIVE operator as a conjunct: TLC follows its definition, so each of its disjuncts leads to a state of its own. */
  private recursive(op: OpSym, x: X & { k: 'call' }, ctx: Ctx, rest: Rest): void {
    const { g } = this;
    const { body } = op;
    const local = op.captures ? lookup(ctx.env, op) : undefined;
    if (body === undefined || !branchesOrAssigns(g, x, ctx)) return this.predicate(x, ctx, rest);
    const { env, given, values } = actionsGiven(g, op, x.args, local?.at, ctx, this.init);
    const all = passingOf(g, op, x.args, ctx.env, ctx);
    const pick = <T>(items: readonly T[]): readonly T[] => values.map((i) => nth(items, i));
    const args = passed(g, pick(x.args), pick(all), ctx).map((js) => g.tmpJs(ctx, js));
    this.followed(op, { body, params: pick(op.params), passing: pick(all), args, env, given }, ctx, rest);
  }

  /** A function application as a conjunct, `f[e]` or `[x \in S |-> P][e]`. TLC follows the function's body too. */
  private application(x: X & { k: 'fcnApply' }, ctx: Ctx, rest: Rest): void {
    const { g } = this;
    const found = functionBehind(g, x.fn, ctx);
    if (found === undefined) return this.predicate(x, ctx, rest);
    const { fn, bound, sym, env } = found;
    const { self } = fn;
    const isRecursive = self !== undefined && g.analysis.isSelfRecursive(self);
    if (!branchesOrAssigns(g, fn.body, { ...ctx, env })) return this.predicate(x, ctx, rest);
    const argument = g.tmp(ctx, { js: g.id(x.arg, ctx), rep: 'id' });
    const test = memberOf(g, argument, bound.set, { ...ctx, env });
    if (test.js !== 'true') ctx.block.out.line(`if (!${test.js}) outside(${argument.js}, ${g.loc(x.loc)});`);
    if (isRecursive) this.followed(self, { body: fn.body, params: bound.syms, passing: ['value'], args: [argument.js], env }, ctx, rest);
    else this.item(fn.body, g.bind({ ...ctx, env }, sym, argument), rest);
  }

  /** Compiles a recursive definition to a function that continues with `rest` for each way to satisfy its body. */
  private followed(
    op: OpSym,
    {
      body,
      params,
      passing,
      args,
      env,
      given,
    }: Pick<Parts, 'args' | 'given' | 'passing'> & {
      readonly body: X;
      readonly params: readonly ParamSym[];
      readonly env: Env | undefined;
    },
    ctx: Ctx,
    rest: Rest,
  ): void {
    this.recursion.call(op, ctx, {
      args,
      given,
      passing,
      env,
      body: (inner, end) => {
        const received = receive(this.g, params, passing, env);
        this.item(body, { ...inner, env: received.env }, jump(end));
        return received.names;
      },
      then: (after) => this.rest(rest, after),
    });
  }

  private exists(x: X & { k: 'quant' }, ctx: Ctx, rest: Rest): void {
    let reached = false;
    const isOfConstants = x.bounds.every(({ set }) => this.g.analysis.isStable(set));
    const each = (inner: Ctx): void => {
      reached = true;
      const item = (one: Ctx): void => this.item(x.body, one, rest);
      this.once(inner, (one) => (isOfConstants ? this.alternative(x.body, one, item) : item(one)));
    };
    // Guard coverage must see every element.
    const formula = this.counters === undefined ? x.body : undefined;
    forEachBinding(this.g, x.bounds, ctx, each, { formula, isOfSteps: this.hasParts(ctx) });
    if (!reached) this.empty(x, ctx, rest);
  }

  /** A quantifier over a set that is known to be empty. */
  private empty(x: X & { k: 'quant' }, ctx: Ctx, rest: Rest): void {
    const syms = x.bounds.flatMap((b) => b.syms);
    this.unreached(ctx, (c) =>
      this.item(
        x.body,
        syms.reduce((at, sym) => this.g.bind(at, sym, { js: '0', rep: 'id' }), c),
        rest,
      ),
    );
  }

  /** `\A x \in S : P` as a conjunct: P for each element in turn, so that P may branch or assign. */
  private forall(x: X & { k: 'quant' }, ctx: Ctx, rest: Rest): void {
    if (!branchesOrAssigns(this.g, x.body, ctx)) return this.predicate(x, ctx, rest);
    const [first, ...more] = x.bounds;
    if (first === undefined) return this.item(x.body, ctx, rest);
    const body: X = more.length === 0 ? x.body : { ...x, bounds: more };
    const known = this.g.constantOf(first.set);
    if (known !== undefined && this.g.heap.isEnumerable(known)) {
      const set = this.g.heap.norm(known);
      const n = this.g.heap.size(set);
      const items = Array.from({ length: n }, (_, i): Item => {
        const key = this.g.heap.elem(set, i);
        const element: Code = { js: String(key), rep: 'id', konst: key, pos: { set, js: String(i) } };
        return later(body, bindElement(this.g, first, element, ctx));
      });
      if (n === 0) this.empty(x, ctx, undefined);
      return this.rest(before(items, rest), ctx);
    }
    // The set cannot be enumerated, so this code raises the error at run time.
    if (known !== undefined) return ctx.block.out.line(`${this.g.at(first.set.loc, `H.cursor(${known})`)};`);
    const each = (inner: Ctx, next: (at: Ctx) => string): void => this.item(body, inner, jump(next));
    overElements(this.g, first, ctx, (at) => this.rest(rest, at), each);
  }
}

/** Compiles an action whose steps the search does not count, such as an operand of `\cdot`. */
export const compileAction: CompileAction = (g, action, ctx, emit) => new ActionCompiler(g, false, emit).compile(action, ctx);
