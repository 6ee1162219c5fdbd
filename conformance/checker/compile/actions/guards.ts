/**
 * Guard coverage counts how often the conditions of each action are true and false. When it is off,
 * the generated code has no counters.
 *
 * A guard is a conjunct of an action, except an assignment, UNCHANGED, TRUE, FALSE, Assert or a
 * print. Guards are also found inside LET, IF, CASE, \E and called definitions. Conjunctions are
 * split, and any other unprimed formula counts as one guard. The condition of an IF, a CASE or an
 * implication around actions is a guard of the kind `branch`.
 *
 * An alternative is a disjunct of an action, or a branch of an IF, a CASE or an implication. Its
 * steps are counted too, because it can be dead although each of its guards is sometimes true.
 */
import { evaluationError, formatLoc, type Loc, TlaError } from '../../common/errors.ts';
import { getOrCompute } from '../../common/memo.ts';
import { writtenText } from '../../common/source-text.ts';
import type { Expr } from '../../semantics/ir.ts';
import type { Analysis } from '../analysis/analysis.ts';
import { nativeOf } from '../analysis/forms.ts';
import { primed } from '../generator/arguments.ts';
import type { Ctx, GuardPath, Out } from '../generator/code.ts';
import type { Gen } from '../generator/gen.ts';

/**
 * What a guard prevented when it was the only false conjunct of its action. `alone`: it prevented a
 * step at least once. `error`: it prevented only evaluation errors. `never`: it prevented nothing,
 * so the action would behave the same without it.
 */
export type Decides = 'alone' | 'error' | 'never';

/**
 * Which coverage to collect. `true` counts how often each guard was true and false. `'decisive'`
 * also finds whether a guard was ever the only false one, which takes about twice as long.
 * `'outcomes'` only finds whether each count is above zero, so the step cache can stay on.
 */
export type Counted = boolean | 'decisive' | 'outcomes';

/** The coverage of one guard. It is plain data, so it can be sent to another thread. */
export interface GuardCoverage {
  /** `file:line:col`. */
  readonly at: string;
  /**
   * The calls that lead from the action to the definition with the guard, outermost first. Absent
   * for a guard of the action itself.
   */
  readonly via?: readonly string[];
  /** The source text, on one line. */
  readonly text: string;
  readonly kind: 'guard' | 'branch';
  /**
   * How often the guard was reached and was true (`false` counts the other outcome). It is
   * evaluated once per expanded state, action instance and witness of an enclosing \E, so mainly
   * the difference between zero and more matters.
   */
  readonly true: number;
  readonly false: number;
  /**
   * Absent if it was not requested, for a branch, and in an action with side effects, which must
   * not be evaluated more often than needed.
   */
  readonly decides?: Decides;
}

/** The coverage of one alternative within an action, such as a message handler. */
export interface AlternativeCoverage extends Pick<GuardCoverage, 'at' | 'via' | 'text'> {
  /** The successors that the action generated through it. */
  readonly fired: number;
}

/** The coverage of one action of the next-state relation, summed over its instances. */
export interface ActionCoverage {
  readonly name: string;
  /** The successors that it generated, known states included. */
  readonly fired: number;
  /** In the order of the text. */
  readonly guards: readonly GuardCoverage[];
  /** Absent if the action has none. */
  readonly alternatives?: readonly AlternativeCoverage[];
  /** Present if the action's counts are only lower bounds. A count of zero is still exact. */
  readonly lowerBounds?: true;
}

const DIRECT: GuardPath = { calls: [], whole: false };

interface Place {
  readonly loc: Loc;
  readonly calls: readonly Loc[];
  readonly index: number;
}

interface ActionEntry {
  readonly fired: number;
  readonly guards: Map<string, Entry>;
  readonly alternatives: Map<string, Place>;
  /** The keys of the alternatives that are whole action instances. */
  readonly roots: Set<string>;
}

interface Entry extends Place {
  readonly kind: GuardCoverage['kind'];
  /** Whether trials test if this guard alone prevents a step. */
  readonly tries: boolean;
}

