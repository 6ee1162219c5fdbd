/**
 * Tests that every message decoder must pass, with valid messages, corrupted messages and arbitrary
 * data.
 */
import fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Tagged } from '../../src/core/index.ts';
import { deepFreeze } from './freeze.ts';
import { anyChange, anything, mutated, parts, typed, understood } from './mutations.ts';

/** A decoder, with an independent validator and a generator for its messages. */
export interface Decoding<M extends Tagged> {
  readonly decode: (x: unknown) => M | undefined;
  readonly isMessage: (x: unknown) => boolean;
  readonly anyMessage: fc.Arbitrary<M>;
}

export function testDecoding<M extends Tagged>({
  decode,
  isMessage,
  anyMessage,
}: Decoding<M>): void {
  it('decodes every well-formed message to the value that was sent', () => {
    fc.assert(
      fc.property(anyMessage, (m) => {
        deepFreeze(m);
        expect(isMessage(m)).toBe(true);
        expect(decode(JSON.parse(JSON.stringify(m)))).toEqual(m);
      }),
      { numRuns: 5000 },
    );
  });

  it('rejects each of 100,000 corrupted messages, or decodes it to a valid message equal to the input', () => {
    const count = { refused: 0, read: 0 };
    fc.assert(
      fc.property(
        anyMessage,
        fc.array(anyChange, { minLength: 10, maxLength: 10, size: 'max' }),
        (m, changes) => {
          for (const change of changes) {
            const x = mutated(m, change);
            const decoded = decode(x);
            if (!understood(x, decoded, isMessage))
              throw new Error(`${change.join(' ')}: ${JSON.stringify(decoded)}`);
            count[decoded === undefined ? 'refused' : 'read'] += 1;
          }
        },
      ),
      { numRuns: 10_000 },
    );
    // Some mutations leave the message valid, such as reversing a list of one item.
    expect(count.refused + count.read).toBeGreaterThanOrEqual(100_000);
    expect(count.refused).toBeGreaterThan(50_000);
    expect(count.read).toBeGreaterThan(1000);
  });

  it('never throws on arbitrary data, and never returns an invalid message', () => {
    fc.assert(
      fc.property(fc.oneof(anything, typed(anyMessage)), (x) => {
        expect(understood(x, decode(x), isMessage)).toBe(true);
      }),
      { numRuns: 3000 },
    );
  });

  it('a decoded message shares no objects with the input', () => {
    fc.assert(
      fc.property(anyMessage, (m) => {
        const x = structuredClone(m);
        const decoded = decode(x);
        const theirs = new Set(parts(x));
        expect(parts(decoded).some((part) => theirs.has(part))).toBe(false);
      }),
      { numRuns: 500 },
    );
  });
}
