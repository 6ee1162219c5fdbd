/** The options that `pureBinding` and `liveBinding` share, and the validation of options. */
import { asRecord } from '../../../src/core/assert.ts';
import type { Tagged } from '../../../src/core/index.ts';
import type { Accepted } from '../notes/gaps.ts';
import type { Binding, BoundModel } from './binding.ts';
import { BindingError, type BindingProblem, suggestion } from './binding-problem.ts';

export interface BindingOptions {
  /** The path of the specification. */
  readonly spec: string;
  /** The name in reports. The default is the name of the specification. */
  readonly protocol?: string | undefined;
  /**
   * The default is one model, with the `.cfg` file that is named after the specification. A model's
   * default size is `default`.
   */
  readonly models?:
    | readonly (Omit<BoundModel, 'size'> & Partial<Pick<BoundModel, 'size'>>)[]
    | undefined;
  /**
   * Where the code is, for reports: `file` or `file#function`, or one of these for each action,
   * with `*` for the others.
   */
  readonly source?: string | { readonly [action: string]: string } | undefined;
  /**
   * The variables that `read` leaves out. It must return all others. A trace binding may also list
   * fields, such as `accounts[*].history`.
   */
  readonly omit?: readonly string[] | undefined;
  /** The gaps that do not make a check incomplete. A check prints the names to list. */
  readonly accept?: Accepted | undefined;
}

/**
 * The parts of a binding that follow from these options.
 * @throws BindingError if there are problems
 */
export function commonParts(
  options: BindingOptions,
  problems: readonly BindingProblem[],
): Pick<Binding<unknown, Tagged>, 'protocol' | 'spec' | 'models' | 'accept' | 'source'> {
  const { spec, accept } = options;
  const name = String(spec).replace(/^.*[\\/]|\.tla$/g, '');
  const protocol = options.protocol ?? name;
  if (problems.length > 0)
    throw new BindingError(typeof spec === 'string' ? protocol : 'the system', problems);

  const models = (options.models ?? [{ name: 'default', config: `${name}.cfg` }]).map(
    (model): BoundModel => ({ size: model.walks === undefined ? 'default' : 'walks', ...model }),
  );
  return { protocol, spec, models, accept, source: (action) => sourceOf(options.source, action) };
}

function sourceOf(
  source: BindingOptions['source'],
  action: string,
): { readonly file: string; readonly name: string } {
  const place =
    typeof source === 'object'
      ? Object.hasOwn(source, action)
        ? source[action]
        : source['*']
      : source;
  const [file = '', name = action] = (place ?? '').split(/#(.*)/);
  return { file, name };
}

export type FieldRule = readonly [expected: string, test: (x: unknown) => boolean];

const isText = (x: unknown): boolean => typeof x === 'string' && x !== '';
export const isTexts = (x: unknown): boolean =>
  Array.isArray(x) && x.every((item) => typeof item === 'string');
export const fieldsOf = (x: unknown): Readonly<Record<string, unknown>> =>
  typeof x === 'object' && x !== null ? asRecord(x) : {};
export const hasTexts = (x: unknown, ...names: readonly string[]): boolean =>
  names.every((name) => isText(fieldsOf(x)[name]));
export const FUNCTION: FieldRule = ['a function', (x) => typeof x === 'function'];
/** `anyBinding` checks the kinds and their names. */
export const ACCEPT: FieldRule = [
  "an object with the names for each kind of gap, such as { untaken: ['Cancel'] }",
  (x) => typeof x === 'object',
];
export const HANDLERS: FieldRule = [
  'an object with a function for each action',
  (x) =>
    !Array.isArray(x) &&
    Object.keys(fieldsOf(x)).length > 0 &&
    Object.values(fieldsOf(x)).every(FUNCTION[1]),
];

export const oneOf = (...values: readonly unknown[]): FieldRule => [
  values.join(' or '),
  (x) => values.includes(x),
];

export const BINDING_RULES: Readonly<Record<keyof BindingOptions, FieldRule>> = {
  spec: [
    'the path of the specification. To replay ITF traces without one, use traceBinding, or "spec": null in JSON',
    isText,
  ],
  protocol: ['a name', isText],
  models: [
    'a list of objects with a name and a config',
    (x) => Array.isArray(x) && x.every((model) => hasTexts(model, 'name', 'config')),
  ],
  source: [
    'a file, or an object with a file for each action',
    (x) => isText(x) || (typeof x === 'object' && isTexts(Object.values(x ?? [0]))),
  ],
  omit: ['a list of the variables that `read` leaves out', isTexts],
  accept: ACCEPT,
};

export const say = (name: string, text: string): BindingProblem => ({
  at: [name],
  text: `${name} ${text}`,
});

/** The fields that are unknown, wrong or missing. */
export function fieldProblems(
  options: object,
  rules: Readonly<Record<string, FieldRule>>,
  required: readonly string[],
): readonly BindingProblem[] {
  const given = new Map(Object.entries(options).filter(([, value]) => value !== undefined));
  const wrong = [...given].flatMap(([name, value]) => {
    const rule = Object.hasOwn(rules, name) ? rules[name] : undefined;
    if (rule === undefined)
      return [say(name, `is not a field of this binding${suggestion(name, Object.keys(rules))}`)];
    return rule[1](value) ? [] : [say(name, `must be ${rule[0]}`)];
  });
  return [
    ...wrong,
    ...required
      .filter((name) => !given.has(name))
      .map((name) => say(name, `is missing: it must be ${rules[name]?.[0]}`)),
  ];
}
