/**
 * The variables, messages and actions of module MCRaft as types. Generated, do not edit:
 *
 *     lockstep codegen spec/raft/MCRaft.tla --config spec/raft/models/MCRaft_joint_together.cfg --out conformance/bindings/raft/generated.ts
 *
 * Names, and the order of parameters, are those of the specification. The shapes of values are those that occur in all
 * 8417 reachable states of that model.
 */

/** An element of Server; in this model s1, s2. */
export type Server = string;

/** An element of Value; in this model v1. */
export type Value = string;

/** An element of Read; in this model r1. */
export type Read = string;

/** An element of InitVoters; in this model s1. */
export type InitVoters = string;

/** An element of InitLearners; in this model s2. */
export type InitLearners = string;

/** An element of Crashable; in this model s1. */
export type Crashable = string;

/** An element of Applying; in this model s1. */
export type Applying = string;

/** An element of Compacting; in this model s1. */
export type Compacting = string;

/** An element of Transferable; in this model s2. */
export type Transferable = string;

/** The variables, in the order of the specification. */
export const VARIABLES = [
  'currentTerm',
  'votedFor',
  'log',
  'snapshot',
  'state',
  'leaderId',
  'votesGranted',
  'commitIndex',
  'lastApplied',
  'machine',
  'nextIndex',
  'matchIndex',
  'transferee',
  'reading',
  'msgs',
  'elections',
  'committed',
  'asked',
] as const;

export type Variable = (typeof VARIABLES)[number];

/** A state of the specification. */
export interface State {
  readonly currentTerm: Readonly<Record<Server, number>>;
  readonly votedFor: Readonly<Record<Server, Server | 'Nil'>>;
  readonly log: Readonly<Record<Server, readonly (MessageConfig | MessageValue)[]>>;
  readonly snapshot: Readonly<Record<Server, { readonly config: { readonly learners: ReadonlySet<never>; readonly outgoing: ReadonlySet<Server>; readonly voters: ReadonlySet<Server> } | { readonly learners: ReadonlySet<Server>; readonly voters: ReadonlySet<Server> }; readonly lastIncludedIndex: number; readonly lastIncludedTerm: number; readonly machine: readonly Value[] }>>;
  readonly state: Readonly<Record<Server, 'Candidate' | 'Follower' | 'Leader' | 'PreCandidate'>>;
  readonly leaderId: Readonly<Record<Server, Server | 'Nil'>>;
  readonly votesGranted: Readonly<Record<Server, ReadonlySet<Server>>>;
  readonly commitIndex: Readonly<Record<Server, number>>;
  readonly lastApplied: Readonly<Record<Server, number>>;
  readonly machine: Readonly<Record<Server, readonly Value[]>>;
  readonly nextIndex: Readonly<Record<Server, Readonly<Record<Server, number>>>>;
  readonly matchIndex: Readonly<Record<Server, Readonly<Record<Server, number>>>>;
  readonly transferee: Readonly<Record<Server, Server | 'Nil'>>;
  readonly reading: Readonly<Record<Server, { readonly acks: ReadonlySet<Server>; readonly batch: ReadonlySet<{ readonly index: number; readonly read: Read }>; readonly queue: ReadonlySet<{ readonly index: number; readonly read: Read }>; readonly round: number }>>;
  readonly msgs: ReadonlySet<MessageAppendEntriesRequest | MessageAppendEntriesResponse | MessageInstallSnapshotRequest | MessageInstallSnapshotResponse | MessageReadResponse | MessageRequestPreVoteRequest | MessageRequestPreVoteResponse | MessageRequestVoteRequest | MessageRequestVoteResponse | MessageTimeoutNowRequest>;
  readonly elections: ReadonlySet<{ readonly leader: Server; readonly term: number }>;
  readonly committed: readonly { readonly entry: MessageConfig | MessageValue; readonly term: number }[];
  readonly asked: Readonly<Record<Read, number>>;
}

export interface MessageAppendEntriesRequest {
  readonly type: 'AppendEntriesRequest';
  readonly entries: readonly (MessageConfig | MessageValue)[];
  readonly leaderCommit: number;
  readonly leaderId: Server;
  readonly prevLogIndex: number;
  readonly prevLogTerm: number;
  readonly round: number;
  readonly term: number;
  readonly to: Server;
}

export interface MessageAppendEntriesResponse {
  readonly type: 'AppendEntriesResponse';
  readonly from: Server;
  readonly matchIndex: number;
  readonly prevLogIndex: number;
  readonly round: number;
  readonly success: boolean;
  readonly term: number;
  readonly to: Server;
}

