/** States and steps, as TLC writes them. */

import { orUndefined } from '../../checker/common/errors.ts';
import type { Loc, Model, Source, Trace } from '../../checker/index.ts';
import {
  type ActionInstance,
  aliased,
  forEachChild,
  levelOf,
  NATIVE_MODULES,
  type OpSym,
  parseModule,
  placeOfAction,
  STANDARD_SOURCES,
  Steps,
  type X,
} from '../../checker/internal.ts';
import type { ModelSources } from '../../engines/engine.ts';
import { Evaluator, type State } from './evaluate.ts';
import type { Messages } from './messages.ts';
import { asValue, hasForm, idOf } from './operators.ts';
import { failureOf, reachedBy } from './steps.ts';
import { layout, placeOf } from './wording.ts';

const UNNAMED = 'Action';
/** What TLC shows where an ALIAS has no value. */
const NO_ALIAS = '_ALIASEvalError';

/** How the behaviours were found. Of a simulation TLC names the initial predicate; in iterative deepening it names no steps. */
export type Mode = 'search' | 'simulation' | 'deepening';

export class Behaviours {
  readonly model: Model;
  /** The first one that was told. */
  first: Trace | undefined;
  private readonly messages: Messages;
  /** Show of each state only what has changed. */
  private readonly differences: boolean;
  private steps: Steps | undefined;
  private known: Instances | undefined;
  /** The positions of the variables in TLC's order. */
  readonly order: readonly number[];

  private readonly mode: Mode;

  /** @param variables in TLC's order */
  constructor(model: Model, messages: Messages, differences: boolean, variables: readonly string[], mode: Mode = 'search') {
    this.mode = mode;
    const names = model.module.variables.map(({ name }) => name);
    this.order = variables.map((name) => names.indexOf(name));
    this.model = model;
    this.messages = messages;
    this.differences = differences;
  }

  /** A behaviour, state by state. @param before called before each state, counted from 0, and before a step that leads back */
  tell(trace: Trace, before: (i: number) => void = () => {}): void {
    const { messages } = this;
    this.first ??= trace;
    const shown = aliased(this.model, trace);
    const forms = this.model.alias === undefined ? this.forms(trace) : this.failures(trace, shown);
    for (const [i, { values }] of shown.states.entries()) {
      before(i);
      const last = this.differences ? shown.states[i - 1]?.values : undefined;
      messages.state(i + 1, `${this.heading(trace, i)}\n${this.text(shown.variables, values, last, forms[i])}`);
    }
    if (trace.loop === undefined) return;
    if (trace.back === undefined) return messages.stuttering(trace.states.length + 1);
    before(trace.states.length);
    messages.back(trace.loop + 1, this.step(this.actionBack(trace)));
  }

  /** For each state the text of the variables with a set that TLC keeps as it is written, such as `0..2`: it shows them so, and all other sets by their elements. */
  private forms(trace: Trace): readonly (readonly (string | undefined)[])[] {
    const { model } = this;
    const { heap } = model;
    if (![model.init?.x, ...this.allSteps().actions.map(({ x }) => x)].some(givesForm)) return [];
    // One for all states, as its patience has an end.
    const evaluator = new Evaluator(model);
    let before: State | undefined;
    return trace.states.map(({ values }, i) => {
      const action = i === 0 ? undefined : this.actionAt(trace, i);
      const isIt = (state: State): boolean => state.every((value, v) => value !== undefined && heap.eq(idOf(heap, value), values[v] ?? 0));
      const found = i > 0 && action === undefined ? undefined : reachedBy(evaluator, before, action, isIt);
      before = found ?? values.map((id) => asValue(heap, id));
      return before.map((value) => (value !== undefined && hasForm(value) ? layout(String(value)) : undefined));
    });
  }

  /** For each state why its ALIAS has no value, in TLC's words. */
  private failures({ states, loop }: Trace, { variables }: Trace): readonly (readonly (string | undefined)[])[] {
    const { model } = this;
    const { heap, alias } = model;
    if (alias === undefined || !variables.includes(NO_ALIAS)) return [];
    const all = states.map(({ values }) => values.map((id) => asValue(heap, id)));
    return all.map((now, i) => {
      const message = failureOf(model, alias.x, now, all[i + 1] ?? all[loop ?? all.length - 1])?.message;
      return variables.map((name) => (name === NO_ALIAS && message !== undefined ? heap.toText(heap.str(message)) : undefined));
    });
  }

