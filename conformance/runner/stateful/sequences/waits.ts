/**
 * The specification does not say when a waiting call returns. But if calls wait in a state after
 * one history, and none does after another, the code may have lost a waiter, and no variable would
 * show that.
 */
import { getOrCompute } from '../../../support/index.ts';
import type { Unchecked } from '../../notes/notes.ts';
import type { Action } from '../contract/contract.ts';
import type { Vertex } from './state-graph.ts';

export class Waits {
  /** The types of the calls that were waiting at the first visit of each vertex. */
  private readonly first: Map<Vertex, readonly string[]> = new Map();
  private readonly unseen: Set<string> = new Set();

  note(vertex: Vertex, waiting: readonly Action[]): void {
    const now = waiting.map(({ type }) => type);
    const before = getOrCompute(this.first, vertex, () => now);
    for (const type of [...before, ...now])
      if (before.includes(type) !== now.includes(type)) this.unseen.add(type);
  }

  unchecked(): readonly Unchecked[] {
    return [...this.unseen].map((type) => ({
      of: 'waiting',
      name: type,
      text: `whether every call of ${type} returns, because the same variables occur with and without a waiting call. Start it with \`world.calls\`, and let \`read\` return its status`,
    }));
  }
}
