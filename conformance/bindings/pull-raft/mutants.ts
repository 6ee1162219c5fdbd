/**
 * Bugs that implementations of pull-based Raft have had or could have, as changes to src/pull-raft.
 */

import { mapValues } from '../../../src/core/index.ts';
import {
  type CoreAction,
  invariants,
  type ObservedPullRaft,
  progress,
  stepProperties,
} from '../../../src/pull-raft/index.ts';
import type { Plain } from '../../index.ts';
import {
  type BugScenario,
  boundByModels,
  type FaultList,
  type Mutant,
  type Properties,
} from '../../mutation/index.ts';
import { bugStories } from '../common/stories.ts';
import type { Code } from './binding.ts';
import { pullRaftBinding, pullRaftConfig } from './binding.ts';
import { pullRaftCore } from './core.ts';
import { membersBounds } from './mutants-members.ts';
import { reconfigBounds } from './mutants-reconfig.ts';
import { snapshotsBounds } from './mutants-snapshots.ts';
import { server22136, server27123, server27403, server39831, server54374 } from './reports.ts';
import { pullRaftStepBinding } from './step.ts';

const bugStory = bugStories('pull-raft', 'PullRaft');

/** A model of the correct specification. */
function modelStory(name: string): BugScenario {
  return {
    spec: 'spec/pull-raft/MCPullRaft.tla',
    config: `spec/pull-raft/models/MCPullRaft_${name}.cfg`,
  };
}

const ACTIONS = 'src/pull-raft/actions.ts';
const LOG = 'src/pull-raft/log.ts';

