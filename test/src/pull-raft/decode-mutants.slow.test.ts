/** Tests the decoder with 100,000 corrupted messages and with arbitrary data. */
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decode, inputs, protocol } from '../../../src/pull-raft/index.ts';
import { testDecoding } from '../decoding.ts';
import { deepFreeze } from '../freeze.ts';
import { anyChange, mutated } from '../mutations.ts';
import { anyMessage, anyState } from './arbitrary.ts';
import { c } from './make.ts';
import { isMessage, isState } from './shapes.ts';

describe('decoding corrupted messages', () => {
  testDecoding({ decode, isMessage, anyMessage });

  it("handling a randomly corrupted message that still decodes never makes a server's state malformed", () => {
    let reached = 0;
    fc.assert(
      fc.property(anyState, anyMessage, anyChange, (s, sent, change) => {
        const m = decode(mutated(sent, change));
        if (m === undefined || m.type === 'ReadResponse') return;
        // A step could not increment the largest safe integer.
        if (JSON.stringify(m).includes(String(Number.MAX_SAFE_INTEGER))) return;
        // The caller of the core checks the sender and the receiver.
        if (m.to !== 's1' || !['s2', 's3'].includes(m.from)) return;
        deepFreeze([s, m]);
        for (const input of inputs(m))
          expect(isState(protocol.step(c, 's1', s, input)?.state ?? s)).toBe(true);
        reached += 1;
      }),
      { numRuns: 5000 },
    );
    expect(reached).toBeGreaterThan(100);
  });
});
