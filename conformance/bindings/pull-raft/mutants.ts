import { mapValues } from '../../../src/core/index.ts';
import {
  invariants,
  type ObservedPullRaft,
  reconfig as original,
  type PullRaftAction,
  progress,
  stepProperties,
} from '../../../src/pull-raft/index.ts';
import type { Plain } from '../../lockstep/binding.ts';
import {
  type AnySubject,
  anySubject,
  type Bound,
  boundByModels,
  type Catalogue,
  type LoadModule,
  type Mutant,
  type Properties,
  type Story,
} from '../../mutation/catalogue.ts';
import { pullRaftBinding, pullRaftConfig } from './binding.ts';
import { arbitersBound } from './mutants-arbiters.ts';
import { membersBound, membersStepBound } from './mutants-members.ts';
import { pullRaftReconfigBinding, pullRaftSyncBinding, pullRaftSyncStepBinding } from './parts.ts';
import { pullRaftStepBinding } from './step.ts';

type Code = typeof import('../../../src/pull-raft/index.ts');

/** Bugs that implementations of pull-based Raft had, or could have, as changes to src/pull-raft. */

/** A model in which the specification, with the same mistake put in, violates the property. */
function bugStory(name: string): Story {
  return { spec: 'spec/pull-raft/MCPullRaftBug.tla', config: `spec/pull-raft/bugs/PullRaft_${name}_bug.cfg` };
}

/** A model of the specification as it is. */
function modelStory(name: string): Story {
  return { spec: 'spec/pull-raft/MCPullRaft.tla', config: `spec/pull-raft/models/MCPullRaft_${name}.cfg` };
}

const ACTIONS = 'src/pull-raft/actions.ts';
const LOG = 'src/pull-raft/log.ts';

