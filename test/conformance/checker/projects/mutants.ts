/**
 * Small changes to terms. They show whether a term matters to the answer, and give the wrong bodies
 * that a faulty checker would use.
 */
import type { Tape } from '../oracle/tape.ts';
import { pick } from './chance.ts';
import {
  literal,
  make,
  type Operator,
  operand,
  partsOf,
  replaced,
  SIZE,
  type Term,
  term,
  X,
  Y,
} from './terms.ts';

const OPPOSITES: Partial<Record<Term['op'], Operator>> = {
  ...{ '=': '#', '#': '=', '<': '<=', '<=': '<', and: 'or', or: 'and', all: 'some', some: 'all' },
  ...{ WF: 'SF', SF: 'WF', '=>': 'and', '<=>': '=>' },
};

export const successor = (t: Term): Term => make('sum', t, literal(1));

function variants(t: Term, tape: Tape): readonly Term[] {
  const opposite = OPPOSITES[t.op];
  if (t.type === 'number')
    return [
      t.op === 'literal'
        ? literal((Number(t.text) + 1 + tape.below(SIZE - 1)) % SIZE)
        : successor(t),
    ];
  if (t.type === 'set')
    return [term('set', t.args.slice(1)), make('set', ...t.args, literal(tape.below(SIZE)))];
  if (t.type === 'tuple') return t.args;
  if (t.op === 'box' || t.op === 'angle') return [];
  const isOfStates = t.args[0]?.level !== 2;
  return [
    ...(opposite === undefined ? [] : [term(opposite, t.args, t.binds)]),
    ...(t.op === 'and' || t.op === 'or' ? t.args.filter(({ level }) => level === t.level) : []),
    ...(t.op === 'always' && isOfStates ? [make('eventually', ...t.args)] : []),
    ...(t.op === 'eventually' && isOfStates ? [make('always', ...t.args)] : []),
    ...(t.op === '~>' ? [make('~>', operand(t, 1), operand(t, 0))] : []),
    make('not', t),
  ];
}

/** A term of the same type that differs in one place, outside the closed parts. */
export function mutant(t: Term, tape: Tape, isClosed?: (part: Term) => boolean): Term {
  const inner = partsOf(t, isClosed).filter(
    (part) => part === t || (part.op !== 'variable' && !isClosed?.(part)),
  );
  const part = tape.rarely(3) ? t : pick(tape, inner);
  const options = variants(part, tape);
  return options.length === 0
    ? t
    : replaced(t, (one) => (one === part ? pick(tape, options) : undefined));
}

export function mirrored(t: Term): Term {
  return replaced(t, (part) => (part === X ? Y : part === Y ? X : undefined));
}
