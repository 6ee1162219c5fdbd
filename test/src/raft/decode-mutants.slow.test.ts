/** Tests the decoder with 100,000 corrupted messages and with arbitrary data. */
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decode, protocol, step } from '../../../src/raft/index.ts';
import { delivery, isBetweenServers } from '../../../src/raft/messages.ts';
import { testDecoding } from '../decoding.ts';
import { deepFreeze } from '../freeze.ts';
import { anyChange, mutated } from '../mutations.ts';
import { anyMessage, anyState } from './arbitrary.ts';
import { c } from './make.ts';
import { isMessage, isState } from './shapes.ts';

describe('decoding corrupted messages (Figures 2 and 13)', () => {
  testDecoding({ decode, isMessage, anyMessage });

  it("handling a randomly corrupted message that still decodes never makes a server's state malformed", () => {
    fc.assert(
      fc.property(anyState, anyMessage, anyChange, (s, sent, change) => {
        const m = decode(mutated(sent, change));
        // A step could not increment the largest safe integer.
        if (m === undefined || JSON.stringify(m).includes(String(Number.MAX_SAFE_INTEGER))) return;
        deepFreeze([s, m]);
        const { state } = step(c, 's1', s, { type: 'Receive', m });
        expect(isState(state)).toBe(true);
        if (isBetweenServers(c, m))
          expect(isState(protocol.step(c, 's1', s, delivery(m))?.state ?? s)).toBe(true);
      }),
      { numRuns: 5000 },
    );
  });
});
