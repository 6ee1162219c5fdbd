/** Finds what went wrong in a state: a violated property, or a step that only the code takes. */

import { labelOf } from '../api/path.ts';
import type { Failure, Step } from '../api/types.ts';
import { earlyCommit } from '../failures/early-commit.ts';
import { withRestart } from '../failures/events.ts';
import { explanationsOf, livenessOf } from '../failures/index.ts';
import { type Finding, firstOf, type Moment } from '../failures/moment.ts';
import { effectsOf, sentIn, wordsOf } from '../failures/step.ts';

/** The parts of a step that describe a difference between the code and the specification. */
export type Divergence = Pick<Step, 'action' | 'parameters' | 'server' | 'difference'>;

/** The headline for a step that the code took and the specification does not allow. */
export function divergenceFailure(
  { action, parameters, server, difference }: Divergence,
  now: Moment,
  { detail: rule, excerpt }: Pick<Failure, 'detail' | 'excerpt'>,
): Failure {
  const [effect] = effectsOf(now);
  const detail = difference ?? rule;
  const committed = difference === undefined ? effect?.entries?.findLast(({ wrong }) => wrong) : undefined;
  const call = labelOf({ action, parameters });
  const step = effect === undefined ? `takes the step ${call}` : `lets ${server} ${effect.verb}`;
  return {
    property: action,
    diverges: true,
    sentence:
      difference === undefined
        ? `The code ${step}, which the specification does not allow`
        : `After ${call}, the code and the specification are in different states`,
    ...(detail === undefined ? {} : { detail }),
    servers: server === undefined ? [] : [server],
    variables: [],
    notes: server === undefined ? [] : [{ server, text: effect?.note ?? `last step: ${wordsOf(action)}` }],
    entries: difference === undefined ? (effect?.entries ?? []) : [],
    messages: sentIn(now).map(({ id }) => id),
    ...(difference === undefined && excerpt !== undefined ? { excerpt } : {}),
    ...(committed === undefined ? {} : earlyCommit(now, committed.server, committed)),
  };
}

/** Explains the most telling of the violated properties in the protocol's own terms. Undefined if none of them has an explanation. */
export function protocolFailure(
  protocol: string,
  violated: readonly string[],
  now: Moment,
): (Finding & Pick<Failure, 'property'>) | undefined {
  const known = Object.entries(explanationsOf(protocol)).filter(([property]) => violated.includes(property));
  return firstOf(known, ([property, explain]) => {
    const finding = explain(now);
    return finding && { messages: [], ...withRestart(finding, now), property };
  });
}

/** Describes a cycle at the end of the path in which the protocol makes no progress. */
export function cycleFailure(protocol: string, now: Moment): Failure | undefined {
  return firstOf(Object.entries(livenessOf(protocol)), ([property, explain]) => {
    const finding = explain(now);
    return finding && { ...finding, property, repeats: true, variables: [], messages: [] };
  });
}
