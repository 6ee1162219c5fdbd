/**
 * RECURSIVE operators that give variables their next values, such as `Go(n) == IF n = 0 THEN x' = 0 ELSE Go(n - 1)`. Each becomes a function that calls its
 * last argument for every way in which it holds. Which variables have a value by then may differ from way to way, and what follows is compiled for each.
 */
import { nth } from '../common/cast.ts';
import type { Arg, OpSym, ParamSym, VarSym, X } from '../semantics/ir.ts';
import { primed, readsState } from './arguments.ts';
import { type Assigned, assignedKey, type Binding, type Ctx, type Env, lookup, Out } from './code.ts';
import type { Gen } from './gen.ts';
import { follow, variableOf } from './names.ts';

/** A definition, for the variables that have a value when it is entered. */
interface Variant {
  readonly name: string;
  /** The variables that have a value where it holds, in the order in which such ends were found. */
  readonly ends: Map<string, Assigned>;
}

/** A call, and what follows it: written for each end of what is called. */
interface Site {
  readonly variant: Variant;
  readonly out: Out;
  readonly then: (assigned: Assigned) => Out;
  written: number;
}

/** The functions of one operator, and where they are written. */
interface Written {
  readonly variants: Map<string, Variant>;
  readonly out: Out;
  readonly ctx: Ctx;
  /** They are known in this block, and in those within it. */
  readonly home: Ctx['block'];
}

/** How the parts of a call are compiled. */
export interface Parts {
  readonly args: readonly string[];
  /** The arguments that are actions. Each combination of them gets its own function. */
  readonly given?: ReadonlyMap<ParamSym, Binding> | undefined;
  /** Emits the body, given JavaScript names for its parameters. `end` returns the code to run where the body holds. */
  readonly body: (names: readonly string[], inner: Ctx, end: (at: Ctx) => string) => void;
  /** Emits the code after the call. */
  readonly then: (after: Ctx) => void;
}

/** More definitions within definitions than this are not written out. */
const MAX_NESTED = 100;

export class Recursion {
  private readonly g: Gen;
  /** The operators that are being followed. */
  private readonly known: Map<OpSym, readonly Written[]> = new Map();
  private outermost: Written | undefined;
  private sites: Site[] = [];
  private nested = 0;
  /** The actions that the outermost call is given. What they use is known where the functions stand. */
  private readonly given: Binding[] = [];

  constructor(g: Gen) {
    this.g = g;
  }

  call(op: OpSym, from: Ctx, parts: Parts): void {
    const isOutermost = this.outermost === undefined;
    for (const action of parts.given?.values() ?? []) {
      if (this.position(action) >= 0) continue;
      if (!isOutermost && variableGiven(action) === undefined)
        throw this.g.unsupported('A recursive action that gives itself another action', op.loc);
      this.given.push(action);
    }
    // What comes later in the block of the call is not there yet where this is written.
    const ctx = asItIs(from);
    const written = this.known.get(op)?.find(({ home }) => isWithin(from.block, home)) ?? this.begin(op, from, ctx);
    const variant = this.variant(written, ctx, parts);
    const out = new Out();
    const then = (assigned: Assigned): Out => {
      const after = this.g.loop({ ...ctx, assigned: ctx.assigned.extendedAs(assigned) });
      parts.then(after);
      return after.block.out;
    };
    this.sites.push({ variant, out, then, written: 0 });
    from.block.out.line(`${variant.name}(${[...parts.args, '(w) => {'].join(', ')}`);
    from.block.out.parts.push(out);
    from.block.out.line('});');
    if (!isOutermost) return;
    // Each end may lead to others, of operators that call one another.
    complete(this.sites);
    this.known.clear();
    this.outermost = undefined;
    this.sites = [];
    this.nested = 0;
    this.given.length = 0;
  }

  private position(action: Binding): number {
    const v = variableGiven(action);
    return this.given.findIndex((one) => one === action || (v !== undefined && variableGiven(one) === v));
  }

  /** Functions stand where the outermost call does, but for those of a LET, which use what stands around it. */
  private begin(op: OpSym, from: Ctx, ctx: Ctx): Written {
    const { outermost } = this;
    const here = outermost === undefined || op.captures;
    this.nested += 1;
    if (this.nested > MAX_NESTED) throw this.g.unsupported('A recursive action that defines recursive actions', op.loc);
    const home = here ? from.block : outermost.home;
    const written: Written = { variants: new Map(), out: new Out(), ctx: here ? ctx : outermost.ctx, home };
    (here ? from.block.out : outermost.out).parts.push(written.out);
    this.known.set(op, [...(this.known.get(op) ?? []), written]);
    this.outermost ??= written;
    return written;
  }

