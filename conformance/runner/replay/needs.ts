/** Says what it takes to find the difference of a saved trace again, besides its recorded steps. */
import type { RecordedTrace } from '../../traces/index.ts';

/**
 * The traces of 0.6.0 and earlier releases lack `needs`, and tell it only in their description.
 * These words are those of the old files, so they must not follow the messages.
 */
const OLD_SEARCH = 'If that is right, start it with `world.calls`';
const OLD_RACE = 'in a race, ';

export function needsOf({ needs, moves, description = '' }: RecordedTrace): RecordedTrace['needs'] {
  if (needs !== undefined) return needs;
  if (description.endsWith(OLD_SEARCH)) return 'search';
  return moves !== undefined || description.startsWith(OLD_RACE) ? 'races' : undefined;
}
