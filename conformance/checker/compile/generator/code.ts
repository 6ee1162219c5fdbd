/** The building blocks of generated JavaScript. */
import type { Loc } from '../../common/errors.ts';
import type { Callee, Expr, OpSym, ParamSym, VarSym } from '../../semantics/ir.ts';
import { TRUE } from '../../values/heap.ts';
import type { GrowingMap } from '../analysis/growing-map.ts';

/**
 * The JavaScript representation of a compiled expression: `id` is a value in the heap, `int` a
 * 32-bit number, and `bool` a boolean. The compiler converts between them as needed.
 */
export type Rep = 'id' | 'int' | 'bool';

/**
 * A compiled expression. Its JavaScript has no side effects, because any statements that it needs
 * were emitted before it.
 */
export interface Code {
  readonly js: string;
  readonly rep: Rep;
  /** The value, if it is known at compile time. */
  readonly konst?: number;
  /**
   * `id` only: may be a set in lazy form, which must be enumerated before it is stored or compared.
   */
  readonly lazy?: boolean | undefined;
  /**
   * The value is element number `js` of the constant set `set`: its position is known without a
   * search.
   */
  readonly pos?: { readonly set: number; readonly js: string };
  /** Set if the value is a parameter that is constant within each action instance. */
  readonly instance?: Instances;
  /** Set if the value is an element of a set variable that is stored as a segment. */
  readonly member?: Member;
}

/** A way to number the elements of a set variable. */
export interface Member {
  /** Index of the variable. */
  readonly variable: number;
  /** JavaScript: the element. */
  readonly js: string;
  /** JavaScript: the element's number, declared on first use. */
  ordinal: string | undefined;
  /** The output in which `ordinal` can be declared. */
  readonly head: Out;
}

/** The instances of an action, which share their code. */
export interface Instances {
  /** JavaScript: the number of the instance. */
  readonly js: string;
  /** The value of the parameter, by instance. */
  readonly values: readonly number[];
  /** JavaScript of the value's position in a constant set, by set. */
  readonly positions: Map<number, string>;
  /** The beginning of the action's code. */
  readonly head: Out;
}

/** A gap in the output that is filled later, for declarations that turn out to be needed. */
export interface Placeholder {
  text: string;
}

/**
 * A point in the generated code at which functions can be declared, so that they see the names in
 * scope there.
 */
export interface Home {
  readonly slot: Placeholder;
  /** Increases with each new home. Of two homes in scope, the later one sees the names of both. */
  readonly serial: number;
}

/** A sequence of output lines. */
export class Out {
  readonly parts: (string | Placeholder | Out)[] = [];
  /**
   * A first line that is needed only if the block is written at all, so it does not count for
   * `empty`.
   */
  preamble = '';

  line(text: string): void {
    this.parts.push(text);
  }

  /** Writes the statements of an inner scope between an opening and a closing line. */
  enclose(opening: string, { block }: Ctx, closing = '}'): void {
    this.parts.push(opening, block.out, closing);
  }

  placeholder(): Placeholder {
    const p = { text: '' };
    this.parts.push(p);
    return p;
  }

  /** A place for lines that are written later. */
  nested(): Out {
    const out = new Out();
    this.parts.push(out);
    return out;
  }

  get empty(): boolean {
    return this.parts.every((p) =>
      typeof p === 'string' ? false : p instanceof Out ? p.empty : p.text === '',
    );
  }

  toString(): string {
    const lines: string[] = [];
    this.collect(lines);
    return lines.join('\n');
  }

  private collect(lines: string[]): void {
    if (this.preamble !== '') lines.push(this.preamble);
    for (const part of this.parts) {
      if (part instanceof Out) part.collect(lines);
      else lines.push(typeof part === 'string' ? part : part.text);
    }
  }
}

/**
 * A JavaScript block under construction. `memo` caches the closures that have been evaluated in it.
 * Each loop or function starts a new `region`, because its code may run any number of times.
 */
export interface Block {
  readonly out: Out;
  readonly parent: Block | undefined;
  readonly region: number;
  readonly memo: Map<Closure, Map<string, Code>>;
}

/**
 * An unevaluated argument or LET definition with its environment. It is evaluated where it is used.
 */
export interface Closure extends Home {
  readonly k: 'closure';
  readonly x: Expr;
  readonly env: Env | undefined;
  readonly block: Block;
  /** The variables that were already assigned where the closure was declared. */
  readonly assigned: Assigned;
  /**
   * It makes a recursive call from within a recursion, so each repeated evaluation would multiply
   * the work.
   */
  readonly recurses: boolean;
  /** Variables in `slot` that keep the value across loops, by mode. */
  readonly cells: Map<string, Code>;
}

/** An operator together with the environment that it closes over. */
export interface OperatorBinding extends Home {
  readonly k: 'operator';
  readonly op: Callee;
  readonly env: Env | undefined;
}

/** A recursive definition of a LET. Its functions are declared when they are first needed. */
interface RecursiveBinding extends Home {
  readonly k: 'recursive';
}

/**
 * A value, or an operator that was passed as a JavaScript function. If a prime changes its meaning,
 * `next` is its JavaScript under a prime.
 */
type Evaluated = (
  | { readonly k: 'code'; readonly code: Code }
  | { readonly k: 'function'; readonly js: string }
) & {
  readonly next?: string | undefined;
};

