import { describe, expect, it } from 'vitest';
import { decodeEnvelopes } from '../../../../src/node/server/world/envelope.ts';
import {
  type PeerMessage,
  toEnvelope,
  toMessage,
} from '../../../../src/node/server/world/messages.ts';

const ANNOUNCEMENT = { stamp: [7, 3], formats: [2, 2] };

// The right column is what released servers send and read, so it must never change.
const FORMS: [PeerMessage, string][] = [
  [
    { kind: 'refusal', group: 2, client: 'c', leader: 'b' },
    '{"kind":"refusal","group":2,"client":"c","leader":"b"}',
  ],
  [{ kind: 'removed', group: 2 }, '{"kind":"refusal","group":2,"client":"","removed":true}'],
  [{ kind: 'deaf', group: 0 }, '{"kind":"refusal","group":0,"client":"","deaf":true}'],
  [{ kind: 'report', report: [1] }, '{"kind":"refusal","group":1000000,"client":"","report":[1]}'],
  [
    { kind: 'greeting', greeting: [1] },
    '{"kind":"refusal","group":1000000,"client":"","greeting":[1]}',
  ],
  [
    { kind: 'digests', digests: [1] },
    '{"kind":"refusal","group":1000000,"client":"","digests":[1]}',
  ],
  [
    { kind: 'census', census: 'question' },
    '{"kind":"refusal","group":1000000,"client":"","census":"question"}',
  ],
];

describe('messages that travel as refusals', () => {
  it.each(FORMS)('%j is sent in the form that release 0.6.0 reads', (message, text) => {
    expect(JSON.stringify(toEnvelope(message))).toBe(text);
  });

  it.each(FORMS)("%j arrives under its own kind, with the sender's stamp", (message, text) => {
    const envelopes = decodeEnvelopes([{ ...ANNOUNCEMENT, ...JSON.parse(text) }]);
    expect(envelopes?.map(toMessage)).toEqual([{ ...ANNOUNCEMENT, ...message }]);
  });
});
