/** The generated mutants of src/client that no model catches. */
import { alike, type KnownMutants } from '../common/known.ts';

/** The known mutants of each fault list. */
export const clientKnown: Readonly<Record<string, KnownMutants>> = {
  client: {
    // The specification has no retries.
    untried: ['src/client/protocol.ts:NextServer'],
    equivalent: [
      ...alike(
        'A request to register has no session, so it equals no session id. The compiler needs the test.',
        ['IsFor-no-operand-7c64n', 'IsDiscarded-no-guard-yvb0t'],
      ),
      {
        id: 'IsFor-no-operand-kkxxu',
        reason: 'The clients of a model never reuse a serial number, even in another session.',
      },
      {
        id: 'actions-one-more-vpdwi',
        reason: 'No log exceeds the bound, so no server is elected with more entries.',
      },
      {
        id: 'withSession-compare-wrj7u',
        reason: 'No client has two sessions, so no two names are equal.',
      },
    ],
    surviving: [
      {
        id: 'durable-compare-vmux3',
        reason:
          'The bug needs a restart of the whole cluster as one process. The specification restarts only clients and single servers.',
      },
    ],
  },
};
