import type { View } from './contract/runnable.ts';
import { electors } from './elections.ts';

/** Whether a server is a voter or a learner in this view. */
export function isMember(view: View, server: string): boolean {
  return view.learners.includes(server) || electors(view).includes(server);
}

/**
 * Tells removed servers of their removal. A leader sends only to members, so a removed follower
 * would otherwise run for election for ever. Before it sends the notice, the leader confirms that
 * it still leads and that the removal is committed.
 */
export class Outsiders {
  private readonly view: () => View;
  private readonly survey: (tell: () => void) => void;
  private readonly tell: (server: string) => void;
  /** For each server, the term in which a pending confirmation began. */
  private readonly asking: Map<string, number> = new Map();

  /**
   * @param survey calls back once leadership is confirmed and all earlier commits are applied, and
   *   never if that fails
   */
  constructor(
    view: () => View,
    survey: (tell: () => void) => void,
    tell: (server: string) => void,
  ) {
    [this.view, this.survey, this.tell] = [view, survey, tell];
  }

  /** Handles a protocol message from a server that may have been removed. */
  heard(from: string): void {
    const { role, term, last } = this.view();
    if (role !== 'leader' || isMember(this.view(), from) || this.asking.get(from) === term) return;
    this.asking.set(from, term);
    this.survey(() => {
      this.asking.delete(from);
      // The log up to `last` is committed, and so is the configuration in it.
      if (this.view().commit >= last && !isMember(this.view(), from)) this.tell(from);
    });
  }
}