  /** One variable a line. @param before leave out what has the same value there @param forms the text of values that TLC writes as the specification does */
  text(
    variables: readonly string[],
    values: readonly (number | undefined)[],
    before?: readonly number[],
    forms?: readonly (string | undefined)[],
  ): string {
    const { heap, alias } = this.model;
    const order = alias === undefined ? this.order : variables.keys();
    // What only other states show.
    const missing = heap.model('_');
    const lines = [...order].flatMap((v) => {
      const [name, value] = [variables[v], values[v]];
      if ((before !== undefined && before[v] === value) || (alias !== undefined && value === missing)) return [];
      const text = value === undefined ? 'null' : heap.toText(value);
      return [`${name} = ${forms?.[v] ?? layout(text)}`];
    });
    return (variables.length === 1 ? lines : lines.map((line) => `/\\ ${line}`)).map((line) => `${line}\n`).join('');
  }

  /** A state of values that are written as they are. */
  written(values: readonly unknown[]): string {
    const lines = this.order.map(
      (v) => `${this.model.module.variables[v]?.name} = ${values[v] === undefined ? 'null' : layout(String(values[v]))}`,
    );
    return (lines.length === 1 ? lines : lines.map((line) => `/\\ ${line}`)).map((line) => `${line}\n`).join('');
  }

  /** `<Arrive(red) line 6, col 14 to line 6, col 109 of module Gate>`. */
  step(action: ActionInstance | undefined): string {
    if (action === undefined) return '<Initial predicate>';
    const within = this.instances().around(action);
    if (within !== undefined) return `<${within.name} ${placeOf(within.loc)}>`;
    return `<${this.signature(action)} ${placeOf(placeOfAction(action))}>`;
  }

  private instances(): Instances {
    this.known ??= new Instances(this.model);
    return this.known;
  }

  signature(action: ActionInstance): string {
    const { heap, next } = this.model;
    const isUnnamed = next !== undefined && next.x.k !== 'call' && action.name === next.name;
    const { parameters } = action;
    const args = parameters.length === 0 ? '' : `(${parameters.map(({ value }) => heap.toText(value)).join(',')})`;
    return `${isUnnamed ? UNNAMED : action.name}${args}`;
  }

  /** Which action leads from one state to the next. */
  actionAt({ states }: Trace, i: number): ActionInstance | undefined {
    const [before, after] = [states[i - 1], states[i]];
    if (before === undefined || after === undefined) return undefined;
    return this.allSteps().action(before.values, after.values, after.action?.name);
  }

  /** The action that leads back, where the behaviour has a loop. */
  actionBack({ states, loop, back }: Trace): ActionInstance | undefined {
    const [before, after] = [states.at(-1), states[loop ?? -1]];
    return back === undefined || before === undefined || after === undefined
      ? undefined
      : this.allSteps().action(before.values, after.values, back.name);
  }

  /** The variables in TLC's order. */
  names(): readonly string[] {
    const { variables } = this.model.module;
    return this.order.map((v) => variables[v]?.name ?? '');
  }

  hasOneAction(): boolean {
    return this.allSteps().actions.length === 1;
  }

  private allSteps(): Steps {
    this.steps ??= new Steps(this.model);
    return this.steps;
  }

  get isRandom(): boolean {
    return this.mode === 'simulation';
  }

  /** What leads to a state of a behaviour. */
  heading(trace: Trace, i: number): string {
    if (this.mode === 'deepening') return '';
    if (i === 0 && this.isRandom) return this.initial();
    return this.step(this.actionAt(trace, i));
  }

  private initial(): string {
    const { x: whole } = this.model.init ?? {};
    // Of several conjuncts TLC has the last one at hand.
    const x = whole?.k === 'prim' && whole.op === '/\\' ? (whole.args.findLast((one) => levelOf(one) > 0) ?? whole) : whole;
    if (x === undefined) return '<Initial predicate>';
    const op = x.k === 'call' && x.op.k === 'op' && x.op.body !== undefined ? x.op : undefined;
    return `<${op?.name ?? 'Initial predicate'} ${placeOf((op?.body ?? x).loc)}>`;
  }
}

/** Actions of instantiated modules: TLC does not look into an INSTANCE, and names the operator that comes from it, with its place. */
class Instances {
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

  around(action: ActionInstance): { readonly name: string; readonly loc: Loc } | undefined {
    const next = this.model.next?.x;
    if (next === undefined || this.units.length === 0) return undefined;
    const whole = this.ofSpecification(next);
    if (whole !== undefined) return { name: UNNAMED, loc: whole.loc };
    const found = this.find(next, action, new Set());
    if (found === undefined) return undefined;
    const { op, loc, prefix } = found;
    const values = op.params.flatMap((param) => action.bindings.filter(({ sym }) => sym === param));
    const args = values.map(({ value }) => this.model.heap.toText(value));
    return { name: `${prefix}${op.name}${args.length === 0 ? '' : `(${args.join(',')})`}`, loc };
  }

