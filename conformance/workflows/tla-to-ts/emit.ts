/**
 * Generates TypeScript types from the shapes that learn.ts found. The output is already formatted.
 */

import type { Model, ResolvedModule } from '../../checker/index.ts';
import { fieldName } from '../../runner/index.ts';
import { groupBy, propertyName, quoted } from '../../support/index.ts';
import {
  type FunctionShape,
  type Learned,
  type LearnedAction,
  type LearnedActions,
  type LearnedChoice,
  type LearnOptions,
  learn,
  learnFromTypes,
  type SequenceShape,
  type Shape,
  type TypeTexts,
  type Variant,
} from './learn.ts';
import { aliasesIn, readType } from './read-types.ts';

const LINE = 140;
/**
 * A place with more distinct strings than this gets the type `string` instead of a union of
 * literals.
 */
const MAX_LITERALS = 8;
/** Names that the generated file uses for itself, or that mean something else in TypeScript. */
const RESERVED: ReadonlySet<string> = new Set(
  'Variable State Message Action ActionWithChoices HandlerAction HandlerActionWithChoices VARIABLES ACTIONS Array Map Set Record Extract Partial Readonly ReadonlyMap ReadonlySet String Number Boolean Object Function Symbol Promise Date Error'.split(
    ' ',
  ),
);

/** The types that end the file if the specification needs them, with their comments. */
const FURTHER_TYPES = {
  ActionWithChoices:
    '/** The actions with the values that they choose from the state. A binding that uses this type must list its `actions`. */',
  HandlerAction:
    '/** The actions for `handlers`, under the names that the next-state relation lists. `Action` has the names for `act`. */',
  HandlerActionWithChoices: '/** Like `ActionWithChoices`, but for `handlers`. */',
  SPEC: '/** The first argument of `liveBinding` or `traceBinding`, which gives the binding its types. */',
} as const;

/**
 * How values appear in the code. `collections` uses Set and Map. `json` uses only arrays and
 * objects, as a stateful binding does.
 */
export type Form = 'collections' | 'json';

/** Returns the text of the file. @param origin header lines that say how the file was generated */
export function emit(
  learned: Learned,
  origin: readonly string[],
  form: Form = 'collections',
): string {
  const emitter = new Emitter(learned, form);
  return `${[header(learned, origin), ...emitter.sections()].join('\n\n')}\n`;
}

function header(learned: Learned, origin: readonly string[]): string {
  const lines = [
    `The variables, messages and actions of module ${learned.module} as types. Generated, do not edit:`,
    '',
    ...origin.map((line) => `    ${line}`),
    '',
    ...learned.about,
  ];
  return ['/**', ...lines.map((line) => ` * ${line}`.trimEnd()), ' */'].join('\n');
}

/** Converts shapes to TypeScript types. */
export class Emitter {
  readonly form: Form;
  private readonly learned: Learned;
  /** The TypeScript type name for each constant that is a set of names. */
  private readonly typeNames: ReadonlyMap<string, string>;
  private readonly messageNames: ReadonlyMap<Variant, string>;

  constructor(learned: Learned, form: Form = 'collections') {
    this.form = form;
    this.learned = learned;
    const used = new Set([...RESERVED, ...(learned.constants === undefined ? [] : ['Constants'])]);
    this.typeNames = new Map(learned.nameSets.map((set) => [set.name, unused(set.name, used)]));
    this.messageNames = new Map(
      learned.messages.map((m) => [m, unused(`Message${pascal(m.tag?.value ?? '')}`, used)]),
    );
  }

  sections(): readonly string[] {
    const { variables } = this.learned;
    const names = variables.map((v) => v.name);
    return [
      ...this.nameSections(),
      ...this.constantSections(),
      `/** The variables, in the order of the specification. */\n${constArray('VARIABLES', names)}`,
      'export type Variable = (typeof VARIABLES)[number];',
      `/** A state of the specification. */\n${interfaceText(
        'State',
        variables.map((v) => [v.name, this.type(v.shape)]),
      )}`,
      ...this.messageSections(),
      ...this.actionSections(),
      ...this.furtherSections(),
      ...this.specSections(),
    ];
  }

