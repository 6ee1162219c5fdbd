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

/** Ends a frame after each packet, because the receiver sees a frame only when it is complete. */
export function framesOf(items: readonly WireItem[]): readonly (readonly WireItem[])[] {
  const frames: WireItem[][] = [];
  let start = 0;
  for (let end = 1; end <= items.length; end++) {
    const kind = items[end - 1]?.kind;
    if (kind !== 'bundle' && kind !== 'part' && end < items.length) continue;
    frames.push(items.slice(start, end));
    start = end;
  }
  return frames;
}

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
