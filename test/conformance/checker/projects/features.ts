/** What a plain model contains that TLC is known to refuse or to get wrong. */
import type { Meaning } from './meaning.ts';
import { partsOf, type Term } from './terms.ts';

/**
 * Whether a negated temporal formula stays under `[]` or `<>` when TLC looks for a counterexample.
 * @param isAssumed whether the counterexample must satisfy the formula, and not its negation
 */
function keepsNegation({ op, args, level }: Term, isAssumed: boolean, isInside: boolean): boolean {
  const negates = ['not', '=>', '~>', 'if'].includes(op);
  const inside = isInside || ['always', 'eventually', '~>'].includes(op);
  if (level < 3) return false;
  if (negates && args[0]?.level === 3 && inside && (isAssumed || op === 'if')) return true;
  return args.some((arg, i) => {
    const signs =
      negates && i === 0 ? [!isAssumed, ...(op === 'if' ? [isAssumed] : [])] : [isAssumed];
    return signs.some((sign) => keepsNegation(arg, sign, inside));
  });
}

export function featuresOf({ fairness, claims }: Meaning): readonly string[] {
  const properties = claims
    .filter(({ keyword }) => keyword === 'PROPERTY')
    .map(({ formula }) => formula);
  const parts = [...fairness, ...properties].flatMap((t) => partsOf(t));
  const features = {
    'several properties': properties.length > 1,
    'temporal <=>': parts.some(({ op, level }) => op === '<=>' && level === 3),
    'temporal \\A': parts.some(({ op, level }) => op === 'all' && level === 3),
    'constant in a temporal formula': parts.some(
      ({ level, args }) =>
        level === 3 && args.some((arg) => arg.level === 0 && arg.type === 'boolean'),
    ),
    'temporal IF': parts.some(({ op, level }) => op === 'if' && level === 3),
    'inner negation':
      fairness.some((t) => keepsNegation(t, true, false)) ||
      properties.some((t) => keepsNegation(t, false, false)),
  };
  return Object.entries(features).flatMap(([name, isThere]) => (isThere ? [name] : []));
}
