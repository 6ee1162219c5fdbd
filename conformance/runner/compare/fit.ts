/**
 * Validates a binding: its structure, and the names and parameters that it uses for the
 * specification's variables and steps. TypeScript catches most of these mistakes, but a binding may
 * be JavaScript or may not have been type-checked.
 */
import { asRecord } from '../../../src/core/assert.ts';
import type { Tagged } from '../../../src/core/index.ts';
import {
  type ActionInstance,
  formatLoc,
  K_MODEL,
  K_STR,
  levelOfOperator,
  nearest,
  type Program,
  TlaError,
} from '../../checker/index.ts';
import { counted, getOrCompute, groupBy, messageOf } from '../../support/index.ts';
import { callText } from './action-text.ts';
import { type BoundModel, isDeclared, type OpenBinding } from './binding.ts';
import {
  BindingError,
  type BindingProblem,
  didYouMean,
  misread,
  rawProperty,
  suggestion,
} from './binding-problem.ts';
import { calledDefinitions } from './called.ts';
import { entryOf, typedAs } from './cast.ts';
import type { HelperCall, Refinement, SpecStep } from './refinement.ts';

type Kind = 'string' | 'function' | 'array' | 'object';

type Needed = Readonly<Record<string, readonly [Kind, about: string]>>;

/** The required parts of a binding, in the order in which missing ones are reported. */
const REQUIRED: Needed = {
  spec: ['string', 'the path of the specification'],
  models: ['array', 'the configurations of the specification'],
  code: ['function', 'the system as code'],
  refinement: [
    'function',
    'the mapping from the code to the variables and actions of the specification',
  ],
};
const OPTIONAL: readonly string[] = ['protocol', 'part', 'relation', 'source', 'wide', 'accept'];

/** @throws BindingError if a part is missing or unknown, or a model has an unknown size */
export function requireParts(binding: object): void {
  const found = asRecord(binding);
  const sizes = unknownSizes(found.models);
  const wrong = isDeclared(typedAs<OpenBinding<unknown, Tagged>>(binding))
    ? wrongParts(found, sizes)
    : sizes;
  if (wrong.length > 0) throw new BindingError(String(found.protocol ?? 'the file'), wrong);
}

function wrongParts(
  found: Readonly<Record<string, unknown>>,
  sizes: readonly BindingProblem[],
): readonly BindingProblem[] {
  const missing = partsMissing('the binding', found, REQUIRED, []);
  const known = [...Object.keys(REQUIRED), ...OPTIONAL];
  return missing.length > 0 ? missing : [...sizes, ...unknownParts('a binding', found, known, [])];
}

const SIZES: readonly BoundModel['size'][] = ['small', 'default', 'large', 'walks'];

/** A model with a misspelled size would never be selected. */
function unknownSizes(models: unknown): readonly BindingProblem[] {
  return (Array.isArray(models) ? models : []).flatMap((model: Partial<BoundModel> | undefined) => {
    if (model?.size === undefined || SIZES.includes(model.size)) return [];
    return [
      {
        at: ['models'],
        text: `the model ${model.name} has the unknown size ${model.size}${suggestion(String(model.size), SIZES)}`,
      },
    ];
  });
}

/** A misspelled part, such as `wide` or `properties`, would never be checked. */
function unknownParts(
  whole: string,
  found: object,
  known: readonly string[],
  at: readonly string[],
): readonly BindingProblem[] {
  return Object.keys(found)
    .filter((name) => !known.includes(name))
    .map((name) => ({
      at: [...at, name],
      text: `${name} is not part of ${whole}${suggestion(name, known)}`,
    }));
}

const OF_REFINEMENT: readonly string[] = [
  'variables',
  'actions',
  'owed',
  'properties',
  'strangers',
  'helpers',
] satisfies (keyof Refinement<unknown, Tagged, string>)[];

const RESULTS: Readonly<Record<'code' | 'refinement', Needed>> = {
  code: {
    init: ['function', 'the initial states'],
    actions: ['function', 'the actions to try in a state'],
    next: ['function', 'the state after an action'],
  },
  refinement: {
    variables: ['object', 'a function for each variable of the specification'],
    actions: ['object', 'a function for each action of the code'],
  },
};