const mutants: readonly Mutant[] = [
  // Positions and the commit point.
  {
    id: 'P1',
    title: 'UpdatePosition without its term',
    why: 'A member reports its position without its current term. If it has voted in a newer term and still pulls from the old primary, that primary counts it instead of stepping down (SERVER-22136). The new primary may lack what is then committed.',
    breaks: 'LeaderCompleteness',
    file: 'src/pull-raft/messages.ts',
    in: 'updatePositionRequest',
    find: 'c.positionTerm ? s.currentTerm : 0',
    replace: '0',
    model: 'small',
    story: modelStory('report'),
  },
  {
    id: 'P2',
    title: 'a report is passed on before its term is adopted',
    why: 'A member in an older term relays a report of a newer term with its own term. The old primary takes it for a report of its own term.',
    breaks: 'LeaderCompleteness',
    file: ACTIONS,
    in: 'HandleUpdatePositionRequest',
    guard: 'm.term > s.currentTerm',
    condition: "s.state === 'Primary' && m.term > s.currentTerm",
    model: 'pair',
    story: bugStory('RelayBeforeTerm'),
  },
  {
    id: 'P3',
    title: 'positions are compared by index alone',
    why: "A primary counts every report of a high enough index, in any term. The entry there may be an older primary's, and will be rolled back.",
    breaks: 'CommittedIsDurable',
    file: LOG,
    in: 'Reported',
    find: 'p.term === s.currentTerm && p.index >= n',
    replace: 'p.index >= n',
    model: 'forked',
    story: bugStory('CommitByIndex'),
  },
  {
    id: 'P4',
    title: 'lastPosition is what was reported last, and survives an election',
    why: 'A late report replaces newer knowledge about a member, and a new primary starts with old reports. Only positions of the current term count, and those stay true, so nothing unsafe is committed. But a primary forgets reports.',
    breaks: 'MonotonicLastPosition',
    file: ACTIONS,
    in: 'HandleUpdatePositionRequest',
    find: 'MaxPosition(known, m.positions[k] ?? NoPosition)',
    replace: '(m.positions[k] ?? NoPosition)',
    also: [
      { file: ACTIONS, in: 'BecomePrimary', find: 'votesGranted: none(), lastPosition: NoPositions(c)', replace: 'votesGranted: none()' },
    ],
    model: 'pair',
    story: bugStory('MonotonicLastPosition'),
  },
  {
    id: 'P5',
    title: 'a position is sent before it is durable',
    why: 'A member reports its last entry before it is on the disk, and loses it in a crash. The primary has counted an entry that no longer exists.',
    breaks: 'CommittedIsDurable',
    file: 'src/pull-raft/protocol.ts',
    in: 'sharedDurable',
    find: '{ currentTerm, votedFor, log, rollbackId }',
    replace: '{ currentTerm, votedFor, log: log.slice(0, -1), rollbackId }',
    model: 'pair',
    story: bugStory('CommittedIsDurable'),
  },
  {
    id: 'P6',
    title: "a heartbeat's commit point is taken over whatever its term is",
    why: "If a member's last entry has another term than the commit point, it may be on another branch. It believes that its own entry at that index is committed (SERVER-27123), and then rolls it back.",
    breaks: 'NoRollbackBehindCommitPoint',
    file: ACTIONS,
    in: 'LearnByHeartbeat',
    guard: 'm.commitPoint.term',
    model: 'together',
  },
  {
    id: 'P7',
    title: "the sync source's commit point is taken over as it is",
    why: 'A member learns a commit point beyond its own log (SERVER-39831). It may still follow a log that forked off earlier, and then rolls back behind its commit point.',
    breaks: 'NoRollbackBehindCommitPoint',
    file: LOG,
    in: 'LearnedFrom',
    find: 'm.commitPoint.term <= last.term ? MinPosition(m.commitPoint, last) : NoPosition',
    replace: 'm.commitPoint',
    model: 'batches',
    story: bugStory('CutCommitPoint'),
  },
  {
    id: 'P8',
    title: 'the commit point is learned by heartbeats alone',
    why: 'A member that pulls from a secondary, and hears no heartbeat from a member that knows, never learns the commit point, although its source sends it with every answer. In a model without heartbeats, only the primary ever knows it.',
    breaks: 'LearnsFromItsSource',
    file: ACTIONS,
    in: 'HandlePullEntriesResponse',
    find: 'MaxPosition(s.commitPoint, LearnedFrom(m, LastPosition({ ...s, log })))',
    replace: 's.commitPoint',
    model: 'small',
    story: modelStory('small'),
  },
  // Pulling, rolling back and counting votes; P16 is no bug.
  {
    id: 'P9',
    title: 'a member rolls back whenever the logs do not meet',
    why: 'The source need not be newer (SERVER-27403). So a member rolls back entries of the newer primary because its source was left behind.',
    breaks: 'CommittedIsDurable',
    file: ACTIONS,
    in: 'Rollback',
    guard: 'LastPosition(s)',
    model: 'forked',
    story: bugStory('RollbackToOlder'),
  },
  {
    id: 'P10',
    title: 'the rollback id is ignored',
    why: "A query continues although its source has rolled back. The member appends the source's new entries to some that the source no longer has.",
    breaks: 'LogMatching',
    file: LOG,
    in: 'Agrees',
    find: 'm.rollbackId === s.cursor',
    replace: 'true',
    model: 'cursor',
    story: bugStory('LogMatching'),
  },
  {
    id: 'P11',
    title: 'an exclusive query instead of an inclusive one',
    why: "Even the first query asks only for what follows the member's last entry, so there is nothing to compare. The member appends the source's entries to any log.",
    breaks: 'LogsAreWritten',
    file: ACTIONS,
    in: 'PullEntries',
    find: 'pullEntriesRequest(i, s, s.syncSource, false)',
    replace: 'pullEntriesRequest(i, s, s.syncSource, true)',
    also: [{ file: LOG, in: 'Agrees', find: 'm.rollbackId', replace: 's.cursor === -1 || m.rollbackId' }],
    model: 'small',
    story: bugStory('LogsAreWritten'),
  },
  {
    id: 'P12',
    title: 'sync sources in a cycle are kept',
    why: 'A member keeps a source without checking whether that source pulls from the member itself. Two members that pull from each other wait for each other.',
    breaks: 'CyclesAreLeft',
    file: LOG,
    in: 'Useless',
    find: '(m.syncSource === undefined || m.syncSource === i)',
    replace: 'm.syncSource === undefined',
    model: 'cycle',
  },
  {
    id: 'P13',
    title: 'a primary appends what it pulled after its own first entry',
    why: 'The primary keeps its sync source when it starts to write, and accepts answers to old questions. So entries from its catch-up follow its own entry.',
    breaks: 'PrimaryAppendOnly',
    file: ACTIONS,
    in: 'WriteFirstEntry',
    find: 'syncSource: undefined, cursor: -1',
    replace: 'cursor: -1',
    also: [
      { file: LOG, in: 'IsAnswer', guard: 'm.index !== LastIndex(s)', condition: "s.state !== 'Primary' && m.index !== LastIndex(s)" },
    ],
    model: 'pair',
    story: bugStory('PrimaryAppendOnly'),
  },
  {
    id: 'P14',
    title: 'the commit point is learned during a rollback',
    why: "During a rollback, a member adopts the commit point of its source, although it has none of the source's entries yet (SERVER-54374).",
    breaks: 'CommitPointInLog',
    file: ACTIONS,
    in: 'Rollback',
    find: 's.rollbackId + 1',
    replace: 's.rollbackId + 1,\n    commitPoint: MaxPosition(s.commitPoint, m.commitPoint)',
    model: 'behind',
  },
  {
    id: 'P15',
    title: 'a member that does not vote is counted',
    why: 'The primary counts reports from non-voters, too. So a majority of voters may lack a committed entry.',
    breaks: 'LeaderCompleteness',
    file: LOG,
    in: 'IsQuorum',
    find: 'countIn(c.voters, S)',
    replace: 'S.length',
    model: 'nonvoter',
    story: bugStory('LeaderCompleteness'),
  },
  {
    id: 'P16',
    title: 'every report is sent twice',
    why: 'The member sends each report twice. The network may duplicate any message, so this is no bug, and the check must not report one.',
    breaks: 'nothing',
    file: ACTIONS,
    in: 'UpdatePosition',
    find: 'return { state: s, send: [updatePositionRequest(c, i, s, s.syncSource)] };',
    replace: 'const report = updatePositionRequest(c, i, s, s.syncSource);\n  return { state: s, send: [report, { ...report }] };',
    model: 'pair',
    control: true,
  },
];

