/** The generated mutants of src/multi-paxos that no model catches. */
import { alike, type KnownMutants, NOBODY, OFFERED_EVENTS, SHORT_LOGS } from '../common/known.ts';

/** The known mutants of each fault list. */
export const multiPaxosKnown: Readonly<Record<string, KnownMutants>> = {
  'multi-paxos': {
    equivalent: [
      {
        id: 'overshoots-no-operand-3p17f',
        reason: 'Only a proposal creates a slot, so no other action leads beyond the last one.',
      },
      {
        id: 'forgetRejection-no-operand-34t2x',
        reason: 'The operand only saves a copy of a state that lacks the field.',
      },
      {
        id: 'delivered-no-operand-8u9b6',
        reason:
          'The answer to a read goes to a client, so no replica receives it. The compiler needs the test.',
      },
      { id: 'VoteAt-compare-a7g84', reason: 'Slots count from 1, so no caller asks for slot 0.' },
      ...alike(
        'The mutant builds a new log with the same contents, because a ballot has one value for each slot.',
        ['Put-no-operand-wcjgq', 'Put-compare-f0da7'],
      ),
      { id: 'Put-one-added-5d4g1', reason: 'No votes exist beyond the end of the log.' },
      ...alike('Two votes with the same ballot and slot have the same value.', [
        'Higher-compare-4f38k',
        'Highest-compare-sg1w5',
      ]),
      {
        id: 'See-compare-wd6az',
        reason: "Only the ballot's owner has proposer state, and it sends no request to itself.",
      },
      ...alike(
        'The caller has checked that the owner of the ballot is a known replica. The compiler needs the guard.',
        ['Phase1b-no-guard-tdogh', 'Phase2b-no-guard-c7st0', 'HandleHeartbeat-no-guard-1xuaf'],
      ),
      ...alike('A slot in the snapshot has no value to send or execute.', [
        'requests-without-one-qvdd9',
        'requests-no-bound-64qoo',
        'MachineAt-without-one-r82ga',
      ]),
      ...alike('An absent field is equivalent to an undefined one.', [
        'sharedDurable-no-operand-3xbs6',
        'TakeSnapshot-no-operand-s6ia2',
        'ClientRead-no-operand-8kuim',
        'ReceiveChunk-no-operand-h5nls',
      ]),
      { id: 'Forget-compare-nqfjx', reason: 'No votes exist after the last slot.' },
      ...alike(
        'The earlier guard implies that a snapshot exists, and every ballot has an owner. The compiler needs the guard.',
        [
          'SendSnapshot-no-guard-up475',
          'SendSnapshot-no-operand-1htpq',
          'SendSnapshot-no-operand-qni6a',
        ],
      ),
      {
        id: 'isBetweenReplicas-no-operand-psxzj',
        reason:
          'The answer to a read goes to a client, so the check of the receiver also rejects it.',
      },
      ...alike('An empty set is equivalent to an absent one.', [
        'withCaughtUp-no-operand-jgyly',
        'withCaughtUp-compare-yvcup',
        'withCaughtUp-no-operand-otocl',
        'withCaughtUp-compare-v8zdz',
      ]),
      {
        id: 'Propose-no-operand-i5gxh',
        reason: 'Without `alpha`, the comparison is with NaN and is always false.',
      },
      {
        id: 'Electorates-without-one-z4yp6',
        reason:
          'The extra change determines the voters of the first slot, who are already included.',
      },
      ...alike(
        "The reported votes include the leader's own, so its log has nothing to keep beyond them.",
        [
          'ProposeAgain-no-operand-n7in1',
          'ProposeAgain-no-operand-ims57',
          'ProposeAgain-compare-h7xwc',
        ],
      ),
      {
        id: 'LastAgain-without-one-plfw1',
        reason:
          'The committed slot needs no proposal, and the last slot of the window always has the newest voters.',
      },
      ...alike(
        'The early return only saves time. The rest of the function computes an equal result.',
        [
          'ChangeSlots-no-guard-2q75y',
          'Electorates-no-guard-1ez2i',
          'Put-no-guard-78u0j',
          'Highest-no-guard-kfb5x',
        ],
      ),
      ...alike('A slot beyond the end of the log has no vote and no change.', [
        'Phase1b-off-by-one-cxf6g',
        'requests-no-bound-et2xr',
        'requests-off-by-one-r8yvv',
        'whyNotNow-off-by-one-7h2ln',
      ]),
      {
        id: 'VotersAt-no-bound-rhjwc',
        reason:
          "For every slot up to the snapshot's, `Newest` returns the members of the snapshot.",
      },
      { id: 'step-old-value-zwrwd', reason: 'The two values are the same object there.' },
      ...alike('At most one of the two swapped stages takes an action.', [
        'handle-swap-stages-ny6uk',
        'handle-swap-stages-ht9u6',
        'read-swap-stages-2s91u',
        'actionsForEvent-swap-stages-08o5m',
      ]),
      ...alike(
        'The swapped stages commute. Only the order of the messages changes, and the network may reorder them anyway.',
        [
          'handle-swap-stages-ep77g',
          'receive-swap-stages-av5jv',
          'actionsForEvent-swap-stages-w4yam',
          'actionsForEvent-swap-stages-jruec',
          'actionsForEvent-swap-stages-xc648',
        ],
      ),
    ],
    surviving: [
      {
        id: 'Propose-no-operand-toq4m',
        reason: 'The models propose sorted members. defaults.test.ts proposes others.',
      },
      ...alike(
        'The operands only keep the command of a model from events that have no use for it.',
        ['withCommand-no-operand-a0pny', 'withCommand-no-operand-nu39o'],
      ),
      {
        id: 'handle-no-operand-n9zo6',
        reason:
          'Exposing it needs a candidate that installs a snapshot in which it is the only voter. old-directory-in-change.slow.test.ts tests that.',
      },
      {
        id: 'receive-no-operand-ma2em',
        reason:
          'Exposing it needs a leadership transfer to a new voter that has not learned of its promotion yet. The mutant then starts a ballot, which is safe.',
      },
      {
        id: 'isFromRemovedReplica-one-more-9g7za',
        reason:
          'Exposing it needs a candidate that has committed exactly one slot more than the receiver, and that the receiver does not know as a member.',
      },
      {
        id: 'RequestReadIndexes-no-operand-mjack',
        reason:
          'Exposing it needs a follower whose `replicas` lack the owner of its highest ballot. In a model, all replicas are known.',
      },
      ...alike(
        'Exposing it needs a decoded snapshot or chunk that has members. Models do not decode messages, but the unit tests do.',
        ['decode-keep-field-5yvm4', 'decode-keep-field-fyhb3'],
      ),
      {
        id: 'delivered-no-operand-4z7c0',
        reason:
          'The mutant also offers `Phase1a` for a HandOver message, and a server may start a ballot at any time.',
      },
      { id: 'multiPaxosSnapshotsStep-keep-field-4stgd', reason: OFFERED_EVENTS },
      {
        id: 'BecomeLeader-no-guard-5ixll',
        reason:
          'Exposing it needs an `acceptSize` above the number of voters. members.test.ts covers it.',
      },
      {
        id: 'Phase2b-compare-k0moj',
        reason: 'Exposing it needs a request that is exactly a million slots ahead.',
      },
      { id: 'isBetweenReplicas-no-operand-tjmp6', reason: NOBODY },
      { id: 'durable-keep-field-159uz', reason: SHORT_LOGS },
      {
        id: 'receive-no-operand-l5iam',
        reason:
          'Exposing it needs a third replica, and a leader that first learns of a higher ballot from a new leader without a vote.',
      },
    ],
  },
};
