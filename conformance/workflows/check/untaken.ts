/**
 * Finds the actions that no model of a folder takes. One small model often leaves an action out,
 * but if all do, a mistake may have disabled it, and no property was checked after its steps.
 */
import { formatLoc, hasAlgorithm } from '../../checker/index.ts';
import type { Answer } from '../../engines/index.ts';
import { type Gap, gap, type Subject } from '../../runner/index.ts';
import { groupBy } from '../../support/index.ts';

/** What one model has shown about an action. */
export interface ActionUse {
  readonly name: string;
  /** The location of its definition, which is the same in every model that has the action. */
  readonly place: string;
  /** `open` if the search stopped at an expected violation before it took the action. */
  readonly use: 'taken' | 'untaken' | 'open';
  readonly isAccepted: boolean;
}

/** @param claimsToHold whether the model counts as evidence that its properties hold */
export function actionUses(
  { actions = [] }: Answer,
  subject: Subject,
  claimsToHold: boolean,
): readonly ActionUse[] {
  const unused = claimsToHold ? 'untaken' : 'open';
  return actions.flatMap(({ name, generated }) => {
    const loc = subject.definitionOf(name);
    // PlusCal adds Terminating, which changes nothing. Shipped modules have models of their own.
    const isExempt =
      loc !== undefined &&
      (loc.source.isShipped === true || (name === 'Terminating' && hasAlgorithm(loc.source)));
    if (isExempt) return [];
    return {
      name,
      place: loc === undefined ? subject.spec : formatLoc(loc),
      use: generated > 0 ? 'taken' : unused,
      isAccepted: subject.accepted.inConfig.untaken?.includes(name) === true,
    };
  });
}

interface Uses {
  readonly config: string;
  readonly actions?: readonly ActionUse[] | undefined;
}

/** A comment in any configuration that has the action accepts its gap. */
export function untakenGaps(models: readonly Uses[]): readonly Gap[] {
  const all = models.flatMap(({ config, actions = [] }) =>
    actions.map((action) => ({ ...action, config })),
  );
  return [...groupBy(all, ({ name, place }) => `${name} ${place}`).values()].flatMap((uses) => {
    const untaken = uses.find(({ use }) => use === 'untaken');
    if (untaken === undefined || uses.some(({ use }) => use === 'taken')) return [];

    const { name, place, config, isAccepted } = uses.find((one) => one.isAccepted) ?? untaken;
    return gap('untaken', name, `${name} (${place}), which no model of this run takes`, {
      syntax: 'config',
      where: config,
      accepted: { untaken: isAccepted ? [name] : [] },
    });
  });
}
