/**
 * Finds the parameters that a step's label lacks, because they are chosen from a set that depends
 * on the state, as in `\E m \in msgs`.
 */
import { type Expr, forEachChild, levelOf, type OpSym } from '../../checker/index.ts';
import { groupBy } from '../../support/index.ts';

type Binder = Extract<Expr, { readonly k: 'quant' }>['bounds'][number];

export interface Choice {
  readonly name: string;
  /**
   * The set that the value comes from, once for each place that binds it. Undefined if the value is
   * not a whole element of a set.
   */
  readonly sets: readonly (Expr | undefined)[];
  /** True if some branch of the action does not make this choice. */
  readonly isOptional: boolean;
}

/** A part of the next-state relation, with the name of its steps. */
export interface Part {
  readonly name: string;
  readonly x: Expr;
}

/** Returns the definition that an expression calls. */
export const callee = (x: Expr): OpSym | undefined =>
  x.k === 'call' && x.op.k === 'op' ? x.op : undefined;

/**
 * The choices of each action. An action that the relation `next` calls under such an \E is listed
 * by its own name.
 */
export function choicesByAction(
  parts: readonly Part[],
  next: string | undefined,
): ReadonlyMap<string, readonly Choice[]> {
  // Two actions share a formula if both only call the same definition.
  const distinct = [...groupBy(parts, ({ x }) => x).values()].flatMap((same) => [
    ...groupBy(same, ({ name }) => name).values(),
  ]);
  const branches = distinct.flatMap(([{ x: whole, name }]) =>
    alternatives(whole, []).map(({ x, binders }) => {
      const op = callee(x);
      const inner = choicesIn(x);
      if (name !== next || op === undefined || x.k !== 'call')
        return { name, choices: together([...boundBy(binders), ...inner]) };
      const parameters = op.params.map(({ name }, i) => ({
        name,
        sets: [setOf(x.args[i], binders)],
        isOptional: false,
      }));
      const values = parameters.filter(
        (_, i) => i >= op.instanceParams && x.args[i]?.k !== 'opArg',
      );
      return { name: op.name, choices: together([...values, ...inner]) };
    }),
  );
  return new Map(
    [...groupBy(branches, ({ name }) => name)].map(([name, own]) => [
      name,
      either(own.map(({ choices }) => choices)),
    ]),
  );
}

/** Splits a formula at disjunctions, and collects the existential quantifiers around each part. */
export function alternatives(
  x: Expr,
  binders: readonly Binder[],
): readonly { readonly x: Expr; readonly binders: readonly Binder[] }[] {
  if (x.k === 'prim' && x.op === '\\/')
    return x.args.flatMap((part) => alternatives(part, binders));
  if (x.k === 'quant' && x.q === 'E') return alternatives(x.body, [...binders, ...x.bounds]);
  return [{ x, binders }];
}

/** Looks only where the check of a stateful binding looks, so that every field can be compared. */
function choicesIn(x: Expr | undefined): readonly Choice[] {
  if (x === undefined || levelOf(x) < 2) return [];
  if (x.k === 'quant' && x.q === 'E') return together([...boundBy(x.bounds), ...choicesIn(x.body)]);
  if (x.k === 'prim' && x.op === '/\\') return together(x.args.flatMap(choicesIn));
  if (x.k === 'prim' && x.op === '\\/') return either(x.args.map(choicesIn));
  if (x.k === 'if') return either([x.then, x.else].map(choicesIn));
  if (x.k === 'case')
    return either(
      [...x.arms.map(({ value }) => value), ...(x.other === undefined ? [] : [x.other])].map(
        choicesIn,
      ),
    );
  if (x.k === 'let') return choicesIn(x.body);
  const op = callee(x);
  return op?.recursive ? [] : choicesIn(op?.body);
}

/**
 * A constant set beside one that depends on the state counts too, because the label then lacks both
 * values.
 */
function boundBy(binders: readonly Binder[]): readonly Choice[] {
  if (binders.every(({ set }) => levelOf(set) === 0)) return [];
  return binders.flatMap(({ syms, set, tuple }) =>
    syms.map(({ name }) => ({ name, sets: [tuple ? undefined : set], isOptional: false })),
  );
}

function setOf(
  argument: Expr | { readonly k: 'opArg' } | undefined,
  binders: readonly Binder[],
): Expr | undefined {
  return binders.find(
    ({ syms, tuple }) =>
      !tuple && syms.some((sym) => argument?.k === 'ref' && argument.sym === sym),
  )?.set;
}

/** The outermost choice of a name hides the others. */
function together(choices: readonly Choice[]): readonly Choice[] {
  return [...groupBy(choices, ({ name }) => name).values()].map(([first]) => first);
}

function either(branches: readonly (readonly Choice[])[]): readonly Choice[] {
  return [...groupBy(branches.flat(), ({ name }) => name)].map(([name, own]) => ({
    name,
    sets: own.flatMap(({ sets }) => sets),
    isOptional: own.length < branches.length || own.some(({ isOptional }) => isOptional),
  }));
}

/** The names of the variables that an expression mentions itself. */
export function variablesIn(x: Expr | undefined): readonly string[] {
  const names = x?.k === 'ref' && x.sym.k === 'var' ? [x.sym.name] : [];
  if (x !== undefined) forEachChild(x, (child) => names.push(...variablesIn(child)));
  return names;
}
