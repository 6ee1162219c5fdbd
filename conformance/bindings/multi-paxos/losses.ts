/** Adds the loss of messages to a model of MultiPaxos. */
import { type Model, mapValues, none, type Tagged } from '../../../src/core/index.ts';
import type { MultiPaxosModelConfig, ObservedMultiPaxos } from '../../../src/multi-paxos/index.ts';
import { asNumber, type SpecStep, type Tla } from '../../index.ts';
import type { Constants, Rules } from '../common/modules.ts';

/** MCMultiPaxosExtended!Lose: all messages on their way to server `i` are lost. */
export interface Lose {
  readonly type: 'Lose';
  readonly i: string;
}

function isLose(a: Tagged): a is Lose {
  return a.type === 'Lose';
}

/** Adds `Lose` to a system. */
export function lossy<A extends Tagged>(
  system: Model<ObservedMultiPaxos, A>,
  { replicas }: MultiPaxosModelConfig,
  constant: Constants,
): Model<ObservedMultiPaxos, A | Lose> {
  const maxInbox = asNumber(constant('MaxInbox'));
  const losses = replicas.map((i): Lose => ({ type: 'Lose', i }));
  const lose = (s: ObservedMultiPaxos, { i }: Lose): ObservedMultiPaxos | undefined => {
    const network = s.network.filter((m) => m.to !== i);
    return s.network.length - network.length > maxInbox ? { ...s, network } : undefined;
  };
  return {
    init: () => system.init(),
    actions: (s) => [...system.actions(s), ...losses],
    next: (s, a) => (isLose(a) ? lose(s, a) : system.next(s, a)),
  };
}

export function loseStep(t: Tla): (a: Lose) => readonly SpecStep[] {
  return ({ i }) => [{ name: 'Lose', parameters: [t.model(i)] }];
}

/** Adds `Lose` to the rules for running servers. It requires no step, and breaks no property. */
export function withLosses<A extends Tagged>(
  t: Tla,
  { actions, owed, properties = {}, strangers }: Rules<ObservedMultiPaxos, A>,
): Rules<ObservedMultiPaxos, A | Lose> {
  return {
    actions: { ...actions, Lose: loseStep(t) },
    owed: (a, to, from) => (isLose(a) ? none() : (owed?.(a, to, from) ?? none())),
    properties: mapValues(properties, (holds) => (a, to, from) => isLose(a) || holds(a, to, from)),
    strangers,
  };
}
