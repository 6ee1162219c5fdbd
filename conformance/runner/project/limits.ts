/**
 * Reads and writes the list after an expected verdict, as in
 * `\* expect: holds (slow, simulate 1000, depth 50)`.
 */
import { type Loc, TlaError } from '../../checker/index.ts';

/** The settings with which `check FOLDER` explores only a part of a model. */
export interface Limits {
  /** The number of random walks that replace the search. */
  readonly simulate?: number;
  readonly depth?: number;
  /** After this many states without a violation, a model that should hold passes. */
  readonly states?: number;
  /** After this many seconds, the model is incomplete. */
  readonly timeLimit?: number;
}

const PATTERNS: readonly (readonly [keyof Limits, RegExp])[] = [
  ['simulate', /^simulate ([1-9]\d{0,8})$/i],
  ['depth', /^depth ([1-9]\d{0,8})$/i],
  ['states', /^states ([1-9]\d{0,9})$/i],
  ['timeLimit', /^time[ -]limit ([1-9]\d{0,8})(?: ?s| seconds?)?$/i],
];

/** @throws TlaError `config` */
export function parseLimits(items: readonly string[], loc: Loc): Limits {
  let limits: Limits = {};
  for (const item of items) {
    const known = PATTERNS.find(([, pattern]) => pattern.test(item));
    if (known === undefined) {
      const forms =
        'slow, simulate N, depth N, states N or time limit SECONDS, with numbers above 0';
      throw new TlaError(
        'config',
        `${JSON.stringify(item)} is not a setting. In the parentheses, write ${forms}`,
        loc,
      );
    }
    const [name, pattern] = known;
    if (name in limits)
      throw new TlaError('config', `${JSON.stringify(item)} repeats an earlier setting`, loc);
    limits = { ...limits, [name]: Number(pattern.exec(item)?.[1]) };
  }
  if (limits.depth !== undefined && limits.simulate === undefined)
    throw new TlaError('config', 'depth needs simulate N', loc);
  if (limits.states !== undefined && limits.simulate !== undefined)
    throw new TlaError(
      'config',
      'states N bounds a search, so it does not go with simulate N',
      loc,
    );
  return limits;
}

/** The parentheses with a space before them, or an empty string if nothing is set. */
export function limitsText({ simulate, depth, states, timeLimit }: Limits, isSlow = false): string {
  const items = [
    ...(isSlow ? ['slow'] : []),
    ...(simulate === undefined ? [] : [`simulate ${simulate}`]),
    ...(depth === undefined ? [] : [`depth ${depth}`]),
    ...(states === undefined ? [] : [`states ${states}`]),
    ...(timeLimit === undefined ? [] : [`time limit ${timeLimit} s`]),
  ];
  return items.length === 0 ? '' : ` (${items.join(', ')})`;
}
