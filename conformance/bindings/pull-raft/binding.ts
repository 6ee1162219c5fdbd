import { at, items, type List, type Model, type Observed, type System } from '../../../src/core/index.ts';
import * as code from '../../../src/pull-raft/index.ts';
import {
  type CommittedEntry,
  type ConfigId,
  type Election,
  type Entry,
  type ObservedPullRaft,
  type Position,
  type PositionMap,
  type PullRaftAction,
  type PullRaftConfig,
  type PullRaftHistory,
  type PullRaftMessage,
  type PullRaftModelConfig,
  type PullRaftSnapshot,
  type PullRaftState,
  pullRaft,
  pullRaftObserver,
  type Reading,
} from '../../../src/pull-raft/index.ts';
import { observed } from '../../../src/system/index.ts';
import {
  type Abstraction,
  type Binding,
  type BoundModel,
  ofPart,
  type Plain,
  type Refinement,
  type SpecStep,
} from '../../lockstep/binding.ts';
import { asMap, asNames, asNumber, asSets, type Tla, type TlaValue } from '../../lockstep/tla.ts';
import { rememberingModel } from '../../system/model.ts';
import { asked, type Helper, historyOf, networkOf, processesOf, specStepOf } from '../common/systems.ts';
import type { Action, Variable } from './generated.ts';

/** Pull-based Raft: spec/pull-raft/PullRaft.tla and src/pull-raft, variable by variable and action by action. */

type PullRaftHelper = Helper<PullRaftState, PullRaftMessage>;

/** @param own the module with the functions, which may be a mutant */
export function pullRaftHelpers(
  t: Tla,
  c: PullRaftConfig,
  v: Values & { readonly message: (m: PullRaftMessage) => TlaValue },
  own: typeof import('../../../src/pull-raft/index.ts'),
): Readonly<Record<string, PullRaftHelper>> {
  const { ofProcess, ofMessage, ofSets } = asked<PullRaftState, PullRaftMessage>(t, v.message);
  /** Of two positions that the member knows: each that was reported to it, and what it knows to be committed. */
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

/** The table is total: a variable or an action of the specification that is missing in it does not compile. */
type Table = Refinement<ObservedPullRaft, PullRaftAction, Variable> & { readonly actions: Readonly<Record<Action['type'], unknown>> };

/** The constants of the specification, as the code wants them. */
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

/** What the values of the code are in the specification. What is shared by identity is built once. */
interface Values {
  readonly name: (x: string | undefined) => TlaValue;
  readonly names: (x: readonly string[]) => TlaValue;
  readonly entry: (x: Entry) => TlaValue;
  readonly log: (x: List<Entry>) => TlaValue;
  /** The entries that a snapshot stands for. */
  readonly snapshot: (x: PullRaftSnapshot) => TlaValue;
  readonly position: (x: Position) => TlaValue;
  readonly positions: (x: PositionMap) => TlaValue;
  readonly reading: (x: Reading) => TlaValue;
  /** Which configuration it is (PullRaftReconfig.tla). */
  readonly configId: (x: ConfigId) => TlaValue;
}

/** What a snapshot has in a model: the entries themselves. */
function entriesIn({ machine }: PullRaftSnapshot): readonly Entry[] {
  return machine.map((text): Entry => JSON.parse(text));
}

/** Which configuration it is, as a value of PullRaftReconfig.tla. */
export function configIdOf(t: Tla): (x: ConfigId) => TlaValue {
  return t.cached(({ version, term }: ConfigId) => t.record({ version: t.int(version), term: t.int(term) }));
}

function values(t: Tla, { servers }: PullRaftModelConfig): Values {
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
    configId: configIdOf(t),
  };
}

/** A message as the record of the specification. */
function message(t: Tla, v: Values): (m: PullRaftMessage) => TlaValue {
  return t.cached((m: PullRaftMessage) => {
    const head = { type: t.str(m.type), to: v.name(m.to), from: t.model(m.from), term: t.int(m.term) };
    switch (m.type) {
      case 'RequestVoteRequest':
        return t.record({
          ...head,
          dryRun: t.bool(m.dryRun),
          position: v.position(m.position),
          ...(m.config && { config: v.configId(m.config) }),
        });
      case 'RequestVoteResponse':
        return t.record({ ...head, dryRun: t.bool(m.dryRun), voteGranted: t.bool(m.voteGranted) });
      case 'PullEntriesRequest':
        return t.record({ ...head, index: t.int(m.index), exclusive: t.bool(m.exclusive) });
      case 'PullEntriesResponse': {
        const entries = m.snapshot === undefined ? v.log(m.entries) : v.snapshot(m.snapshot);
        const answer = { index: t.int(m.index), exclusive: t.bool(m.exclusive), entries };
        const points = { position: v.position(m.position), commitPoint: v.position(m.commitPoint) };
        const source = { rollbackId: t.int(m.rollbackId), syncSource: v.name(m.syncSource), primary: t.bool(m.primary) };
        const type = t.str(m.snapshot === undefined ? m.type : 'SnapshotResponse');
        return t.record({ ...head, type, ...answer, ...points, ...source });
      }
      case 'UpdatePositionRequest':
        return t.record({ ...head, positions: v.positions(m.positions) });
      case 'HeartbeatRequest':
      case 'HeartbeatResponse':
        return t.record({ ...head, position: v.position(m.position), commitPoint: v.position(m.commitPoint), round: t.int(m.round) });
      case 'StepUpRequest':
        return t.record(head);
      case 'ReadResponse':
        return t.record({ ...head, read: t.model(m.read), index: t.int(m.index) });
    }
  });
}

