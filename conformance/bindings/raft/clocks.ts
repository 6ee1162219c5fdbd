/** Adds the passing of time to a model of Raft's servers. */
import {
  at,
  kept,
  type Model,
  mapOf,
  mapValues,
  same,
  type Tagged,
} from '../../../src/core/index.ts';
import type {
  ObservedRaft,
  RaftExtendedStepAction,
  RaftState,
  RaftStepAction,
} from '../../../src/raft/index.ts';
import type { SpecStep, Tla } from '../../index.ts';
import type { ServerAction, StepOf } from '../common/actions.ts';
import type { Constants, Rules } from '../common/modules.ts';
import { once } from '../common/systems.ts';

/** How time passes in a module. */
export interface Clocks {
  /** The module's name for `Elapse`. */
  readonly action: string;
  /** How far a clock may advance in one step. */
  readonly rates: (constant: Constants) => readonly number[];
}

/** Time passes. `d` says how far each server's clock advances. */
interface Elapse<T extends string = string> {
  readonly type: T;
  readonly d: Readonly<Record<string, number>>;
}

/** `[servers -> rates]`. */
function functions(servers: readonly string[], rates: readonly number[]): readonly Elapse['d'][] {
  return servers.reduce<readonly Elapse['d'][]>(
    (all, i) => all.flatMap((d) => rates.map((rate) => ({ ...d, [i]: rate }))),
    [{}],
  );
}

/**
 * The whole system, with `Elapse` as one action of all servers together. Without any rates, time
 * does not pass.
 * @param advance returns the state of a server after its clock has advanced by `d`
 */
export function withClocks<A extends Tagged, T extends string>(
  code: Model<ObservedRaft, A>,
  servers: readonly string[],
  time: { readonly type: T; readonly rates: readonly number[] } | undefined,
  advance: (i: string, p: RaftState, d: number) => RaftState | undefined,
): Model<ObservedRaft, A | Elapse<T>> {
  if (time === undefined) return code;
  const { type, rates } = time;
  const isElapse = (action: A | Elapse<T>): action is Elapse<T> => action.type === type;
  const elapses = functions(servers, rates).map((d): Elapse<T> => ({ type, d }));
  // The same server state occurs in many states of the system, so the results are cached.
  const elapsed = kept((_: RaftState) => new Map<number, RaftState>());
  const elapse = (i: string, p: RaftState, d: number): RaftState => {
    const after = elapsed(p).get(d) ?? advance(i, p, d) ?? p;
    elapsed(p).set(d, after);
    return after;
  };
  return {
    init: () => code.init(),
    actions: (s) => [...code.actions(s), ...elapses],
    next(s, action) {
      if (!isElapse(action)) return code.next(s, action);
      const processes = mapOf(servers, (i) => elapse(i, at(s.processes, i), at(action.d, i)));
      // A long random walk skips the steps that change nothing, and tells them by identity.
      return { ...s, processes: same(s.processes, processes) };
    },
  };
}

type ElapseStep = (a: Elapse) => readonly SpecStep[];

/** The row of `Elapse` in a table of actions. */
export function elapseStep(t: Tla, servers: readonly string[], { action }: Clocks): ElapseStep {
  return ({ d }) => [{ name: action, parameters: [t.fn(servers, (i) => t.int(at(d, i)))] }];
}

/** The events that running servers have only if time passes. */
export type TimedEvent = Exclude<RaftExtendedStepAction, RaftStepAction> | Elapse<'Elapse'>;

function isTimed(a: RaftStepAction | TimedEvent): a is TimedEvent {
  return a.type === 'Elapse' || a.type === 'LeaseRead';
}

/**
 * Adds these events to the rules for running servers. A read by lease is required if it is enabled.
 */
export function withTimedEvents(
  { actions, owed, properties = {}, strangers }: Rules<ObservedRaft, RaftStepAction>,
  specStep: StepOf<ServerAction>,
  elapse: ElapseStep,
): Rules<ObservedRaft, RaftStepAction | TimedEvent> {
  return {
    actions: { ...actions, LeaseRead: (a: ServerAction) => [specStep(a)], Elapse: elapse },
    owed(a, to, from) {
      if (a.type === 'LeaseRead') return [once(specStep(a))];
      return isTimed(a) ? [] : (owed?.(a, to, from) ?? []);
    },
    properties: mapValues(properties, (holds) => (a, to, from) => isTimed(a) || holds(a, to, from)),
    strangers,
  };
}
