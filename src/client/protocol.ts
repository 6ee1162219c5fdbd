import { mapOf, none, type Outcome, type Protocol } from '../core/index.ts';
import {
  AnswerDuplicate,
  AnswerRead,
  AppendEntry,
  Apply,
  Commit,
  DropDuplicate,
  Elect,
  InstallSnapshot,
  ReceiveAnswer,
  ReceiveExpired,
  ReceiveSession,
  Register,
  RestartClient,
  RestartServer,
  Retry,
  SendCommand,
  SendRead,
} from './actions.ts';
import { InitMachine } from './sessions.ts';
import {
  CLUSTER,
  type Client,
  type ClientConfig,
  type ClientInput,
  type ClientModelConfig,
  type Cluster,
  type ClusterInput,
  type Message,
  type Op,
  type ProcessDurable,
  type ProcessInput,
  type ProcessState,
  type StateMachine,
} from './types.ts';

/**
 * The checked system as a `Protocol`. Each client is a process, and the log with all its servers is
 * one more process.
 */

/**
 * A state machine that makes every execution visible. Each command appends itself to a list, and
 * the response is the list's length.
 */
export const list: StateMachine<readonly Op[], Op, number> = {
  init: none(),
  execute: (value, op) => ({ value: [...value, op], response: value.length + 1 }),
  query: (value) => value.length,
};

/** ClientSessions!Init for one process: an empty log, or a client that has sent nothing. */
export function init(c: ClientModelConfig, self: string): ProcessState {
  if (self !== CLUSTER) return RestartClient({ role: 'client', next: 1 });
  const machine = mapOf(c.servers, () => InitMachine(c));
  return {
    role: 'cluster',
    log: none(),
    leader: c.first,
    suffix: none(),
    applied: mapOf(c.servers, () => 0),
    machine,
  };
}

function isClientInput(i: ProcessInput): i is ClientInput {
  return [
    'Register',
    'SendCommand',
    'SendRead',
    'Retry',
    'ReceiveSession',
    'ReceiveAnswer',
    'ReceiveExpired',
  ].includes(i.type);
}

/** ClientSessions!Op: the client's next operation, which is identified by its serial number. */
function nextOp(self: string, s: Client): Op {
  return { client: self, number: s.next };
}

function clientStep(
  c: ClientConfig,
  self: string,
  s: Client,
  i: ClientInput,
): Outcome<Client, Message> {
  switch (i.type) {
    case 'Register':
      return Register(c, self, s);
    case 'SendCommand':
      return SendCommand(c, self, s, nextOp(self, s));
    case 'SendRead':
      return SendRead(c, self, s, nextOp(self, s));
    case 'Retry':
      return Retry(c, self, s, i.n);
    case 'ReceiveSession':
      return ReceiveSession(s, i.m);
    case 'ReceiveAnswer':
      return ReceiveAnswer(s, i.m);
    case 'ReceiveExpired':
      return ReceiveExpired(s, i.m);
  }
}

function clusterStep(c: ClientModelConfig, s: Cluster, i: ClusterInput): Outcome<Cluster, Message> {
  switch (i.type) {
    case 'AppendEntry':
      return AppendEntry(c, s, i.m, i.t);
    case 'AnswerDuplicate':
      return AnswerDuplicate(c, s, i.m);
    case 'DropDuplicate':
      return DropDuplicate(c, s, i.m);
    case 'AnswerRead':
      return AnswerRead(c, s, i.m, i.s);
    case 'Commit':
      return Commit(s);
    case 'Apply':
      return Apply(c, s, i.s);
    case 'InstallSnapshot':
      return InstallSnapshot(s, i.s, i.r);
    case 'Elect':
      return Elect(c, s, i.s, i.k);
    case 'RestartServer':
      return RestartServer(c, s, i.s);
  }
}

/** Takes one step of one process. An input for the other role is not enabled. */
export function step(
  c: ClientModelConfig,
  self: string,
  s: ProcessState,
  i: ProcessInput,
): Outcome<ProcessState, Message> {
  if (isClientInput(i)) return s.role === 'client' ? clientStep(c, self, s, i) : undefined;
  return s.role === 'cluster' ? clusterStep(c, s, i) : undefined;
}

/**
 * The state that must be on disk before a step's messages are sent. A client stores its serial
 * number; the cluster keeps everything.
 */
export function durable(s: ProcessState): ProcessDurable {
  return s.role === 'client' ? { role: s.role, next: s.next } : s;
}

/**
 * Restarts a process from its durable state. The cluster as a whole never crashes; `RestartServer`
 * restarts a single server.
 */
export function restart(_: ClientModelConfig, __: string, d: ProcessDurable): ProcessState {
  return d.role === 'client' ? RestartClient(d) : d;
}

/** The protocol's four functions, for a driver or a system. */
export const protocol: Protocol<
  ClientModelConfig,
  ProcessState,
  ProcessInput,
  Message,
  ProcessDurable
> = { init, step, durable, restart };

/**
 * Chooses the server that a client tries next, after `asked` has timed out or denied being the
 * leader. It follows a hint that names another known server, and otherwise goes round the list.
 */
export function NextServer(
  servers: readonly string[],
  asked: string | undefined,
  hint?: string,
): string | undefined {
  if (hint !== undefined && hint !== asked && servers.includes(hint)) return hint;
  return asked === undefined ? servers[0] : servers[(servers.indexOf(asked) + 1) % servers.length];
}
