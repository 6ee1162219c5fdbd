/** Line breaks in long values. The expected strings are TLC's output. */
import { expect, it } from 'vitest';
import { layout } from '../../../../conformance/workflows/tlc/layout.ts';

const others = 'desert |-> 1000000, ocean |-> 1000000, other |-> 1000000, more |-> 0]';
const broken = (first: string): string =>
  `[ ${first},\n  desert |-> 1000000,\n  ocean |-> 1000000,\n  other |-> 1000000,\n  more |-> 0 ]`;

it.each([
  'saffron |-> 1000000',
  'saffron |-> "a_b"',
  'saffron |-> "a\\\\b"',
  'saffron |-> "a b c\\\\"',
])(
  'like TLC, `lockstep tlc` prints a long record with one field per line (first field: %s)',
  (first) => {
    expect(layout(`[${first}, ${others}`)).toBe(broken(first));
  },
);

it.each([
  'saf_fron |-> 1000000',
  'saffron |-> a_b',
  'saffron |-> "a\\"b"',
  'saffron |-> "\\\\", s_ |-> 1',
])(
  'like TLC, `lockstep tlc` does not wrap a long record that has an underscore in a name or a quote inside a string (%s)',
  (first) => {
    const value = `[${first}, ${others}`;
    expect(layout(value)).toBe(value);
  },
);
