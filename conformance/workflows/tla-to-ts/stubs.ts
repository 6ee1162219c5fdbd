/**
 * The parts that both kinds of starter project share: the input, the stubs for the actions, and the
 * test.
 */
import type { Heap } from '../../checker/index.ts';
import { fieldName } from '../../runner/index.ts';
import { groupBy, member, quoted } from '../../support/index.ts';
import type { Emitter } from './emit.ts';
import { camel, Identifiers } from './identifiers.ts';
import type { Learned, LearnedAction, LearnedActions } from './learn.ts';

export interface SkeletonInput {
  readonly learned: Learned;
  readonly heap: Heap;
  /** The name of the project's files and of its binding, such as `fair-lock`. */
  readonly name: string;
  /** The path of the specification, relative to the project's folder. */
  readonly spec: string;
  readonly models: readonly {
    readonly name: string;
    readonly config: string;
    readonly size: string;
  }[];
  /** The number of initial states. */
  readonly startCount: number;
  /** One initial state, if possible one in which a step is enabled. */
  readonly start: readonly number[];
  /**
   * Returns the lines of an action's doc comment. The first one is its location in the
   * specification.
   */
  readonly about: (action: string) => readonly string[];
}

/** The generated `src/NAME.ts`, `binding.ts` and `test/NAME.test.ts`. */
export interface Skeleton {
  readonly code: string;
  readonly binding: string;
  readonly test: string;
}

/** Initial values that need more characters than this are left for the user to write. */
export const MAX_INIT_LENGTH = 1500;

/** The function or method for one name of an action. */
export interface Stub {
  readonly action: string;
  readonly identifier: string;
  /**
   * The action once for each parameter list. A specification can use a name with and without
   * parameters, or in two instances.
   */
  readonly variants: readonly LearnedAction[];
  /**
   * `argument` reads the parameter from the action `a`. With several variants, the only parameter
   * is the action itself.
   */
  readonly parameters: readonly {
    readonly name: string;
    readonly type: string;
    readonly argument: string;
  }[];
}

/** @param identify returns the identifier for an action's name */
export function stubsOf(
  { actions }: LearnedActions,
  emitter: Emitter,
  identify: (action: string) => string,
): readonly Stub[] {
  return [...groupBy(actions, (a) => a.name)].map(([action, variants]) => {
    const scope = new Identifiers(['state']);
    const parameters =
      variants.length > 1
        ? [
            {
              name: 'action',
              type: `Extract<${emitter.handlerType()}, { type: ${quoted(action)} }>`,
              argument: 'a',
            },
          ]
        : variants
            .flatMap((variant) => variant.parameters)
            .map((p) => ({
              name: scope.add(p.name),
              type: emitter.type(p.shape),
              argument: member('a', fieldName(p.name)),
            }));
    return { action, identifier: identify(action), variants, parameters };
  });
}

/** The lines of a stub's doc comment. */
export function commentLines(
  { learned, about }: SkeletonInput,
  { action }: Stub,
): readonly string[] {
  const [place, ...hints] = about(action);
  const first = `${learned.module}!${action}, ${place}`;
  return hints.length === 0
    ? [`/** ${first} */`]
    : ['/**', ...[first, ...hints].map((line) => ` * ${line}`), ' */'];
}

export function modelsText({ models }: SkeletonInput): string {
  const lines = models.map(
    (m) => `    { name: ${quoted(m.name)}, config: ${quoted(m.config)}, size: ${quoted(m.size)} },`,
  );
  return `[\n${lines.join('\n')}\n  ]`;
}

/**
 * Returns the name under which `binding.ts` exports the binding.
 * @param scope the identifiers of that file
 */
export function bindingName({ name }: SkeletonInput, scope: Identifiers): string {
  const wanted = camel(name);
  // The test file imports the binding beside these two functions.
  return scope.add(['test', 'expectLockstep'].includes(wanted) ? `${wanted}Binding` : wanted);
}

export function testText({ learned }: SkeletonInput, binding: string): string {
  return `import { expectLockstep } from 'lockstep-consensus/vitest';
import { test } from 'vitest';
import { ${binding} } from '../binding.ts';

test('the code matches ${learned.module} in every reachable state', async () => {
  await expectLockstep(${binding});
}, 60_000);
`;
}
