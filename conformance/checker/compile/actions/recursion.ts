/**
 * RECURSIVE operators that assign variables, such as
 * `Go(n) == IF n = 0 THEN x' = 0 ELSE Go(n - 1)`. Each becomes a function that calls a continuation
 * for every way to satisfy it. An "end" is the set of variables assigned by then, and the
 * continuation is compiled once per end.
 */
import { nth } from '../../common/cast.ts';
import {
  type Arg,
  bodyOf,
  type Expr,
  type OpSym,
  type ParamSym,
  type VarSym,
} from '../../semantics/ir.ts';
import { someChild } from '../analysis/forms.ts';
import { type Passing, receive } from '../expressions/recursive-definitions.ts';
import { primed, readsState } from '../generator/arguments.ts';
import {
  type Assigned,
  assignedKey,
  type Binding,
  type Ctx,
  type Env,
  lookup,
  Out,
} from '../generator/code.ts';
import type { Gen } from '../generator/gen.ts';
import { closureOf, follow, operatorBinding, variableOf } from '../generator/names.ts';
import { type ConjunctCompiler, callBack, type Rest } from './rest.ts';

/** A definition, specialized for the variables that are assigned on entry. */
interface Variant {
  readonly name: string;
  /** The sets of variables that can be assigned on exit, in order of discovery. */
  readonly ends: Map<string, Assigned>;
}

/** A call site. Its continuation is emitted once for each end of the callee. */
interface Site {
  readonly variant: Variant;
  readonly out: Out;
  readonly ctx: Ctx;
  readonly rest: Rest;
  written: number;
}

/** The functions of one operator, and where they are written. */
interface Written {
  readonly variants: Map<string, Variant>;
  readonly out: Out;
  readonly ctx: Ctx;
  /** The block in which the functions are in scope. */
  readonly home: Ctx['block'];
  /**
   * The arguments that stay expressions, except variables. Their free names are in scope in `home`.
   */
  readonly given: readonly Binding[];
}

interface RecursiveCall {
  readonly op: OpSym;
  readonly body: Expr;
  /** The parameters that are passed at run time. */
  readonly params: readonly ParamSym[];
  readonly args: readonly string[];
  readonly passing: readonly Passing[];
  /** The environment of the definition. */
  readonly env: Env | undefined;
  /** The arguments that are actions. Each combination of them gets its own function. */
  readonly given?: ReadonlyMap<ParamSym, Binding> | undefined;
}

/** The limit on nested definitions. */
const MAX_NESTED = 100;

export class Recursion {
  private readonly g: Gen;
  private readonly compiler: ConjunctCompiler;
  /** The recursive operators that are being compiled. */
  private readonly known: Map<OpSym, readonly Written[]> = new Map();
  private outermost: Written | undefined;
  private sites: Site[] = [];
  private nested = 0;

  constructor(g: Gen, compiler: ConjunctCompiler) {
    this.compiler = compiler;
    this.g = g;
  }

  /**
   * While this holds, code is still to be added to earlier output, which therefore must not become
   * text.
   */
  get isOpen(): boolean {
    return this.outermost !== undefined;
  }

  /** Continues with `rest` for each way to satisfy the call. */
  call(call: RecursiveCall, from: Ctx, rest: Rest): void {
    const { op } = call;
    const isOutermost = this.outermost === undefined;
    // The continuation is compiled later, and must not use values that the block declares after the
    // call.
    const ctx = asItIs(from);
    const given = [...(call.given?.values() ?? [])].filter(
      (binding) => variableGiven(binding) === undefined,
    );
    // Each use of a LET has its own definitions.
    const local = op.captures ? lookup(call.env, op)?.binding : undefined;
    if (local !== undefined) given.push(local);
    const fits = (one: Written): boolean =>
      isWithin(from.block, one.home) && given.every((binding) => one.given.includes(binding));
    const written = this.known.get(op)?.find(fits) ?? this.begin(op, from, ctx, given);
    const variant = this.variant(written, ctx, call);
    from.block.out.line(`${variant.name}(${[...call.args, '(w) => {'].join(', ')}`);
    this.sites.push({ variant, out: from.block.out.nested(), ctx, rest, written: 0 });
    from.block.out.line('});');
    if (!isOutermost) return;
    // With mutual recursion, each new end may lead to more.
    this.complete();
    this.known.clear();
    this.outermost = undefined;
    this.sites = [];
    this.nested = 0;
  }

  /** Emits the continuation of each call until no new ends are found. */
  private complete(): void {
    const unfinished = (): Site | undefined =>
      this.sites.find(({ variant, written }) => written < variant.ends.size);
    for (let site = unfinished(); site !== undefined; site = unfinished()) {
      const end = site.written++;
      const after = this.g.loop({
        ...site.ctx,
        assigned: site.ctx.assigned.extendedAs(nth([...site.variant.ends.values()], end)),
      });
      this.compiler.rest(site.rest, after);
      site.out.enclose(`if (w === ${end}) {`, after);
    }
  }

  /**
   * Declares the functions at the outermost call, unless they need names from this call's scope.
   */
  private begin(op: OpSym, from: Ctx, ctx: Ctx, given: readonly Binding[]): Written {
    const { outermost } = this;
    const here =
      outermost === undefined || given.length > 0 || !isWithin(from.block, outermost.home);
    this.nested += 1;
    if (this.nested > MAX_NESTED)
      throw this.g.unsupported(
        'A recursive action that gives itself another action, or defines one,',
        op.loc,
      );
    const home = here ? from.block : outermost.home;
    const written: Written = {
      variants: new Map(),
      out: new Out(),
      ctx: here ? ctx : outermost.ctx,
      home,
      given,
    };
    (here ? from.block.out : outermost.out).parts.push(written.out);
    this.known.set(op, [...(this.known.get(op) ?? []), written]);
    this.outermost ??= written;
    return written;
  }

