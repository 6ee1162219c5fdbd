import type { Outgoing, Replica } from './replica.ts';

/** The number of acknowledgements to remember for each server. */
const MAX_KEPT = 1024;

/**
 * Drops the entries that their receiver has acknowledged. MultiPaxos resends an open slot to all
 * replicas, and answers a request for one missing slot with the following slots too.
 */
export class Acknowledged {
  private readonly replica: Replica;
  /** The names of the payloads that each server has, oldest first. */
  private readonly names: Map<string, Set<string>> = new Map();

  constructor(replica: Replica) {
    this.replica = replica;
  }

  /** Call it for each message that the protocol has handled. */
  heard(from: string, m: unknown): void {
    const name = this.replica.acknowledgedBy(m);
    if (name === undefined) return;
    const names = (this.names.get(from) ?? new Set<string>()).add(name);
    this.names.set(from, names.size < 2 * MAX_KEPT ? names : new Set([...names].slice(-MAX_KEPT)));
  }

  forget(server: string): void {
    this.names.delete(server);
  }

  /**
   * Filters the messages of one step. The entry that a server has asked for is always sent, because
   * the server may have lost its disk.
   */
  needed(messages: readonly Outgoing[]): readonly Outgoing[] {
    if (this.names.size === 0) return messages;
    const requested = messages.find(({ missed }) => missed !== undefined);
    const isKnown = ({ to, m }: Outgoing): boolean =>
      this.names.get(to)?.has(this.replica.payloadOf(m)?.name ?? '') === true;
    return messages.filter((message) => message === requested || !isKnown(message));
  }
}
