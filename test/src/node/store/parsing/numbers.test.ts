import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  doubleOf,
  doubleText,
  nearestDoubleOf,
} from '../../../../../src/node/store/parsing/numbers.ts';
import '../../../../seed.ts';

/** Any double except NaN. */
const double = fc.double({ noNaN: true });

/** Formats a double like C's `%a`. */
function hexadecimal(n: number): string {
  const bits = new DataView(new ArrayBuffer(8));
  bits.setFloat64(0, n);
  const all = bits.getBigUint64(0);
  const sign = all >> 63n === 1n ? '-' : '';
  const exponent = Number((all >> 52n) & 0x7ffn);
  const rest = BigInt.asUintN(52, all);
  return `${sign}0x${exponent === 0 ? 0 : 1}.${rest.toString(16).padStart(13, '0')}p${Math.max(exponent, 1) - 1023}`;
}

describe('doubles', () => {
  it('formatting and then parsing a double returns the same value', () => {
    fc.assert(
      fc.property(double, (n) => {
        expect(doubleOf(doubleText(n))).toBe(n);
      }),
    );
  });

  it('hexadecimal doubles are parsed exactly, including very small ones', () => {
    const small = fc.double({ noNaN: true, min: -1e-300, max: 1e-300 });
    fc.assert(
      fc.property(fc.oneof(double, small).filter(Number.isFinite), (n) => {
        expect(doubleOf(hexadecimal(n))).toBe(n);
      }),
    );
  });

  it.each([
    ['0x1.00000000000008p0', 1],
    ['0x1.00000000000018p0', 1 + 2 ** -51],
    ['0x1.000000000000080001p0', 1 + 2 ** -52],
    ['0x3p-1075', 2 ** -1073],
    ['0x1p-1075', undefined],
    ['0x1.fffffffffffff8p1023', undefined],
    ['0x.p1', undefined],
    ['1e-400', undefined],
    ['1e400', undefined],
    ['0e-400', 0],
    ['nan', undefined],
    ['', undefined],
    [' 1', undefined],
  ])(
    'a number is parsed to the nearest double, or refused if it is invalid or out of range (input "%s")',
    (text, n) => {
      expect(doubleOf(text)).toBe(n);
    },
  );

  it('nearestDoubleOf rounds an overflow to infinity and an underflow to 0', () => {
    expect(['1e400', '-1e400', '1e-400', '0x1p99999'].map(nearestDoubleOf)).toEqual([
      Number.POSITIVE_INFINITY,
      Number.NEGATIVE_INFINITY,
      0,
      Number.POSITIVE_INFINITY,
    ]);
  });

  it.each([
    [0.1, '0.10000000000000001'],
    [1e20, '1e+20'],
    [1e-5, '1.0000000000000001e-05'],
    [0.0001, '0.0001'],
    [123_456_789_012_345_680, '1.2345678901234568e+17'],
    [12_345_678_901_234_568, '12345678901234568'],
    [-0, '-0'],
    // A tie rounds to the even digit.
    [1 + 2 ** -17, '1.0000076293945312'],
    [1 + 3 * 2 ** -17, '1.0000228881835938'],
  ])(
    'a double is formatted with up to 17 significant digits, as C’s printf formats it (value %d)',
    (n, text) => {
      expect(doubleText(n)).toBe(text);
    },
  );
});
