/**
 * Decides whether an action is local to the server that its first parameter names. With that
 * parameter i, a local action uses variables only in these ways:
 *
 * - It reads `v[i]`, and writes `v' = [v EXCEPT ![i] = ...]`.
 * - It requires that a set of messages has some element, as in `\E m \in msgs`, and adds to it with
 *   `msgs' = msgs \cup ...`.
 * - It leaves a variable unchanged.
 *
 * So other servers can only give it more steps, by sending messages. Every form that is not
 * recognized counts as not local.
 */
import {
  type Arg,
  calledBy,
  type Expr,
  type ExprOf,
  forEachChild,
  type OpSym,
} from '../../checker/index.ts';
import type { Branch } from './branches.ts';

/** An expression, with the arguments of the definitions around it. */
interface Scoped {
  readonly x: Arg;
  readonly scope: Scope;
}

type Scope = ReadonlyMap<unknown, Scoped>;

/** Replaces parameters and calls until another kind of expression is on top. */
function unfolded(x: Arg, scope: Scope): Scoped {
  const argument = x.k === 'ref' ? scope.get(x.sym) : undefined;
  if (argument !== undefined) return unfolded(argument.x, argument.scope);
  if (x.k === 'let') return unfolded(x.body, scope);
  if (
    x.k !== 'call' ||
    x.op.k !== 'op' ||
    x.op.body === undefined ||
    x.op.native !== undefined ||
    x.op.recursive
  )
    return { x, scope };
  const { params, body } = x.op;
  return unfolded(
    body,
    new Map([...scope, ...x.args.map((arg, i) => [params[i], { x: arg, scope }] as const)]),
  );
}

function isPrim(x: Arg, op: string): x is ExprOf<'prim'> {
  return x.k === 'prim' && x.op === op;
}

/** In place of a server, this restricts only the use of the messages. */
export const ANY_SERVER: unique symbol = Symbol('any server');

export class Locality {
  private readonly server: unknown;
  private readonly messages: readonly number[];
  /** The recursive definitions that are being examined. */
  private readonly entered: Set<OpSym> = new Set();

  /**
   * @param server the bound name that is passed as the first argument
   * @param messages the variables that are sets
   */
  constructor(server: unknown, messages: readonly number[]) {
    this.server = server;
    this.messages = messages;
  }

  holdsFor(branch: Branch): boolean {
    // A line may show an argument that the action never uses.
    const formula = branch.formula((op, body) => {
      const { loc } = op;
      const items = op.params
        .filter(({ arity }) => arity === 0)
        .map((sym): Expr => ({ k: 'ref', sym, loc }));
      return { k: 'prim', op: '/\\', args: [body, { k: 'tuple', items, loc }], loc };
    });
    return this.isAction(formula, new Map());
  }

  /** For a formula that is not negated, so that more messages can only help it. */
  private isAction(formula: Expr, outer: Scope): boolean {
    const { x, scope } = unfolded(formula, outer);
    const isAction = (part: Expr): boolean => this.isAction(part, scope);
    const isSet = (set: Expr): boolean => this.isReceived(set, scope) || this.isValue(set, scope);
    if (x.k === 'quant')
      return (
        x.bounds.every(({ set }) => (x.q === 'E' ? isSet(set) : this.isValue(set, scope))) &&
        isAction(x.body)
      );
    if (x.k === 'if') return this.isValue(x.cond, scope) && isAction(x.then) && isAction(x.else);
    if (x.k !== 'prim') return this.isValue(x, scope);
    const [left, right] = x.args;
    if (x.op === '/\\' || x.op === '\\/') return x.args.every(isAction);
    if (x.op === 'UNCHANGED' && left) return this.isUnchanged(left, scope);
    if (x.op === '\\in' && left && right) return this.isValue(left, scope) && isSet(right);
    return (
      (x.op === '=' && left && right && this.isAssignment(left, right, scope)) ||
      this.isValue(x, scope)
    );
  }

