/** The generated mutants of src/multi-paxos, and the deleted guards of its specifications, that no model catches. */
import { alike, BOUNDS, type KnownMutants, NOBODY, OFFERED_EVENTS, SHORT_LOGS } from '../common/known.ts';

/** The lists, by catalogue. */
export const multiPaxosKnown: Readonly<Record<string, KnownMutants>> = {
  'multi-paxos': {
    equivalent: [
      {
        id: 'delivered-no-operand-8u9b6',
        reason: 'The answer to a read goes to a client, so no replica receives it. The compiler needs the test.',
      },
      { id: 'VoteAt-compare-a7g84', reason: 'Slots count from 1, so no caller asks for slot 0.' },
      ...alike('The mutant builds a new log with the same contents, because a ballot has one value for each slot.', [
        'Put-no-operand-wcjgq',
        'Put-compare-f0da7',
      ]),
      { id: 'Put-one-added-l6dc1', reason: 'No votes exist beyond the end of the log.' },
      ...alike('Two votes with the same ballot and slot have the same value.', ['Higher-compare-4f38k', 'Highest-compare-sg1w5']),
      { id: 'See-compare-wd6az', reason: "Only the ballot's owner has proposer state, and it sends no request to itself." },
      ...alike('Every ballot in a model has an owner. The compiler needs the guard.', [
        'Phase1b-no-guard-tdogh',
        'Phase2b-no-guard-c7st0',
        'HandleHeartbeat-no-guard-1xuaf',
      ]),
      ...alike('The guard rejects malformed promises, which no replica in a model sends.', [
        'ReceivePromise-no-guard-pezxt',
        'ReceivePromise-no-operand-yu9qr',
        'ReceivePromise-no-operand-gl7vb',
        'ReceivePromise-one-more-tcucn',
      ]),
      ...alike(BOUNDS, ['Propose-no-operand-q4jdp', 'Propose-no-operand-yumql']),
      {
        id: 'HandleHeartbeatReply-one-added-zowir',
        reason: 'The leader has already sent its proposal for the next slot to every replica.',
      },
      ...alike('A slot in the snapshot has no value to send or execute.', ['requests-without-one-qvdd9', 'MachineAt-without-one-r82ga']),
      ...alike('An absent field is equivalent to an undefined one.', ['sharedDurable-no-operand-3xbs6', 'TakeSnapshot-no-operand-s6ia2']),
      { id: 'Forget-compare-nqfjx', reason: 'No votes exist after the last slot.' },
      ...alike('The earlier guard implies that a snapshot exists, and every ballot has an owner. The compiler needs the guard.', [
        'SendSnapshot-no-guard-up475',
        'SendSnapshot-no-operand-1htpq',
        'SendSnapshot-no-operand-qni6a',
      ]),
      {
        id: 'isBetweenReplicas-no-operand-psxzj',
        reason: 'The answer to a read goes to a client, so the check of the receiver also rejects it.',
      },
      ...alike('An empty set is equivalent to an absent one.', [
        'withCaughtUp-no-operand-jgyly',
        'withCaughtUp-compare-yvcup',
        'withCaughtUp-no-operand-otocl',
        'withCaughtUp-compare-v8zdz',
      ]),
      { id: 'Propose-no-operand-km5x6', reason: 'Without `alpha`, the comparison is with NaN and is always false.' },
      {
        id: 'Electorates-without-one-z4yp6',
        reason: 'The extra change determines the voters of the first slot, who are already included.',
      },
      ...alike("The reported votes include the leader's own, so its log has nothing to keep beyond them.", [
        'ProposeAgain-no-operand-n7in1',
        'ProposeAgain-no-operand-ims57',
        'ProposeAgain-compare-h7xwc',
      ]),
      {
        id: 'LastAgain-without-one-plfw1',
        reason: 'The committed slot needs no proposal, and the last slot of the window always has the newest voters.',
      },
    ],
    surviving: [
      {
        id: 'delivered-no-operand-4z7c0',
        reason: 'The mutant also offers `Phase1a` for a HandOver message, and a replica may start a ballot at any time.',
      },
      { id: 'multiPaxosSnapshotsStep-keep-field-4vlth', reason: OFFERED_EVENTS },
      ...alike('The mutant only starts more ballots, and the specification allows a ballot to start at any time.', [
        'receive-no-operand-ma2em',
        'receive-no-operand-brcgv',
      ]),
      {
        id: 'Highest-without-one-bona9',
        reason: 'The proposer forgets its own last vote. Exposing that needs three replicas, three ballots and two slots.',
      },
      { id: 'Resend-one-more-8rduw', reason: 'The network of the specification never drops a message, so resending adds nothing.' },
      {
        id: 'BecomeLeader-no-guard-5ixll',
        reason: 'Exposing it needs an `acceptSize` above the number of voters. members.test.ts covers it.',
      },
      { id: 'Phase2b-compare-k0moj', reason: 'Exposing it needs a request that is exactly a million slots ahead.' },
      { id: 'isBetweenReplicas-no-operand-tjmp6', reason: NOBODY },
      { id: 'durable-keep-field-159uz', reason: SHORT_LOGS },
      { id: 'decode-keep-field-5yvm4', reason: 'Only running servers decode messages, and their tests cover it.' },
      ...alike('Exposing it needs a third replica that does not know yet that the candidate is a voter.', [
        'isFromRemovedReplica-no-operand-1q9ws',
        'isFromRemovedReplica-one-more-9g7za',
      ]),
      {
        id: 'receive-no-operand-l5iam',
        reason: 'Exposing it needs a third replica, and a leader that first learns of a higher ballot from a new leader without a vote.',
      },
      {
        id: 'receive-no-operand-t2jur',
        reason: 'Exposing it needs six ballots, so that a leader is outbid and re-elected while its old handover is in flight.',
      },
    ],
    implied: [
      { id: 'Phase1b-fd36n', reason: 'Every other replica is sent the same 1a.' },
      { id: 'ReceivePromise-f11db', reason: 'A promise goes to the owner of its ballot, and no other replica prepares that ballot.' },
      {
        id: 'BecomeLeader-xgiif',
        reason: 'Only a replica in this phase holds promises, and the next guard needs at least one in every model.',
      },
      { id: 'Resend-0oanq', reason: 'If every proposal is committed, the step changes nothing.' },
      { id: 'HandleReply-s6ix9', reason: 'A reply goes to the owner of its ballot, and no other replica leads at that ballot.' },
    ],
  },
  'multi-paxos/members': {
    implied: [
      {
        id: 'BecomeLeaderOfVoters-w1kjk',
        reason: 'Only a replica in this phase holds promises, and the next guard needs at least one in every model.',
      },
      { id: 'GoOnProposing-f4ld6', reason: 'The next guard implies it, except in MultiPaxosMembers_LearnedWasChosen_bug.cfg.' },
      { id: 'GoOnProposing-00lko', reason: 'If no slot can be proposed yet, the step changes nothing.' },
    ],
    unnoticed: [
      { id: 'HandOver-wl9ou', reason: 'Any replica may start a ballot at any time. The guard only avoids a successor that cannot lead.' },
      ...alike('A leader may stop at any time, as in a crash. The guards only keep it leading while it is needed.', [
        'Retire-3g0hw',
        'Retire-1gagy',
        'Retire-lwhuy',
      ]),
      {
        id: 'ReadOfVoters-5io5u',
        reason: 'Exposing it needs a leader that lacks decided slots, as in MultiPaxosMembers_ReadBehind_bug.cfg.',
      },
      ...alike('Exposing it needs a read and two leaders, as in MultiPaxosMembers_ReadsAreLinearizable_bug.cfg.', [
        'AnswerReadsOfVoters-216fd',
        'AnswerReadsOfVoters-i6rv7',
      ]),
      { id: 'TakeSettledSnapshot-odx2s', reason: 'Only the code needs the guard, so that `best` starts at the same slot as `votes`.' },
    ],
  },
  'multi-paxos/snapshots': {
    implied: [
      { id: 'TakeSnapshot-0fjuo', reason: 'If nothing was committed since the last snapshot, the step changes nothing.' },
      { id: 'InstallSnapshot-zyleh', reason: 'The parameter only labels the step, because the sender of a snapshot makes no difference.' },
    ],
    unnoticed: [
      { id: 'TakeSnapshot-v7xan', reason: 'Only the code needs the guard, so that `best` starts at the same slot as `votes`.' },
      { id: 'SendSnapshot-lbyj1', reason: 'An unnecessary snapshot is harmless, because it contains only decided commands.' },
      { id: 'InstallSnapshot-aqtf1', reason: 'Any replica can safely install any snapshot.' },
      { id: 'InstallSnapshot-7mj40', reason: 'A leader that installs a snapshot steps down, which it may do at any time.' },
    ],
  },
};
