/** The differences that are tolerated. Each has a name, and words in which the manual lists it. */
import type { Answer } from './meaning.ts';
import type { Project } from './project.ts';

export interface Tolerated {
  readonly name: string;
  readonly manual: string;
  /** The project must have one of these features. */
  readonly features?: readonly string[];
  /** Matches `VERDICT MESSAGE instead of VERDICT`. */
  readonly answer: RegExp;
  /** Whether only TLC 2.19 and earlier differ. */
  readonly isOld?: true;
}

const ARGUMENTS = [
  'subscript as an operator',
  'action as an argument',
  'temporal formula as an argument',
  'operator as an argument',
];
const IN_ENABLED = [
  'argument under ENABLED in an instance',
  'expression for a variable in ENABLED',
];

/** Where Lockstep does not give the known answer. None of these is a pass. */
export const OF_LOCKSTEP: readonly Tolerated[] = [
  {
    name: 'Lockstep refuses ENABLED of a substituted expression',
    manual: 'reads a primed variable without assigning it',
    features: IN_ENABLED,
    answer: /^refused ENABLED of an action that reads the next value/,
  },
  {
    name: 'a replaced subscript is not about the variables of its instance',
    manual: 'a subscript from outside the instance may lack a next value',
    features: ['expression for a variable in ENABLED'],
    answer:
      /^error The action A of <<A>>_v, WF_v\(A\) or SF_v\(A\) does not specify the next value/,
  },
  {
    name: 'Lockstep refuses ENABLED within itself',
    manual: 'within another use of its own definition',
    answer: /^refused .*within another use of its own definition/,
  },
];

/** Where TLC does not give the known answer. Lockstep must still give it. */
export const OF_TLC: readonly Tolerated[] = [
  {
    name: 'an old TLC does not follow the arguments of a temporal operator',
    manual: 'refuse most temporal operators with arguments',
    features: ['temporal operator with arguments', 'temporal subexpression'],
    answer: /^(refused|error) /,
    isOld: true,
  },
  {
    name: 'an old TLC does not split a quantified property',
    manual: 'do not split a property at `\\A`',
    features: ['temporal \\A'],
    answer: /^(refused 2214 |liveness .* instead of safety$)/,
    isOld: true,
  },
  {
    name: 'an old TLC invents a violation with a constant',
    manual: 'may invent a violation of `<>TRUE`',
    features: ['constant in a temporal formula'],
    answer: /^liveness .* instead of ok$/,
    isOld: true,
  },
  {
    name: 'an old TLC fails on a table or on recursion',
    manual: 'tables for constants, some recursion',
    features: ['probe of an override', 'RECURSIVE'],
    answer: /^refused (1005 |1000 .*the value of a variable contains \{ <)/,
    isOld: true,
  },
  {
    name: 'an old TLC does not look into the LET of a specification',
    manual: 'a `LET` around a specification',
    features: ['temporal LET'],
    answer: /^refused 223[12] /,
    isOld: true,
  },
  {
    name: 'an old TLC takes the level of a replaced definition',
    manual: 'overrides that change a level',
    features: ['override raises a level', 'override lowers a level'],
    answer: /^(refused|error) /,
    isOld: true,
  },
  {
    name: 'TLC refuses a temporal formula that only Lockstep checks',
    manual: '`<=>` between temporal formulas',
    features: ['beyond TLC', 'temporal <=>'],
    answer: /^refused 221[34] /,
  },
  {
    name: 'TLC refuses two properties together',
    manual: 'some combinations of properties with actions',
    features: ['several properties'],
    answer: /^refused 2214 /,
  },
  {
    name: 'TLC does not find [][A]_v',
    manual: '`[][A]_v` behind a label, or behind an argument or a quantifier in an instance',
    features: ['hidden [][A]_v', 'beyond TLC'],
    answer: /^refused (2214|2231|2232|2236) /,
  },
  {
    name: 'TLC fails on an action or a temporal formula as an argument',
    manual: 'actions and temporal formulas as arguments',
    features: ARGUMENTS,
    answer:
      /^(refused 1000 java.lang.ClassCastException|refused 2272 |error .*TLC encountered a temporal formula)/,
  },
  {
    name: 'TLC takes the level of a replaced definition',
    manual: 'an override that makes a formula temporal',
    features: ['override raises a level'],
    answer: /^(refused 2213 |error .*TLC encountered a temporal formula)/,
  },
  {
    name: 'TLC refuses a tautology',
    manual: 'trivially true temporal properties',
    answer: /^refused 2253 /,
  },
  {
    name: 'TLC refuses a primed parameter of a recursive operator',
    manual: 'primed parameters of `RECURSIVE` operators',
    answer: /^refused 3002 .* of recursive operator \w+ is primed/,
  },
  {
    name: 'TLC checks a safety property as a temporal one',
    manual: 'TLC may report a violated `[]P` as a temporal violation',
    features: ['split in a disguise', 'action as an argument'],
    answer: /^liveness .* instead of safety$/,
  },
  {
    name: 'TLC fails on ENABLED in an instance',
    manual: 'under `ENABLED` in an instance, TLC may fail',
    features: [...IN_ENABLED, 'ENABLED in an instance', 'subscript as an operator'],
    answer: /^error (2103 |(1000|2102) .*is either undefined or not an operator)/,
  },
  {
    name: 'TLC invents a violation with ENABLED in an instance',
    manual: 'confuse the variables of the instance with those of an argument',
    features: ['argument under ENABLED in an instance'],
    answer: /^(safety|liveness) .* instead of ok$/,
  },
  {
    name: 'TLC invents a violation with an inner negation',
    manual: 'TLC can invent a violation if a negated temporal formula stands under `[]` or `<>`',
    features: ['inner negation'],
    answer: /^liveness .* instead of ok$/,
  },
];

export function isRight(
  { expected }: Project,
  { verdict, distinct, message = '' }: Answer,
): boolean {
  // If a finite path violates a temporal property, `check` counts that as safety.
  const isOfPath =
    verdict === 'safety' &&
    expected.verdict === 'liveness' &&
    /^Property \S+ is violated$/.test(message);
  return isOfPath || (verdict === expected.verdict && distinct === expected.distinct);
}

/** The name of the difference, if it is tolerated. */
export function tolerated(
  list: readonly Tolerated[],
  project: Project,
  { verdict, message, isOld }: Answer,
): string | undefined {
  const applies = ({ features, answer, isOld: needsOld }: Tolerated): boolean =>
    (isOld === true || needsOld === undefined) &&
    (features?.some((one) => project.features.has(one)) ?? true) &&
    answer.test(`${verdict} ${message} instead of ${project.expected.verdict}`);
  return list.find(applies)?.name;
}
