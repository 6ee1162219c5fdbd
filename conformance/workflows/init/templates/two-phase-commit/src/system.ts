/** All processes and the network between them, for a model checker or a test. */
import {
  Abort,
  Commit,
  type Coordinator,
  CountYes,
  idle,
  LearnAbort,
  LearnCommit,
  type MessageType,
  Prepare,
  Restart,
  type Step,
  type Vote,
  VoteNo,
  VoteYes,
} from './two-phase-commit.ts';

export interface Message {
  readonly type: MessageType;
  /** The participant that sent it; the coordinator's messages have none. */
  readonly from?: string;
}

export interface System {
  readonly votes: Readonly<Record<string, Vote>>;
  readonly coordinator: Coordinator;
  /** Every message ever sent: it may arrive late, twice, or never. */
  readonly network: readonly Message[];
}

/** What the coordinator does, and what participant `p` does. */
export type Action =
  | { readonly type: 'Prepare' | 'Commit' | 'Abort' | 'Restart' }
  | {
      readonly type: 'CountYes' | 'VoteYes' | 'VoteNo' | 'LearnCommit' | 'LearnAbort';
      readonly p: string;
    };

export function start(participants: readonly string[]): System {
  return {
    votes: Object.fromEntries(participants.map((p) => [p, 'working'])),
    coordinator: idle,
    network: [],
  };
}

/** Everything that could happen. The actions decide whether it can. */
export function actions(participants: readonly string[]): readonly Action[] {
  const alone = (['Prepare', 'Commit', 'Abort', 'Restart'] as const).map((type) => ({ type }));
  const each = ['CountYes', 'VoteYes', 'VoteNo', 'LearnCommit', 'LearnAbort'] as const;
  return [...alone, ...each.flatMap((type) => participants.map((p) => ({ type, p })))];
}

export function next(participants: readonly string[], s: System, a: Action): System | undefined {
  const sent = (type: MessageType, from?: string): boolean =>
    s.network.some((m) => m.type === type && m.from === from);
  switch (a.type) {
    case 'Prepare':
      return coordinated(s, Prepare(s.coordinator));
    case 'Commit':
      return coordinated(s, Commit(participants, s.coordinator));
    case 'Abort':
      return coordinated(s, Abort(s.coordinator));
    case 'Restart':
      return coordinated(s, Restart(s.coordinator));
    case 'CountYes':
      return sent('yes', a.p) ? coordinated(s, CountYes(s.coordinator, a.p)) : undefined;
    case 'VoteYes':
      return sent('prepare') ? voted(s, a.p, VoteYes) : undefined;
    case 'VoteNo':
      return voted(s, a.p, VoteNo);
    case 'LearnCommit':
      return sent('commit') ? voted(s, a.p, LearnCommit) : undefined;
    case 'LearnAbort':
      return sent('abort') ? voted(s, a.p, LearnAbort) : undefined;
  }
}

function coordinated(s: System, step: Step<Coordinator> | undefined): System | undefined {
  if (step === undefined) return undefined;
  return { ...s, coordinator: step.state, network: withMessage(s.network, step.send) };
}

function voted(
  s: System,
  p: string,
  action: (vote: Vote) => Step<Vote> | undefined,
): System | undefined {
  const vote = s.votes[p];
  const step = vote === undefined ? undefined : action(vote);
  if (step === undefined) return undefined;
  return {
    ...s,
    votes: { ...s.votes, [p]: step.state },
    network: withMessage(s.network, step.send, p),
  };
}

/** Sorts the messages, so that two systems in the same state are equal as data. */
function withMessage(
  network: readonly Message[],
  type: MessageType | undefined,
  from?: string,
): readonly Message[] {
  if (type === undefined || network.some((m) => m.type === type && m.from === from)) return network;
  const key = (m: Message): string => `${m.type} ${m.from ?? ''}`;
  return [...network, from === undefined ? { type } : { type, from }].sort((a, b) =>
    key(a) < key(b) ? -1 : 1,
  );
}
