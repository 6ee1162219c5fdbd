/**
 * Finds the names and shapes of a specification's variables, messages and actions. The shapes come
 * either from the reachable states of a model or from Apalache's type checker.
 */

import {
  bodyOf,
  compileProgram,
  constantValue,
  type Expr,
  elementsOf,
  type Heap,
  K_BOOL,
  K_FN,
  K_INT,
  K_MODEL,
  K_REC,
  K_SEQ,
  K_SET,
  K_STR,
  levelOf,
  type Model,
  type OpSym,
  orUndefined,
  type Progress,
  plainLayout,
  type ResolvedModule,
  Search,
  TlaError,
  usageError,
} from '../../checker/index.ts';
import { fieldName, Witnesses } from '../../runner/index.ts';
import { getOrCompute, groupBy } from '../../support/index.ts';
import { type ApalacheType, readType, scalarOf } from '../../traces/index.ts';
import { type Choice, choicesByAction, type Part, variablesIn } from './choices.ts';
import { handledInstances, withKnownParameters } from './handler-names.ts';

export interface LearnedAction {
  readonly name: string;
  /**
   * The parameters, in the order of the definition. If a model was explored, `values` has the
   * values that each one takes.
   */
  readonly parameters: readonly {
    readonly name: string;
    readonly shape: Shape;
    readonly values?: ReadonlySet<number>;
  }[];
}

export interface LearnedChoice extends Choice {
  /** The value has one of these shapes. There are none if its type is unknown. */
  readonly shapes: readonly Shape[];
}

/** A constant that is a set of names. */
export interface NameSet {
  readonly name: string;
  /** A sentence that describes its elements. */
  readonly about: string;
  /** Its elements in the model. Empty if no model was explored. */
  readonly members: readonly string[];
}

export interface LearnedActions {
  readonly actions: readonly LearnedAction[];
  /** The choices that depend on the state, by action. */
  readonly choices: ReadonlyMap<string, readonly LearnedChoice[]>;
}

export interface Learned extends LearnedActions {
  readonly module: string;
  /** The number of states, if a model was explored. */
  readonly states?: number;
  /** Header lines that say where the names and shapes come from. */
  readonly about: readonly string[];
  readonly variables: readonly { readonly name: string; readonly shape: Shape }[];
  /** The constants that a stateful binding receives, if they were asked for. */
  readonly constants?: readonly { readonly name: string; readonly shape: Shape }[] | undefined;
  readonly messages: readonly Variant[];
  /** The actions as the handlers of a stateful binding get them, if they were asked for. */
  readonly handled?: LearnedActions | undefined;
  readonly nameSets: readonly NameSet[];
}

export interface LearnOptions {
  readonly maxStates: number;
  /**
   * If the model exceeds `maxStates`, use the states found so far instead of failing. The header
   * then says so.
   */
  readonly partial?: boolean;
  /** Also finds the shapes of the constants, and the actions of the handlers. */
  readonly live?: boolean;
  readonly onProgress?: (p: Progress) => void;
}

/**
 * Explores a whole model and collects the shapes of all values. Properties, symmetry and views are
 * disabled, because a violation would end the search early and the other two would hide states.
 * @throws TlaError `usage` if the model exceeds the limit, because the shapes could then be
 *   incomplete
 */
