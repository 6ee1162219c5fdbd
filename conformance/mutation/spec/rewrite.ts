/** Edits the resolved form of a specification. Definitions that lead to an edit are copied, so the original stays as it was. */
import { type Callee, calledBy, forEachChild, mapParts, type OpSym, type X } from '../../checker/index.ts';
import { getOrCompute } from '../../support/index.ts';

/** Returns the replacement of an expression, or undefined to keep it. */
export type Edit = (x: X) => X | undefined;

/** Returns the definition that a call runs, or undefined if it must not be edited. */
export type DefinitionOf = (callee: Callee) => (OpSym & { readonly body: X }) | undefined;

/** Applies one edit. Expressions without an edit keep their identity, which tells the unchanged actions from the changed ones. */
export class Rewriter {
  private readonly definitionOf: DefinitionOf;
  private readonly edit: Edit;
  private readonly copies: Map<OpSym, OpSym> = new Map();
  private readonly rewritten: Map<X, X> = new Map();
  private readonly affected: Map<OpSym, boolean> = new Map();

  constructor(definitionOf: DefinitionOf, edit: Edit) {
    this.definitionOf = definitionOf;
    this.edit = edit;
  }

  expression(x: X): X {
    return getOrCompute(this.rewritten, x, () => this.edit(x) ?? this.withParts(x));
  }

  /** Returns the edited copy of a definition, if one of the rewritten expressions uses it. */
  copyOf(op: OpSym): OpSym | undefined {
    return this.copies.get(op);
  }

  /** Returns the edited copy of a definition, or the callee itself if the edit does not affect it. */
  private definition<T extends Callee>(callee: T): T | OpSym {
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
    const containsEdit = (x: X): boolean => {
      let found = this.edit(x) !== undefined || calledBy(x).some(leadsToEdit);
      forEachChild(x, (part) => {
        found ||= containsEdit(part);
      });
      return found;
    };
    const result = leadsToEdit(root);
    for (const op of result ? [root] : seen) this.affected.set(op, result);
    return result;
  }

  private withParts(x: X): X {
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