  private nameSections(): readonly string[] {
    return this.learned.nameSets.map(
      ({ name, about }) =>
        `/** ${about} */\nexport type ${this.typeNames.get(name) ?? name} = string;`,
    );
  }

  private constantSections(): readonly string[] {
    const fields = this.learned.constants?.map(
      ({ name, shape }): Field => [name, this.type(shape)],
    );
    if (fields === undefined) return [];
    const text =
      fields.length === 0
        ? 'export type Constants = Readonly<Record<string, never>>;'
        : interfaceText('Constants', fields);
    return [`/** The constants of a model. */\n${text}`];
  }

  private messageSections(): readonly string[] {
    const { messages } = this.learned;
    if (messages.length === 0) return [];
    const nameOf = (m: Variant): string => this.messageNames.get(m) ?? '';
    const each = messages.map((m) =>
      interfaceText(
        nameOf(m),
        [...m.fields].map(([field, shape]) => [
          field,
          field === m.tag?.field ? quoted(m.tag.value) : this.type(shape),
        ]),
      ),
    );
    return [
      ...each,
      `/** The messages, told apart by their \`${messages[0]?.tag?.field ?? 'type'}\`. */\n${unionAlias('Message', messages.map(nameOf))}`,
    ];
  }

  private actionSections(): readonly string[] {
    const { actions } = this.learned;
    const table = [...groupBy(actions, (a) => a.name)].map(
      ([name, [{ parameters }]]) =>
        `  ${propertyName(name)}: [${parameters.map((p) => quoted(p.name)).join(', ')}],`,
    );
    return [
      `/** The actions in the order of the next-state relation, with the names of their parameters in order. */\nexport const ACTIONS = {\n${table.join('\n')}\n} as const;`,
      `/** A step's label: an action with its parameters. */\n${unionAlias('Action', this.members(this.learned))}`,
    ];
  }

  private furtherSections(): readonly string[] {
    const section = (
      name: keyof typeof FURTHER_TYPES,
      members: readonly string[],
    ): readonly string[] =>
      members.length === 0 ? [] : [`${FURTHER_TYPES[name]}\n${unionAlias(name, members)}`];
    const common = section('ActionWithChoices', this.membersWithChoices(this.learned));
    const { handled } = this.learned;
    if (handled === undefined || this.handlerType() === 'Action') return common;
    return [
      ...common,
      ...section('HandlerAction', this.members(handled)),
      ...section('HandlerActionWithChoices', this.membersWithChoices(handled)),
    ];
  }

  /**
   * The constants that type a whole binding. They fit `Spec` in runner/stateful/binding/typed.ts.
   */
  private specSections(): readonly string[] {
    const { handled, variables } = this.learned;
    if (handled === undefined) return [];
    const action = this.handlerType();
    const read = variables.map(
      ({ name, shape }) => `      readonly ${propertyName(name)}: ${readType(shape)};`,
    );
    const plain = `${FURTHER_TYPES.SPEC}
export const SPEC: {
  readonly parameters: typeof ACTIONS;
  readonly types?: {
    readonly action: ${action};
    readonly actionName: ${action === 'Action' ? 'Action' : '(Action | HandlerAction)'}['type'];
    readonly constants: Constants;
    readonly state: State;
    readonly read: {
${read.join('\n')}
    };
  };
} = { parameters: ACTIONS };`;
    const aliases = aliasesIn(plain);
    const last =
      aliases.length === 0
        ? []
        : [`// The forms in which \`read\` may return a collection.\n${aliases.join('\n')}`];
    if (this.membersWithChoices(handled).length === 0) return [plain, ...last];
    const withChoices = `/** Like \`SPEC\`, with the values that the actions choose from the state. The binding must then list its \`actions\`. */
export const SPEC_WITH_CHOICES: {
  readonly parameters: typeof ACTIONS;
  readonly types?: Omit<NonNullable<typeof SPEC.types>, 'action'> & { readonly action: ${action}WithChoices; readonly hasChoices: true };
} = { parameters: ACTIONS };`;
    return [plain, withChoices, ...last];
  }

  /** Returns the name of the type that fits `handlers`. */
  handlerType(): 'Action' | 'HandlerAction' {
    const { handled = this.learned } = this.learned;
    return this.members(handled).join() === this.members(this.learned).join()
      ? 'Action'
      : 'HandlerAction';
  }

