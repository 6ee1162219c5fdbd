/** Compiles an expression as a top-level function that takes its free names as arguments. */
import type { Expr, OpSym, ParamSym } from '../../semantics/ir.ts';
import { primed } from './arguments.ts';
import {
  type At,
  type Binding,
  type Closure,
  type Code,
  type Ctx,
  type Env,
  forced,
  isSimple,
  lookup,
} from './code.ts';
import type { Gen } from './gen.ts';

/** A function whose body is still to be compiled. */
export interface Outline {
  readonly ctx: Ctx;
  /** The names of its parameters, and the JavaScript of the arguments. */
  readonly names: readonly string[];
  readonly values: readonly string[];
  /**
   * The arguments that may be a function which computes the value. All others are 32-bit integers.
   */
  readonly thunks: readonly string[];
  /** The outer arguments and definitions that the function evaluates itself. */
  readonly borrowed: readonly Expr[];
  /** Whether an argument may be a lazy set or function, which may read the state. */
  readonly hasLazyValues: boolean;
}

/**
 * Prepares the function for an expression.
 * @returns undefined if the expression needs something that cannot be passed
 */
export function outline(g: Gen, x: Expr, outer: Ctx): Outline | undefined {
  const part = outlineAll(g, [{ x, ctx: outer }], outer);
  return part && { ...part, ctx: { ...part.ctx, env: part.envs[0] } };
}

/**
 * Like `outline`, for several expressions with their own environments.
 * @param own a value that the caller makes a parameter
 */
export function outlineAll(
  g: Gen,
  parts: readonly At[],
  outer: Ctx,
  own?: Code,
): (Outline & { envs: (Env | undefined)[] }) | undefined {
  const ctx: Ctx = {
    ...g.root(outer.mode, true, outer.assigned),
    cached: outer.cached,
    valueCost: outer.valueCost,
  };
  const isOneState = parts.every((at) => !primed(g.analysis, at.x, at.ctx.env));
  const surroundings = new Surroundings(g, outer, ctx, isOneState, own);
  const envs = parts.map((at) => surroundings.bring(g.analysis.free(at.x), at.ctx.env));
  if (!envs.every((env) => env !== 'not possible')) return undefined;
  const { names, values, thunks, borrowed, hasLazyValues } = surroundings;
  return { ctx, envs, names, values, thunks, borrowed, hasLazyValues };
}

/** Writes the function. @returns its name */
export function declare(
  g: Gen,
  prefix: string,
  { ctx, names }: Pick<Outline, 'ctx' | 'names'>,
  result: string,
): string {
  const name = g.name(prefix);
  g.link.globals.parts.push(
    `function ${name}(${names.join(', ')}) {`,
    ctx.block.out,
    `return ${result};\n}`,
  );
  return name;
}

/**
 * Makes a function of a large disjunct. A refinement inlines a whole specification, and V8 does not
 * optimize a function of thousands of lines.
 * @returns its call, or undefined if the disjunct stays in place
 */
export function outlined(g: Gen, x: Expr, ctx: Ctx): string | undefined {
  if (!ctx.frozen || ctx.path !== undefined || ctx.tabulating === true || g.weights.of(x) < g.heavy)
    return undefined;
  if (x.k === 'call' && x.op.k === 'op' && x.op.body !== undefined && g.isLarge(x.op.body))
    return undefined;
  const part = outline(g, x, ctx);
  return (
    part &&
    `${declare(g, 'part', part, g.bool(x, { ...part.ctx, unrecorded: ctx.unrecorded }))}(${part.values.join(', ')})`
  );
}

/**
 * The free symbols of an outlined expression. Known values are passed as arguments, and the others
 * are evaluated inside the function.
 */
class Surroundings {
  readonly names: string[] = [];
  readonly values: string[] = [];
  readonly borrowed: Expr[] = [];
  readonly thunks: string[] = [];
  hasLazyValues = false;
  private readonly g: Gen;
  private readonly own: Code | undefined;
  private readonly outer: Ctx;
  private readonly inner: Ctx;
  /**
   * Whether the expression reads only one state, so that a value from outside is the value inside.
   */
  private readonly isOneState: boolean;
  private readonly known: Map<Binding, Binding | undefined> = new Map();

