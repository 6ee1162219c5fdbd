/** Gives the conjuncts of a PROPERTY the names that TLC prints in its verdict. */
import type { Expr } from '../semantics/ir.ts';
import { levelOf } from '../semantics/levels.ts';
import { impliedBy, type Model } from '../semantics/model.ts';
import { tlcLocation } from './places.ts';
import { RuleViolation } from './rules.ts';

type Names = Record<keyof ReturnType<typeof impliedBy>, string[]>;

/**
 * Renames the conjuncts of the model's properties.
 * @param properties the names in the configuration @throws RuleViolation if a conjunct is an action
 */
export function withTlcNames(read: Model, properties: readonly string[]): Model {
  const model = withUnopened(read, properties);
  const names: Names = { impliedInits: [], invariants: [], impliedActions: [], liveness: [] };
  for (const name of properties) {
    const op = model.module.lookup(name);
    const body = op?.k === 'op' ? op.body : undefined;
    if (body !== undefined) classify(name, name, body, names);
  }
  const renamed = <T extends { readonly name: string }>(
    parts: readonly T[],
    given: readonly string[],
  ): readonly T[] => {
    const first = parts.length - given.length;
    return parts.map((part, i) =>
      i < first ? part : { ...part, name: given[i - first] ?? part.name },
    );
  };
  const fits = (['impliedInits', 'impliedActions', 'liveness'] as const).every(
    (kind) => names[kind].length === model[kind].length,
  );
  if (!fits || names.invariants.length > model.invariants.length) return model;
  return {
    ...model,
    invariants: renamed(model.invariants, names.invariants),
    impliedInits: renamed(model.impliedInits, names.impliedInits),
    impliedActions: renamed(model.impliedActions, names.impliedActions),
    liveness: renamed(model.liveness, names.liveness),
  };
}

/**
 * TLC does not expand a definition with parameters inside an instance, so it checks such a property
 * as a temporal one, even if it is an invariant. This does the same, because the exit code and the
 * counts depend on it.
 */
function withUnopened(model: Model, properties: readonly string[]): Model {
  const asked = properties.flatMap((name) => {
    const op = model.module.lookup(name);
    return op?.k === 'op' ? [{ name, x: { k: 'call', op, args: [], loc: op.loc } as const }] : [];
  });
  const isOpen = asked.map(({ x }) => !isUnopened(x, false));
  if (asked.length < properties.length || !isOpen.includes(false)) return model;
  const parts = asked.map((one, i) =>
    isOpen[i] === true ? impliedBy(model.module, [one]) : { ...NOTHING, liveness: [one] },
  );
  const own = model.invariants.length - impliedBy(model.module, asked).invariants.length;
  return {
    ...model,
    invariants: [
      ...model.invariants.slice(0, own),
      ...parts.flatMap(({ invariants }) => invariants),
    ],
    impliedInits: parts.flatMap(({ impliedInits }) => impliedInits),
    impliedActions: parts.flatMap(({ impliedActions }) => impliedActions),
    liveness: parts.flatMap(({ liveness }) => liveness),
  };
}

const NOTHING = { invariants: [], impliedInits: [], impliedActions: [] } as const;

function isUnopened(x: Expr, isWithin: boolean): boolean {
  if (x.k !== 'call' || x.op.k !== 'op' || x.op.body === undefined || x.op.recursive) return false;
  if (x.args.length > 0 && isWithin) return levelOf(x) === 3;
  return isUnopened(x.op.body, isWithin || x.op.outside === true);
}

/**
 * Adds the names of the conjuncts of `x` to `into`.
 * @param property the name in the configuration
 */
function classify(name: string, property: string, x: Expr, into: Names): void {
  if (x.k === 'let') return classify(name, property, x.body, into);
  if (
    x.k === 'call' &&
    x.op.k === 'op' &&
    x.op.body !== undefined &&
    x.args.length === 0 &&
    levelOf(x) > 1
  )
    return classify(nameOf(x) ?? name, property, x.op.body, into);
  // A conjunct without a name is named after its location.
  if (x.k === 'prim' && x.op === '/\\')
    return x.args.forEach((part) =>
      classify(nameOf(part) ?? tlcLocation(part.loc), property, part, into),
    );
  const box = x.k === 'prim' && x.op === '[]' ? x.args[0] : undefined;
  if (box?.k === 'boxAction') return void into.impliedActions.push(name);
  if (box !== undefined && levelOf(box) <= 1) return void into.invariants.push(nameOf(box) ?? name);
  if (levelOf(x) <= 1) return void into.impliedInits.push(name);
  if (levelOf(x) === 3) return void into.liveness.push(property);
  const rule =
    x.k === 'boxAction' ? 'boxLevel' : x.k === 'angleAction' ? 'angleLevel' : 'actionLevel';
  throw new RuleViolation(
    rule,
    `The property ${name} is an action. Write [][A]_v for every step, or []<><<A>>_v for infinitely many`,
    x.loc,
  );
}

function nameOf(x: Expr): string | undefined {
  return x.k === 'call' && x.args.length === 0 ? (x.replaces ?? x.op).name : x.replaces?.name;
}
