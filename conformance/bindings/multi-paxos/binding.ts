/**
 * Binds spec/multi-paxos/MultiPaxos.tla to src/multi-paxos, variable by variable and action by
 * action.
 */
import { asGiven } from '../../../src/core/assert.ts';
import {
  type Assembly,
  assert,
  at,
  items,
  type List,
  none,
  type Tagged,
} from '../../../src/core/index.ts';
import type {
  Cast,
  Entry,
  ExtendedInput,
  MembersInput,
  MultiPaxosAction,
  MultiPaxosConfig,
  MultiPaxosHistory,
  MultiPaxosMessage,
  MultiPaxosModelConfig,
  MultiPaxosState,
  ObservedMultiPaxos,
  Reading,
  SnapshotInput,
  Vote,
  WaitingRead,
} from '../../../src/multi-paxos/index.ts';
import * as code from '../../../src/multi-paxos/index.ts';
import {
  type Abstraction,
  asMap,
  asName,
  asNames,
  asNumber,
  type Binding,
  ofPart,
  type Plain,
  type Tla,
  type TlaValue,
} from '../../runner/index.ts';
import { actionTable, type StepOf } from '../common/actions.ts';
import { withDeepModels } from '../common/deep.ts';
import { modelsOf } from '../common/models.ts';
import { asked, type Helper, historyOf, networkOf, perProcess } from '../common/systems.ts';
import { scalarFields } from '../common/values.ts';
import { observedModel } from '../system/model.ts';
import { coreDeepModels, coreRuns } from './deep.ts';
import { ACTIONS, type Variable } from './generated.ts';
import { readModels } from './reads.ts';

/** The module to check. The mutation runner passes a mutated copy of it. */
export type Module = typeof code;

/** The functions that correspond to operators of the specification. */
export type Operators = Pick<
  Module,
  'Owner' | 'IsQuorum' | 'IsPrepareQuorum' | 'VoteAt' | 'Put' | 'Higher' | 'NoVote'
>;

/** The actions that MultiPaxosExtended.tla adds. They have the same names in the code. */
export const EXTENDED_ACTIONS = [
  'FollowerRead',
  'RequestReadIndexes',
  'HandleReadIndexRequest',
  'HandleReadIndexResponse',
  'AnswerFollowerReads',
  'SendRetained',
  'SendChunk',
  'ReceiveChunk',
] as const;

export const CORE_ACTIONS: readonly (keyof typeof ACTIONS)[] = asGiven(Object.keys(ACTIONS));

/** The actions of snapshots and membership changes. */
export const FEATURE_ACTIONS = [
  'TakeSnapshot',
  'SendSnapshot',
  'InstallSnapshot',
  'GoOnProposing',
  'HandOver',
  'Retire',
] as const;

/** An action of MultiPaxos.tla. */
type CoreAction = Exclude<MultiPaxosAction, SnapshotInput | MembersInput | ExtendedInput>;

/**
 * Narrows an assembly's action type for a specification that lacks some actions, and fails if the
 * assembly offers one of them.
 */
export function excluding<C, S, I extends Tagged, M, D, A extends Tagged, K extends A['type']>(
  assembly: Assembly<C, S, I, M, D, A>,
  types: readonly K[],
): Assembly<C, S, I, M, D, Exclude<A, { readonly type: K }>> {
  const isAllowed = (a: A): a is Exclude<A, { readonly type: K }> =>
    !types.some((type) => type === a.type);
  const checked = (all: readonly A[]): readonly Exclude<A, { readonly type: K }>[] => {
    assert(all.every(isAllowed), `the specification has none of ${types.join(', ')}`);
    return all;
  };
  return {
    ...assembly,
    actions: (c) => checked(assembly.actions(c)),
    deliveries: (c, m) => checked(assembly.deliveries?.(c, m) ?? none()),
  };
}

/**
 * The operators of the specification that the code also has as functions. A report uses them to
 * locate a difference.
 */
export function multiPaxosHelpers(
  t: Tla,
  c: MultiPaxosModelConfig,
  own: Operators,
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
 * The parameters of an action after the replica. An action that handles a message takes them from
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

/** A variable that maps each replica to a value computed from its state. */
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

const multiPaxosModels = modelsOf('MCMultiPaxos', [
  { name: 'small', size: 'small' },
  { name: 'rounds' },
  { name: 'pair' },
  { name: 'learn' },
  { name: 'gaps' },
  { name: 'flexible' },
  { name: 'recovery' },
  { name: 'again' },
  { name: 'ballots_small' },
  { name: 'catchup', size: 'large' },
  ...readModels,
  { name: 'ballots', size: 'large' },
  { name: 'slots', size: 'large' },
  { name: 'walks', size: 'walks' },
  {
    name: 'walks_five',
    walks: { count: 1, depth: 60, rare: ['Phase1a', 'Restart', 'LoseQuorum'] },
  },
]);

/** The file that contains an action of the code. */
export function fileOf(action: string): string {
  if (/FollowerRead|ReadIndex/.test(action)) return 'src/multi-paxos/follower-reads.ts';
  if (/Chunk/.test(action)) return 'src/multi-paxos/chunks.ts';
  if (action === 'SendRetained') return 'src/multi-paxos/retained.ts';
  if (/Read/.test(action)) return 'src/multi-paxos/reads.ts';
  if (/Snapshot/.test(action)) return 'src/multi-paxos/snapshots.ts';
  return /GoOnProposing|HandOver|Retire/.test(action)
    ? 'src/multi-paxos/members.ts'
    : 'src/multi-paxos/actions.ts';
}

/**
 * The binding of MultiPaxos. The mutation runner passes a mutated `assembly`, and the module that
 * contains it.
 */
export function multiPaxosBinding(
  assembly: typeof code.multiPaxos = code.multiPaxos,
  own: Operators = code,
): Binding<ObservedMultiPaxos, CoreAction, Variable> {
  const core = excluding(assembly, [...FEATURE_ACTIONS, ...EXTENDED_ACTIONS]);
  const binding: Binding<ObservedMultiPaxos, CoreAction, Variable> = {
    protocol: 'multi-paxos',
    spec: 'spec/multi-paxos/MCMultiPaxos.tla',
    models: multiPaxosModels,
    // The code's messages for these actions have another form than the specification's.
    accept: { unmatched: ['ReceivePromise', 'Phase2b'] },
    code: (constant) => {
      const config = multiPaxosConfig(constant);
      return observedModel(core, config, code.multiPaxosObserver(config));
    },
    refinement: (t, constant) => {
      const config = multiPaxosConfig(constant);
      const specStep = multiPaxosSpecStep(t, config);
      return {
        variables: multiPaxosVariables(t, config),
        actions: actionTable(CORE_ACTIONS, (a: CoreAction) => [specStep(a)]),
        helpers: multiPaxosHelpers(t, config, own),
      };
    },
    source: (name) => ({ file: fileOf(name), name }),
  };
  return withDeepModels(binding, coreRuns, coreDeepModels);
}
