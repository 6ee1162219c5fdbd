/** Compiles a condition on steps that is written outside the specification. */
import { type Loc, TlaError, withPlace } from './common/errors.ts';
import { getOrCompute } from './common/memo.ts';
import { compileProgram } from './compile/program/program.ts';
import { plainLayout } from './compile/runtime/layout.ts';
import { type ConstSym, definition, type ParamSym } from './semantics/ir.ts';
import { levelOf } from './semantics/levels.ts';
import { type Model, withoutProperties } from './semantics/model.ts';
import type { AstExpr } from './syntax/ast.ts';
import { parseModule } from './syntax/parser.ts';
import { K_BOOL, TRUE } from './values/kinds.ts';

export interface Condition {
  /** The parameters that it uses. */
  readonly parameters: readonly string[];
  /** @param args a value for each of `parameters` @throws TlaError `evaluation` */
  holds(from: readonly number[], to: readonly number[], args: readonly number[]): boolean;
}

const NAME = 'Condition';
const TEMPORAL = 3;

/**
 * @param text may use the names of the module, primed variables, and the model values
 * @param isParameter tells which other names it may use
 * @throws TlaError
 */
export function compileCondition(
  model: Model,
  text: string,
  isParameter: (name: string) => boolean,
): Condition {
  const { module, heap, modelValues } = model;
  const written = parsed(text);
  const { loc } = written;
  const params = new Map<string, ParamSym>();
  const constants = new Map<string, ConstSym>();
  const x = module.resolve?.(written, (name) => {
    if (isParameter(name)) return getOrCompute(params, name, () => symbol('param', name, loc));
    const isModelValue = modelValues.has(name) && module.lookup(name) === undefined;
    return isModelValue
      ? getOrCompute(constants, name, () => symbol('const', name, loc))
      : undefined;
  });
  if (x === undefined) throw new Error('internal: the module has no scope');
  if (levelOf(x) === TEMPORAL) throw new TlaError('parse', 'It is a temporal formula', loc);

  const op = definition(NAME, [...params.values()], x, loc);
  const added = [...constants.values()].map((sym) => [sym, heap.model(sym.name)] as const);
  const alone: Model = {
    ...withoutProperties(model),
    module: { ...module, lookup: (name) => (name === NAME ? op : module.lookup(name)) },
    values: new Map([...model.values, ...added]),
    init: undefined,
    next: undefined,
    view: undefined,
    constraints: [],
    actionConstraints: [],
  };
  const calls = { actions: [], values: [NAME], next: [] };
  const program = compileProgram(alone, plainLayout(module), { calls, cached: false });

  return {
    parameters: [...params.keys()],
    holds(from, to, args) {
      program.assign(from);
      program.hash();
      program.advance(program.hashA(), program.hashB());
      program.assign(to);
      const value = withPlace(() => program.value(NAME, ...args), program.position);
      if (heap.kind(value) !== K_BOOL)
        throw new TlaError('evaluation', `Its value is ${heap.toText(value)}, not a Boolean`, loc);
      return value === TRUE;
    },
  };
}

function symbol<K>(k: K, name: string, loc: Loc): { k: K; name: string; arity: number; loc: Loc } {
  return { k, name, arity: 0, loc };
}

/** The expression begins a line of its own, so that a bulleted list keeps its columns. */
function parsed(text: string): AstExpr {
  const source = { path: NAME, text: `---- MODULE ${NAME} ----\n${NAME} ==\n${text}\n====\n` };
  const [unit, ...others] = parseModule(source).units;
  if (unit?.k !== 'opDef' || others.length > 0)
    throw new TlaError('parse', 'It is more than one expression');
  return unit.body;
}
