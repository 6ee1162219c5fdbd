/** The binding between spec/raft/Raft.tla and src/raft. It maps every variable and every action. */
import { match } from 'ts-pattern';
import { type Assembly, at, items, type List, type Model } from '../../../src/core/index.ts';
import * as code from '../../../src/raft/index.ts';
import {
  type CommittedEntry,
  type Configuration,
  type Election,
  type Entry,
  type Index,
  type ObservedRaft,
  type RaftAction,
  type RaftDurable,
  type RaftHistory,
  type RaftInput,
  type RaftMessage,
  type RaftModelConfig,
  type RaftState,
  type Reading,
  raft,
  raftObserver,
  type Snapshot,
  type WaitingRead,
} from '../../../src/raft/index.ts';
import { observed } from '../../../src/system/index.ts';
import type { Story } from '../../mutation/index.ts';
import {
  type Abstraction,
  asNames,
  asNumber,
  asSets,
  type Binding,
  type BoundModel,
  ofPart,
  type Plain,
  type Refinement,
  type SpecStep,
  type Tla,
  type TlaValue,
} from '../../runner/index.ts';
import { withDeepModels } from '../common/deep.ts';
import { asked, type Helper, historyOf, networkOf, perProcess, processesOf, specStepOf } from '../common/systems.ts';
import { rememberingModel } from '../system/model.ts';
import { quorumModels } from './check-quorum.ts';
import { deepModels, runs } from './deep.ts';
import { ACTIONS, type Action, type Variable } from './generated.ts';
import { memberActions, memberModels } from './members.ts';
import { readActions, readModels } from './reads.ts';
import { snapshotActions, snapshotModels } from './snapshots.ts';
import { raftWalks } from './walks.ts';

/** The exports of src/raft that a binding of Raft.tla needs. A caller may pass a copy from an earlier release. */
export type RaftCode = {
  readonly [K in Exclude<keyof typeof code, 'extendedOf' | `raftExtended${string}`>]: K extends 'actions'
    ? { readonly [A in Exclude<keyof typeof code.actions, 'LoseQuorum'>]: (typeof code.actions)[A] }
    : (typeof code)[K];
};

/** The actions of Raft.tla. `RaftAction` also has those that handle the messages of RaftExtended.tla, which no server sends here. */
type BasicAction = Exclude<RaftAction, code.ExtendedInput>;

function isBasic(a: RaftAction): a is BasicAction {
  return Object.hasOwn(ACTIONS, a.type);
}

/** The binding does not compile if a variable or an action of the specification is missing from this table. */
type Table = Omit<Refinement<ObservedRaft, BasicAction, Variable>, 'strangers'> & {
  readonly actions: Readonly<Record<Action['type'], unknown>>;
};

/** Builds the code's configuration from the constants of a model. */
export function raftConfig(constant: (name: string) => Plain): RaftModelConfig {
  return {
    servers: asNames(constant('Server')),
    values: asNames(constant('Value')),
    reads: asNames(constant('Read')),
    initVoters: asNames(constant('InitVoters')),
    initLearners: asNames(constant('InitLearners')),
    preVote: constant('PreVote') === true,
    noOp: constant('NoOp') === true,
    pipelining: constant('Pipelining') === true,
    checkQuorum: constant('CheckQuorum') === true,
    maxEntries: asNumber(constant('MaxEntries')),
    bounds: {
      electable: asSets(constant('Electable')),
      crashable: asNames(constant('Crashable')),
      applying: asNames(constant('Applying')),
      compacting: asNames(constant('Compacting')),
      transferable: asNames(constant('Transferable')),
      removable: asNames(constant('Removable')),
      newVoters: asSets(constant('NewVoters')),
      maxIndex: asNumber(constant('MaxIndex')),
      maxConfigs: asNumber(constant('MaxConfigs')),
    },
  };
}

/** Converts values of the code to TLA+ values. Results are cached by object identity. */
export interface Values {
  readonly name: (x: string | undefined) => TlaValue;
  readonly names: (x: readonly string[]) => TlaValue;
  readonly configuration: (x: Configuration) => TlaValue;
  readonly entry: (x: Entry) => TlaValue;
  readonly log: (x: List<Entry>) => TlaValue;
  readonly machine: (x: List<string>) => TlaValue;
  readonly snapshot: (x: Snapshot) => TlaValue;
  readonly indexes: (x: Readonly<Record<string, Index>>) => TlaValue;
  readonly reads: (x: readonly WaitingRead[]) => TlaValue;
  readonly reading: (x: Reading) => TlaValue;
}

