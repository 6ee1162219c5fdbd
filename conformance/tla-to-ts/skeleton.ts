/** Generates a starter project for a specification: stubs for the code, a binding and a test. */
import type { Heap } from '../checker/index.ts';
import { K_BOOL, K_FN, K_INT, K_MODEL, K_REC, K_SEQ, K_SET } from '../checker/internal.ts';
import { Emitter, fieldOf, isOnlyNames, propertyName, quoted } from './emit.ts';
import type { Learned, LearnedAction, Shape, Variant } from './learn.ts';

export interface SkeletonInput {
  readonly learned: Learned;
  readonly heap: Heap;
  /** The name of the project's files and of its binding, such as `fair-lock`. */
  readonly name: string;
  /** The path of the specification, relative to the project's folder. */
  readonly spec: string;
  readonly models: readonly { readonly name: string; readonly config: string; readonly size: string }[];
  /** The values of the variables in each initial state. Empty if there are too many initial states. */
  readonly initial: readonly (readonly number[])[];
  /** Returns the name of a constant or constant definition whose elements are exactly these values. */
  readonly constantOf: (values: ReadonlySet<number>) => string | undefined;
  /** Returns the text for an action's doc comment, including its location in the specification. */
  readonly about: (action: string) => string;
}

/** JavaScript's reserved words, and the names that the generated files use themselves. */
const RESERVED: ReadonlySet<string> = new Set(
  `break case catch class const continue debugger default delete do else enum export extends false finally for function if import in instanceof new null return
  super switch this throw true try typeof var void while with yield let static await implements interface package private protected public arguments eval undefined
  state init notWritten anyBinding asNames asNumbers constant t s a next x key value`.split(/\s+/),
);
/** Initial states that need more characters than this are left for the user to write. */
const MAX_INIT_LENGTH = 1500;

function nameOf(text: string): string {
  const name = text.replace(/[^\w$]+/g, '_');
  return RESERVED.has(name) || /^\d/.test(name) ? `${name}_`.replace(/^(?=\d)/, '_') : name;
}

/** Returns one action per name. The specification may use the same action both with and without parameters. */
function actionsOf({ actions }: Learned): readonly LearnedAction[] {
  return [...new Map(actions.toReversed().map((a) => [a.name, a])).values()].reverse();
}

/** Generates `src/NAME.ts`. */
export function codeText(input: SkeletonInput): string {
  const { learned, spec } = input;
  const emitter = new Emitter(learned);
  const actions = actionsOf(learned);
  const functions = actions.map(({ name, parameters }) => {
    const given = parameters.map((p) => `${nameOf(p.name)}: ${emitter.type(p.shape)}`);
    const passed = ['state', ...parameters.map((p) => nameOf(p.name))].join(', ');
    return [
      `/** ${learned.module}!${name}, ${input.about(name)} */`,
      `export function ${nameOf(name)}(${['state: State', ...given].join(', ')}): State | undefined {`,
      `  return notWritten(${quoted(name)}, ${passed});`,
      '}',
    ].join('\n');
  });
  const body = [initText(input), ...functions].join('\n\n');
  const types = learned.nameSets.map(({ name }) => emitter.nameOf(name)).concat(learned.messages.length > 0 ? ['Message'] : []);
  const used = types.filter((name) => new RegExp(`\\b${name}\\b`).test(body));
  return `/**
 * The code for ${spec}: a function for each action, from a state to the next one, or undefined where the action is not possible.
 * What is not written yet says so; \`lockstep conform\` tells which function the specification needs first.
 */
import { notWritten } from 'lockstep-consensus/conformance';
import type { ${[...used, 'State as Specified'].sort().join(', ')} } from '../types.ts';

/** This starts as the specification's state. Change it to your code's state, and map it to the variables in binding.ts. */
export type State = Specified;

${body}
`;
}

function initText({ learned, heap, initial }: SkeletonInput): string {
  const states = initial.map(
    (values) => `{ ${learned.variables.map((v, i) => `${propertyName(v.name)}: ${literal(heap, values[i] ?? 0)}`).join(', ')} }`,
  );
  const isShort = states.length > 0 && states.join().length <= MAX_INIT_LENGTH;
  const about = isShort ? 'The initial states, as they are with the constants of the first model.' : 'The initial states.';
  const result = isShort ? `[\n${states.map((s) => `    ${s},`).join('\n')}\n  ]` : "notWritten('init')";
  return `/** ${about} */\nexport function init(): readonly State[] {\n  return ${result};\n}`;
}

