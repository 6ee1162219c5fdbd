import { at, items, type List, type Model, none, type Observed, type System } from '../../../src/core/index.ts';
import * as code from '../../../src/multi-paxos/index.ts';
import {
  type Cast,
  type Entry,
  type MultiPaxosAction,
  type MultiPaxosHistory,
  type MultiPaxosMessage,
  type MultiPaxosModelConfig,
  type MultiPaxosState,
  type members,
  multiPaxos,
  multiPaxosObserver,
  type ObservedMultiPaxos,
  type Reading,
  type snapshots,
  type Vote,
  type WaitingRead,
} from '../../../src/multi-paxos/index.ts';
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
import { asMap, asName, asNames, asNumber, type Tla, type TlaValue } from '../../lockstep/tla.ts';
import { rememberingModel } from '../../system/model.ts';
import { kept } from '../../system/remember.ts';
import { asked, type Helper, historyOf, networkOf, processesOf } from '../common/systems.ts';
import type { Action, Variable } from './generated.ts';

/**
 * MultiPaxos: spec/multi-paxos/MultiPaxos.tla and src/multi-paxos, variable by variable and action by action; and the same with snapshots,
 * MultiPaxosSnapshots.tla.
 */

type MultiPaxosHelper = Helper<MultiPaxosState, MultiPaxosMessage>;

/** @param own the module with the functions, which may be a mutant */
export function multiPaxosHelpers(
  t: Tla,
  c: MultiPaxosModelConfig,
  v: Values & { readonly message: (m: MultiPaxosMessage) => TlaValue },
  own: typeof import('../../../src/multi-paxos/index.ts'),
): Readonly<Record<string, MultiPaxosHelper>> {
  const { ofSets } = asked<MultiPaxosState, MultiPaxosMessage>(t, v.message);
  return {
    Owner: () => Array.from({ length: c.bounds.maxBallot }, (_, n) => ({ of: [t.int(n + 1)], is: t.model(own.Owner(c, n + 1) ?? 'None') })),
    IsQuorum: () => ofSets(c.replicas, [], (S) => own.IsQuorum(c, S)),
    IsPrepareQuorum: () => ofSets(c.replicas, [], (S) => own.IsPrepareQuorum(c, S)),
    VoteAt: (s, { i }) => {
      const { votes } = at(s.processes, i);
      return [...items(votes), undefined].map((_, n) => ({ of: [v.votes(votes), t.int(n + 1)], is: v.vote(own.VoteAt(votes, n + 1)) }));
    },
    Put: (s, { i, m }) => {
      if (m?.type !== '2a') return [];
      const { votes } = at(s.processes, i);
      const vote = { bal: m.bal, val: m.val };
      return [{ of: [v.votes(votes), t.int(m.slot), v.vote(vote)], is: v.votes(own.Put(votes, m.slot, vote)) }];
    },
    Higher: (s, { i, m }) => {
      const reported = m?.type === '1b' ? items(m.votes) : [];
      const known = [own.NoVote, ...items(at(s.processes, i).best)];
      return known.flatMap((x) => reported.map((y) => ({ of: [v.vote(x), v.vote(y)], is: v.vote(own.Higher(x, y)) })));
    },
  };
}

/** The table is total: a variable or an action of the specification that is missing in it does not compile. */
type Table = Refinement<ObservedMultiPaxos, MultiPaxosAction, Variable> & { readonly actions: Readonly<Record<Action['type'], unknown>> };

/** The constants of the specification, as the code wants them. */
export function multiPaxosConfig(constant: (name: string) => Plain): MultiPaxosModelConfig {
  return {
    replicas: asNames(constant('Replica')),
    order: asNames(constant('Order')),
    values: asNames(constant('Value')),
    reads: asNames(constant('Read')),
    maxEntries: asNumber(constant('MaxEntries')),
    acceptSize: asNumber(constant('AcceptSize')),
    prepareSize: asNumber(constant('PrepareSize')),
    bounds: {
      maxBallot: asNumber(constant('MaxBallot')),
      input: Object.fromEntries([...asMap(constant('Input'))].map(([i, values]) => [asName(i), asNames(values)])),
      maxSlot: asNumber(constant('MaxSlot')),
      crashable: asNames(constant('Crashable')),
    },
  };
}

