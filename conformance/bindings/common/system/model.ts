/**
 * A faster model of a system, which caches steps because a search meets the same processes and
 * networks many times.
 */
import {
  type Assembly,
  kept,
  type Model,
  type Move,
  type Network,
  none,
  type Observed,
  type Observer,
  type Outcome,
  type System,
  type Tagged,
  unreachable,
} from '../../../../src/core/index.ts';
import { inFlight, initial, observed, perform, restarted } from '../../../../src/system/index.ts';
import { stepWithinBounds } from '../../../../src/system/lift.ts';
import { afterStep } from '../../../../src/system/network.ts';
import { Distinct } from './distinct.ts';
import { Memory } from './remember.ts';

/** The cache is cleared when it has more entries than this. */
const CAPACITY = 1 << 21;

/** A list of actions of one process. */
interface ProcessActions<A> {
  readonly name: string;
  readonly actions: readonly A[];
}

/**
 * The actions that a message in flight makes possible: its deliveries (`own`), and actions that it
 * may share with other messages.
 */
interface Arrival<A> {
  readonly own: readonly ProcessActions<A>[];
  readonly common: readonly A[];
}

/**
 * Like `systemModel`, but caches every step, and omits actions that are known to be disabled.
 * States and messages must be plain data.
 */
export function rememberingModel<
  C,
  S extends object,
  I extends Tagged,
  M extends object,
  D,
  A extends Tagged,
>(assembly: Assembly<C, S, I, M, D, A>, config: C): Model<System<S, M>, A> {
  return new SystemModel(assembly, config);
}

/** A `rememberingModel` with the history variables of its specification. */
export function observedModel<
  C,
  S extends object,
  I extends Tagged,
  M extends object,
  D,
  A extends Tagged,
  H,
>(
  assembly: Assembly<C, S, I, M, D, A>,
  config: C,
  observer: Observer<NoInfer<System<S, M>>, NoInfer<A>, H>,
): Model<Observed<System<S, M>, H>, A> {
  return observed(rememberingModel(assembly, config), observer);
}

class SystemModel<C, S extends object, I extends Tagged, M extends object, D, A extends Tagged>
  implements Model<System<S, M>, A>
{
  private readonly assembly: Assembly<C, S, I, M, D, A>;
  private readonly config: C;
  /**
   * The actions that depend only on the configuration. `own` has each process's local actions and
   * restarts; `others` has the rest.
   */
  private readonly own: readonly ProcessActions<A>[];
  private readonly others: readonly A[];
  private memory: Memory<S, I, M, A>;
  /**
   * Interns the actions that several messages can yield, so that duplicates are identical objects.
   */
  private readonly common: Distinct<A, A> = new Distinct((action) => action);

  constructor(assembly: Assembly<C, S, I, M, D, A>, config: C) {
    this.assembly = assembly;
    this.config = config;
    this.memory = this.emptyMemory();
    const constant = assembly.actions(config);
    const actorOf = (action: A): string | undefined => {
      const move = this.move(action);
      return move.kind === 'act' || move.kind === 'restart' ? move.at : undefined;
    };
    this.others = constant.filter((action) => actorOf(action) === undefined);
    this.own = assembly
      .processes(config)
      .map((name) => ({ name, actions: constant.filter((action) => actorOf(action) === name) }));
  }

  init(): readonly System<S, M>[] {
    const first = initial(this.assembly, this.config);
    return [{ ...first, processes: this.memory.same(first.processes) }];
  }

  actions({ processes, network }: System<S, M>): readonly A[] {
    const { memory } = this;
    const out: A[] = [...this.others];
    for (const { name, actions } of this.own)
      for (const action of memory.open(processes, name, actions)) out.push(action);
    if (this.assembly.deliveries === undefined) return out;
    const { own, common } = this.arrivalsIn(network);
    for (const { name, actions } of own)
      for (const action of memory.open(processes, name, actions)) out.push(action);
    out.push(...common);
    return out;
  }

  next(system: System<S, M>, action: A): System<S, M> | undefined {
    const move = this.move(action);
    switch (move.kind) {
      case 'act':
        return this.turn(system, move.at, action, move.input);
      case 'deliver': {
        const message = inFlight(system.network, move.message);
        return message && this.turn(system, move.at, action, move.input, message, message);
      }
      case 'receive':
        for (const message of system.network) {
          const input = move.input(message);
          if (input !== undefined)
            return this.turn(system, move.at, action, input, message, message);
        }
        return undefined;
      case 'gather':
        return this.turn(system, move.at, action, move.input(system.network), system.network);
      case 'restart':
        return this.turn(system, move.at, action);
      case 'lose':
      case 'duplicate':
        return perform(this.assembly, this.config, system, move);
      default:
        return unreachable(move);
    }
  }

  /**
   * Takes one step of a process, from the cache if possible. Returns the same system if nothing
   * changes.
   */
  private turn(
    system: System<S, M>,
    name: string,
    action: A,
    input?: I,
    source?: object,
    received?: M,
  ): System<S, M> | undefined {
    if (this.memory.size > CAPACITY) this.memory = this.emptyMemory();
    const { memory, assembly } = this;
    const turn = memory.turn(system.processes, name, action, input, source);
    if (turn === undefined) return undefined;
    const { step } = turn;
    const processes =
      turn.processes === memory.same(system.processes) ? system.processes : turn.processes;
    const network =
      assembly.network === 'set'
        ? memory.send(system.network, step.send)
        : afterStep(assembly.network, system.network, step, received);
    return processes === system.processes && network === system.network
      ? system
      : { processes, network };
  }

  private emptyMemory(): Memory<S, I, M, A> {
    return new Memory(this.assembly.processes(this.config), this.process);
  }

  private readonly process = (name: string, state: S, input: I | undefined): Outcome<S, M> => {
    const { assembly, config } = this;
    if (input !== undefined) return stepWithinBounds(assembly, config, name, state, input);
    return { state: restarted(assembly.protocol, config, name, state), send: none() };
  };

  private readonly move = kept((action: A): Move<I, M> => this.assembly.move(this.config, action));

  private readonly arrival = kept((message: M): Arrival<A> => {
    const all = this.assembly.deliveries?.(this.config, message) ?? none<A>();
    const own = this.assembly
      .processes(this.config)
      .map((name) => ({
        name,
        actions: all.filter((action) => isDelivery(this.move(action), name)),
      }))
      .filter(({ actions }) => actions.length > 0);
    const common = all
      .filter((action) => this.move(action).kind !== 'deliver')
      .map((action) => this.common.of(action));
    return { own, common };
  });

  private readonly arrivalsIn = kept((network: Network<M>): Arrival<A> => {
    const own: ProcessActions<A>[] = [];
    const common: A[] = [];
    for (const message of network) {
      const arrival = this.arrival(message);
      for (const actions of arrival.own) own.push(actions);
      for (const action of arrival.common) if (!common.includes(action)) common.push(action);
    }
    return { own, common };
  });
}

function isDelivery<I, M>(move: Move<I, M>, name: string): boolean {
  return move.kind === 'deliver' && move.at === name;
}
