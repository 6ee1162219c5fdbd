/**
 * What a JavaScript system gets from outside: the completion of the calls that it awaits, time,
 * random numbers, and a network.
 */
import { TlaError } from '../../../checker/index.ts';
import { typedAs } from '../../compare/cast.ts';
import { requireActions, toJson } from '../../compare/to-json.ts';
import type { Chooser, Effects, Sent } from '../contract/contract.ts';
import { UNCHANGED } from '../contract/returns.ts';
import { type Calls, type StatusNames, TrackedCalls } from './calls.ts';
import type { Scheduler } from './scheduler.ts';
import { type Awaitable, type WrapOptions, Wrappers } from './wrap.ts';

/** A step of the specification, with its parameters by name: `{ type: 'Vote', i: 's1' }`. */
export type ReportedStep = { readonly type: string; readonly [parameter: string]: unknown };

/**
 * The second argument of `create`, and the third of a handler. Its functions can be passed on
 * without it.
 */
export interface World {
  /** With a `network`, the name of the node. Otherwise it is empty. */
  readonly node: string;
  /**
   * Wraps a function, or an object's methods, so that the runner decides when each call runs and
   * returns. What its calls hand to the code is wrapped too. The result can be passed wherever the
   * target can.
   */
  readonly wrap: <T extends object>(
    name: string,
    target: T,
    options?: WrapOptions,
  ) => Awaitable<T> & T;
  /** Virtual timers, for code that is given its timers. The global timers are virtual too. */
  readonly sleep: (milliseconds: number) => Promise<void>;
  readonly setTimeout: (callback: () => void, milliseconds: number) => number;
  readonly clearTimeout: (timer: number | undefined) => void;
  /** The time in milliseconds. It starts at 0, and advances when a timer fires. */
  readonly now: () => number;
  /** Advances the time, and fires the timers that become due. */
  readonly advance: (milliseconds: number) => Promise<void>;
  /** Like `advance`, but the timers fire only at the end, as after a busy event loop. */
  readonly stall: (milliseconds: number) => Promise<void>;
  /**
   * Keeps the status and result of each client's call, for calls that wait. Call it in `create`.
   */
  readonly calls: {
    <T = unknown>(
      clients: Iterable<string | number>,
      names?: StatusNames<string>,
    ): Calls<T, string>;
    <T = unknown>(clients: Iterable<string | number>, names?: StatusNames): Calls<T>;
  };
  /**
   * A handler returns this if a caller would not make the call now. In a race, the action then does
   * not count as a lost call.
   */
  readonly skip: () => typeof UNCHANGED;
  /** The runner tries each option. */
  readonly choose: <T>(options: readonly T[]) => T;
  /** Like `Math.random`. The runner tries a low, a middle and a high value. */
  readonly random: () => number;
  /** With a `network`, sends a message to a node. */
  readonly send: (to: string, message: unknown, payload?: unknown) => void;
  /**
   * With the relation `refines`, reports steps of the specification that the current action has
   * taken.
   */
  readonly took: (...steps: readonly ReportedStep[]) => void;
  /**
   * With the relation `refines`, reports steps that must be disabled, or change nothing, after the
   * current action.
   */
  readonly owes: (...steps: readonly ReportedStep[]) => void;
}

const RANDOM_VALUES: readonly number[] = [0, 0.5, 0.999];

/** The runner's side of a `World`. */
export class Surroundings {
  readonly world: World;
  /** The reason why the runner does not try everything that the system could do. */
  unproved: string | undefined;
  /** The number of options at each choice that the current action has made. */
  options: number[] = [];
  /** The options that it has taken. */
  taken: number[] = [];
  readonly wrappers: Wrappers;
  /** Undefined outside of actions. */
  private chooser: Chooser | undefined;
  private effects: Effects = {};

  constructor(node: string, scheduler: Scheduler) {
    const { clock, settings } = scheduler;
    this.wrappers = new Wrappers(scheduler);
    const requireControl = (name: string): void => {
      if (!settings.isVirtual)
        throw new TlaError('config', `world.${name} cannot be combined with \`copy\``);
    };
    const setTimeout = (callback: () => void, milliseconds: number): number => {
      requireControl('setTimeout');
      return clock.set(callback, milliseconds).id;
    };
    const report = (name: string, kind: 'steps' | 'owed', given: unknown): void => {
      const steps = requireActions(
        toJson(given, `world.${name}`),
        `The arguments of world.${name}`,
      );
      if (!scheduler.report(kind, steps))
        this.record(name, { [kind]: [...(this.effects[kind] ?? []), ...steps] });
    };
    this.world = {
      node,
      wrap: (name: string, target: object, options: WrapOptions = {}) => {
        requireControl('wrap');
        return typedAs(this.wrappers.wrap(name, target, { ...options }));
      },
      sleep: (milliseconds) => {
        requireControl('sleep');
        return new Promise((resolve) => setTimeout(resolve, milliseconds));
      },
      setTimeout,
      clearTimeout: (timer) => void clock.timers.get(timer ?? 0)?.close(),
      now: () => scheduler.now(),
      advance: (milliseconds) => {
        requireControl('advance');
        return scheduler.advance(milliseconds, false);
      },
      stall: (milliseconds) => {
        requireControl('stall');
        return scheduler.advance(milliseconds, true);
      },
      calls: (clients: Iterable<string | number>, names: StatusNames = {}): never => {
        requireControl('calls');
        return typedAs(new TrackedCalls(clients, names, scheduler));
      },
      skip: () => {
        scheduler.holdBack();
        return UNCHANGED;
      },
      choose: (options) => this.choose(options),
      random: () => {
        this.unproved ??= `world.random takes only ${RANDOM_VALUES.length} values`;
        return this.choose(RANDOM_VALUES);
      },
      send: (to, message, payload) => {
        const one: Sent = {
          to,
          message: toJson(message, 'A message'),
          payload: toJson(payload, 'A payload'),
        };
        this.record('send', { sent: [...(this.effects.sent ?? []), one] });
      },
      took: (...given) => report('took', 'steps', given),
      owes: (...given) => report('owes', 'owed', given),
    };
  }

  begin(chooser: Chooser): void {
    this.chooser = chooser;
    this.options = [];
    this.taken = [];
    this.effects = {};
  }

  end(): Effects {
    this.chooser = undefined;
    return this.effects;
  }

  private record(name: string, effects: Effects): void {
    if (this.chooser === undefined)
      throw new TlaError('config', `world.${name} can be called only during an action`);
    Object.assign(this.effects, effects);
  }

  private choose<T>(options: readonly T[]): T {
    if (this.chooser === undefined)
      this.unproved ??= 'outside of actions, world.choose takes only the first option';
    const index =
      options.length === 0 ? 0 : (this.chooser?.(options.length, this.taken.length) ?? 0);
    if (this.chooser !== undefined) {
      this.options.push(options.length);
      this.taken.push(index);
    }
    for (const option of options.slice(index, index + 1)) return option;
    throw new TlaError('config', 'world.choose needs at least one option');
  }
}
