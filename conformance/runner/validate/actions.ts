/** Evaluates the actions of an unchanged specification by name. An extra variable records the branch and the arguments of each step. */
import {
  type ConstSym,
  compileProgram,
  definition,
  formatLoc,
  initUpTo,
  type Loc,
  loadValues,
  type Model,
  type OpSym,
  onlyDefinitions,
  orUndefined,
  type Program,
  plainLayout,
  usageError,
  withoutProperties,
  type X,
} from '../../checker/index.ts';
import { getOrCompute, groupBy } from '../../support/index.ts';
import type { Fields } from '../adapters/contract.ts';
import { refusingGuards } from '../replay/guards.ts';
import { type Branch, branchesOf, namesOf } from './branches.ts';
import { equals, fromJson } from './json.ts';
import type { FalseGuard } from './result.ts';
import type { State } from './specification.ts';

/** An action with some of its arguments. Without a name, it is any step. */
export interface Call {
  readonly action: string | undefined;
  readonly parameters: Fields;
}

export interface CallStep {
  readonly state: State;
  /** Undefined for a stuttering step. */
  readonly branch: Branch | undefined;
  /** The values of the call's parameters in this step, which may differ from the logged ones. */
  readonly args: readonly number[];
}

/** Definitions of several instances or LETs can have one name. A line can then give only the parameters that all of them have. */
function sharedParameters(same: Branch['actions']): readonly string[] {
  const lists = same.map(({ op }) => op.params.filter(({ arity }) => arity === 0).map(({ name }) => name));
  return lists.reduce((shared, names) => shared.filter((name) => names.includes(name)));
}

export class Actions {
  readonly model: Model;
  /** The parameters of each action that a line can name. */
  readonly parameters: ReadonlyMap<string, readonly string[]>;
  private readonly loc: Loc;
  private readonly branches: readonly Branch[];
  private readonly programs: Map<string, Program> = new Map();

  constructor(model: Model) {
    const { next } = model;
    if (next === undefined) throw usageError('The configuration needs SPECIFICATION, or INIT and NEXT, to explain a log');
    const { x, name } = next;
    const root = definition(name, [], x, x.loc);
    const hidden = new Set<OpSym>();
    this.model = model;
    this.loc = x.loc;
    this.branches = branchesOf(x.k === 'call' ? x : { k: 'call', op: root, args: [], loc: x.loc }, hidden);
    // The branches miss some steps of a hidden action, so they could reject a correct line.
    const hiddenNames = new Set([...hidden].map((op) => op.name));
    const all = this.branches.flatMap(({ actions }) => actions);
    const usable = [...groupBy(all, (action) => action.name)].filter(([, same]) => same.every(({ op }) => !hiddenNames.has(op.name)));
    this.parameters = new Map(usable.map(([action, same]) => [action, sharedParameters(same)]));
  }

  /** Returns the initial states, or more than `limit` of them. */
  initial(limit: number): readonly State[] {
    const program = compileProgram({ ...withoutProperties(this.model), next: undefined }, plainLayout(this.model.module));
    const found: State[] = [];
    initUpTo(program, limit, { action: -1, steps: false, offer: () => true, take: () => found.push(program.readT()) });
    return found;
  }

  /** Lists the other actions than these, without the next-state relation and without the actions inside a listed one. */
  except(taken: ReadonlySet<string>): readonly string[] {
    return [...new Set(this.branches.flatMap((branch) => namesOf(branch).find((name, i) => i > 0 && !taken.has(name)) ?? []))];
  }

  /** Returns a function that visits the steps of a call from a state. That function throws TlaError `evaluation`. */
  stepper(call: Call): (state: State, visit: (step: CallStep) => void) => void {
    const key = [call.action, ...Object.keys(call.parameters)].join();
    const program = getOrCompute(this.programs, key, () => this.compile(call, false, []));
    return this.stepperOf(program, call);
  }

