/** The generated mutants of src/pull-raft that no model catches. */
import {
  alike,
  type KnownMutants,
  OFFERED_EVENTS,
  SAVES_DISPATCH,
  SHORT_LOGS,
} from '../common/known.ts';

/** The known mutants of each fault list. */
export const pullRaftKnown: Readonly<Record<string, KnownMutants>> = {
  'pull-raft': {
    // Only servers and programs call these.
    untried: ['src/pull-raft/step.ts:whyRefused', 'src/pull-raft/log.ts:LastOf'],
    equivalent: [
      {
        id: 'LastNoOp-no-operand-y8uev',
        reason:
          'EntryAt gives no entry at the end of the snapshot, so the other operand ends the loop there.',
      },
      ...alike(SAVES_DISPATCH, ['settle-no-operand-23ytw', 'mayCommit-no-operand-42xs6']),
      {
        id: 'Appended-one-added-26kex',
        reason: 'The splice starts at the end of the log, so no later entry could be kept.',
      },
      {
        id: 'isBetweenMembers-no-operand-up5uh',
        reason: 'The operand only narrows the type, because a ReadResponse has no receiver.',
      },
      ...alike(
        'UpdateTerm is only tried for a message with that receiver and term, and messages stay in flight.',
        ['pullRaft-no-operand-lp2le', 'pullRaft-no-operand-y9la8'],
      ),
      {
        id: 'EntryAt-compare-ghptu',
        reason:
          'No action looks up the last entry of the snapshot, because it is already committed.',
      },
      {
        id: 'Rollback-no-guard-z6fkc',
        reason:
          'The guard only narrows the type. Every log extends the empty log, so the last guard refuses.',
      },
      {
        id: 'Holds-no-operand-schua',
        reason:
          'The actions only ask for an index that the second log has, but callers of IsHeld may not.',
      },
      {
        id: 'StepDown-no-operand-fpz8k',
        reason:
          'A member has no position for itself, unless it receives a heartbeat in its own name.',
      },
      {
        id: 'Committable-no-operand-1nwd8',
        reason:
          'The highest index that a majority has reported in a term belongs to an entry of that term.',
      },
      {
        id: 'GetMore-no-guard-h9uqt',
        reason:
          'If cursors are turned off in a model, no member gets one, so the next guard refuses.',
      },
      {
        id: 'GetMore-no-guard-6a7t6',
        reason:
          'The guard only narrows the type, because a member with a cursor has a sync source.',
      },
      {
        id: 'running-keep-field-7gvgf',
        reason:
          'Only the types need the field, because an action keeps the fields that it does not know.',
      },
      {
        id: 'InitialSync-no-guard-ub1r7',
        reason:
          'The guard narrows the type. The action is only tried for a response with a snapshot.',
      },
      { id: 'Restart-keep-field-uw1fq', reason: 'A missing heldBy is read as the empty set.' },
      {
        id: 'started-keep-field-nrhey',
        reason: 'A missing field is read as undefined, which is the intended value.',
      },
      {
        id: 'Timeout-old-value-vqqbk',
        reason: 'A dry run changes no field that a vote request carries.',
      },
      {
        id: 'Committable-off-by-one-7opff',
        reason: 'There is no entry after the last index, so the loop skips it.',
      },
      {
        id: 'Overlap-no-bound-4s6su',
        reason:
          'If one majority needs no common member, the other cannot need more than all of them, so the result is false either way.',
      },
      ...alike('The end of a slice is cut to the length of the log anyway.', [
        'pullEntriesResponse-no-bound-w0eij',
        'pullEntriesResponse-off-by-one-ammtf',
      ]),
      ...alike('One of the two logs has an entry at that index, and Holds is then symmetric.', [
        'Pull-swap-arguments-fnmqf',
        'Rollback-swap-arguments-1xuwa',
        'holders-swap-arguments-t7kyz',
      ]),
      ...alike(
        'The two stages commute. Only the order of the sent messages differs, and the network may reorder them anyway.',
        [
          'settle-swap-stages-9ffaj',
          'receiveEntries-swap-stages-4e3d7',
          'installSnapshot-swap-stages-40buz',
          'onHeartbeatTimeout-swap-stages-zzv6e',
        ],
      ),
      {
        id: 'advanceChange-old-value-otynq',
        reason:
          'The next configuration contains all wanted members, and its other members are in the current one.',
      },
      {
        id: 'isCore-quantifier-9xusg',
        reason:
          'The system of PullRaft.tla never sends the messages of snapshots or membership changes.',
      },
    ],
    surviving: [
      {
        id: 'ReturnToSecondary-no-guard-lan2j',
        reason:
          'Exposing it needs a heartbeat with an empty log during a dry run for the first term. The mutant gives up that run, which is safe. returning.test.ts tests the guard.',
      },
      ...alike(
        'The operands matter only without chaining or cursors, for a member that chooses its sources. defaults.test.ts tests them.',
        ['sourcesOf-no-operand-4a71i', 'sourcesOf-no-operand-ihtnt'],
      ),
      {
        id: 'changed-no-operand-4fy4t',
        reason:
          'Reconfigure refuses the same change. The operand only gives the operator the reason.',
      },
      ...alike(OFFERED_EVENTS, [
        'isWithinBounds-no-operand-3ir7s',
        'isWithinBounds-no-operand-5djuc',
      ]),
      ...alike(
        'The member sends the same report twice, which the specification allows. sources.test.ts counts the reports.',
        ['receiveResponse-no-operand-i2sct', 'receiveResponse-no-operand-3391b'],
      ),
      ...alike(
        'The member sends its configuration more often, which the specification allows. members.test.ts counts these messages.',
        ['handsDownConfig-no-operand-bjmr5', 'handsDownConfig-no-operand-ek7al'],
      ),
      {
        id: 'mayCommit-no-operand-lgsfa',
        reason:
          'It matters if an entry is replicated during the last step of a change. The mutant commits it later, which is safe.',
      },
      ...alike(
        'It changes only which sync source a member chooses, and the specification allows any. sources.test.ts tests the choice.',
        [
          'receiveEntries-no-operand-j3x8e',
          'receiveEntries-no-operand-3rjkt',
          'receiveHeartbeat-no-operand-0qwal',
          'receiveHeartbeat-no-operand-i9typ',
        ],
      ),
      ...alike(
        'It matters if logs diverge in a chain. A query then waits longer, which the specification allows. sources.test.ts tests that.',
        ['mayWait-no-operand-2a8iv', 'mayWait-no-operand-dc7a6'],
      ),
      {
        id: 'EntryAt-no-guard-xb1q5',
        reason: 'It matters if a caller asks for a compacted entry. No action does.',
      },
      {
        id: 'isBetweenMembers-no-operand-ozxf9',
        reason:
          'It matters for a message to an unknown server. No member sends one, and a running member also compares the receiver with its own name.',
      },
      {
        id: 'LogIsHeld-old-value-jkduk',
        reason:
          'It matters if the caller passes the first voters after a change, as the server does to explain a refusal. The actions pass the current voters.',
      },
      {
        id: 'settle-swap-stages-ema2v',
        reason:
          'It matters if one response both confirms a read and commits an entry. The read then gets the previous commit point, which is also linearizable.',
      },
      {
        id: 'receiveReport-old-value-amsq6',
        reason:
          'It matters only to trace logs, which would omit the handling of a report that contains nothing new.',
      },
      {
        id: 'advanceChange-swap-stages-0obho',
        reason:
          'It matters if a change of voters lets the primary commit. Its heartbeats then carry the newer commit point, which is also allowed.',
      },
      {
        id: 'receiveConfig-swap-stages-t12zd',
        reason:
          'It matters if a primary with the first configuration receives a newer one. Its response then names the stamped configuration, which is also allowed.',
      },
      {
        id: 'step-swap-stages-uhsos',
        reason:
          'It matters if one event both resends and changes the configuration, or ends the term of office. The specification allows either order.',
      },
      { id: 'durable-keep-field-ornr7', reason: SHORT_LOGS },
    ],
  },
};
