/**
 * Two-phase commit as two reducers. Each takes a node's state and an event, and returns its next
 * state and the messages to send, or undefined if it ignores the event. Save the state before you
 * send them.
 */

export interface Message {
  readonly type: 'prepare' | 'yes' | 'no' | 'commit' | 'abort';
  readonly from: string;
}

export interface Result<S> {
  readonly state: S;
  readonly messages: readonly Message[];
}

export interface Participant {
  readonly id: string;
  readonly vote: 'working' | 'prepared' | 'committed' | 'aborted';
}

/** A participant refuses if it cannot commit, or has lost patience. */
export type ParticipantEvent = Message | { readonly type: 'refuse' };

export function newParticipant(id: string): Participant {
  return { id, vote: 'working' };
}

export function participant(
  s: Participant,
  event: ParticipantEvent,
): Result<Participant> | undefined {
  switch (event.type) {
    case 'prepare':
      if (s.vote !== 'working') return undefined;
      return { state: { ...s, vote: 'prepared' }, messages: [{ type: 'yes', from: s.id }] };
    case 'refuse':
      // After its yes, a participant is bound by the coordinator's decision.
      if (s.vote !== 'working') return undefined;
      return { state: { ...s, vote: 'aborted' }, messages: [{ type: 'no', from: s.id }] };
    case 'commit':
      if (s.vote !== 'prepared') return undefined;
      return { state: { ...s, vote: 'committed' }, messages: [] };
    case 'abort':
      if (s.vote === 'committed') return undefined;
      return { state: { ...s, vote: 'aborted' }, messages: [] };
    default:
      return undefined;
  }
}

export interface Coordinator {
  readonly id: string;
  readonly participants: readonly string[];
  readonly decision: 'none' | 'commit' | 'abort';
  /** The participants that have voted yes. Only this is not on disk. */
  readonly ready: readonly string[];
}

export type CoordinatorEvent = Message | { readonly type: 'begin' | 'timeout' };

export function newCoordinator(id: string, participants: readonly string[]): Coordinator {
  return { id, participants, decision: 'none', ready: [] };
}

export function restart(s: Coordinator): Coordinator {
  return { ...s, ready: [] };
}

export function coordinator(
  s: Coordinator,
  event: CoordinatorEvent,
): Result<Coordinator> | undefined {
  if (s.decision !== 'none') return undefined;
  switch (event.type) {
    case 'begin':
      return { state: s, messages: [{ type: 'prepare', from: s.id }] };
    case 'yes':
      return countYes(s, event.from);
    case 'no':
    case 'timeout':
      return decide(s, 'abort');
    default:
      return undefined;
  }
}

function countYes(s: Coordinator, from: string): Result<Coordinator> | undefined {
  if (s.ready.includes(from)) return undefined;
  const state = { ...s, ready: [...s.ready, from].sort() };
  const isUnanimous = state.ready.length === s.participants.length;
  return isUnanimous ? decide(state, 'commit') : { state, messages: [] };
}

function decide(s: Coordinator, decision: 'commit' | 'abort'): Result<Coordinator> {
  return { state: { ...s, decision }, messages: [{ type: decision, from: s.id }] };
}