  private variant({ variants, out, ctx }: Written, { assigned }: Ctx, { args, body, given }: Parts): Variant {
    const actions = [...(given?.values() ?? [])].map((action) => this.position(action));
    const key = [assignedKey({ ...ctx, assigned }), ...actions].join(' ');
    const known = variants.get(key);
    if (known !== undefined) return known;
    const variant: Variant = { name: this.g.name('g'), ends: new Map() };
    variants.set(key, variant);
    const names = args.map(() => this.g.name('p'));
    const inner = this.g.loop({ ...ctx, assigned });
    body(names, inner, (at) => {
      const end = assignedKey(at);
      if (!variant.ends.has(end)) variant.ends.set(end, at.assigned);
      return `k(${[...variant.ends.keys()].indexOf(end)});`;
    });
    out.line(`const ${variant.name} = (${[...names, 'k'].join(', ')}) => {`);
    out.parts.push(inner.block.out);
    out.line('};');
    return variant;
  }
}

/** The variable that a binding stands for: it is known everywhere. */
function variableGiven(binding: Binding): VarSym | undefined {
  return binding.k === 'closure' && binding.x.k === 'ref' && binding.x.sym.k === 'var' ? binding.x.sym : undefined;
}

/**
 * Splits the arguments of a recursive action into actions, which are bound as expressions, and values. In an initial predicate (`init`), an
 * argument that names a variable is also bound as an expression, because in `Init == Start(x, 3)` the variable has no value yet.
 */
export function actionsGiven(
  g: Gen,
  op: OpSym,
  args: readonly Arg[],
  from: Env | undefined,
  ctx: Ctx,
  init: boolean,
): { readonly env: Env | undefined; readonly given: ReadonlyMap<ParamSym, Binding>; readonly values: ReadonlyMap<ParamSym, X> } {
  const [given, values] = [new Map<ParamSym, Binding>(), new Map<ParamSym, X>()];
  // Once all variables have a value, there is nothing but values.
  const isOpen = ctx.assigned.size < g.layout.shapes.length;
  let env = from;
  op.params.forEach((sym, i) => {
    const a = nth(args, i);
    if (a.k === 'opArg') return;
    const assigns = init ? readsState(g.analysis, a, ctx.env) : primed(g.analysis, a, ctx.env);
    if (!isOpen || !assigns || !(isFormula(g, a, ctx) || (init && variableOf(g, a, ctx) !== undefined))) {
      values.set(sym, a);
      return;
    }
    const known = a.k === 'ref' && a.sym.k === 'param' ? lookup(ctx.env, a.sym)?.binding : undefined;
    const v = init ? variableOf(g, a, ctx) : undefined;
    const binding = known ?? (v === undefined ? g.closure(a, ctx.env, ctx) : g.closure({ k: 'ref', sym: v, loc: a.loc }, undefined, ctx));
    given.set(sym, binding);
    env = { sym, binding, outer: env };
  });
  return { env, given, values };
}

const FORMULAS: ReadonlySet<string> = new Set(['/\\', '\\/', '=>', '=', '\\in', 'UNCHANGED', '\\cdot']);

function isFormula(g: Gen, x: X, inner: Ctx): boolean {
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
      return x.op.k === 'op' && x.op.body !== undefined && isFormula(g, x.op.body, { ...inner, env: undefined });
    default:
      return x.k === 'quant' || x.k === 'boxAction' || x.k === 'angleAction';
  }
}

/** The context with JavaScript names for parameters. */
export function withParameters(g: Gen, params: readonly ParamSym[], names: readonly string[], ctx: Ctx): Ctx {
  return params.reduce((c, p, i) => g.bind(c, p, { js: nth(names, i), rep: 'id', lazy: true }), ctx);
}

/** Writes what follows each call, until no more ends are found. */
function complete(sites: readonly Site[]): void {
  for (let site = unfinished(sites); site !== undefined; site = unfinished(sites)) {
    const assigned = [...site.variant.ends.values()][site.written];
    const at = site.written;
    site.written += 1;
    if (assigned === undefined) continue;
    const code = site.then(assigned);
    site.out.line(`if (w === ${at}) {`);
    site.out.parts.push(code);
    site.out.line('}');
  }
}

function unfinished(sites: readonly Site[]): Site | undefined {
  return sites.find(({ variant, written }) => written < variant.ends.size);
}

/** The context without what will be added to its blocks. */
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
  for (let at: Ctx['block'] | undefined = block; at !== undefined; at = at.parent) if (at.out === outer.out) return true;
  return false;
}
