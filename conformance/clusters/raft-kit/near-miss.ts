/**
 * Turns a near miss into harm. A node that loses a committed entry usually does none, because most
 * of the others have the entry too. So the run is repeated with some of those others cut off just
 * before they get it. The loser then belongs to a bare majority.
 */
import type { Random } from '../../checker/index.ts';
import type { Cluster } from './cluster.ts';
import type { Event } from './events.ts';
import { commonLength } from './view.ts';

/** The steps to repeat, up to a loss. Undefined if the run has none. */
export function withFewerCopies(
  { events, committed, setup: { names } }: Cluster,
  random: Random,
): readonly Event[] | undefined {
  const loss = random.pick(
    events.filter(({ before, after }) => {
      if (after.log === before.log || before.state === 'Leader') return false;
      const held = commonLength(before.log, committed);
      // A correct node may lose an entry to a newer leader, although a still newer one commits it
      // (Figure 8).
      return (
        held > commonLength(after.log, committed) &&
        (after.log.at(-1)?.term ?? 0) <= (committed[held - 1]?.term ?? 0)
      );
    }),
  );
  if (loss === undefined) return undefined;

  const at = commonLength(loss.before.log, committed) - 1;
  const hasEntry = ({ after }: Event): boolean => after.log[at] === committed[at];
  const author = events.find(hasEntry)?.step.node;
  const cutOff = names.filter((name) => name !== author && name !== loss.step.node);
  while (2 * cutOff.length >= names.length) cutOff.splice(random.below(cutOff.length), 1);
  return events
    .slice(0, events.indexOf(loss) + 1)
    .filter((event) => !(cutOff.includes(event.step.node) && hasEntry(event)));
}
