import fc from 'fast-check';

/** A fixed or random part of a command. */

export type Part = string | fc.Arbitrary<string>;

/** Joins the non-empty parts with spaces. */
export const line = (...parts: readonly Part[]): fc.Arbitrary<string> =>
  fc
    .tuple(...parts.map((part) => (typeof part === 'string' ? fc.constant(part) : part)))
    .map((all) => all.filter(Boolean).join(' '));
export const perhaps = (...options: readonly string[]): fc.Arbitrary<string> =>
  fc.constantFrom('', ...options);
export const some = (part: fc.Arbitrary<string>): fc.Arbitrary<string> =>
  fc.array(part, { minLength: 1, maxLength: 4 }).map((all) => all.join(' '));
