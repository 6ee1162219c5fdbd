import { at, compare } from '../core/index.ts';
import { clientOf } from './history.ts';
import { sessionOf } from './sessions.ts';
import {
  type Answered,
  CLUSTER,
  type ClientModelConfig,
  type Cluster,
  type Entry,
  type Machine,
  type ObservedClients,
  type Op,
  type Session,
} from './types.ts';

/**
 * An invariant of spec/client/ClientSessions.tla. The properties from EventualReply on are checked
 * only in the specification.
 */

export type Invariant = (c: ClientModelConfig, s: ObservedClients) => boolean;

/** A property of a step, from `s` to `t`. */
export type StepProperty = (
  c: ClientModelConfig,
  s: ObservedClients,
  t: ObservedClients,
) => boolean;

function clusterOf(s: ObservedClients): Cluster {
  const found = at(s.processes, CLUSTER);
  if (found.role !== 'cluster') throw new Error('the log is a client');
  return found;
}

const isUpTo = (x: number, most: number, least = 0): boolean =>
  Number.isInteger(x) && x >= least && x <= most;

/** ClientSessions!Entries: returns true if the entry is well formed for this model. */
function isEntry(c: ClientModelConfig, e: Entry<Op>): boolean {
  if (!c.clients.includes(e.client) || !c.time.includes(e.time)) return false;
  if (e.type === 'register') return true;
  const all = c.clients.flatMap((x) => [
    ...(c.bounds.writes[x] ?? []),
    ...(c.bounds.reads[x] ?? []),
  ]);
  const known = [e.serial, e.lowest, e.op.number].every((n) => all.includes(n));
  return known && isUpTo(e.session, c.bounds.maxLog, 1) && c.clients.includes(e.op.client);
}

function isMachine(
  c: ClientModelConfig,
  m: Machine<readonly Op[], number>,
  applied: number,
): boolean {
  const isTime = (t: number): boolean => t === 0 || c.time.includes(t);
  const isSession = (x: Session<number>): boolean =>
    isUpTo(x.id, c.bounds.maxLog) &&
    x.lowest >= 0 &&
    isTime(x.active) &&
    x.responses.every((r) => isUpTo(r.response, c.bounds.maxLog));
  return isTime(m.time) && m.value.length <= applied && Object.values(m.sessions).every(isSession);
}

/** Entries, indexes, times and serial numbers are within the model's bounds. */
export const TypeOK: Invariant = (c, s) => {
  const { log, suffix, leader, applied, machine } = clusterOf(s);
  const entries = [...log, ...suffix];
  const logOK =
    entries.length <= c.bounds.maxLog &&
    entries.every((e) => isEntry(c, e)) &&
    c.servers.includes(leader);
  const serversOK = c.servers.every(
    (x) => isUpTo(at(applied, x), log.length) && isMachine(c, at(machine, x), at(applied, x)),
  );
  const clientsOK = c.clients.every((name) => {
    const { session, next, outstanding } = clientOf(s, name);
    const known = [...(c.bounds.writes[name] ?? []), ...(c.bounds.reads[name] ?? [])];
    const used = Array.from({ length: next - 1 }, (_, n) => n + 1);
    return isUpTo(session, log.length) &&
      used.every((n) => known.includes(n)) &&
      outstanding.length <= c.window
      ? outstanding.every((o) => used.includes(o.serial))
      : false;
  });
  return logOK && serversOK && clientsOK;
};

/** No server ever executes an operation twice. */
export const AtMostOnceApplied: Invariant = (c, s) =>
  c.servers.every((x) => {
    const { value } = at(clusterOf(s).machine, x);
    return value.every((op, j) => value.every((other, k) => j === k || compare(op, other) !== 0));
  });

/** ClientSessions!AllAnswers: the answers to commands that have been received or are in flight. */
function AllAnswers(c: ClientModelConfig, s: ObservedClients): readonly Answered[] {
  const inFlight = s.network.flatMap((m) => (m.type === 'Answer' ? [m] : []));
  return [...s.history.answers, ...inFlight].filter(
    (a) => c.bounds.writes[a.client]?.includes(a.serial) === true,
  );
}

/**
 * All answers to one command are equal, including the answers stored in any server's session table.
 */
