import { expect, it } from 'vitest';
import { frameTextOf, parseFrameText } from '../../../../../src/node/server/tcp/frame-text.ts';
import type { WireItem } from '../../../../../src/node/server/world/envelope.ts';

const part = (text: string): WireItem => ({
  kind: 'part',
  number: 0,
  queuedAt: 0,
  length: text.length,
  name: 'a\n',
  index: 0,
  count: 2,
  text,
});

it.each(['', '\n', 'a\r\n"b"\\\0', '\ufeff漢😀', 'a\ud83d', '\ude00\n'])(
  'the part %j passes through UTF-8 unchanged',
  (text) => {
    const items: WireItem[] = [{ kind: 'protocol', group: 0, m: text }, part(text)];
    for (const frame of [items, items.toReversed()])
      expect(parseFrameText(Buffer.from(frameTextOf(frame)).toString())).toEqual(frame);
  },
);

it('the text of a part is not escaped', () => {
  expect(frameTextOf([part('"😀"')])).toContain('\n"😀"');
});

it.each(['', '{}', '[]', '[null]', '[{"kind":"probe","sentAt":0}]', JSON.stringify([part('x')])])(
  'no text may follow %j',
  (json) => {
    expect(parseFrameText(`${json}\ntext`)).toBeUndefined();
  },
);
