/**
 * Edits the resolved form of a specification. Definitions that lead to an edit are copied, so the
 * original stays as it was.
 */
import {
  type Arg,
  type Binder,
  type Callee,
  calledBy,
  type Expr,
  type OpSym,
  type OwnAction,
  subexpressionsOf,
} from './ir.ts';

/** Returns the replacement of an expression, or undefined to keep it. */
export type Edit = (x: Expr) => Expr | undefined;

/** Returns the definition that a call runs, or undefined if it must not be edited. */
export type DefinitionOf = (callee: Callee) => (OpSym & { readonly body: Expr }) | undefined;

export const anyDefinition: DefinitionOf = (op) => (op.k === 'op' && hasBody(op) ? op : undefined);

function hasBody(op: OpSym): op is OpSym & { readonly body: Expr } {
  return op.body !== undefined && op.native === undefined;
}

/**
 * Applies one edit. Expressions without an edit keep their identity, which tells the unchanged
 * actions from the changed ones.
 */
export class Rewriter {
  private readonly definitionOf: DefinitionOf;
  private readonly edit: Edit;
  private readonly copies: Map<OpSym, OpSym> = new Map();
  private readonly rewritten: Map<Expr, Expr> = new Map();
  private readonly affected: Map<OpSym, boolean> = new Map();

  constructor(edit: Edit, definitionOf: DefinitionOf = anyDefinition) {
    this.definitionOf = definitionOf;
    this.edit = edit;
  }

  expression(x: Expr): Expr {
    const result = this.rewritten.get(x) ?? this.edit(x) ?? this.withParts(x);
    this.rewritten.set(x, result);
    return result;
  }

  /** Returns the edited copy of a definition, if one of the rewritten expressions uses it. */
  copyOf(op: OpSym): OpSym | undefined {
    return this.copies.get(op);
  }

  /**
   * Returns the edited copy of a definition, or the callee itself if the edit does not affect it.
   */
  definition<T extends Callee>(callee: T): T | OpSym {
    const op = this.definitionOf(callee);
    if (op === undefined || !this.isAffected(op)) return callee;
    const known = this.copies.get(op);
    if (known !== undefined) return known;
    // The copy is registered before its body is rewritten, because the body may call it.
    const copy: OpSym = { ...op };
    this.copies.set(op, copy);
    copy.body = this.expression(op.body);
    return copy;
  }

  private isAffected(root: OpSym): boolean {
    const known = this.affected.get(root);
    if (known !== undefined) return known;
    const seen = new Set<OpSym>();
    const leadsToEdit = (callee: Callee): boolean => {
      const op = this.definitionOf(callee);
      if (op === undefined || seen.has(op)) return false;
      seen.add(op);
      return this.affected.get(op) ?? containsEdit(op.body);
    };
    const containsEdit = (x: Expr): boolean =>
      this.edit(x) !== undefined ||
      calledBy(x).some(leadsToEdit) ||
      subexpressionsOf(x).some(containsEdit);
    const result = leadsToEdit(root);
    for (const op of result ? [root] : seen) this.affected.set(op, result);
    return result;
  }

  private withParts(x: Expr): Expr {
    let isChanged = false;
    const noted = <T>(before: T, after: T): T => {
      isChanged ||= after !== before;
      return after;
    };
    const copy = mapParts(x, {
      part: (y) => noted(y, this.expression(y)),
      callee: <T extends Callee>(op: T) => noted<T | OpSym>(op, this.definition(op)),
    });
    return isChanged ? copy : x;
  }
}

interface Mapping {
  part(x: Expr): Expr;
  callee<T extends Callee>(op: T): T | OpSym;
}

/** Copies an expression, and maps its direct parts and the definitions that it names. */
export function mapParts(x: Expr, { part, callee }: Mapping): Expr {
  const bound = (b: Binder): Binder => ({ ...b, set: part(b.set) });
  const argument = (a: Arg): Arg => (a.k === 'opArg' ? { ...a, op: callee(a.op) } : part(a));
  const own = (o: OwnAction): OwnAction => ({
    ...o,
    action: part(o.action),
    sub: o.sub && part(o.sub),
    values: o.values.map(part),
  });
  switch (x.k) {
    case 'num':
    case 'str':
    case 'bool':
    case 'ref':
      return x;
    case 'call':
      return { ...x, op: callee(x.op), args: x.args.map(argument) };
    case 'prim':
      return { ...x, args: x.args.map(part), own: x.own && own(x.own) };
    case 'fcnApply':
      return { ...x, fn: part(x.fn), arg: part(x.arg) };
    case 'dot':
      return { ...x, rec: part(x.rec) };
    case 'tuple':
    case 'times':
    case 'setEnum':
      return { ...x, items: x.items.map(part) };
    case 'setFilter':
      return { ...x, bound: bound(x.bound), body: part(x.body) };
    case 'setMap':
    case 'quant':
      return { ...x, bounds: x.bounds.map(bound), body: part(x.body) };
    case 'fcn':
      return {
        ...x,
        bounds: x.bounds.map(bound),
        body: part(x.body),
        self: x.self && callee(x.self),
      };
    case 'fcnSet':
      return { ...x, from: part(x.from), to: part(x.to) };
    case 'record':
    case 'recordSet':
      return { ...x, fields: x.fields.map((field) => ({ ...field, value: part(field.value) })) };
    case 'except':
      return {
        ...x,
        fn: part(x.fn),
        updates: x.updates.map((update) => ({
          ...update,
          path: update.path.map((step) =>
            step.k === 'index' ? { ...step, arg: part(step.arg) } : step,
          ),
          value: part(update.value),
        })),
      };
    case 'unboundedQuant':
      return { ...x, body: part(x.body) };
    case 'choose':
      return { ...x, set: x.set && part(x.set), body: part(x.body) };
    case 'if':
      return { ...x, cond: part(x.cond), then: part(x.then), else: part(x.else) };
    case 'case':
      return {
        ...x,
        arms: x.arms.map((arm) => ({ guard: part(arm.guard), value: part(arm.value) })),
        other: x.other && part(x.other),
      };
    case 'let':
      return { ...x, defs: x.defs.map(callee), body: part(x.body) };
    case 'boxAction':
    case 'angleAction':
      return { ...x, action: part(x.action), sub: part(x.sub) };
    case 'fairness':
      return { ...x, action: part(x.action), sub: part(x.sub), own: x.own && own(x.own) };
  }
}
