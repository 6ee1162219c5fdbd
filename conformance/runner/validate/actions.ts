/**
 * Evaluates the actions of an unchanged specification by name. An extra variable records the branch
 * and the arguments of each step.
 */
import {
  Analysis,
  bodyOf,
  type ConstSym,
  compileProgram,
  definition,
  type Expr,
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
  refusingGuards,
  usageError,
  withoutProperties,
} from '../../checker/index.ts';
import { getOrCompute, groupBy, once } from '../../support/index.ts';
import type { Fields, Json } from '../stateful/contract/contract.ts';
import { type Branch, branchesOf, namesOf, passedAs, primedIn } from './branches.ts';
import { Choices, chosenNames } from './choices.ts';
import { fromJson, toJson } from './json.ts';
import { ANY_SERVER, Locality } from './locality.ts';
import type { FalseGuard } from './result.ts';
import type { State } from './specification.ts';

/** An action with some of its arguments. Without a name, it is any step. */
export interface Call {
  readonly action: string | undefined;
  readonly parameters: Fields;
  /** The values of names that `\E` binds inside the action. */
  readonly chosen: Fields;
}

/** What a line can show of an action. */
export interface Signature {
  readonly parameters: readonly string[];
  /** The names that `\E` binds in it, each with true if all of its branches do. */
  readonly choices: ReadonlyMap<string, boolean>;
  /** True for Init and Next, whose names say nothing about a step. */
  readonly isWhole: boolean;
}

/** Why a call cannot be taken. */
export interface Refusal {
  readonly guards: readonly FalseGuard[];
  /** The logged names whose values `\E` could not choose. */
  readonly impossible: readonly string[];
}

export interface CallStep {
  readonly state: State;
  /** Undefined for a stuttering step. */
  readonly branch: Branch | undefined;
  /** The values of the call's parameters in this step, which may differ from the logged ones. */
  readonly args: readonly number[];
}

/**
 * Definitions of several instances or LETs can have one name. A line can then give only the
 * parameters that all of them have.
 */
function sharedParameters(same: Branch['actions']): readonly string[] {
  const lists = same.map(({ op }) =>
    op.params.filter(({ arity }) => arity === 0).map(({ name }) => name),
  );
  return lists.reduce((shared, names) => shared.filter((name) => names.includes(name)));
}

export class Actions {
  readonly model: Model;
  readonly analysis: Analysis;
  /** The actions that a line can name. */
  readonly signatures: ReadonlyMap<string, Signature>;
  /** The actions that it cannot name, because no branch follows some of their uses. */
  readonly hidden: readonly string[];
  private readonly mark: Model['module']['variables'][number];
  private readonly choices: Choices;
  private readonly loc: Loc;
  private readonly branches: readonly Branch[];
  private readonly primed: Map<Branch, ReturnType<typeof primedIn>> = new Map();
  private readonly programs: Map<string, Program> = new Map();
  private readonly start: () => Program = once(() =>
    compileProgram(
      { ...withoutProperties(this.model), next: undefined },
      plainLayout(this.model.module),
    ),
  );

  constructor(model: Model) {
    const { next } = model;
    if (next === undefined)
      throw usageError('The configuration needs SPECIFICATION, or INIT and NEXT, to explain a log');
    const { x, name } = next;
    const root = definition(name, [], x, x.loc);
    const hidden = new Set<OpSym>();
    this.model = model;
    this.loc = x.loc;
    this.analysis = new Analysis(model);
    this.mark = { k: 'var', name: '$call', index: model.module.variables.length, loc: x.loc };
    this.choices = new Choices(model, this.analysis, { k: 'ref', sym: this.mark, loc: x.loc });
    this.branches = branchesOf(
      x.k === 'call' ? x : { k: 'call', op: root, args: [], loc: x.loc },
      hidden,
    );
    // The branches miss some steps of a hidden action, so they could reject a correct line.
    const hiddenNames = new Set([...hidden].map((op) => op.name));
    this.hidden = [...hidden]
      .filter((op) => this.analysis.hasPrime(bodyOf(op)))
      .map((op) => op.name);
    const all = this.branches.flatMap(({ actions }) => actions);
    const usable = [...groupBy(all, (action) => action.name)].filter(([, same]) =>
      same.every(({ op }) => !hiddenNames.has(op.name)),
    );
    this.signatures = new Map(
      usable.map(([action, same]) => [action, this.signatureOf(same, action === all[0]?.name)]),
    );
  }

