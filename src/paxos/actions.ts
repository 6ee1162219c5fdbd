import { castDraft, insert, none, type Outcome, produce } from '../core/index.ts';
import { AcceptedBy, HasPrepareQuorum, HasQuorum } from './log.ts';
import { msg1a, msg1b, msg2a, msg2b } from './messages.ts';
import {
  type AcceptorDurable,
  type AcceptorState,
  type Ballot,
  type LearnerState,
  type Msg1a,
  type Msg1b,
  type Msg2a,
  NO_BALLOT,
  type PaxosConfig,
  type PaxosMessage,
  type ProposerDurable,
  type ProposerState,
  type Value,
} from './types.ts';

/**
 * The actions of spec/paxos/Paxos.tla, with the same names and in the same order. Each guard is one
 * early `return undefined`, and each `EXCEPT` is one assignment in `produce`. An action that
 * handles a message takes it as a parameter, and the caller checks that the message is in flight.
 * Section numbers refer to Leslie Lamport, "Paxos Made Simple" (2001).
 */

type ProposerResult = Outcome<ProposerState, PaxosMessage>;
type AcceptorResult = Outcome<AcceptorState, PaxosMessage>;
type LearnerResult = Outcome<LearnerState, PaxosMessage>;

/**
 * Paxos!Phase1a, section 2.2, phase 1(a). The proposer starts one of its own ballots, higher than
 * any that it started before. It discards its promises, because they were for a lower ballot.
 */
export function Phase1a(c: PaxosConfig, p: string, s: ProposerState, b: Ballot): ProposerResult {
  if (c.owner[b] !== p) return undefined;
  if (b <= s.bal) return undefined;
  const state = produce(s, (next) => {
    next.bal = b;
    next.phase = 'prepare';
    next.promises = [];
  });
  return { state, send: [msg1a(b)] };
}

/**
 * Paxos!Phase1b, section 2.2, phase 1(b). If the ballot is the highest that it has seen, the
 * acceptor promises to accept no lower one, and reports its latest vote.
 */
export function Phase1b(a: string, s: AcceptorState, m: Msg1a): AcceptorResult {
  if (m.bal <= s.maxBal) return undefined;
  const state = produce(s, (next) => {
    next.maxBal = m.bal;
  });
  return { state, send: [msg1b(a, m.bal, s.maxVBal, s.maxVal)] };
}

/** Paxos!Promised: the acceptors whose promises the proposer holds. */
function Promised(s: ProposerState): readonly string[] {
  return s.promises.map((m) => m.acc);
}

/**
 * Paxos!ReceivePromise, section 2.2, between the phases. A promise counts only for the ballot that
 * is being prepared, because promises for different ballots do not form a quorum. Once a quorum has
 * promised, further promises are ignored.
 */
export function ReceivePromise(c: PaxosConfig, s: ProposerState, m: Msg1b): ProposerResult {
  if (s.phase !== 'prepare') return undefined;
  if (m.bal !== s.bal) return undefined;
  if (HasPrepareQuorum(c, Promised(s))) return undefined;
  const state = produce(s, (next) => {
    next.promises = castDraft(insert(s.promises, m));
  });
  return { state, send: none() };
}

/** Paxos!HighestVotes: the promises that report a vote at the highest reported ballot. */
function HighestVotes(s: ProposerState): readonly Msg1b[] {
  return s.promises.filter(
    (m) => m.maxVBal !== NO_BALLOT && s.promises.every((n) => n.maxVBal <= m.maxVBal),
  );
}

/**
 * Paxos!Proposable, section 2.2: the rule that makes Paxos safe. If any promise reports a vote, the
 * proposer must propose the value with the highest ballot, because it may have been chosen.
 * Otherwise it may propose any of its inputs.
 */
function Proposable(c: PaxosConfig, p: string, s: ProposerState): readonly (Value | undefined)[] {
  const votes = HighestVotes(s);
  return votes.length === 0 ? (c.input[p] ?? none()) : votes.map((m) => m.maxVal);
}

/**
 * Paxos!Phase2a, section 2.2, phase 2(a). With promises from a quorum, the proposer asks the
 * acceptors to accept a value. It then discards the promises, because it must never propose a
 * second value at the same ballot.
 */
export function Phase2a(c: PaxosConfig, p: string, s: ProposerState, v: Value): ProposerResult {
  if (!HasPrepareQuorum(c, Promised(s))) return undefined;
  if (!Proposable(c, p, s).includes(v)) return undefined;
  const state = produce(s, (next) => {
    next.phase = 'idle';
    next.promises = [];
  });
  return { state, send: [msg2a(s.bal, v)] };
}

/**
 * Paxos!Phase2b, section 2.2, phase 2(b). The acceptor accepts unless it has promised a higher
 * ballot. It also raises `maxBal`, so that it accepts no lower ballot afterwards.
 */
export function Phase2b(a: string, s: AcceptorState, m: Msg2a): AcceptorResult {
  if (m.bal < s.maxBal) return undefined;
  const state = produce(s, (next) => {
    next.maxBal = m.bal;
    next.maxVBal = m.bal;
    next.maxVal = m.val;
  });
  return { state, send: [msg2b(a, m.bal, m.val)] };
}

/**
 * Paxos!Learn, section 2.3. The learner learns v once a quorum has accepted it at ballot b. `heard`
 * contains all messages that have reached the learner, and only acceptances of v at b count.
 */
export function Learn(
  c: PaxosConfig,
  s: LearnerState,
  heard: readonly PaxosMessage[],
  b: Ballot,
  v: Value,
): LearnerResult {
  if (!HasQuorum(c, AcceptedBy(heard, b, v))) return undefined;
  const state = produce(s, (next) => {
    next.learned = v;
  });
  return { state, send: none() };
}

/**
 * Paxos!RestartProposer, section 2.5. The proposer remembers only its highest ballot. It abandons
 * that ballot, because it no longer knows whether it has already proposed a value in it.
 */
export function RestartProposer(d: ProposerDurable): ProposerState {
  return { role: 'proposer', bal: d.bal, phase: 'idle', promises: none() };
}

/**
 * Paxos!RestartAcceptor, section 2.5. The acceptor's whole state is durable, so a restart changes
 * nothing.
 */
export function RestartAcceptor(d: AcceptorDurable): AcceptorState {
  return d;
}

/**
 * Paxos!RestartLearner, section 2.3. The learner forgets the value, and can learn it from the
 * acceptors again.
 */
export function RestartLearner(): LearnerState {
  return { role: 'learner', learned: undefined };
}
