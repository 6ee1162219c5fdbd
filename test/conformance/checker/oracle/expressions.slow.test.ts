/**
 * The engine and the oracle must give a random constant expression the same value, or both must
 * fail.
 */
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { compareExpression, randomExpression } from './compare-expressions.ts';
import { MORE, tapes } from './tape.ts';
import { lowThresholds } from './thresholds.ts';

describe('random expressions', () => {
  it('the compiler and the reference interpreter agree on random constant expressions', () => {
    const seen = { values: 0, errors: 0, unknown: 0 };
    fc.assert(
      fc.property(tapes(600).map(randomExpression), lowThresholds, (expression, thresholds) => {
        const { engine, oracle } = compareExpression(expression, thresholds);
        if (oracle.includes(undefined)) seen.unknown += 1;
        else {
          if (engine[0] === 'error') seen.errors += 1;
          else seen.values += 1;
          for (const result of engine) expect(oracle).toContain(result);
        }
      }),
      { numRuns: 300 * MORE },
    );
    // Makes sure that enough values and errors were compared.
    expect(seen.values).toBeGreaterThan(150);
    expect(seen.errors).toBeGreaterThan(5);
    expect(seen.unknown).toBeLessThan(40 * MORE);
  });
});
