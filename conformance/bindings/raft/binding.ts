/**
 * The binding of the actions of src/raft, and the mapping of Raft.tla's variables, on which the
 * other modules build. core.ts, leases.ts and extended.ts describe the modules.
 */

import { asGiven } from '../../../src/core/assert.ts';
import type { Tagged } from '../../../src/core/index.ts';
import { at, items, type List, type Model } from '../../../src/core/index.ts';
import type {
  CommittedEntry,
  Configuration,
  Election,
  Entry,
  Index,
  ObservedRaft,
  RaftMessage,
  RaftModelConfig,
  RaftState,
  Reading,
  Snapshot,
  WaitingRead,
} from '../../../src/raft/index.ts';
import * as code from '../../../src/raft/index.ts';
import {
  type Abstraction,
  asNames,
  asNumber,
  type Binding,
  ofPart,
  type Plain,
  type Tla,
  type TlaValue,
} from '../../index.ts';
import { type ServerAction, type StepOf, specStepOf } from '../common/actions.ts';
import { asSets } from '../common/constants.ts';
import { bindingOf, type Constants, type ModelGroup, type SpecModule } from '../common/modules.ts';
import { observedModel } from '../common/system/model.ts';
import { asked, type Helper, historyOf, networkOf, perProcess } from '../common/systems.ts';
import { recordSet, scalarFields } from '../common/values.ts';
import { type Clocks, elapseStep, withClocks } from './clocks.ts';
import type { Variable } from './generated.ts';

/** The exports of src/raft, or of a mutant of it. */
export type RaftCode = typeof code;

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

/** The file in src/raft that implements an action. */
function fileOf(name: string): string {
  if (/LeaseRead|Elapse/.test(name)) return 'leases';
  if (/FollowerRead|ReadIndex/.test(name)) return 'follower-reads';
  if (/Chunk/.test(name)) return 'chunks';
  if (name === 'AppendRetained') return 'retained';
  if (/PreVote|ForgetLeader|BecomeCandidate|Transfer|TimeoutNow|LoseQuorum/.test(name))
    return 'leadership';
  if (/Learner|Server|Voters|Joint|Retire|ForgetProgress/.test(name)) return 'members';
  if (/Snapshot/.test(name)) return 'snapshots';
  return /Read/.test(name) ? 'reads' : 'actions';
}

/** Raft.tla, or a module that extends it. */
export interface RaftModule<A extends Tagged = Tagged>
  extends SpecModule<RaftModelConfig, ObservedRaft, A> {
  /** Set if some actions have other parameters than in Raft.tla. */
  readonly stepOf?: (t: Tla) => StepOf<ServerAction>;
  readonly helpers?: typeof raftHelpers;
  /** Set if time passes. */
  readonly clocks?: Clocks;
  readonly actions: ModelGroup<RaftModelConfig, ObservedRaft> & {
    readonly assembly: 'raft' | 'raftLease' | 'raftExtended';
    readonly observer: typeof code.raftExtendedObserver;
    /** Replaces the code's initial state. */
    readonly start?: (s: ObservedRaft, c: RaftModelConfig, constant: Constants) => ObservedRaft;
    /** Set if the code's functions have the module's names, and are all in this file. */
    readonly file?: string;
  };
}

/** Maps an action of one server to its step in a module. */
export function stepIn({ names, stepOf = specStepOf }: RaftModule, t: Tla): StepOf<ServerAction> {
  return names.stepOf(stepOf(t));
}

/** Binds the actions of src/raft to a module. `own` is the code to check, which may be a mutant. */
export function raftBinding<A extends Tagged>(
  module: RaftModule<A>,
  own: RaftCode = code,
): Binding<ObservedRaft, A> {
  const { names, clocks, actions } = module;
  const { assembly, observer, start = (s) => s, file } = actions;
  return bindingOf(module, actions, {
    protocol: 'raft',
    code: (c, constant): Model<ObservedRaft, A> => {
      const system = withClocks(
        names.model(observedModel(own[assembly], c, observer(c))),
        c.servers,
        clocks && { type: clocks.action, rates: clocks.rates(constant) },
        (i, p, d) => own[assembly].protocol.step(c, i, p, { type: 'Elapse', d })?.state,
      );
      // A module with clocks leaves `A` as `Tagged`, which includes `Elapse`.
      return asGiven({ ...system, init: () => system.init().map((s) => start(s, c, constant)) });
    },
    rules: (t, c) => ({
      actions: {
        ...names.table(stepIn(module, t)),
        ...(clocks && { [clocks.action]: elapseStep(t, c.servers, clocks) }),
      },
      helpers: module.helpers?.(t, own),
    }),
    source: (action) => {
      const name = action === clocks?.action ? 'Elapse' : names.inCode(action);
      if (name === undefined) return { file: 'src/raft/protocol.ts', name: 'step' };
      return file === undefined
        ? { file: `src/raft/${fileOf(name)}.ts`, name }
        : { file, name: action };
    },
  });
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