/** Validates the result of one of the binding's functions. */
export function resultProblems(
  part: 'code' | 'refinement',
  given: unknown,
): readonly BindingProblem[] {
  const needed = RESULTS[part];
  if (typeof given === 'object' && given !== null) {
    const missing = partsMissing(`what ${part} returns`, asRecord(given), needed, [part]);
    return missing.length > 0 || part === 'code'
      ? missing
      : unknownParts('a refinement', given, OF_REFINEMENT, [part]);
  }
  const names = Object.keys(needed).join(', ');
  return [
    {
      at: [part],
      text: `${part} must return an object with ${names}; it returns ${given === undefined ? 'nothing' : String(given)}`,
    },
  ];
}

function partsMissing(
  whole: string,
  found: Readonly<Record<string, unknown>>,
  needed: Needed,
  at: readonly string[],
): readonly BindingProblem[] {
  const others = Object.keys(found).filter(
    (name) => !Object.hasOwn(needed, name) && !OPTIONAL.includes(name),
  );
  return Object.entries(needed).flatMap(([name, [kind, about]]): readonly BindingProblem[] => {
    const value = found[name];
    if (isOf(kind, value)) return [];
    if (value !== undefined)
      return [
        { at: [...at, name], text: `${name} of ${whole} must be ${withArticle(kind)}: ${about}` },
      ];
    const near = nearest(name, others);
    return [
      {
        at: near === undefined ? at : [...at, near],
        text: `${whole} has no ${name}: ${about}${didYouMean(near)}`,
      },
    ];
  });
}

function isOf(kind: Kind, value: unknown): boolean {
  if (kind === 'array') return Array.isArray(value);
  return typeof value === kind && value !== null;
}

function withArticle(kind: Kind): string {
  return `${/^[aeiou]/.test(kind) ? 'an' : 'a'} ${kind}`;
}

/** An error message lists at most this many values of a parameter. */
const MAX_EXAMPLES = 5;
/** Hints for the two kinds of values that bindings confuse. */
const BUILDERS: Readonly<Record<number, string>> = { [K_MODEL]: ' (t.model)', [K_STR]: ' (t.str)' };

/** Checks that the binding has exactly one function for each variable of the specification. */
export function variableProblems(program: Program, table: object): readonly BindingProblem[] {
  const { variables } = program.model.module;
  const bound = Object.keys(table);
  const missing = variables.filter(({ name }) => !bound.includes(name));
  const at = ['refinement', 'variables'];
  const names = variables.map((v) => v.name);
  const unknown = bound
    .filter((name) => !names.includes(name))
    .map((name) => ({ name, near: nearest(name, names) }));
  return [
    ...unknown.map(({ name, near }) => {
      const candidates = variables
        .filter((v) => near === undefined || v.name === near)
        .map((v) => `${v.name} (${formatLoc(v.loc)})`);
      const right =
        near === undefined
          ? `it has ${candidates.join(', ')}`
          : `did you mean ${candidates.join()}?`;
      return {
        at: [...at, name],
        text: `variables.${name}: the specification has no variable ${name}; ${right}`,
      };
    }),
    ...missing
      .filter(({ name }) => !unknown.some(({ near }) => near === name))
      .map(({ name, loc }) => ({
        at,
        text: `variables.${name} is missing: it must compute the specification's variable ${name} (${formatLoc(loc)}) from a state of the code`,
      })),
  ];
}

/**
 * Checks that each helper names a definition of the specification that can be evaluated in a single
 * state.
 */
export function helperProblems(
  { model: { module } }: Program,
  table: object,
): readonly BindingProblem[] {
  const say = (name: string, text: string): BindingProblem => ({
    at: ['refinement', 'helpers', name],
    text: `helpers.${name}: ${text}`,
  });
  return Object.keys(table).flatMap((name) => {
    const found = module.lookup(name);
    if (found?.k === 'op')
      return levelOfOperator(found) < 2
        ? []
        : [say(name, 'that is an action and has no value in a state')];
    const names = module.definitions.map((op) => op.name);
    return [
      say(name, `the specification has no definition ${name}${didYouMean(nearest(name, names))}`),
    ];
  });
}

/** Returns an error message if a helper is called with the wrong number of arguments. */
export function miscalled(
  { model: { module } }: Program,
  name: string,
  { of }: HelperCall,
): string | undefined {
  const found = module.lookup(name);
  const count = found?.k === 'op' ? found.params.length : 0;
  if (count === of.length) return undefined;
  return `${name} has ${counted(count, 'parameter')}, but the binding gives ${of.length}`;
}

/**
 * The names and parameters of the specification's actions, used to validate the steps that a
 * binding returns.
 */
class ActionNames {
  private readonly program: Program;
  private readonly instances: ReadonlyMap<string, readonly [ActionInstance, ...ActionInstance[]]>;
  private readonly kinds: Map<string, ReadonlySet<number>> = new Map();

