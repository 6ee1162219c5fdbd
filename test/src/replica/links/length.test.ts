import { expect, it } from 'vitest';
import { isLong } from '../../../../src/replica/links/length.ts';

it('isLong reports whether a value’s serialised size exceeds a limit', () => {
  expect(isLong({ a: ['x'.repeat(50), 'y'.repeat(50)] }, 99)).toBe(true);
  expect(isLong({ a: ['x'.repeat(50), 'y'.repeat(50)] }, 200)).toBe(false);
});