  private isUnchanged(formula: Expr, outer: Scope): boolean {
    const { x, scope } = unfolded(formula, outer);
    if (x.k === 'tuple') return x.items.every((item) => this.isUnchanged(item, scope));
    return this.variableOf(x, scope) !== undefined || this.isValue(x, scope);
  }

  private isAssignment(left: Expr, right: Expr, outer: Scope): boolean {
    const { x, scope } = unfolded(left, outer);
    const variable = isPrim(x, "'") && x.args[0] ? this.variableOf(x.args[0], scope) : undefined;
    return variable !== undefined && this.isUpdate(variable, right, outer);
  }

  private isUpdate(variable: number, formula: Expr, outer: Scope): boolean {
    const { x, scope } = unfolded(formula, outer);
    const isUpdate = (part: Expr): boolean => this.isUpdate(variable, part, scope);
    const isValue = (part: Expr): boolean => this.isValue(part, scope);
    if (x.k === 'if') return isValue(x.cond) && isUpdate(x.then) && isUpdate(x.else);
    if (x.k === 'except') {
      const isOwn = ({ path: [first, ...rest], value }: (typeof x.updates)[number]): boolean =>
        first?.k === 'index' &&
        this.isServer(first.arg, scope) &&
        rest.every((key) => key.k === 'field' || isValue(key.arg)) &&
        isValue(value);
      return isUpdate(x.fn) && x.updates.every(isOwn);
    }
    if (isPrim(x, '\\cup') && this.messages.includes(variable))
      return x.args.some(isUpdate) && x.args.every((part) => isUpdate(part) || isValue(part));
    return this.variableOf(x, scope) === variable;
  }

  /** For a set that can only grow with the messages. */
  private isReceived(formula: Expr, outer: Scope): boolean {
    const { x, scope } = unfolded(formula, outer);
    if (x.k === 'setFilter')
      return this.isReceived(x.bound.set, scope) && this.isValue(x.body, scope);
    if (x.k === 'setMap')
      return (
        x.bounds.every(({ set }) => this.isReceived(set, scope)) && this.isValue(x.body, scope)
      );
    return this.messages.includes(this.variableOf(x, scope) ?? -1);
  }

  /** For an expression that depends only on the server's own values. */
  private isValue(formula: Arg, outer: Scope): boolean {
    const { x, scope } = unfolded(formula, outer);
    if (x.k === 'opArg' || isPrim(x, 'ENABLED') || this.variableOf(x, scope) !== undefined)
      return false;
    if (x.k === 'fcnApply' && this.isServer(x.arg, scope)) {
      const [fn = x.fn] = isPrim(x.fn, "'") ? x.fn.args : [];
      if (this.variableOf(fn, scope) !== undefined) return true;
    }
    // An operator that was passed to an unfolded definition has not been examined.
    let holds = calledBy(x).every((op) =>
      op.k === 'op' ? this.isOperator(op, scope) : !scope.has(op),
    );
    forEachChild(x, (child) => {
      holds &&= this.isValue(child, scope);
    });
    return holds;
  }

  /**
   * For a definition that is recursive, or is passed as an argument. Its parameters may have any
   * value.
   */
  private isOperator(op: OpSym, scope: Scope): boolean {
    if (op.native !== undefined || op.body === undefined || this.entered.has(op)) return true;
    this.entered.add(op);
    const holds = this.isValue(
      op.body,
      new Map([...scope].filter(([name]) => !op.params.some((own) => own === name))),
    );
    this.entered.delete(op);
    return holds;
  }

  private isServer(formula: Expr, scope: Scope): boolean {
    const { x } = unfolded(formula, scope);
    return x.k === 'ref' && x.sym === this.server;
  }

  /** Undefined for other expressions, and for the variables that may be used freely. */
  private variableOf(formula: Arg, scope: Scope): number | undefined {
    const { x } = unfolded(formula, scope);
    if (x.k !== 'ref' || x.sym.k !== 'var') return undefined;
    return this.server !== ANY_SERVER || this.messages.includes(x.sym.index)
      ? x.sym.index
      : undefined;
  }
}