/** What the values of the code are in the specification. What is shared by identity is built once. */
interface Values {
  readonly names: (x: readonly string[]) => TlaValue;
  readonly entry: (x: Entry | undefined) => TlaValue;
  readonly entries: (x: readonly Entry[]) => TlaValue;
  readonly vote: (x: Vote) => TlaValue;
  readonly votes: (x: List<Vote>) => TlaValue;
  readonly acks: (x: readonly (readonly string[])[]) => TlaValue;
  readonly reading: (x: Reading) => TlaValue;
}

function values(t: Tla): Values {
  const names = t.cached((x: readonly string[]) => t.set(x.map(t.model)));
  const entry = (x: Entry | undefined): TlaValue => {
    if (x === undefined) return t.model('None');
    return t.model(x.type === 'noop' ? 'NoOp' : x.value);
  };
  const vote = t.cached((x: Vote) => t.record({ bal: t.int(x.bal), val: entry(x.val) }));
  const reads = t.cached((x: readonly WaitingRead[]) => t.set(x.map((q) => t.record({ read: t.model(q.read), index: t.int(q.index) }))));
  return {
    names,
    entry,
    entries: t.cached((x: readonly Entry[]) => t.seq(x.map(entry))),
    vote,
    votes: t.cached((x: List<Vote>) => t.seq(items(x).map(vote))),
    acks: t.cached((x: readonly (readonly string[])[]) => t.seq(x.map(names))),
    reading: t.cached((x: Reading) =>
      t.record({ queue: reads(x.queue), batch: reads(x.batch), round: t.int(x.round), acks: names(x.acks) }),
    ),
  };
}

/** A message as the record of the specification. */
function message(t: Tla, v: Values): (m: MultiPaxosMessage | members.HandOverMessage) => TlaValue {
  return t.cached((m: MultiPaxosMessage | members.HandOverMessage) => {
    const head = { type: t.str(m.type), to: t.model(m.to ?? 'Client'), bal: t.int(m.bal) };
    switch (m.type) {
      case '1a':
        return t.record({ ...head, first: t.int(m.first) });
      case '1b':
        return t.record({ ...head, from: t.model(m.from), first: t.int(m.first), votes: v.votes(m.votes) });
      case '2a':
        return t.record({ ...head, slot: t.int(m.slot), val: v.entry(m.val) });
      case '2b':
        return t.record({ ...head, from: t.model(m.from), slot: t.int(m.slot) });
      case 'Heartbeat':
        return t.record({ ...head, commit: t.int(m.commit), round: t.int(m.round) });
      case 'HeartbeatReply':
        return t.record({ ...head, from: t.model(m.from), round: t.int(m.round), missing: t.int(m.missing) });
      case 'HandOver':
        return t.record({ ...head, from: t.model(m.from) });
      case 'ReadResponse':
        return t.record({ ...head, read: t.model(m.read), index: t.int(m.index) });
    }
  });
}

/** The parameters of an action after the replica: those of a message are what it says. */
function parameters(t: Tla, a: MultiPaxosAction): readonly TlaValue[] {
  switch (a.type) {
    case 'Propose':
      return [t.model(a.v)];
    case 'ClientRead':
      return [t.model(a.r)];
    case 'Phase1b':
    case 'HandleHeartbeat':
      return [t.int(a.m.bal)];
    case 'ReceivePromise':
    case 'HandleHeartbeatReply':
      return [t.model(a.m.from)];
    case 'Phase2b':
      return [t.int(a.m.bal), t.int(a.m.slot)];
    case 'ReceiveAccepted':
      return [t.model(a.m.from), t.int(a.m.slot)];
    default:
      return [];
  }
}

/** The step of the specification that an action is. */
export function multiPaxosSpecStep(t: Tla, a: MultiPaxosAction): SpecStep {
  return { name: a.type, parameters: [t.model(a.i), ...parameters(t, a)] };
}

