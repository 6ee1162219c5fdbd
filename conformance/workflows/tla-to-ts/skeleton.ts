/** Generates a starter project whose code is a pure function for each action. */

import { propertyName, quoted } from '../../support/index.ts';
import { Emitter } from './emit.ts';
import { Identifiers } from './identifiers.ts';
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

/** The names that the generated files use themselves. */
const TAKEN = ['init', 'pureBinding', 'notWritten', 'SPEC', 's', 'a', 'Specified'];

export function pureSkeleton(input: SkeletonInput): Skeleton {
  const emitter = new Emitter(input.learned, 'json');
  const scope = new Identifiers([...TAKEN, ...emitter.exported()]);
  const stubs = stubsOf(input.learned.handled ?? input.learned, emitter, (action) =>
    scope.add(action),
  );
  const exported = bindingName(input, scope);
  return {
    code: codeText(input, emitter, stubs),
    binding: bindingText(input, stubs, exported),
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
  const used = emitter.namesIn(stubs.flatMap((stub) => stub.parameters.map((p) => p.type)));
  const hasSeveral = input.startCount > 1;
  return `/**
 * The code for ${input.spec}. Each action is a pure function that returns the next state, or undefined if the action is not enabled.
 * Replace each \`notWritten\`. The test names the one to write next.
 *
 * If your code is an object that changes its state, use \`lockstep init --from SPEC --live\` instead. Do not rebuild or copy the object
 * in these functions, because that hides bugs such as two fields that share one Set.
 */
import { notWritten } from 'lockstep-consensus/conformance';
import type { ${[...used, 'State as Specified'].sort().join(', ')} } from '../types.ts';

/** This starts as the specification's state. You can use any immutable data, and map it to the variables with \`read\` in binding.ts. */
export type State = Specified;

/** The first state, for ${hasSeveral ? 'each initial state of the specification' : 'the constants of the first model'}. */
export function init(${hasSeveral ? 'first: Specified' : ''}): State {
  return ${initText(input, emitter)};
}

${functions.join('\n\n')}
`;
}

/** The body of `init`. With several initial states, it gets one of them. */
function initText({ learned, heap, start, startCount }: SkeletonInput, emitter: Emitter): string {
  if (startCount > 1) return '{ ...first }';

  const fields = learned.variables.map(
    (v, i) => `${propertyName(v.name)}: ${literal(heap, emitter, start[i] ?? 0, v.shape)}`,
  );
  const text = `{ ${fields.join(', ')} }`;
  return text.length <= MAX_INIT_LENGTH ? text : "notWritten('init')";
}

function bindingText(input: SkeletonInput, stubs: readonly Stub[], exported: string): string {
  const file = `src/${input.name}.ts`;
  const handlers = stubs.map(({ action, identifier, parameters }) => {
    const call = `${identifier}(${['s', ...parameters.map((p) => p.argument)].join(', ')})`;
    return `    ${propertyName(action)}: (${parameters.length === 0 ? 's' : 's, a'}) => ${call},`;
  });
  const renamed = stubs
    .filter(({ action, identifier }) => identifier !== action)
    .map(({ action, identifier }) => `${propertyName(action)}: ${quoted(`${file}#${identifier}`)}`);
  return `/** Connects ${file} to ${input.spec}. */
import { pureBinding } from 'lockstep-consensus/conformance';
import { ${[...stubs.map((s) => s.identifier), 'init'].sort().join(', ')} } from './${file}';
import { SPEC } from './types.ts';

export const ${exported} = pureBinding(SPEC, {
  protocol: ${quoted(input.name)},
  spec: ${quoted(input.spec)},
  models: ${modelsText(input)},

  ${input.startCount > 1 ? 'init: (_, first) => init(first)' : 'init'},

  // The check also tries the disabled actions, because that is how it finds a missing guard.
  // A handler's third argument has the constants of the model.
  handlers: {
${handlers.join('\n')}
  },

  // The function that a report points to.
  source: ${renamed.length === 0 ? quoted(file) : `{ ${renamed.join(', ')}, '*': ${quoted(file)} }`},
});
`;
}
