/** The mutants of all protocols, and what is known of those that were generated: which are no bugs, and which no model shows. */
import type { Catalogue } from '../mutation/catalogue.ts';
import { clientMutants } from './client/mutants.ts';
import { alike, BOUNDS, type Equivalent, NOBODY } from './common/known.ts';
import { multiPaxosMutants, multiPaxosSnapshotsMutants } from './multi-paxos/mutants.ts';
import { multiPaxosMembersMutants } from './multi-paxos/mutants-members.ts';
import { paxosMutants } from './paxos/mutants.ts';
import { pullRaftEquivalents, pullRaftSurvivors } from './pull-raft/known.ts';
import { pullRaftMutants, pullRaftReconfigMutants, pullRaftSyncMutants } from './pull-raft/mutants.ts';
import { pullRaftArbitersMutants } from './pull-raft/mutants-arbiters.ts';
import { pullRaftMembersMutants } from './pull-raft/mutants-members.ts';
import { raftLeaseMutants, raftMutants } from './raft/mutants.ts';
import { storageMutants } from './storage/mutants.ts';

/** One for each protocol that has any, or for each part of it. */
export const catalogues: readonly Catalogue[] = [
  paxosMutants,
  multiPaxosMutants,
  multiPaxosSnapshotsMutants,
  multiPaxosMembersMutants,
  raftMutants,
  raftLeaseMutants,
  pullRaftMutants,
  pullRaftSyncMutants,
  pullRaftMembersMutants,
  pullRaftReconfigMutants,
  pullRaftArbitersMutants,
  clientMutants,
  ...storageMutants,
];

const SHORT_LOGS = 'The logs of a model are short, so they are arrays already. The round-trip tests use long logs.';
const OWNER = 'Every ballot has an owner: the guard is for the compiler.';

