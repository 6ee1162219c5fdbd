/** `liveBinding`, which binds objects with state, async code and child processes. */
import { type AnyBinding, type DerivedBinding, erased } from '../../compare/binding.ts';
import { type BindingProblem, suggestion } from '../../compare/binding-problem.ts';
import { typedAs } from '../../compare/cast.ts';
import {
  BINDING_RULES,
  commonParts,
  type FieldRule,
  FUNCTION,
  fieldProblems,
  fieldsOf,
  HANDLERS,
  hasTexts,
  isTexts,
  say,
} from '../../compare/options.ts';
import type { Relation } from '../../compare/sides.ts';
import type { Spec, SpecTypes } from '../../compare/spec-types.ts';
import type { Action, Fields } from '../contract/contract.ts';
import type { Adapter, AnyAdapter } from '../drivers/adapter.ts';
import { ChildDriver } from '../drivers/child.ts';
import { InProcess } from '../drivers/in-process.ts';
import type { Edge } from '../model/graph.ts';
import { type Description, StatefulModel } from '../model/model.ts';
import { StatefulSides } from '../model/sides.ts';
import type { Command, LiveOptions } from './options.ts';
import type { TypedLiveOptions } from './typed.ts';

/** A binding whose system is live. */
export interface LiveBinding extends AnyBinding {
  readonly live: Description;
}

const TIMEOUT_SECONDS = 10;
const CONCURRENCY = 2;
const SEARCH_OPTIONS = ['key', 'variants'] as const;

/**
 * Binds a system `S` to a specification, with the types that `lockstep codegen --live` has written.
 * `read` must return every variable that `omit` does not list.
 * @param types the generated `SPEC`
 * @throws BindingError if a field is missing or misspelled
 */
export function liveBinding<
  T extends SpecTypes,
  S,
  const Omitted extends string = never,
  const Result extends string = never,
  const Messages extends string = never,
  const R extends Relation | undefined = undefined,
>(
  types: Spec<T>,
  options: TypedLiveOptions<NoInfer<T>, S, Omitted, Result, Messages, R>,
): LiveBinding;
/**
 * Binds a system `S` with actions `A` and constants `C` to a specification.
 * @throws BindingError if a field is missing or misspelled
 * @example
 * import { expectLockstep } from 'lockstep-consensus/vitest';
 *
 * const binding = liveBinding({
 *   spec: 'spec/Counter.tla',
 *   create: () => ({ count: 0 }),
 *   handlers: {
 *     Add(counter, { k }) {
 *       if (counter.count + Number(k) <= 10) counter.count += Number(k);
 *     },
 *     Remove(counter) {
 *       if (counter.count > 0) counter.count -= 1;
 *     },
 *   },
 *   read: ({ count }) => ({ count }),
 * });
 * console.log((await expectLockstep(binding)).states); // => 11
 */
export function liveBinding<S, A extends { readonly type: string } = Action, C = Fields>(
  options: LiveOptions & (Adapter<S, A, C> | Command),
): LiveBinding;
export function liveBinding(...given: readonly [object, object?]): LiveBinding {
  const [first, second] = given;
  return bindingOf(typedAs(second ?? first));
}

function bindingOf(options: LiveOptions & (AnyAdapter | Command)): LiveBinding {
  const parts = commonParts(options, problemsOf(options));
  const { protocol } = parts;
  const live =
    'command' in options ? describeCommand(options) : describeAdapter(typedAs(options), protocol);
  const binding: DerivedBinding<number, Edge> = {
    ...parts,
    relation: live.relation,
    sides: (program) =>
      new StatefulSides(
        program,
        protocol,
        new StatefulModel(program, live, { root: process.cwd() }),
      ),
  };
  return { ...erased(binding), live };
}

function describe({
  network,
  relation,
  timeout,
  deviations,
  replay,
  variants,
  omit,
}: LiveOptions): Omit<Description, 'command' | 'driver'> {
  return {
    relation: network === undefined ? (relation ?? 'identical') : 'refines',
    network,
    timeout: timeout ?? TIMEOUT_SECONDS,
    deviations: deviations ?? [],
    replay,
    variants,
    omit,
  };
}

function describeCommand(options: LiveOptions & Command): Description {
  return {
    ...describe(options),
    command: options.command,
    driver: (setting) => new ChildDriver(options.command, setting),
  };
}

