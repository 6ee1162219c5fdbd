/** Generates a starter project whose code is a class with a method for each action. */

import { propertyName, quoted } from '../../support/index.ts';
import { Emitter } from './emit.ts';
import { camel, Identifiers } from './identifiers.ts';
import type { Shape } from './learn.ts';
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

interface Class {
  readonly name: string;
  /** A field for each variable, in the order of the specification. */
  readonly fields: readonly {
    readonly variable: string;
    readonly identifier: string;
    readonly shape: Shape;
  }[];
  readonly methods: readonly Stub[];
}

export function liveSkeleton(input: SkeletonInput): Skeleton {
  const { learned } = input;
  const emitter = new Emitter(learned, 'json');
  const scope = new Identifiers(['liveBinding', 'SPEC', 'constants', ...emitter.exported()]);
  // An object with a method `then` would be mistaken for a promise.
  const members = new Identifiers([], ['constructor', 'constants', 'then']);
  const system: Class = {
    name: scope.add(learned.module.replace(/^./, (letter) => letter.toUpperCase())),
    fields: learned.variables.map(({ name, shape }) => ({
      variable: name,
      identifier: members.add(name),
      shape,
    })),
    methods: stubsOf(learned.handled ?? learned, emitter, (action) =>
      members.add(methodName(action)),
    ),
  };
  const exported = bindingName(input, scope);
  return {
    code: codeText(input, emitter, system),
    binding: bindingText(input, system, exported),
    test: testText(input, exported),
  };
}

/** Converts "TMCommit" to "tmCommit", and "send_ack" to "sendAck". */
function methodName(action: string): string {
  return camel(action).replace(/^[A-Z]+(?![a-z])|^[A-Z]/, (letters) => letters.toLowerCase());
}

function codeText(
  input: SkeletonInput,
  emitter: Emitter,
  { name, fields, methods }: Class,
): string {
  const declarations = fields.map(({ variable, identifier, shape }, i) => {
    const value = literal(input.heap, emitter, input.start[i] ?? 0, shape);
    const initial =
      value.length <= MAX_INIT_LENGTH
        ? value
        : `notWritten(${quoted(`The initial value of ${variable}`)})`;
    return `  ${identifier}: ${emitter.type(shape)} = ${initial};`;
  });
  const stubs = methods.map((method) => {
    const { action, identifier, parameters } = method;
    const lines = [
      ...commentLines(input, method),
      `${identifier}(${parameters.map((p) => `${p.name}: ${p.type}`).join(', ')}): void {`,
      `  notWritten(${[quoted(action), ...parameters.map((p) => p.name)].join(', ')});`,
      '}',
    ];
    return lines.map((line) => `  ${line}`).join('\n');
  });
  const types = [
    ...fields.map((f) => emitter.type(f.shape)),
    ...methods.flatMap((m) => m.parameters.map((p) => p.type)),
  ];
  return `/**
 * The code for ${input.spec}. Each action is a method, which may be async. If the action is not enabled, the method must change nothing.
 * Replace each \`notWritten\`. The test names the one to write next.
 */
import { notWritten } from 'lockstep-consensus/conformance';
import type { ${emitter
    .namesIn(['Constants', ...types])
    .toSorted()
    .join(', ')} } from '../types.ts';

export class ${name} {
  // These fields start as the specification's variables, in ${input.startCount === 1 ? 'the' : 'one'} initial state of the first model.
  // You can use any other fields, and map them to the variables in binding.ts.
${declarations.join('\n')}

  readonly constants: Constants;

  constructor(constants: Constants) {
    this.constants = constants;
  }

${stubs.join('\n\n')}
}
`;
}

function bindingText(
  input: SkeletonInput,
  { name, fields, methods }: Class,
  exported: string,
): string {
  const file = `src/${input.name}.ts`;
  const handlers = methods.map(({ action, identifier, parameters }) => {
    const call = `system.${identifier}(${parameters.map((p) => p.argument).join(', ')})`;
    return `    ${propertyName(action)}: (${parameters.length === 0 ? 'system' : 'system, a'}) => ${call},`;
  });
  const renamed = methods
    .filter(({ action, identifier }) => identifier !== methodName(action))
    .map(({ action, identifier }) => `${propertyName(action)}: ${quoted(`${file}#${identifier}`)}`);
  return `/** Connects ${file} to ${input.spec}. If you already have a class, import it instead, and adapt the fields below. */
import { liveBinding } from 'lockstep-consensus/live';
import { ${name} } from './${file}';
import { SPEC } from './types.ts';

export const ${exported} = liveBinding(SPEC, {
  protocol: ${quoted(input.name)},
  spec: ${quoted(input.spec)},
  models: ${modelsText(input)},

  create: (constants) => new ${name}(constants),

  // The check also tries the disabled actions, because that is how it finds a missing guard.
  handlers: {
${handlers.join('\n')}
  },

  // The specification's variables. A set can be an array or a Set, and a function can be an object or a Map.
  read: (system) => ({
${fields.map(({ variable, identifier }) => `    ${propertyName(variable)}: system.${identifier},`).join('\n')}
  }),

  // Reports point to the method that is named after the action.
  source: ${renamed.length === 0 ? quoted(file) : `{ ${renamed.join(', ')}, '*': ${quoted(file)} }`},
});
`;
}
