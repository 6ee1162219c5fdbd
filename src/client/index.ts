/**
 * Client sessions, which let a replicated log execute each command exactly once:
 * spec/client/ClientSessions.tla as pure functions.
 */
export * as actions from './actions.ts';
export { clientObserver } from './history.ts';
export {
  invariants,
  stepProperties,
} from './invariants.ts';
export {
  answer,
  commandRequest,
  EntryOf,
  readRequest,
  registerReply,
  registerRequest,
  sessionExpired,
} from './messages.ts';
export { client } from './next.ts';
export { list, NextServer, protocol } from './protocol.ts';
export {
  type Applied,
  ApplyEntry,
  InitMachine,
  TableReplies,
} from './sessions.ts';
export {
  type Answer,
  CLUSTER,
  type Client,
  type ClientAction,
  type ClientConfig,
  type ClientHistory,
  type ClientMessage,
  type ClientModelConfig,
  type ClientState,
  type Cluster,
  type CommandEntry,
  type CommandRequest,
  type Entry,
  type LoggedRequest,
  type Machine,
  type Message,
  NO_SESSION,
  type ObservedClients,
  type Op,
  type ProcessDurable,
  type ProcessInput,
  type ProcessState,
  type ReadRequest,
  type RegisterReply,
  type Reply,
  type Response,
  type Serial,
  type Session,
  type SessionConfig,
  type SessionExpired,
  type StateMachine,
} from './types.ts';
