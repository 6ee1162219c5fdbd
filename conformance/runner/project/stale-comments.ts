/** Finds the comments of a configuration that accept a gap which its model does not have. */
import { acceptedNames, type Model, nearest, TlaError } from '../../checker/index.ts';
import type { Answer } from '../../engines/index.ts';
import { didYouMean } from '../compare/binding-problem.ts';
import type { GapKind } from '../notes/gaps.ts';
import { type StaleAcceptance, unneeded } from '../notes/stale.ts';
import { checkGaps, vacuityOf } from './check-gaps.ts';
import type { Subject } from './subject.ts';
import { ANY_PROPERTY, listedIn } from './unchecked.ts';

const NAMING_DEFINITIONS: readonly string[] = [
  'untaken',
  'merged',
  'unchecked',
  'mistranslated',
  'outside',
];

/** Whether the specification has this name. It may be local to an instance or to a LET. */
export function hasName({ module, next }: Model, name: string): boolean {
  return name === next?.name || name.split('!').every((word) => module.names.includes(word));
}

export function nearestDefinition({ module }: Model, name: string): string | undefined {
  return nearest(
    name,
    module.allDefinitions.map((one) => one.name),
  );
}

/** @throws TlaError `config` if a comment accepts a name that the specification lacks */
export function refuseUnknownNames(model: Model): void {
  const { configSource, module } = model;
  for (const { of, name, loc } of configSource === undefined ? [] : acceptedNames(configSource)) {
    // An assumption without a name has a number, and `validate` writes it as assumption-1.
    const isOfLockstep = of === 'unchecked' && (name === ANY_PROPERTY || /^assumption-/.test(name));
    if (!NAMING_DEFINITIONS.includes(of) || isOfLockstep || hasName(model, name)) continue;

    const advice = didYouMean(nearestDefinition(model, name)) || '; delete that name';
    const message = `This comment accepts ${name}, which module ${module.name} does not have${advice}`;
    throw new TlaError('config', message, loc);
  }
}

/**
 * A comment stays if another model closes its gap, because it spares the search of that model.
 * @param answer a search of all states, without a violation
 */
export function staleComments(answer: Answer, subject: Subject): readonly StaleAcceptance[] {
  const gaps = checkGaps(answer, subject);
  const isNeeded = (of: GapKind, name: string): boolean => {
    if (gaps.some((gap) => gap.of === of && gap.name === name)) return true;
    if (of === 'vacuous')
      return vacuityOf(answer, subject).some((one) => one.property === name && !one.isPartial);
    if (of !== 'unchecked') return !['untaken', 'merged', 'mistranslated'].includes(of);

    // `validate` reads the same comments, and `--no-deadlock` may leave nothing to check.
    return name !== ANY_PROPERTY || (listedIn(subject).length === 0 && !subject.hasAssertions);
  };
  return subject.expiring
    .filter(({ of, name }) => !isNeeded(of, name))
    .map((one) => unneeded(one, 'the model has no such gap'));
}