/** Generated mutants that are no bugs: whatever the state, the code does the same. The run must find each of them identical. By the protocol of the catalogue. */
export const equivalents: Readonly<Record<string, readonly Equivalent[]>> = {
  paxos: [
    {
      id: 'AcceptedBy-no-operand-g1vlo',
      reason: 'Of the other messages only a 2a has a value, and that names no acceptor: it adds nobody to a quorum.',
    },
    {
      id: 'move-no-operand-ow5e7',
      reason: 'The network forgets nothing, and no message has a ballot whose 1a was not sent before. The acceptor reads the ballot alone.',
    },
    {
      id: 'move-no-operand-tmpg8',
      reason:
        'The other message that names an acceptor is a 2b, which there is only after the proposer has left the phase in which it takes promises.',
    },
    {
      id: 'move-no-operand-a4e98',
      reason:
        'The other message with a ballot and a value is a 2b, which there is only after the 2a with both. The acceptor reads nothing else.',
    },
    {
      id: 'Phase2a-no-guard-0rjhv',
      reason: 'Only in this phase does a proposer hold promises, and the next guard asks for a quorum of them.',
    },
  ],
  'multi-paxos': [
    { id: 'VoteAt-compare-a7g84', reason: 'Slots begin at 1: nobody asks for a vote in slot 0.' },
    ...alike(
      'At one ballot a slot has one value, so equal ballots are equal votes; and otherwise the log is made anew with the same in it.',
      ['Put-no-operand-wcjgq', 'Put-compare-f0da7'],
    ),
    { id: 'Put-one-added-l6dc1', reason: 'There is nothing after the end of a log that could be kept.' },
    ...alike('Of two votes of one ballot in one slot either will do: they are for the same value.', [
      'Higher-compare-4f38k',
      'Highest-compare-sg1w5',
    ]),
    { id: 'See-compare-wd6az', reason: 'At its ballot the owner alone has anything of a proposer, and it sends no request to itself.' },
    ...alike(OWNER, ['Phase1b-no-guard-tdogh', 'Phase2b-no-guard-c7st0', 'HandleHeartbeat-no-guard-1xuaf']),
    ...alike('A promise begins with the slot that was asked about, and up to there the proposer has a vote in each slot.', [
      'ReceivePromise-no-guard-pezxt',
      'ReceivePromise-no-operand-yu9qr',
      'ReceivePromise-no-operand-gl7vb',
      'ReceivePromise-one-more-tcucn',
    ]),
    {
      id: 'BecomeLeader-no-guard-5ixll',
      reason: 'Only in this phase does a replica hold promises, and the next guard asks for a quorum of them.',
    },
    ...alike(BOUNDS, ['Propose-no-operand-q4jdp', 'Propose-no-operand-yumql']),
    ...alike('Who does not lead counts no acceptances: there is none to add to, and none to commit by.', [
      'ReceiveAccepted-no-guard-u2930',
      'Commit-no-guard-3pbc7',
    ]),
    {
      id: 'HandleHeartbeatReply-one-added-zowir',
      reason: 'What the leader has proposed in the next slot it has sent to everybody before.',
    },
    { id: 'AnswerReads-no-guard-ni12x', reason: 'Nobody confirms a batch without reads, so the next guard refuses it.' },
    ...alike('In a slot that was forgotten there is no value that could be sent, or executed.', [
      'requests-without-one-eumei',
      'MachineAt-without-one-r82ga',
    ]),
    { id: 'sharedDurable-no-operand-3xbs6', reason: 'No snapshot is the same as a snapshot that is undefined.' },
    ...alike('What has to do with snapshots adds nothing to the history, whoever is asked.', [
      'remember-no-operand-4xyvv',
      'remember-no-operand-2ymgx',
      'remember-no-operand-ym5bs',
    ]),
    { id: 'Forget-compare-nqfjx', reason: 'After the last slot there is nothing to keep.' },
    ...alike('Every ballot has an owner, and who has forgotten something has a snapshot: the guard is for the compiler.', [
      'SendSnapshot-no-guard-up475',
      'SendSnapshot-no-operand-1htpq',
      'SendSnapshot-no-operand-qni6a',
    ]),
    { id: 'isBetweenReplicas-no-operand-7nqzo', reason: 'The answer to a read goes to a client, which is no replica.' },
    ...alike('A set that is empty says what one that is not there says.', [
      'withAnswers-no-operand-s90g8',
      'withAnswers-compare-s442r',
      'withAnswers-no-operand-de0g3',
      'withAnswers-compare-uupg9',
    ]),
    {
      id: 'Propose-no-operand-km5x6',
      reason: 'Where members never change there is no number to compare with, and nothing is greater than that.',
    },
    { id: 'Resend-no-guard-0hlcl', reason: 'Who does not lead has proposed nothing, and the next guard refuses to send that.' },
    {
      id: 'Electorates-without-one-z4yp6',
      reason: 'The change right before says who votes in the first of these slots, and they are counted already.',
    },
    ...alike('What the replica has accepted itself is among what was reported, and after that there is nothing to keep.', [
      'ProposeAgain-no-operand-v6lp1',
      'ProposeAgain-no-operand-3gdj7',
      'ProposeAgain-compare-ofqtw',
    ]),
    {
      id: 'GoOnProposing-no-guard-x31aj',
      reason: 'A leader that has nothing to propose again has filled all slots that it fills at once.',
    },
    {
      id: 'LastAgain-without-one-zo7vm',
      reason: 'Up to the last decided slot nothing is left to propose, and those who vote in the last slot of the window were named last.',
    },
    {
      id: 'TakeSnapshot-no-guard-m4kp0',
      reason: 'Who collects promises, and knows of something decided, has something to propose again, and the last guard refuses it.',
    },
    { id: 'TakeSnapshot-no-operand-s6ia2', reason: 'No members are the same as members that are undefined.' },
    { id: 'HandOver-no-guard-xcqz1', reason: 'Only a leader knows who misses nothing, and the last guard asks for that.' },
  ],
  raft: [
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
  'storage/log-file': [
    { id: 'CanRot-no-operand-aicp0', reason: "A record's own mark says how far the log was durable before it, and never covers itself." },
    { id: 'CanRot-no-operand-ygc43', reason: 'What is torn or empty has no mark that could cover anything.' },
    { id: 'MaySync-no-operand-b0i0j', reason: 'While the server is down, or after a sync has failed, nothing is dirty.' },
    { id: 'Save-no-operand-gqnca', reason: 'Where the page is mapped, the machine applies only what is durable.' },
    { id: 'Rot-no-guard-p2kt8', reason: 'A record that a mark covers was durable: it is torn only if it has rotted, which happens once.' },
  ],
  'storage/page-store': [
    { id: 'Readable-one-more-ov9ef', reason: 'No transaction has the number after the last one.' },
    ...alike('A sync fails, or the server goes down, in other phases than the one in which this step is taken.', [
      'WriteMeta-no-guard-3ic8g',
      'Ack-no-guard-dypsj',
    ]),
  ],
  'storage/raft-on-disk': [
    { id: 'VoteIsDurable-no-operand-ba8fy', reason: 'A vote is written when its term is durable, or together with it.' },
  ],
  client: [
    { id: 'IsFor-no-operand-7c64n', reason: 'A request for a session names none, and an entry always does.' },
    { id: 'IsFor-no-operand-kkxxu', reason: 'A client never uses a serial number twice, in whatever session.' },
    { id: 'actions-one-more-vpdwi', reason: 'No log is longer than the bound, so nobody is elected with more.' },
    ...alike(BOUNDS, ['isAllowed-no-operand-17rey', 'AppendEntry-no-operand-w3vhj']),
    { id: 'withSession-compare-wrj7u', reason: 'No client has two sessions, so no two names are equal.' },
  ],
  'pull-raft': pullRaftEquivalents,
};

/** Generated mutants that are bugs, and that no model of `conform` shows. They count as survivors, but nobody wonders at them any more. By the protocol, too. */
export const survivors: Readonly<Record<string, readonly Equivalent[]>> = {
  'multi-paxos': [
    {
      id: 'Highest-without-one-bona9',
      reason:
        'A proposer forgets its own last vote. It takes three ballots, two slots and three replicas, of which the second leader has only one slot.',
    },
    { id: 'Resend-one-more-8rduw', reason: 'The network of the specification forgets nothing, so what is sent again is there already.' },
    { id: 'Phase2b-compare-k0moj', reason: 'It takes a request that is just a million slots ahead, which is still accepted.' },
    { id: 'isBetweenReplicas-no-operand-ud3j1', reason: NOBODY },
    { id: 'durable-keep-field-159uz', reason: SHORT_LOGS },
    { id: 'snapshotMessage-keep-field-blxsy', reason: 'Messages are decoded by running servers alone, and tested there.' },
    ...alike('It takes a third replica, which does not know yet that the one that wants to lead has a vote.', [
      'IsFromOutside-no-operand-6oayu',
      'IsFromOutside-one-more-tynmg',
    ]),
    {
      id: 'outbid-no-operand-lo8ix',
      reason: 'It takes a third replica: a leader that hears of a higher ballot from its leader first, which has no vote.',
    },
    {
      id: 'receive-no-operand-p1d4l',
      reason: 'It takes six ballots: a leader that was outbid, and leads again, while its old message is on its way.',
    },
  ],
  raft: [
    { id: 'durable-keep-field-nef4d', reason: SHORT_LOGS },
    { id: 'TakeSnapshot-keep-field-3ajje', reason: 'The specification does not condense the state machine; the tests of snapshots do.' },
    { id: 'isBetweenServers-no-operand-fk909', reason: NOBODY },
    { id: 'paces-compare-7a512', reason: 'The models then ask a running server for all that fits, and never for less.' },
    {
      id: 'raftStep-keep-field-n59gc',
      reason: 'Nobody asks a server for a change of several voters then, and conform says that the event never happened.',
    },
  ],
  'storage/log-file': [
    { id: 'Rot-no-guard-xenfl', reason: 'No model has a log that is long enough for a second record to rot, so that it is noticed.' },
  ],
  'storage/raft-on-disk': [
    {
      id: 'AppendEntries-no-guard-z1f0k',
      reason: "It takes a second leader that does not have the first one's entry, and a follower that does.",
    },
  ],
  client: [
    {
      id: 'IsDiscarded-no-operand-8bazw',
      reason: 'It takes a command of an expired session that comes when its client has another one, and a leader that refuses duplicates.',
    },
    {
      id: 'IsDuplicate-no-operand-efmff',
      reason: 'It takes a command that comes once more when its client has the answer, and a leader that refuses duplicates.',
    },
    {
      id: 'durable-compare-vmux3',
      reason: 'In a model only clients restart as processes, and of what is on the disk they read one number.',
    },
    { id: 'DropDuplicate-no-guard-te49i', reason: 'It takes a request that two leaders appended, and of which one copy is applied.' },
  ],
  'pull-raft': pullRaftSurvivors,
};

// Guards of the specifications that can be deleted, and no property notices. The run must find that of each of them. A guard whose text has
// changed has another id, and its line here is out of date, which the run says.

/** Those that say nothing which other guards do not say: without them there are the same steps. By the protocol of the catalogue. */
export const implied: Readonly<Record<string, readonly Equivalent[]>> = {
  paxos: [
    { id: 'ReceivePromise-tgvas', reason: 'The acceptor only names the step: the promise says itself whose it is.' },
    { id: 'Phase2a-o51bl', reason: 'Only in this phase does a proposer hold promises, and the next guard asks for a quorum of them.' },
  ],
  'multi-paxos': [
    { id: 'Phase1b-fd36n', reason: 'A 1a goes to all others, and says the same to each.' },
    { id: 'ReceivePromise-f11db', reason: 'A promise goes to the owner of its ballot, and nobody else prepares it.' },
    {
      id: 'BecomeLeader-xgiif',
      reason: 'Only in this phase does a replica hold promises, and the next guard asks for a majority of them.',
    },
    { id: 'Resend-0oanq', reason: 'Where all is decided there is nothing to repeat.' },
    { id: 'HandleReply-s6ix9', reason: 'A reply goes to the owner of its ballot, and nobody else leads at it.' },
    { id: 'AnswerReads-d18no', reason: 'Where no read waits nobody counts as having confirmed one.' },
  ],
  'multi-paxos/members': [
    {
      id: 'BecomeLeaderOfVoters-w1kjk',
      reason: 'Only in this phase does a replica hold promises, and the next guard asks for a majority of them.',
    },
    { id: 'GoOnProposing-f4ld6', reason: 'A leader that has nothing to propose again has filled all slots that it fills at once.' },
    { id: 'GoOnProposing-00lko', reason: 'Where nothing can be proposed again yet, the step changes nothing.' },
    { id: 'CommitByVoters-r49zc', reason: 'Only a leader has proposals that others have accepted.' },
    { id: 'HandOver-rv6pc', reason: 'Only a leader is told by others that they miss nothing.' },
    { id: 'AnswerReadsOfVoters-y8sa7', reason: 'Where no read waits nobody counts as having confirmed one.' },
  ],
  'multi-paxos/snapshots': [
    { id: 'TakeSnapshot-0fjuo', reason: 'Where nothing was decided since the last snapshot, the next one is the same.' },
    { id: 'InstallSnapshot-zyleh', reason: 'The sender only names the step: whose snapshot it is makes no difference.' },
  ],
  raft: [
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
  'pull-raft': [
    { id: 'HandleUpdatePositionRequest-pbn8s', reason: 'The sender only names the step: the report says itself whose positions it has.' },
    { id: 'AnswerReads-6v2vs', reason: 'Where no read waits nobody counts as having confirmed one.' },
  ],
  'pull-raft/initial-sync': [
    { id: 'TakeSnapshot-n8f0v', reason: 'Where nothing was committed since the last snapshot, the next one is the same.' },
    { id: 'SyncHandlePullEntriesRequest-f183t', reason: 'The sender only names the step: the answer goes to whom the query is from.' },
  ],
  'pull-raft/members': [{ id: 'ConfigAnswerReads-9d2px', reason: 'Where no read waits nobody counts as having confirmed one.' }],
  client: [
    ...alike('The client only names the step: the request says itself whose it is.', ['AppendEntry-01gyl', 'AnswerDuplicate-ojuhc']),
    ...alike('A request that is dropped is one that is lost, which may happen to any.', [
      'AnswerDuplicate-z8l7z',
      'DropDuplicate-i044n',
      'DropDuplicate-t6f2a',
      'DropDuplicate-y2tme',
    ]),
    { id: 'ReceiveExpired-n87bl', reason: 'No client has the session of another, so that the message is only lost.' },
  ],
  'storage/log-file': [
    { id: 'MaySync-imkjs', reason: 'In other states nothing is dirty.' },
    { id: 'Save-2hbsn', reason: 'A page that is saved as it was is the same page.' },
    { id: 'Crash-siib3', reason: 'Who is down and crashes is down.' },
    {
      id: 'Rot-bf70d',
      reason: 'The next guard asks for a mark that covers the record, and what is covered can be read until the disk has lost it.',
    },
    { id: 'Refuse-e83w0', reason: 'Records are lost only while the server is down, and one that has refused refuses again.' },
  ],
  'storage/page-store': [
    ...alike('A sync that fails leaves the phase as it was, before this one.', ['WriteMeta-asewz', 'Ack-8h2fo']),
    { id: 'Crash-dchtr', reason: 'Who is down and crashes is down.' },
    { id: 'Refuse-j26qo', reason: 'A meta page is lost only while the server is down, and one that has refused refuses again.' },
  ],
  'storage/raft-on-disk': [
    { id: 'VoteIsDurable-vsktu', reason: 'While the term is written there is no vote, or the vote is written with it.' },
    { id: 'Sync-oqk15', reason: 'Where nothing waits to be written a sync changes nothing.' },
    { id: 'Acknowledge-nyug5', reason: 'A leader that acknowledges its entry counts itself.' },
    { id: 'CountItself-23csb', reason: 'A follower that counts itself acknowledges its entry.' },
  ],
};

/** Those without which more can happen, and nothing that is wrong. */
export const unnoticed: Readonly<Record<string, readonly Equivalent[]>> = {
  paxos: [{ id: 'ReceivePromise-6o81h', reason: 'It saves states: more promises than a quorum change nothing that a proposer may do.' }],
  raft: [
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
  'multi-paxos/members': [
    { id: 'HandOver-wl9ou', reason: 'Anybody may begin a ballot at any time: the guard spares the cluster one that cannot lead.' },
    ...alike('A leader may end at any time, as in a crash: the guard lets it lead for as long as it is of use.', [
      'Retire-3g0hw',
      'Retire-1gagy',
      'Retire-lwhuy',
    ]),
    {
      id: 'ReadOfVoters-5io5u',
      reason: 'It takes a leader that has not accepted all that is decided, as in MultiPaxosMembers_ReadBehind_bug.cfg.',
    },
    ...alike('It takes a read and two leaders, as in MultiPaxosMembers_ReadsAreLinearizable_bug.cfg.', [
      'AnswerReadsOfVoters-216fd',
      'AnswerReadsOfVoters-i6rv7',
    ]),
    { id: 'TakeSettledSnapshot-odx2s', reason: 'It spares the code a log of reported votes that begins elsewhere than its own.' },
  ],
  'multi-paxos/snapshots': [
    {
      id: 'TakeSnapshot-v7xan',
      reason: 'What it has asked about it still knows: the guard spares the code a log of votes that begins elsewhere.',
    },
    { id: 'SendSnapshot-lbyj1', reason: 'A snapshot that is not needed says only what was decided.' },
    { id: 'InstallSnapshot-aqtf1', reason: 'A snapshot is true for everybody.' },
    { id: 'InstallSnapshot-7mj40', reason: 'A leader that installs a snapshot stops leading, which it may do at any time.' },
  ],
  'raft/lease': [
    {
      id: 'TimedHandleRequestPreVoteRequest-9i345',
      reason: 'It spares an election in which this server would refuse its vote.',
    },
  ],
  'pull-raft': [
    { id: 'ChooseSyncSource-mdxvw', reason: 'Who chooses its source again only compares its log with it once more.' },
    { id: 'LeaveSyncSource-4zcpw', reason: 'A member may leave its source at any time, as it does when it chooses another.' },
  ],
  'pull-raft/initial-sync': [
    { id: 'CurrentSnapshot-74ezn', reason: 'No small model has a snapshot of one that is not the sync source.' },
    { id: 'CurrentSnapshot-d78hq', reason: 'In the model that asks for it, the newer term comes with the same snapshot.' },
  ],
  'pull-raft/reconfig': [
    { id: 'BecomePrimary-32g5f', reason: 'Who is no member, and votes, only hears of the term sooner.' },
    { id: 'Commit-kx8i3', reason: 'What a majority holds in its own term is committed, whoever counts.' },
  ],
  'pull-raft/members': [
    { id: 'BringConfig-dy7lt', reason: 'A primary that does it again only asks the others once more.' },
    { id: 'ConfigAdvanceCommitPoint-5xjom', reason: 'What a majority has reported in its own term is committed, whoever counts.' },
  ],
  'storage/log-file': [
    { id: 'Rot-yowru', reason: 'It bounds the model: a disk may lose more records, and the server refuses to serve all the same.' },
  ],
};
