import { match } from 'ts-pattern';
import { at, compare } from '../core/index.ts';
import { AcceptedBy, HasQuorum } from './log.ts';
import {
  type AcceptorState,
  type Ballot,
  type LearnerState,
  type Msg1b,
  type Msg2a,
  type Msg2b,
  NO_BALLOT,
  type PaxosMessage,
  type PaxosModelConfig,
  type PaxosState,
  type PaxosSystem,
  type ProposerState,
  type Value,
} from './types.ts';

/**
 * The invariants and action properties of spec/paxos/Paxos.tla, with the same names, for use in
 * tests and running systems. Refinement properties relate two specifications, so only the model
 * checker checks them.
 */

export type Invariant = (c: PaxosModelConfig, s: PaxosSystem) => boolean;

/** A property of a step, from `s` to `t`. */
export type StepProperty = (c: PaxosModelConfig, s: PaxosSystem, t: PaxosSystem) => boolean;

const isProposer = (s: PaxosState): s is ProposerState => s.role === 'proposer';
const isAcceptor = (s: PaxosState): s is AcceptorState => s.role === 'acceptor';
const isLearner = (s: PaxosState): s is LearnerState => s.role === 'learner';
const is1b = (m: PaxosMessage): m is Msg1b => m.type === '1b';
const is2a = (m: PaxosMessage): m is Msg2a => m.type === '2a';
const is2b = (m: PaxosMessage): m is Msg2b => m.type === '2b';

/** The state of a process, or `undefined` if the process has another role. */
function stateOf<R extends PaxosState>(
  s: PaxosSystem,
  name: string,
  hasRole: (state: PaxosState) => state is R,
): R | undefined {
  const state = at(s.processes, name);
  return hasRole(state) ? state : undefined;
}

function accepted(s: PaxosSystem, a: string, b: Ballot, v: Value | undefined): boolean {
  return s.network.some((m) => is2b(m) && m.acc === a && m.bal === b && m.val === v);
}

/**
 * Every process has its configured role, uses only the model's ballots and values, and holds only
 * promises that were sent.
 */
export const TypeOK: Invariant = (c, s) => {
  const isBallot = (b: Ballot): boolean => b === NO_BALLOT || c.ballots.includes(b);
  const isValue = (v: Value | undefined): boolean => v === undefined || c.values.includes(v);
  const isMessage = (m: PaxosMessage): boolean => {
    if (!c.ballots.includes(m.bal)) return false;
    return match(m)
      .with({ type: '1a' }, () => true)
      .with(
        { type: '1b' },
        ({ acc, maxVBal, maxVal }) =>
          c.acceptors.includes(acc) && isBallot(maxVBal) && isValue(maxVal),
      )
      .with({ type: '2a' }, ({ val }) => c.values.includes(val))
      .with({ type: '2b' }, ({ acc, val }) => c.acceptors.includes(acc) && c.values.includes(val))
      .exhaustive();
  };
  const proposers = c.proposers.every((p) => {
    const state = stateOf(s, p, isProposer);
    return (
      state !== undefined &&
      isBallot(state.bal) &&
      state.promises.every((m) => s.network.some((n) => compare(n, m) === 0))
    );
  });
  const acceptors = c.acceptors.every((a) => {
    const state = stateOf(s, a, isAcceptor);
    return (
      state !== undefined &&
      isBallot(state.maxBal) &&
      isBallot(state.maxVBal) &&
      isValue(state.maxVal)
    );
  });
  const learners = c.learners.every((l) => {
    const state = stateOf(s, l, isLearner);
    return state !== undefined && isValue(state.learned);
  });
  return proposers && acceptors && learners && s.network.every(isMessage);
};

/** Section 2.2: the values that a quorum accepted at a single ballot. */
export function chosen(c: PaxosModelConfig, s: PaxosSystem): readonly Value[] {
  return c.values.filter((v) => c.ballots.some((b) => HasQuorum(c, AcceptedBy(s.network, b, v))));
}

/** Section 2.1: two values are never both chosen. */
export const Agreement: Invariant = (c, s) => chosen(c, s).length <= 1;

/** Section 2.1: only a value that a client submitted is chosen. */
export const Nontriviality: Invariant = (c, s) =>
  chosen(c, s).every((v) => c.proposers.some((p) => c.input[p]?.includes(v)));

/** Section 2.1: a learner learns only a value that was chosen. */
export const LearnedIsChosen: Invariant = (c, s) =>
  c.learners.every((l) => {
    const learned = stateOf(s, l, isLearner)?.learned;
    return learned === undefined || chosen(c, s).includes(learned);
  });