  private signatureOf(same: Branch['actions'], isWhole: boolean): Signature {
    const parameters = sharedParameters(same);
    const lists = [...new Set(same.map(({ op }) => op))].map((op) =>
      chosenNames(this.analysis, bodyOf(op)),
    );
    const names = lists
      .flatMap((list) => [...list.keys()])
      .filter((name) => !parameters.includes(name));
    return {
      parameters,
      choices: new Map(names.map((name) => [name, lists.every((list) => list.get(name) === true)])),
      isWhole,
    };
  }

  /** Returns the initial states, or more than `limit` of them. */
  initial(limit: number): readonly State[] {
    const program = this.start();
    const found: State[] = [];
    initUpTo(program, limit, {
      action: -1,
      steps: false,
      offer: () => true,
      take: () => found.push(program.readT()),
    });
    return found;
  }

  /**
   * Lists the other actions than these, without the next-state relation and without the actions
   * inside a listed one.
   */
  except(taken: ReadonlySet<string>): readonly string[] {
    return [
      ...new Set(
        this.branches.flatMap(
          (branch) => namesOf(branch).find((name, i) => i > 0 && !taken.has(name)) ?? [],
        ),
      ),
    ];
  }

  /** @param shown the values to which `\E` is restricted @throws TlaError `evaluation` */
  steps(
    call: Call,
    state: State,
    shown: Fields = { ...call.parameters, ...call.chosen },
  ): readonly CallStep[] {
    const key = [call.action, ...Object.keys(call.parameters), ...Object.keys(call.chosen)].join();
    const program = getOrCompute(this.programs, key, () => this.compile(call, false, []));
    this.choices.shown = shown;
    return this.stepsOf(program, call, state);
  }

  /** The innermost actions that may change one of these variables. */
  changing(variables: readonly number[]): readonly string[] {
    const names = this.branches.flatMap((branch) => {
      if (!variables.some((v) => this.isPrimed(branch, v))) return [];
      return namesOf(branch).findLast((name) => this.signatures.has(name)) ?? [];
    });
    return [...new Set(names)];
  }

  mayChange(action: string, variable: number): boolean {
    return this.branches.some(
      (branch) => namesOf(branch).includes(action) && this.isPrimed(branch, variable),
    );
  }

  private isPrimed(branch: Branch, variable: number): boolean {
    const primed = getOrCompute(this.primed, branch, () =>
      primedIn(branch.formula((_, body) => body)),
    );
    return primed === 'any' || primed.has(variable);
  }

  /** The value of a definition without parameters, if the specification has it. */
  constant(name: string): Json | undefined {
    const { model } = this;
    if (model.module.lookup(name) === undefined) return undefined;
    const options = { calls: { actions: [], next: [], values: [name] } };
    const program = compileProgram(onlyDefinitions(model), plainLayout(model.module), options);
    return toJson(model.heap, program.value(name));
  }

  /** See locality.ts. @param messages the variables that are sets */
  isLocal(action: string, messages: readonly number[]): boolean {
    const [first = ''] = this.signatures.get(action)?.parameters ?? [];
    return this.branches.every((branch) => {
      const op = branch.actions.find(({ name }) => name === action)?.op;
      return (
        op === undefined || new Locality(passedAs(branch, op, first), messages).holdsFor(branch)
      );
    });
  }

  /** True if steps only add to this set, and more elements never take a step away. */
  isMonotonic(variable: number): boolean {
    return this.branches.every((branch) => new Locality(ANY_SERVER, [variable]).holdsFor(branch));
  }

