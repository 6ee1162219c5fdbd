/**
 * Numbers as Redis has them in INCRBYFLOAT and HINCRBYFLOAT: the long doubles of x86, with 64 binary digits. One is an integer here, namely so many times
 * the unit below, so that every server comes to the same digits as Redis.
 */
export type LongDouble = bigint;

/** The unit is 2^-16447: a quarter of the smallest long double, so that what is cut off there decides how it is rounded. */
const SCALE = 16_447n;
const DIGITS = 64;
/** From here on there are no numbers. */
const INFINITY: LongDouble = 1n << (16_384n + SCALE);
/** Redis reads no longer texts. */
const LONGEST = 5119;
/** Exponents further away lead out of all numbers, whatever digits a text of that length has. */
const FURTHEST = 40_000;

/** Numbers that people use have more binary digits than these, which need not be looked at. */
const LOWEST = 16_000;

/** How many binary digits a positive integer has. */
function widthOf(n: bigint): number {
  const high = n >> BigInt(LOWEST);
  const digits = (high > 0n ? high : n).toString(16);
  return (high > 0n ? LOWEST : 0) + digits.length * 4 - Math.clz32(Number.parseInt(digits.charAt(0), 16)) + 28;
}

/** To a multiple of a power of two: the nearest, and of two the one that is even. */
function roundedAt(n: bigint, width: bigint): bigint {
  const [whole, rest, half] = [n >> width, n & ((1n << width) - 1n), 1n << (width - 1n)];
  return rest > half || (rest === half && (whole & 1n) === 1n) ? whole + 1n : whole;
}

function nearest(n: bigint): LongDouble {
  if (n < 0n) return -nearest(-n);
  const width = BigInt(Math.max(2, widthOf(n) - DIGITS));
  return roundedAt(n, width) << width;
}

/** The nearest to a fraction; `undefined`: it is too far away from all, or too near to zero. */
function quotient(above: bigint, below: bigint): LongDouble | undefined {
  const n = above << SCALE;
  // What is left makes a half more than a half.
  const found = nearest((n / below) | (n % below === 0n ? 0n : 1n));
  return (found === 0n && above !== 0n) || found >= INFINITY ? undefined : found;
}

const NUMBER = /^(?:(\d*)(?:\.(\d*))?(?:e([+-]?\d+))?|0x([\da-f]*)(?:\.([\da-f]*))?(?:p([+-]?\d+))?)$/i;

function magnitudeOf(text: string): LongDouble | undefined {
  if (/^inf(inity)?$/i.test(text)) return INFINITY;
  const found = NUMBER.exec(text);
  if (found === null) return undefined;
  const [, whole = '', part = '', power = '0', hexWhole = '', hexPart = '', hexPower = '0'] = found;
  const isHex = found[4] !== undefined;
  const digits = isHex ? hexWhole + hexPart : whole + part;
  if (digits === '') return undefined;
  const n = BigInt(isHex ? `0x${digits}` : digits);
  if (n === 0n) return 0n;
  const exponent = isHex ? Number(hexPower) - 4 * hexPart.length : Number(power) - part.length;
  if (Math.abs(exponent) > FURTHEST) return undefined;
  const factor = (isHex ? 2n : 10n) ** BigInt(Math.abs(exponent));
  return exponent < 0 ? quotient(n, factor) : quotient(n * factor, 1n);
}

/** The number that a text is, as `strtold` reads it; `undefined`: it is none. */
export function longDoubleOf(text: string): LongDouble | undefined {
  if (text.length > LONGEST) return undefined;
  const magnitude = magnitudeOf(text.replace(/^[+-]/, ''));
  return magnitude !== undefined && text.startsWith('-') ? -magnitude : magnitude;
}

export function isNumber(n: LongDouble): boolean {
  return n < INFINITY && n > -INFINITY;
}

/** `undefined`: there is no such number. */
export function sum(a: LongDouble, b: LongDouble): LongDouble | undefined {
  const found = nearest(a + b);
  return isNumber(a) && isNumber(b) && isNumber(found) ? found : undefined;
}

/** Decimal digits after the point. */
const PLACES = 17;

/** As `%.17Lf`, without zeros at the end. */
export function longDoubleText(n: LongDouble): string {
  const digits = roundedAt((n < 0n ? -n : n) * 10n ** BigInt(PLACES), SCALE)
    .toString()
    .padStart(PLACES + 1, '0');
  const text = `${digits.slice(0, -PLACES)}.${digits.slice(-PLACES)}`.replace(/\.?0+$/, '');
  return n < 0n && text !== '0' ? `-${text}` : text;
}
