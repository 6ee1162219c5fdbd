/**
 * Evaluates terms by brute force. It uses nothing of the checker. A state is the number
 * `x * SIZE + y`.
 */
import { operand, SIZE, type Term } from './terms.ts';

export const STATES: readonly number[] = Array.from({ length: SIZE * SIZE }, (_, i) => i);

export type Bound = Readonly<Record<string, number>>;

/**
 * Booleans are 0 and 1, a set has one bit for each element, and a tuple has one digit for each
 * item.
 */
export function evaluate(t: Term, now: number, next: number, bound: Bound): number {
  switch (t.op) {
    case 'literal':
      return t.type === 'number' ? Number(t.text) : Number(t.text === 'TRUE');
    case 'variable':
      return t.text === 'x' ? Math.floor(now / SIZE) : now % SIZE;
    case 'bound':
      return bound[t.text] ?? Number.NaN;
    case 'set':
      return t.args.reduce((bits, arg) => bits | (1 << evaluate(arg, now, next, bound)), 0);
    case 'tuple':
      return t.args.reduce((digits, arg) => digits * SIZE + evaluate(arg, now, next, bound), 0);
    case 'and':
      return Number(t.args.every((arg) => evaluate(arg, now, next, bound)));
    case 'or':
      return Number(t.args.some((arg) => evaluate(arg, now, next, bound)));
    case 'all':
      return Number(bindings(t, bound).every((inner) => evaluate(operand(t, 1), now, next, inner)));
    case 'some':
      return Number(bindings(t, bound).some((inner) => evaluate(operand(t, 1), now, next, inner)));
    case 'if':
      return evaluate(
        operand(t, evaluate(operand(t, 0), now, next, bound) ? 1 : 2),
        now,
        next,
        bound,
      );
    case 'not':
      return 1 - evaluate(operand(t, 0), now, next, bound);
    case 'prime':
      return evaluate(operand(t, 0), next, next, bound);
    case 'unchanged':
      return Number(isUnchanged(operand(t, 0), now, next, bound));
    case 'enabled':
      return Number(STATES.some((state) => evaluate(operand(t, 0), now, state, bound)));
    case 'box':
    case 'angle':
      return isUnchanged(operand(t, 1), now, next, bound)
        ? Number(t.op === 'box')
        : evaluate(operand(t, 0), now, next, bound);
    default: {
      const left = evaluate(
        operand(t, 0),
        t.op === 'becomes' || t.op === 'becomesOneOf' ? next : now,
        next,
        bound,
      );
      return Number(binary(t.op, left, evaluate(operand(t, 1), now, next, bound)));
    }
  }
}

function isUnchanged(t: Term, now: number, next: number, bound: Bound): boolean {
  return evaluate(t, now, now, bound) === evaluate(t, next, next, bound);
}

function binary(op: Term['op'], a: number, b: number): number | boolean {
  switch (op) {
    case 'sum':
      return (a + b) % SIZE;
    case '=':
    case '<=>':
    case 'becomes':
      return a === b;
    case '#':
      return a !== b;
    case '<':
      return a < b;
    case '<=':
    case '=>':
      return a <= b;
    case 'in':
    case 'becomesOneOf':
      return (b >> a) & 1;
    default:
      throw new Error(`${op} has no value in a step`);
  }
}

export function elementsOf(set: number): readonly number[] {
  return STATES.filter((i) => (set >> i) & 1);
}

/** The bindings for the body of a quantifier. Its set is constant. */
export function bindings(quantifier: Term, bound: Bound): readonly Bound[] {
  return elementsOf(evaluate(operand(quantifier, 0), 0, 0, bound)).map((value) => ({
    ...bound,
    [quantifier.binds?.text ?? '']: value,
  }));
}
