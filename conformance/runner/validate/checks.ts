/** Checks the configuration's assumptions, invariants and action properties on the states that explain the logs. */
import { parseConfig } from '../../checker/index.ts';
import type { Violation } from '../compare/result.ts';
import { unusedParts } from '../project/keywords.ts';
import { Properties, propertyTitle } from '../project/properties.ts';
import type { ConfiguredChecks } from './result.ts';
import type { Specification, State } from './specification.ts';

type Violated = Pick<Violation, 'kind' | 'name'>;

/** Keeps only plain data, because the result may go to another thread. */
function named(property: Violated | undefined): Violated | undefined {
  return property && { kind: property.kind, name: property.name };
}

export class Checks {
  private readonly spec: Specification;
  private readonly properties: Properties;
  /** The number of overridden variables that `properties` knows of. */
  private overridden = 0;

  constructor(spec: Specification) {
    this.spec = spec;
    this.properties = new Properties({ ...spec.model, assumes: [] }, 'identical', undefined);
  }

  /** Describes the first property that could not be evaluated. */
  get error(): string | undefined {
    return this.properties.error;
  }

  atStart(): Violated | undefined {
    const start = { values: this.spec.initial };
    return named(this.properties.violated('start', start, start, false) ?? this.properties.violated('state', start, start, false));
  }

  atStep(before: State, after: State): Violated | undefined {
    const [from, to, properties] = [{ values: before }, { values: after }, this.current()];
    return named(properties.violated('step', from, to, false) ?? properties.violated('state', from, to, false));
  }

  summary(): Omit<ConfiguredChecks, 'isOnlyBehaviour'> {
    const config = parseConfig(this.spec.sources.config);
    const { checked, notChecked } = this.current().summary;
    const assumptions = this.spec.assumptions();
    const titles = (value: boolean | undefined): readonly string[] =>
      assumptions.filter(({ holds }) => holds === value).map(({ name }) => propertyTitle({ kind: 'assumption', name }));
    return {
      checked,
      falseAssumptions: titles(false),
      // A log may end anywhere, so deadlock is only worth a mention if the configuration asks for it.
      notChecked: [...titles(undefined), ...notChecked.filter((title) => title !== 'deadlock' || config.checkDeadlock === true)],
      notApplied: unusedParts(config, 'validate'),
    };
  }

  /** An overridden variable does not have its real value, so the properties that read it could give either verdict wrongly. */
  private current(): Properties {
    const { overridden } = this.spec;
    if (overridden.size > this.overridden) this.properties.skipReading(overridden);
    this.overridden = overridden.size;
    return this.properties;
  }
}