/** Generates `binding.ts`. */
export function bindingText(input: SkeletonInput): string {
  const { learned, name, spec, models } = input;
  const actions = actionsOf(learned);
  const listed = actions.map((action) => listText(action, input));
  const variables = learned.variables.map(({ name: v, shape }) => {
    const state = `s${propertyName(v) === v ? `.${v}` : `[${quoted(v)}]`}`;
    return `      ${propertyName(v)}: (s) => ${builtFrom(shape, state) ?? `notWritten(${quoted(`variables.${v} in binding.ts`)}, ${state})`},`;
  });
  const steps = actions.map(({ name: action, parameters }) => {
    const values = parameters.map((p) => {
      const field = `a.${fieldOf(p.name)}`;
      return builtFrom(p.shape, field) ?? `notWritten(${quoted(`actions.${action} in binding.ts`)}, ${field})`;
    });
    const key = propertyName(action);
    return `      ${key}: (${values.length === 0 ? '' : 'a'}) => [{ name: ${quoted(action)}, parameters: [${values.join(', ')}] }],`;
  });
  const cases = actions.map(({ name: action, parameters }) => {
    const given = ['s', ...parameters.map((p) => `a.${fieldOf(p.name)}`)].join(', ');
    return `        case ${quoted(action)}:\n          return ${nameOf(action)}(${given});`;
  });
  const renamed = actions.filter((a) => nameOf(a.name) !== a.name).map((a) => `[${quoted(a.name)}, ${quoted(nameOf(a.name))}]`);
  const body = `export const ${camel(name)} = anyBinding<State, Action, Variable>({
  protocol: ${quoted(name)},
  spec: ${quoted(spec)},
  models: [
${models.map((m) => `    { name: ${quoted(m.name)}, config: ${quoted(m.config)}, size: ${quoted(m.size)} },`).join('\n')}
  ],

  // The code as a system that can be stepped. \`actions\` lists all that could happen, possible or not: the check tries each in every state.
  code: (${listed.some((l) => l.includes('constant(')) ? 'constant' : ''}) => ({
    init,
    actions: () => [
${listed.join('\n')}
    ],
    next: (s, a) => {
      switch (a.type) {
${cases.join('\n')}
      }
    },
  }),

  // Each variable of the specification, read off a state of the code; and which step of the specification each action is.
  refinement: (t) => ({
    variables: {
${variables.join('\n')}
    },
    actions: {
${steps.join('\n')}
    },
  }),

  // Where a report should point.
  source: (name) => ({ file: ${quoted(`src/${name}.ts`)}, ${renamed.length === 0 ? 'name' : `name: new Map<string, string>([${renamed.join(', ')}]).get(name) ?? name`} }),
});
`;
  const imported = ['anyBinding', 'asNames', 'asNumbers', 'notWritten'].filter((f) => body.includes(`${f}(`) || f === 'anyBinding');
  const code = [...actions.map((a) => nameOf(a.name)), 'init', 'type State'].sort((a, b) =>
    a.replace('type ', '') < b.replace('type ', '') ? -1 : 1,
  );
  return `/** Maps the states and actions of src/${name}.ts to ${spec}. */
import { ${imported.join(', ')} } from 'lockstep-consensus/conformance';
import { ${code.join(', ')} } from './src/${name}.ts';
import type { Action, Variable } from './types.ts';

${body}`;
}

/** Generates the expression that lists an action's instances. Each parameter ranges over the same constant as in the specification. */
function listText({ name, parameters }: LearnedAction, input: SkeletonInput): string {
  const fields = parameters.map((p) => {
    const [field, variable] = [fieldOf(p.name), nameOf(p.name)];
    return field === variable ? field : `${propertyName(field)}: ${variable}`;
  });
  const made = `({ ${[`type: ${quoted(name)}`, ...fields].join(', ')} }) as const`;
  if (parameters.length === 0) return `      { type: ${quoted(name)} },`;
  const text = parameters.reduceRight((inner, p, i) => {
    const method = i === parameters.length - 1 ? 'map' : 'flatMap';
    return `${valuesText(p, input)}.${method}((${nameOf(p.name)}) => ${inner})`;
  }, made);
  return `      ...${text},`;
}

