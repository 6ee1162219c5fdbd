/**
 * A passing test prints no verdict. These warnings repeat the parts of one that the code or the
 * trace has caused, and not the binding, because each may hide a bug.
 */
import { isLive } from '../adapters/binding/binding.ts';
import { IDLE_TIMER, WAITING_CALLS } from '../adapters/scheduler/seen.ts';
import type { AnyBinding } from '../compare/binding.ts';
import type { LiveSummary } from '../compare/result.ts';
import { INFERRED } from './plain-node.ts';

export function blindSpots(binding: AnyBinding, live: LiveSummary | undefined): readonly string[] {
  if (!isLive(binding) || live === undefined) return [];
  const { notCompared, limits, notTried = [] } = live;
  const found: string[] = [];
  if (binding.live.omit === undefined && notCompared.length > 0)
    found.push(
      `not compared, because \`read\` leaves it out: ${notCompared.join(', ')}. If that is no bug, add \`omit: ${JSON.stringify(notCompared)}\` to the binding`,
    );
  if (limits?.includes(INFERRED))
    found.push(
      `${INFERRED}. Swapped actions or arguments would pass, unless \`actionOf\` names them`,
    );
  for (const text of notTried.filter((one) => one.startsWith(WAITING_CALLS)))
    found.push(`not tried: ${text}. A call that never returns would pass`);
  for (const text of notTried.filter((one) => one.endsWith(IDLE_TIMER)))
    found.push(
      `not tried: ${text}. What it does is unchecked until a step calls \`world.advance\``,
    );
  return found.map((text) => `${binding.protocol}: ${text}`);
}