export function values(t: Tla, { servers }: RaftModelConfig): Values {
  const nil = t.model('Nil');
  const name = (x: string | undefined): TlaValue => (x === undefined ? nil : t.model(x));
  const names = t.cached((x: readonly string[]) => t.set(x.map(t.model)));
  const configuration = t.cached(({ voters, learners, outgoing }: Configuration) => {
    const members = { voters: names(voters), learners: names(learners) };
    return t.record(outgoing === undefined ? members : { ...members, outgoing: names(outgoing) });
  });
  const entry = t.cached((x: Entry) => {
    const head = { term: t.int(x.term), type: t.str(x.type) };
    if (x.type === 'noop') return t.record(head);
    return t.record(x.type === 'value' ? { ...head, value: t.model(x.value) } : { ...head, config: configuration(x.config) });
  });
  const machine = t.cached((x: List<string>) => t.seq(items(x).map(t.model)));
  const reads = t.cached((x: readonly WaitingRead[]) =>
    t.set(x.map((q) => t.record({ read: t.model(q.read), index: t.int(q.index), ...(q.from !== undefined && { from: t.model(q.from) }) }))),
  );
  return {
    name,
    names,
    configuration,
    entry,
    log: t.cached((x: List<Entry>) => t.seq(items(x).map(entry))),
    machine,
    snapshot: t.cached((x: Snapshot) =>
      t.record({
        lastIncludedIndex: t.int(x.lastIncludedIndex),
        lastIncludedTerm: t.int(x.lastIncludedTerm),
        config: configuration(x.config),
        machine: machine(x.machine),
      }),
    ),
    indexes: t.cached((x: Readonly<Record<string, Index>>) => t.fn(servers, (j) => t.int(x[j] ?? -1))),
    reads,
    reading: t.cached((x: Reading) =>
      t.record({ queue: reads(x.queue), batch: reads(x.batch), round: t.int(x.round), acks: names(x.acks) }),
    ),
  };
}

/** Converts a message to its record in the specification. */
function message(t: Tla, v: Values): (m: RaftMessage) => TlaValue {
  return t.cached((m: RaftMessage) => {
    const fields = match<RaftMessage, Readonly<Record<string, TlaValue>>>(m)
      .with({ type: 'RequestPreVoteRequest' }, { type: 'RequestVoteRequest' }, (m) => ({
        candidateId: v.name(m.candidateId),
        lastLogIndex: t.int(m.lastLogIndex),
        lastLogTerm: t.int(m.lastLogTerm),
      }))
      .with({ type: 'RequestPreVoteResponse' }, { type: 'RequestVoteResponse' }, (m) => ({
        from: v.name(m.from),
        voteGranted: t.bool(m.voteGranted),
      }))
      .with({ type: 'AppendEntriesRequest' }, (m) => ({
        leaderId: v.name(m.leaderId),
        prevLogIndex: t.int(m.prevLogIndex),
        prevLogTerm: t.int(m.prevLogTerm),
        entries: v.log(m.entries),
        leaderCommit: t.int(m.leaderCommit),
        round: t.int(m.round),
      }))
      .with({ type: 'AppendEntriesResponse' }, (m) => ({
        from: v.name(m.from),
        success: t.bool(m.success),
        prevLogIndex: t.int(m.prevLogIndex),
        matchIndex: t.int(m.matchIndex),
        round: t.int(m.round),
      }))
      .with({ type: 'InstallSnapshotRequest' }, (m) => ({
        leaderId: v.name(m.leaderId),
        lastIncludedIndex: t.int(m.lastIncludedIndex),
        lastIncludedTerm: t.int(m.lastIncludedTerm),
        data: t.record({ config: v.configuration(m.data.config), machine: v.machine(m.data.machine) }),
      }))
      .with({ type: 'InstallSnapshotResponse' }, (m) => ({ from: v.name(m.from), matchIndex: t.int(m.matchIndex) }))
      .with({ type: 'TimeoutNowRequest' }, (m) => ({ leaderId: v.name(m.leaderId) }))
      .with({ type: 'ReadResponse' }, (m) => ({ read: t.model(m.read), index: t.int(m.index) }))
      .with({ type: 'ReadIndexRequest' }, (m) => ({ from: v.name(m.from), read: t.model(m.read) }))
      .with({ type: 'ReadIndexResponse' }, (m) => ({ from: v.name(m.from), read: t.model(m.read), index: t.int(m.index) }))
      .with({ type: 'SnapshotChunkRequest' }, (m) => ({
        leaderId: v.name(m.leaderId),
        lastIncludedIndex: t.int(m.lastIncludedIndex),
        lastIncludedTerm: t.int(m.lastIncludedTerm),
        config: v.configuration(m.config),
        offset: t.int(m.offset),
        data: v.machine(m.data),
        done: t.bool(m.done),
      }))
      .with({ type: 'SnapshotChunkResponse' }, (m) => ({
        from: v.name(m.from),
        lastIncludedIndex: t.int(m.lastIncludedIndex),
        offset: t.int(m.offset),
      }))
      .exhaustive();
    return t.record({ type: t.str(m.type), to: v.name(m.to), term: t.int(m.term), ...fields });
  });
}

