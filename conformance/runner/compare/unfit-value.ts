import { LayoutMismatch } from '../../checker/index.ts';
import type { TlaValue } from './cast.ts';

/**
 * A value from the code does not fit the layout. The next attempt must compare that value, which
 * impure code may not produce again.
 */
export class UnfitValue extends LayoutMismatch {
  readonly value: TlaValue | undefined;

  constructor({ variable }: LayoutMismatch, values: readonly TlaValue[]) {
    super(variable);
    this.value = values[variable];
  }
}