/** The table of actions, in the order of the specification. */
function steps(t: Tla): Table['actions'] {
  const step = (a: MultiPaxosAction): readonly SpecStep[] => [multiPaxosSpecStep(t, a)];
  return {
    Phase1a: step,
    Phase1b: step,
    ReceivePromise: step,
    BecomeLeader: step,
    Propose: step,
    Resend: step,
    Phase2b: step,
    ReceiveAccepted: step,
    Commit: step,
    Heartbeat: step,
    HandleHeartbeat: step,
    HandleHeartbeatReply: step,
    ClientRead: step,
    StartReadRound: step,
    AnswerReads: step,
    Restart: step,
  };
}

/** A whole system, but for its messages. */
interface Shared {
  readonly processes: Readonly<Record<string, MultiPaxosState>>;
  readonly history: MultiPaxosHistory;
}

/** All variables but `msgs`. */
function sharedVariables(
  t: Tla,
  v: Values,
  { replicas, reads }: MultiPaxosModelConfig,
): { readonly [K in Exclude<Variable, 'msgs'>]: Abstraction<Shared> } {
  /** The function over the replicas that the specification has for one of their fields. */
  const field = <X>(of: (p: MultiPaxosState) => X, value: (x: X) => TlaValue): Abstraction<Shared> =>
    ofPart(processesOf<Shared['processes']>, (all) => t.fn(replicas, (i) => value(of(at(all, i)))));
  /** A log of votes, in which the specification has the slots that were forgotten, too. */
  const whole = (log: List<Vote>, base: number): TlaValue =>
    base === 0 ? v.votes(log) : v.votes([...Array.from({ length: base }, () => code.NoVote), ...items(log)]);
  const cast = t.cached((x: Cast) => t.record({ acc: t.model(x.acc), slot: t.int(x.slot), bal: t.int(x.bal), val: v.entry(x.val) }));
  const votesCast = t.cached((x: readonly Cast[]) => t.set(x.map(cast)));
  const asked = t.cached((x: Readonly<Record<string, number>>) => t.fn(reads, (r) => t.int(x[r] ?? -1)));
  return {
    maxBal: field((p) => p.maxBal, t.int),
    votes: field(
      (p) => p,
      (p) => whole(p.votes, code.Base(p)),
    ),
    commit: field((p) => p.commit, t.int),
    phase: field((p) => p.phase, t.str),
    promised: field((p) => p.promised, v.names),
    best: field(
      (p) => p,
      (p) => whole(p.best, p.phase === 'prepare' || p.best.length > 0 ? code.Base(p) : 0),
    ),
    acks: field((p) => p.acks, v.acks),
    reading: field((p) => p.reading, v.reading),
    cast: ofPart(historyOf<MultiPaxosHistory>, (h) => votesCast(h.cast)),
    committed: ofPart(historyOf<MultiPaxosHistory>, (h) => v.entries(h.committed)),
    asked: ofPart(historyOf<MultiPaxosHistory>, (h) => asked(h.asked)),
  };
}

/** The variables of the specification, as functions of a state of the code. */
export function multiPaxosVariables(
  t: Tla,
  config: MultiPaxosModelConfig,
): Refinement<ObservedMultiPaxos, MultiPaxosAction, Variable>['variables'] {
  const v = values(t);
  const msg = message(t, v);
  return { ...sharedVariables(t, v, config), msgs: ofPart(networkOf, (network) => t.set(network.map(msg))) };
}

