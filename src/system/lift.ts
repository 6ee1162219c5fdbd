import {
  type Assembly,
  at,
  except,
  type Model,
  type Move,
  mapOf,
  type Network,
  none,
  type Observed,
  type Observer,
  type Outcome,
  type Protocol,
  type System,
  same,
  type Tagged,
  unreachable,
} from '../core/index.ts';
import { afterStep, duplicate, emptyNetwork, inFlight, lose } from './network.ts';

/**
 * Turns a protocol into a model of a system, with named processes, a network, and restarts. Each
 * action of the system is one step of one process or of the network.
 */

/** Replaces one process and the network. Returns the same system if neither has changed. */
function update<S, M>(
  system: System<S, M>,
  name: string,
  state: S,
  network: Network<M>,
): System<S, M> {
  const processes = except(system.processes, name, state);
  return processes === system.processes && network === system.network
    ? system
    : { processes, network };
}

/**
 * Returns the state of a process after it restarts from its durable state. This is the same object
 * if nothing was lost.
 */
export function restarted<C, S extends object, I extends Tagged, M, D>(
  protocol: Protocol<C, S, I, M, D>,
  config: C,
  name: string,
  before: S,
): S {
  return same(before, protocol.restart(config, name, protocol.durable(before)));
}

/**
 * Crashes and restarts a process, which loses everything but its durable state. One step is enough
 * for both, because other processes cannot tell a crashed process from a slow one.
 */
export function restart<C, S extends object, I extends Tagged, M, D>(
  protocol: Protocol<C, S, I, M, D>,
  config: C,
  system: System<S, M>,
  name: string,
): System<S, M> {
  const before = at(system.processes, name);
  return update(system, name, restarted(protocol, config, name, before), system.network);
}

/** One step of a process, unless the model's bounds rule it out. */
export function stepWithinBounds<C, S, I extends Tagged, M, D, A extends Tagged>(
  assembly: Assembly<C, S, I, M, D, A>,
  config: C,
  name: string,
  state: S,
  input: I,
): Outcome<S, M> {
  if (assembly.allows?.(config, name, state, input) === false) return undefined;
  return assembly.protocol.step(config, name, state, input);
}

/** Performs one move. Returns `undefined` if the move is not enabled. */
export function perform<C, S extends object, I extends Tagged, M, D, A extends Tagged>(
  assembly: Assembly<C, S, I, M, D, A>,
  config: C,
  system: System<S, M>,
  move: Move<I, M>,
): System<S, M> | undefined {
  const { protocol, network: kind } = assembly;
  const stepProcess = (name: string, input: I, received?: M): System<S, M> | undefined => {
    const step = stepWithinBounds(assembly, config, name, at(system.processes, name), input);
    return (
      step && update(system, name, step.state, afterStep(kind, system.network, step, received))
    );
  };
  switch (move.kind) {
    case 'act':
      return stepProcess(move.at, move.input);
    case 'receive':
      for (const message of system.network) {
        const input = move.input(message);
        if (input !== undefined) return stepProcess(move.at, input, message);
      }
      return undefined;
    case 'deliver': {
      const message = inFlight(system.network, move.message);
      return message === undefined ? undefined : stepProcess(move.at, move.input, message);
    }
    case 'gather':
      return stepProcess(move.at, move.input(system.network));
    case 'restart':
      return restart(protocol, config, system, move.at);
    case 'lose': {
      const message = system.network.find(move.message);
      return message === undefined
        ? undefined
        : { ...system, network: lose(system.network, message) };
    }
    case 'duplicate': {
      const message = system.network.find(move.message);
      return message === undefined
        ? undefined
        : { ...system, network: duplicate(system.network, message) };
    }
    default:
      return unreachable(move);
  }
}

/** Returns the initial state of a system. */
export function initial<C, S, I extends Tagged, M, D, A extends Tagged>(
  assembly: Assembly<C, S, I, M, D, A>,
  config: C,
): System<S, M> {
  return {
    processes: mapOf(assembly.processes(config), (name) => assembly.protocol.init(config, name)),
    network: emptyNetwork(),
  };
}

/**
 * Memoizes `f` for arguments that are objects. This pays off because a message stays in flight for
 * many steps.
 */
function perObject<X, Y>(f: (x: X) => Y): (x: X) => Y {
  const known = new WeakMap<object, Y>();
  return (x) => {
    if (typeof x !== 'object' || x === null) return f(x);
    const answer = known.get(x) ?? f(x);
    known.set(x, answer);
    return answer;
  };
}

/**
 * Builds the model of a protocol for one configuration.
 * @example
 * import { paxos } from 'lockstep-consensus/paxos';
 *
 * const roles = { proposers: ['p'], acceptors: ['a'], learners: [], quorums: [['a']] };
 * const c = { ...roles, ballots: [0], values: ['x'], owner: { 0: 'p' }, input: { p: ['x'] } };
 * const model = systemModel(paxos, c);
 * const [after] = model.init().map((s) => model.next(s, { type: 'Phase1a', p: 'p', b: 0 }));
 * console.log(after?.network); // => [ { type: '1a', bal: 0 } ]
 */
export function systemModel<C, S extends object, I extends Tagged, M, D, A extends Tagged>(
  assembly: Assembly<C, S, I, M, D, A>,
  config: C,
): Model<System<S, M>, A> {
  const constant = assembly.actions(config);
  const arrivals = perObject((message: M) =>
    (assembly.deliveries?.(config, message) ?? none<A>()).map(
      (action) => [JSON.stringify(action), action] as const,
    ),
  );
  return {
    init: () => [initial(assembly, config)],
    // The map removes duplicates, because several messages may yield the same action.
    actions: ({ network }) => [...constant, ...new Map(network.flatMap(arrivals)).values()],
    next: (system, action) => perform(assembly, config, system, assembly.move(config, action)),
  };
}

/**
 * Adds history variables to a model. A step that changes neither the system nor the history returns
 * the same state object.
 */
export function observed<S, M, A extends Tagged, H>(
  model: Model<System<S, M>, A>,
  observer: Observer<System<S, M>, A, H>,
): Model<Observed<System<S, M>, H>, A> {
  return {
    init: () => model.init().map((system) => ({ ...system, history: observer.init() })),
    actions: (state) => model.actions(state),
    next: (state, action) => {
      const after = model.next(state, action);
      if (after === undefined) return undefined;
      const history = observer.next(state.history, state, action, after);
      if (history === undefined) return undefined;
      // The fields are listed because a spread would cost as much as the rest of the step.
      return after === state && history === state.history
        ? state
        : { processes: after.processes, network: after.network, history };
    },
  };
}
