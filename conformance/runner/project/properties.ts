/**
 * Checks the configuration's properties on the compared states, because code that matches a wrong
 * specification is wrong too.
 */
import {
  Analysis,
  type Audit,
  actionProperties,
  compileProgram,
  type Expr,
  loadValues,
  type Model,
  type Program,
  plainLayout,
  TlaError,
  withoutProperties,
  withPlace,
} from '../../checker/index.ts';
import type { PropertySummary, SearchedProperties, Violation } from '../compare/result.ts';
import { Untested } from './untested.ts';

type State = readonly number[];

export interface Property {
  readonly kind: Violation['kind'];
  readonly name: string;
  /** Where it must hold. A property of whole behaviours needs the model checker. */
  readonly scope: 'start' | 'state' | 'step' | 'behaviour';
  readonly x: Expr;
}

function configuredProperties(model: Model): readonly Property[] {
  const of = (
    kind: Property['kind'],
    scope: Property['scope'],
    all: Model['invariants'],
  ): readonly Property[] => all.map(({ name, x }) => ({ kind, scope, name, x }));
  return [
    ...of('assumption', 'start', model.assumes),
    ...of('invariant', 'state', model.invariants),
    ...of('property', 'start', model.impliedInits),
    ...of('property', 'step', actionProperties(model)),
    ...of('property', 'behaviour', [...model.liveness, ...model.postconditions]),
  ];
}

/** A property with several conjuncts counts as checked only if all of them are. */
function summaryOf(
  { checkDeadlock }: Model,
  checked: readonly Property[],
  others: readonly Property[],
): PropertySummary {
  const titles = (all: readonly Property[]): readonly string[] => [
    ...new Set(
      all.map(({ kind, name }) => (kind === 'assumption' ? 'assumptions' : `${kind} ${name}`)),
    ),
  ];
  const notChecked = [...titles(others), ...(checkDeadlock ? ['deadlock'] : [])];
  const whole = checked.filter(({ name }) => others.every((other) => other.name !== name));
  return { checked: titles(whole).filter((title) => !notChecked.includes(title)), notChecked };
}

/** The summary of a run that checks no property. */
export function uncheckedProperties(model: Model): PropertySummary {
  return summaryOf(model, [], configuredProperties(model));
}

export class Properties {
  /** Describes the first property that could not be evaluated. */
  error: string | undefined;
  /** A program of its own leaves the state of the comparison alone. */
  private readonly program: Program;
  private readonly audit: Audit | undefined;
  private readonly analysis: Analysis;
  private readonly all: readonly Property[];
  private checked: readonly Property[];
  private readonly untested: Untested | undefined;
  private readonly compiled: Map<Property, () => boolean> = new Map();

  /** @param watchesVacuity whether `finalSummary` names the properties that were never tested */
  constructor(model: Model, audit: Audit | undefined, watchesVacuity = false) {
    this.audit = audit;
    this.analysis = new Analysis(model);
    const isChecked = ({ scope, x }: Property): boolean =>
      scope !== 'behaviour' && !this.analysis.dependsOnRun(x);
    this.all = configuredProperties(model);
    this.checked = this.all.filter(isChecked);
    this.program = compileProgram(
      { ...withoutProperties(model), init: undefined, next: undefined },
      plainLayout(model.module),
    );
    this.untested = watchesVacuity ? new Untested(model, this.program) : undefined;
  }

  /** The summary after a complete search, which shows the properties that no state tests. */
  get finalSummary(): SearchedProperties {
    const { summary } = this;
    if (this.untested === undefined) return summary;
    const { untested, testedParts } = this.untested.findings;
    const formulas = untested.filter(({ property }) =>
      this.all.every((one) => one.name !== property || this.checked.includes(one)),
    );
    const names = formulas.map(({ name }) => name);
    const isUntested = (title: string): boolean => names.includes(title.replace(/^\w+ /, ''));
    return {
      ...summary,
      checked: summary.checked.filter((title) => !isUntested(title)),
      untested: formulas,
      testedParts,
    };
  }

  get summary(): PropertySummary {
    const others = this.all.filter((property) => !this.checked.includes(property));
    return summaryOf(this.program.model, this.checked, others);
  }

  get checksSteps(): boolean {
    return this.checked.some(({ scope }) => scope === 'step');
  }

  /** True if a checked property of states or steps reads this variable. */
  reads(variable: number): boolean {
    return this.checked.some(
      ({ scope, x }) => scope !== 'start' && this.analysis.variables(x).includes(variable),
    );
  }

  /** Stops checking the properties of states and steps that read one of these variables. */
  skipReading(variables: ReadonlySet<number>): void {
    this.checked = this.checked.filter(
      ({ scope, x }) =>
        scope === 'start' || !this.analysis.variables(x).some((v) => variables.has(v)),
    );
  }

  /** Notes a state whose steps are compared. It may test an action property without any step. */
  explore({ values }: { readonly values: State }): void {
    if (this.untested?.needsExplored !== true) return;
    loadValues(this.program, values);
    this.program.assign(values);
    this.untested.observe('explored state');
  }

  /** The first property of this scope that is false in the state `to`, or of the step to it. */
  violated(
    scope: Property['scope'],
    from: { readonly values: State },
    to: { readonly values: State },
    isAudited: boolean,
  ): Property | undefined {
    const own = this.checked.filter((property) => property.scope === scope);
    if (own.length === 0 || this.error !== undefined) return undefined;
    loadValues(this.program, from.values);
    this.program.assign(to.values);
    this.untested?.observe(scope === 'step' ? 'step' : 'state');
    return own.find((property) => {
      const isFalse = this.isFalse(property);
      if ((isFalse || isAudited) && this.error === undefined)
        this.audit?.formula(property, !isFalse, (scope === 'step' ? from : to).values, to.values);
      return isFalse;
    });
  }

  private isFalse(property: Property): boolean {
    try {
      const holds =
        this.compiled.get(property) ??
        this.program.predicate(property.x, property.scope === 'step' ? 'S' : 'T', false);
      this.compiled.set(property, holds);
      return !withPlace(holds, () => property.x.loc);
    } catch (error) {
      if (!(error instanceof TlaError)) throw error;
      this.error ??= `${propertyTitle(property)} could not be evaluated (${error.message})`;
      return false;
    }
  }
}

/** An assumption without a name is already called `assumption 1`. */
export function propertyTitle({ kind, name }: Pick<Property, 'kind' | 'name'>): string {
  return name.startsWith(`${kind} `) ? name : `${kind} ${name}`;
}
