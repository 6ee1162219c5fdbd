/** Compares the answers for a project. Every difference that is tolerated has a name, and words in which the manual lists it. */
import type { Answer } from './meaning.ts';
import type { Project } from './project.ts';

export interface Tolerated {
  readonly name: string;
  readonly manual: string;
  /** The project must have one of these features. */
  readonly features?: readonly string[];
  /** Matches `VERDICT MESSAGE instead of VERDICT`. */
  readonly answer: RegExp;
}

const ARGUMENTS = ['action as an argument', 'temporal formula as an argument', 'operator as an argument'];

/** What Lockstep refuses, although it has a meaning. */
export const OF_LOCKSTEP: readonly Tolerated[] = [
  {
    name: 'Lockstep refuses ENABLED of an argument in an instance',
    manual: 'if the action is an argument or uses a `LET` definition from around it',
    answer: /^refused ENABLED of an action that (is given to an instance|takes operators, or local definitions, from around it)/,
  },
  {
    name: 'Lockstep refuses ENABLED within itself',
    manual: 'within another use of its own definition',
    answer: /^refused .*within another use of its own definition/,
  },
];

/** Where TLC gives no answer. */
export const OF_TLC: readonly Tolerated[] = [
  {
    name: 'TLC refuses a temporal formula that only Lockstep checks',
    manual: '`<=>` between temporal formulas',
    features: ['beyond TLC'],
    answer: /^refused 221[34] /,
  },
  {
    name: 'TLC refuses two properties together',
    manual: 'some combinations of properties with actions',
    features: ['several properties'],
    answer: /^refused 2214 /,
  },
  {
    name: 'TLC checks a safety property as a temporal one',
    manual: 'TLC reports a violated `[]P` as a temporal violation',
    answer: /^liveness .* instead of safety$/,
  },
  {
    name: 'TLC confuses the variables of an instance with those of an argument',
    manual: 'confuses the variables of an instance with those of an argument',
    features: ['argument under ENABLED in an instance', 'expression for a variable in ENABLED'],
    answer: /^(error|safety|liveness|ok) /,
  },
  {
    name: 'TLC does not find [][A]_v',
    manual: '`[][A]_v` behind arguments',
    features: ['hidden [][A]_v', 'beyond TLC'],
    answer: /^refused (2214|2231|2232|2236) /,
  },
  {
    name: 'TLC fails on an operator argument',
    manual: 'actions and temporal formulas as arguments',
    features: ARGUMENTS,
    answer: /^(refused 1000 java.lang.ClassCastException|refused 2272 |error .*TLC encountered a temporal formula)/,
  },
];

export function isRight({ expected }: Project, { verdict, distinct }: Answer): boolean {
  return verdict === expected.verdict && distinct === expected.distinct;
}

function tolerated(list: readonly Tolerated[], project: Project, { verdict, message }: Answer): string | undefined {
  const applies = ({ features, answer }: Tolerated): boolean =>
    (features?.some((one) => project.features.has(one)) ?? true) &&
    answer.test(`${verdict} ${message} instead of ${project.expected.verdict}`);
  return list.find(applies)?.name;
}

/** @returns `agreed: VERDICT`, the name of a tolerated difference, or undefined for a fault */
export function outcomeOf(project: Project, ours: Answer, tlc?: Answer): string | undefined {
  if (!isRight(project, ours)) return tolerated(OF_LOCKSTEP, project, ours);
  if (tlc !== undefined && !isRight(project, tlc)) return tolerated(OF_TLC, project, tlc);
  return tlc === undefined || tlc.generated === ours.generated ? `agreed: ${ours.verdict}` : undefined;
}