  private variant(
    { variants, out, ctx, given: fixed }: Written,
    { assigned }: Ctx,
    call: RecursiveCall,
  ): Variant {
    const { passing, given } = call;
    const actions = [...(given ?? [])].map(
      ([{ name }, binding]) => `${name}=${variableGiven(binding)?.name ?? fixed.indexOf(binding)}`,
    );
    const key = [assignedKey({ ...ctx, assigned }), ...actions, ...passing].join(' ');
    const known = variants.get(key);
    if (known !== undefined) return known;
    const variant: Variant = { name: this.g.name('g'), ends: new Map() };
    variants.set(key, variant);
    const inner = this.g.loop({ ...ctx, assigned });
    const { names, env } = receive(this.g, call.params, passing, call.env);
    this.compiler.item(call.body, { ...inner, env }, callBack('k', variant.ends));
    out.enclose(`const ${variant.name} = (${[...names, 'k'].join(', ')}) => {`, inner, '};');
    return variant;
  }
}

/** The variable that a binding refers to, if any. Variables are in scope everywhere. */
function variableGiven(binding: Binding): VarSym | undefined {
  return binding.k === 'closure' && binding.x.k === 'ref' && binding.x.sym.k === 'var'
    ? binding.x.sym
    : undefined;
}

/**
 * Splits the arguments of a recursive action into those that stay expressions, because they may
 * assign or be assigned, and the positions of the others.
 */
export function actionsGiven(
  g: Gen,
  op: OpSym,
  args: readonly Arg[],
  from: Env | undefined,
  ctx: Ctx,
  init: boolean,
): {
  readonly env: Env | undefined;
  readonly given: ReadonlyMap<ParamSym, Binding>;
  readonly values: readonly number[];
} {
  const given = new Map<ParamSym, Binding>();
  // Once all variables have a value, nothing can assign.
  const isOpen = ctx.assigned.size < g.layout.shapes.length;
  const bindingOf = (a: Arg, i: number): Binding | undefined => {
    const isFixed = passesOn(bodyOf(op), op, i);
    if (a.k === 'opArg') return isFixed ? operatorBinding(g, a.op, ctx) : undefined;
    const v = variableOf(g, a, ctx);
    if (v !== undefined) return g.closure({ k: 'ref', sym: v, loc: a.loc }, undefined, ctx);
    const assigns =
      isOpen && (init ? readsState : primed)(g.analysis, a, ctx.env) && isFormula(g, a, ctx);
    return assigns || isFixed ? closureOf(g, a, ctx) : undefined;
  };
  let env = from;
  const values = op.params.flatMap((sym, i) => {
    const binding = bindingOf(nth(args, i), i);
    if (binding === undefined) return [i];
    given.set(sym, binding);
    env = { sym, binding, outer: env };
    return [];
  });
  return { env, given, values };
}

/**
 * Whether each call of `op` in `x`, and in the definitions that `x` uses, passes parameter `i` on
 * as it is.
 */
function passesOn(x: Expr, op: OpSym, i: number, seen: Set<OpSym> = new Set([op])): boolean {
  if (someChild(x, (child) => !passesOn(child, op, i, seen))) return false;
  if (x.k !== 'call' || x.op.k !== 'op') return true;
  const a = x.args[i];
  if (x.op === op) return (a?.k === 'opArg' ? a.op : a?.k === 'ref' && a.sym) === op.params[i];
  return seen.has(x.op) || x.op.body === undefined || passesOn(x.op.body, op, i, seen.add(x.op));
}

const FORMULAS: ReadonlySet<string> = new Set([
  '/\\',
  '\\/',
  '=>',
  '=',
  '\\in',
  'UNCHANGED',
  '\\cdot',
]);

function isFormula(g: Gen, x: Expr, inner: Ctx): boolean {
  const named = x.k === 'let' ? undefined : follow(g, x, inner);
  if (named !== undefined) return isFormula(g, named.x, named.ctx);
  switch (x.k) {
    case 'prim':
      return FORMULAS.has(x.op);
    case 'if':
      return isFormula(g, x.then, inner);
    case 'let':
      return isFormula(g, x.body, inner);
    case 'case':
      return x.arms.some(({ value }) => isFormula(g, value, inner));
    case 'call':
      return (
        x.op.k === 'op' &&
        x.op.body !== undefined &&
        isFormula(g, x.op.body, { ...inner, env: undefined })
      );
    default:
      return x.k === 'quant' || x.k === 'boxAction' || x.k === 'angleAction';
  }
}

/** A snapshot of the context, unaffected by later additions to its blocks. */
function asItIs(ctx: Ctx): Ctx {
  const copy = (block: Ctx['block']): Ctx['block'] => ({
    ...block,
    memo: new Map(block.memo),
    parent: block.parent && copy(block.parent),
  });
  return { ...ctx, block: copy(ctx.block) };
}

/** A copy of a block writes to the same place. */
function isWithin(block: Ctx['block'], outer: Ctx['block']): boolean {
  for (let at: Ctx['block'] | undefined = block; at !== undefined; at = at.parent)
    if (at.out === outer.out) return true;
  return false;
}