/** The models in spec/multi-paxos. */
export const multiPaxosModels: readonly BoundModel[] = [
  { name: 'small', config: 'models/MCMultiPaxos_small.cfg', size: 'small' },
  { name: 'rounds', config: 'models/MCMultiPaxos_rounds.cfg', size: 'default' },
  { name: 'pair', config: 'models/MCMultiPaxos_pair.cfg', size: 'default' },
  { name: 'learn', config: 'models/MCMultiPaxos_learn.cfg', size: 'default' },
  { name: 'gaps', config: 'models/MCMultiPaxos_gaps.cfg', size: 'default' },
  { name: 'flexible', config: 'models/MCMultiPaxos_flexible.cfg', size: 'default' },
  { name: 'recovery', config: 'models/MCMultiPaxos_recovery.cfg', size: 'default' },
  { name: 'again', config: 'models/MCMultiPaxos_again.cfg', size: 'default' },
  { name: 'ballots_small', config: 'models/MCMultiPaxos_ballots_small.cfg', size: 'default' },
  { name: 'catchup', config: 'models/MCMultiPaxos_catchup.cfg', size: 'large' },
  { name: 'reads', config: 'models/MCMultiPaxos_reads.cfg', size: 'large' },
  { name: 'ballots', config: 'models/MCMultiPaxos_ballots.cfg', size: 'large' },
  { name: 'slots', config: 'models/MCMultiPaxos_slots.cfg', size: 'large' },
  { name: 'walks', config: 'models/MCMultiPaxos_walks.cfg', size: 'walks' },
];

/** The definitions of the specification that the code has, too; `own` is the module with their functions. */
export function multiPaxosDefinitions(t: Tla, config: MultiPaxosModelConfig, own: typeof code): ReturnType<typeof multiPaxosHelpers> {
  const v = values(t);
  return multiPaxosHelpers(t, config, { ...v, message: message(t, v) }, own);
}

/** A binding of MultiPaxos; `assembly` is the code to check, which the mutation runner replaces by a mutant, and `own` the module that it is of. */
export function multiPaxosBinding(
  assembly: typeof multiPaxos = multiPaxos,
  own: typeof code = code,
): Binding<ObservedMultiPaxos, MultiPaxosAction, Variable> {
  return {
    protocol: 'multi-paxos',
    spec: 'spec/multi-paxos/MCMultiPaxos.tla',
    models: multiPaxosModels,
    code: (constant): Model<ObservedMultiPaxos, MultiPaxosAction> => {
      const config = multiPaxosConfig(constant);
      return observed(rememberingModel(assembly, config), multiPaxosObserver(config));
    },
    refinement: (t, constant): Table => {
      const config = multiPaxosConfig(constant);
      return { variables: multiPaxosVariables(t, config), actions: steps(t), helpers: multiPaxosDefinitions(t, config, own) };
    },
    source: (name) => ({ file: 'src/multi-paxos/actions.ts', name }),
  };
}

// With snapshots.

export type SnapshotVariable = Variable | 'snapshot' | 'copies';
type ObservedSnapshots = snapshots.ObservedSnapshots;
export type ObservedMembers = Observed<System<MultiPaxosState, members.Message>, MultiPaxosHistory>;

/** The constants of MultiPaxosSnapshots.tla. */
export function snapshotsConfig(constant: (name: string) => Plain): MultiPaxosModelConfig {
  const config = multiPaxosConfig(constant);
  return { ...config, bounds: { ...config.bounds, compacting: asNames(constant('Compacting')) } };
}

/** The variables of MultiPaxosSnapshots.tla, also where members change. */
export function snapshotsVariables(
  t: Tla,
  config: MultiPaxosModelConfig,
): Refinement<ObservedMembers, snapshots.Action, SnapshotVariable>['variables'] {
  const v = values(t);
  const msg = message(t, v);
  const machine = t.cached((x: readonly string[]) => t.seq(x.map(t.model)));
  const snapshot = (p: MultiPaxosState): TlaValue =>
    t.record({ slot: t.int(code.Base(p)), machine: machine(p.snapshot?.machine ?? none()) });
  const copy = t.cached((m: snapshots.SnapshotMessage) =>
    t.record({ to: t.model(m.to), from: t.model(m.from), slot: t.int(m.slot), machine: machine(m.machine) }),
  );
  return {
    ...sharedVariables(t, v, config),
    msgs: ofPart(networkOf, (network) => t.set(network.flatMap((m) => (m.type === 'Snapshot' ? [] : [msg(m)])))),
    snapshot: ofPart(processesOf, (all) => t.fn(config.replicas, (i) => snapshot(at(all, i)))),
    copies: ofPart(networkOf, (network) => t.set(network.flatMap((m) => (m.type === 'Snapshot' ? [copy(m)] : [])))),
  };
}

