/**
 * An x86 long double with a 64-bit mantissa, which Redis uses in INCRBYFLOAT and HINCRBYFLOAT. It
 * is emulated as an integer multiple of a tiny unit, so that every server computes the same digits
 * as Redis.
 */
export type LongDouble = bigint;

/**
 * The unit is 2^-16447, a quarter of the smallest long double, which leaves two bits for rounding.
 */
const SCALE = 16_447n;
const DIGITS = 64;
/** Values from here on count as infinite. */
const INFINITY: LongDouble = 1n << (16_384n + SCALE);
/** The longest number that Redis parses. */
const LONGEST = 5119;
/** A larger exponent always overflows or underflows, given that length. */
const FURTHEST = 40_000;

/** Ordinary numbers are wider than this many bits, so `widthOf` can skip them. */
const LOWEST = 16_000;

/** The bit length of a positive integer. */
function widthOf(n: bigint): number {
  const high = n >> BigInt(LOWEST);
  const digits = (high > 0n ? high : n).toString(16);
  return (
    (high > 0n ? LOWEST : 0) +
    digits.length * 4 -
    Math.clz32(Number.parseInt(digits.charAt(0), 16)) +
    28
  );
}

/** Divides by 2^width, rounding half to even. */
function roundedAt(n: bigint, width: bigint): bigint {
  const whole = n >> width;
  const rest = n & ((1n << width) - 1n);
  const half = 1n << (width - 1n);
  return rest > half || (rest === half && (whole & 1n) === 1n) ? whole + 1n : whole;
}

function nearest(n: bigint): LongDouble {
  if (n < 0n) return -nearest(-n);
  const width = BigInt(Math.max(2, widthOf(n) - DIGITS));
  return roundedAt(n, width) << width;
}

/** Rounds a fraction to the nearest long double. Returns `undefined` on overflow or underflow. */
function quotient(above: bigint, below: bigint): LongDouble | undefined {
  const n = above << SCALE;
  // A remainder sets the lowest bit, so that it breaks a rounding tie.
  const found = nearest((n / below) | (n % below === 0n ? 0n : 1n));
  return (found === 0n && above !== 0n) || found >= INFINITY ? undefined : found;
}

const NUMBER =
  /^(?:(\d*)(?:\.(\d*))?(?:e([+-]?\d+))?|0x([\da-f]*)(?:\.([\da-f]*))?(?:p([+-]?\d+))?)$/i;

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

/** Parses a number as `strtold` does. Returns `undefined` if it is invalid. */
export function longDoubleOf(text: string): LongDouble | undefined {
  if (text.length > LONGEST) return undefined;
  const magnitude = magnitudeOf(text.replace(/^[+-]/, ''));
  return magnitude !== undefined && text.startsWith('-') ? -magnitude : magnitude;
}

export function isNumber(n: LongDouble): boolean {
  return n < INFINITY && n > -INFINITY;
}

/** Returns `undefined` unless the operands and the sum are finite. */
export function sum(a: LongDouble, b: LongDouble): LongDouble | undefined {
  const found = nearest(a + b);
  return isNumber(a) && isNumber(b) && isNumber(found) ? found : undefined;
}

/** Decimal digits after the point. */
const PLACES = 17;

/** Formats a number like `%.17Lf`, without trailing zeros. */
export function longDoubleText(n: LongDouble): string {
  const digits = roundedAt((n < 0n ? -n : n) * 10n ** BigInt(PLACES), SCALE)
    .toString()
    .padStart(PLACES + 1, '0');
  const text = `${digits.slice(0, -PLACES)}.${digits.slice(-PLACES)}`.replace(/\.?0+$/, '');
  return n < 0n && text !== '0' ? `-${text}` : text;
}
