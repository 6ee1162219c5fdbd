/**
 * Splits the next-state relation into branches, each with the definitions that it passes through.
 * The checker's own action instances are not enough for a log, because they lose the name and
 * arguments of `Receive` in `\E m \in msgs : Receive(m)`, or below a conjunction.
 */
import {
  type Arg,
  bodyOf,
  calledBy,
  type Expr,
  forEachChild,
  levelOf,
  type OpSym,
} from '../../checker/index.ts';
import { subactionsOf } from '../compare/called.ts';

export interface Branch {
  /**
   * The definitions from the next-state relation inwards. A step of the branch is a step of each of
   * these actions.
   */
  readonly actions: readonly {
    readonly name: string;
    readonly op: OpSym;
    readonly args: readonly Arg[];
  }[];
  /** The actions in other conjuncts, which a step of the branch may take at the same time. */
  readonly alongside: readonly string[];
  /**
   * The next-state relation without its other branches. `edit` may change the body of each
   * definition on the way.
   */
  formula(edit: (op: OpSym, body: Expr) => Expr): Expr;
}

/**
 * @param hidden receives the definitions that are also used where no branch follows them, such as
 *   below `\A`
 */
export function branchesOf(x: Expr, hidden: Set<OpSym>): readonly Branch[] {
  const inside = (part: Expr, around: (part: Expr) => Expr): readonly Branch[] =>
    branchesOf(part, hidden).map((branch) => ({
      ...branch,
      formula: (edit) => around(branch.formula(edit)),
    }));
  if (
    x.k === 'call' &&
    x.op.k === 'op' &&
    x.op.native === undefined &&
    !x.op.recursive &&
    levelOf(x) > 1
  ) {
    const { op } = x;
    const { name } = x.replaces ?? op;
    for (const arg of x.args)
      hide(arg.k === 'opArg' ? { ...arg, k: 'call', args: [] } : arg, hidden);
    return branchesOf(bodyOf(op), hidden).map(({ actions, alongside, formula }) => ({
      // In `Send(m) == Channel!Send(m)`, the name means the outer definition.
      actions: [{ name, op, args: x.args }, ...actions.filter((inner) => inner.name !== name)],
      alongside,
      formula: (edit) => ({ ...x, op: { ...op, body: edit(op, formula(edit)) } }),
    }));
  }
  const parts = innerBranches(x, inside);
  if (parts.length === 0) hide(x, hidden);
  return parts.some(isNamed) ? parts : [{ actions: [], alongside: [], formula: () => x }];
}

/**
 * The name that Next passes unchanged as an action's parameter, such as c for
 * `\E c \in Client : Ask(c)`.
 */
export function passedAs({ actions }: Branch, op: OpSym, parameter: string): unknown {
  let name: unknown = op.params.findLast((one) => one.name === parameter);
  for (const outer of actions.toReversed()) {
    const argument = outer.args.find((_, i) => outer.op.params[i] === name);
    if (argument !== undefined) name = argument.k === 'ref' ? argument.sym : undefined;
  }
  return name;
}

export function namesOf({ actions }: Branch): readonly string[] {
  return actions.map(({ name }) => name);
}

/** The variables that a formula primes outside UNCHANGED, or `any` if it primes an expression. */
export function primedIn(formula: Expr): ReadonlySet<number> | 'any' {
  const variables = new Set<number>();
  const entered = new Set<OpSym>();
  let isExact = true;
  const visit = (x: Expr): void => {
    const [primed] = x.k === 'prim' && x.op === "'" ? x.args : [];
    if (primed?.k === 'ref' && primed.sym.k === 'var') variables.add(primed.sym.index);
    else if (primed !== undefined) isExact = false;
    for (const op of calledBy(x)) {
      if (op.k !== 'op' || op.body === undefined || entered.has(op)) continue;
      entered.add(op);
      visit(op.body);
    }
    forEachChild(x, visit);
  };
  visit(formula);
  return isExact ? variables : 'any';
}

function isNamed({ actions }: Branch): boolean {
  return actions.length > 0;
}

function innerBranches(
  x: Expr,
  inside: (part: Expr, around: (part: Expr) => Expr) => readonly Branch[],
): readonly Branch[] {
  const never: Expr = { k: 'bool', value: false, loc: x.loc };
  if (x.k === 'prim' && x.op === '\\/') return x.args.flatMap((arg) => inside(arg, (part) => part));
  if (x.k === 'prim' && x.op === '/\\') {
    // The branches of any one conjunct cover all steps, so only conjuncts that contribute a name
    // are split.
    const split = x.args.map((arg, i) =>
      inside(arg, (part) => ({ ...x, args: x.args.with(i, part) })),
    );
    const named = split.filter((branches) => branches.some(isNamed));
    return named.flatMap((own) => {
      const others = named
        .filter((branches) => branches !== own)
        .flatMap((branches) => branches.flatMap(namesOf));
      return own.map((branch) => ({ ...branch, alongside: [...branch.alongside, ...others] }));
    });
  }
  const { parts, rebuild } = subactionsOf(x);
  return parts.flatMap((own) =>
    inside(own, (part) => rebuild((other) => (other === own ? part : never))),
  );
}

function hide(x: Expr, hidden: Set<OpSym>): void {
  if (x.k === 'prim' && x.op === 'ENABLED') return;
  for (const op of calledBy(x)) {
    if (op.k !== 'op' || op.body === undefined || hidden.has(op)) continue;
    hidden.add(op);
    hide(op.body, hidden);
  }
  forEachChild(x, (child) => hide(child, hidden));
}
