/**
 * Generators read their choices from a tape of numbers. 0 is the simplest choice, and an exhausted
 * tape returns 0, so the generated text shrinks when fast-check shrinks the tape.
 */
import fc from 'fast-check';

/**
 * Multiplies the number of runs. A rare expression takes minutes, so turn off the timeout:
 * ORACLE_RUNS=100 SEED=$RANDOM npx vitest run test/conformance/checker/oracle --testTimeout=0
 */
export const MORE: number = Number(process.env['ORACLE_RUNS'] ?? 1);

export class Tape {
  private readonly numbers: readonly number[];
  private position = 0;
  private fresh = 0;

  constructor(numbers: readonly number[]) {
    this.numbers = numbers;
  }

  /** One of 0 .. n - 1. */
  below(n: number): number {
    const number = this.numbers[this.position] ?? 0;
    this.position += 1;
    return number % n;
  }

  /** One of the choices, of which the first is the plainest. */
  of<T>(choices: readonly [T, ...T[]]): T {
    return choices[this.below(choices.length)] ?? choices[0];
  }

  /** Like `of`, but writes only the chosen alternative, so that the others use up no tape. */
  one<T>(...choices: readonly [() => T, ...(() => T)[]]): T {
    return this.of(choices)();
  }

  /** True once in `n` times. */
  rarely(n: number): boolean {
    return this.below(n) === n - 1;
  }

  /** A fresh name. */
  name(prefix: string): string {
    this.fresh += 1;
    return `${prefix}${this.fresh}`;
  }
}

/** Tapes of up to `length` numbers. */
export function tapes(length: number): fc.Arbitrary<Tape> {
  const numbers = fc.array(fc.nat({ max: 5039 }), {
    minLength: Math.floor(length / 2),
    maxLength: length,
    size: 'max',
  });
  return fc.noBias(numbers).map((n) => new Tape(n));
}