/** What PullRaft.tla and src/pull-raft/progress.ts say, of a model with these constants. */
export function pullRaftProperties(constant: (name: string) => Plain): Properties<ObservedPullRaft, PullRaftAction> {
  const c = pullRaftConfig(constant);
  return {
    states: mapValues(invariants, (holds) => (s) => holds(c, s)),
    steps: mapValues(stepProperties, (holds) => (s, t) => holds(c, s, t)),
    enabled: mapValues(progress.enabled, (holds) => (s, enabled) => holds(c, s, enabled)),
    reachable: mapValues(progress.reachable, (holds) => (s) => holds(c, s)),
  };
}

/** What is loaded is a copy of src/pull-raft/index.ts but for a change, bound as that is. */
async function subject(load: LoadModule): Promise<AnySubject> {
  const mutated = await load<typeof import('../../../src/pull-raft/index.ts')>();
  return anySubject({
    mutant: pullRaftBinding(mutated.pullRaft),
    original: pullRaftBinding(),
    limits: { states: 20_000, walks: 0, steps: 0 },
    properties: pullRaftProperties,
  });
}

/** The code of a running server. Its steps are several of the specification, and what goes wrong in them is nothing that a property names. */
const step = boundByModels('pull-raft/step', (own?: Code) => pullRaftStepBinding(own?.pullRaftStep, own));

