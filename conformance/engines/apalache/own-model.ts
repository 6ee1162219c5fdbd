/** Builds Apalache's model for Lockstep's own checker, which gives a second opinion. */
import {
  buildModel,
  type Config,
  definition,
  type Expr,
  equationsOf,
  Heap,
  levelOf,
  loadModule,
  type Model,
  type OpSym,
  type ResolvedModule,
  TlaError,
} from '../../checker/index.ts';
import type { Question } from '../engine.ts';
import { moduleReader, sourceOf } from '../sources.ts';
import { asApalacheReads } from './config.ts';

/** Apalache's operators that stand for any value. The other engines give them one fixed value. */
const SYMBOLIC: readonly string[] = ['Gen', 'Guess'];

/**
 * @param words the words of the definitions that Apalache got
 * @returns the reason if Lockstep cannot run the model
 */
export function sameModel(
  question: Question,
  config: Config,
  cinit: string | undefined,
  words: ReadonlySet<string>,
): Model | string {
  const spec = sourceOf(question.spec);
  if (spec === undefined) return 'the specification cannot be read';
  try {
    const loaded = loadModule(spec, moduleReader(question));
    const module = loaded.written ?? loaded;
    const symbolic = SYMBOLIC.find((name) => words.has(name) && module.has('Apalache'));
    if (symbolic !== undefined) return `only Apalache can evaluate ${symbolic}`;
    return withInvariants(withDefinedConstants(module, config, cinit), config);
  } catch (error) {
    if (!(error instanceof TlaError)) throw error;
    return error.message;
  }
}

/**
 * Apalache replaces `Name` by `OVERRIDE_Name`, and takes further constants from the operator
 * `cinit`. Only its equations give a constant one value. @throws TlaError
 */
function withDefinedConstants(
  module: ResolvedModule,
  config: Config,
  cinit: string | undefined,
): Model {
  const overrides = module.allDefinitions.flatMap((op): readonly [string, OpSym][] => {
    const name = /^OVERRIDE_(\w+)$/.exec(op.name)?.[1] ?? '';
    return module.lookup(name) === undefined ? [] : [[name, op]];
  });
  const initializer = module.lookup(cinit ?? 'CInit');
  const body = initializer?.k === 'op' ? initializer.body : undefined;
  const configured = [...config.assignments, ...config.replacements].map(({ name }) => name);
  const equations = (body === undefined ? [] : equationsOf(body))
    .filter(({ constant }) => !configured.includes(constant))
    .map(({ constant, value }): [string, OpSym] => [
      constant,
      definition(`${constant} in ${initializer?.name}`, [], value, value.loc),
    ]);
  const defined = new Map([...equations, ...overrides]);

  const open = module.constants.find(
    ({ name }) => !defined.has(name) && !configured.includes(name),
  );
  if (open !== undefined && body !== undefined)
    throw new TlaError('unsupported', `${initializer?.name} has no equation for ${open.name}`);

  const isKept = ({ name }: { readonly name: string }): boolean => !defined.has(name);
  const lookup: ResolvedModule['lookup'] = (name) =>
    module.lookup(name) ?? [...defined.values()].find((op) => op.name === name);
  const replacements = [...defined].map(([name, { name: by, loc }]) => ({
    name,
    module: undefined,
    by,
    loc,
  }));
  return buildModel(
    { ...module, lookup },
    {
      ...asApalacheReads(config),
      assignments: config.assignments.filter(isKept),
      replacements: [...config.replacements.filter(isKept), ...replacements],
      invariants: [],
      properties: [],
      postconditions: [],
      possible: [],
      alias: undefined,
    },
    new Heap(),
  );
}

/** Adds the invariants. Apalache also takes an action, which must hold in every step. */
function withInvariants(model: Model, config: Config): Model | string {
  const { module } = model;
  const formulas: { readonly name: string; readonly x: Expr }[] = [];
  for (const { name, loc } of config.invariants) {
    const op = module.lookup(name);
    if (op?.k !== 'op' || op.params.length > 0) return `${name} is no formula of states or steps`;
    formulas.push({ name, x: { k: 'call', op, args: [], loc } });
  }
  const variables = module.variables.map((sym): Expr => ({ k: 'ref', sym, loc: sym.loc }));
  return {
    ...model,
    invariants: formulas.filter(({ x }) => levelOf(x) <= 1),
    impliedActions: formulas
      .filter(({ x }) => levelOf(x) > 1)
      .map(({ name, x }) => ({
        name,
        action: x,
        sub: { k: 'tuple', items: variables, loc: x.loc },
      })),
  };
}
