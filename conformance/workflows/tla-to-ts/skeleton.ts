/** Generates a starter project whose code is a pure function for each action. */

import { fieldName } from '../../runner/index.ts';
import { Builders, toTlaText } from './builders.ts';
import { Emitter } from './emit.ts';
import { Identifiers } from './identifiers.ts';
import type { LearnedAction } from './learn.ts';
import { literal } from './literals.ts';
import {
  bindingName,
  commentLines,
  MAX_INIT_LENGTH,
  modelsText,
  type Skeleton,
  type SkeletonInput,
  type Stub,
  stubsOf,
  testText,
} from './stubs.ts';
import { member, propertyName, quoted } from './syntax.ts';

/** The names that the generated files use themselves. */
const TAKEN =
  'init anyBinding asNames asNumbers constant s a toTla MODEL_VALUES Tla TlaValue Specified'.split(
    ' ',
  );

export function pureSkeleton(input: SkeletonInput): Skeleton {
  const emitter = new Emitter(input.learned);
  const scope = new Identifiers([...TAKEN, ...emitter.exported()]);
  const stubs = stubsOf(input.learned, emitter, (action) => scope.add(action));
  const exported = bindingName(input, scope);
  return {
    code: codeText(input, emitter, stubs),
    binding: bindingText(input, emitter, stubs, exported),
    test: testText(input, exported),
  };
}

function codeText(input: SkeletonInput, emitter: Emitter, stubs: readonly Stub[]): string {
  const functions = stubs.map((stub) => {
    const declared = ['state: State', ...stub.parameters.map((p) => `${p.name}: ${p.type}`)];
    return [
      ...commentLines(input, stub),
      `export function ${stub.identifier}(${declared.join(', ')}): State | undefined {`,
      `  return notWritten(${[quoted(stub.action), 'state', ...stub.parameters.map((p) => p.name)].join(', ')});`,
      '}',
    ].join('\n');
  });
  const states = initialText(input, emitter);
  const used = emitter.namesIn([
    states ?? '',
    ...stubs.flatMap((stub) => stub.parameters.map((p) => p.type)),
  ]);
  return `/**
 * The code for ${input.spec}. Each action is a pure function that returns the next state, or undefined if the action is not enabled.
 * Replace each \`notWritten\`. The test names the one to write next.
 *
 * If your code is an object that changes its state, use \`lockstep init --from SPEC --live\` instead. Do not rebuild or copy the object
 * in these functions, because that hides bugs such as two fields that share one Set.
 */
import { notWritten } from 'lockstep-consensus/conformance';
import type { ${[...used, 'State as Specified'].sort().join(', ')} } from '../types.ts';

/** This starts as the specification's state. You can use any immutable data, and map it to the variables in binding.ts. */
export type State = Specified;

/** The initial states${states === undefined ? '' : ', for the constants of the first model'}. */
export function init(): readonly State[] {
  return ${states ?? "notWritten('init')"};
}

${functions.join('\n\n')}
`;
}

/** The array of initial states, or undefined if it would be too long. */
function initialText(
  { learned, heap, initial }: SkeletonInput,
  emitter: Emitter,
): string | undefined {
  if (initial === undefined) return undefined;
  const states = initial.map((values) => {
    const fields = learned.variables.map(
      (v, i) => `${propertyName(v.name)}: ${literal(heap, emitter, values[i] ?? 0, v.shape)}`,
    );
    return `{ ${fields.join(', ')} }`;
  });
  const isShort = states.join().length <= MAX_INIT_LENGTH;
  return isShort ? `[\n${states.map((s) => `    ${s},`).join('\n')}\n  ]` : undefined;
}