const SYNC = 'src/pull-raft/initial-sync.ts';

const ofSnapshots: readonly Mutant[] = [
  {
    id: 'I1',
    title: 'a snapshot of all that there is',
    why: 'Uncommitted entries may be rolled back, and then nobody has the entries that the snapshot contains.',
    breaks: '',
    file: SYNC,
    in: 'TakeSnapshot',
    find: '{ commitPoint: position } = s',
    replace: 'position = LastPosition(s)',
    imports: { './log.ts': ['LastPosition'] },
    model: 'small',
  },
  {
    id: 'I2',
    title: 'an old snapshot is taken',
    why: 'The member has made progress since it asked, and reported it. The old snapshot takes back entries that were counted.',
    breaks: '',
    file: SYNC,
    in: 'InitialSync',
    guard: '!IsAnswer(c, s, m)',
    model: 'small',
  },
  {
    id: 'I3',
    title: 'a member starts anew without its vote',
    why: 'It votes a second time in its term, and two members are elected.',
    breaks: '',
    file: SYNC,
    in: 'InitialSync',
    find: 'cursor: -1',
    replace: 'cursor: -1, votedFor: undefined',
    model: 'voters',
  },
  {
    id: 'I4',
    title: 'who asks for the last entry of a snapshot gets the next one',
    why: 'The member takes the first entry for the one to compare, and its log lacks an entry from then on.',
    breaks: '',
    file: 'src/pull-raft/messages.ts',
    in: 'entriesFrom',
    find: 's.snapshot !== undefined && n === base ? [{ term: s.snapshot.position.term }, ...entries] : entries',
    replace: 'entries',
    model: 'cursor',
  },
  {
    id: 'I5',
    title: 'a snapshot of one that is no primary, without chaining',
    why: 'If members pull only from the primary, they must also start again only from the primary.',
    breaks: '',
    file: SYNC,
    in: 'InitialSync',
    guard: '!Allowed(c, m)',
    model: 'unchained',
  },
  {
    id: 'I6',
    title: 'a member that restarts does not know what its snapshot says',
    why: 'Everything in a snapshot is committed. A member that has forgotten that may roll it back.',
    breaks: '',
    file: ACTIONS,
    in: 'Restart',
    find: 'snapshot?.position ?? NoPosition',
    replace: 'NoPosition',
    model: 'cursor',
  },
  {
    id: 'I7',
    title: 'the order of the guards',
    why: 'A control: an answer must be current, and from an allowed source, in either order.',
    breaks: '',
    file: SYNC,
    in: 'InitialSync',
    find: 'if (!IsAnswer(c, s, m)) return undefined; if (!Allowed(c, m)) return undefined;',
    replace: 'if (!Allowed(c, m)) return undefined;\n  if (!IsAnswer(c, s, m)) return undefined;',
    model: 'small',
    control: true,
  },
];

/** The code of a member whose log is cut; the models say what goes wrong. */
const sync = boundByModels('pull-raft/initial-sync', (own?: Code) => pullRaftSyncBinding(own?.initialSync));

/** The same as it runs. */
const syncStep = boundByModels('pull-raft/initial-sync-step', (own?: Code) => pullRaftSyncStepBinding(own?.initialSync));

/** The mutants I1 to I7 of members whose logs are cut, of which I7 is the control. */
export const pullRaftSyncMutants: Catalogue = { ...sync, entry: 'src/pull-raft/index.ts', mutants: ofSnapshots, beside: 'pull-raft' };

const RECONFIG = 'src/pull-raft/reconfig.ts';

/** A model in which a change of members goes wrong. */
function changeStory(name: string): Story {
  return { spec: 'spec/pull-raft/MCPullLogReconfig.tla', config: `spec/pull-raft/bugs/PullLogReconfig_${name}_bug.cfg` };
}