function valuesText(
  { shape, values = new Set() }: LearnedAction['parameters'][number],
  { learned, heap, constantOf }: SkeletonInput,
): string {
  const constant = constantOf(values);
  const type = new Emitter(learned).type(shape);
  const isName = type === 'string' || learned.nameSets.some((set) => new Emitter(learned).nameOf(set.name) === type);
  if (constant !== undefined && type === 'number') return `asNumbers(constant(${quoted(constant)}))`;
  if (constant !== undefined && isName) return `asNames(constant(${quoted(constant)}))`;
  return `([${[...values].map((v) => literal(heap, v)).join(', ')}] as const)`;
}

/** Generates `test/NAME.test.ts`. */
export function testText({ name, learned }: SkeletonInput): string {
  return `import { expectLockstep } from 'lockstep-consensus/vitest';
import { test } from 'vitest';
import { ${camel(name)} } from '../binding.ts';

test('the code does what ${learned.module} says, in every reachable state', async () => {
  await expectLockstep(${camel(name)}, { root: \`\${import.meta.dirname}/..\` });
}, 60_000);
`;
}

function camel(name: string): string {
  return nameOf(name.replace(/[^A-Za-z0-9]+(\w)/g, (_, letter: string) => letter.toUpperCase()));
}

/** Takes an expression for the code's data and returns an expression that builds the TLA+ value. */
type Build = (x: string) => string;

/** `name` is set if the builder is a single function, such as `t.model`, which can be passed directly to `map`. */
interface Builder {
  readonly build: Build;
  readonly name?: string;
}

/** Returns an expression that converts the data `x` of this shape to a TLA+ value, or undefined if the shape is ambiguous. */
function builtFrom(shape: Shape, x: string): string | undefined {
  return builderFor(shape, 0)?.build(x);
}

function builderFor(shape: Shape, depth: number): Builder | undefined {
  const scalars = scalarsOf(shape);
  const others = collectionsOf(shape, depth);
  if (scalars === undefined || others.some((b) => b === undefined)) return undefined;
  const known = others.filter((b) => b !== undefined);
  const [only] = [...scalars.map((s) => s.builder), ...known];
  if (scalars.length + known.length <= 1) return only ?? { build: () => 't.set([])' };
  // `typeof` can distinguish numbers, strings and booleans, but not two kinds of collection.
  if (known.length > 1) return undefined;
  const last = known[0] ?? scalars.at(-1)?.builder;
  const first = known.length > 0 ? scalars : scalars.slice(0, -1);
  return { build: (x) => `${first.map((s) => `typeof ${x} === '${s.type}' ? ${s.builder.build(x)} : `).join('')}${last?.build(x)}` };
}

const named = (name: string): Builder => ({ name, build: (x) => `${name}(${x})` });

/** Returns undefined if the shape has both strings and model values, because both are strings in the code. */
function scalarsOf(shape: Shape): readonly { readonly type: string; readonly builder: Builder }[] | undefined {
  if (shape.models.size > 0 && shape.strings.size > 0) return undefined;
  return [
    ...(shape.int ? [{ type: 'number', builder: named('t.int') }] : []),
    ...(shape.bool ? [{ type: 'boolean', builder: named('t.bool') }] : []),
    ...(shape.models.size > 0 ? [{ type: 'string', builder: named('t.model') }] : []),
    ...(shape.strings.size > 0 ? [{ type: 'string', builder: named('t.str') }] : []),
  ];
}

function collectionsOf(shape: Shape, depth: number): readonly (Builder | undefined)[] {
  const { set, sequence, fn, records } = shape;
  return [
    ...(set === undefined ? [] : [each('t.set', set, depth, (x) => `[...${x}]`)]),
    ...(sequence === undefined ? [] : [tuple(sequence, depth) ?? each('t.seq', sequence.item, depth, (x) => x)]),
    ...(fn === undefined ? [] : [mapping(fn.key, fn.value, depth)]),
    ...(records.size === 0 ? [] : [recordsOf([...records.values()], depth)]),
  ];
}

/** Builds a fixed-length sequence position by position. Returns undefined if all positions use the same builder. */
function tuple({ lengths, items }: NonNullable<Shape['sequence']>, depth: number): Builder | undefined {
  const builders = items.map((item) => builderFor(item, depth)).filter((b) => b !== undefined);
  if (lengths.size !== 1 || builders.length < items.length || new Set(builders.map((b) => b.build('x'))).size < 2) return undefined;
  return { build: (x) => `t.seq([${builders.map((b, i) => b.build(`${x}[${i}]`)).join(', ')}])` };
}

