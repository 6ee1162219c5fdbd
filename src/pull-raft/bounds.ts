/**
 * The bounds of a model that depend on a server's state. The other bounds are domains in next.ts. A
 * real server has neither.
 */
import { ConfigOf, LastIndex } from './log.ts';
import type { PullRaftEvent } from './step.ts';
import type { PullRaftInput, PullRaftModelConfig, PullRaftState, Term } from './types.ts';

/** PullRaft!MayStand. True if the model lets server i run for election after this term. */
function mayStandAfter({ bounds }: PullRaftModelConfig, i: string, term: Term): boolean {
  return bounds.electable[term]?.includes(i) === true;
}

/** True if the model lets server i take this action, or react to this event. */
export function isWithinBounds(
  c: PullRaftModelConfig,
  i: string,
  s: PullRaftState,
  input: PullRaftInput | PullRaftEvent,
): boolean {
  const isLearner = (): boolean => !ConfigOf(c, s).voters.includes(i);
  switch (input.type) {
    case 'Timeout':
    case 'HandleStepUpRequest':
      return mayStandAfter(c, i, s.currentTerm);
    case 'ElectionTimeout':
      return mayStandAfter(c, i, s.currentTerm) || isLearner();
    case 'Receive':
      return input.m.type !== 'StepUpRequest' || mayStandAfter(c, i, input.m.term) || isLearner();
    case 'ClientRequest':
      return LastIndex(s) < c.bounds.maxIndex;
    case 'Reconfigure':
    case 'AddLearner':
    case 'AddServer':
    case 'RemoveServer':
    case 'ChangeVoters':
      return ConfigOf(c, s).version < (c.bounds.maxVersion ?? Number.POSITIVE_INFINITY);
    default:
      return true;
  }
}
