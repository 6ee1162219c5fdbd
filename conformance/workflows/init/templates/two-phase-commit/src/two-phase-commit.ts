/**
 * The actions of spec/TwoPhaseCommit.tla: one function for each, with its name, and a line for each
 * condition. A function gets what its process knows, and returns what it knows next and what it
 * sends, or undefined if the action is not possible. What an action needs in the network
 * (`Msg(...) \in msgs`) is up to the caller, who delivers it.
 */

export type Vote = 'working' | 'prepared' | 'committed' | 'aborted';

/** A coordinator: its decision is on disk before a message leaves, the votes are in memory. */
export interface Coordinator {
  readonly decision: 'none' | 'commit' | 'abort';
  readonly ready: readonly string[];
}

export type MessageType = 'prepare' | 'yes' | 'no' | 'commit' | 'abort';

export interface Step<S> {
  readonly state: S;
  readonly send?: MessageType;
}

export const idle: Coordinator = { decision: 'none', ready: [] };

export function Prepare(s: Coordinator): Step<Coordinator> | undefined {
  if (s.decision !== 'none') return undefined;
  return { state: s, send: 'prepare' };
}

export function VoteYes(s: Vote): Step<Vote> | undefined {
  if (s !== 'working') return undefined;
  return { state: 'prepared', send: 'yes' };
}

/** Until it has voted yes a participant is free to abort; after that it is bound. */
export function VoteNo(s: Vote): Step<Vote> | undefined {
  if (s !== 'working') return undefined;
  return { state: 'aborted', send: 'no' };
}

export function CountYes(s: Coordinator, from: string): Step<Coordinator> | undefined {
  if (s.decision !== 'none') return undefined;
  if (s.ready.includes(from)) return { state: s };
  return { state: { ...s, ready: [...s.ready, from].sort() } };
}

export function Commit(
  participants: readonly string[],
  s: Coordinator,
): Step<Coordinator> | undefined {
  if (s.decision !== 'none') return undefined;
  if (!participants.every((p) => s.ready.includes(p))) return undefined;
  return { state: { ...s, decision: 'commit' }, send: 'commit' };
}

export function Abort(s: Coordinator): Step<Coordinator> | undefined {
  if (s.decision !== 'none') return undefined;
  return { state: { ...s, decision: 'abort' }, send: 'abort' };
}

export function LearnCommit(s: Vote): Step<Vote> | undefined {
  if (s !== 'prepared') return undefined;
  return { state: 'committed' };
}

export function LearnAbort(s: Vote): Step<Vote> | undefined {
  if (s !== 'working' && s !== 'prepared') return undefined;
  return { state: 'aborted' };
}

/** After a crash, the coordinator still has its decision, but no votes. */
export function Restart(s: Coordinator): Step<Coordinator> {
  return { state: { ...s, ready: [] } };
}
