import fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  combinedVerdict,
  fact,
  type Verdict,
  verdictText,
} from '../../../../conformance/runner/report/verdict.ts';

const FAILED: Verdict = { outcome: 'failed', label: 'DIVERGENT', summary: '', facts: [] };

const text = fc
  .array(fc.constantFrom('word', ' ', ' ', '\nOK', '\r', '\x1b[2K', '😀', 'x'.repeat(70)), {
    size: 'medium',
  })
  .map((parts) => parts.join(''));

test("a user's text cannot lengthen the last line, forge a line or get lost", () => {
  const words = (line: string) => line.split('word').length - 1;
  fc.assert(
    fc.property(text, text, (summary, limit) => {
      const printed = verdictText({ ...FAILED, summary, facts: [fact('Limits', limit)] });
      const lines = printed.split(/[\n\r]/);

      expect(lines.pop()).toMatch(/^DIVERGENT {2}.{0,89}$/);
      for (const line of lines) expect(line).toMatch(/^(Limits|In full| |$)/);
      expect(printed).not.toMatch(/\p{Surrogate}/u);
      expect(printed).not.toContain('\x1b');
      expect(words(printed)).toBeGreaterThanOrEqual(words(summary) + words(limit));
    }),
  );
});

test('a change in one of several reviews stays in the last line', () => {
  const passed = (label: string): Verdict => ({ ...FAILED, outcome: 'tested', label });
  const reviews = [passed('UNCHANGED'), passed('CHANGED')];
  expect(combinedVerdict(reviews).label).toBe('CHANGED');
  expect(combinedVerdict([...reviews, FAILED]).label).toBe('DIVERGENT');
});

test('a long fact keeps its words, and fits the terminal or else 100 columns', () => {
  const words = fc.array(fc.stringMatching(/^[a-z]{1,12}$/), { minLength: 30, maxLength: 60 });
  fc.assert(
    fc.property(words, fc.integer({ min: 30, max: 200 }), (all, reading) => {
      const facts = [{ label: 'Limits', items: [all.join(' ')] }];
      const text = verdictText(
        { outcome: 'tested', label: 'OK', summary: 'Done.', facts },
        { reading },
      );
      expect(text.split(/\s+/)).toEqual(['Limits', ...all, 'OK', 'Done.']);
      for (const line of text.split('\n'))
        expect(line.length).toBeLessThanOrEqual(Math.min(reading, 100));
    }),
  );
});
