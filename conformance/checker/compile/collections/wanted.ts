/** Says which elements matter to a loop, so that it can avoid the others. */
import type { Expr, ParamSym, VarSym } from '../../semantics/ir.ts';
import type { Ctx, Env } from '../generator/code.ts';
import type { Gen } from '../generator/gen.ts';

export interface Conjunct {
  readonly x: Expr;
  readonly env: Env | undefined;
}

/** A loop may skip each element `sym` for which `formula` is false. */
export interface Wanted {
  readonly sym: ParamSym;
  readonly formula: Expr;
  readonly ctx: Ctx;
  /** The formula's premise decides instead (see `conjunctsOf`). */
  readonly isPremise?: boolean | undefined;
  /** The formula is a value instead, and each of its values is needed only once. */
  readonly isImage?: boolean | undefined;
  /** Set if the formula generates states. */
  readonly action?: WantedSteps | undefined;
  /** What the loop does with an element that satisfies the formula. */
  readonly next?: Wanted | undefined;
}

export interface WantedSteps {
  /** Set if the formula only assigns the element to this variable. */
  readonly target?: VarSym | undefined;
  /** The conjuncts that follow the loop, as far as they are known. */
  later(): Iterable<Conjunct>;
  /**
   * Emits a search for a way to satisfy some conjuncts.
   * @returns the name of a boolean variable that holds the result
   */
  search(g: Gen, conjuncts: readonly Conjunct[], ctx: Ctx): string;
}
