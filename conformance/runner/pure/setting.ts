/** What the code of a pure binding gets from one model, as plain values. */
import {
  type ActionLabel,
  Analysis,
  constantValue,
  initialStatesOf,
  type Program,
} from '../../checker/index.ts';
import { getOrCompute, once, uniqueBy } from '../../support/index.ts';
import { BindingError } from '../compare/binding-problem.ts';
import { stepKey } from '../compare/labels.ts';
import { fieldName } from '../compare/witnesses.ts';
import { callerLabels, calls, handlerLabels, isOverEmptySet } from '../stateful/model/names.ts';
import { Values } from '../stateful/values/values.ts';
import type { AnyOptions } from './options.ts';
import type { Step } from './system.ts';

export class Setting {
  readonly title: string;
  readonly program: Program;
  readonly constants: object;
  /** The name and parameters of each action instance, as the binding knows them. */
  readonly labels: readonly ActionLabel[];
  /** The names of the actions that have a handler. */
  readonly handled: readonly string[];
  private readonly values: Values;
  private readonly unusedActions: Map<string, boolean> = new Map();

  /**
   * @param onDefinition receives the name of each definition that the binding reads
   * @throws BindingError if a handler would never be called
   */
  constructor(
    title: string,
    options: AnyOptions,
    program: Program,
    onDefinition?: (name: string) => unknown,
  ) {
    this.title = title;
    this.program = program;
    this.values = new Values(program.model);
    this.constants = this.withDefinitions(this.values.constants(), onDefinition);
    this.handled = Object.keys(('handlers' in options && options.handlers) || {});
    this.labels =
      this.handled.length === 0
        ? callerLabels(program)
        : handlerLabels(program, {
            title,
            names: this.handled,
            isListed: 'events' in options && options.events !== undefined,
            hasOtherModels: (options.models?.length ?? 0) > 1,
            mayLack: true,
          });
  }

  /** Specifications often define their nodes, as in `Node == 1..N`. Most are never evaluated. */
  private withDefinitions(
    constants: object,
    onRead: ((name: string) => unknown) | undefined,
  ): object {
    const { model } = this.program;
    const { allDefinitions, replacements = [] } = model.module;
    for (const { name } of [...allDefinitions, ...replacements]) {
      if (Object.hasOwn(constants, name)) continue;
      const get = once(() => {
        onRead?.(name);
        return this.values.toJson(constantValue(model, name));
      });
      Object.defineProperty(constants, name, { get });
    }
    return constants;
  }

  /** The variables of each initial state of the specification. */
  readonly initialStates: () => readonly object[] = once(() => {
    const { variables } = this.program.model.module;
    return initialStatesOf(this.program).map((state) =>
      // Most bindings read none of them, and a variable may have no plain form.
      Object.defineProperties(
        {},
        Object.fromEntries(
          variables.map(({ name }, i) => [
            name,
            { enumerable: true, get: () => this.values.toJson(state[i] ?? -1) },
          ]),
        ),
      ),
    );
  });

  /** Each action of the specification with each choice of its parameters. */
  calls(): readonly Step[] {
    const possible = this.labels.filter((_, i) => !isOverEmptySet(this.program.instances[i]));
    const keyOf = ({ name, parameters }: ActionLabel): string =>
      stepKey({ name, parameters: parameters.map(({ value }) => value) });
    return uniqueBy(possible, keyOf).map(({ name, parameters }) => ({
      type: name,
      ...Object.fromEntries(
        parameters.map((one) => [fieldName(one.name), this.values.toJson(one.value)]),
      ),
    }));
  }

  /** True for an action that only another model of the binding can have in its Next. */
  isUnusedAction(name: string): boolean {
    const { model, instances } = this.program;
    const op = model.module.lookup(name);
    return getOrCompute(
      this.unusedActions,
      name,
      () =>
        op?.k === 'op' &&
        op.body !== undefined &&
        new Analysis(model).hasPrime(op.body) &&
        !calls(instances, name),
    );
  }

  problem(option: string, text: string): BindingError {
    return new BindingError(this.title, [{ at: [option], text }]);
  }
}
