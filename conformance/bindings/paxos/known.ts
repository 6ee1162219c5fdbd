/** The generated mutants of src/paxos that no model catches. */
import type { KnownMutants } from '../common/known.ts';

/** The known mutants of each fault list. */
export const paxosKnown: Readonly<Record<string, KnownMutants>> = {
  paxos: {
    equivalent: [
      {
        id: 'AcceptedBy-no-operand-lindv',
        reason: 'The only other message with a value is a 2a, which names no acceptor.',
      },
      {
        id: 'move-no-operand-ow5e7',
        reason:
          'The acceptor reads only the ballot, and the network still contains the 1a of every ballot.',
      },
      {
        id: 'move-no-operand-tmpg8',
        reason:
          'The only other message that names an acceptor is a 2b, and the proposer ignores it after phase 1.',
      },
      {
        id: 'move-no-operand-a4e98',
        reason:
          'The only other message with a ballot and a value is a 2b, and the network still contains its 2a.',
      },
    ],
  },
};
