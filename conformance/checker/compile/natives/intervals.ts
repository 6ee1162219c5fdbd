/**
 * Prints values that contain intervals. TLC remembers that a set was computed as `1..3`, and prints
 * it that way. Our values do not, so the form is inferred from the expression that computed the
 * value.
 */
import {
  type Expr,
  type ExprOf,
  forEachChild,
  type ParamSym,
  type VarSym,
} from '../../semantics/ir.ts';
import { type Heap, K_SET } from '../../values/heap.ts';
import { type Env, lookup } from '../generator/code.ts';
import type { Gen } from '../generator/gen.ts';
import { elementsOf, hasNeighbours } from './support.ts';

/**
 * A step from a value to a part: an element of a set, the domain of a function, or its value for a
 * key (undefined: for any key).
 */
type Step = 'element' | 'domain' | { readonly key: number | undefined };

/** How TLC writes a set. `any`: the expression contributes no such set. */
type Form = 'interval' | 'listed' | 'unknown' | 'any';

/** An expression with the arguments of the calls around it. */
interface Scoped {
  readonly x: Expr;
  readonly args: ReadonlyMap<ParamSym, Scoped>;
  readonly env: Env | undefined;
}

/** The form is unknown if one query visits more expressions than this. */
const MAX_VISITS = 2000;

/**
 * Returns a function that formats values of `x`, writing a set as `a..b` where the expression does.
 * @param fallback formats a set of consecutive integers whose written form is unknown
 */
export function textWriter(
  g: Gen,
  x: Expr,
  env: Env | undefined,
  fallback: (heap: Heap, set: number) => string,
): (value: number) => string {
  const { heap } = g;
  const write = (v: number, path: readonly Step[]): string => {
    if (!hasNeighbours(heap, v)) return heap.toText(v);
    if (heap.kind(v) === K_SET) {
      if (!heap.isInt(heap.elem(v, 0)))
        return `{${elementsOf(heap, v)
          .map((one) => write(one, [...path, 'element']))
          .join(', ')}}`;
      const form = new Forms(g).of({ x, args: new Map(), env }, path);
      return form === 'interval'
        ? intervalText(heap, v)
        : form === 'listed'
          ? heap.toText(v)
          : fallback(heap, v);
    }
    const keys = elementsOf(heap, heap.norm(heap.domain(v)));
    const at = (key: number): string => write(heap.apply(v, key), [...path, { key }]);
    if (heap.isSeq(v)) return `<<${keys.map(at).join(', ')}>>`;
    if (heap.toText(v).startsWith('['))
      return `[${keys.map((key) => `${heap.strVal(key)} |-> ${at(key)}`).join(', ')}]`;
    return `(${keys.map((key) => `${write(key, [...path, 'domain', 'element'])} :> ${at(key)}`).join(' @@ ')})`;
  };
  return (value) => write(value, []);
}

function intervalText(heap: Heap, set: number): string {
  return `${heap.toText(heap.elem(set, 0))}..${heap.toText(heap.elem(set, heap.size(set) - 1))}`;
}

/** A longer list of consecutive integers would flood a log. */
const MAX_LISTED = 100;

/**
 * Formats a set of consecutive integers for printing: as an interval if it is large, and otherwise
 * as a list.
 */
export function shortText(heap: Heap, set: number): string {
  return heap.size(set) > MAX_LISTED ? intervalText(heap, set) : heap.toText(set);
}

function common(forms: readonly Form[]): Form {
  const [first = 'any', ...others] = new Set(forms.filter((form) => form !== 'any'));
  return others.length === 0 ? first : 'unknown';
}

class Forms {
  private readonly g: Gen;
  private readonly entered: Set<string> = new Set();
  private visits = 0;

  constructor(g: Gen) {
    this.g = g;
  }

  /** The form of the part of an expression's value that `path` leads to. */
  of(at: Scoped, path: readonly Step[]): Form {
    if (++this.visits > MAX_VISITS) return 'unknown';
    const { x } = at;
    const all = (parts: readonly Expr[], to: readonly Step[] = path): Form =>
      common(parts.map((part) => this.of({ ...at, x: part }, to)));
    switch (x.k) {
      case 'ref':
        if (x.sym.k === 'param') return this.ofParameter(x.sym, at, path);
        // A configuration has no syntax for intervals.
        return x.sym.k === 'var' ? this.ofVariable(x.sym, path) : 'listed';
      case 'call':
        return this.ofCall(x, at, path);
      case 'prim':
        if (x.op === "'") return all(x.args);
        if (x.op === 'DOMAIN') return all(x.args, ['domain', ...path]);
        return path.length === 0
          ? 'listed'
          : ['\\cup', '\\cap', '\\'].includes(x.op)
            ? all(x.args)
            : 'unknown';
      case 'let':
        return all([x.body]);
      case 'if':
        return all([x.then, x.else]);
      case 'case':
        return all([
          ...x.arms.map(({ value }) => value),
          ...(x.other === undefined ? [] : [x.other]),
        ]);
      case 'dot':
        return all([x.rec], [{ key: this.g.heap.str(x.field) }, ...path]);
      case 'fcnApply':
        return all([x.fn], [{ key: undefined }, ...path]);
      case 'choose':
        return x.set === undefined ? 'unknown' : all([x.set], ['element', ...path]);
      default:
        return this.ofConstructor(x, path, all);
    }
  }