export function learn(model: Model, options: LearnOptions): Learned {
  const bare: Model = {
    ...model,
    invariants: [],
    impliedInits: [],
    impliedActions: [],
    liveness: [],
    symmetry: undefined,
    view: undefined,
    alias: undefined,
    possible: [],
    postconditions: [],
  };
  const program = compileProgram(bare, plainLayout(model.module));
  const shapes = new Shapes(model.heap);
  const variables = model.module.variables.map((v) => ({ name: v.name, shape: emptyShape() }));
  const choices = choicesByAction(program.instances, model.next?.name);
  const hasChoices = [...choices.values()].flat().length > 0;
  const states: (readonly number[])[] = [];
  const search = new Search(program, {
    maxStates: options.maxStates,
    maxDepth: Infinity,
    checkDeadlock: false,
    permutations: [],
    onProgress: options.onProgress,
    onState: (values) => {
      if (hasChoices) states.push([...values]);
      variables.forEach((v, i) => {
        const value = values[i];
        if (value !== undefined) shapes.add(v.shape, value);
      });
    },
  });
  search.run();
  if (search.stop?.error !== undefined) throw search.stop.error;
  if (!search.complete && options.partial !== true)
    throw usageError(
      `The types would be incomplete: ${search.stop?.message ?? 'the search was not complete'}; use a smaller model or a higher --max-states`,
    );
  if (search.visited.count === 0)
    throw usageError('The types would be empty: the model has no initial state');
  const witnesses = new Witnesses(model);
  // Both can add kinds of message.
  const actions = learnedActions(program.instances, (values) => shapes.of(values));
  const constants = options.live === true ? learnedConstants(model, shapes) : undefined;
  const handled = options.live === true ? handledInstances(program) : undefined;
  const infer = (action: string, { name, sets }: Choice): readonly Shape[] => {
    const chosen = states.flatMap((state) => witnesses.of(state, action, [fieldName(name)]) ?? []);
    const values = [...new Set(chosen.flatMap((one) => one.values[0] ?? []))];
    if (values.length === 0) return [];
    // The code must also be offered the elements for which the action is disabled.
    const sources = variables
      .filter((v) => sets.flatMap(variablesIn).includes(v.name))
      .flatMap(({ shape }) => elementShapes(shape));
    const source = sources.find(({ known }) => values.every((value) => known.has(value)));
    // These values may be in no state, so they must not widen the types of the messages.
    return [source ?? new Shapes(model.heap).of(values)];
  };
  return {
    module: model.module.name,
    states: search.visited.count,
    about: [
      `Names, and the order of parameters, are those of the specification. The shapes of values are those that occur in ${search.complete ? 'all' : 'the first'}`,
      `${search.visited.count} reachable states of that model${search.complete ? '.' : ': it has more, in which there may be others.'}`,
    ],
    variables,
    constants,
    messages: [...shapes.messages.entries()]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([, variant]) => variant),
    actions,
    choices: withShapes(choices, variables, infer),
    handled: handled && {
      actions: learnedActions(handled, (values) => shapeBeside(actions, values, model.heap)),
      choices: withShapes(choicesByAction(handled, model.next?.name), variables, infer),
    },
    nameSets: nameSets(model),
  };
}

/**
 * A choice from a variable gets the shape of the variable's elements, and `infer` finds the other
 * shapes.
 */
function withShapes(
  choices: ReadonlyMap<string, readonly Choice[]>,
  variables: Learned['variables'],
  infer: (action: string, choice: Choice) => readonly Shape[],
): Learned['choices'] {
  const shaped = (action: string, choice: Choice): LearnedChoice => {
    const known = choice.sets.flatMap(
      (set) =>
        variables.find(({ name }) => set?.k === 'ref' && variablesIn(set)[0] === name)?.shape.set ??
        [],
    );
    return {
      ...choice,
      shapes:
        known.length === choice.sets.length
          ? known
          : (orUndefined(() => infer(action, choice)) ?? []),
    };
  };
  return new Map(
    [...choices].map(([action, own]) => [action, own.map((choice) => shaped(action, choice))]),
  );
}

/** The shapes of the elements and keys of the collections in a value. */
function elementShapes({ set, fn, sequence, records }: Shape): readonly Shape[] {
  const fields = [...records.values()]
    .filter(({ tag }) => tag === undefined)
    .flatMap((variant) => [...variant.fields.values()]);
  const inner = [fn?.value, sequence?.item, ...fields].flatMap((part) =>
    part === undefined ? [] : elementShapes(part),
  );
  return [set, fn?.key, sequence?.item, ...inner].filter((shape) => shape !== undefined);
}

/** Leaves out operators and infinite sets, because a stateful binding does not receive them. */
function learnedConstants(model: Model, shapes: Shapes): Learned['constants'] {
  const learned = (name: string): NonNullable<Learned['constants']> => {
    const shape = shapes.of([constantValue(model, name)]);
    // Another model may give the constant another string.
    return [{ name, shape: shape.strings.size === 0 ? shape : { ...shape, text: true } }];
  };
  return model.module.constants.flatMap(({ name }) => orUndefined(() => learned(name)) ?? []);
}

