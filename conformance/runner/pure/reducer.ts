/** Runs a pure binding with one state: a reducer, or a function for each action. */
import { uniqueBy } from '../../support/index.ts';
import { callText } from '../compare/action-text.ts';
import { suggestion } from '../compare/binding-problem.ts';
import { typedAs } from '../compare/cast.ts';
import { CodeHash } from '../compare/code-hash.ts';
import { Recent } from '../compare/recent.ts';
import type { AnyReducerOptions } from './options.ts';
import { Repeats } from './repeats.ts';
import type { Setting } from './setting.ts';
import {
  FACTS,
  type Facts,
  type Input,
  isObject,
  type Owner,
  type System,
  typeOf,
  valueText,
} from './system.ts';

export class Reducer implements System {
  readonly readsState: boolean;
  readonly listsByState: boolean;
  private readonly owner: Owner;
  private readonly options: AnyReducerOptions;
  private readonly setting: Setting;
  /** The inputs of every state, unless the binding lists them for each. */
  private readonly fixed: readonly Input[] | undefined;

  /** `events` often returns the same objects again, and what is known about them then stays. */
  private readonly inputs: Recent<Input> = new Recent();
  private readonly repeats: Repeats = new Repeats();

  /** @throws BindingError */
  constructor(options: AnyReducerOptions, setting: Setting) {
    const { events, handlers = {} } = options;
    this.readsState = options.read === undefined;
    this.listsByState = typeof events === 'function';
    this.owner = {
      role: undefined,
      node: undefined,
      steps: options.steps,
      beforeState: 1,
      argumentsIn: (state) => [state, setting.constants],
    };
    this.options = options;
    this.setting = setting;
    const calls = (): readonly unknown[] =>
      setting.calls().filter(({ type }) => Object.hasOwn(handlers, type));
    this.fixed = typeof events === 'function' ? undefined : this.inputsOf(events ?? calls());
  }

  init(): readonly unknown[] {
    const { options, setting } = this;
    const hash = new CodeHash();
    const states = setting.initialStates().map((first) => options.init(setting.constants, first));
    return uniqueBy(states, (state) => hash.keyOf(state));
  }

  read(state: unknown): unknown {
    const { read } = this.options;
    return read === undefined ? state : read(state, this.setting.constants);
  }

  actions(state: unknown): readonly Input[] {
    const { events } = this.options;
    if (typeof events !== 'function') return this.fixed ?? [];
    return this.inputsOf(events(state, this.setting.constants));
  }

  private inputsOf(events: Iterable<unknown>): readonly Input[] {
    return Array.from(events, (event, position) => {
      const known = isObject(event) ? this.inputs.get(event) : undefined;
      if (known !== undefined) return known;

      const input = this.repeats.inputAt(position, event, (sameAs) => this.inputOf(event, sameAs));
      if (isObject(event) && input[FACTS].sameAs === undefined) this.inputs.set(event, input);
      return input;
    });
  }

  private inputOf(event: unknown, sameAs: Facts | undefined): Input {
    const { handlers } = this.options;
    const type = typeOf(event, 'event');
    if (handlers !== undefined && !Object.hasOwn(handlers, type))
      throw this.setting.problem(
        'events',
        `events lists ${valueText(event)}, which has no handler${suggestion(type, Object.keys(handlers))}`,
      );

    // `events` may list new objects in each state, so this avoids spreads, which are slow.
    const input: Record<PropertyKey, unknown> = {};
    const fields: Readonly<Record<string, unknown>> = isObject(event) ? event : { event };
    const names = Object.keys(fields).filter((name) => name !== 'type');
    for (const name of names) input[name] = fields[name];
    const text = (): string =>
      handlers === undefined
        ? valueText(event)
        : callText(
            type,
            names.map((name) => valueText(input[name])),
          );
    const facts: Facts = {
      cause: 'event',
      node: undefined,
      event,
      kind: type,
      text,
      owner: this.owner,
      sameAs,
      fixed: undefined,
    };
    input.type = type;
    input[FACTS] = facts;
    return typedAs(input);
  }

  next(state: unknown, input: Input): unknown {
    const result = this.call(state, input, input[FACTS].event);
    return result === state ? undefined : result;
  }

  private call(state: unknown, { type }: Input, event: unknown): unknown {
    const { handlers, step } = this.options;
    return handlers === undefined
      ? step?.(state, event, this.setting.constants)
      : handlers[type]?.(state, typedAs(event), this.setting.constants);
  }

  networkInputs(): readonly Input[] {
    return [];
  }

  repeat(state: unknown, input: Input, wrap: (x: unknown) => unknown): void {
    this.call(wrap(state), input, wrap(input[FACTS].event));
  }
}
