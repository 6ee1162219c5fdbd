import type { System } from '../core/index.ts';

/**
 * The data types of Paxos, named as in spec/paxos/Paxos.tla. The table maps each variable of the
 * specification to the code, where `s` is a `PaxosSystem`.
 *
 * | Paxos.tla     | code                      | difference in form                         |
 * |---------------|---------------------------|--------------------------------------------|
 * | `bal[p]`      | `s.processes[p].bal`      |                                            |
 * | `phase[p]`    | `s.processes[p].phase`    |                                            |
 * | `promises[p]` | `s.processes[p].promises` | a set is a sorted array without duplicates |
 * | `maxBal[a]`   | `s.processes[a].maxBal`   |                                            |
 * | `maxVBal[a]`  | `s.processes[a].maxVBal`  |                                            |
 * | `maxVal[a]`   | `s.processes[a].maxVal`   | `None` is `undefined`                      |
 * | `learned[l]`  | `s.processes[l].learned`  | `None` is `undefined`                      |
 * | `msgs`        | `s.network`               | a set is a sorted array without duplicates |
 *
 * Messages have the same fields as in the specification, and its constants are in the
 * configuration. Process names and values are strings.
 */

/** A proposal number. `NO_BALLOT` is lower than every ballot. */
export type Ballot = number;

/** A value that can be chosen. */
export type Value = string;

/** The -1 of the specification, which means that there is no ballot yet. */
export const NO_BALLOT: Ballot = -1;

/** The constants that the protocol itself uses. */
export interface PaxosConfig {
  /**
   * `Quorum`: the sets of acceptors that can choose a value. Each one must intersect every prepare
   * quorum.
   */
  readonly quorums: readonly (readonly string[])[];
  /** `PrepareQuorum`: the sets of acceptors whose promises allow a proposal. Default: `quorums`. */
  readonly prepareQuorums?: readonly (readonly string[])[];
  /** `Owner`: the only proposer that may use a ballot. */
  readonly owner: Readonly<Record<Ballot, string>>;
  /** `Input`: the values that clients asked a proposer to propose. */
  readonly input: Readonly<Record<string, readonly Value[]>>;
}

/** All constants of a model, including its processes and bounds. */
export interface PaxosModelConfig extends PaxosConfig {
  readonly proposers: readonly string[];
  readonly acceptors: readonly string[];
  readonly learners: readonly string[];
  readonly values: readonly Value[];
  readonly ballots: readonly Ballot[];
}

/** A "prepare request": section 2.2, phase 1(a). */
export interface Msg1a {
  readonly type: '1a';
  readonly bal: Ballot;
}

/**
 * The response to a prepare request, section 2.2, phase 1(b): a promise, and the highest proposal
 * accepted so far.
 */
export interface Msg1b {
  readonly type: '1b';
  readonly acc: string;
  readonly bal: Ballot;
  readonly maxVBal: Ballot;
  readonly maxVal: Value | undefined;
}

/** An "accept request": section 2.2, phase 2(a). */
export interface Msg2a {
  readonly type: '2a';
  readonly bal: Ballot;
  readonly val: Value;
}

/** Tells the learners that an acceptor has accepted a proposal (section 2.3). */
export interface Msg2b {
  readonly type: '2b';
  readonly acc: string;
  readonly bal: Ballot;
  readonly val: Value;
}

/** `Message` of the specification. */
export type PaxosMessage = Msg1a | Msg1b | Msg2a | Msg2b;

/** A proposer stores its highest ballot, so that it does not reuse the ballot after a crash. */
export interface ProposerDurable {
  readonly role: 'proposer';
  readonly bal: Ballot;
}

/**
 * An acceptor stores its whole state. Otherwise a crash could make it break a promise or lose a
 * chosen value.
 */
export interface AcceptorDurable {
  readonly role: 'acceptor';
  readonly maxBal: Ballot;
  readonly maxVBal: Ballot;
  readonly maxVal: Value | undefined;
}

/** A learner stores nothing, because it can learn the chosen value again. */
export interface LearnerDurable {
  readonly role: 'learner';
}

export interface ProposerState extends ProposerDurable {
  readonly phase: 'idle' | 'prepare';
  readonly promises: readonly Msg1b[];
}

/** All of an acceptor's state is durable. */
export type AcceptorState = AcceptorDurable;

export interface LearnerState extends LearnerDurable {
  readonly learned: Value | undefined;
}

export type PaxosDurable = ProposerDurable | AcceptorDurable | LearnerDurable;

export type PaxosState = ProposerState | AcceptorState | LearnerState;

export type PaxosSystem = System<PaxosState, PaxosMessage>;

/** An input for one process. `type` names an action of the specification. */
export type PaxosInput =
  | { readonly type: 'Phase1a'; readonly b: Ballot }
  | { readonly type: 'Phase1b'; readonly m: Msg1a }
  | { readonly type: 'ReceivePromise'; readonly m: Msg1b }
  | { readonly type: 'Phase2a'; readonly v: Value }
  | { readonly type: 'Phase2b'; readonly m: Msg2a }
  | {
      readonly type: 'Learn';
      readonly heard: readonly PaxosMessage[];
      readonly b: Ballot;
      readonly v: Value;
    };

/**
 * An action of the whole system, with the name and the parameters that it has in the specification.
 */
export type PaxosAction =
  | { readonly type: 'Phase1a'; readonly p: string; readonly b: Ballot }
  | { readonly type: 'Phase1b'; readonly a: string; readonly b: Ballot }
  | { readonly type: 'ReceivePromise'; readonly p: string; readonly a: string; readonly b: Ballot }
  | { readonly type: 'Phase2a'; readonly p: string; readonly v: Value }
  | { readonly type: 'Phase2b'; readonly a: string; readonly b: Ballot; readonly v: Value }
  | { readonly type: 'Learn'; readonly l: string; readonly b: Ballot; readonly v: Value }
  | { readonly type: 'RestartProposer'; readonly p: string }
  | { readonly type: 'RestartAcceptor'; readonly a: string }
  | { readonly type: 'RestartLearner'; readonly l: string };
