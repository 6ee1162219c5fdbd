/** Macros: each call becomes the statements of the macro, with the arguments for the parameters. */
import type { Expression } from './expression.ts';
import { Mistake, type Place } from './mistake.ts';
import {
  type Assignment,
  type Block,
  block,
  type Macro,
  mapBlocks,
  mapExpressions,
  type Statement,
} from './tree.ts';

type Arguments = ReadonlyMap<string, Expression>;

export function expandMacros(
  statements: readonly Statement[],
  macros: readonly Macro[],
): readonly Statement[] {
  const within = ({ first }: Block): Block => block(expandMacros(first, macros));
  return statements.flatMap((statement) =>
    statement.kind === 'macro' ? expanded(statement, macros) : mapBlocks(statement, within),
  );
}

function expanded(
  call: Extract<Statement, { kind: 'macro' }>,
  macros: readonly Macro[],
): readonly Statement[] {
  const macro = macros.findLast(({ name }) => name === call.name);
  if (macro === undefined) throw new Mistake(`There is no macro ${call.name}`, call.at);
  if (macro.params.length !== call.args.length)
    throw new Mistake(
      `The macro ${call.name} takes ${macro.params.length} arguments, not ${call.args.length}`,
      call.at,
    );
  const args: Arguments = new Map(call.args.map((arg, i) => [macro.params[i] ?? '', arg]));
  const [first, ...others] = macro.body.map((statement) => filled(statement, args, call.at));
  return first === undefined ? [] : [{ ...first, label: call.label }, ...others];
}

/** Instantiates a macro's statement for one call. */
function filled(statement: Statement, args: Arguments, call: Place): Statement {
  const at: Place = { line: statement.at.line, col: statement.at.col, call };
  if (statement.kind === 'assign')
    return {
      ...statement,
      at,
      parts: statement.parts.map((part) => assigned(part, args, { ...part.at, call })),
    };
  const own = mapExpressions({ ...statement, at }, (expression) =>
    expression.normalized().with(args, true),
  );
  return mapBlocks(own, ({ first }) => block(first.map((inner) => filled(inner, args, call))));
}

/** The parameter may be the variable that is assigned to; the argument may then have an index. */
function assigned(part: Assignment, args: Arguments, at: Place): Assignment {
  const value = part.value.normalized().with(args, true);
  const index = part.index.isEmpty ? part.index : part.index.normalized().with(args, true);
  const target = args.get(part.variable);
  const [first] = target?.words() ?? [];
  if (target === undefined || first === undefined) return { ...part, at, value, index };
  if (first.kind !== 'name')
    throw new Mistake(
      `A macro would assign to ${JSON.stringify(first.text)}, which is no variable`,
      at,
    );
  const rest = target.withoutFirst();
  return {
    ...part,
    at,
    value,
    variable: first.text,
    index: rest.isEmpty ? index : index.isEmpty ? rest : index.following(rest),
  };
}