const mutants: readonly Mutant[] = [
  // Positions and the commit point.
  {
    id: 'P1',
    title: 'UpdatePosition without its term',
    why: 'A member reports its position without its current term. If it has voted in a newer term and still pulls from the old primary, that primary counts it instead of stepping down. The new primary may lack what is then committed.',
    reports: [server22136],
    breaks: 'LeaderCompleteness',
    file: 'src/pull-raft/messages.ts',
    in: 'updatePositionRequest',
    find: 'PositionTerm(c) ? s.currentTerm : 0',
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
    find: 'MaxPosition(known(k), m.positions[k] ?? NoPosition)',
    replace: '(m.positions[k] ?? NoPosition)',
    also: [
      {
        file: ACTIONS,
        in: 'BecomePrimary',
        find: 'votesGranted: none(), lastPosition: NoPositions(c)',
        replace: 'votesGranted: none()',
      },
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
    why: "If a member's last entry has another term than the commit point, it may be on another branch. It believes that its own entry at that index is committed, and then rolls it back.",
    reports: [server27123],
    breaks: 'NoRollbackBehindCommitPoint',
    file: ACTIONS,
    in: 'LearnByHeartbeat',
    find: 'if (m.commitPoint.term === LastTerm(s)) next.commitPoint',
    replace: 'next.commitPoint',
    model: 'together',
  },
  {
    id: 'P7',
    title: "the sync source's commit point is taken over as it is",
    why: 'A member learns a commit point beyond its own log. It may still follow a log that forked off earlier, and then rolls back behind its commit point.',
    reports: [server39831],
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
  // Pulling, rolling back and counting votes.
  {
    id: 'P9',
    title: 'a member rolls back whenever the logs do not meet',
    why: 'The source need not be newer. So a member rolls back entries of the newer primary because its source was left behind.',
    reports: [server27403],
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
    also: [
      { file: LOG, in: 'Agrees', find: 'm.rollbackId', replace: 's.cursor === -1 || m.rollbackId' },
    ],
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
      {
        file: LOG,
        in: 'IsAnswer',
        guard: 'm.index !== LastIndex(s)',
        condition: "s.state !== 'Primary' && m.index !== LastIndex(s)",
      },
    ],
    model: 'pair',
    story: bugStory('PrimaryAppendOnly'),
  },
  {
    id: 'P14',
    title: 'the commit point is learned during a rollback',
    why: "During a rollback, a member adopts the commit point of its source, although it has none of the source's entries yet.",
    reports: [server54374],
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
    replace:
      'const report = updatePositionRequest(c, i, s, s.syncSource);\n  return { state: s, send: [report, { ...report }] };',
    model: 'pair',
    control: true,
  },
  {
    id: 'P17',
    title: 'any heartbeat confirms reads',
    why: 'The primary counts a heartbeat from another member as a confirmation. That heartbeat may be older than the read, and its sender may have elected another primary since.',
    breaks: 'CountedHaveAnswered',
    file: ACTIONS,
    in: 'HandleHeartbeatRequest',
    find: 'LearnByHeartbeat(s, m)',
    replace:
      '{ ...LearnByHeartbeat(s, m), reading: s.reading.batch.length > 0 && m.term === s.currentTerm ? { ...s.reading, acks: insert(s.reading.acks, m.from) } : s.reading }',
    model: 'heartbeats',
  },
  {
    id: 'P18',
    title: 'pulled commands are appended in reverse order',
    why: 'A response with several entries leaves the member with the same terms as its source, but with other commands.',
    breaks: 'LogMatching',
    file: LOG,
    in: 'Appended',
    find: 'm.entries.slice(m.exclusive || m.index === 0 ? 0 : 1)',
    replace: 'm.index === 0 ? m.entries : m.entries.slice(m.exclusive ? 0 : 1).toReversed()',
    model: 'commands',
  },
  {
    id: 'P19',
    title: 'a primary that loses its majority keeps its pending reads',
    why: 'A late confirmation can then complete a round of reads on a member that is no longer primary.',
    breaks: 'StateHasItsOwn',
    file: 'src/pull-raft/leadership.ts',
    in: 'LoseQuorum',
    find: 'reading: NoReading',
    replace: 'reading: s.reading',
    model: 'heartbeats',
  },
  {
    id: 'P20',
    title: 'a candidate does not follow the primary of its term',
    why: 'A server that has lost an election stays a candidate, and so ignores a leadership transfer.',
    breaks: '',
    file: 'src/pull-raft/actions.ts',
    in: 'ReturnToSecondary',
    find: "s.state !== 'DryRunCandidate' && s.state !== 'Candidate'",
    replace: "s.state !== 'DryRunCandidate'",
    model: 'defeat',
  },
  {
    id: 'P21',
    title: 'a query continues into a new term',
    why: "A source that has returned with an empty disk has its old rollback id, but may have another log. The member appends that log's entries to its own.",
    breaks: '',
    file: 'src/pull-raft/log.ts',
    in: 'Agrees',
    find: 'StaysInTerm(c, s, m)',
    replace: 'true',
    model: 'returning',
  },
];

/**
 * The properties of PullRaft.tla and src/pull-raft/progress.ts, for a model with these constants.
 */
export function pullRaftProperties(
  constant: (name: string) => Plain,
): Properties<ObservedPullRaft, CoreAction> {
  const c = pullRaftConfig(constant);
  return {
    states: mapValues(invariants, (holds) => (s) => holds(c, s)),
    steps: mapValues(stepProperties, (holds) => (s, t) => holds(c, s, t)),
    enabled: mapValues(progress.enabled, (holds) => (s, enabled) => holds(c, s, enabled)),
    reachable: mapValues(progress.reachable, (holds) => (s) => holds(c, s)),
  };
}

const core = boundByModels('pull-raft', (own?: Code) => pullRaftBinding(pullRaftCore, own), {
  limits: { states: 20_000, walks: 0, steps: 0 },
  properties: pullRaftProperties,
});

/** The mutants P1 to P21. P16 is the control. */
export const pullRaftMutants: FaultList = {
  ...core,
  entry: 'src/pull-raft/index.ts',
  mutants,
  others: [
    boundByModels('pull-raft/step', (own?: Code) => pullRaftStepBinding(pullRaftCore, own)),
    ...snapshotsBounds,
    ...reconfigBounds,
    ...membersBounds,
  ],
};
