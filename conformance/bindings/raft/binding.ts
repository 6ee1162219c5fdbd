/** The binding between spec/raft/Raft.tla and src/raft. It maps every variable and every action. */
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
import type { BugScenario } from '../../mutation/index.ts';
import {
  type Abstraction,
  asNames,
  asNumber,
  asSets,
  type Binding,
  ofPart,
  type Plain,
  type Tla,
  type TlaValue,
} from '../../runner/index.ts';
import { sameActions } from '../common/actions.ts';
import { withDeepModels } from '../common/deep.ts';
import { bugStories, modelsOf } from '../common/models.ts';
import { asked, type Helper, historyOf, networkOf, perProcess } from '../common/systems.ts';
import { recordSet, scalarFields } from '../common/values.ts';
import { observedModel } from '../system/model.ts';
import { deepModels, runs } from './deep.ts';
import { ACTIONS, type Variable } from './generated.ts';
import { memberModels } from './members.ts';
import { readModels } from './reads.ts';
import { snapshotModels } from './snapshots.ts';
import { raftWalks } from './walks.ts';

/** The exports of src/raft, or of a mutant of it. */
export type RaftCode = typeof code;

/**
 * The actions of Raft.tla. `RaftAction` also has those that handle the messages of
 * RaftExtended.tla, which no server sends here.
 */
type BasicAction = Exclude<RaftAction, code.ExtendedInput>;

function isBasic(a: RaftAction): a is BasicAction {
  return Object.hasOwn(ACTIONS, a.type);
}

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
    batching: constant('Batching') === true,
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
  readonly reads: (x: readonly WaitingRead[]) => TlaValue;
  readonly message: (m: RaftMessage) => TlaValue;
}

/** RaftLease.tla does not keep these fields in its messages. */
const LEASE_FIELDS = ['permitted', 'promise'];

export function values(t: Tla): Values {
  const nil = t.model('Nil');
  const name = (x: string | undefined): TlaValue => (x === undefined ? nil : t.model(x));
  const names = t.cached((x: readonly string[]) => t.set(x.map(t.model)));
  const configuration = t.cached(({ voters, learners, outgoing }: Configuration) => {
    const members = { voters: names(voters), learners: names(learners) };
    return t.record(outgoing === undefined ? members : { ...members, outgoing: names(outgoing) });
  });
  const entry = t.cached((x: Entry) =>
    t.record({
      ...scalarFields(t, x),
      ...(x.type === 'config' && { config: configuration(x.config) }),
    }),
  );
  const log = t.cached((x: List<Entry>) => t.seq(items(x).map(entry)));
  const machine = t.cached((x: List<string>) => t.seq(items(x).map(t.model)));
  const reads = t.cached((x: readonly WaitingRead[]) => recordSet(t, x));
  const message = t.cached((m: RaftMessage) => {
    const fields = scalarFields(t, m, LEASE_FIELDS);
    fields.to = name(m.to);
    if (m.type === 'AppendEntriesRequest') fields.entries = log(m.entries);
    if (m.type === 'InstallSnapshotRequest')
      fields.data = t.record({
        config: configuration(m.data.config),
        machine: machine(m.data.machine),
      });
    if (m.type === 'SnapshotChunkRequest') {
      fields.config = configuration(m.config);
      fields.data = machine(m.data);
    }
    return t.record(fields);
  });
  return { name, names, configuration, entry, log, machine, reads, message };
}

/** Computes each variable of the specification from a state of the code. */
export function raftVariables(
  t: Tla,
  { servers, reads }: RaftModelConfig,
): Readonly<Record<Variable, Abstraction<ObservedRaft>>> {
  const v = values(t);
  const perServer = (value: (p: RaftState) => TlaValue) => perProcess(t, servers, value);
  const snapshot = t.cached((x: Snapshot) =>
    t.record({
      ...scalarFields(t, x),
      config: v.configuration(x.config),
      machine: v.machine(x.machine),
    }),
  );
  const indexes = t.cached((x: Readonly<Record<string, Index>>) =>
    t.fn(servers, (j) => t.int(x[j] ?? -1)),
  );
  const reading = t.cached((x: Reading) =>
    t.record({
      queue: v.reads(x.queue),
      batch: v.reads(x.batch),
      round: t.int(x.round),
      acks: v.names(x.acks),
    }),
  );
  const elections = t.cached((x: readonly Election[]) => recordSet(t, x));
  const committed = t.cached((x: readonly CommittedEntry[]) =>
    t.seq(x.map((e) => t.record({ entry: v.entry(e.entry), term: t.int(e.term) }))),
  );
  const asked = t.cached((x: Readonly<Record<string, number>>) =>
    t.fn(reads, (r) => t.int(x[r] ?? -1)),
  );
  return {
    currentTerm: perServer((p) => t.int(p.currentTerm)),
    votedFor: perServer((p) => v.name(p.votedFor)),
    log: perServer((p) => v.log(p.log)),
    snapshot: perServer((p) => snapshot(p.snapshot)),
    state: perServer((p) => t.str(p.state)),
    leaderId: perServer((p) => v.name(p.leaderId)),
    votesGranted: perServer((p) => v.names(p.votesGranted)),
    commitIndex: perServer((p) => t.int(p.commitIndex)),
    lastApplied: perServer((p) => t.int(p.lastApplied)),
    machine: perServer((p) => v.machine(p.machine)),
    nextIndex: perServer((p) => indexes(p.nextIndex)),
    matchIndex: perServer((p) => indexes(p.matchIndex)),
    transferee: perServer((p) => v.name(p.transferee)),
    reading: perServer((p) => reading(p.reading)),
    msgs: ofPart(networkOf, (network) => t.set(network.map(v.message))),
    elections: ofPart(historyOf, (h) => elections(h.elections)),
    committed: ofPart(historyOf, (h) => committed(h.committed)),
    asked: ofPart(historyOf, (h) => asked(h.asked)),
  };
}