/** The coverage counters of a program. */
export class GuardTable {
  private readonly actions: Map<string, ActionEntry> = new Map();
  readonly common: Counting;
  readonly g: Gen;
  readonly counted: Counted;
  /** The name of the counts in generated code. */
  private readonly ref: string;
  private size = 0;
  /** The counts so far, which the generated code increments. */
  counts: Float64Array = new Float64Array(0);

  constructor(g: Gen, counted: Counted) {
    this.counted = counted;
    this.ref = g.ref('G', undefined);
    this.g = g;
    this.common = counting(g, this.ref, () => this.counts);
  }

  /** The counters of an action; `root` is where its code starts. */
  action(name: string, root: Expr): ActionCounters {
    const create = (): ActionEntry => ({
      fired: this.allot(1),
      guards: new Map(),
      alternatives: new Map(),
      roots: new Set(),
    });
    return new ActionCounters(this, getOrCompute(this.actions, name, create), root);
  }

  /** Reserves counts. @returns the index of the first */
  allot(counts: number): number {
    this.size += counts;
    return this.size - counts;
  }

  /** Allocates the counts. Call it after the whole program has been generated. */
  close(g: Gen): void {
    this.counts = new Float64Array(this.size);
    g.link.refs.set(this.ref, this.counts);
  }

  /** Converts counts to a coverage report. */
  read(counts: Float64Array): readonly ActionCoverage[] {
    // The step cache skips some evaluations and repeats others, so a count only shows that the
    // outcome occurred.
    const isExact = this.counted !== 'outcomes';
    const count = (i: number): number => Math.min(counts[i] ?? 0, isExact ? Infinity : 1);
    const listed = ({ alternatives, roots }: ActionEntry): Pick<ActionCoverage, 'alternatives'> => {
      // A single root is the action itself.
      const own = [...alternatives]
        .flatMap(([key, place]) => (roots.size === 1 && roots.has(key) ? [] : [place]))
        .sort(inText);
      return own.length === 0
        ? {}
        : {
            alternatives: own.map((place) => ({ ...described(place), fired: count(place.index) })),
          };
    };
    return [...this.actions].map(([name, action]) => ({
      name,
      fired: count(action.fired),
      ...(isExact ? {} : { lowerBounds: true }),
      ...listed(action),
      guards: [...action.guards.values()].sort(inText).map((e) => ({
        ...described(e),
        kind: e.kind,
        true: count(e.index),
        false: count(e.index + 1),
        ...(e.tries
          ? {
              decides:
                count(e.index + 2) > 0 ? 'alone' : count(e.index + 3) > 0 ? 'error' : 'never',
            }
          : {}),
      })),
    }));
  }
}

function described({ loc, calls }: Place): Pick<GuardCoverage, 'at' | 'via' | 'text'> {
  return {
    at: formatLoc(loc),
    ...(calls.length === 0 ? {} : { via: calls.map(formatLoc) }),
    text: textAt(loc),
  };
}

/** A branch such as `ELSE FALSE` or `OTHER -> Assert(FALSE, ...)` is not meant to fire. */
function isDeadEnd(x: Expr): boolean {
  return x.k !== 'prim' && neverDecides(x);
}

/**
 * An alternative must have the same location in all models, whether or not its \E is split into
 * action instances.
 */
function belowExists(x: Expr): Expr {
  return x.k === 'quant' && x.q === 'E' ? belowExists(x.body) : x;
}

/** The coverage counters that the action compiler uses for one action. */
export class ActionCounters {
  readonly root: Expr;
  private readonly table: GuardTable;
  private readonly entry: ActionEntry;

  constructor(table: GuardTable, entry: ActionEntry, root: Expr) {
    this.table = table;
    this.entry = entry;
    this.root = root;
  }

  /**
   * Emits the code that runs when all guards hold: a step, or the end of a trial.
   * @returns the block of the step
   */
  step(ctx: Ctx): Ctx {
    const { counts, trial } = this.table.common;
    return this.table.g.openBranch(
      ctx,
      `if (${trial} !== ${NONE}) ${counts}[${trial}]++;\nelse {\n${counts}[${this.entry.fired}]++;`,
    );
  }