export interface MessageInstallSnapshotRequest {
  readonly type: 'InstallSnapshotRequest';
  readonly data: { readonly config: { readonly learners: ReadonlySet<Server>; readonly voters: ReadonlySet<Server> }; readonly machine: readonly Value[] };
  readonly lastIncludedIndex: number;
  readonly lastIncludedTerm: number;
  readonly leaderId: Server;
  readonly term: number;
  readonly to: Server;
}

export interface MessageInstallSnapshotResponse {
  readonly type: 'InstallSnapshotResponse';
  readonly from: Server;
  readonly matchIndex: number;
  readonly term: number;
  readonly to: Server;
}

export interface MessageReadResponse {
  readonly type: 'ReadResponse';
  readonly index: number;
  readonly read: Read;
  readonly term: number;
  readonly to: 'Nil';
}

export interface MessageRequestPreVoteRequest {
  readonly type: 'RequestPreVoteRequest';
  readonly candidateId: Server;
  readonly lastLogIndex: number;
  readonly lastLogTerm: number;
  readonly term: number;
  readonly to: Server;
}

export interface MessageRequestPreVoteResponse {
  readonly type: 'RequestPreVoteResponse';
  readonly from: Server;
  readonly term: number;
  readonly to: Server;
  readonly voteGranted: boolean;
}

export interface MessageRequestVoteRequest {
  readonly type: 'RequestVoteRequest';
  readonly candidateId: Server;
  readonly lastLogIndex: number;
  readonly lastLogTerm: number;
  readonly term: number;
  readonly to: Server;
}

export interface MessageRequestVoteResponse {
  readonly type: 'RequestVoteResponse';
  readonly from: Server;
  readonly term: number;
  readonly to: Server;
  readonly voteGranted: boolean;
}

export interface MessageTimeoutNowRequest {
  readonly type: 'TimeoutNowRequest';
  readonly leaderId: Server;
  readonly term: number;
  readonly to: Server;
}

export interface MessageConfig {
  readonly type: 'config';
  readonly config: { readonly learners: ReadonlySet<never>; readonly outgoing: ReadonlySet<Server>; readonly voters: ReadonlySet<Server> } | { readonly learners: ReadonlySet<never>; readonly voters: ReadonlySet<Server> };
  readonly term: number;
}

export interface MessageValue {
  readonly type: 'value';
  readonly term: number;
  readonly value: Value;
}

/** The messages, told apart by their `type`. */
export type Message =
  | MessageAppendEntriesRequest
  | MessageAppendEntriesResponse
  | MessageInstallSnapshotRequest
  | MessageInstallSnapshotResponse
  | MessageReadResponse
  | MessageRequestPreVoteRequest
  | MessageRequestPreVoteResponse
  | MessageRequestVoteRequest
  | MessageRequestVoteResponse
  | MessageTimeoutNowRequest
  | MessageConfig
  | MessageValue;

/** The actions in the order of the next-state relation, with the names of their parameters in order. */
export const ACTIONS = {
  Timeout: ['i'],
  ForgetLeader: ['i'],
  BecomeCandidate: ['i'],
  UpdateTerm: ['i', 't'],
  HandleRequestPreVoteRequest: ['i', 'j'],
  HandleRequestPreVoteResponse: ['i', 'j'],
  HandleRequestVoteRequest: ['i', 'j'],
  HandleRequestVoteResponse: ['i', 'j'],
  BecomeLeader: ['i'],
  ClientRequest: ['i', 'v'],
  AppendEntries: ['i', 'j'],
  HandleAppendEntriesRequest: ['i', 'j'],
  HandleAppendEntriesResponse: ['i', 'j'],
  AdvanceCommitIndex: ['i'],
  Apply: ['i'],
  ClientRead: ['i', 'r'],
  StartReadRound: ['i'],
  AnswerReads: ['i'],
  TakeSnapshot: ['i'],
  InstallSnapshot: ['i', 'j'],
  HandleInstallSnapshotRequest: ['i', 'j'],
  HandleInstallSnapshotResponse: ['i', 'j'],
  AddLearner: ['i', 'j'],
  AddServer: ['i', 'j'],
  RemoveServer: ['i', 'j'],
  Retire: ['i'],
  TransferLeadership: ['i', 'j'],
  SendTimeoutNow: ['i', 'j'],
  AbortTransfer: ['i'],
  HandleTimeoutNowRequest: ['i', 'j'],
  Restart: ['i'],
  ChangeVoters: ['i', 'voters'],
  LeaveJoint: ['i'],
  LoseQuorum: ['i', 'heard'],
} as const;

