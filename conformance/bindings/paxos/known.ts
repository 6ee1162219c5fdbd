/** The generated mutants of src/paxos, and the deleted guards of its specifications, that no model catches. */
import type { KnownMutants } from '../common/known.ts';

/** The lists, by catalogue. */
export const paxosKnown: Readonly<Record<string, KnownMutants>> = {
  paxos: {
    equivalent: [
      {
        id: 'AcceptedBy-no-operand-lindv',
        reason: 'Of the other messages only a 2a has a value, and that names no acceptor: it adds nobody to a quorum.',
      },
      {
        id: 'move-no-operand-ow5e7',
        reason:
          'The network forgets nothing, and no message has a ballot whose 1a was not sent before. The acceptor reads the ballot alone.',
      },
      {
        id: 'move-no-operand-tmpg8',
        reason:
          'The other message that names an acceptor is a 2b, which there is only after the proposer has left the phase in which it takes promises.',
      },
      {
        id: 'move-no-operand-a4e98',
        reason:
          'The other message with a ballot and a value is a 2b, which there is only after the 2a with both. The acceptor reads nothing else.',
      },
      {
        id: 'Phase2a-no-guard-0rjhv',
        reason: 'Only in this phase does a proposer hold promises, and the next guard asks for a quorum of them.',
      },
    ],
    implied: [
      { id: 'ReceivePromise-tgvas', reason: 'The acceptor only names the step: the promise says itself whose it is.' },
      { id: 'Phase2a-o51bl', reason: 'Only in this phase does a proposer hold promises, and the next guard asks for a quorum of them.' },
    ],
    unnoticed: [
      { id: 'ReceivePromise-6o81h', reason: 'It saves states: more promises than a quorum change nothing that a proposer may do.' },
    ],
  },
};