/** The step of MultiPaxosSnapshots.tla that an action is. It has one name for all that have nothing to do with snapshots. */
export function snapshotsSpecStep(t: Tla, config: MultiPaxosModelConfig, a: snapshots.Action): SpecStep {
  switch (a.type) {
    case 'Phase1b':
      return { ...multiPaxosSpecStep(t, a), name: 'Phase1bSinceBase' };
    case 'TakeSnapshot':
      return { name: a.type, parameters: [t.model(a.i)] };
    case 'SendSnapshot':
      return { name: a.type, parameters: [t.model(a.i), t.model(code.sender(config, a.m) ?? 'None')] };
    case 'InstallSnapshot':
      return { name: a.type, parameters: [t.model(a.i), t.model(a.m.from)] };
    default:
      return { name: 'Otherwise', parameters: [] };
  }
}

export const snapshotsModels: readonly BoundModel[] = [
  { name: 'small', config: 'models/MCMultiPaxosSnapshots_small.cfg', size: 'small' },
  { name: 'crash', config: 'models/MCMultiPaxosSnapshots_crash.cfg', size: 'default' },
  { name: 'asks', config: 'models/MCMultiPaxosSnapshots_asks.cfg', size: 'default' },
  { name: 'misses', config: 'models/MCMultiPaxosSnapshots_misses.cfg', size: 'default' },
  { name: 'reads', config: 'models/MCMultiPaxosSnapshots_reads.cfg', size: 'default' },
  { name: 'slots', config: 'models/MCMultiPaxosSnapshots_slots.cfg', size: 'default' },
];

/** An action, by the name that the specification has for it. */
interface Named {
  readonly type: 'Phase1bSinceBase' | 'TakeSnapshot' | 'SendSnapshot' | 'InstallSnapshot' | 'Otherwise';
  readonly action: snapshots.Action;
}

function nameOf({ type }: snapshots.Action): Named['type'] {
  if (type === 'Phase1b') return 'Phase1bSinceBase';
  return type === 'TakeSnapshot' || type === 'SendSnapshot' || type === 'InstallSnapshot' ? type : 'Otherwise';
}

/** A binding of MultiPaxos with snapshots; `own` is the module with the code to check, which the mutation runner replaces by a mutant. */
export function snapshotsBinding(own: typeof code = code): Binding<ObservedSnapshots, Named, SnapshotVariable> {
  return {
    protocol: 'multi-paxos',
    part: 'snapshots',
    spec: 'spec/multi-paxos/MCMultiPaxosSnapshots.tla',
    models: snapshotsModels,
    code: (constant): Model<ObservedSnapshots, Named> => {
      const config = snapshotsConfig(constant);
      const system = observed(rememberingModel(own.snapshots.multiPaxos, config), code.snapshots.multiPaxosObserver(config));
      const named = kept((action: snapshots.Action): Named => ({ type: nameOf(action), action }));
      return {
        init: () => system.init(),
        actions: (s) => [...system.actions(s)].map(named),
        next: (s, { action }) => system.next(s, action),
      };
    },
    refinement: (t, constant) => {
      const config = snapshotsConfig(constant);
      const step = ({ action }: Named): readonly SpecStep[] => [snapshotsSpecStep(t, config, action)];
      return {
        variables: snapshotsVariables(t, config),
        actions: { Phase1bSinceBase: step, TakeSnapshot: step, SendSnapshot: step, InstallSnapshot: step, Otherwise: step },
      };
    },
    source: (type) => {
      const name = type === 'Phase1bSinceBase' ? 'Phase1b' : type;
      return { file: `src/multi-paxos/${/Snapshot$/.test(name) ? 'snapshots' : 'actions'}.ts`, name };
    },
  };
}