type Instances = ReturnType<typeof compileProgram>['instances'];

/** Returns one action for each name and parameter list, in the order of the next-state relation. */
function learnedActions(
  instances: Instances,
  shapeOf: (values: ReadonlySet<number>) => Shape,
): readonly LearnedAction[] {
  const actions = groupBy(withKnownParameters(instances), ({ name, parameters }) =>
    JSON.stringify([name, ...parameters.map((p) => p.name)]),
  );
  return [...actions.values()].map((own) => ({
    name: own[0].name,
    parameters: own[0].parameters.map(({ name }, i) => {
      const values = new Set(own.flatMap(({ parameters }) => parameters[i]?.value ?? []));
      return { name, shape: shapeOf(values), values };
    }),
  }));
}

/**
 * Reuses the shape of a parameter with the same values. Other values must not widen the messages,
 * because existing code uses their types.
 */
function shapeBeside(
  actions: readonly LearnedAction[],
  values: ReadonlySet<number>,
  heap: Heap,
): Shape {
  const parameters = actions.flatMap((action) => action.parameters);
  const same = parameters.find(
    (p) => p.values?.size === values.size && [...p.values].every((value) => values.has(value)),
  );
  return same?.shape ?? new Shapes(heap).of(values);
}

function nameSets(model: Model): readonly NameSet[] {
  const { heap } = model;
  return model.module.constants.flatMap((constant) => {
    const value = model.values.get(constant);
    if (value === undefined || heap.kind(value) !== K_SET || heap.size(value) === 0) return [];
    const members = elementsOf(heap, value);
    const kinds = new Set(members.map((m) => heap.kind(m)));
    if (![K_MODEL, K_STR].some((k) => kinds.size === 1 && kinds.has(k))) return [];
    const isModel = kinds.has(K_MODEL);
    const names = members.map((m) => (isModel ? heap.modelName(m) : heap.strVal(m))).sort();
    return [
      {
        name: constant.name,
        about: `An element of ${constant.name}; in this model ${names.join(', ')}.`,
        members: names,
      },
    ];
  });
}

/** The union of all values seen at one place, such as a variable or a field. */
export interface Shape {
  bool: boolean;
  int: boolean;
  /** True if any string is possible. */
  text: boolean;
  readonly strings: Set<string>;
  readonly models: Set<string>;
  /**
   * The names of constants whose elements may occur here. Used when the elements themselves are
   * unknown.
   */
  readonly nameSets: Set<string>;
  set: Shape | undefined;
  sequence: SequenceShape | undefined;
  fn: FunctionShape | undefined;
  /** The kinds of record, keyed by their tag and field names. */
  readonly records: Map<string, Variant>;
  /** The heap ids of the values that were already added. */
  readonly known: Set<number>;
}

export interface FunctionShape {
  readonly key: Shape;
  readonly value: Shape;
  /** The heap ids of the domains. Empty if no model was explored. */
  readonly domains: Set<number>;
}

export interface SequenceShape {
  readonly lengths: Set<number>;
  /** The shape at each position. */
  readonly items: Shape[];
  /** The union of the shapes at all positions. */
  readonly item: Shape;
}

/** A kind of record: all records with the same fields and, if they are messages, the same tag. */
export interface Variant {
  readonly tag: Tag | undefined;
  /** A record may lack some of the fields. */
  readonly partial: boolean;
  /** The tag first, the others in alphabetical order. */
  readonly fields: Map<string, Shape>;
}

interface Tag {
  readonly field: string;
  readonly value: string;
}

/** The field names that commonly contain a message's type. */
const TAG_FIELDS: readonly string[] = ['type', 'mtype', 'kind'];

/** Returns a shape that contains no values. */
export function emptyShape(): Shape {
  return {
    bool: false,
    int: false,
    text: false,
    strings: new Set(),
    models: new Set(),
    nameSets: new Set(),
    set: undefined,
    sequence: undefined,
    fn: undefined,
    records: new Map(),
    known: new Set(),
  };
}

