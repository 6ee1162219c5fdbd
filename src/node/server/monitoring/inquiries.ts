import { answer, readRequest } from '../../../client/index.ts';
import { read } from '../../../core/index.ts';
import type { GroupMessage, Send } from '../world/messages.ts';
import type { Cancel } from '../world/world.ts';
import { CAUSES, type Leadership } from './history.ts';

/**
 * Asks another server for its state in a group. Unlike a report, the answer proves that the server
 * was up after the question was asked.
 *
 * An inquiry is a read with a special client name.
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
  const unheard = read.list(read.text)(read.peek(x, 'unheard')) ?? [];
  return {
    leadership,
    commit,
    applied,
    last,
    obstacle,
    unheard,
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
  /** By client name. */
  private readonly asked: Map<string, (standing?: Standing) => void> = new Map();
  private count = 0;

  constructor(p: InquiryParts) {
    this.p = p;
    this.prefix = `${p.client}.${INQUIRY}.`;
  }

  ask(group: number, to: string, told: (standing?: Standing) => void): Cancel {
    const client = `${this.prefix}${++this.count}`;
    this.asked.set(client, told);
    this.p.send(to, { kind: 'request', group, request: readRequest(client, SERIAL, INQUIRY) });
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
    if (message.kind !== 'reply') return false;
    const { reply } = message;
    if (reply.type !== 'Answer' || reply.serial !== SERIAL || !reply.client.startsWith(this.prefix))
      return false;
    this.asked.get(reply.client)?.(standingIn(reply.response));
    this.asked.delete(reply.client);
    return true;
  }
}
