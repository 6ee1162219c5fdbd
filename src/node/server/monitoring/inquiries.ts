import { answer, readRequest } from '../../../client/index.ts';
import { read } from '../../../core/index.ts';
import type { GroupMessage, Send } from '../world/messages.ts';
import type { Cancel } from '../world/world.ts';
import { CAUSES, type Leadership } from './history.ts';

/**
 * Asks another server for its state in a group. Unlike a report, the answer proves that the server
 * was up after the question was asked.
 *
 * An inquiry is a read with a special client name. A release before 0.2.0 treats it as a client's
 * read: a leader answers it, and a follower refuses it and names its leader.
 */

/** A server's state in one group. */
export interface Standing {
  readonly leadership: Leadership;
  readonly commit: number;
  readonly applied: number;
  readonly last: number;
  /** Why the server could not take over as leader now, as in "is stopping". */
  readonly obstacle?: string | undefined;
  readonly isStopping: boolean;
  /** The other voters that have sent no recent report. */
  readonly unheard: readonly string[];
  /** See `SnapshotStatus`. */
  readonly withheldFrom: readonly string[];
}

/** The answer to an inquiry. An earlier release reveals only the leader that it knows. */
export interface Heard {
  readonly leader: string | undefined;
  readonly standing?: Standing;
}

const INQUIRY = 'lockstep:inquiry';
/** Clients number their reads from 1. */
const SERIAL = 0;

function leadershipIn(x: unknown): Leadership | undefined {
  const [term, since] = ['term', 'since'].map((field) => read.index(read.peek(x, field)));
  const [leader, reason = ''] = ['leader', 'reason'].map((field) => read.text(read.peek(x, field)));
  const cause = CAUSES.find((known) => known === read.peek(x, 'cause')) ?? 'unknown';
  return term === undefined || since === undefined
    ? undefined
    : { leader, term, since, cause, reason };
}

function standingIn(x: unknown): Standing | undefined {
  const leadership = leadershipIn(read.peek(x, 'leadership'));
  const [commit, applied, last] = ['commit', 'applied', 'last'].map((field) =>
    read.index(read.peek(x, field)),
  );
  if (
    leadership === undefined ||
    commit === undefined ||
    applied === undefined ||
    last === undefined
  )
    return undefined;
  const obstacle = read.text(read.peek(x, 'obstacle'));
  const [unheard = [], withheldFrom = []] = ['unheard', 'withheldFrom'].map((field) =>
    read.list(read.text)(read.peek(x, field)),
  );
  return {
    leadership,
    commit,
    applied,
    last,
    obstacle,
    unheard,
    withheldFrom,
    isStopping: read.peek(x, 'isStopping') === true,
  };
}

interface InquiryParts {
  /** A client name that was never used before. */
  readonly client: string;
  readonly standing: (group: number) => Standing | undefined;
  readonly send: Send;
}

export class Inquiries {
  private readonly p: InquiryParts;
  private readonly prefix: string;
  /** By client name, because a refusal carries no serial number. */
  private readonly asked: Map<string, (heard?: Heard) => void> = new Map();
  private count = 0;

  constructor(p: InquiryParts) {
    this.p = p;
    this.prefix = `${p.client}.${INQUIRY}.`;
  }

  /**
   * @param probe a read that every release of the application can decode. Without it, ask only
   *   servers that send reports.
   */
  ask(group: number, to: string, told: (heard?: Heard) => void, probe: unknown = INQUIRY): Cancel {
    const client = `${this.prefix}${++this.count}`;
    this.asked.set(client, told);
    this.p.send(to, { kind: 'request', group, request: readRequest(client, SERIAL, probe) });
    return () => void this.asked.delete(client);
  }

  /** Ends the open inquiries without an answer. */
  abandon(): void {
    for (const told of this.asked.values()) told();
  }

  /** Handles the message if it is an inquiry or its answer, and returns whether it was. */
  heard(from: string, message: GroupMessage): boolean {
    const { group } = message;
    if (message.kind === 'request') {
      const { request } = message;
      if (
        request.type !== 'ReadRequest' ||
        request.serial !== SERIAL ||
        !request.client.includes(INQUIRY)
      )
        return false;
      const standing = this.p.standing(group);
      if (standing !== undefined)
        this.p.send(from, {
          kind: 'reply',
          group,
          reply: answer(request.client, SERIAL, standing),
        });
      return true;
    }
    if (message.kind === 'refusal')
      return (
        message.client.startsWith(this.prefix) &&
        this.tell(message.client, { leader: message.leader })
      );
    if (message.kind !== 'reply') return false;
    const { reply } = message;
    if (reply.type !== 'Answer' || reply.serial !== SERIAL || !reply.client.startsWith(this.prefix))
      return false;
    const standing = standingIn(reply.response);
    return this.tell(
      reply.client,
      standing === undefined ? { leader: from } : { leader: standing.leadership.leader, standing },
    );
  }

  private tell(client: string, heard: Heard): true {
    this.asked.get(client)?.(heard);
    this.asked.delete(client);
    return true;
  }
}