export const SameSerialSameResponse: Invariant = (c, s) => {
  const all = AllAnswers(c, s);
  return all.every((a) => {
    const agrees = all.every(
      (b) => a.client !== b.client || a.serial !== b.serial || a.response === b.response,
    );
    const kept = c.servers.flatMap(
      (x) => sessionOf(at(clusterOf(s).machine, x), a.client).responses,
    );
    return agrees && kept.every((r) => r.serial !== a.serial || r.response === a.response);
  });
};

/**
 * An answered command is never lost. Every state machine that has advanced far enough contains it
 * at the position in the answer.
 */
export const AnsweredIsApplied: Invariant = (c, s) =>
  AllAnswers(c, s).every(({ client, serial, response }) =>
    c.servers.every((x) => {
      const { value } = at(clusterOf(s).machine, x);
      return (
        value.length < response || compare(value[response - 1], { client, number: serial }) === 0
      );
    }),
  );

/**
 * Servers that have applied the same entries agree on everything: the sessions, the time, the
 * value.
 */
export const SessionAgreement: Invariant = (c, s) => {
  const { applied, machine } = clusterOf(s);
  return c.servers.every((x) =>
    c.servers.every((y) => {
      if (at(applied, x) !== at(applied, y)) return true;
      const m = at(machine, x);
      const n = at(machine, y);
      const agree = c.clients.every(
        (client) => compare(sessionOf(m, client), sessionOf(n, client)) === 0,
      );
      return agree && m.time === n.time && compare(m.value, n.value) === 0;
    }),
  );
};

/**
 * An operation that starts after another was answered is ordered after it. A read may see the same
 * state as the earlier operation.
 */
export const Linearizable: Invariant = (c, s) =>
  s.history.answers.every((a) =>
    s.history.asked.every((q) => {
      if (a.client !== q.client || a.serial !== q.serial) return true;
      return c.bounds.writes[a.client]?.includes(a.serial) === true
        ? a.response > q.after
        : a.response >= q.after;
    }),
  );

/** A client's session was registered by that client. */
export const SessionIsOwn: Invariant = (c, s) =>
  c.clients.every((name) => {
    const { session } = clientOf(s, name);
    const entry = clusterOf(s).log[session - 1];
    return session === 0 || (entry?.type === 'register' && entry.client === name);
  });

/** Every answer in flight belongs to an operation that its client requested. */
export const AnswersWereAsked: Invariant = (_, s) =>
  s.network.every(
    (m) =>
      m.type !== 'Answer' ||
      s.history.asked.some((q) => q.client === m.client && q.serial === m.serial),
  );

/**
 * No command occurs twice in the log. This holds if the leader refuses duplicates and no session
 * expires.
 */
export const LogHasNoDuplicates: Invariant = (_, s) => {
  const { log, suffix } = clusterOf(s);
  const commands = [...log, ...suffix].flatMap((e) => (e.type === 'command' ? [e] : []));
  return commands.every((e, j) =>
    commands.every((f, k) => j === k || e.client !== f.client || e.serial !== f.serial),
  );
};

/** A client's serial number never decreases, even across a crash. */
export const MonotonicSerial: StepProperty = (c, s, t) =>
  c.clients.every((x) => clientOf(t, x).next >= clientOf(s, x).next);

/**
 * While a server remains the leader, it removes no entry from its log and its applied index never
 * decreases.
 */
export const LeaderForgetsNothing: StepProperty = (_, s, t) => {
  const before = clusterOf(s);
  const after = clusterOf(t);
  if (after.leader !== before.leader) return true;
  const entries = [...after.log, ...after.suffix];
  const isKept = [...before.log, ...before.suffix].every((e, n) => compare(e, entries[n]) === 0);
  return isKept && at(after.applied, after.leader) >= at(before.applied, before.leader);
};

/** The invariants by name, in the order of the specification. */
export const invariants: Readonly<Record<string, Invariant>> = {
  TypeOK,
  AtMostOnceApplied,
  SameSerialSameResponse,
  AnsweredIsApplied,
  SessionAgreement,
  Linearizable,
  SessionIsOwn,
  AnswersWereAsked,
  LogHasNoDuplicates,
};

/** The step properties by name. */
export const stepProperties: Readonly<Record<string, StepProperty>> = {
  MonotonicSerial,
  LeaderForgetsNothing,
};
