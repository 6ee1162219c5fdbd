import { at, insert, none, type Observer } from '../core/index.ts';
import type {
  Answered,
  Client,
  ClientAction,
  ClientHistory,
  ClientSystem,
  Serial,
} from './types.ts';

/** The history variables of ClientSessions.tla. Only properties read them; no process does. */

/** The history's part of ClientSessions!Init. */
export function initHistory(): ClientHistory {
  return { asked: none(), answers: none() };
}

/** Returns the state of a client. Throws if the name does not belong to a client. */
export function clientOf(s: ClientSystem, name: string): Client {
  const found = at(s.processes, name);
  if (found.role !== 'client') throw new Error(`${name} is no client`);
  return found;
}

/**
 * ClientSessions!Ask: records a new operation, which must be ordered after every response that any
 * client has received so far.
 */
function Ask(h: ClientHistory, client: string, serial: Serial): ClientHistory {
  const after = h.answers.reduce((most, a) => Math.max(most, a.response), 0);
  return { ...h, asked: insert(h.asked, { client, serial, after }) };
}

/**
 * The history's part of ClientSessions!ReceiveAnswer: records an answer if the client was waiting
 * for it.
 */
function remember(h: ClientHistory, before: Client, a: Answered): ClientHistory {
  if (!before.outstanding.some((o) => o.serial === a.serial)) return h;
  const answers = insert(h.answers, a);
  return answers === h.answers ? h : { ...h, answers };
}

/** Maintains the history variables for the whole system. */
export const clientObserver: Observer<ClientSystem, ClientAction, ClientHistory> = {
  init: initHistory,
  next: (h, before, action) => {
    switch (action.type) {
      case 'SendCommand':
      case 'SendRead':
        return Ask(h, action.c, clientOf(before, action.c).next);
      case 'ReceiveAnswer': {
        const { client, serial, response } = action.m;
        return remember(h, clientOf(before, action.c), { client, serial, response });
      }
      default:
        return h;
    }
  },
};
