/** The generated mutants of src/pull-raft, and the deleted guards of its specifications, that no model catches. */
import { alike, BOUNDS, type KnownMutants } from '../common/known.ts';

/** The lists, by catalogue. */
export const pullRaftKnown: Readonly<Record<string, KnownMutants>> = {
  'pull-raft': {
    equivalent: [
      { id: 'Appended-one-added-26kex', reason: 'The splice starts at the end of the log, so no later entry could be kept.' },
      { id: 'isBetweenMembers-no-operand-up5uh', reason: 'The operand only narrows the type, because a ReadResponse has no receiver.' },
      ...alike('UpdateTerm is only tried for a message with that receiver and term, and messages stay in flight.', [
        'pullRaft-no-operand-lp2le',
        'pullRaft-no-operand-y9la8',
      ]),
      ...alike(BOUNDS, ['MayStand-no-operand-6yyui', 'ClientRequest-no-operand-g8lwl']),
      { id: 'EntryAt-compare-ghptu', reason: 'No action looks up the last entry of the snapshot, because it is already committed.' },
      {
        id: 'Rollback-no-guard-z6fkc',
        reason: 'The guard only narrows the type. Every log extends the empty log, so the last guard refuses.',
      },
      { id: 'Holds-no-operand-schua', reason: 'The actions only ask for an index that the second log has, but callers of IsHeld may not.' },
      { id: 'StepDown-no-operand-gzguu', reason: 'A member has no position for itself, unless it receives a heartbeat in its own name.' },
      { id: 'HandleUpdatePositionRequest-one-added-c0ibu', reason: 'The call only preserves the identity of an unchanged object.' },
      {
        id: 'Committable-no-operand-1nwd8',
        reason: 'The highest index that a majority has reported in a term belongs to an entry of that term.',
      },
      { id: 'GetMore-no-guard-8wyni', reason: 'If cursors are turned off in a model, no member gets one, so the next guard refuses.' },
      { id: 'GetMore-no-guard-6a7t6', reason: 'The guard only narrows the type, because a member with a cursor has a sync source.' },
      {
        id: 'running-keep-field-ihbsh',
        reason: 'Only the types need the field, because an action keeps the fields that it does not know.',
      },
      { id: 'InitialSync-no-guard-ub1r7', reason: 'The guard narrows the type. The action is only tried for a response with a snapshot.' },
      { id: 'Restart-keep-field-uw1fq', reason: 'A missing heldBy is read as the empty set.' },
      { id: 'started-keep-field-nrhey', reason: 'A missing field is read as undefined, which is the intended value.' },
    ],
    implied: [
      {
        id: 'HandleUpdatePositionRequest-pbn8s',
        reason: 'The sender only labels the step, because the report names the member of each position.',
      },
    ],
    unnoticed: [
      { id: 'ChooseSyncSource-mdxvw', reason: 'A member that chooses the same source again only repeats the comparison of the logs.' },
      { id: 'LeaveSyncSource-4zcpw', reason: 'A member may leave its source at any time, as it does when it chooses another.' },
    ],
  },
  'pull-raft/initial-sync': {
    implied: [
      { id: 'TakeSnapshot-n8f0v', reason: 'If nothing was committed since the last snapshot, the new snapshot is identical.' },
      {
        id: 'SyncHandlePullEntriesRequest-f183t',
        reason: 'The sender only labels the step, because the response goes to the sender of the query.',
      },
    ],
    unnoticed: [
      { id: 'CurrentSnapshot-74ezn', reason: 'In no small model does a snapshot arrive from a member other than the sync source.' },
      { id: 'CurrentSnapshot-d78hq', reason: 'In the model that checks the term, the source sends the same snapshot in the newer term.' },
    ],
  },
  'pull-raft/members': {
    unnoticed: [
      { id: 'BringConfig-dy7lt', reason: 'A primary that repeats the step only has to collect the confirmations again.' },
      {
        id: 'ConfigAdvanceCommitPoint-5xjom',
        reason: 'An entry that a majority has reported in its own term is committed, no matter which member counts.',
      },
    ],
  },
  'pull-raft/arbiters': {
    unnoticed: [
      ...alike('Only a larger model exposes it: MCPullLogArbiters_elections.cfg.', [
        'ChangeMembers-7m096',
        'ChangeMembers-nduuu',
        'ChangeMembers-guqjq',
      ]),
      { id: 'CommitData-7pjgd', reason: 'Only a larger model exposes it: MCPullLogArbiters_logs.cfg.' },
      { id: 'StepDown-87sav', reason: 'Nothing changes when a secondary steps down.' },
      { id: 'ChangeMembers-ohwp6', reason: 'A change to the same members only raises the version of the configuration.' },
      { id: 'CommitData-05p86', reason: 'An entry that enough members store in its own term is committed, no matter which member counts.' },
    ],
  },
  'pull-raft/reconfig': {
    unnoticed: [
      { id: 'BecomePrimary-32g5f', reason: 'A server that votes without being a member only learns the new term earlier.' },
      { id: 'Commit-kx8i3', reason: 'An entry that a majority stores in its own term is committed, no matter which member counts.' },
    ],
  },
};