function bindingText(
  input: SkeletonInput,
  emitter: Emitter,
  stubs: readonly Stub[],
  exported: string,
): string {
  const { learned, name, spec, modelValues } = input;
  const builders = new Builders(emitter, modelValues);
  const listed = learned.actions.map((action) => listText(action, input, emitter)).join('\n');
  const variables = learned.variables.map(
    (v) => `      ${propertyName(v.name)}: (s) => ${builders.build(v.shape, member('s', v.name))},`,
  );
  const cases = stubs.map(({ action, identifier, parameters }) => {
    return `        case ${quoted(action)}:\n          return ${identifier}(${['s', ...parameters.map((p) => p.argument)].join(', ')});`;
  });
  const renamed = stubs
    .filter((s) => s.identifier !== s.action)
    .map((s) => `[${quoted(s.action)}, ${quoted(s.identifier)}]`);
  const body = `export const ${exported} = anyBinding<State, Action, Variable>({
  protocol: ${quoted(name)},
  spec: ${quoted(spec)},
  models: ${modelsText(input)},

  // \`actions\` also lists the disabled actions, because the check finds a missing guard by trying them.
  code: (${listed.includes('(constant(') ? 'constant' : ''}) => ({
    init,
    actions: () => [
${listed}
    ],
    next: (s, a) => {
      switch (a.type) {
${cases.join('\n')}
      }
    },
  }),

  // The value of each variable in a state of the code, and the specification's step for each action.
  refinement: (t) => ({
    variables: {
${variables.join('\n')}
    },
    actions: {
${stubs.map((stub) => stepText(stub, builders)).join('\n')}
    },
  }),

  // The function that a report points to.
  source: (name) => ({ file: ${quoted(`src/${name}.ts`)}, ${renamed.length === 0 ? 'name' : `name: new Map<string, string>([${renamed.join(', ')}]).get(name) ?? name`} }),
});
`;
  const needsToTla = /\btoTla\(t, /.test(body);
  const helpers = ['asNames', 'asNumbers', 'notWritten'].filter((f) => body.includes(`${f}(`));
  const imported = ['anyBinding', ...helpers, ...(needsToTla ? ['type Tla', 'type TlaValue'] : [])];
  const code = [...stubs.map((s) => s.identifier), 'init'].sort();
  const types = emitter.namesIn(
    learned.actions.flatMap((a) => a.parameters.map((p) => valuesText(p, input, emitter))),
  );
  return `/** Maps the states and actions of src/${name}.ts to ${spec}. */
import { ${imported.join(', ')} } from 'lockstep-consensus/conformance';
import { ${code.join(', ')}, type State } from './src/${name}.ts';
import type { ${['Action', 'Variable', ...types].sort().join(', ')} } from './types.ts';

${needsToTla ? `${toTlaText(modelValues)}\n\n` : ''}${body}`;
}

/** Generates the entry of `refinement.actions` for an action. */
function stepText({ action, variants, parameters }: Stub, builders: Builders): string {
  const values = variants
    .flatMap((variant) => variant.parameters)
    .map((p) => builders.build(p.shape, member('a', fieldName(p.name))));
  const list =
    variants.length > 1
      ? 'Object.values(a).slice(1).map((x) => toTla(t, x))'
      : `[${values.join(', ')}]`;
  return `      ${propertyName(action)}: (${parameters.length === 0 ? '' : 'a'}) => [{ name: ${quoted(action)}, parameters: ${list} }],`;
}

/**
 * Generates the expression that lists an action's instances. Each parameter ranges over the same
 * constant as in the specification.
 */
function listText(
  { name, parameters }: LearnedAction,
  input: SkeletonInput,
  emitter: Emitter,
): string {
  if (parameters.length === 0) return `      { type: ${quoted(name)} },`;
  const scope = new Identifiers(['constant', 'asNames', 'asNumbers']);
  const named = parameters.map((p) => ({
    field: fieldName(p.name),
    variable: scope.add(p.name),
    values: valuesText(p, input, emitter),
  }));
  const fields = named.map(({ field, variable }) =>
    field === variable ? field : `${propertyName(field)}: ${variable}`,
  );
  const text = named.reduceRight(
    (inner, { variable, values }, i) =>
      `${values}.${i === named.length - 1 ? 'map' : 'flatMap'}((${variable}) => ${inner})`,
    `({ ${[`type: ${quoted(name)}`, ...fields].join(', ')} }) as const`,
  );
  return `      ...${text},`;
}

function valuesText(
  { shape, values = new Set() }: LearnedAction['parameters'][number],
  { learned, heap, constantOf }: SkeletonInput,
  emitter: Emitter,
): string {
  const constant = constantOf(values);
  const type = emitter.type(shape);
  const anyName = ['string', ...learned.nameSets.map((set) => emitter.nameOf(set.name))];
  const isName =
    shape.models.size + shape.strings.size > 0 &&
    emitter.isObjectKey(shape) &&
    type.split(' | ').some((t) => anyName.includes(t));
  if (constant !== undefined && type === 'number')
    return `asNumbers(constant(${quoted(constant)}))`;
  if (constant !== undefined && isName) return `asNames(constant(${quoted(constant)}))`;
  return `Array.of<${type}>(${[...values].map((v) => literal(heap, emitter, v, shape)).join(', ')})`;
}
