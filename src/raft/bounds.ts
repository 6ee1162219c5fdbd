/**
 * The bounds of a model that depend on a server's state. The other bounds are domains in next.ts.
 * A real server has neither.
 */
import { ConfigIndexes, LastIndex, MayBeNeeded } from './log.ts';
import type { RaftEvent } from './step.ts';
import type { RaftInput, RaftModelConfig, RaftState, Term } from './types.ts';

function isElectableAfter({ bounds }: RaftModelConfig, i: string, term: Term): boolean {
  return bounds.electable[term]?.includes(i) === true;
}

/** Raft!MayStand. True if the model lets the server run for election in the next term. */
export function MayStand(c: RaftModelConfig, i: string, s: RaftState): boolean {
  return isElectableAfter(c, i, s.currentTerm);
}

/** True if the model lets server i take this action, or react to this event. */
export function isWithinBounds(
  c: RaftModelConfig,
  i: string,
  s: RaftState,
  input: RaftInput | RaftEvent,
): boolean {
  switch (input.type) {
    case 'Timeout':
    case 'HandleTimeoutNowRequest':
      return MayStand(c, i, s);
    case 'ElectionTimeout':
      return MayStand(c, i, s) || s.state === 'Leader' || !MayBeNeeded(i, s);
    case 'Receive':
      return input.m.type !== 'TimeoutNowRequest' || isElectableAfter(c, i, input.m.term);
    case 'ClientRequest':
      return LastIndex(s) < c.bounds.maxIndex;
    case 'AddLearner':
    case 'AddServer':
    case 'RemoveServer':
    case 'ChangeVoters':
      return ConfigIndexes(s).length < c.bounds.maxConfigs;
    default:
      return true;
  }
}