/** Single calls are checked first, and then races. */
function describeAdapter(options: LiveOptions & AnyAdapter, title: string): Description {
  const {
    handlers,
    concurrency = CONCURRENCY,
    network,
    lateTimers,
    returns,
    models = [],
  } = options;
  const isListed = (options.actions ?? network) !== undefined;
  const single: Description = {
    ...describe(options),
    allowsSequences: (options.copy ?? network) === undefined,
    lateTimers,
    neverOverlap: options.neverOverlap,
    returns,
    listsActions: options.actions !== undefined,
    searchOptions: SEARCH_OPTIONS.filter((name) => options[name] !== undefined),
    handlers: {
      title,
      names: Object.keys(handlers),
      isListed,
      hasOtherModels: models.length > 1,
      mayLack: options.relation === 'refines',
    },
    command: undefined,
    driver: (setting) => new InProcess(options, undefined, setting),
  };
  const races: Description = {
    ...single,
    relation: 'refines',
    concurrency,
    driver: (setting) => new InProcess(options, concurrency, setting),
  };
  if (single.allowsSequences) return { ...single, races };
  const { copy: _, ...others } = options;
  const mayRace = network === undefined && concurrency > 1;
  return mayRace ? { ...single, withoutCopy: describeAdapter(others, title) } : single;
}

export function isStateful(binding: AnyBinding): binding is LiveBinding {
  return 'live' in binding;
}

/** Whether the binding's code runs as another program. */
export function isChild(binding: AnyBinding): boolean {
  return isStateful(binding) && binding.live.command !== undefined;
}

/** Timers cannot wait longer than about 24 days. */
export const TIMEOUT: FieldRule = [
  'a number of seconds, at most 1,000,000',
  (x) => typeof x === 'number' && x > 0 && x <= 1e6,
];
export const COMMAND: FieldRule = [
  'a list with the program and its arguments, such as ["go", "run", "./adapter"]',
  (x) => isTexts(x) && hasTexts(x, '0'),
];

const COMMON: Readonly<Record<string, FieldRule>> = {
  ...BINDING_RULES,
  relation: ['identical or refines', (x) => x === 'identical' || x === 'refines'],
  network: [
    'an object with the names `nodes` and `variable`',
    (x) => hasTexts(x, 'nodes', 'variable'),
  ],
  deviations: ['a list of names', isTexts],
  timeout: TIMEOUT,
  replay: ["'recorded'", (x) => x === 'recorded'],
  variants: ['a whole number, at least 1', (x) => Number.isInteger(x) && Number(x) >= 1],
};
const OF_COMMAND: Readonly<Record<string, FieldRule>> = { ...COMMON, command: COMMAND };
const OF_ADAPTER: Readonly<Record<string, FieldRule>> = {
  ...COMMON,
  ...Object.fromEntries(
    ['create', 'read', 'key', 'copy', 'actions', 'teardown'].map((name) => [name, FUNCTION]),
  ),
  returns: [
    "an object such as { variable: 'last.reply', initial: 'none' }",
    (x) => hasTexts(x, 'variable') && 'initial' in fieldsOf(x),
  ],
  handlers: HANDLERS,
  neverOverlap: [
    "a list of pairs of actions, such as [['Close', 'Send']]",
    (x) => Array.isArray(x) && x.every((pair) => isTexts(pair) && pair.length === 2),
  ],
  lateTimers: [
    'the number of milliseconds by which a timer may be late, such as 100',
    (x) => Number.isFinite(x) && Number(x) > 0,
  ],
  clock: ["'virtual'", (x) => x === 'virtual'],
  concurrency: [
    'a whole number from 1 to 6',
    (x) => Number.isInteger(x) && Number(x) >= 1 && Number(x) <= 6,
  ],
};

const CONFLICTS: readonly (readonly [string, string])[] = [
  ...['network', 'replay'].map((name) => [name, 'concurrency'] as const),
  ['copy', 'clock'],
  ['copy', 'lateTimers'],
  ['variants', 'network'],
  ['replay', 'network'],
];

/** Validates the options, because a binding may be JSON or JavaScript. */
function problemsOf(options: object): readonly BindingProblem[] {
  const given = new Map(Object.entries(options).filter(([, value]) => value !== undefined));
  const isCommand =
    given.has('command') ||
    !(given.has('handlers') || [...given.values()].some((value) => typeof value === 'function'));
  const required = ['spec', ...(isCommand ? ['command'] : ['create', 'handlers', 'read'])];
  const conflicts = CONFLICTS.filter((pair) => pair.every((name) => given.has(name)));
  return [
    ...fieldProblems(options, isCommand ? OF_COMMAND : OF_ADAPTER, required),
    ...conflicts.map(([name, other]) => say(name, `cannot be combined with ${other}`)),
    ...unknownInPairs(given.get('neverOverlap'), Object.keys(fieldsOf(given.get('handlers')))),
    ...(given.has('replay') && given.get('relation') === 'refines'
      ? [say('replay', "cannot be combined with the relation 'refines'")]
      : []),
  ];
}

function unknownInPairs(pairs: unknown, handlers: readonly string[]): readonly BindingProblem[] {
  const unknown =
    Array.isArray(pairs) && handlers.length > 0
      ? pairs.flat().filter((name) => !handlers.includes(name))
      : [];
  return unknown.map((name) =>
    say('neverOverlap', `names ${name}, which has no handler${suggestion(String(name), handlers)}`),
  );
}