/** Maps an action of the code to a step of the specification. */
export type StepOf = (a: Parameters<ReturnType<typeof specStepOf>>[0] & { readonly heard?: readonly string[] }) => SpecStep;

/** Maps an action to the specification's step with the same name and parameters. */
export function raftStepOf(t: Tla): StepOf {
  const specStep = specStepOf(t);
  return (a) => (a.heard === undefined ? specStep(a) : { name: a.type, parameters: [t.model(a.i), t.set(a.heard.map(t.model))] });
}

/** Each action of the code is the action of the specification that has the same name and parameters. */
function steps(t: Tla): Table['actions'] {
  const specStep = raftStepOf(t);
  const step = (a: RaftAction): readonly SpecStep[] => [specStep(a)];
  return {
    Timeout: step,
    ForgetLeader: step,
    BecomeCandidate: step,
    UpdateTerm: step,
    HandleRequestPreVoteRequest: step,
    HandleRequestPreVoteResponse: step,
    HandleRequestVoteRequest: step,
    HandleRequestVoteResponse: step,
    BecomeLeader: step,
    ClientRequest: step,
    AppendEntries: step,
    HandleAppendEntriesRequest: step,
    HandleAppendEntriesResponse: step,
    AdvanceCommitIndex: step,
    Apply: step,
    ClientRead: step,
    StartReadRound: step,
    AnswerReads: step,
    TakeSnapshot: step,
    InstallSnapshot: step,
    HandleInstallSnapshotRequest: step,
    HandleInstallSnapshotResponse: step,
    AddLearner: step,
    AddServer: step,
    RemoveServer: step,
    ChangeVoters: step,
    LeaveJoint: step,
    Retire: step,
    TransferLeadership: step,
    SendTimeoutNow: step,
    AbortTransfer: step,
    HandleTimeoutNowRequest: step,
    Restart: step,
    LoseQuorum: step,
  };
}

/** Computes each variable of the specification from a state of the code. */
export function raftVariables(t: Tla, config: RaftModelConfig): Refinement<ObservedRaft, RaftAction, Variable>['variables'] {
  const v = values(t, config);
  const msg = message(t, v);
  const { servers, reads } = config;
  /** A variable of the specification that maps each server to one field of its state. */
  const field = <X>(of: (p: RaftState) => X, value: (x: X) => TlaValue): Abstraction<ObservedRaft> =>
    ofPart(
      processesOf,
      perProcess(t, servers, (p: RaftState) => value(of(p))),
    );
  const elections = t.cached((x: readonly Election[]) => t.set(x.map((e) => t.record({ term: t.int(e.term), leader: t.model(e.leader) }))));
  const committed = t.cached((x: readonly CommittedEntry[]) =>
    t.seq(x.map((e) => t.record({ entry: v.entry(e.entry), term: t.int(e.term) }))),
  );
  const asked = t.cached((x: Readonly<Record<string, number>>) => t.fn(reads, (r) => t.int(x[r] ?? -1)));
  return {
    currentTerm: field((p) => p.currentTerm, t.int),
    votedFor: field((p) => p.votedFor, v.name),
    log: field((p) => p.log, v.log),
    snapshot: field((p) => p.snapshot, v.snapshot),
    state: field((p) => p.state, t.str),
    leaderId: field((p) => p.leaderId, v.name),
    votesGranted: field((p) => p.votesGranted, v.names),
    commitIndex: field((p) => p.commitIndex, t.int),
    lastApplied: field((p) => p.lastApplied, t.int),
    machine: field((p) => p.machine, v.machine),
    nextIndex: field((p) => p.nextIndex, v.indexes),
    matchIndex: field((p) => p.matchIndex, v.indexes),
    transferee: field((p) => p.transferee, v.name),
    reading: field((p) => p.reading, v.reading),
    msgs: ofPart(networkOf, (network) => t.set(network.map(msg))),
    elections: ofPart(historyOf, (h) => elections(h.elections)),
    committed: ofPart(historyOf, (h) => committed(h.committed)),
    asked: ofPart(historyOf, (h) => asked(h.asked)),
  };
}