  /** The INSTANCE that the specification itself comes from, as in `Spec == Inner!Spec`. */
  private ofSpecification(next: X): Unit | undefined {
    const { module, vars } = this.model;
    if (vars === undefined || next.k !== 'call' || next.op.k !== 'op' || next.loc.source === this.units[0]?.loc.source) return undefined;
    const { name, loc, module: from } = next.op;
    if (this.names.includes(from)) return undefined;
    const text = this.units[0]?.loc.source.text ?? '';
    // Of several instances of a module the specification names one.
    return this.units.find((unit) => {
      if (unit.k === 'instance') return module.lookup(name)?.loc === loc;
      if (unit.k !== 'moduleDef' || module.lookup(`${unit.name}!${name}`)?.loc !== loc) return false;
      return new RegExp(`\\b${unit.name}(\\(.*\\))?!`).test(text);
    });
  }

  /** The outermost call of an operator from an INSTANCE within which an action stands. */
  private find(x: X, action: ActionInstance, seen: Set<X>): Found | undefined {
    if (seen.has(x)) return undefined;
    seen.add(x);
    const body = x.k === 'call' && x.op.k === 'op' ? x.op.body : undefined;
    const from = x.k === 'call' && x.op.k === 'op' ? this.unitOf(x.op) : undefined;
    if (from !== undefined && x.k === 'call' && x.op.k === 'op') {
      // TLC looks into an action only if its arguments are constant.
      const isWhole = x.args.some((arg) => arg.k !== 'opArg' && levelOf(arg) > 0);
      return holds(x, action, new Set()) ? { ...from, op: x.op, loc: isWhole ? x.loc : from.unit.loc } : undefined;
    }
    const found: Found[] = [];
    const look = (part: X): void => {
      const one = found.length === 0 ? this.find(part, action, seen) : undefined;
      if (one !== undefined) found.push(one);
    };
    if (body !== undefined) look(body);
    forEachChild(x, look);
    return found[0];
  }

  private unitOf(op: OpSym): Pick<Found, 'unit' | 'prefix'> | undefined {
    const { module } = this.model;
    for (const unit of this.units) {
      if (unit.k === 'moduleDef' && module.lookup(`${unit.name}!${op.name}`) === op) return { unit, prefix: `${unit.name}!` };
      const isFrom = unit.k === 'instance' && unit.instance.module === op.module && !this.names.includes(op.module);
      if (isFrom && module.lookup(op.name) === op) return { unit, prefix: '' };
    }
    return undefined;
  }
}

type Unit = ReturnType<typeof parseModule>['units'][number];

interface Found {
  readonly loc: Loc;
  readonly unit: Unit;
  /** What stands before the operator's name. */
  readonly prefix: string;
  readonly op: OpSym;
}

/** Is an action a part of this? */
function holds(x: X, action: ActionInstance, seen: Set<X>): boolean {
  if (x === action.x || x === action.root) return true;
  if (seen.has(x)) return false;
  seen.add(x);
  let found = x.k === 'call' && x.op.k === 'op' && x.op.body !== undefined && holds(x.op.body, action, seen);
  forEachChild(x, (part) => {
    found ||= holds(part, action, seen);
  });
  return found;
}

/** Can a predicate or an action give a variable a set that is kept as it is written? */
function givesForm(x: X | undefined): boolean {
  switch (x?.k) {
    case 'call':
      return (x.op.k === 'op' && givesForm(x.op.body)) || x.args.some((arg) => arg.k !== 'opArg' && isForm(arg));
    case 'let':
    case 'quant':
      return givesForm(x.body);
    case 'if':
      return givesForm(x.then) || givesForm(x.else);
    case 'case':
      return x.arms.some(({ value }) => givesForm(value)) || givesForm(x.other);
    case 'prim': {
      if (x.op === '/\\' || x.op === '\\/') return x.args.some(givesForm);
      const [, right] = x.args;
      return x.op === '='
        ? isForm(right)
        : x.op === '\\in' &&
            right !== undefined &&
            [right, ...children(right)].some((one) => one.k !== 'call' && children(one).some(isForm));
    }
    default:
      return false;
  }
}

function children(x: X): readonly X[] {
  const found: X[] = [];
  forEachChild(x, (part) => found.push(part));
  return found;
}

/** Is it such a set, or made of one? */
function isForm(x: X | undefined): boolean {
  switch (x?.k) {
    case 'fcnSet':
    case 'recordSet':
    case 'times':
      return true;
    case 'call':
      if (x.op.k === 'op' && x.op.native === 'Naturals!..') return true;
      return (x.op.k === 'op' && !x.op.recursive && isForm(x.op.body)) || x.args.some((arg) => arg.k !== 'opArg' && isForm(arg));
    case 'prim':
      return x.op === 'SUBSET' || x.op === 'DOMAIN';
    case 'if':
      return isForm(x.then) || isForm(x.else);
    case 'let':
    case 'fcn':
    case 'setMap':
      return isForm(x.body);
    case 'tuple':
    case 'setEnum':
    case 'record':
    case 'except':
    case 'case':
      return children(x).some(isForm);
    default:
      return false;
  }
}

