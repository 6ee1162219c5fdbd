/**
 * Binds spec/paxos/Paxos.tla to src/paxos. It uses only what the package exports.
 *
 * The package also exports Paxos as a whole system with its network, which users run in their own
 * property tests. So that is the code to check, and this binding needs no `roles`.
 */
import type { Model } from '../../../src/core/index.ts';
import type {
  PaxosAction,
  PaxosModelConfig,
  PaxosState,
  PaxosSystem,
} from '../../../src/paxos/index.ts';
import * as original from '../../../src/paxos/index.ts';
import { initial } from '../../../src/system/index.ts';
import { type AnyBinding, each, pureBinding } from '../../index.ts';
import { rememberingModel } from '../common/system/model.ts';

type Names = readonly string[];

export interface Constants {
  readonly Proposer: Names;
  readonly Acceptor: Names;
  readonly Learner: Names;
  readonly Value: Names;
  readonly Ballot: readonly number[];
  readonly Quorum: readonly Names[];
  readonly PrepareQuorum: readonly Names[];
  readonly Majorities: readonly Names[];
  /** A function over 1..n is an array. */
  readonly Owner: Names | Readonly<Record<number, string>>;
  readonly Input: Readonly<Record<string, Names>>;
}

/**
 * TLA+ lists the smallest sets first, but a user may list quorums in any order. So the code gets a
 * list that starts in the middle.
 */
function fromTheMiddle<T>(items: readonly T[]): readonly T[] {
  const middle = Math.floor(items.length / 2);
  return [...items.slice(middle), ...items.slice(0, middle)];
}

const isSame = (a: readonly Names[], b: readonly Names[]): boolean =>
  JSON.stringify(a) === JSON.stringify(b);

/**
 * Builds the configuration of the code from the constants of the specification, as a user would.
 * Majorities come from the code's own function, and `prepareQuorums` is left out unless it differs
 * from `quorums`.
 */
export function paxosConfig(
  c: Constants,
  majorities: typeof original.majorities = original.majorities,
): PaxosModelConfig {
  return {
    proposers: c.Proposer,
    acceptors: c.Acceptor,
    learners: c.Learner,
    values: c.Value,
    ballots: c.Ballot,
    quorums: isSame(c.Quorum, c.Majorities) ? majorities(c.Acceptor) : fromTheMiddle(c.Quorum),
    ...(!isSame(c.PrepareQuorum, c.Quorum) && {
      prepareQuorums: fromTheMiddle(c.PrepareQuorum),
    }),
    owner: Array.isArray(c.Owner) ? Object.fromEntries(c.Owner.map((p, k) => [k + 1, p])) : c.Owner,
    input: c.Input,
  };
}

type InRole<R> = Extract<PaxosState, { readonly role: R }>;

function hasRole<R extends PaxosState['role']>(p: PaxosState | undefined, role: R): p is InRole<R> {
  return p?.role === role;
}

function read({ processes, network }: PaxosSystem, c: Constants): object {
  const inRole = <R extends PaxosState['role']>(names: Names, role: R) =>
    each(names, (name): InRole<R> => {
      const process = processes[name];
      if (!hasRole(process, role)) throw new Error(`${name} does not have the role ${role}`);
      return process;
    });
  const proposers = inRole(c.Proposer, 'proposer');
  const acceptors = inRole(c.Acceptor, 'acceptor');
  return {
    bal: each(proposers, (p) => p.bal),
    phase: each(proposers, (p) => p.phase),
    promises: each(proposers, (p) => p.promises),
    maxBal: each(acceptors, (a) => a.maxBal),
    maxVBal: each(acceptors, (a) => a.maxVBal),
    maxVal: each(acceptors, (a) => a.maxVal),
    learned: each(inRole(c.Learner, 'learner'), (l) => l.learned),
    msgs: network,
  };
}

interface Running {
  readonly model: Model<PaxosSystem, PaxosAction>;
  readonly all: readonly PaxosAction[];
}

const model = (name: string) => ({ name, config: `models/MCPaxos_${name}.cfg` });

/** @param code a test may pass a mutant */
export function paxosBinding(
  code: Pick<typeof original, 'paxos' | 'majorities'> = original,
): AnyBinding {
  const systems = new WeakMap<Constants, Running>();
  const systemOf = (c: Constants): Running => {
    const known = systems.get(c);
    if (known !== undefined) return known;

    const config = paxosConfig(c, code.majorities);
    const system = { model: rememberingModel(code.paxos, config), all: code.paxos.actions(config) };
    systems.set(c, system);
    return system;
  };
  return pureBinding<PaxosSystem, PaxosAction, Constants>({
    protocol: 'paxos',
    spec: 'spec/paxos/MCPaxos.tla',
    models: [
      ...['small', 'votes', 'flexible'].map(model),
      { ...model('walks'), walks: { count: 8, depth: 150 } },
      { ...model('walks_even'), walks: { count: 8, depth: 150 } },
      { ...model('walks_flexible'), walks: { count: 4, depth: 150 } },
      { name: 'default', config: 'MCPaxos.cfg', size: 'large' },
      { ...model('large'), size: 'large' },
    ],
    relation: 'identical',
    init: (c) => initial(code.paxos, paxosConfig(c, code.majorities)),
    // The disabled actions are tried too, because they reveal a missing guard.
    events: (_, c) => systemOf(c).all,
    step: (s, action, c) => systemOf(c).model.next(s, action),
    read,
    source: 'src/paxos/actions.ts',
  });
}