/** Collects shapes. Each kind of message has one shape, shared by all places where it occurs. */
class Shapes {
  readonly messages: Map<string, Variant> = new Map();
  private readonly heap: Heap;

  constructor(heap: Heap) {
    this.heap = heap;
  }

  of(values: Iterable<number>): Shape {
    const shape = emptyShape();
    for (const value of values) this.add(shape, value);
    return shape;
  }

  /** Widens a shape to include a value. @throws TlaError for a set that cannot be enumerated */
  add(shape: Shape, id: number): void {
    if (shape.known.has(id)) return;
    shape.known.add(id);
    const { heap } = this;
    switch (heap.kind(id)) {
      case K_BOOL:
        shape.bool = true;
        return;
      case K_INT:
        shape.int = true;
        return;
      case K_STR:
        shape.strings.add(heap.strVal(id));
        return;
      case K_MODEL:
        shape.models.add(heap.modelName(id));
        return;
      case K_SET:
        shape.set ??= emptyShape();
        for (let i = 0; i < heap.size(id); i++) this.add(shape.set, heap.elem(id, i));
        return;
      case K_SEQ:
        this.addSequence(shape, id);
        return;
      case K_FN:
        this.addFunction(shape, id);
        return;
      case K_REC:
        this.addRecord(shape, id);
        return;
      default:
        if (heap.isSet(id) && heap.isEnumerable(id)) {
          this.add(shape, heap.norm(id));
          return;
        }
        throw new TlaError(
          'unsupported',
          `A set that is not enumerated cannot be described by a type: ${heap.toText(id)}`,
          undefined,
          'lazy set in a state',
        );
    }
  }

  private addSequence(shape: Shape, id: number): void {
    const { heap } = this;
    shape.sequence ??= { lengths: new Set(), items: [], item: emptyShape() };
    const { items, item: anywhere, lengths } = shape.sequence;
    const n = heap.len(id);
    lengths.add(n);
    for (let i = 0; i < n; i++) {
      const item = items[i] ?? emptyShape();
      items[i] = item;
      this.add(item, heap.fnValue(id, i));
      this.add(anywhere, heap.fnValue(id, i));
    }
  }

  private addFunction(shape: Shape, id: number): void {
    const { heap } = this;
    shape.fn ??= { key: emptyShape(), value: emptyShape(), domains: new Set() };
    const domain = heap.domain(id);
    shape.fn.domains.add(domain);
    for (let i = 0; i < heap.size(domain); i++) {
      this.add(shape.fn.key, heap.elem(domain, i));
      this.add(shape.fn.value, heap.fnValue(id, i));
    }
  }

  private addRecord(shape: Shape, id: number): void {
    const { heap } = this;
    const values = new Map(
      heap
        .shapeFields(heap.domain(id))
        .map((field, i) => [heap.strVal(field), heap.fnValue(id, i)] as const),
    );
    const tag = this.tagOf(values);
    const names = [...values.keys()].sort(
      (a, b) => Number(b === tag?.field) - Number(a === tag?.field) || (a < b ? -1 : 1),
    );
    const key = JSON.stringify([tag?.field, tag?.value, ...names]);
    const variants = tag === undefined ? shape.records : this.messages;
    const variant = variants.get(key) ?? {
      tag,
      partial: false,
      fields: new Map(names.map((name) => [name, emptyShape()])),
    };
    variants.set(key, variant);
    shape.records.set(key, variant);
    for (const [name, value] of values) {
      const field = variant.fields.get(name);
      if (field !== undefined) this.add(field, value);
    }
  }

  private tagOf(values: ReadonlyMap<string, number>): Tag | undefined {
    for (const field of TAG_FIELDS) {
      const value = values.get(field);
      const scalar = value === undefined ? undefined : scalarOf(this.heap, value);
      if (typeof scalar === 'string') return { field, value: scalar };
    }
    return undefined;
  }
}