  private members({ actions }: LearnedActions): readonly string[] {
    return actions.map((action) => this.action(action));
  }

  private membersWithChoices({ actions, choices }: LearnedActions): readonly string[] {
    if ([...choices.values()].flat().length === 0) return [];
    return [...choices].flatMap(([name, own]) => {
      const labels = actions.filter((action) => action.name === name);
      return (labels.length > 0 ? labels : [{ name, parameters: [] }]).map((action) =>
        this.action(action, own),
      );
    });
  }

  private action(action: LearnedAction, choices: readonly LearnedChoice[] = []): string {
    const fields = action.parameters.map((p): [string, string] => [
      fieldName(p.name),
      this.type(p.shape),
    ]);
    const chosen = choices
      .filter(({ name }) => action.parameters.every((p) => p.name !== name))
      .map(
        ({ name, shapes, isOptional }): Field => [
          fieldName(name),
          [...new Set(shapes.flatMap((shape) => this.union(shape)))].join(' | ') || 'unknown',
          isOptional,
        ],
      );
    return objectType([['type', quoted(action.name)], ...fields, ...chosen]);
  }

  /** Returns the type name for the elements of a constant. */
  nameOf(set: string): string {
    return this.typeNames.get(set) ?? set;
  }

  /** Returns the names of the types that the generated file exports. */
  exported(): readonly string[] {
    return [
      'Constants',
      'Variable',
      'State',
      'Action',
      'HandlerAction',
      'Message',
      ...this.typeNames.values(),
      ...this.messageNames.values(),
    ];
  }

  /** Returns the exported types that these types or literals refer to. */
  namesIn(types: readonly string[]): readonly string[] {
    const withoutLiteralsAndFields = types.join(' ').replace(/'(\\.|[^'])*'|\w+\??:/g, '');
    const words = new Set(withoutLiteralsAndFields.match(/\w+/g));
    return this.exported().filter((name) => words.has(name));
  }

  /** True for sequences of a fixed length whose positions have different types. */
  isTuple({ lengths, items }: SequenceShape): boolean {
    return lengths.size === 1 && new Set(items.map((item) => this.type(item))).size > 1;
  }

  /** True if a function with these keys is an object. */
  isObjectKey({ bool, int, set, sequence, fn, records }: Shape): boolean {
    return (
      (this.form === 'json' || (!bool && !int)) &&
      set === undefined &&
      sequence === undefined &&
      fn === undefined &&
      records.size === 0
    );
  }

  /** Returns the TypeScript type of a shape. */
  type(shape: Shape): string {
    const parts = this.union(shape);
    return parts.length === 0 ? 'never' : parts.join(' | ');
  }

  private union(shape: Shape): readonly string[] {
    const parts: string[] = [];
    if (shape.bool) parts.push('boolean');
    if (shape.int) parts.push('number');
    parts.push(...this.names(shape));
    if (shape.set !== undefined)
      parts.push(
        this.form === 'json' ? this.array(shape.set) : `ReadonlySet<${this.type(shape.set)}>`,
      );
    if (shape.sequence !== undefined) parts.push(this.sequence(shape.sequence));
    if (shape.fn !== undefined) parts.push(this.fn(shape.fn));
    parts.push(...this.records(shape));
    // In JSON, a set and a sequence can have the same type.
    return [...new Set(parts)];
  }

  /**
   * Returns the types of a shape's strings and model values: first the constants that contain them,
   * then literals for the rest.
   */
  private names(shape: Shape): string[] {
    const rest = new Set([...shape.models, ...shape.strings]);
    const parts: string[] = [];
    for (const { name, members } of this.learned.nameSets) {
      if (!shape.nameSets.has(name) && !members.some((m) => rest.has(m))) continue;
      for (const m of members) rest.delete(m);
      parts.push(this.typeNames.get(name) ?? name);
    }
    if (shape.text || rest.size > MAX_LITERALS) return [...parts, 'string'];
    return [...parts, ...[...rest].sort().map(quoted)];
  }

  private sequence(shape: SequenceShape): string {
    if (this.isTuple(shape))
      return `readonly [${shape.items.map((item) => this.type(item)).join(', ')}]`;
    return this.array(shape.item);
  }

  private array(element: Shape): string {
    const union = this.union(element);
    const [item = 'never'] = union;
    return union.length > 1 || item.startsWith('readonly ')
      ? `readonly (${union.join(' | ')})[]`
      : `readonly ${item}[]`;
  }

  private fn({ key, value, domains }: FunctionShape): string {
    const keys = this.type(key);
    const values = this.type(value);
    if (!this.isObjectKey(key))
      return this.form === 'json'
        ? `readonly (readonly [${keys}, ${values}])[]`
        : `ReadonlyMap<${keys}, ${values}>`;
    if (key.bool) return `Readonly<Record<string, ${values}>>`;
    // A Record over string literals requires every key.
    const mayLackKeys =
      domains.size > 1 &&
      this.union(key).every((part) => part.startsWith("'") || part === 'number') &&
      keys !== 'number';
    return mayLackKeys
      ? `Readonly<Partial<Record<${keys}, ${values}>>>`
      : `Readonly<Record<${keys}, ${values}>>`;
  }

  private records(shape: Shape): string[] {
    const variants = [...shape.records].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, v]) => v);
    const { messages } = this.learned;
    if (messages.length > 1 && messages.every((m) => variants.includes(m))) {
      return [
        'Message',
        ...variants.filter((v) => !messages.includes(v)).map((v) => this.record(v)),
      ];
    }
    return variants.map((v) => this.record(v));
  }

  private record(variant: Variant): string {
    const name = this.messageNames.get(variant);
    return (
      name ??
      objectType(
        [...variant.fields].map(([field, shape]) => [field, this.type(shape)]),
        variant.partial,
      )
    );
  }
}

