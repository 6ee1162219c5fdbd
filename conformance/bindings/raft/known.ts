/** The generated mutants of src/raft that no model catches. */
import {
  alike,
  type KnownMutants,
  NOBODY,
  OFFERED_EVENTS,
  SAVES_DISPATCH,
  SHORT_LOGS,
} from '../common/known.ts';

/** The known mutants of each fault list. */
export const raftKnown: Readonly<Record<string, KnownMutants>> = {
  raft: {
    equivalent: [
      {
        id: 'ForgetProgress-no-guard-usstr',
        reason:
          'StopLeading resets matchIndex, so the guard on prevLogIndex refuses every other server.',
      },
      ...alike(SAVES_DISPATCH, [
        'settle-no-operand-dt6te',
        'mayCommit-no-operand-2lg8q',
        'mayCommit-no-operand-8jub3',
        'step-no-operand-1go5a',
        'step-no-operand-uzy1c',
        'receiveReply-no-operand-0rbrt',
        'receiveReply-no-operand-s9sk9',
      ]),
      {
        id: 'MayBeNeeded-one-more-gxzzr',
        reason:
          'Only a leader has the entry that removes it. It appended other entries of its term first, so no change directly precedes it.',
      },
      {
        id: 'EntryAt-compare-xur3o',
        reason:
          'No caller asks for the last entry of the snapshot, because TermAt handles that index itself.',
      },
      ...alike(
        'The last entry of a snapshot is committed, so every leader has the same entry there.',
        ['LogOk-compare-c05a5', 'Conflict-compare-5fj0l'],
      ),
      {
        id: 'Conflict-no-operand-z5c40',
        reason: 'New entries that extend the log replace its end, with or without a conflict.',
      },
      {
        id: 'Merged-compare-4e0xz',
        reason: 'Entries that end where the log ends, without a conflict, replace equal entries.',
      },
      { id: 'BecomeLeader-keep-field-1n724', reason: 'StopLeading has already reset matchIndex.' },
      {
        id: 'AppendEntries-no-guard-kclm8',
        reason: 'The guard protects against a faulty follower, and the models have none.',
      },
      ...alike(
        'The guard is for the compiler. A committed entry is always in the log or in the snapshot.',
        ['Apply-no-guard-t7zp6', 'TakeSnapshot-no-guard-fql0j'],
      ),
      {
        id: 'isBetweenServers-no-operand-hns9w',
        reason: 'The test is for the compiler. A ReadResponse has no receiver among the servers.',
      },
      ...alike(
        'The action exists only because of a matching message, and no message is consumed.',
        ['move-no-operand-6s9s7', 'move-no-operand-eri47'],
      ),
      ...alike(
        'The next line returns undefined too. The explorer needs the guard to show why the action is not enabled.',
        ['TimedTimeout-no-guard-gefw7', 'TimedHandleRequestPreVoteRequest-no-guard-0xmb1'],
      ),
      {
        id: 'Timeout-old-value-7uf4s',
        reason:
          'A PreVote changes neither the term nor the log, which are all that the request reads.',
      },
      {
        id: 'Conflict-off-by-one-g2a2h',
        reason: 'New entries that extend the log replace its end, with or without a conflict.',
      },
      ...alike('The log has no entry past its last index.', [
        'Config-off-by-one-c6wjt',
        'Committable-off-by-one-5elm4',
      ]),
      {
        id: 'Committable-no-bound-u0at3',
        reason: 'commitIndex is never below the end of the snapshot.',
      },
      {
        id: 'HandleSnapshotChunkRequest-one-added-22cre',
        reason: 'Any position at or past the end of a list appends to it.',
      },
      {
        id: 'actions-swap-arguments-zv4lp',
        reason: 'The list has every pair of servers either way.',
      },
      ...alike('The field repeats the inherited function, only to give it a wider type.', [
        'raftExtended-keep-field-oxpfn',
        'raftExtendedStep-keep-field-diavw',
      ]),
      ...alike('At most one of the two stages is enabled, and neither enables the other.', [
        'answerReads-swap-stages-bcivl',
        'receiveReply-swap-stages-gyxqz',
        'receive-swap-stages-1wnqj',
        'read-swap-stages-l901w',
        'heartbeat-swap-stages-9gbwy',
        'actionsForEvent-swap-stages-hqm1k',
      ]),
      ...alike(
        'The mutant only changes when the empty field `extended` is created. Reads and chunks create it when they need it.',
        [
          'started-no-operand-7e4hm',
          'started-no-operand-nbg8r',
          'started-compare-4cl4g',
          'started-compare-wwr1h',
          'started-compare-j6b9t',
        ],
      ),
    ],
    surviving: [
      ...alike(
        'Exposing it needs a learner with a late or a successful reply for its matchIndex. The mutant only sends entries again. members.test.ts tests both guards.',
        ['ForgetProgress-no-guard-wltiv', 'ForgetProgress-no-guard-19qqt'],
      ),
      ...alike(
        'The specification allows both orders. They differ in the commit index that a request carries, if the same event commits.',
        ['propose-swap-stages-qg0h4', 'receiveReply-swap-stages-kr82j'],
      ),
      {
        id: 'settle-swap-stages-w3tbx',
        reason:
          'If one reply confirms a round and commits the removal of the leader, the reads are dropped. A leader may always drop reads when it steps down.',
      },
      {
        id: 'read-wrong-set-qiy1n',
        reason:
          'A leader that is the only new voter of a joint configuration starts a round before the next heartbeat, which the specification allows.',
      },
      { id: 'raftExtendedStep-keep-field-y17t5', reason: OFFERED_EVENTS },
      { id: 'durable-keep-field-nef4d', reason: SHORT_LOGS },
      {
        id: 'TakeSnapshot-keep-field-qxh2s',
        reason: 'The specification does not condense the state machine. The snapshot tests do.',
      },
      { id: 'isBetweenServers-no-operand-gn3kq', reason: NOBODY },
    ],
  },
};