/** Types in Apalache's notation, by name. */
export interface TypeTexts {
  readonly constants: ReadonlyMap<string, string>;
  readonly variables: ReadonlyMap<string, string>;
  readonly operators: ReadonlyMap<string, string>;
}

/**
 * Derives the shapes from Apalache's types. The variables, actions and parameters still come from
 * our own parser.
 * @param next the name of the next-state relation
 * @throws TlaError `usage` if that relation does not exist; `unsupported` for an unresolved type,
 *   or one that TypeScript cannot express
 */
export function learnFromTypes(module: ResolvedModule, next: string, types: TypeTexts): Learned {
  const relation = module.lookup(next);
  if (relation?.k !== 'op' || relation.body === undefined || relation.params.length > 0)
    throw usageError(`Module ${module.name} does not define a next-state relation ${next}`);
  const sorts = new Sorts(module, types.constants);
  const variables = module.variables.map(({ name }) => ({
    name,
    shape: sorts.shape(typeFor(types.variables, name), name),
  }));
  const parts: Part[] = [];
  const actions = actionsOf(relation, (part) => parts.push(part)).map((action): LearnedAction => {
    const { name } = action;
    const parameters = parametersOf(action);
    if (parameters.length === 0) return { name, parameters: [] };
    const type = typeFor(types.operators, name);
    if (type.k !== 'operator' || type.parameters.length < parameters.length)
      throw unfit(name, 'is not that of an operator with parameters');
    const given = type.parameters.slice(-parameters.length);
    return {
      name,
      parameters: parameters.map((p, i) => ({
        name: p.name,
        shape: sorts.shape(given[i], `the parameter ${p.name} of ${name}`),
      })),
    };
  });
  const choices = choicesByAction(parts, next);
  return {
    module: module.name,
    about: [
      "Names, and the order of parameters, are those of the specification. The shapes of values are the types that Apalache's",
      'type checker finds: wider than what occurs, as to it a string is any string.',
    ],
    variables,
    messages: [],
    actions,
    choices: withShapes(choices, variables, (action, { name }) => {
      const op = module.lookup(action);
      const type = typeFor(types.operators, action);
      if (op?.k !== 'op' || type?.k !== 'operator') return [];
      return [sorts.shape(type.parameters[op.params.findIndex((p) => p.name === name)], name)];
    }),
    nameSets: sorts.nameSets,
  };
}

function typeFor(types: ReadonlyMap<string, string>, name: string): ApalacheType {
  const text = types.get(name);
  if (text === undefined)
    throw new TlaError(
      'unsupported',
      `Apalache tells no type of ${name}`,
      undefined,
      'Apalache: type',
    );
  return readType(text);
}

function unfit(what: string, why: string): TlaError {
  return new TlaError(
    'unsupported',
    `The type that Apalache finds for ${what} ${why}`,
    undefined,
    'Apalache: type',
  );
}

/**
 * Converts Apalache's types to shapes. An uninterpreted type is named after the first constant that
 * is a set of its values, if there is one.
 */
class Sorts {
  private readonly sets: Map<string, NameSet> = new Map();

  constructor(module: ResolvedModule, constants: ReadonlyMap<string, string>) {
    for (const { name } of module.constants) {
      const text = constants.get(name);
      const type = text === undefined ? undefined : readType(text);
      if (type?.k === 'set' && type.of.k === 'sort' && !this.sets.has(type.of.name))
        this.sets.set(type.of.name, {
          name,
          about: `An element of ${name}, to Apalache of type ${type.of.name}.`,
          members: [],
        });
    }
  }

  get nameSets(): readonly NameSet[] {
    return [...this.sets.values()];
  }

  private nameOf(sort: string): string {
    return getOrCompute(this.sets, sort, () => ({
      name: sort,
      about: `A value of Apalache's type ${sort}.`,
      members: [],
    })).name;
  }