type Field = readonly [name: string, type: string, isOptional?: boolean];

function objectType(fields: readonly Field[], partial = false): string {
  return `{ ${fields.map(([name, type, isOptional = partial]) => `readonly ${propertyName(name)}${isOptional ? '?' : ''}: ${type}`).join('; ')} }`;
}

function interfaceText(name: string, fields: readonly Field[]): string {
  return `export interface ${name} {\n${fields.map(([field, type]) => `  readonly ${propertyName(field)}: ${type};`).join('\n')}\n}`;
}

/** Writes a union type on one line if it fits, and otherwise with one member per line. */
function unionAlias(name: string, members: readonly string[]): string {
  const flat = `export type ${name} = ${members.length === 0 ? 'never' : members.join(' | ')};`;
  return flat.length <= LINE
    ? flat
    : `export type ${name} =\n${members.map((m) => `  | ${m}`).join('\n')};`;
}

function constArray(name: string, items: readonly string[]): string {
  const flat = `export const ${name} = [${items.map(quoted).join(', ')}] as const;`;
  return flat.length <= LINE
    ? flat
    : `export const ${name} = [\n${items.map((i) => `  ${quoted(i)},`).join('\n')}\n] as const;`;
}

/** Converts "request-vote" to "RequestVote". "1a" is unchanged. */
function pascal(text: string): string {
  return text
    .split(/[^A-Za-z0-9]+/)
    .map((word) => word.charAt(0).toUpperCase() + word.slice(1))
    .join('');
}

/** Returns an unused type name. A TLA+ name that starts with a digit gets a prefix. */
function unused(wanted: string, used: Set<string>): string {
  const start = /^[A-Za-z]/.test(wanted)
    ? wanted.charAt(0).toUpperCase() + wanted.slice(1)
    : `Tla${wanted}`;
  let name = start;
  for (let n = 2; used.has(name); n++) name = `${start}${n}`;
  used.add(name);
  return name;
}

/**
 * Generates a module with the types of a specification's variables, messages and actions.
 * @throws TlaError
 */
export function generateTypes(
  model: Model,
  origin: readonly string[],
  options: LearnOptions,
  form?: Form,
): string {
  return emit(learn(model, { ...options, live: form === 'json' }), origin, form);
}

/**
 * Like `generateTypes`, but uses the types that Apalache inferred. Messages get no named types.
 * @param next the name of the next-state relation
 * @throws TlaError
 */
export function typesFromApalache(
  module: ResolvedModule,
  next: string,
  types: TypeTexts,
  origin: readonly string[],
): string {
  return emit(learnFromTypes(module, next, types), origin);
}
