/** The generated mutants of src/multi-paxos, and the deleted guards of its specifications, that no model catches. */
import { alike, BOUNDS, type KnownMutants, NOBODY, SHORT_LOGS } from '../common/known.ts';

const OWNER = 'Every ballot has an owner: the guard is for the compiler.';

/** The lists, by catalogue. */
export const multiPaxosKnown: Readonly<Record<string, KnownMutants>> = {
  'multi-paxos': {
    equivalent: [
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
      { id: 'AnswerReads-no-guard-t0cun', reason: 'Nobody confirms a batch without reads, so the next guard refuses it.' },
      ...alike('In a slot that was forgotten there is no value that could be sent, or executed.', [
        'requests-without-one-qvdd9',
        'MachineAt-without-one-r82ga',
      ]),
      { id: 'sharedDurable-no-operand-3xbs6', reason: 'No snapshot is the same as a snapshot that is undefined.' },
      { id: 'Forget-compare-nqfjx', reason: 'After the last slot there is nothing to keep.' },
      ...alike('Every ballot has an owner, and who has forgotten something has a snapshot: the guard is for the compiler.', [
        'SendSnapshot-no-guard-up475',
        'SendSnapshot-no-operand-1htpq',
        'SendSnapshot-no-operand-qni6a',
      ]),
      { id: 'isBetweenReplicas-no-operand-psxzj', reason: 'The answer to a read goes to a client, which is no replica.' },
      ...alike('A set that is empty says what one that is not there says.', [
        'withCaughtUp-no-operand-jgyly',
        'withCaughtUp-compare-yvcup',
        'withCaughtUp-no-operand-otocl',
        'withCaughtUp-compare-v8zdz',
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
        'ProposeAgain-no-operand-n7in1',
        'ProposeAgain-no-operand-ims57',
        'ProposeAgain-compare-h7xwc',
      ]),
      {
        id: 'GoOnProposing-no-guard-x31aj',
        reason: 'A leader that has nothing to propose again has filled all slots that it fills at once.',
      },
      {
        id: 'LastAgain-without-one-plfw1',
        reason:
          'Up to the last decided slot nothing is left to propose, and those who vote in the last slot of the window were named last.',
      },
      {
        id: 'TakeSnapshot-no-guard-m4kp0',
        reason: 'Who collects promises, and knows of something decided, has something to propose again, and the last guard refuses it.',
      },
      { id: 'TakeSnapshot-no-operand-s6ia2', reason: 'No members are the same as members that are undefined.' },
      { id: 'HandOver-no-guard-xcqz1', reason: 'Only a leader knows who misses nothing, and the last guard asks for that.' },
    ],
    surviving: [
      {
        id: 'Highest-without-one-bona9',
        reason:
          'A proposer forgets its own last vote. It takes three ballots, two slots and three replicas, of which the second leader has only one slot.',
      },
      { id: 'Resend-one-more-8rduw', reason: 'The network of the specification forgets nothing, so what is sent again is there already.' },
      { id: 'Phase2b-compare-k0moj', reason: 'It takes a request that is just a million slots ahead, which is still accepted.' },
      { id: 'isBetweenReplicas-no-operand-tjmp6', reason: NOBODY },
      { id: 'durable-keep-field-159uz', reason: SHORT_LOGS },
      { id: 'decode-keep-field-5yvm4', reason: 'Messages are decoded by running servers alone, and tested there.' },
      ...alike('It takes a third replica, which does not know yet that the one that wants to lead has a vote.', [
        'isFromRemovedReplica-no-operand-1q9ws',
        'isFromRemovedReplica-one-more-9g7za',
      ]),
      {
        id: 'receive-no-operand-l5iam',
        reason: 'It takes a third replica: a leader that hears of a higher ballot from its leader first, which has no vote.',
      },
      {
        id: 'receive-no-operand-t2jur',
        reason: 'It takes six ballots: a leader that was outbid, and leads again, while its old message is on its way.',
      },
    ],
    implied: [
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
  },
  'multi-paxos/members': {
    implied: [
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
    unnoticed: [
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
  },
  'multi-paxos/snapshots': {
    implied: [
      { id: 'TakeSnapshot-0fjuo', reason: 'Where nothing was decided since the last snapshot, the next one is the same.' },
      { id: 'InstallSnapshot-zyleh', reason: 'The sender only names the step: whose snapshot it is makes no difference.' },
    ],
    unnoticed: [
      {
        id: 'TakeSnapshot-v7xan',
        reason: 'What it has asked about it still knows: the guard spares the code a log of votes that begins elsewhere.',
      },
      { id: 'SendSnapshot-lbyj1', reason: 'A snapshot that is not needed says only what was decided.' },
      { id: 'InstallSnapshot-aqtf1', reason: 'A snapshot is true for everybody.' },
      { id: 'InstallSnapshot-7mj40', reason: 'A leader that installs a snapshot stops leading, which it may do at any time.' },
    ],
  },
};
