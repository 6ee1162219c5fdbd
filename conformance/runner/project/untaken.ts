/**
 * Finds the actions that a model has not taken. A mistake may have disabled such an action, and no
 * property was checked in the states after its steps.
 */
import { hasAlgorithm } from '../../checker/index.ts';
import type { Answer } from '../../engines/index.ts';
import { gap } from '../notes/notes.ts';
import type { Evidence, ModelGap } from './evidence.ts';
import { acceptanceIn, placeOf, type Subject } from './subject.ts';

type Action = NonNullable<Answer['actions']>[number];

/** A step that leaves the constraints does not count, because no search continues from it. */
export function isTaken({ generated, cutOff = 0 }: Action): boolean {
  return generated > cutOff;
}

/** TLC counts actions only with `--coverage`, and that option must not change the verdict. */
export function untakenGaps(
  { engine, actions = [] }: Answer,
  subject: Subject,
): readonly ModelGap[] {
  if (engine !== 'embedded') return [];
  return actions
    .filter((action) => !isTaken(action) && !isExempt(action, subject))
    .map(({ name, generated }) => {
      const { file, text } = placeOf(subject, name);
      const why =
        generated === 0 ? 'which is never taken' : 'whose steps all leave the constraints';
      return {
        ...gap(
          'untaken',
          name,
          `${name} (${text}), ${why}`,
          acceptanceIn(subject, 'untaken', name),
        ),
        closing: { name, file, ids: [actionId(subject, name)] },
      };
    });
}

export function actionEvidence({ actions = [] }: Answer, subject: Subject): Evidence {
  const { config, accepted } = subject;
  const idsOf = (test: (action: Action) => boolean): readonly string[] =>
    actions.filter(test).map(({ name }) => actionId(subject, name));
  return {
    config,
    covered: idsOf(isTaken),
    accepted: idsOf(({ name }) => accepted.inConfig.untaken?.includes(name) === true),
  };
}

function actionId(subject: Subject, name: string): string {
  return `action ${name} ${placeOf(subject, name).text}`;
}

/** PlusCal adds Terminating, which changes nothing. Shipped modules have models of their own. */
function isExempt({ name }: Action, subject: Subject): boolean {
  const source = subject.definitionOf(name)?.source;
  if (source === undefined) return false;
  return source.isShipped === true || (name === 'Terminating' && hasAlgorithm(source));
}
