/** Reports errors in a PlusCal translation at their place in the algorithm. */
import {
  algorithmWarnings,
  allOf,
  type ModuleReader,
  type Source,
  TlaError,
  withOthers,
} from '../../checker/index.ts';

/**
 * For an error inside a PlusCal translation, first reports its causes in the algorithm, because the
 * user edits the algorithm.
 */
export function withAlgorithmPlaces(
  error: TlaError,
  modules: readonly (Source | undefined)[],
  read: ModuleReader,
): TlaError {
  const source = modules.find((one) => one !== undefined && one.path === error.loc?.source.path);
  if (source === undefined || !isInTranslation(source, error.loc?.line ?? 0)) return error;
  const [first, ...others] = algorithmWarnings(source, read).map(
    ({ message, loc }) => new TlaError('parse', message, loc),
  );
  if (first === undefined) return error;
  first.cause = error;
  return withOthers(first, [...others, ...allOf(error)]);
}

function isInTranslation({ text }: Source, line: number): boolean {
  const above = text.split('\n', line - 1).join('\n');
  return /BEGIN\s+TRANSLATION/.test(above) && !/END\s+TRANSLATION/.test(above);
}
