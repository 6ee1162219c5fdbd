import fc from 'fast-check';

/** Of which random commands are made. */

export type Part = string | fc.Arbitrary<string>;

/** Words one after another; an empty one is left out. */
export const line = (...parts: readonly Part[]): fc.Arbitrary<string> =>
  fc.tuple(...parts.map((part) => (typeof part === 'string' ? fc.constant(part) : part))).map((all) => all.filter(Boolean).join(' '));
export const perhaps = (...options: readonly string[]): fc.Arbitrary<string> => fc.constantFrom('', ...options);
export const some = (part: fc.Arbitrary<string>): fc.Arbitrary<string> =>
  fc.array(part, { minLength: 1, maxLength: 4 }).map((all) => all.join(' '));
