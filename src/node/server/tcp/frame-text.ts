/**
 * The text of a frame is a list of items in JSON. If the last item is a part of a large message,
 * the part's text follows the JSON on a new line, because escaping and parsing it took a tenth of a
 * server's time.
 */

import { propertiesOf } from '../../../core/assert.ts';
import { parsed } from '../../../core/json.ts';
import type { WireItem } from '../world/envelope.ts';

/** UTF-8 cannot encode half of a surrogate pair, so only JSON can carry one. */
const LONE_SURROGATE = /\p{Surrogate}/u;

/** Only for a peer that takes signals. */
export function frameTextOf(items: readonly WireItem[]): string {
  const last = items.at(-1);
  if (last?.kind !== 'part' || LONE_SURROGATE.test(last.text)) return JSON.stringify(items);
  return `${JSON.stringify(items.with(-1, { ...last, text: '' }))}\n${last.text}`;
}

/** Returns data that is not validated yet, or `undefined` if the text is invalid. */
export function parseFrameText(text: string): unknown {
  const end = text.indexOf('\n');
  if (end < 0) return parsed(text);
  const items = parsed(text.slice(0, end));
  if (!Array.isArray(items)) return undefined;
  const last = propertiesOf(items.at(-1));
  return last.kind === 'part' && last.text === ''
    ? items.with(-1, { ...last, text: text.slice(end + 1) })
    : undefined;
}
