/**
 * The binding of the actions of src/multi-paxos, and the mapping of MultiPaxos.tla's variables, on
 * which the other modules build. core.ts, snapshots.ts, members.ts and extended.ts describe the
 * modules.
 */

import { asGiven } from '../../../src/core/assert.ts';
import type { Model } from '../../../src/core/index.ts';
import { at, items, type List, type Tagged } from '../../../src/core/index.ts';
import type {
  Cast,
  Entry,
  MultiPaxosAction,
  MultiPaxosConfig,
  MultiPaxosHistory,
  MultiPaxosMessage,
  MultiPaxosModelConfig,
  MultiPaxosState,
  ObservedMultiPaxos,
  Reading,
  Vote,
  WaitingRead,
} from '../../../src/multi-paxos/index.ts';
import * as code from '../../../src/multi-paxos/index.ts';
import {
  type Abstraction,
  asName,
  asNames,
  asNumber,
  type Binding,
  ofPart,
  type Plain,
  type Tla,
  type TlaValue,
} from '../../index.ts';
import type { StepOf } from '../common/actions.ts';
import { asMap } from '../common/constants.ts';
import { bindingOf, type ModelGroup, type SpecModule } from '../common/modules.ts';
import { observedModel } from '../common/system/model.ts';
import { asked, type Helper, historyOf, networkOf, perProcess } from '../common/systems.ts';
import { scalarFields } from '../common/values.ts';
import type { Variable } from './generated.ts';
import { loseStep, lossy } from './losses.ts';

/** The exports of src/multi-paxos, or of a mutant of it. */
export type Code = typeof code;

/**
 * The operators of the specification that the code also has as functions. A report uses them to
 * locate a difference.
 */
export function multiPaxosHelpers(
  t: Tla,
  c: MultiPaxosModelConfig,
  own: Code,
): Readonly<Record<string, Helper<MultiPaxosState, MultiPaxosMessage>>> {
  const v = encoders(t);
  const { ofSets } = asked<MultiPaxosState, MultiPaxosMessage>(t, v.message);
  return {
    Owner: () =>
      Array.from({ length: c.bounds.maxBallot }, (_, n) => ({
        of: [t.int(n + 1)],
        is: t.model(own.Owner(c, n + 1) ?? 'None'),
      })),
    IsQuorum: () => ofSets(c.replicas, [], (S) => own.IsQuorum(c, S)),
    IsPrepareQuorum: () => ofSets(c.replicas, [], (S) => own.IsPrepareQuorum(c, S)),
    VoteAt: (s, { i }) => {
      const { votes } = at(s.processes, i);
      return [...items(votes), undefined].map((_, n) => ({
        of: [v.votes(votes), t.int(n + 1)],
        is: v.vote(own.VoteAt(votes, n + 1)),
      }));
    },
    Put: (s, { i, m }) => {
      if (m?.type !== '2a') return [];
      const { votes } = at(s.processes, i);
      const vote = { bal: m.bal, val: m.val };
      return [
        {
          of: [v.votes(votes), t.int(m.slot), v.vote(vote)],
          is: v.votes(own.Put(votes, m.slot, vote)),
        },
      ];
    },
    Higher: (s, { i, m }) => {
      const reported = m?.type === '1b' ? items(m.votes) : [];
      const known = [own.NoVote, ...items(at(s.processes, i).best)];
      return known.flatMap((x) =>
        reported.map((y) => ({ of: [v.vote(x), v.vote(y)], is: v.vote(own.Higher(x, y)) })),
      );
    },
  };
}

/**
 * Builds the configuration of the code from the constants of the specification. A quorum size is
 * left out if it is the default.
 */
export function multiPaxosConfig(constant: (name: string) => Plain): MultiPaxosModelConfig {
  const replicas = asNames(constant('Replica'));
  const acceptSize = asNumber(constant('AcceptSize'));
  const prepareSize = asNumber(constant('PrepareSize'));
  return {
    replicas,
    order: asNames(constant('Order')),
    values: asNames(constant('Value')),
    reads: asNames(constant('Read')),
    maxEntries: asNumber(constant('MaxEntries')),
    ...(acceptSize !== Math.floor(replicas.length / 2) + 1 && { acceptSize }),
    ...(prepareSize !== acceptSize && { prepareSize }),
    checkQuorum: constant('CheckQuorum') === true,
    bounds: {
      maxBallot: asNumber(constant('MaxBallot')),
      input: Object.fromEntries(
        [...asMap(constant('Input'))].map(([i, values]) => [asName(i), asNames(values)]),
      ),
      maxSlot: asNumber(constant('MaxSlot')),
      crashable: asNames(constant('Crashable')),
    },
  };
}

