/** What a JavaScript system gets from outside: the completion of the calls that it awaits, time, random numbers, and a network. */
import { TlaError } from '../../checker/index.ts';
import type { Clock } from './clock.ts';
import type { Action, Effects, Sent } from './contract.ts';
import type { Awaitable, Scheduler } from './scheduler.ts';
import { requireActions, toJson } from './to-json.ts';

/** A step of the specification, with its parameters by name: `{ type: 'Vote', i: 's1' }`. */
export type ReportedStep = { readonly type: string; readonly [parameter: string]: unknown };

/** The second argument of `create`, and the third of `act`. Its functions can be passed on without it. */
export interface World {
  /** With a `network`, the name of the node. Otherwise it is empty. */
  readonly node: string;
  /** Wraps a function, or an object's methods, so that the runner decides when each call runs and returns. It needs `concurrency`. */
  readonly wrap: <T extends object>(name: string, target: T) => Awaitable<T>;
  /** Timers fire in the order of their due times, before or after any wrapped call. They need `concurrency`. */
  readonly sleep: (milliseconds: number) => Promise<void>;
  readonly setTimeout: (callback: () => void, milliseconds: number) => number;
  readonly clearTimeout: (timer: number | undefined) => void;
  /** The time in milliseconds. It starts at 0, and advances when a timer fires. */
  readonly now: () => number;
  /** Moves the time forward, and fires the timers that become due. It needs `clock: 'virtual'`. */
  readonly advance: (milliseconds: number) => Promise<void>;
  /** The runner tries each option. */
  readonly choose: <T>(options: readonly T[]) => T;
  /** Like `Math.random`. The runner tries a low, a middle and a high value. */
  readonly random: () => number;
  /** With a `network`, sends a message to a node. */
  readonly send: (to: string, message: unknown, payload?: unknown) => void;
  /** With the relation `refines`, reports steps of the specification that the current action has taken. */
  readonly took: (...steps: readonly ReportedStep[]) => void;
  /** With the relation `refines`, reports steps that must be disabled, or change nothing, after the current action. */
  readonly owes: (...steps: readonly ReportedStep[]) => void;
}

const RANDOM_VALUES: readonly number[] = [0, 0.5, 0.999];

/** The runner's side of a `World`. */
export class Surroundings {
  readonly world: World;
  /** The reason why the runner does not try everything that the system could do. */
  gap: string | undefined;
  /** The number of options at each choice that the current action has made. */
  options: number[] = [];
  /** The options to take. Undefined outside of actions. */
  private script: readonly number[] | undefined;
  private effects: Effects = {};

  constructor(node: string, scheduler: Scheduler | undefined, clock?: Clock) {
    const races = (name: string): Scheduler => {
      if (scheduler !== undefined) return scheduler;
      if (clock !== undefined)
        throw new TlaError(
          'config',
          `world.${name} cannot be combined with \`clock\`. Use the global setTimeout, or a promise that a later action resolves`,
        );
      throw new TlaError('config', `world.${name} needs \`concurrency\` in the binding: the number of calls that may overlap, such as 2`);
    };
    const steps = (name: string, given: unknown): readonly Action[] => requireActions(toJson(given, name), `The arguments of ${name}`);
    this.world = {
      node,
      wrap: (name, target) => races('wrap').wrap(name, target),
      sleep: (milliseconds) => {
        const timers = races('sleep');
        return new Promise((resolve) => timers.setTimeout(resolve, milliseconds));
      },
      setTimeout: (callback, milliseconds) => races('setTimeout').setTimeout(callback, milliseconds),
      clearTimeout: (timer) => scheduler?.clearTimeout(timer),
      now: () => scheduler?.now() ?? clock?.now ?? 0,
      advance: (milliseconds) => {
        if (clock === undefined) throw new TlaError('config', "world.advance needs `clock: 'virtual'` in the binding");
        return clock.advance(milliseconds);
      },
      choose: (options) => this.choose(options),
      random: () => {
        this.gap ??= `world.random takes only ${RANDOM_VALUES.length} values`;
        return this.choose(RANDOM_VALUES);
      },
      send: (to, message, payload) => {
        const one: Sent = { to, message: toJson(message, 'A message'), payload: toJson(payload, 'A payload') };
        this.record('send', { sent: [...(this.effects.sent ?? []), one] });
      },
      took: (...given) => this.record('took', { steps: [...(this.effects.steps ?? []), ...steps('world.took', given)] }),
      owes: (...given) => this.record('owes', { owed: [...(this.effects.owed ?? []), ...steps('world.owes', given)] }),
    };
  }

  begin(script: readonly number[]): void {
    this.script = script;
    this.options = [];
    this.effects = {};
  }

  end(): Effects {
    this.script = undefined;
    return this.effects;
  }

  private record(name: string, effects: Effects): void {
    if (this.script === undefined) throw new TlaError('config', `world.${name} can be called only during an action`);
    this.effects = { ...this.effects, ...effects };
  }

  private choose<T>(options: readonly T[]): T {
    if (this.script === undefined) this.gap ??= 'outside of actions, world.choose takes only the first option';
    const index = this.script?.[this.options.push(options.length) - 1] ?? 0;
    for (const option of options.slice(index, index + 1)) return option;
    throw new TlaError('config', 'world.choose needs at least one option');
  }
}
