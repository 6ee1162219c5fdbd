/**
 * Turns what a successful check has seen into warnings about properties that hold without testing
 * anything.
 */
import { nth } from '../common/cast.ts';
import { formatLoc, type Loc } from '../common/errors.ts';
import type { Gen } from '../compile/generator/gen.ts';
import { createGen } from '../compile/program/evaluate.ts';
import { both, type Formula } from '../compile/program/temporal.ts';
import { someArgument } from '../compile/program/temporal-scope.ts';
import { plainLayout } from '../compile/runtime/layout.ts';
import { attempt } from '../compile/runtime/tentative.ts';
import {
  calledBody,
  type Expr,
  type Named,
  subexpressionsOf,
  type VarSym,
} from '../semantics/ir.ts';
import { levelOf } from '../semantics/levels.ts';
import type { Model } from '../semantics/model.ts';
import { fixedVariables } from '../vacuity/changes.ts';
import { Logic } from '../vacuity/logic.ts';
import { isPartlyTested, isTested, partIdIn, testedWitnesses } from '../vacuity/tested.ts';
import type { Watch } from '../vacuity/watch.ts';
import type { Conjunct, Witness } from '../vacuity/witnesses.ts';
import { splitAt } from './automaton.ts';
import { textAt } from './explain.ts';
import type { UntestedFormula, VacuityWarning } from './result.ts';
import { atomsIn, isContradictory } from './satisfiable.ts';
import { permutationsOf } from './symmetry.ts';

/** Longer expressions are truncated in a message. */
const MAX_TEXT = 80;

/**
 * @param watch the witnesses of a complete search. Without it, there are only the warnings that
 *   need no search
 */
export function vacuityWarnings(model: Model, watch?: Watch): readonly VacuityWarning[] {
  const g = createGen(model, plainLayout(model.module));
  const fixed = fixedVariables(model, g.analysis);
  return propertiesOf(model).flatMap((property) => {
    const whole = trivialWarning(g, property, watch) ?? unchangedWarning(g, property, fixed);
    if (whole !== undefined) return [whole];
    if (watch === undefined) return [];
    const trivial = tautologies(g, watch, property.name);
    const missing = missingWitnesses(g, watch, property).filter(
      ({ untested }) => !trivial.some((outer) => isWithin(untested, outer.untested)),
    );
    return [...missing, ...trivial];
  });
}

/** The ids of the parts that a search has tested. The search need not be complete. */
export function testedParts(
  model: Model,
  watch: Watch,
  warnings: readonly VacuityWarning[] = vacuityWarnings(model, watch),
): readonly string[] {
  const tested = propertiesOf(model).filter(({ name }) =>
    warnings.every(({ property, untested }) => property !== name || untested === undefined),
  );
  const gaps = warnings.flatMap(({ untested, parts = [] }) => (untested ? parts : []));
  return [...testedWitnesses(model, watch, gaps), ...tested.flatMap((one) => wholeIds(model, one))];
}

/** A property with its conjuncts. The immediate ones are judged in a single state or step. */
interface Property {
  readonly name: string;
  readonly loc: Loc;
  readonly immediate: readonly Expr[];
  readonly temporal: readonly Expr[];
  readonly all: readonly Expr[];
  readonly isInvariant: boolean;
}

function propertiesOf(model: Model): readonly Property[] {
  const steps = model.impliedActions.map(({ name, action }) => ({ name, x: action }));
  const immediate = [...model.invariants, ...model.impliedInits, ...steps];
  const all = [...immediate, ...model.liveness];
  return [...new Set(all.map(({ name }) => name))].map((name) => {
    const own = (parts: readonly Named[]): readonly Expr[] =>
      parts.filter((part) => part.name === name).map(({ x }) => x);
    return {
      name,
      loc: model.module.lookup(name)?.loc ?? nth(own(all), 0).loc,
      immediate: own(immediate),
      temporal: own(model.liveness),
      all: own(all),
      isInvariant: own(model.invariants).length === own(all).length,
    };
  });
}

/** The ids that stand for a whole property. A model tests them if the property has no gap. */
function wholeIds(model: Model, { name, all }: Property): readonly string[] {
  const partId = partIdIn(model);
  return all.map((x) => partId({ property: name, kind: 'whole', calls: [], part: x, absent: x }));
}

