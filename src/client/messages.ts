import type {
  Answer,
  CommandRequest,
  Entry,
  Index,
  LoggedRequest,
  ReadRequest,
  RegisterReply,
  RegisterRequest,
  Serial,
  SessionExpired,
  Time,
} from './types.ts';

/**
 * Constructors for the messages of ClientSessions.tla. `compare` depends on the order of fields, so
 * messages are built only here.
 */

/** `RegisterRequest(c)`. */
export function registerRequest(client: string): RegisterRequest {
  return { type: 'RegisterRequest', client };
}

/** `CommandRequest(c, i, n, l, op)`. */
export function commandRequest<O>(
  client: string,
  session: Index,
  serial: Serial,
  lowest: Serial,
  op: O,
): CommandRequest<O> {
  return { type: 'CommandRequest', client, session, serial, lowest, op };
}

/** `ReadRequest(c, n, op)`. */
export function readRequest<O>(client: string, serial: Serial, op: O): ReadRequest<O> {
  return { type: 'ReadRequest', client, serial, op };
}

/** `RegisterReply(c, i)`. */
export function registerReply(client: string, session: Index): RegisterReply {
  return { type: 'RegisterReply', client, session };
}

/** `Answer(c, n, r)`. */
export function answer<R>(client: string, serial: Serial, response: R): Answer<R> {
  return { type: 'Answer', client, serial, response };
}

/** `SessionExpired(c, i)`. */
export function sessionExpired(client: string, session: Index): SessionExpired {
  return { type: 'SessionExpired', client, session };
}

/** `EntryOf(m, t)`: the log entry for a request, stamped with the leader's time. */
export function EntryOf<O>(m: LoggedRequest<O>, time: Time): Entry<O> {
  if (m.type === 'RegisterRequest') return { type: 'register', client: m.client, time };
  const { client, session, serial, lowest, op } = m;
  return { type: 'command', client, time, session, serial, lowest, op };
}
