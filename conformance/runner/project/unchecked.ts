/** Finds the properties that a model does not check, and the model that checks none at all. */
import { gap } from '../notes/notes.ts';
import type { ModelGap } from './evidence.ts';
import { acceptanceIn, allowsDeadlock, placeOf, type Subject } from './subject.ts';

/** The name of the gap of a model that checks nothing. */
export const ANY_PROPERTY = 'properties';

/** The invariants, properties and postconditions that the configuration lists. */
export function listedIn({ wanted }: Subject): readonly string[] {
  if (wanted === undefined) return [];
  return [...new Set([...wanted.invariants, ...wanted.properties, ...wanted.postconditions])];
}

/** Another model cannot close this gap, because this one would still be unable to fail. */
export function noPropertyGaps(subject: Subject): readonly ModelGap[] {
  if (!allowsDeadlock(subject) || listedIn(subject).length > 0 || subject.hasAssertions) return [];
  const text = 'any property, because the model lists none and allows deadlocks';
  return [gap('unchecked', ANY_PROPERTY, text, acceptanceIn(subject, 'unchecked', ANY_PROPERTY))];
}

/**
 * A search stops at its first violation, so it shows nothing about the other properties.
 * @param unfinished the checks that the search has left unfinished
 */
export function pastViolationGaps(
  unfinished: readonly string[],
  subject: Subject,
): readonly ModelGap[] {
  return listedIn(subject)
    .filter((name) => unfinished.includes(name))
    .map((name) => {
      const text = `${name}, because the search of ${subject.config} stops at its expected violation`;
      const { file } = placeOf(subject, name);
      return {
        ...gap('unchecked', name, text, acceptanceIn(subject, 'unchecked', name)),
        closing: { name, file, ids: [checkedId(subject, name)] },
      };
    });
}

/** The id of a property that a model has checked, whether it holds or not. */
export function checkedId(subject: Subject, name: string): string {
  return `checked ${name} ${placeOf(subject, name).text}`;
}