  /** @param what names the owner of the type in error messages @throws TlaError `unsupported` */
  shape(type: ApalacheType | undefined, what: string): Shape {
    const shape = emptyShape();
    switch (type?.k) {
      case 'Bool':
        return { ...shape, bool: true };
      case 'Int':
        return { ...shape, int: true };
      case 'Str':
        return { ...shape, text: true };
      case 'sort':
        return { ...shape, nameSets: new Set([this.nameOf(type.name)]) };
      case 'set':
        return { ...shape, set: this.shape(type.of, what) };
      case 'seq': {
        const item = this.shape(type.of, what);
        return { ...shape, sequence: { lengths: new Set(), items: [item], item } };
      }
      case 'tuple': {
        const items = type.items.map((item) => this.shape(item, what));
        // `item` is used only if all positions have the same type, so the first position can
        // represent them.
        return {
          ...shape,
          sequence: { lengths: new Set([items.length]), items, item: items[0] ?? emptyShape() },
        };
      }
      case 'fn':
        return {
          ...shape,
          fn: {
            key: this.shape(type.key, what),
            value: this.shape(type.value, what),
            domains: new Set(),
          },
        };
      case 'record':
        return this.record(type, what);
      case 'variant':
        return this.variant(type, what);
      case 'variable':
      case undefined:
        throw unfit(what, 'is left open');
      case 'operator':
        throw unfit(what, 'is that of an operator');
    }
  }

  /** The module Variants makes a record with one field, which is named after the tag. */
  private variant({ options, row }: ApalacheType & { readonly k: 'variant' }, what: string): Shape {
    if (row !== undefined) throw unfit(what, 'is a variant whose other tags are left open');
    const records = [...options].map(([tag, type]): [string, Variant] => [
      tag,
      { tag: undefined, partial: false, fields: new Map([[tag, this.shape(type, what)]]) },
    ]);
    return { ...emptyShape(), records: new Map(records) };
  }

  private record(
    { fields, partial, row }: ApalacheType & { readonly k: 'record' },
    what: string,
  ): Shape {
    if (row !== undefined) throw unfit(what, 'is a record whose other fields are left open');
    const names = [...fields.keys()].sort();
    const shapes = new Map(names.map((name) => [name, this.shape(fields.get(name), what)]));
    return {
      ...emptyShape(),
      records: new Map([['', { tag: undefined, partial, fields: shapes }]]),
    };
  }
}

/** An action of the next-state relation, found without a model. */
interface NamedAction {
  readonly name: string;
  /**
   * The definition that supplies the action's parameters. Undefined if the arguments depend on the
   * state, so that it has no parameters.
   */
  readonly definition: OpSym | undefined;
}

/**
 * Lists the actions as the engine would split them (`compile/split.ts`), each once and in order. It
 * descends through disjunctions, \E over constant sets, and calls with constant arguments. The
 * engine's result differs if such a set is empty or infinite, which cannot be known without a
 * model.
 */
export function actionsOf(next: OpSym, onPart?: (part: Part) => void): readonly NamedAction[] {
  const found = new Map<string, NamedAction>();
  const visit = (x: Expr, at: NamedAction): void => {
    if (x.k === 'prim' && x.op === '\\/') return x.args.forEach((a) => visit(a, at));
    if (x.k === 'quant' && x.q === 'E' && x.bounds.every((b) => !b.tuple && levelOf(b.set) === 0))
      return visit(x.body, at);
    if (
      x.k === 'call' &&
      x.op.k === 'op' &&
      x.op.body !== undefined &&
      !x.op.recursive &&
      !x.op.captures
    ) {
      const { op } = x;
      if (x.args.every((a) => a.k !== 'opArg' && levelOf(a) === 0))
        return visit(bodyOf(op), { name: op.name, definition: op });
      return leaf(x, { name: op.name, definition: undefined });
    }
    leaf(x, at);
  };
  const leaf = (x: Expr, action: NamedAction): void => {
    onPart?.({ name: action.name, x });
    const parameters = parametersOf(action).map((p) => p.name);
    const key = JSON.stringify([action.name, ...parameters]);
    if (!found.has(key)) found.set(key, action);
  };
  visit(bodyOf(next), { name: next.name, definition: next });
  return [...found.values()];
}

/** The parameters of an action, without those of an INSTANCE. */
export function parametersOf({ definition }: NamedAction): OpSym['params'] {
  return definition?.params.slice(definition.instanceParams) ?? [];
}
