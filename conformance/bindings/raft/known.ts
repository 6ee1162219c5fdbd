/** The generated mutants of src/raft, and the deleted guards of its specifications, that no model catches. */
import { alike, BOUNDS, type KnownMutants, NOBODY, SHORT_LOGS } from '../common/known.ts';

/** The lists, by catalogue. */
export const raftKnown: Readonly<Record<string, KnownMutants>> = {
  raft: {
    equivalent: [
      {
        id: 'MayBeNeeded-one-more-gxzzr',
        reason:
          'Only a leader has the change by which it leaves; and before that one it has committed an entry of its term, so no change stands right before it.',
      },
      ...alike('Whoever is no member lacks what was committed since it left, or all of it: so the last guard refuses it.', [
        'ChangeVoters-no-guard-ii81l',
        'ChangeVoters-quantifier-16bfi',
      ]),
      { id: 'EntryAt-compare-xur3o', reason: 'Nobody asks for the entry at the end of the snapshot: TermAt answers that itself.' },
      ...alike('What a snapshot ends with is committed, so every leader has the same there.', [
        'LogOk-compare-c05a5',
        'Conflict-compare-5fj0l',
      ]),
      ...alike('After the end of a log there is no term, which is equal to none.', ['LogOk-no-operand-d2elk', 'install-no-operand-vcku5']),
      {
        id: 'Conflict-no-operand-z5c40',
        reason: 'Where the new entries go beyond the log, they take the place of what is there in any case.',
      },
      {
        id: 'Merged-compare-4e0xz',
        reason: 'Entries that end where the log does, and contradict nothing, are put in the place of the same.',
      },
      ...alike('The votes of who stands begin with its own: it is the same list, as one object or as another.', [
        'Timeout-no-operand-2j81k',
        'Timeout-compare-goc2u',
      ]),
      { id: 'BecomeLeader-keep-field-flmvf', reason: 'StopLeading has taken it back when the server led last.' },
      ...alike(BOUNDS, ['MayStand-no-operand-crr0r', 'MayReconfigure-no-operand-32q6m', 'ClientRequest-no-operand-agpt7']),
      { id: 'AnswerReads-no-guard-9g6ip', reason: 'Nobody confirms a batch without reads, so the next guard refuses it.' },
      ...alike('Before the snapshot no entry has a term that is known, and the next guard refuses to send without one.', [
        'AppendEntries-no-guard-bx1xw',
        'AppendEntries-compare-qh6rk',
      ]),
      {
        id: 'AppendEntries-no-guard-4dtw3',
        reason: 'What a follower says to hold of the log, the leader has sent: it is for servers that say something else.',
      },
      ...alike('What is committed and not in the snapshot is in the log: the guard is for the compiler.', [
        'Apply-no-guard-t7zp6',
        'TakeSnapshot-no-guard-qxjuh',
      ]),
      ...alike('After the last entry there is nothing to keep.', ['after-compare-fwp7v', 'install-compare-04pj8']),
      { id: 'isBetweenServers-no-operand-xqged', reason: 'The answer to a read goes to a client, which is no server.' },
      ...alike('The action is there because of such a message, and the message stays in flight whichever it is.', [
        'move-no-operand-6s9s7',
        'move-no-operand-eri47',
      ]),
      ...alike('Where nothing was done, the next line says so, too.', [
        'TimedTimeout-no-guard-0kb8u',
        'TimedHandleRequestPreVoteRequest-no-guard-q8610',
      ]),
      ...alike('What stands there without it says the same of this action: only the types ask for it.', [
        'raftLease-keep-field-oy9zb',
        'raft-keep-field-qv3qq',
        'raft-no-operand-zoc72',
        'raft-no-operand-ruscc',
        'raftStep-keep-field-o4e13',
      ]),
    ],
    surviving: [
      { id: 'durable-keep-field-nef4d', reason: SHORT_LOGS },
      { id: 'TakeSnapshot-keep-field-3ajje', reason: 'The specification does not condense the state machine; the tests of snapshots do.' },
      { id: 'isBetweenServers-no-operand-fk909', reason: NOBODY },
      { id: 'paces-compare-7a512', reason: 'The models then ask a running server for all that fits, and never for less.' },
      {
        id: 'raftStep-keep-field-n59gc',
        reason: 'Nobody asks a server for a change of several voters then, and conform says that the event never happened.',
      },
    ],
    implied: [
      {
        id: 'ChangeVoters-zh29h',
        reason: 'Whoever is no member lacks what was committed since it left, or all of it: so the last guard refuses it.',
      },
      { id: 'ForgetLeader-v1gcl', reason: 'Who follows nobody has nobody to forget.' },
      { id: 'AnswerReads-vwgov', reason: 'Where no read waits nobody counts as having confirmed one.' },
      { id: 'TakeSnapshot-ochne', reason: 'Where nothing was applied since the last snapshot, the next one is the same.' },
      {
        id: 'HandleInstallSnapshotResponse-edl1s',
        reason: 'In the term of a leader others are sent refusals only, which say nothing of a log.',
      },
      { id: 'AbortTransfer-3xssb', reason: 'Where nobody is to take over there is nothing to abort.' },
    ],
    unnoticed: [
      {
        id: 'ChangeVoters-tcr0o',
        reason: 'Where the old voters and the new ones are the same, they decide together what they decide alone.',
      },
      { id: 'ChangeVoters-4zrqu', reason: 'It bounds the model: any server may leave.' },
      { id: 'ForgetLeader-af0p7', reason: 'Who has a vote stands where this one forgets: it follows nobody any more either.' },
      { id: 'InstallSnapshot-irldx', reason: 'A snapshot that is not needed says only what is committed.' },
      { id: 'Retire-jxt4t', reason: 'A follower without a vote only forgets whom it follows.' },
      { id: 'TransferLeadership-t1f0k', reason: 'A leader may abort, and then hand over to another.' },
    ],
  },
  'raft/lease': {
    unnoticed: [
      {
        id: 'TimedHandleRequestPreVoteRequest-9i345',
        reason: 'It spares an election in which this server would refuse its vote.',
      },
    ],
  },
};
