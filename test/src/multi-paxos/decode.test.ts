/** The decoder returns a valid message or `undefined`. */
import { describe, expect, it } from 'vitest';
import { decode } from '../../../src/multi-paxos/index.ts';
import { testDecoding } from '../decoding.ts';
import { anyMessage, isMessage } from './arbitrary.ts';

describe('decode', () => {
  testDecoding({ decode, isMessage, anyMessage });

  it('the decoder rejects a message with ballot 0 or slot 0, and a promise with a malformed list of votes', () => {
    const promise = { type: '1b', to: 'r1', from: 'r2', bal: 1, first: 1 };
    const val = { type: 'noop' };
    expect(decode({ ...promise, votes: [{ bal: 0 }, { bal: 1, val }] })).toBeDefined();
    expect(decode({ ...promise, votes: [{ bal: 1, val }, { bal: 0 }] })).toBeUndefined();
    expect(decode({ ...promise, votes: [{ bal: 0, val }] })).toBeUndefined();
    expect(decode({ ...promise, votes: [{ bal: 1 }] })).toBeUndefined();
    const request = { type: '2a', to: 'r1', bal: 1, slot: 1, val };
    expect(decode(request)).toEqual(request);
    expect(decode({ ...request, bal: 0 })).toBeUndefined();
    expect(decode({ ...request, slot: 0 })).toBeUndefined();
    expect(decode({ type: '1a', to: 'r1', bal: 1, first: 0 })).toBeUndefined();
  });
});