/** The models of Raft.tla. */
const raftModels = modelsOf('MCRaft', [
  { name: 'small' },
  { name: 'pair', size: 'small' },
  { name: 'election', size: 'large' },
  { name: 'terms' },
  { name: 'batches' },
  { name: 'pipelined' },
  { name: 'pipelined_batches' },
  { name: 'pipelined_terms' },
  { name: 'values' },
  { name: 'replication', size: 'large' },
  { name: 'figure8', size: 'large' },
  { name: 'prevote', size: 'large' },
  { name: 'transfer', size: 'large' },
  { name: 'rivals' },
  { name: 'four' },
  { name: 'transfer_values' },
  { name: 'transfer_rival' },
  { name: 'refused' },
  { name: 'alone' },
  { name: 'together' },
  { name: 'replication_large', size: 'large' },
  { name: 'deep', size: 'large' },
  { name: 'walks', size: 'walks' },
  { name: 'three_walks', walks: raftWalks(3, 250) },
  ...readModels,
  ...snapshotModels,
  ...memberModels,
  // CheckQuorum.
  { name: 'quorum' },
  { name: 'quorum_together' },
]);

// The models in which a mutant's consequence is shown.

export const bugStory: (name: string) => BugScenario = bugStories('raft', 'Raft');

/** A model of the correct specification. */
export function modelStory(name: string): BugScenario {
  return { spec: 'spec/raft/MCRaft.tla', config: `spec/raft/models/MCRaft_${name}.cfg` };
}

/** A model of the correct specification that uses bounds from MCRaftBug.tla. */
export function boundStory(name: string): BugScenario {
  return { spec: 'spec/raft/MCRaftBug.tla', config: `spec/raft/models/MCRaft_${name}.cfg` };
}

/** The file that implements an action. */
export function sourceOf(name: string): { readonly file: string; readonly name: string } {
  if (/PreVote|ForgetLeader|BecomeCandidate|Transfer|TimeoutNow|LoseQuorum/.test(name))
    return { file: 'src/raft/leadership.ts', name };
  if (/Learner|Server|Voters|Joint|Retire|ForgetProgress/.test(name))
    return { file: 'src/raft/members.ts', name };
  if (/Snapshot/.test(name)) return { file: 'src/raft/snapshots.ts', name };
  if (/Read/.test(name)) return { file: 'src/raft/reads.ts', name };
  return { file: 'src/raft/actions.ts', name };
}

/**
 * Binds Lockstep's own Raft (src/raft) to Raft.tla.
 * @param assembly the code to check
 * @param own the module that `assembly` comes from, which may be a mutant
 */
export function raftBinding(
  assembly: typeof raft = raft,
  own: RaftCode = code,
): Binding<ObservedRaft, BasicAction, Variable> {
  const binding: Binding<ObservedRaft, BasicAction, Variable> = {
    protocol: 'raft',
    spec: 'spec/raft/MCRaft.tla',
    models: raftModels,
    // The call for the longest batch has no `n`.
    accept: { unmatched: ['AppendEntries'] },
    code: (constant): Model<ObservedRaft, BasicAction> => {
      const config = raftConfig(constant);
      const basic: Assembly<
        RaftModelConfig,
        RaftState,
        RaftInput,
        RaftMessage,
        RaftDurable,
        BasicAction
      > = {
        ...assembly,
        actions: (c) => assembly.actions(c).filter(isBasic),
        deliveries: (c, m) => assembly.deliveries?.(c, m).filter(isBasic) ?? [],
      };
      return observedModel(basic, config, raftObserver(config));
    },
    refinement: (t, constant) => {
      const config = raftConfig(constant);
      return {
        variables: raftVariables(t, config),
        actions: sameActions(t, ACTIONS),
        helpers: raftHelpers(t, own),
      };
    },
    source: sourceOf,
  };
  return withDeepModels(binding, runs, deepModels);
}

type RaftHelper = Helper<RaftState, RaftMessage>;

/**
 * Evaluates operators of Raft.tla in the code, so that the report of a difference can name the
 * operator that disagrees.
 */
export function raftHelpers(t: Tla, own: RaftCode): Readonly<Record<string, RaftHelper>> {
  const v = values(t);
  const { ofProcess, ofMessage, ofSets } = asked<RaftState, RaftMessage>(t, v.message);
  const atIndex =
    (is: (p: RaftState, k: number) => TlaValue): RaftHelper =>
    (s, { i }) => {
      const p = at(s.processes, i);
      const indexes = Array.from(
        { length: p.log.length + 1 },
        (_, n) => p.snapshot.lastIncludedIndex + n,
      );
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
      return [
        {
          of: [t.model(i), t.int(index), t.int(term)],
          is: t.bool(own.UpToDate(at(s.processes, i), index, term)),
        },
      ];
    },
    LogOk: ofMessage('AppendEntriesRequest', (p, m) => t.bool(own.LogOk(p, m))),
    Conflict: ofMessage('AppendEntriesRequest', (p, m) => t.bool(own.Conflict(p, m))),
    Merged: ofMessage('AppendEntriesRequest', (p, m) => v.log(own.Merged(p, m))),
  };
}