/** Returns a parameter name that is unique for each depth of nested arrow functions. */
function local(name: string, depth: number): string {
  return depth === 0 ? name : `${name}${depth + 1}`;
}

function each(collection: string, item: Shape, depth: number, items: Build): Builder | undefined {
  if (isOnlyNames(item) && scalarsOf(item)?.length === 0) return { build: () => `${collection}([])` };
  const inner = builderFor(item, depth + 1);
  if (inner === undefined) return undefined;
  const x = local('x', depth);
  return { build: (all) => `${collection}(${items(all)}.map(${inner.name ?? `(${x}) => ${inner.build(x)}`}))` };
}

function mapping(key: Shape, value: Shape, depth: number): Builder | undefined {
  const [keys, values] = [builderFor(key, depth + 1), builderFor(value, depth + 1)];
  if (keys === undefined || values === undefined) return undefined;
  const [k, v] = [local('key', depth), local('value', depth)];
  const entries: Build = (x) => (isOnlyNames(key) ? `Object.entries(${x})` : `[...${x}]`);
  return { build: (x) => `t.map(${entries(x)}.map(([${k}, ${v}]) => [${keys.build(k)}, ${values.build(v)}] as const))` };
}

function recordsOf(variants: readonly Variant[], depth: number): Builder | undefined {
  const each = variants.map((variant) => {
    const fields = [...variant.fields].map(([name, shape]) => ({ name, builder: builderFor(shape, depth) }));
    if (variant.partial || fields.some((f) => f.builder === undefined)) return undefined;
    const build: Build = (x) =>
      `t.record({ ${fields.map(({ name, builder }) => `${propertyName(name)}: ${builder?.build(member(x, name))}`).join(', ')} })`;
    return { tag: variant.tag, build };
  });
  const known = each.filter((v) => v !== undefined);
  const last = known.at(-1);
  const others = known.slice(0, -1);
  if (known.length < each.length || last === undefined || (others.length > 0 && known.some((v) => v.tag === undefined))) return undefined;
  const test = (x: string, tag: Variant['tag']): string =>
    tag === undefined ? 'true' : `${member(x, tag.field)} === ${quoted(tag.value)}`;
  return { build: (x) => `${others.map((v) => `${test(x, v.tag)} ? ${v.build(x)} : `).join('')}${last.build(x)}` };
}

function member(x: string, name: string): string {
  return propertyName(name) === name ? `${x}.${name}` : `${x}[${propertyName(name)}]`;
}

/** Formats a TLA+ value as a TypeScript literal of the generated type. */
function literal(heap: Heap, id: number): string {
  const items = (n: number, at: (i: number) => number): string => Array.from({ length: n }, (_, i) => literal(heap, at(i))).join(', ');
  switch (heap.kind(id)) {
    case K_BOOL:
      return String(heap.boolVal(id));
    case K_INT:
      return String(heap.intVal(id));
    case K_MODEL:
      return quoted(heap.modelName(id));
    case K_SET:
      return heap.size(id) === 0 ? 'new Set()' : `new Set([${items(heap.size(id), (i) => heap.elem(id, i))}])`;
    case K_SEQ:
      return `[${items(heap.len(id), (i) => heap.fnValue(id, i))}]`;
    case K_FN:
    case K_REC:
      return entries(heap, id);
    default:
      return quoted(heap.strVal(id));
  }
}

function entries(heap: Heap, id: number): string {
  const domain = heap.domain(id);
  const isRecord = heap.kind(id) === K_REC;
  const keys = isRecord ? heap.shapeFields(domain) : Array.from({ length: heap.size(domain) }, (_, i) => heap.elem(domain, i));
  const isNamed = isRecord || keys.every((k) => heap.kind(k) === K_MODEL);
  const name = (k: number): string => propertyName(isRecord ? heap.strVal(k) : heap.modelName(k));
  const all = keys.map(
    (k, i) => (isNamed ? `${name(k)}: ` : `[${literal(heap, k)}, `) + literal(heap, heap.fnValue(id, i)) + (isNamed ? '' : ']'),
  );
  return isNamed ? `{ ${all.join(', ')} }` : `new Map([${all.join(', ')}])`;
}