  /** Counts the successors of an alternative, whose code `write` emits. */
  alternative(x: Expr, ctx: Ctx, write: () => void): void {
    const { table, entry } = this;
    const { calls, whole } = ctx.path ?? DIRECT;
    const body = belowExists(x);
    if (whole || isDeadEnd(body) || (body.k === 'prim' && body.op === '\\/')) return write();
    const key = [...calls, body.loc].map(formatLoc).join(' ');
    const place = getOrCompute(entry.alternatives, key, () => ({
      loc: body.loc,
      calls,
      index: table.allot(1),
    }));
    if (x === this.root) entry.roots.add(key);
    // The rest of the action runs inside the alternative's code, so all steps in between are its
    // own.
    const { counts } = table.common;
    const before = table.g.tmpJs(ctx, `${counts}[${entry.fired}]`);
    write();
    ctx.block.out.line(`${counts}[${place.index}] += ${counts}[${entry.fired}] - ${before};`);
  }

  /** The counter of an expression, or undefined if it is not a guard or is inside one. */
  of(x: Expr, ctx: Ctx, kind: GuardCoverage['kind']): Counter | undefined {
    const { table } = this;
    const { calls, whole } = ctx.path ?? DIRECT;
    if (whole || neverDecides(x)) return undefined;
    const key = [...calls, x.loc].map(formatLoc).join(' ') + kind;
    const tries =
      table.counted === 'decisive' && kind === 'guard' && !table.g.analysis.shows(this.root);
    const guard = getOrCompute(this.entry.guards, key, () => ({
      loc: x.loc,
      calls,
      kind,
      index: table.allot(4),
      tries,
    }));
    return new Counter(table.common, guard.index, guard.tries);
  }

  /** The context of the body of a definition that the action calls. */
  called(x: Expr, ctx: Ctx): Ctx {
    const path = ctx.path ?? DIRECT;
    return x === this.root ? ctx : { ...ctx, path: { ...path, calls: [...path.calls, x.loc] } };
  }

  /** The context within one guard. */
  within(ctx: Ctx): Ctx {
    return { ...ctx, path: { ...(ctx.path ?? DIRECT), whole: true } };
  }
}

/** Operators that are TRUE, or fail. */
const ALWAYS_TRUE = new Set(['Assert', 'Print', 'PrintT', 'TLCSet'].map((name) => `TLC!${name}`));

/**
 * Whether a conjunct is a literal, UNCHANGED, or an operator that is used only for its side effect.
 */
export function neverDecides(x: Expr): boolean {
  if (x.k === 'call') return ALWAYS_TRUE.has(nativeOf(x));
  return x.k === 'bool' || (x.k === 'prim' && x.op === 'UNCHANGED');
}

const COMPOUND: ReadonlySet<string> = new Set(['quant', 'if', 'case', 'fcnApply', '\\/', '=>']);

/**
 * Whether coverage counts an expression as a single guard, even if the compiler splits it into
 * parts.
 */
export function isWholeGuard(analysis: Analysis, x: Expr, ctx: Ctx): boolean {
  if (ctx.path?.whole === true) return false;
  const isCompound = x.k === 'call' ? !isConjunction(x) : COMPOUND.has(x.k === 'prim' ? x.op : x.k);
  return isCompound && !primed(analysis, x, ctx.env);
}

/** Whether the expression is a conjunction after unfolding definitions. */
function isConjunction(x: Expr): boolean {
  if (x.k === 'let') return isConjunction(x.body);
  if (x.k !== 'call') return x.k === 'prim' && x.op === '/\\';
  const { op } = x;
  return op.k === 'op' && op.body !== undefined && !op.recursive && isConjunction(op.body);
}

function inText(a: Place, b: Place): number {
  const p = [...a.calls, a.loc];
  const q = [...b.calls, b.loc];
  for (const [i, s] of p.entries()) {
    const t = q[i];
    if (t === undefined) break;
    if (s.source.path !== t.source.path) return s.source.path < t.source.path ? -1 : 1;
    if (s.line !== t.line) return s.line - t.line;
    if (s.col !== t.col) return s.col - t.col;
  }
  return p.length - q.length;
}

const texts = new WeakMap<Loc, string>();

/**
 * The text of an expression on one line. It is remembered, as the explorer asks for the counts
 * after each step.
 */