  private ofConstructor(
    x: Expr,
    path: readonly Step[],
    all: (parts: readonly Expr[], to: readonly Step[]) => Form,
  ): Form {
    const { heap } = this.g;
    const [step, ...rest] = path;
    const key = typeof step === 'object' ? step.key : undefined;
    switch (x.k) {
      case 'setEnum':
        return step === undefined && x.items.length > 0 ? 'listed' : all(x.items, rest);
      case 'setMap':
        return step === undefined ? 'listed' : all([x.body], rest);
      case 'setFilter':
        return step === undefined ? 'listed' : all([x.bound.set], path);
      case 'tuple':
        if (step === 'domain') return 'interval';
        return all(
          x.items.filter((_, i) => key === undefined || key === heap.int(i + 1)),
          rest,
        );
      case 'record':
        return all(
          x.fields.flatMap(({ name, value }) =>
            key === undefined || key === heap.str(name) ? [value] : [],
          ),
          rest,
        );
      case 'fcn':
        return all(step === 'domain' ? x.bounds.map(({ set }) => set) : [x.body], rest);
      case 'fcnSet':
        return all(
          [rest[0] === 'domain' ? x.from : x.to],
          rest[0] === 'domain' ? rest.slice(1) : ['element', ...rest.slice(1)],
        );
      case 'except':
        if (step === 'domain') return all([x.fn], path);
        return common([
          all([x.fn], path),
          ...x.updates.map((one) =>
            one.path.length > path.length ? 'any' : all([one.value], path.slice(one.path.length)),
          ),
        ]);
      default:
        return 'unknown';
    }
  }

  private ofParameter(sym: ParamSym, { args, env }: Scoped, path: readonly Step[]): Form {
    const given = args.get(sym);
    if (given !== undefined) return this.of(given, path);
    const binding = lookup(env, sym)?.binding;
    return binding?.k === 'closure'
      ? this.of({ x: binding.x, args: new Map(), env: binding.env }, path)
      : 'unknown';
  }

  private ofCall(x: ExprOf<'call'>, at: Scoped, path: readonly Step[]): Form {
    const { op } = x;
    if (op.k !== 'op') return 'unknown';
    if (op.native !== undefined) return this.ofNative(op.native, x, at, path);
    if (op.body === undefined || op.recursive) return 'unknown';
    const args = new Map(at.args);
    for (const [i, param] of op.params.entries()) {
      const arg = x.args[i];
      if (arg !== undefined && arg.k !== 'opArg') args.set(param, { ...at, x: arg });
    }
    return this.of({ ...at, x: op.body, args }, path);
  }

  private ofNative(
    name: string,
    { args }: ExprOf<'call'>,
    at: Scoped,
    [step, ...rest]: readonly Step[],
  ): Form {
    const of = (i: number, path: readonly Step[]): Form => {
      const x = args[i];
      return x === undefined || x.k === 'opArg' ? 'unknown' : this.of({ ...at, x }, path);
    };
    if (name === 'Naturals!..') return 'interval';
    if (step === 'domain') return name.startsWith('Sequences!') ? 'interval' : 'unknown';
    const item = [{ key: undefined }, ...rest];
    if (name === 'TLC!:>') return of(1, rest);
    if (name === 'Sequences!Append') return common([of(0, item), of(1, rest)]);
    return name === 'TLC!@@' || name === 'Sequences!\\o'
      ? common([of(0, item), of(1, item)])
      : 'unknown';
  }

  /**
   * A variable has a form if all assignments in the initial predicate and in the actions agree on
   * it.
   */
  private ofVariable(sym: VarSym, path: readonly Step[]): Form {
    const key = JSON.stringify([sym.index, path]);
    if (this.entered.has(key)) return 'any';
    this.entered.add(key);
    const { init, next } = this.g.model;
    const found = [...assignments(sym, init?.x, false), ...assignments(sym, next?.x, true)];
    return common(
      found.map(({ x, isChoice }) =>
        this.of({ x, args: new Map(), env: undefined }, isChoice ? ['element', ...path] : path),
      ),
    );
  }
}

/** The right sides of `v = e` and `v \in e` in a formula and in the definitions that it calls. */
export function assignments(
  v: VarSym,
  formula: Expr | undefined,
  isPrimed: boolean,
): readonly { readonly x: Expr; readonly isChoice: boolean }[] {
  const found: { x: Expr; isChoice: boolean }[] = [];
  const seen = new Set<Expr>();
  const visit = (x: Expr | undefined): void => {
    if (x === undefined || seen.has(x)) return;
    seen.add(x);
    if (x.k === 'prim' && (x.op === '=' || x.op === '\\in')) {
      const [left, right] = x.args;
      const target = !isPrimed
        ? left
        : left?.k === 'prim' && left.op === "'"
          ? left.args[0]
          : undefined;
      if (target?.k === 'ref' && target.sym === v && right !== undefined)
        found.push({ x: right, isChoice: x.op === '\\in' });
    }
    if (x.k === 'call' && x.op.k === 'op') visit(x.op.body);
    forEachChild(x, visit);
  };
  visit(formula);
  return found;
}
