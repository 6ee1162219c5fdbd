/** Generated specifications, with every state audited by the reference interpreter. */
import { readFileSync } from 'node:fs';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { REFUSALS, Subject } from './compare-specs.ts';
import { randomMessageSpecification } from './messages.ts';
import { randomSpecification } from './specs.ts';
import { MORE, tapes } from './tape.ts';
import { lowThresholds, withSegments } from './thresholds.ts';

it.each([
  ['any construct', randomSpecification, lowThresholds, 50],
  ['messages', randomMessageSpecification, withSegments, 10],
])(
  'the compiler agrees with the reference interpreter on random specifications that use %s',
  (_, generate, thresholds, runs) => {
    const outcomes: string[] = [];
    const property = fc.property(
      tapes(4000).map(generate),
      thresholds,
      (spec, low) => void outcomes.push(new Subject(spec).audited(low)),
    );
    fc.assert(property, { numRuns: runs * MORE, endOnFailure: MORE === 1 });
    const searched = outcomes.filter(
      (outcome) => !['refused', 'unevaluated', 'error'].includes(outcome),
    );
    expect(searched.length).toBeGreaterThanOrEqual(outcomes.length / 2);
  },
);

it('every "unsupported construct" error that the fuzz tests tolerate is documented in the manual', () => {
  const manual = readFileSync(
    new URL('../../../../docs/reference/model-checker.md', import.meta.url),
    'utf8',
  );
  const [section = ''] = /## What is refused[^#]*/.exec(manual) ?? [];
  for (const [, words] of REFUSALS) expect(section.replace(/\s+/g, ' ')).toContain(words);
});