function wholeGap(
  model: Model,
  property: Property,
  title: string,
): Pick<VacuityWarning, 'isPartial' | 'parts' | 'untested'> {
  const { name } = property;
  const untested = { property: name, name, title };
  return { isPartial: false, parts: wholeIds(model, property), untested };
}

function trivialWarning(g: Gen, property: Property, watch?: Watch): VacuityWarning | undefined {
  const { name, loc, immediate, temporal, all } = property;
  if (!all.every((x) => g.analysis.isPure(x) && (levelOf(x) === 0 || !testsOperator(g, x))))
    return undefined;
  const enabled = alwaysEnabled(watch, name);
  const kind = attempt(g.model, () => trivialKind(g, immediate, temporal, enabled));
  if (kind !== 'constant' && kind !== 'fairness') return undefined;
  const isUntested = kind === 'constant' && all.some((x) => levelOf(x) > 0);
  const warning = { kind, property: name, message: TRIVIAL[kind], loc };
  return isUntested ? { ...warning, ...wholeGap(g.model, property, name) } : warning;
}

/**
 * Recognizes `step = 1 => Sort(<<2, 1>>) = <<1, 2>>`. Its conclusion is constant, but evaluating it
 * is the test.
 */
function testsOperator(g: Gen, x: Expr): boolean {
  const { analysis } = g;
  const isApplication = (y: Expr): boolean =>
    y.k === 'call' && y.args.length > 0 && y.op.k === 'op' && y.op.native === undefined;
  if (analysis.isClosedConstant(x)) return analysis.deep(x, new WeakMap(), isApplication);

  const body = x.k === 'call' && x.args.length === 0 ? analysis.inlined(x.op) : undefined;
  if (body !== undefined) return testsOperator(g, body);
  if (x.k !== 'prim' || !['/\\', '\\/', '=>'].includes(x.op)) return false;
  return (x.op === '/\\' ? x.args : x.args.slice(-1)).some((y) => testsOperator(g, y));
}

/** The warning for an invariant that reads only variables which no action can change. */
function unchangedWarning(
  { model, analysis }: Gen,
  property: Property,
  fixed: readonly VarSym[],
): VacuityWarning | undefined {
  const { name, loc, all, isInvariant } = property;
  if (!isInvariant) return undefined;
  const read = new Set(all.flatMap((x) => analysis.variables(x)));
  const names = fixed.filter(({ index }) => read.has(index)).map((variable) => variable.name);
  if (read.size === 0 || names.length < read.size || !all.every((x) => analysis.isPure(x)))
    return undefined;
  return {
    kind: 'unchanged',
    property: name,
    message: `it reads only ${names.join(', ')}, which no action can change`,
    loc,
    ...wholeGap(model, property, `${name} after a change of ${names.join(' or ')}`),
  };
}

/** The warnings for the conjuncts of an invariant that hold by their form, such as `x = x`. */
function tautologies(g: Gen, watch: Watch, property: string): readonly VacuityWarning[] {
  const { analysis } = g;
  const found = watch.witnesses.conjuncts.filter((conjunct) => {
    const { x, scope } = conjunct;
    if (conjunct.property !== property || analysis.isClosedConstant(x)) return false;
    if (someArgument(analysis, x, scope, (y) => !analysis.isPure(y))) return false;
    const logic = new Logic(g, new Set(), false);
    return attempt(g.model, () => logic.everyNegatedConjunct(x, scope, isContradictory)) === true;
  });
  return found
    .filter((inner) => !found.some((outer) => outer !== inner && isWithin(inner, outer)))
    .map((conjunct) => ({
      kind: 'constant',
      property,
      message: `${quoted(conjunct.x)} is true whatever the values of the variables are`,
      loc: conjunct.x.loc,
      isPartial: true,
      untested: conjunctGap(property, conjunct),
    }));
}

function isWithin(inner?: Pick<Conjunct, 'name'>, outer?: Pick<Conjunct, 'name'>): boolean {
  return `${inner?.name}.`.startsWith(`${outer?.name}.`);
}

