/** The generated mutants of src/pull-raft, and the deleted guards of its specifications, that no model catches. */
import { alike, BOUNDS, type KnownMutants, NOBODY } from '../common/known.ts';

/** The lists, by catalogue. */
export const pullRaftKnown: Readonly<Record<string, KnownMutants>> = {
  'pull-raft': {
    equivalent: [
      { id: 'Appended-one-added-26kex', reason: 'There is nothing after the end of a log that could be kept.' },
      ...alike('The line before has answered for the sources for which the operand is false.', [
        'Useless-no-operand-v8tl5',
        'Useless-no-operand-o1xfh',
      ]),
      { id: 'isBetweenMembers-no-operand-ubgmg', reason: 'The answer to a read goes to a client, which is no member.' },
      ...alike('The action is there because of such a message, and the message stays in flight whichever it is.', [
        'moveOf-no-operand-8dnke',
        'moveOf-no-operand-z110y',
      ]),
      { id: 'MayStand-no-operand-6yyui', reason: BOUNDS },
      { id: 'EntryAt-compare-ghptu', reason: 'Nobody asks for the entry at the end of the snapshot: it is committed.' },
      {
        id: 'entriesFrom-no-operand-fixen',
        reason: 'Entries begin at 1: only who has a snapshot can be asked for the one before its log.',
      },
      {
        id: 'bringsSnapshot-no-operand-0q2ra',
        reason: 'Only the answer of a sync source has a snapshot: the types ask which message it is.',
      },
      ...alike('Before the first entry all logs are the same.', ['Pull-no-operand-l3ujz', 'Pull-compare-1c5pf', 'Rollback-no-guard-z6fkc']),
      ...alike('After the end of a log there is no entry, and so none that is equal to one that is there.', [
        'Holds-no-operand-schua',
        'Commit-no-guard-wvywg',
      ]),
      { id: 'StepDown-no-operand-gzguu', reason: 'Of itself a member keeps no position, and a primary that may write has an entry.' },
      { id: 'HandleUpdatePositionRequest-one-added-c0ibu', reason: 'It is asked only whether one object can stay.' },
      {
        id: 'Committable-no-operand-1nwd8',
        reason: 'The highest index that a majority has reported in this term is that of an entry of this term.',
      },
      { id: 'GetMore-no-guard-8wyni', reason: 'Without cursors nobody has one, and the next guard refuses.' },
      { id: 'GetMore-no-guard-6a7t6', reason: 'Who has a cursor has a source: they are given up together.' },
      { id: 'AnswerReads-no-guard-t2kfn', reason: 'Nobody confirms a batch without reads, so the next guard refuses it.' },
      { id: 'ClientRequest-no-operand-g8lwl', reason: BOUNDS },
      { id: 'acted-keep-field-h74lj', reason: 'An action keeps the fields that it does not know: only the types ask for it.' },
      { id: 'InitialSync-no-guard-wdg1e', reason: 'The action is for answers with a snapshot: the guard is for the compiler.' },
      { id: 'Restart-keep-field-uw1fq', reason: 'A set that is not there is read as an empty one.' },
      { id: 'started-keep-field-nrhey', reason: 'A field that is not there is read as undefined, which it is to be.' },
    ],
    surviving: [
      { id: 'isBetweenMembers-no-operand-9eix2', reason: NOBODY },
      { id: 'useAnswer-no-operand-d2bof', reason: 'It takes a member that leaves a source which was primary in an older term.' },
      { id: 'useReport-compare-rief9', reason: 'It takes a member that pulls from another one while a third one reports to it.' },
      {
        id: 'deliveries-compare-vax4w',
        reason: 'A running member may do less than the specification allows: that no message is ever received `conform` says itself.',
      },
      { id: 'receive-compare-qxg81', reason: 'It takes three members, of which the second one leads before it hears of a change.' },
    ],
    implied: [
      { id: 'HandleUpdatePositionRequest-pbn8s', reason: 'The sender only names the step: the report says itself whose positions it has.' },
      { id: 'AnswerReads-6v2vs', reason: 'Where no read waits nobody counts as having confirmed one.' },
    ],
    unnoticed: [
      { id: 'ChooseSyncSource-mdxvw', reason: 'Who chooses its source again only compares its log with it once more.' },
      { id: 'LeaveSyncSource-4zcpw', reason: 'A member may leave its source at any time, as it does when it chooses another.' },
    ],
  },
  'pull-raft/initial-sync': {
    implied: [
      { id: 'TakeSnapshot-n8f0v', reason: 'Where nothing was committed since the last snapshot, the next one is the same.' },
      { id: 'SyncHandlePullEntriesRequest-f183t', reason: 'The sender only names the step: the answer goes to whom the query is from.' },
    ],
    unnoticed: [
      { id: 'CurrentSnapshot-74ezn', reason: 'No small model has a snapshot of one that is not the sync source.' },
      { id: 'CurrentSnapshot-d78hq', reason: 'In the model that asks for it, the newer term comes with the same snapshot.' },
    ],
  },
  'pull-raft/members': {
    implied: [{ id: 'ConfigAnswerReads-9d2px', reason: 'Where no read waits nobody counts as having confirmed one.' }],
    unnoticed: [
      { id: 'BringConfig-dy7lt', reason: 'A primary that does it again only asks the others once more.' },
      { id: 'ConfigAdvanceCommitPoint-5xjom', reason: 'What a majority has reported in its own term is committed, whoever counts.' },
    ],
  },
  'pull-raft/reconfig': {
    unnoticed: [
      { id: 'BecomePrimary-32g5f', reason: 'Who is no member, and votes, only hears of the term sooner.' },
      { id: 'Commit-kx8i3', reason: 'What a majority holds in its own term is committed, whoever counts.' },
    ],
  },
};
