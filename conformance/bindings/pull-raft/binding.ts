/** Binds src/pull-raft to spec/pull-raft/PullRaft.tla. The bindings of the features reuse this mapping of states and messages. */
import { match } from 'ts-pattern';
import { type Assembly, at, items, type List, type Model } from '../../../src/core/index.ts';
import type {
  CommittedEntry,
  ConfigId,
  CoreAction,
  Election,
  Entry,
  MemberConfig,
  ObservedPullRaft,
  Position,
  PositionMap,
  PullRaftAction,
  PullRaftDurable,
  PullRaftInput,
  PullRaftMessage,
  PullRaftModelConfig,
  PullRaftSnapshot,
  PullRaftState,
  Reading,
} from '../../../src/pull-raft/index.ts';
import * as code from '../../../src/pull-raft/index.ts';
import { observed } from '../../../src/system/index.ts';
import {
  type Abstraction,
  asMap,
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
import { asked, type Helper, historyOf, networkOf, perProcess, processesOf } from '../common/systems.ts';
import { rememberingModel } from '../system/model.ts';
import type { Action, Variable } from './generated.ts';
import { coreStepOf } from './names.ts';
import { readsModels } from './reads.ts';
import { coreRuns } from './runs.ts';

/** The module under test, which is src/pull-raft or a mutant of it. */
export type Code = typeof code;

type PullRaftHelper = Helper<PullRaftState, PullRaftMessage>;

/** The operators that both sides define. A report evaluates them to find the cause of a difference. */
export function pullRaftHelpers(t: Tla, c: PullRaftModelConfig, own: Code): Readonly<Record<string, PullRaftHelper>> {
  const v = values(t, c);
  const { ofProcess, ofMessage, ofSets } = asked<PullRaftState, PullRaftMessage>(t, message(t, v));
  /** Applies `is` to the member's commit point and each position that it knows, in both orders. */
  const ofPositions =
    (is: (p: Position, q: Position) => TlaValue): PullRaftHelper =>
    (s, { i }) => {
      const { lastPosition, commitPoint } = at(s.processes, i);
      const pairs = c.servers.map((j) => [at(lastPosition, j), commitPoint] as const);
      return [...pairs, ...pairs.map(([p, q]) => [q, p] as const)].map(([p, q]) => ({ of: [v.position(p), v.position(q)], is: is(p, q) }));
    };
  return {
    Newer: ofPositions((p, q) => t.bool(own.Newer(p, q))),
    MaxPosition: ofPositions((p, q) => v.position(own.MaxPosition(p, q))),
    MinPosition: ofPositions((p, q) => v.position(own.MinPosition(p, q))),
    IsQuorum: () => ofSets(c.servers, [], (S) => own.IsQuorum(c, S)),
    LastIndex: ofProcess((p) => t.int(own.LastIndex(p))),
    LastTerm: ofProcess((p) => t.int(own.LastTerm(p))),
    LastPosition: ofProcess((p) => v.position(own.LastPosition(p))),
    Positions: ofProcess((p, i) => v.positions(own.Positions(i, p))),
    Writable: ofProcess((p) => t.bool(own.Writable(p))),
    HasCommittedInTerm: ofProcess((p) => t.bool(own.HasCommittedInTerm(p))),
    Agrees: ofMessage('PullEntriesResponse', (p, m) => t.bool(own.Agrees(p, m))),
    Appended: ofMessage('PullEntriesResponse', (p, m) => v.log(own.Appended(p, m))),
    Useless: ofMessage('PullEntriesResponse', (p, m, i) => t.bool(own.Useless(c, i, p, m))),
  };
}

/** A table that lacks a variable or an action of the specification does not compile. */
type Table = Refinement<ObservedPullRaft, CoreAction, Variable> & { readonly actions: Readonly<Record<Action['type'], unknown>> };

/** Reads the model's constants into the code's configuration. */
export function pullRaftConfig(constant: (name: string) => Plain): PullRaftModelConfig {
  return {
    servers: asNames(constant('Server')),
    voters: asNames(constant('Voter')),
    values: asNames(constant('Value')),
    reads: asNames(constant('Read')),
    positionTerm: constant('PositionTerm') === true,
    sourceTermChecked: constant('SourceTermChecked') === true,
    chaining: constant('Chaining') === true,
    dryRun: constant('DryRun') === true,
    cursor: constant('Cursor') === true,
    checkQuorum: constant('CheckQuorum') === true,
    distinctRounds: constant('DistinctRounds') === true,
    maxEntries: asNumber(constant('MaxEntries')),
    bounds: {
      electable: asSets(constant('Electable')),
      syncFrom: Object.fromEntries([...asMap(constant('SyncFrom'))].map(([i, sources]) => [i, asNames(sources)])),
      heartbeating: asNames(constant('Heartbeating')),
      crashable: asNames(constant('Crashable')),
      successor: asNames(constant('Successor')),
      maxIndex: asNumber(constant('MaxIndex')),
    },
  };
}

/** Converts the code's values to TLA+ values. Each object is converted only once. */
interface Values {
  readonly name: (x: string | undefined) => TlaValue;
  readonly names: (x: readonly string[]) => TlaValue;
  readonly entry: (x: Entry) => TlaValue;
  readonly log: (x: List<Entry>) => TlaValue;
  /** The entries that a snapshot covers. */
  readonly snapshot: (x: PullRaftSnapshot) => TlaValue;
  readonly position: (x: Position) => TlaValue;
  readonly positions: (x: PositionMap) => TlaValue;
  readonly reading: (x: Reading) => TlaValue;
  readonly configId: (x: ConfigId) => TlaValue;
  readonly config: (x: MemberConfig) => TlaValue;
}

/** In a model, a snapshot contains the entries themselves, as JSON. */
function entriesIn({ machine }: PullRaftSnapshot): readonly Entry[] {
  return machine.map((text): Entry => JSON.parse(text));
}

export function values(t: Tla, { servers }: PullRaftModelConfig): Values {
  const nil = t.model('Nil');
  const name = (x: string | undefined): TlaValue => (x === undefined ? nil : t.model(x));
  const names = t.cached((x: readonly string[]) => t.set(x.map(t.model)));
  const entry = t.cached((x: Entry) => t.record({ term: t.int(x.term), value: name(x.value) }));
  const position = t.cached((x: Position) => t.record({ term: t.int(x.term), index: t.int(x.index) }));
  return {
    name,
    names,
    entry,
    log: t.cached((x: List<Entry>) => t.seq(items(x).map(entry))),
    snapshot: t.cached((x: PullRaftSnapshot) => t.seq(entriesIn(x).map(entry))),
    position,
    positions: t.cached((x: PositionMap) => t.fn(servers, (j) => position(at(x, j)))),
    reading: t.cached((x: Reading) =>
      t.record({ queue: names(x.queue), batch: names(x.batch), round: t.int(x.round), acks: names(x.acks) }),
    ),
    configId: t.cached((x: ConfigId) => t.record({ version: t.int(x.version), term: t.int(x.term) })),
    config: t.cached((x: MemberConfig) =>
      t.record({ voters: names(x.voters), learners: names(x.learners), version: t.int(x.version), term: t.int(x.term) }),
    ),
  };
}

/** Converts a message to the specification's record. */
function message(t: Tla, v: Values): (m: PullRaftMessage) => TlaValue {
  const fields = (message: PullRaftMessage): Readonly<Record<string, TlaValue>> =>
    match(message)
      .returnType<Readonly<Record<string, TlaValue>>>()
      .with({ type: 'RequestVoteRequest' }, (m) => ({
        dryRun: t.bool(m.dryRun),
        position: v.position(m.position),
        ...(m.config && { config: v.configId(m.config) }),
      }))
      .with({ type: 'RequestVoteResponse' }, (m) => ({ dryRun: t.bool(m.dryRun), voteGranted: t.bool(m.voteGranted) }))
      .with({ type: 'PullEntriesRequest' }, (m) => ({ index: t.int(m.index), exclusive: t.bool(m.exclusive) }))
      .with({ type: 'PullEntriesResponse' }, (m) => {
        const entries = m.snapshot === undefined ? v.log(m.entries) : v.snapshot(m.snapshot);
        const answer = { index: t.int(m.index), exclusive: t.bool(m.exclusive), entries };
        const points = { position: v.position(m.position), commitPoint: v.position(m.commitPoint) };
        const source = { rollbackId: t.int(m.rollbackId), syncSource: v.name(m.syncSource), primary: t.bool(m.primary) };
        return { type: t.str(m.snapshot === undefined ? m.type : 'SnapshotResponse'), ...answer, ...points, ...source };
      })
      .with({ type: 'UpdatePositionRequest' }, (m) => ({ positions: v.positions(m.positions) }))
      .with({ type: 'HeartbeatRequest' }, { type: 'HeartbeatResponse' }, (m) => ({
        position: v.position(m.position),
        commitPoint: v.position(m.commitPoint),
        round: t.int(m.round),
      }))
      .with({ type: 'StepUpRequest' }, () => ({}))
      .with({ type: 'ReadResponse' }, (m) => ({ read: t.model(m.read), index: t.int(m.index) }))
      .with({ type: 'ConfigRequest' }, (m) => ({ config: v.config(m.config) }))
      .with({ type: 'ConfigResponse' }, (m) => ({ config: v.configId(m.config) }))
      .exhaustive();
  return t.cached((m: PullRaftMessage) =>
    t.record({ type: t.str(m.type), to: v.name(m.to), from: t.model(m.from), term: t.int(m.term), ...fields(m) }),
  );
}

/** The table of actions, in the order of the specification. */
function steps(t: Tla): Table['actions'] {
  const specStep = coreStepOf(t);
  const step = (a: PullRaftAction): readonly SpecStep[] => [specStep(a)];
  return {
    Timeout: step,
    BecomeCandidate: step,
    UpdateTerm: step,
    HandleRequestVoteRequest: step,
    HandleRequestVoteResponse: step,
    BecomePrimary: step,
    WriteFirstEntry: step,
    ClientRequest: step,
    ChooseSyncSource: step,
    PullEntries: step,
    GetMore: step,
    HandlePullEntriesRequest: step,
    HandlePullEntriesResponse: step,
    Rollback: step,
    LeaveSyncSource: step,
    UpdatePosition: step,
    HandleUpdatePositionRequest: step,
    AdvanceCommitPoint: step,
    Heartbeat: step,
    HandleHeartbeatRequest: step,
    HandleHeartbeatResponse: step,
    ClientRead: step,
    StartReadRound: step,
    AnswerReads: step,
    StepDown: step,
    HandleStepUpRequest: step,
    Restart: step,
    LoseQuorum: step,
  };
}

/** The variables `V` of a specification, as functions of a state of the code. */
export type Variables<V extends string> = Readonly<Record<V, Abstraction<ObservedPullRaft>>>;

/** A variable that has one value for each member. */
export function perMember(t: Tla, { servers }: PullRaftModelConfig, value: (p: PullRaftState) => TlaValue): Abstraction<ObservedPullRaft> {
  return ofPart(processesOf, perProcess(t, servers, value));
}

/** The variables of PullRaft.tla. */
export function pullRaftVariables(t: Tla, config: PullRaftModelConfig): Variables<Variable> {
  const v = values(t, config);
  const msg = message(t, v);
  const log = t.cached((p: PullRaftState) =>
    p.snapshot === undefined ? v.log(p.log) : t.seq([...entriesIn(p.snapshot), ...items(p.log)].map(v.entry)),
  );
  const elections = t.cached((x: readonly Election[]) =>
    t.set(x.map((e) => t.record({ term: t.int(e.term), primary: t.model(e.primary) }))),
  );
  const written = t.cached((x: readonly (readonly Entry[])[]) => t.seq(x.map(v.log)));
  const committed = t.cached((x: readonly CommittedEntry[]) =>
    t.seq(x.map((e) => t.record({ entry: v.entry(e.entry), term: t.int(e.term) }))),
  );
  const asked = t.cached((x: Readonly<Record<string, number>>) => t.fn(config.reads, (r) => t.int(x[r] ?? -1)));
  return {
    currentTerm: perMember(t, config, (p) => t.int(p.currentTerm)),
    votedFor: perMember(t, config, (p) => v.name(p.votedFor)),
    log: perMember(t, config, log),
    rollbackId: perMember(t, config, (p) => t.int(p.rollbackId)),
    state: perMember(t, config, (p) => t.str(p.state)),
    votesGranted: perMember(t, config, (p) => v.names(p.votesGranted)),
    syncSource: perMember(t, config, (p) => v.name(p.syncSource)),
    cursor: perMember(t, config, (p) => t.int(p.cursor)),
    commitPoint: perMember(t, config, (p) => v.position(p.commitPoint)),
    lastPosition: perMember(t, config, (p) => v.positions(p.lastPosition)),
    reading: perMember(t, config, (p) => v.reading(p.reading)),
    msgs: ofPart(networkOf, (network) => t.set(network.map(msg))),
    elections: ofPart(historyOf, (h) => elections(h.elections)),
    written: ofPart(historyOf, (h) => written(h.written)),
    committed: ofPart(historyOf, (h) => committed(h.committed)),
    asked: ofPart(historyOf, (h) => asked(h.asked)),
  };
}

/** The models in spec/pull-raft. */
const models: readonly BoundModel[] = [
  { name: 'small', config: 'models/MCPullRaft_small.cfg', size: 'small' },
  { name: 'pair', config: 'models/MCPullRaft_pair.cfg', size: 'default' },
  { name: 'election', config: 'models/MCPullRaft_election.cfg', size: 'large' },
  { name: 'chain', config: 'models/MCPullRaft_chain.cfg', size: 'default' },
  { name: 'batches', config: 'models/MCPullRaft_batches.cfg', size: 'default' },
  { name: 'catchup', config: 'models/MCPullRaft_catchup.cfg', size: 'large' },
  { name: 'rollback', config: 'models/MCPullRaft_rollback.cfg', size: 'large' },
  { name: 'terms', config: 'models/MCPullRaft_terms.cfg', size: 'default' },
  { name: 'behind', config: 'models/MCPullRaft_behind.cfg', size: 'default' },
  { name: 'cursor', config: 'models/MCPullRaft_cursor.cfg', size: 'default' },
  { name: 'cycle', config: 'models/MCPullRaft_cycle.cfg', size: 'default' },
  { name: 'unchained', config: 'models/MCPullRaft_unchained.cfg', size: 'default' },
  { name: 'nonvoter', config: 'models/MCPullRaft_nonvoter.cfg', size: 'default' },
  { name: 'handover', config: 'models/MCPullRaft_handover.cfg', size: 'large' },
  { name: 'report', config: 'models/MCPullRaft_report.cfg', size: 'large' },
  { name: 'fourth', config: 'models/MCPullRaft_fourth.cfg', size: 'default' },
  { name: 'rollback_crash', config: 'models/MCPullRaft_rollback_crash.cfg', size: 'default' },
  { name: 'rollback_dryrun', config: 'models/MCPullRaft_rollback_dryrun.cfg', size: 'default' },
  { name: 'terms_cursor', config: 'models/MCPullRaft_terms_cursor.cfg', size: 'default' },
  { name: 'together', config: 'models/MCPullRaft_together.cfg', size: 'default' },
  { name: 'refused', config: 'models/MCPullRaft_refused.cfg', size: 'default' },
  { name: 'forked', config: 'models/MCPullRaft_forked.cfg', size: 'default' },
  { name: 'late', config: 'models/MCPullRaft_late.cfg', size: 'default' },
  { name: 'commands', config: 'models/MCPullRaft_commands.cfg', size: 'default' },
  ...readsModels,
  { name: 'deep', config: 'models/MCPullRaft_deep.cfg', size: 'large' },
  { name: 'walks', config: 'models/MCPullRaft_walks.cfg', size: 'walks' },
  { name: 'walks_strict', config: 'models/MCPullRaft_walks_strict.cfg', size: 'walks', walks: { count: 3, depth: 200 } },
];

const FILES: Partial<Readonly<Record<string, string>>> = {
  BecomeCandidate: 'leadership',
  StepDown: 'leadership',
  HandleStepUpRequest: 'leadership',
  LoseQuorum: 'leadership',
  ClientRead: 'reads',
  StartReadRound: 'reads',
  AnswerReads: 'reads',
  TakeSnapshot: 'snapshots',
  InitialSync: 'snapshots',
  BringConfig: 'members',
  Reconfigure: 'members',
  SendConfig: 'members',
  HandleConfigRequest: 'members',
  HandleConfigResponse: 'members',
};

/** Finds the function of an action. The specifications of the features add a prefix to the actions that they take over. */
export function source(action: string): { readonly file: string; readonly name: string } {
  const name = action.replace(/^(Sync|Config)/, '');
  return { file: `src/pull-raft/${FILES[name] ?? 'actions'}.ts`, name };
}

/** The whole system with its history variables, one action per step. */
export function systemOf<A extends PullRaftAction>(
  assembly: Assembly<PullRaftModelConfig, PullRaftState, PullRaftInput, PullRaftMessage, PullRaftDurable, A>,
  config: PullRaftModelConfig,
): Model<ObservedPullRaft, A> {
  return observed<PullRaftState, PullRaftMessage, A, code.PullRaftHistory>(
    rememberingModel(assembly, config),
    code.pullRaftObserver(config),
  );
}

/** The binding of PullRaft.tla, action by action. */
export function pullRaftBinding(own: Code = code): Binding<ObservedPullRaft, CoreAction, Variable> {
  const binding: Binding<ObservedPullRaft, CoreAction, Variable> = {
    protocol: 'pull-raft',
    spec: 'spec/pull-raft/MCPullRaft.tla',
    models,
    code: (constant) => systemOf(own.pullRaft, pullRaftConfig(constant)),
    refinement: (t, constant): Table => {
      const config = pullRaftConfig(constant);
      return { variables: pullRaftVariables(t, config), actions: steps(t), helpers: pullRaftHelpers(t, config, own) };
    },
    source,
  };
  return withDeepModels(binding, coreRuns, [
    { name: 'long', config: 'models/MCPullRaftDeep_long.cfg' },
    { name: 'split', config: 'models/MCPullRaftDeep_split.cfg' },
    { name: 'twice', config: 'models/MCPullRaftDeep_twice.cfg' },
    { name: 'stale', config: 'models/MCPullRaftDeep_stale.cfg' },
    { name: 'figure8', config: 'models/MCPullRaftDeep_figure8.cfg' },
  ]);
}