/** Converts values of the code to values of the specification. Each object is converted once. */
interface Encoders {
  readonly entry: (x: Entry | undefined) => TlaValue;
  readonly vote: (x: Vote) => TlaValue;
  readonly votes: (x: List<Vote>) => TlaValue;
  readonly message: (m: MultiPaxosMessage) => TlaValue;
}

export function encoders(t: Tla): Encoders {
  const entry = (x: Entry | undefined): TlaValue => {
    if (x === undefined) return t.model('None');
    return t.model(x.type === 'noop' ? 'NoOp' : x.value);
  };
  const vote = t.cached((x: Vote) => t.record({ bal: t.int(x.bal), val: entry(x.val) }));
  const votes = t.cached((x: List<Vote>) => t.seq(items(x).map(vote)));
  const message = t.cached((m: MultiPaxosMessage) => {
    if (m.type === 'Snapshot')
      return t.record({
        to: t.model(m.to),
        from: t.model(m.from),
        slot: t.int(m.slot),
        machine: t.seq(m.machine.map(t.model)),
      });
    const fields = scalarFields(t, m);
    fields.to = t.model(m.to ?? 'Client');
    if (m.type === '1b') fields.votes = votes(m.votes);
    if (m.type === '2a') fields.val = entry(m.val);
    if (m.type === 'SnapshotChunk') fields.data = t.seq(m.data.map(t.model));
    return t.record(fields);
  });
  return { entry, vote, votes, message };
}

/**
 * The parameters of an action after the server. An action that handles a message takes them from
 * the message.
 */
function parameters(t: Tla, c: MultiPaxosConfig, a: MultiPaxosAction): readonly TlaValue[] {
  switch (a.type) {
    case 'Propose':
      return [t.model(a.v)];
    case 'ClientRead':
    case 'FollowerRead':
      return [t.model(a.r)];
    case 'HandOver':
      return [t.model(a.j)];
    case 'LoseQuorum':
      return [t.set(a.heard.map(t.model))];
    case 'Phase1b':
    case 'HandleHeartbeat':
      return [t.int(a.m.bal)];
    case 'ReceivePromise':
    case 'HandleHeartbeatReply':
    case 'SendSnapshot':
    case 'InstallSnapshot':
      return [t.model(code.sender(c, a.m) ?? 'None')];
    case 'Phase2b':
      return [t.int(a.m.bal), t.int(a.m.slot)];
    case 'ReceiveAccepted':
      return [t.model(a.m.from), t.int(a.m.slot)];
    default:
      return [];
  }
}

export type ToSpecStep = StepOf<MultiPaxosAction>;

/** The step has the action's own name, as in MultiPaxos.tla. */
export function multiPaxosSpecStep(t: Tla, c: MultiPaxosConfig): ToSpecStep {
  return (a) => ({ name: a.type, parameters: [t.model(a.i), ...parameters(t, c, a)] });
}

/** A variable that maps each server to a value computed from its state. */
export function perReplica(
  t: Tla,
  c: MultiPaxosConfig,
  value: (p: MultiPaxosState) => TlaValue,
): Abstraction<ObservedMultiPaxos> {
  return perProcess(t, c.replicas, value);
}

