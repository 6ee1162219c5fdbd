/**
 * Labels the actions of instantiated modules as TLC does: with the name of the imported operator
 * and the location of the INSTANCE statement.
 */
import { type Loc, orUndefined } from '../common/errors.ts';
import { codeOf } from '../common/source-text.ts';
import type { ActionInstance } from '../compile/actions/split.ts';
import {
  calledBody,
  type Expr,
  type OpSym,
  reachedFrom,
  subexpressionsOf,
} from '../semantics/ir.ts';
import { levelOf } from '../semantics/levels.ts';
import type { Model } from '../semantics/model.ts';
import type { Unit } from '../syntax/ast.ts';
import { parseModule } from '../syntax/parser.ts';

/** The label of an action that is not a definition. */
export const UNNAMED_ACTION = 'Action';

export class InstanceActions {
  private readonly model: Model;
  private readonly units: readonly Unit[];
  private readonly names: readonly string[];

  constructor(model: Model) {
    this.model = model;
    const source = model.module.variables[0]?.loc.source;
    const root = source && orUndefined(() => parseModule(source));
    this.units = root?.name === model.module.name ? root.units : [];
    this.names = root?.extends.map(({ name }) => name) ?? [];
  }

  /** Returns undefined if the action does not come from an instance. */
  labelOf(action: ActionInstance): { readonly name: string; readonly loc: Loc } | undefined {
    const next = this.model.next?.x;
    if (next === undefined || this.units.length === 0) return undefined;
    const whole = this.ofSpecification(next);
    if (whole !== undefined) return { name: UNNAMED_ACTION, loc: whole.loc };
    const found = this.find(next, action, new Set());
    if (found === undefined) return undefined;
    const { op, loc, prefix } = found;
    const values = op.params.flatMap((param) => action.bindings.filter(({ sym }) => sym === param));
    const args = values.map(({ value }) => this.model.heap.toText(value));
    return { name: `${prefix}${op.name}${args.length === 0 ? '' : `(${args.join(',')})`}`, loc };
  }

  /** The INSTANCE statement that the whole specification comes from, as in `Spec == Inner!Spec`. */
  private ofSpecification(next: Expr): Unit | undefined {
    const { module, vars } = this.model;
    if (
      vars === undefined ||
      next.k !== 'call' ||
      next.op.k !== 'op' ||
      next.loc.source === this.units[0]?.loc.source
    )
      return undefined;
    const { name, loc, module: from } = next.op;
    if (this.names.includes(from)) return undefined;
    const text = this.units.map((unit) => codeOf(unit.loc)).join('\n');
    // If the module is instantiated several times, take the instance that the text uses.
    return this.units.find((unit) => {
      if (unit.k === 'instance') return module.lookup(name)?.loc === loc;
      if (unit.k !== 'moduleDef' || module.lookup(`${unit.name}!${name}`)?.loc !== loc)
        return false;
      return new RegExp(`\\b${unit.name}(\\(.*\\))?!`).test(text);
    });
  }

  /** Finds the outermost call that goes through an instance and contains the action. */
  private find(x: Expr, action: ActionInstance, seen: Set<Expr>): Found | undefined {
    if (seen.has(x)) return undefined;
    seen.add(x);
    const from = x.k === 'call' && x.op.k === 'op' ? this.unitOf(x.op) : undefined;
    if (from !== undefined && x.k === 'call' && x.op.k === 'op') {
      // TLC expands a call only if its arguments are constant. Otherwise it prints the location of
      // the call.
      const isWhole = x.args.some((arg) => arg.k !== 'opArg' && levelOf(arg) > 0);
      const hasAction = [...reachedFrom(x)].some(
        (part) => part === action.x || part === action.root,
      );
      return hasAction ? { ...from, op: x.op, loc: isWhole ? x.loc : from.unit.loc } : undefined;
    }
    for (const part of [calledBody(x), ...subexpressionsOf(x)]) {
      const found = part && this.find(part, action, seen);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  private unitOf(op: OpSym): Pick<Found, 'unit' | 'prefix'> | undefined {
    const { module } = this.model;
    for (const unit of this.units) {
      if (unit.k === 'moduleDef' && module.lookup(`${unit.name}!${op.name}`) === op)
        return { unit, prefix: `${unit.name}!` };
      const isFrom =
        unit.k === 'instance' &&
        unit.instance.module === op.module &&
        !this.names.includes(op.module);
      if (isFrom && module.lookup(op.name) === op) return { unit, prefix: '' };
    }
    return undefined;
  }
}

interface Found {
  readonly loc: Loc;
  readonly unit: Unit;
  /** `Instance!`, or empty for an instance without a name. */
  readonly prefix: string;
  readonly op: OpSym;
}
