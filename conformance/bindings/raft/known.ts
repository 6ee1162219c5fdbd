/** The generated mutants of src/raft, and the deleted guards of its specifications, that no model catches. */
import { alike, BOUNDS, type KnownMutants, NOBODY, SHORT_LOGS } from '../common/known.ts';

/** The lists, by catalogue. */
export const raftKnown: Readonly<Record<string, KnownMutants>> = {
  raft: {
    equivalent: [
      {
        id: 'MayBeNeeded-one-more-gxzzr',
        reason:
          'Only a leader has the entry that removes it. It appended other entries of its term first, so no change directly precedes it.',
      },
      {
        id: 'EntryAt-compare-xur3o',
        reason: 'No caller asks for the last entry of the snapshot, because TermAt handles that index itself.',
      },
      ...alike('The last entry of a snapshot is committed, so every leader has the same entry there.', [
        'LogOk-compare-c05a5',
        'Conflict-compare-5fj0l',
      ]),
      { id: 'Conflict-no-operand-z5c40', reason: 'New entries that extend the log replace its end, with or without a conflict.' },
      { id: 'Merged-compare-4e0xz', reason: 'Entries that end where the log ends, without a conflict, replace equal entries.' },
      { id: 'BecomeLeader-keep-field-1n724', reason: 'StopLeading has already reset matchIndex.' },
      ...alike(BOUNDS, ['MayStand-no-operand-eu9e7', 'MayReconfigure-no-operand-7amgd', 'ClientRequest-no-operand-agpt7']),
      { id: 'AppendEntries-no-guard-kclm8', reason: 'The guard protects against a faulty follower, and the models have none.' },
      ...alike('The guard is for the compiler. A committed entry is always in the log or in the snapshot.', [
        'Apply-no-guard-t7zp6',
        'TakeSnapshot-no-guard-fql0j',
      ]),
      {
        id: 'isBetweenServers-no-operand-hns9w',
        reason: 'The test is for the compiler. A ReadResponse has no receiver among the servers.',
      },
      ...alike('The action exists only because of a matching message, and no message is consumed.', [
        'move-no-operand-6s9s7',
        'move-no-operand-eri47',
      ]),
      ...alike('The next line returns undefined too. The explorer needs the guard to show why the action is not enabled.', [
        'TimedTimeout-no-guard-gefw7',
        'TimedHandleRequestPreVoteRequest-no-guard-0xmb1',
      ]),
    ],
    surviving: [
      { id: 'actionsForEvent-no-arm-lbhrm', reason: 'The models of running servers have no leases, so no time elapses in them.' },
      { id: 'durable-keep-field-nef4d', reason: SHORT_LOGS },
      { id: 'TakeSnapshot-keep-field-qxh2s', reason: 'The specification does not condense the state machine. The snapshot tests do.' },
      { id: 'isBetweenServers-no-operand-gn3kq', reason: NOBODY },
      {
        id: 'entryLimits-compare-jz0mr',
        reason: 'The models then never limit the entries of a heartbeat, so they only check fewer events.',
      },
      { id: 'actionsForEvent-no-arm-lbhrm', reason: 'The models of running servers have no leases. leases.test.ts lets time pass.' },
    ],
    implied: [
      { id: 'ForgetLeader-v1gcl', reason: 'The step changes nothing on a server that has no leader.' },
      { id: 'TakeSnapshot-ochne', reason: 'If nothing was applied since the last snapshot, the new snapshot is the same.' },
      {
        id: 'HandleInstallSnapshotResponse-edl1s',
        reason: 'A server that is not the leader of its term only gets rejections, and their matchIndex of 0 changes nothing.',
      },
      { id: 'AbortTransfer-3xssb', reason: 'The step changes nothing if there is no transfer.' },
    ],
    unnoticed: [
      { id: 'ChangeVoters-tcr0o', reason: 'A joint configuration with the same old and new voters has the same quorums as before.' },
      { id: 'ChangeVoters-4zrqu', reason: 'The guard only bounds the model. Any server may be removed.' },
      { id: 'ForgetLeader-af0p7', reason: 'A voter forgets its leader too when it times out.' },
      { id: 'InstallSnapshot-irldx', reason: 'An unnecessary snapshot is harmless, because it contains only committed entries.' },
      { id: 'Retire-jxt4t', reason: 'A follower that is not a voter would only forget its leader.' },
      { id: 'TransferLeadership-t1f0k', reason: 'A leader may abort a transfer and start another one anyway.' },
    ],
  },
  'raft/lease': {
    unnoticed: [
      {
        id: 'TimedHandleRequestPreVoteRequest-9i345',
        reason: 'The guard only avoids an election in which this server would refuse to vote.',
      },
    ],
  },
};