function conjunctGap(property: string, { name, x }: Conjunct): UntestedFormula {
  return { property, name, title: `${name} (${quoted(x)})` };
}

/** The gap that a missing witness leaves in a property of which another part was tested. */
function partialGap(g: Gen, watch: Watch, witness: Witness): UntestedFormula | undefined {
  const { kind, property, conjunct, choice } = witness;
  // Where the other alternatives are false, the witness may be the violation itself.
  if (kind !== 'string' && choice !== undefined && isTested(watch, choice)) return undefined;
  return witness.isOfType || isSwitchedOff(g, witness)
    ? undefined
    : conjunctGap(property, conjunct);
}

/**
 * Whether the constants alone rule out a witness, as in `HasLeases => ...`. The user has chosen
 * them, so that is a bound.
 */
function isSwitchedOff(g: Gen, { kind, part, absent }: Witness): boolean {
  const { analysis } = g;
  const isNamedConstant = (x: Expr): boolean =>
    (x.k === 'ref' || x.k === 'call') && analysis.isClosedConstant(x);
  if (!analysis.varies(absent) && kind === 'set') return true;
  if (kind === 'subscript' || !analysis.deep(part, new WeakMap(), isNamedConstant)) return false;
  const isFalse = (f: Formula): boolean => f.k === 'const' && !f.value;
  return (
    !analysis.varies(absent) ||
    attempt(g.model, () => new Logic(g).everyNegatedConjunct(absent, undefined, isFalse)) === true
  );
}

const TRIVIAL = {
  constant: 'it follows from the constants alone, whatever the values of the variables are',
  fairness: 'it only restates the fairness that the specification assumes',
} as const;

/** Whether all conjuncts of a property hold without any assumption, or follow from the fairness. */
function trivialKind(
  g: Gen,
  immediate: readonly Expr[],
  temporal: readonly Expr[],
  enabled: ReadonlySet<Expr>,
): keyof typeof TRIVIAL | undefined {
  const logic = new Logic(g, enabled);
  if (!immediate.every((x) => logic.everyNegatedConjunct(x, undefined, isContradictory)))
    return undefined;
  const violations = temporal.flatMap((x) => splitAt(logic.temporal(x, true), 'or'));
  if (violations.every(isContradictory)) return 'constant';
  const fairness = g.model.fairness
    .filter((x) => g.analysis.isPure(x))
    .flatMap((x) => splitAt(logic.temporal(x, false), 'and'));
  const isExcluded = (violation: Formula): boolean => {
    const atoms = new Set(atomsIn(violation));
    const related = fairness.filter((condition) =>
      atomsIn(condition).some((atom) => atoms.has(atom)),
    );
    // Single conditions come first, because all of them together may be too large to decide.
    const choices =
      related.length > 1 ? [...related.map((condition) => [condition]), related] : [related];
    return choices.some((conditions) => isContradictory(both([violation, ...conditions])));
  };
  return violations.every(isExcluded) ? 'fairness' : undefined;
}

/**
 * The expressions `<<A>>_v` of a property whose action has no guard and was enabled in every state.
 */
function alwaysEnabled(watch: Watch | undefined, property: string): ReadonlySet<Expr> {
  const all = watch?.witnesses.all ?? [];
  const isNeverDisabled = (part: Expr): boolean =>
    all.every((other, n) => other.part !== part || watch?.status(n) === 'absent');
  return new Set(
    all.flatMap((w) =>
      w.kind === 'disabled' && w.property === property && isNeverDisabled(w.part) ? [w.part] : [],
    ),
  );
}

