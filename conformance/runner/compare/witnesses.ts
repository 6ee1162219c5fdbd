/**
 * Finds the values for which the specification takes a step, such as the `j` in
 * `Cancel == \E j \in pending : ...`. A step's label lacks them, so this compiles a copy of Next
 * that stores each value in an extra variable.
 */
import {
  Analysis,
  compileProgram,
  type Expr,
  type Model,
  type Program,
  plainLayout,
  successorsOf,
  withoutProperties,
} from '../../checker/index.ts';
import { onEachBranch } from './called.ts';
import { evaluate } from './collector.ts';

/** One result of an action. */
export interface Witnessed {
  readonly state: readonly number[];
  /**
   * The value of each requested name. It is undefined if this branch of the action does not bind
   * the name.
   */
  readonly values: readonly (number | undefined)[];
}

type Variable = Model['module']['variables'][number];

/** A copy of Next, with its results in the last state. It is compiled on its first use. */
interface Copy {
  readonly model: Model;
  /** The requested names that some branch of the action binds. */
  readonly bound: ReadonlySet<string>;
  program?: Program;
  from?: string;
  results?: readonly Witnessed[];
}

export class Witnesses {
  private readonly model: Model;
  private readonly analysis: Analysis;
  private readonly copies: Map<string, Copy | undefined> = new Map();

  constructor(model: Model) {
    this.model = withoutProperties(model);
    this.analysis = new Analysis(model);
  }

  /** True if Next calls an action with this name, at any depth. */
  has(action: string): boolean {
    return this.copyFor(action, []) !== undefined;
  }

  /** True if the action has a parameter or an \E with this name. */
  binds(action: string, name: string): boolean {
    return this.copyFor(action, [name])?.bound.has(name) === true;
  }

  /**
   * The steps of Next that go through the action. Undefined if Next does not call it.
   * @throws TlaError
   */
  of(
    state: readonly number[],
    action: string,
    names: readonly string[],
  ): readonly Witnessed[] | undefined {
    const copy = this.copyFor(action, names);
    if (copy === undefined || copy.from === state.join()) return copy?.results;
    const { heap } = this.model;
    copy.program ??= compileProgram(copy.model, plainLayout(copy.model.module));
    const { program } = copy;
    const found = evaluate(program, () =>
      successorsOf(program, [...state, ...names.map(() => heap.int(0))]),
    );
    copy.from = state.join();
    copy.results = found.map(({ values }) => ({
      state: values.slice(0, state.length),
      values: values
        .slice(state.length)
        .map((tuple) => (heap.len(tuple) === 0 ? undefined : heap.at(tuple, 1))),
    }));
    return copy.results;
  }

  private copyFor(action: string, names: readonly string[]): Copy | undefined {
    const key = `${action} ${names}`;
    if (!this.copies.has(key)) this.copies.set(key, this.copied(action, names));
    return this.copies.get(key);
  }

  private copied(action: string, names: readonly string[]): Copy | undefined {
    const { module, next } = this.model;
    if (next === undefined) return undefined;
    const { loc } = next.x;
    const extra = names.map(
      (name, i): Variable => ({ k: 'var', name, index: module.variables.length + i, loc }),
    );
    const isAction = (x: Expr): boolean =>
      action === next.name ? x === next.x : x.k === 'call' && x.op.name === action;
    const bound = new Set<string>();
    const recorded = (call: Expr): Expr =>
      extra.reduce((all, variable) => {
        const found = this.recording(all, call, variable);
        if (found !== undefined) bound.add(variable.name);
        return found ?? both(stored(variable), all);
      }, call);
    const x = onEachBranch(
      this.analysis,
      next.x,
      (part) => (isAction(part) ? recorded(part) : undefined),
      () => ({ k: 'bool', value: false, loc }),
    );
    if (x === undefined) return undefined;
    const wider = { ...module, variables: [...module.variables, ...extra] };
    const model = {
      ...this.model,
      module: wider,
      init: undefined,
      view: undefined,
      next: { ...next, x },
    };
    return { model, bound };
  }

  /**
   * Makes `x` store the argument of `call`, or the outermost witness, that has the variable's name.
   * Undefined if there is neither.
   */
  private recording(x: Expr, call: Expr, variable: Variable): Expr | undefined {
    const { loc, name } = variable;
    const op = call.k === 'call' ? call.op : undefined;
    const argument =
      call.k === 'call' && op?.k === 'op'
        ? call.args[op.params.findIndex((p) => fieldName(p.name) === name)]
        : undefined;
    if (argument?.k === 'ref') return both(stored(variable, argument), x);
    // An argument such as Head(queue) may have a value only after the action's guards.
    if (argument !== undefined && argument.k !== 'opArg')
      return both(x, stored(variable, argument));
    const bound = (part: Expr): Expr | undefined => {
      if (part.k !== 'quant' || part.q !== 'E') return undefined;
      const sym = part.bounds
        .flatMap(({ syms }) => syms)
        .find((one) => fieldName(one.name) === name);
      return sym && { ...part, body: both(stored(variable, { k: 'ref', sym, loc }), part.body) };
    };
    return onEachBranch(this.analysis, x, bound, (part) => both(stored(variable), part));
  }
}

function both(a: Expr, b: Expr): Expr {
  return { k: 'prim', op: '/\\', args: [a, b], loc: b.loc };
}

/** The formula `variable' = <<items>>`. The empty tuple stands for no value. */
function stored(variable: Variable, ...items: readonly Expr[]): Expr {
  const { loc } = variable;
  const next: Expr = { k: 'prim', op: "'", args: [{ k: 'ref', sym: variable, loc }], loc };
  return { k: 'prim', op: '=', args: [next, { k: 'tuple', items, loc }], loc };
}

/**
 * The field of an action that carries a parameter. `type` becomes `type_`, because the field `type`
 * contains the action's name.
 */
export function fieldName(parameter: string): string {
  return parameter === 'type' ? 'type_' : parameter;
}
