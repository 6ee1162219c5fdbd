/** A model leaves out an event whose actions need more ballots or slots than it has. */
import { at, kept, mapValues, none } from '../../../src/core/index.ts';
import { needsMoreRoom } from '../../../src/multi-paxos/bounds.ts';
import type {
  MultiPaxosStepAction as Action,
  MultiPaxosModelConfig,
  MultiPaxosState,
  ObservedMultiPaxos,
} from '../../../src/multi-paxos/index.ts';
import type { Rules } from '../common/modules.ts';

type Demands = Pick<Rules<ObservedMultiPaxos, Action>, 'owed' | 'properties'>;

/**
 * Exempts the events that a model leaves out from the rules, which would take them for refusals.
 * The unchanged code says which they are, so a mutant cannot excuse itself by exceeding a bound.
 */
export function withinRoom<R extends Demands>(c: MultiPaxosModelConfig, rules: R): R {
  const known = kept((_: MultiPaxosState) => new WeakMap<Action, boolean>());
  const isLeftOut = (a: Action, to: ObservedMultiPaxos, from: ObservedMultiPaxos): boolean => {
    if (to !== from || a.type === 'Restart') return false;
    const before = at(from.processes, a.i);
    const answer = known(before).get(a) ?? needsMoreRoom(c, a.i, before, a);
    known(before).set(a, answer);
    return answer;
  };
  const { owed, properties = {} } = rules;
  const exempted: Demands = {
    owed: owed && ((a, to, from) => (isLeftOut(a, to, from) ? none() : owed(a, to, from))),
    properties: mapValues(
      properties,
      (holds) => (a, to, from) => holds(a, to, from) || isLeftOut(a, to, from),
    ),
  };
  return { ...rules, ...exempted };
}