/** At most one value is proposed at each ballot. */
export const OneValuePerBallot: Invariant = (_, s) =>
  s.network
    .filter(is2a)
    .every((m) => s.network.filter(is2a).every((n) => m.bal !== n.bal || m.val === n.val));

/** An acceptor accepts only a value that was proposed at that ballot. */
export const AcceptedWasProposed: Invariant = (_, s) =>
  s.network
    .filter(is2b)
    .every((m) => s.network.some((n) => is2a(n) && n.bal === m.bal && n.val === m.val));

/** An acceptor never has a vote above the highest ballot that it has seen. */
export const VotedBelowSeen: Invariant = (c, s) =>
  c.acceptors.every((a) => {
    const state = stateOf(s, a, isAcceptor);
    return state !== undefined && state.maxVBal <= state.maxBal;
  });

/** An acceptor stores its highest vote, so its promises report the truth. */
export const LastVoteRemembered: Invariant = (c, s) =>
  c.acceptors.every((a) => {
    const state = stateOf(s, a, isAcceptor);
    if (state === undefined) return false;
    const sent = state.maxVBal === NO_BALLOT || accepted(s, a, state.maxVBal, state.maxVal);
    return sent && s.network.every((m) => !is2b(m) || m.acc !== a || m.bal <= state.maxVBal);
  });

/**
 * An acceptor has no vote between the vote that it reported in a promise and that promise's ballot.
 */
export const PromisesKept: Invariant = (_, s) =>
  s.network
    .filter(is1b)
    .every((m) =>
      s.network.every((n) => !is2b(n) || n.acc !== m.acc || n.bal <= m.maxVBal || n.bal >= m.bal),
    );

/** Every promise answers a prepare request. */
export const PromisedWasPrepared: Invariant = (_, s) =>
  s.network.filter(is1b).every((m) => s.network.some((n) => n.type === '1a' && n.bal === m.bal));

/** A proposer holds promises only for the ballot that it is preparing. */
export const PromisesAreForBallot: Invariant = (c, s) =>
  c.proposers.every((p) => {
    const state = stateOf(s, p, isProposer);
    return state?.promises.every((m) => state.phase === 'prepare' && m.bal === state.bal);
  });

/**
 * A proposer prepares only its own ballots, and only those in which no value has been proposed yet.
 */
export const PreparedIsUnused: Invariant = (c, s) =>
  c.proposers.every((p) => {
    const state = stateOf(s, p, isProposer);
    if (state === undefined) return false;
    return (
      state.phase !== 'prepare' ||
      (c.owner[state.bal] === p && !s.network.some((m) => m.type === '2a' && m.bal === state.bal))
    );
  });

/** A proposer's ballot never decreases, even across a crash. */
export const MonotonicBal: StepProperty = (c, s, t) =>
  c.proposers.every(
    (p) =>
      (stateOf(t, p, isProposer)?.bal ?? NO_BALLOT) >=
      (stateOf(s, p, isProposer)?.bal ?? NO_BALLOT),
  );

/** `maxBal` never decreases, even across a crash. */
export const MonotonicMaxBal: StepProperty = (c, s, t) =>
  c.acceptors.every(
    (a) =>
      (stateOf(t, a, isAcceptor)?.maxBal ?? NO_BALLOT) >=
      (stateOf(s, a, isAcceptor)?.maxBal ?? NO_BALLOT),
  );

/** `maxVBal` never decreases, even across a crash. */
export const MonotonicMaxVBal: StepProperty = (c, s, t) =>
  c.acceptors.every(
    (a) =>
      (stateOf(t, a, isAcceptor)?.maxVBal ?? NO_BALLOT) >=
      (stateOf(s, a, isAcceptor)?.maxVBal ?? NO_BALLOT),
  );

/** A learner may forget its value, but never replaces it with a different one. */
export const LearnedStable: StepProperty = (c, s, t) =>
  c.learners.every((l) => {
    const before = stateOf(s, l, isLearner)?.learned;
    const after = stateOf(t, l, isLearner)?.learned;
    return before === undefined || after === undefined || after === before;
  });

/** The invariants by name, in the order of the specification. */
export const invariants: Readonly<Record<string, Invariant>> = {
  TypeOK,
  Agreement,
  Nontriviality,
  LearnedIsChosen,
  OneValuePerBallot,
  AcceptedWasProposed,
  VotedBelowSeen,
  LastVoteRemembered,
  PromisesKept,
  PromisedWasPrepared,
  PromisesAreForBallot,
  PreparedIsUnused,
};

/** The action properties by name, in the order of the specification. */
export const stepProperties: Readonly<Record<string, StepProperty>> = {
  MonotonicBal,
  MonotonicMaxBal,
  MonotonicMaxVBal,
  LearnedStable,
};