export type Binding = Evaluated | Closure | OperatorBinding | RecursiveBinding;

export function hasTwoStates(binding: Binding | undefined): boolean {
  return (binding?.k === 'code' || binding?.k === 'function') && binding.next !== undefined;
}

/**
 * The bindings of parameters and bound variables, as a linked list that starts with the innermost.
 */
export interface Env {
  readonly sym: ParamSym | OpSym;
  readonly binding: Binding;
  readonly outer: Env | undefined;
  /**
   * For a LET definition: all definitions of that LET, and the environment around it. This lets a
   * lookup skip a long LET in one step.
   */
  readonly let?: {
    readonly definitions: ReadonlyMap<ParamSym | OpSym, Env>;
    readonly outer: Env | undefined;
  };
}

/** Looks a symbol up. */
export function lookup(
  env: Env | undefined,
  sym: ParamSym | OpSym,
): { binding: Binding; at: Env } | undefined {
  for (let e = env; e !== undefined; e = (e.let ?? e).outer) {
    const at = e.sym === sym ? e : e.let?.definitions.get(sym);
    if (at !== undefined) return { binding: at.binding, at };
  }
  return undefined;
}

/** The unevaluated argument or LET definition that a name stands for, if any. */
export function closureAt(env: Env | undefined, sym: Callee | VarSym): Closure | undefined {
  const binding = sym.k === 'param' || sym.k === 'op' ? lookup(env, sym)?.binding : undefined;
  return binding?.k === 'closure' ? binding : undefined;
}

/** The buffer from which a variable is read: S is the current state, and T the next one. */
export type Mode = 'S' | 'T';

/**
 * The variables that are already assigned in the state being built, each with the buffer that holds
 * its value.
 */
export type Assigned = GrowingMap<number, Mode>;

/**
 * The calls that lead from an action to an expression. Guard coverage uses it to tell guards apart.
 */
export interface GuardPath {
  /** The calls on the way, the outermost first. */
  readonly calls: readonly Loc[];
  /** Within a formula that counts as one guard. */
  readonly whole: boolean;
}

/**
 * A cached expression: its cost, the region of its code, and how many caches are around it,
 * including its own.
 */
export interface Cached {
  readonly cost: number;
  readonly region: number;
  readonly depth: number;
}

/** For code that keeps its own results, and gets no caches inside. */
export const NO_CACHES: Cached = { cost: 0, region: 0, depth: Infinity };

/** Everything that the compilation of an expression depends on. */
export interface Ctx {
  readonly env: Env | undefined;
  readonly mode: Mode;
  readonly block: Block;
  /**
   * The next state is complete and does not change while this code runs (invariants, constraints,
   * action properties).
   */
  readonly frozen: boolean;
  /** The variables that the action has assigned so far on this path, with the buffer of each. */
  readonly assigned: Assigned;
  /** The state that is being built is an initial state. */
  readonly initial?: boolean;
  /** Within the body of a RECURSIVE operator. */
  readonly recursive?: boolean;
  /** Within a function whose caller has just started a new epoch (see large.ts). */
  readonly inEpoch?: boolean;
  /** Within an expression whose values are kept in a table, or the input of a cache. */
  readonly tabulating?: boolean;
  /**
   * Within the input of a cache (see passes/by-value.ts). Its evaluation may be abandoned or left
   * out, so it keeps no value for later code.
   */
  readonly isInput?: boolean;
  /** The innermost cached expression around this one (see memo.ts). */
  readonly cached?: Cached | undefined;
  /** The cost of the innermost expression around this one that is cached by its inputs. */
  readonly valueCost?: number | undefined;
  /**
   * This code never runs while reads are recorded (see runtime/reads.ts), so it reads slots
   * directly.
   */
  readonly unrecorded?: boolean | undefined;
  /** Set only if guards are counted. */
  readonly path?: GuardPath | undefined;
}

/** An expression with its context. */
export interface At {
  readonly x: Expr;
  readonly ctx: Ctx;
}

/** The value of a closure, if it has been evaluated on the way here. */
export function forced(c: Closure, ctx: Ctx): Code | undefined {
  for (let b: Block | undefined = ctx.block; b !== undefined; b = b.parent) {
    const known = b.memo.get(c)?.get(ctx.mode);
    if (known !== undefined) return known;
  }
  return undefined;
}

/** A literal of a known value. */
export function konst(id: number): Code {
  return { js: String(id), rep: 'id', konst: id };
}

/** Whether the JavaScript is a single name or number, which is cheap to repeat. */
export function isSimple(js: string): boolean {
  return /^-?[\w$]+$/.test(js);
}

/**
 * A key that identifies the assigned variables and their buffers.
 * @param from how many of the earliest assignments to leave out
 */
export function assignedKey({ assigned }: Pick<Ctx, 'assigned'>, from = 0): string {
  return assigned
    .list(from)
    .map(([v, m]) => `${v}${m}`)
    .sort()
    .join(' ');
}

export const bool = (js: string): Code => ({ js, rep: 'bool' });
export const int = (js: string): Code => ({ js, rep: 'int' });
export const id = (js: string): Code => ({ js, rep: 'id' });

/** Reads a result that a cache has stored as an id. */
export function fromId(js: string, { rep, lazy }: Code): Code {
  return rep === 'bool' ? bool(`(${js} === ${TRUE})`) : { js, rep: 'id', lazy };
}
