/** Converts a TLC configuration to the one that Apalache gets. */
import { type CfgName, type CfgValue, type Config, TlaError } from '../../checker/index.ts';
import { type ByName, checksNamed } from '../engine.ts';
import type { DeclaredTypes } from './types.ts';

/**
 * Overrides the configuration with the operators that the caller names.
 * @throws TlaError `config` if only one of `init` and `next` would replace a SPECIFICATION
 */
export function amended(config: Config, { init, next, inv }: ByName): Config {
  const loc = { source: config.source, line: 1, col: 1, endLine: 1, endCol: 1 };
  const named = (name: string | undefined): CfgName | undefined =>
    name === undefined ? undefined : { name, loc };
  const { specification } = config;
  if (specification !== undefined && (init === undefined) !== (next === undefined))
    throw new TlaError(
      'config',
      'Only one of the initial predicate and the next-state relation is named, in place of a SPECIFICATION',
      specification.loc,
    );
  return {
    ...config,
    specification: init === undefined ? specification : undefined,
    init: named(init) ?? config.init ?? named(next === undefined ? undefined : 'Init'),
    next: named(next) ?? config.next ?? named(init === undefined ? undefined : 'Next'),
    invariants: inv === undefined ? config.invariants : inv.map((name) => ({ name, loc })),
  };
}

/** Matches the name of an uninterpreted type, whose values are only names. */
const UNINTERPRETED = /^[A-Z_][A-Z0-9_]*$/;

/** The names of the model values that the constants contain. */
export function modelValuesOf(config: Config): ReadonlySet<string> {
  const namesIn = (value: CfgValue): readonly string[] => {
    if (value.k === 'set') return value.items.flatMap(namesIn);
    return value.k === 'model' ? [value.name] : [];
  };
  return new Set(config.assignments.flatMap(({ value }) => namesIn(value)));
}

/**
 * Writes a configuration with only the parts that Apalache supports, because it would silently
 * ignore the rest. Model values get typed names, because Apalache would otherwise treat them as
 * strings. `decodeName` reads these names back.
 * @throws TlaError `unsupported` for module-scoped constants and for operators given as tables
 */
export function configText(config: Config, types: DeclaredTypes | undefined): string {
  for (const { module, loc } of [...config.assignments, ...config.replacements]) {
    if (module !== undefined)
      throw new TlaError(
        'unsupported',
        'Apalache: constants of one module only are not done',
        loc,
        'Apalache: C =[M] v',
      );
  }
  const table = config.assignments.find(({ args }) => args !== undefined);
  if (table !== undefined)
    throw new TlaError(
      'unsupported',
      'Apalache: operators given value by value are not done',
      table.loc,
      'Apalache: F(1) = v',
    );
  const assignments = config.assignments.map(({ name, value }) => {
    return `CONSTANT ${name} = ${valueText(value, types?.constants.get(name))}`;
  });
  const lines = [
    ...named('INIT', config.init),
    ...named('NEXT', config.next),
    ...named('SPECIFICATION', config.specification),
    ...assignments,
    ...config.replacements.map(({ name, by }) => `CONSTANT ${name} <- ${by}`),
    ...config.invariants.map(({ name }) => `INVARIANT ${name}`),
    ...(config.checkDeadlock === undefined
      ? []
      : [`CHECK_DEADLOCK ${config.checkDeadlock ? 'TRUE' : 'FALSE'}`]),
  ];
  return lines.map((line) => `${line}\n`).join('');
}

function named(keyword: string, name: CfgName | undefined): readonly string[] {
  return name === undefined ? [] : [`${keyword} ${name.name}`];
}

function valueText(value: CfgValue, type: string | undefined): string {
  switch (value.k) {
    case 'num':
      return String(value.value);
    case 'str':
      return JSON.stringify(value.value);
    case 'bool':
      return value.value ? 'TRUE' : 'FALSE';
    case 'set': {
      const element = /^Set\((.*)\)$/.exec(type ?? '')?.[1];
      return `{${value.items.map((item) => valueText(item, element)).join(', ')}}`;
    }
    case 'model':
      return type !== undefined && UNINTERPRETED.test(type)
        ? JSON.stringify(`${value.name}_OF_${type}`)
        : value.name;
  }
}

/** The parts of a configuration that Apalache ignores. */
export interface PassedOver {
  /** Properties that the answer does not cover. */
  readonly unchecked: readonly string[];
  /** Constraints that are not applied, so a violation may be outside the model. */
  readonly widened: readonly string[];
}

/**
 * Lists the ignored parts. VIEW, SYMMETRY and ALIAS are not listed, because they do not affect the
 * verdict.
 */
export function passedOver(config: Config): PassedOver {
  return {
    unchecked: [
      ...checksNamed('PROPERTY', config.properties),
      ...checksNamed('POSTCONDITION', config.postconditions),
      ...checksNamed('_POSSIBLE', config.possible),
    ],
    widened: [
      ...checksNamed('CONSTRAINT', config.constraints),
      ...checksNamed('ACTION_CONSTRAINT', config.actionConstraints),
    ],
  };
}

/**
 * The model that Apalache checks. It defaults to Init and Next, and has no constraint or reduction.
 */
export function asApalacheReads(config: Config): Config {
  const behaving =
    config.specification === undefined && config.init === undefined
      ? amended(config, { init: 'Init' })
      : config;
  return { ...behaving, constraints: [], actionConstraints: [], symmetry: [], view: undefined };
}
