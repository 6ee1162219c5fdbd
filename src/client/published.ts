/** Client sessions, which let a replicated log execute each command exactly once. */
export { commandRequest, EntryOf, registerRequest } from './messages.ts';
export { type Applied, ApplyEntry, InitMachine } from './sessions.ts';
export type {
  CommandRequest,
  Entry,
  LoggedRequest,
  Machine,
  RegisterRequest,
  SessionConfig,
  StateMachine,
} from './types.ts';
