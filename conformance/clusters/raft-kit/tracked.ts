/** What the kit knows about one node during a run. */
import type { Fields } from '../../runner/index.ts';
import type { Message } from './events.ts';
import type { Feature } from './nodes.ts';
import { UNSTARTED, type View } from './view.ts';

export class Tracked {
  view: View = UNSTARTED;
  /** The JSON from which `view` was made. */
  variables: Fields | undefined;
  /**
   * The last view outside a pause. Only this view is judged, because a paused node may be half
   * updated.
   */
  settled: View = UNSTARTED;
  /** If the log is guessed, the last judged view. */
  certain: View = UNSTARTED;
  replicated = 0;
  paused = 0;
  isOverlapping = false;
  nextTimer: number = Number.POSITIVE_INFINITY;
  supports: readonly Feature[] = [];
  /** The messages to this node, from each sender. */
  readonly inboxes: readonly Message[][];

  constructor(names: readonly string[]) {
    this.inboxes = names.map(() => []);
  }
}