  constructor(program: Program) {
    this.program = program;
    this.instances = groupBy(program.instances, ({ name }) => name);
  }

  get names(): readonly string[] {
    return [...this.instances.keys()];
  }

  /** Formats an action with its parameters and location: `Acquire(c) (FairLock.tla:11:1)`. */
  shown(name: string): string {
    const first = this.instances.get(name)?.[0];
    const loc = this.program.model.module.lookup(name)?.loc ?? first?.loc;
    return `${callText(name, first === undefined ? [] : this.parametersOf(first))}${loc === undefined ? '' : ` (${formatLoc(loc)})`}`;
  }

  /**
   * Returns an error message if a step has an unknown name or malformed parameters. If a step is
   * well formed and the specification still lacks it, the fault lies with the code.
   */
  wrong({ name, parameters }: SpecStep): string | undefined {
    const instances = this.instances.get(name);
    if (instances === undefined) return this.unknown(name);
    const list = this.parametersOf(instances[0]);
    if (!Array.isArray(parameters))
      return `the step ${name} needs a list of its parameters: [${list.join(', ')}]`;
    if (!instances.some((inst) => this.parametersOf(inst).length === parameters.length))
      return this.countError(name, list, parameters.length);
    const found = parameters
      .map((value, i) => this.parameterError(name, i, value))
      .filter((text) => text !== undefined);
    return found.length === 0
      ? undefined
      : `${found.join('; ')}; the action is ${this.shown(name)}`;
  }

  /** An action under a quantifier over an empty set has no arguments, but still has parameters. */
  private parametersOf({ x, root, parameters }: ActionInstance): readonly string[] {
    const isNeverTaken = root !== x && root.k === 'call' && root.op.k === 'op';
    return (isNeverTaken ? root.op.params : parameters).map((p) => p.name);
  }

  private unknown(name: string): string | undefined {
    const { module, next } = this.program.model;
    const defined = module.lookup(name);
    if (defined?.k !== 'op') return `the specification has no action ${name}${this.hint(name)}`;
    // If Next omits the action, the binding is fine and the missing step is reported as a
    // divergence.
    if (next === undefined || !calledDefinitions([next.x]).has(defined)) return undefined;
    return [
      `${name} (${formatLoc(defined.loc)}) is not a separate step of the specification: ${this.names.join(', ')} chooses it from a set that`,
      'depends on the state. Bind the action to that step, or let Next choose from a constant set',
    ].join(' ');
  }

  private hint(name: string): string {
    const near = nearest(name, this.names);
    return near === undefined
      ? suggestion(name, this.names)
      : `; did you mean ${this.shown(near)}?`;
  }

  private countError(name: string, list: readonly string[], given: number): string {
    const chosen =
      list.length === 0 && given > 0
        ? '. A value that the action chooses from a state-dependent set is not a parameter'
        : '';
    const has = list.length === 0 ? 'no parameters' : counted(list.length, 'parameter');
    return `the action ${this.shown(name)} has ${has}, but the binding gives ${given}${chosen}`;
  }

  /**
   * Returns the kinds of values (integer, string and so on) that a parameter of an action takes.
   */
  private kindsOf(name: string, i: number): ReadonlySet<number> {
    const { heap } = this.program.model;
    return getOrCompute(
      this.kinds,
      `${i} ${name}`,
      () => new Set(this.argumentsOf(name, i).map(({ value }) => heap.kind(value))),
    );
  }

  private argumentsOf(name: string, i: number): ActionInstance['parameters'] {
    return this.instances.get(name)?.flatMap(({ parameters }) => parameters[i] ?? []) ?? [];
  }

  /**
   * Returns an error message if a value has the wrong kind. A wrong value of the right kind is the
   * code's fault, not the binding's.
   */
  private parameterError(name: string, i: number, value: unknown): string | undefined {
    const { heap } = this.program.model;
    // A fast path, because this runs for many steps and an action may have thousands of instances.
    if (typeof value === 'number' && this.kindsOf(name, i).has(heap.kind(value))) return undefined;
    const all = this.argumentsOf(name, i);
    const parameter = all[0]?.name ?? '';
    const values = [...new Set(all.map((p) => p.value))];
    const examples = values.slice(0, MAX_EXAMPLES).map((v) => heap.show(v));
    const example = `${examples.join(', ')}${values.length > MAX_EXAMPLES ? ', ...' : ''}`;
    if (typeof value !== 'number')
      return `${parameter} is ${plainText(value)}, not a value built with t, such as ${example}`;
    const [kind, ...otherKinds] = this.kindsOf(name, i);
    if (kind === undefined) return undefined;
    const builder = otherKinds.length === 0 ? (BUILDERS[kind] ?? '') : '';
    return `${parameter} is ${heap.show(value)}, but should be one of ${example}${builder}`;
  }
}