  constructor(g: Gen, outer: Ctx, inner: Ctx, isOneState: boolean, own: Code | undefined) {
    this.g = g;
    this.own = own;
    this.outer = outer;
    this.inner = inner;
    this.isOneState = isOneState;
  }

  /** An environment with these symbols. */
  bring(
    symbols: readonly (ParamSym | OpSym)[],
    from: Env | undefined,
  ): Env | undefined | 'not possible' {
    let env: Env | undefined;
    for (const sym of symbols) {
      const found = lookup(from, sym)?.binding;
      if (found !== undefined && !this.known.has(found)) this.known.set(found, this.rebuilt(found));
      const binding = found && this.known.get(found);
      if (binding === undefined) return 'not possible';
      env = { sym, binding, outer: env };
    }
    return env;
  }

  private rebuilt(binding: Binding): Binding | undefined {
    const { g, inner } = this;
    switch (binding.k) {
      case 'code':
        return binding.next === undefined ? this.passed(binding.code) : undefined;
      case 'closure':
        return this.closure(binding);
      case 'operator': {
        const { op } = binding;
        if (op.k !== 'op' || op.body === undefined || op.recursive || g.isLarge(op.body))
          return undefined;
        this.borrowed.push(op.body);
        const env = this.bring(
          g.analysis.free(op.body).filter((sym) => sym.k !== 'param' || !op.params.includes(sym)),
          binding.env,
        );
        return env === 'not possible' ? undefined : g.operator(op, env, inner);
      }
      case 'function':
      case 'recursive':
        return undefined;
    }
  }

  private closure(c: Closure): Binding | undefined {
    const { g, outer } = this;
    const value = this.isOneState ? forced(c, outer) : undefined;
    if (value !== undefined) return this.passed(value);
    // Outside, its value is kept across the loop. Inside, it would be computed for each element.
    const isRepeated =
      c.block.region !== outer.block.region &&
      g.analysis.loops(c.x) &&
      g.constantOf(c.x) === undefined;
    if (g.isLarge(c.x) || c.recurses || isRepeated || g.analysis.shows(c.x)) return undefined;
    this.borrowed.push(c.x);
    const env = this.bring(g.analysis.free(c.x), c.env);
    return env === 'not possible' ? undefined : g.closure(c.x, env, this.inner);
  }

  private passed(code: Code): Binding | undefined {
    const { g } = this;
    const { out } = this.inner.block;
    const { konst, pos, member, rep, lazy } = code;
    if (konst !== undefined || code === this.own) return { k: 'code', code };
    this.hasLazyValues ||= lazy === true;
    if (pos !== undefined && isSimple(pos.js)) {
      const position = this.parameter(pos.js);
      const js = g.name('e');
      out.line(`const ${js} = ${g.elements(pos.set)}[${position}];`);
      return { k: 'code', code: { js, rep: 'id', pos: { set: pos.set, js: position } } };
    }
    if (rep === 'bool')
      return { k: 'code', code: { js: `(${this.parameter(`+${code.js}`)} === 1)`, rep } };
    const [, thunk] = /^FORCE\((\w+)\)$/.exec(code.js) ?? [];
    if (thunk !== undefined) {
      this.thunks.push(thunk);
      return { k: 'code', code: { ...code, js: `FORCE(${this.parameter(thunk)})` } };
    }
    if (!isSimple(code.js)) return undefined;
    const js = this.parameter(code.js);
    const element = member && {
      member: { variable: member.variable, js, ordinal: undefined, head: out.nested() },
    };
    return { k: 'code', code: { js, rep, lazy, ...element } };
  }

  private parameter(value: string): string {
    const name = this.g.name('p');
    this.names.push(name);
    this.values.push(value);
    return name;
  }
}