/** Computes each variable of MultiPaxos.tla from a state of the code. */
export function multiPaxosVariables(
  t: Tla,
  c: MultiPaxosModelConfig,
): Readonly<Record<Variable, Abstraction<ObservedMultiPaxos>>> {
  const v = encoders(t);
  const names = t.cached((x: readonly string[]) => t.set(x.map(t.model)));
  const acks = t.cached((x: readonly (readonly string[])[]) => t.seq(x.map(names)));
  /** The specification keeps an empty vote for each slot that a snapshot has replaced. */
  const padded = (log: List<Vote>, base: number): TlaValue =>
    base === 0
      ? v.votes(log)
      : v.votes([...Array.from({ length: base }, () => code.NoVote), ...items(log)]);
  const cast = t.cached((x: Cast) =>
    t.record({ acc: t.model(x.acc), slot: t.int(x.slot), bal: t.int(x.bal), val: v.entry(x.val) }),
  );
  const votesCast = t.cached((x: readonly Cast[]) => t.set(x.map(cast)));
  const entries = t.cached((x: readonly Entry[]) => t.seq(x.map(v.entry)));
  const waiting = t.cached((x: readonly WaitingRead[]) =>
    t.set(x.map((q) => t.record({ read: t.model(q.read), index: t.int(q.index) }))),
  );
  const reading = t.cached((x: Reading) =>
    t.record({
      queue: waiting(x.queue),
      batch: waiting(x.batch),
      round: t.int(x.round),
      acks: names(x.acks),
    }),
  );
  const asked = t.cached((x: MultiPaxosHistory['asked']) =>
    t.fn(c.reads, (r) => t.int(x[r] ?? -1)),
  );
  return {
    maxBal: perReplica(t, c, (p) => t.int(p.maxBal)),
    votes: perReplica(t, c, (p) => padded(p.votes, code.Base(p))),
    commit: perReplica(t, c, (p) => t.int(p.commit)),
    phase: perReplica(t, c, (p) => t.str(p.phase)),
    promised: perReplica(t, c, (p) => names(p.promised)),
    best: perReplica(t, c, (p) =>
      padded(p.best, p.phase === 'prepare' || p.best.length > 0 ? code.Base(p) : 0),
    ),
    acks: perReplica(t, c, (p) => acks(p.acks)),
    reading: perReplica(t, c, (p) => reading(p.reading)),
    cast: ofPart(historyOf<MultiPaxosHistory>, (h) => votesCast(h.cast)),
    committed: ofPart(historyOf<MultiPaxosHistory>, (h) => entries(h.committed)),
    asked: ofPart(historyOf<MultiPaxosHistory>, (h) => asked(h.asked)),
    // Snapshots in flight are in a separate variable, `copies`.
    msgs: ofPart(networkOf, (network) =>
      t.set(network.filter((m) => m.type !== 'Snapshot').map(v.message)),
    ),
  };
}

/** The file that contains an action of the code. */
function fileOf(action: string): string {
  if (/FollowerRead|ReadIndex/.test(action)) return 'src/multi-paxos/follower-reads.ts';
  if (/Chunk/.test(action)) return 'src/multi-paxos/chunks.ts';
  if (action === 'SendRetained') return 'src/multi-paxos/retained.ts';
  if (/Read/.test(action)) return 'src/multi-paxos/reads.ts';
  if (/Snapshot/.test(action)) return 'src/multi-paxos/snapshots.ts';
  return /GoOnProposing|HandOver|Retire/.test(action)
    ? 'src/multi-paxos/members.ts'
    : 'src/multi-paxos/actions.ts';
}

/** MultiPaxos.tla, or a module that extends it. */
export interface MultiPaxosModule<A extends Tagged = Tagged>
  extends SpecModule<MultiPaxosModelConfig, ObservedMultiPaxos, A> {
  /** Set if some actions have other parameters than in MultiPaxos.tla. */
  readonly stepOf?: typeof multiPaxosSpecStep;
  readonly helpers?: typeof multiPaxosHelpers;
  /** Set if the network loses messages. */
  readonly isLossy?: true;
  readonly actions: ModelGroup<MultiPaxosModelConfig, ObservedMultiPaxos> & {
    readonly assembly:
      | 'multiPaxos'
      | 'multiPaxosSnapshots'
      | 'multiPaxosMembers'
      | 'multiPaxosExtended';
  };
}

/** Maps an action to its step in a module. */
export function stepIn(
  { names, stepOf = multiPaxosSpecStep }: MultiPaxosModule,
  t: Tla,
  c: MultiPaxosConfig,
): ToSpecStep {
  return names.stepOf(stepOf(t, c));
}

/** Binds the actions of src/multi-paxos to a module. */
export function multiPaxosBinding<A extends Tagged>(
  module: MultiPaxosModule<A>,
  own: Code = code,
): Binding<ObservedMultiPaxos, A> {
  const { names, isLossy, actions } = module;
  return bindingOf(module, actions, {
    protocol: 'multi-paxos',
    code: (c, constant): Model<ObservedMultiPaxos, A> => {
      const system = names.model(
        observedModel(own[actions.assembly], c, code.multiPaxosObserver(c)),
      );
      // A lossy module leaves `A` as `Tagged`, which includes `Lose`.
      return isLossy ? asGiven(lossy(system, c, constant)) : system;
    },
    rules: (t, c) => ({
      actions: { ...names.table(stepIn(module, t, c)), ...(isLossy && { Lose: loseStep(t) }) },
      helpers: module.helpers?.(t, c, own),
    }),
    source: (action) => {
      const name = names.inCode(action);
      return name === undefined
        ? { file: 'src/multi-paxos/protocol.ts', name: 'step' }
        : { file: fileOf(name), name };
    },
  });
}
