/**
 * Checks the configuration's assumptions, invariants and action properties on the states that
 * explain the logs.
 */
import {
  type Expr,
  evaluated,
  type Model,
  orUndefined,
  parseConfig,
  type Source,
} from '../../checker/index.ts';
import type { Violation } from '../compare/result.ts';
import { unusedParts } from '../project/keywords.ts';
import { Properties, propertyTitle } from '../project/properties.ts';
import type { ConfiguredChecks } from './result.ts';
import type { State } from './specification.ts';

export type Violated = Pick<Violation, 'kind' | 'name'>;

/** Keeps only plain data, because the result may go to another thread. */
function named(property: Violated | undefined): Violated | undefined {
  return property && { kind: property.kind, name: property.name };
}

export class Checks {
  private readonly model: Model;
  private readonly config: Source;
  private readonly overridden: ReadonlySet<number>;
  private readonly properties: Properties;
  /** The number of overridden variables that `properties` knows of. */
  private skipped = 0;

  /** @param overridden the variables that do not have their real values; the set may grow later */
  constructor(model: Model, config: Source, overridden: ReadonlySet<number> = new Set()) {
    this.model = model;
    this.config = config;
    this.overridden = overridden;
    this.properties = new Properties({ ...model, assumes: [] }, undefined);
  }

  /** Describes the first property that could not be evaluated. */
  get error(): string | undefined {
    return this.properties.error;
  }

  reads(variable: number): boolean {
    return this.properties.reads(variable);
  }

  atStart(values: State): Violated | undefined {
    const start = { values };
    return named(
      this.properties.violated('start', start, start, false) ??
        this.properties.violated('state', start, start, false),
    );
  }

  atStep(before: State, after: State): Violated | undefined {
    const from = { values: before };
    const to = { values: after };
    const properties = this.current();
    return named(
      properties.violated('step', from, to, false) ?? properties.violated('state', from, to, false),
    );
  }

  summary(): Omit<ConfiguredChecks, 'isOnlyBehaviour'> {
    const config = parseConfig(this.config);
    const { checked, notChecked } = this.current().summary;
    const assumptions = this.model.assumes.map(({ name, x }) => ({ name, holds: this.holds(x) }));
    const titles = (value: boolean | undefined): readonly string[] =>
      assumptions
        .filter(({ holds }) => holds === value)
        .map(({ name }) => propertyTitle({ kind: 'assumption', name }));
    return {
      checked,
      falseAssumptions: titles(false),
      unknownAssumptions: titles(undefined),
      // A log may end anywhere, so deadlock is only worth a mention if the configuration asks for
      // it.
      notChecked: notChecked.filter(
        (title) => title !== 'deadlock' || config.checkDeadlock === true,
      ),
      notApplied: unusedParts(config, 'validate'),
    };
  }

  /**
   * Undefined if the evaluation fails, for example because a constant is infinite. Such a conjunct
   * must not hide a false one.
   */
  private holds(x: Expr): boolean | undefined {
    if (x.k === 'prim' && x.op === '/\\') {
      const all = x.args.map((conjunct) => this.holds(conjunct));
      if (all.includes(false)) return false;
      return all.includes(undefined) ? undefined : true;
    }
    const value = evaluated(this.model, x);
    return value === undefined ? undefined : orUndefined(() => this.model.heap.boolVal(value));
  }

  /**
   * An overridden variable does not have its real value, so the properties that read it could give
   * either verdict wrongly.
   */
  private current(): Properties {
    const { overridden } = this;
    if (overridden.size > this.skipped) this.properties.skipReading(overridden);
    this.skipped = overridden.size;
    return this.properties;
  }
}
