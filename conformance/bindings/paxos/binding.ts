/** Binds spec/paxos/Paxos.tla to src/paxos, variable by variable and action by action. */
import { compare, type Model } from '../../../src/core/index.ts';
import {
  type AcceptorState,
  type LearnerState,
  majorities,
  type PaxosAction,
  type PaxosMessage,
  type PaxosModelConfig,
  type PaxosSystem,
  type ProposerState,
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
import { withDeepModels } from '../common/deep.ts';
import { processesOf } from '../common/systems.ts';
import { rememberingModel } from '../system/model.ts';
import { deepModels, runs } from './deep.ts';
import type { Action, Variable } from './generated.ts';

/** The table is total, so it does not compile if it lacks a variable or an action of the specification. */
type Table = Refinement<PaxosSystem, PaxosAction, Variable> & { readonly actions: Readonly<Record<Action['type'], unknown>> };

/**
 * Builds the configuration of the code from the constants of the specification, as a user would. Majorities come from the code's own
 * function, and `prepareQuorums` is left out unless it differs from `quorums`.
 */
export function paxosConfig(constant: (name: string) => Plain, majoritiesOf: typeof majorities = majorities): PaxosModelConfig {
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
    quorums: areMajorities ? majoritiesOf(acceptors) : quorums,
    ...(compare(prepareQuorums, quorums) !== 0 && { prepareQuorums }),
    owner: Object.fromEntries([...asMap(constant('Owner'))].map(([b, p]) => [b, asName(p)])),
    input: Object.fromEntries([...asMap(constant('Input'))].map(([p, values]) => [p, asNames(values)])),
  };
}

/** Converts a message to a record of the specification. */
function message(t: Tla): (m: PaxosMessage) => TlaValue {
  const value = (v: string | undefined): TlaValue => t.model(v ?? 'None');
  return t.cached((m) => {
    const type = t.str(m.type);
    const bal = t.int(m.bal);
    switch (m.type) {
      case '1a':
        return t.record({ type, bal });
      case '1b':
        return t.record({ type, acc: t.model(m.acc), bal, maxVBal: t.int(m.maxVBal), maxVal: value(m.maxVal) });
      case '2a':
        return t.record({ type, bal, val: t.model(m.val) });
      case '2b':
        return t.record({ type, acc: t.model(m.acc), bal, val: t.model(m.val) });
    }
  });
}

type Processes = PaxosSystem['processes'];

function wrongRole(name: string, role: string): never {
  throw new Error(`${name} does not have the role ${role}`);
}

function proposer(all: Processes, name: string): ProposerState {
  const p = all[name];
  return p?.role === 'proposer' ? p : wrongRole(name, 'proposer');
}

function acceptor(all: Processes, name: string): AcceptorState {
  const p = all[name];
  return p?.role === 'acceptor' ? p : wrongRole(name, 'acceptor');
}

function learner(all: Processes, name: string): LearnerState {
  const p = all[name];
  return p?.role === 'learner' ? p : wrongRole(name, 'learner');
}

function refinement(t: Tla, config: PaxosModelConfig): Table {
  const msg = message(t);
  const set = t.cached((ms: readonly PaxosMessage[]) => t.set(ms.map(msg)));
  const value = (v: string | undefined): TlaValue => t.model(v ?? 'None');
  /** A variable that maps each process of one role to a field of its state. */
  const field = <P>(
    who: readonly string[],
    process: (all: Processes, name: string) => P,
    f: (p: P) => TlaValue,
  ): Abstraction<PaxosSystem> => ofPart(processesOf, (all) => t.fn(who, (name) => f(process(all, name))));
  const { proposers, acceptors, learners } = config;
  return {
    variables: {
      bal: field(proposers, proposer, (p) => t.int(p.bal)),
      phase: field(proposers, proposer, (p) => t.str(p.phase)),
      promises: field(proposers, proposer, (p) => set(p.promises)),
      maxBal: field(acceptors, acceptor, (a) => t.int(a.maxBal)),
      maxVBal: field(acceptors, acceptor, (a) => t.int(a.maxVBal)),
      maxVal: field(acceptors, acceptor, (a) => value(a.maxVal)),
      learned: field(learners, learner, (l) => value(l.learned)),
      msgs: ofPart((s) => s.network, set),
    },
    actions: {
      Phase1a: (a) => [{ name: 'Phase1a', parameters: [t.model(a.p), t.int(a.b)] }],
      Phase1b: (a) => [{ name: 'Phase1b', parameters: [t.model(a.a), t.int(a.b)] }],
      ReceivePromise: (a) => [{ name: 'ReceivePromise', parameters: [t.model(a.p), t.model(a.a), t.int(a.b)] }],
      Phase2a: (a) => [{ name: 'Phase2a', parameters: [t.model(a.p), t.model(a.v)] }],
      Phase2b: (a) => [{ name: 'Phase2b', parameters: [t.model(a.a), t.int(a.b), t.model(a.v)] }],
      Learn: (a) => [{ name: 'Learn', parameters: [t.model(a.l), t.int(a.b), t.model(a.v)] }],
      RestartProposer: (a) => [{ name: 'RestartProposer', parameters: [t.model(a.p)] }],
      RestartAcceptor: (a) => [{ name: 'RestartAcceptor', parameters: [t.model(a.a)] }],
      RestartLearner: (a) => [{ name: 'RestartLearner', parameters: [t.model(a.l)] }],
    },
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
    models: [
      { name: 'small', config: 'models/MCPaxos_small.cfg', size: 'default' },
      { name: 'votes', config: 'models/MCPaxos_votes.cfg', size: 'default' },
      { name: 'flexible', config: 'models/MCPaxos_flexible.cfg', size: 'default' },
      { name: 'walks', config: 'models/MCPaxos_walks.cfg', size: 'walks', walks: { count: 8, depth: 150 } },
      { name: 'walks_even', config: 'models/MCPaxos_walks_even.cfg', size: 'walks', walks: { count: 8, depth: 150 } },
      { name: 'walks_flexible', config: 'models/MCPaxos_walks_flexible.cfg', size: 'walks', walks: { count: 4, depth: 150 } },
      { name: 'default', config: 'MCPaxos.cfg', size: 'large' },
      { name: 'large', config: 'models/MCPaxos_large.cfg', size: 'large' },
    ],
    code: (constant): Model<PaxosSystem, PaxosAction> => rememberingModel(assembly, paxosConfig(constant, majoritiesOf)),
    refinement: (t, constant) => refinement(t, paxosConfig(constant)),
    source: (name) => ({ file: 'src/paxos/actions.ts', name }),
  };
  return withDeepModels(binding, runs, deepModels);
}
