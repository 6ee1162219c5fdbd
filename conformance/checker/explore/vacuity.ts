/**
 * Turns what a successful check has seen into warnings about properties that hold without testing
 * anything.
 */
import { formatLoc, type Loc } from '../common/errors.ts';
import type { Gen } from '../compile/generator/gen.ts';
import { createGen } from '../compile/program/evaluate.ts';
import { both, type Formula } from '../compile/program/temporal.ts';
import { plainLayout } from '../compile/runtime/layout.ts';
import { attempt } from '../compile/runtime/tentative.ts';
import { calledBody, type Expr, type Named, subexpressionsOf } from '../semantics/ir.ts';
import { levelOf } from '../semantics/levels.ts';
import type { Model } from '../semantics/model.ts';
import { Logic } from '../vacuity/logic.ts';
import { isPartlyTested, partIdIn } from '../vacuity/tested.ts';
import type { Watch } from '../vacuity/watch.ts';
import type { Witness } from '../vacuity/witnesses.ts';
import { splitAt } from './automaton.ts';
import { textAt } from './explain.ts';
import type { VacuityWarning } from './result.ts';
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
  const steps = model.impliedActions.map(({ name, action }) => ({ name, x: action }));
  const immediate = [...model.invariants, ...model.impliedInits, ...steps];
  const properties = [...immediate, ...model.liveness];
  return [...new Set(properties.map(({ name }) => name))].flatMap(
    (property): readonly VacuityWarning[] => {
      const own = (parts: readonly Named[]): readonly Expr[] =>
        parts.filter(({ name }) => name === property).map(({ x }) => x);
      const [first] = own(properties);
      if (first === undefined) return [];
      const loc = model.module.lookup(property)?.loc ?? first.loc;
      const isPure = own(properties).every((x) => g.analysis.isPure(x));
      const kind = isPure
        ? attempt(model, () =>
            trivialKind(g, own(immediate), own(model.liveness), alwaysEnabled(watch, property)),
          )
        : undefined;
      if (kind === 'constant' || kind === 'fairness') {
        const isUntested = kind === 'constant' && own(properties).some((x) => levelOf(x) > 0);
        return [
          { kind, property, message: TRIVIAL[kind], loc, ...(isUntested && { isPartial: false }) },
        ];
      }
      return watch === undefined ? [] : missingWitnesses(g, watch, property, loc);
    },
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
  property: string,
  loc: Loc,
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
      return [
        {
          kind: kind === 'set' ? 'empty-set' : 'premise',
          property,
          message,
          loc: part.loc,
          parts: [partId(witness)],
          isPartial,
        },
      ];
    }
    const message = `${where}the checkpoint does not record whether ${quoted(part)} was ever ${SOUGHT[kind] ?? 'true'}; search again without --resume`;
    return [{ kind: 'undecided', property, message, loc: part.loc }];
  });
  const distinct = new Map<string, VacuityWarning>();
  for (const warning of warnings) {
    const key = `${formatLoc(warning.loc)} ${warning.message}`;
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

const SOUGHT: Partial<Record<Witness['kind'], string>> = { set: 'non-empty', subscript: 'changed' };

const TIMES = {
  initial: 'every initial state',
  state: 'every checked state',
  step: 'every checked step that changes the subscript',
} as const;

function absenceText({ kind, part, time, isGuarded }: Witness): string {
  const condition = isGuarded ? ' where the enclosing conditions hold' : '';
  if (kind === 'subscript')
    return `no checked step changes this subscript${condition}, so the action was never tested`;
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
