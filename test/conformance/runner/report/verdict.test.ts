import fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  bound,
  checkedAcceptances,
  combinedVerdict,
  errorVerdict,
  finding,
  gap,
  judge,
  unfinished,
  type Verdict,
  verdictFields,
  verdictText,
} from '../../../../conformance/runner/index.ts';

const DIFFERENCE = finding('DIVERGENT', 'divergence', 'They differ.');
const FAILED = judge([DIFFERENCE]);
const EXHAUSTIVE = { outcome: 'exhaustive', label: 'OK', summary: 'Checked.' } as const;

const untaken = (name: string, accepted: string[] = [], syntax: 'binding' | 'json' = 'binding') =>
  gap('untaken', name, `${name} was never taken`, {
    where: 'binding.ts',
    syntax,
    accepted: { untaken: accepted },
  });

test.each([
  ['a bound', [bound('Bounds', 'N = 2')], 'OK', 0],
  ['an accepted gap', [untaken('A', ['A'])], 'OK', 0],
  ['an open gap', [untaken('A')], 'INCOMPLETE', 21],
  ['a gap beside an accepted one', [untaken('A', ['A']), untaken('B', ['A'])], 'INCOMPLETE', 21],
  ['a gap that only one model accepts', [untaken('A', ['A']), untaken('A')], 'INCOMPLETE', 21],
  ['an early end', [unfinished('Stopped.')], 'INCOMPLETE', 21],
  ['an error', [untaken('A'), unfinished('Broken.', 151)], 'ERROR', 151],
  [
    'a finding after all other notes',
    [untaken('A'), unfinished('S.'), DIFFERENCE],
    'DIVERGENT',
    20,
  ],
])('%s decides the label and the exit code', (_, notes, label, exitCode) => {
  expect(judge(notes, EXHAUSTIVE)).toMatchObject({ label, exitCode });
});

test('a check without a claim does not pass', () => {
  expect(judge([]).exitCode).toBe(21);
});

test('the line to add keeps what is accepted already, even in a quiet run', () => {
  const verdict = judge([untaken('B', ['A']), untaken("it's", ['A'])], EXHAUSTIVE);
  expect(verdictText(verdict, { quiet: true })).toContain(
    String.raw`accept: { untaken: ['A', 'B', 'it\'s'] },`,
  );
  expect(verdictFields(judge([untaken('B', [], 'json')], EXHAUSTIVE)).gaps).toEqual([
    {
      kind: 'untaken',
      name: 'B',
      text: 'B was never taken',
      accepted: false,
      where: 'binding.ts',
      line: '"accept": { "untaken": ["B"] },',
    },
  ]);
});

test.each([true, 'all', ['A'], { untaken: true }, { untaken: '*' }, { taken: ['A'] }])(
  '%j is no acceptance',
  (given) => {
    expect(() => checkedAcceptances(given, 'binding', '`accept`')).toThrow('`accept`');
  },
);

test('of several runs, a finding outranks an error, and an error outranks a gap', () => {
  const runs = [
    judge([], EXHAUSTIVE),
    judge([untaken('A')], EXHAUSTIVE),
    errorVerdict('e', 151),
    FAILED,
  ];
  expect([1, 2, 3, 4].map((n) => combinedVerdict(runs.slice(0, n)).exitCode)).toEqual([
    0, 21, 151, 20,
  ]);
});

const text = fc
  .array(fc.constantFrom('word', ' ', ' ', '\nOK', '\r', '\x1b[2K', '😀', 'x'.repeat(70)), {
    size: 'medium',
  })
  .map((parts) => parts.join(''));

test("a user's text cannot lengthen the last line, forge a line or get lost", () => {
  const words = (line: string) => line.split('word').length - 1;
  fc.assert(
    fc.property(text, text, (summary, limit) => {
      const printed = verdictText({ ...FAILED, summary, facts: [bound('Limits', limit)] });
      const lines = printed.split(/[\n\r]/);

      expect(lines.pop()).toMatch(/^DIVERGENT {2}.{0,89}$/);
      for (const line of lines) expect(line).toMatch(/^(Limits|In full| |$)/);
      expect(printed).not.toMatch(/\p{Surrogate}/u);
      expect(printed).not.toContain('\x1b');
      expect(words(printed)).toBeGreaterThanOrEqual(words(summary) + words(limit));
    }),
  );
});

test('a long last line loses the fields of a message, and stays a whole sentence', () => {
  const sentence = (fields: string) =>
    `The likeliest step, Store(b1), has another effect when b1 receives rep(${fields}).`;
  const summary = sentence('to: b1, seq: 1, value: put(key: k)');
  const printed = verdictText({ ...FAILED, summary });
  expect(printed.split('\n').at(-1)).toBe(`DIVERGENT  ${sentence('...')}`);
  expect(printed.replace(/\s+/g, ' ')).toContain(`In full ${summary}`);
});

test('a change in one of several reviews stays in the last line', () => {
  const passed = (label: string): Verdict => judge([], { ...EXHAUSTIVE, label });
  const reviews = [passed('UNCHANGED'), passed('CHANGED')];
  expect(combinedVerdict(reviews).label).toBe('CHANGED');
  expect(combinedVerdict([...reviews, FAILED]).label).toBe('DIVERGENT');
});

test('a long fact keeps its words, and fits the terminal or else 100 columns', () => {
  const words = fc.array(fc.stringMatching(/^[a-z]{1,12}$/), { minLength: 30, maxLength: 60 });
  fc.assert(
    fc.property(words, fc.integer({ min: 30, max: 200 }), (all, reading) => {
      const facts = [{ label: 'Limits', items: [all.join(' ')] }];
      const text = verdictText(judge(facts, { ...EXHAUSTIVE, summary: 'Done.' }), { reading });
      expect(text.split(/\s+/)).toEqual(['Limits', ...all, 'OK', 'Done.']);
      for (const line of text.split('\n'))
        expect(line.length).toBeLessThanOrEqual(Math.min(reading, 100));
    }),
  );
});