/** The warnings for the outermost parts of a property whose witnesses were not found. */
function missingWitnesses(
  g: Gen,
  watch: Watch,
  { name: property, loc }: Property,
): readonly VacuityWarning[] {
  const { all, truncated } = watch.witnesses;
  const isMissing = ({ outer }: Witness, n: number): boolean =>
    ['absent', 'unknown'].includes(watch.status(n)) &&
    outer.every((other) => watch.status(other) === 'found');
  const reported = all
    .map((witness, n) => ({ witness, n }))
    .filter(({ witness: w }) => w.property === property && isReported(w));
  const isPartial = isPartlyTested(watch, property);
  const partId = partIdIn(g.model);
  const warnings = reported.flatMap(({ witness, n }): readonly VacuityWarning[] => {
    const { kind, part } = witness;
    if (!isMissing(witness, n) || !isSymmetric(g, witness.absent)) return [];
    const uses = reported.filter((other) => other.witness.part === part);
    const tested = uses.find((other) => watch.status(other.n) !== watch.status(n))?.witness;
    const call = callOf(witness, tested, uses.length);
    const where =
      call === undefined ? '' : `in the call ${quoted(call)} at ${formatLoc(call.loc)}, `;
    if (watch.status(n) === 'absent') {
      const message = where + absenceText(witness);
      const untested = isPartial
        ? partialGap(g, watch, witness)
        : { property, name: property, title: property };
      return [
        {
          kind: WARNINGS[kind] ?? 'premise',
          property,
          message,
          loc: part.loc,
          parts: [partId(witness)],
          isPartial,
          ...(untested && { untested }),
        },
      ];
    }
    const message = `${where}the checkpoint does not record whether ${quoted(part)} was ever ${SOUGHT[kind] ?? 'true'}; search again without --resume`;
    return [{ kind: 'undecided', property, message, loc: part.loc }];
  });
  const distinct = new Map<string, VacuityWarning>();
  for (const warning of warnings) {
    const key = `${formatLoc(warning.loc)} ${warning.message} ${warning.untested?.name}`;
    distinct.set(key, {
      ...warning,
      ...(warning.parts && { parts: [...(distinct.get(key)?.parts ?? []), ...warning.parts] }),
    });
  }
  const message = 'it has too many parts, so only the first ones were examined for vacuity';
  return [
    ...distinct.values(),
    ...(truncated.has(property) ? [{ kind: 'undecided', property, message, loc } as const] : []),
  ];
}

/**
 * The call that a message names, because a helper may be vacuous in one call only.
 * @param tested another use of the same part
 */
function callOf({ calls }: Witness, tested: Witness | undefined, uses: number): Expr | undefined {
  if (tested !== undefined) return calls.find((x, i) => x !== tested.calls[i]);
  return uses === 1 ? calls.find((x) => x.k === 'call' && x.args.length > 0) : undefined;
}

function isReported({ kind }: Witness): boolean {
  return kind !== 'branch' && kind !== 'disabled';
}

type ByKind<T> = Partial<Record<Witness['kind'], T>>;

const WARNINGS: ByKind<VacuityWarning['kind']> = { set: 'empty-set', string: 'string' };
const SOUGHT: ByKind<string> = { set: 'non-empty', string: 'matched', subscript: 'changed' };

const TIMES = {
  initial: 'every initial state',
  state: 'every checked state',
  step: 'every checked step that changes the subscript',
} as const;

function absenceText({ kind, part, time, isGuarded }: Witness): string {
  const condition = isGuarded ? ' where the enclosing conditions hold' : '';
  if (kind === 'subscript')
    return `no checked step changes this subscript${condition}, so the action was never tested`;
  if (kind === 'string')
    return `${quoted(part)} occurs nowhere else in the specification, and no value ever equals it`;
  const when = TIMES[time] + condition;
  if (kind === 'set')
    return `${quoted(part)} is empty in ${when}, so the body of the quantifier was never tested`;
  return `${quoted(part)} is false in ${when}, so the right side of ${kind} was never tested`;
}

function quoted({ loc }: Expr): string {
  return `\`${textAt(loc, MAX_TEXT)}\``;
}

/**
 * Whether a formula treats all values of the SYMMETRY alike. Otherwise its witness may be a state
 * that the search skipped.
 */
function isSymmetric(g: Gen, formula: Expr): boolean {
  const { heap } = g;
  const permutations = permutationsOf(g.model);
  const seen = new Set<Expr>();
  const visit = (x: Expr): boolean => {
    if (seen.has(x)) return true;
    seen.add(x);
    const value = g.constantOf(x);
    if (value !== undefined && heap.isSettled(value))
      return permutations.every((p) => heap.permute(value, p) === value);
    const body = calledBody(x);
    return (body === undefined || visit(body)) && subexpressionsOf(x).every(visit);
  };
  return permutations.length === 0 || attempt(g.model, () => visit(formula)) === true;
}