/** Converts messages to their records in the specification. */
export function raftMessages(t: Tla, config: RaftModelConfig): (m: RaftMessage) => TlaValue {
  return message(t, values(t, config));
}

/** The models of Raft.tla. */
const raftModels: readonly BoundModel[] = [
  { name: 'small', config: 'models/MCRaft_small.cfg', size: 'default' },
  { name: 'pair', config: 'models/MCRaft_pair.cfg', size: 'small' },
  { name: 'election', config: 'models/MCRaft_election.cfg', size: 'large' },
  { name: 'terms', config: 'models/MCRaft_terms.cfg', size: 'default' },
  { name: 'batches', config: 'models/MCRaft_batches.cfg', size: 'default' },
  { name: 'pipelined', config: 'models/MCRaft_pipelined.cfg', size: 'default' },
  { name: 'pipelined_batches', config: 'models/MCRaft_pipelined_batches.cfg', size: 'default' },
  { name: 'pipelined_terms', config: 'models/MCRaft_pipelined_terms.cfg', size: 'default' },
  { name: 'values', config: 'models/MCRaft_values.cfg', size: 'default' },
  { name: 'replication', config: 'models/MCRaft_replication.cfg', size: 'large' },
  { name: 'figure8', config: 'models/MCRaft_figure8.cfg', size: 'large' },
  { name: 'prevote', config: 'models/MCRaft_prevote.cfg', size: 'large' },
  { name: 'transfer', config: 'models/MCRaft_transfer.cfg', size: 'large' },
  { name: 'rivals', config: 'models/MCRaft_rivals.cfg', size: 'default' },
  { name: 'four', config: 'models/MCRaft_four.cfg', size: 'default' },
  { name: 'transfer_values', config: 'models/MCRaft_transfer_values.cfg', size: 'default' },
  { name: 'transfer_rival', config: 'models/MCRaft_transfer_rival.cfg', size: 'default' },
  { name: 'refused', config: 'models/MCRaft_refused.cfg', size: 'default' },
  { name: 'alone', config: 'models/MCRaft_alone.cfg', size: 'default' },
  { name: 'together', config: 'models/MCRaft_together.cfg', size: 'default' },
  { name: 'replication_large', config: 'models/MCRaft_replication_large.cfg', size: 'large' },
  { name: 'deep', config: 'models/MCRaft_deep.cfg', size: 'large' },
  { name: 'walks', config: 'models/MCRaft_walks.cfg', size: 'walks' },
  { name: 'three_walks', config: 'models/MCRaft_three_walks.cfg', size: 'walks', walks: raftWalks(20, 250) },
  ...readModels,
  ...snapshotModels,
  ...memberModels,
  ...quorumModels,
];

// The models in which a mutant's consequence is shown.

/** A model in which the specification has the same bug and violates the property. */
export function bugStory(name: string): Story {
  return { spec: 'spec/raft/MCRaftBug.tla', config: `spec/raft/bugs/Raft_${name}_bug.cfg` };
}

/** A model of the correct specification. */
export function modelStory(name: string): Story {
  return { spec: 'spec/raft/MCRaft.tla', config: `spec/raft/models/MCRaft_${name}.cfg` };
}

/** A model of the correct specification that uses bounds from MCRaftBug.tla. */
export function boundStory(name: string): Story {
  return { spec: 'spec/raft/MCRaftBug.tla', config: `spec/raft/models/MCRaft_${name}.cfg` };
}

/** The file that implements an action. */
export function sourceOf(name: string): { readonly file: string; readonly name: string } {
  if (/PreVote|ForgetLeader|BecomeCandidate|Transfer|TimeoutNow|LoseQuorum/.test(name)) return { file: 'src/raft/leadership.ts', name };
  const features: Readonly<Record<string, readonly string[]>> = { reads: readActions, snapshots: snapshotActions, members: memberActions };
  const feature = Object.keys(features).find((key) => at(features, key).includes(name));
  return { file: `src/raft/${feature ?? 'actions'}.ts`, name };
}