  /** Returns the guards that keep a call from being taken in any of these states. */
  falseGuards(call: Call, states: readonly State[]): readonly FalseGuard[] {
    const guardsWith = (pinned: readonly number[]): readonly FalseGuard[] => {
      const program = this.compile(call, true, pinned);
      const step = this.stepperOf(program, call);
      for (const state of states) orUndefined(() => step(state, () => {}));
      const own = this.branches.flatMap(({ actions }) => actions.map(({ op }) => formatLoc(op.loc)));
      const all = (program.coverage() ?? []).flatMap(({ guards }) => guards).filter(({ at }) => !own.includes(at));
      return [...new Map(refusingGuards(all).map(({ at, text }) => [at, { at, text }])).values()];
    };
    // Arguments that depend on the state are pinned to the logged values, because a guard may hold for other arguments.
    const { heap, modelValues } = this.model;
    const pinned = guardsWith(Object.values(call.parameters).map((x) => fromJson(heap, x, modelValues)));
    return pinned.length > 0 ? pinned : guardsWith([]);
  }

  private stepperOf(program: Program, { action, parameters }: Call): ReturnType<Actions['stepper']> {
    const { heap } = this.model;
    const fits = ({ name, value }: { readonly name: string; readonly value: number }): boolean =>
      !Object.hasOwn(parameters, name) || equals(heap, parameters[name] ?? null, value);
    const instances = program.instances.flatMap((one, i) => (one.name !== action || one.parameters.every(fits) ? [i] : []));
    return (state, visit) => {
      const take = (): void => {
        const values = program.readT();
        const mark = values.pop() ?? heap.emptySeq;
        const args = Object.keys(parameters).map((_, i) => heap.at(mark, i + 2));
        visit({ state: values, branch: this.branches[heap.intVal(heap.at(mark, 1))], args });
      };
      program.setSink({ action: -1, steps: false, offer: () => true, take });
      loadValues(program, [...state, heap.emptySeq]);
      for (const instance of instances) program.step(instance);
    };
  }

  /** Compiles the branches of an action, in which the extra variable becomes `<<branch, argument, ...>>`. */
  private compile({ action, parameters }: Call, coverage: boolean, pinned: readonly number[]): Program {
    const { model, loc } = this;
    const names = Object.keys(parameters);
    const values = new Map(model.values);
    const sym = { k: 'var', name: '$call', index: model.module.variables.length, loc } as const;
    const formulas = this.branches.flatMap(({ actions, formula }, branch) => {
      const op = (action === undefined ? actions.at(-1) : actions.find(({ name }) => name === action))?.op;
      if (op === undefined) return [];
      const prim = (name: string, ...args: readonly X[]): X => ({ k: 'prim', op: name, args, loc: op.loc });
      const args = names.flatMap((name) => op.params.findLast((p) => p.name === name) ?? []).map((p): X => ({ k: 'ref', sym: p, loc }));
      const pins = args.slice(0, pinned.length).map((arg, i) => {
        const constant: ConstSym = { k: 'const', name: '$logged', arity: 0, loc };
        values.set(constant, pinned[i] ?? 0);
        return prim('=', arg, { k: 'ref', sym: constant, loc });
      });
      const mark = prim('=', prim("'", { k: 'ref', sym, loc }), {
        k: 'tuple',
        items: [{ k: 'num', value: BigInt(branch), loc }, ...args],
        loc,
      });
      // The mark comes last, because an argument may have a value only if the guards hold.
      return [formula((one, body) => (one === op ? prim('/\\', ...pins, body, mark) : body))];
    });
    const module = { ...model.module, variables: [...model.module.variables, sym] };
    const next = { name: 'Next', x: { k: 'prim', op: '\\/', args: formulas, loc } } as const;
    return compileProgram({ ...onlyDefinitions(model), module, values, next }, plainLayout(module), { coverage, cached: false });
  }
}