function plainText(value: unknown): string {
  if (value === undefined) return 'undefined';
  return typeof value === 'string' ? JSON.stringify(value) : `a ${typeof value}`;
}

// Validates a binding's table of actions. A wrong entry is harmless while its action is never
// taken, so it becomes an error only then. That error also lists all other problems.

type Table<S, A extends Tagged> = Refinement<S, A, string>['actions'];

export class Claims<S, A extends Tagged> {
  private readonly table: Table<S, A>;
  private readonly actions: ActionNames;
  /**
   * The source text of the binding's functions, which is searched for the names of the
   * specification's actions.
   */
  private readonly source: string;

  /** @param refinement the function that returned the table */
  constructor(program: Program, table: Table<S, A>, refinement: unknown) {
    this.table = table;
    this.actions = new ActionNames(program);
    this.source = [refinement, ...Object.values(table)].map(String).join('\n');
  }

  /** Validates the table's entry for an action that is taken in a state. */
  wrong(action: A, from: S): readonly BindingProblem[] {
    const { type } = action;
    const at = ['refinement', 'actions', type];
    const say = (text: string): readonly BindingProblem[] => [{ at, text }];
    const entry = entryOf(this.table, action);
    if (entry === undefined) {
      const text = `actions.${type} is missing: it must map the code's action ${type} to steps of the specification`;
      return [{ at: at.slice(0, 2), text: `${text}${suggestion(type, Object.keys(this.table))}` }];
    }
    if (typeof entry !== 'function')
      return say(`actions.${type} must be a function from an action to a list of steps`);
    let steps: unknown;
    try {
      steps = entry(action, from);
    } catch (error) {
      // Lockstep's own errors name their cause, and what its code has read would only mislead.
      const hint =
        error instanceof TlaError ? '' : misread((a) => entry({ ...action, ...a }, from), action);
      return say(`actions.${type} fails: ${messageOf(error)}${hint}`).map((problem) => ({
        ...problem,
        cause: error,
      }));
    }
    if (!isSteps(steps))
      return say(
        `actions.${type} must return a list of steps, such as [{ name: '${type}', parameters: [] }], or an empty list for none`,
      );
    const found = steps
      .map((step) => this.actions.wrong(step))
      .filter((text) => text !== undefined);
    const raw = rawProperty(entry, 'parameters: *\\[(?:[^()\\]]|\\([^()]*\\))*?');
    if (raw !== undefined)
      found.push(`${raw} is a plain value; build it with t, as in t.int(${raw})`);
    return found.length === 0 ? [] : say(`actions.${type}: ${found.join('; ')}`);
  }

  /** Validates a step that `owed` returned. */
  wrongDebt(step: SpecStep): readonly BindingProblem[] {
    const text = this.actions.wrong(step);
    return text === undefined ? [] : [{ at: ['refinement', 'owed'], text: `owed: ${text}` }];
  }

  /** Reports an action of the specification whose name does not occur anywhere in the binding. */
  unbound(name: string): readonly BindingProblem[] {
    if (
      Object.hasOwn(this.table, name) ||
      new RegExp(`['"\`]${name.replace(/[^\w]/g, '\\$&')}['"\`]`).test(this.source)
    )
      return [];
    const text = `no action of the code is bound to the specification's ${this.actions.shown(name)}`;
    return [{ at: ['refinement', 'actions'], text }];
  }

  /**
   * Finds likely mistakes by trying every action in one initial state. Unless `isPartial` is set,
   * it also reports unbound actions.
   */
  warnings(
    state: S | undefined,
    actions: Iterable<A>,
    isPartial: boolean,
  ): readonly BindingProblem[] {
    const claimed =
      state === undefined ? [] : [...actions].flatMap((action) => this.wrong(action, state));
    return [
      ...claimed,
      ...(isPartial ? [] : this.actions.names.flatMap((name) => this.unbound(name))),
    ];
  }
}

function isSteps(x: unknown): x is readonly SpecStep[] {
  return (
    Array.isArray(x) &&
    x.every((step) => typeof step === 'object' && step !== null && 'name' in step)
  );
}
