import { expect, it } from 'vitest';
import { createRawNode, type Message } from '../../../src/replica/index.ts';

function firstMessageTo(to: string): Message {
  const sender = createRawNode({ name: 'a', members: ['a', to] });
  sender.tick(2000);
  const { sendNow = [], sendAfterWrite = [] } = sender.ready() ?? {};
  return [...sendNow, ...sendAfterWrite][0] ?? expect.fail('no message was sent');
}

it('a raw node marks its messages, because release 0.6.0 refuses a message without that mark', () => {
  expect(firstMessageTo('b').body).toMatchObject({ kind: 'protocol', takesSignals: true });
});

it('a raw node refuses a message of 0.3.0, and names the release to upgrade through', () => {
  const receiver = createRawNode({ name: 'b', members: ['a', 'b'] });
  const earlier = JSON.stringify(firstMessageTo('b')).replace(',"takesSignals":true', '');
  expect(() => receiver.receive(JSON.parse(earlier))).toThrow(
    /^a runs Lockstep 0\.3\.0 or earlier.* upgrade every server to 0\.6\.0/,
  );
});