// The order in which TLC writes the variables of a state. SANY keeps the names of a module in a table of Java's, and TLC takes the variables as they stand
// there: their order depends on their names, and on how many names there are in all.

type Module = ReturnType<typeof parseModule>;

interface Entry {
  readonly name: string;
  /** LOCAL: other modules do not see it. */
  readonly isLocal: boolean;
  /** CONSTANT and VARIABLE: an instance does not have it. */
  readonly isDeclared: boolean;
}

/** What SANY knows before it reads anything. */
const BUILT_IN = 72;

/** The variables' names in TLC's order. */
export function inTlcOrder(variables: readonly string[], { spec, modules }: ModelSources): readonly string[] {
  const names = new Names((name, from) => modules.get(`${from}\n${name}`));
  const all = [...Array.from({ length: BUILT_IN }, (_, n) => `$${n}`), ...names.of(parseModule(spec)).map(({ name }) => name)];
  const wanted = new Set(variables);
  const sorted = tableOrder(all).filter((name) => wanted.has(name));
  return sorted.length === wanted.size ? sorted : variables;
}

type Find = (name: string, from: string) => Source | undefined;

/** The names that modules have, in the order in which SANY enters them. */
class Names {
  private readonly find: Find;
  private readonly known: Map<string, readonly Entry[]> = new Map();

  constructor(find: Find) {
    this.find = find;
  }

  of(module: Module): readonly Entry[] {
    const from = module.source.path;
    const own = module.units.flatMap((unit) => this.ofUnit(unit, from));
    return unique([...module.extends.flatMap(({ name }) => this.named(name, from).filter(({ isLocal }) => !isLocal)), ...own]);
  }

  private ofUnit(unit: Module['units'][number], from: string): readonly Entry[] {
    switch (unit.k) {
      case 'constants':
      case 'variables':
        return unit.decls.map(({ name }) => ({ name, isLocal: false, isDeclared: true }));
      case 'recursive':
        return unit.decls.map(({ name }) => defined(name, false));
      case 'opDef':
      case 'fcnDef':
        return [defined(unit.name, unit.local)];
      case 'moduleDef':
        return [...this.instance(unit.instance.module, from, `${unit.name}!`, unit.local), defined(unit.name, unit.local)];
      case 'instance':
        return this.instance(unit.instance.module, from, '', unit.local);
      case 'assume':
      case 'theorem':
        return unit.name === undefined ? [] : [defined(unit.name, false)];
      case 'module':
        return [defined(unit.module.name, false)];
    }
  }

  private instance(module: string, from: string, prefix: string, isLocal: boolean): readonly Entry[] {
    return this.named(module, from)
      .filter((entry) => !entry.isLocal && !entry.isDeclared)
      .map(({ name }) => defined(prefix + name, isLocal));
  }

  private named(name: string, from: string): readonly Entry[] {
    const source = this.find(name, from);
    const key = source?.path ?? name;
    const known = this.known.get(key);
    if (known !== undefined) return known;
    this.known.set(key, []);
    const text = source?.text ?? STANDARD_SOURCES.get(name);
    const native = NATIVE_MODULES.get(name);
    const found =
      source === undefined && native !== undefined
        ? unique([...native.extends.flatMap((one) => this.named(one, from)), ...native.operators.map((one) => defined(one.name, false))])
        : text === undefined
          ? []
          : this.of(parseModule(source ?? { path: name, text }));
    this.known.set(key, found);
    return found;
  }
}

function defined(name: string, isLocal: boolean): Entry {
  return { name, isLocal, isDeclared: false };
}

function unique(entries: readonly Entry[]): readonly Entry[] {
  return [...new Map(entries.map((entry) => [entry.name, entry])).values()];
}

/** The keys of a `java.util.Hashtable`, the last that it lists first. */
function tableOrder(keys: readonly string[]): readonly string[] {
  let buckets: string[][] = Array.from({ length: 11 }, () => []);
  let count = 0;
  const put = (key: string): void => void buckets[hashOf(key) % buckets.length]?.unshift(key);
  for (const key of new Set(keys)) {
    if (count >= Math.floor(buckets.length * 0.75)) {
      const old = buckets;
      buckets = Array.from({ length: old.length * 2 + 1 }, () => []);
      old.reverse().flat().forEach(put);
    }
    put(key);
    count += 1;
  }
  return buckets.reverse().flat().reverse();
}

/** Java's `hashCode` of a string, without its sign. */
function hashOf(text: string): number {
  let hash = 0;
  for (let i = 0; i < text.length; i++) hash = (Math.imul(hash, 31) + text.charCodeAt(i)) | 0;
  return hash & 0x7fffffff;
}
