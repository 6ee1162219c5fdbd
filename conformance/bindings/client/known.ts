/** The generated mutants of src/client, and the deleted guards of its specifications, that no model catches. */
import { alike, BOUNDS, type KnownMutants } from '../common/known.ts';

/** The lists, by catalogue. */
export const clientKnown: Readonly<Record<string, KnownMutants>> = {
  client: {
    equivalent: [
      {
        id: 'IsFor-no-operand-7c64n',
        reason: 'A request to register has no session, and a command entry always has one. The compiler needs the test.',
      },
      { id: 'IsFor-no-operand-kkxxu', reason: 'The clients of a model never reuse a serial number, even in another session.' },
      { id: 'actions-one-more-vpdwi', reason: 'No log exceeds the bound, so no server is elected with more entries.' },
      ...alike(BOUNDS, ['isAllowed-no-operand-17rey', 'AppendEntry-no-operand-w3vhj']),
      { id: 'withSession-compare-wrj7u', reason: 'No client has two sessions, so no two names are equal.' },
    ],
    surviving: [
      {
        id: 'IsDiscarded-no-operand-8bazw',
        reason: 'The bug needs a leader that refuses duplicates, and an old command that arrives when its client has a new session.',
      },
      {
        id: 'IsDuplicate-no-operand-efmff',
        reason: 'The bug needs a leader that refuses duplicates, and a duplicate that arrives when its client has the answer.',
      },
      {
        id: 'durable-compare-vmux3',
        reason: 'Only clients restart as processes in a model, and they read just one number from the disk.',
      },
      { id: 'DropDuplicate-no-guard-te49i', reason: 'The bug needs a request that two leaders appended, with one of the copies applied.' },
    ],
    implied: [
      ...alike('The parameter only labels the step, because the request contains its client.', [
        'AppendEntry-01gyl',
        'AnswerDuplicate-ojuhc',
      ]),
      ...alike('Dropping a request is the same as losing it, and any request may be lost.', [
        'AnswerDuplicate-z8l7z',
        'DropDuplicate-i044n',
        'DropDuplicate-t6f2a',
        'DropDuplicate-y2tme',
      ]),
      { id: 'ReceiveExpired-n87bl', reason: 'Clients never share a session, so the wrong client ignores the message, as if it were lost.' },
    ],
  },
};