  /** Finds what keeps a call from being taken in any of these states. */
  refusal(call: Call, states: readonly State[]): Refusal {
    const { choices } = this;
    const sets = new Map<
      string,
      { readonly field: string; readonly guard: FalseGuard; readonly isEmpty: boolean }
    >();
    const guardsWith = (pinned: readonly number[]): readonly FalseGuard[] => {
      const program = this.compile(call, true, pinned);
      for (const state of states) orUndefined(() => this.stepsOf(program, call, state));
      const own = this.branches.flatMap(({ actions }) =>
        actions.map(({ op }) => formatLoc(op.loc)),
      );
      const all = (program.coverage() ?? [])
        .flatMap(({ guards }) => guards)
        .filter(({ at }) => !own.includes(at));
      return [...new Map(refusingGuards(all).map(({ at, text }) => [at, { at, text }])).values()];
    };
    choices.shown = { ...call.parameters, ...call.chosen };
    choices.onRestricted = (field, guard, isEmpty) => {
      const key = `${guard.at} ${field}`;
      sets.set(key, { field, guard, isEmpty: isEmpty && sets.get(key)?.isEmpty !== false });
    };
    // Arguments that are computed are pinned to the logged values, because a guard may hold for
    // other arguments.
    const { heap, modelValues } = this.model;
    const pinned = guardsWith(
      Object.values(call.parameters).map((x) => fromJson(heap, x, modelValues)),
    );
    const guards = pinned.length > 0 ? pinned : guardsWith([]);
    choices.onRestricted = undefined;
    const empty = [...sets.values()].filter(({ isEmpty }) => isEmpty);
    return {
      guards: [...empty.map(({ guard }) => guard), ...guards],
      impossible: empty.map(({ field }) => field),
    };
  }

  private stepsOf(program: Program, { parameters }: Call, state: State): readonly CallStep[] {
    const { heap } = this.model;
    const found: CallStep[] = [];
    const take = (): void => {
      const values = program.readT();
      const mark = values.pop() ?? heap.emptySeq;
      const args = Object.keys(parameters).map((_, i) => heap.at(mark, i + 2));
      found.push({ state: values, branch: this.branches[heap.intVal(heap.at(mark, 1))], args });
    };
    program.setSink({ action: -1, steps: false, offer: () => true, take });
    loadValues(program, [...state, heap.emptySeq]);
    for (const instance of program.instances.keys()) program.step(instance);
    return found;
  }

  /**
   * Compiles the branches of an action, in which the extra variable becomes
   * `<<branch, argument, ...>>`.
   */
  private compile(
    { action, parameters, chosen }: Call,
    coverage: boolean,
    pinned: readonly number[],
  ): Program {
    const { model, loc, mark: sym, choices } = this;
    const names = Object.keys(parameters);
    const values = new Map(model.values);
    const withChoices = (body: Expr): Expr =>
      Object.keys(chosen).reduce(
        (x, name) => choices.restrict(x, name, (one) => one.name === name),
        body,
      );
    const formulas = this.branches.flatMap((branch, index) => {
      const { actions, formula } = branch;
      const op = (
        action === undefined ? actions.at(-1) : actions.find(({ name }) => name === action)
      )?.op;
      if (op === undefined) return [];
      const prim = (name: string, ...args: readonly Expr[]): Expr => ({
        k: 'prim',
        op: name,
        args,
        loc: op.loc,
      });
      const args = names
        .flatMap((name) => op.params.findLast((p) => p.name === name) ?? [])
        .map((p): Expr => ({ k: 'ref', sym: p, loc }));
      const pins = args.slice(0, pinned.length).map((arg, i) => {
        const constant: ConstSym = { k: 'const', name: '$logged', arity: 0, loc };
        values.set(constant, pinned[i] ?? 0);
        return prim('=', arg, { k: 'ref', sym: constant, loc });
      });
      const mark = prim('=', prim("'", { k: 'ref', sym, loc }), {
        k: 'tuple',
        items: [{ k: 'num', value: BigInt(index), loc }, ...args],
        loc,
      });
      // The mark comes last, because an argument may have a value only if the guards hold.
      const marked = formula((one, body) =>
        one === op ? prim('/\\', ...pins, withChoices(body), mark) : body,
      );
      return [
        names.reduce(
          (x, name) => choices.restrict(x, name, (one) => one === passedAs(branch, op, name)),
          marked,
        ),
      ];
    });
    const module = { ...model.module, variables: [...model.module.variables, sym] };
    const next = { name: 'Next', x: { k: 'prim', op: '\\/', args: formulas, loc } } as const;
    return compileProgram(
      { ...onlyDefinitions(model), module, values, next },
      plainLayout(module),
      { coverage, cached: false },
    );
  }
}