/**
 * Binds Raft.tla to src/raft.
 * @param assembly the code to check
 * @param own the module that `assembly` comes from, which may be a mutant
 */
export function raftBinding(assembly: typeof raft = raft, own: RaftCode = code): Binding<ObservedRaft, BasicAction, Variable> {
  const binding: Binding<ObservedRaft, BasicAction, Variable> = {
    protocol: 'raft',
    spec: 'spec/raft/MCRaft.tla',
    models: raftModels,
    code: (constant): Model<ObservedRaft, BasicAction> => {
      const config = raftConfig(constant);
      const basic: Assembly<RaftModelConfig, RaftState, RaftInput, RaftMessage, RaftDurable, BasicAction> = {
        ...assembly,
        actions: (c) => assembly.actions(c).filter(isBasic),
        deliveries: (c, m) => assembly.deliveries?.(c, m).filter(isBasic) ?? [],
      };
      return observed<RaftState, RaftMessage, BasicAction, RaftHistory>(rememberingModel(basic, config), raftObserver(config));
    },
    refinement: (t, constant): Table => {
      const config = raftConfig(constant);
      return { variables: raftVariables(t, config), actions: steps(t), helpers: raftHelpers(t, config, own) };
    },
    source: sourceOf,
  };
  return withDeepModels(binding, runs, deepModels);
}

/** @deprecated Use `raftBinding`, which includes joint consensus. */
export function jointRaftBinding(own: RaftCode = code): Binding<ObservedRaft, BasicAction, Variable> {
  return raftBinding(own.joint.raft, own);
}

type RaftHelper = Helper<RaftState, RaftMessage>;

/** Evaluates operators of Raft.tla in the code, so that the report of a difference can name the operator that disagrees. */
export function raftHelpers(t: Tla, config: RaftModelConfig, own: RaftCode): Readonly<Record<string, RaftHelper>> {
  const v = values(t, config);
  const { ofProcess, ofMessage, ofSets } = asked<RaftState, RaftMessage>(t, message(t, v));
  const atIndex =
    (is: (p: RaftState, k: number) => TlaValue): RaftHelper =>
    (s, { i }) => {
      const p = at(s.processes, i);
      const indexes = Array.from({ length: p.log.length + 1 }, (_, n) => p.snapshot.lastIncludedIndex + n);
      return indexes.map((k) => ({ of: [t.model(i), t.int(k)], is: is(p, k) }));
    };
  return {
    Base: ofProcess((p) => t.int(own.Base(p))),
    LastIndex: ofProcess((p) => t.int(own.LastIndex(p))),
    TermAt: atIndex((p, k) => t.int(own.TermAt(p, k) ?? -1)),
    LastTerm: ofProcess((p) => t.int(own.LastTerm(p))),
    ConfigAt: atIndex((p, k) => v.configuration(own.ConfigAt(p, k))),
    Voters: ofProcess((p) => v.names(own.Voters(p))),
    Members: ofProcess((p) => v.names(own.Members(p))),
    ConfigIsCommitted: ofProcess((p) => t.bool(own.ConfigIsCommitted(p))),
    MayBeNeeded: ofProcess((p, i) => t.bool(own.MayBeNeeded(i, p))),
    HasCommittedInTerm: ofProcess((p) => t.bool(own.HasCommittedInTerm(p))),
    IsQuorum: (s, { i }) => {
      const voters = own.Voters(at(s.processes, i));
      return ofSets(voters, [v.names(voters)], (S) => own.IsQuorum(S, voters));
    },
    Decides: (s, { i }) => {
      const config = own.Config(at(s.processes, i));
      return ofSets(own.Electors(config), [v.configuration(config)], (S) => own.Decides(S, config));
    },
    UpToDate: (s, { i, m }) => {
      if (m?.type !== 'RequestVoteRequest' && m?.type !== 'RequestPreVoteRequest') return [];
      const { lastLogIndex: index, lastLogTerm: term } = m;
      return [{ of: [t.model(i), t.int(index), t.int(term)], is: t.bool(own.UpToDate(at(s.processes, i), index, term)) }];
    },
    LogOk: ofMessage('AppendEntriesRequest', (p, m) => t.bool(own.LogOk(p, m))),
    Conflict: ofMessage('AppendEntriesRequest', (p, m) => t.bool(own.Conflict(p, m))),
    Merged: ofMessage('AppendEntriesRequest', (p, m) => v.log(own.Merged(p, m))),
  };
}