/** A step's label: an action with its parameters. */
export type Action =
  | { readonly type: 'Timeout'; readonly i: Server }
  | { readonly type: 'ForgetLeader'; readonly i: Server }
  | { readonly type: 'BecomeCandidate'; readonly i: Server }
  | { readonly type: 'UpdateTerm'; readonly i: Server; readonly t: number }
  | { readonly type: 'HandleRequestPreVoteRequest'; readonly i: Server; readonly j: Server }
  | { readonly type: 'HandleRequestPreVoteResponse'; readonly i: Server; readonly j: Server }
  | { readonly type: 'HandleRequestVoteRequest'; readonly i: Server; readonly j: Server }
  | { readonly type: 'HandleRequestVoteResponse'; readonly i: Server; readonly j: Server }
  | { readonly type: 'BecomeLeader'; readonly i: Server }
  | { readonly type: 'ClientRequest'; readonly i: Server; readonly v: Value }
  | { readonly type: 'AppendEntries'; readonly i: Server; readonly j: Server }
  | { readonly type: 'HandleAppendEntriesRequest'; readonly i: Server; readonly j: Server }
  | { readonly type: 'HandleAppendEntriesResponse'; readonly i: Server; readonly j: Server }
  | { readonly type: 'AdvanceCommitIndex'; readonly i: Server }
  | { readonly type: 'Apply'; readonly i: Server }
  | { readonly type: 'ClientRead'; readonly i: Server; readonly r: Read }
  | { readonly type: 'StartReadRound'; readonly i: Server }
  | { readonly type: 'AnswerReads'; readonly i: Server }
  | { readonly type: 'TakeSnapshot'; readonly i: Server }
  | { readonly type: 'InstallSnapshot'; readonly i: Server; readonly j: Server }
  | { readonly type: 'HandleInstallSnapshotRequest'; readonly i: Server; readonly j: Server }
  | { readonly type: 'HandleInstallSnapshotResponse'; readonly i: Server; readonly j: Server }
  | { readonly type: 'AddLearner'; readonly i: Server; readonly j: Server }
  | { readonly type: 'AddServer'; readonly i: Server; readonly j: Server }
  | { readonly type: 'RemoveServer'; readonly i: Server; readonly j: Server }
  | { readonly type: 'Retire'; readonly i: Server }
  | { readonly type: 'TransferLeadership'; readonly i: Server; readonly j: Server }
  | { readonly type: 'SendTimeoutNow'; readonly i: Server; readonly j: Server }
  | { readonly type: 'AbortTransfer'; readonly i: Server }
  | { readonly type: 'HandleTimeoutNowRequest'; readonly i: Server; readonly j: Server }
  | { readonly type: 'Restart'; readonly i: Server }
  | { readonly type: 'ChangeVoters'; readonly i: Server; readonly voters: ReadonlySet<Server> }
  | { readonly type: 'LeaveJoint'; readonly i: Server }
  | { readonly type: 'LoseQuorum'; readonly i: Server; readonly heard: ReadonlySet<Server> };

