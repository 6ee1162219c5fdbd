/** Random constant expressions, compiled by the engine and evaluated by the oracle: the same value, or an error of both. */
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { compareExpression, randomExpression } from './compare-expressions.ts';
import { MORE, tapes } from './tape.ts';
import { lowThresholds } from './thresholds.ts';

describe('random expressions', () => {
  it('have the value that the definitions say', () => {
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
    // The comparison must not become one of nothing.
    expect(seen.values).toBeGreaterThan(150);
    expect(seen.errors).toBeGreaterThan(5);
    expect(seen.unknown).toBeLessThan(40 * MORE);
  });
});
