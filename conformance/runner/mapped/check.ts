/** What the checks of both relations share. */
import { none, type Tagged } from '../../../src/core/index.ts';
import { messageOf } from '../../support/index.ts';
import type { Mismatch } from '../compare/mismatch.ts';
import type { CodeSuccessor, Pair } from '../compare/paired-states.ts';
import type { Sides } from '../compare/sides.ts';
import type { MappedSides } from './sides.ts';

export type Mapped<S, A extends Tagged> = MappedSides<S, A> & Sides<S, A>;

/** Whether an action has the result that the specification gives for its own arguments. */
export type FitsArguments<S, A> = (from: S, action: A) => boolean;

/** Finds the steps that match a label, but only with other arguments than those of the action. */
export function wrongArguments<S, A>(
  from: Pair<S>,
  successors: readonly CodeSuccessor<S, A>[],
  fits: FitsArguments<S, A>,
): readonly Mismatch<S, A>[] {
  const wrong = successors.filter(({ matched, action }) => matched && !fits(from.state, action));
  for (const successor of wrong) successor.matched = false;
  return wrong.map((successor) => ({ kind: 'code-only', successor }));
}

/**
 * Checks the rules for behaviour that the specification does not describe. The binding's
 * `properties` must hold for every taken or refused action, and the code must ignore all of the
 * binding's `strangers`.
 */
export function brokenRules<S, A extends Tagged>(
  sides: MappedSides<S, A>,
  from: Pair<S>,
  successors: readonly CodeSuccessor<S, A>[],
  refused: readonly A[],
  withInvalidInputs: boolean,
): readonly Mismatch<S, A>[] {
  const { properties } = sides.refinement;
  const strangers = withInvalidInputs ? sides.refinement.strangers : undefined;
  if (properties === undefined && strangers === undefined) return none();

  const rules = Object.entries(properties ?? {}).map(([rule, holds]) => ({ rule, holds }));
  const found: Extract<Mismatch<S, A>, { readonly kind: 'broken' }>[] = [];
  const judge = (action: A, to: Pair<S>): void => {
    for (const { rule, holds } of rules) {
      const text = complaint(holds, action, to.state, from.state, 'does not hold');
      if (text !== undefined)
        found.push({
          kind: 'broken',
          action,
          rule,
          text: `the code's own property ${rule} ${text}`,
          to,
        });
    }
  };

  for (const c of successors) judge(c.action, c);
  for (const action of refused) judge(action, from);
  const positionOf = (name: string): number => rules.findIndex(({ rule }) => rule === name);
  found.sort((a, b) => positionOf(a.rule) - positionOf(b.rule));

  const isIgnored = (action: A, state: S): boolean => {
    const next = sides.code.next(state, action);
    return (
      next === undefined || next === state || sides.hash.keyOf(next) === sides.hash.keyOf(state)
    );
  };
  for (const { in: state, action } of strangers?.(from.state) ?? []) {
    const text = complaint(isIgnored, action, state, state, 'changes something');
    if (text !== undefined)
      found.push({
        kind: 'broken',
        action,
        rule: 'strangers',
        text: `an invalid input ${text}`,
        to: from,
      });
  }
  return found;
}

/** Runs a rule, and returns `text` if it does not hold. An exception also counts as a violation. */
function complaint<S, A>(
  holds: (a: A, to: S, from: S) => boolean,
  action: A,
  to: S,
  from: S,
  text: string,
): string | undefined {
  try {
    return holds(action, to, from) ? undefined : text;
  } catch (error) {
    return `fails (${messageOf(error)})`;
  }
}