const ofChanges: readonly Mutant[] = [
  {
    id: 'C1',
    title: 'configurations without a term',
    why: 'Two primaries make two configurations with the same version. Neither is newer, and their majorities need not intersect.',
    breaks: 'ElectionSafety',
    file: RECONFIG,
    in: 'BecomePrimary',
    find: 'config: { ...config, term: t }',
    replace: 'config',
    also: [
      { file: RECONFIG, in: 'Reconfigure', find: 'version: config.version + 1, term', replace: 'version: config.version + 1, term: 0' },
    ],
    model: 'three',
    story: changeStory('WithoutTerm'),
  },
  {
    id: 'C2',
    title: 'a change before what was committed is committed in the configuration',
    why: 'An entry is on a majority of the members before two more join, but not after. The new members elect one that lacks it.',
    breaks: 'LeaderCompleteness',
    file: RECONFIG,
    in: 'Reconfigure',
    guard: '!LogIsHeld(s, i)',
    model: 'alone',
    story: changeStory('LogNotHeld'),
  },
  {
    id: 'C3',
    title: 'a change before a majority has the last configuration',
    why: 'Two changes in a row remove so many members that the old and the new ones each elect a primary.',
    breaks: 'ElectionSafety',
    file: RECONFIG,
    in: 'Reconfigure',
    guard: '!ConfigIsHeld(s, i)',
    model: 'three',
    story: changeStory('ConfigNotHeld'),
  },
  {
    id: 'C4',
    title: 'a change before a majority is in the term of the primary',
    why: 'A deposed primary that does not know it changes the members until it is alone, and elects itself.',
    breaks: 'ElectionSafety',
    file: RECONFIG,
    in: 'Reconfigure',
    guard: '!TermIsHeld(s, i)',
    model: 'three',
    story: changeStory('TermNotHeld'),
  },
  {
    id: 'C5',
    title: 'any members after any others',
    why: 'A majority before the change and a majority after it share no member.',
    breaks: 'ElectionSafety',
    file: RECONFIG,
    in: 'Reconfigure',
    guard: 'Overlap(config.members, members)',
    model: 'three',
    story: changeStory('Overlap'),
  },
  {
    id: 'C6',
    title: 'the order of the two quorum conditions',
    why: 'A control: both must hold, in either order.',
    breaks: '',
    file: RECONFIG,
    in: 'Reconfigure',
    find: 'if (!ConfigIsHeld(s, i)) return undefined; if (!TermIsHeld(s, i)) return undefined;',
    replace: 'if (!TermIsHeld(s, i)) return undefined;\n  if (!ConfigIsHeld(s, i)) return undefined;',
    model: 'alone',
    control: true,
  },
];

/** The code of members that change. */
const changes: Bound = {
  protocol: 'pull-raft/reconfig',
  spec: pullRaftReconfigBinding().spec,
  models: pullRaftReconfigBinding().models,
  async subject(load) {
    const { reconfig } = await load<typeof import('../../../src/pull-raft/index.ts')>();
    return anySubject({
      mutant: pullRaftReconfigBinding(reconfig),
      original: pullRaftReconfigBinding(),
      limits: { states: 20_000, walks: 0, steps: 0 },
      properties: () => ({ states: original.invariants, steps: {} }),
    });
  },
};

/** The mutants C1 to C6 of members that change, of which C6 is the control. */
export const pullRaftReconfigMutants: Catalogue = { ...changes, entry: 'src/pull-raft/index.ts', mutants: ofChanges, beside: 'pull-raft' };

/** The mutants P1 to P15 of pull-based Raft, and P16, the control. */
export const pullRaftMutants: Catalogue = {
  protocol: 'pull-raft',
  entry: 'src/pull-raft/index.ts',
  spec: pullRaftBinding().spec,
  models: pullRaftBinding().models,
  mutants,
  subject,
  others: [step, sync, syncStep, changes, arbitersBound, membersBound, membersStepBound],
};
