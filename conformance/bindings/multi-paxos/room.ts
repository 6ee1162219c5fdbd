/** A model leaves out an event whose actions need more ballots or slots than it has. */
import { none } from '../../../src/core/index.ts';
import { needsMoreRoom } from '../../../src/multi-paxos/bounds.ts';
import type {
  MultiPaxosModelConfig,
  MultiPaxosState,
  MultiPaxosStepAction,
} from '../../../src/multi-paxos/index.ts';
import { owedByServer } from '../common/by-server.ts';
import type { Processes } from '../common/systems.ts';

/**
 * Like `owedByServer`, but an event that the model leaves out owes nothing. The unchanged code
 * decides that, so a mutant cannot excuse itself by going beyond the bounds.
 */
export function owedWithRoom<A extends MultiPaxosStepAction, O>(
  c: MultiPaxosModelConfig,
  owed: (a: A, after: MultiPaxosState, before: MultiPaxosState) => readonly O[],
): (a: A, to: Processes<MultiPaxosState>, from: Processes<MultiPaxosState>) => readonly O[] {
  return owedByServer((a: A, after: MultiPaxosState, before: MultiPaxosState) => {
    const event: MultiPaxosStepAction = a;
    return event.type !== 'Restart' && needsMoreRoom(c, a.i, before, event)
      ? none<O>()
      : owed(a, after, before);
  });
}
