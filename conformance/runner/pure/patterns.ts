/** Finds the steps of the specification that fit a step which the binding or an event names. */
import { TlaError } from '../../checker/index.ts';
import { attempt, getOrCompute } from '../../support/index.ts';
import { type Json, scalarOf } from '../../traces/index.ts';
import type { Action, Actions, Place } from '../compare/actions.ts';
import { suggestion } from '../compare/binding-problem.ts';
import type { SpecState } from '../compare/collector.ts';
import type { Labels } from '../compare/labels.ts';
import { fits } from '../compare/matcher.ts';
import type { SpecEdge } from '../compare/spec-graph.ts';
import { toJson } from '../compare/to-json.ts';
import { fieldName } from '../compare/witnesses.ts';
import { calls } from '../stateful/model/names.ts';
import type { Step } from './system.ts';

export const NAMING_ADVICE: string =
  'Give each such part its own definition, as in `Receive(n) == \\E m \\in msgs : Handle(n, m)`';

type Given = readonly (readonly [field: string, value: Json | undefined])[];

export interface Pattern {
  /** Equal steps have the same pattern, and this tells the patterns apart. */
  readonly id: number;
  readonly name: string;
  /** Undefined if this model lacks the action. */
  readonly action: Action | undefined;
  readonly labels: readonly number[];
  /** The arguments that no label shows. */
  readonly choices: Given;
  /** The parameters that the step leaves out, except for the node. */
  readonly open: readonly string[];
}

export class Patterns {
  private readonly labels: Labels;
  private readonly actions: Actions;
  private readonly known: Map<string, Pattern> = new Map();
  private readonly isArgument: Map<string, boolean> = new Map();

  constructor(labels: Labels, actions: Actions) {
    this.labels = labels;
    this.actions = actions;
  }

  /**
   * @param node the node that must be among the parameters, if the action has such steps
   * @throws TlaError if the specification has no such action
   */
  of(step: Step, node: string | number | undefined): Pattern {
    const action = this.actions.get(step.type);
    const fields = Object.keys(step).filter((field) => action && this.takes(action, field));
    const given = fields.flatMap(
      (field): Given =>
        step[field] === undefined ? [] : [[field, attempt(() => toJson(step[field], field))]],
    );
    const free = fields.filter((field) => step[field] === undefined);
    return getOrCompute(this.known, JSON.stringify([step.type, given, free, node]), () => {
      const common = { id: this.known.size, name: step.type, action };
      if (action !== undefined) return { ...common, ...this.fitting(action, given, free, node) };
      this.requireDefinition(step.type);
      return { ...common, labels: [], choices: [], open: [] };
    });
  }

  /** True if the field is a parameter or a choice of the action. */
  takes(action: Action, field: string): boolean {
    return getOrCompute(
      this.isArgument,
      `${action.name} ${field}`,
      () => action.parameters.includes(field) || this.actions.hasChoice(action, field),
    );
  }

  /** @param free the parameters that the step leaves to the code with `undefined` */
  private fitting(
    action: Action,
    given: Given,
    free: readonly string[],
    node: string | number | undefined,
  ): Pick<Pattern, 'labels' | 'choices' | 'open'> {
    const { heap } = this.labels.program.model;
    const values = new Map(given);
    const agreeing = action.places.filter(({ parameters }) =>
      parameters.every(
        ({ name, value }) =>
          !values.has(fieldName(name)) || fits(heap, values.get(fieldName(name)), value),
      ),
    );

    const nodeFields = ({ label, kind, parameters }: Place): readonly string[] =>
      (kind === 'inner' ? (this.labels.action(label)?.parameters ?? []) : parameters)
        .filter(({ value }) => node !== undefined && scalarOf(heap, value) === node)
        .map(({ name }) => fieldName(name))
        .filter((field) => !free.includes(field));
    const ofNode = agreeing.filter((place) => nodeFields(place).length > 0);
    const isNode = (field: string): boolean =>
      ofNode.length > 0 && ofNode.every((place) => nodeFields(place).includes(field));
    return {
      labels: (ofNode.length > 0 ? ofNode : agreeing).map(({ label }) => label),
      choices: given.filter(([field]) => action.isInner || !action.parameters.includes(field)),
      open: action.parameters.filter((field) => !values.has(field) && !isNode(field)),
    };
  }

  /** A definition that this model does not use is no error, because another model may use it. */
  private requireDefinition(name: string): void {
    const { model, instances } = this.labels.program;
    const refuse = (why: string): TlaError => new TlaError('config', `steps names ${name}, ${why}`);
    if (model.module.lookup(name) === undefined)
      throw refuse(
        `which is no action of the specification${suggestion(name, this.actions.names)}`,
      );

    const outer = instances.find((instance) => calls([instance], name));
    if (outer !== undefined)
      throw refuse(
        `but its steps are called ${outer.name}, because ${name} is used under a condition. ${NAMING_ADVICE}`,
      );
  }

  /**
   * `ToldChoices` matches the choices of a single step that has the action's label, because it can
   * tell a wrong value from a value of another form. All other choices are matched here.
   * @throws TlaError
   */
  allows(pattern: Pattern, from: SpecState, step: SpecEdge, isSingle: boolean): boolean {
    const { action, labels, choices } = pattern;
    if (action === undefined || !labels.includes(step.label)) return false;
    if (action.isLabel && (isSingle || choices.length === 0)) return true;

    const { heap } = this.labels.program.model;
    const matched = action.isLabel ? choices.filter(isScalar) : choices;
    const fields = matched.map(([field]) => field);
    return this.actions.argumentsIn(action, fields, from, step).some((found) =>
      matched.every(([field, json]) => {
        const value = found.get(field);
        return value === undefined || fits(heap, json, value);
      }),
    );
  }
}

export function isScalar([, json]: Given[number]): boolean {
  return typeof json !== 'object' || json === null;
}
