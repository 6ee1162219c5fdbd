/**
 * `pureBinding`, which binds reducers in plain JavaScript values. Its sides find the
 * specification's steps for each event.
 * See docs/design/runner.md.
 */
import type { Program } from '../../checker/index.ts';
import { type AnyBinding, erased } from '../compare/binding.ts';
import { BindingError, type BindingProblem } from '../compare/binding-problem.ts';
import { typedAs } from '../compare/cast.ts';
import type { Fields } from '../compare/json-fields.ts';
import {
  BINDING_RULES,
  commonParts,
  type FieldRule,
  FUNCTION,
  fieldProblems,
  HANDLERS,
  oneOf,
  say,
} from '../compare/options.ts';
import type { Spec, SpecTypes } from '../compare/spec-types.ts';
import { Cluster } from './cluster.ts';
import { NETWORK_KINDS } from './network.ts';
import type { AnyOptions, NodeCode, Options, Role, Roles, Untyped } from './options.ts';
import { Reducer } from './reducer.ts';
import { Setting } from './setting.ts';
import { InferringSides } from './sides.ts';
import { type Input, isObject, type System } from './system.ts';

/**
 * Binds a reducer, a function for each action, or nodes that send messages.
 * @param types the `SPEC` that `lockstep codegen --live` has written
 * @throws BindingError if a field is missing or misspelled
 */
export function pureBinding<
  T extends SpecTypes,
  S,
  E = T['action'],
  R extends Roles = Roles,
  const Omitted extends keyof T['read'] = never,
>(types: Spec<T>, options: Options<NoInfer<T>, S, E, R, Omitted>): AnyBinding;
/**
 * The same without generated types. `C` has the specification's constants.
 * @example
 * import { expectLockstep } from 'lockstep-consensus/vitest';
 *
 * const binding = pureBinding({
 *   spec: 'spec/Counter.tla',
 *   init: () => ({ count: 0 }),
 *   handlers: {
 *     Add: (s, { k }) => (s.count + Number(k) > 10 ? s : { count: s.count + Number(k) }),
 *     Remove: (s) => (s.count > 0 ? { count: s.count - 1 } : s),
 *   },
 * });
 * console.log((await expectLockstep(binding)).states); // => 11
 */
export function pureBinding<S, E = Fields, C = Fields, R extends Roles = Roles>(
  options: Options<Untyped<C>, S, E, R, string>,
): AnyBinding;
export function pureBinding(...given: readonly [object, object?]): AnyBinding {
  const options = typedAs<AnyOptions>(given[1] ?? given[0]);
  const parts = commonParts(options, problemsOf(options));
  const settingOf = (program: Program, onDefinition?: (name: string) => unknown): Setting =>
    new Setting(parts.protocol, options, program, onDefinition);
  const systemOf = (setting: Setting): System =>
    'roles' in options ? new Cluster(options, setting) : new Reducer(options, setting);

  const relation = options.relation ?? 'refines';

  return erased<unknown, Input, string>({
    ...parts,
    relation,
    code: (constant, program) => systemOf(settingOf(program, constant)),
    sides(program, code) {
      const setting = settingOf(program);
      // A caller may wrap the code, for example to start it in another state.
      const system = code instanceof Cluster || code instanceof Reducer ? code : systemOf(setting);
      const binding = { ...parts, relation, omit: options.omit ?? [] };
      return new InferringSides(binding, setting, system, code ?? system);
    },
  });
}

const EVENTS: FieldRule = [
  'a list, or a function that returns one',
  (x) => Array.isArray(x) || typeof x === 'function',
];

const STEPS: FieldRule = [
  'an object with a function for each kind of event, or one function for all',
  (x) =>
    typeof x === 'function' ||
    (isObject(x) && !Array.isArray(x) && Object.values(x).every(EVENTS[1])),
];

const COMMON = { ...BINDING_RULES, relation: oneOf('identical', 'refines') };

function problemsOf(options: AnyOptions): readonly BindingProblem[] {
  if ('roles' in options) {
    const functions = { roles: FUNCTION, messages: FUNCTION, read: FUNCTION };
    const rules = { ...functions, network: oneOf(...NETWORK_KINDS) };
    return fieldProblems(options, { ...COMMON, ...rules }, ['spec', 'roles', 'read']);
  }

  const functions = { init: FUNCTION, step: FUNCTION, read: FUNCTION };
  const rules = { ...COMMON, ...functions, handlers: HANDLERS, events: EVENTS, steps: STEPS };
  const isReducer = options.step !== undefined;
  return [
    ...fieldProblems(options, rules, ['spec', 'init', isReducer ? 'events' : 'handlers']),
    ...(isReducer && options.handlers ? [say('step', 'cannot be combined with handlers')] : []),
  ];
}

type Name = string | number;

type NameIn<Names> = Name & (Names extends readonly (infer One)[] ? One : Names);

const OF_NODE: Readonly<Record<string, FieldRule>> = {
  init: FUNCTION,
  step: FUNCTION,
  events: EVENTS,
  receive: FUNCTION,
  restart: FUNCTION,
  steps: STEPS,
};

/**
 * Describes the nodes with these names, which all run the same code. `read` gets their states by
 * name. For a single name, such as that of a coordinator, it gets the state itself.
 * @throws BindingError if a field is missing or misspelled
 * @example
 * const echo = role(['a', 'b'], {
 *   init: () => ({ seen: 0 }),
 *   step: (s, _: { type: 'Ping' }) => ({ state: { seen: s.seen + 1 }, messages: [] }),
 * });
 * console.log(echo.names); // => [ 'a', 'b' ]
 */
export function role<
  Names extends Name | readonly Name[],
  S,
  E,
  Sent = never,
  Received = Sent,
  First = Fields,
  const Got extends E = E,
  const Own extends E = E,
>(
  names: Names,
  code: NodeCode<NameIn<Names>, S, E, Sent, Received, First, Got, Own>,
): Role<Names extends Name ? S : Readonly<Record<NameIn<Names>, S>>, Sent> {
  const isName = (x: unknown): boolean => typeof x === 'string' || typeof x === 'number';
  const problems = [
    ...([names].flat().every(isName) ? [] : [say('role', 'needs a name or a list of names first')]),
    ...fieldProblems(isObject(code) ? code : {}, OF_NODE, ['init', 'step']),
  ];
  if (problems.length > 0) throw new BindingError(`the role of ${String(names)}`, problems);
  return { names, code: typedAs(code) };
}