/** The actions with the values that they choose from the state. A binding that uses this type must list its `actions`. */
export type ActionWithChoices =
  | { readonly type: 'Timeout'; readonly i: Server }
  | { readonly type: 'ForgetLeader'; readonly i: Server }
  | { readonly type: 'BecomeCandidate'; readonly i: Server }
  | { readonly type: 'UpdateTerm'; readonly i: Server; readonly t: number }
  | { readonly type: 'HandleRequestPreVoteRequest'; readonly i: Server; readonly j: Server; readonly m: MessageAppendEntriesRequest | MessageAppendEntriesResponse | MessageInstallSnapshotRequest | MessageInstallSnapshotResponse | MessageReadResponse | MessageRequestPreVoteRequest | MessageRequestPreVoteResponse | MessageRequestVoteRequest | MessageRequestVoteResponse | MessageTimeoutNowRequest }
  | { readonly type: 'HandleRequestPreVoteResponse'; readonly i: Server; readonly j: Server; readonly m: MessageAppendEntriesRequest | MessageAppendEntriesResponse | MessageInstallSnapshotRequest | MessageInstallSnapshotResponse | MessageReadResponse | MessageRequestPreVoteRequest | MessageRequestPreVoteResponse | MessageRequestVoteRequest | MessageRequestVoteResponse | MessageTimeoutNowRequest }
  | { readonly type: 'HandleRequestVoteRequest'; readonly i: Server; readonly j: Server; readonly m: MessageAppendEntriesRequest | MessageAppendEntriesResponse | MessageInstallSnapshotRequest | MessageInstallSnapshotResponse | MessageReadResponse | MessageRequestPreVoteRequest | MessageRequestPreVoteResponse | MessageRequestVoteRequest | MessageRequestVoteResponse | MessageTimeoutNowRequest }
  | { readonly type: 'HandleRequestVoteResponse'; readonly i: Server; readonly j: Server; readonly m: MessageAppendEntriesRequest | MessageAppendEntriesResponse | MessageInstallSnapshotRequest | MessageInstallSnapshotResponse | MessageReadResponse | MessageRequestPreVoteRequest | MessageRequestPreVoteResponse | MessageRequestVoteRequest | MessageRequestVoteResponse | MessageTimeoutNowRequest }
  | { readonly type: 'BecomeLeader'; readonly i: Server }
  | { readonly type: 'ClientRequest'; readonly i: Server; readonly v: Value }
  | { readonly type: 'AppendEntries'; readonly i: Server; readonly j: Server; readonly n: number }
  | { readonly type: 'HandleAppendEntriesRequest'; readonly i: Server; readonly j: Server; readonly m: MessageAppendEntriesRequest | MessageAppendEntriesResponse | MessageInstallSnapshotRequest | MessageInstallSnapshotResponse | MessageReadResponse | MessageRequestPreVoteRequest | MessageRequestPreVoteResponse | MessageRequestVoteRequest | MessageRequestVoteResponse | MessageTimeoutNowRequest }
  | { readonly type: 'HandleAppendEntriesResponse'; readonly i: Server; readonly j: Server; readonly m: MessageAppendEntriesRequest | MessageAppendEntriesResponse | MessageInstallSnapshotRequest | MessageInstallSnapshotResponse | MessageReadResponse | MessageRequestPreVoteRequest | MessageRequestPreVoteResponse | MessageRequestVoteRequest | MessageRequestVoteResponse | MessageTimeoutNowRequest }
  | { readonly type: 'AdvanceCommitIndex'; readonly i: Server }
  | { readonly type: 'Apply'; readonly i: Server }
  | { readonly type: 'ClientRead'; readonly i: Server; readonly r: Read }
  | { readonly type: 'StartReadRound'; readonly i: Server }
  | { readonly type: 'AnswerReads'; readonly i: Server }
  | { readonly type: 'TakeSnapshot'; readonly i: Server }
  | { readonly type: 'InstallSnapshot'; readonly i: Server; readonly j: Server }
  | { readonly type: 'HandleInstallSnapshotRequest'; readonly i: Server; readonly j: Server; readonly m: MessageAppendEntriesRequest | MessageAppendEntriesResponse | MessageInstallSnapshotRequest | MessageInstallSnapshotResponse | MessageReadResponse | MessageRequestPreVoteRequest | MessageRequestPreVoteResponse | MessageRequestVoteRequest | MessageRequestVoteResponse | MessageTimeoutNowRequest }
  | { readonly type: 'HandleInstallSnapshotResponse'; readonly i: Server; readonly j: Server; readonly m: MessageAppendEntriesRequest | MessageAppendEntriesResponse | MessageInstallSnapshotRequest | MessageInstallSnapshotResponse | MessageReadResponse | MessageRequestPreVoteRequest | MessageRequestPreVoteResponse | MessageRequestVoteRequest | MessageRequestVoteResponse | MessageTimeoutNowRequest }
  | { readonly type: 'AddLearner'; readonly i: Server; readonly j: Server }
  | { readonly type: 'AddServer'; readonly i: Server; readonly j: Server }
  | { readonly type: 'RemoveServer'; readonly i: Server; readonly j: Server }
  | { readonly type: 'Retire'; readonly i: Server }
  | { readonly type: 'TransferLeadership'; readonly i: Server; readonly j: Server }
  | { readonly type: 'SendTimeoutNow'; readonly i: Server; readonly j: Server }
  | { readonly type: 'AbortTransfer'; readonly i: Server }
  | { readonly type: 'HandleTimeoutNowRequest'; readonly i: Server; readonly j: Server }
  | { readonly type: 'Restart'; readonly i: Server }
  | { readonly type: 'ChangeVoters'; readonly i: Server; readonly voters: ReadonlySet<Server> }
  | { readonly type: 'LeaveJoint'; readonly i: Server }
  | { readonly type: 'LoseQuorum'; readonly i: Server; readonly heard: ReadonlySet<Server> };
