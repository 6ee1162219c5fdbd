import type { View } from './contract/runnable.ts';
import { electors } from './elections.ts';

/** Does a server take part, as far as a replica knows? */
export function isMember(view: View, server: string): boolean {
  return view.learners.includes(server) || electors(view).includes(server);
}

/**
 * A leader speaks to members alone, so a follower that is removed hears of nothing: it takes itself for a member, and stands for election for
 * ever. When it does, the leader tells it. One that is only behind is a member, and is never told: the leader makes sure that it still leads,
 * and that the configuration without that server is committed.
 */
export class Outsiders {
  private readonly view: () => View;
  private readonly survey: (tell: () => void) => void;
  private readonly tell: (server: string) => void;
  /** By server: the term in which the leader began to make sure, and is not sure yet. */
  private readonly asking: Map<string, number> = new Map();

  /** @param survey calls back when this server surely leads, and has applied what was committed before; otherwise never */
  constructor(view: () => View, survey: (tell: () => void) => void, tell: (server: string) => void) {
    [this.view, this.survey, this.tell] = [view, survey, tell];
  }

  /** A server has sent a message of the protocol. */
  heard(from: string): void {
    const { role, term, last } = this.view();
    if (role !== 'leader' || this.isMember(from) || this.asking.get(from) === term) return;
    this.asking.set(from, term);
    this.survey(() => {
      this.asking.delete(from);
      // What was in the log at that time is committed, and with it the configuration.
      if (this.view().commit >= last && !this.isMember(from)) this.tell(from);
    });
  }

  private isMember(server: string): boolean {
    return isMember(this.view(), server);
  }
}
