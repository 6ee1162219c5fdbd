import { read } from '../core/index.ts';
import type { Terms } from './contract/runnable.ts';

/**
 * A pre-vote (Ongaro's dissertation, 9.6) for a protocol that has none. A replica runs for election
 * only after a quorum has said that it hears no leader either. So a replica that was cut off keeps
 * its term, and does not depose the leader when it returns. A poll only delays a timeout, which the
 * specifications allow at any time.
 */

/** These travel like messages of the protocol. */
export interface PollMessage {
  readonly type: 'Poll' | 'Support';
  readonly id: number;
  /** The term and the commit index of the replica that polls. */
  readonly term: number;
  readonly commit: number;
}

export function decodePoll(x: unknown): PollMessage | undefined {
  const type = read.peek(x, 'type');
  if (type !== 'Poll' && type !== 'Support') return undefined;
  const [id, term, commit] = ['id', 'term', 'commit'].map((name) => read.index(read.peek(x, name)));
  return id === undefined || term === undefined || commit === undefined
    ? undefined
    : { type, id, term, commit };
}

/** A replica's own poll. */
export class Poll {
  /** Empty unless the poll is open. It includes the replica itself. */
  supporters: readonly string[] = [];
  /**
   * Set if a supporter leads in a lower term. The replica then needs no quorum, because the voters
   * that it knows may be gone.
   */
  hasLeadersSupport = false;
  private question: PollMessage = { type: 'Poll', id: 0, term: 0, commit: 0 };

  get isOpen(): boolean {
    return this.supporters.length > 0;
  }

  /** @returns the message for the other servers */
  open(self: string, { term, commit }: Pick<PollMessage, 'term' | 'commit'>): PollMessage {
    this.supporters = [self];
    this.hasLeadersSupport = false;
    this.question = { type: 'Poll', id: this.question.id + 1, term, commit };
    return this.question;
  }

  /** Counts a reply, unless it answers an earlier poll. */
  count(from: string, { id, term }: PollMessage): void {
    const isCurrent = this.isOpen && id === this.question.id && term === this.question.term;
    if (isCurrent && !this.supporters.includes(from)) this.supporters = [...this.supporters, from];
  }

  /**
   * Takes note of a protocol message. Outside an election, one of a lower term comes from a leader,
   * unless it is late.
   */
  heard(from: string, { term, election }: Terms): void {
    const isFromLeader = election === undefined && term !== undefined && term < this.question.term;
    if (isFromLeader && this.supporters.includes(from)) this.hasLeadersSupport = true;
  }

  close(): void {
    this.supporters = [];
  }
}
