/**
 * Checks the configuration's properties along a trace, because code that follows a counterexample
 * has the design's bug. The specification supplies the states, so the check is the same for every
 * kind of binding.
 */
import {
  formatLoc,
  KeptProgram,
  type Model,
  type Program,
  successorsOf,
  temporalViolation,
} from '../../checker/index.ts';
import { once } from '../../support/index.ts';
import { DEADLOCK, type RecordedTrace } from '../../traces/index.ts';
import { actionText } from '../compare/action-text.ts';
import type { PathStep } from '../compare/findings.ts';
import type { PropertySummary, Violation } from '../compare/result.ts';
import { Properties, propertyTitle } from '../project/properties.ts';
import type { Fit } from './follow.ts';
import { type NamedTrace, stateText, summary, type TraceResult, tracePosition } from './index.ts';

/** A property that is false, or cannot be evaluated. */
interface PropertyFault {
  readonly message: string;
  /** The position of the state in the trace, unless the fault is in its loop. */
  readonly position: number | undefined;
  readonly violation: Violation | undefined;
}

/** Some versions of TLC do not say which temporal property is violated. */
const ANY_TEMPORAL = 'liveness';

/** The name of the property whose counterexample a trace is, if the trace says so. */
export function violatedIn({ description = '' }: RecordedTrace): string | undefined {
  if (description.startsWith('Temporal properties')) return ANY_TEMPORAL;
  return /^(?:Invariant|(?:Action p|Temporal p|P)roperty) (\w+) \w+ violated/.exec(
    description,
  )?.[1];
}

export class TraceProperties {
  private readonly model: Model;
  private properties: Properties;
  private readonly program: () => Program;
  private readonly temporal: () => KeptProgram;

  constructor(model: Model, program: () => Program) {
    this.program = program;
    this.model = { ...model, postconditions: [] };
    this.properties = new Properties(this.model, undefined);
    this.temporal = once(() => KeptProgram.ofValues(this.model, { temporal: 'walks' }));
  }

  get summary(): PropertySummary {
    return this.properties.summary;
  }

  /** Whether the model has the property that `violatedIn` names. */
  has(name: string): boolean {
    const { invariants, impliedInits, impliedActions, liveness } = this.model;
    if (name === ANY_TEMPORAL) return liveness.length > 0;
    return [invariants, impliedInits, impliedActions, liveness]
      .flat()
      .some((one) => one.name === name);
  }

  /** The result of a trace along which a property is false, or cannot be evaluated. */
  failure(named: NamedTrace, { states, steps }: Fit): ReturnType<typeof summary> | undefined {
    const { heap } = this.model;
    const path = states.map((values, i): PathStep => {
      const action = steps[i];
      return { action, label: action && actionText(heap, action), values };
    });
    const fault = this.safetyFault(path) ?? this.deadlock(named, path) ?? this.livenessFault(path);
    if (fault === undefined) return undefined;

    const { position, violation } = fault;
    const where = position === undefined ? 'the loop of the trace' : stateText(named, position);
    const outcome: TraceResult = {
      name: named.name,
      verdict: 'incomplete',
      steps: position ?? path.length - 1,
      message: `${fault.message} in ${where}`,
      failure: undefined,
      divergence: undefined,
      ...(position !== undefined && tracePosition(named, position)),
    };
    return { ...summary([outcome]), ...(violation && { violation, message: fault.message }) };
  }

  private safetyFault(path: readonly PathStep[]): PropertyFault | undefined {
    const { properties } = this;
    for (const [position, to] of path.entries()) {
      const from = path[position - 1] ?? to;
      const found =
        properties.violated(position === 0 ? 'start' : 'step', from, to, false) ??
        properties.violated('state', from, to, false);
      if (found !== undefined)
        return { ...this.fault(found, path.slice(0, position + 1)), position };
      if (properties.error === undefined) continue;

      // After an error, `Properties` evaluates nothing more.
      this.properties = new Properties(this.model, undefined);
      return { message: properties.error, position, violation: undefined };
    }
    return undefined;
  }

  /** Any other trace may end in a final state of a specification that terminates. */
  private deadlock({ trace }: NamedTrace, path: readonly PathStep[]): PropertyFault | undefined {
    const { checkDeadlock, next } = this.model;
    const last = path[trace.states.length - 1];
    if (!checkDeadlock || !trace.description?.startsWith(DEADLOCK) || !last || !next)
      return undefined;
    if (successorsOf(this.program(), last.values).length > 0) return undefined;

    return {
      message: 'the specification has a deadlock',
      position: path.length - 1,
      violation: { kind: 'deadlock', name: 'deadlock', source: formatLoc(next.x.loc), path },
    };
  }

  /** Only a lasso, which ends in one of its earlier states, is meant to go on for ever. */
  private livenessFault(path: readonly PathStep[]): PropertyFault | undefined {
    const { liveness } = this.model;
    const keys = path.map(({ values }) => values.join());
    if (liveness.length === 0 || keys.indexOf(keys.at(-1) ?? '') === keys.length - 1)
      return undefined;

    const states = path.map(({ values }) => values);
    const end = this.temporal().run((program) =>
      temporalViolation(program, { states, instances: [] }),
    );
    const found = liveness.find(({ name }) => name === end?.property);
    return found && { ...this.fault({ ...found, kind: 'property' }, path), position: undefined };
  }

  private fault(
    { kind, name, x }: Pick<Violation, 'kind' | 'name'> & Pick<Model['invariants'][number], 'x'>,
    path: readonly PathStep[],
  ): Omit<PropertyFault, 'position'> {
    const source = formatLoc(this.model.module.lookup(name)?.loc ?? x.loc);
    return {
      message: `${propertyTitle({ kind, name })} does not hold`,
      violation: { kind, name, source, path },
    };
  }
}