function textAt(loc: Loc): string {
  return getOrCompute(texts, loc, () => writtenText(loc));
}

// When a guard is false, a trial runs the rest of the action anyway. If the trial produces a step,
// the guard alone prevented that step, and needs no more trials.

/** No trial is under way. */
const NONE = -1;

/** A guard's trials stop after this many errors, because raising errors is slow. */
const ENOUGH_ERRORS = 1000;

/** The JavaScript names that all counters of a program share. */
interface Counting {
  /** The array of counts. */
  readonly counts: string;
  /** The index at which the current trial counts its steps, or NONE. */
  readonly trial: string;
  /** The function that counts an error in a trial. */
  readonly failed: string;
}

/** Declares the shared names. `at` returns the array that `counts` names. */
function counting(g: Gen, counts: string, at: () => Float64Array): Counting {
  const trial = g.name('W');
  g.link.globals.line(`let ${trial} = ${NONE};`);
  const failed = g.ref('F', (error: unknown, index: number): void => {
    // Other errors, such as a layout mismatch, say nothing about the guard.
    if (evaluationError(error) === undefined) throw error;
    const all = at();
    all[index] = (all[index] ?? 0) + 1;
  });
  return { counts, trial, failed };
}

/** A statement that counts, except in a trial. */
function bump({ counts, trial }: Counting, index: number): string {
  return `if (${trial} === ${NONE}) ${counts}[${index}]++;`;
}

/**
 * The four counters of one guard, starting at `index`: true, false, the only false guard, and false
 * where only an error would have followed.
 */
export class Counter {
  /** The statements that count the guard as true and as false. */
  readonly yes: string;
  readonly no: string;
  private readonly common: Counting;
  private readonly index: number;
  private readonly tries: boolean;

  constructor(common: Counting, index: number, tries: boolean) {
    this.common = common;
    this.index = index;
    this.tries = tries;
    this.yes = bump(common, index);
    this.no = bump(common, index + 1);
  }

  /** Writes a test, and the rest of the action, which `rest` compiles. */
  test(g: Gen, js: string, ctx: Ctx, rest: (ctx: Ctx) => void): void {
    const { out } = ctx.block;
    const then = g.branch(ctx);
    try {
      rest(then);
    } catch (e) {
      // Code behind a guard that is constantly false may fail to compile.
      if (js !== 'false' || !(e instanceof TlaError)) throw e;
      return out.line(this.no);
    }
    const holds = g.name('t');
    out.line(`const ${holds} = ${js};\nif (${holds}) { ${this.yes} } else { ${this.no} }`);
    if (this.tries) return this.attempt(g, holds, true, out, then.block.out);
    out.enclose(`if (${holds}) {`, then);
  }

  /**
   * Emits the code after a guard that has already run the rest of the action wherever it held: its
   * count, and a trial run without it. `rest` compiles the rest of the action.
   */
  after(g: Gen, held: string, ctx: Ctx, rest: (ctx: Ctx) => void): void {
    const { out } = ctx.block;
    out.line(`if (!${held}) { ${this.no} }`);
    if (!this.tries) return;
    const then = g.branch(ctx);
    rest(then);
    this.attempt(g, held, false, out, then.block.out);
  }

  /**
   * Emits the rest of the action for a trial and, with `also`, for a true guard. They share one
   * copy, or the code would double per guard.
   */
  private attempt(g: Gen, holds: string, also: boolean, out: Out, rest: Out): void {
    const { counts, trial, failed } = this.common;
    const alone = this.index + 2;
    const tries = g.name('t');
    out.line(
      `const ${tries} = !${holds} && ${trial} === ${NONE} && ${counts}[${alone}] === 0 && ${counts}[${alone + 1}] < ${ENOUGH_ERRORS};`,
    );
    out.line(
      `if (${also ? `${holds} || ` : ''}${tries}) {\nif (${tries}) ${trial} = ${alone};\ntry {`,
    );
    out.parts.push(rest);
    out.line(
      `} catch (e) {\nif (!${tries}) throw e;\n${failed}(e, ${alone + 1});\n} finally { if (${tries}) ${trial} = ${NONE}; }\n}`,
    );
  }
}
