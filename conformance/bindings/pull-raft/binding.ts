/**
 * Binds src/pull-raft to spec/pull-raft/PullRaft.tla. The bindings of the features reuse this
 * mapping of states and messages.
 */
import { type Assembly, at, items, kept, type List, type Model } from '../../../src/core/index.ts';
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
import {
  type Abstraction,
  asMap,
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
import { modelsOf } from '../common/models.ts';
import { asked, type Helper, historyOf, networkOf, perProcess } from '../common/systems.ts';
import { recordSet, scalarFields } from '../common/values.ts';
import { observedModel } from '../system/model.ts';
import { ACTIONS, type Variable } from './generated.ts';
import { readModels } from './reads.ts';
import { coreRuns } from './runs.ts';

/** The module under test, which is src/pull-raft or a mutant of it. */
export type Code = typeof code;

type PullRaftHelper = Helper<PullRaftState, PullRaftMessage>;

/**
 * The operators that both sides define. A report evaluates them to find the cause of a difference.
 */
export function pullRaftHelpers(
  t: Tla,
  c: PullRaftModelConfig,
  own: Code,
): Readonly<Record<string, PullRaftHelper>> {
  const v = values(t, c);
  const { ofProcess, ofMessage, ofSets } = asked<PullRaftState, PullRaftMessage>(t, v.message);
  /** Applies `is` to the member's commit point and each position that it knows, in both orders. */
  const ofPositions =
    (is: (p: Position, q: Position) => TlaValue): PullRaftHelper =>
    (s, { i }) => {
      const { lastPosition, commitPoint } = at(s.processes, i);
      const pairs = c.servers.map((j) => [at(lastPosition, j), commitPoint] as const);
      return [...pairs, ...pairs.map(([p, q]) => [q, p] as const)].map(([p, q]) => ({
        of: [v.position(p), v.position(q)],
        is: is(p, q),
      }));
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
    Agrees: ofMessage('PullEntriesResponse', (p, m) => t.bool(own.Agrees(c, p, m))),
    Appended: ofMessage('PullEntriesResponse', (p, m) => v.log(own.Appended(p, m))),
    Useless: ofMessage('PullEntriesResponse', (p, m, i) => t.bool(own.Useless(c, i, p, m))),
  };
}

/** Reads the model's constants into the code's configuration. */
export function pullRaftConfig(constant: (name: string) => Plain): PullRaftModelConfig {
  return {
    servers: asNames(constant('Server')),
    voters: asNames(constant('Voter')),
    values: asNames(constant('Value')),
    reads: asNames(constant('Read')),
    positionTerm: constant('PositionTerm') === true,
    sourceTermChecked: constant('SourceTermChecked') === true,
    returningMembers: constant('ReturningMembers') === true,
    sources: false,
    chaining: constant('Chaining') === true,
    dryRun: constant('DryRun') === true,
    cursor: constant('Cursor') === true,
    checkQuorum: constant('CheckQuorum') === true,
    maxEntries: asNumber(constant('MaxEntries')),
    bounds: {
      electable: asSets(constant('Electable')),
      syncFrom: Object.fromEntries(
        [...asMap(constant('SyncFrom'))].map(([i, sources]) => [i, asNames(sources)]),
      ),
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
  readonly position: (x: Position) => TlaValue;
  readonly positions: (x: PositionMap) => TlaValue;
  readonly message: (m: PullRaftMessage) => TlaValue;
  readonly config: (x: MemberConfig) => TlaValue;
}

/** In a model, a snapshot contains the entries themselves, as JSON. */
export const entriesIn: (snapshot: PullRaftSnapshot) => readonly Entry[] = kept(
  ({ machine }: PullRaftSnapshot): readonly Entry[] =>
    machine.map((text): Entry => JSON.parse(text)),
);

export function values(t: Tla, { servers }: PullRaftModelConfig): Values {
  const nil = t.model('Nil');
  const name = (x: string | undefined): TlaValue => (x === undefined ? nil : t.model(x));
  const names = t.cached((x: readonly string[]) => t.set(x.map(t.model)));
  const entry = t.cached((x: Entry) => t.record({ term: t.int(x.term), value: name(x.value) }));
  const position = t.cached((x: Position) =>
    t.record({ term: t.int(x.term), index: t.int(x.index) }),
  );
  const positions = t.cached((x: PositionMap) => t.fn(servers, (j) => position(at(x, j))));
  const log = t.cached((x: List<Entry>) => t.seq(items(x).map(entry)));
  const snapshot = t.cached((x: PullRaftSnapshot) => t.seq(entriesIn(x).map(entry)));
  const configId = (x: ConfigId) => ({ version: t.int(x.version), term: t.int(x.term) });
  const config = t.cached((x: MemberConfig) =>
    t.record({ voters: names(x.voters), learners: names(x.learners), ...configId(x) }),
  );
  const message = t.cached((m: PullRaftMessage) => {
    const fields = scalarFields(t, m);
    fields.to = name(m.to);
    if ('position' in m) fields.position = position(m.position);
    if ('positions' in m) fields.positions = positions(m.positions);
    if ('commitPoint' in m) fields.commitPoint = position(m.commitPoint);
    if (m.type === 'ConfigRequest') fields.config = config(m.config);
    else if ('config' in m && m.config !== undefined) fields.config = t.record(configId(m.config));
    if (m.type === 'PullEntriesResponse') {
      fields.syncSource = name(m.syncSource);
      fields.entries = m.snapshot === undefined ? log(m.entries) : snapshot(m.snapshot);
      if (m.snapshot !== undefined) fields.type = t.str('SnapshotResponse');
    }
    return t.record(fields);
  });
  return { name, names, entry, log, position, positions, message, config };
}

/** The variables `V` of a specification, as functions of a state of the code. */
export type Variables<V extends string> = Readonly<Record<V, Abstraction<ObservedPullRaft>>>;

/** A variable that has one value for each member. */
export function perMember(
  t: Tla,
  { servers }: PullRaftModelConfig,
  value: (p: PullRaftState) => TlaValue,
): Abstraction<ObservedPullRaft> {
  return perProcess(t, servers, value);
}

/** The variables of PullRaft.tla. */
export function pullRaftVariables(t: Tla, config: PullRaftModelConfig): Variables<Variable> {
  const v = values(t, config);
  const reading = t.cached((x: Reading) =>
    t.record({
      queue: v.names(x.queue),
      batch: v.names(x.batch),
      round: t.int(x.round),
      acks: v.names(x.acks),
    }),
  );
  const logAfter = kept((snapshot: PullRaftSnapshot) =>
    t.cached((x: List<Entry>) => t.seq([...entriesIn(snapshot), ...items(x)].map(v.entry))),
  );
  const log = (p: PullRaftState): TlaValue =>
    p.snapshot === undefined ? v.log(p.log) : logAfter(p.snapshot)(p.log);
  const elections = t.cached((x: readonly Election[]) => recordSet(t, x));
  const written = t.cached((x: readonly (readonly Entry[])[]) => t.seq(x.map(v.log)));
  const committed = t.cached((x: readonly CommittedEntry[]) =>
    t.seq(x.map((e) => t.record({ entry: v.entry(e.entry), term: t.int(e.term) }))),
  );
  const asked = t.cached((x: Readonly<Record<string, number>>) =>
    t.fn(config.reads, (r) => t.int(x[r] ?? -1)),
  );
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
    reading: perMember(t, config, (p) => reading(p.reading)),
    msgs: ofPart(networkOf, (network) => t.set(network.map(v.message))),
    elections: ofPart(historyOf, (h) => elections(h.elections)),
    written: ofPart(historyOf, (h) => written(h.written)),
    committed: ofPart(historyOf, (h) => committed(h.committed)),
    asked: ofPart(historyOf, (h) => asked(h.asked)),
  };
}

/** The models in spec/pull-raft. */
const models = modelsOf('MCPullRaft', [
  { name: 'small', size: 'small' },
  { name: 'pair' },
  { name: 'election', size: 'large' },
  { name: 'chain' },
  { name: 'batches' },
  { name: 'catchup', size: 'large' },
  { name: 'rollback', size: 'large' },
  { name: 'terms' },
  { name: 'behind' },
  { name: 'cursor' },
  { name: 'cycle' },
  { name: 'unchained' },
  { name: 'nonvoter' },
  { name: 'handover', size: 'large' },
  { name: 'report', size: 'large' },
  { name: 'fourth' },
  { name: 'rollback_crash' },
  { name: 'rollback_dryrun' },
  { name: 'terms_cursor' },
  { name: 'together' },
  { name: 'refused' },
  { name: 'forked' },
  { name: 'late' },
  { name: 'commands' },
  { name: 'defeat' },
  { name: 'returning' },
  ...readModels,
  { name: 'deep', size: 'large' },
  { name: 'walks', size: 'walks' },
  { name: 'walks_strict', walks: { count: 1, depth: 200 } },
]);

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

/**
 * Finds the function of an action. The specifications of the features add a prefix to the actions
 * that they take over.
 */
export function source(action: string): { readonly file: string; readonly name: string } {
  const name = action.replace(/^(Sync|Config)/, '');
  return { file: `src/pull-raft/${FILES[name] ?? 'actions'}.ts`, name };
}

/** The whole system with its history variables, one action per step. */
export function systemOf<A extends PullRaftAction>(
  assembly: Assembly<
    PullRaftModelConfig,
    PullRaftState,
    PullRaftInput,
    PullRaftMessage,
    PullRaftDurable,
    A
  >,
  config: PullRaftModelConfig,
): Model<ObservedPullRaft, A> {
  return observedModel(assembly, config, code.pullRaftObserver(config));
}

/** The binding of PullRaft.tla, action by action. */
export function pullRaftBinding(own: Code = code): Binding<ObservedPullRaft, CoreAction, Variable> {
  const binding: Binding<ObservedPullRaft, CoreAction, Variable> = {
    protocol: 'pull-raft',
    spec: 'spec/pull-raft/MCPullRaft.tla',
    models,
    // The code's messages for these actions have another form than the specification's.
    accept: { unmatched: ['HandlePullEntriesResponse', 'Rollback'] },
    code: (constant) => systemOf(own.pullRaft, pullRaftConfig(constant)),
    refinement: (t, constant) => {
      const config = pullRaftConfig(constant);
      return {
        variables: pullRaftVariables(t, config),
        actions: sameActions(t, ACTIONS),
        helpers: pullRaftHelpers(t, config, own),
      };
    },
    source,
  };
  return withDeepModels(binding, coreRuns, [
    { name: 'long' },
    { name: 'split' },
    { name: 'twice' },
    { name: 'stale' },
    { name: 'figure8' },
  ]);
}
