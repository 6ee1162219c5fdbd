/** Numbers as Redis reads and writes them. */

/** Parses a safe integer in canonical form, without leading zeros or `+`. */
export function integerOf(text: string): number | undefined {
  const n = Number(text);
  return Number.isSafeInteger(n) && String(n) === text ? n : undefined;
}

/** Integers are supported up to 2^53 - 1 in magnitude. */
export const NO_INTEGER = 'value is not an integer or out of range';

const DECIMAL = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i;
const HEXADECIMAL = /^[+-]?0x(?=\.?[\da-f])([\da-f]*)(?:\.([\da-f]*))?(?:p([+-]?\d+))?$/i;
const INFINITE = /^[+-]?inf(?:inity)?$/i;
const HAS_DIGITS = /^[+-]?(?:0x[0.]*[1-9a-f]|[0.]*[1-9])/i;

/** Returns the double nearest to `digits` times 2^exponent, rounding half to even. */
function hexadecimal(digits: string, exponent: number): number {
  const all = BigInt(`0x${digits}`);
  const size = all.toString(2).length;
  if (all === 0n || size + exponent < -1074) return 0;
  // A double has 53 bits, and none below 2^-1074.
  const cut = Math.max(0, size - 53, -1074 - exponent);
  const kept = all >> BigInt(cut);
  const rest = BigInt.asUintN(cut, all);
  const half = (1n << BigInt(cut)) / 2n;
  const isUp = cut > 0 && (rest > half || (rest === half && kept % 2n === 1n));
  return Number(isUp ? kept + 1n : kept) * 2 ** (exponent + cut);
}

/**
 * Parses a whole string like C's `strtod`, except that NaN is not accepted. Overflow gives
 * infinity, and underflow gives 0.
 */
export function nearestDoubleOf(text: string): number | undefined {
  if (DECIMAL.test(text)) return Number(text);
  const sign = text.startsWith('-') ? -1 : 1;
  if (INFINITE.test(text)) return sign * Number.POSITIVE_INFINITY;
  const found = HEXADECIMAL.exec(text);
  if (found === null) return undefined;
  const [, whole = '', part = '', exponent = '0'] = found;
  return sign * hexadecimal(whole + part, Number(exponent) - 4 * part.length);
}

/** Parses a double. Returns `undefined` if it is invalid, overflows or underflows. */
export function doubleOf(text: string): number | undefined {
  const n = nearestDoubleOf(text);
  const isLost = n === 0 ? HAS_DIGITS.test(text) : !Number.isFinite(n) && !INFINITE.test(text);
  return isLost ? undefined : n;
}

/** Returns up to 17 significant digits and the exponent, which is enough for every double. */
function digitsOf(n: number): readonly [digits: string, exponent: number] {
  const [rounded = '', power = ''] = n.toExponential(16).split('e');
  const exponent = Number(power);
  // On a tie, JavaScript rounds up and C rounds to even. A tie needs exactly 18 significant digits,
  // which the integer test detects.
  const exact = Number.isInteger(n * 2 ** (17 - exponent)) ? n.toExponential(60) : '';
  const isEven =
    /^50*e/.test(exact.slice(rounded.length)) && /[02468]$/.test(exact.slice(0, rounded.length));
  return [
    (isEven ? exact.slice(0, rounded.length) : rounded).replace('.', '').replace(/0+$/, ''),
    exponent,
  ];
}

/** Formats a double like C's `%.17g`. */
export function doubleText(n: number): string {
  if (Number.isSafeInteger(n)) return Object.is(n, -0) ? '-0' : String(n);
  if (n < 0) return `-${doubleText(-n)}`;
  if (n === Number.POSITIVE_INFINITY) return 'inf';
  const [digits, exponent] = digitsOf(n);
  const point = (text: string, at: number): string =>
    text.length > at ? `${text.slice(0, at)}.${text.slice(at)}` : text.padEnd(at, '0');
  if (exponent < -4 || exponent >= 17) {
    const size = String(Math.abs(exponent)).padStart(2, '0');
    return `${point(digits, 1)}e${exponent < 0 ? '-' : '+'}${size}`;
  }
  return exponent < 0 ? `0.${'0'.repeat(-exponent - 1)}${digits}` : point(digits, exponent + 1);
}

export const NO_DOUBLE = 'value is not a valid float';