/** The table of actions, in the order of the specification. */
function steps(t: Tla): Table['actions'] {
  const specStep = specStepOf(t);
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
  };
}

/** The variables of the specification, as functions of a state of the code. */
export function pullRaftVariables(
  t: Tla,
  config: PullRaftModelConfig,
): Refinement<ObservedPullRaft, PullRaftAction, Variable>['variables'] {
  return variablesWith(t, config, pullRaftMessage(t, config));
}

/** A message as the record of the specification. */
export function pullRaftMessage(t: Tla, config: PullRaftModelConfig): (m: PullRaftMessage) => TlaValue {
  return message(t, values(t, config));
}

/** The same for members that send other messages, too. */
export function variablesWith<M>(
  t: Tla,
  config: PullRaftModelConfig,
  msg: (m: M) => TlaValue,
): Readonly<Record<Variable, Abstraction<Observed<System<PullRaftState, M>, PullRaftHistory>>>> {
  const v = values(t, config);
  const { servers, reads } = config;
  /** The function over the members that the specification has for one of their fields. */
  const field = <X>(
    of: (p: PullRaftState) => X,
    value: (x: X) => TlaValue,
  ): Abstraction<Observed<System<PullRaftState, M>, PullRaftHistory>> =>
    ofPart(processesOf, (all) => t.fn(servers, (i) => value(of(at(all, i)))));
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
  const asked = t.cached((x: Readonly<Record<string, number>>) => t.fn(reads, (r) => t.int(x[r] ?? -1)));
  return {
    currentTerm: field((p) => p.currentTerm, t.int),
    votedFor: field((p) => p.votedFor, v.name),
    log: ofPart(processesOf, (all) => t.fn(servers, (i) => log(at(all, i)))),
    rollbackId: field((p) => p.rollbackId, t.int),
    state: field((p) => p.state, t.str),
    votesGranted: field((p) => p.votesGranted, v.names),
    syncSource: field((p) => p.syncSource, v.name),
    cursor: field((p) => p.cursor, t.int),
    commitPoint: field((p) => p.commitPoint, v.position),
    lastPosition: field((p) => p.lastPosition, v.positions),
    reading: field((p) => p.reading, v.reading),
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
  { name: 'reads_nonvoter', config: 'models/MCPullRaft_reads_nonvoter.cfg', size: 'default' },
  { name: 'handover', config: 'models/MCPullRaft_handover.cfg', size: 'large' },
  { name: 'reads', config: 'models/MCPullRaft_reads.cfg', size: 'large' },
  { name: 'rounds', config: 'models/MCPullRaft_rounds.cfg', size: 'large' },
  { name: 'report', config: 'models/MCPullRaft_report.cfg', size: 'large' },
  { name: 'fourth', config: 'models/MCPullRaft_fourth.cfg', size: 'default' },
  { name: 'rollback_crash', config: 'models/MCPullRaft_rollback_crash.cfg', size: 'default' },
  { name: 'rollback_dryrun', config: 'models/MCPullRaft_rollback_dryrun.cfg', size: 'default' },
  { name: 'terms_cursor', config: 'models/MCPullRaft_terms_cursor.cfg', size: 'default' },
  { name: 'together', config: 'models/MCPullRaft_together.cfg', size: 'default' },
  { name: 'refused', config: 'models/MCPullRaft_refused.cfg', size: 'default' },
  { name: 'reads_pair', config: 'models/MCPullRaft_reads_pair.cfg', size: 'default' },
  { name: 'forked', config: 'models/MCPullRaft_forked.cfg', size: 'default' },
  { name: 'late', config: 'models/MCPullRaft_late.cfg', size: 'default' },
  { name: 'reads_again', config: 'models/MCPullRaft_reads_again.cfg', size: 'default' },
  { name: 'reads_large', config: 'models/MCPullRaft_reads_large.cfg', size: 'large' },
  { name: 'deposed', config: 'models/MCPullRaft_deposed.cfg', size: 'large' },
  { name: 'deep', config: 'models/MCPullRaft_deep.cfg', size: 'large' },
  { name: 'walks', config: 'models/MCPullRaft_walks.cfg', size: 'walks' },
];

/** Where the code of an action stands. */
function source(name: PullRaftAction['type']): { readonly file: string; readonly name: string } {
  return { file: 'src/pull-raft/actions.ts', name };
}

/** The definitions of the specification that the code has, too; `own` is the module with their functions. */
export function pullRaftDefinitions(t: Tla, config: PullRaftModelConfig, own: typeof code): ReturnType<typeof pullRaftHelpers> {
  const v = values(t, config);
  return pullRaftHelpers(t, config, { ...v, message: message(t, v) }, own);
}

/** A binding of pull-based Raft; `assembly` is the code to check, which the mutation runner replaces by a mutant, and `own` the module that it is of. */
export function pullRaftBinding(
  assembly: typeof pullRaft = pullRaft,
  own: typeof code = code,
): Binding<ObservedPullRaft, PullRaftAction, Variable> {
  return {
    protocol: 'pull-raft',
    spec: 'spec/pull-raft/MCPullRaft.tla',
    models,
    code: (constant): Model<ObservedPullRaft, PullRaftAction> => {
      const config = pullRaftConfig(constant);
      return observed(rememberingModel(assembly, config), pullRaftObserver(config));
    },
    refinement: (t, constant): Table => {
      const config = pullRaftConfig(constant);
      return { variables: pullRaftVariables(t, config), actions: steps(t), helpers: pullRaftDefinitions(t, config, own) };
    },
    source,
  };
}
