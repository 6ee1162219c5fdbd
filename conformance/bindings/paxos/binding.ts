/** Binds spec/paxos/Paxos.tla to src/paxos, variable by variable and action by action. */
import { compare, type Model } from '../../../src/core/index.ts';
import {
  majorities,
  type PaxosAction,
  type PaxosMessage,
  type PaxosModelConfig,
  type PaxosState,
  type PaxosSystem,
  paxos,
} from '../../../src/paxos/index.ts';
import {
  type Abstraction,
  asMap,
  asName,
  asNames,
  asNumbers,
  asSets,
  type Binding,
  ofPart,
  type Plain,
  type Refinement,
  type Tla,
  type TlaValue,
} from '../../runner/index.ts';
import { sameActions } from '../common/actions.ts';
import { withDeepModels } from '../common/deep.ts';
import { modelsOf } from '../common/models.ts';
import { processesOf } from '../common/systems.ts';
import { scalarFields } from '../common/values.ts';
import { rememberingModel } from '../system/model.ts';
import { deepModels, runs } from './deep.ts';
import { ACTIONS, type Variable } from './generated.ts';

/**
 * TLA+ lists the smallest sets first, but a user may list quorums in any order. So the code gets a
 * list that starts in the middle.
 */
function fromTheMiddle<T>(items: readonly T[]): readonly T[] {
  const middle = Math.floor(items.length / 2);
  return [...items.slice(middle), ...items.slice(0, middle)];
}

/**
 * Builds the configuration of the code from the constants of the specification, as a user would.
 * Majorities come from the code's own function, and `prepareQuorums` is left out unless it differs
 * from `quorums`.
 */
export function paxosConfig(
  constant: (name: string) => Plain,
  majoritiesOf: typeof majorities = majorities,
): PaxosModelConfig {
  const acceptors = asNames(constant('Acceptor'));
  const quorums = asSets(constant('Quorum'));
  const prepareQuorums = asSets(constant('PrepareQuorum'));
  const areMajorities = compare(quorums, asSets(constant('Majorities'))) === 0;
  return {
    proposers: asNames(constant('Proposer')),
    acceptors,
    learners: asNames(constant('Learner')),
    values: asNames(constant('Value')),
    ballots: asNumbers(constant('Ballot')),
    quorums: areMajorities ? majoritiesOf(acceptors) : fromTheMiddle(quorums),
    ...(compare(prepareQuorums, quorums) !== 0 && {
      prepareQuorums: fromTheMiddle(prepareQuorums),
    }),
    owner: Object.fromEntries([...asMap(constant('Owner'))].map(([b, p]) => [b, asName(p)])),
    input: Object.fromEntries(
      [...asMap(constant('Input'))].map(([p, values]) => [p, asNames(values)]),
    ),
  };
}

type InRole<R> = Extract<PaxosState, { readonly role: R }>;

function hasRole<R extends PaxosState['role']>(p: PaxosState | undefined, role: R): p is InRole<R> {
  return p?.role === role;
}

function inRole<R extends PaxosState['role']>(
  all: PaxosSystem['processes'],
  name: string,
  role: R,
): InRole<R> {
  const p = all[name];
  if (!hasRole(p, role)) throw new Error(`${name} does not have the role ${role}`);
  return p;
}

function refinement(
  t: Tla,
  config: PaxosModelConfig,
): Refinement<PaxosSystem, PaxosAction, Variable> {
  const value = (v: string | undefined): TlaValue => t.model(v ?? 'None');
  const message = t.cached((m: PaxosMessage) =>
    t.record({ ...scalarFields(t, m), ...(m.type === '1b' && { maxVal: value(m.maxVal) }) }),
  );
  const set = t.cached((ms: readonly PaxosMessage[]) => t.set(ms.map(message)));
  /** A variable that maps each process of one role to a field of its state. */
  const field = <R extends PaxosState['role']>(
    who: readonly string[],
    role: R,
    f: (p: InRole<R>) => TlaValue,
  ): Abstraction<PaxosSystem> =>
    ofPart(processesOf, (all) => t.fn(who, (name) => f(inRole(all, name, role))));
  const { proposers, acceptors, learners } = config;
  return {
    variables: {
      bal: field(proposers, 'proposer', (p) => t.int(p.bal)),
      phase: field(proposers, 'proposer', (p) => t.str(p.phase)),
      promises: field(proposers, 'proposer', (p) => set(p.promises)),
      maxBal: field(acceptors, 'acceptor', (a) => t.int(a.maxBal)),
      maxVBal: field(acceptors, 'acceptor', (a) => t.int(a.maxVBal)),
      maxVal: field(acceptors, 'acceptor', (a) => value(a.maxVal)),
      learned: field(learners, 'learner', (l) => value(l.learned)),
      msgs: ofPart((s) => s.network, set),
    },
    actions: sameActions(t, ACTIONS),
  };
}

/** The binding of Paxos. The mutation runner passes a mutated `assembly` and `majoritiesOf`. */
export function paxosBinding(
  assembly: typeof paxos = paxos,
  majoritiesOf: typeof majorities = majorities,
): Binding<PaxosSystem, PaxosAction, Variable> {
  const binding: Binding<PaxosSystem, PaxosAction, Variable> = {
    protocol: 'paxos',
    spec: 'spec/paxos/MCPaxos.tla',
    models: modelsOf('MCPaxos', [
      { name: 'small' },
      { name: 'votes' },
      { name: 'flexible' },
      { name: 'walks', walks: { count: 8, depth: 150 } },
      { name: 'walks_even', walks: { count: 8, depth: 150 } },
      { name: 'walks_flexible', walks: { count: 4, depth: 150 } },
      { name: 'default', config: 'MCPaxos.cfg', size: 'large' },
      { name: 'large', size: 'large' },
    ]),
    code: (constant): Model<PaxosSystem, PaxosAction> =>
      rememberingModel(assembly, paxosConfig(constant, majoritiesOf)),
    refinement: (t, constant) => refinement(t, paxosConfig(constant)),
    source: (name) => ({ file: 'src/paxos/actions.ts', name }),
  };
  return withDeepModels(binding, runs, deepModels);
}
