/**
 * The binding of the actions of src/pull-raft, and the mapping of PullRaft.tla's variables, on
 * which the other modules build. core.ts, snapshots.ts and members.ts describe the modules.
 */

import type { Tagged } from '../../../src/core/index.ts';
import { at, items, kept, type List } from '../../../src/core/index.ts';
import type {
  CommittedEntry,
  ConfigId,
  Election,
  Entry,
  MemberConfig,
  ObservedPullRaft,
  Position,
  PositionMap,
  PullRaftAction,
  PullRaftMessage,
  PullRaftModelConfig,
  PullRaftSnapshot,
  PullRaftState,
  Reading,
} from '../../../src/pull-raft/index.ts';
import * as code from '../../../src/pull-raft/index.ts';
import type { Refinement } from '../../index.ts';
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
import { type Named, type StepOf, specStepOf } from '../common/actions.ts';
import { asMap, asSets } from '../common/constants.ts';
import { bindingOf, type ModelGroup, type SpecModule } from '../common/modules.ts';
import { observedModel } from '../common/system/model.ts';
import { asked, type Helper, historyOf, networkOf, perProcess } from '../common/systems.ts';
import { recordSet, scalarFields } from '../common/values.ts';
import type { Variable } from './generated.ts';

/** The exports of src/pull-raft, or of a mutant of it. */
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
  /** Applies `is` to the server's commit point and each position that it knows, in both orders. */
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

/** A variable that has one value for each server. */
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

/** PullRaft.tla, or a module that extends it. */
export interface PullRaftModule<A extends Tagged = Tagged>
  extends SpecModule<PullRaftModelConfig, ObservedPullRaft, A> {
  /** Set if `specStepOf` does not find the parameters of all its actions. */
  readonly stepOf?: (t: Tla) => StepOf<PullRaftAction>;
  readonly helpers?: typeof pullRaftHelpers;
  readonly actions: ModelGroup<PullRaftModelConfig, ObservedPullRaft> & {
    readonly assembly: 'pullRaft' | 'pullRaftSnapshots' | 'pullRaftMembers';
    readonly properties?: (
      c: PullRaftModelConfig,
    ) => Refinement<ObservedPullRaft, Named<PullRaftAction>, string>['properties'];
  };
}

/** Maps an action to its step in a module. */
export function stepIn(
  { names, stepOf = specStepOf }: PullRaftModule,
  t: Tla,
): StepOf<PullRaftAction> {
  return names.stepOf(stepOf(t));
}

/** Binds the actions of src/pull-raft to a module. */
export function pullRaftBinding<A extends Tagged>(
  module: PullRaftModule<A>,
  own: Code = code,
): Binding<ObservedPullRaft, A> {
  const { names, actions } = module;
  return bindingOf(module, actions, {
    protocol: 'pull-raft',
    code: (c) => names.model(observedModel(own[actions.assembly], c, code.pullRaftObserver(c))),
    rules: (t, c) => ({
      actions: names.table(stepIn(module, t)),
      properties: actions.properties?.(c),
      helpers: module.helpers?.(t, c, own),
    }),
    source: (action) => {
      const name = names.inCode(action) ?? action;
      return { file: `src/pull-raft/${FILES[name] ?? 'actions'}.ts`, name };
    },
  });
}
